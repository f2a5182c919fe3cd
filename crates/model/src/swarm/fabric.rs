//! The interface between a plane and the simulation.
//!
//! The methods in this module only delegate. The subsystems in `runtime` hold the state and the rules.

mod draws;
pub(crate) mod event_loop;
mod knowledge;
mod messages;
mod reporting;
mod setup;
mod steps;
mod takeover;
mod tasks;

use super::behavior::failover::FailoverConfig;
use super::features::Features;
use super::runtime::engine::{Engine, Optional};
use super::runtime::execution::Executor;
use super::runtime::faults::Faults;
use super::runtime::messaging::Messaging;
use super::runtime::messaging::polling::Polling;
use super::runtime::posts::Posts;
use super::runtime::results::Results;
use super::runtime::takeover::Takeover;
use super::runtime::workflows::Arrivals;
use super::runtime::workflows::context::StepContext;
use super::{Assignment, Ports, Team};

/// The simulation context: a plane's only access to a run.
///
/// A plane calls it to send messages, assign tasks and complete them. The fabric charges every wait of a task to a
/// latency component, so the components add up exactly under any plane. A simple plane needs
/// [`submit`](Self::submit), [`send`](Self::send), [`reply`](Self::reply), [`assign`](Self::assign),
/// [`decide`](Self::decide) and [`complete`](Self::complete).
pub struct Fabric<P: Ports> {
    engine: Engine<P>,
    messaging: Messaging,
    polling: Polling,
    executor: Executor<P>,
    arrivals: Arrivals,
    context: StepContext,
    posts: Posts,
    results: Optional<P, Box<Results>>,
    faults: Optional<P, Faults>,
    takeover: Optional<P, Box<Takeover>>,
    failover: FailoverConfig,
    teams: Vec<Team>,
    assignment: Assignment,
    has_workers_as_needed: bool,
    features: Features,
}
