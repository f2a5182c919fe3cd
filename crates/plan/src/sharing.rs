//! Simulates a shared cache and outcome routing for the requests that the import has found to be identical.
//!
//! Requests with similar words count as new, because the words do not show whether the answer is the same.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::Number;
use ceiling_model::internal::ReplayOp;
use ceiling_model::learning::LearningPlane;
use ceiling_scenario::internal::RepetitionFile;
use ceiling_study::session::StudyError;
use serde::Serialize;

use crate::runner::{Point, Variant};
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
    /// The number of requests that were compared.
    pub(crate) requests: u32,
    pub(crate) identical_ratio: f64,
    /// The fraction of the requests that only have similar words. No saving includes them.
    pub(crate) similar_ratio: f64,
    pub(crate) savings: Vec<Saving>,
    /// What the savings assume, or why there are none.
    pub(crate) remark: &'static str,
    /// The calls and the tokens that a reuse avoids in an identical request, relative to the average request. The error
    /// says why they cannot scale the savings.
    #[serde(skip)]
    relative_work: Result<[f64; 2], &'static str>,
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
    #[serde(skip)]
    variant: Variant,
}

const CACHE: &str = "shared cache";
const ASSUMED: &str =
    "Assumed: an outcome stays valid, and a reuse replaces the whole request with one short model call.";
const TOO_LARGE: &str = "The savings could not be simulated.";

/// The override that makes a reuse as long as a recorded model call, unless the user has set its duration. It is at
/// most half a request, because an agent reuses an outcome only if that saves time.
fn reuse_time(survey: &Survey<'_>) -> Option<String> {
    let (study, replay) = (&survey.runner.study, &survey.runner.scenario().recording.as_ref()?.replay);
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
        _ => shares_already.then_some("The topology already shares outcomes."),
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

impl Sharing {
    /// Returns `None` if the repetition was not measured.
    pub(crate) fn of(survey: &Survey<'_>, on_stage: &dyn Fn(&str)) -> Result<Option<Sharing>, StudyError> {
        let (runner, loaded) = (survey.runner, survey.runner.study.base());
        let Some(counts) = loaded.file.recording.as_ref().and_then(|recording| recording.repetition) else {
            return Ok(None);
        };
        let ratio = |count: u32| (f64::from(count) / f64::from(counts.requests.get())).min(1.0);
        let (identical_ratio, similar_ratio) = (ratio(counts.identical), ratio(counts.similar));
        let relative_work = relative_work(&counts);
        let mut sharing = Sharing {
            requests: counts.requests.get(),
            identical_ratio,
            similar_ratio,
            savings: Vec::new(),
            remark: TOO_LARGE,
            relative_work,
        };
        let shares_already =
            !matches!(loaded.scenario.topologies[runner.topology].learning, LearningPlane::None(_));
        if let Some(remark) = why_not_simulated(identical_ratio, shares_already) {
            return Ok(Some(Sharing { remark, ..sharing }));
        }
        on_stage("simulating shared outcomes");
        let problems = sharing.problems();
        let learning = format!("topology[{}].learning", runner.topology);
        let strategies = [
            // With a plain cache, agents have no memory of their own.
            (CACHE, vec![format!("{learning}.shared_store.kind=cache"), "knowledge.memory=0".to_owned()]),
            ("outcome routing", vec![format!("{learning}.outcome_routing.route=index")]),
        ];
        let load = survey.reference().load.min(survey.target);
        let run = |variant: &Variant| {
            runner.run(variant, load, Some(survey.pace), runner.replicate_count.min(REPLICATE_COUNT_MAX))
        };
        let warm_up_count = VISIT_COUNT * PROBLEM_COUNT / identical_ratio;
        let Some(plain) = run(&Variant { warm_up_count, ..Variant::default() })? else {
            return Ok(Some(sharing));
        };
        let daily_cost = survey.performance(survey.target).cost_per_day;
        for (strategy, mut settings) in strategies {
            settings.extend([Some(problems.clone()), reuse_time(survey)].into_iter().flatten());
            let variant = Variant { settings, topology: None, warm_up_count };
            if let Some(point) = run(&variant)? {
                let saving = Saving::of(strategy, variant, &point, &plain, relative_work.ok());
                let saved_per_day_at_target =
                    saving.cost_saved_ratio.zip(daily_cost).map(|(ratio, cost)| ratio * cost);
                sharing.savings.push(Saving { saved_per_day_at_target, ..saving });
                sharing.remark = relative_work.err().unwrap_or(ASSUMED);
            }
        }
        Ok(Some(sharing))
    }

    /// The override that makes the measured fraction of the requests identical, and all others new.
    fn problems(&self) -> String {
        let new = ((1.0 - self.identical_ratio) * 1e3).floor() / 1e3;
        format!(
            "workload.problems={{count={PROBLEM_COUNT},families={PROBLEM_COUNT},popularity=0,new={new},similar=0}}"
        )
    }

    /// Whether the identical requests are larger than those of the simulation, which then understates the savings.
    pub(crate) fn is_understated(&self) -> bool {
        self.relative_work.is_ok_and(|work| work.iter().any(|ratio| *ratio * RELATIVE_WORK_MIN > 1.0))
    }

    /// The scenario with a shared cache, if requests repeat.
    pub(crate) fn cache(&self) -> Option<&Variant> {
        let is_average = self.relative_work.ok()?.iter().all(|ratio| *ratio >= RELATIVE_WORK_MIN);
        self.savings
            .iter()
            .find(|saving| is_average && saving.strategy == CACHE)
            .map(|saving| &saving.variant)
    }
}

impl Saving {
    fn of(
        strategy: &'static str,
        variant: Variant,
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
            variant,
        }
    }
}
