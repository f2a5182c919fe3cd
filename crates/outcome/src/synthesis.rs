//! Synthesis: what the best outcomes for a problem say together.
//!
//! Where two of them name the same adjustment, **the better one decides**: they are merged from the best to the
//! worst, and the first to name a key sets it. The sample code of "The Coordination Ceiling in Agentic AI"
//! (dev.to, 2026-04-13) updates one dictionary in that order, so there the last one wins: of five peers, the
//! least confident. That can hardly have been meant; a ranking is of use only if it breaks such ties its own
//! way.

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

/// What the best outcomes for a problem say together.
#[derive(Clone, Debug, PartialEq)]
pub struct Synthesis {
    /// The mean of their confidences, from 0 to 1, unweighted: `peer_confidence` of that code.
    pub confidence: f64,
    /// What they learned to do differently. Of those who name the same thing, the best decides, or as the
    /// [`Aggregation`] says.
    pub adjustments: BTreeMap<String, Adjustment>,
    /// The packets themselves, best first; at least one.
    pub packets: Vec<OutcomePacket>,
}

impl Synthesis {
    /// What the outcomes in `ranking` say together; nothing if there is none.
    pub fn of(ranking: &Ranking<OutcomePacket>) -> Option<Self> {
        Self::by(Aggregation::Confidence, ranking, |_| Record::default())
    }

    /// The best packet that says what this adjustment was set to: the one to give feedback on.
    pub fn source(&self, adjustment: &str) -> Option<&OutcomePacket> {
        let value = self.adjustments.get(adjustment)?;
        self.packets.iter().find(|packet| packet.adjustments().get(adjustment) == Some(value))
    }

    /// The same, where `aggregation` says which of several values for one thing is taken over, and `reputation` what
    /// became of an author's outcomes.
    pub fn by(
        aggregation: Aggregation,
        ranking: &Ranking<OutcomePacket>,
        reputation: impl Fn(&str) -> Record,
    ) -> Option<Self> {
        let confidence = ranking.confidence_mean()?;
        let worth = ranking.iter().map(|(score, packet)| reputation(packet.agent()).mean(score));
        let worth: Vec<f64> = worth.collect();
        let packets: Vec<OutcomePacket> = ranking.iter().map(|(_, packet)| packet.clone()).collect();
        let mut reports: BTreeMap<&String, (Vec<&Adjustment>, Vec<f64>)> = BTreeMap::new();
        for (packet, worth) in packets.iter().zip(worth) {
            for (name, value) in packet.adjustments() {
                let (values, worths) = reports.entry(name).or_default();
                values.push(value);
                worths.push(worth);
            }
        }
        let decided = reports.into_iter().filter_map(|(name, (values, worths))| {
            let place = aggregation.elect(&values, |place| worths[place])?;
            Some((name.clone(), values[place].clone()))
        });
        let adjustments = decided.collect();
        Some(Synthesis { confidence, adjustments, packets })
    }
}

impl OutcomeRouter<OutcomePacket> {
    /// What the best `policy.top_k` of the packets that apply to a problem with this signature say
    /// together; nothing if none applies.
    pub fn synthesize(&self, signature: Signature, now_ns: u64, policy: &Policy) -> Option<Synthesis> {
        let mut ranking = Ranking::new();
        self.rank(signature, now_ns, policy, &mut ranking);
        Synthesis::of(&ranking)
    }
}

impl OutcomeIndex<OutcomePacket> {
    /// What [`OutcomeRouter::synthesize`] would say of the same packets.
    pub fn synthesize(&self, signature: Signature, now_ns: u64, policy: &Policy) -> Option<Synthesis> {
        let mut ranking = Ranking::new();
        self.rank(signature, now_ns, policy, &mut ranking);
        Synthesis::of(&ranking)
    }
}
