//! Hierarchy: a tree of hubs. The root owns the tasks, and leaves ask for a quota of them at a time.
//!
//! ```text
//! open arrivals                                       closed clients, and steps of workflows
//!
//! client ──submit──▶ root                             agent ──result──▶ leaf
//! leaf ──request──▶ hub ──request──▶ root             agent ◀─instruct─ leaf     (while it has permits)
//! leaf ◀───grant─── hub ◀───grant─── root             leaf ──request──▶ hub ──request──▶ root
//! agent ◀─instruct─ leaf     (agent ──result──▶ leaf)  leaf ◀───grant─── hub ◀───grant─── root
//!
//! workflows
//!
//! client ──submit──▶ root ──transfer──▶ hub ──transfer──▶ leaf ──instruct──▶ agent ──result──▶ leaf ──final──▶ client
//! every hub but the root, each interval:  hub ──summary──▶ the hub above it
//! ```
//!
//! Agents are dealt to the leaves in turn, so that each leaf has its part of every role. A leaf is a hub to its
//! agents, with the same parameters: it handles their results, and instructs them. The root grants tasks to a leaf,
//! `quota` at a time: a leaf sends a request when what it has and has requested, less what its waiting agents need, is
//! not above `low_water`. Hubs in between forward requests, grants and transfers.
//!
//! *Open tasks* wait in the root's list. A request gets up to a quota of them, in the job that handles it; if there are
//! none, it is queued at the root and gets the next task that is submitted. Tasks that reach a leaf go to its idle
//! agents, and wait there if it has none, though other leaves may have some: the root sees no agents. *Closed clients*
//! and *workflows* bring tasks that have their agents, or their leaves, without the root; there a grant is `quota`
//! permits, one for each instruction. A leaf without a permit holds the instruction back. At the beginning every leaf
//! has a quota of permits, or its requests are queued at the root.
//!
//! A wait for the root is charged to where the request and the grant that end it spent that time: on the wire (with the
//! rest before a lost one is sent again), in a station's queue, in its service. The time before that request is a wait
//! for an agent.
//!
//! A workflow enters at the root and is sent to its steps' leaves; where a step belongs, where joins are
//! gathered and who notifies the client is as with the shards of `sharded_hub`. A hand-off to another leaf goes
//! over the lowest common hub: a job at each hub on its way.
//!
//! *Charged for*: what a hub is charged for, at each leaf; requests, grants, transfers and summaries at every hub on
//! their way, wire and both ends. *Not charged for*: the lists of waiting tasks at the root and the leaves (but for
//! their state). No hub sees every result, so none can be the memory of all.

mod granting;
mod running;
mod tree;

use std::collections::VecDeque;
use std::num::NonZeroU32;

use ceiling_core::internal::Pool;
use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::{Distribution, Sampler, Samplers};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use self::granting::Request;
use self::tree::{Tree, TreeSize};
use super::hubs::{HubParameters, Hubs, Transfer};
use super::{Bottleneck, PlaneParameters};
use crate::coordination::registry::ParameterError;
use crate::swarm::{Assignment, ContextFlow, Costs, Kind, Message, Source, TaskId};

/// A tree of hubs as a scenario writes it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct HierarchyParameters {
    /// Hubs directly below each hub that is not a leaf. Assumed.
    pub fan_out: NonZeroU32,
    /// Levels of hubs, from the root to the leaves; 1 is a hub alone. Assumed.
    pub levels: NonZeroU32,
    /// Tasks that the root grants at a time. Assumed.
    pub quota: NonZeroU32,
    /// What a leaf has left when it asks for more. Assumed.
    pub low_water: u32,
    /// Every hub: what can be written of a `hub`. What concerns agents concerns leaves alone.
    pub hub: HubParameters,
    /// Cores of the root; left out, those of every hub.
    pub root_cores: Option<NonZeroU32>,
    /// CPU of the root to take up a request, beyond `handle`. Assumed: as much as a hub's for a result.
    pub request: Distribution<SimDuration>,
    /// Interval of each hub's summaries to the hub above it. Assumed.
    pub summary_interval: SimDuration,
    /// CPU to take up a summary, beyond `handle`. Assumed.
    pub summary: Distribution<SimDuration>,
    /// CPU to take up a hand-off from another hub, beyond `handle`. Assumed: its result has been taken up.
    pub transfer: Distribution<SimDuration>,
    /// Length of a request. Assumed.
    pub request_bytes: Bytes,
    /// Length of a grant, beyond that of the submitted tasks that it brings. Assumed.
    pub grant_bytes: Bytes,
    /// Length of a summary. Assumed.
    pub summary_bytes: Bytes,
    /// Length of a hand-off from hub to hub. Assumed: an outcome packet.
    pub transfer_bytes: Bytes,
}

/// A tree of hubs in a run.
#[derive(Clone, Debug)]
pub struct Hierarchy {
    parameters: HierarchyParameters,
    request: Sampler,
    summary: Sampler,
    request_bytes: u32,
    grant_bytes: u32,
    summary_bytes: u32,
    hubs: Hubs<Tree>,
    /// Whether tasks wait at the root until a leaf asks for them.
    is_pooled: bool,
    /// Whether sending requests and grants costs nothing.
    is_sending_free: bool,
    requests: Pool<Request>,
    /// Requests that are sent at the end of a visit to their leaf, each with the visit's message.
    piggybacked: Vec<((TaskId, Kind), u32)>,
    /// Requests that wait at the root for tasks, first come first served.
    unanswered: VecDeque<u32>,
    /// By hub: its summaries so far.
    summary_counts: Vec<u32>,
}

/// How many hubs there may be.
const HUBS_MAX: u32 = 10_000;

impl Default for HierarchyParameters {
    fn default() -> Self {
        let free = Distribution::Constant(SimDuration::ZERO);
        HierarchyParameters {
            fan_out: NonZeroU32::MIN.saturating_add(3),
            levels: NonZeroU32::MIN.saturating_add(1),
            quota: NonZeroU32::MIN.saturating_add(7),
            low_water: 2,
            hub: HubParameters::default(),
            root_cores: None,
            request: Distribution::Constant(SimDuration::from_ms(40)),
            summary_interval: SimDuration::from_ms(1_000),
            summary: free.clone(),
            transfer: free,
            request_bytes: Bytes::new(64),
            grant_bytes: Bytes::new(64),
            summary_bytes: Bytes::new(512),
            transfer_bytes: Bytes::new(512),
        }
    }
}

impl HierarchyParameters {
    /// How many hubs and leaves there are, if they fit into a run.
    fn counts(&self) -> Option<TreeSize> {
        Tree::counts(self.fan_out.get(), self.levels.get()).filter(|size| size.hub_count <= HUBS_MAX)
    }
}

impl PlaneParameters for HierarchyParameters {
    type Plane = Hierarchy;
    const SUMMARY: &'static str = "a tree of hubs whose root grants its leaves a quota of tasks at a time";
    const EXAMPLE: &'static str = r#"[topology.coordination.hierarchy]
fan_out = 4
levels = 2
[topology.coordination.hierarchy.hub]
cores = 8
result = { exponential = { mean = "40 ms" } }
"#;

    const ASSIGNMENTS: &'static [Assignment] =
        &[Assignment::AnyIdle, Assignment::Fixed, Assignment::RoundRobin, Assignment::LeastLoaded];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack, ContextFlow::Carried];

    fn mistake(&self) -> Option<ParameterError> {
        if self.counts().is_none() {
            let message = "so many hubs do not fit into one run";
            return Some((
                "levels",
                message,
                "write fewer levels or a smaller fan-out: 10000 hubs are the most",
            ));
        }
        if self.low_water >= self.quota.get() {
            let message = "a leaf that has just been granted a quota would ask again";
            return Some(("low_water", message, "write less than `quota`"));
        }
        if self.summary_interval.is_zero() {
            let message = "summaries would follow each other without end at one instant";
            return Some(("summary_interval", message, "write a duration above zero"));
        }
        self.hub.contradiction_below_hub()
    }

    fn prepare(&self, samplers: &mut Samplers<'_>) -> Hierarchy {
        let tree =
            Tree::new(self.fan_out.get(), self.counts().unwrap_or(TreeSize::ROOT_ONLY), self.quota.get());
        let bytes = Message::length(self.transfer_bytes);
        let transfer = Transfer { demand: self.transfer.clone(), bytes };
        Hierarchy {
            request: samplers.make("request", &self.request),
            summary: samplers.make("summary", &self.summary),
            request_bytes: Message::length(self.request_bytes),
            grant_bytes: Message::length(self.grant_bytes),
            summary_bytes: Message::length(self.summary_bytes),
            hubs: Hubs::new(&self.hub, "hub.", &transfer, tree, samplers),
            parameters: self.clone(),
            is_pooled: false,
            is_sending_free: false,
            requests: Pool::default(),
            piggybacked: Vec::new(),
            unanswered: VecDeque::new(),
            summary_counts: Vec::new(),
        }
    }

    fn has_history(plane: &Self::Plane) -> bool {
        plane.hubs.has_history()
    }

    fn bottleneck(
        plane: &Hierarchy,
        costs: &Costs,
        source: Source,
        agent_count: u32,
        seed: u64,
    ) -> Option<Bottleneck> {
        let mut stations = Self::stations(plane, costs, source, agent_count, seed);
        let load = |station: &Bottleneck| {
            let per_agent = station.demand_s + station.background_cores_per_agent;
            f64::from(station.agent_count_max()) * per_agent / f64::from(station.cores)
        };
        // Of equal ones the lowest: its service is part of every task's cycle.
        let busiest =
            (0..stations.len()).rev().max_by(|a, b| load(&stations[*a]).total_cmp(&load(&stations[*b])));
        Some(stations.swap_remove(busiest?))
    }

    /// Each level, from the leaves to the root. An open process has its tasks granted one by one while none wait at the
    /// root, and by whole quotas when it is overloaded; permits are always granted by whole quotas.
    fn stations(
        plane: &Hierarchy,
        costs: &Costs,
        source: Source,
        agent_count: u32,
        _: u64,
    ) -> Vec<Bottleneck> {
        if !plane.hubs.has_closed_form() {
            return Vec::new();
        }
        let mut stations = plane.levels(costs, source, agent_count, plane.parameters.quota.get());
        if source == Source::Open {
            let alone = plane.levels(costs, source, agent_count, 1);
            for (station, alone) in stations.iter_mut().zip(alone) {
                station.demand_s_alone = alone.demand_s;
            }
        }
        stations
    }
}

impl Hierarchy {
    /// The closed form of each level, from the leaves to the root, where every grant is of so many tasks.
    fn levels(&self, costs: &Costs, source: Source, agent_count: u32, granted_count: u32) -> Vec<Bottleneck> {
        let hubs = &self.hubs;
        let handle_s = |bytes| hubs.handle_bytes(costs, bytes).as_s();
        let send_s = |bytes| hubs.send_bytes(costs, bytes).as_s();
        let quota = f64::from(granted_count);
        let submit_bytes = hubs.length(super::hubs::SUBMIT);
        let is_open = source == Source::Open;
        let granted = if is_open { granted_count.saturating_mul(submit_bytes) } else { 0 };
        let grant_bytes = self.grant_bytes.saturating_add(granted);
        let exchange_s = |handled, sent| (handle_s(handled) + send_s(sent)) / quota;
        let summary_hz = 1.0 / self.parameters.summary_interval.as_s();
        let summary_in_s = handle_s(self.summary_bytes) + self.summary.mean();
        let groups = hubs.layout.agents_by_level(agent_count);
        let top = groups.len() - 1;
        let level = |(height, agent_counts): (usize, Vec<u32>)| {
            // A leaf is a hub that gets its tasks from above.
            let closed = Source::Closed { client_count: agent_count };
            let mut station = hubs.bottleneck_of(costs, if top == 0 { source } else { closed }, agent_counts);
            let below = hubs.layout.child_count(height > 0);
            if height > 0 {
                // Tasks visit only the leaf: its CPU is time at another station.
                station.further_s = station.demand_s;
                (station.demand_s, station.background_cores_per_agent) = (0.0, 0.0);
                station.is_on_path = false;
            }
            if top > 0 {
                station.demand_s += match height {
                    0 => exchange_s(grant_bytes, self.request_bytes),
                    _ if height < top => {
                        exchange_s(self.request_bytes, self.request_bytes)
                            + exchange_s(grant_bytes, grant_bytes)
                    }
                    _ => {
                        let submit_s = handle_s(submit_bytes) + hubs.submit.mean();
                        exchange_s(self.request_bytes, grant_bytes)
                            + self.request.mean() / quota
                            + if is_open { submit_s } else { 0.0 }
                    }
                };
                let up_s = if height < top { send_s(self.summary_bytes) } else { 0.0 };
                let summaries = (f64::from(below) * summary_in_s + up_s) * summary_hz;
                station.background_cores_per_agent += summaries / f64::from(station.agent_count_max().max(1));
            }
            if height == top {
                station.cores = self.parameters.root_cores.map_or(station.cores, NonZeroU32::get);
            }
            station.demand_s_alone = station.demand_s;
            station
        };
        groups.into_iter().enumerate().map(level).collect()
    }
}
