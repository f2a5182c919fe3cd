//! The list of all metrics, with their senses, names, units and descriptions.
//!
//! CSV columns, tables and `ceiling list` are made from this list. Add a new metric at its end.

/// Declares [`MetricKey`].
macro_rules! metrics {
    ($($key:ident $sense:ident $name:literal $unit:literal $text:literal;)*) => {
        /// Names a metric of a run. New versions add metrics.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum MetricKey { $(#[doc = $text] $key,)* }

        impl MetricKey {
            /// Every metric, in the order of the columns.
            pub const ALL: &'static [MetricKey] = &[$(MetricKey::$key,)*];

            /// The column name: the quantity, then the unit, then the statistic.
            pub fn name(self) -> &'static str {
                static ALL: &[&str] = &[$($name,)*];
                ALL[self as usize]
            }

            /// The unit; `1` for a plain number or a ratio.
            pub fn unit(self) -> &'static str {
                static ALL: &[&str] = &[$($unit,)*];
                ALL[self as usize]
            }

            /// Which way is worse.
            fn sense(self) -> Sense {
                static ALL: &[Sense] = &[$(Sense::$sense,)*];
                ALL[self as usize]
            }

            /// The description that `ceiling list metrics` prints.
            pub fn description(self) -> &'static str {
                static ALL: &[&str] = &[$($text,)*];
                ALL[self as usize]
            }
        }
    };
}

metrics! {
    Throughput Higher "throughput_hz" "1/s" "Workflows completed per second in the measurement window.";
    TaskLatencyMean Lower "task_latency_s_mean" "s" "Mean time from the arrival of a workflow to its completion, for workflows that arrive in the window.";
    TaskLatencyP50 Lower "task_latency_s_p50" "s" "Median task latency.";
    TaskLatencyP90 Lower "task_latency_s_p90" "s" "90th percentile of task latency.";
    TaskLatencyP99 Lower "task_latency_s_p99" "s" "99th percentile of task latency.";
    TaskLatencyMax Lower "task_latency_s_max" "s" "Maximum task latency.";
    CoordinationLatencyMean Lower "coordination_latency_s_mean" "s" "Mean task latency, minus the time spent executing steps and waiting for agents, the provider and people.";
    CoordinationLatencyP50 Lower "coordination_latency_s_p50" "s" "Median coordination latency.";
    CoordinationLatencyP90 Lower "coordination_latency_s_p90" "s" "90th percentile of coordination latency.";
    CoordinationLatencyP99 Lower "coordination_latency_s_p99" "s" "99th percentile of coordination latency.";
    CoordinationLatencyMax Lower "coordination_latency_s_max" "s" "Maximum coordination latency.";
    LateRatio Loss "late_ratio" "1" "Fraction of the workflows arriving in the window that miss their deadline.";
    DecideMean Neither "decide_s_mean" "s" "Latency component: agents execute steps (model calls).";
    WaitForAgentMean Lower "wait_for_agent_s_mean" "s" "Latency component: a step waits for a busy agent.";
    StationWaitMean Lower "station_wait_s_mean" "s" "Latency component: queueing at stations other than the model provider.";
    StationServiceMean Lower "station_service_s_mean" "s" "Latency component: service at stations.";
    WireMean Lower "wire_s_mean" "s" "Latency component: messages travel over the network.";
    ReplicationMean Lower "replication_s_mean" "s" "Latency component: an event log replicates an event.";
    PollGapMean Lower "poll_gap_s_mean" "s" "Latency component: a result or a queued job waits for the next poll.";
    RetryMean Lower "retry_s_mean" "s" "Latency component: a lost or rejected message waits to be resent.";
    HumanMean Neither "human_s_mean" "s" "Latency component: waiting and service at a human gate.";
    ProviderMean Lower "provider_s_mean" "s" "Latency component: model calls queue at the provider or back off after a rejection, or tool calls wait for their quota.";
    JoinBarrierMean Lower "join_barrier_s_mean" "s" "The part of decide_s_mean that stragglers add: at each join on the critical path, the execution time of the last branch minus the mean of all branches. Negative if queueing made a short branch finish last.";
    HubCpu Burden "hub_cpu_ratio" "1" "CPU utilization of the most utilized coordinator: busy core time ÷ (cores × window).";
    Coordinators Neither "coordinators_count" "1" "Number of coordinating stations; 0 without a hub.";
    HubWaitRatio Burden "hub_wait_ratio" "1" "Fraction of jobs that queue at the most utilized coordinator (Erlang C for an open M/M/c queue).";
    HubWaitMean Burden "hub_wait_s_mean" "s" "Mean queueing time at the most utilized coordinator. With processor sharing: response time minus service demand.";
    HubWaitP50 Burden "hub_wait_s_p50" "s" "Median queueing time at the most utilized coordinator.";
    HubWaitP90 Burden "hub_wait_s_p90" "s" "90th percentile of queueing time at the most utilized coordinator.";
    HubWaitP99 Burden "hub_wait_s_p99" "s" "99th percentile of queueing time at the most utilized coordinator.";
    HubTimeMean Burden "hub_time_s_mean" "s" "Mean response time (queueing plus service) at the most utilized coordinator.";
    HubLevelMean Burden "hub_level_mean" "1" "Time-averaged number of jobs at the most utilized coordinator.";
    HottestStation Burden "hottest_station_ratio" "1" "Highest utilization of any station, including inboxes and the provider, but not model slots or human gates.";
    BusiestResource Burden "busiest_resource_ratio" "1" "Highest utilization of any resource: stations, the agents of a role that work queues for, people at a gate, locks and pools, ordered records and those with conflict detection, and the provider's concurrency, token and request limits. Recurring outages reduce a resource's capacity by its long-run downtime.";
    InboxBusyP50 Burden "inbox_busy_ratio_p50" "1" "Median inbox utilization across agents.";
    InboxBusyP99 Burden "inbox_busy_ratio_p99" "1" "99th percentile of inbox utilization across agents.";
    InboxBusyMax Burden "inbox_busy_ratio_max" "1" "Highest inbox utilization of any agent.";
    LoadImbalance Lower "load_imbalance_ratio" "1" "Highest inbox utilization ÷ mean inbox utilization.";
    AgentsBusy Neither "agents_busy_ratio" "1" "Fraction of agent time spent executing steps, including the time that model calls queue or back off.";
    GateBusy Burden "gate_busy_ratio" "1" "Utilization of the people at the most utilized human gate.";
    GateWaitMean Burden "gate_wait_s_mean" "s" "Mean queueing time per visit at the human gate with the longest wait.";
    CoordinationCpu Burden "coordination_cpu_s_per_task" "s" "Core-seconds per completed task at all stations, excluding model slots, the provider and the database.";
    ClusterCpu Lower "cluster_cpu_s_per_task" "s" "Core-seconds per completed task in total: coordination CPU, the `cpu` of bodies, the database, and mind_cpu_ratio × step execution time.";
    ProviderBusy Burden "provider_busy_ratio" "1" "Time-averaged number of calls in service at the provider ÷ its concurrency limit.";
    ProviderTokens Burden "provider_tokens_ratio" "1" "Tokens consumed ÷ tokens that the provider's quota refills in the window. Above 1 while the burst allowance drains.";
    ProviderWaitMean Burden "provider_wait_s_mean" "s" "Mean queueing time at the provider of the calls answered in the window, excluding backoff after rejections.";
    ProviderRefusals Burden "provider_refusals_per_task" "1" "Attempts that the provider rejected, per completed task.";
    StateBytesMean Lower "state_bytes_mean" "B" "Time-averaged size of all state: messages queued or in transit, tasks waiting at a hub, instructions waiting for a permit, the contexts and events of unfinished workflows, and stored outcomes.";
    StateBytesMax Lower "state_bytes_max" "B" "Peak size of all state.";
    InputTokens Lower "input_tokens_per_task" "1" "Input tokens of agents and supervisors per completed task.";
    OutputTokens Lower "output_tokens_per_task" "1" "Output tokens of agents and supervisors per completed task.";
    Cost Lower "cost_per_task" "currency" "Cost of tokens and machines per completed task, in the currency of the scenario's prices.";
    Messages Lower "messages_per_task" "1" "Messages sent per completed task, including resends.";
    Bytes Lower "bytes_per_task" "B" "Bytes sent per completed task.";
    Links Neither "links_count" "1" "Distinct pairs of stations that exchange a message between the start of the run and the end of the window. External clients do not count.";
    LinksError Neither "links_error_ratio" "1" "Relative standard error of links_count. It is 0 up to 4 million links, where the count is exact.";
    Solves Neither "solves_per_task" "1" "Steps solved from scratch per completed task, including those after a failed reuse.";
    RedundantSolves Burden "redundant_solves_per_task" "1" "Repeated solves: steps per completed task that solve a problem from scratch although an agent had already solved the identical one correctly.";
    RedundantByItself Burden "redundant_by_itself_per_task" "1" "Repeated solves per completed task in which the same agent had solved the problem before. Excludes solves after a failed reuse.";
    RedundantByOthers Burden "redundant_by_others_per_task" "1" "Repeated solves per completed task in which only other agents had solved the problem before. Excludes solves after a failed reuse.";
    RedundantAfterFailedReuse Burden "redundant_after_failed_reuse_per_task" "1" "Repeated solves per completed task that follow a reuse that failed or was rejected by verification.";
    RedundantMind Burden "redundant_mind_s_per_task" "s" "Agent time spent on repeated solves, per completed task.";
    ConcurrentDuplicates Burden "concurrent_duplicates_per_task" "1" "Solves per completed task that were in progress when the first correct solve of the same problem finished. They do not count as repeated.";
    Reuse Higher "reuse_ratio" "1" "Fraction of steps answered by reusing an outcome.";
    FailedReuse Burden "failed_reuse_per_task" "1" "Reuses that failed or were rejected by verification, per completed task.";
    WrongAnswers Loss "wrong_answers_ratio" "1" "Fraction of answers that are wrong.";
    WrongSpread Lower "wrong_spread_ratio" "1" "Fraction of answers that are wrong because the agent reused a wrong outcome.";
    RightPerMind Higher "right_answers_per_mind_s" "1/s" "Correct answers per second of step execution.";
    PropagationMean Lower "propagation_s_mean" "s" "Mean time from publishing an outcome until an interested agent can first use it. Measured on the first 256 agents; those that it never reaches do not count.";
    PropagationP50 Lower "propagation_s_p50" "s" "Median propagation time.";
    PropagationP90 Lower "propagation_s_p90" "s" "90th percentile of propagation time.";
    PropagationP99 Lower "propagation_s_p99" "s" "99th percentile of propagation time.";
    Coverage Higher "coverage_ratio" "1" "Fraction of the interested agents that an outcome published in the window reaches, among the first 256 agents and excluding its publisher. Measured after any stated drain, of at most one window length. If outcomes are short-lived, only those that expire in the window may count.";
    Copies Neither "copies_per_task" "1" "Duplicate deliveries of outcome packets per completed task.";
    RoutingHops Neither "routing_hops_mean" "1" "Mean number of routing hops of a message to its rendezvous agent; 0 if the sender is that agent.";
    PathsPotential Neither "synthesis_paths_potential_count" "1" "Pairs of agents in which one can receive the other's outcomes, directly or indirectly.";
    PathsRealised Neither "synthesis_paths_realised_count" "1" "Like synthesis_paths_in_window_count, but from the start of the warm-up until coverage is measured, so it grows with the length of the runs.";
    PathsRealisedError Neither "synthesis_paths_realised_error_ratio" "1" "Relative standard error of synthesis_paths_realised_count. It is 0 up to 4 million pairs, where the count is exact.";
    RoundIcc Neither "round_icc_ratio" "1" "Measured intraclass correlation of the step durations within a round.";
    OfferedLoad Lower "offered_load_ratio" "1" "For open arrivals: workflows that arrive ÷ workflows that end in the window, times the bottleneck's utilization. A quota whose overflow other models take counts only as far as those are full. Above 1, the system is overloaded.";
    BacklogGrowth Lower "backlog_growth_ratio" "1" "Increase in the tasks in progress over the window ÷ the tasks that arrive in it. Near 0 in a steady state.";
    ProviderRequests Burden "provider_requests_ratio" "1" "Calls admitted ÷ calls that the provider's request limit allows in the window. Above 1 while the burst allowance drains.";
    CallFailures Burden "provider_failures_per_task" "1" "Attempts of model calls that failed, hung or timed out, per completed task.";
    WastedMind Burden "wasted_mind_s_per_task" "s" "Agent time per completed task spent on calls that returned no answer, including their queueing at the provider, and on the actions, branches and subagents that a `timeout` or a `quorum` canceled. Parallel ones each count.";
    GivenUp Loss "given_up_ratio" "1" "Fraction of the workflows arriving in the window that are abandoned: a model call or a write used up its attempts, an action exceeded its `timeout`, a resource had no free unit, an inbox was full, or admission control rejected them.";
    Lost Loss "lost_ratio" "1" "Fraction of the workflows arriving in the window that are lost because a failed component held their state.";
    Redone Burden "redone_s_per_task" "s" "Service time per completed task that is repeated because a station failed during the job.";
    Availability Higher "availability_ratio" "1" "Fraction of the window in which throughput is at least half that of the same run without faults. Measured in intervals in which that run completes at least 30 workflows.";
    Recovery Burden "recovery_s_mean" "s" "Mean duration of the periods of unavailability. It has no value if the system did not recover: the longest period lasts until the end of the run.";
    Halted Burden "halted_ratio" "1" "Fraction of throughput lost while a fault is active, compared with the same run without faults. It can be negative by chance.";
    Adapted Burden "adapted_count" "1" "Number of stations that had to adapt to a new message schema.";
    ResourceWait Burden "resource_wait_s_mean" "s" "Mean time to acquire a lock or a pool slot, at the resource with the longest wait.";
    LostUpdates Loss "lost_updates_ratio" "1" "Fraction of writes to shared records that overwrite an update that the writer had not read.";
    DisorderedUpdates Loss "disordered_updates_ratio" "1" "Fraction of writes to shared records whose workflow arrived before that of the newest update in the record.";
    Conflicts Burden "conflicts_per_task" "1" "Attempts that find that a shared record has changed during their step, per completed task.";
    RecordAge Lower "record_age_s_mean" "s" "Mean age of a shared record, counted from the arrival of the workflow that made its newest update. Averaged over the window and all written records.";
    Overtaken Loss "overtaken_ratio" "1" "Fraction of the workflows arriving in the window that are canceled before they start, by newer work for the same record.";
    ContextAge Lower "context_age_s_mean" "s" "Mean age of the context that a step uses, counted from when that version of it was written.";
    Superseded Loss "superseded_ratio" "1" "Fraction of steps that use a context that is out of date.";
    SupersededAge Lower "superseded_age_s_mean" "s" "Mean time for which the context had been out of date, for the steps that use such a context.";
    Rework Burden "rework_ratio" "1" "Fraction of the steps completed in the window that repeat an earlier step because the work was sent back.";
    BacklogDoneP50 Lower "backlog_done_s_p50" "s" "Time until 50 % of the initial backlog is complete.";
    BacklogDoneP90 Lower "backlog_done_s_p90" "s" "Time until 90 % of the initial backlog is complete.";
    BacklogDoneP99 Lower "backlog_done_s_p99" "s" "Time until 99 % of the initial backlog is complete.";
    BacklogDoneMax Lower "backlog_done_s_max" "s" "Time until every job of the initial backlog is complete, lost or abandoned.";
    BacklogLate Loss "backlog_late_ratio" "1" "Fraction of the initial backlog that misses its deadline.";
    CaughtUp Lower "caught_up_s" "s" "Time until the backlog has drained so far that no more workflows are in progress than there are agents.";
    EmptyFetches Burden "empty_fetches_hz" "1/s" "Polls per second that find the work queue empty.";
    QueueWaitMean Burden "queue_wait_s_mean" "s" "Mean time that a job spends in the work queue before an agent receives it.";
    QueueWaitMax Burden "queue_wait_s_max" "s" "Longest time that a job spends in the work queue before an agent receives it.";
    StartWaitMean Lower "start_wait_s_mean" "s" "Mean time from the arrival of work until an agent starts it, for work with `start_within`.";
    StartWaitP50 Lower "start_wait_s_p50" "s" "Median time until an agent starts the work.";
    StartWaitP90 Lower "start_wait_s_p90" "s" "90th percentile of the time until an agent starts the work.";
    StartWaitP99 Lower "start_wait_s_p99" "s" "99th percentile of the time until an agent starts the work.";
    LateStarts Loss "late_starts_ratio" "1" "Fraction of the work that no agent starts within `start_within`.";
    AgentsUp Lower "agents_up_mean" "1" "Time-averaged number of agents that are running or starting, if that number varies.";
    WrongOfOthers Lower "wrong_answers_of_others_ratio" "1" "Fraction of wrong answers among the other agents, if some agents mislead unintentionally.";
    ErrorReachMean Lower "error_reach_mean" "1" "If agents mislead others: mean number of answers that one wrong outcome, published in the window, makes wrong by the end of the run. Includes republished copies.";
    ErrorReachMax Lower "error_reach_max" "1" "Largest number of answers that one wrong outcome makes wrong.";
    ErrorLifeMean Lower "error_life_s_mean" "s" "Mean time from publishing a wrong outcome to its last reuse, for those that are reused.";
    MasteredMean Lower "mastered_s_mean" "s" "Mean time from the first arrival of a problem until it is mastered (`mastery` correct reuses in a row), for the problems that are mastered.";
    ProblemsMastered Higher "problems_mastered_ratio" "1" "Fraction of new problems that are mastered, among those that first arrive in the window and occur more than `mastery` times.";
    FirstSimilarity Neither "first_similarity_ratio" "1" "Fraction of steps in which the agent uses the first definition of similarity.";
    FirstSimilarityWins Neither "first_similarity_wins_s" "s" "Time until a lasting majority of the agents rates the first definition of similarity best. Empty if that never happens.";
    FirstNetwork Neither "first_network_ratio" "1" "Time-averaged fraction of the agents that are in the first network.";
    Moves Neither "moves_per_task" "1" "Moves of agents from one network to another, per completed task.";
    DoneAgain Burden "done_again_ratio" "1" "Duplicate completions of a job by a second agent, per completed workflow.";
    TaskLatencyP95 Lower "task_latency_s_p95" "s" "95th percentile of task latency.";
    CoordinationLatencyP95 Lower "coordination_latency_s_p95" "s" "95th percentile of coordination latency.";
    CostPerRequest Lower "cost_per_request" "currency" "Cost of all billed tokens and machines ÷ the requests that end in the window, including those that fail but not those that admission control rejects.";
    CostPerDay Lower "cost_per_day" "currency" "Cost of all billed tokens and machines in 24 hours. With streams or pools, it is measured over whole cycles of the load.";
    CacheExpiryCost Lower "cache_expiry_cost_per_request" "currency" "The part of cost_per_request that is paid for input tokens whose entry in the prompt cache had expired.";
    ModelCalls Lower "model_calls_per_task" "1" "Answered model calls per completed task, including those of subagents.";
    ToolCalls Neither "tool_calls_per_task" "1" "Tool calls per completed task, including those of subagents.";
    Subagents Neither "subagents_per_task" "1" "Subagents started per completed task, at any depth.";
    RefusedSubagents Loss "refused_subagents_per_task" "1" "Subagents per completed task that were not started because of `max_running`.";
    Compactions Neither "compactions_per_task" "1" "Compactions of a context per completed task.";
    CacheHits Higher "cache_hit_ratio" "1" "Fraction of the billed input tokens that are read from a prompt cache.";
    CallsInService Neither "calls_in_service_mean" "1" "Time-averaged number of calls that all models serve, including those whose client has left.";
    Fallbacks Burden "fallback_ratio" "1" "Fraction of the answered model calls that a fallback answers.";
    OversizedCalls Burden "oversized_calls_per_request" "1" "Attempts per request that a quota can never admit, because they are larger than the quota or because it is spent for good.";
    Rejected Loss "rejected_ratio" "1" "Fraction of the requests arriving in the window that admission control rejects. They also count in given_up_ratio.";
    FirstTokenMean Lower "time_to_first_token_s_mean" "s" "Mean time from sending a call until its first token arrives, including queueing. If any model is self-hosted, only its calls count. A call that states its `time` has none.";
    FirstTokenP50 Lower "time_to_first_token_s_p50" "s" "Median time to first token.";
    FirstTokenP90 Lower "time_to_first_token_s_p90" "s" "90th percentile of the time to first token.";
    FirstTokenP95 Lower "time_to_first_token_s_p95" "s" "95th percentile of the time to first token.";
    FirstTokenP99 Lower "time_to_first_token_s_p99" "s" "99th percentile of the time to first token.";
    OutputTokenMean Lower "time_per_output_token_s_mean" "s" "Mean time per output token after the first, for the calls of self-hosted models.";
    OutputTokenP50 Lower "time_per_output_token_s_p50" "s" "Median time per output token.";
    OutputTokenP90 Lower "time_per_output_token_s_p90" "s" "90th percentile of the time per output token.";
    OutputTokenP95 Lower "time_per_output_token_s_p95" "s" "95th percentile of the time per output token.";
    OutputTokenP99 Lower "time_per_output_token_s_p99" "s" "99th percentile of the time per output token.";
    OutputRate Higher "output_token_rate_hz" "1/s" "Output tokens per second of all self-hosted models.";
    KvUse Lower "kv_cache_use_ratio" "1" "Time-averaged fraction of the KV cache that running calls hold, at the self-hosted model where it is highest. Cached prefixes that no call uses do not count.";
    Preemptions Burden "preemptions_per_call" "1" "Preemptions per call that a self-hosted model starts. A replica preempts its newest call when the running calls fill its KV cache.";
    Evictions Burden "evicted_tokens_per_call" "1" "Cached tokens that the KV caches evict, per call that a self-hosted model starts.";
    MeasuredLoad Lower "load_to_measured_ratio" "1" "Time-averaged calls in progress per replica ÷ `server.measured_calls`, at the self-hosted model where it is highest.";
    AdmissionWaitMean Burden "admission_wait_s_mean" "s" "With `admission.max_sessions`: the time that sessions wait for admission in the window ÷ the sessions admitted in it.";
    AvoidableWork Lower "avoidable_work_ratio" "1" "Redundant work: the fraction of all steps that are solved from scratch although an agent had found their answer or was finding it. Expired outcomes do not count. Empty if the answers of the queries are unknown.";
    WrongByReuse Loss "wrong_by_reuse_ratio" "1" "Fraction of answers that a reuse makes wrong, and that solving from scratch would have got right. Empty if the answers of the queries are unknown.";
    EvictedMatches Lower "evicted_matches_ratio" "1" "With outcome routing: a lower bound on the fraction of steps that find no outcome because a full bucket has evicted one that matches. Empty if there is none.";
    PathsInWindow Higher "synthesis_paths_in_window_count" "1" "Pairs of agents in which one reused an outcome of the other, in a span at the start of the window that is the same for all cells of a scenario. Tables and charts show this count.";
    Speedup Higher "speedup" "1" "For a backlog without arrivals: the time that one agent needs (or the fewest that fill all roles) ÷ the time with this many agents. The values of the runs are scaled so that their mean is the ratio of the mean times. Empty if work fails.";
    RelativeCost Lower "relative_cost" "1" "For a backlog without arrivals: its cost ÷ that with one agent, like speedup. Without prices it compares tokens, and without tokens work_time_s.";
    TotalCost Lower "total_cost" "currency" "For a backlog without arrivals: the cost of all billed tokens and machines.";
    WorkTime Lower "work_time_s" "s" "For a backlog without arrivals: the time for which agents work on it, summed over the agents.";
    UsefulTime Higher "useful_time_ratio" "1" "For a backlog without arrivals: the fraction of all agents' time, until it is done, that goes into work that is needed and kept.";
    DuplicatedTime Lower "duplicated_time_ratio" "1" "The fraction of that time that goes into jobs or problems that an agent has finished before.";
    RedoneTime Lower "redone_time_ratio" "1" "The fraction of that time that goes into attempts that conflict, fail or crash, failed reuses, abandoned jobs and rework.";
    ReadingTime Lower "reading_time_ratio" "1" "The fraction of that time that goes into turns that posts cause, and into reading the outcomes of others.";
    WaitingTime Lower "waiting_time_ratio" "1" "The fraction of that time in which agents are idle, or wait for a coordinator, a resource, a model's queue, a subagent or a retry.";
    ConflictingWrites Burden "conflicting_writes_ratio" "1" "Fraction of the attempts to write a shared record that find a conflict.";
    DuplicateJobs Burden "duplicate_jobs_ratio" "1" "Fraction of the jobs that agents finish that another agent has finished before.";
    TurnRate Neither "turn_rate_hz" "1/s" "With posts: turns per second, including those of requests. A batch is one turn.";
    Turns Lower "turns_per_task" "1" "With posts: turns per request that ends, including its own.";
    BranchingFactor Lower "branching_factor" "1" "With posts: the turns that each turn causes in the long run, computed without batches, bounds and budgets. From 1 upward, posts do not die out.";
    DroppedMessages Loss "dropped_messages_ratio" "1" "Fraction of the posted messages that find their inbox full.";
    CutCascades Loss "cut_cascades_ratio" "1" "Fraction of the requests whose posts `inbox.max_turns` ends.";
    StaleAnswers Loss "stale_answers_ratio" "1" "With `knowledge.changes`: the fraction of answers that are wrong only because they reuse an outcome from before a change. They are part of wrong_by_reuse_ratio, whose rest are false matches and copied errors.";
    FalseDeaths Burden "false_deaths_hz" "1/s" "With `takeover`: the agents per second that are dropped although they have no fault.";
    Delayed Burden "delayed_ratio" "1" "Fraction of the tasks that faults delay by more than a tenth of the mean latency, compared with the same task in the same run without faults. Tasks that get faster by as much are subtracted, and lost tasks do not count.";
    NormalAfter Burden "normal_after_s" "s" "Time from the start of the first fault until the last tasks that faults delay or lose have ended. Empty if a fault recurs, or if even a lengthened run does not show that end.";
    WastedTime Lower "wasted_time_ratio" "1" "For a backlog without arrivals: the fraction of all agents' time that goes into steps and subagents that a `timeout` or a `quorum` cancels.";
}

/// The direction in which a metric improves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Better {
    /// Lower is better: latencies, load, wasted work, cost.
    Lower,
    /// Higher is better: throughput, reuse, correct answers.
    Higher,
}

/// What the list of metrics says about each one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sense {
    /// Work, messages or answers that are lost, late or wrong. It is zero where it cannot happen, and `compare` gates it.
    Loss,
    /// Load, waiting or waste that belongs to one component. It is zero without that component.
    Burden,
    /// Lower is better, and a missing value is unknown.
    Lower,
    /// Higher is better.
    Higher,
    /// It describes the work or the swarm, so neither direction is better.
    Neither,
}

/// The percentiles of each kind of duration. The statistic in the name of a metric gives its rank.
/// Percentiles across agents are not included: each run covers all agents, so they need no pooling.
pub(super) const PERCENTILES: [&[MetricKey]; 8] = {
    use MetricKey::*;
    [
        &[TaskLatencyP50, TaskLatencyP90, TaskLatencyP95, TaskLatencyP99],
        &[CoordinationLatencyP50, CoordinationLatencyP90, CoordinationLatencyP95, CoordinationLatencyP99],
        &[HubWaitP50, HubWaitP90, HubWaitP99],
        &[PropagationP50, PropagationP90, PropagationP99],
        &[BacklogDoneP50, BacklogDoneP90, BacklogDoneP99],
        &[StartWaitP50, StartWaitP90, StartWaitP99],
        &[FirstTokenP50, FirstTokenP90, FirstTokenP95, FirstTokenP99],
        &[OutputTokenP50, OutputTokenP90, OutputTokenP95, OutputTokenP99],
    ]
};

impl MetricKey {
    /// The mean latency components, in the order in which charts stack them.
    pub const PARTS: [MetricKey; 10] = [
        MetricKey::DecideMean,
        MetricKey::WaitForAgentMean,
        MetricKey::StationWaitMean,
        MetricKey::StationServiceMean,
        MetricKey::WireMean,
        MetricKey::ReplicationMean,
        MetricKey::PollGapMean,
        MetricKey::RetryMean,
        MetricKey::HumanMean,
        MetricKey::ProviderMean,
    ];

    /// The metric whose column has this name.
    pub fn named(name: &str) -> Option<MetricKey> {
        MetricKey::ALL.iter().copied().find(|metric| metric.name() == name)
    }

    /// Whether its column precedes the derived columns of a table. The others follow all columns, so that a new metric
    /// moves none.
    pub fn is_leading(self) -> bool {
        self <= MetricKey::DoneAgain
    }

    /// Whether CSV files have this column even if no run has a value. Programs rely on that for the metrics of the
    /// first release. Newer columns are omitted when empty.
    pub fn is_always_written(self) -> bool {
        self <= MetricKey::BacklogGrowth
    }

    /// Whether the metric is a task latency, a latency component, or a backlog's completion time. These are lower
    /// bounds if tasks are unfinished at the end of a run.
    pub fn is_of_latency(self) -> bool {
        let name = self.name();
        let prefixes = ["task_latency_", "coordination_latency_", "backlog_done_", "caught_up_"];
        prefixes.iter().any(|prefix| name.starts_with(prefix)) || MetricKey::PARTS.contains(&self)
    }

    /// The direction in which the metric improves; `None` if neither is better, as for the number of links or the
    /// utilization of agents.
    pub fn better(self) -> Option<Better> {
        match self.sense() {
            Sense::Loss | Sense::Burden | Sense::Lower => Some(Better::Lower),
            Sense::Higher => Some(Better::Higher),
            Sense::Neither => None,
        }
    }

    /// Whether it counts work, messages or answers that are lost, late or wrong.
    pub fn is_loss(self) -> bool {
        self.sense() == Sense::Loss
    }

    /// The value in a run whose metrics are `value`, or what their absence implies. A run in which no work completes
    /// implies nothing.
    pub fn value_or_implied(self, value: impl Fn(MetricKey) -> Option<f64>) -> Option<f64> {
        value(self).or_else(|| {
            value(MetricKey::Throughput).filter(|hz| *hz > 0.0)?;
            match self {
                // Only a run with faults counts lost work.
                MetricKey::Availability => value(MetricKey::Lost).is_none().then_some(1.0),
                // A run that was unavailable and has no recovery time did not recover.
                MetricKey::Recovery => {
                    value(MetricKey::Availability).is_none_or(|ratio| ratio >= 1.0).then_some(0.0)
                }
                // Queries without labels have wrong answers that nobody can count.
                MetricKey::WrongAnswers => value(MetricKey::Reuse).is_none().then_some(0.0),
                MetricKey::WrongByReuse => (value(MetricKey::Reuse) <= Some(0.0)).then_some(0.0),
                MetricKey::Reuse | MetricKey::CacheHits => Some(0.0),
                _ => matches!(self.sense(), Sense::Loss | Sense::Burden).then_some(0.0),
            }
        })
    }

    /// Whether it is a percentile of durations. Over several replicates it is the percentile of their pooled durations.
    pub fn is_percentile(self) -> bool {
        self.duration_index().is_some()
    }

    pub(super) fn duration_index(self) -> Option<usize> {
        PERCENTILES.iter().position(|percentiles| percentiles.contains(&self))
    }

    /// The fraction of the durations that do not exceed this percentile.
    pub(super) fn rank_ratio(self) -> f64 {
        let percent = self.name().rsplit_once("_p").and_then(|(_, percent)| percent.parse::<f64>().ok());
        percent.expect("the name of a percentile ends with its rank") / 100.0
    }
}

#[cfg(test)]
mod tests {
    use super::MetricKey::*;
    use super::*;
    use crate::metrics::{Figures, Percentiles};

    #[test]
    fn names_are_unique() {
        let names: std::collections::BTreeSet<&str> =
            MetricKey::ALL.iter().map(|metric| metric.name()).collect();
        assert_eq!(names.len(), MetricKey::ALL.len());
    }

    fn implied(metric: MetricKey, run: &[(MetricKey, f64)]) -> Option<f64> {
        metric.value_or_implied(|wanted| run.iter().find(|(own, _)| *own == wanted).map(|(_, value)| *value))
    }

    #[test]
    fn latency_throughput_and_links_have_their_directions() {
        let metrics = [CoordinationLatencyP99, Throughput, Links];
        assert_eq!(metrics.map(MetricKey::better), [Some(Better::Lower), Some(Better::Higher), None]);
    }

    #[test]
    fn what_cannot_happen_is_zero_but_what_is_not_measured_is_unknown() {
        let metrics = [GivenUp, HubCpu, Availability, WrongByReuse, Cost];
        let plain = metrics.map(|metric| implied(metric, &[(Throughput, 1.0)]));
        assert_eq!(plain, [Some(0.0), Some(0.0), Some(1.0), Some(0.0), None]);
        assert_eq!(metrics.map(|metric| implied(metric, &[(Throughput, 0.0)])), [None; 5]);
        assert_eq!(implied(WrongByReuse, &[(Throughput, 1.0), (Reuse, 0.5)]), None);
        assert_eq!(implied(Availability, &[(Throughput, 1.0), (Lost, 0.0)]), None);
    }

    #[test]
    fn every_percentile_of_durations_is_known_by_its_name() {
        for metric in MetricKey::ALL {
            let name = metric.name();
            let ratio = [("_s_p50", 0.5), ("_s_p90", 0.9), ("_s_p95", 0.95), ("_s_p99", 0.99)];
            let ratio = ratio.into_iter().find(|(end, _)| name.ends_with(end)).map(|(_, ratio)| ratio);
            assert_eq!(metric.is_percentile().then(|| metric.rank_ratio()), ratio, "{name}");
        }
    }

    #[test]
    fn a_distribution_is_stored_with_its_percentiles() {
        let mut durations = Percentiles::with_room();
        (1..=10).for_each(|second| durations.record(second * 1_000_000_000));
        let mut figures = Figures::default();
        figures.set_distribution(MetricKey::HubWaitP50, &mut durations);
        assert_eq!(figures.value(MetricKey::HubWaitP90), Some(9.0));
        let (observed, ratio) = figures.distribution(MetricKey::HubWaitP90).expect("it is kept");
        assert_eq!((observed.count(), ratio), (10, 0.9));
        assert_eq!(figures.distribution(MetricKey::TaskLatencyP90), None);
        assert_eq!(figures.distribution(MetricKey::HubWaitMean), None);
    }
}
