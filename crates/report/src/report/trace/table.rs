//! Table: the parts of a task's latency in order of time. They add up to the latency.

use ceiling_model::swarm::Fate;
use ceiling_sim::Trace;

use super::super::dataset::{Dataset, Rows};
use super::super::latency_parts::label;
use super::super::table::{Notation, aligned};
use super::{address, latency_s, parts};

/// A row for each part of the latency, in order.
pub fn trace_entries(trace: &Trace) -> Dataset {
    Rows::new(parts(trace))
        .number("since_release_s", "s", "Time since the release at which it began.", |(from, _)| {
            Some((*from - trace.task.released_at).as_s())
        })
        .number("took_s", "s", "How long it lasted.", |(from, entry)| Some((entry.until - *from).as_s()))
        .text("part", "The part of the latency.", |(_, entry)| label(entry.part))
        .text("station", "Where it ended.", |(_, entry)| {
            entry.station.map(|station| trace.station(station).to_owned()).unwrap_or_default()
        })
        .text("job", "What that station had done, or what had reached it.", |(_, entry)| {
            entry.occupation.map(|occupation| trace.occupation(occupation)).unwrap_or_default()
        })
        .text("waited_for", "The other task that this was about.", |(_, entry)| {
            entry.behind.map(address).unwrap_or_default()
        })
        .number("step", "1", "The step of the workflow.", |(_, entry)| entry.step.map(f64::from))
        .finish()
}

/// The same as text, with the sum, and with the agents whose outcomes were reused.
pub fn trace_table(trace: &Trace) -> String {
    let seconds = |seconds: f64| Notation::Seconds.number(seconds, 3);
    let task = &trace.task;
    // Enough decimals for six significant digits of the latency.
    let decimals = (5 - libm::log10(latency_s(task).max(1e-9)).floor() as i32).clamp(0, 9) as usize;
    let mut rows = vec![["at", "takes", "part", "where", "what", "waits for"].map(str::to_owned).to_vec()];
    for (from, entry) in parts(trace) {
        rows.push(vec![
            format!("{:.decimals$} s", (from - task.released_at).as_s()),
            seconds((entry.until - from).as_s()),
            label(entry.part).to_owned(),
            entry.station.map_or("", |station| trace.station(station)).to_owned(),
            entry.occupation.map(|occupation| trace.occupation(occupation)).unwrap_or_default(),
            entry.behind.map(address).unwrap_or_default(),
        ]);
    }
    let sum = ["", &seconds(latency_s(task)), "in all", "", "", ""].map(str::to_owned);
    rows.push(sum.to_vec());
    let released = task.released_at.as_s();
    let end = match task.fate {
        Fate::Open => "",
        Fate::GivenUp => ", and was given up",
        Fate::Lost => ", and was lost",
        Fate::Overtaken => ", and was cancelled by newer work",
    };
    let (address, took) = (address(task.task), seconds(latency_s(task)));
    let head = format!("{address}, released at {released:.3} s, took {took}{end}\n\n");
    let reuses = trace.decisions.iter().filter_map(|decision| {
        let (originator, has_helped) = decision.reused?;
        let how = if has_helped { "reused" } else { "tried, in vain," };
        Some(format!("agent {} {how} an outcome of agent {}\n", decision.agent.0, originator.0))
    });
    let reuses: String = reuses.collect();
    let gap = if reuses.is_empty() { "" } else { "\n" };
    head + &aligned(&rows, &[false, false, true, true, true, true]) + gap + &reuses
}
