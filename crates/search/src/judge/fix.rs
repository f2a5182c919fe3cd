//! A change that runs have shown to work.

use ceiling_scenario::Settings;

use super::LimitCheck;

/// What the flags of a change set.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Flags {
    /// The overrides, in the syntax of `--set`.
    pub settings: Settings,
    /// The agent count, if the change sets it.
    pub agent_count: Option<u32>,
}

/// A limit that a change raises.
#[derive(Clone, Debug, PartialEq)]
pub struct Raise {
    /// Its key, in the form that `--set` accepts.
    pub key: String,
    /// Its value in the scenario.
    pub from: f64,
    /// Its new value.
    pub to: f64,
}

/// A change, and what its runs have shown.
#[derive(Clone, Debug)]
pub struct Fix {
    /// Its flags.
    pub flags: Flags,
    /// The limits that they raise. There are none if they remove a cause instead.
    pub raises: Vec<Raise>,
    /// The load of the runs, on the axis of the answer.
    pub load: f64,
    /// What they have shown.
    pub outcome: FixOutcome,
}

impl Flags {
    /// The flags with these overrides.
    pub fn of(settings: Settings) -> Flags {
        Flags { settings, agent_count: None }
    }

    /// All of them as overrides.
    pub fn overrides(&self) -> Settings {
        self.settings.iter().cloned().chain(self.agent_count.map(|count| format!("agents={count}"))).collect()
    }
}

/// What a [`Fix`] achieves.
#[derive(Clone, Debug)]
pub enum FixOutcome {
    /// All requirements hold. This is the check of the one that failed without the change.
    Holds(Option<Box<LimitCheck>>),
    /// The requests per second that complete.
    Throughput(f64),
    /// The utilization of the bottleneck.
    Utilization(f64),
    /// The seconds until the backlog is done.
    Done(f64),
}

/// A change that protects a kind of work from the flood of another, and is no [`Fix`].
#[derive(Clone, Debug)]
pub struct Protection {
    /// The override, in the syntax of `--set`.
    pub setting: String,
    /// What it does to the kind that it protects.
    pub victim: LatencyChange,
    /// What it does to the kind that floods, if that completes any work.
    pub flood: Option<LatencyChange>,
    /// Whether the load fails a requirement with the change.
    pub still_fails: bool,
}

/// The 95th percentile of the latency of a kind of work, without and with a change.
#[derive(Clone, Debug)]
pub struct LatencyChange {
    /// The name of the kind.
    pub kind: String,
    /// The seconds without the change.
    pub before_s: f64,
    /// The seconds with it.
    pub after_s: f64,
}
