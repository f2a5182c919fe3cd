//! Figure: all metrics of a run, with names, units and descriptions.
//!
//! The columns of the CSV files, `ceiling list` and the tables are all made from this list: a metric that is added here
//! appears in all of them.

use serde::{Deserialize, Deserializer, Serialize, de};

use super::{Observations, ResourceLoad};

/// Declares [`Metric`] together with names, units and descriptions, so that they stay consistent.
macro_rules! metrics {
    ($($variant:ident $name:literal $unit:literal $description:literal;)*) => {
        /// A metric of a run.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Metric { $(#[doc = $description] $variant,)* }

        impl Metric {
            /// Every metric, in the order of the columns.
            pub const ALL: &'static [Metric] = &[$(Metric::$variant),*];

            /// The metric whose column has this name.
            pub fn named(name: &str) -> Option<Metric> {
                Metric::ALL.iter().copied().find(|metric| metric.name() == name)
            }

            /// The name of its column: words, then the unit, then the qualifier.
            pub fn name(self) -> &'static str {
                match self { $(Metric::$variant => $name,)* }
            }

            /// Its unit; `1` for a plain number or a ratio.
            pub fn unit(self) -> &'static str {
                match self { $(Metric::$variant => $unit,)* }
            }

            /// Its description, in one sentence.
            pub fn description(self) -> &'static str {
                match self { $(Metric::$variant => $description,)* }
            }
        }
    };
}

metrics! {
    Throughput "throughput_hz" "1/s" "Workflows completed per second of the window.";
    TaskLatencyMean "task_latency_s_mean" "s" "From release to completion, of the workflows released in the window: mean.";
    TaskLatencyP50 "task_latency_s_p50" "s" "Task latency: median.";
    TaskLatencyP90 "task_latency_s_p90" "s" "Task latency: 90th percentile.";
    TaskLatencyP99 "task_latency_s_p99" "s" "Task latency: 99th percentile.";
    TaskLatencyMax "task_latency_s_max" "s" "Task latency: largest.";
    CoordinationLatencyMean "coordination_latency_s_mean" "s" "Task latency without decide, wait for an agent, provider and human: mean.";
    CoordinationLatencyP50 "coordination_latency_s_p50" "s" "Coordination latency: median.";
    CoordinationLatencyP90 "coordination_latency_s_p90" "s" "Coordination latency: 90th percentile.";
    CoordinationLatencyP99 "coordination_latency_s_p99" "s" "Coordination latency: 99th percentile.";
    CoordinationLatencyMax "coordination_latency_s_max" "s" "Coordination latency: largest.";
    LateRatio "late_ratio" "1" "Share of the workflows released in the window that took longer than their deadline, or were not done at it.";
    DecideMean "decide_s_mean" "s" "Part of the task latency: a mind decides.";
    WaitForAgentMean "wait_for_agent_s_mean" "s" "Part of the task latency: no agent was free, because it was deciding.";
    StationWaitMean "station_wait_s_mean" "s" "Part of the task latency: queueing at stations, the provider of the model left out.";
    StationServiceMean "station_service_s_mean" "s" "Part of the task latency: service at stations.";
    WireMean "wire_s_mean" "s" "Part of the task latency: on the wire.";
    ReplicationMean "replication_s_mean" "s" "Part of the task latency: until a log's replicas have it.";
    PollGapMean "poll_gap_s_mean" "s" "Part of the task latency: done, or put into a queue, but not asked for yet.";
    RetryMean "retry_s_mean" "s" "Part of the task latency: until a lost or refused message is sent again.";
    HumanMean "human_s_mean" "s" "Part of the task latency: at a human gate.";
    ProviderMean "provider_s_mean" "s" "Part of the task latency: the calls of minds wait at the provider of the model, or were refused and are not made again yet.";
    JoinBarrierMean "join_barrier_s_mean" "s" "Part of decide, where workflows have steps: at the joins on the critical path, decide of the path that goes on less the mean of all that came together; below zero where a wait made a quick path the last.";
    HubCpu "hub_cpu_ratio" "1" "Busy core time of the busiest coordinator ÷ (its cores × window).";
    Coordinators "coordinators_count" "1" "Coordinating stations that the topology has; 0 without a hub.";
    HubWaitRatio "hub_wait_ratio" "1" "Share of the busiest coordinator's jobs that had to wait (Erlang C on an open M/M/c).";
    HubWaitMean "hub_wait_s_mean" "s" "Wait of a job at the busiest coordinator: mean. With processor sharing: its stay beyond its demand.";
    HubWaitP50 "hub_wait_s_p50" "s" "Wait of a job at the busiest coordinator: median.";
    HubWaitP90 "hub_wait_s_p90" "s" "Wait of a job at the busiest coordinator: 90th percentile.";
    HubWaitP99 "hub_wait_s_p99" "s" "Wait of a job at the busiest coordinator: 99th percentile.";
    HubTimeMean "hub_time_s_mean" "s" "Wait and service of a job at the busiest coordinator: mean.";
    HubLevelMean "hub_level_mean" "1" "Jobs present at the busiest coordinator: time average.";
    HottestStation "hottest_station_ratio" "1" "Busy core time of the busiest station of any kind, inboxes and the provider included, minds and gates not, ÷ (its cores × window).";
    BusiestResource "busiest_resource_ratio" "1" "What was used of the fullest resource ÷ what there was: a station of any kind, the agents of a role where work waits for them, the people at a gate, what work holds, records that notice conflicts, the provider's calls, tokens or requests. Repeated outages take their long-run share from what there was.";
    InboxBusyP50 "inbox_busy_ratio_p50" "1" "Busy share of an agent's inbox: median over the agents.";
    InboxBusyP99 "inbox_busy_ratio_p99" "1" "Busy share of an agent's inbox: 99th percentile over the agents.";
    InboxBusyMax "inbox_busy_ratio_max" "1" "Busy share of an agent's inbox: the busiest.";
    LoadImbalance "load_imbalance_ratio" "1" "Busy time of the busiest inbox ÷ that of the mean inbox.";
    AgentsBusy "agents_busy_ratio" "1" "Share of the agents' time in which their minds are taken: they decide, or are held by a call that waits or was refused.";
    GateBusy "gate_busy_ratio" "1" "Busy share of the people at the busiest human gate.";
    GateWaitMean "gate_wait_s_mean" "s" "Wait for the people at a human gate, of one visit: mean over the visits to the gate where it is longest.";
    CoordinationCpu "coordination_cpu_s_per_task" "s" "Core-seconds of all stations, minds and the provider of the model excluded, per completed task.";
    ClusterCpu "cluster_cpu_s_per_task" "s" "Coordination CPU plus mind_cpu_ratio × the time in which minds decide, per completed task.";
    ProviderBusy "provider_busy_ratio" "1" "Calls served at the same time by the provider of the model ÷ its concurrency: time average.";
    ProviderTokens "provider_tokens_ratio" "1" "Tokens that the provider's calls took ÷ those that came back in the window; above 1 while a burst is used up.";
    ProviderWaitMean "provider_wait_s_mean" "s" "Wait of a call for its service at the provider, time after refusals left out: mean over the calls answered in the window.";
    ProviderRefusals "provider_refusals_per_task" "1" "Calls that the provider refused, each time, per completed task.";
    StateBytesMean "state_bytes_mean" "B" "State held in messages queued or under way, in tasks that wait in a hub's list, in instructions that wait for a permission, in contexts and events that are kept until their workflow ends, and in outcomes that are remembered: time average.";
    StateBytesMax "state_bytes_max" "B" "State held: peak.";
    InputTokens "input_tokens_per_task" "1" "Tokens read by models per completed task: in decisions, and by a supervisor.";
    OutputTokens "output_tokens_per_task" "1" "Tokens written by models per completed task: in decisions, and by a supervisor.";
    Cost "cost_per_task" "currency" "Price of those tokens, in the currency of the scenario's prices.";
    Messages "messages_per_task" "1" "Messages sent per completed task, of all kinds, attempts counted each.";
    Bytes "bytes_per_task" "B" "Bytes sent per completed task.";
    Links "links_count" "1" "Distinct pairs of stations that exchanged a message from the beginning of the run to the end of the window; clients outside are not counted.";
    LinksError "links_error_ratio" "1" "Standard error of links_count in proportion to it: 0 where it is exact, up to 4 million.";
    Solves "solves_per_task" "1" "Decisions from scratch per completed task, those after a failed reuse included.";
    RedundantSolves "redundant_solves_per_task" "1" "Solves of a problem that some agent had solved correctly before this solve began, per completed task.";
    RedundantByItself "redundant_by_itself_per_task" "1" "Redundant solves of what the agent had solved correctly itself, none after a failed reuse, per completed task.";
    RedundantByOthers "redundant_by_others_per_task" "1" "Redundant solves of what only others had solved correctly, none after a failed reuse, per completed task.";
    RedundantAfterFailedReuse "redundant_after_failed_reuse_per_task" "1" "Redundant solves after a reuse that failed or was caught, per completed task.";
    RedundantMind "redundant_mind_s_per_task" "s" "Time of minds in redundant solves per completed task.";
    ConcurrentDuplicates "concurrent_duplicates_per_task" "1" "Solves that began before the first correct one was finished, and ended after it, per completed task; not among the redundant.";
    Reuse "reuse_ratio" "1" "Share of the decisions that a reuse decided.";
    FailedReuse "failed_reuse_per_task" "1" "Reuses that failed or were caught, per completed task.";
    WrongAnswers "wrong_answers_ratio" "1" "Share of the decisions that are wrong.";
    WrongSpread "wrong_spread_ratio" "1" "Share of the decisions that are wrong because a wrong outcome was reused.";
    RightPerMind "right_answers_per_mind_s" "1/s" "Right decisions per second of the minds' time.";
    PropagationMean "propagation_s_mean" "s" "From a packet's emission until an interested agent can use it for the first time, among the first 256 agents: mean over those reached.";
    PropagationP50 "propagation_s_p50" "s" "Propagation: median over those reached.";
    PropagationP90 "propagation_s_p90" "s" "Propagation: 90th percentile over those reached.";
    PropagationP99 "propagation_s_p99" "s" "Propagation: 99th percentile over those reached.";
    Coverage "coverage_ratio" "1" "Share of the interested agents among the first 256, originators left out, that a packet of the window had reached at a fixed instant: the end of the drain that the scenario sets, at most the length of the window behind it; without one the end of the window.";
    Copies "copies_per_task" "1" "Packets that reached an agent which had them already, per completed task.";
    RoutingHops "routing_hops_mean" "1" "Route jobs served by inboxes for each message that reached its rendezvous agent; none where the sender is that itself.";
    PathsPotential "synthesis_paths_potential_count" "1" "Unordered pairs of agents of which one can come to use what the other found out, whoever passes it on.";
    PathsRealised "synthesis_paths_realised_count" "1" "Distinct unordered pairs of agents of which one decided by an outcome of the other, from the beginning of the run to the instant at which coverage is told.";
    PathsRealisedError "synthesis_paths_realised_error_ratio" "1" "Standard error of synthesis_paths_realised_count in proportion to it: 0 where it is exact, up to 4 million.";
    RoundIcc "round_icc_ratio" "1" "Intraclass correlation achieved among the solve times of a round.";
    OfferedLoad "offered_load_ratio" "1" "Of an open process: workflows released ÷ ended in the window, times the busy share of the fullest resource; above 1 there is more work than it can do.";
    BacklogGrowth "backlog_growth_ratio" "1" "Growth of the tasks in progress over the window ÷ the tasks released in it; near 0 in a steady state.";
    ProviderRequests "provider_requests_ratio" "1" "Calls that the provider admitted ÷ those that its limit of requests allows in the window; above 1 while a burst is used up.";
    CallFailures "provider_failures_per_task" "1" "Calls that failed, hung or timed out, each try, per completed task.";
    WastedMind "wasted_mind_s_per_task" "s" "Time of minds in calls that brought no answer, waits at the provider included, per completed task.";
    GivenUp "given_up_ratio" "1" "Share of the workflows released in the window that were given up behind the last try of a call.";
    Lost "lost_ratio" "1" "Share of the workflows released in the window that were lost with the memory of what had failed.";
    Redone "redone_s_per_task" "s" "Service that had to be done again because its station failed in the middle, per completed task.";
    Availability "availability_ratio" "1" "Share of the window in which at least half as many workflows are completed as in the same run without faults, by stretches with 30 or more completions in that.";
    Recovery "recovery_s_mean" "s" "How long the stretches without availability are: mean.";
    Halted "halted_ratio" "1" "While anything is failed: share of the completions of the same run without faults that are missing. Below 0 if by chance more were completed.";
    Adapted "adapted_count" "1" "Stations that had to be changed for messages of a new form.";
    ResourceWait "resource_wait_s_mean" "s" "Wait for a unit of what work holds, of one time: mean of the resource where it is longest.";
    LostUpdates "lost_updates_ratio" "1" "Share of the writes of records that overwrite an update which the writer had not read.";
    DisorderedUpdates "disordered_updates_ratio" "1" "Share of the writes of records by work that was released before the newest written there.";
    Conflicts "conflicts_per_task" "1" "Decisions that were made again because a record had changed meanwhile, per completed task.";
    RecordAge "record_age_s_mean" "s" "Age of what stands in a record, since the release of its newest update: mean over the time of the window and the records that were written.";
    Overtaken "overtaken_ratio" "1" "Share of the workflows released in the window that were cancelled by newer work for the same record before they had begun.";
    ContextAge "context_age_s_mean" "s" "Age of the context on which a step is decided, since it became what was read: mean.";
    Superseded "superseded_ratio" "1" "Share of the steps that are decided on a context which has changed since.";
    SupersededAge "superseded_age_s_mean" "s" "For how long that context had been superseded when the step was decided: mean of those steps.";
    Rework "rework_ratio" "1" "Share of the steps done in the window that repeat an earlier one, because the work was sent back.";
    BacklogDoneP50 "backlog_done_s_p50" "s" "From the beginning until half of the work is done that waited then.";
    BacklogDoneP90 "backlog_done_s_p90" "s" "The same until 90 % of it is done.";
    BacklogDoneP99 "backlog_done_s_p99" "s" "The same until 99 % of it is done.";
    BacklogDoneMax "backlog_done_s_max" "s" "The same until all of it is done, lost or given up.";
    BacklogLate "backlog_late_ratio" "1" "Share of the work that waited at the beginning and is not done at its deadline.";
    CaughtUp "caught_up_s" "s" "From the beginning until no more workflows are under way than there are agents: nothing waits for an agent any more.";
    EmptyFetches "empty_fetches_hz" "1/s" "Questions for work that a queue had none for, per second.";
    QueueWaitMean "queue_wait_s_mean" "s" "From when a job is in the queue until an agent gets it: mean.";
    QueueWaitMax "queue_wait_s_max" "s" "Age of the oldest job that an agent got.";
    StartWaitMean "start_wait_s_mean" "s" "From the release of work until an agent begins with it, where the scenario says in what time it should: mean.";
    StartWaitP50 "start_wait_s_p50" "s" "The same: median.";
    StartWaitP90 "start_wait_s_p90" "s" "The same: 90th percentile.";
    StartWaitP99 "start_wait_s_p99" "s" "The same: 99th percentile.";
    LateStarts "late_starts_ratio" "1" "Share of the work with which nobody had begun in that time.";
    AgentsUp "agents_up_mean" "1" "Agents that are there or being started, on average, where they come and go.";
    WrongOfOthers "wrong_answers_of_others_ratio" "1" "Where agents mislead others by mistake: share of the decisions of all other agents that are wrong.";
    ErrorReachMean "error_reach_mean" "1" "Where agents mislead others: decisions that a wrong outcome told in the window made wrong by reuse, until the end of the run, those included that were told on: mean.";
    ErrorReachMax "error_reach_max" "1" "The same: the most.";
    ErrorLifeMean "error_life_s_mean" "s" "From when a wrong outcome was told until it was reused for the last time: mean of those that were reused.";
    MasteredMean "mastered_s_mean" "s" "From the release of the first task about a problem until the swarm has mastered it, by as many right reuses in a row as the scenario says: mean of those mastered.";
    ProblemsMastered "problems_mastered_ratio" "1" "Share of the problems met first in the window, and more often than that takes, that the swarm has mastered.";
    FirstSimilarity "first_similarity_ratio" "1" "Share of the decisions for which agents took the first definition of similarity.";
    FirstSimilarityWins "first_similarity_wins_s" "s" "From the beginning until more than half of the agents hold the first definition of similarity for the best, and go on doing so; none if they do not.";
    FirstNetwork "first_network_ratio" "1" "Share of the agents that are in the first network: time average.";
    Moves "moves_per_task" "1" "Moves of agents from one network to another, per completed task.";
    DoneAgain "done_again_ratio" "1" "Jobs that were done though somebody else had done them before ÷ completed workflows.";
}

impl Metric {
    /// The means of the parts of a task's latency, in the order in which charts stack them.
    pub const PARTS: [Metric; 10] = [
        Metric::DecideMean,
        Metric::WaitForAgentMean,
        Metric::StationWaitMean,
        Metric::StationServiceMean,
        Metric::WireMean,
        Metric::ReplicationMean,
        Metric::PollGapMean,
        Metric::RetryMean,
        Metric::HumanMean,
        Metric::ProviderMean,
    ];

    /// Whether tables have its column even if no run has a value. That holds for the metrics of the first release, on
    /// which other programs rely. Newer columns are left out if they are empty.
    pub fn is_always_written(self) -> bool {
        self <= Metric::BacklogGrowth
    }

    /// Whether it is a latency of tasks, or a part of one, or how long a backlog lasts. If tasks were not completed at the
    /// end of a run, it is a lower bound.
    pub fn is_of_latency(self) -> bool {
        let name = self.name();
        let prefixes = ["task_latency_", "coordination_latency_", "backlog_done_", "caught_up_"];
        prefixes.iter().any(|prefix| name.starts_with(prefix)) || Metric::PARTS.contains(&self)
    }
}

/// The values of all metrics of a run, the utilisation of each resource, and the distributions for pooling runs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Figures {
    #[serde(deserialize_with = "checked_values")]
    values: Vec<Option<f64>>,
    resources: Vec<ResourceLoad>,
    pub(super) observations: [Option<Observations>; Metric::PERCENTILES.len()],
}

impl Default for Figures {
    fn default() -> Self {
        let values = vec![None; Metric::ALL.len()];
        Figures { values, resources: Vec::new(), observations: Default::default() }
    }
}

impl Figures {
    /// The value of `metric`; `None` if it does not apply or has no data.
    pub fn get(&self, metric: Metric) -> Option<f64> {
        self.values[metric as usize]
    }

    /// Sets the value of `metric`. A value that is not finite is treated as `None`.
    pub fn set(&mut self, metric: Metric, value: impl Into<Option<f64>>) {
        self.values[metric as usize] = value.into().filter(|value| value.is_finite());
    }

    /// The utilisation of all resources that work may have waited for. Of several stations with one name, only the
    /// busiest.
    pub fn resources(&self) -> &[ResourceLoad] {
        &self.resources
    }

    /// Sets the utilisation of each resource, and the metric for the busiest.
    pub fn set_resources(&mut self, resources: Vec<ResourceLoad>) {
        self.set(Metric::BusiestResource, resources.iter().map(|load| load.busy_ratio).reduce(f64::max));
        self.resources = resources;
    }

    /// Sets the values of several metrics.
    pub fn set_all<const COUNT: usize>(&mut self, metrics: [Metric; COUNT], values: [Option<f64>; COUNT]) {
        for (metric, value) in metrics.into_iter().zip(values) {
            self.set(metric, value);
        }
    }
}

/// Deserializes the values of [`Figures`]: one for each metric, and each finite or absent.
fn checked_values<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Option<f64>>, D::Error> {
    let values = Vec::<Option<f64>>::deserialize(deserializer)?;
    let is_valid = values.len() == Figures::default().values.len()
        && values.iter().flatten().all(|value| value.is_finite());
    if is_valid { Ok(values) } else { Err(de::Error::custom("invalid metric values")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_is_there_once() {
        let mut names: Vec<&str> = Metric::ALL.iter().map(|metric| metric.name()).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), Metric::ALL.len());
    }

    #[test]
    fn what_is_not_a_number_is_no_figure() {
        let mut figures = Figures::default();
        figures.set(Metric::HubCpu, f64::NAN);
        assert_eq!(figures.get(Metric::HubCpu), None);
    }
}
