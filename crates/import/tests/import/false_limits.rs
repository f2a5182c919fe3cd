//! Tests patterns that resemble a limit but are none, or are another one.

use ceiling_import::{Import, told};
use ceiling_testing::{sized, two_forms};

use crate::generator::{Pool, Rng, Served, in_turns, job, span};
use crate::helpers::{Files, assert_lacks, assert_near, assert_part, imported};

#[test]
fn the_wait_for_an_untraced_pool_is_not_cpu_time() {
    two_forms!();
    for seed in 0..sized(1, 3) {
        let (mut rng, mut pool, mut text) = (Rng(seed), Pool::of(4), String::new());
        for (number, at_s) in rng.arrivals(1.1, 900.0).into_iter().enumerate() {
            // The pool is held over a model call and a tool. Another call follows without it.
            let (call_s, tool_s) = (rng.lognormal(2.0, 0.5), rng.lognormal(1.0, 0.5));
            let held = pool.serve(at_s, call_s + tool_s);
            let (called_s, end_s) = (held.start_s + call_s, held.end_s + rng.lognormal(2.0, 0.5));
            text += &span(number, "r", "", "app", "invoke_agent bot", at_s..end_s, false);
            text += &span(number, "a", "r", "app", "chat m", held.start_s..called_s, false);
            text += &span(number, "t", "r", "app", "execute_tool save", called_s..held.end_s, false);
            text += &span(number, "b", "r", "app", "chat m", held.end_s..end_s, false);
        }
        let imported = imported(text);
        assert_lacks(&imported, "app CPU");
        assert!(told(&imported).contains("a pool or a rate limiter"), "{}", told(&imported));
    }
}

/// Generates single calls of about 4 s, which take twice as long in one of five periods of 40 s.
fn calls_with_slow_periods(seed: u64) -> String {
    let mut rng = Rng(seed);
    let call = |(number, at_s): (usize, f64)| {
        let factor = if Rng(seed * 1_000 + (at_s / 40.0) as u64).uniform() < 0.2 { 2.0 } else { 1.0 };
        span(number, "c", "", "app", "chat m", at_s..at_s + factor * rng.lognormal(4.0, 0.1), false)
    };
    Rng(seed + 100).arrivals(2.0, 1_000.0).into_iter().enumerate().map(call).collect()
}

#[test]
fn slow_periods_of_regular_calls_are_no_queue() {
    two_forms!();
    for seed in 0..sized(1, 6) {
        assert_lacks(&imported(calls_with_slow_periods(seed)), "concurrency =");
    }
}

#[test]
fn a_given_limit_that_the_recording_exceeds_is_questioned() {
    let files = Files::of(&[("record", calls_with_slow_periods(0).as_bytes())]);
    let limit =
        Import::default().with_limit("provider.concurrency", std::num::NonZeroU32::MIN.saturating_add(1));
    let report = told(&files.imported(limit.expect("the key is known")));
    assert!(
        report.starts_with("Limit given: provider.concurrency = 2, although")
            && !report.contains("overloaded"),
        "{report}"
    );
}

#[test]
fn a_model_call_around_a_tool_is_kept() {
    let request = |number: usize| {
        let at_s = 10.0 * number as f64;
        span(number, "c", "", "app", "chat m", at_s..at_s + 3.0, false)
            + &span(number, "t", "c", "app", "execute_tool search", at_s + 2.0..at_s + 3.0, false)
    };
    let imported = imported((0..40).map(request).collect::<String>());
    assert_part(&imported, "chat", "mean_s", 2.0, 0.0);
    assert_part(&imported, "search", "mean_s", 1.0, 0.0);
}

#[test]
fn a_cached_answer_is_no_model_call() {
    let mut rng = Rng(1);
    let call = |(number, at_s): (usize, f64)| {
        let seconds = if number % 2 == 0 { 0.01 } else { rng.lognormal(2.0, 0.3) };
        let usage =
            r#""attributes":{"gen_ai.usage.input_tokens":900,"gen_ai.usage.output_tokens":100},"status""#;
        span(number, "r", "", "app", "invoke_agent bot", at_s..at_s + seconds + 0.5, false)
            + &span(number, "c", "r", "app", "chat m", at_s..at_s + seconds, false)
                .replace(r#""status""#, usage)
    };
    let imported =
        imported(Rng(2).arrivals(1.0, 300.0).into_iter().enumerate().map(call).collect::<String>());
    assert_part(&imported, "chat", "per_request", 0.5, 0.05);
    assert!(told(&imported).contains("count as hits of a cache"), "{}", told(&imported));
}

#[test]
fn a_hole_in_a_recording_is_no_think_time() {
    let (mut rng, mut text, mut count) = (Rng(1), String::new(), 0);
    in_turns(&Vec::from_iter((0..12).map(f64::from)), |user, _, at_s| {
        let end_s = at_s + rng.lognormal(2.0, 0.3);
        let session = format!(r#""attributes":{{"gen_ai.conversation.id":"u{user}"}},"status""#);
        if !(300.0..600.0).contains(&end_s) {
            text +=
                &span(count, "c", "", "app", "chat m", at_s..end_s, false).replace(r#""status""#, &session);
        }
        count += 1;
        Some(end_s + rng.lognormal(10.0, 0.3)).filter(|at_s| *at_s < 1_000.0)
    });
    assert_near(&imported(text), "workload.arrivals.closed.think", 10.0, 0.1);
}

/// The lock is an event loop, which needs 30 ms between two spans. Its rising load is that of a probe.
#[test]
fn a_lock_that_is_idle_while_a_probe_waits_has_an_overhead() {
    let (mut rng, mut pool, mut text, mut count) = (Rng(1), Pool::of(1), String::new(), 0);
    let start_s = |client: u32| 8.0 * f64::from(client.next_power_of_two().ilog2()) + 0.1 * f64::from(client);
    in_turns(&Vec::from_iter((1..=32).map(start_s)), |_, _, at_s| {
        // The loop handles its connections after every second span.
        let (work_s, overhead_s) = (rng.lognormal(0.1, 0.2), if count % 2 == 0 { 0.06 } else { 0.0 });
        let from_s = pool.serve(at_s + 0.8, work_s + overhead_s).start_s;
        let spans = span(count, "r", "", "app", "invoke_agent bot", at_s..from_s + work_s, false)
            + &span(count, "c", "r", "app", "chat m", at_s..at_s + 0.8, false)
            + &span(count, "t", "r", "app", "execute_tool rank", from_s..from_s + work_s, false);
        text += &spans.replace(r#""service.name""#, r#""ceiling.probe.clients":32,"service.name""#);
        count += 1;
        Some(from_s + work_s + 0.001).filter(|at_s| *at_s < 70.0)
    });
    assert_part(&imported(text), "rank", "mean_s", 0.13, 0.05);
}

/// Six workers run jobs of 60 s, and clean up for 30 s after each.
#[test]
fn the_pause_of_a_worker_counts_as_part_of_its_job() {
    let (mut rng, mut pool, mut text) = (Rng(1), Pool::of(6), "queued,started,ended,worker\n".to_owned());
    for at_s in rng.arrivals(0.06, 12_000.0) {
        let served = pool.serve(at_s, rng.lognormal(60.0, 0.4) + 30.0);
        text += &(job(at_s, Served { end_s: served.end_s - 30.0, ..served }) + "\n");
    }
    let imported = imported(text);
    assert_near(&imported, "agents", 6.0, 0.0);
    let held_s = imported.system.round_s().expect("the jobs have a duration");
    assert!((81.0..103.0).contains(&held_s), "{held_s}");
}

/// The semaphore has six slots. The old process finishes its requests while the new one starts.
#[test]
fn a_restart_does_not_double_a_limit() {
    let (mut rng, mut pools, mut text) = (Rng(1), [Pool::of(6), Pool::of(6)], String::new());
    for (number, at_s) in rng.arrivals(2.6, 400.0).into_iter().enumerate() {
        let process = usize::from(at_s > 200.0);
        let call = pools[process].serve(at_s, rng.lognormal(2.0, 0.4));
        let spans = span(number, "r", "", "app", "invoke_agent bot", at_s..call.end_s + 0.5, false)
            + &span(number, "t", "r", "app", "execute_tool search", call.start_s..call.end_s, false);
        text += &spans
            .replace(r#""service.name""#, &format!(r#""service.instance.id":"p{process}","service.name""#));
    }
    assert_near(&imported(text), "resource.search pool.units", 6.0, 0.0);
}

#[test]
fn the_probe_of_another_application_is_skipped() {
    let requests = |agent: &str, offset: usize| -> String {
        let request = |(number, at_s): (usize, f64)| {
            span(offset + number, "r", "", "app", &format!("invoke_agent {agent}"), at_s..at_s + 2.0, false)
                + &span(offset + number, "c", "r", "app", "chat m", at_s..at_s + 1.0, false)
                + &span(
                    offset + number,
                    "s",
                    "r",
                    "app",
                    &format!("load {agent}"),
                    at_s + 1.0..at_s + 2.0,
                    false,
                )
        };
        Rng(offset as u64).arrivals(1.0, 100.0).into_iter().enumerate().map(request).collect()
    };
    for (agent, is_skipped) in [("desk", false), ("shop", true)] {
        let probe = requests(agent, 1_000)
            .replace(r#""service.name""#, r#""ceiling.probe.clients":8,"service.name""#);
        let files = Files::of(&[("real", requests("desk", 0).as_bytes()), ("probe", probe.as_bytes())]);
        let report = told(&files.imported(Import::default()));
        assert_eq!(report.contains("probe lacks the spans of the recording"), is_skipped, "{report}");
    }
}

#[test]
fn a_sampling_rate_that_the_workers_cannot_serve_is_questioned() {
    let (mut rng, mut pool, mut text) = (Rng(1), Pool::of(4), "queued,started,ended,worker\n".to_owned());
    for at_s in rng.arrivals(0.1, 3_000.0) {
        text += &(job(at_s, pool.serve(at_s, rng.lognormal(10.0, 0.4))) + "\n");
    }
    let import = Import::default().with_workers(4.try_into().unwrap()).with_sampled(0.1).unwrap();
    let report = told(&Files::of(&[("jobs.csv", text.as_bytes())]).imported(import));
    assert!(report.starts_with("Limit given: agents = 4, although at this sampling rate"), "{report}");
}

/// Responses that arrive while `rank` blocks the loop are handled after it. With a lock, they are handled at once.
#[test]
fn a_span_that_stops_its_process_is_an_event_loop() {
    for (is_blocking, key) in [(true, "resource.rank event loop.units"), (false, "resource.rank lock.units")]
    {
        let (mut rng, mut pool, mut text) = (Rng(1), Pool::of(1), String::new());
        let arrivals = rng.arrivals(8.0, 100.0);
        let ranks: Vec<Served> =
            arrivals.iter().map(|at_s| pool.serve(*at_s, rng.lognormal(0.1, 0.2))).collect();
        for (number, (at_s, rank)) in arrivals.iter().zip(&ranks).enumerate() {
            let answered_s = rank.end_s + rng.lognormal(1.0, 0.5);
            let running =
                ranks.iter().find(|one| is_blocking && (one.start_s..one.end_s).contains(&answered_s));
            let end_s = running.map_or(answered_s, |one| one.end_s);
            text += &span(number, "r", "", "app", "invoke_agent bot", *at_s..end_s, false);
            text += &span(number, "t", "r", "app", "execute_tool rank", rank.start_s..rank.end_s, false);
            text += &span(number, "c", "r", "app", "chat m", rank.end_s..end_s, false);
        }
        assert_near(&imported(text), key, 1.0, 0.0);
    }
}

/// Eight slots serve calls of 4 s at 95 % of their capacity, and one trace in ten is kept.
#[test]
fn the_waits_inside_sampled_calls_make_no_period_slow() {
    let (mut rng, mut pool, mut text) = (Rng(2), Pool::of(8), String::new());
    for (number, at_s) in rng.arrivals(1.9, 6_000.0).into_iter().enumerate() {
        let end_s = pool.serve(at_s, rng.lognormal(4.0, 0.5)).end_s;
        text.extend(
            (rng.uniform() < 0.1).then(|| span(number, "c", "", "app", "chat m", at_s..end_s, false)),
        );
    }
    let import = Import::default().with_limit("provider.concurrency", 8.try_into().unwrap()).unwrap();
    let system = Files::of(&[("spans", text.as_bytes())]).imported(import.with_sampled(0.1).unwrap()).system;
    assert!((3.6..4.4).contains(&system.requests_at_once(1.0)), "{}", system.requests_at_once(1.0));
}

#[test]
fn the_request_records_of_two_models_are_not_pooled() {
    let rows = (0..40).map(|at| format!("{},m{},100,10,0.1,1.5\n", 1_780_000_000 + at, at % 2));
    let text = format!(
        "arrival_time,model,input_tokens,output_tokens,ttft_s,latency_s\n{}",
        String::from_iter(rows)
    );
    let error =
        Import::default().run(&Files::of(&[("a.csv", text.as_bytes())]).paths, &[], "times.csv").unwrap_err();
    assert!(error.to_string().contains("different models"), "{error}");
}

#[test]
fn an_input_of_which_every_entry_is_skipped_is_an_error() {
    let text = span(1, "a", "b", "app", "chat m", 0.0..1.0, false)
        + &span(1, "b", "a", "app", "chat m", 0.0..1.0, false);
    let error =
        Import::default().run(&Files::of(&[("a", text.as_bytes())]).paths, &[], "times.csv").unwrap_err();
    assert!(error.to_string().contains("0 used"), "{error}");
}
