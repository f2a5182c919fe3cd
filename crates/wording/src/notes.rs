//! The one renderer of notes, for every command, Python and the page.

pub mod comparison;
pub mod cost;
pub mod one_job;
pub mod remedies;
pub mod reuse;
pub mod values;

use ceiling_answer::answer::{Note, Place};
use ceiling_numbers::rounded;
use ceiling_search::judge::Effect;
use serde::Serialize;

use self::values::{Values, values};
use crate::flags::flags;
use crate::notation::Notation;
use crate::phrases::{self, integer, sentence_case};
use crate::reasons::reason;
use crate::terms::Terms;
use crate::verdict::Line;
use crate::{basis, bill, caveats, gaps, groups, hosting, kinds, loads, outlook, recovery, replay, why};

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
        NoteRecord::new(note.kind(), words(note, terms), note.effect(), values(note))
    }

    /// A record for each fact that a note states.
    pub(crate) fn of_facts(note: &Note, terms: &Terms) -> impl Iterator<Item = NoteRecord> + use<> {
        let record = NoteRecord::of(note, terms);
        note.kinds_of_facts().into_iter().map(move |kind| NoteRecord { kind, ..record.clone() })
    }

    /// A note that only one command has, and words.
    pub fn new(kind: &'static str, text: String, effect: Effect, values: Values) -> NoteRecord {
        let (effect, effect_ratio) = match effect {
            Effect::Verdict => ("verdict", None),
            Effect::Ratio(ratio) if ratio.is_finite() => ("ratio", Some(rounded(ratio, 3))),
            Effect::Ratio(_) | Effect::Unknown => ("unknown", None),
            Effect::None => ("none", None),
        };
        NoteRecord { kind, text, effect, effect_ratio, values }
    }
}

/// Words a note as one or more sentences.
#[expect(clippy::too_many_lines, reason = "one arm for each kind of note")]
pub fn words(note: &Note, terms: &Terms) -> String {
    match note {
        // The arithmetic.
        Note::Why { why, .. } => why::lines(why, terms).join(" ").replace('\n', " "),
        Note::Protection { protection, .. } => format!(
            "Try `{}`. {}",
            flags(std::slice::from_ref(&protection.setting), None),
            why::protection(protection)
        ),
        Note::Fix { fix, load, .. } => format!(
            "Try `{}`. {}",
            flags(&fix.flags.settings, fix.flags.agent_count),
            why::outcome(fix, load, terms)
        ),
        Note::Groups { load, rows, .. } => groups::sentences(load, rows, terms),
        Note::Kinds { load, rows, .. } => kinds::sentences(load, rows, terms),

        // What qualifies a verdict.
        Note::ScaledPools { pools, load, .. } => placed(
            &Place { load: load.clone(), combination: None },
            &(bill::scaled_pools(pools) + "."),
            terms,
        ),
        Note::Caveat { caveat, place, .. } => caveats::sentence(caveat, place, terms),
        Note::Gap { gap, .. } => gaps::warning(gap, terms),
        Note::InStep { key, .. } => {
            format!(
                "Constant durations keep the agents in step. A spread of 1 % in `{key}` overturns this answer."
            )
        }
        Note::OppositeVerdict { is_supported: true, .. } => {
            "At one end of the inputs' range, this load is not supported.".to_owned()
        }
        Note::OppositeVerdict { is_supported: false, .. } => {
            "At one end of the inputs' range, this load is supported.".to_owned()
        }
        Note::Plateau { plateau, .. } => outlook::plateau(*plateau, terms),
        Note::TooFew { agent_count, judgement, .. } => {
            format!(
                "A smaller team can fail. {} too few: {}.",
                terms.count_is(*agent_count),
                reason(judgement, terms)
            )
        }
        Note::UngatedVerdict { .. } => {
            "Only the requirements below the table decide the exit code.".to_owned()
        }
        Note::Displaced { line, .. } => Line::of(line, terms).alone(),

        // What an answer rests on, and what comes next.
        Note::Assumed { assumption, .. } => basis::assumption(assumption),
        Note::RangeOfCostAndTime { job_agent_count, cost, time_s, .. } => {
            basis::cost_and_time(*job_agent_count, *cost, *time_s, terms)
        }
        Note::NextLimit { next, .. } => outlook::next_limit(next, terms),
        Note::Unlimited { resource, cores, load, at, .. } => {
            outlook::needs(*resource, cores, *load, &aside(at))
        }

        // Recovery from a stall.
        Note::Recovery { recovery, .. } => recovery::result(recovery, terms),
        Note::AfterCollapse { recovery, .. } => recovery::after_collapse(recovery, terms).join(" "),
        Note::CureOptions { settings, .. } => recovery::cure_options(settings),

        // Work that fails or waits.
        Note::Deadlock { runs, place, remedy, .. } => {
            let seen =
                place.as_ref().map(|place| placed(place, &format!("{}.", phrases::deadlock(runs)), terms));
            let remedy = remedy.as_ref().map(|remedy| remedies::of_deadlock(remedy, &runs.first, terms));
            seen.into_iter().chain(remedy).collect::<Vec<_>>().join(" ")
        }
        Note::RandomChoice { .. } => remedies::RANDOM_CHOICE.to_owned(),
        Note::EarlyBinding { has_idle_assignment, .. } => remedies::early_binding(*has_idle_assignment),

        // Self-hosted models.
        Note::Peak { top, beyond, axis, is_located, is_exceeded, session_count, .. } => {
            hosting::collapse(*top, *beyond, axis, terms)
                + &hosting::after_peak(*is_located, *is_exceeded, *session_count)
        }
        Note::Thrashing { level, axis, .. } => hosting::thrashing(level, axis),
        Note::UnseenCollapse { .. } => {
            "Utilization gives no warning before a KV cache collapses. `ceiling find` searches for that load."
                .to_owned()
        }
        Note::BlindRouter { hit_ratio, .. } => format!(
            "The router ignores the caches, and {:.0} % of the input is cached at the ceiling. Try `server.router = \"prefix_affinity\"`.",
            100.0 * hit_ratio
        ),

        // Recordings and cost.
        Note::ModelDemand { load, calls_at_once, calls_per_minute, tokens_per_minute, .. } => {
            replay::model_demand(
                &loads::load(load, terms),
                *calls_at_once,
                *calls_per_minute,
                *tokens_per_minute,
            )
        }
        Note::WayToLimit { way, .. } => replay::way_to_limit(*way).to_owned(),
        Note::Cost { cost, .. } => cost::words(cost, terms),

        // One job.
        Note::Speedup { speedup, total, has_unequal_agents, has_posts, .. } => {
            let fewest = if *has_unequal_agents { " (healthy, of average speed)" } else { "" };
            let alone = if *has_posts { " One agent has nobody to post to." } else { "" };
            one_job::speedup(speedup, fewest, *total, terms) + alone
        }
        Note::FurtherSpeedup { speedup, .. } => one_job::speedup(speedup, "", None, terms),
        Note::FailsWithMore { agent_count, .. } => {
            format!("The work fails with {}.", terms.count(*agent_count))
        }
        Note::TimeUse { agent_count, ratios, .. } => one_job::time_use(*agent_count, ratios, terms),
        Note::QuotaOfBacklog { agent_count, time_s, quota, .. } => {
            one_job::quota(*agent_count, *time_s, quota, terms)
        }

        // Comparisons of topologies.
        Note::RankingByCeiling { best, leads, is_partial, .. } => {
            comparison::by_ceiling(best, leads, *is_partial, terms)
        }
        Note::RankingByLatency { best, leads, agent_count, is_of_backlog, .. } => {
            comparison::by_latency(best, leads, &terms.count(*agent_count), *is_of_backlog, terms)
        }
        Note::Slower { slower, .. } => comparison::slower(slower, terms),
        Note::RankingOfSweep { metric, case_count, wins, tie_count, .. } => {
            comparison::of_sweep(*metric, *case_count, wins, *tie_count, terms)
        }
        Note::UnequalCores { agent_count, names_by_cores, .. } => {
            comparison::unequal_cores(*agent_count, names_by_cores, terms)
        }
        Note::UnequalWork { work, at, .. } => comparison::unequal_work(work, &aside(at), terms),
        Note::BusyCores { agent_count, at, cores, has_database, .. } => {
            comparison::busy_cores(*agent_count, &aside(at), cores, *has_database, terms)
        }
        Note::MeasuredHub { label, date, cpu_s, database_s, history, is_measured, is_per_call, .. } => {
            format!(
                "A {} takes {} of CPU{}: {label}, {} messages, {} {date}.",
                if *is_per_call { "model call" } else { "result" },
                Notation::Seconds.number(*cpu_s, 2),
                database_s
                    .map(|time_s| format!(" (and {} in a database)", Notation::Seconds.number(time_s, 2)))
                    .unwrap_or_default(),
                integer(*history),
                if *is_measured { "measured" } else { "extrapolated from" },
            )
        }

        // Reuse.
        Note::Reuse { load, ratio, wrong_ratio, .. } => {
            reuse::at_load(&loads::load(load, terms), *ratio, *wrong_ratio)
        }
        Note::Saving { agent_count, saved, .. } => {
            format!("With {}, it {}", terms.count(*agent_count), reuse::saving(saved))
        }
        Note::SavingDetails { saved, rival, .. } => reuse::details(saved, rival.as_deref()),
        Note::SavingNeedsRun { .. } => "`ceiling run` states what a cache saves.".to_owned(),
        Note::AdaptingCache { baseline, .. } => format!(
            "A hit pays for its prompt, and `{baseline}` reuses from `knowledge.memory`. For a semantic cache, set \
             `knowledge.hit = \"return\"`."
        ),
        Note::FullBuckets { evictions, at, .. } => reuse::full_buckets(evictions, &aside(at), terms),
        Note::ReuseForecast { agent_count, sample_count, at, .. } => {
            reuse::forecast(*agent_count, *sample_count, &aside(at), terms)
        }
        Note::UnknownAnswers { has_labels, at, .. } => reuse::unknown_answers(*has_labels, &aside(at)),
    }
}

/// The combination of a sweep, in parentheses after a space.
fn aside(at: &Option<String>) -> String {
    at.as_ref().map(|at| format!(" (at {at})")).unwrap_or_default()
}

/// Starts a sentence with its place, such as `With 20 agents at hub.cores = 4, `.
pub(crate) fn placed(place: &Place, clause: &str, terms: &Terms) -> String {
    sentence_case(
        &loads::place(place, terms).map_or_else(|| clause.to_owned(), |place| format!("{place}, {clause}")),
    )
}
