//! The scenario file format and its defaults. These types only parse: they do not interpret values or resolve paths.

pub(super) mod agent_counts;
pub(super) mod axis;
pub(super) mod backlog;
pub(super) mod body;
pub(super) mod ceiling;
pub(super) mod check;
mod color;
pub(super) mod cpu;
pub(super) mod fault;
pub(super) mod inbox;
pub(super) mod input_range;
pub(super) mod kind;
pub(super) mod knowledge;
pub(super) mod limits;
pub(super) mod measured_table;
pub(super) mod model;
pub(super) mod origin;
pub(super) mod phase;
pub(super) mod provider;
pub(super) mod queries;
pub(super) mod range;
pub(super) mod record;
pub(super) mod recording;
pub(super) mod recovery;
pub(super) mod resource;
pub(super) mod route;
pub(super) mod server;
pub(super) mod session;
pub(super) mod sweep;
pub(super) mod sweep_map;
pub(super) mod threshold;
pub(super) mod trust;
pub(super) mod warm_up;
pub(super) mod workflow;
pub(super) mod workload;

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bandwidth, Number, Positive, Share};
use ceiling_core::random::Distribution;
use ceiling_core::stations::Scaling;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_model::swarm::{Assignment, ContextFlow, Costs};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use toml::Table;

use self::body::BodyFile;
use self::ceiling::CeilingFile;
use self::check::CheckFile;
use self::cpu::{HostsFile, MeasuredFile, ResultFile};
use self::fault::FaultFile;
use self::inbox::InboxFile;
use self::knowledge::KnowledgeFile;
use self::model::{ModelFile, QuotaFile};
use self::origin::OriginFile;
use self::provider::ProviderFile;
use self::record::RecordFile;
use self::recording::RecordingFile;
use self::resource::ResourceFile;
use self::route::RouteFile;
use self::session::{AdmissionFile, SessionFile};
use self::sweep::SweepFile;
use self::warm_up::WarmUp;
use self::workflow::RoleFile;
use self::workload::{ArrivalsFile, WorkloadFile};
use crate::cpu::StatedCpu;
use crate::group::{Group, THE_FAULT};
use crate::keys::Keys;
use crate::limit::Limit;
use crate::requirement::Requirement;
use crate::write;

/// A scenario: the agents, the workload and the topologies to simulate.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Scenario")]
pub struct ScenarioFile {
    /// The name of the scenario and of its result directory. Default: the file name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// A one-line description of the question that the scenario answers. Default: empty.
    #[serde(default)]
    pub question: String,
    /// The finding, as the title of the charts `ceiling` and `answer`. An `[[expect]]` withdraws it if it does not run,
    /// or if its mean misses its bounds. Default: derived from the results.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Requirements that `run` checks, such as `"hub ceiling >= 200"`. `run --require` merges into them. A bound on a
    /// metric at every agent count also defines the ceiling, like those in `[ceiling]`. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub require: Vec<String>,
    /// The seed for all random draws. Default: 1.
    #[serde(default = "default_seed")]
    pub seed: u64,
    /// The number of independent runs of each cell. Default: 5. Without `duration`, the default grows up to 80 while the
    /// verdict or the latencies are uncertain.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicates: Option<NonZeroU32>,
    /// The agent counts to simulate, such as `[10, 100, 1000]`. By default, each agent serves one user. A run has at most
    /// 4,000,000 agents. Default: with a rate or a log, no request waits for an agent. With users or the deadline of a
    /// backlog, their number is searched.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub agents: Vec<NonZeroU32>,
    /// The simulated time from the start of a run to the end of measurement, including the warm-up. Default: until
    /// a log or a backlog is done, and otherwise as long as the runs need to settle.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub duration: Option<SimDuration>,
    /// The time at the start of a run that is excluded from measurement: a duration, or `auto`. Without
    /// `duration`, `auto` is chosen with the length. With it, MSER-5 detects the warm-up, unless there are phases or a fault
    /// that sets `at`. `auto` excludes nothing of a log or a backlog. Default: `auto`.
    #[serde(default)]
    pub warm_up: WarmUp,
    /// How long the run continues after the measurement window, so that tasks that arrived in the window can finish.
    /// Default: the length of the window.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub drain: Option<SimDuration>,
    /// The limits at which a run is stopped and reported as unstable.
    #[serde(default)]
    pub budget: BudgetFile,
    /// CPU costs that apply to every agent.
    #[serde(default)]
    pub agent: AgentFile,
    /// Higher or lower limits for the systems that the scenario names. Default: their own defaults.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limits: Option<limits::LimitsFile>,
    /// Hosts whose cores the agents share. Default: each agent has a core of its own. A scenario without a topology that names a
    /// framework or a client with a limit on connections is one process: a host with one core.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hosts: Option<HostsFile>,
    /// CPU times that were measured at stated loads. Default: no CPU time depends on the load.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub measured: Vec<MeasuredFile>,
    /// Inputs that are known only within a range. Default: only presets and measured times have a range.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub range: Vec<input_range::InputRangeFile>,
    /// Roles, which divide the agents among the steps of a workflow. Default: every agent can run every step.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub role: Vec<RoleFile>,
    /// Classes of agents with different speeds. Default: all agents have speed 1.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub agent_class: Vec<AgentClassFile>,
    /// The workload: how tasks arrive and how long they take.
    #[serde(default)]
    pub workload: WorkloadFile,
    /// How agents store and reuse the outcomes of earlier tasks. Applies only if tasks have problems (see
    /// `workload.problems`).
    #[serde(default)]
    pub knowledge: KnowledgeFile,
    /// The shorthand for one model that all agents call, named `provider`. Default: every model call is served
    /// immediately.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub provider: Option<ProviderFile>,
    /// Named models, each with its latency, prices and limits. A step without a body calls the first route, or else the
    /// first model. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub model: Vec<ModelFile>,
    /// Quotas (rate limits) that models share. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub quota: Vec<QuotaFile>,
    /// Load balancers over several models. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub route: Vec<RouteFile>,
    /// What agents do inside their steps. Default: each step is one model call.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub body: Vec<BodyFile>,
    /// The agents' inboxes, if a body has a `post`. Default: unlimited, with one message in each turn.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inbox: Option<InboxFile>,
    /// Recorded requests that are replayed in place of bodies. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recording: Option<RecordingFile>,
    /// The warnings of the import of a job log or a load test, which every answer repeats. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub origin: Option<OriginFile>,
    /// Sessions of several requests. Default: each request is its own session.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub session: Option<SessionFile>,
    /// Admission control, which queues requests (backpressure) or rejects them (load shedding). Default: every request
    /// is admitted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub admission: Option<AdmissionFile>,
    /// Shared resources that tasks acquire, such as locks and connection pools. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub resource: Vec<ResourceFile>,
    /// Shared records that tasks read and update concurrently. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub record: Vec<RecordFile>,
    /// Faults to inject: crashes, outages, stalls and slowdowns, as when an orchestrator or a worker dies. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fault: Vec<FaultFile>,
    /// The limits that define the ceiling, and the settings of the search. Default: those of `ceiling find`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ceiling: Option<CeilingFile>,
    /// The stall that defines the recovery ceiling. Default: the bottleneck stalls, if any work can repeat or slow down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recovery: Option<recovery::RecoveryFile>,
    /// A parameter sweep, which runs the scenario with several values of one or more keys. Default: no sweep.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sweep: Option<SweepFile>,
    /// The topologies to compare. Default: one named `app`, whose independent agents take requests from one queue.
    #[serde(default)]
    pub topology: Vec<TopologyFile>,
    /// Expectations: conditions that the results must meet. Default: none.
    #[serde(default, deserialize_with = "check::read_checks", skip_serializing_if = "Vec::is_empty")]
    pub expect: Vec<CheckFile>,
    /// Claims from other sources to test against the results. Default: none.
    #[serde(default, deserialize_with = "check::read_checks", skip_serializing_if = "Vec::is_empty")]
    pub claim: Vec<CheckFile>,
}

impl ScenarioFile {
    /// Whether the scenario describes model calls itself, in place of one call per step.
    pub(crate) fn has_own_calls(&self) -> bool {
        !self.model.is_empty() || self.has_bodies()
    }

    /// Whether any step runs a body, which may be a recording.
    pub(crate) fn has_bodies(&self) -> bool {
        !self.body.is_empty() || self.recording.is_some()
    }

    /// Whether a task may make other model calls than those with which a preset was measured.
    pub(crate) fn has_varying_calls(&self) -> bool {
        self.has_bodies() || self.workload.draws_problems()
    }

    /// The file as a TOML table, with its keys in alphabetical order.
    pub fn to_table(&self) -> Table {
        write::table(self).expect("a parsed scenario serializes to TOML")
    }

    /// The file as TOML text, with its keys in the order of their declaration.
    pub fn to_toml(&self) -> String {
        toml::to_string(self as &dyn erased_serde::Serialize).expect("a parsed scenario serializes to TOML")
    }

    /// The position of a topology's color in the palette. One without a `color` takes the first that is still free.
    pub fn color_index(&self, topology: usize) -> usize {
        let stated = |index: usize| self.topology[index].color.map(|color| color as usize);
        stated(topology).unwrap_or_else(|| {
            let taken: Vec<usize> = (0..self.topology.len()).filter_map(stated).collect();
            let earlier_count = (0..topology).filter(|index| stated(*index).is_none()).count();
            (0..).filter(|index| !taken.contains(index)).nth(earlier_count).unwrap_or(topology)
        })
    }

    /// Returns the warm-up, or `None` if it must be detected.
    ///
    /// `auto` means zero if the scenario has a backlog, a log, phases, streams or a one-time fault. A backlog and a log are
    /// measured from the start, and detection would treat the first phase, or the time before the fault, as warm-up.
    pub(crate) fn known_warm_up(&self) -> Option<SimDuration> {
        let changes = self.workload.backlog.is_some()
            || matches!(self.workload.arrivals, ArrivalsFile::Trace(_))
            || !self.workload.phase.is_empty()
            || self.workload.has_streams()
            || self.fault.iter().any(|fault| fault.at.is_some());
        match self.warm_up {
            WarmUp::Auto => changes.then_some(SimDuration::ZERO),
            WarmUp::Given(duration) => Some(duration),
        }
    }

    /// The groups, in the order of [`crate::Scenario::group_names`].
    pub(crate) fn groups(&self) -> Vec<Group> {
        let kinds = self.workload.kind.iter().map(|kind| (kind.name.clone(), false));
        let phases = self.workload.phase.iter().enumerate();
        let phases =
            phases.map(|(index, phase)| phase.name.clone().unwrap_or(format!("phase {}", index + 1)));
        let periods = phases.chain((!self.fault.is_empty()).then(|| THE_FAULT.to_owned()));
        let all = kinds.chain(periods.map(|name| (name, true))).enumerate();
        all.map(|(index, (name, is_period))| Group { index, name, is_period }).collect()
    }

    /// The topology, if any, and the limit of a requirement such as `"hub p95 latency < 60 s"`. Returns `None` for any
    /// other form.
    pub fn limit_of_topology(&self, text: &str) -> Option<(Option<usize>, Limit)> {
        let names: Vec<&str> = self.topology.iter().map(|topology| topology.name.as_str()).collect();
        let (named, limit) = Requirement::parse(text, &names, &self.groups()).ok()?.limit_of_topology()?;
        Some((named.filter(|_| names.len() > 1), limit))
    }

    /// The limits in `require` on all topologies, and those on `topology`.
    pub(crate) fn required_limits(&self, topology: Option<usize>) -> Vec<Limit> {
        let all = self.require.iter().filter_map(|text| self.limit_of_topology(text));
        all.filter(|(named, _)| named.is_none() || *named == topology).map(|(_, limit)| limit).collect()
    }

    /// The entries of `require` that are limits.
    pub fn required_bounds(&self) -> Vec<String> {
        self.require.iter().filter(|text| self.limit_of_topology(text).is_some()).cloned().collect()
    }

    /// The entries of `require`, for the topologies in which none of the `later` requirements replaces them.
    pub(crate) fn required_despite(&self, later: &[String]) -> Vec<String> {
        let later: Vec<_> = later.iter().filter_map(|text| self.limit_of_topology(text)).collect();
        let covers = |named: Option<usize>, topology: usize| named.is_none_or(|one| one == topology);
        let mut remaining = Vec::new();
        for text in &self.require {
            let Some((named, limit)) = self.limit_of_topology(text) else {
                remaining.push(text.clone());
                continue;
            };
            let (replaced, kept): (Vec<usize>, Vec<usize>) =
                (0..self.topology.len()).filter(|one| covers(named, *one)).partition(|one| {
                    later.iter().any(|(named, new)| covers(*named, *one) && new.is_of_same_sort(&limit))
                });
            match replaced.is_empty() {
                true => remaining.push(text.clone()),
                false => {
                    remaining.extend(kept.iter().map(|one| format!("{}: {text}", self.topology[*one].name)));
                }
            }
        }
        remaining
    }

    /// The number of runs with which a cell starts.
    pub(crate) fn replicate_count(&self) -> u32 {
        self.replicates.map_or(DEFAULT_REPLICATE_COUNT, NonZeroU32::get)
    }

    /// Whether the file states a model, named or not.
    pub fn has_model(&self) -> bool {
        self.provider.is_some() || !self.model.is_empty()
    }

    /// The paths of the file's keys.
    pub fn keys(&self) -> Keys<'_> {
        Keys(self)
    }

    /// The work that the file states for each result.
    pub fn stated_cpu(&self) -> StatedCpu<'_> {
        StatedCpu(self)
    }
}

/// The default of `replicates`.
pub const DEFAULT_REPLICATE_COUNT: u32 = 5;

/// Converts a default value to a [`Positive`].
pub(super) fn positive(number: f64) -> Positive {
    Positive::new(number).expect("the default is positive")
}

fn default_seed() -> u64 {
    1
}

/// The limits at which a run is stopped and reported as unstable. They are counts, not wall-clock times, so the result
/// is the same on every machine.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Budget")]
pub struct BudgetFile {
    /// The maximum number of events in one run. Default: 2,000,000,000.
    pub events: u64,
    /// The maximum number of messages in flight, and also the maximum number of tasks in flight. Default: 8,000,000.
    pub in_flight: u32,
}

impl Default for BudgetFile {
    fn default() -> Self {
        BudgetFile { events: 2_000_000_000, in_flight: 8_000_000 }
    }
}

/// CPU costs that apply to every agent.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Agent")]
pub struct AgentFile {
    /// The CPU time to send a message. Default: 50 µs (assumed; sweep it up to 5 ms).
    pub send: SimDuration,
    /// The CPU time to handle a received message. Default: 50 µs (assumed; sweep it up to 5 ms).
    pub handle: SimDuration,
    /// The additional CPU time per KiB of a message, charged to both the sender and the receiver. Default: 0 s
    /// (assumed).
    pub cpu_per_kib: SimDuration,
    /// The CPU time that an agent spends after each model call. Default: 0 s (assumed).
    pub step_cpu: SimDuration,
    /// The CPU seconds that the cluster spends per second of a model call: 0 for a hosted model, 1 for a local one.
    /// Default: 0.
    pub mind_cpu_ratio: Share,
    /// The price of one machine for an hour, from its launch until it stops. A machine has one agent, or `scaling.slots`. If
    /// agents come as needed, only the busy ones cost. Default: the bill omits the agents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub price_per_hour: Option<Number>,
    /// Autoscaling: starts and stops the agents of each role with its work. The number of agents is then the maximum. It needs
    /// the assignment `any_idle`. Default: all agents always run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scaling: Option<Scaling>,
}

impl AgentFile {
    pub(crate) fn costs(&self) -> Costs {
        Costs { send: self.send, handle: self.handle, cpu_per_kib: self.cpu_per_kib, step_cpu: self.step_cpu }
    }
}

impl Default for AgentFile {
    fn default() -> Self {
        AgentFile {
            send: SimDuration::from_us(50),
            handle: SimDuration::from_us(50),
            cpu_per_kib: SimDuration::ZERO,
            step_cpu: SimDuration::ZERO,
            mind_cpu_ratio: Share::ZERO,
            price_per_hour: None,
            scaling: None,
        }
    }
}

/// A class of agents with the same speed.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "AgentClass")]
pub struct AgentClassFile {
    /// The weight of this class. Agents are divided among the classes in proportion to their weights.
    pub share: Positive,
    /// The relative speed. An agent with speed 2 finishes a task in half the nominal time.
    pub speed: Positive,
}

/// A named combination of a coordination strategy, a learning strategy and a network.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Topology")]
pub struct TopologyFile {
    /// The name shown in tables and charts.
    pub name: String,
    /// The color in charts, so that a design looks the same in several scenarios: `orange`, `blue`, `green`, `pink`,
    /// `yellow`, `sky`, `navy`, `wine`, `olive` or `violet`. Default: the first that is free.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub color: Option<color::TopologyColor>,
    /// The coordination strategy, which assigns work to agents. Write a table named after the strategy.
    pub coordination: CoordinationChoice,
    /// The work for each result in this topology, to compare orchestrators. Default: `workload.result`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub result: Option<ResultFile>,
    /// The database that saves each result. Default: it has no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub database: Option<cpu::DatabaseFile>,
    /// How a step is assigned to one of the agents in its role. The default depends on the coordination strategy. With
    /// `[admission]` and without sessions, it is `any_idle` if the strategy supports that. That rule applies up to 100
    /// admitted requests per agent. `ceiling list planes` shows the values of each strategy, with its default first.
    /// It also assigns subagents. Work that `preempts` needs an agent of its own, so `independent` then has `fixed`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<Assignment>,
    /// How a step with `look_back` gets the context of earlier steps: it requests the context (`look_back`), or
    /// incoming messages include it (`carried`). The default depends on the coordination strategy. It is `carried` for
    /// `work_queue` and `event_spine`, and otherwise `look_back`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub context: Option<ContextFlow>,
    /// The learning strategy, which shares outcomes between agents. Write a table named after the strategy. Default:
    /// `none`.
    #[serde(default)]
    pub learning: LearningChoice,
    /// The number of outcomes in each agent's local memory. With 0 and no `learning`, nothing is reused. Default:
    /// `knowledge.memory`, whose own default is 0 for `hit = "return"` with a shared store or without `learning`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub memory: Option<u32>,
    /// The silence after which others work around an agent or a shard: the timeout of a heartbeat or of a Kafka
    /// session. The agent is dropped, and its steps restart elsewhere (failover). With a hub's `heartbeat_interval`, it
    /// must be longer than that, and no work may have `preempts`. Default: none, so work waits for the repair.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub takeover: Option<SimDuration>,
    /// With `takeover`: a coordinator drops nobody during its own outage, and for this long after its repair or its
    /// takeover. Default: none, so its outage counts as the silence of its agents.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grace: Option<SimDuration>,
    /// The network: latency, bandwidth, message loss and retries.
    #[serde(default)]
    pub transport: TransportFile,
}

/// The network: latency, bandwidth, message loss and retries.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Transport")]
pub struct TransportFile {
    /// The one-way latency of every message. Default: 0.25 ms (assumed for a data center; use 50 ms for a wide-area
    /// network).
    pub latency: SimDuration,
    /// The distribution of an additional delay, drawn for each message. Default: 0 s (assumed).
    pub jitter: Distribution<SimDuration>,
    /// The transfer rate of a message, such as `"200 MB/s"`. Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bandwidth: Option<Bandwidth>,
    /// The probability that a message is lost, which must be below 1. The sender detects the loss and retransmits.
    /// Default: 0.
    pub loss: Share,
    /// The backoff for retransmitting a lost or rejected message.
    pub retry: RetryFile,
}

impl Default for TransportFile {
    fn default() -> Self {
        TransportFile {
            latency: SimDuration::from_us(250),
            jitter: Distribution::Constant(SimDuration::ZERO),
            bandwidth: None,
            loss: Share::ZERO,
            retry: RetryFile::default(),
        }
    }
}

/// Exponential backoff with jitter.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Retry")]
pub struct RetryFile {
    /// The delay before the first retransmission. Default: 1 s (assumed).
    pub timeout: SimDuration,
    /// The factor by which the delay grows with each retransmission, at least 1. Default: 2 (assumed).
    pub factor: Positive,
    /// The maximum delay, before jitter is added. Default: 1 min (assumed).
    pub max_delay: SimDuration,
    /// The maximum random addition to a delay, as a fraction of the delay. Default: 0.5 (assumed).
    pub jitter: Share,
}

impl Default for RetryFile {
    fn default() -> Self {
        RetryFile {
            timeout: SimDuration::from_ms(1_000),
            factor: positive(2.0),
            max_delay: SimDuration::from_ms(60_000),
            jitter: Share::new(0.5).expect("0.5 is a valid fraction"),
        }
    }
}
