//! The sentences of an answer that describe a deadlock and its remedy.

use ceiling_study::judge::Violation;
use ceiling_study::search::{FoundCeiling, Remedy, Slots};
use ceiling_wording::phrases::{deadlock, integer};
use ceiling_wording::terms::Terms;

use super::{CeilingStudy, bottleneck};

/// States where the scenario deadlocks as written, and how many slots are enough. Each sentence starts with a space.
pub(super) fn remedy(study: &CeilingStudy<'_>, found: &FoundCeiling) -> String {
    let is_answered = |remedy: &&Remedy| {
        found.is_need
            && found.holds_at.is_some()
            && found.violation().is_none()
            && remedy.enough_agents().is_some()
    };
    let terms = &study.terms();
    let mut text = String::new();
    if let Some(remedy) = found.remedy().filter(|remedy| !is_answered(remedy)) {
        let is_stated = matches!(found.violation(), Some(Violation::Deadlock(_)))
            && found.check().is_some_and(|check| check.value == f64::from(remedy.agent_count));
        if !is_stated {
            text += &format!(" With {}, {}.", terms.count(remedy.agent_count), deadlock(&remedy.deadlocked));
        }
        text += &enough(remedy, terms);
    }
    let is_near = found.deadlocked().is_some() && found.holds_at.is_some();
    let has_remedy = found.remedy().is_some_and(|remedy| !remedy.enough.is_empty());
    if (is_near || has_remedy) && !study.loaded.scenario.lasts_until_done() {
        text += " If the timing is random, a deadlock is then only rarer. To rule it out, limit the parents with \
                 `admission.max_in_progress`, and leave slots for their subagents.";
    }
    text
}

fn enough(remedy: &Remedy, terms: &Terms) -> String {
    if let Some(found) = &remedy.in_process {
        let bottleneck = bottleneck(found).map(|name| format!(" (bottleneck: {name})")).unwrap_or_default();
        let count = found.whole().map(|whole| whole as f64).or(found.holds_at).unwrap_or_default();
        let verb = match found.is_need {
            true => "needs",
            false if found.breaks_at.is_none() => "supports at least",
            false => "supports",
        };
        return format!(
            " With `in_process = true` in every `spawn`, the system {verb} {}{bottleneck}.",
            terms.count(count)
        );
    }
    if remedy.enough.is_empty() {
        return " The search found no number of agents or units with which the work succeeds. Limit the parents with \
                `admission.max_in_progress`, or give the subagents their own role or resource."
            .to_owned();
    }
    let amount = |slots: &Slots| match &slots.resource {
        Some(name) => format!("{} units of `{name}`", integer(slots.count)),
        None => terms.count(slots.count),
    };
    let setting = |slots: &Slots| match &slots.resource {
        Some(name) => format!("`resource.{name}.units = {}`", slots.count),
        None => format!("`agents = [{}]`", slots.count),
    };
    let list =
        |item: &dyn Fn(&Slots) -> String| remedy.enough.iter().map(item).collect::<Vec<_>>().join(" and ");
    format!(
        " To avoid the deadlock, {} are enough (confirmed by {} runs): set {}.",
        list(&amount),
        remedy.run_count,
        list(&setting)
    )
}
