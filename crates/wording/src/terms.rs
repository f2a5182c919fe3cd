//! The nouns and units in which an answer is worded.

use ceiling_core::metrics::ResourceLoad;
use ceiling_numbers::{RateUnit, counted};
use ceiling_scenario::Model;
use ceiling_study::run::QueueLoad;

use crate::notation::exact;
use crate::phrases;

/// The nouns and units of one answer.
#[derive(Clone, Debug)]
pub struct Terms {
    /// Whether an agent count is a number of users.
    pub has_users: bool,
    /// What the value of a load stands for.
    pub axis: Axis,
    /// The unit of throughputs.
    pub rate_unit: RateUnit,
    /// Names a resource.
    pub name_of: fn(&ResourceLoad) -> String,
}

/// What the value of a load stands for.
#[derive(Clone, Debug)]
pub enum Axis {
    /// The agent count.
    Count,
    /// The users of a recording.
    Users,
    /// The requests of a recording, with the unit of their rate.
    Requests(String),
    /// A scenario key, and its unit with a leading space.
    Key(String, String),
}

impl Default for Terms {
    /// The terms of result files: agents, and the names of the resources.
    fn default() -> Terms {
        Terms {
            has_users: false,
            axis: Axis::Count,
            rate_unit: RateUnit::PerSecond,
            name_of: phrases::resource,
        }
    }
}

impl Terms {
    /// The terms of a scenario. A recording names its own load, and its agents remain agents.
    pub fn of(scenario: &Model) -> Terms {
        Terms {
            has_users: scenario.agents_are_users() && scenario.recording.is_none(),
            axis: if scenario.counts_users() { Axis::Users } else { Axis::Count },
            ..Terms::default()
        }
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
        counted(count.into(), self.noun())
    }

    /// Formats an agent count with its verb: `1 agent is`, `2 agents are`.
    pub fn count_is(&self, count: impl Into<f64>) -> String {
        let count = count.into();
        format!("{} {}", self.count(count), if count == 1.0 { "is" } else { "are" })
    }

    /// Formats a load: `20 agents`, `1.20 requests/s`, `hosts.cores = 4`.
    pub fn load(&self, value: f64) -> String {
        match &self.axis {
            Axis::Count => self.count(value),
            Axis::Users => counted(value, "user"),
            Axis::Requests(unit) => format!("{} requests{unit}", exact(value)),
            Axis::Key(key, unit) => format!("{key} = {}{unit}", exact(value)),
        }
    }

    /// The name of a resource.
    pub fn resource(&self, load: &ResourceLoad) -> String {
        (self.name_of)(load)
    }

    /// The name of a queue: that of its resource, or of the members that a fault sets apart.
    pub fn queue(&self, load: &QueueLoad) -> String {
        if load.members.is_some() { phrases::queue(load) } else { self.resource(&load.resource) }
    }

    /// A queue with its period: `` hub CPU in phase `rush` ``.
    pub fn bottleneck(&self, load: &QueueLoad) -> String {
        self.queue(load) + &phrases::period(load.period.as_ref())
    }
}
