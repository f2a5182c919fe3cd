//! Writes the models of an imported scenario, with their providers' rules, prices and limits, or with a fitted server.

use super::{Writer, exactly};
use crate::common::{distinct, duration, quoted};
use crate::limits::hosted::FittedServer;
use crate::limits::{Backoff, Client, Fallback, Limit, Subject, Supply};
use crate::requests::load::Arrivals;
use crate::requests::{Label, WorkKind};
use crate::system::Part;

/// A shorter duration rounds to 0 ns.
const DURATION_S_MIN: f64 = 0.5e-9;

/// The largest random addition to a retry delay, as a fraction of it.
const JITTER_RATIO: f64 = 0.5;
/// With a shorter think time, a user resubmits at once.
const THINK_S_MIN: f64 = 1e-6;

impl Writer<'_> {
    pub(super) fn models(&mut self) {
        let system = self.system;
        let limits = &self.system.limits.list;
        let shared: Vec<&Limit> = limits.iter().filter(|limit| limit.is_of_provider()).collect();
        let fallbacks = || limits.iter().filter_map(|limit| limit.fallback);
        let mut labels: Vec<_> = system.structure.models().map(|model| model.label).collect();
        labels.extend(distinct(
            fallbacks().map(|one| one.model).filter(|one| system.structure.model(*one).is_none()),
        ));
        // The quotas of the provider also apply to models with limits of their own.
        let mut is_provider_used = system.kind == WorkKind::Jobs
            || shared.iter().any(|limit| matches!(limit.supply, Supply::PerMinute(..)));
        for label in labels {
            self.line(format!("[[model]]\nname = {}", self.name(label)));
            let fitted =
                system.limits.servers.iter().find(|server| server.name == system.replay.names[label.index()]);
            if fitted.is_none() {
                self.provider_rules(label);
            }
            if let Some(model) = system.structure.model(label) {
                self.prices(model);
            }
            if let Some(Fallback { token_fit, cv, .. }) = fallbacks().find(|one| one.model == label) {
                self.line("# The duration of the calls that it answers as a fallback.");
                let keys = ["time_to_first_token", "time_per_input_token", "time_per_output_token"];
                for (key, seconds) in keys.into_iter().zip(token_fit.coefficients) {
                    self.string(key, &duration(seconds));
                }
                self.line(format!("latency_cv = {cv:.2}"));
            }
            self.client();
            let is_own = |limit: &&Limit| {
                !limit.is_of_provider()
                    && matches!(&limit.subject, Subject::Models { labels, .. } if labels[0] == label)
            };
            let own: Vec<&Limit> = limits.iter().filter(is_own).collect();
            is_provider_used |= own.is_empty();
            self.server(&own);
            if let Some(server) = fitted {
                self.fitted_server(server);
            }
        }
        if !shared.is_empty() && is_provider_used {
            self.line("[provider]");
            self.server(&shared);
        }
    }

    /// Writes the timeout of a model, and its retries unless the recording shows them.
    fn client(&mut self) {
        let limits = &self.system.limits;
        if let Some(timeout_s) = limits.client.timeout_s {
            self.line("# Given to the import.");
            self.string("timeout", &duration(timeout_s));
        }
        if limits.client != Client::default() && limits.list.iter().all(|limit| limit.retry.is_none()) {
            self.string("client", "openai_sdk");
            if let Some(count) = limits.client.attempt_count {
                self.line(format!("retry.max_attempts = {count}"));
            }
        }
    }

    fn provider_rules(&mut self, label: Label) {
        let Some(model) = self.system.replay.models.get(&label) else { return };
        if let Some((preset, rule)) = model.preset().zip(model.rule()) {
            self.line(format!("# The calls name this provider. It counts {rule}."));
            self.string("preset", preset);
        }
        if model.lacks_max_tokens() {
            self.line("accounting = { max_tokens_rule = \"ignored\" }");
        }
        if let Some(count) = model.max_tokens() {
            self.line(format!("max_tokens = {count}"));
        }
    }

    fn prices(&mut self, model: &Part) {
        let Some(prices) = model.prices else { return };
        let entry = |key: &str, price: f64| format!("{key} = {}", ceiling_numbers::rounded(price * 1e6, 4));
        let mut entries = vec![entry("input", prices.input), entry("output", prices.output)];
        if prices.cache_read > 0.0 {
            entries.push(entry("cache_read", prices.cache_read));
        }
        if prices.cache_write > 0.0 {
            entries.push(entry("cache_write", prices.cache_write));
        }
        self.line("# These prices reproduce the recorded costs.");
        self.line(format!("prices_per_million = {{ {} }}", entries.join(", ")));
    }

    /// Writes the limits of one model or of the provider, and how callers respond to them.
    fn server(&mut self, limits: &[&Limit]) {
        for limit in limits {
            self.source_of(limit);
            self.line(format!("{} = {}", limit.supply.key(), limit.supply.amount()));
            if limit.slowdown > 0.0 {
                self.line("# Each further call in service lengthens all calls.");
                self.line(format!("slowdown = {:.5}", limit.slowdown));
            }
            if matches!(limit.supply, Supply::Slots(_)) && limit.retry.is_some() {
                self.line("queue_capacity = 0");
            }
        }
        if let Some((backoff, fallback)) = limits.iter().find_map(|one| Some((one.retry?, one.fallback))) {
            if let Some(fallback) = fallback {
                self.line(format!("fallback = {}", self.name(fallback.model)));
            }
            self.retry(backoff);
        }
        self.line("");
    }

    fn retry(&mut self, Backoff { first_s, factor, attempt_count_max, .. }: Backoff) {
        // A caller that makes one attempt and resubmits at once would never let time advance.
        let is_endless =
            matches!(&self.system.arrivals, Arrivals::Closed { think, .. } if think.mean_s() < THINK_S_MIN);
        let attempts = self.system.limits.client.attempt_count.or(attempt_count_max).map(|count| {
            format!("max_attempts = {}, ", count.clamp(1 + u32::from(is_endless), u16::MAX.into()))
        });
        let wait = quoted(&duration(first_s / (1.0 + JITTER_RATIO / 2.0)));
        self.line(format!(
            "retry = {{ {}wait = {wait}, factor = {factor:.2}, jitter = {JITTER_RATIO}, heeds_retry_after = false }}",
            attempts.unwrap_or_default()
        ));
    }

    /// Writes the `[model.server]` table of the model that was written last.
    fn fitted_server(&mut self, server: &FittedServer) {
        let config = server.fit.config;
        let known = server.known;
        let write = |writer: &mut Self, key: &str, mean: f64, unit: &'static str, how: &str| {
            let estimate = exactly(mean, if how == "given" { 0 } else { server.call_count });
            writer.parameter(&format!("model.{}.server.{key}", server.name), estimate, unit, how);
            let value = if unit == "s" { quoted(&duration(mean)) } else { mean.to_string() };
            writer.line(format!("{key} = {value}"));
        };
        self.line(format!("[model.server]\nreplicas = {}", config.replica_count));
        for (key, value, given) in [
            ("kv_tokens", config.kv_tokens, known.kv_tokens),
            ("max_running", config.running_max, known.running_max),
        ] {
            let how = given.map_or("inferred from the calls that ran while others waited", |_| "given");
            if let Some(value) = value {
                write(self, key, value.into(), "1", how);
            }
        }
        self.line("# These durations were fitted together. They trade off, and are no physical constants.");
        let source = |is_fitted| if is_fitted { "fitted" } else { "*assumed*: the data do not determine it" };
        let timing = config.timing;
        for (key, seconds, how) in [
            ("step", timing.step_s.max(1e-9), "fitted"),
            ("step_per_sqrt_call", timing.batch_s, "fitted"),
            ("step_per_call", timing.call_s, "fitted"),
            ("step_per_1k_context", 1e3 * timing.context_s, source(server.fit.determines_context)),
            ("prefill_per_1k_tokens", 1e3 * timing.prefill_s, source(server.fit.determines_prefill)),
            ("delay", timing.delay_s, "fitted"),
        ] {
            write(self, key, if seconds < DURATION_S_MIN { 0.0 } else { seconds }, "s", how);
        }
        self.line(format!("measured_calls = {}", server.measured_calls()));
        self.flag("prefill_is_guessed", !server.fit.determines_prefill);
        self.line("");
        if known.replica_count.is_none() {
            let what = format!("`{}` has one replica", server.name);
            self.assume(what, "import again with `--set server.replicas=N`");
        }
        if config.kv_tokens != known.kv_tokens || config.running_max != known.running_max {
            self.assume(
                "the waits were for the inferred limit; a limit on calls and one on memory look alike at one length",
                "import again with `--set server.kv_tokens=N` and `--set server.max_running=N`",
            );
        }
        self.assume(
            "no prompt was cached unless the input says so, and longer prompts cost as much per token",
            "test with fresh random prompts at two lengths, one as long as your real ones",
        );
    }
}
