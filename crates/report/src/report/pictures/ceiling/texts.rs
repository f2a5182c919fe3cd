//! The texts of the overview chart: its finding, what it rests on, and the notes on each line.

use ceiling_charts::OverviewLine;
use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{counted, rounded};
use ceiling_study::judge::AnswerRange;
use ceiling_study::run::CellResult;
use ceiling_wording::notation::Notation;
use ceiling_wording::outlook::tasks;
use ceiling_wording::phrases::{agents, integer, limit_label};
use ceiling_wording::terms::Terms;

use super::super::supported::Finding;
use crate::report::RunStudy;
use crate::report::sharing_notes::agents_at_end_of_data;
use crate::report::unequal_cores::UnequalCores;

/// Topologies complete the same work at their ceilings if it differs by at most this factor.
const SAME_FACTOR_MAX: f64 = 1.03;

/// States the ceiling at which the least work completes, or else the lowest bound or the largest need.
pub(super) fn finding(study: &RunStudy<'_>, findings: &[Finding]) -> String {
    by_completed_work(study, findings).unwrap_or_else(|| by_agent_count(study, findings))
}

fn by_completed_work(study: &RunStudy<'_>, findings: &[Finding]) -> Option<String> {
    let with_rate =
        |(topology, finding)| Some((finding, study.supported_sizes(topology).outlook()?.throughput_hz));
    let all = study.topologies().into_iter().zip(findings).filter(|(_, finding)| finding.is_estimated());
    let all: Vec<(&Finding, f64)> = all.filter_map(with_rate).collect();
    let (least, least_hz) = all.iter().min_by(|one, other| one.1.total_cmp(&other.1))?;
    let cause = least.cause.as_ref().filter(|_| study.loaded.scenario.grows_with_agents())?;
    let same = all.iter().filter(|(one, hz)| one.cause == least.cause && *hz <= SAME_FACTOR_MAX * least_hz);
    let subject = match same.count() {
        1 => format!("{} supports {}", least.name, least.with_noun),
        count => format!("{count} topologies reach their ceiling at {}", tasks(*least_hz, study.rate_unit())),
    };
    Some(format!("{subject}. Cause: {cause}"))
}

fn by_agent_count(study: &RunStudy<'_>, findings: &[Finding]) -> String {
    let (scenario, noun) = (&study.loaded.scenario, study.size_noun());
    let (grows, largest) = (scenario.grows_with_agents(), scenario.agent_counts.last().copied().unwrap_or(0));
    let rank = |finding: &Finding| finding.at.map_or(f64::MIN, |count| if grows { count } else { -count });
    let bounded = findings.iter().filter(|one| one.is_bounded);
    let worst = bounded.min_by(|one, other| rank(one).total_cmp(&rank(other)));
    // Work that a fault stops has no ceiling either.
    let is_unlimited = grows
        && study.loaded.file.fault.is_empty()
        && findings.iter().all(|one| one.at >= Some(largest.into()));
    match worst {
        Some(worst) => format!("{}: {}", worst.name, statement(study, worst)),
        None if is_unlimited => format!("No ceiling up to {} {noun}", integer(largest)),
        None => format!("Completed work by number of {noun}"),
    }
}

/// What is known about the ceiling of a topology, or about the agents that it needs.
fn statement(study: &RunStudy<'_>, finding: &Finding) -> String {
    let (grows, noun) = (study.loaded.scenario.grows_with_agents(), study.size_noun());
    let summary = &finding.with_noun;
    match finding.at.zip(finding.until).map(|(at, until)| (integer(at), integer(until))) {
        Some((at, until)) if grows => format!("supports {at} {noun}, but not {until}"),
        Some((at, until)) => format!("{at} {noun} are enough, but not {until}"),
        None if grows => format!("ceiling: {summary}"),
        None if finding.is_undecided => summary.clone(),
        None if finding.at.is_none() => "no count that ran is enough".to_owned(),
        None => format!("needs {summary}"),
    }
}

/// Explains the dots and the whiskers of the large panel.
pub(super) fn marks(study: &RunStudy<'_>, lines: &[OverviewLine]) -> String {
    let limits = study.loaded.scenario.ceiling.limits.iter();
    let limits: Vec<String> = limits.map(|limit| limit_label(&limit.text)).collect();
    let limits = if limits.is_empty() { "stable queues".to_owned() } else { limits.join(", ") };
    let marks: Vec<_> = lines.iter().filter_map(|line| line.ceiling).collect();
    let noun = if study.loaded.scenario.grows_with_agents() { "ceiling" } else { "need" };
    match (marks.is_empty(), marks.iter().any(|mark| mark.range.is_some())) {
        (true, _) => format!("requirement: {limits}"),
        (false, false) => format!("● {noun}: {limits}"),
        (false, true) => format!("● {noun} ({limits}), with the range of its inputs"),
    }
}

/// The ceiling and its cause, the throughput if there is no ceiling, and the reuse with its wrong answers.
pub(super) fn notes(study: &RunStudy<'_>, topology: usize, finding: &Finding) -> Vec<String> {
    let (scenario, noun) = (&study.loaded.scenario, study.size_noun());
    let (grows, sizes) = (scenario.grows_with_agents(), study.supported_sizes(topology));
    let mut notes = match finding.at.filter(|_| grows && !finding.is_bounded) {
        Some(count) => {
            let range = sizes.basis.and_then(|basis| basis.range.as_ref());
            let limit = match range.is_some_and(AnswerRange::changes_verdict) {
                true => "no ceiling up to there, unless inputs are worse",
                false => "no ceiling up to there",
            };
            let rate = sizes
                .outlook()
                .map(|outlook| format!("{} with ", tasks(outlook.throughput_hz, study.rate_unit())));
            vec![format!("{}{} {noun}", rate.unwrap_or_default(), integer(count)), limit.to_owned()]
        }
        None => vec![statement(study, finding)],
    };
    notes.extend(finding.cause.as_ref().map(|cause| format!("cause: {cause}")));
    if scenario.is_one_job() && !finding.is_bounded {
        notes = Vec::from_iter(study.of_topology(topology).last().and_then(time_of_job));
    }
    let shares = !study.loaded.file.topology[topology].learning.description().is_baseline;
    let cell = study.of_topology(topology).last().filter(|_| shares);
    let percent = |metric| Some(Notation::Percent.number(cell?.estimate_of(metric)?.mean, 2));
    let wrong = percent(MetricKey::WrongByReuse).or_else(|| percent(MetricKey::WrongAnswers));
    let wrong = wrong.map_or("wrong ones unknown".to_owned(), |wrong| format!("{wrong} wrong"));
    notes.extend(percent(MetricKey::Reuse).map(|reuse| format!("{reuse} of answers reused, {wrong}")));
    notes
}

fn time_of_job(cell: &CellResult) -> Option<String> {
    let time = Notation::Seconds.number(cell.estimate_of(MetricKey::BacklogDoneMax)?.mean, 3);
    Some(format!("done in {time} with {}", agents(cell.cell.agent_count)))
}

/// States what the chart rests on: the measured hub, any unequal cores, the databases, the queries and the hosts.
pub(super) fn subtitle(study: &RunStudy<'_>) -> String {
    let (file, scenario) = (&study.loaded.file, &study.loaded.scenario);
    let terms = Terms::of(scenario);
    let hub_of = |topology| study.loaded.measured_hub(topology);
    let name_of = |topology| hub_of(topology).map(|(preset, history)| (&preset.name, history));
    let result = hub_of(0).filter(|_| (1..file.topology.len()).all(|other| name_of(other) == name_of(0)));
    let result = result.map(|(preset, history)| {
        let cpu = Notation::Seconds.number(preset.cpu_at(history).as_s(), 2);
        format!(
            "{cpu} of CPU per result of {}, as measured in {}",
            counted(preset.calls, "model call"),
            preset.label
        )
    });
    let cores = UnequalCores::of(study).map(|cores| format!("unequal cores for results: {}", cores.range()));
    let sizes: Vec<f64> =
        file.topology.iter().filter_map(|one| Some(one.database.as_ref()?.cores.get())).collect();
    let database = sizes.first().filter(|first| sizes.iter().all(|cores| cores == *first));
    let database = database.map(|cores| format!("cores per database: {}", integer(*cores)));
    let queries = file.workload.queries.and_then(|queries| queries.preset).map(|preset| {
        let lifetime = file.knowledge.time_to_live.map(|lifetime| format!(" for {lifetime}"));
        format!(
            "{}, reused from a similarity of {}{}",
            preset.label(),
            file.knowledge.threshold.get(),
            lifetime.unwrap_or_default()
        )
    });
    let forecast = agents_at_end_of_data(study).map(|count| match count > 0.0 {
        true => format!("reuse is a forecast beyond {}", terms.count(rounded(count, 1))),
        false => "reuse is a forecast".to_owned(),
    });
    let hosts = scenario.behavior.hosts.map(|hosts| match hosts.agents_each {
        Some(each) => format!("hosts: {} for {} each", counted(hosts.cores, "core"), terms.count(each)),
        None => format!("hosts: {} × {}", hosts.fixed_count, counted(hosts.cores, "core")),
    });
    let quota = (file.provider.is_none() && file.model.is_empty()).then(|| "no model quota".to_owned());
    let has_presets = result.is_some() || queries.is_some();
    let parts: Vec<String> =
        [result, cores, database, hosts, queries, forecast, quota].into_iter().flatten().collect();
    let facts = (!parts.is_empty()).then(|| format!("Simulated: {}", parts.join(" · ")));
    // The question describes a scenario that has no presets.
    format!("{} {}", if has_presets { "" } else { &scenario.question }, facts.unwrap_or_default())
}
