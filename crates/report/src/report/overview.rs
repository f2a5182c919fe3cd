//! The short summary of a comparison of topologies: latency, CPU utilization, redundant work and synthesis paths.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_study::analysis::Estimate;
use ceiling_study::experiment::CellResult;
use ceiling_study::internal::Support;
use ceiling_wording::columns::aligned;
use ceiling_wording::notation::{Notation, count};

use super::run_answer::answers;
use super::table::{cost, wrong_by_reuse_note};
use super::{Study, SweepStudy};

/// The size limits of the summary table.
const TOPOLOGY_COUNT_MAX: usize = 5;
const ROW_COUNT_MAX: usize = 12;

impl Study<'_> {
    /// Returns `true` if the study has several topologies and several agent counts.
    pub(super) fn is_comparison(&self) -> bool {
        self.topologies().len() > 1 && self.loaded.scenario.agent_counts.len() > 1
    }

    /// Returns `true` if the summary answers the study's question: it has a `[ceiling]` table and compares a few
    /// topologies whose agents can learn.
    pub(super) fn has_overview(&self) -> bool {
        self.is_comparison()
            && self.loaded.file.ceiling.is_some()
            && self.has_problems()
            && self.topologies().len() <= TOPOLOGY_COUNT_MAX
    }
}

/// The highest CPU utilization of any hub, store, host or agent inbox.
pub(super) fn peak_cpu(cell: &CellResult) -> Option<Estimate> {
    let is_cpu = |load: &&ResourceLoad| {
        matches!(load.kind, ResourceKind::Coordinator | ResourceKind::Store | ResourceKind::Inbox)
    };
    let busiest = cell.runs.iter().map(|run| {
        run.summary.figures.resources().iter().filter(is_cpu).map(|load| load.busy_ratio).reduce(f64::max)
    });
    Estimate::of(&busiest.collect::<Option<Vec<f64>>>()?)
}

/// Returns the answer and the summary table, which fit on one screen. Returns `None` if the summary does not answer the
/// study's question.
pub fn overview(study: &SweepStudy<'_>) -> Option<String> {
    let first = Some(study.first()).filter(|first| !study.is_swept() && first.has_overview())?;
    let statements =
        if first.loaded.statements.is_empty() { "" } else { ", and the verdicts on expectations and claims" };
    let (answer, table) = (answers(study, true), overview_table(&first));
    let cost = cost(&first).map(|table| format!("\n{table}\n")).unwrap_or_default();
    Some(format!(
        "{answer}\n{table}{cost}Use `--verbose` to see all agent counts with confidence intervals{statements}.\n"
    ))
}

/// Formats the summary metrics of each topology at a few agent counts.
fn overview_table(study: &Study<'_>) -> String {
    // Queries are rarely identical, so their reuse says more than their redundant work.
    let has_queries = study.loaded.scenario.behavior.reuse.queries.is_some();
    let repeats: &[(&str, MetricKey)] = match has_queries {
        true => &[("reuse", MetricKey::Reuse)],
        false => {
            &[("redundant", MetricKey::RedundantSolves), ("simultaneous", MetricKey::ConcurrentDuplicates)]
        }
    };
    let ratios =
        [repeats, &[("avoidable", MetricKey::AvoidableWork), ("wrong reuse", MetricKey::WrongByReuse)]]
            .concat();
    let heading = ["topology", "agents", "latency", "peak CPU", "cores"].into_iter();
    let heading = heading.chain(ratios.iter().map(|(name, _)| *name)).chain(["paths", ""]);
    let mut rows = vec![heading.map(str::to_owned).collect()];
    let shown = shown_sizes(study);
    for topology in study.topologies() {
        let sizes = study.supported_sizes(topology);
        for size in sizes.all.iter().filter(|size| shown.contains(&size.agent_count())) {
            let cell = size.cell;
            let mean = |metric| cell.estimate_of(metric).map(|estimate| estimate.mean);
            let percent = |metric| mean(metric).map(|ratio| format!("{:.1} %", 100.0 * ratio));
            let measures = [
                mean(MetricKey::TaskLatencyMean).map(|latency_s| Notation::Seconds.number(latency_s, 3)),
                peak_cpu(cell).map(|cpu| format!("{:.1} %", 100.0 * cpu.mean)),
                study.cores_of(cell),
            ];
            let paths = mean(MetricKey::PathsRealised).zip(mean(MetricKey::PathsPotential));
            let paths =
                paths.map(|(realized, potential)| format!("{} of {}", pairs(realized), pairs(potential)));
            let measures =
                measures.into_iter().chain(ratios.iter().map(|(_, metric)| percent(*metric))).chain([paths]);
            let status = match size.judgement.support() {
                Support::Supported => "",
                Support::Unsupported => "unsupported",
                Support::Unknown => "undecided",
            };
            let mut row = vec![study.topology_name(cell).to_owned(), size.agent_count().to_string()];
            row.extend(measures.map(|field| field.unwrap_or_else(|| "–".to_owned())));
            row.push(status.to_owned());
            rows.push(row);
        }
    }
    format!(
        "{}\n{}avoidable: tasks solved from scratch whose answer an agent has found or is finding, for any problem\n\
         wrong reuse: {}\n\
         paths: pairs of agents in which one reused the other's outcome, of those in which one could\n",
        aligned(&rows, &[true]),
        if has_queries {
            ""
        } else {
            "redundant, simultaneous: tasks that solve a problem that an agent has solved, or is solving\n"
        },
        wrong_by_reuse_note(study)
    )
}

fn pairs(pair_count: f64) -> String {
    if pair_count < 1e3 { format!("{pair_count:.0}") } else { count(pair_count) }
}

/// Chooses the agent counts for the table, in this priority: the largest, the largest below every ceiling, the smallest, and then the rest in descending order.
fn shown_sizes(study: &Study<'_>) -> Vec<u32> {
    let all = &study.loaded.scenario.agent_counts;
    let topologies = study.topologies();
    let below_ceiling = topologies.iter().filter_map(|topology| {
        let sizes = study.supported_sizes(*topology);
        Some(sizes.above().and(sizes.largest())?.agent_count())
    });
    let wanted = all.last().copied().into_iter().chain(below_ceiling.min()).chain(all.first().copied());
    let mut shown = Vec::new();
    for size in wanted.chain(all.iter().rev().copied()) {
        if shown.len() < ROW_COUNT_MAX / topologies.len() && !shown.contains(&size) {
            shown.push(size);
        }
    }
    shown
}
