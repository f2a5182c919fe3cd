//! What sets a ceiling: its bottleneck, or the requirement that is violated first.

use ceiling_experiment::run::{QueueLoad, covers, queue_loads};
use ceiling_scenario::Limit;
use ceiling_search::judge::{Bottleneck, DeadlockedRuns, Judgement, Violation};
use ceiling_search::search::{Criterion, FoundCeiling};

use crate::answer::Load;
use crate::answer::observed::Search;

/// A utilization of this fraction of its limit may have reached it.
const REACHED_RATIO_MIN: f64 = 0.98;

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
    /// The cause of the result that a `search` has `found`, or its continuation toward too many agents.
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
        // Agents that wait for the bottleneck can reach a limit before it does.
        let is_reached = |limit: &Limit| {
            limit.limited.is_utilization()
                && !bottleneck.as_ref().is_some_and(|one| stays_below(found, one, limit))
        };
        let reached = match &found.broke_first {
            Some(Criterion::Limit(limit)) if found.is_set_by_peak() => {
                Reached::Collapse(limit.level.min(1.0))
            }
            Some(Criterion::Limit(limit)) if is_reached(limit) => match found.estimate {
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

/// Whether the `bottleneck` is clearly below the level of `limit` even at the load that has failed.
fn stays_below(found: &FoundCeiling, bottleneck: &Bottleneck, limit: &Limit) -> bool {
    let failing = found.evaluations.iter().rfind(|one| Some(one.value) == found.breaks_at);
    let mut queues = failing.map(|one| queue_loads(&one.runs)).unwrap_or_default();
    queues.retain(|queue| limit.figure().is_some_and(|metric| covers(metric, &queue.resource)));
    let (named, others): (Vec<QueueLoad>, Vec<QueueLoad>) =
        queues.into_iter().partition(|queue| bottleneck.names(&queue.resource.id));
    let is_near = |queue: &QueueLoad| queue.resource.utilization >= REACHED_RATIO_MIN * limit.level;
    !named.iter().any(is_near) && others.iter().any(is_near)
}
