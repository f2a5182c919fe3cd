//! Writes the model provider, the worker pools and the tool pools of an imported scenario.

use ceiling_study::analysis::Estimate;

use super::formatting::{duration, quoted, unique};
use super::hidden_queue::Slots;
use super::provider::{Limit, LimitEvidence, Retry};
use super::sample::Sample;
use super::scenario_text::Writer;

/// The minimum retry delay, in seconds, because a retry cannot be instantaneous.
const RETRY_DELAY_S_MIN: f64 = 1e-3;

impl Writer<'_> {
    pub(super) fn provider(&mut self) {
        let provider = &self.system.provider;
        let failure_ratio = provider.failed_count as f64 / provider.attempt_count.max(1) as f64;
        if provider.retry.is_none() && provider.retry_count > 0 && provider.failed_count > 0 {
            self.assume(
                format!(
                    "the failure rate of model calls does not depend on load; {:.1} % failed, and \
                         step durations include {} retries",
                    100.0 * failure_ratio,
                    provider.retry_count
                ),
                "find out why the calls fail; model a quota with `provider.requests_per_minute` or \
                     `provider.tokens_per_minute`",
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
        let how = match limit.evidence {
            LimitEvidence::Waits => "inferred from the time that calls queued for a slot",
            LimitEvidence::Rejections => "calls were rejected when this many were in progress",
            LimitEvidence::Throughput => "inferred from the throughput at the highest load",
        };
        let mut found = estimate(limit.slots);
        found.half_width = found.half_width.filter(|_| limit.evidence != LimitEvidence::Throughput);
        self.comment("provider.concurrency", found, "1", how);
        let step_count = (found.mean / limit.call_ratio).round().clamp(1.0, 1e6) as u32;
        if step_count != limit.slots.count {
            let what = format!(
                "a limit of {} concurrent calls equals {step_count} concurrent steps, because calls \
                     take {:.0} % of a step's duration",
                limit.slots.count,
                100.0 * limit.call_ratio
            );
            self.line(format!("# *Assumed*: {what}."));
            self.assume(
                what,
                "measure latency near the limit; the scenario reproduces throughput, but only \
                     approximates waits",
            );
        }
        self.line(format!("concurrency = {step_count}"));
        if limit.evidence == LimitEvidence::Rejections && self.system.provider.retry.is_some() {
            self.line("queue_capacity = 0");
        } else if limit.evidence == LimitEvidence::Rejections {
            self.assume(
                "rejected calls wait for the next free slot",
                "find out when callers retry, and set `[provider.retry]`",
            );
        }
    }

    fn failures(&mut self, mean: f64, retry: &Retry) {
        let count = self.system.provider.attempt_count;
        let found =
            Estimate { mean, half_width: Some(1.96 * (mean * (1.0 - mean) / count as f64).sqrt()), count };
        let key = if retry.timeout.is_some() { "hangs" } else { "failures" };
        self.comment(&format!("provider.{key}"), found, "1", "fraction of attempts that failed");
        self.line(format!("{key} = {:.6}", mean.max(1e-6)));
        if let Some(timeout) = &retry.timeout {
            let comment = self.found("provider.timeout", timeout, "all failed attempts took about this long");
            self.line(comment);
            self.line(format!("timeout = {}", quoted(&duration(timeout.mean_s()))));
        }
    }

    /// Writes the retry policy. The delay before retry n, counted from 0, is `wait` × `factor`^n × (1 + `jitter` × u),
    /// where u is uniform between 0 and 1.
    fn retry(&mut self, retry: &Retry) {
        let first = &retry.retry_delays[0];
        let spread = (first.cv() * 12_f64.sqrt()).min(2.0 / 3.0);
        let jitter = spread / (1.0 - spread / 2.0);
        let without_jitter = |retry_delays: &Sample| -> Sample {
            retry_delays
                .values()
                .iter()
                .map(|delay_s| (delay_s / (1.0 + jitter / 2.0)).max(RETRY_DELAY_S_MIN))
                .collect()
        };
        let waits: Vec<Sample> = retry.retry_delays.iter().map(without_jitter).collect();
        self.line("\n[provider.retry]");
        let comment =
            self.found("provider.retry.wait", &waits[0], "delay before the first retry, without jitter");
        self.line(comment);
        self.line(format!("wait = {}\njitter = {jitter:.2}", quoted(&duration(waits[0].mean_s()))));
        let growth = waits.get(1).map(|second| {
            second.values().iter().map(|wait_s| wait_s / waits[0].mean_s()).collect::<Sample>()
        });
        let factor = growth.and_then(|growth| growth.mean());
        match factor {
            Some(factor) => {
                self.comment("provider.retry.factor", factor, "1", "second retry delay ÷ first retry delay");
            }
            None => {
                self.line("# *Assumed*: a constant delay, because too few calls needed a third attempt.");
                self.assume("retry delays do not grow", "look up the client's backoff settings");
            }
        }
        self.line(format!("factor = {:.2}", factor.map_or(1.0, |factor| factor.mean.max(1.0))));
        self.line(
            "# The largest mean retry delay. The observed delays already include any Retry-After from the \
             provider.",
        );
        let max_delay_s = waits.iter().map(Sample::mean_s).fold(0.0, f64::max);
        self.line(format!("max_delay = {}\nheeds_retry_after = false", quoted(&duration(max_delay_s))));
        let Some((attempts, count)) = retry.abandoned else {
            return self.assume(
                "calls are retried until they succeed",
                "look up the client's maximum number of attempts",
            );
        };
        let found = Estimate { mean: f64::from(attempts), half_width: None, count };
        self.comment(
            "provider.retry.tries",
            found,
            "1",
            "most attempts of any call; some calls were abandoned",
        );
        self.line(format!("max_attempts = {}", attempts.min(u16::MAX.into())));
    }

    pub(super) fn workers(&mut self) {
        for (role, workers) in &self.system.workers {
            let how = match workers.is_wait_before {
                true => "at this concurrency, a new call started only when another ended",
                false => "inferred from the time that spans queued for a worker",
            };
            self.line(format!("[[resource]]\nname = {}", quoted(&resource(role))));
            self.comment(&format!("resource.{}.units", resource(role)), estimate(workers.slots), "1", how);
            self.line(format!("units = {}\n", workers.slots.count));
        }
    }

    pub(super) fn tool_pools(&mut self) {
        for pool in &self.system.tool_pools {
            let how = "inferred from the time that calls queued for a slot";
            self.line(format!("[[resource]]\nname = {}", quoted(&pool.name)));
            self.comment(&format!("resource.{}.units", pool.name), estimate(pool.slots), "1", how);
            self.line(format!("units = {}\n", pool.slots.count));
            if !pool.is_called_once {
                self.assume(
                    format!("a step waits only once for `{}`, even if it makes several calls", pool.name),
                    "measure latency near the limit; the scenario reproduces throughput, but only \
                         approximates waits",
                );
            }
        }
    }

    /// Writes `holds_for` for each tool pool that `step` uses. `key` is the step's key path in the scenario.
    pub(super) fn holds_for(&mut self, step: usize, key: &str) {
        let system = self.system;
        for (pool, held) in system.tool_times(step) {
            let comment = self.found(
                &format!("{key}.holds_for.{pool}"),
                held,
                "duration of the tool calls, excluding waits",
            );
            let is_taken = |name: &str| {
                system.times().any(|(other, _)| other == name)
                    || self.columns.iter().any(|(other, _)| other == name)
            };
            let column = unique(pool, is_taken);
            let time = self.distribution(&column, held);
            self.line(format!("{comment}\nholds_for.{} = {time}", quoted(pool)));
        }
    }

    /// Writes `holds` for a step if its role has a limited number of workers.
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
