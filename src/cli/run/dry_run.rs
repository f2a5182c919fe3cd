//! `ceiling run --dry-run`: estimates the run count, time and memory of a scenario without writing files.

use std::time::Duration;

use ceiling_experiment::run::{Cell, SweepPlan, Timings, forecast_ns};
use ceiling_numbers::counted_ungrouped;
use indicatif::{HumanBytes, HumanDuration};

use crate::cli::files::input::Input;
use crate::cli::machine::clock::{memory_bytes_max, wall_ns};
use crate::cli::machine::memory::{BYTES_PER_RUN, Capacity};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::print_text;

/// Overhead of a run in addition to the simulation: reading the scenario, caching the run, and writing its rows.
/// Measured as 27.8 s on one core for 100,000 runs with almost no events.
const NS_PER_RUN: f64 = 278_000.0;

/// Prints how much time and memory `input` would take on `job_count` threads.
pub(in crate::cli) fn dry_run(
    input: &Input,
    topologies: &[String],
    job_count: usize,
    is_precise: bool,
) -> Outcome {
    let plan = SweepPlan::new(&input.loaded, topologies)?;
    let scenario = &input.loaded.base().scenario;
    let pilot_count = if scenario.horizon.warm_up.is_none() { scenario.replicate_count } else { 0 };
    // Trial runs use the full agent count, so they must fit in memory.
    for cell in largest(plan.cells().map(|cell| cell.cell)) {
        Capacity::for_size(input.base(), &[cell.topology], cell.agent_count)?;
    }
    let before = memory_bytes_max();
    let trials = largest(plan.cells().map(|cell| cell.cell)).into_iter().map(|cell| {
        let failed = |error| {
            Failure::invalid(format!("topology `{}`: {error}", scenario.topologies[cell.topology].name))
        };
        Timings::measure(scenario, cell, wall_ns).map_err(failed)
    });
    let trials: Vec<Timings> = trials.collect::<Result<_, _>>()?;
    let pieces = plan.cells().flat_map(|cell| {
        let trial = trials.iter().find(|trial| trial.longer.cell.topology == cell.cell.topology);
        let ns = trial.map_or(0.0, |trial| trial.run_ns(cell.cell.agent_count)) + NS_PER_RUN;
        std::iter::repeat_n(ns, (scenario.replicate_count + pilot_count) as usize)
    });
    let total = Duration::from_nanos(forecast_ns(pieces, job_count) as u64);
    let runs = plan.cell_count() * scenario.replicate_count as usize;
    let mut text = format!(
        "{}: {} × {} = {}\n",
        scenario.name,
        counted_ungrouped(plan.cell_count(), "cell"),
        counted_ungrouped(scenario.replicate_count, "replicate"),
        counted_ungrouped(runs, "run")
    );
    if pilot_count > 0 {
        text += "plus the same number of pilot runs, to detect the warm-up\n";
    }
    if is_precise {
        text += "plus any replicates that --precision adds, which the estimate does not include\n";
    } else if scenario.length().is_chosen() {
        text += "plus any longer runs and replicates that unsettled or uncertain results get, which the estimate does not include\n";
    }
    let checks = &input.loaded.base().checks;
    let searches = checks.iter().filter(|check| check.measure.is_searched()).count();
    if searches > 0 {
        let searches = counted_ungrouped(searches, "ceiling or crossover search");
        text += &format!("plus {searches}, which the estimate does not include\n");
    }
    let threads = counted_ungrouped(job_count, "thread");
    let time = if total < Duration::from_secs(1) {
        "less than a second".to_owned()
    } else {
        format!("about {}", HumanDuration(total))
    };
    text += &format!("estimate: {time} on {threads} without cached runs");
    if let (Some(before), Some(after)) = (before, memory_bytes_max()) {
        let bytes = before + (after - before) * job_count as u64 + BYTES_PER_RUN * runs as u64;
        text += &format!(", using at least {} of memory", HumanBytes(bytes));
    }
    text += "\n\nThe estimate scales these trial runs by agent count and simulated time:\n";
    for trial in trials.iter().map(|trials| trials.longer) {
        let name = &scenario.topologies[trial.cell.topology].name;
        text += &format!(
            "  {name}, {}: {:.3} % of a run took {:.0} ms\n",
            ceiling_wording::terms::Terms::of(scenario).count(trial.cell.agent_count),
            trial.ratio * 100.0,
            trial.wall_ns as f64 / 1e6
        );
    }
    print_text(&text)
}

/// The largest cell of each topology. These cells dominate the total time, so the trial runs measure them.
fn largest(cells: impl Iterator<Item = Cell>) -> Vec<Cell> {
    let mut largest: Vec<Cell> = Vec::new();
    for cell in cells {
        match largest.iter_mut().find(|other| other.topology == cell.topology) {
            Some(other) if other.agent_count < cell.agent_count => *other = cell,
            Some(_) => (),
            None => largest.push(cell),
        }
    }
    largest
}
