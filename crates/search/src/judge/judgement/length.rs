//! Decides whether runs are too short to judge.

use ceiling_core::metrics::MetricKey;

use ceiling_experiment::run::RunResult;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{JUDGED_BIAS_MAX, Latencies, Limit, SessionStart, Shortfall};

use crate::judge::{LimitCheck, Sample};

impl Sample<'_> {
    /// What the window lacks of the phases, the faults or the log.
    pub(super) fn uncovered(&self) -> Option<Shortfall> {
        let (opens_s, closes_s) = self.window_s();
        self.scenario.length().uncovered(opens_s, closes_s)
    }

    pub(super) fn misses_fault(&self) -> bool {
        let (opens_s, closes_s) = self.window_s();
        self.scenario.length().misses_fault(opens_s, closes_s)
    }
}

/// Why runs that cover their scenario are still too short.
pub(super) fn shortfall(sample: Sample<'_>, checks: &[LimitCheck]) -> Option<Shortfall> {
    let (scenario, (opens_s, closes_s)) = (sample.scenario, sample.window_s());
    let is_finite =
        scenario.workload.backlog.is_some() || matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_));
    let of_sessions = SessionStart::bias_of_run(scenario, sample.runs[0].judged(), closes_s);
    // Runs of a chosen length have shown that their start is over.
    let is_stated = !sample.must_settle();
    Some(match () {
        () if is_finite => return None,
        () if is_stated && of_sessions >= JUDGED_BIAS_MAX => Shortfall::Sessions,
        () if is_stated && start_up_bias(sample, opens_s, closes_s) >= JUDGED_BIAS_MAX => Shortfall::StartUp,

        () if checks.iter().any(|check| lacks_tail(sample, &check.limit)) => Shortfall::FewTasks,
        () => return None,
    })
}

/// The fraction by which a value may be off, because the runs are too short for the durations that the scenario states.
pub(super) fn error_of_start(sample: Sample<'_>) -> f64 {
    let (opens_s, closes_s) = sample.window_s();
    let bias = sample.scenario.length().start_up_bias(opens_s, closes_s);
    if bias < JUDGED_BIAS_MAX { 0.0 } else { bias / (1.0 - bias).max(f64::EPSILON) }
}

/// The fraction of the load that is missing because the runs start empty.
fn start_up_bias(sample: Sample<'_>, opens_s: f64, closes_s: f64) -> f64 {
    let scenario = sample.scenario;
    let of_run = |run: &RunResult| {
        let (latencies, _) = run.judged().figures.distribution(MetricKey::TaskLatencyP50)?;
        Some(Latencies(latencies.classes().collect()).missing_s(opens_s, closes_s) / (closes_s - opens_s))
    };
    // With outages, the latencies reflect those rather than the start.
    let runs = sample
        .runs
        .iter()
        .filter(|_| scenario.faults.iter().all(|fault| fault.is_event || !fault.effect.is_outage()));
    let of_runs = runs.filter_map(of_run).sum::<f64>() / sample.runs.len() as f64;
    scenario.length().start_up_bias(opens_s, closes_s).max(of_runs)
}

/// Whether `limit` is on a percentile of a latency, and all runs together have no task beyond it.
pub(super) fn lacks_tail(sample: Sample<'_>, limit: &Limit) -> bool {
    let Some(metric) = limit.figure().filter(|_| limit.relation.is_upper() && limit.limited.is_of_latency())
    else {
        return false;
    };
    let of_run = |run: &RunResult| {
        let of_group = limit.of.as_ref().and_then(|group| run.judged().groups.get(group.index));
        let (latencies, ratio) = of_group.unwrap_or(&run.judged().figures).distribution(metric)?;
        Some((1.0 - ratio) * latencies.classes().map(|(_, count)| count).sum::<f64>())
    };
    // A short fault has few tasks in runs of any length.
    let is_of_period = limit.of.as_ref().is_some_and(|group| group.is_period);
    !is_of_period
        && sample
            .runs
            .iter()
            .filter_map(of_run)
            .reduce(|sum, count| sum + count)
            .is_some_and(|count| count < 1.0)
}
