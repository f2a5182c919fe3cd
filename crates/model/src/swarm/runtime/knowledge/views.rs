//! How agents see problems when there are several definitions of similarity or several networks.
//!
//! An agent works with the true signature XOR its own reading noise XOR a mask for its definition and network. The
//! masks make signatures from different views as dissimilar as those of unrelated problems. Each view therefore has its
//! own packets, buckets and subscriptions under every learning plane, and the planes need no code for views.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Address, Purpose, mixed};
use ceiling_outcome::{Outcome, Signature};

use crate::swarm::networks::Networks;
use crate::swarm::similarity::{Likeness, Similarity};
use crate::swarm::{AgentId, KnowledgeConfig, Packet, Task, Verification};

/// The definition of similarity and the network under which an agent sees a problem. Both fields are zero if no view
/// has been applied, or if the scenario has no views.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct View {
    /// The definition of similarity, counted from 1; 0 if there is no choice of definitions.
    pub definition: u8,
    /// The network, counted from 1; 0 if there are no networks.
    pub network: u8,
}

/// The views of all agents.
#[derive(Debug)]
pub(in crate::swarm) struct Views {
    pub(in crate::swarm) similarity: Option<Similarity>,
    pub(in crate::swarm) networks: Option<Networks>,
    /// By task slot: the true signature of the task's problem, and the agent whose view was applied last.
    true_signatures: Vec<(Signature, AgentId)>,
}

/// The hash key from which the masks are derived.
const MASK_KEY: u64 = 0x6d61_736b_7669_6577;

impl Views {
    /// Returns `None` if all agents have the same view.
    pub(in crate::swarm) fn of(config: &KnowledgeConfig, agent_count: usize, seed: u64) -> Option<Self> {
        let similarity = config.similarity.clone().map(|config| Similarity::new(config, agent_count));
        let key = Address { seed, purpose: Purpose::Network, entity: 0, index: 0 }.block().draw(0);
        let networks = config.networks.clone().map(|config| Networks::new(config, agent_count, key));
        (similarity.is_some() || networks.is_some()).then_some(Views {
            similarity,
            networks,
            true_signatures: Vec::new(),
        })
    }

    /// Applies the view of `agent` to the task in `slot`. If the task is being redone, this replaces the view of the
    /// previous agent.
    pub(in crate::swarm) fn apply(&mut self, agent: AgentId, slot: usize, task: &mut Task) {
        if self.true_signatures.len() <= slot {
            self.true_signatures.resize(slot + 1, (Signature::default(), agent));
        }
        let true_signature = match (task.view() == View::default(), self.true_signatures[slot]) {
            (true, _) => task.work.problem.signature,
            (false, (_, last_agent)) if last_agent == agent => return,
            (false, (true_signature, _)) => true_signature,
        };
        self.true_signatures[slot] = (true_signature, agent);
        let choose = |similarity: &Similarity| similarity.choose(agent, task.work.key) + 1;
        let view = View {
            definition: self.similarity.as_ref().map_or(0, choose),
            network: self.networks.as_ref().map_or(0, |networks| networks.of(agent) + 1),
        };
        let distortion = self.distortion(view, agent, task.work.problem.id);
        task.set_view(view, Signature::from_bits(true_signature.bits() ^ distortion));
    }

    /// The center of a field of interest under the preferred definition and the current network of `agent`.
    pub(in crate::swarm) fn field(&self, agent: AgentId, center: Signature) -> Signature {
        let view = View {
            definition: self.similarity.as_ref().map_or(0, |similarity| similarity.best(agent) + 1),
            network: self.networks.as_ref().map_or(0, |networks| networks.of(agent) + 1),
        };
        Signature::from_bits(center.bits() ^ mask(view))
    }

    /// The bits in which the signature that `agent` sees differs from the true one.
    fn distortion(&self, view: View, agent: AgentId, problem: u64) -> u64 {
        let similarity = self.similarity.as_ref().filter(|_| view != View::default());
        let noise = |similarity: &Similarity| similarity.noise(view.definition - 1, agent, problem);
        mask(view) ^ similarity.map_or(0, noise)
    }

    /// The true similarity between the problems of `packet` and `task`, with the effects of both views removed.
    pub(in crate::swarm) fn likeness(views: Option<&Views>, packet: &Packet, task: &Task) -> Likeness {
        let Some(views) = views else {
            let similarity = packet.signature().similarity(task.work.problem.signature);
            return Likeness { similarity, works_ratio: 1.0 };
        };
        let agent = task.agent().expect("a task is assigned before it is executed");
        let seen =
            [(packet.view(), packet.originator(), packet.problem()), (task.view(), agent, task.work.problem)];
        let [found, own] = seen.map(|(view, agent, problem)| {
            Signature::from_bits(problem.signature.bits() ^ views.distortion(view, agent, problem.id))
        });
        Likeness {
            similarity: found.similarity(own),
            works_ratio: views.similarity.as_ref().map_or(1.0, |similarity| similarity.works_ratio(task)),
        }
    }

    /// Records that the agent of `task` starts a step. Returns the time that its network's rules add.
    pub(in crate::swarm) fn begin(&mut self, task: &Task, now: SimTime) -> SimDuration {
        // Work without a problem, such as a turn, is in no network.
        let (Some(networks), Some(agent), 1..) = (&mut self.networks, task.agent(), task.view().network)
        else {
            return SimDuration::ZERO;
        };
        networks.begin(agent, now);
        networks.rules(task.view().network - 1).toll
    }

    /// The verification of the task's network, or `common` if there are no networks.
    pub(in crate::swarm) fn verification(
        &self,
        task: &Task,
        common: Option<Verification>,
    ) -> Option<Verification> {
        self.networks.as_ref().map_or(common, |networks| networks.rules(task.view().network - 1).verification)
    }
}

/// The bits that a view flips in every signature.
fn mask(view: View) -> u64 {
    match view == View::default() {
        true => 0,
        false => mixed(MASK_KEY, u64::from(view.definition) << 8 | u64::from(view.network)),
    }
}
