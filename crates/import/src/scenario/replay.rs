//! Writes the scenario that replays the requests.

use ceiling_study::analysis::Estimate;

use super::{Parameter, Writer};
use crate::common::{duration, listed, quoted};
use crate::limits::spans::{Backoff, Evidence, Limit, Response, Subject, Supply};
use crate::requests::Label;
use crate::requests::load::{Arrivals, Profile};
use crate::summary::GENERATED;
use crate::system::replay::{ASSUMED_AGENT_COUNT, Part, Replayed};

/// A run with open arrivals measures at least this many requests.
const REQUEST_COUNT: f64 = 3_000.0;
/// A run measures at least this many cycles of a closed-loop user.
const CYCLE_COUNT: f64 = 200.0;
/// The largest random addition to a retry delay, as a fraction of it.
const JITTER_RATIO: f64 = 0.5;

impl Writer<'_> {
    pub(crate) fn replay(&mut self, replayed: &Replayed, source: &str) {
        self.line(format!("{GENERATED} from {source}.\n"));
        self.replay_heading(replayed);
        match &self.system.arrivals {
            Arrivals::Closed { think, how, .. } => {
                let comment = self.found("workload.arrivals.closed.think", think, how);
                let has_column = replayed.has_think_times
                    && !think.is_constant()
                    && replayed.structure.session_count < replayed.structure.replayed_count;
                let think = match has_column {
                    true => format!(
                        "{{ empirical = {{ file = {}, column = \"think_s\", unit = \"s\", empty = \"skip\" }} }}",
                        quoted(self.table_name)
                    ),
                    false => quoted(&duration(think.mean_s())),
                };
                self.line(format!("[workload.arrivals.closed]\n{comment}\nthink = {think}\n"));
            }
            Arrivals::Open { .. } => self.arrivals(),
        }
        self.recording(replayed);
        self.models(replayed);
        for limit in replayed.limits.iter().filter(|limit| !resource_users(limit).1.is_empty()) {
            self.line(format!("[[resource]]\nname = {}", quoted(&limit.name(&replayed.names))));
            self.limit(replayed, limit, "units");
            self.line("");
        }
        self.line(
            "# To compare another topology, add a table such as { name = \"hub\", coordination.hub = {} }.",
        );
        self.line("[[topology]]\nname = \"recorded\"\ncoordination.independent = {}");
        if replayed
            .limits
            .iter()
            .any(|limit| matches!(limit.subject, Subject::Workers { is_sticky: true, are_agents: true, .. }))
        {
            self.line("# A session stays with one worker, and waits for it even if others are idle.\nassignment = \"fixed\"");
        }
        self.replay_assumptions(replayed);
    }

    fn replay_heading(&mut self, replayed: &Replayed) {
        let (system, structure) = (self.system, &replayed.structure);
        let noun = if system.is_open() { "much load" } else { "many users" };
        self.line(format!("question = \"How {noun} can this system support, and what is the bottleneck?\""));
        let latency_s = structure.latency.mean.clamp(1e-3, 1e7);
        let (settling_s, measured_s) = match &system.arrivals {
            Arrivals::Closed { think, .. } => {
                self.line(format!(
                    "# The numbers of users. The recording has {}.",
                    listed(&system.agent_counts())
                ));
                self.line(format!("agents = {:?}", system.compared_counts()));
                (10.0 * (latency_s + think.mean_s()), CYCLE_COUNT * (latency_s + think.mean_s()))
            }
            Arrivals::Open { rate_hz, .. } => {
                match replayed.limits.iter().find(|limit| limit.worker_count().is_some()) {
                    Some(workers) => self.limit(replayed, workers, "agents"),
                    None => self.line(format!("# As many agents as the load needs. Any other value is a number of workers.\nagents = [{ASSUMED_AGENT_COUNT}]")),
                }
                (10.0 * structure.session_s.max(latency_s), REQUEST_COUNT / rate_hz.mean.max(1e-6))
            }
        };
        let warm_up_s = settling_s.max(2.0 * structure.latencies.quantile(0.99)).clamp(1.0, 1e7);
        let measured_s = measured_s.max(2.0 * warm_up_s).clamp(60.0, 1e8);
        // Measure whole periods, so that every phase occurs equally often.
        let period_s = system.profile.as_ref().map_or(measured_s, Profile::seconds);
        let duration_s = warm_up_s + (measured_s / period_s).ceil() * period_s;
        self.line(format!(
            "replicates = 10\nduration = {}\nwarm_up = {}\n",
            quoted(&duration(duration_s)),
            quoted(&duration(warm_up_s))
        ));
    }

    fn recording(&mut self, replayed: &Replayed) {
        let structure = &replayed.structure;
        self.line(format!(
            "[recording]\n# {} requests, without the time that they waited for the limits below.",
            structure.replayed_count
        ));
        self.line(format!("file = {}\npeak_calls = {}", quoted(self.table_name), structure.peak_call_count));
        let load =
            self.system.scenario_rate_hz().or(self.system.agent_counts().last().copied().map(f64::from));
        if let Some(load) = load.filter(|load| *load > 0.0) {
            self.line(format!("load = {}", ceiling_numbers::rounded(load, 4)));
        }
        if let Some(Ok(repetition)) = replayed.repetition.map(toml::Value::try_from) {
            self.line(format!("repetition = {repetition}"));
        }
        if self.system.is_open() && replayed.worker_count().is_none() {
            self.line(format!("assumed_agents = {ASSUMED_AGENT_COUNT}"));
        }
        for limit in &replayed.limits {
            let (key, labels) = resource_users(limit);
            for label in labels {
                self.line(format!(
                    "{key}.{} = {}",
                    quoted(&replayed.names[label.index()]),
                    quoted(&limit.name(&replayed.names))
                ));
            }
        }
        for caveat in &replayed.caveats {
            self.line(format!("\n[[recording.caveat]]\ntext = {}", quoted(&caveat.text())));
            caveat.about.iter().for_each(|about| self.line(format!("about = {}", quoted(about))));
            if caveat.overestimates {
                self.line("overestimates = true");
            }
        }
        self.line("");
    }

    fn models(&mut self, replayed: &Replayed) {
        let shared: Vec<&Limit> = replayed.limits.iter().filter(|limit| limit.is_of_provider()).collect();
        let fallback = |limit: &Limit| {
            if let Response::Fallback { model, .. } = limit.response { Some(model) } else { None }
        };
        let mut labels: Vec<_> = replayed.structure.models().map(|model| model.label).collect();
        let only_fallbacks: Vec<_> =
            replayed.limits.iter().filter_map(fallback).filter(|label| !labels.contains(label)).collect();
        labels.extend(only_fallbacks);
        labels.dedup();
        // The quotas of the provider also apply to models with limits of their own.
        let mut is_provider_used = shared.iter().any(|limit| matches!(limit.supply, Supply::PerMinute(..)));
        for label in labels {
            self.line(format!("[[model]]\nname = {}", quoted(&replayed.names[label.index()])));
            replayed
                .structure
                .models()
                .filter(|model| model.label == label)
                .for_each(|model| self.prices(model));
            if let Some(Response::Fallback { token_fit, cv, .. }) = replayed
                .limits
                .iter()
                .find(|limit| fallback(limit) == Some(label))
                .map(|limit| limit.response)
            {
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
            let own: Vec<&Limit> = replayed.limits.iter().filter(is_own).collect();
            is_provider_used |= own.is_empty();
            let fitted =
                replayed.servers.iter().filter(|server| server.name == replayed.names[label.index()]);
            fitted.for_each(|server| self.fitted_server(server));
            self.server(replayed, &own);
        }
        if !shared.is_empty() && is_provider_used {
            self.line("[provider]");
            self.server(replayed, &shared);
        }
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
    fn server(&mut self, replayed: &Replayed, limits: &[&Limit]) {
        for limit in limits {
            self.limit(replayed, limit, limit.supply.key());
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
                self.line(format!("fallback = {}", quoted(&replayed.names[model.index()])));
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

    /// Writes the size of a limit under `key`, with its source.
    fn limit(&mut self, replayed: &Replayed, limit: &Limit, key: &str) {
        let (path, amount) = (limit.key(&replayed.names), limit.supply.amount());
        match limit.evidence {
            Evidence::Given => {
                self.line("# Given to the import.");
                self.parameters.push(Parameter {
                    key: path,
                    mean: amount,
                    half_width: None,
                    unit: "1",
                    count: 0,
                    how: "given".to_owned(),
                });
            }
            _ => self.comment(
                &path,
                Estimate { mean: amount, half_width: None, count: limit.count },
                "1",
                limit.source(),
            ),
        }
        self.line(if key == "agents" { format!("{key} = [{amount}]") } else { format!("{key} = {amount}") });
    }

    fn replay_assumptions(&mut self, replayed: &Replayed) {
        for caveat in replayed.caveats.iter().filter(|caveat| caveat.about.is_some()) {
            self.assume(&caveat.what, &caveat.remedy);
        }
        self.assume(
            "the system has no further limit; a limit is visible only in a recording that reaches it",
            "look up the limits of your provider, pools and workers, and set them in the scenario",
        );
        self.assume(
            "the recording has all requests that share its limits",
            "turn off trace sampling, and check for other clients of the provider",
        );
        if self.system.is_open() {
            self.assume(
                "the workload is open: requests arrive regardless of those in progress",
                "record `gen_ai.conversation.id` or `user.id`, so that the import can detect users who wait for responses",
            );
        }
    }
}

/// For a limit that is a `[[resource]]`: the table of `[recording]` that refers to it, and the names that do.
fn resource_users(limit: &Limit) -> (&'static str, &[Label]) {
    match &limit.subject {
        Subject::Spans(labels) => ("holds", labels),
        Subject::Workers { label, are_agents: false, .. } => ("holds", std::slice::from_ref(label)),
        Subject::Opened(label) => ("opens", std::slice::from_ref(label)),
        Subject::Cpu(process) => ("cpu", std::slice::from_ref(process)),
        Subject::Models { .. } | Subject::Workers { .. } => ("", &[]),
    }
}
