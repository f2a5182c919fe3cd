//! Words whether a system recovers from a stall, as sentences and as JSON.

use ceiling_compare::RecoveryRecord;
use ceiling_model::LoopKind;
use ceiling_model::swarm::FaultTarget;
use ceiling_numbers::{RateUnit, counted, percent, rounded};
use ceiling_search::judge::{
    Collapse, CollapseCause, Cure, LoadUnit, Obstacle, Recovery, RecoveryOutcome, SilenceAssumption, Stall,
};

use crate::phrases::{agents, duration, integer};
use crate::terms::Terms;

/// Fewer failures after a stall are not stated.
const FAILED_RATIO_MIN: f64 = 0.01;

/// Words a test of recovery for JSON.
pub fn record(recovery: &Recovery) -> RecoveryRecord {
    let collapse = recovery.collapse();
    let cure = collapse.and_then(|collapse| collapse.cure.as_ref());
    let unit = match recovery.unit {
        LoadUnit::Agents => "agents",
        LoadUnit::Users => "users",
        LoadUnit::Rate(_) => "requests/s",
    };
    RecoveryRecord {
        verdict: crate::answer::name(recovery.support()).to_owned(),
        load: recovery.load,
        unit: unit.to_owned(),
        stalled: target(&recovery.stall.target, &Terms::default()),
        stall_s: recovery.stall.duration.as_s(),
        normal_after_s: recovery.after_stall.map(|after| after.normal_after_s),
        failed_ratio: recovery.after_stall.map(|after| after.failed_ratio),
        ceiling: collapse.and_then(|collapse| collapse.ceiling(recovery.unit)),
        recovers_at: recovery.recovers_at(),
        fails_at: collapse.map(|collapse| collapse.fails_at),
        causes: collapse.into_iter().flat_map(causes).map(|(name, _)| name.to_owned()).collect(),
        cure: cure.map(|cure| cure.settings.clone()).unwrap_or_default(),
        cured_load: cure.map(|cure| cure.load),
        falls_with_longer_stall: collapse.is_some_and(|collapse| collapse.falls_with_longer_stall),
        text: sentences(recovery, &Terms::of_requests()),
    }
}

/// The result of the test, with the cause and the cure of a collapse.
pub fn sentences(recovery: &Recovery, terms: &Terms) -> String {
    [result(recovery, terms)].into_iter().chain(after_collapse(recovery, terms)).collect::<Vec<_>>().join(" ")
}

/// The sentence on the result of the test, with the cause of a collapse.
pub(crate) fn result(recovery: &Recovery, terms: &Terms) -> String {
    let clauses: Vec<&str> =
        recovery.collapse().into_iter().flat_map(causes).map(|(_, clause)| clause).collect();
    let cause = if clauses.is_empty() {
        String::new()
    } else {
        format!(", because {}", terms.label(&clauses.join(", and ")))
    };
    let assumption = match recovery.assumption {
        Some(SilenceAssumption::NoDrops) => {
            ", assuming that no agent is dropped and reconnects (no `takeover`)."
        }
        Some(SilenceAssumption::FreeReconnects) => {
            ", assuming that reconnecting is free (no `connect`, a key of hubs)."
        }
        Some(SilenceAssumption::CostlyAttempts) => ". This assumes that abandoned attempts cost `connect`.",
        None => ".",
    };
    let time = recovery.after_stall.map(|after| match rounded(after.normal_after_s, 2) {
        ..1.0 => ", as soon as the stall ends".to_owned(),
        time_s => format!(", about {} after the stall ends", duration(time_s)),
    });
    let failures = recovery
        .after_stall
        .filter(|after| after.failed_ratio >= FAILED_RATIO_MIN)
        .map(|after| format!(" Until then, {} of the {}s fail.", percent(after.failed_ratio), terms.work()));
    let [time, failures] = [time, failures].map(Option::unwrap_or_default);
    format!("{}{time}{cause}{assumption}{failures}", finding(recovery, terms))
}

/// The sentences that follow the result if the system collapses.
pub(crate) fn after_collapse(recovery: &Recovery, terms: &Terms) -> Vec<String> {
    let Some(collapse) = recovery.collapse() else { return Vec::new() };
    let longer = collapse.falls_with_longer_stall.then(|| "Longer stalls lower that.".to_owned());
    let assumed = collapse
        .assumes_dropped_calls
        .then(|| "This assumes `accounting.serves_abandoned_calls = false`.".to_owned());
    let cure = collapse.cure.as_ref().map(|cure| {
        format!("With `{}`, it recovers at {}.", change(cure), load(recovery.unit, cure.load, terms))
    });
    [longer, assumed, cure].into_iter().flatten().collect()
}

pub(crate) fn cure_options(settings: &[String]) -> String {
    let options: Vec<String> = settings.iter().map(|one| format!("--set '{one}'")).collect();
    format!("Try that cure with `{}`.", options.join(" "))
}

/// The result of the test, as a sentence without its period.
pub fn finding(recovery: &Recovery, terms: &Terms) -> String {
    let (stall, at) = (stall(&recovery.stall, terms), |value| load(recovery.unit, value, terms));
    let workers = match recovery.unit {
        LoadUnit::Rate(agent_count) if agent_count > 1 => format!(" with {}", agents(agent_count)),
        _ => String::new(),
    };
    match &recovery.outcome {
        RecoveryOutcome::Recovers => format!("Recovers from {stall} at {}{workers}", at(recovery.load)),
        RecoveryOutcome::DependsOnServer { recovers_if_dropped } => format!(
            "Recovery from {stall} at {}{workers} is unknown: it succeeds only if the server {} the calls whose caller has left. \
             State `model.accounting.serves_abandoned_calls`",
            at(recovery.load),
            if *recovers_if_dropped { "drops" } else { "serves" }
        ),
        RecoveryOutcome::TooLong => format!(
            "A test of {stall} would take too long. Set `recovery.stall` to insist on a test. If it is set, shorten it, or raise `ceiling.events_max`"
        ),
        RecoveryOutcome::Impossible(obstacle) => {
            let reason = match obstacle {
                Obstacle::NoLastingLoad => "that needs work that keeps arriving and completing",
                Obstacle::Scheduled => {
                    "the streams or timetables change over time, so state a `[[fault]]` at the time that matters"
                }
                Obstacle::NoTarget => "this topology has no such part",
                Obstacle::Preemption => "faults cannot be combined with `preempts`",
            };
            format!("Recovery from {stall} cannot be tested: {reason}")
        }
        RecoveryOutcome::Collapses(collapse) => match (collapse.ceiling(recovery.unit), collapse.recovers_at)
        {
            (Some(ceiling), _) => {
                // Two digits must not round up to a load that fails.
                let shown = Some(rounded(ceiling, 2)).filter(|shown| *shown < collapse.fails_at);
                format!("Recovers from {stall} only up to about {}{workers}", at(shown.unwrap_or(ceiling)))
            }
            (None, Some(low)) => {
                format!("Recovers from {stall} at {}{workers}, but not at {}", at(low), at(collapse.fails_at))
            }
            (None, None) => format!("Does not recover from {stall} at {}{workers}", at(collapse.fails_at)),
        },
    }
}

/// The [`finding`] as a clause.
pub fn clause(recovery: &Recovery) -> String {
    let mut text = finding(recovery, &Terms::of_requests());
    text[..1].make_ascii_lowercase();
    text
}

/// A load with its unit.
pub fn load(unit: LoadUnit, value: f64, terms: &Terms) -> String {
    match unit {
        LoadUnit::Agents => agents(value),
        LoadUnit::Users => counted(value, "user"),
        LoadUnit::Rate(_) => {
            let unit = RateUnit::fitting(value);
            format!(
                "{} {}s{}",
                integer(rounded(value * unit.seconds(), 3)),
                terms.work(),
                unit.suffix().trim_start()
            )
        }
    }
}

/// The first setting of a cure, without the index of its table.
pub fn change(cure: &Cure) -> String {
    let (path, value) = cure.settings[0].split_once('=').unwrap_or_default();
    match path.split_once('[').zip(path.split_once("].")) {
        Some((("topology", _), (_, key))) => format!("{key} = {value}"),
        Some(((table, _), (_, key))) => format!("{table}.{key} = {value}"),
        None => format!("{path} = {value}"),
    }
}

/// Such as `a 5 min stall of the model`.
fn stall(stall: &Stall, terms: &Terms) -> String {
    let (unit_s, symbol) = match stall.duration.as_s() {
        ..120.0 => (1.0, "s"),
        ..7_200.0 => (60.0, "min"),
        _ => (3_600.0, "h"),
    };
    let amount = rounded(stall.duration.as_s() / unit_s, 3);
    let starts_with_vowel = amount.to_string().starts_with('8') || [11.0, 18.0].contains(&amount.floor());
    format!(
        "{} {amount} {symbol} stall of {}",
        if starts_with_vowel { "an" } else { "a" },
        target(&stall.target, terms)
    )
}

fn target(target: &FaultTarget, terms: &Terms) -> String {
    match target {
        FaultTarget::Provider => format!("the {}", terms.server()),
        FaultTarget::Agents(_) => "the agents".to_owned(),
        FaultTarget::Coordinator(Some(name)) if name.contains(' ') => name.clone(),
        FaultTarget::Coordinator(Some(name)) => format!("the {name}"),
        FaultTarget::Coordinator(None) => "the coordinator".to_owned(),
        FaultTarget::Store => "the store".to_owned(),
        FaultTarget::Gate(_) => "the human gate".to_owned(),
        FaultTarget::Agent(number) => format!("agent {number}"),
        FaultTarget::Wire => "the network".to_owned(),
    }
}

/// The name of each cause in JSON, and its clause.
fn causes(collapse: &Collapse) -> Vec<(&'static str, &'static str)> {
    let of_loop = |kind: &LoopKind| match kind {
        LoopKind::Retries => ("retries", "calls that time out are retried"),
        LoopKind::Timeouts => ("timeouts", "the model works on calls that time out"),
        LoopKind::CountedRejections => ("counted_rejections", "rejected attempts use up the quota"),
        LoopKind::Hedges => ("hedges", "slow work starts the hedges of its quorums"),
        LoopKind::AbandonedTasks => {
            ("abandoned_tasks", "tasks that fail at a limit waste their earlier work")
        }
        LoopKind::Leases => ("leases", "jobs run again when their leases expire"),
        LoopKind::Claims => ("claims", "several agents claim the same job"),
        LoopKind::Conflicts => ("conflicts", "writes that conflict are repeated"),
        LoopKind::Polling => ("polling", "every waiting step polls"),
        LoopKind::HubScan => ("hub_scan", "the hub scans all waiting tasks"),
        LoopKind::Slowdown => ("slowdown", "concurrent calls slow each other"),
        LoopKind::PromptCache => ("prompt_cache", "cached prompts expire while calls wait"),
        LoopKind::KvCache => ("kv_cache", "contexts evict each other from the KV cache"),
        LoopKind::OutcomeExpiry => ("outcome_expiry", "stored outcomes expire"),
        LoopKind::Reconnects => ("reconnects", "the dropped agents reconnect together"),
        LoopKind::Drops => ("drops", "the steps of dropped agents run again"),
    };
    match &collapse.cause {
        Some(CollapseCause::Loops(kinds)) => kinds.iter().map(of_loop).collect(),
        Some(CollapseCause::Deadlock) => {
            vec![("deadlock", "the waiting tasks hold all units, and each needs another")]
        }
        Some(CollapseCause::Backlog) => vec![("backlog", "too little capacity is left for the backlog")],
        None => Vec::new(),
    }
}
