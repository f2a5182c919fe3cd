//! The numbers of a note for programs, such as the laws of `tests/audit`, which must not read its sentences.
//!
//! A name is released, and means the same in every note. The value of a metric has the name of that metric.

use std::collections::BTreeMap;

use ceiling_answer::answer::{Cost, Gap, Lead, LoadTest, Narrowing, Note, Place, Why};
use ceiling_core::metrics::DAYS_PER_MONTH;
use ceiling_core::metrics::MetricKey;
use ceiling_numbers::rounded;
use ceiling_scenario::Ignored;
use ceiling_search::judge::{Caveat, FaultImpact, LeaseFinding, Shed, ShedCause, Tally};
use serde::Serialize;

use crate::flags::flags;
use crate::phrases;
use crate::why::cause;

/// The significant digits of a number that is not whole.
const DIGIT_COUNT: usize = 4;

/// The values of a note by their names. A kind always has the same names, and `None` for what it does not state.
pub type Values = BTreeMap<&'static str, Option<Value>>;

/// A number, or the name of a topology, a key or a metric.
#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
pub enum Value {
    /// A whole number.
    Whole(i64),
    /// Any other number.
    Number(f64),
    /// A name.
    Name(String),
}

/// A value with its name.
pub type Entry = (&'static str, Option<Value>);

/// The values of `note`. Most kinds have none.
pub(crate) fn values(note: &Note) -> Values {
    let entries = match note {
        Note::Caveat { caveat, place, .. } => of_caveat(caveat, place),
        Note::Gap { gap, .. } => of_gap(gap),
        Note::Why { why, .. } => of_why(why),
        Note::Fix { fix, load: own, .. } => {
            vec![load(own.value), name("flags", Some(&flags(&fix.flags.settings, fix.flags.agent_count)))]
        }
        Note::Protection { protection, .. } => vec![
            name("flags", Some(&flags(std::slice::from_ref(&protection.setting), None))),
            name("kind", Some(&protection.victim.kind)),
            number("p95_latency_s", Some(protection.victim.after_s)),
        ],
        Note::Groups { load: own, rows, .. } => vec![
            load(own.value),
            number("worst_failed_ratio", rows.iter().map(|row| row.failed_ratio).reduce(f64::max)),
            number("worst_p95_latency_s", rows.iter().filter_map(|row| row.p95_s).reduce(f64::max)),
        ],
        Note::Cost { cost, .. } => of_cost(cost),
        Note::Kinds { load: own, rows, .. } => {
            vec![
                load(own.value),
                number("cost_per_day", rows.iter().map(|row| row.cost_per_day).sum::<Option<f64>>()),
            ]
        }
        Note::ScaledPools { pools, load: own, .. } => vec![
            number("load", own.as_ref().map(|load| load.value)),
            number("worst_wait_s_p95", pools.iter().filter_map(|pool| pool.wait_s_p95).reduce(f64::max)),
        ],
        _ => of_failure(note)
            .or_else(|| of_result(note))
            .or_else(|| of_comparison(note))
            .or_else(|| of_input(note))
            .unwrap_or_default(),
    };
    entries.into_iter().collect()
}

fn of_why(why: &Why) -> Vec<Entry> {
    let resource = why.sum.demand().map(|demand| phrases::resource(&demand.resource));
    vec![
        name("resource", resource.as_deref()),
        number("gap_factor", why.discrepancy.map(|gap| gap.factor).filter(|factor| factor.is_finite())),
        name("cause", why.cause.as_ref().map(cause::name).or(why.discrepancy.map(|_| "unknown"))),
        name("key", why.key.as_deref()),
    ]
}

fn of_caveat(caveat: &Caveat, place: &Place) -> Vec<Entry> {
    match caveat {
        Caveat::Overloaded(load) => vec![number("offered_ratio", load.resource.utilization)],
        Caveat::Faults(impact) => [of_faults(*impact), of_place(place)].concat(),
        Caveat::NoDeadlockSeen(time_s) => vec![number("simulated_s", *time_s)],
        Caveat::Shed(shed) => [vec![of_shed(shed)], of_place(place)].concat(),
        Caveat::SustainedPosts(factor) => vec![number("branching_factor", *factor)],
        Caveat::Lease(effect) => {
            let is_stated = matches!(effect.finding, LeaseFinding::TooShort | LeaseFinding::RepeatsInFaults);
            let ratio = is_stated.then_some(effect.duplicate_ratio);
            vec![load(effect.agent_count), number("duplicate_jobs_ratio", ratio)]
        }
        Caveat::BeyondMeasured(beyond) => {
            let [lower_s, upper_s] = beyond.curve.range_s(beyond.load);
            vec![number("lower_s", lower_s), number("upper_s", upper_s)]
        }
        Caveat::Ignored(pair) => vec![name("key", ignored_key(*pair))],
        _ => Vec::new(),
    }
}

/// The load and the combination of a sweep, unless they are those of the verdict.
fn of_place(place: &Place) -> Vec<Entry> {
    vec![number("load", place.load.as_ref().map(|load| load.value)), name("at", place.combination.as_deref())]
}

fn of_faults(FaultImpact { after, loss, outage, false_death_count, .. }: FaultImpact) -> Vec<Entry> {
    let is_hourly = after.is_some_and(|after| after.tally == Tally::PerHour);
    let (lost, delayed) = (loss.map(|loss| loss.count), after.map(|after| after.delayed_count));
    vec![
        number("lost_count", lost.filter(|_| !is_hourly)),
        number("lost_per_hour", lost.filter(|_| is_hourly)),
        number("lost_during_ratio", loss.and_then(|loss| loss.ratio_during)),
        number("delayed_count", delayed.filter(|_| !is_hourly)),
        number("delayed_per_hour", delayed.filter(|_| is_hourly)),
        number("delay_s", after.filter(|after| after.delayed_count > 0.0).map(|after| after.delay_s)),
        number(
            "waiting_user_count",
            after.map(|after| after.user_count).filter(|count| *count > 0.0 && !is_hourly),
        ),
        number("delayed_ratio", after.map(|after| after.delayed_ratio)),
        number(
            "normal_after_s",
            after.filter(|after| !after.is_recurring).and_then(|after| after.normal_after_s),
        ),
        number("availability_ratio", outage.and_then(|outage| outage.availability)),
        number("false_death_count", Some(false_death_count).filter(|count| *count > 0.0)),
    ]
}

fn of_shed(Shed { cause, ratio }: &Shed) -> Entry {
    let label = match cause {
        ShedCause::Admission => "rejected_ratio",
        ShedCause::Fallback => "fallback_ratio",
        ShedCause::RunningLimit => "skipped_ratio",
        ShedCause::FullInbox => "dropped_messages_ratio",
        ShedCause::TurnLimit => "cut_cascades_ratio",
        ShedCause::KvCache { .. } | ShedCause::Quota { .. } => "oversized_calls_per_request",
    };
    number(label, *ratio)
}

fn of_cost(cost: &Cost) -> Vec<Entry> {
    match cost {
        Cost::AtLoad { load: own, each, daily, .. } => {
            vec![
                load(own.value),
                number("cost_per_request", each.mean),
                number("cost_per_day", daily.map(|cost| cost.mean)),
            ]
        }
        Cost::Bill { load: own, daily, day_count, .. } => vec![
            load(own.value),
            number("cost_per_month", day_count.is_none().then_some(DAYS_PER_MONTH * daily.mean)),
            number("total_cost", day_count.map(|count| count * daily.mean)),
        ],
        Cost::OfJob { agent_count, total, .. } => {
            vec![load(*agent_count), number("total_cost", total.map(|cost| cost.mean))]
        }
        Cost::OfStart { agent_count, total, .. } => {
            vec![load(*agent_count), number("total_cost", total.mean)]
        }
        Cost::Missing { .. } => Vec::new(),
    }
}

/// The last part of the key that does less than its user may expect.
fn ignored_key(pair: Ignored) -> Option<&'static str> {
    match pair {
        Ignored::OrderByLog(key) | Ignored::OrderByRejections(key) => Some(key),
        Ignored::AssignmentByHeldResource => Some("assignment"),
        Ignored::CallsByOwnCpu(_) => Some("cpu"),
        Ignored::CountByCallLimit(_) => Some("count"),
        _ => None,
    }
}

/// The values of a gap.
pub fn of_gap(gap: &Gap) -> Vec<Entry> {
    match gap {
        Gap::ExtrapolatedServer { distance } => vec![number("load_to_measured_ratio", distance.load_ratio)],
        Gap::ChanceMatches { threshold, outcome_count, ratio } => vec![
            number("threshold", *threshold),
            number("outcome_count", f64::from(*outcome_count)),
            number("match_ratio", *ratio),
        ],
        Gap::UnlimitedModels { peak_call_count } | Gap::NoKnownLimit { peak_call_count } => {
            vec![number("peak_call_count", f64::from(*peak_call_count))]
        }
        Gap::BeyondRecording { factor } => vec![number("load_to_recorded_ratio", *factor)],
        Gap::Unreached { unreached } => {
            vec![number("needed_at_once", unreached.wanted_count), probe_rate(gap)]
        }
        Gap::MockedProvider { quotas } => vec![
            number("needed_calls_per_minute", quotas.call_count),
            number("needed_tokens_per_minute", quotas.token_count),
        ],
        Gap::TooClose { remedy } => {
            let count = if let Narrowing::Recording(count) = remedy { Some(*count as f64) } else { None };
            vec![number("needed_request_count", count)]
        }
        Gap::NoRow { user_count } => vec![load(*user_count)],
        _ => Vec::new(),
    }
}

/// The rate of the probe that would settle a gap.
pub fn probe_rate(gap: &Gap) -> Entry {
    let test = if let Gap::Unreached { unreached } = gap { Some(unreached.test) } else { None };
    number("probe_rate_hz", if let Some(LoadTest::ProbeAtRate(hz)) = test { Some(hz) } else { None })
}

/// The notes on work that fails, or stops growing.
fn of_failure(note: &Note) -> Option<Vec<Entry>> {
    Some(match note {
        Note::Plateau { plateau, .. } => vec![
            load(plateau.to),
            number("other_load", f64::from(plateau.from)),
            number("throughput_factor", plateau.gain),
        ],
        Note::TooFew { agent_count, .. } | Note::FailsWithMore { agent_count, .. } => {
            vec![load(*agent_count)]
        }
        Note::Deadlock { place, runs, .. } => {
            let ratio = place.as_ref().map(|_| runs.count as f64 / runs.run_count as f64);
            [of_place(&place.clone().unwrap_or_default()), vec![number("deadlocked_ratio", ratio)]].concat()
        }
        Note::Peak { top, session_count, .. } => vec![
            load(top.value),
            number("throughput_hz", top.throughput_hz.mean),
            number("max_sessions", session_count.map(|count| count as f64)),
        ],
        Note::Thrashing { level, .. } => vec![load(level.value), number("cache_hit_ratio", level.hit_ratio)],
        Note::BlindRouter { hit_ratio, .. } => vec![number("cache_hit_ratio", *hit_ratio)],
        _ => return None,
    })
}

/// The notes on one job and on reuse.
fn of_result(note: &Note) -> Option<Vec<Entry>> {
    Some(match note {
        Note::Speedup { speedup, .. } | Note::FurtherSpeedup { speedup, .. } => vec![
            load(speedup.agent_count),
            number("other_load", f64::from(speedup.fewer_count)),
            number("speed_factor", speedup.gain.mean),
        ],
        Note::TimeUse { agent_count, ratios, .. } => {
            let useful = ratios.iter().find(|(metric, _)| *metric == MetricKey::UsefulTime);
            vec![load(*agent_count), number("useful_time_ratio", useful.map(|(_, ratio)| *ratio))]
        }
        Note::QuotaOfBacklog { agent_count, time_s, .. } => {
            vec![load(*agent_count), number("backlog_done_s_max", *time_s)]
        }
        Note::Reuse { load: own, ratio, wrong_ratio, .. } => {
            vec![load(own.value), number("reuse_ratio", *ratio), number("wrong_by_reuse_ratio", *wrong_ratio)]
        }
        Note::SavingDetails { saved, .. } => vec![number("task_latency_s_mean", saved.latencies_s[1])],
        Note::ReuseForecast { agent_count, sample_count, .. } => vec![
            number("forecast_from_load", Some(*agent_count).filter(|count| *count > 0.0)),
            number("sample_count", f64::from(*sample_count)),
        ],
        _ => return None,
    })
}

/// The notes on several topologies. The values of a list are those of its first entry.
fn of_comparison(note: &Note) -> Option<Vec<Entry>> {
    let of_lead = |best: &str, lead: &Lead| {
        vec![
            name("topology", Some(best)),
            name("other_topology", Some(&lead.over)),
            number("lead_factor", lead.ratio.mean),
        ]
    };
    Some(match note {
        Note::RankingByCeiling { best, leads, .. } => of_lead(best, leads.first()?),
        Note::RankingByLatency { best, leads, agent_count, .. } => {
            let lead = leads.first()?;
            let cause = lead.cause.as_ref();
            let mut entries = of_lead(best, lead);
            entries.push(load(*agent_count));
            entries.push(name("component", cause.map(|cause| cause.component.name())));
            entries.push(number("added_s", cause.map(|cause| cause.added_s)));
            entries
        }
        Note::Slower { slower, .. } => vec![name("topology", Some(&slower.names[0]))],
        Note::RankingOfSweep { case_count, wins, tie_count, .. } => vec![
            number("case_count", *case_count as f64),
            number("win_count", wins.iter().map(|(_, count)| *count as f64).sum::<f64>()),
            number("tie_count", *tie_count as f64),
        ],
        Note::UnequalWork { work, .. } => vec![
            name("topology", Some(&work.heavy.0)),
            number("load", work.agent_count.map(f64::from)),
            number("coordination_s", work.heavy.1),
        ],
        Note::BusyCores { agent_count, cores, .. } => {
            let (count, topology) = cores.first()?;
            let load = number("load", agent_count.map(f64::from));
            vec![name("topology", Some(topology)), load, number("busy_cores", *count)]
        }
        Note::FullBuckets { evictions, .. } => {
            let (ratio, topology, own) = evictions.first()?;
            let ratio = number("evicted_matches_ratio", *ratio);
            vec![name("topology", Some(topology)), load(own.value), ratio]
        }
        _ => return None,
    })
}

/// The notes on a recording.
fn of_input(note: &Note) -> Option<Vec<Entry>> {
    Some(match note {
        Note::WayToLimit { peak_call_count, .. } => {
            vec![number("peak_call_count", f64::from(*peak_call_count))]
        }
        Note::ModelDemand { calls_at_once, calls_per_minute, tokens_per_minute, .. } => vec![
            number("calls_at_once", *calls_at_once),
            number("calls_per_minute", *calls_per_minute),
            number("tokens_per_minute", *tokens_per_minute),
        ],
        _ => return None,
    })
}

/// The agent count, or the value of the searched key, that a note is about.
pub fn load(value: impl Into<f64>) -> Entry {
    number("load", value.into())
}

/// A number with its name.
pub fn number(label: &'static str, value: impl Into<Option<f64>>) -> Entry {
    let of = |value: f64| match value.fract() == 0.0 {
        true => Value::Whole(value as i64),
        false => Value::Number(rounded(value, DIGIT_COUNT)),
    };
    (label, value.into().filter(|value| value.is_finite()).map(of))
}

fn name(label: &'static str, value: Option<&str>) -> Entry {
    (label, value.map(|text| Value::Name(text.to_owned())))
}
