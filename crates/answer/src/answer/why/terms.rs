//! The sum for one part of a cycle: what each kind of work demands of the bottleneck there, against the size that it has then.

use std::ops::Range;

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{KindRate, MetricKey, Period, ResourceId, ResourceUse, Size};
use ceiling_core::stations::OpeningHours;
use ceiling_experiment::run::QueueLoad;
use ceiling_scenario::{Scenario, may_delay_others, may_use};
use ceiling_search::judge::measured::mean;

use super::demand::Demand;
use super::focus::Focus;

/// The terms of such a sum.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Terms {
    /// One for each kind that uses the bottleneck.
    pub list: Vec<Term>,
    /// The part, unless the sum is for the whole cycle.
    pub period: Option<Period>,
    /// Whether the rates include the work that has arrived while the pool was closed.
    pub has_closed_hours: bool,
}

/// What one kind of work demands.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Term {
    /// Its name, if the kinds have streams.
    pub kind: Option<String>,
    /// Its requests per second. Those of a running batch are its jobs ÷ its time.
    pub rate_hz: f64,
    /// The seconds of one unit, or the amount of a quota, for each.
    pub amount: f64,
}

impl Terms {
    /// Whether the sum for the resource with this `id` needs terms: the kinds have streams, or it follows a timetable.
    pub(super) fn are_needed(scenario: &Scenario, id: &ResourceId) -> bool {
        scenario.has_streams() || scenario.pools().timetable_of(id).is_some()
    }

    /// The terms for the worst part of a `queue`, with their mean demand. Returns `None` if the runs lack the demand of each kind.
    pub(super) fn of(focus: &Focus<'_>, queue: &QueueLoad) -> Option<(Terms, Demand)> {
        let (scenario, id) = (focus.scenario(), &queue.resource.id);
        let size = focus.measured.resource(id)?.size;
        let span = queue.period.as_ref().and_then(|period| span_ns(scenario, period));
        // A quota averages the load over its own period.
        let span =
            span.filter(|span| size.period_s.is_none_or(|period_s| 1e9 * period_s <= span.end - span.start));
        let counts = scenario.pools().timetable_of(id).zip(span.clone());
        let count =
            counts.as_ref().map(|(counts, span)| f64::from(counts.at(SimTime::from_ns(span.start as u64))));
        let rate_hz = |rate: &KindRate| match (&counts, &span) {
            (Some((counts, span)), _) => {
                let of_span = |span: Range<f64>| Some(rate.mean_hz(Some(span)));
                OpeningHours::new(counts, of_span)
                    .load(span.clone(), of_span)
                    .zip(count)
                    .map_or(0.0, |(load, count)| load * count)
            }
            _ => rate.mean_hz(span.clone()),
        };
        let used = focus.source.resource(id)?;
        let terms = focus.measured.kind_rates().iter().zip(amounts(focus, &used)?).enumerate().map(
            |(index, (rate, amount))| {
                let kind = scenario.has_streams().then(|| scenario.workload.kinds.0[index].name.clone());
                let is_running = queue
                    .period
                    .iter()
                    .any(|period| kind.as_ref().is_some_and(|name| period.batches.contains(name)));
                let batch_s = mean(
                    focus
                        .measured
                        .figures(Some(index))
                        .filter_map(|own| own.value(MetricKey::TaskLatencyMax)),
                );
                let rate_hz = match () {
                    () if is_running => rate.batch_count / batch_s,
                    () if kind.is_some()
                        && rate.batch_count > 0.0
                        && (queue.period.is_some() || !may_delay_others(scenario, index, id)) =>
                    {
                        0.0
                    }
                    () => rate_hz(rate),
                };
                Term { kind, rate_hz, amount }
            },
        );
        let list: Vec<Term> = terms.filter(|term| (term.rate_hz * term.amount).is_normal()).collect();
        let terms = Terms {
            list,
            period: queue.period.clone().filter(|period| span.is_some() || !period.batches.is_empty()),
            has_closed_hours: counts
                .is_some_and(|(counts, _)| counts.entries().iter().any(|(_, count)| *count == 0)),
        };
        let amount = terms.list.iter().map(|term| term.rate_hz * term.amount).sum::<f64>() / terms.rate_hz();
        let demand = Demand::new(
            scenario,
            &queue.resource,
            Size { count: count.unwrap_or(size.count), ..size },
            amount,
        )?;
        let unit_times = used.unit_times.filter(|_| terms.list.len() == 1);
        Some((terms, Demand { peak_ratio: 1.0, unit_times, ..demand }))
    }

    /// The requests per second of all terms.
    pub(super) fn rate_hz(&self) -> f64 {
        self.list.iter().map(|term| term.rate_hz).sum()
    }
}

/// What one request of each kind demands of a resource that is so `used`. If only one kind can use it, all of its use is that kind's.
fn amounts(focus: &Focus<'_>, used: &ResourceUse) -> Option<Vec<f64>> {
    let (scenario, runs) = (focus.scenario(), focus.source);
    if !scenario.has_streams() {
        return Some(vec![used.own_ratio() * used.per_request(runs.mean_of(|report| report.ended_hz))]);
    }
    if !used.demands_by_kind.is_empty() {
        return Some(used.demands_by_kind.iter().map(|amount| used.own_ratio() * amount).collect());
    }
    let users: Vec<bool> =
        (0..scenario.workload.kinds.0.len()).map(|kind| may_use(scenario, kind, &used.id)).collect();
    let rate_hz =
        |kind: usize| mean(runs.figures(Some(kind)).filter_map(|own| own.value(MetricKey::Throughput)));
    let amount = |(kind, is_user): (usize, &bool)| {
        if *is_user { used.own_ratio() * used.per_request(rate_hz(kind)) } else { 0.0 }
    };
    (users.iter().filter(|is_user| **is_user).count() == 1)
        .then(|| users.iter().enumerate().map(amount).collect())
}

/// The times of a `period` in the cycle.
fn span_ns(scenario: &Scenario, period: &Period) -> Option<Range<f64>> {
    let of_phase =
        || scenario.workload.phases.spans_ns().find(|(phase, _)| Some(&phase.name) == period.phase.as_ref());
    let [from_ns, until_ns] =
        period.hours_ns.or_else(|| of_phase().map(|(_, span)| [span.start, span.end]))?;
    Some(from_ns as f64..until_ns as f64)
}
