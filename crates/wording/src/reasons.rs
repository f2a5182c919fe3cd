//! Chooses the reason for a verdict, and words it.

use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_experiment::analysis::utilization::{CONGESTED_RATIO, SATURATED_RATIO};
use ceiling_experiment::run::QueueLoad;
use ceiling_search::judge::{Bottleneck, Doubt, Judgement, LimitCheck, Standing, Support, Violation};

use crate::phrases::{broken, doubt, limit_label, measured, period, utilization, violations};
use crate::terms::Terms;

/// What a verdict gives as its reason.
#[derive(Clone, Copy, Debug)]
pub enum Ground<'a> {
    /// The runs cannot decide.
    Doubt(Doubt),
    /// The work fails.
    Violations(&'a [Violation]),
    /// A requirement is violated.
    Broken(&'a LimitCheck),
    /// A value is within the margin of error of its requirement.
    Borderline(&'a LimitCheck),
    /// All requirements hold.
    Values,
}

impl<'a> Ground<'a> {
    /// The first of those that applies.
    pub fn of(judgement: &'a Judgement) -> Ground<'a> {
        if let Some(cause) = judgement.doubt.filter(|doubt| doubt.outweighs_violation()) {
            return Ground::Doubt(cause);
        }
        if !judgement.violations.is_empty() {
            return Ground::Violations(&judgement.violations);
        }
        let borderline = judgement.first(Standing::Borderline);
        let doubted = judgement.doubt.filter(|doubt| borderline.is_none() || !doubt.is_of_scenario());
        let broken = judgement.first(Standing::Broken).map(Ground::Broken);
        broken.or(doubted.map(Ground::Doubt)).or(borderline.map(Ground::Borderline)).unwrap_or(Ground::Values)
    }
}

/// The reason for a verdict, as a clause.
pub fn reason(judgement: &Judgement, terms: &Terms) -> String {
    let bottleneck = judgement.bottleneck.as_ref().map(|one| &one.queue.resource);
    let peak =
        judgement.most_utilized.as_ref().map(|load| utilization(load, load.resource.utilization, terms));
    let named = judgement.bottleneck.as_ref().map(|one| with_utilization(one, terms));
    match Ground::of(judgement) {
        Ground::Doubt(Doubt::NearSaturation) => {
            // The saturated queue may be that of the agents which wait for this resource.
            let estimate = judgement.most_utilized.as_ref().and_then(QueueLoad::estimate);
            let is_behind =
                estimate.is_some_and(|one| one.mean + one.half_width.unwrap_or(0.0) < SATURATED_RATIO);
            let label = if is_behind { "bottleneck: " } else { "" };
            format!("{} ({label}{})", doubt(Doubt::NearSaturation), peak.unwrap_or_default())
        }
        Ground::Doubt(cause) => doubt(cause),
        Ground::Violations(all) => {
            let is_caused = match all[0] {
                // Short runs show an overload by its arrivals, before the bottleneck has filled.
                Violation::NoSteadyState => {
                    bottleneck.is_some_and(|load| load.utilization >= CONGESTED_RATIO)
                }
                Violation::Failed(..) => bottleneck.is_some_and(is_full_pool),
                _ => false,
            };
            let cause = named.filter(|_| is_caused).map(|named| format!(" ({named})"));
            violations(all, terms) + &cause.unwrap_or_default()
        }
        Ground::Broken(check) => {
            let cause = check.behind().map(|one| format!(" (bottleneck: {})", with_utilization(one, terms)));
            let tied = check.bottleneck.as_ref().filter(|one| !one.ties.is_empty());
            let cause = cause.or(tied.map(|one| format!(" (bottleneck: {})", terms.bottleneck(one))));
            // The sum of an answer is about utilization, so a second violation must not stay hidden.
            let is_overfull = |other: &&LimitCheck| {
                other.standing == Standing::Broken
                    && other.limit.is_of_utilization()
                    && !check.limit.is_of_utilization()
            };
            let second = judgement
                .checks
                .iter()
                .find(is_overfull)
                .map(|other| format!(", and {}", broken(other, terms)));
            broken(check, terms) + &second.or(cause).unwrap_or_default()
        }
        Ground::Borderline(check) => {
            let limit = limit_label(&check.limit.text);
            format!("{} is within the margin of error of the requirement \"{limit}\"", measured(check, terms))
        }
        Ground::Values => {
            // The table of the kinds with streams has their own values.
            let is_in_table = |check: &LimitCheck| {
                terms.has_streams && check.limit.of.as_ref().is_some_and(|group| !group.is_period)
            };
            let is_used = |check: &&LimitCheck| {
                (check.queue.is_some() || !check.limit.is_of_utilization()) && !is_in_table(check)
            };
            let values: Vec<String> =
                judgement.checks.iter().filter(is_used).map(|check| measured(check, terms)).collect();
            match values.is_empty() {
                true if judgement.checks.is_empty() && peak.is_none() => {
                    "no requirement is violated".to_owned()
                }
                true => peak.unwrap_or_else(|| "no shared resource is in use".to_owned()),
                false => values.join(", "),
            }
        }
    }
}

/// Such as `hub CPU and database CPU at 95.0 % utilization`.
fn with_utilization(bottleneck: &Bottleneck, terms: &Terms) -> String {
    let queue = &bottleneck.queue;
    let ties: String = bottleneck.ties.iter().map(|one| format!("{} and ", terms.resource(one))).collect();
    ties + &utilization(queue, queue.resource.utilization, terms)
}

fn is_full_pool(load: &ResourceLoad) -> bool {
    load.kind == ResourceKind::Held && load.utilization >= CONGESTED_RATIO
}

/// What decides a requirement at a load, besides its value. `is_of_ceiling` says that the requirement is on the ceiling.
pub fn cause_of_ruling(load: &Judgement, is_of_ceiling: bool) -> String {
    match (load.support(), load.violations.first()) {
        (Support::Unsupported, Some(first)) if !first.is_overload() => {
            format!("the work fails: {}", reason(load, &Terms::default()))
        }
        (Support::Supported, _) if is_of_ceiling => String::new(),
        (support, first)
            if is_of_ceiling || first.is_some() || (support == Support::Unknown && load.doubt.is_some()) =>
        {
            reason(load, &Terms::default())
        }
        _ => load
            .checks
            .first()
            .map(|check| period(check.period.as_ref()).trim().to_owned())
            .unwrap_or_default(),
    }
}
