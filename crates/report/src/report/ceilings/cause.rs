//! Names what sets a ceiling: its bottleneck, or the requirement that is violated first.

use ceiling_study::run::{QueueLoad, queue_loads};
use ceiling_study::search::{Criterion, FoundCeiling};
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::{self, deadlock, limit_label, violations};
use ceiling_wording::terms::Terms;

use super::exact;
use crate::report::run_answer::DEFAULT_UTILIZATION_LIMIT;

/// The unit of the loads in a cause.
#[derive(Clone, Copy)]
pub(super) enum Unit<'a> {
    Agents,
    /// Users, who are whole numbers.
    Users,
    /// That of a key after a space, or none.
    Other(&'a str),
}

impl<'a> Unit<'a> {
    /// The unit of an agent count in these terms.
    pub(super) fn of_count(terms: &Terms) -> Self {
        if terms.has_users { Unit::Users } else { Unit::Agents }
    }

    /// Its text, which follows a number.
    pub(super) fn text(self) -> &'a str {
        match self {
            Unit::Agents => " agents",
            Unit::Users => " users",
            Unit::Other(unit) => unit,
        }
    }
}

/// The most utilized resource at the ceiling, such as `hub CPU`, with its worst period.
pub(in crate::report) fn bottleneck(found: &FoundCeiling) -> Option<String> {
    let resource = found.bottleneck.clone()?;
    let queues = found.nearest_evaluation().map_or_else(Vec::new, |nearest| queue_loads(&nearest.runs));
    let Some(mut load) = QueueLoad::fullest(&queues).cloned() else { return Some(resource.name()) };
    // A steady stand-in has no periods, but the runs that confirm its result do.
    let confirmed = found.check().and_then(|check| check.judgement.bottleneck.as_ref());
    if let Some(confirmed) = confirmed.filter(|one| one.resource.id == load.resource.id) {
        load.period = confirmed.period.clone().or(load.period);
    }
    load.resource = resource;
    Some(phrases::bottleneck(&load))
}

/// A sentence that names the bottleneck, or else the first limit to be violated.
pub(super) fn cause(found: &FoundCeiling, unit: Unit<'_>, terms: &Terms) -> String {
    cause_with(found, unit, terms, found.basis().and_then(|basis| basis.range.as_ref()?.ceilings()).is_some())
}

/// Like [`cause`]. If the ceiling `is_ranged`, the default level of utilization is omitted.
pub(super) fn cause_with(found: &FoundCeiling, unit: Unit<'_>, terms: &Terms, is_ranged: bool) -> String {
    if let Some((deadlocked, value)) = found.deadlocked().zip(found.breaks_at) {
        let value = match unit {
            Unit::Agents | Unit::Users => terms.count(value),
            Unit::Other(unit) => exact(value) + unit,
        };
        return format!("At {value}, {}.", deadlock(&deadlocked));
    }
    if let Some((beyond, value)) = found.check().and_then(|check| check.beyond.clone()).zip(found.breaks_at) {
        return format!("At {}, {}.", terms.count(value), violations(&[beyond], terms));
    }
    let name = bottleneck(found);
    let bottleneck = name.as_deref().unwrap_or("unknown");
    match &found.broke_first {
        Some(Criterion::Limit(limit)) if found.is_set_by_peak() => {
            let level = Notation::Percent.level(limit.level.min(1.0));
            format!("Bottleneck: {bottleneck}, at {level} of the load beyond which it collapses.")
        }
        Some(Criterion::Limit(limit)) if limit.limited.is_busy_share() => {
            let is_crossing = found.estimate.is_some_and(|estimate| estimate.half_width.is_some());
            let (above, condition) = match (is_crossing, found.is_need && found.estimate.is_some()) {
                (_, true) => ("above ", " with fewer agents"),
                (true, false) => ("", ""),
                (false, false) => ("above ", ""),
            };
            if is_crossing && is_ranged && limit.level == DEFAULT_UTILIZATION_LIMIT {
                return format!("Bottleneck: {bottleneck}.");
            }
            let level = Notation::Percent.level(limit.level);
            format!("Bottleneck: {bottleneck} ({above}{level} utilization{condition}).")
        }
        Some(Criterion::Limit(limit)) => {
            let peak = name.map(|name| format!(" Most utilized resource: {name}."));
            format!("Limited by \"{}\".{}", limit_label(&limit.text), peak.unwrap_or_default())
        }
        Some(Criterion::Stability) => format!("Bottleneck: {bottleneck} (overloaded)."),
        None => format!("Most utilized resource: {bottleneck}."),
    }
}
