//! The nouns and units in which an answer is worded.

use ceiling_core::metrics::ResourceLoad;
use ceiling_experiment::run::QueueLoad;
use ceiling_model::swarm::Models;
use ceiling_numbers::{RateUnit, counted};
use ceiling_scenario::Scenario;
use ceiling_search::judge::Bottleneck;

use crate::phrases;

/// What stands for an agent count if no request waits for an agent.
pub const AS_NEEDED: &str = "agents as needed";

/// The nouns and units of one answer.
#[derive(Clone, Debug)]
pub struct Terms {
    /// Whether an agent count is a number of users.
    pub has_users: bool,
    /// Whether a task is called a request, as it is where a cost, a quota or a recording is stated.
    pub has_requests: bool,
    /// Whether `[provider]` has limits, which an answer names after it.
    pub has_provider: bool,
    /// Whether there is no agent count, because no request waits for an agent.
    pub has_agents_as_needed: bool,
    /// Whether the kinds of work have their own streams, and so a table of their own.
    pub has_streams: bool,
    /// The unit of throughputs.
    pub rate_unit: RateUnit,
}

impl Default for Terms {
    /// The terms of result files: agents, and the names of the resources.
    fn default() -> Terms {
        Terms {
            has_users: false,
            has_requests: false,
            has_provider: false,
            has_agents_as_needed: false,
            has_streams: false,
            rate_unit: RateUnit::PerSecond,
        }
    }
}

impl Terms {
    /// The terms of a scenario. A recording names its own load, and its agents remain agents.
    pub fn of(scenario: &Scenario) -> Terms {
        let has_calls = scenario.named_models().is_some() || scenario.recording.is_some();
        Terms {
            has_users: scenario.agents_are_users() && scenario.recording.is_none(),
            has_requests: has_calls
                || scenario.admission.is_some()
                || scenario.billing().has_prices()
                || scenario.agents.are_as_needed(),
            has_provider: has_limits_of_provider(&scenario.models),
            has_agents_as_needed: scenario.agents.are_as_needed(),
            has_streams: scenario.has_streams(),
            ..Terms::default()
        }
    }

    /// The terms of a text about requests that names no scenario.
    pub fn of_requests() -> Terms {
        Terms { has_requests: true, ..Terms::default() }
    }

    /// What a client submits: `task` or `request`.
    pub fn work(&self) -> &'static str {
        if self.has_requests { "request" } else { "task" }
    }

    /// A fixed label, such as `messages/task`, with that noun.
    pub fn label(&self, label: &str) -> String {
        label.replace("task", self.work())
    }

    /// The unit of throughputs: `tasks/s`, `requests/min`.
    pub fn rate_label(&self) -> String {
        self.label(self.rate_unit.tasks_label())
    }

    /// What answers the model calls: `model` or `provider`.
    pub(crate) fn server(&self) -> &'static str {
        if self.has_provider { "provider" } else { "model" }
    }

    /// What an agent count counts: `agent` or `user`.
    pub fn noun(&self) -> &'static str {
        if self.has_users { "user" } else { "agent" }
    }

    /// The plural of that noun, after a space.
    pub fn unit(&self) -> &'static str {
        if self.has_users { " users" } else { " agents" }
    }

    /// Formats an agent count: `1 agent`, `100,000 users`.
    pub fn count(&self, count: impl Into<f64>) -> String {
        if self.has_agents_as_needed { AS_NEEDED.to_owned() } else { counted(count.into(), self.noun()) }
    }

    /// Formats an agent count with its verb: `1 agent is`, `2 agents are`.
    pub fn count_is(&self, count: impl Into<f64>) -> String {
        let count = count.into();
        format!("{} {}", self.count(count), if count == 1.0 { "is" } else { "are" })
    }

    /// The name of a resource.
    pub fn resource(&self, load: &ResourceLoad) -> String {
        phrases::resource(load)
    }

    /// The name of a queue: that of its resource, or of the members that a fault sets apart.
    pub fn queue(&self, load: &QueueLoad) -> String {
        if load.members.is_some() { phrases::queue(load) } else { self.resource(&load.resource) }
    }

    /// A queue with its period: `` hub CPU in phase `rush` ``.
    pub fn queue_in_period(&self, load: &QueueLoad) -> String {
        self.queue(load) + &phrases::period(load.period.as_ref())
    }

    /// The same for a bottleneck, with the resources that tie: `hub CPU and database CPU`.
    pub fn bottleneck(&self, bottleneck: &Bottleneck) -> String {
        let ties = bottleneck.ties.iter().map(|resource| format!(" and {}", self.resource(resource)));
        let period = phrases::period(bottleneck.queue.period.as_ref());
        self.queue(&bottleneck.queue) + &ties.collect::<String>() + &period
    }
}

fn has_limits_of_provider(models: &Models) -> bool {
    models.default_server().is_some_and(|server| server.concurrency.is_some())
        || models.default_quotas().next().is_some()
}
