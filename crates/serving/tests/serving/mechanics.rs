//! Small cases with exact results: the cache, admission, preemption and the routers.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{Rank, Window};
use ceiling_serving::{
    Arrival, Fleet, FleetConfig, Notice, Prefix, Prompt, Replayed, Request, Router, Timing, replay,
};
use proptest::prelude::*;

use crate::TIMING;

/// A step takes 1 s, and a prompt token 10 ms.
fn simple(kv_tokens: u32) -> FleetConfig {
    FleetConfig {
        kv_tokens: Some(kv_tokens),
        ..FleetConfig::unlimited(Timing { step_s: 1.0, prefill_s: 0.01, ..Timing::default() })
    }
}

/// A call whose prompt is a shared prefix and then the context `key`.
fn call(due_s: f64, shared: u32, key: u64, context: u32, output_tokens: u32) -> Arrival {
    let (shared, context) = (Prefix { key: 1_000, tokens: shared }, Prefix { key, tokens: context });
    Arrival {
        due_s,
        prompt: Prompt { shared, context, ..Prompt::unique(shared.tokens + context.tokens) },
        output_tokens,
    }
}

fn hits(config: &FleetConfig, arrivals: &[Arrival]) -> Vec<u32> {
    replay(config, arrivals, &[], 1).iter().map(|call| call.hit_tokens).collect()
}

fn times(config: &FleetConfig, arrivals: &[Arrival]) -> Vec<(f64, f64)> {
    let rounded =
        |call: &Replayed| ((call.first_token_s * 1e3).round() / 1e3, (call.latency_s * 1e3).round() / 1e3);
    replay(config, arrivals, &[], 1).iter().map(rounded).collect()
}

#[test]
fn a_prefill_stalls_the_calls_that_decode() {
    // The first call prefills for 1 s and decodes 10 steps. Each token takes two more steps to arrive.
    assert_eq!(times(&simple(1_000), &[call(0.0, 0, 1, 100, 11)]), [(3.0, 13.0)]);
    assert_eq!(
        times(&simple(1_000), &[call(0.0, 0, 1, 100, 11), call(4.5, 0, 2, 500, 1)]),
        [(3.0, 18.0), (7.0, 7.0)]
    );
}

#[test]
fn a_call_with_one_token_takes_a_slot_for_a_step() {
    let config = FleetConfig { running_max: Some(1), ..simple(1_000) };
    // Each call prefills for 1 s, and then has the only slot for 1 s.
    let arrivals = [1, 2, 3].map(|key| call(0.0, 0, key, 100, 1));
    assert_eq!(times(&config, &arrivals), [(3.0, 3.0), (5.0, 5.0), (7.0, 7.0)]);
}

#[test]
fn the_oldest_entry_loses_tokens_from_its_end() {
    // The second call needs 200 + 1 of the 199 free tokens. It evicts the first call's output and one token of its context.
    let arrivals = [call(0.0, 0, 1, 100, 1), call(10.0, 0, 2, 200, 1), call(20.0, 0, 1, 110, 1)];
    assert_eq!(hits(&simple(300), &arrivals), [0, 0, 99]);
}

#[test]
fn a_hit_ends_where_the_prompt_has_changed() {
    let mut edited = call(10.0, 50, 1, 120, 1);
    edited.prompt.changed_tokens = 80;
    assert_eq!(
        hits(&simple(1_000), &[call(0.0, 50, 1, 100, 1), edited, call(20.0, 50, 1, 130, 1)]),
        [0, 90, 171]
    );
}

#[test]
fn the_next_prompt_hits_an_answer_unless_answers_are_not_cached() {
    let arrivals = [call(0.0, 50, 1, 100, 20), call(50.0, 50, 1, 130, 20), call(100.0, 50, 1, 160, 1)];
    assert_eq!(hits(&simple(1_000), &arrivals), [0, 170, 200]);
    assert_eq!(hits(&FleetConfig { caches_answers: false, ..simple(1_000) }, &arrivals), [0, 150, 180]);
}

#[test]
fn an_answer_is_hit_only_by_a_prompt_that_continues_with_it() {
    let (first, longer) = (call(0.0, 0, 1, 100, 20), call(100.0, 0, 1, 150, 1));
    // A repeated prompt replaces the answer with its own.
    assert_eq!(hits(&simple(1_000), &[first, call(50.0, 0, 1, 100, 5), longer]), [0, 100, 105]);
    let edited = Arrival { prompt: Prompt { changed_tokens: 50, ..longer.prompt }, ..longer };
    assert_eq!(hits(&simple(1_000), &[first, edited]), [0, 100]);
    // This answer follows text that is not part of the context.
    let with_suffix = Arrival { prompt: Prompt { tokens: 110, ..first.prompt }, ..first };
    assert_eq!(hits(&simple(1_000), &[with_suffix, longer]), [0, 100]);
}

#[test]
fn the_answer_of_a_preempted_call_is_cached_in_full() {
    let arrivals = [call(0.0, 0, 1, 100, 21), call(0.0, 0, 2, 100, 21), call(100.0, 0, 2, 130, 1)];
    assert_eq!(hits(&simple(220), &arrivals), [0, 0, 121]);
}

#[test]
fn parallel_calls_pin_a_shared_prefix_once() {
    // Five calls of 1,020 tokens run together in 1,200, because they share 1,000.
    let arrivals: Vec<Arrival> = (0..5).map(|key| call(0.0, 1_000, key, 20, 11)).collect();
    assert_eq!(hits(&simple(1_200), &arrivals), [0, 1_000, 1_000, 1_000, 1_000]);
    assert!(times(&simple(1_200), &arrivals).iter().all(|(_, latency_s)| *latency_s == 23.0));
}

#[test]
fn the_newest_call_is_preempted_and_prefills_what_it_has_lost() {
    // Memory is full after 9 steps. The first call's last 11 steps evict the second's 10 output tokens and one of its prompt.
    let arrivals = [call(0.0, 0, 1, 100, 21), call(0.0, 0, 2, 100, 21)];
    assert_eq!(times(&simple(220), &arrivals), [(3.0, 24.0), (4.0, 35.11)]);
}

#[test]
fn a_call_waits_for_a_slot() {
    let config = FleetConfig { running_max: Some(1), ..simple(1_000) };
    assert_eq!(
        times(&config, &[call(0.0, 0, 1, 100, 11), call(0.0, 0, 2, 100, 11)]),
        [(3.0, 13.0), (14.0, 24.0)]
    );
}

/// Eight sessions with a system prompt that is longer than their contexts take turns on four replicas.
#[test]
fn affinity_keeps_a_session_on_its_replica_and_spreads_a_system_prompt() {
    let arrivals: Vec<Arrival> =
        (0..800).map(|index| call(f64::from(index / 8) * 60.0, 1_000, (index % 8) as u64, 400, 11)).collect();
    let run = |router| {
        replay(&FleetConfig { replica_count: 4, router, ..simple(1_900) }, &arrivals, &[], 1).split_off(8)
    };
    assert!(
        run(Router::PrefixAffinity).iter().all(|call| call.hit_tokens == 1_400 && call.latency_s < 12.001)
    );
    for router in [Router::Random, Router::LeastLoaded] {
        let full_count = run(router).iter().filter(|call| call.hit_tokens == 1_400).count();
        assert!(full_count < 300, "{router:?}: {full_count}");
    }
}

proptest! {
    /// `close` checks the conservation of calls and tokens.
    #[test]
    fn every_call_finishes_or_is_canceled(
        calls in prop::collection::vec((0..400_u64, 0..2_u32, 0..4_u64, 0..300_u32, 0..200_u32, 0..150_u32, 0..8_u8), 1..60),
        replica_count in 1..3_u32,
        running_max in prop::option::of(1..5_u32),
        caches_answers in any::<bool>(),
    ) {
        let config = FleetConfig { replica_count, kv_tokens: Some(600), running_max, router: Router::PrefixAffinity, caches_answers, timing: TIMING };
        let mut fleet = Fleet::new(config, Window::new(SimTime::ZERO, SimTime::MAX));
        let (mut now, mut wakes, mut open) = (SimTime::ZERO, Vec::new(), Vec::new());
        let mut run_until = |fleet: &mut Fleet, open: &mut Vec<(u32, _)>, end: SimTime| loop {
            while let Some(notice) = fleet.next_notice() {
                match notice {
                    Notice::Wake(replica, at) => wakes.push((at, replica)),
                    Notice::Finished(served) => _ = open.remove(open.iter().position(|(id, _)| *id == served.id).unwrap()),
                }
            }
            wakes.sort_unstable_by(|one, other| other.cmp(one));
            let Some((at, replica)) = wakes.pop_if(|(at, _)| *at <= end) else { break };
            fleet.wake(at, replica);
        };
        for (id, (gap_ms, has_shared, key, context, changed_tokens, output_tokens, action)) in (0..).zip(calls) {
            now += SimDuration::from_ms(gap_ms);
            run_until(&mut fleet, &mut open, now);
            match action {
                0 if !open.is_empty() => _ = fleet.cancel(now, open.swap_remove(id as usize % open.len()).1),
                1 => fleet.change_speed(now, if id % 2 == 0 { 0.5 } else { 2.0 }),
                _ => {
                    let mut prompt = call(0.0, 100 * has_shared, 2 * key + u64::from(has_shared), context, 0).prompt;
                    (prompt.tokens, prompt.changed_tokens) = (prompt.tokens + u32::from(action), changed_tokens);
                    open.push((id, fleet.submit(now, Request { id, prompt, output_tokens, rank: Rank::default() }, id.into())));
                }
            }
            fleet.close(now);
        }
        run_until(&mut fleet, &mut open, SimTime::MAX);
        prop_assert!(open.is_empty());
    }
}
