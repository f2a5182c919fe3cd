//! Views: how agents see problems, where similarity has several definitions or agents are in several networks.
//!
//! The signature that an agent works with is the true one, changed by the noise of its reading and by a mask of its
//! definition and network. Masks make signatures of different views as unlike as those of problems that have nothing to
//! do with each other. So each view has packets, buckets and subscriptions of its own under every learning plane, and no
//! plane needs code for it.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Address, Purpose, mixed};
use ceiling_outcome::{Outcome, Signature};

use crate::swarm::networks::Networks;
use crate::swarm::similarity::{Likeness, Similarity};
use crate::swarm::{AgentId, KnowledgeLaw, Packet, Task, Verification};

/// How an agent sees a problem. While both are zero nobody has looked at it, or all see it as it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct View {
    /// By which definition of similarity, counted from 1; 0 where there are none to choose from.
    pub definition: u8,
    /// As a member of which network, counted from 1; 0 where there are none.
    pub network: u8,
}

/// How agents see problems.
#[derive(Debug)]
pub(in crate::swarm) struct Views {
    pub(in crate::swarm) similarity: Option<Similarity>,
    pub(in crate::swarm) networks: Option<Networks>,
    /// By the task's place, the true signature of its problem and who has looked at it last.
    looks: Vec<(Signature, AgentId)>,
}

/// The key of masks.
const MASK: u64 = 0x6d61_736b_7669_6577;

impl Views {
    /// `None` if all see problems alike.
    pub(in crate::swarm) fn of(law: &KnowledgeLaw, agent_count: usize, seed: u64) -> Option<Self> {
        let similarity = law.similarity.clone().map(|law| Similarity::new(law, agent_count));
        let key = Address { seed, purpose: Purpose::Network, entity: 0, index: 0 }.block().draw(0);
        let networks = law.networks.clone().map(|law| Networks::new(law, agent_count, key));
        (similarity.is_some() || networks.is_some()).then_some(Views {
            similarity,
            networks,
            looks: Vec::new(),
        })
    }

    /// `agent` looks at the problem of the task at `place`. Another may have looked before, whose work it does again.
    pub(in crate::swarm) fn look(&mut self, agent: AgentId, place: usize, task: &mut Task) {
        if self.looks.len() <= place {
            self.looks.resize(place + 1, (Signature::default(), agent));
        }
        let truth = match (task.view() == View::default(), self.looks[place]) {
            (true, _) => task.work.problem.signature,
            (false, (_, looker)) if looker == agent => return,
            (false, (truth, _)) => truth,
        };
        self.looks[place] = (truth, agent);
        let choose = |similarity: &Similarity| similarity.choose(agent, task.work.key) + 1;
        let view = View {
            definition: self.similarity.as_ref().map_or(0, choose),
            network: self.networks.as_ref().map_or(0, |networks| networks.of(agent) + 1),
        };
        let change = self.change(view, agent, task.work.problem.id);
        task.see(view, Signature::from_bits(truth.bits() ^ change));
    }

    /// A field of interest as `agent` sees it now: by the definition that has served it best, in its network.
    pub(in crate::swarm) fn field(&self, agent: AgentId, centre: Signature) -> Signature {
        let view = View {
            definition: self.similarity.as_ref().map_or(0, |similarity| similarity.best(agent) + 1),
            network: self.networks.as_ref().map_or(0, |networks| networks.of(agent) + 1),
        };
        Signature::from_bits(centre.bits() ^ mask(view))
    }

    /// The bits in which `agent` sees a problem otherwise than it is.
    fn change(&self, view: View, agent: AgentId, problem: u64) -> u64 {
        let similarity = self.similarity.as_ref().filter(|_| view != View::default());
        let noise = |similarity: &Similarity| similarity.noise(view.definition - 1, agent, problem);
        mask(view) ^ similarity.map_or(0, noise)
    }

    /// How much the outcome that `packet` tells of has to do with `task`, in truth.
    pub(in crate::swarm) fn likeness(views: Option<&Views>, packet: &Packet, task: &Task) -> Likeness {
        let Some(views) = views else {
            let similarity = packet.signature().similarity(task.work.problem.signature);
            return Likeness { similarity, works_ratio: 1.0 };
        };
        let agent = task.agent().expect("a task is decided by the agent that it was given to");
        let seen =
            [(packet.view(), packet.originator(), packet.problem()), (task.view(), agent, task.work.problem)];
        let [found, own] = seen.map(|(view, agent, problem)| {
            Signature::from_bits(problem.signature.bits() ^ views.change(view, agent, problem.id))
        });
        Likeness {
            similarity: found.similarity(own),
            works_ratio: views.similarity.as_ref().map_or(1.0, |similarity| similarity.works_ratio(task)),
        }
    }

    /// The agent of `task` begins to decide it. Returns what its network's rules add.
    pub(in crate::swarm) fn begin(&mut self, task: &Task, now: SimTime) -> SimDuration {
        let (Some(networks), Some(agent)) = (&mut self.networks, task.agent()) else {
            return SimDuration::ZERO;
        };
        networks.begin(agent, now);
        networks.rules(task.view().network - 1).toll
    }

    /// What is done about wrong outcomes that seem to work: where there are no networks, as `common` says.
    pub(in crate::swarm) fn verification(
        &self,
        task: &Task,
        common: Option<Verification>,
    ) -> Option<Verification> {
        self.networks.as_ref().map_or(common, |networks| networks.rules(task.view().network - 1).verification)
    }
}

/// The bits in which all signatures of a view differ from the true ones.
fn mask(view: View) -> u64 {
    match view == View::default() {
        true => 0,
        false => mixed(MASK, u64::from(view.definition) << 8 | u64::from(view.network)),
    }
}
