//! Needs: what work holds beside its agent, as a scenario sets it up.

use ceiling_core::random::Sampler;

use super::{Discipline, StationShape};

/// A resource as a scenario sets it up.
#[derive(Clone, Debug)]
pub struct ResourceLaw {
    /// What it is called.
    pub name: String,
    /// How many can be held at the same time.
    pub units: u32,
    /// Until who found none asks again; `None`: it waits in line.
    pub asks_again: Option<Sampler>,
    /// Whether the work of who finds none is given up.
    pub kills: bool,
}

/// What a step needs, or a task alone. Resources are named by their places.
#[derive(Clone, Debug, Default)]
pub struct Needs {
    /// A unit of each from before the work until it is done.
    pub throughout: Vec<u16>,
    /// Behind the work, a unit of each for so long.
    pub for_parts: Vec<(u16, Sampler)>,
    /// The kind of records of which it updates one.
    pub updates: Option<u16>,
}

/// The resources of a scenario, and who needs them.
#[derive(Clone, Debug, Default)]
pub struct HeldResources {
    /// The resources.
    pub laws: Vec<ResourceLaw>,
    /// What each step needs; of tasks alone, the first.
    pub needs: Vec<Needs>,
    /// Of which a workflow holds a unit as a whole.
    pub of_workflows: Vec<u16>,
}

impl Needs {
    /// Whether no unit of anything is needed.
    pub fn is_empty(&self) -> bool {
        self.throughout.is_empty() && self.for_parts.is_empty()
    }
}

impl ResourceLaw {
    /// The station of its units.
    pub(super) fn shape(&self) -> StationShape {
        let (cores, discipline) = (self.units, Discipline::Fifo);
        StationShape { name: "resource", cores, discipline, places: None, send: None }
    }
}
