//! What sets a ceiling: its bottleneck, or the requirement that is violated first.

use ceiling_scenario::Limit;
use ceiling_search::judge::{Bottleneck, DeadlockedRuns, Judgement, Violation};
use ceiling_search::search::{Criterion, FoundCeiling};

use crate::answer::Load;
use crate::answer::observed::Search;

/// Why a higher load is not supported.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum Cause {
    /// A resource is the bottleneck. It is unset if no run shows it.
    #[non_exhaustive]
    Bottleneck { bottleneck: Option<Box<Bottleneck>>, reached: Reached },
    /// Another requirement than one on utilization is violated first. It has a `bottleneck` if a resource explains that.
    #[non_exhaustive]
    Requirement { limit: Option<Limit>, bottleneck: Option<Box<Bottleneck>> },
    /// Runs deadlock at this load.
    #[non_exhaustive]
    Deadlock { load: Load, runs: DeadlockedRuns },
    /// This load has a violation.
    #[non_exhaustive]
    Violation { load: Load, violation: Box<Violation> },
    /// The runs at the next stated load have the reason.
    #[non_exhaustive]
    Judgement { judgement: Box<Judgement> },
}

/// How far a bottleneck is used.
#[derive(Clone, Debug)]
pub enum Reached {
    /// It has this utilization at the ceiling.
    Level(f64),
    /// It exceeds this utilization at the next load.
    AboveLevel(f64),
    /// It exceeds this utilization with fewer agents.
    AboveLevelWithFewer(f64),
    /// The ceiling is this fraction of the load beyond which it collapses.
    Collapse(f64),
    /// Its queue grows.
    Overload,
    /// It has these utilizations at the loads on both sides of the ceiling, at which it has the last.
    Around([(Load, f64); 2], f64),
    /// It has this utilization at the next load.
    Measured(Load, f64),
}

impl Cause {
    /// The cause of the result that a `search` has `found`.
    pub(super) fn of_search(found: &FoundCeiling, search: &Search<'_>) -> Cause {
        if let Some((runs, value)) = found.deadlocked().zip(found.breaks_at) {
            return Cause::Deadlock { load: search.load(value), runs };
        }
        if let (Some(Criterion::Violation(violation)), Some(value)) = (&found.broke_first, found.breaks_at)
            && !violation.is_overload()
        {
            return Cause::Violation { load: search.load(value), violation: violation.clone() };
        }
        let bottleneck = found.named_bottleneck().map(Box::new);
        let reached = match &found.broke_first {
            Some(Criterion::Limit(limit)) if found.is_set_by_peak() => {
                Reached::Collapse(limit.level.min(1.0))
            }
            Some(Criterion::Limit(limit)) if limit.limited.is_utilization() => match found.estimate {
                Some(_) if found.is_need => Reached::AboveLevelWithFewer(limit.level),
                Some(estimate) if estimate.half_width.is_some() => Reached::Level(limit.level),
                _ => Reached::AboveLevel(limit.level),
            },
            Some(Criterion::Violation(_)) => Reached::Overload,
            Some(Criterion::Limit(limit)) => {
                return Cause::Requirement { limit: Some(limit.clone()), bottleneck };
            }
            None => return Cause::Requirement { limit: None, bottleneck },
        };
        Cause::Bottleneck { bottleneck, reached }
    }
}
