//! Simulates the sharing of outcomes for the requests that are known to repeat: those that the import has found to be
//! identical, or those of a fit to the system's queries.
//!
//! Requests with similar words count as new, because the words do not show whether the answer is the same.
//!
//! A reuse replaces the request with one short model call. The savings are unknown if over 95 % of the inputs are
//! identical, or those requests are over five times the average size.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::Number;
use ceiling_experiment::run::ExperimentError;
use ceiling_model::swarm::ReplayOp;
use ceiling_scenario::RepetitionFile;
use serde::Serialize;

use super::observations::Observations;
use super::point::peak_to_mean;
use super::{Performance, Point, QueryFit};
use crate::basis::changes::SharedCache;

/// Below this fraction of identical requests, nothing is simulated.
const IDENTICAL_RATIO_MIN: f64 = 0.01;
/// Above this fraction, the recording is probably a load test, and nothing is simulated either.
const IDENTICAL_RATIO_MAX: f64 = 0.95;
/// The simulation repeats average requests. It confirms no change if the repeated ones are smaller than this fraction.
const RELATIVE_WORK_MIN: f64 = 0.9;
/// The savings of the simulation are multiplied by that relative size, and so is their sampling error. Above this size
/// they are unknown.
const RELATIVE_WORK_MAX: f64 = 5.0;
/// The size of the catalog of repeated problems. In the steady state it does not affect the savings, and a small one
/// needs a short warm-up.
const PROBLEM_COUNT: f64 = 8.0;
/// The warm-up sees each problem of the catalog about this often.
const VISIT_COUNT: f64 = 5.0;
const REPLICATE_COUNT_MAX: u32 = 5;

/// Only the first cannot match similar requests.
const STRATEGIES: [SharingStrategy; 3] =
    [SharingStrategy::Cache, SharingStrategy::Routing, SharingStrategy::Store];

/// The repetition of the requests, and what sharing their outcomes would save.
#[derive(Clone, Debug)]
pub struct Sharing {
    /// How often the recorded requests repeat.
    pub repetition: Option<Repetition>,
    /// The fit on which the savings of the store and of routing rest. Without it, only identical requests count.
    pub fit: Option<QueryFit>,
    /// What each strategy saves.
    pub savings: Vec<StrategySaving>,
    /// What the savings on identical requests assume, or why there are none.
    pub remark: SharingRemark,
    /// The calls and the tokens that a reuse avoids in an identical request, relative to the average request.
    relative_work: Option<[f64; 2]>,
}

/// How often the recorded requests repeat.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Repetition {
    /// The number of requests that were compared.
    pub requests: u32,
    /// The fraction of them that were identical to a recent one.
    pub identical_ratio: f64,
    /// The fraction of the requests that only have similar words. No saving includes them.
    similar_ratio: f64,
}

/// What one way to share outcomes saves.
#[derive(Clone, Debug, Serialize)]
pub struct StrategySaving {
    /// The strategy.
    #[serde(skip)]
    pub strategy: SharingStrategy,
    /// The fraction of the requests that reuse an outcome.
    pub reuse_ratio: f64,
    /// The fraction of the attempts to reuse that succeed. It follows from the assumptions in `[knowledge]`.
    pub success_ratio: Option<f64>,
    /// The fraction of the model calls that it avoids.
    pub calls_saved_ratio: Option<f64>,
    /// The fraction of the cost.
    pub cost_saved_ratio: Option<f64>,
    /// That cost for a day at the target.
    pub saved_per_day_at_target: Option<f64>,
    /// With a fit that knows the answers: the fraction of the requests that reuse makes wrong.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wrong_ratio: Option<f64>,
    /// The overrides of its runs.
    #[serde(skip)]
    settings: Vec<String>,
}

/// A way to share outcomes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SharingStrategy {
    /// A cache for identical requests.
    Cache,
    /// Direct exchange between agents.
    Routing,
    /// A shared store with a vector index.
    Store,
}

/// What savings assume, or why there are none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SharingRemark {
    /// They are those of identical requests, whose outcomes stay valid.
    OfIdentical,
    /// They are those of a fit, whose reused requests are of average size.
    OfFit,
    /// The repetition of identical requests was not measured.
    NotMeasured,
    /// Identical requests are too rare.
    TooRare,
    /// Almost all requests are identical, as in a load test.
    TooCommon,
    /// The topology already shares outcomes.
    SharesAlready,
    /// The scenario sets another repetition of its requests.
    OwnRepetition,
    /// The runs would take too long.
    TooLarge,
    /// An older import has mixed identical and similar requests.
    OlderImport,
    /// The identical requests are far larger than the others.
    LargeRequests,
}

/// Overrides with which requests repeat.
#[derive(Clone, Debug)]
struct Repeating {
    settings: Vec<String>,
    /// The fewest requests that the warm-up needs.
    warm_up_count: f64,
}

impl Sharing {
    /// Returns `None` if the repetition was neither measured nor fitted.
    pub(super) fn of(
        seen: &Observations<'_>,
        on_stage: &dyn Fn(&str),
    ) -> Result<Option<Sharing>, ExperimentError> {
        let loaded = seen.study.base();
        let counts = loaded.file.recording.as_ref().and_then(|recording| recording.repetition);
        let offered_hz = seen.loads.offered_hz(seen.target) / peak_to_mean(&loaded.scenario);
        let fit = seen.request.queries.clone().or_else(|| QueryFit::of(loaded));
        let mut fit = fit.map(|fit| fit.at_rate(offered_hz));
        if counts.is_none() && fit.is_none() {
            return Ok(None);
        }
        let repetition = counts.as_ref().map(Repetition::of);
        let relative_work = counts.as_ref().map_or(Ok([1.0; 2]), relative_work);
        let shares_already = !loaded.scenario.topologies[seen.topology()].learning.description().is_baseline;
        let obstacle = repetition.and_then(|one| why_not_simulated(one.identical_ratio, shares_already));
        let mut all = Vec::new();
        let (exact, similar) = STRATEGIES.split_at(if fit.is_some() { 1 } else { STRATEGIES.len() });
        if let Some(repetition) = repetition.filter(|_| obstacle.is_none()) {
            on_stage("simulating shared outcomes");
            all = savings(seen, exact, &repetition.requests(), relative_work.ok())?;
            all.iter_mut().for_each(|saving| saving.wrong_ratio = None);
        }
        let remark = match obstacle {
            Some(remark) => remark,
            None if repetition.is_none() => SharingRemark::NotMeasured,
            None if loaded.file.workload.queries.is_some() => SharingRemark::OwnRepetition,
            None if all.is_empty() => SharingRemark::TooLarge,
            None => relative_work.err().unwrap_or(SharingRemark::OfIdentical),
        };
        if let Some(fit) = &mut fit {
            fit.remark = if shares_already {
                SharingRemark::SharesAlready
            } else if loaded.file.workload.problems.is_some() {
                SharingRemark::OwnRepetition
            } else {
                on_stage("simulating similar queries");
                let hz = Performance::at(seen, load(seen)).throughput_hz / peak_to_mean(&loaded.scenario);
                let requests = Repeating {
                    settings: fit.settings(hz).to_vec(),
                    warm_up_count: 2.0 * fit.requests_per_lifetime,
                };
                let of_fit = savings(seen, similar, &requests, Some([1.0; 2]))?;
                let remark = if of_fit.is_empty() { SharingRemark::TooLarge } else { SharingRemark::OfFit };
                all.extend(of_fit);
                remark
            };
        }
        Ok(Some(Sharing { repetition, fit, savings: all, remark, relative_work: relative_work.ok() }))
    }

    /// The scenario with a shared cache, if requests repeat.
    pub(super) fn cache(&self) -> Option<SharedCache> {
        let work = self.relative_work.filter(|work| work.iter().all(|ratio| *ratio >= RELATIVE_WORK_MIN))?;
        let saving = self.savings.iter().find(|saving| saving.strategy == SharingStrategy::Cache)?;
        let is_understated = work.iter().any(|ratio| *ratio * RELATIVE_WORK_MIN > 1.0);
        Some(SharedCache { settings: saving.settings.clone(), is_understated })
    }
}

impl Repetition {
    fn of(counts: &RepetitionFile) -> Repetition {
        let requests = counts.requests.get();
        let ratio = |count: u32| (f64::from(count) / f64::from(requests)).min(1.0);
        Repetition {
            requests,
            identical_ratio: ratio(counts.identical),
            similar_ratio: ratio(counts.similar),
        }
    }

    /// Makes the measured fraction of the requests identical, and all others new.
    fn requests(&self) -> Repeating {
        let new = ((1.0 - self.identical_ratio) * 1e3).floor() / 1e3;
        let problems = format!(
            "workload.problems={{count={PROBLEM_COUNT},families={PROBLEM_COUNT},popularity=0,new={new},similar=0}}"
        );
        Repeating {
            settings: vec![problems],
            warm_up_count: VISIT_COUNT * PROBLEM_COUNT / self.identical_ratio,
        }
    }
}

impl SharingStrategy {
    /// The overrides that give the plan's topology this strategy.
    fn settings(self, seen: &Observations<'_>) -> Vec<String> {
        let topology = seen.topology();
        let learning = match self {
            SharingStrategy::Cache => "shared_store.kind=cache",
            SharingStrategy::Routing => "outcome_routing.route=index",
            SharingStrategy::Store => "shared_store.kind=vector_index",
        };
        let mut settings = vec![format!("topology[{topology}].learning.{learning}")];
        // With a plain cache, agents have no memory of their own.
        if self == SharingStrategy::Cache {
            settings.push("knowledge.memory=0".to_owned());
            let own_memory = seen.study.base().file.topology[topology].memory;
            settings.extend(own_memory.map(|_| format!("topology[{topology}].memory=0")));
        }
        settings
    }
}

impl StrategySaving {
    fn of(
        (strategy, settings): (SharingStrategy, Vec<String>),
        [point, plain]: [&Point; 2],
        relative_work: Option<[f64; 2]>,
        daily_cost: Option<f64>,
    ) -> StrategySaving {
        let saved = |metric, index: usize| {
            let of_average = 1.0 - point.mean(metric)? / plain.mean(metric).filter(|base| *base > 0.0)?;
            Some((of_average * relative_work?[index]).min(1.0))
        };
        let [reuse_ratio, failed_ratio] =
            [MetricKey::Reuse, MetricKey::FailedReuse].map(|metric| point.mean(metric).unwrap_or(0.0));
        let cost_saved_ratio = saved(MetricKey::CostPerRequest, 1);
        StrategySaving {
            strategy,
            reuse_ratio,
            success_ratio: (reuse_ratio > 0.0).then(|| reuse_ratio / (reuse_ratio + failed_ratio)),
            calls_saved_ratio: saved(MetricKey::ModelCalls, 0),
            cost_saved_ratio,
            saved_per_day_at_target: cost_saved_ratio.zip(daily_cost).map(|(ratio, cost)| ratio * cost),
            wrong_ratio: point.mean(MetricKey::WrongByReuse),
            settings,
        }
    }
}

/// Compares `strategies` with the unchanged system.
fn savings(
    seen: &Observations<'_>,
    strategies: &[SharingStrategy],
    requests: &Repeating,
    relative_work: Option<[f64; 2]>,
) -> Result<Vec<StrategySaving>, ExperimentError> {
    let replicate_count = seen.scenario().replicate_count.clamp(2, REPLICATE_COUNT_MAX);
    let loads = &seen.loads;
    let run = |settings: &[String]| {
        let short = loads.short(&loads.original.with(settings), load(seen), requests.warm_up_count);
        short.map_or(Ok(None), |short| short.run(replicate_count))
    };
    let Some(plain) = run(&[])? else { return Ok(Vec::new()) };
    let daily_cost = Performance::at(seen, seen.target).cost_per_day;
    let mut savings = Vec::new();
    for strategy in strategies {
        let mut settings = strategy.settings(seen);
        settings.extend(requests.settings.iter().cloned().chain(reuse_time(seen)));
        if let Some(point) = run(&settings)? {
            savings.push(StrategySaving::of(
                (*strategy, settings),
                [&point, &plain],
                relative_work,
                daily_cost,
            ));
        }
    }
    Ok(savings)
}

/// The load at which the strategies are simulated.
fn load(seen: &Observations<'_>) -> f64 {
    seen.loads.reference().load.min(seen.target)
}

/// The override that makes a reuse as long as a recorded model call, unless the user has set its duration. It is at
/// most half a request, because an agent reuses an outcome only if that saves time.
fn reuse_time(seen: &Observations<'_>) -> Option<String> {
    let replay = &seen.scenario().recording.as_ref()?.replay;
    let calls_s =
        replay.mean_total(|op| if let ReplayOp::Call { time, .. } = op { time.as_s() } else { 0.0 });
    let call_s = calls_s / replay.mean_total(|op| op.is_call().into());
    let time = SimDuration::from_s(call_s.min(replay.mean(|request| request.latency.as_s()) / 2.0));
    (!seen.study.loaded.sets("knowledge.reuse"))
        .then(|| format!("knowledge.reuse={}us", time.as_ns().div_ceil(1_000)))
}

fn why_not_simulated(identical_ratio: f64, shares_already: bool) -> Option<SharingRemark> {
    match identical_ratio {
        ..IDENTICAL_RATIO_MIN => Some(SharingRemark::TooRare),
        IDENTICAL_RATIO_MAX.. => Some(SharingRemark::TooCommon),
        _ => shares_already.then_some(SharingRemark::SharesAlready),
    }
}

/// The work of the identical requests, or why it cannot scale the savings.
fn relative_work(counts: &RepetitionFile) -> Result<[f64; 2], SharingRemark> {
    let relative =
        [counts.relative_calls, counts.relative_tokens].map(|ratio| ratio.map_or(1.0, Number::get));
    // Only the imports of version 0.2.0 have a similarity.
    if counts.similarity.is_some() && counts.relative_calls.or(counts.relative_tokens).is_some() {
        Err(SharingRemark::OlderImport)
    } else if relative.iter().any(|ratio| *ratio > RELATIVE_WORK_MAX) {
        Err(SharingRemark::LargeRequests)
    } else {
        Ok(relative)
    }
}
