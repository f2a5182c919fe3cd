//! Simulates a shared cache and outcome routing at the repetition that the import has measured.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::{Number, Share};
use ceiling_model::internal::ReplayOp;
use ceiling_model::learning::LearningPlane;
use serde::Serialize;

use super::runner::{Point, Variant};
use super::survey::Survey;
use crate::session::StudyError;

/// Below this fraction of repeated requests, nothing is simulated.
const REPEATED_RATIO_MIN: f64 = 0.01;
/// Above this fraction, the inputs probably do not distinguish the problems, and nothing is simulated either.
const REPEATED_RATIO_MAX: f64 = 0.95;
/// The simulation repeats average requests. It confirms no change if the repeated ones are smaller than this fraction.
const RELATIVE_WORK_MIN: f64 = 0.9;
/// The size of the catalog of repeated problems. In the steady state it does not affect the savings, and a small one
/// needs a short warm-up.
const PROBLEM_COUNT: f64 = 8.0;
/// The warm-up sees each problem of the catalog about this often.
const VISIT_COUNT: f64 = 5.0;
const SIMILARITY_DEFAULT: f64 = 0.96;
const REPLICATE_COUNT_MAX: u32 = 5;

/// The repetition of the requests, and what sharing their outcomes would save.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Sharing {
    /// The number of requests that were compared.
    pub(super) requests: u32,
    pub(super) identical_ratio: f64,
    pub(super) similar_ratio: f64,
    pub(super) savings: Vec<Saving>,
    /// What the savings assume, or why there are none.
    pub(super) remark: &'static str,
    /// The calls and the tokens that a reuse avoids in a repeated request, relative to the average request.
    #[serde(skip)]
    relative_work: [f64; 2],
}

/// What one way to share outcomes saves.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Saving {
    pub(super) strategy: &'static str,
    /// The fraction of the requests that reuse an outcome.
    pub(super) reuse_ratio: f64,
    /// The fraction of the attempts to reuse that succeed. It follows from the assumptions in `[knowledge]`.
    pub(super) success_ratio: Option<f64>,
    pub(super) calls_saved_ratio: Option<f64>,
    pub(super) cost_saved_ratio: Option<f64>,
    pub(super) saved_per_day_at_target: Option<f64>,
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

fn why_not_simulated(repeated_ratio: f64, shares_already: bool) -> Option<&'static str> {
    match repeated_ratio {
        ..REPEATED_RATIO_MIN => Some("That is too little for sharing to pay."),
        REPEATED_RATIO_MAX.. => Some(
            "The savings are unknown: almost all inputs look alike, as in a load test or with a long template.",
        ),
        _ => shares_already.then_some("The topology already shares outcomes."),
    }
}

impl Sharing {
    /// Returns `None` if the repetition was not measured.
    pub(super) fn of(survey: &Survey<'_>, on_stage: &dyn Fn(&str)) -> Result<Option<Sharing>, StudyError> {
        let (runner, loaded) = (survey.runner, survey.runner.study.base());
        let Some(counts) = loaded.file.recording.as_ref().and_then(|recording| recording.repetition) else {
            return Ok(None);
        };
        let ratio = |count: u32| (f64::from(count) / f64::from(counts.requests.get())).min(1.0);
        let (identical_ratio, similar_ratio) = (ratio(counts.identical), ratio(counts.similar));
        let relative_work =
            [counts.relative_calls, counts.relative_tokens].map(|ratio| ratio.map_or(1.0, Number::get));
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
        if let Some(remark) = why_not_simulated(identical_ratio + similar_ratio, shares_already) {
            return Ok(Some(Sharing { remark, ..sharing }));
        }
        on_stage("simulating shared outcomes");
        let problems = sharing.problems(counts.similarity.map_or(SIMILARITY_DEFAULT, Share::get));
        let learning = format!("topology[{}].learning", runner.topology);
        let strategies = [
            // The agents' own memories would also match similar problems.
            (
                CACHE,
                vec![format!("{learning}.shared_store.kind=cache"), "knowledge.memory=0".to_owned()],
                identical_ratio,
            ),
            (
                "outcome routing",
                vec![format!("{learning}.outcome_routing.route=index")],
                identical_ratio + similar_ratio,
            ),
        ];
        let load = survey.reference().load.min(survey.target);
        let run = |variant: &Variant| {
            runner.run(variant, load, Some(survey.pace), runner.replicate_count.min(REPLICATE_COUNT_MAX))
        };
        let warm_up_count = VISIT_COUNT * PROBLEM_COUNT / identical_ratio.max(REPEATED_RATIO_MIN);
        let Some(plain) = run(&Variant { warm_up_count, ..Variant::default() })? else {
            return Ok(Some(sharing));
        };
        let daily_cost = survey.performance(survey.target).cost_per_day;
        for (strategy, mut settings, _) in
            strategies.into_iter().filter(|(.., ratio)| *ratio >= REPEATED_RATIO_MIN)
        {
            settings.extend([Some(problems.clone()), reuse_time(survey)].into_iter().flatten());
            let variant = Variant { settings, topology: None, warm_up_count };
            if let Some(point) = run(&variant)? {
                let saving = Saving::of(strategy, variant, &point, &plain, relative_work);
                let saved_per_day_at_target =
                    saving.cost_saved_ratio.zip(daily_cost).map(|(ratio, cost)| ratio * cost);
                sharing.savings.push(Saving { saved_per_day_at_target, ..saving });
                sharing.remark = ASSUMED;
            }
        }
        Ok(Some(sharing))
    }

    /// The override that gives the requests the measured repetition.
    fn problems(&self, similarity: f64) -> String {
        // Two members of a family agree in 1 − 2p(1 − p) of their bits.
        let spread = (1.0 - (2.0 * similarity - 1.0).max(0.0).sqrt()) / 2.0;
        let similar = (self.similar_ratio * 1e3).floor() / 1e3;
        let new = ((1.0 - self.identical_ratio - self.similar_ratio).max(0.0) * 1e3).floor() / 1e3;
        format!(
            "workload.problems={{count={PROBLEM_COUNT},families={PROBLEM_COUNT},popularity=0,new={new},similar={similar},spread={spread:.3}}}"
        )
    }

    /// The scenario with a shared cache, if requests repeat.
    pub(super) fn cache(&self) -> Option<&Variant> {
        let is_average = self.relative_work.iter().all(|ratio| *ratio >= RELATIVE_WORK_MIN);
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
        [calls, tokens]: [f64; 2],
    ) -> Saving {
        let saved = |metric, relative: f64| {
            let of_average = 1.0 - point.mean(metric)? / plain.mean(metric).filter(|base| *base > 0.0)?;
            Some((of_average * relative).min(1.0))
        };
        let [reuse_ratio, failed_ratio] =
            [MetricKey::Reuse, MetricKey::FailedReuse].map(|metric| point.mean(metric).unwrap_or(0.0));
        Saving {
            strategy,
            reuse_ratio,
            success_ratio: (reuse_ratio > 0.0).then(|| reuse_ratio / (reuse_ratio + failed_ratio)),
            calls_saved_ratio: saved(MetricKey::ModelCalls, calls),
            cost_saved_ratio: saved(MetricKey::CostPerRequest, tokens),
            saved_per_day_at_target: None,
            variant,
        }
    }
}
