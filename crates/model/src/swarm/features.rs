//! The optional parts of the model that a scenario uses.
//!
//! [`Features`] determines which event loop runs, whether the drain needs load, and whether the closed-form predictions
//! apply. A new feature needs a variant of [`Feature`], and the compiler then requires an answer to each question.

/// An optional part of the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Feature {
    /// Workflows with more than one step.
    Steps,
    /// Outside changes to the context of a workflow.
    ContextChanges,
    /// Human gates.
    Gates,
    /// Several kinds of work.
    Kinds,
    /// Locks and pools.
    Resources,
    /// Shared records.
    Records,
    /// Shared records whose conflicts repeat or cancel work.
    RecordConflicts,
    /// Problems and outcomes.
    Knowledge,
    /// A model provider.
    Provider,
    /// Model calls that fail, hang, time out or have a retry policy.
    CallFailures,
    /// Injected faults.
    Faults,
    /// A backlog of work at the start of the run.
    Backlog,
    /// An arrival rate that changes in phases.
    Phases,
    /// Arrivals that replay a log, whose rate varies.
    Log,
    /// Token counts that grow with a client's history.
    History,
    /// Named models, bodies, sessions or admission control.
    Behavior,
    /// Hosts whose cores the agents share.
    Hosts,
    /// CPU times that depend on the load.
    MeasuredCosts,
    /// A database with a limited number of cores.
    Database,
    /// CPU times that grow with the conversation.
    GrowingResults,
    /// Late heartbeats that drop agents.
    Drops,
    /// A limit beyond which the result of a step does not count.
    StepLimit,
    /// Pools whose size changes, or whose units start on demand or are kept.
    VaryingPools,
    /// Prices of machines.
    MachinePrices,
    /// Rules for the tasks that start again.
    Attempts,
}

impl Feature {
    /// Whether the [plain](super::Ports::IS_PLAIN) event loop can simulate the feature.
    fn fits_plain_loop(self) -> bool {
        use Feature::*;
        match self {
            Backlog | History | MeasuredCosts => true,
            Steps | ContextChanges | Gates | Kinds | Resources | Records | RecordConflicts | Knowledge
            | Provider | CallFailures | Faults | Phases | Log | Behavior | Hosts | Database
            | GrowingResults | Drops | StepLimit | VaryingPools | MachinePrices | Attempts => false,
        }
    }

    /// Whether later work can change the latency of earlier work other than by making it wait in a queue: by joining its
    /// batch, racing it for a record, using up a quota, or occupying the agent that its next step would get. A feature that
    /// is not known to be harmless counts too.
    fn needs_load_in_drain(self) -> bool {
        use Feature::*;
        match self {
            Knowledge | Log | History | Hosts | MeasuredCosts | Database | StepLimit | MachinePrices => false,
            Steps | ContextChanges | Gates | Kinds | Resources | Records | RecordConflicts | Provider
            | CallFailures | Faults | Backlog | Phases | Behavior | GrowingResults | Drops | VaryingPools
            | Attempts => true,
        }
    }

    /// Whether the feature leaves the load steady and executes all work once, as the closed forms of queueing theory
    /// assume.
    fn is_undisturbed(self) -> bool {
        use Feature::*;
        match self {
            Steps | ContextChanges | Gates | Records | Knowledge | Provider | Log | StepLimit
            | MachinePrices => true,
            Kinds | Resources | RecordConflicts | CallFailures | Faults | Backlog | Phases | History
            | Behavior | Hosts | MeasuredCosts | Database | GrowingResults | Drops | VaryingPools
            | Attempts => false,
        }
    }
}

/// A set of features.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Features(Vec<Feature>);

impl Features {
    /// Adds `feature` if `is_used`.
    pub fn with(mut self, feature: Feature, is_used: bool) -> Features {
        self.0.extend(is_used.then_some(feature));
        self
    }

    /// Whether the [plain](super::Ports::IS_PLAIN) event loop can simulate all the features.
    pub fn fit_plain_loop(&self) -> bool {
        self.0.iter().all(|feature| feature.fits_plain_loop())
    }

    /// Whether workflows must keep arriving after the window at any utilization.
    pub fn is_load_needed_in_drain(&self) -> bool {
        self.0.iter().any(|feature| feature.needs_load_in_drain())
    }

    /// Whether the closed forms of queueing theory may apply.
    pub fn are_undisturbed(&self) -> bool {
        self.0.iter().all(|feature| feature.is_undisturbed())
    }
}
