//! The verdict on a topology, as numbers, loads and resources. One function chooses it for every command.

mod backlog;
pub(super) mod cause;
pub(super) mod facts;
mod of_counts;
mod of_search;
pub(super) mod of_target;
pub(super) mod remark;
pub(super) mod values;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Limit;

pub(super) use self::backlog::end_of_backlog;
use ceiling_experiment::analysis::Estimate;
use ceiling_search::judge::{Bottleneck, Doubt, Support, Violation};

use self::cause::Cause;
use self::facts::{Amount, BacklogOutcome, Deadline, JudgedLoad, LoadOutcome, Reading, SearchEnd, Setting};
use self::of_target::TargetReason;
use self::remark::Remark;

use super::observed::Question;
use super::{Axis, Load, Observed, OpenQuotas, Place, Saved};

/// What an answer says first about a topology.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum Verdict {
    // By the runs at stated loads.
    /// The verdict on one load, and on the `next` one that it does not cover.
    #[non_exhaustive]
    AtLoad { judged: JudgedLoad, next: Option<JudgedLoad> },
    /// The largest simulated load holds. If the answer `awaits_larger` ones, they may hold too.
    #[non_exhaustive]
    Largest { judged: JudgedLoad, throughput_hz: Option<f64>, awaits_larger: bool },
    /// One load `holds`, the next is `undecided`, and a larger one `breaks`.
    #[non_exhaustive]
    BelowUndecided { holds: Load, undecided: JudgedLoad, breaks: Option<Load> },
    /// When a backlog is done, and whether that meets its deadline.
    #[non_exhaustive]
    Backlog { deadline: Option<Deadline>, outcomes: Vec<BacklogOutcome> },
    /// The metric that the scenario asks about, at both ends of its agent counts or its sweep. It is that of a `group` of
    /// the work, and of a sweep's largest `load`. The first `failure` precedes it.
    #[non_exhaustive]
    Values {
        metric: MetricKey,
        group: Option<String>,
        load: Option<Load>,
        ends: Box<[Reading; 2]>,
        failure: Option<(Place, Vec<Violation>)>,
    },

    // By a search, or between two stated loads.
    /// The ceiling or, if it `is_need`, the least that suffices.
    #[non_exhaustive]
    Ceiling { amount: Amount, is_need: bool, throughput_hz: Option<f64>, cause: Cause },
    /// One load `holds`, and another `breaks`.
    #[non_exhaustive]
    Between { holds: Load, throughput_hz: Option<f64>, breaks: Load, cause: Cause },
    /// All requirements hold up to the `end` of the search, or to a load that is projected from a smaller one.
    #[non_exhaustive]
    HoldsUpTo { load: Load, projected_from: Option<f64>, end: SearchEnd },
    /// Even the lightest load is not supported.
    #[non_exhaustive]
    Unsupported { load: Load, cause: Cause },
    /// The fewest agents that were tried are enough.
    #[non_exhaustive]
    Enough { load: Load },
    /// The need lies above `fewer`, and at most at `enough`.
    #[non_exhaustive]
    NeedsBetween { fewer: Load, enough: Load },
    /// The need lies above this load.
    #[non_exhaustive]
    NeedsMoreThan { load: Load, cause: Cause },
    /// No value on this axis meets the requirements. The `cause` is unset if a remark states it.
    #[non_exhaustive]
    NoneMeets { axis: Axis, cause: Option<Cause> },
    /// The value of a key that meets the requirements.
    #[non_exhaustive]
    Setting { setting: Setting },
    /// The work fails at the load that the search reports.
    #[non_exhaustive]
    Fails { load: Load, violations: Vec<Violation> },
    /// A recording has reached no limit, with at most this many calls at once.
    #[non_exhaustive]
    NoLimitSeen { peak_call_count: u32 },
    /// The runs do not decide.
    #[non_exhaustive]
    Undecided { doubt: Option<Doubt> },
    /// The `result` of a search is in doubt.
    #[non_exhaustive]
    Doubted { doubt: Doubt, result: Box<Verdict> },

    // On a cache.
    /// What reuse saves.
    #[non_exhaustive]
    Saves { saved: Box<Saved> },
    /// The `combination` of a sweep that saves most within the `limit` on wrong answers. Unless it `is_supported`, none
    /// meets the requirements, and it has the fewest wrong answers.
    #[non_exhaustive]
    BestSetting { combination: String, saved: Box<Saved>, limit: Option<Limit>, is_supported: bool },
    /// The cost of a topology that reuses nothing.
    #[non_exhaustive]
    Costs { cost: Estimate, is_daily: bool },

    // On the target of a plan.
    /// Whether the `target` is supported. A yes may depend on `open_quotas`.
    #[non_exhaustive]
    OnTarget {
        support: Support,
        target: Load,
        today: f64,
        open_quotas: OpenQuotas,
        reason: TargetReason,
        bottleneck: Option<Box<Bottleneck>>,
    },
}

/// A verdict with the sentences that continue its line.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct VerdictLine {
    /// The combination of a sweep, if the verdict is about only that one.
    pub combination: Option<String>,
    /// The verdict.
    pub verdict: Verdict,
    /// What follows it.
    pub remarks: Vec<Remark>,
}

impl VerdictLine {
    /// Chooses the verdict.
    pub fn of(observed: &Observed<'_>) -> VerdictLine {
        match observed.saving.as_ref().filter(|_| observed.asks_for_saving()) {
            Some(saving) => VerdictLine::new(Verdict::Saves { saved: Box::new(saving.saved) })
                .with(saving.objection())
                .with(remark::of_loss(observed)),
            None => VerdictLine::on_load(observed),
        }
    }

    /// The verdict on the load, even if the question is what a cache saves.
    pub(super) fn on_load(observed: &Observed<'_>) -> VerdictLine {
        let line = match &observed.question {
            Question::Counts(counts) => of_counts::line(observed, counts),
            Question::Ceiling { limits_all_resources } => observed
                .search
                .as_ref()
                .map(|search| of_search::line(observed, search, *limits_all_resources)),
            Question::Target(target) => {
                observed.found().map(|found| of_target::line(observed, target, found))
            }
        };
        let line = line.unwrap_or_else(|| VerdictLine::new(Verdict::Undecided { doubt: None }));
        line.with_remedy().with(remark::of_loss(observed))
    }

    /// The verdict on the only agent count of a grid, whatever else the scenario asks.
    pub(super) fn of_only_count(observed: &Observed<'_>) -> Option<VerdictLine> {
        of_counts::of_only_count(observed, observed.counts()?)
            .map(|line| line.with_remedy().with(remark::of_loss(observed)))
    }

    /// How many agents a grid supports or needs. It `awaits_larger` counts while they are still being simulated.
    pub(super) fn of_supported(observed: &Observed<'_>, awaits_larger: bool) -> Option<VerdictLine> {
        let counts = observed.counts()?;
        let line = match end_of_backlog(observed.scenario()).filter(|_| awaits_larger) {
            Some(end) => VerdictLine::new(backlog::so_far(counts, end)?),
            None => of_counts::supported(observed, &counts.sizes, awaits_larger)?,
        };
        Some(VerdictLine {
            combination: observed.combination.clone(),
            ..line.with_remedy().with(remark::of_loss(observed))
        })
    }

    pub(super) fn new(verdict: Verdict) -> VerdictLine {
        VerdictLine { combination: None, verdict, remarks: Vec::new() }
    }

    fn with(mut self, remarks: impl IntoIterator<Item = Remark>) -> VerdictLine {
        self.remarks.extend(remarks);
        self
    }

    /// Adds the ways to end posts, if the line says that they do not die out.
    pub(super) fn with_remedy(self) -> VerdictLine {
        let is_endless = self.states(|one| matches!(one, Violation::Runaway(_)));
        self.with(is_endless.then_some(Remark::EndPosts))
    }

    /// Whether the line states such a violation, so that no note has to.
    pub(super) fn states(&self, is_sought: impl Fn(&Violation) -> bool) -> bool {
        let of_verdict = match &self.verdict {
            Verdict::Fails { violations, .. } | Verdict::Values { failure: Some((_, violations)), .. } => {
                violations
            }
            Verdict::Between { cause: Cause::Judgement { judgement }, .. }
            | Verdict::OnTarget { reason: TargetReason::Runs { judgement, .. }, .. } => {
                &judgement.violations[..]
            }
            _ => &[],
        };
        let of_loads = self.judged_loads().into_iter().map(|one| &one.judgement.violations[..]);
        of_loads.chain([of_verdict]).flat_map(Violation::root_causes).any(is_sought)
    }

    /// Whether the line says that the work fails at this load.
    pub(super) fn says_fails(&self, load: &Load) -> bool {
        let is_own = |judged: &&JudgedLoad| judged.outcome == LoadOutcome::Fails && judged.load == *load;
        matches!(&self.verdict, Verdict::Values { failure: Some((place, _)), .. } if place.load.as_ref() == Some(load))
            || self.judged_loads().iter().any(is_own)
    }

    /// The loads on which the line gives a verdict with its reason.
    fn judged_loads(&self) -> Vec<&JudgedLoad> {
        let mut all = match &self.verdict {
            Verdict::AtLoad { judged, next } => [judged].into_iter().chain(next).collect(),
            Verdict::BelowUndecided { undecided, .. } => vec![undecided],
            Verdict::Backlog { outcomes, .. } => outcomes.iter().map(|one| &one.judged).collect(),
            _ => Vec::new(),
        };
        for remark in &self.remarks {
            if let Remark::OtherSide { judged, .. } = remark {
                all.push(judged);
            }
        }
        all
    }
}
