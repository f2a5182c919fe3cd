//! Builds `decisions.csv`, which has a row for each step execution on a problem, if `--decisions` recorded them.

use super::dataset::Dataset;
use super::records::{all_runs, of_runs};
use crate::studies::RunStudy;

/// Returns a row for each recorded step execution, or `None` if there are none.
pub fn decisions(study: &RunStudy<'_>) -> Option<Dataset> {
    let rows = all_runs(study)
        .flat_map(|(cell, run)| run.summary.decisions.iter().map(move |one| (cell, (run, one))));
    let rows = of_runs(study, rows, |(run, _)| run)
        .number(
            "client",
            "1",
            "The client that submitted the task. Empty for open arrivals.",
            |(_, (_, one))| one.client.map(f64::from),
        )
        .count(
            "number",
            "The task's sequence number within its client, or the arrival number.",
            |(_, (_, one))| one.number.into(),
        )
        .number("step", "1", "The index of the step in its workflow.", |(_, (_, one))| {
            one.step.map(f64::from)
        })
        .count("agent", "The agent that executed the step.", |(_, (_, one))| one.agent.into())
        .text("problem", "The problem that the step solves.", |(_, (_, one))| one.problem.to_string())
        .text("signature", "The signature of the problem.", |(_, (_, one))| format!("{:016x}", one.signature))
        .number("solve_s", "s", "Nominal time to solve the problem from scratch.", |(_, (_, one))| {
            Some(one.solve.as_s())
        })
        .number("confidence", "1", "The agent's confidence in its answer.", |(_, (_, one))| {
            Some(one.confidence)
        })
        .number("released_s", "s", "Arrival time of the task.", |(_, (_, one))| Some(one.released_at.as_s()))
        .number("decided_s", "s", "Time at which the agent produced its answer.", |(_, (_, one))| {
            Some(one.decided_at.as_s())
        })
        .text(
            "manner",
            "Whether the agent reused an outcome or solved the problem from scratch.",
            |(_, (_, one))| one.manner.name(),
        )
        .truth("is_right", "Whether the answer is correct.", |(_, (_, one))| one.is_right)
        .finish();
    (rows.row_count() > 0).then_some(rows)
}
