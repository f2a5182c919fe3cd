//! A fit to a system's own queries, which is the evidence that similar requests can share an outcome.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{AnswerMix, QueryMix};
use ceiling_scenario::Loaded;

use super::SharingRemark;
use crate::answer::{Gap, gap_of_threshold};

/// The fitted queries of a scenario that `ceiling import` has written.
#[derive(Clone, Debug)]
pub struct QueryFit {
    /// `[workload.queries]`, as an inline table.
    table: String,
    /// The number of queries that were fitted.
    pub sample: u32,
    /// The lowest cosine of a hit.
    pub threshold: f64,
    /// How long an outcome is assumed to stay valid; `None` for ever.
    pub lifetime_s: Option<f64>,
    /// The number of requests in that time at the target. It is at most `sample`, beyond which the fit is no evidence.
    pub requests_per_lifetime: f64,
    /// What the savings from the fit assume, or why there are none.
    pub remark: SharingRemark,
    /// The warnings that the import has stored.
    pub caveats: Vec<String>,
    /// What is unknown about the threshold.
    pub gap: Option<Gap>,
}

impl QueryFit {
    /// Returns `None` if the scenario has no queries, or those of a preset or of assumed parameters.
    pub fn of(loaded: &Loaded) -> Option<QueryFit> {
        loaded.file.workload.queries.filter(|queries| queries.preset.is_none())?;
        let queries = loaded.scenario.workload.queries?;
        let QueryMix { texts, spread, step, near, far, answers } = queries.mix;
        let answers =
            answers.map(|AnswerMix { reach, stray, .. }| format!(",reach={reach:?},stray={stray:?}"));
        let answer_count = queries.mix.answers.filter(|_| queries.knows_answer_count);
        let answer_count = answer_count.map(|answers| format!(",answers={:?}", answers.median));
        let table = format!(
            "{{texts={texts:?},spread={spread:?},step={step:?},near={near:?},far={far:?}{}{}}}",
            answers.unwrap_or_default(),
            answer_count.unwrap_or_default()
        );
        let caveats =
            loaded.scenario.origin.caveats.iter().map(|one| one.text.replace(char::is_control, " "));
        Some(QueryFit {
            table,
            sample: queries.sample_count?,
            threshold: loaded.file.knowledge.threshold.get(),
            lifetime_s: loaded.file.knowledge.time_to_live.map(SimDuration::as_s),
            requests_per_lifetime: 0.0,
            remark: SharingRemark::OfFit,
            caveats: caveats.collect(),
            gap: gap_of_threshold(&loaded.scenario),
        })
    }

    /// The fit for a system with `target_hz` requests per second.
    pub(super) fn at_rate(self, target_hz: f64) -> QueryFit {
        let count = self.lifetime_s.map_or(f64::MAX, |lifetime_s| lifetime_s * target_hz);
        QueryFit { requests_per_lifetime: count.min(self.sample.into()).round(), ..self }
    }

    /// Whether the sample, and not the lifetime, limits the outcomes that a request can reuse.
    pub fn is_limited_by_sample(&self) -> bool {
        self.requests_per_lifetime >= self.sample.into()
    }

    /// The overrides with which a run at `hz` requests per second has as many outcomes as the target has.
    pub(super) fn settings(&self, hz: f64) -> [String; 3] {
        [
            format!("workload.queries={}", self.table),
            format!("knowledge.threshold={:?}", self.threshold),
            format!("knowledge.time_to_live={}ms", (1e3 * self.requests_per_lifetime / hz).ceil().max(1.0)),
        ]
    }
}
