//! Limits text: the provider of the model, the workers of services and the pools of tools, as a scenario writes them.

use ceiling_study::analysis::Estimate;

use super::hidden_queue::Slots;
use super::provider::{Limit, Retry, Sign};
use super::sample::Sample;
use super::scenario_text::Writer;
use super::spelling::{duration, quoted, unique};

/// No call can be made again at once.
const PAUSE_S_MIN: f64 = 1e-3;

impl Writer<'_> {
    pub(super) fn provider(&mut self) {
        let provider = &self.system.provider;
        let failure_ratio = provider.failed_count as f64 / provider.try_count.max(1) as f64;
        if provider.retry.is_none() && provider.retry_count > 0 && provider.failed_count > 0 {
            self.assume(
                format!(
                    "calls of the model fail as often at any load; {:.1} % failed, and {} retries are part of the times of their steps",
                    100.0 * failure_ratio, provider.retry_count
                ),
                "why they fail: a quota is `provider.requests_per_minute` or `provider.tokens_per_minute`",
            );
        }
        if provider.limit.is_none() && provider.retry.is_none() {
            return;
        }
        self.line("[provider]");
        if let Some(limit) = &provider.limit {
            self.concurrency(limit);
        }
        if let Some(retry) = &provider.retry {
            if provider.failed_count > 0 {
                self.failures(failure_ratio, retry);
            }
            self.retry(retry);
        }
        self.line("");
    }

    fn concurrency(&mut self, limit: &Limit) {
        let how = match limit.sign {
            Sign::Waits => "calls were longer by their wait for one of so many slots",
            Sign::Refusals => "calls failed at once when so many were under way",
            Sign::Throughput => "at the highest load no more were answered than so many at a time allow",
        };
        let mut found = estimate(limit.slots);
        found.half_width = found.half_width.filter(|_| limit.sign != Sign::Throughput);
        self.comment("provider.concurrency", found, "1", how);
        let step_count = (found.mean / limit.call_ratio).round().clamp(1.0, 1e6) as u32;
        if step_count != limit.slots.count {
            let what = format!(
                "{} calls at a time are {step_count} steps at a time, since calls take {:.0} % of the time of steps",
                limit.slots.count,
                100.0 * limit.call_ratio
            );
            self.line(format!("# *Assumed*: {what}."));
            self.assume(
                what,
                "latency close to the limit: the scenario has its throughput, and its waits roughly",
            );
        }
        self.line(format!("concurrency = {step_count}"));
        if limit.sign == Sign::Refusals && self.system.provider.retry.is_some() {
            self.line("queue_places = 0");
        } else if limit.sign == Sign::Refusals {
            self.assume(
                "calls that are refused wait for the next free slot",
                "when callers try again: `[provider.retry]`",
            );
        }
    }

    fn failures(&mut self, mean: f64, retry: &Retry) {
        let count = self.system.provider.try_count;
        let found =
            Estimate { mean, half_width: Some(1.96 * (mean * (1.0 - mean) / count as f64).sqrt()), count };
        let key = if retry.timeout.is_some() { "hangs" } else { "failures" };
        self.comment(&format!("provider.{key}"), found, "1", "share of the tries that ended with an error");
        self.line(format!("{key} = {:.6}", mean.max(1e-6)));
        if let Some(timeout) = &retry.timeout {
            let comment = self.found("provider.timeout", timeout, "tries that failed all took so long");
            self.line(comment);
            self.line(format!("timeout = {}", quoted(&duration(timeout.mean_s()))));
        }
    }

    /// A pause is wait × factor^tries × (1 + jitter × u), with u uniform from 0 to 1.
    fn retry(&mut self, retry: &Retry) {
        let first = &retry.pauses[0];
        let spread = (first.cv() * 12_f64.sqrt()).min(2.0 / 3.0);
        let jitter = spread / (1.0 - spread / 2.0);
        let least = |pauses: &Sample| -> Sample {
            pauses.values().iter().map(|pause_s| (pause_s / (1.0 + jitter / 2.0)).max(PAUSE_S_MIN)).collect()
        };
        let waits: Vec<Sample> = retry.pauses.iter().map(least).collect();
        self.line("\n[provider.retry]");
        let comment =
            self.found("provider.retry.wait", &waits[0], "from a failed try to the second, less the jitter");
        self.line(comment);
        self.line(format!("wait = {}\njitter = {jitter:.2}", quoted(&duration(waits[0].mean_s()))));
        let growth = waits.get(1).map(|second| {
            second.values().iter().map(|wait_s| wait_s / waits[0].mean_s()).collect::<Sample>()
        });
        let factor = growth.and_then(|growth| growth.mean());
        match factor {
            Some(factor) => {
                self.comment("provider.retry.factor", factor, "1", "the second pause ÷ the first");
            }
            None => {
                self.line("# *Assumed*: hardly any call was tried a third time.");
                self.assume("pauses between tries do not grow", "the backoff of the client");
            }
        }
        self.line(format!("factor = {:.2}", factor.map_or(1.0, |factor| factor.mean.max(1.0))));
        self.line("# The longest wait that was usual. Pauses hold what the provider asked for.");
        let longest_s = waits.iter().map(Sample::mean_s).fold(0.0, f64::max);
        self.line(format!("longest = {}\nheeds_retry_after = false", quoted(&duration(longest_s))));
        let Some((tries, count)) = retry.given_up else {
            return self.assume(
                "calls are made again until they succeed",
                "after how many tries the client gives up",
            );
        };
        let found = Estimate { mean: f64::from(tries), half_width: None, count };
        self.comment("provider.retry.tries", found, "1", "calls were given up, and none had more tries");
        self.line(format!("tries = {}", tries.min(u16::MAX.into())));
    }

    pub(super) fn workers(&mut self) {
        for (role, workers) in &self.system.workers {
            let how = match workers.is_wait_before {
                true => "calls that found so many under way began as one ended",
                false => "spans were longer by their wait for one of so many workers",
            };
            self.line(format!("[[resource]]\nname = {}", quoted(&resource(role))));
            self.comment(&format!("resource.{}.units", resource(role)), estimate(workers.slots), "1", how);
            self.line(format!("units = {}\n", workers.slots.count));
        }
    }

    pub(super) fn tool_pools(&mut self) {
        for pool in &self.system.tool_pools {
            let how = "calls were longer by their wait for one of so many slots";
            self.line(format!("[[resource]]\nname = {}", quoted(&pool.name)));
            self.comment(&format!("resource.{}.units", pool.name), estimate(pool.slots), "1", how);
            self.line(format!("units = {}\n", pool.slots.count));
            if !pool.is_called_once {
                self.assume(
                    format!("a step waits once for `{}`, however many calls it makes", pool.name),
                    "latency close to the limit: the scenario has its throughput, and its waits roughly",
                );
            }
        }
    }

    /// Lets the step that is written under `key` hold the pools of its tools.
    pub(super) fn holds_for(&mut self, step: usize, key: &str) {
        let system = self.system;
        for (pool, held) in system.tool_times(step) {
            let comment = self.found(&format!("{key}.holds_for.{pool}"), held, "its calls, less their waits");
            let is_taken = |name: &str| {
                system.times().any(|(other, _)| other == name)
                    || self.columns.iter().any(|(other, _)| other == name)
            };
            let column = unique(pool, is_taken);
            let time = self.distribution(&column, held);
            self.line(format!("{comment}\nholds_for.{} = {time}", quoted(pool)));
        }
    }

    /// Lets a step hold a worker of its role, if these are known.
    pub(super) fn holds(&mut self, role: &str) {
        if self.system.workers.contains_key(role) {
            self.line(format!("holds = [{}]", quoted(&resource(role))));
        }
    }
}

fn resource(role: &str) -> String {
    format!("{role} workers")
}

fn estimate(slots: Slots) -> Estimate {
    Estimate {
        mean: slots.count.into(),
        half_width: Some(slots.half_width.into()),
        count: slots.waited_count,
    }
}
