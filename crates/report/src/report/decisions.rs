//! Decisions: `decisions.csv`, a row for every decision about a problem, if they were recorded.

use super::Study;
use super::dataset::Dataset;
use super::records::{all_runs, of_runs};

/// A row for every decision about a problem; `None` if none was recorded.
pub fn decisions(study: &Study<'_>) -> Option<Dataset> {
    let rows = all_runs(study)
        .flat_map(|(cell, run)| run.summary.decisions.iter().map(move |one| (cell, (run, one))));
    let rows = of_runs(study, rows, |(run, _)| run)
        .number("client", "1", "The client; none of an open process.", |(_, (_, one))| {
            one.client.map(f64::from)
        })
        .count("number", "Which of its tasks, or which arrival.", |(_, (_, one))| one.number.into())
        .number("step", "1", "Which step of a workflow.", |(_, (_, one))| one.step.map(f64::from))
        .count("agent", "Who decided it.", |(_, (_, one))| one.agent.into())
        .text("problem", "What it is about.", |(_, (_, one))| one.problem.to_string())
        .text("signature", "The signature of the problem.", |(_, (_, one))| format!("{:016x}", one.signature))
        .number("solve_s", "s", "Nominal time to solve it.", |(_, (_, one))| Some(one.solve.as_s()))
        .number("confidence", "1", "How sure the agent is.", |(_, (_, one))| Some(one.confidence))
        .number("released_s", "s", "When it was released.", |(_, (_, one))| Some(one.released_at.as_s()))
        .number("decided_s", "s", "When it was decided.", |(_, (_, one))| Some(one.decided_at.as_s()))
        .text("manner", "Whether by reuse or from scratch.", |(_, (_, one))| one.manner.name())
        .truth("is_right", "Whether the decision is right.", |(_, (_, one))| one.is_right)
        .finish();
    (rows.row_count() > 0).then_some(rows)
}

/// `decisions.csv`; `None` if nothing was recorded.
pub fn decisions_csv(study: &Study<'_>) -> Option<Vec<u8>> {
    Some(decisions(study)?.to_csv())
}
