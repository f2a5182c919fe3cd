//! Reads what the stations and stores of a run in progress have accumulated.

use ceiling_core::kernel::SimTime;

use crate::swarm::Ports;
use crate::swarm::runtime::engine::Engine;

/// The integrals from the start of the window up to an instant.
#[derive(Clone, Debug)]
pub struct Gauges {
    /// That instant. It lies within the window.
    pub at: SimTime,
    /// The busy seconds per core: of all agents, of all inboxes, and then of each other station with a limit.
    pub busy_s: Vec<f64>,
    /// The retained bytes × seconds.
    pub stored_byte_s: f64,
}

impl Gauges {
    pub(super) fn of<P: Ports>(engine: &Engine<P>) -> Gauges {
        let window = engine.settings.window;
        let at = engine.now().clamp(window.opens_at(), window.closes_at());
        Gauges {
            at,
            busy_s: engine.stations.busy_s_per_core(at),
            stored_byte_s: engine.counters.retained().integral_s(at, window),
        }
    }
}
