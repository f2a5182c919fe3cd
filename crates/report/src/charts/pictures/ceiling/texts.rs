//! The headings of the overview chart: its finding, what it rests on, and the meaning of its dots.

use ceiling_charts::OverviewLine;
use ceiling_numbers::RateUnit;
use ceiling_numbers::counted;
use ceiling_wording::notation::Notation;
use ceiling_wording::outlook::throughput;
use ceiling_wording::phrases::{integer, limit_label};
use ceiling_wording::terms::Terms;

use crate::studies::RunStudy;
use crate::text::brief_ceiling::BriefCeiling;

/// Topologies complete the same work at their ceilings if it differs by at most this factor.
const SAME_FACTOR_MAX: f64 = 1.03;

/// States the ceiling at which the least work completes, or else the lowest bound or the largest need.
pub(super) fn title(study: &RunStudy<'_>, briefs: &[BriefCeiling]) -> String {
    by_completed_work(study, briefs).unwrap_or_else(|| by_agent_count(study, briefs))
}

fn by_completed_work(study: &RunStudy<'_>, briefs: &[BriefCeiling]) -> Option<String> {
    let with_rate = |(topology, brief)| Some((brief, study.counts(topology).throughput_hz()?));
    let all = study.topologies().into_iter().zip(briefs).filter(|(_, brief)| brief.is_estimated());
    let all: Vec<(&BriefCeiling, f64)> = all.filter_map(with_rate).collect();
    let (least, least_hz) = all.iter().min_by(|one, other| one.1.total_cmp(&other.1))?;
    let cause = least.cause.as_ref().filter(|_| study.loaded.scenario.grows_with_agents())?;
    let same = all.iter().filter(|(one, hz)| one.cause == least.cause && *hz <= SAME_FACTOR_MAX * least_hz);
    let subject = match same.count() {
        1 => format!("{} supports {}", least.name, least.with_noun),
        count => format!("{count} topologies reach their ceiling at {}", tasks(*least_hz, study.rate_unit())),
    };
    Some(format!("{subject}. Cause: {cause}"))
}

fn by_agent_count(study: &RunStudy<'_>, briefs: &[BriefCeiling]) -> String {
    let (scenario, noun) = (&study.loaded.scenario, study.size_noun());
    let (grows, largest) = (scenario.grows_with_agents(), scenario.agents.of_last_cell());
    let rank = |brief: &BriefCeiling| brief.at.map_or(f64::MIN, |count| if grows { count } else { -count });
    let bounded = briefs.iter().filter(|one| one.is_bounded);
    let worst = bounded.min_by(|one, other| rank(one).total_cmp(&rank(other)));
    // Work that a fault stops has no ceiling either.
    let is_unlimited = grows
        && study.loaded.file.fault.is_empty()
        && briefs.iter().all(|one| one.at >= Some(largest.into()));
    match worst {
        Some(worst) => format!("{}: {}", worst.name, check(study, worst)),
        None if is_unlimited => format!("No ceiling up to {} {noun}", integer(largest)),
        None => format!("Completed work by number of {noun}"),
    }
}

/// What is known about the ceiling of a topology, or about the agents that it needs.
pub(super) fn check(study: &RunStudy<'_>, brief: &BriefCeiling) -> String {
    let (grows, noun) = (study.loaded.scenario.grows_with_agents(), study.size_noun());
    let summary = &brief.with_noun;
    match brief.at.zip(brief.until).map(|(at, until)| (integer(at), integer(until))) {
        Some((at, until)) if grows => format!("supports {at} {noun}, but not {until}"),
        Some((at, until)) => format!("{at} {noun} are enough, but not {until}"),
        None if grows => format!("ceiling: {summary}"),
        None if brief.is_undecided => summary.clone(),
        None if brief.at.is_none() => "no count that ran is enough".to_owned(),
        None => format!("needs {summary}"),
    }
}

/// Explains the dots of the large panel.
pub(super) fn marks(study: &RunStudy<'_>, lines: &[OverviewLine]) -> String {
    let limits = study.loaded.limits_of(&study.topologies()).into_iter();
    let limits: Vec<String> = limits.map(|(names, limit)| names + &limit_label(&limit.text)).collect();
    let limits = if limits.is_empty() { "stable queues".to_owned() } else { limits.join(", ") };
    let noun = if study.loaded.scenario.grows_with_agents() { "ceiling" } else { "need" };
    let ends = |topology| study.counts(topology).answer.basis.range.as_ref()?.ceilings();
    let has_range = study.topologies().into_iter().any(|topology| ends(topology).is_some());
    match lines.iter().any(|line| line.ceiling.is_some()) {
        true if has_range => format!("● {noun}: {limits}. Its range follows from uncertain inputs."),
        true => format!("● {noun}: {limits}"),
        false => format!("requirement: {limits}"),
    }
}

/// States what the chart rests on: the measured CPU time, unequal cores that no law shows, and a missing quota.
pub(super) fn subtitle(study: &RunStudy<'_>, lines: &[OverviewLine]) -> String {
    let file = &study.loaded.file;
    let hub_of = |topology| study.loaded.file.stated_cpu().measured_hub(topology);
    let name_of = |topology| hub_of(topology).map(|(preset, history)| (&preset.name, history));
    let result = hub_of(0).filter(|_| (1..file.topology.len()).all(|other| name_of(other) == name_of(0)));
    let result = result.map(|(preset, history)| {
        let cpu = Notation::Seconds.number(preset.cpu_at(history).as_s(), 2);
        let calls = counted(preset.calls, "model call");
        format!("The result of {calls} takes {cpu} of CPU, as measured in {}.", preset.label)
    });
    let is_per_result = || file.stated_cpu().result_of(0).is_some_and(|result| result.calls.is_some());
    let shares = is_per_result() && study.topologies().into_iter().any(|topology| study.shares(topology));
    let has_hub = |topology: &usize| file.stated_cpu().hub_of(*topology).is_some();
    let is_mixed = study.topologies().iter().any(has_hub) && !study.topologies().iter().all(has_hub);
    let reuse = result.as_ref().and(match (shares, is_mixed) {
        (true, true) => Some("A tie is assumed: it takes as much after a reuse, and without a hub."),
        (true, false) => Some("A reused answer is assumed to take as much."),
        (false, true) => Some("A tie is assumed: it takes as much without a hub."),
        (false, false) => None,
    });
    let cores = study.findings.unequal_cores().filter(|_| lines.iter().any(|line| line.law.is_none()));
    let cores = cores.map(|cores| cores.range().map(integer).collect::<Vec<_>>().join(" to "));
    let cores = cores.map(|range| format!("The designs have unequal cores for results: {range}."));
    let quota = (!file.has_model()).then_some("No model quota: a real one often comes first.");
    // The question describes a scenario that has no preset.
    let question = result.is_none().then_some(study.loaded.scenario.question.as_str());
    let parts =
        [question, Some("Simulated."), result.as_deref(), reuse, delivery(study), cores.as_deref(), quota];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
}

/// How outcomes reach the agents, if all topologies that have a choice agree in it.
fn delivery(study: &RunStudy<'_>) -> Option<&'static str> {
    let mut all = study.loaded.file.topology.iter().filter_map(|one| one.learning.effects().delivery);
    all.next().filter(|first| all.all(|other| other == *first))
}

/// A throughput in the unit of the chart's axis.
pub(super) fn tasks(hz: f64, rate_unit: RateUnit) -> String {
    throughput(hz, &Terms { rate_unit, ..Terms::default() })
}
