//! Finds the part of the load in which a requirement fares worst: a period, a kind of work, or a kind in a period.
//!
//! A latency covers each period of its subject, and each kind if the kinds have streams. Failures cover every part. A part with a requirement of its own on the same
//! metric is left to that. Agents that fail independently have no common period.
//!
//! The part is chosen from all runs together, because the worst part of each single run would be worse by chance.

use ceiling_core::metrics::{FaultTiming, Figures, MetricKey, Period};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Group, Limit, Scenario};

use super::RunResult;
use super::queues::{OBSERVATION_COUNT_MIN, by_key, runs_of_group, with_figures};
use super::results::judged_estimate;
use crate::analysis::Estimate;

/// A part fails more than the whole if the logarithm of the likelihood ratio exceeds that of the number of parts by this much,
/// and it has this many failures.
const EVIDENCE_MIN: f64 = 3.0;
const FAILED_COUNT_MIN: f64 = 3.0;
/// Parts are ranked by the lower end of an interval of this many standard errors.
const ERROR_COUNT: f64 = 2.0;
/// The requests that show whether 1 % of a part fail: if none does, and if some do.
const REQUEST_COUNTS_MIN: [u64; 2] = [100, 300];

/// An event needs only this fraction of the requests that the whole needs, since it changes most of them.
const EVENT_REQUEST_RATIO: f64 = 0.02;

/// A part of the load. The default is all that a requirement names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Part {
    /// The index and the name of a kind of work.
    pub kind: Option<(usize, String)>,
    /// The period in which the work arrives.
    pub period: Option<Period>,
}

/// The measurements of one part.
pub struct PartRuns {
    /// The part.
    pub part: Part,
    /// The runs in which it has work, with only that work's metrics.
    pub runs: Vec<RunResult>,
}

/// The parts that a requirement covers.
pub(super) struct Coverage<'a> {
    /// The kinds and periods with a requirement of their own.
    exempt: Vec<&'a Group>,
    has_kinds: bool,
    /// Whether it stands for the unstated limit on failures. Events are no part of the load, and a fault that recurs is a part of
    /// its phase.
    is_default: bool,
}

/// The metrics of one part in each run.
struct Candidate<'a> {
    part: Part,
    figures: Vec<Option<&'a Figures>>,
}

/// Whether `limit` bounds the work that fails or is late.
pub fn is_of_failures(limit: &Limit) -> bool {
    use MetricKey::{GivenUp, LateRatio, LateStarts, Lost, Rejected};
    limit.relation.is_upper()
        && matches!(limit.figure(), Some(GivenUp | Rejected | Lost | LateRatio | LateStarts))
}

/// The part by which `limit` is judged, among these `limits`. Returns `None` if that is all work.
pub fn worst_part(runs: &[RunResult], limit: &Limit, limits: &[Limit]) -> Option<PartRuns> {
    let metric = limit.figure()?;
    let of_group = limit.of.as_ref().map(|group| runs_of_group(runs, group.index, metric));
    let subject = of_group.as_deref().unwrap_or(runs);
    let is_late = matches!(metric, MetricKey::LateRatio | MetricKey::LateStarts);
    let coverage = Coverage {
        has_kinds: !is_late,
        is_default: limit.is_default && !is_late,
        ..Coverage::of(runs, if limit.of.is_none() { limits } else { &[] }, &[metric])
    };
    let worst = match () {
        () if !limit.relation.is_upper() => None,
        () if is_of_failures(limit) => coverage.most_failing(subject, limit.level, |own| own.value(metric)),
        () => Coverage { is_default: false, ..coverage }.slowest(subject, metric),
    };
    worst.or_else(|| Some(PartRuns { part: Part::default(), runs: of_group? }))
}

/// The period in which a latency is highest, if it is higher there than over the whole window.
pub fn worst_period(runs: &[RunResult], metric: MetricKey) -> Option<PartRuns> {
    Coverage { is_default: false, ..Coverage::of(runs, &[], &[]) }.slowest(runs, metric)
}

/// What the requests of a `run` are worth for its requirements, as a fraction of their number. It is below 1 if a requirement
/// covers an event that hardly any request meets.
pub fn request_worth(scenario: &Scenario, run: &RunResult) -> f64 {
    // An event that is much shorter than a goal on latency cannot violate it at a light load.
    let may_fail = |limit: &Limit, event_s: f64| {
        !limit.is_default
            && (is_of_failures(limit) || limit.limited.is_of_latency() && 2.0 * event_s > limit.level)
    };
    let event_s = scenario
        .longest_event_s()
        .filter(|event_s| scenario.ceiling.limits.iter().any(|limit| may_fail(limit, *event_s)));
    let rate_hz = run.judged().figures.value(MetricKey::Throughput).unwrap_or(0.0);
    let count = run.judged().counts.completed as f64;
    let worth = |event_s: f64| event_s * rate_hz / count.max(1.0) / EVENT_REQUEST_RATIO;
    event_s.map_or(1.0, |event_s| worth(event_s).min(1.0))
}

/// The names of the parts that have too few requests in all `runs` for a requirement that covers them. Of the phases, only the
/// peak counts, since the others fare no worse.
pub fn thin_parts(scenario: &Scenario, runs: &[RunResult]) -> Vec<String> {
    // A log and a backlog have no more requests than these.
    if scenario.is_one_job() || scenario.replays_log() {
        return Vec::new();
    }
    let workload = &scenario.workload;
    let can_fail = scenario.faults.iter().any(|fault| !fault.is_event)
        || runs.iter().any(|run| run.judged().figures.value(MetricKey::GivenUp).is_some());
    let is_timed =
        scenario.ceiling.limits.iter().any(|limit| limit.of.is_none() && limit.limited.is_of_latency());
    let of_group = |index: usize| runs.iter().filter_map(move |run| run.judged().groups.get(index));
    // Each stream has a peak of its own.
    let peak = workload.phases.peak().filter(|_| (can_fail || is_timed) && !scenario.has_streams()).and_then(
        |(peak, _)| {
            let index = workload.phases.spans_ns().position(|(phase, _)| phase == peak)?;
            Some((&peak.name, is_thin(of_group(workload.kinds.0.len() + index), 1.0)))
        },
    );
    let mut names = Vec::new();
    for (index, kind) in workload
        .kinds
        .0
        .iter()
        .enumerate()
        .filter(|(index, kind)| can_fail && kind.share > 0.0 && workload.batch_kinds() >> index & 1 == 0)
    {
        if is_thin(of_group(index), 1.0) {
            names.push(kind.name.clone());
        } else if let Some(stream) =
            workload.stream_of(index).filter(|stream| matches!(stream.arrivals, ArrivalPlan::Open { .. }))
        {
            let Some(((phase, span), cycle)) = stream.phases.peak().zip(stream.phases.period()) else {
                continue;
            };
            let share = phase.load * (span.end - span.start) as f64
                / (stream.phases.cycle_load() * cycle.as_ns() as f64);
            names.extend(is_thin(of_group(index), share).then(|| format!("{} in {}", kind.name, phase.name)));
        } else if let Some((phase, false)) = peak {
            let periods = of_group(index).flat_map(|own| &own.queues().periods);
            let in_peak = periods.filter(|(one, _)| one.phase.as_ref() == Some(phase) && !one.is_of_event());
            names.extend(
                is_thin(in_peak.map(|(_, own)| own), 1.0).then(|| format!("{} in {phase}", kind.name)),
            );
        }
    }
    names.extend(peak.filter(|(_, is_thin)| *is_thin).map(|(phase, _)| phase.clone()));
    let worth = |run: &RunResult| request_worth(scenario, run) * run.judged().counts.completed as f64;
    let misses_events = runs.iter().any(|run| request_worth(scenario, run) < 1.0)
        && runs.iter().map(worth).sum::<f64>() < REQUEST_COUNTS_MIN[1] as f64;
    names.extend(scenario.group_names().pop().filter(|_| misses_events));
    names
}

/// Whether this `share` of a part with these `figures` has too few requests to show whether 1 % of them fail.
fn is_thin<'a>(figures: impl Iterator<Item = &'a Figures> + Clone, share: f64) -> bool {
    let failed = |own: &Figures| [MetricKey::GivenUp, MetricKey::Lost].map(|metric| own.value(metric));
    let has_failures = figures.clone().flat_map(failed).any(|ratio| ratio > Some(0.0));
    share * (figures.map(Figures::request_count).sum::<u64>() as f64)
        < REQUEST_COUNTS_MIN[usize::from(has_failures)] as f64
}

impl<'a> Coverage<'a> {
    /// That of the unstated limit on these `metrics`.
    pub(super) fn of(runs: &[RunResult], limits: &'a [Limit], metrics: &[MetricKey]) -> Coverage<'a> {
        let is_own = |limit: &&Limit| {
            limit.relation.is_upper() && limit.figure().is_some_and(|metric| metrics.contains(&metric))
        };
        let mut periods = runs.iter().flat_map(|run| &run.judged().figures.queues().periods);
        let has_load_faults = periods.any(|(period, _)| !period.faults.is_empty() && !period.is_of_event());
        // The load has no time in an event, so a requirement on that time exempts nothing of it.
        let groups = limits.iter().filter(is_own).filter_map(|limit| limit.of.as_ref());
        let exempt = groups.filter(|group| has_load_faults || !group.is_of_faults()).collect();
        Coverage { exempt, has_kinds: true, is_default: true }
    }

    /// Whether a part of the whole may exceed the unstated limit, so that the whole may too.
    pub(super) fn excludes_whole(&self) -> bool {
        self.is_default && !self.exempt.is_empty()
    }

    fn covers(&self, part: &Part) -> bool {
        let is_exempt = |group: &&Group| match group.is_period {
            true => part.period.as_ref().map_or(self.is_default, |period| group.contains(period)),
            false => part.kind.as_ref().map_or(self.is_default, |(index, _)| *index == group.index),
        };
        let is_of_load = part.period.as_ref().is_none_or(|period| period.timing == FaultTiming::Lasting);
        (is_of_load || !self.is_default) && !self.exempt.iter().any(is_exempt)
    }

    fn slowest(&self, runs: &[RunResult], metric: MetricKey) -> Option<PartRuns> {
        let score = |one: &Candidate<'_>| {
            let measured = || one.figures.iter().flatten().filter(|own| own.value(metric).is_some());
            let estimate =
                Estimate::of(&measured().filter_map(|own| own.value(metric)).collect::<Vec<f64>>())?;
            // A few tasks of a phase may be slow by chance. Those of a fault are slow for a reason.
            let is_by_chance = (measured().map(|own| own.request_count()).sum::<u64>() as f64)
                < OBSERVATION_COUNT_MIN
                && one.part.period.as_ref().is_some_and(|period| period.faults.is_empty());
            Some(estimate.mean - if is_by_chance { estimate.half_width? } else { 0.0 })
        };
        let wholes: Vec<_> = runs.iter().map(|run| Some(&run.judged().figures)).collect();
        let has_streams = wholes.iter().flatten().any(|own| own.queues().has_streams);
        let all = if has_streams { kinds_and_periods(runs) } else { periods(&wholes, None).collect() };
        let scored =
            all.into_iter().filter(|one| self.covers(&one.part)).filter_map(|one| Some((score(&one)?, one)));
        let worst = scored.max_by(|one, other| one.0.total_cmp(&other.0))?.1;
        let worst = worst.into_runs(runs, |own| own.value(metric));
        let whole = judged_estimate(runs, metric)?.mean;
        (has_streams || judged_estimate(&worst.runs, metric)?.mean > whole).then_some(worst)
    }

    /// The part with the highest `ratio` of failures, if chance does not explain that it fails more than the whole. The requirement
    /// allows `level`.
    pub(super) fn most_failing(
        &self,
        runs: &[RunResult],
        level: f64,
        ratio: impl Fn(&Figures) -> Option<f64> + Copy,
    ) -> Option<PartRuns> {
        let wholes: Vec<_> = runs.iter().map(|run| Some(&run.judged().figures)).collect();
        let has_kinds = self.has_kinds || wholes.iter().flatten().next()?.queues().has_streams;
        let mut all = if has_kinds { kinds_and_periods(runs) } else { Vec::new() };
        let kind_count = all.partition_point(|one| one.part.period.is_none());
        all.splice(kind_count..kind_count, periods(&wholes, None));
        all.retain(|one| self.covers(&one.part));
        let (failed_count, count) = counts(&wholes, ratio);
        let usual = if self.excludes_whole() { level / 2.0 } else { failed_count / count };
        let needed = EVIDENCE_MIN + libm::log(all.len() as f64);
        let score = |one: &Candidate<'_>| {
            let (failed_count, count) = counts(&one.figures, ratio);
            let is_distinct =
                failed_count.round() >= FAILED_COUNT_MIN && evidence(failed_count, count, usual) > needed;
            // The load itself may lose nothing of what an event loses.
            let is_distinct = is_distinct || failed_count > 0.0 && usual == 0.0;
            is_distinct.then(|| lower_end(failed_count, count))
        };
        // Among equals, the first is the most general.
        let scored = all.into_iter().rev().filter_map(|one| Some((score(&one)?, one)));
        let worst = scored.max_by(|one, other| one.0.total_cmp(&other.0));
        worst.map(|(_, one)| one.into_runs(runs, ratio))
    }
}

impl Candidate<'_> {
    /// The runs in which the part has a `value`.
    fn into_runs(self, runs: &[RunResult], value: impl Fn(&Figures) -> Option<f64>) -> PartRuns {
        let of_run = |(run, own): (&RunResult, Option<&Figures>)| {
            own.filter(|own| value(own).is_some()).map(|own| with_figures(run, own))
        };
        PartRuns { part: self.part, runs: runs.iter().zip(self.figures).filter_map(of_run).collect() }
    }
}

/// Each kind of work in the `runs`, and then each in each of its periods.
fn kinds_and_periods(runs: &[RunResult]) -> Vec<Candidate<'_>> {
    let names = runs.iter().take(1).flat_map(|run| &run.judged().figures.queues().kinds);
    let kinds = names.cloned().enumerate().map(|(index, name)| Candidate {
        part: Part { kind: Some((index, name)), period: None },
        figures: runs.iter().map(|run| run.judged().groups.get(index)).collect(),
    });
    let mut all: Vec<Candidate<'_>> = kinds.collect();
    let of_kinds: Vec<_> =
        all.iter().flat_map(|kind| periods(&kind.figures, kind.part.kind.clone())).collect();
    all.extend(of_kinds);
    all
}

/// The periods of a `kind`, or of all work, that has these `figures` in the runs.
fn periods<'a>(
    figures: &[Option<&'a Figures>],
    kind: Option<(usize, String)>,
) -> impl Iterator<Item = Candidate<'a>> + use<'a> {
    let of_runs = figures.iter().map(|own| own.map_or(&[][..], |own| &own.queues().periods));
    by_key(of_runs, |(period, _)| period).into_iter().map(move |own| Candidate {
        part: Part { kind: kind.clone(), period: own.iter().flatten().next().map(|one| one.0.clone()) },
        figures: own.into_iter().map(|one| one.map(|(_, figures)| figures)).collect(),
    })
}

/// The failed requests and all requests of a part.
fn counts(figures: &[Option<&Figures>], ratio: impl Fn(&Figures) -> Option<f64>) -> (f64, f64) {
    let of_runs = figures.iter().flatten().filter_map(|own| Some((ratio(own)?, own.request_count() as f64)));
    of_runs.fold((0.0, 0.0), |(failed, all), (ratio, count)| (failed + ratio * count, all + count))
}

/// The logarithm of the likelihood ratio for more failures than the `usual` fraction.
fn evidence(failed_count: f64, count: f64, usual: f64) -> f64 {
    let term =
        |seen: f64, ratio: f64| if seen > 0.0 { seen * libm::log(seen / (count * ratio)) } else { 0.0 };
    if failed_count > usual * count {
        term(failed_count, usual) + term(count - failed_count, 1.0 - usual)
    } else {
        0.0
    }
}

/// The lower end of the score interval (Wilson 1927) of a fraction.
fn lower_end(failed_count: f64, count: f64) -> f64 {
    let square = ERROR_COUNT * ERROR_COUNT;
    let variance = failed_count * (count - failed_count).max(0.0) / count + square / 4.0;
    (failed_count + square / 2.0 - ERROR_COUNT * variance.sqrt()) / (count + square)
}
