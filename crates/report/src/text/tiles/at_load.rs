//! What a topology does with one agent count: its verdict, the utilization of each resource, and its measures.

use ceiling_answer::answer::{Cost, Note, failed_ratio};
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{QueueLoad, queue_loads};
use ceiling_numbers::{price, rounded};
use ceiling_search::judge::{
    AfterFaults, Caveat, FaultLoss, Sample, Support, allowed_utilization, cpu_fractions,
};
use ceiling_search::search::SizeJudgement;
use ceiling_wording::faults::tasks;
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::{duration, integer};
use ceiling_wording::terms::Terms;
use serde::Serialize;

use super::{Resource, Tile};
use crate::studies::RunStudy;
use crate::studies::status::is_in_first_wave;
use crate::text::overview::table::is_lower_bound;

/// The significant digits of a utilization.
const DIGIT_COUNT: usize = 4;

/// A key with less of a resource's CPU time is not listed.
const CPU_FRACTION_MIN: f64 = 0.01;

#[derive(Serialize)]
pub(super) struct AtLoad {
    /// It is unset if the agents come as needed.
    agent_count: Option<u32>,
    /// Such as `500 users`.
    load: String,
    /// It is unset if that is undecided.
    is_supported: Option<bool>,
    bars: Vec<Bar>,
    measures: Vec<Tile>,
    #[serde(skip_serializing_if = "Option::is_none")]
    outage: Option<Outage>,
}

/// A resource that can limit the load.
#[derive(Serialize)]
struct Bar {
    #[serde(flatten)]
    resource: Resource,
    /// Its utilization in the worst period.
    ratio: f64,
    /// The utilization that the requirements allow.
    level: f64,
    /// The keys that cause its CPU time, with their fractions.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    cpu_keys: Vec<(String, f64)>,
}

/// What follows the faults of the scenario.
#[derive(Serialize)]
struct Outage {
    /// The time from their start until the system is normal again. It is unset if the runs end before that.
    normal_after_s: Option<f64>,
    /// The tasks that they lose, in words.
    lost: Option<String>,
}

impl AtLoad {
    pub(super) fn of(
        study: &RunStudy<'_>,
        size: &SizeJudgement<'_>,
        load: String,
        support: Support,
        terms: &Terms,
    ) -> AtLoad {
        let sample = Sample {
            scenario: &study.loaded.scenario,
            topology: size.cell.cell.topology,
            agent_count: size.agent_count(),
            runs: &size.cell.runs,
            solo_throughput_hz: None,
        };
        let mut queues = queue_loads(&size.cell.runs);
        queues.retain(|queue| queue.resource.is_limit() && queue.resource.utilization > 0.0);
        AtLoad {
            agent_count: study.loaded.scenario.agents.shown(size.agent_count()),
            load,
            is_supported: is_supported(support),
            bars: queues.iter().map(|queue| Bar::of(study, sample, queue, terms)).collect(),
            measures: vec![
                latency(size),
                hub_cpu(size),
                redundant_work(size),
                synthesis_paths(size),
                cost(study, size),
                wrong_answers(size),
            ],
            outage: after_faults(size).map(|(after, loss)| Outage {
                normal_after_s: after.normal_after_s,
                lost: loss.map(|loss| tasks(loss.count, loss.tally, terms)),
            }),
        }
    }
}

impl Bar {
    fn of(study: &RunStudy<'_>, sample: Sample<'_>, queue: &QueueLoad, terms: &Terms) -> Bar {
        let resource = &queue.resource;
        let keys =
            cpu_fractions(sample, resource).into_iter().filter(|(_, fraction)| *fraction >= CPU_FRACTION_MIN);
        Bar {
            resource: Resource::of(study, sample.topology, resource, terms),
            ratio: rounded(resource.utilization, DIGIT_COUNT),
            level: allowed_utilization(sample.scenario, resource),
            cpu_keys: keys.map(|(key, fraction)| (key, rounded(fraction, DIGIT_COUNT))).collect(),
        }
    }
}

pub(super) fn is_supported(support: Support) -> Option<bool> {
    (support != Support::Unknown).then_some(support == Support::Supported)
}

fn mean(size: &SizeJudgement<'_>, metric: MetricKey) -> Option<f64> {
    Some(size.cell.estimate_of(metric)?.mean)
}

fn percent(ratio: f64) -> String {
    Notation::Percent.number(ratio, 2)
}

pub(super) fn latency(size: &SizeJudgement<'_>) -> Tile {
    let bound = if is_lower_bound(size.cell) { "≥ " } else { "" };
    let text =
        |metric| mean(size, metric).map(|time_s| format!("{bound}{}", Notation::Seconds.number(time_s, 3)));
    let failed = failed_ratio(&size.cell.runs).map(|ratio| format!("{} fail", percent(ratio)));
    let remark = failed.or_else(|| Some(format!("p99: {}", text(MetricKey::TaskLatencyP99)?)));
    Tile::new(
        "mean latency",
        text(MetricKey::TaskLatencyMean).unwrap_or("unknown".to_owned()),
        remark.unwrap_or_default(),
    )
}

pub(super) fn cost(study: &RunStudy<'_>, size: &SizeJudgement<'_>) -> Tile {
    const LABEL: &str = "model cost";
    let lighter = || {
        let mut notes = study.findings.of_topology(size.cell.cell.topology)?.notes().iter();
        notes.find_map(|note| match note {
            Note::Cost { cost: Cost::AtLoad { each, .. }, .. } => {
                Some(Tile::new(LABEL, price(each.mean), "per request, at a load that is no overload"))
            }
            _ => None,
        })
    };
    match size.cell.estimate_of(MetricKey::CostPerRequest).filter(|cost| cost.mean > 0.0) {
        _ if !study.loaded.scenario.billing().has_prices() => {
            Tile::new(LABEL, "unknown", "no prices are set")
        }
        _ if is_in_first_wave(size) => {
            lighter().unwrap_or_else(|| Tile::new(LABEL, "unknown", "the overload outlasts the runs"))
        }
        Some(cost) => Tile::new(LABEL, price(cost.mean), "per request, at the scenario's prices"),
        None => lighter().unwrap_or_else(|| Tile::new(LABEL, "unknown", "")),
    }
}

pub(super) fn wrong_answers(size: &SizeJudgement<'_>) -> Tile {
    const LABEL: &str = "wrong by reuse";
    let Some(reuse_ratio) = mean(size, MetricKey::Reuse).filter(|ratio| *ratio > 0.0) else {
        return Tile::new(LABEL, "none", "no answer is reused");
    };
    let reused = format!("{} are reused", percent(reuse_ratio));
    match mean(size, MetricKey::WrongByReuse) {
        Some(ratio) => Tile::new(LABEL, percent(ratio), format!("of all answers; {reused}")),
        None => Tile::new(LABEL, "unknown", format!("no labels for these queries; {reused}")),
    }
}

fn hub_cpu(size: &SizeJudgement<'_>) -> Tile {
    let value = mean(size, MetricKey::HubCpu).map_or("no hub".to_owned(), percent);
    Tile::new("hub CPU", value, "")
}

fn redundant_work(size: &SizeJudgement<'_>) -> Tile {
    const LABEL: &str = "redundant work";
    match mean(size, MetricKey::AvoidableWork) {
        Some(ratio) => Tile::new(LABEL, percent(ratio), "of all steps are solved again"),
        None => Tile::new(LABEL, "unknown", "the answers of these tasks are not known"),
    }
}

fn synthesis_paths(size: &SizeJudgement<'_>) -> Tile {
    let count = mean(size, MetricKey::PathsInWindow).unwrap_or(0.0);
    Tile::new("synthesis paths", integer(rounded(count, 2)), "agent pairs have shared an answer")
}

fn after_faults(size: &SizeJudgement<'_>) -> Option<(AfterFaults, Option<FaultLoss>)> {
    size.judgement.caveats.iter().find_map(|caveat| match caveat {
        Caveat::Faults(impact) => Some((impact.after.filter(|after| !after.is_recurring)?, impact.loss)),
        _ => None,
    })
}

pub(super) fn faults(size: &SizeJudgement<'_>, terms: &Terms) -> Option<Tile> {
    let (after, loss) = after_faults(size)?;
    let value = match after.normal_after_s {
        None => "not normal when the runs end".to_owned(),
        Some(0.0) => "stays normal".to_owned(),
        Some(time_s) => format!("normal after {}", duration(rounded(time_s, 2))),
    };
    let lost = loss.map(|loss| format!(", and loses {}", tasks(loss.count, loss.tally, terms)));
    let delayed = tasks(after.delayed_count, after.tally, terms);
    Some(Tile::new("faults", value, format!("delays {delayed}{}", lost.unwrap_or_default())))
}
