//! What runs of a chosen length may say before they have settled, and whether more runs could say more.

use ceiling_experiment::analysis::SamplingError;
use ceiling_experiment::run::{Assessment, Cell, RunResult, Trend, may_tolerate_shedding};
use ceiling_scenario::Scenario;

use super::{Doubt, Judgement, LimitCheck, Sample, Standing, Support, Violation, judge};

/// Asks the judge whether further runs of `cell` could bring a verdict.
pub fn assess(scenario: &Scenario, cell: Cell, runs: &[RunResult]) -> Assessment {
    let Cell { topology, agent_count } = cell;
    let judgement = judge(Sample { scenario, topology, agent_count, runs, solo_throughput_hz: None });
    match judgement.support() {
        Support::Unsupported if judgement.violations.is_empty() => Assessment::Exceeded,
        Support::Unsupported => Assessment::Failed,
        Support::Unknown if may_be_decided(scenario, &judgement) => Assessment::Open,
        Support::Unknown | Support::Supported => Assessment::Closed,
    }
}

fn may_be_decided(scenario: &Scenario, judgement: &Judgement) -> bool {
    match judgement.doubt {
        // No run narrows the error of a recording.
        None => SamplingError::of(scenario).is_none(),
        Some(doubt) => matches!(doubt, Doubt::Unsettled(_) | Doubt::TooShort { .. } | Doubt::NearSaturation),
    }
}

/// Whether `violation` stands, although the runs have this `trend`. An overload sheds work once its queue has reached
/// its bound, which the requirements may tolerate.
pub(super) fn stands(violation: &Violation, trend: Trend, sample: Sample<'_>) -> bool {
    let may_shed =
        trend == Trend::Filling && may_tolerate_shedding(sample.runs, &sample.scenario.ceiling.limits);
    match violation {
        _ if violation.is_overload() => !trend.may_fall() && !may_shed,
        Violation::Failed(..) | Violation::Late { .. } | Violation::Unfinished { .. } => !trend.may_fall(),
        _ => true,
    }
}

/// Marks the value of `check` as a lower bound, which violates only an upper limit. A value that may fall violates none.
pub(super) fn weaken(check: &mut LimitCheck, trend: Trend) {
    check.is_lower_bound = !trend.may_fall() && check.limit.relation.is_upper();
    if check.standing == Standing::Broken && !check.is_lower_bound {
        check.standing = Standing::Borderline;
    }
}
