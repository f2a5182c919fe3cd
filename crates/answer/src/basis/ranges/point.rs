//! Evaluates an answer at one corner of its inputs' ranges.

use ceiling_core::metrics::{MetricKey, ResourceId, ResourceLoad};
use ceiling_experiment::run::{ExperimentError, RunResult, judged_estimate};
use ceiling_model::workload::ArrivalPlan;
use ceiling_search::judge::basis::Position;
use ceiling_search::judge::{
    Headline, RangedInput, Sample, Support, Usage, Violation, allowed_utilization, judge,
};
use ceiling_search::search::what_if::{Effort, Part, SearchEffort, Searched};
use ceiling_search::search::{Criterion, Ending, FoundCeiling};

use super::RangedTopology;
use crate::basis::pace;
use crate::basis::subject::Subject;

/// A search at a corner goes at most this multiple beyond the central ceiling.
const BEYOND_FACTOR: f64 = 10.0;

/// A range is printed with two digits, so this precision suffices.
const PRECISION: f64 = 0.02;

/// Something that can set a ceiling.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Constraint {
    Resource(ResourceId),
    /// A requirement on something else than a utilization, by its text.
    Requirement(String),
}

/// The answer at one corner.
#[derive(Clone)]
pub(super) struct Point {
    pub(super) headline: Headline,
    /// What sets the ceiling, if a search has shown that.
    pub(super) cause: Option<Constraint>,
    /// The utilization that a resource would need or a requirement's metric at the reported load, divided by what is allowed.
    pub(super) pressures: Vec<(Constraint, f64)>,
}

impl Point {
    pub(super) fn pressure(&self, constraint: &Constraint) -> Option<f64> {
        self.pressures.iter().find(|(own, _)| own == constraint).map(|(_, pressure)| *pressure)
    }

    fn of(sample: Sample<'_>) -> Point {
        let first =
            |metrics: [MetricKey; 2]| metrics.into_iter().find_map(|metric| mean(sample.runs, metric));
        let total =
            if sample.scenario.is_one_job() { MetricKey::TotalCost } else { MetricKey::CostPerRequest };
        let judgement = judge(sample);
        let headline = Headline {
            support: judgement.support(),
            ceiling: None,
            throughput_hz: None,
            estimate: None,
            // An overloaded system pays for work that it does not complete.
            cost: first([total, MetricKey::Cost])
                .filter(|_| !judgement.violations.iter().any(Violation::is_overload)),
            time_s: first([MetricKey::BacklogDoneMax, MetricKey::TaskLatencyMean]),
            wrong_ratio: mean(sample.runs, MetricKey::WrongByReuse),
        };
        let usage = Usage::of(mean(sample.runs, MetricKey::Throughput).unwrap_or(0.0), sample.runs);
        let of_resources = usage.resources.iter().map(|resource| {
            let allowed = allowed_utilization(sample.scenario, resource);
            let needed = resource.utilization / usage.load * offered_hz(sample, resource).unwrap_or(1.0);
            (Constraint::Resource(resource.id.clone()), needed / allowed)
        });
        let checks = judgement.checks.iter();
        let of_requirements = checks
            .filter(|check| !check.limit.limited.is_utilization() && check.limit.relation.is_upper())
            .map(|check| {
                (Constraint::Requirement(check.limit.text.clone()), check.value.mean / check.limit.level)
            });
        let pressures = of_resources.chain(of_requirements).filter(|(_, pressure)| pressure.is_finite());
        Point { headline, cause: None, pressures: pressures.collect() }
    }

    /// The answer at a corner at which the scenario is invalid.
    fn unknown() -> Point {
        let headline = Headline {
            support: Support::Unknown,
            ceiling: None,
            throughput_hz: None,
            estimate: None,
            cost: None,
            time_s: None,
            wrong_ratio: None,
        };
        Point { headline, cause: None, pressures: Vec::new() }
    }
}

impl Subject<'_> {
    fn ranged(&self) -> RangedTopology<'_> {
        RangedTopology { loaded: self.loaded, topology: self.topology }
    }

    pub(super) fn central_point(&self) -> Point {
        let mut point = Point::of(self.sample(self.reported));
        point.headline.ceiling = self.ceiling;
        point.headline.estimate = self.estimate.map(|estimate| estimate.agent_count);
        point.headline.throughput_hz = self.throughput_hz.filter(|_| self.ceiling.is_some());
        point
    }

    /// The answer with the `moved` inputs. The range of a preset alone needs no run if the ledger can project it.
    pub(super) fn point(
        &self,
        central: &Point,
        mut moved: Vec<(&RangedInput, Position)>,
    ) -> Result<Point, ExperimentError> {
        moved.retain(|(input, _)| self.ranged().has(input));
        let projected = match moved[..] {
            [] => Some(central.clone()),
            [(RangedInput::Preset { .. }, position)] => {
                position.end().and_then(|end| self.projected(central, end))
            }
            _ => None,
        };
        let mut point = projected.map_or_else(|| self.simulated(central, &moved), Ok)?;
        let factor = |id: &ResourceId| {
            let own = Constraint::Resource(id.clone());
            Some(point.pressure(&own)? / central.pressure(&own)?).filter(|factor| factor.is_normal())
        };
        point.headline.estimate = self.estimate.and_then(|estimate| estimate.with_demands(factor));
        Ok(point)
    }

    fn projected(&self, central: &Point, end: usize) -> Option<Point> {
        let mut point = Point { headline: self.by_shares(central.headline, end)?, ..central.clone() };
        for resource in Usage::of(1.0, self.nearest.runs).resources {
            let own = Constraint::Resource(resource.id.clone());
            for (_, pressure) in point.pressures.iter_mut().filter(|(constraint, _)| *constraint == own) {
                *pressure *= 1.0 + self.added_ratio(&resource, end);
            }
        }
        Some(point)
    }

    /// The answer of runs, and of a search if the central answer has a ceiling.
    fn simulated(
        &self,
        central: &Point,
        moved: &[(&RangedInput, Position)],
    ) -> Result<Point, ExperimentError> {
        let variant = self.at(self.reported, &self.ranged().moved(self.original, moved));
        let replicate_count = (self.reported.runs.len() as u32).min(self.loaded.scenario.replicate_count);
        let Some(done) = variant.run_judged(&Effort::of_replicates(0..replicate_count))? else {
            return Ok(Point::unknown());
        };
        let mut point = Point::of(done.sample());
        if let Some(central_ceiling) = central.headline.ceiling {
            let found = variant.search(self.searched, self.search_effort(central_ceiling))?;
            point.headline.ceiling = ceiling(&found, central_ceiling);
            point.headline.throughput_hz = found.estimate.and(found.outlook()).map(|one| one.throughput_hz);
            point.cause = cause(&found);
        }
        Ok(point)
    }

    /// The effort of a search at a corner, which starts at the central ceiling.
    fn search_effort(&self, central_ceiling: f64) -> SearchEffort {
        let effort =
            SearchEffort { precision: PRECISION, ..SearchEffort::within(self.budget.of(Part::RangeEnd)) };
        match self.searched {
            Searched::Agents => SearchEffort {
                start: Some(self.nearest.agent_count.into()),
                agent_count_max: (BEYOND_FACTOR * central_ceiling.max(10.0)) as u32,
                ..effort
            },
            _ => SearchEffort { start: Some(central_ceiling), ..effort },
        }
    }
}

fn mean(runs: &[RunResult], metric: MetricKey) -> Option<f64> {
    Some(judged_estimate(runs, metric)?.mean)
}

/// The tasks per second that the load brings. A shorter task leaves a demand per task unchanged, but raises this rate.
fn offered_hz(sample: Sample<'_>, resource: &ResourceLoad) -> Option<f64> {
    match &sample.scenario.workload.arrivals {
        closed @ ArrivalPlan::Closed { .. } => {
            pace::offered_hz(closed.client_count(sample.agent_count), sample.runs, resource)
                .or_else(|| mean(sample.runs, MetricKey::Throughput))
        }
        open => open.rate_hz(sample.agent_count).filter(|hz| *hz > 0.0),
    }
}

fn cause(found: &FoundCeiling) -> Option<Constraint> {
    match found.broke_first.as_ref()? {
        Criterion::Limit(limit) if !limit.limited.is_utilization() => {
            Some(Constraint::Requirement(limit.text.clone()))
        }
        _ => Some(Constraint::Resource(found.bottleneck.as_ref()?.id.clone())),
    }
}

/// The result of a search as an end of a range. Of two bounds, it is the one that widens the range around `central` more.
fn ceiling(found: &FoundCeiling, central: f64) -> Option<f64> {
    match (found.estimate, found.holds_at, found.breaks_at) {
        (Some(estimate), ..) => Some(estimate.mean),
        (None, Some(holds_at), Some(breaks_at)) => {
            let distance = |load: f64| libm::log(load / central).abs();
            let is_open = (breaks_at - holds_at).abs() > 1.0;
            Some(if is_open && distance(breaks_at) > distance(holds_at) { breaks_at } else { holds_at })
        }
        (None, Some(holds_at), None) => Some(if found.is_need { holds_at } else { f64::INFINITY }),
        (None, None, _) if found.ending == Ending::BudgetSpent || found.is_unknown() => None,
        (None, None, _) => Some(if found.is_need { f64::INFINITY } else { 0.0 }),
    }
}
