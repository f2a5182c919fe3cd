//! Resolve elections: who misleads others, and between what agents choose, from as written to laws.

use ceiling_core::random::Samplers;
use ceiling_model::learning::LearningChoice;
use ceiling_model::swarm::{Definition, MisleadingLaw, NetworkLaw, NetworksLaw, SimilarityLaw, Verification};
use ceiling_outcome::Aggregation;

use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::elections::{AggregateFile, NetworksFile, SimilarityFile};
use crate::file::knowledge::{KnowledgeFile, VerifyFile};

/// The most definitions of similarity, and the most networks.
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

pub(crate) fn misleading(file: &KnowledgeFile, samplers: &mut Samplers<'_>) -> Option<MisleadingLaw> {
    let misleading = file.misleading.as_ref()?;
    Some(MisleadingLaw {
        agent_ratio: misleading.share.get(),
        wrong_ratio: misleading.wrong.get(),
        is_deliberate: misleading.on_purpose,
        agrees: misleading.agree,
        confidence: samplers.make("misleading.confidence", &misleading.confidence),
    })
}

pub(crate) fn similarity(file: &SimilarityFile) -> SimilarityLaw {
    let definitions = file.definition.iter();
    let definitions =
        definitions.map(|one| Definition { noise_ratio: one.noise.get(), works_ratio: one.works.get() });
    SimilarityLaw { definitions: definitions.collect(), exploration_ratio: file.explore.get() }
}

/// Rules that a network does not write are those of all.
pub(crate) fn networks(file: &NetworksFile, common: &KnowledgeFile) -> NetworksLaw {
    let network = |network: &crate::file::elections::NetworkFile| NetworkLaw {
        share: network.share.get(),
        toll: network.toll,
        verification: network.verify.or(common.verify).map(verification),
    };
    NetworksLaw {
        networks: file.network.iter().map(network).collect(),
        interval: file.interval,
        cost_s: file.cost.as_s(),
        noise_s: file.noise.as_s(),
    }
}

/// Whether agents tell what became of reuses: who goes by reputations cannot do without.
pub(super) fn has_feedback(file: &KnowledgeFile) -> bool {
    file.feedback || file.aggregate == AggregateFile::Reputation
}

/// What no key can know alone.
pub(super) fn check_elections(file: &ScenarioFile, has_problems: bool, findings: &mut Findings) {
    let knowledge = &file.knowledge;
    let tables = [
        ("misleading", knowledge.misleading.is_some()),
        ("similarity", knowledge.similarity.is_some()),
        ("networks", knowledge.networks.is_some()),
    ];
    for (table, _) in tables.into_iter().filter(|(_, is_there)| *is_there && !has_problems) {
        let mistake = Mistake::new(format!("`{table}` is about outcomes, and tasks have no problems"));
        findings.report(mistake.at(format!("knowledge.{table}")).help("add `[workload.problems]`"));
    }
    check_quorum(file, findings);
    if let Some(similarity) = &knowledge.similarity {
        check_count(similarity.definition.len(), "similarity.definition", findings);
        for (index, definition) in similarity.definition.iter().enumerate() {
            if definition.noise.get() > 0.5 {
                let path = format!("knowledge.similarity.definition[{index}].noise");
                let mistake = Mistake::new("what is alike would look less alike than what is not").at(path);
                findings.report(mistake.help("write a probability of at most 50 %"));
            }
        }
    }
    if let Some(networks) = &knowledge.networks {
        if let Some(index) = file.workload.kind.iter().position(|kind| kind.preempts) {
            let mistake =
                Mistake::new("how long a decision takes that is interrupted says nothing of a network");
            let mistake = mistake.at(format!("workload.kind[{index}].preempts"));
            findings.report(
                mistake.also("knowledge.networks", "agents compare it").help("leave out one of the two"),
            );
        }
        check_count(networks.network.len(), "networks.network", findings);
        if networks.interval.is_zero() {
            let mistake = Mistake::new("agents would compare without end").at("knowledge.networks.interval");
            findings.report(mistake.help("write a duration above zero, such as \"1 min\""));
        }
    }
}

fn check_count(count: usize, key: &str, findings: &mut Findings) {
    if !(2..=CHOICES_MAX).contains(&count) {
        let message = match count {
            0 | 1 => format!("there is no choice between {count} of them"),
            _ => format!("{count} are more than agents can choose between"),
        };
        let mistake = Mistake::new(message);
        let help = format!("write 2 to {CHOICES_MAX}, or leave the table out");
        findings.report(mistake.at(format!("knowledge.{key}")).help(help));
    }
}

fn check_quorum(file: &ScenarioFile, findings: &mut Findings) {
    let (quorum, top_k) = (file.knowledge.quorum, file.knowledge.top_k);
    if quorum > top_k {
        let mistake =
            Mistake::new(format!("an agent that takes {top_k} outcomes into account never has {quorum}"));
        findings.report(mistake.at("knowledge.quorum").help(format!("write `top_k = {quorum}` or more")));
    }
    let memory = file.knowledge.memory;
    for (index, topology) in file.topology.iter().enumerate() {
        let relies_on_memory = matches!(
            topology.learning,
            LearningChoice::None(_) | LearningChoice::Broadcast(_) | LearningChoice::Gossip(_)
        );
        if relies_on_memory && quorum.get() > 1 && memory < quorum.get() {
            let message = format!("a memory of {memory} outcomes never has {quorum}");
            let mistake = Mistake::new(message).at("knowledge.quorum");
            let mistake =
                mistake.also(format!("topology[{index}].learning"), "agents know what they remember");
            findings.report(mistake.help(format!("write `memory = {quorum}` or more")));
            break;
        }
        let is_cache = matches!(&topology.learning, LearningChoice::SharedStore(store) if store.is_cache());
        if is_cache && quorum.get() > 1 {
            let mistake = Mistake::new("a cache keeps one outcome of a problem, and agents need several");
            let mistake = mistake.at(format!("topology[{index}].learning.shared_store"));
            let mistake = mistake.also("knowledge.quorum", "so many");
            let help = "write `kind = \"vector_index\"`, or `profile = \"pgvector\"` in place of `redis`";
            findings.report(mistake.help(help));
        }
    }
}
