//! Run answer: what the runs of a scenario say about its question, in a sentence for each topology.

use std::fmt::Write;

use super::caveats::{caveats, failure_caveat, failure_words};
use super::headline_metric::HeadlineMetric;
use super::table::{Notation, count};
use super::{Study, SweepStudy};
use crate::experiment::{CellResult, FailedWork, fullest_resource};
use crate::metrics::{Metric, ResourceKind, ResourceLoad, RunStatus};
use crate::scenario::{Limit, Limited, Loaded};

/// A resource is too busy to be relied on from here on: the usual limit of `ceiling find`.
const BUSY_MAX: f64 = 0.8;

/// From here on a resource is full.
const FULL: f64 = 0.95;

/// A sentence for each topology: when a backlog is done, how many agents are carried, or the figure that the scenario
/// states something about.
pub fn run_answers(study: &SweepStudy<'_>) -> String {
    let mut text = String::new();
    let first = study.first();
    for topology in first.topologies() {
        if let Some(sentence) = answer(study, &first, topology) {
            let _ = writeln!(text, "{sentence}");
        }
    }
    text
}

fn answer(swept: &SweepStudy<'_>, study: &Study<'_>, topology: usize) -> Option<String> {
    let cells: Vec<&CellResult> = study.of_topology(topology).collect();
    let name = study.topology_name(cells.first()?);
    let is_measured = |metric| cells.iter().any(|cell| cell.estimate(metric).is_some());
    let backlog = study.loaded.scenario.workload.backlog.map(|_| end_of_backlog(study.loaded));
    let is_idle = |cell: &&CellResult| {
        let done = cell.estimate(Metric::Throughput);
        cell.status() != RunStatus::Unstable && done.is_none_or(|done| done.mean == 0.0)
    };
    if backlog.is_none() && cells.iter().all(is_idle) {
        if let Some(failed) = FailedWork::of(&cells.last()?.runs) {
            return Some(format!("With {name}, nothing is completed: {}.", failure_words(failed)));
        }
        return Some(format!(
            "With {name}, nothing was done in the time of a run: give it a longer `duration`."
        ));
    }
    let is_other = |limit: &Limit| !limit.limited.is_busy_share() && limit.figure() != backlog;
    let has_other_limit = study.loaded.scenario.ceiling.limits.first().is_some_and(is_other)
        && study.loaded.file.ceiling.is_some();
    if let Some(metric) = backlog.filter(|_| !swept.is_swept() && !has_other_limit) {
        return time_of_backlog(study, name, &cells, metric);
    }
    let asked = HeadlineMetric::of(study.loaded, is_measured)?;
    let headline = match asked.metric {
        Metric::BusiestResource if is_measured(Metric::LateStarts) => Metric::LateStarts,
        metric => metric,
    };
    let metric = match backlog {
        Some(metric) if headline == Metric::BusiestResource => metric,
        _ => headline,
    };
    let limit = written_limit(study.loaded, metric).filter(|_| !swept.is_swept());
    if let Some(limit) = limit {
        let answer = held(name, &cells, limit, study.loaded.scenario.grows_with_agents())?;
        let holds = |cell: &CellResult| cell.estimate(metric).is_some_and(|one| limit.holds(one.mean));
        let caveats = caveats_of_largest(study, &cells, |cell| limit.limited.is_busy_share() && holds(cell));
        return Some(answer + &failures_of_named(study, &cells, holds) + &caveats);
    }
    if !swept.is_swept() && matches!(metric, Metric::BusiestResource | Metric::GateBusy) {
        let answer = match study.loaded.scenario.grows_with_agents() {
            true => carried(name, &cells),
            false => enough(name, &cells),
        };
        return Some(
            answer?
                + &failures_of_named(study, &cells, is_carried)
                + &caveats_of_largest(study, &cells, is_carried),
        );
    }
    let (from, to) = ends(swept, study, topology, &HeadlineMetric { metric, ..asked.clone() })?;
    let what = format!("{}{}", super::metric_words::phrase(metric), asked.whose(study.loaded));
    let name = match cells.last().filter(|_| swept.is_swept() && cells.len() > 1) {
        Some(largest) => format!("{name} with {}", agents(largest)),
        None => name.to_owned(),
    };
    Some(match from == to {
        true => format!("{name}: {what} {from}."),
        false => format!("{name}: {what} {from}; {to}."),
    })
}

/// The failed work of the swarm that an answer names: the largest that is carried, or the smallest that is enough.
fn failures_of_named(
    study: &Study<'_>,
    cells: &[&CellResult],
    holds: impl Fn(&CellResult) -> bool,
) -> String {
    let scenario = &study.loaded.scenario;
    let named = match scenario.grows_with_agents() {
        true => cells.iter().take_while(|cell| holds(cell)).last(),
        false => cells.iter().find(|cell| holds(cell)),
    };
    failure_caveat(scenario, named.and_then(|cell| FailedWork::of(&cell.runs)))
}

/// The caveats of the largest swarm of which an answer says that it is within its limit.
fn caveats_of_largest(
    study: &Study<'_>,
    cells: &[&CellResult],
    holds: impl Fn(&CellResult) -> bool,
) -> String {
    let largest = cells.iter().rfind(|cell| holds(cell));
    let scenario = &study.loaded.scenario;
    largest.map_or_else(String::new, |cell| {
        caveats(scenario, scenario.closes_at(cell.cell.agent_count).as_s(), &cell.runs)
    })
}

/// A figure of the first and of the last cell: over the sizes, or the largest size over the values of a sweep. Of several
/// axes only the first varies, unless all do together.
fn ends(
    swept: &SweepStudy<'_>,
    study: &Study<'_>,
    topology: usize,
    asked: &HeadlineMetric,
) -> Option<(String, String)> {
    let of_cell = |cell: &CellResult| {
        let failed =
            FailedWork::of(&cell.runs).filter(|_| !matches!(asked.metric, Metric::Lost | Metric::GivenUp));
        let failed = failed.map_or_else(String::new, |failed| format!(" ({})", failure_words(failed)));
        Some(figure(asked.cells(std::slice::from_ref(cell)).first()?, asked.metric)? + &failed)
    };
    let mut told = Vec::new();
    if swept.is_swept() {
        let axes = swept.loaded.axes();
        let mut others: Option<Vec<String>> = None;
        let is_zipped = swept.loaded.is_zipped();
        swept.visit(|values, study| {
            let own = values[1..].to_vec();
            if *others.get_or_insert_with(|| own.clone()) != own && !is_zipped {
                return;
            }
            let cell = study.of_topology(topology).last();
            let figure = cell.and_then(of_cell);
            let at = axes.iter().zip(values).map(|(axis, value)| format!("{} = {value}", axis.name()));
            told.extend(figure.map(|figure| format!("{figure} at {}", at.collect::<Vec<_>>().join(", "))));
        });
    } else {
        let cells = study.of_topology(topology);
        told.extend(cells.filter_map(|cell| Some(format!("{} with {}", of_cell(cell)?, agents(cell)))));
    }
    Some((told.first()?.clone(), told.last()?.clone()))
}

/// A mean in the unit of its metric.
fn figure(cell: &CellResult, metric: Metric) -> Option<String> {
    let mean = cell.estimate(metric)?.mean;
    Some(match metric.unit() {
        "s" => Notation::Seconds.number(mean, 3),
        "1/s" if mean > 0.0 && mean < 0.01 => format!("{} /h", count(3600.0 * mean)),
        "1/s" => format!("{} /s", count(mean)),
        "1" if metric.name().contains("_ratio") => Notation::Percent.number(mean, 3),
        "B" => format!("{} B", count(mean)),
        _ => count(mean),
    })
}

/// The size of a cell with the noun.
fn agents(cell: &CellResult) -> String {
    match cell.cell.agent_count {
        1 => "1 agent".to_owned(),
        agents => format!("{agents} agents"),
    }
}

/// The size of a cell with the noun and the verb.
fn agents_are(cell: &CellResult) -> String {
    let verb = if cell.cell.agent_count == 1 { "is" } else { "are" };
    format!("{} {verb}", agents(cell))
}

/// The limit of a metric, if the scenario itself gives one.
fn written_limit(loaded: &Loaded, metric: Metric) -> Option<&Limit> {
    let limits = &loaded.scenario.ceiling.limits;
    let is_of = |limit: &&Limit| limit.limited == Limited::Metric(metric);
    loaded.file.ceiling.as_ref().and_then(|_| limits.iter().find(is_of))
}

/// With how many agents a limit holds: how many are enough for it, or up to how many if their work grows with them.
fn held(name: &str, cells: &[&CellResult], limit: &Limit, grows: bool) -> Option<String> {
    let metric = limit.figure()?;
    let holds = |cell: &CellResult| cell.estimate(metric).is_some_and(|estimate| limit.holds(estimate.mean));
    let text = &limit.text;
    let told = |cell: &CellResult| figure(cell, metric).unwrap_or_else(|| "no run has figures".to_owned());
    let turn = cells.iter().position(|cell| holds(cell) != grows);
    let Some(turn) = turn else {
        let last = cells.last()?;
        return Some(match grows {
            true => format!("With {name}, {text} holds up to {}: {}.", agents(last), told(last)),
            false => format!("With {name}, {} not enough for {text}: {}.", agents_are(last), told(last)),
        });
    };
    let (cell, before) = (cells[turn], turn.checked_sub(1).map(|before| cells[before]));
    let Some(before) = before else {
        return Some(match grows {
            true => format!("With {name}, {text} does not hold with {}: {}.", agents(cell), told(cell)),
            false => format!("With {name}, {} enough for {text}: {}.", agents_are(cell), told(cell)),
        });
    };
    let (holding, other) = if grows { (before, cell) } else { (cell, before) };
    let first = match grows {
        true => format!("{text} holds up to {}", agents(holding)),
        false => format!("{} enough for {text}", agents_are(holding)),
    };
    Some(format!("With {name}, {first}: {}; {} with {}.", told(holding), told(other), agents(other)))
}

/// What tells that a backlog is gone.
fn end_of_backlog(loaded: &Loaded) -> Metric {
    match loaded.scenario.workload.arrivals.rate_hz(1) {
        Some(hz) if hz > 0.0 => Metric::CaughtUp,
        _ => Metric::BacklogDoneMax,
    }
}

/// When the work is done that waited: how many agents do it in time, if it has a deadline.
fn time_of_backlog(study: &Study<'_>, name: &str, cells: &[&CellResult], metric: Metric) -> Option<String> {
    let deadline = study.loaded.scenario.workload.backlog?.deadline;
    let is_settled = |cell: &CellResult| match metric {
        Metric::CaughtUp => study.has_caught_up(cell),
        _ => cell.status() == RunStatus::Complete,
    };
    let is_in_time = |cell: &CellResult| {
        let mean_s = cell.estimate(metric).map(|estimate| estimate.mean);
        is_settled(cell)
            && FailedWork::of(&cell.runs).is_none()
            && deadline.zip(mean_s).is_some_and(|(deadline, mean_s)| mean_s <= deadline.as_s())
    };
    let told = |cell: &CellResult| {
        let (agents, is_one) = (agents(cell), cell.cell.agent_count == 1);
        if cell.status() == RunStatus::Unstable {
            return Some(format!(
                "{} not done: work is stuck, or takes more events than `[budget]` allows",
                agents_are(cell)
            ));
        }
        let after = figure(cell, metric)?;
        if let Some(failed) = FailedWork::of(&cell.runs).filter(|_| is_settled(cell)) {
            return Some(format!("nothing waits for {agents} after {after}, but {}", failure_words(failed)));
        }
        Some(match (metric == Metric::CaughtUp, is_settled(cell)) {
            (true, true) => {
                format!("{agents} {} caught up after {after}", if is_one { "has" } else { "have" })
            }
            (true, false) if cell.status() == RunStatus::NoSteadyState => {
                format!(
                    "{agents} never {} up: more work comes than they do",
                    if is_one { "catches" } else { "catch" }
                )
            }
            (true, false) => {
                format!("{agents} {} not caught up after {after}", if is_one { "has" } else { "have" })
            }
            (false, true) => format!("{} done after {after}", agents_are(cell)),
            (false, false) => format!("{} done after more than {after}", agents_are(cell)),
        })
    };
    let (first, last) = (cells.first()?, cells.last()?);
    let text = match (deadline, cells.iter().position(|cell| is_in_time(cell))) {
        (None, _) if cells.len() == 1 => format!("With {name}, {}", told(first)?),
        (None, _) => format!("With {name}, {}; {}", told(first)?, told(last)?),
        (Some(deadline), Some(enough)) => {
            let fewer = enough.checked_sub(1).and_then(|fewer| told(cells[fewer]));
            let fewer = fewer.map_or_else(String::new, |fewer| format!("; {fewer}"));
            format!(
                "With {name}, {} enough for a deadline of {deadline}: {}{fewer}",
                agents_are(cells[enough]),
                told(cells[enough])?
            )
        }
        (Some(deadline), None) => format!("With {name}, no size is done within {deadline}: {}", told(last)?),
    };
    Some(format!("{text}.{}", full_beside_agents(last)))
}

/// What keeps work waiting when it does not wait for agents.
fn full_beside_agents(cell: &CellResult) -> String {
    let full = fullest_resource(&cell.runs).filter(|load| load.busy_ratio >= FULL);
    let is_other =
        |load: &ResourceLoad| !matches!(load.kind, ResourceKind::Agents | ResourceKind::AgentsBroughtAlong);
    full.filter(is_other).map_or_else(String::new, |load| {
        let busy = Notation::Percent.number(load.busy_ratio.min(1.0), 3);
        format!(" With {}, {} is full: {busy} busy.", agents(cell), load.name)
    })
}

/// How many agents are enough for work that does not grow with them.
fn enough(name: &str, cells: &[&CellResult]) -> Option<String> {
    let last = cells.last()?;
    Some(match cells.iter().position(|cell| is_carried(cell)) {
        Some(0) => format!("With {name}, {} enough: {}.", agents_are(cells[0]), fullest(cells[0])),
        Some(enough) => {
            let (enough, fewer) = (cells[enough], cells[enough - 1]);
            let verb = if fewer.cell.agent_count == 1 { "is" } else { "are" };
            let too_few = format!("{} {verb} not: {}", fewer.cell.agent_count, fullest(fewer));
            format!("With {name}, {} enough: {}; {too_few}.", agents_are(enough), fullest(enough))
        }
        None => format!("With {name}, {} not enough: {}.", agents_are(last), fullest(last)),
    })
}

fn is_carried(cell: &CellResult) -> bool {
    cell.estimate(Metric::BusiestResource).is_some_and(|busy| busy.mean <= BUSY_MAX) && !is_growing(cell)
}

/// Whether the backlog grows in most runs.
fn is_growing(cell: &CellResult) -> bool {
    2 * cell.runs.iter().filter(|run| run.summary.is_growing).count() > cell.runs.len()
}

/// The fullest resource of a cell, with its busy share.
fn fullest(cell: &CellResult) -> String {
    match fullest_resource(&cell.runs) {
        Some(load) if load.busy_ratio <= BUSY_MAX && is_growing(cell) => "the backlog grows".to_owned(),
        Some(load) if load.busy_ratio > 0.0 => {
            format!("{} {} busy", load.name, Notation::Percent.number(load.busy_ratio.min(1.0), 3))
        }
        _ if cell.estimate(Metric::BusiestResource).is_some() => "nothing is full".to_owned(),
        _ => "no run has figures".to_owned(),
    }
}

/// Up to which size nothing is too full.
fn carried(name: &str, cells: &[&CellResult]) -> Option<String> {
    let (first, last) = (cells.first()?, cells.last()?);
    Some(match cells.iter().position(|cell| !is_carried(cell)) {
        None => format!("{name} can carry {}: {}.", agents(last), fullest(last)),
        Some(0) => format!("{name} cannot carry {}: {}.", agents(first), fullest(first)),
        Some(end) => format!(
            "{name} can carry {}, and not {}: {}.",
            agents(cells[end - 1]),
            cells[end].cell.agent_count,
            fullest(cells[end])
        ),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::samples::Sample;

    #[test]
    fn what_is_carried_is_told_of_each_topology() {
        let sample = Sample::without_problems();
        let study = sample.study();
        let told: Vec<String> = study
            .topologies()
            .into_iter()
            .filter_map(|topology| carried("it", &study.of_topology(topology).collect::<Vec<_>>()))
            .collect();
        let expected = [
            "it can carry 100 agents, and not 1000: hub 90.0 % busy.",
            "it can carry 1000 agents: nothing is full.",
        ];
        assert_eq!(told, expected);
    }
    #[test]
    fn a_limit_holds_from_a_size_on_or_up_to_one() {
        let sample = Sample::without_problems();
        let study = sample.study();
        let cells: Vec<&CellResult> = study.of_topology(study.topologies()[0]).skip(1).take(2).collect();
        let told = |limit: &str, grows: bool| {
            let limit = Limit::from_text(limit).unwrap_or_else(|mistake| panic!("{mistake:?}"));
            held("it", &cells, &limit, grows).expect("all cells have figures")
        };
        let expected = "With it, hub CPU <= 20 % holds up to 100 agents: 9.00 %; 90.0 % with 1000 agents.";
        assert_eq!(told("hub CPU <= 20 %", true), expected);
        let expected = "With it, 1000 agents are enough for hub CPU >= 20 %: 90.0 %; 9.00 % with 100 agents.";
        assert_eq!(told("hub CPU >= 20 %", false), expected);
        assert_eq!(
            told("hub CPU <= 95 %", true),
            "With it, hub CPU <= 95 % holds up to 1000 agents: 90.0 %."
        );
        let expected = "With it, 100 agents are enough for hub CPU <= 95 %: 9.00 %.";
        assert_eq!(told("hub CPU <= 95 %", false), expected);
        let expected = "With it, hub CPU <= 1 % does not hold with 100 agents: 9.00 %.";
        assert_eq!(told("hub CPU <= 1 %", true), expected);
        let expected = "With it, 1000 agents are not enough for hub CPU >= 95 %: 90.0 %.";
        assert_eq!(told("hub CPU >= 95 %", false), expected);
    }
}
