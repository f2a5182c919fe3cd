//! Validates the kinds of work and the steps at which their workflows start.

use ceiling_core::quantities::Positive;
use ceiling_model::swarm::{StepSet, WorkflowGraph};
use ceiling_model::workload::{WorkKind, WorkKinds};

use super::workload::{WorkOverrides, work_config};
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::kind::WorkKindFile;
use crate::file::{ScenarioFile, TopologyFile};
use crate::files::ScenarioFiles;

const KIND: &str = "workload.kind";

/// The maximum number of kinds of work.
const KINDS_MAX: usize = 64;

/// Validates the kinds of work.
pub(crate) fn kinds(
    scenario: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> WorkKinds {
    let all = &scenario.workload.kind;
    if all.len() > KINDS_MAX {
        let error = Mistake::new(format!("{} kinds of work are too many", all.len())).at(KIND);
        findings.report(error.help(format!("a scenario can have at most {KINDS_MAX} kinds")));
        return WorkKinds::default();
    }
    let kind = |(index, kind): (usize, &WorkKindFile)| {
        let path = format!("{KIND}[{index}]");
        if let Some(first) = all[..index].iter().position(|other| other.name == kind.name) {
            let error = Mistake::new(format!("two kinds of work are named `{}`", kind.name));
            let error =
                error.at(format!("{path}.name")).also(format!("{KIND}[{first}].name"), "first defined here");
            findings.report(error.help("give each kind a unique name"));
        }
        check_preemption(scenario, kind, &path, findings);
        let overrides = WorkOverrides { solve: &kind.solve, input: &kind.input, output: &kind.output };
        let round = scenario.workload.correlation.round;
        WorkKind {
            name: kind.name.clone(),
            share: kind.share.map_or(1.0, Positive::get),
            has_stream: kind.arrivals.is_some(),
            priority: kind.priority,
            preempts: kind.preempts,
            task: work_config(&scenario.workload, overrides, round, &path, findings, files),
            steps: Vec::new(),
        }
    };
    WorkKinds(all.iter().enumerate().map(kind).collect())
}

/// Reports `fair` if there are no two kinds.
pub(super) fn check_fair(scenario: &ScenarioFile, findings: &mut Findings) {
    if scenario.workload.fair && scenario.workload.kind.len() < 2 {
        let error =
            Mistake::new("`fair` has no effect: it takes turns among kinds of work").at("workload.fair");
        findings.report(error.help("add a `[[workload.kind]]` for each tenant, or remove `fair`"));
    }
}

/// Preemption requires a strategy that queues work at busy agents. It is not modeled together with a provider,
/// resources, faults or records.
fn check_preemption(scenario: &ScenarioFile, kind: &WorkKindFile, path: &str, findings: &mut Findings) {
    let others = [
        (scenario.provider.is_some(), "provider"),
        (!scenario.model.is_empty(), "model"),
        (!scenario.body.is_empty(), "body"),
        (!scenario.resource.is_empty(), "resource"),
        (!scenario.fault.is_empty(), "fault"),
        (!scenario.record.is_empty(), "record"),
    ];
    let has_agent_queues = |topology: &TopologyFile| topology.coordination.description().has_agent_queues;
    if kind.preempts && !scenario.topology.iter().any(has_agent_queues) {
        let error =
            Mistake::new("`preempts` has no effect: these topologies assign work only to idle agents");
        let error = error.at(format!("{path}.preempts"));
        findings.report(error.help("remove `preempts`; `priority` already decides which task runs next"));
    }
    if let Some((_, other)) = others.iter().find(|(is_set, _)| kind.preempts && *is_set) {
        let error = Mistake::new(format!("`preempts` cannot be combined with a `{other}` table"));
        let error = error.at(format!("{path}.preempts")).also((*other).to_owned(), "defined here");
        findings.report(error.help("remove one of them"));
    }
}

/// Returns the start steps of each kind, or an empty list if no kind sets `begins_with`. `name` returns the name of a
/// step in the file.
pub(super) fn entries<'a>(
    scenario: &ScenarioFile,
    graph: &WorkflowGraph,
    name: impl Fn(u16) -> &'a str,
    findings: &mut Findings,
) -> Vec<StepSet> {
    let kinds = &scenario.workload.kind;
    if kinds.iter().all(|kind| kind.begins_with.is_empty()) {
        return Vec::new();
    }
    let first = graph.first();
    let mut names: Vec<&str> = first.iter().map(&name).collect();
    names.dedup();
    for (kind_index, kind) in kinds.iter().enumerate() {
        for (index, asked) in kind.begins_with.iter().enumerate() {
            if !names.contains(&asked.as_str()) {
                let error = Mistake::new(format!("`{asked}` is not a start step of the workflow"));
                let error = error.at(format!("{KIND}[{kind_index}].begins_with[{index}]"));
                findings.report(error.help(remedy(asked, &names)));
            }
        }
    }
    let entry = |kind: &WorkKindFile| {
        let is_start = |step: &u16| {
            kind.begins_with.is_empty() || kind.begins_with.iter().any(|asked| asked == name(*step))
        };
        first.iter().filter(is_start).fold(StepSet::EMPTY, StepSet::with)
    };
    kinds.iter().map(entry).collect()
}
