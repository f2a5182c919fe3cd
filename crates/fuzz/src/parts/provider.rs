//! Generates a model provider with limits, and with calls that fail, hang and time out.

use proptest::prelude::*;

use super::values::duration;

/// A generated model provider.
#[derive(Clone, Debug)]
pub struct Provider {
    /// The concurrency limit, per ten agents.
    pub concurrency: Option<u32>,
    /// The percentage by which each additional concurrent call slows down the others.
    pub slowdown_pct: u32,
    /// The queue capacity.
    pub queue_capacity: Option<u32>,
    /// The request limit per minute and agent.
    pub requests: Option<u32>,
    /// The token limit per minute and agent, expressed in calls. Applies only if the workload counts tokens.
    pub tokens: Option<u32>,
    /// The percentage of calls that fail.
    pub failures_pct: u32,
    /// The percentage of calls that hang, and the callers' timeout.
    pub hangs: Option<(u32, String)>,
    /// The maximum number of attempts, and whether callers honor `retry_after`.
    pub retry: Option<(Option<u32>, bool)>,
}

impl Provider {
    /// Formats the provider as a TOML table, for `agent_count` agents whose calls use `call_tokens` tokens each.
    pub fn text(&self, agent_count: u32, call_tokens: Option<u32>) -> String {
        let mut lines = vec![String::from("[provider]")];
        if self.slowdown_pct > 0 {
            lines.push(format!("slowdown = \"{} %\"", self.slowdown_pct));
        }
        // A provider without limits or failures would have no effect, so it gets a concurrency limit.
        let has_no_effect = self.requests.is_none() && self.failures_pct == 0 && self.hangs.is_none();
        let concurrency = self.concurrency.or(has_no_effect.then_some(10));
        if let Some(concurrency) = concurrency {
            lines.push(format!("concurrency = {}", (concurrency * agent_count).div_ceil(10)));
            lines.extend(self.queue_capacity.map(|capacity| format!("queue_places = {capacity}")));
        }
        lines.extend(self.requests.map(|calls| format!("requests_per_minute = {}", calls * agent_count)));
        if let (Some(calls), Some(tokens)) = (self.tokens, call_tokens) {
            lines.push(format!("tokens_per_minute = {}", calls * agent_count * tokens));
        }
        if self.failures_pct > 0 {
            lines.push(format!("failures = \"{} %\"", self.failures_pct));
        }
        if let Some((hangs_pct, timeout)) = &self.hangs {
            lines.push(format!("hangs = \"{hangs_pct} %\"\ntimeout = {timeout}"));
        }
        if let Some((attempts, heeds_retry_after)) = self.retry {
            let attempts = attempts.map_or_else(String::new, |attempts| format!("tries = {attempts}, "));
            lines.push(format!(
                "retry = {{ {attempts}wait = \"300 ms\", heeds_retry_after = {heeds_retry_after} }}"
            ));
        }
        lines.join("\n") + "\n"
    }
}

prop_compose! {
    /// Generates a provider.
    pub fn provider()(
        concurrency in prop::option::of(1..15_u32),
        slowdown_pct in prop_oneof![4 => Just(0_u32), 1 => 1..80_u32],
        queue_capacity in prop::option::weighted(0.3, 0..5_u32),
        requests in prop::option::weighted(0.3, 10..200_u32),
        tokens in prop::option::weighted(0.3, 10..200_u32),
        failures_pct in prop_oneof![Just(0_u32), 1..30_u32],
        hangs in prop::option::of((0..20_u32, prop_oneof![duration(20_000), duration(3_000)])),
        retry in prop::option::of((prop::option::of(2..6_u32), any::<bool>())),
    ) -> Provider {
        Provider { concurrency, slowdown_pct, queue_capacity, requests, tokens, failures_pct, hangs, retry }
    }
}
