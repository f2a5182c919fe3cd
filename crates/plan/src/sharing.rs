//! Simulates the sharing of outcomes for the requests that are known to repeat: those that the import has found to be
//! identical, or those of a fit to the system's queries.
//!
//! Requests with similar words count as new, because the words do not show whether the answer is the same.
//!
//! A reuse replaces the request with one short model call. The savings are unknown if over 95 % of the inputs are
//! identical, or those requests are over five times the average size.

use ceiling_answer::basis::changes::SharedCache;
use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::Number;
use ceiling_experiment::run::StudyError;
use ceiling_model::swarm::ReplayOp;
use ceiling_scenario::RepetitionFile;
use serde::Serialize;

use crate::QueryFit;
use crate::point::Point;
use crate::runner::{Proposal, peak_to_mean};
use crate::survey::Survey;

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

/// The repetition of the requests, and what sharing their outcomes would save.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Sharing {
    #[serde(flatten)]
    pub(crate) repetition: Option<Repetition>,
    /// The fit on which the savings of the store and of routing rest. Without it, only identical requests count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) fit: Option<QueryFit>,
    pub(crate) savings: Vec<Saving>,
    /// What the savings assume, or why there are none.
    pub(crate) remark: &'static str,
    /// The calls and the tokens that a reuse avoids in an identical request, relative to the average request. The error
    /// says why they cannot scale the savings.
    #[serde(skip)]
    relative_work: Result<[f64; 2], &'static str>,
}

/// How often the recorded requests repeat.
#[derive(Clone, Copy, Debug, Serialize)]
pub(crate) struct Repetition {
    /// The number of requests that were compared.
    pub(crate) requests: u32,
    pub(crate) identical_ratio: f64,
    /// The fraction of the requests that only have similar words. No saving includes them.
    similar_ratio: f64,
}

/// What one way to share outcomes saves.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Saving {
    pub(crate) strategy: &'static str,
    /// The fraction of the requests that reuse an outcome.
    pub(crate) reuse_ratio: f64,
    /// The fraction of the attempts to reuse that succeed. It follows from the assumptions in `[knowledge]`.
    pub(crate) success_ratio: Option<f64>,
    pub(crate) calls_saved_ratio: Option<f64>,
    pub(crate) cost_saved_ratio: Option<f64>,
    pub(crate) saved_per_day_at_target: Option<f64>,
    /// With a fit that knows the answers: the fraction of the requests that reuse makes wrong.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) wrong_ratio: Option<f64>,
    #[serde(skip)]
    proposal: Proposal,
}

pub(crate) const CACHE: &str = "shared cache";
/// The name of each strategy, and its setting in `learning`. Only the first cannot match similar requests.
const STRATEGIES: [(&str, &str); 3] = [
    (CACHE, "shared_store.kind=cache"),
    ("outcome routing", "outcome_routing.route=index"),
    ("shared store", "shared_store.kind=vector_index"),
];
const ASSUMED: &str =
    "Assumed: an outcome stays valid, and a reuse replaces the whole request with one short model call.";
const ASSUMED_OF_FIT: &str = "Assumed: a reuse replaces the whole request with one short model call, and the reused requests are of average size.";
const OWN_REPETITION: &str =
    "These savings are unknown, because the scenario sets another repetition of its requests.";
const SHARES_ALREADY: &str = "The topology already shares outcomes.";
const TOO_LARGE: &str = "The savings could not be simulated.";

/// The override that makes a reuse as long as a recorded model call, unless the user has set its duration. It is at
/// most half a request, because an agent reuses an outcome only if that saves time.
fn reuse_time(survey: &Survey<'_>) -> Option<String> {
    let study = survey.runner.study;
    let replay = &survey.runner.scenario().recording.as_ref()?.replay;
    let calls_s =
        replay.mean_total(|op| if let ReplayOp::Call { time, .. } = op { time.as_s() } else { 0.0 });
    let call_s = calls_s / replay.mean_total(|op| op.is_call().into());
    let time = SimDuration::from_s(call_s.min(replay.mean(|request| request.latency.as_s()) / 2.0));
    (!study.loaded.sets("knowledge.reuse"))
        .then(|| format!("knowledge.reuse={}us", time.as_ns().div_ceil(1_000)))
}

fn why_not_simulated(identical_ratio: f64, shares_already: bool) -> Option<&'static str> {
    match identical_ratio {
        ..IDENTICAL_RATIO_MIN => Some("Identical requests are too rare to save anything."),
        IDENTICAL_RATIO_MAX.. => {
            Some("The savings are unknown: almost all inputs are identical, as in a load test.")
        }
        _ => shares_already.then_some(SHARES_ALREADY),
    }
}

fn relative_work(counts: &RepetitionFile) -> Result<[f64; 2], &'static str> {
    let relative =
        [counts.relative_calls, counts.relative_tokens].map(|ratio| ratio.map_or(1.0, Number::get));
    // Only the imports of version 0.2.0 have a similarity.
    if counts.similarity.is_some() && counts.relative_calls.or(counts.relative_tokens).is_some() {
        Err(
            "The savings are unknown: an older import has mixed identical and similar requests. Import the traces again.",
        )
    } else if relative.iter().any(|ratio| *ratio > RELATIVE_WORK_MAX) {
        Err(
            "The savings are unknown, and may be large: the identical requests are far larger than the others.",
        )
    } else {
        Ok(relative)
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

    /// The override that makes the measured fraction of the requests identical, and all others new.
    fn problems(&self) -> String {
        let new = ((1.0 - self.identical_ratio) * 1e3).floor() / 1e3;
        format!(
            "workload.problems={{count={PROBLEM_COUNT},families={PROBLEM_COUNT},popularity=0,new={new},similar=0}}"
        )
    }
}

/// The load at which the strategies are simulated.
fn load(survey: &Survey<'_>) -> f64 {
    survey.reference().load.min(survey.target)
}

/// Compares `strategies` with the unchanged system. `requests` has the overrides that make requests repeat.
fn savings(
    survey: &Survey<'_>,
    strategies: &[(&'static str, &str)],
    requests: &Proposal,
    relative_work: Option<[f64; 2]>,
) -> Result<Vec<Saving>, StudyError> {
    let (runner, warm_up_count) = (survey.runner, requests.warm_up_count);
    let replicate_count = runner.replicate_count.min(REPLICATE_COUNT_MAX);
    let run = |proposal: &Proposal| runner.run(proposal, load(survey), Some(survey.pace), replicate_count);
    let Some(plain) = run(&Proposal { warm_up_count, ..Proposal::default() })? else { return Ok(Vec::new()) };
    let (daily_cost, mut savings) = (survey.performance(survey.target).cost_per_day, Vec::new());
    for (strategy, learning) in strategies {
        let mut settings = vec![format!("topology[{}].learning.{learning}", runner.topology)];
        // With a plain cache, agents have no memory of their own.
        settings.extend((*strategy == CACHE).then(|| "knowledge.memory=0".to_owned()));
        let has_own_memory = runner.study.base().file.topology[runner.topology].memory.is_some();
        settings.extend(
            (*strategy == CACHE && has_own_memory).then(|| format!("topology[{}].memory=0", runner.topology)),
        );
        settings.extend(requests.settings.iter().cloned().chain(reuse_time(survey)));
        let proposal = Proposal { settings, topology: None, warm_up_count };
        if let Some(point) = run(&proposal)? {
            let saving = Saving::of(strategy, proposal, &point, &plain, relative_work);
            let saved_per_day_at_target =
                saving.cost_saved_ratio.zip(daily_cost).map(|(ratio, cost)| ratio * cost);
            savings.push(Saving { saved_per_day_at_target, ..saving });
        }
    }
    Ok(savings)
}

impl Sharing {
    /// Returns `None` if the repetition was neither measured nor fitted.
    pub(crate) fn of(
        survey: &Survey<'_>,
        fit: Option<QueryFit>,
        on_stage: &dyn Fn(&str),
    ) -> Result<Option<Sharing>, StudyError> {
        let (runner, loaded) = (survey.runner, survey.runner.study.base());
        let counts = loaded.file.recording.as_ref().and_then(|recording| recording.repetition);
        let hz = |load: f64| survey.performance(load).throughput_hz / peak_to_mean(runner.scenario());
        let offered_hz = survey.offered_hz(survey.target) / peak_to_mean(runner.scenario());
        let mut fit = fit.or_else(|| QueryFit::of(loaded)).map(|fit| fit.at_rate(offered_hz));
        if counts.is_none() && fit.is_none() {
            return Ok(None);
        }
        let (repetition, relative_work) =
            (counts.as_ref().map(Repetition::of), counts.as_ref().map_or(Ok([1.0; 2]), relative_work));
        let shares_already = !loaded.scenario.topologies[runner.topology].learning.description().is_baseline;
        let obstacle = repetition.and_then(|one| why_not_simulated(one.identical_ratio, shares_already));
        let mut all = Vec::new();
        let (exact, similar) = STRATEGIES.split_at(if fit.is_some() { 1 } else { STRATEGIES.len() });
        if let Some(repetition) = repetition.filter(|_| obstacle.is_none()) {
            on_stage("simulating shared outcomes");
            let warm_up_count = VISIT_COUNT * PROBLEM_COUNT / repetition.identical_ratio;
            let requests = Proposal { settings: vec![repetition.problems()], topology: None, warm_up_count };
            all = savings(survey, exact, &requests, relative_work.ok())?;
            all.iter_mut().for_each(|saving| saving.wrong_ratio = None);
        }
        let remark = match obstacle {
            Some(remark) => remark,
            None if repetition.is_none() => "The repetition of identical requests was not measured.",
            None if loaded.file.workload.queries.is_some() => OWN_REPETITION,
            None if all.is_empty() => TOO_LARGE,
            None => relative_work.err().unwrap_or(ASSUMED),
        };
        if let Some(fit) = &mut fit {
            fit.remark = if shares_already {
                SHARES_ALREADY
            } else if loaded.file.workload.problems.is_some() {
                OWN_REPETITION
            } else {
                on_stage("simulating similar queries");
                let (settings, warm_up_count) =
                    (fit.settings(hz(load(survey))).to_vec(), 2.0 * fit.requests_per_lifetime);
                let requests = Proposal { settings, topology: None, warm_up_count };
                let of_fit = savings(survey, similar, &requests, Some([1.0; 2]))?;
                let remark = if of_fit.is_empty() { TOO_LARGE } else { ASSUMED_OF_FIT };
                all.extend(of_fit);
                remark
            };
        }
        Ok(Some(Sharing { repetition, fit, savings: all, remark, relative_work }))
    }

    /// The scenario with a shared cache, if requests repeat.
    pub(crate) fn cache(&self) -> Option<SharedCache> {
        let work =
            self.relative_work.ok().filter(|work| work.iter().all(|ratio| *ratio >= RELATIVE_WORK_MIN))?;
        Some(SharedCache {
            settings: self.savings.iter().find(|saving| saving.strategy == CACHE)?.proposal.settings.clone(),
            is_understated: work.iter().any(|ratio| *ratio * RELATIVE_WORK_MIN > 1.0),
        })
    }
}

impl Saving {
    fn of(
        strategy: &'static str,
        proposal: Proposal,
        point: &Point,
        plain: &Point,
        relative_work: Option<[f64; 2]>,
    ) -> Saving {
        let saved = |metric, index: usize| {
            let of_average = 1.0 - point.mean(metric)? / plain.mean(metric).filter(|base| *base > 0.0)?;
            Some((of_average * relative_work?[index]).min(1.0))
        };
        let [reuse_ratio, failed_ratio] =
            [MetricKey::Reuse, MetricKey::FailedReuse].map(|metric| point.mean(metric).unwrap_or(0.0));
        Saving {
            strategy,
            reuse_ratio,
            success_ratio: (reuse_ratio > 0.0).then(|| reuse_ratio / (reuse_ratio + failed_ratio)),
            calls_saved_ratio: saved(MetricKey::ModelCalls, 0),
            cost_saved_ratio: saved(MetricKey::CostPerRequest, 1),
            saved_per_day_at_target: None,
            wrong_ratio: point.mean(MetricKey::WrongByReuse),
            proposal,
        }
    }
}
