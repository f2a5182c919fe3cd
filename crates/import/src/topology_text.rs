//! Topology text: who coordinates, as it was recorded, and two others to compare it with; and what the scenario leaves
//! out.

use super::calls::Calls;
use super::coordinator::Coordinator;
use super::sample::Sample;
use super::scenario_text::{Parameter, Writer};
use super::spelling::{duration, quoted};
use super::system::WorkKind;

/// Shards in which the same coordinator is tried.
const SHARD_COUNT: u32 = 4;

/// A coordinator as every topology writes it.
struct HubText {
    latency: String,
    cores: u32,
    /// Comment and distribution of the time for a result, and for new work.
    result: (String, String),
    submit: Option<(String, String)>,
    /// Whether its messages cost what they cost agents, beside these times.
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
                how: "what a message takes beyond the work, one way".to_owned(),
            });
        }
        let Some(coordinator) = &system.coordinator else {
            self.line("# Nobody was seen to spend time between the steps.");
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
            self.assume(format!("a message takes {} one way", hub.latency), "spans of both sides of a call");
        }
        let cores = coordinator.cores;
        if !coordinator.has_own_spans {
            self.assume(
                "what lies between two steps is the coordinator's work, and no wait for an agent",
                "a span for each result that it handles",
            );
        }
        self.assume(
            format!("the coordinator has {cores} core{}", if cores == 1 { "" } else { "s" }),
            "the processors that its process may use, and whether it uses several",
        );
    }

    fn hub_text(&mut self, coordinator: &Coordinator) -> HubText {
        let how = if coordinator.has_own_spans {
            "spans of its own"
        } else {
            "what lies between two steps, less the wait for other workflows"
        };
        // What agents spend on messages, their coordinator does, too: that is no part of its own work.
        let mean_s = |sample: &Sample| sample.mean().map_or(0.0, |mean| mean.mean);
        let inbox = self.system.inbox.as_ref().filter(|_| coordinator.has_own_spans);
        let messages_s = inbox.map_or(0.0, |(handled, sent)| mean_s(handled) + mean_s(sent));
        let mut part = |key: &str, sample: &Sample, how: &str| {
            let own: Sample = sample.values().iter().map(|seconds| seconds - messages_s).collect();
            let comment = self.found(&format!("topology.coordination.hub.{key}"), &own, how);
            (comment, self.distribution(&format!("coordinator {key}"), &own))
        };
        let result = part("result", &coordinator.result, how);
        let has_submits = coordinator.submit.count() > 0;
        let submit = has_submits.then(|| part("submit", &coordinator.submit, "before the first step"));
        let latency = duration(self.system.latency_s.unwrap_or(250e-6));
        HubText { latency, cores: coordinator.cores, result, submit, has_messages: messages_s > 0.0 }
    }

    /// A topology with the coordinator in so many shards. Comments stand with the first one.
    fn hub(&mut self, name: &str, shard_count: u32, hub: &HubText, has_comments: bool) {
        self.line(format!("[[topology]]\nname = {}", quoted(name)));
        if has_comments {
            self.line(match self.system.latency_s {
                Some(_) => format!(
                    "# {} observed: what a message takes beyond the work, one way",
                    self.system.work_count
                ),
                None => "# *Assumed*: that of a data centre.".to_owned(),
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
            self.line("# *Assumed*: as many as were seen to work at the same time.");
        }
        self.line(format!("cores = {}", hub.cores));
        for (key, (text, law)) in [("result", Some(&hub.result)), ("submit", hub.submit.as_ref())]
            .into_iter()
            .filter_map(|(key, part)| Some((key, part?)))
        {
            if has_comments {
                self.line(text);
            }
            self.line(format!("{key} = {law}"));
        }
        if !hub.has_messages {
            self.line("handle = \"0 s\"\nsend = \"0 s\"");
        }
        self.line("");
    }

    /// How calls that name no agent were read, where they may be steps or an agent's loop.
    fn calls(&mut self) {
        let (what, measure) = match self.system.calls {
            None => return,
            Some(Calls::Steps(gap_s)) => (
                format!(
                    "calls one after the other are steps that their program hands out, since {} lie between them: its own work",
                    duration(gap_s)
                ),
                "whether a single agent makes them: a span `invoke_agent` around them says so",
            ),
            Some(Calls::Loop(gap_s)) => (
                format!(
                    "calls one after the other are the loop of a single agent, since no more than {} lies between them",
                    duration(gap_s)
                ),
                "whose calls they are: a span `invoke_agent` for each agent says so",
            ),
            Some(Calls::Varied) => (
                "calls one after the other are the loop of a single agent, since workflows differ in them; what lies between \
                 them is its time"
                    .to_owned(),
                "whose calls they are: a span `invoke_agent` for each agent says so",
            ),
        };
        self.assume(what, measure);
    }

    /// What the scenario leaves out, for those who rely on it.
    pub(super) fn limits(&mut self) {
        let system = self.system;
        if system.kind == WorkKind::Requests && system.provider.limit.is_some() {
            return;
        }
        if system.kind == WorkKind::Requests {
            self.assume(
                "the server answers as fast at any load",
                "the same test with half and with twice as many users",
            );
            return;
        }
        self.calls();
        if system.is_whole {
            self.assume(
                "each workflow is one step of one agent, since they differ too much for common steps",
                "write a span for each call of an agent, with its parent",
            );
        } else if system.shape_share < 0.995 {
            let rest = 100.0 * (1.0 - system.shape_share);
            self.assume(
                format!("all workflows have the same steps; {rest:.1} % had others, and are left out of their times"),
                "whether these were cut, or are another kind of work",
            );
        }
        if let Some(load) = system.load().filter(|load| *load > 0.97) {
            self.assume(
                format!(
                    "the queue does not grow, though {:.0} % of what its workers can do comes",
                    100.0 * load
                ),
                "a longer record, or whether more workers help out at times",
            );
        }
        if system.failure_ratio > 0.0 && system.provider.retry_count == 0 {
            self.assume(
                format!(
                    "work fails as often at any load, and costs the time of its tries; {:.2} % failed",
                    100.0 * system.failure_ratio
                ),
                "the share that fails at a higher load",
            );
        }
        if system.is_queue() && !system.tells_waits {
            self.assume(
                "jobs came when they began, since the record does not tell how long they waited",
                "when each was queued, in a column `queued`",
            );
        }
        if !system.is_queue() {
            self.unseen_limits();
        }
    }

    /// What may be full at a higher load, though nothing waited for it.
    fn unseen_limits(&mut self) {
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
                    "there are workers enough at {}, since no call was seen to wait there",
                    unlimited.join(", ")
                ),
                "how many calls each can work on at a time; a limit is a `[[resource]]`",
            );
        }
        if system.provider.limit.is_none() && system.workers.is_empty() {
            self.assume(
                "the model answers as fast however many call it",
                "latency of the model's calls against how many are under way; a limit is `provider.concurrency`",
            );
        }
        if system.is_open() {
            self.assume(
                    "work comes whatever is under way",
                    "who asked: with `gen_ai.conversation.id`, clients that wait for their answers are told apart",
                );
        }
        if system.assumes_agents() {
            self.assume("there are agents enough for all that comes", "how many can work at the same time");
        }
    }
}
