//! The one renderer of notes, for every command, Python and the page.

pub mod comparison;
pub mod cost;
pub mod one_job;
mod plan;
pub mod remedies;
pub mod reuse;
pub(crate) mod values;

use ceiling_numbers::{percent, rough_percent, rounded};
use ceiling_study::answer::Note;
use ceiling_study::judge::{Effect, INPUT};
use serde::Serialize;

use self::values::{Values, values};
use crate::gaps::{self, OpenQuestion};
use crate::notation::{Notation, money};
use crate::phrases::{self, agents, duration, integer};
use crate::reasons::reason;
use crate::terms::Terms;
use crate::{basis, caveats, forecast, hosting, outlook, recovery, replay, scaling_table};

/// A [`Note`] in JSON.
#[derive(Clone, Debug, Serialize)]
pub struct NoteRecord {
    pub(crate) kind: &'static str,
    pub(crate) text: String,
    /// `verdict`, `ratio`, `unknown` or `none`.
    effect: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    effect_ratio: Option<f64>,
    #[serde(skip_serializing_if = "Values::is_empty")]
    pub(crate) values: Values,
}

impl NoteRecord {
    pub(crate) fn of(note: &Note, terms: &Terms) -> NoteRecord {
        let (effect, effect_ratio) = match note.effect() {
            Effect::Verdict => ("verdict", None),
            Effect::Ratio(ratio) if ratio.is_finite() => ("ratio", Some(rounded(ratio, 3))),
            Effect::Ratio(_) | Effect::Unknown => ("unknown", None),
            Effect::None => ("none", None),
        };
        NoteRecord { kind: note.kind(), text: words(note, terms), effect, effect_ratio, values: values(note) }
    }
}

/// Words a note as one or more sentences.
#[expect(clippy::too_many_lines, reason = "one arm for each kind of note")]
pub fn words(note: &Note, terms: &Terms) -> String {
    match note {
        // What qualifies a verdict.
        Note::Caveat { caveat } => caveats::sentence(caveat, terms),
        Note::Gap { gap } => gaps::warning(gap, terms),
        Note::InStep { key } => {
            format!("Constant durations keep the agents in step. A spread of 1 % in `{key}` overturns this answer.")
        }
        Note::OppositeVerdict { is_supported: true } => "At one end of the inputs' range, this load is not supported.".to_owned(),
        Note::OppositeVerdict { is_supported: false } => "At one end of the inputs' range, this load is supported.".to_owned(),
        Note::Plateau { plateau } => outlook::plateau(*plateau, terms),
        Note::TooLittleThroughput => {
            "Warning: more agents may meet it. A ceiling is an upper bound; `--knob agents=1..10000` finds the fewest agents.".to_owned()
        }
        Note::TooFew { agent_count, judgement } => {
            format!("A smaller team can fail. {} too few: {}.", terms.count_is(*agent_count), reason(judgement, terms))
        }
        Note::UngatedVerdict => "Only the requirements below the table decide the exit code.".to_owned(),
        Note::RestOfVerdict { text } => text.clone(),

        // What an answer rests on, and what comes next.
        Note::DecidingDefaults { defaults } => basis::defaults(defaults),
        Note::RangedKeys { keys, .. } => basis::ranged_keys(keys),
        Note::RangedPresets { ends_s, is_per_call, part, follows_keys, .. } => {
            basis::ranged_presets(ends_s, *is_per_call, *part, *follows_keys)
        }
        Note::RangeOfCostAndTime { job_agent_count, cost, time_s } => basis::cost_and_time(*job_agent_count, *cost, *time_s),
        Note::SweptPreset => "The sweep uses a preset's central CPU time. `ceiling find` gives each ceiling its range.".to_owned(),
        Note::NextLimit { next } => outlook::next_limit(next, terms),
        Note::Unlimited { resource, cores, load, at } => outlook::needs(*resource, cores, *load, &aside(at)),

        // Recovery from a stall.
        Note::Recovery { recovery, .. } => recovery::result(recovery),
        Note::AfterCollapse { recovery } => recovery::after_collapse(recovery).join(" "),
        Note::CureOptions { settings } => recovery::cure_options(settings),

        // Work that fails, and its remedies.
        Note::Deadlock { agent_count, at, runs } => format!("{}, {}.", with(*agent_count, at, terms), phrases::deadlock(runs)),
        Note::AgainstDeadlock { deadlock, is_closed } => {
            format!("To avoid the deadlock, {}.", remedies::against_deadlock(deadlock, *is_closed))
        }
        Note::SearchAvoidsDeadlock => "`ceiling find` searches for the number of agents or units that avoids it.".to_owned(),
        Note::AgainstEndlessPosts => "To end the posts, set `inbox.max_turns`, or post less often or to fewer agents.".to_owned(),
        Note::ExceedsKvCache { agent_count, at, attempt_count, server, kv_tokens } => {
            format!("{}, {}.", with(*agent_count, at, terms), remedies::exceeds_kv_cache(*attempt_count, server, *kv_tokens))
        }
        Note::AgainstSmallKvCache => "Raise `server.kv_tokens`, or shorten the prompt (`compact`) or `max_tokens`.".to_owned(),
        Note::ExceedsQuota { agent_count, at, attempt_count, may_be_spent } => {
            format!("{}, {}.", with(*agent_count, at, terms), remedies::exceeds_quota(*attempt_count, *may_be_spent))
        }
        Note::AgainstSmallQuota { keys, has_fallback } => remedies::against_small_quota(keys, *has_fallback),
        Note::Rejections { agent_count, at, ratio } => format!(
            "{}, admission control rejects {} of the requests. Latency and cost cover only the others.",
            with(*agent_count, at, terms),
            percent(*ratio)
        ),
        Note::AfterFaultsAt { after, at } => crate::faults::effect(*after, Some(at)),
        Note::RandomChoice { .. } => remedies::RANDOM_CHOICE.to_owned(),
        Note::EarlyBinding { has_idle_assignment } => remedies::early_binding(*has_idle_assignment),

        // Self-hosted models.
        Note::Peak { top, beyond, is_located, is_exceeded } => hosting::peak(*top, *beyond, *is_located, *is_exceeded, terms),
        Note::SessionsAtPeak { session_count } => {
            format!("`admission.max_sessions = {session_count}` keeps the throughput at its peak, and lets further sessions wait.")
        }
        Note::Thrashing { level } => hosting::thrashing(level, terms),
        Note::UnseenCollapse => {
            "Utilization gives no warning before a KV cache collapses. `ceiling find` searches for that load.".to_owned()
        }
        Note::OversizedCalls => {
            "Some calls are rejected as oversized. If they exceed the KV cache, raise `server.kv_tokens` or `compact` earlier.".to_owned()
        }
        Note::BlindRouter { hit_ratio } => format!(
            "The router ignores the caches, and {:.0} % of the input is cached at the ceiling. Try `server.router = \"prefix_affinity\"`.",
            100.0 * hit_ratio
        ),

        // Recordings and cost.
        Note::ModelDemand { load, calls_at_once, calls_per_minute, tokens_per_minute } => {
            replay::model_demand(load, *calls_at_once, *calls_per_minute, *tokens_per_minute)
        }
        Note::WayToLimit { way } => replay::way_to_limit(*way).to_owned(),
        Note::Cost { load, each, daily, expired, failed_ratio } => cost::at_load(load, *each, *daily, *expired, *failed_ratio),
        Note::MissingCost { cause } => cost::missing(cause),

        // One job.
        Note::Speedup { speedup, total, has_unequal_agents, has_posts } => {
            let fewest = if *has_unequal_agents { " (healthy, of average speed)" } else { "" };
            let alone = if *has_posts { " One agent has nobody to post to." } else { "" };
            one_job::speedup(speedup, fewest, *total, terms) + alone
        }
        Note::FurtherSpeedup { speedup } => one_job::speedup(speedup, "", None, terms),
        Note::CostOfJob { agent_count, total, failing_count } => one_job::cost(*agent_count, *total, *failing_count, terms),
        Note::CostOfStart { agent_count, total, duration_s } => {
            format!("With {}, the first {} cost {}.", terms.count(*agent_count), duration(*duration_s), money(*total))
        }
        Note::FailsWithMore { agent_count } => format!("The work fails with {}.", terms.count(*agent_count)),
        Note::TimeUse { agent_count, ratios } => one_job::time_use(*agent_count, ratios, terms),
        Note::QuotaOfBacklog { agent_count, time_s, quota } => one_job::quota(*agent_count, *time_s, quota, terms),

        // Comparisons of topologies.
        Note::RankingByCeiling { best, leads, is_partial } => comparison::by_ceiling(best, leads, *is_partial),
        Note::RankingByLatency { best, leads, agent_count, is_of_backlog } => {
            comparison::by_latency(best, leads, &terms.count(*agent_count), *is_of_backlog)
        }
        Note::Slower { slower } => comparison::slower(slower),
        Note::RankingOfSweep { metric, case_count, wins, tie_count } => comparison::of_sweep(*metric, *case_count, wins, *tie_count),
        Note::UnequalCores { agent_count, names_by_cores } => comparison::unequal_cores(*agent_count, names_by_cores, terms),
        Note::UnequalWork { work, at } => comparison::unequal_work(work, &aside(at), terms),
        Note::BusyCores { agent_count, at, cores, has_database } => comparison::busy_cores(*agent_count, &aside(at), cores, *has_database),
        Note::MeasuredHub { label, date, cpu_s, database_s, history, is_measured, is_per_call } => format!(
            "A {} takes {} of CPU{}: {label}, {} messages, {} {date}.",
            if *is_per_call { "model call" } else { "result" },
            Notation::Seconds.number(*cpu_s, 2),
            database_s.map(|time_s| format!(" (and {} in a database)", Notation::Seconds.number(time_s, 2))).unwrap_or_default(),
            integer(*history),
            if *is_measured { "measured" } else { "extrapolated from" },
        ),

        // Reuse.
        Note::Reuse { agent_count, ratio, wrong_ratio } => reuse::at_count(&terms.count(*agent_count), *ratio, *wrong_ratio),
        Note::Saving { agent_count, saved } => format!("With {}, it {}", agents(*agent_count), reuse::saving(saved).text()),
        Note::SavingDetails { saved, rival } => reuse::details(saved, rival.as_deref()),
        Note::SavingNeedsRun => "`ceiling run` states what a cache saves.".to_owned(),
        Note::AdaptingCache { baseline } => format!(
            "A hit pays for its prompt, and `{baseline}` reuses from `knowledge.memory`. For a semantic cache, set \
             `knowledge.hit = \"return\"`."
        ),
        Note::FullBuckets { evictions, at } => reuse::full_buckets(evictions, &aside(at)),
        Note::GrowingReuse { lifetime, at } => reuse::growing(*lifetime, &aside(at)),
        Note::AssumedQueries => "The parameters of the queries are assumed: they are no preset and no fit.".to_owned(),
        Note::ReuseForecast { agent_count, sample_count, at } => reuse::forecast(*agent_count, *sample_count, &aside(at)),
        Note::UnknownAnswers { has_labels, at } => reuse::unknown_answers(*has_labels, &aside(at)),

        // Plans.
        Note::Input { clause } => format!("{INPUT}{}.", clause.replace(char::is_control, " ")),
        Note::FailedRequirement { limit, observed } => format!("The requirement \"{limit}\" fails: {observed}."),
        Note::Change { what, reaches, is_forecast, remark } => plan::change(what, *reaches, *is_forecast, remark.as_deref()),
        Note::SlowerChange { ratio } => {
            format!("But it is slower, and completes {} less work than the unchanged system.", rough_percent(*ratio))
        }
        Note::InsufficientChanges { changes } => format!("Not enough alone: {}.", changes.join("; ")),
        Note::NoChange { cause } => plan::no_change(*cause).to_owned(),
        Note::NeededQuotas { level, calls_at_once, calls_per_minute, tokens_per_minute } => {
            plan::needed_quotas(*level, *calls_at_once, *calls_per_minute, *tokens_per_minute)
        }
        Note::NeedsOfTarget { checks } => forecast::needs(checks),
        Note::ExceededDefault { what, source } => format!("By default, {what} ({source})."),
        Note::AssumedToday { user_count, has_failed } => scaling_table::assumed_today(*user_count, *has_failed),
        Note::TableCeiling { table } => scaling_table::ceiling(table, "user"),
        Note::TableShape { table } => scaling_table::shape(table, "user"),
        Note::Unknown { gap } => OpenQuestion::sentences(gap, terms).what,
        Note::NextStep { gap } => gaps::next_step(gap, terms),
    }
}

/// Words notes that continue a line, each after a space.
pub fn inline(notes: &[Note], terms: &Terms) -> String {
    notes.iter().map(|note| format!(" {}", words(note, terms))).collect()
}

/// The combination of a sweep, in parentheses after a space.
fn aside(at: &Option<String>) -> String {
    at.as_ref().map(|at| format!(" (at {at})")).unwrap_or_default()
}

/// Such as `With 20 agents at hub.cores = 4`.
fn with(agent_count: u32, at: &Option<String>, terms: &Terms) -> String {
    format!(
        "With {}{}",
        terms.count(agent_count),
        at.as_ref().map(|at| format!(" at {at}")).unwrap_or_default()
    )
}
