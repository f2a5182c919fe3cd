//! Writes the recorded topology and two alternatives to compare it with, and lists the scenario's remaining
//! assumptions.

use super::call_pattern::CallPattern;
use super::coordinator::Coordinator;
use super::formatting::{duration, quoted};
use super::sample::Sample;
use super::scenario_text::{Parameter, Writer};
use super::system::WorkKind;

/// The number of shards in the alternative to a single coordinator.
const SHARD_COUNT: u32 = 4;

/// The TOML values of the coordinator, which all hub topologies share.
struct HubText {
    latency: String,
    cores: u32,
    /// The comment and the distribution of the processing time, per result and per new workflow.
    result: (String, String),
    submit: Option<(String, String)>,
    /// Whether the hub also pays the agents' costs for handling and sending a message.
    has_messages: bool,
}

impl Writer<'_> {
    pub(super) fn topologies(&mut self) {
        let system = self.system;
        let assignment = if system.is_task() { "" } else { "assignment = \"any_idle\"\n" };
        if let Some(latency_s) = system.latency_s {
            self.parameters.push(Parameter {
                key: "topology.transport.latency".to_owned(),
                mean: latency_s,
                half_width: None,
                unit: "s",
                count: system.work_count,
                how: "one-way message latency, excluding processing".to_owned(),
            });
        }
        let Some(coordinator) = &system.coordinator else {
            self.line("# The recording shows no coordinator that spends time between steps.");
            self.line(format!(
                "[[topology]]\nname = \"recorded\"\n{assignment}coordination.independent = {{}}"
            ));
            return;
        };
        let hub = self.hub_text(coordinator);
        let shard_count = coordinator.station_count;
        self.hub("recorded", shard_count, &hub, true);
        let others = if shard_count == 1 { SHARD_COUNT } else { shard_count * 2 };
        self.hub(&format!("in {others} shards"), others, &hub, false);
        self.line(format!(
            "[[topology]]\nname = \"without coordinator\"\n{assignment}coordination.independent = {{}}"
        ));
        if system.latency_s.is_none() {
            self.assume(
                format!("the one-way message latency is {}", hub.latency),
                "record spans on both sides of a call",
            );
        }
        let cores = coordinator.cores;
        if !coordinator.has_own_spans {
            self.assume(
                "the gap between two steps is coordinator processing time, not a wait for an agent",
                "record a span for each result that the coordinator handles",
            );
        }
        self.assume(
            format!("the coordinator has {cores} core{}", if cores == 1 { "" } else { "s" }),
            "look up how many cores its process may use, and whether it uses more than one",
        );
    }

    fn hub_text(&mut self, coordinator: &Coordinator) -> HubText {
        let how = if coordinator.has_own_spans {
            "duration of the coordinator's spans"
        } else {
            "gap between steps, excluding time queued behind other workflows"
        };
        // The simulated hub pays the same message costs as the agents, so subtract them from its processing time.
        let mean_s = |sample: &Sample| sample.mean().map_or(0.0, |mean| mean.mean);
        let inbox = self.system.inbox.as_ref().filter(|_| coordinator.has_own_spans);
        let messages_s = inbox.map_or(0.0, |(handled, sent)| mean_s(handled) + mean_s(sent));
        let mut entry = |key: &str, sample: &Sample, how: &str| {
            let processing: Sample = sample.values().iter().map(|seconds| seconds - messages_s).collect();
            let comment = self.found(&format!("topology.coordination.hub.{key}"), &processing, how);
            (comment, self.distribution(&format!("coordinator {key}"), &processing))
        };
        let result = entry("result", &coordinator.result, how);
        let has_submits = coordinator.submit.count() > 0;
        let submit = has_submits
            .then(|| entry("submit", &coordinator.submit, "coordinator time before the first step"));
        let latency = duration(self.system.latency_s.unwrap_or(250e-6));
        HubText { latency, cores: coordinator.cores, result, submit, has_messages: messages_s > 0.0 }
    }

    /// Writes a topology whose coordinator has `shard_count` shards. Only the first topology gets comments.
    fn hub(&mut self, name: &str, shard_count: u32, hub: &HubText, has_comments: bool) {
        self.line(format!("[[topology]]\nname = {}", quoted(name)));
        if has_comments {
            self.line(match self.system.latency_s {
                Some(_) => format!(
                    "# {} observations: one-way message latency, excluding processing",
                    self.system.work_count
                ),
                None => "# *Assumed*: a typical latency within a data center.".to_owned(),
            });
        }
        self.line(format!("transport.latency = {}", quoted(&hub.latency)));
        if shard_count > 1 {
            self.line(format!("coordination.sharded_hub.shards = {shard_count}"));
            self.line("[topology.coordination.sharded_hub.hub]");
        } else {
            self.line("[topology.coordination.hub]");
        }
        if has_comments {
            self.line(
                "# *Assumed*: the number of results that the coordinator appeared to process concurrently.",
            );
        }
        self.line(format!("cores = {}", hub.cores));
        for (key, (text, distribution)) in [("result", Some(&hub.result)), ("submit", hub.submit.as_ref())]
            .into_iter()
            .filter_map(|(key, entry)| Some((key, entry?)))
        {
            if has_comments {
                self.line(text);
            }
            self.line(format!("{key} = {distribution}"));
        }
        if !hub.has_messages {
            self.line("handle = \"0 s\"\nsend = \"0 s\"");
        }
        self.line("");
    }

    /// Adds the assumption about whether calls without an agent name are steps or one agent's loop.
    fn calls(&mut self) {
        let (what, measure) = match self.system.calls {
            None => return,
            Some(CallPattern::Steps(gap_s)) => (
                format!(
                    "consecutive calls are separate steps, and the median gap of {} between them is \
                         coordinator processing time",
                    duration(gap_s)
                ),
                "if a single agent makes these calls, wrap them in an `invoke_agent` span",
            ),
            Some(CallPattern::Loop(gap_s)) => (
                format!(
                    "consecutive calls are the loop of a single agent, because the median gap between \
                         them is only {}",
                    duration(gap_s)
                ),
                "if several agents make these calls, record an `invoke_agent` span for each agent",
            ),
            Some(CallPattern::Varied) => (
                "consecutive calls are the loop of a single agent, because they differ between \
                     workflows; the gaps between them count as that agent's time"
                    .to_owned(),
                "if several agents make these calls, record an `invoke_agent` span for each agent",
            ),
        };
        self.assume(what, measure);
    }

    /// Adds the assumptions about behavior that the scenario does not model.
    pub(super) fn limits(&mut self) {
        let system = self.system;
        if system.kind == WorkKind::Requests && system.provider.limit.is_some() {
            return;
        }
        if system.kind == WorkKind::Requests {
            self.assume(
                "the server's response time does not depend on load",
                "repeat the test with half and with twice as many users",
            );
            return;
        }
        self.calls();
        if system.is_whole {
            self.assume(
                "each workflow is a single step of one agent, because the workflows have no common \
                     sequence of steps",
                "record a span, with its parent, for each agent invocation",
            );
        } else if system.modeled_fraction < 0.995 {
            let rest = 100.0 * (1.0 - system.modeled_fraction);
            self.assume(
                format!(
                    "all workflows have the same steps; the {rest:.1} % with other steps are excluded \
                     from the step durations"
                ),
                "find out whether those workflows were truncated or are another kind of work",
            );
        }
        if let Some(load) = system.load().filter(|load| *load > 0.97) {
            self.assume(
                format!(
                    "the queue is stable, although the offered load is {:.0} % of the workers' capacity",
                    100.0 * load
                ),
                "record a longer period, or find out whether extra workers join at times",
            );
        }
        if system.failure_ratio > 0.0 && system.provider.retry_count == 0 {
            self.assume(
                format!(
                    "the failure rate ({:.2} %) does not depend on load, and a failure costs only the \
                         time of its attempts",
                    100.0 * system.failure_ratio
                ),
                "measure the failure rate at a higher load",
            );
        }
        if system.is_queue() && !system.has_queue_times {
            self.assume(
                "each job arrived at its start time, because the log has no queue times",
                "log the time at which each job was queued, in a column named `queued`",
            );
        }
        if !system.is_queue() {
            self.unobserved_limits();
        }
    }

    /// Adds the assumptions about resources that had no queue in the recording, but may saturate at a higher load.
    fn unobserved_limits(&mut self) {
        let system = self.system;
        let unlimited = system
            .roles
            .iter()
            .map(|(role, _)| role.as_str())
            .filter(|role| !system.workers.contains_key(*role));
        let unlimited: Vec<&str> = unlimited.collect();
        if !system.workers.is_empty() && !unlimited.is_empty() {
            self.assume(
                format!(
                    "workers are unlimited for {}, because no queueing was detected there",
                    unlimited.join(", ")
                ),
                "look up the concurrency limit of each role, and add it as a `[[resource]]`",
            );
        }
        if system.provider.limit.is_none() && system.workers.is_empty() {
            self.assume(
                "the model's response time does not depend on the number of concurrent calls",
                "measure model latency at several concurrency levels, and set any limit as \
                     `provider.concurrency`",
            );
        }
        if system.is_open() {
            self.assume(
                "the workload is open: work arrives regardless of the work in progress",
                "record `gen_ai.conversation.id`, so that the import can detect clients that wait \
                         for responses",
            );
        }
        if system.assumes_agents() {
            self.assume(
                "an agent is always available for new work",
                "look up how many agents can run concurrently",
            );
        }
    }
}
