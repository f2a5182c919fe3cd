//! The answer of a run as a few tiles for each topology, which open its page.

mod at_load;

use ceiling_answer::answer::{Answer, Finding, Load, Note, Remark, Verdict};
use ceiling_core::metrics::ResourceLoad;
use ceiling_search::search::{SizeJudgement, follows_demands};
use ceiling_wording::ceiling_value::{CeilingValue, estimated, range_of_estimate};
use ceiling_wording::form::LineRecord;
use ceiling_wording::loads;
use ceiling_wording::outlook::load_at;
use ceiling_wording::terms::Terms;
use serde::Serialize;

use self::at_load::{AtLoad, cost, faults, is_supported, latency, wrong_answers};
use super::brief_ceiling::BriefCeiling;
use super::overview::form_and_table;
use crate::studies::status::is_in_first_wave;
use crate::studies::{RunStudy, SweepStudy};

/// The first screen of a page.
#[derive(Serialize)]
pub(crate) struct Tiles {
    /// What an agent count counts.
    noun: &'static str,
    /// A sweep, a backlog and a recording have none, because their answer is no agent count.
    rows: Vec<Row>,
    /// The topologies and agent counts whose throughput is that of the start of an overload.
    unsettled: Vec<(String, u32)>,
    /// The verdicts and notes, folded as the command folds them.
    lines: Vec<LineRecord>,
}

/// The tiles of one topology.
#[derive(Serialize)]
struct Row {
    topology: String,
    /// The load of the latency, the cost and the wrong answers, such as `500 users`.
    load: String,
    /// Whether the topology supports that load. It is unset if that is undecided.
    is_supported: Option<bool>,
    tiles: Vec<Tile>,
    /// What the faults of the scenario do at that load.
    faults: Option<Tile>,
    /// The agent count at the ceiling, and the tasks per second there.
    ceiling: Option<(f64, f64)>,
    bottleneck: Option<Resource>,
    /// Whether the ceiling is where a steady demand reaches a limit on utilization, so that arithmetic can move it.
    follows_demands: bool,
    /// What happens with each agent count of the scenario.
    loads: Vec<AtLoad>,
}

#[derive(Serialize)]
struct Tile {
    label: &'static str,
    value: String,
    remark: String,
}

#[derive(Serialize)]
struct Resource {
    name: String,
    /// The name of its stations in a trace.
    station: String,
    /// The key that sets its size.
    key: Option<String>,
}

impl Resource {
    fn of(study: &RunStudy<'_>, topology: usize, resource: &ResourceLoad, terms: &Terms) -> Resource {
        let size = study.loaded.file.keys().size_of(topology, &resource.id);
        Resource {
            name: terms.resource(resource),
            station: resource.id.owner(),
            key: size.map(|size| size.path),
        }
    }
}

impl Tile {
    fn new(label: &'static str, value: impl Into<String>, remark: impl Into<String>) -> Tile {
        Tile { label, value: value.into(), remark: remark.into() }
    }
}

impl Tiles {
    pub(crate) fn of(swept: &SweepStudy<'_>) -> Tiles {
        let study = swept.first();
        let scenario = &study.loaded.scenario;
        let has_rows = !swept.is_swept() && scenario.recording.is_none() && !scenario.lasts_until_done();
        let terms = swept.terms();
        let topologies = study.topologies().into_iter().filter(|_| has_rows);
        Tiles {
            noun: study.size_noun(),
            rows: topologies.filter_map(|topology| Row::of(&study, topology, &terms)).collect(),
            unsettled: study
                .topologies()
                .into_iter()
                .flat_map(|topology| unsettled(&study, topology))
                .collect(),
            lines: form_and_table(swept).0.lines(),
        }
    }
}

/// A task with one step completes at the rate of its bottleneck from the start.
fn unsettled(study: &RunStudy<'_>, topology: usize) -> Vec<(String, u32)> {
    let scenario = &study.loaded.scenario;
    let has_steps = scenario.bodies.is_some() || !scenario.workload.graph.is_a_task_alone();
    let sizes = study.sizes(topology);
    let all = sizes.iter().filter(|size| has_steps && !scenario.lasts_until_done() && is_in_first_wave(size));
    all.map(|size| (study.topology_name(size.cell).to_owned(), size.agent_count())).collect()
}

impl Row {
    fn of(study: &RunStudy<'_>, topology: usize, terms: &Terms) -> Option<Row> {
        let finding = study.findings.of_topology(topology)?;
        let counts = study.counts(topology);
        let answer = &counts.answer;
        let sizes = study.sizes(topology);
        let size = sizes.iter().find(|size| Some(size.agent_count().into()) == answer.load)?;
        let brief = BriefCeiling::of(study, topology);
        let resource = counts.limiting_resource.as_ref();
        let rate = terms
            .has_agents_as_needed
            .then(|| loads::load(&Load::of_count(&study.loaded.scenario, size.agent_count()), terms));
        let first = match &rate {
            Some(rate) => Tile::new("load", rate, remark_on_rate(finding)),
            None => ceiling(&brief, answer, terms),
        };
        let load = |size: &SizeJudgement<'_>| rate.clone().unwrap_or_else(|| terms.count(size.agent_count()));
        let at_load = |own: &SizeJudgement<'_>| {
            let support = if own.agent_count() == size.agent_count() {
                answer.verdict
            } else {
                own.judgement.support()
            };
            AtLoad::of(study, own, load(own), support, terms)
        };
        Some(Row {
            load: load(size),
            is_supported: is_supported(answer.verdict),
            follows_demands: follows_demands(&study.loaded.scenario),
            loads: sizes.iter().map(at_load).collect(),
            tiles: vec![
                first,
                bottleneck(&brief, size, resource, terms),
                next_limit(finding, &brief, terms),
                latency(size),
                cost(study, size),
                wrong_answers(size),
            ],
            faults: faults(size, terms),
            ceiling: brief.at.filter(|_| brief.is_estimated() && !answer.is_need).zip(counts.throughput_hz()),
            bottleneck: resource.map(|resource| Resource::of(study, topology, resource, terms)),
            topology: brief.name,
        })
    }
}

/// The ceiling, if the stated rate exceeds it.
fn remark_on_rate(finding: &Finding) -> String {
    let ceiling = finding.line().remarks.iter().find_map(|remark| match remark {
        Remark::Ceiling { verdict, .. } => match &**verdict {
            Verdict::Ceiling { amount, .. } => Some(amount),
            _ => None,
        },
        _ => None,
    });
    ceiling.map_or("as the scenario states it".to_owned(), |amount| {
        let unit = loads::unit(&amount.load.axis, amount.load.value);
        format!("above the ceiling of {}", CeilingValue::of(amount).short(&unit))
    })
}

fn ceiling(brief: &BriefCeiling, answer: &Answer, terms: &Terms) -> Tile {
    let label = if answer.is_need { "needs" } else { "ceiling" };
    if let Some(estimate) = &answer.basis.estimate {
        let ends = answer.basis.ends_of_estimate().and_then(|ends| range_of_estimate(estimate, ends));
        let range = ends.map(|ends| format!("; range: {ends}")).unwrap_or_default();
        return Tile::new(label, estimated(estimate, None, terms.unit()), format!("an estimate{range}"));
    }
    match &brief.value {
        None if let Some(count) = answer.seen_count => {
            Tile::new(label, format!("at least {}", terms.count(count)), "the most that was seen to hold")
        }
        Some(CeilingValue::Ranged(ranged)) => {
            Tile::new(label, format!("≈ {}{}", ranged.value, terms.unit()), format!("range: {}", ranged.ends))
        }
        None if brief.at.is_some() && !brief.is_bounded && !answer.is_need => {
            Tile::new(label, &brief.with_noun, format!("try more{}", terms.unit()))
        }
        None if brief.at.is_none() && !brief.is_undecided => {
            Tile::new(label, &brief.with_noun, "no load was seen to hold")
        }
        _ => Tile::new(label, &brief.with_noun, ""),
    }
}

/// If a requirement other than the utilization sets the ceiling, the remark names the resource that explains it.
fn bottleneck(
    brief: &BriefCeiling,
    size: &SizeJudgement<'_>,
    resource: Option<&ResourceLoad>,
    terms: &Terms,
) -> Tile {
    if let Some(queue) =
        size.judgement.most_utilized.as_ref().filter(|_| brief.is_undecided && resource.is_none())
    {
        return Tile::new("bottleneck", "undecided", format!("most utilized: {}", terms.queue(queue)));
    }
    let name = resource.map(|resource| terms.resource(resource));
    let is_of_requirement = brief.limit.as_ref().is_some_and(|limit| !limit.limited.is_utilization());
    let remark = name.as_ref().filter(|_| is_of_requirement).map(|name| format!("by the load on {name}"));
    let without = if brief.is_bounded || brief.at.is_none() { "unknown" } else { "none reached" };
    Tile::new(
        "bottleneck",
        brief.cause.as_deref().filter(|_| brief.by_demands.is_none()).or(name.as_deref()).unwrap_or(without),
        remark.unwrap_or_default(),
    )
}

/// Without a ceiling, no limit has been reached, so the next is the first.
fn next_limit(finding: &Finding, brief: &BriefCeiling, terms: &Terms) -> Tile {
    let is_first = brief.at.is_some() && !brief.is_bounded && brief.by_demands.is_none();
    let label = if is_first { "first limit" } else { "next limit" };
    let next = finding.notes().iter().find_map(|note| match note {
        Note::NextLimit { next, .. } => Some(next),
        _ => None,
    });
    let next = next.map(|next| Tile::new(label, terms.resource(&next.resource), load_at(next, terms)));
    next.unwrap_or_else(|| Tile::new(label, "unknown", "the runs show none nearby"))
}
