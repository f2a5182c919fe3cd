//! Combines the best outcomes for a problem into one recommendation.
//!
//! If two outcomes set the same adjustment, **the better-ranked one wins** by default. This differs from the sample
//! code of "The Coordination Ceiling in Agentic AI" (dev.to, 2026-04-13), which updates one dictionary from best to
//! worst, so that the least confident of its five peers wins. That is presumably unintended, since it defeats the
//! purpose of the ranking.

use std::collections::BTreeMap;

use super::adjustment::Adjustment;
use super::aggregation::Aggregation;
use super::index::OutcomeIndex;
use super::packet::OutcomePacket;
use super::policy::Policy;
use super::ranking::Ranking;
use super::record::Record;
use super::router::OutcomeRouter;
use super::signature::Signature;

/// The combined recommendation of the best outcomes for a problem.
#[derive(Clone, Debug, PartialEq)]
pub struct Synthesis {
    /// The unweighted mean confidence of the packets, from 0 to 1. The sample code of "The Coordination Ceiling in
    /// Agentic AI" calls it `peer_confidence`.
    pub confidence: f64,
    /// The merged adjustments. The [`Aggregation`] resolves conflicts; by default, the best-ranked packet wins.
    pub adjustments: BTreeMap<String, Adjustment>,
    /// The packets, best first. Never empty.
    pub packets: Vec<OutcomePacket>,
}

impl Synthesis {
    /// Combines the outcomes in `ranking` with [`Aggregation::Confidence`]. Returns `None` if the ranking is empty.
    pub fn of(ranking: &Ranking<OutcomePacket>) -> Option<Self> {
        Self::by(Aggregation::Confidence, ranking, |_| Record::default())
    }

    /// The best-ranked packet that has the chosen value of `adjustment`. Give feedback on this packet.
    pub fn source(&self, adjustment: &str) -> Option<&OutcomePacket> {
        let value = self.adjustments.get(adjustment)?;
        self.packets.iter().find(|packet| packet.adjustments().get(adjustment) == Some(value))
    }

    /// Combines the outcomes in `ranking`, and resolves conflicts with `aggregation`. `reputation` returns the reuse
    /// counts of an author. Returns `None` if the ranking is empty.
    pub fn by(
        aggregation: Aggregation,
        ranking: &Ranking<OutcomePacket>,
        reputation: impl Fn(&str) -> Record,
    ) -> Option<Self> {
        let confidence = ranking.confidence_mean()?;
        let weight = ranking.iter().map(|(score, packet)| reputation(packet.agent()).mean(score));
        let weight: Vec<f64> = weight.collect();
        let packets: Vec<OutcomePacket> = ranking.iter().map(|(_, packet)| packet.clone()).collect();
        let mut reports: BTreeMap<&String, (Vec<&Adjustment>, Vec<f64>)> = BTreeMap::new();
        for (packet, weight) in packets.iter().zip(weight) {
            for (name, value) in packet.adjustments() {
                let (values, weights) = reports.entry(name).or_default();
                values.push(value);
                weights.push(weight);
            }
        }
        let winners = reports.into_iter().filter_map(|(name, (values, weights))| {
            let index = aggregation.elect(&values, |index| weights[index])?;
            Some((name.clone(), values[index].clone()))
        });
        let adjustments = winners.collect();
        Some(Synthesis { confidence, adjustments, packets })
    }
}

impl OutcomeRouter<OutcomePacket> {
    /// Combines the best `policy.top_k` packets that apply to `signature`. Returns `None` if no packet applies.
    pub fn synthesize(&self, signature: Signature, now_ns: u64, policy: &Policy) -> Option<Synthesis> {
        let mut ranking = Ranking::new();
        self.rank(signature, now_ns, policy, &mut ranking);
        Synthesis::of(&ranking)
    }
}

impl OutcomeIndex<OutcomePacket> {
    /// Combines the best `policy.top_k` packets that apply to `signature`, like [`OutcomeRouter::synthesize`].
    pub fn synthesize(&self, signature: Signature, now_ns: u64, policy: &Policy) -> Option<Synthesis> {
        let mut ranking = Ranking::new();
        self.rank(signature, now_ns, policy, &mut ranking);
        Synthesis::of(&ranking)
    }
}
