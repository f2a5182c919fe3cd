//! Tests each detector of limits by itself: it finds its limit, and raises no false alarm in the same system without one.
//!
//! `RUST_TEST_NOCAPTURE=1 tests/long detectors::` prints the rates.

use std::fmt::Write;

use ceiling_import::{Import, Imported};
use ceiling_testing::{sized, two_forms};

use crate::generator::{Pool, Rng, Served, in_turns, job, span};
use crate::helpers::Files;

/// The size of every limit on concurrency. Requests of 2 s arrive at 85 % of its capacity.
const SLOTS: usize = 6;
const RATE_HZ: f64 = 0.85 * SLOTS as f64 / 2.0;
const LENGTH_S: f64 = 300.0;
const UNLIMITED: usize = 200;
const SUSPECTED: &str = "*suspected*";

/// Writes the files of a system from a seed, with or without its limit.
type Recorder = fn(u64, bool) -> Vec<String>;

/// Asserts that the limit is found with this `evidence`, and counts the systems without a limit in which any is found.
#[track_caller]
fn check(record: Recorder, evidence: &str, (size, tolerance): (f64, f64)) {
    let measured = |seed: u64, is_limited: bool| {
        let texts = record(seed, is_limited);
        let files: Vec<(&str, &[u8])> =
            ["a", "b"].into_iter().zip(texts.iter().map(String::as_bytes)).collect();
        let Imported { scenario, .. } = Files::of(&files).imported(Import::default());
        let is_measured = |key: &str| scenario.text.contains(&format!("measured.\"{key}\""));
        let limits =
            scenario.parameters.iter().filter(|one| is_measured(&one.key) || one.how.contains(SUSPECTED));
        limits.cloned().collect::<Vec<_>>()
    };
    let found = measured(0, true);
    let is_right = matches!(&found[..], [one] if one.how.contains(evidence) && (one.mean - size).abs() <= tolerance * size);
    assert!(is_right, "{found:#?}");
    let count = sized(1, 100);
    let alarms: Vec<u64> = (1..=count).filter(|seed| !measured(*seed, false).is_empty()).collect();
    println!("{evidence}: {} false alarms in {count} systems {alarms:?}", alarms.len());
    assert!(alarms.len() as u64 <= count / 50, "{alarms:?}");
}

/// Serves random arrivals in a pool, and writes each with `write`.
fn served(seed: u64, is_limited: bool, write: impl Fn(usize, f64, Served) -> String) -> String {
    let (mut rng, mut pool) = (Rng(seed), Pool::of(if is_limited { SLOTS } else { UNLIMITED }));
    let arrivals = rng.arrivals(RATE_HZ, LENGTH_S).into_iter().enumerate();
    arrivals.map(|(number, at_s)| write(number, at_s, pool.serve(at_s, rng.lognormal(2.0, 0.5)))).collect()
}

#[test]
fn spans_that_start_when_others_end_show_a_pool() {
    two_forms!();
    let record: Recorder = |seed, is_limited| {
        vec![served(seed, is_limited, |number, at_s, Served { start_s, end_s, .. }| {
            span(number, "r", "", "app", "invoke_agent bot", at_s..end_s + 0.5, false)
                + &span(number, "t", "r", "app", "execute_tool search", start_s..end_s, false)
        })]
    };
    check(record, "started only when another ended", (SLOTS as f64, 0.0));
}

#[test]
fn waits_inside_calls_show_a_queue() {
    two_forms!();
    let record: Recorder = |seed, is_limited| {
        vec![served(seed, is_limited, |number, at_s, call| {
            span(number, "c", "", "app", "chat m", at_s..call.end_s, false)
        })]
    };
    check(record, "waited for a slot", (SLOTS as f64, 0.0));
}

#[test]
fn jobs_that_wait_in_their_queue_show_the_workers() {
    two_forms!();
    let record: Recorder = |seed, is_limited| {
        // Each job also waits for a dispatcher, for a time that does not depend on the load.
        let rows = served(seed, is_limited, |number, at_s, one| {
            job(at_s - Rng(number as u64).lognormal(0.3, 1.0), one)
                .rsplit_once(',')
                .map_or(String::new(), |(times, _)| format!("{times}\n"))
        });
        vec![format!("queued,started,ended\n{rows}")]
    };
    check(record, "waited in their queue", (SLOTS as f64, 0.0));
}

/// Calls that are tried again after a second. `accepts` gets the time and the duration. Without a limit, 3 % fail at random.
fn with_rejections(
    seed: u64,
    is_limited: bool,
    length_s: f64,
    mut accepts: impl FnMut(f64, f64) -> bool,
) -> String {
    let (mut rng, mut text) = (Rng(seed), String::new());
    let arrivals = rng.arrivals(RATE_HZ, length_s);
    in_turns(&arrivals, |number, turn, at_s| {
        let work_s = rng.lognormal(2.0, 0.5);
        let is_rejected = if is_limited { !accepts(at_s, work_s) } else { rng.uniform() < 0.03 };
        let end_s = at_s + if is_rejected { 0.02 } else { work_s };
        let call = span(number, &format!("c{turn}"), "r", "app", "chat m", at_s..end_s, is_rejected);
        text += &if is_rejected {
            call.replace(r#""status""#, r#""attributes":{"error.type":"429"},"status""#)
        } else {
            call
        };
        if is_rejected && turn < 2 {
            return Some(end_s + 1.0 + rng.uniform());
        }
        text += &span(number, "r", "", "app", "invoke_agent bot", arrivals[number]..end_s, is_rejected);
        None
    });
    text
}

#[test]
fn rejections_at_one_concurrency_show_slots() {
    two_forms!();
    let record: Recorder = |seed, is_limited| {
        let mut pool = Pool::of(SLOTS);
        vec![with_rejections(seed, is_limited, LENGTH_S, |at_s, work_s| {
            !pool.is_full(at_s) && pool.serve(at_s, work_s).end_s > 0.0
        })]
    };
    check(record, "rejected while this many", (SLOTS as f64, 0.0));
}

#[test]
fn a_steady_rate_between_rejections_shows_a_quota() {
    two_forms!();
    let record: Recorder = |seed, is_limited| {
        let (mut available, mut last_s) = (0.0_f64, 0.0);
        vec![with_rejections(seed, is_limited, 2.0 * LENGTH_S, |at_s, _| {
            (available, last_s) = ((available + 2.0 * (at_s - last_s)).min(120.0), at_s);
            let is_accepted = available >= 1.0;
            available -= f64::from(is_accepted);
            is_accepted
        })]
    };
    check(record, "accepted per minute", (120.0, 0.03));
}

#[test]
fn a_jump_in_the_durations_shows_hidden_retries() {
    two_forms!();
    let record: Recorder = |seed, is_limited| {
        let (mut rng, mut pool, mut text) =
            (Rng(seed), Pool::of(if is_limited { SLOTS } else { UNLIMITED }), String::new());
        let arrivals = rng.arrivals(0.8 * RATE_HZ, 2.0 * LENGTH_S);
        in_turns(&arrivals, |number, _, at_s| {
            if pool.is_full(at_s) {
                return Some(at_s + 2.0 + rng.uniform());
            }
            let end_s = pool.serve(at_s, rng.lognormal(2.0, 0.2)).end_s;
            text += &span(number, "c", "", "app", "chat m", arrivals[number]..end_s, false);
            None
        });
        vec![text]
    };
    // The scenario has a queue, whose waits are shorter than the pauses between the retries.
    check(record, SUSPECTED, (SLOTS as f64, 0.0));
}

#[test]
fn gaps_that_queue_show_a_core() {
    two_forms!();
    let record: Recorder = |seed, is_limited| {
        let (mut rng, mut core, mut text) =
            (Rng(seed), Pool::of(if is_limited { 1 } else { UNLIMITED }), String::new());
        let arrivals = rng.arrivals(8.0, LENGTH_S / 5.0);
        in_turns(&arrivals, |number, turn, at_s| {
            let start_s = core.serve(at_s, rng.lognormal(0.03, 0.3)).end_s;
            if turn == 2 {
                text += &span(number, "r", "", "app", "invoke_agent bot", arrivals[number]..start_s, false);
                return None;
            }
            let end_s = start_s + rng.lognormal(1.0, 0.5);
            text += &span(number, &format!("c{turn}"), "r", "app", "chat m", start_s..end_s, false);
            Some(end_s)
        });
        vec![text]
    };
    check(record, "gaps between spans", (1.0, 0.0));
}

#[test]
fn the_waits_for_a_rate_limiter_are_no_core() {
    for rate_hz in [0.8, 1.6, 2.2] {
        let (mut rng, mut limiter, mut text) = (Rng(1), Pool::of(1), String::new());
        for (number, at_s) in rng.arrivals(rate_hz, 2.0 * LENGTH_S).into_iter().enumerate() {
            let start_s = limiter.serve(at_s, 0.5).start_s;
            let end_s = start_s + rng.lognormal(2.0, 0.5);
            text += &span(number, "r", "", "app", "invoke_agent bot", at_s..end_s, false);
            text += &span(number, "c", "r", "app", "chat m", start_s..end_s, false);
        }
        let Imported { scenario, .. } = Files::of(&[("a", text.as_bytes())]).imported(Import::default());
        let core = scenario.parameters.iter().find(|one| one.key.contains("CPU"));
        assert!(core.is_none(), "at {rate_hz} /s: {core:?}");
    }
}

#[test]
fn a_throughput_that_stops_growing_shows_slots() {
    two_forms!();
    let record: Recorder = |seed, is_limited| {
        let mut rng = Rng(seed);
        let test = |users: usize| {
            let (mut pool, mut total_s, mut count) =
                (Pool::of(if is_limited { SLOTS } else { UNLIMITED }), 0.0, 0.0);
            in_turns(&vec![0.0; users], |_, _, at_s| {
                let end_s = pool.serve(at_s, rng.lognormal(2.0, 0.5)).end_s;
                (total_s, count) = (total_s + end_s - at_s, count + 1.0);
                Some(end_s).filter(|end_s| *end_s < LENGTH_S)
            });
            let (mut text, mean_s) = (String::new(), total_s / count);
            let (rate_hz, mean_ms) = (users as f64 / mean_s, 1e3 * mean_s);
            write!(text, r#"{{"completed":{count},"max_concurrency":{users},"request_throughput":{rate_hz},"mean_e2el_ms":{mean_ms}}}"#).expect("it is a string");
            text
        };
        [2, 4 * SLOTS].map(test).to_vec()
    };
    check(record, "throughput at the highest load", (SLOTS as f64, 0.0));
}

#[test]
fn a_new_instance_takes_the_replica_of_the_one_that_it_replaces() {
    let (mut rng, mut text) = (Rng(0), String::new());
    for replica in 0..3 {
        let mut pool = Pool::of(2);
        for (number, at_s) in rng.arrivals(0.8, LENGTH_S).into_iter().enumerate() {
            let Served { start_s, end_s, .. } = pool.serve(at_s, rng.lognormal(2.0, 0.5));
            // Only the first replica is replaced, three times.
            let release = if replica == 0 { (4.0 * at_s / LENGTH_S) as u32 } else { 0 };
            let spans = span(3 * number + replica, "r", "", "app", "invoke_agent bot", at_s..end_s, false)
                + &span(3 * number + replica, "c", "r", "app", "chat m", start_s..end_s, false);
            let instance = format!(r#""service.instance.id":"{replica}-{release}","service.name""#);
            text += &spans.replace(r#""service.name""#, &instance);
        }
    }
    let table = crate::helpers::imported(text).scenario.table;
    let count =
        |replica| table.lines().filter(|row| row.contains(",model,") && row.ends_with(replica)).count();
    let counts = [",1", ",2", ",3"].map(count);
    assert!(counts.iter().all(|count| (200..280).contains(count)), "{counts:?}");
}

#[test]
fn a_probe_whose_calls_complete_no_faster_shows_slots() {
    two_forms!();
    let record: Recorder = |seed, is_limited| {
        let (mut rng, mut pool, mut text) =
            (Rng(seed), Pool::of(if is_limited { SLOTS } else { UNLIMITED }), String::new());
        // The clients double every 8 s, and a proxy tries each call again until it finds a slot.
        let starts_s: Vec<f64> = (1..=32_u32)
            .map(|client| 8.0 * f64::from(client.next_power_of_two().ilog2()) + rng.uniform())
            .collect();
        let (mut sent_s, mut count) = (starts_s.clone(), 0);
        in_turns(&starts_s, |client, _, at_s| {
            if pool.is_full(at_s) {
                return Some(at_s + 0.2 + 0.3 * rng.uniform());
            }
            let end_s = pool.serve(at_s, rng.lognormal(1.0, 0.2)).end_s;
            let call = span(count, "c", "", "app", "chat m", sent_s[client]..end_s, false);
            text += &call.replace(r#""service.name""#, r#""ceiling.probe.clients":32,"service.name""#);
            (sent_s[client], count) = (end_s + 0.05, count + 1);
            Some(sent_s[client]).filter(|at_s| *at_s < 55.0)
        });
        vec![text]
    };
    check(record, "throughput at the highest load", (SLOTS as f64, 0.0));
}
