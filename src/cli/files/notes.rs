//! Notes about arrivals and ignored options, which the results do not show.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_experiment::run::CellResult;
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::counted_ungrouped;
use ceiling_wording::basis::without_effect;

use super::input::Input;
use crate::cli::options::Changes;
use crate::cli::terminal::output::{eprint, eprint_text};

/// Reports the failed calls that were skipped in a trace, a long gap before its first arrival, and its ignored columns if
/// one of them might be the duration.
pub(in crate::cli) fn note_trace_issues(input: &Input) {
    for (file, count) in &input.calls_failed {
        let calls = if *count == 1 { "failed call" } else { "failed calls" };
        eprint_text(format_args!("note: {file}: skipped {count} {calls}"));
    }
    if let ArrivalPlan::Trace(trace) = &input.loaded.base().scenario.workload.arrivals
        && trace.scanned.summary.work_s_mean.is_none()
        && let ignored @ [_, ..] = &trace.scanned.columns.ignored[..]
    {
        eprint_text(format_args!(
            "note: the trace has no `work_s`; ignored columns: `{}`",
            ignored.join("`, `")
        ));
    }
    if let Some(initial_gap) = initial_gap(input) {
        eprint_text(format_args!("note: the trace has no arrivals in its first {initial_gap}"));
        eprint("  = help: omit `duration` to start the run at the first row");
    }
}

/// Warns of keys that the scenario sets without an effect.
pub(in crate::cli) fn warn_of_unused_keys(keys: impl IntoIterator<Item = impl AsRef<str>>) {
    keys.into_iter().for_each(|key| eprint_text(format_args!("warning: {}", without_effect(key.as_ref()))));
}

/// Reports options that a search ignores.
pub(in crate::cli) fn note_ignored_options(changes: &Changes, are_sizes_searched: bool) {
    if are_sizes_searched && changes.agents.len() > 1 {
        eprint_text(
            "note: the search chooses its own agent counts, so a list in `--agents` is ignored; use \
                 `--agents-max` to limit the search",
        );
    }
    if changes.replicates.is_some() {
        eprint_text(
            "note: `--replicates` is ignored; a search runs as many replicates as `--precision` requires",
        );
    }
}

/// The time until the first arrival of the trace, if it is longer than the mean gap.
fn initial_gap(input: &Input) -> Option<SimDuration> {
    let ArrivalPlan::Trace(trace) = &input.loaded.base().scenario.workload.arrivals else { return None };
    let first = (trace.open)().ok()?.next()?.ok()?;
    let initial_gap = first.arrival - SimTime::ZERO;
    (initial_gap.as_s() > 1.0 / trace.rate_hz).then_some(initial_gap)
}

/// Reports cells that have no results because no task arrived.
pub(in crate::cli) fn note_empty_cells(input: &Input, results: &[Vec<CellResult>]) {
    let cells: Vec<&CellResult> = results.iter().flatten().collect();
    let mut empty = cells.iter().filter(|cell| !cell.has_arrivals());
    let Some(first) = empty.next() else { return };
    let topology = &input.loaded.base().scenario.topologies[first.cell.topology].name;
    let others = match empty.count() {
        0 => String::new(),
        count => format!(", or in {}", counted_ungrouped(count, "other cell")),
    };
    let agents = first.cell.agent_count;
    eprint_text(format_args!("note: no tasks arrived in topology `{topology}` with {agents} agents{others}"));
    eprint("  = help: increase `duration`, or check the arrival rate");
}
