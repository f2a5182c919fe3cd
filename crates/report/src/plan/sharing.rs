//! Simulates a shared cache and outcome routing at the repetition that the import has measured.

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::Share;
use ceiling_model::learning::LearningPlane;
use serde::Serialize;

use super::runner::{Point, Variant};
use super::survey::Survey;
use crate::session::StudyError;

/// Below this fraction of repeated requests, nothing is simulated.
const REPEATED_RATIO_MIN: f64 = 0.01;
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

impl Sharing {
    /// Returns `None` if the repetition was not measured.
    pub(super) fn of(survey: &Survey<'_>, on_stage: &dyn Fn(&str)) -> Result<Option<Sharing>, StudyError> {
        let (runner, loaded) = (survey.runner, survey.runner.study.base());
        let Some(counts) = loaded.file.recording.as_ref().and_then(|recording| recording.repetition) else {
            return Ok(None);
        };
        let ratio = |count: u32| (f64::from(count) / f64::from(counts.requests.get())).min(1.0);
        let (identical_ratio, similar_ratio) = (ratio(counts.identical), ratio(counts.similar));
        let mut sharing =
            Sharing { requests: counts.requests.get(), identical_ratio, similar_ratio, savings: Vec::new() };
        let shares_already =
            !matches!(loaded.scenario.topologies[runner.topology].learning, LearningPlane::None(_));
        if identical_ratio + similar_ratio < REPEATED_RATIO_MIN || shares_already {
            return Ok(Some(sharing));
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
        let daily_cost = survey.figures(survey.target).cost_per_day;
        for (strategy, mut settings, _) in
            strategies.into_iter().filter(|(.., ratio)| *ratio >= REPEATED_RATIO_MIN)
        {
            settings.push(problems.clone());
            let variant = Variant { settings, topology: None, warm_up_count };
            if let Some(point) = run(&variant)? {
                sharing.savings.push(Saving::of(strategy, variant, &point, &plain, daily_cost));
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
        self.savings.iter().find(|saving| saving.strategy == CACHE).map(|saving| &saving.variant)
    }
}

impl Saving {
    fn of(
        strategy: &'static str,
        variant: Variant,
        point: &Point,
        plain: &Point,
        daily_cost: Option<f64>,
    ) -> Saving {
        let saved = |metric| Some(1.0 - point.mean(metric)? / plain.mean(metric).filter(|base| *base > 0.0)?);
        let [reuse_ratio, failed_ratio] =
            [MetricKey::Reuse, MetricKey::FailedReuse].map(|metric| point.mean(metric).unwrap_or(0.0));
        let cost_saved_ratio = saved(MetricKey::CostPerRequest);
        Saving {
            strategy,
            reuse_ratio,
            success_ratio: (reuse_ratio > 0.0).then(|| reuse_ratio / (reuse_ratio + failed_ratio)),
            calls_saved_ratio: saved(MetricKey::ModelCalls),
            cost_saved_ratio,
            saved_per_day_at_target: cost_saved_ratio.zip(daily_cost).map(|(ratio, cost)| ratio * cost),
            variant,
        }
    }
}
