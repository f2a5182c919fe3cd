//! Dispatches from the planes that a scenario selects to an event loop compiled for their types.

use ceiling_model::coordination::CoordinationVisitor;
use ceiling_model::learning;
use ceiling_model::swarm::{Coordination, Learning};
use ceiling_scenario::Topology;

use super::request::RunRequest;

/// An operation that is generic over the coordination plane and the learning plane of a topology.
pub(super) trait PlanesVisitor {
    /// The result of the operation.
    type Outcome;
    /// Runs the operation. `IS_PLAIN` selects the [plain](ceiling_model::swarm::Ports::IS_PLAIN) event loop instead of
    /// the full-featured one.
    fn visit<C: Coordination + Clone, L: Learning + Clone, const IS_PLAIN: bool>(
        self,
        coordination: &C,
        learning: &L,
    ) -> Self::Outcome;
}

/// Calls `visitor` with the planes of `topology`, using the full-featured event loop. The loop is compiled once per
/// coordination plane, and dispatches on the learning plane at run time.
pub(super) fn with_planes<V: PlanesVisitor>(topology: &Topology, visitor: V) -> V::Outcome {
    topology.coordination.accept(PlanesDispatch::<_, V, false> { learning: &topology.learning, visitor })
}

/// Calls `visitor` with the planes of the request's topology, using the faster plain loop if it supports all features
/// of the run.
pub(super) fn with_fastest_loop<V: PlanesVisitor>(request: &RunRequest<'_>, visitor: V) -> V::Outcome {
    let topology = request.topology;
    if topology.learning.description().is_baseline && request.scenario.features().fit_plain_loop() {
        topology.coordination.accept(PlanesDispatch::<_, V, true> { learning: &learning::None, visitor })
    } else {
        with_planes(topology, visitor)
    }
}

struct PlanesDispatch<'a, L, V, const IS_PLAIN: bool> {
    learning: &'a L,
    visitor: V,
}

impl<L: Learning + Clone, V: PlanesVisitor, const IS_PLAIN: bool> CoordinationVisitor
    for PlanesDispatch<'_, L, V, IS_PLAIN>
{
    type Outcome = V::Outcome;

    fn visit<C: Coordination + Clone>(self, coordination: &C) -> V::Outcome {
        self.visitor.visit::<C, L, IS_PLAIN>(coordination, self.learning)
    }
}
