//! Notes: remarks on arrivals that the results alone do not show.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_model::workload::ArrivalPlan;
use ceiling_study::experiment::CellResult;

use super::arguments::Changes;
use super::input::Input;
use super::output::tell;

/// Reports failed calls of a trace, which are left out, and a long silence at its beginning.
pub(super) fn tell_of_traces(input: &Input) {
    for (file, count) in &input.calls_failed {
        let calls = if *count == 1 { "call that failed is" } else { "calls that failed are" };
        tell(format_args!("note: {file}: {count} {calls} left out"));
    }
    if let Some(silence) = silence(input) {
        tell(format_args!("note: nothing arrives in the first {silence} of the trace, as it is written"));
        tell("  = help: leave `duration` out to begin with its first row");
    }
}

/// Reports options that a search does not heed.
pub(super) fn tell_of_no_effect(changes: &Changes, are_sizes_searched: bool) {
    if are_sizes_searched && changes.agents.len() > 1 {
        tell(
            "note: sizes are searched, so `--agents` only asks about a single one; `--agents-max` ends the search",
        );
    }
    if changes.replicates.is_some() {
        tell("note: a search takes as many replicates as `--precision` needs, whatever `--replicates` says");
    }
}

/// The time until the first arrival of the trace, if it is longer than the mean gap.
fn silence(input: &Input) -> Option<SimDuration> {
    let ArrivalPlan::Trace(trace) = &input.loaded.base().scenario.workload.arrivals else { return None };
    let first = (trace.open)().ok()?.next()?.ok()?;
    let silence = first.arrival - SimTime::ZERO;
    (silence.as_s() > 1.0 / trace.rate_hz).then_some(silence)
}

/// Reports cells without arrivals, which is why they have no figures.
pub(super) fn tell_of_empty_cells(input: &Input, results: &[Vec<CellResult>]) {
    let cells: Vec<&CellResult> = results.iter().flatten().collect();
    let mut empty = cells.iter().filter(|cell| !cell.has_arrivals());
    let Some(first) = empty.next() else { return };
    let topology = &input.loaded.base().scenario.topologies[first.cell.topology].name;
    let others = match empty.count() {
        0 => String::new(),
        count => format!(", nor in {count} more cells"),
    };
    let agents = first.cell.agent_count;
    tell(format_args!("note: nothing arrived in {topology} with {agents} agents{others}"));
    tell("  = help: write a longer `duration`, or check the rate of arrivals");
}
