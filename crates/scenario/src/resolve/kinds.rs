//! Resolve kinds: the kinds of work, and with which steps their workflows begin.

use ceiling_model::swarm::{Blueprint, StepSet};
use ceiling_model::workload::{WorkKind, WorkKinds};

use super::workload::{OwnWork, law_of};
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::kind::WorkKindFile;
use crate::file::{ScenarioFile, TopologyFile};
use crate::files::ScenarioFiles;

const KIND: &str = "workload.kind";

/// Kinds that a task can tell apart.
const KINDS_MAX: usize = 64;

/// The kinds of work, checked.
pub(crate) fn kinds(
    scenario: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> WorkKinds {
    let all = &scenario.workload.kind;
    if all.len() > KINDS_MAX {
        let mistake = Mistake::new(format!("{} kinds of work are too many", all.len())).at(KIND);
        findings.report(mistake.help(format!("{KINDS_MAX} can be told apart")));
        return WorkKinds::default();
    }
    let kind = |(place, kind): (usize, &WorkKindFile)| {
        let path = format!("{KIND}[{place}]");
        if let Some(first) = all[..place].iter().position(|other| other.name == kind.name) {
            let mistake = Mistake::new(format!("two kinds of work are called `{}`", kind.name));
            let mistake =
                mistake.at(format!("{path}.name")).also(format!("{KIND}[{first}].name"), "first here");
            findings.report(mistake.help("give each a name of its own"));
        }
        check_preemption(scenario, kind, &path, findings);
        let own = OwnWork { solve: &kind.solve, input: &kind.input, output: &kind.output };
        let round = scenario.workload.correlation.round;
        WorkKind {
            name: kind.name.clone(),
            share: kind.share.get(),
            priority: kind.priority,
            preempts: kind.preempts,
            law: law_of(&scenario.workload, own, round, &path, findings, files),
            steps: Vec::new(),
        }
    };
    WorkKinds(all.iter().enumerate().map(kind).collect())
}

/// An agent can only leave what nobody else holds for it.
fn check_preemption(scenario: &ScenarioFile, kind: &WorkKindFile, path: &str, findings: &mut Findings) {
    let others = [
        (scenario.provider.is_some(), "provider"),
        (!scenario.resource.is_empty(), "resource"),
        (!scenario.fault.is_empty(), "fault"),
        (!scenario.record.is_empty(), "record"),
    ];
    let has_lines = |topology: &TopologyFile| {
        ["independent", "peer", "point_to_point"].contains(&topology.coordination.name())
    };
    if kind.preempts && !scenario.topology.iter().any(has_lines) {
        let mistake = Mistake::new("agents that get work when they are free leave none of it for other work");
        let mistake = mistake.at(format!("{path}.preempts"));
        findings.report(mistake.help("leave it out: `priority` decides who is next"));
    }
    if let Some((_, other)) = others.iter().find(|(is_there, _)| kind.preempts && *is_there) {
        let mistake =
            Mistake::new(format!("what an agent leaves in the middle is not known beside a `{other}`"));
        let mistake = mistake.at(format!("{path}.preempts")).also((*other).to_owned(), "here");
        findings.report(mistake.help("leave one of the two out"));
    }
}

/// By kind: the steps with which its workflows begin. `name` tells how a step is called in the file.
pub(super) fn entries<'a>(
    scenario: &ScenarioFile,
    blueprint: &Blueprint,
    name: impl Fn(u16) -> &'a str,
    findings: &mut Findings,
) -> Vec<StepSet> {
    let kinds = &scenario.workload.kind;
    if kinds.iter().all(|kind| kind.begins_with.is_empty()) {
        return Vec::new();
    }
    let first = blueprint.first();
    let mut names: Vec<&str> = first.iter().map(&name).collect();
    names.dedup();
    for (place, kind) in kinds.iter().enumerate() {
        for (index, asked) in kind.begins_with.iter().enumerate() {
            if !names.contains(&asked.as_str()) {
                let mistake = Mistake::new(format!("no workflow begins with a step `{asked}`"));
                let mistake = mistake.at(format!("{KIND}[{place}].begins_with[{index}]"));
                findings.report(mistake.help(remedy(asked, &names)));
            }
        }
    }
    let entry = |kind: &WorkKindFile| {
        let is_own = |step: &u16| {
            kind.begins_with.is_empty() || kind.begins_with.iter().any(|asked| asked == name(*step))
        };
        first.iter().filter(is_own).fold(StepSet::EMPTY, StepSet::with)
    };
    kinds.iter().map(entry).collect()
}
