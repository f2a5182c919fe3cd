//! Lists the segments of one task's latency in chronological order. They add up to the task's latency.

use ceiling_model::swarm::{Fate, Occupation};
use ceiling_sim::Trace;

use super::super::dataset::{Dataset, Rows};
use super::super::latency_components::{label, stable_name};
use super::super::table::{Notation, aligned};
use super::{address, latency_s, parts};

/// Returns a row per segment of the latency.
pub fn trace_entries(trace: &Trace) -> Dataset {
    Rows::new(parts(trace))
        .number(
            "since_release_s",
            "s",
            "Start of the segment, measured from the task's arrival.",
            |(from, _)| Some((*from - trace.task.released_at).as_s()),
        )
        .number("took_s", "s", "Duration of the segment.", |(from, entry)| Some((entry.until - *from).as_s()))
        .text("part", "The latency component.", |(_, entry)| stable_name(entry.part))
        .text("station", "The station at which the segment ended.", |(_, entry)| {
            entry.station.map(|station| trace.station(station).to_owned()).unwrap_or_default()
        })
        .text("job", "The job that the station served, or the message that it received.", |(_, entry)| {
            entry.occupation.map(|occupation| trace.occupation(occupation)).unwrap_or_default()
        })
        .text("waited_for", "The other task that this task was waiting for.", |(_, entry)| {
            entry.behind.map(address).unwrap_or_default()
        })
        .number("step", "1", "The index of the step in its workflow.", |(_, entry)| entry.step.map(f64::from))
        .finish()
}

/// The name of a station for readers. In files, an agent's model slot is `mind N`.
fn station_label(name: &str) -> String {
    name.strip_prefix("mind ").map_or_else(|| name.to_owned(), |number| format!("agent {number}"))
}

/// The name of a job for readers. Files keep the name `decision`.
fn job_label(trace: &Trace, occupation: Occupation) -> String {
    if occupation == Occupation::Decision { "step".to_owned() } else { trace.occupation(occupation) }
}

/// Formats the segments as a table with a total, followed by the outcomes that agents reused.
pub fn trace_table(trace: &Trace) -> String {
    let seconds = |seconds: f64| Notation::Seconds.number(seconds, 3);
    let task = &trace.task;
    // Enough decimals for six significant digits of the latency.
    let decimals = (5 - libm::log10(latency_s(task).max(1e-9)).floor() as i32).clamp(0, 9) as usize;
    let mut rows =
        vec![["start", "duration", "component", "station", "job", "waiting for"].map(str::to_owned).to_vec()];
    for (from, entry) in parts(trace) {
        rows.push(vec![
            format!("{:.decimals$} s", (from - task.released_at).as_s()),
            seconds((entry.until - from).as_s()),
            label(entry.part).to_owned(),
            entry.station.map(|station| station_label(trace.station(station))).unwrap_or_default(),
            entry.occupation.map(|occupation| job_label(trace, occupation)).unwrap_or_default(),
            entry.behind.map(address).unwrap_or_default(),
        ]);
    }
    let sum = ["", &seconds(latency_s(task)), "total", "", "", ""].map(str::to_owned);
    rows.push(sum.to_vec());
    let arrived_s = task.released_at.as_s();
    let end = match task.fate {
        Fate::Open => "",
        Fate::GivenUp => ", and was abandoned",
        Fate::Lost => ", and was lost",
        Fate::Overtaken => ", and was canceled by newer work",
    };
    let (address, took) = (address(task.task), seconds(latency_s(task)));
    let head = format!("{address} arrived at {arrived_s:.3} s, took {took}{end}\n\n");
    let reuses = trace.decisions.iter().filter_map(|decision| {
        let (originator, has_helped) = decision.reused?;
        let how = if has_helped { "reused" } else { "failed to reuse" };
        Some(format!("agent {} {how} an outcome of agent {}\n", decision.agent.0, originator.0))
    });
    let reuses: String = reuses.collect();
    let gap = if reuses.is_empty() { "" } else { "\n" };
    head + &aligned(&rows, &[false, false, true, true, true, true]) + gap + &reuses
}
