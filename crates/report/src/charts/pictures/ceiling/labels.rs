//! What the overview chart says about each line: its ceiling, its reuse, and the law of its plateau.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{MetricKey, ResourceId, ResourceKind};
use ceiling_experiment::analysis::closed_loop_latency_s;
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::{CellResult, queue_loads};
use ceiling_numbers::rounded;
use ceiling_scenario::{Chosen, Horizon};
use ceiling_search::judge::{AnswerRange, Reuse, Sharing};
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::{agents, integer};
use ceiling_wording::terms::Terms;

use super::texts::check;
use super::texts::tasks;
use crate::studies::RunStudy;
use crate::text::brief_ceiling::BriefCeiling;

/// Two agent counts, paces or demands differ from this factor upward.
const DIFFERENT_FACTOR_MIN: f64 = 1.1;

/// The completed work at the ceiling, its cause, and the reuse with its wrong answers.
pub(super) fn notes(study: &RunStudy<'_>, topology: usize, brief: &BriefCeiling) -> Vec<String> {
    let scenario = &study.loaded.scenario;
    let mut notes = match brief.at.filter(|_| scenario.grows_with_agents()) {
        _ if scenario.is_one_job() && !brief.is_bounded => {
            Vec::from_iter(study.of_topology(topology).last().and_then(time_of_job))
        }
        Some(count) if !brief.is_bounded => match &brief.by_demands {
            Some(estimate) => {
                vec![completed(study, topology, count), format!("estimated ceiling: {estimate}")]
            }
            None => without_ceiling(study, topology, count),
        },
        Some(count) if !brief.is_estimated() => {
            let next = brief.until.map(|next| format!("does not support {}", integer(next)));
            let estimate = brief.by_demands.as_ref().map(|estimate| format!("estimated ceiling: {estimate}"));
            [completed(study, topology, count)].into_iter().chain(next).chain(estimate).collect()
        }
        _ => vec![at_ceiling(study, topology, brief).unwrap_or_else(|| check(study, brief))],
    };
    let cause = brief.cause.as_ref().filter(|_| brief.is_bounded || !scenario.is_one_job());
    notes.extend(cause.map(|cause| format!("cause: {cause}")));
    let sharing = study.counts(topology).answer.basis.sharing.as_ref();
    notes.extend(sharing.and_then(|_| shorter_task(study, topology)));
    notes.extend(sharing.into_iter().flat_map(|sharing| reuse(study, sharing, brief)));
    notes
}

fn without_ceiling(study: &RunStudy<'_>, topology: usize, count: f64) -> Vec<String> {
    let limit =
        match study.counts(topology).answer.basis.range.as_ref().is_some_and(AnswerRange::changes_verdict) {
            true => "no ceiling up to there, unless inputs are worse",
            false => "no ceiling up to there",
        };
    vec![completed(study, topology, count), limit.to_owned()]
}

/// Such as `96 tasks/s with 1,000 agents`, for the largest supported count.
fn completed(study: &RunStudy<'_>, topology: usize, count: f64) -> String {
    let rate =
        study.counts(topology).throughput_hz().map(|hz| format!("{} with ", tasks(hz, study.rate_unit())));
    format!("{}{} {}", rate.unwrap_or_default(), integer(count), study.size_noun())
}

/// Such as `270 tasks/s (110 to 360), 2,600 agents`. Fewer agents are no defeat if they complete as much.
fn at_ceiling(study: &RunStudy<'_>, topology: usize, brief: &BriefCeiling) -> Option<String> {
    let count = brief.at.filter(|_| brief.is_estimated() && study.loaded.scenario.grows_with_agents())?;
    let counts = study.counts(topology);
    let unit = study.rate_unit();
    let noun = study.size_noun();
    let throughput_hz = counts.throughput_hz()?;
    let range = counts.answer.basis.range.as_ref();
    let range = range.filter(|range| range.ends.iter().all(|(_, end)| end.throughput_hz.is_some()));
    let ends = range.and_then(|range| range.of(|end| end.throughput_hz));
    let Some([lowest, highest]) = ends.filter(|ends| ends[1] >= DIFFERENT_FACTOR_MIN * ends[0]) else {
        let pace = if is_faster(study, topology) { ", each faster" } else { "" };
        return Some(format!("{}, {}{pace}", tasks(throughput_hz, unit), brief.with_noun));
    };
    let [rate, lowest, highest] =
        [throughput_hz, lowest, highest].map(|hz| integer(rounded(hz * unit.seconds(), 2)));
    let count = integer(rounded(count.floor(), 2));
    let size =
        if is_faster(study, topology) { format!("{count} faster {noun}") } else { format!("{count} {noun}") };
    Some(format!("{rate} {} ({lowest} to {highest}), {size}", unit.tasks_label()))
}

/// Whether an agent completes more tasks at the ceiling than in every topology that shares nothing.
fn is_faster(study: &RunStudy<'_>, topology: usize) -> bool {
    let pace_hz =
        |topology| Some(study.counts(topology).throughput_hz()? / BriefCeiling::of(study, topology).at?);
    let others = study.topologies().into_iter().filter(|other| !study.shares(*other));
    let paces = pace_hz(topology).zip(others.filter_map(pace_hz).reduce(f64::max));
    paces.is_some_and(|(own_hz, other_hz)| own_hz >= DIFFERENT_FACTOR_MIN * other_hz)
}

/// Such as `a task takes 5.9 s instead of 9.8 s`: the mean latency at the ceiling, and the best at a ceiling without sharing.
fn shorter_task(study: &RunStudy<'_>, topology: usize) -> Option<String> {
    let latency_s = |topology| {
        let throughput_hz = study.counts(topology).throughput_hz()?;
        let own = BriefCeiling::of(study, topology);
        closed_loop_latency_s(&study.loaded.scenario, own.at.filter(|_| own.is_estimated())?, throughput_hz)
    };
    let others = study.topologies().into_iter().filter(|other| !study.shares(*other));
    let own_s = latency_s(topology).filter(|time_s| *time_s > 0.0)?;
    let other_s = others.filter_map(latency_s).reduce(f64::min)?;
    let [own, other] = [own_s, other_s].map(|time_s| Notation::Seconds.number(time_s, 2));
    // A long think time would magnify the error of a throughput.
    (is_faster(study, topology) && other_s >= DIFFERENT_FACTOR_MIN * own_s)
        .then(|| format!("a task takes {own} instead of {other}"))
}

fn time_of_job(cell: &CellResult) -> Option<String> {
    let time = Notation::Seconds.number(cell.estimate_of(MetricKey::BacklogDoneMax)?.mean, 3);
    Some(format!("done in {time} with {}", agents(cell.cell.agent_count)))
}

/// The reuse and the wrong answers, each with its range over the kinds of queries.
fn reuse(study: &RunStudy<'_>, sharing: &Sharing, brief: &BriefCeiling) -> [String; 2] {
    let percent = |ratio: f64| integer(rounded(100.0 * ratio, if ratio < 0.01 { 1 } else { 2 }));
    let range = |of: fn(&Reuse) -> Option<f64>| {
        let all = || sharing.alternatives.iter().chain([&sharing.own]).filter_map(of);
        let [lowest, highest] = [all().fold(1.0, f64::min), all().fold(0.0, f64::max)].map(percent);
        if lowest == highest { "*".to_owned() } else { format!(" ({lowest} to {highest} %)*") }
    };
    let count = f64::from(sharing.agent_count);
    let load = match brief.at.is_some_and(|at| (at / count).max(count / at) < DIFFERENT_FACTOR_MIN) {
        true => String::new(),
        false => format!(" with {}", Terms::of(&study.loaded.scenario).count(count)),
    };
    let wrong = |ratio| format!("{} % wrong{}", percent(ratio), range(|one| one.wrong_ratio));
    [
        format!("reuses {} %{}{load}", percent(sharing.own.ratio), range(|one| Some(one.ratio))),
        sharing.own.wrong_ratio.map_or_else(|| "wrong answers unknown".to_owned(), wrong),
    ]
}

/// What the reuse rests on. It is empty without sharing.
pub(super) fn footnote(study: &RunStudy<'_>) -> String {
    let file = &study.loaded.file;
    let sharing_of = |topology| study.counts(topology).answer.basis.sharing.as_ref();
    let all: Vec<&Sharing> = study.topologies().into_iter().filter_map(sharing_of).collect();
    if all.is_empty() {
        return String::new();
    }
    let Some(queries) = file.workload.queries else {
        return "* For the scenario's problems. This assumes no false matches.".to_owned();
    };
    let kind = if let Some(preset) = queries.preset { preset.label() } else { "the scenario's queries" };
    let Horizon { warm_up, chosen, .. } = study.loaded.scenario.horizon;
    let is_steady = |lifetime: &SimDuration| warm_up >= Some(*lifetime);
    let lifetime = match file.knowledge.time_to_live {
        Some(lifetime) if is_steady(&lifetime) => Some(format!(", with answers kept for {lifetime}")),
        _ if chosen != Chosen::Nothing || study.loaded.scenario.lasts_until_done() => None,
        _ => Some(", in runs in which reuse still grows".to_owned()),
    };
    let mut alternatives = all.iter().flat_map(|one| &one.alternatives).peekable();
    let others = match (alternatives.peek().is_some(), alternatives.all(|one| one.wrong_ratio.is_some())) {
        (false, _) => "",
        (true, true) => " The ranges cover other kinds.",
        (true, false) => " The ranges cover other kinds, but the wrong answers of one are unknown.",
    };
    let forecast = study.findings.agents_at_end_of_data().map(|count| match count > 0.0 {
        true => format!(
            " Reuse is a forecast beyond {}.",
            Terms::of(&study.loaded.scenario).count(rounded(count, 1))
        ),
        false => " Reuse is a forecast.".to_owned(),
    });
    format!("* For {kind}{}.{others}{}", lifetime.unwrap_or_default(), forecast.unwrap_or_default())
}

/// The cores of the one machine that is saturated with the most agents, and its CPU time per completed task.
pub(super) fn law(study: &RunStudy<'_>, topology: usize) -> Option<String> {
    let (file, scenario) = (&study.loaded.file, &study.loaded.scenario);
    let sizes = study.sizes(topology);
    let is_steady =
        scenario.faults.is_empty() && scenario.workload.phases.is_empty() && !scenario.is_one_job();
    let last = sizes.last().filter(|_| is_steady)?;
    let resource = &last.judgement.most_utilized.as_ref()?.resource;
    let hosts = scenario.hosts;
    let is_alone = resource.instance.is_none() && hosts.is_none_or(|hosts| !hosts.runs_servers);
    let is_one_machine = match resource.id {
        ResourceId::Host => hosts?.count(last.agent_count()) == 1,
        ResourceId::Coordinator(_) => is_alone && file.stated_cpu().hub_of(topology)?.supervisor.is_none(),
        ResourceId::Database => is_alone && scenario.topologies[topology].database()?.count == Some(1),
        ResourceId::Store(_) => is_alone,
        _ => false,
    };
    if !is_one_machine || resource.utilization < SATURATED_RATIO {
        return None;
    }
    let cores: f64 = file.keys().size_of(topology, &resource.id)?.text.parse().ok()?;
    let demand_s = |cell: &CellResult| {
        let queue = queue_loads(&cell.runs).into_iter().find(|queue| queue.resource.id == resource.id)?;
        Some(cores * queue.resource.utilization.min(1.0) / cell.estimate_of(MetricKey::Throughput)?.mean)
    };
    // Heartbeats and unfinished work make the demand of an overload another one, and then there is no plateau.
    let saturated_s = demand_s(last.cell)?;
    let supported_s =
        demand_s(study.cell_of(topology, study.counts(topology).answer.ceiling.holds_at? as u32)?)?;
    let is_constant = (saturated_s / supported_s).max(supported_s / saturated_s) < DIFFERENT_FACTOR_MIN;
    let owner =
        if resource.kind == ResourceKind::Store { format!("{}: ", resource.name()) } else { String::new() };
    let noun = if cores == 1.0 { "core" } else { "cores" };
    is_constant
        .then(|| format!("{owner}{} {noun} ÷ {}", integer(cores), Notation::Seconds.number(saturated_s, 2)))
}
