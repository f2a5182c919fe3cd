//! Validates the problem catalog, the knowledge settings and the learning strategies.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Rate;
use ceiling_core::random::distribution::{ITEMS_MAX, ZipfTable};
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_model::swarm::{Emission, Facts, KnowledgeConfig, Packet, Reach};
use ceiling_model::workload::{Catalog, ENTRIES_MAX, Interests, Pace, WorkloadPlan};
use ceiling_outcome::{ContextHash, OutcomePacket, PacketParts, Policy, Signature};

use super::samplers::with_samplers;
use super::trust;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::knowledge::{CoalesceFile, EmitFile, HitFile, KnowledgeFile, PaceFile, ProblemsFile};
use crate::files::ScenarioFiles;

const PROBLEMS: &str = "workload.problems";

/// Builds the problem catalog. Returns `None` if its settings are invalid.
pub(super) fn catalog(file: &ProblemsFile, findings: &mut Findings) -> Option<Catalog> {
    let mut is_valid = true;
    let mut reject = |key: &str, message: String, help: String| {
        is_valid = false;
        findings.report(Mistake::new(message).at(format!("{PROBLEMS}.{key}")).help(help));
    };
    let (count, family_count) = (file.count.get(), file.families.get());
    let count_max = ENTRIES_MAX.min(ITEMS_MAX);
    if count > count_max {
        let help = format!("a catalog can have at most {count_max} problems");
        reject("count", format!("a catalog of {count} problems is too large"), help);
    }
    if family_count > count {
        let help = format!("use at most {count}, because every family needs a problem");
        reject("families", format!("there are more families ({family_count}) than problems ({count})"), help);
    }
    if file.spread.get() > 0.5 {
        let message =
            "`spread` is above 50 %, so problems would be less similar to their own family than to others"
                .to_owned();
        reject("spread", message, "use a probability of at most 50 %".to_owned());
    }
    if file.interests.get() > family_count {
        let message =
            format!("`interests` ({}) exceeds the number of families ({family_count})", file.interests);
        reject("interests", message, format!("use at most {family_count}"));
    }
    if file.new.get() + file.similar.get() > 1.0 {
        let message = "`new` and `similar` add up to more than 100 %".to_owned();
        reject("similar", message, "lower one of them".to_owned());
    }
    if !is_valid {
        return None;
    }
    let popularity = ZipfTable::new(count, file.popularity.get());
    let interests =
        Interests::new(&popularity, family_count, file.specialisation.get(), file.interests.get());
    Some(Catalog {
        popularity,
        family_count,
        spread: file.spread.get(),
        turnover: file.turnover.get(),
        pace: match file.per {
            PaceFile::Client => Pace::PerClient,
            PaceFile::Swarm => Pace::PerSwarm,
        },
        renews_families: file.turnover_families,
        interests,
        new_ratio: file.new.get(),
        similar_ratio: file.similar.get(),
    })
}

/// Builds the knowledge settings. Returns `None` if tasks have no problems.
pub(crate) fn knowledge(
    scenario: &ScenarioFile,
    workload: &WorkloadPlan,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<KnowledgeConfig> {
    let (file, has_problems) =
        (&scenario.knowledge, workload.has_problems() || scenario.workload.queries.is_some());
    check_learning(scenario, has_problems, findings);
    if !has_problems {
        return None;
    }
    check_summary(file, findings);
    let emission = match file.emit {
        EmitFile::Solved => Emission::Solved,
        EmitFile::Always => Emission::Always,
    };
    let embedding = file.embedding.unwrap_or_default();
    with_samplers("knowledge", findings, files, |samplers| {
        let reuse = samplers.make("reuse", &file.reuse);
        let steps = workload.steps.iter();
        Some(KnowledgeConfig {
            policy: Policy {
                similarity_min: file.threshold.get(),
                top_k: file.top_k.get() as usize,
                similarity_weight: file.similarity_weight.get(),
                time_to_live_ns: file.time_to_live.map(SimDuration::as_ns),
                capacity: file.memory as usize,
            },
            success_ratio_min: reuse.mean() / workload.solve_s_mean(),
            success_ratio_min_by_step: steps.map(|step| reuse.mean() / step.solve_s_mean()).collect(),
            reuse,
            reuse_output_tokens: file.reuse_output_tokens,
            works_right_ratio: file.works_right.get(),
            works_wrong_ratio: file.works_wrong.get(),
            error_ratio: file.error_rate.get(),
            confidence_right: samplers.make("confidence_right", &file.confidence_right),
            confidence_wrong: samplers.make("confidence_wrong", &file.confidence_wrong),
            verification: file.verify.map(trust::verification),
            emission,
            summary_bytes: file.summary.get() as u32,
            aggregation: trust::aggregation(file.aggregate),
            quorum: file.quorum.get() as usize,
            has_feedback: trust::has_feedback(file),
            misleading: trust::misleading(file, samplers),
            similarity: file.similarity.as_ref().map(trust::similarity),
            networks: file.networks.as_ref().map(|networks| trust::networks(networks, file)),
            mastery: file.mastery.map(NonZeroU32::get),
            outcome_tokens: file.outcome_tokens,
            scan: file.scan.unwrap_or_default(),
            returns_answers: file.hit == HitFile::Return,
            embedding_time: embedding.time,
            embedding_cost: embedding.price_per_million.map_or(0.0, |price| price.get() / 1e6),
            facts: Facts::new(file.changes.map_or(0.0, Rate::as_hz), file.invalidate_after),
            coalesces: coalesces(file),
        })
    })
}

/// The solves in progress that a task waits for.
pub(super) fn coalesces(file: &KnowledgeFile) -> Option<Reach> {
    match file.coalesce? {
        CoalesceFile::None => None,
        CoalesceFile::Identical => Some(Reach::Identical),
        CoalesceFile::Matching => Some(Reach::Matching),
    }
}

/// Checks that the largest possible outcome packet fits in the packet size limit.
fn check_summary(file: &KnowledgeFile, findings: &mut Findings) {
    let bytes = file.summary.get().min(1 << 16) as usize;
    let fits = |bytes: usize| {
        let parts = PacketParts {
            agent: &format!("agent-{}", Packet::AGENT_COUNT_MAX),
            context: ContextHash::from_bits(u64::MAX),
            signature: Signature::from_bits(u64::MAX),
            summary: &"x".repeat(bytes),
            confidence: 1.0 / 3.0,
            emitted_at_ns: u64::MAX,
            time_to_live_ns: file.time_to_live.map(SimDuration::as_ns),
            adjustments: &[],
        };
        let feedback_bytes =
            if trust::has_feedback(file) { KnowledgeConfig::RECORD_BYTES as usize } else { 0 };
        parts
            .encode_into(&mut Vec::new())
            .is_ok_and(|bytes| bytes + feedback_bytes <= OutcomePacket::BYTES_MAX)
    };
    if !fits(bytes) {
        let bytes_max = (0..OutcomePacket::BYTES_MAX).rev().find(|bytes| fits(*bytes)).unwrap_or(0);
        let message = format!("a summary of {} makes a packet larger than 512 B", file.summary);
        let help = format!("use at most \"{bytes_max} B\"");
        findings.report(Mistake::new(message).at("knowledge.summary").help(help));
    }
}

/// Checks that each learning strategy has the problems and the hub that it needs.
fn check_learning(file: &ScenarioFile, has_problems: bool, findings: &mut Findings) {
    trust::check_trust(file, has_problems, findings);
    for (index, topology) in file.topology.iter().enumerate() {
        let (learning, coordination) = (&topology.learning, &topology.coordination);
        let path = format!("topology[{index}].learning");
        if learning.sits_in_coordinator() && !coordination.can_remember() {
            let message = format!(
                "`{}` stores outcomes in a hub, but `{}` has no hub",
                learning.name(),
                coordination.name()
            );
            findings.report(
                Mistake::new(message)
                    .at(path)
                    .also(format!("topology[{index}].coordination"), "this strategy cannot store outcomes")
                    .help(hub_help()),
            );
        } else if learning.needs_problems() && !has_problems {
            let message =
                format!("`{}` has nothing to learn: the workload defines no problems", learning.name());
            let help = "add `workload.queries.preset = \"support_desk\"` or `[workload.problems]`, or replay a trace that includes problems";
            findings.report(Mistake::new(message).at(path).help(help));
        } else if let Some(found) = learning.contradiction() {
            let key_path = format!("{path}.{}.{}", learning.name(), found.key);
            findings.report(Mistake::new(found.message).at(key_path).help(found.help));
        }
    }
}

fn hub_help() -> String {
    let quoted =
        |names: Vec<&str>| names.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
    let hubs = CoordinationChoice::PLANES.iter().filter(|plane| plane.can_remember);
    let others = LearningChoice::PLANES.iter().filter(|plane| !plane.sits_in_coordinator);
    format!(
        "use a coordination strategy with a hub ({}), or a learning strategy that needs none ({})",
        quoted(hubs.map(|plane| plane.name).collect()),
        quoted(others.map(|plane| plane.name).collect())
    )
}
