//! Words the changes with which a plan reaches its target.

use ceiling_answer::answer::Place;
use ceiling_answer::basis::changes::{Action, Change, Consequence};
use ceiling_answer::plan::{CapacityPlan, Performance};
use ceiling_numbers::rough_percent;
use ceiling_search::judge::Raise;
use serde::Serialize;

use crate::flags::flags;
use crate::outlook::load_at;
use crate::phrases::integer;
use crate::reasons::reason;
use crate::terms::Terms;
use crate::{answer, caveats, notation};

/// A [`Change`] in JSON.
#[derive(Clone, Debug, Serialize)]
pub struct ChangeRecord {
    what: String,
    settings: Vec<String>,
    topology: Option<String>,
    reaches_target: &'static str,
    remark: Option<String>,
    /// The performance at the target, if the change reaches it.
    at_target: Option<Performance>,
}

impl ChangeRecord {
    /// The record of one of the changes of `plan`.
    pub fn of(change: &Change, plan: &CapacityPlan, terms: &Terms) -> Self {
        ChangeRecord {
            what: what(change),
            settings: change.settings(),
            topology: change.topology().map(str::to_owned),
            reaches_target: answer::name(change.reaches_target),
            remark: remark(change, terms),
            at_target: change.at_target.as_ref().map(|done| plan.performance_of(done)),
        }
    }
}

/// What to do, as a clause.
pub fn what(change: &Change) -> String {
    match &change.action {
        Action::Cure => format!("add `{}`", flags(&change.flags.settings, change.flags.agent_count)),
        Action::Raise(raises) => format!("raise {}", raised(raises, change)),
        Action::Buy(sizes) => {
            let (higher, lower): (Vec<Raise>, Vec<Raise>) =
                sizes.iter().cloned().partition(|one| one.to > one.from);
            let parts = [("raise", higher), ("lower", lower)].into_iter().filter(|(_, own)| !own.is_empty());
            parts.map(|(verb, own)| format!("{verb} {}", raised(&own, change))).collect::<Vec<_>>().join("; ")
        }
        Action::AmpleLimits => "higher limits do not reach the target".to_owned(),
        Action::InProcess => "run each subagent in its parent's process (`in_process = true`)".to_owned(),
        Action::CacheLifetime { minutes } => {
            format!("keep cached prompts for {minutes} min, at the same prices")
        }
        Action::Lease => format!("use a longer lease (`{}`)", change.flags.settings.join("`, `")),
        Action::PrefixAffinity => "route each call to a replica that has its prefix".to_owned(),
        Action::Fallback { from, to, is_latency_assumed } => {
            let caveat = if *is_latency_assumed { ", whose latency is assumed" } else { "" };
            format!("fall back from {from} to {to}{caveat}")
        }
        Action::LateBinding => "give work to any idle agent".to_owned(),
        Action::Topology { name, has_unlimited_cores, has_unlimited_database } => {
            let unlimited = match (has_unlimited_cores, has_unlimited_database) {
                (true, true) => ", which has a core for each agent and an unlimited database",
                (true, false) => ", which has a core for each agent",
                (false, true) => ", which has an unlimited database",
                (false, false) => "",
            };
            format!("use the topology {name}{unlimited}")
        }
        Action::SharedCache => "share outcomes through a cache".to_owned(),
    }
}

/// The sentences on what else follows from a change, if anything does.
pub fn remark(change: &Change, terms: &Terms) -> Option<String> {
    let sentences = change.consequences.iter().map(|one| consequence(one, terms));
    sentences.reduce(|all, next| format!("{all} {next}"))
}

fn consequence(consequence: &Consequence, terms: &Terms) -> String {
    match consequence {
        Consequence::StillFails(judgement) if judgement.holds_in_simulation() => {
            "With them, the target is too near the peak of the throughput.".to_owned()
        }
        Consequence::StillFails(judgement) => format!("With them, {}.", reason(judgement, terms)),
        Consequence::NoDeadlockSeen(caveat) => caveats::sentence(caveat, &Place::default(), terms),
        Consequence::Slower(ratio) => {
            format!(
                "But it is slower, and completes {} less work than the unchanged system.",
                rough_percent(*ratio)
            )
        }
        Consequence::NextLimit(next) => {
            format!("The next limit, {}, comes at {}.", terms.resource(&next.resource), load_at(next, terms))
        }
    }
}

fn raised(raises: &[Raise], change: &Change) -> String {
    let one = |Raise { key, from, to }: &Raise| {
        let is_timetable =
            change.flags.settings.iter().any(|setting| setting.starts_with(&format!("{key}={{")));
        let rest = if is_timetable { " at its highest (and its other counts in proportion)" } else { "" };
        format!("`{key}` from {} to {}{rest}", size(*from), size(*to))
    };
    let mut all: Vec<String> = raises.iter().map(one).collect();
    if let [_, .., last] = &mut all[..] {
        last.insert_str(0, "and ");
    }
    all.join(", ")
}

fn size(value: f64) -> String {
    if value.fract() == 0.0 { integer(value) } else { notation::exact(value) }
}
