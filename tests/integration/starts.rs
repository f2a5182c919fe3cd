//! The quick form of a test whose scenario is too large to run.

use ceiling_scenario::Scenario;
use ceiling_sim::run;

use crate::sweep::{first_request, record_run};

/// Runs the first 50,000 events of each topology at the first agent count, and adds them to the fingerprint of the test.
pub(crate) fn record_starts(mut scenario: Scenario) {
    scenario.budget.events = 50_000;
    for topology in &scenario.topologies {
        let request = first_request(&scenario, topology);
        record_run(&run(&request).unwrap_or_else(|error| panic!("{}: {error}", topology.name)));
    }
}
