//! Measures the calls per second of the model server alone, without agents, scenario or metrics.
//!
//! `benches/serving/compare.py` measures whole runs.

use std::time::Instant;

use ceiling_core::random::mixed;
use ceiling_serving::{Arrival, FleetConfig, Prefix, Prompt, Router, Timing, replay};

const CALL_COUNT: u64 = 1_000_000;
const ROUND_COUNT: usize = 5;

/// Four replicas of Llama-3.1-70B.
const FLEET: FleetConfig = FleetConfig {
    caches_answers: true,
    replica_count: 4,
    kv_tokens: Some(461_376),
    running_max: None,
    router: Router::PrefixAffinity,
    timing: Timing {
        step_s: 0.0196,
        batch_s: 0.000_36,
        call_s: 0.0,
        context_s: 23e-9,
        prefill_s: 83.5e-6,
        delay_s: 0.15,
    },
};

/// The calls of sessions that take turns. Each has a shared system prompt, a context and 500 new tokens.
fn calls(session_count: u64) -> Vec<Arrival> {
    let call = |index: u64| Arrival {
        due_s: 0.0,
        prompt: Prompt {
            shared: Prefix { key: mixed(1, 0), tokens: 2_000 },
            context: Prefix { key: mixed(2, index % session_count), tokens: 20_000 },
            ..Prompt::unique(22_500)
        },
        output_tokens: 100 + (mixed(3, index) % 800) as u32,
    };
    (0..CALL_COUNT).map(call).collect()
}

#[expect(clippy::disallowed_methods, reason = "a benchmark reads the wall clock")]
fn main() {
    for session_count in [40, 400] {
        let (calls, mut hit_tokens) = (calls(session_count.into()), 0.0);
        let mut rates_hz = [(); ROUND_COUNT].map(|()| {
            let start = Instant::now();
            let replayed = replay(&FLEET, &calls, &[session_count], 1);
            let rate_hz = CALL_COUNT as f64 / start.elapsed().as_secs_f64();
            hit_tokens = replayed.iter().map(|call| f64::from(call.hit_tokens)).sum();
            rate_hz
        });
        rates_hz.sort_by(f64::total_cmp);
        let [least, _, median, _, most] = rates_hz;
        let hit_pct =
            100.0 * hit_tokens / calls.iter().map(|call| f64::from(call.prompt.tokens)).sum::<f64>();
        println!(
            "{session_count} sessions, {hit_pct:.0} % cache hits: {median:.0} calls/s ({least:.0} to {most:.0})"
        );
    }
}
