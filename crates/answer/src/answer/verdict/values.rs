//! The verdict that reports the headline metric at both ends of the agent counts or of a sweep.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Loaded;
use ceiling_search::judge::Violation;
use ceiling_search::search::SizeJudgement;

use super::Verdict;
use super::facts::Reading;
use crate::answer::observed::Counts;
use crate::answer::{HeadlineMetric, Load, Observed, Place};

/// The headline metric at one agent count or one combination of a sweep.
pub(in crate::answer) struct Point {
    reading: Option<Reading>,
    failure: Option<(Place, Vec<Violation>)>,
}

/// The metric of the scenario's own checks, if they ask something else than how many agents are supported.
pub(super) fn of_counts(observed: &Observed<'_>, Counts { sizes, .. }: &Counts<'_>) -> Option<Verdict> {
    let loaded = observed.loaded;
    // A requirement on the command line does not change the question of the scenario.
    let has_checks =
        loaded.checks.iter().any(|one| !one.is_added_check()) || loaded.file.knowledge.misleading.is_some();
    let has_throughput = observed.stated.iter().any(|one| one.mean(MetricKey::Throughput) > 0.0);
    let headline = HeadlineMetric::of_observed(observed).filter(|headline| {
        has_checks && has_throughput && loaded.file.ceiling.is_none() && !headline.is_default()
    })?;
    let point = |size: &SizeJudgement<'_>| {
        Point::of(size, &headline, observed.place(observed.count(size.agent_count())))
    };
    of_points(loaded, &headline, None, sizes.all.iter().map(point).collect())
}

/// The metric at the first and the last of these `points`, after the first failure. All have this `load`, if it is set.
pub(in crate::answer) fn of_points(
    loaded: &Loaded,
    headline: &HeadlineMetric,
    load: Option<Load>,
    points: Vec<Point>,
) -> Option<Verdict> {
    let readings = || points.iter().filter_map(|point| point.reading.clone());
    let ends = Box::new([readings().next()?, readings().next_back()?]);
    let failure = points.into_iter().find_map(|point| point.failure);
    Some(Verdict::Values { metric: headline.metric, group: headline.group_name(loaded), load, ends, failure })
}

impl Point {
    pub(in crate::answer) fn of(size: &SizeJudgement<'_>, headline: &HeadlineMetric, place: Place) -> Point {
        let cells = headline.cells(std::slice::from_ref(size.cell));
        let value = cells.first().and_then(|cell| Some(cell.estimate_of(headline.metric)?.mean));
        let is_endless = headline.metric == MetricKey::Recovery && size.cell.has_not_recovered();
        // The value already shows a violation of the headline metric, and a note names a peak.
        let is_told = |one: &Violation| {
            one.metric() == Some(headline.metric) || matches!(one, Violation::BeyondPeak(_))
        };
        let others: Vec<Violation> =
            size.judgement.violations.iter().filter(|one| !is_told(one)).cloned().collect();
        Point {
            failure: (!others.is_empty()).then(|| (place.clone(), others)),
            reading: (value.is_some() || is_endless).then(|| Reading {
                value,
                place,
                period: value.and(headline.period_of(size.cell)),
            }),
        }
    }
}
