//! Several hubs (*shards*) that divide the agents among them. A shard sees only its own agents.
//!
//! ```text
//! closed clients            open arrivals
//!
//! agent ──result──▶ shard   client ──submit──▶ shard
//! agent ◀─instruct─ shard   agent ◀─instruct── shard     (at once, or when an agent of the shard is idle)
//!                           agent ──result──▶ shard
//!
//! workflows of several steps
//!
//! client ──submit──▶ shard ──instruct──▶ agent ──result──▶ shard ──transfer──▶ other shard ──instruct──▶ …
//!                                                                        … other shard ──final──▶ client
//! ```
//!
//! Agents are assigned to shards by consistent hashing (Karger et al. 1997). Each shard has many points on a hash ring,
//! and an agent belongs to the shard of the first point after its own hash. Shards therefore differ in size, and the
//! largest saturates first. Adding a shard moves agents only to the new shard. All shards have the same parameters, and
//! a single shard behaves like `hub`.
//!
//! A task belongs to its home shard: the shard of its client's agent or, with open arrivals, of a random agent. It
//! waits there even if other shards have idle agents. With fixed assignment, a step belongs to its partner's shard.
//! Otherwise it belongs to the workflow's home shard or, if that has no agent of the role, to the shard of a random
//! agent of the role. `round_robin` and `least_loaded` choose among the shard's own agents.
//!
//! A hand-off to another shard is a *transfer*. It costs a send in the job that handles the result, and a job like a
//! submission at the other shard. A join is collected at the shard of its step, so each hand-off from another shard
//! costs a transfer. The shard that handles a final step sends the final response. If there are several final steps, no
//! shard knows when all are done, so each notifies the client, as in `peer`.
//!
//! With `takeover`, a shard that is silent for that long leaves the ring until its repair. Each of its agents connects to
//! the next shard on the ring, and stays there. Its queued tasks are submitted again, and its queued steps restart.
//!
//! *Modeled costs*: the costs of `hub` at each shard; sending, network transit and handling of transfers.
//! *Not modeled*: looking up an agent's shard (the ring is replicated), synchronizing the ring, and rebalancing after a repair.
//!
//! No shard sees every result, so this plane does not support `hub_memory`.

mod description;
mod ring;

use std::collections::BTreeSet;
use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::{Distribution, Samplers};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use self::ring::Ring;
use super::hubs::{HubParameters, Hubs, Layout, Transfer};
use super::{Bottleneck, PlaneParameters};
use crate::coordination::registry::ParameterError;
use crate::swarm::{AgentId, Assignment, ContextFlow, Costs, Fabric, Message, Ports, Source};

/// Configuration of a sharded hub.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct ShardedHubParameters {
    /// Number of shards, at most 10,000. Default: 4 (assumed).
    pub shards: NonZeroU32,
    /// Number of points (virtual nodes) per shard on the hash ring. More points spread the agents more evenly. Default:
    /// 160, as in ketama, the consistent hashing of memcached clients.
    pub points: NonZeroU32,
    /// Settings for every shard, with the keys and defaults of `hub`.
    pub hub: HubParameters,
    /// CPU time to process a hand-off from another shard, in addition to `handle`. Default: 0 s, assuming that the
    /// sending shard has already processed the result.
    pub transfer: Distribution<SimDuration>,
    /// Size of a hand-off between shards. Default: 512 B (assumed to be an outcome packet).
    pub transfer_bytes: Bytes,
}

/// The runtime state of a sharded hub.
pub type ShardedHub = Hubs<Shards>;

/// Hubs that divide the agents by consistent hashing.
#[derive(Clone, Debug)]
pub struct Shards {
    shard_count: u32,
    point_count: u32,
    /// The shard of each agent.
    shard_of: Vec<u32>,
    /// The shard of each gate.
    shard_of_gate: Vec<u32>,
    /// The shards that have left the ring.
    absent: BTreeSet<u32>,
}

/// The maximum number of shards, and of points on the ring in total.
const SHARDS_MAX: u32 = 10_000;
const POINTS_MAX: u64 = 10_000_000;

impl Default for ShardedHubParameters {
    fn default() -> Self {
        ShardedHubParameters {
            shards: NonZeroU32::MIN.saturating_add(3),
            points: NonZeroU32::MIN.saturating_add(159),
            hub: HubParameters::default(),
            transfer: Distribution::Constant(SimDuration::ZERO),
            transfer_bytes: Bytes::new(512),
        }
    }
}

impl PlaneParameters for ShardedHubParameters {
    type Plane = ShardedHub;
    const SUMMARY: &'static str = "several hubs divide the agents by consistent hashing";
    const EXAMPLE: &'static str = r#"[topology.coordination.sharded_hub]
shards = 4
[topology.coordination.sharded_hub.hub]
cores = 8
result = { exponential = { mean = "40 ms" } }
"#;

    const ASSIGNMENTS: &'static [Assignment] =
        &[Assignment::AnyIdle, Assignment::Fixed, Assignment::RoundRobin, Assignment::LeastLoaded];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack, ContextFlow::Carried];

    fn mistake(&self) -> Option<ParameterError> {
        if self.shards.get() > SHARDS_MAX {
            return Some(("shards", "there are more than 10,000 shards", "use at most 10,000 shards"));
        }
        if u64::from(self.shards.get()) * u64::from(self.points.get()) > POINTS_MAX {
            let message = "the hash ring has more than 10,000,000 points (`shards` × `points`)";
            return Some(("points", message, "reduce `points`; 160 per shard is typical"));
        }
        self.hub.nested_validation_error()
    }

    fn prepare(&self, samplers: &mut Samplers<'_>) -> ShardedHub {
        let shard_count = self.shards.get().min(SHARDS_MAX);
        let shards = Shards {
            shard_count,
            point_count: self.points.get(),
            shard_of: Vec::new(),
            shard_of_gate: Vec::new(),
            absent: BTreeSet::new(),
        };
        let bytes = Message::length(self.transfer_bytes);
        let transfer = Transfer { demand: self.transfer.clone(), bytes };
        Hubs::new(&self.hub, "hub.", &transfer, shards, samplers)
    }

    fn has_history(plane: &Self::Plane) -> bool {
        plane.has_history()
    }

    fn bottleneck(
        hubs: &ShardedHub,
        costs: &Costs,
        source: Source,
        agent_count: u32,
        seed: u64,
    ) -> Option<Bottleneck> {
        let mut agent_counts = vec![0; hubs.layout.shard_count as usize];
        for shard in hubs.layout.divide(agent_count, seed) {
            agent_counts[shard as usize] += 1;
        }
        hubs.has_closed_form().then(|| hubs.bottleneck_of(costs, source, agent_counts))
    }

    fn draws_of_placement(hubs: &ShardedHub, agent_count: u32) -> u64 {
        let Shards { shard_count, point_count, .. } = hubs.layout;
        u64::from(shard_count) * u64::from(point_count) + u64::from(agent_count)
    }
}

impl Shards {
    /// The shard of each agent in a run of `seed`.
    fn divide(&self, agent_count: u32, seed: u64) -> impl Iterator<Item = u32> {
        let ring = Ring::new(self.shard_count, self.point_count, seed);
        (0..agent_count).map(move |agent| ring.shard_of(AgentId(agent)))
    }
}

impl Layout for Shards {
    const KINDS: &'static [&'static str] =
        &["submit", "result", "instruction", "heartbeat", "final", "transfer"];
    const HUB: &'static str = "shard";

    fn hub_count(&self) -> usize {
        self.shard_count as usize
    }

    fn place<P: Ports>(&mut self, fabric: &Fabric<P>) {
        self.shard_of = self.divide(fabric.agent_count(), fabric.seed()).collect();
        self.shard_of_gate =
            (0..fabric.member_count() - fabric.agent_count()).map(|gate| gate % self.shard_count).collect();
    }

    fn hub_of(&self, agent: AgentId) -> usize {
        self.shard_of[agent.index()] as usize
    }

    fn hub_of_gate(&self, gate: u32) -> usize {
        self.shard_of_gate.get(gate as usize).copied().unwrap_or(gate % self.shard_count) as usize
    }

    fn leave<P: Ports>(&mut self, hub: usize, fabric: &Fabric<P>) -> bool {
        if self.absent.len() + 1 >= self.hub_count() {
            return false;
        }
        self.absent.insert(hub as u32);
        let mut ring = Ring::new(self.shard_count, self.point_count, fabric.seed());
        ring.remove(&self.absent);
        for (member, shard) in (0..).zip(self.shard_of.iter_mut().chain(&mut self.shard_of_gate)) {
            if *shard == hub as u32 {
                *shard = ring.shard_of(AgentId(member));
            }
        }
        true
    }

    fn rejoin(&mut self, hub: usize) {
        self.absent.remove(&(hub as u32));
    }
}
