//! Writes the models of an imported scenario, with their providers' rules, prices and limits.

use super::Writer;
use crate::common::{duration, quoted};
use crate::limits::{Backoff, Limit, Response, Subject, Supply};
use crate::requests::load::Arrivals;
use crate::requests::{Label, WorkKind};
use crate::system::Part;

/// The largest random addition to a retry delay, as a fraction of it.
const JITTER_RATIO: f64 = 0.5;

impl Writer<'_> {
    pub(super) fn models(&mut self) {
        let (system, limits) = (self.system, &self.system.limits.list);
        let shared: Vec<&Limit> = limits.iter().filter(|limit| limit.is_of_provider()).collect();
        let fallback = |limit: &Limit| {
            if let Response::Fallback { model, .. } = limit.response { Some(model) } else { None }
        };
        let mut labels: Vec<_> = system.structure.models().map(|model| model.label).collect();
        let only_fallbacks: Vec<_> =
            limits.iter().filter_map(fallback).filter(|label| !labels.contains(label)).collect();
        labels.extend(only_fallbacks);
        labels.dedup();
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
            system
                .structure
                .models()
                .filter(|model| model.label == label)
                .for_each(|model| self.prices(model));
            let of_fallback =
                limits.iter().find(|limit| fallback(limit) == Some(label)).map(|limit| limit.response);
            if let Some(Response::Fallback { token_fit, cv, .. }) = of_fallback {
                let [base, input, output] = token_fit.coefficients.map(|seconds| quoted(&duration(seconds)));
                self.line(format!(
                    "# The duration of the calls that it answers as a fallback.\ntime_to_first_token = {base}"
                ));
                self.line(format!(
                    "time_per_input_token = {input}\ntime_per_output_token = {output}\nlatency_cv = {cv:.2}"
                ));
            }
            let is_own = |limit: &&Limit| {
                !limit.is_of_provider()
                    && matches!(&limit.subject, Subject::Models { labels, .. } if labels[0] == label)
            };
            let own: Vec<&Limit> = limits.iter().filter(is_own).collect();
            is_provider_used |= own.is_empty();
            self.server(&own);
            fitted.into_iter().for_each(|server| self.fitted_server(server));
        }
        if !shared.is_empty() && is_provider_used {
            self.line("[provider]");
            self.server(&shared);
        }
    }

    fn provider_rules(&mut self, label: Label) {
        let Some(model) = self.system.replay.models.get(&label) else { return };
        if let Some((preset, rule)) = model.preset().zip(model.rule()) {
            self.line(format!(
                "# The calls name this provider. It counts {rule}.\npreset = {}",
                quoted(preset)
            ));
        }
        if model.lacks_max_tokens() {
            self.line("accounting = { max_tokens_rule = \"ignored\" }");
        }
        model.max_tokens().into_iter().for_each(|count| self.line(format!("max_tokens = {count}")));
    }

    fn prices(&mut self, model: &Part) {
        let Some(prices) = model.prices else { return };
        let entry = |key: &str, price: f64| format!("{key} = {}", ceiling_numbers::rounded(price * 1e6, 4));
        let of_cache = [("cache_read", prices.cache_read), ("cache_write", prices.cache_write)]
            .into_iter()
            .filter(|(_, price)| *price > 0.0);
        let entries: Vec<String> = [("input", prices.input), ("output", prices.output)]
            .into_iter()
            .chain(of_cache)
            .map(|(key, price)| entry(key, price))
            .collect();
        self.line(format!(
            "# These prices reproduce the recorded costs.\nprices_per_million = {{ {} }}",
            entries.join(", ")
        ));
    }

    /// Writes the limits of one model or of the provider, and how callers respond to them.
    fn server(&mut self, limits: &[&Limit]) {
        for limit in limits {
            self.source_of(limit);
            self.line(format!("{} = {}", limit.supply.key(), limit.supply.amount()));
            if limit.slowdown > 0.0 {
                self.line(format!(
                    "# Each further call in service lengthens all calls.\nslowdown = {:.5}",
                    limit.slowdown
                ));
            }
            if matches!(limit.supply, Supply::Slots(_)) && limit.response != Response::Wait {
                self.line("queue_capacity = 0");
            }
        }
        match limits.iter().map(|limit| limit.response).find(|response| *response != Response::Wait) {
            Some(Response::Retry(backoff)) => self.retry(backoff),
            Some(Response::Fallback { backoff, model, .. }) => {
                self.line(format!("fallback = {}", self.name(model)));
                self.retry(backoff);
            }
            _ => (),
        }
        self.line("");
    }

    fn retry(&mut self, Backoff { first_s, factor, attempt_count_max, .. }: Backoff) {
        // A caller that makes one attempt and resubmits at once would never let time advance.
        let is_endless =
            matches!(&self.system.arrivals, Arrivals::Closed { think, .. } if think.mean_s() < 1e-6);
        let attempts = attempt_count_max.map(|count| {
            format!("max_attempts = {}, ", count.clamp(1 + u32::from(is_endless), u16::MAX.into()))
        });
        let wait = quoted(&duration(first_s / (1.0 + JITTER_RATIO / 2.0)));
        self.line(format!(
            "retry = {{ {}wait = {wait}, factor = {factor:.2}, jitter = {JITTER_RATIO}, heeds_retry_after = false }}",
            attempts.unwrap_or_default()
        ));
    }
}
