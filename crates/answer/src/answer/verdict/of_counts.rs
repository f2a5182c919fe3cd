//! The verdict on the listed agent counts: how many are supported or needed, unless the scenario asks something else.

use ceiling_search::judge::{Support, Violation};
use ceiling_search::search::{SizeJudgement, SupportedSizes};

use super::cause::{Cause, Reached};
use super::facts::{Amount, JudgedLoad};
use super::remark::{Remark, lower_rate, no_value_meets, of_estimate, of_exhausted_quota};
use super::{Verdict, VerdictLine, backlog, of_search, values};
use crate::answer::observed::Counts;
use crate::answer::{Axis, Observed};

pub(super) fn line(observed: &Observed<'_>, counts: &Counts<'_>) -> Option<VerdictLine> {
    let scenario = observed.scenario();
    let sizes = &counts.sizes;
    if scenario.recording.is_some() || scenario.agents.are_as_needed() {
        let next = sizes.beyond().map(|size| JudgedLoad::of(scenario, size));
        let verdict = Verdict::AtLoad { judged: JudgedLoad::of(scenario, sizes.reported()?), next };
        return Some(VerdictLine::new(verdict).with(lower_rate(observed)));
    }
    let of_values =
        || Some(VerdictLine::new(values::of_counts(observed, counts)?).with(ceiling(observed, false)));
    backlog::line(observed, counts).or_else(of_values).or_else(|| supported(observed, sizes, false))
}

/// The verdict on the only agent count. A backlog without a deadline has only its time.
pub(super) fn of_only_count(observed: &Observed<'_>, counts: &Counts<'_>) -> Option<VerdictLine> {
    let scenario = observed.scenario();
    let has_deadline = scenario.workload.backlog.is_some_and(|backlog| backlog.deadline.is_some());
    let judged = JudgedLoad::of(scenario, counts.sizes.all.first()?);
    let of_backlog =
        backlog::line(observed, counts).filter(|_| !has_deadline && scenario.recording.is_none());
    of_backlog.or(Some(VerdictLine::new(Verdict::AtLoad { judged, next: None })))
}

/// How many agents are supported or needed. The answer `awaits_larger` counts while they are still being simulated.
pub(super) fn supported(
    observed: &Observed<'_>,
    sizes: &SupportedSizes<'_>,
    awaits_larger: bool,
) -> Option<VerdictLine> {
    let judged = |size| JudgedLoad::of(observed.scenario(), size);
    let reported = sizes.reported()?;
    let has_most = sizes.grows && sizes.last().is_some();
    let verdict = match sizes.beyond() {
        _ if observed.leads_with_search() => of_search::estimate(observed, observed.search.as_ref()?)?,
        Some(above) if sizes.grows => between(observed, sizes, reported, above),
        Some(below) => Verdict::AtLoad { judged: judged(reported), next: Some(judged(below)) },
        None if has_most && (awaits_larger || sizes.all.len() > 1) => Verdict::Largest {
            judged: judged(reported),
            throughput_hz: throughput_hz(observed),
            awaits_larger,
        },
        None => {
            // More agents are not always harder.
            let is_open = |size: &&SizeJudgement<'_>| size.judgement.support() == Support::Unknown;
            let is_refuted = sizes.grows && reported.judgement.support() == Support::Unsupported;
            let larger = sizes.all[1..].iter().rfind(is_open).filter(|_| is_refuted);
            Verdict::AtLoad { judged: judged(reported), next: larger.map(judged) }
        }
    };

    // What fails on the other side, and the quota behind a failure.
    let opposite = if sizes.grows { sizes.below() } else { sizes.above() };
    let opposite = opposite.filter(|size| size.judgement.support() == Support::Unsupported);
    let failing = Some(sizes.beyond().unwrap_or(reported))
        .filter(|size| !size.judgement.violations.iter().all(Violation::is_overload));
    let remarks = [
        ceiling(observed, has_most).filter(|_| !observed.leads_with_search()),
        opposite.map(|size| Remark::OtherSide { judged: judged(size), is_too_few: sizes.grows }),
        failing
            .and_then(|size| of_exhausted_quota(&size.cell.runs, Some(observed.count(size.agent_count())))),
    ];
    Some(VerdictLine::new(verdict).with(remarks.into_iter().flatten()))
}

/// The result of the search, as a sentence of its own. Without one, it is the estimate or the largest count that has held.
fn ceiling(observed: &Observed<'_>, is_at_most: bool) -> Option<Remark> {
    let seen = || Some(Remark::Seen { load: observed.count(observed.counts()?.sizes.seen_count?) });
    let Some(search) = &observed.search else {
        return lower_rate(observed)
            .or_else(|| no_value_meets(observed.counts()?.sizes.hopeless?))
            .or_else(|| of_estimate(observed))
            .or_else(seen);
    };
    let verdict = of_search::estimate(observed, search)?;
    Some(Remark::Ceiling { verdict: Box::new(verdict), is_at_most })
}

fn throughput_hz(observed: &Observed<'_>) -> Option<f64> {
    Some(observed.answer.outlook.as_ref()?.throughput_hz)
}

/// The ceiling, which lies between the `largest` supported agent count and the count `above` it.
fn between(
    observed: &Observed<'_>,
    sizes: &SupportedSizes<'_>,
    largest: &SizeJudgement<'_>,
    above: &SizeJudgement<'_>,
) -> Verdict {
    let [holds, breaks] = [largest, above].map(|size| observed.count(size.agent_count()));
    let throughput_hz = throughput_hz(observed);
    let limited = above.judgement.exceeded().and_then(|high| {
        let bottleneck = high.queue.as_ref().and(high.bottleneck.clone())?;
        Some((Some(Box::new(bottleneck)), largest.judgement.check_of(&high.limit)?, high))
    });
    let by_judgement = Cause::Judgement { judgement: Box::new(above.judgement.clone()) };
    match (sizes.ceiling(), limited) {
        (Some(count), Some((bottleneck, low, high))) => {
            let reached =
                Reached::Around([(holds, low.value.mean), (breaks, high.value.mean)], high.limit.level);
            let cause = if high.behind().is_some() {
                by_judgement
            } else {
                Cause::Bottleneck { bottleneck, reached }
            };
            let amount = Amount::interpolated(&Axis::of_count(observed.scenario()), count, sizes.basis);
            Verdict::Ceiling { amount, is_need: false, throughput_hz, cause }
        }
        _ if above.judgement.support() == Support::Unknown => Verdict::BelowUndecided {
            holds,
            undecided: JudgedLoad::of(observed.scenario(), above),
            breaks: observed.answer.ceiling.breaks_at.map(|count| observed.count(count)),
        },
        (_, Some((bottleneck, _, high)))
            if above.judgement.violations.is_empty() && high.behind().is_none() =>
        {
            let cause =
                Cause::Bottleneck { bottleneck, reached: Reached::Measured(breaks.clone(), high.value.mean) };
            Verdict::Between { holds, throughput_hz, breaks, cause }
        }
        _ => Verdict::Between { holds, throughput_hz: None, breaks, cause: by_judgement },
    }
}
