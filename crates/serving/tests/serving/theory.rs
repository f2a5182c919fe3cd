//! The two closed forms of the server.

use ceiling_serving::fit::Summary;
use ceiling_serving::{Arrival, FleetConfig, Prefix, Prompt, Timing, replay};

use crate::{TIMING, assert_within};

/// The summary of the middle half of the calls of closed-loop clients.
fn closed(config: &FleetConfig, client_count: u32, arrivals: &[Arrival]) -> (Summary, f64) {
    let replayed = replay(config, arrivals, &[client_count], 1);
    let middle = arrivals.len() / 4..arrivals.len() * 3 / 4;
    let call_hz = middle.len() as f64 / (replayed[middle.end].sent_s - replayed[middle.start].sent_s);
    (Summary::of(&arrivals[middle.clone()], &replayed[middle]), call_hz)
}

#[test]
fn closed_clients_with_enough_memory_have_the_latency_of_the_formula() {
    for (clients, input, output) in
        [(1, 1_000, 1_000), (8, 8_000, 1_000), (64, 2_000, 500), (256, 500, 2_000)]
    {
        let arrivals = vec![
            Arrival { due_s: 0.0, prompt: Prompt::unique(input), output_tokens: output };
            20 * clients as usize
        ];
        let (n, input, output) = (f64::from(clients), f64::from(input), f64::from(output));
        let expected = output * (0.0196 + 0.000_36 * n.sqrt() + 23e-9 * n * (input + output / 2.0))
            + n * 83.5e-6 * input;
        let (summary, _) = closed(&FleetConfig::unlimited(TIMING), clients, &arrivals);
        assert_within("latency", summary.latency_s.unwrap(), expected, 0.01);
    }
}

#[test]
fn a_step_that_grows_with_its_batch_limits_the_throughput_to_that_of_the_slots() {
    let timing = Timing { step_s: 0.02, call_s: 0.03, prefill_s: 0.015, ..Timing::default() };
    let config = FleetConfig { running_max: Some(4), ..FleetConfig::unlimited(timing) };
    let arrival =
        |index: u32| Arrival { due_s: 0.0, prompt: Prompt::unique(20), output_tokens: 6 + index % 11 };
    let (_, call_hz) = closed(&config, 12, &(0..4_400).map(arrival).collect::<Vec<_>>());
    // The prefill gives the first of 11 tokens.
    assert_within("calls/s", call_hz, 1.0 / (20.0 * 0.015 + 10.0 * (0.03 + 0.02 / 4.0)), 0.01);
}

/// Thirty sessions take turns in a cache for fewer, so each context is evicted before its next call.
#[test]
fn a_collapsed_server_has_the_throughput_of_the_formula() {
    for (fitting_count, input, output) in [(4, 100_000, 500), (10, 30_000, 200), (2, 50_000, 1_000)] {
        let kv_tokens = Some(fitting_count * (input + output) + input / 2);
        let prompt = |index: u64| Prompt {
            context: Prefix { key: index % 30, tokens: input },
            ..Prompt::unique(input)
        };
        let arrivals: Vec<Arrival> = (0..1_200)
            .map(|index| Arrival { due_s: 0.0, prompt: prompt(index), output_tokens: output })
            .collect();
        let (_, call_hz) =
            closed(&FleetConfig { kv_tokens, ..FleetConfig::unlimited(TIMING) }, 30, &arrivals);
        let (n, input, output) = (f64::from(fitting_count), f64::from(input), f64::from(output));
        let step_s = 0.0196 + 0.000_36 * n.sqrt() + 23e-9 * n * (input + output / 2.0);
        assert_within(
            "output tokens/s",
            call_hz * output,
            output / (83.5e-6 * input + output * step_s / n),
            0.01,
        );
    }
}
