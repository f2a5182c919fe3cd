//! A small scenario and execution settings for the search tests.

use ceiling_core::kernel::TieOrder;
use ceiling_experiment::run::{Execution, Unobserved};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Loaded, NoFiles, Scenario};

/// A closed system with two topologies: a nearby one-core hub, and a distant two-core hub.
pub(super) const HUBS: &str = r#"
agents = [10]
duration = "360 s"
warm_up = "60 s"
agent = { send = "0 s", handle = "0 s" }
workload.task.solve = { exponential = { mean = "6.078 s" } }

[[topology]]
name = "near"
coordination.hub = { cores = 1, result = { exponential = { mean = "195 ms" } } }
transport.latency = "0 s"

[[topology]]
name = "far"
coordination.hub = { cores = 2, result = { exponential = { mean = "195 ms" } } }
transport.latency = "200 ms"
"#;

/// Single-threaded execution without a clock or a cache.
pub(super) const SINGLE_THREADED: Execution<'static> = Execution {
    job_count: 1,
    is_reversed: false,
    tie_order: TieOrder::Schedule,
    logs_decisions: false,
    clock: || 0,
    observer: &Unobserved,
    keeping: None,
};

/// Loads `HUBS` with overrides in the syntax of `--set`.
pub(super) fn hubs(overrides: &[&str]) -> Scenario {
    let sources = Sources::from_text("in a test", HUBS).with_overrides(overrides.iter().copied());
    let loaded = Loaded::from_sources(sources, "a test", &mut NoFiles);
    loaded.unwrap_or_else(|errors| panic!("{errors}")).scenario
}
