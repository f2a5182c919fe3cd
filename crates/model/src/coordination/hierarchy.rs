//! A tree of hubs. The root owns the tasks, and leaves request them in batches of `quota`.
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
//! Agents are distributed over the leaves round robin, so each leaf gets an even portion of every role. A leaf acts as
//! a hub for its agents: it handles their results and sends their instructions. A leaf sends a request to the root when
//! its supply (granted or requested) minus its current need is at most `low_water`. Intermediate hubs forward requests,
//! grants and transfers.
//!
//! With *open arrivals*, single tasks queue at the root. The job that handles a request grants up to `quota` of them.
//! If no task is queued, the request waits at the root for the next submitted task. A granted task goes to an idle
//! agent of its leaf. If there is none, it waits at that leaf even if other leaves have idle agents, because the root
//! does not track agents.
//!
//! With *closed-loop clients* and *workflows*, a task's agent or leaf is chosen without the root. A grant then consists
//! of `quota` permits, and each instruction uses one. A leaf without permits delays its instructions. Each leaf starts
//! with `quota` permits or, with open arrivals, with its first requests queued at the root.
//!
//! The time that a task waits for a grant is attributed to the latency components of the request and the grant: network
//! (including retransmission delays), station wait and station service. Time before the request counts as waiting for
//! an agent.
//!
//! A workflow enters at the root and is sent to the leaves of its steps. Step ownership, joins and client notification
//! work as in `sharded_hub`. A hand-off to another leaf travels through the lowest common ancestor, and costs one job
//! at each hub on the route.
//!
//! *Modeled costs*: the costs of `hub` at each leaf; sending, network transit and handling of requests, grants,
//! transfers and summaries on every hop.
//! *Not modeled*: the CPU time to manage the task queues (their memory is counted), and the takeover of a hub by another.
//!
//! No hub sees every result, so this plane does not support `hub_memory`.

mod description;
mod duties;
mod granting;
mod handlers;
mod tree;

use std::collections::VecDeque;
use std::num::NonZeroU32;

use ceiling_core::kernel::{Pool, SimDuration};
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

/// Configuration of a tree of hubs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct HierarchyParameters {
    /// Number of children of each non-leaf hub. Default: 4 (assumed).
    pub fan_out: NonZeroU32,
    /// Number of levels, including the root and the leaves. With 1, there is a single hub. Default: 2 (assumed).
    pub levels: NonZeroU32,
    /// Number of tasks that the root grants per request. Default: 8 (assumed), or `low_water` + 1 if that is larger.
    pub quota: NonZeroU32,
    /// A leaf requests more tasks when it has at most this many left. Must be less than `quota`. Default: 2 (assumed),
    /// or `quota` − 1 if that is smaller.
    pub low_water: u32,
    /// Settings for every hub in the tree, with the keys and defaults of `hub`. Keys that concern agents apply only to
    /// the leaves.
    pub hub: HubParameters,
    /// Number of cores of the root. Default: `hub.cores`.
    pub root_cores: Option<NonZeroU32>,
    /// CPU time for the root to process a request, in addition to `handle`. Default: 40 ms (assumed equal to a hub's
    /// `result`).
    pub request: Distribution<SimDuration>,
    /// Interval at which each hub sends a summary to its parent. Default: 1 s (assumed).
    pub summary_interval: SimDuration,
    /// CPU time to process a summary, in addition to `handle`. Default: 0 s (assumed).
    pub summary: Distribution<SimDuration>,
    /// CPU time to process a hand-off from another hub, in addition to `handle`. Default: 0 s, assuming that the
    /// sending hub has already processed the result.
    pub transfer: Distribution<SimDuration>,
    /// Size of a request. Default: 64 B (assumed).
    pub request_bytes: Bytes,
    /// Size of a grant, excluding the tasks that it contains. Default: 64 B (assumed).
    pub grant_bytes: Bytes,
    /// Size of a summary. Default: 512 B (assumed).
    pub summary_bytes: Bytes,
    /// Size of a hand-off between hubs. Default: 512 B (assumed to be an outcome packet).
    pub transfer_bytes: Bytes,
}

/// The runtime state of a tree of hubs.
#[derive(Clone, Debug)]
pub struct Hierarchy {
    parameters: HierarchyParameters,
    request: Sampler,
    summary: Sampler,
    request_bytes: u32,
    grant_bytes: u32,
    summary_bytes: u32,
    hubs: Hubs<Tree>,
    /// Whether tasks queue at the root until a leaf requests them.
    is_pooled: bool,
    /// Whether sending requests and grants takes no CPU time.
    is_sending_free: bool,
    requests: Pool<Request>,
    /// Requests to send when a job at their leaf ends, each with the task and message kind of that job.
    piggybacked: Vec<((TaskId, Kind), u32)>,
    /// Requests that wait at the root for tasks, in FIFO order.
    unanswered: VecDeque<u32>,
    /// With open arrivals, by task: the hub that holds it until it has an agent.
    holders: Vec<usize>,
    /// For each hub, the number of summaries sent.
    summary_counts: Vec<u32>,
}

/// The maximum number of hubs in a tree.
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
    /// The numbers of hubs and leaves, or `None` if the tree exceeds `HUBS_MAX`.
    fn counts(&self) -> Option<TreeSize> {
        Tree::counts(self.fan_out.get(), self.levels.get()).filter(|size| size.hub_count <= HUBS_MAX)
    }
}

impl PlaneParameters for HierarchyParameters {
    type Plane = Hierarchy;
    const SUMMARY: &'static str = "a tree of hubs in which the root grants tasks to the leaves in batches";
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
            let message = "the hierarchy has more than 10,000 hubs";
            return Some(("levels", message, "reduce `levels` or `fan_out`"));
        }
        if self.low_water >= self.quota.get() {
            let message = "`low_water` is not below `quota`, so a leaf would request more tasks right after every \
                 grant";
            return Some(("low_water", message, "set `low_water` to less than `quota`"));
        }
        if self.summary_interval.is_zero() {
            let message = "the summary interval is zero, so simulated time would never advance";
            return Some(("summary_interval", message, "use a duration greater than zero"));
        }
        self.hub.nested_validation_error()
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
            holders: Vec::new(),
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
        // On a tie, prefer the lowest level, because its service time is part of every task's cycle.
        let busiest =
            (0..stations.len()).rev().max_by(|a, b| load(&stations[*a]).total_cmp(&load(&stations[*b])));
        Some(stations.swap_remove(busiest?))
    }

    /// Returns one entry per level, from the leaves to the root. With open arrivals, a grant holds one task at light
    /// load and a full quota under overload. Permits are always granted in full quotas.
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
            let unbatched = plane.levels(costs, source, agent_count, 1);
            for (station, unbatched) in stations.iter_mut().zip(unbatched) {
                station.demand_s_alone = unbatched.demand_s;
            }
        }
        stations
    }
}

impl Hierarchy {
    /// Computes the mean demands of each level, from the leaves to the root, if each grant holds `granted_count` tasks.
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
            // A leaf behaves like a hub that receives no submissions, because its parent supplies the tasks.
            let closed = Source::Closed { client_count: agent_count };
            let mut station = hubs.bottleneck_of(costs, if top == 0 { source } else { closed }, agent_counts);
            let below = hubs.layout.child_count(height > 0);
            if height > 0 {
                // Tasks visit only the leaf, so its CPU time counts here as time at another station.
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
