//! Validates the settings for conflicting outcomes, misleading agents, similarity functions and networks.

use ceiling_core::random::Samplers;
use ceiling_model::swarm::{
    Definition, MisleadingConfig, NetworkConfig, NetworksConfig, SimilarityConfig, Verification,
};
use ceiling_outcome::Aggregation;

use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::knowledge::{KnowledgeFile, VerifyFile};
use crate::file::trust::{AggregateFile, NetworksFile, SimilarityFile};

/// The maximum number of similarity functions, and of networks.
const CHOICES_MAX: usize = 64;

pub(crate) fn aggregation(file: AggregateFile) -> Aggregation {
    match file {
        AggregateFile::Confidence => Aggregation::Confidence,
        AggregateFile::Majority => Aggregation::Majority,
        AggregateFile::Median => Aggregation::Median,
        AggregateFile::Reputation => Aggregation::Reputation,
    }
}

pub(super) fn verification(file: VerifyFile) -> Verification {
    Verification { catch_ratio: file.catches.get(), time: file.time }
}

pub(crate) fn misleading(file: &KnowledgeFile, samplers: &mut Samplers<'_>) -> Option<MisleadingConfig> {
    let misleading = file.misleading.as_ref()?;
    Some(MisleadingConfig {
        agent_ratio: misleading.share.get(),
        wrong_ratio: misleading.wrong.get(),
        is_deliberate: misleading.on_purpose,
        agrees: misleading.agree,
        confidence: samplers.make("misleading.confidence", &misleading.confidence),
    })
}

pub(crate) fn similarity(file: &SimilarityFile) -> SimilarityConfig {
    let definitions = file.definition.iter();
    let definitions = definitions.map(|definition| Definition {
        noise_ratio: definition.noise.get(),
        works_ratio: definition.works.get(),
    });
    SimilarityConfig { definitions: definitions.collect(), exploration_ratio: file.explore.get() }
}

/// Builds the networks. A network without `verify` inherits `knowledge.verify`.
pub(crate) fn networks(file: &NetworksFile, common: &KnowledgeFile) -> NetworksConfig {
    let network = |network: &crate::file::trust::NetworkFile| NetworkConfig {
        share: network.share.get(),
        toll: network.toll,
        verification: network.verify.or(common.verify).map(verification),
    };
    NetworksConfig {
        networks: file.network.iter().map(network).collect(),
        interval: file.interval,
        cost_s: file.cost.as_s(),
        noise_s: file.noise.as_s(),
    }
}

/// Returns `true` if agents publish whether a reuse succeeded. Aggregation by reputation needs that feedback.
pub(super) fn has_feedback(file: &KnowledgeFile) -> bool {
    file.feedback || file.aggregate == AggregateFile::Reputation
}

/// Checks the rules between these settings and the rest of the scenario.
pub(super) fn check_trust(file: &ScenarioFile, has_problems: bool, findings: &mut Findings) {
    let knowledge = &file.knowledge;
    let tables = [
        ("misleading", knowledge.misleading.is_some()),
        ("similarity", knowledge.similarity.is_some()),
        ("networks", knowledge.networks.is_some()),
    ];
    for (table, _) in tables.into_iter().filter(|(_, is_set)| *is_set && !has_problems) {
        let error = Mistake::new(format!("`{table}` has no effect: the workload defines no problems"));
        findings.report(error.at(format!("knowledge.{table}")).help("add `[workload.problems]`"));
    }
    check_quorum(file, findings);
    if let Some(similarity) = &knowledge.similarity {
        check_count(similarity.definition.len(), "similarity.definition", findings);
        for (index, definition) in similarity.definition.iter().enumerate() {
            if definition.noise.get() > 0.5 {
                let path = format!("knowledge.similarity.definition[{index}].noise");
                let error = Mistake::new(
                    "`noise` is above 50 %, so similar problems would look less alike than unrelated ones",
                )
                .at(path);
                findings.report(error.help("use a probability of at most 50 %"));
            }
        }
    }
    if let Some(networks) = &knowledge.networks {
        if let Some(index) = file.workload.kind.iter().position(|kind| kind.preempts) {
            let error = Mistake::new("`preempts` cannot be combined with `knowledge.networks`");
            let error = error.at(format!("workload.kind[{index}].preempts"));
            findings.report(
                error
                    .also("knowledge.networks", "agents compare task durations, which preemption distorts")
                    .help("remove one of them"),
            );
        }
        check_count(networks.network.len(), "networks.network", findings);
        if networks.interval.is_zero() {
            let error = Mistake::new("`interval` must be above zero, or simulated time would never advance")
                .at("knowledge.networks.interval");
            findings.report(error.help("use a duration such as \"1 min\""));
        }
    }
}

fn check_count(count: usize, key: &str, findings: &mut Findings) {
    if !(2..=CHOICES_MAX).contains(&count) {
        let message = match count {
            0 | 1 => format!("`{key}` needs at least 2 entries, but has {count}"),
            _ => format!("`{key}` has too many entries ({count})"),
        };
        let error = Mistake::new(message);
        let help = format!("list 2 to {CHOICES_MAX} entries, or remove the table");
        findings.report(error.at(format!("knowledge.{key}")).help(help));
    }
}

fn check_quorum(file: &ScenarioFile, findings: &mut Findings) {
    let (quorum, top_k) = (file.knowledge.quorum, file.knowledge.top_k);
    if quorum > top_k {
        let error = Mistake::new(format!("a quorum of {quorum} can never be reached with `top_k = {top_k}`"));
        findings.report(error.at("knowledge.quorum").help(format!("set `top_k = {quorum}` or more")));
    }
    for (index, topology) in file.topology.iter().enumerate() {
        let memory = topology.memory.unwrap_or(file.knowledge.memory);
        let is_without_reuse = topology.memory == Some(0) && !topology.learning.needs_problems();
        let relies_on_memory = topology.learning.description().uses_only_local_memory;
        if relies_on_memory && !is_without_reuse && quorum.get() > 1 && memory < quorum.get() {
            let message = format!("a quorum of {quorum} can never be reached with `memory = {memory}`");
            let error = Mistake::new(message).at("knowledge.quorum");
            let error =
                error.also(format!("topology[{index}].learning"), "agents use only their local memory here");
            findings.report(error.help(format!("set `memory = {quorum}` or more")));
            break;
        }
        if let Some((message, help)) = topology.learning.effects().quorum_error.filter(|_| quorum.get() > 1) {
            let error =
                Mistake::new(message).at(format!("topology[{index}].learning.{}", topology.learning.name()));
            let error = error.also("knowledge.quorum", "the quorum");
            findings.report(error.help(help));
        }
    }
}
