//! Planes: from the two planes that text chose to a loop that knows their types.

use ceiling_model::coordination::CoordinationVisitor;
use ceiling_model::learning::LearningPlane;
use ceiling_model::swarm::{Coordination, Learning};
use ceiling_scenario::Topology;

use super::request::RunRequest;

/// Who does something with both planes of a topology, whichever they are.
pub(super) trait PlanesVisitor {
    /// What comes of it.
    type Outcome;
    /// Does it, with the [plain](ceiling_model::swarm::Ports::IS_PLAIN) loop or the other.
    fn visit<C: Coordination + Clone, L: Learning + Clone, const IS_PLAIN: bool>(
        self,
        coordination: &C,
        learning: &L,
    ) -> Self::Outcome;
}

/// Hands the planes of `topology` to `visitor`, for the loop that can do everything. There is one for each coordination
/// plane; learning planes are told apart at each call.
pub(super) fn with_planes<V: PlanesVisitor>(topology: &Topology, visitor: V) -> V::Outcome {
    topology.coordination.accept(OfCoordination::<_, V, false> { learning: &topology.learning, visitor })
}

/// The same, for the plain loop if that is enough for the run.
pub(super) fn with_fastest_loop<V: PlanesVisitor>(request: &RunRequest<'_>, visitor: V) -> V::Outcome {
    match &request.topology.learning {
        LearningPlane::None(learning) if request.scenario.features().fit_plain_loop() => {
            request.topology.coordination.accept(OfCoordination::<_, V, true> { learning, visitor })
        }
        _ => with_planes(request.topology, visitor),
    }
}

struct OfCoordination<'a, L, V, const IS_PLAIN: bool> {
    learning: &'a L,
    visitor: V,
}

impl<L: Learning + Clone, V: PlanesVisitor, const IS_PLAIN: bool> CoordinationVisitor
    for OfCoordination<'_, L, V, IS_PLAIN>
{
    type Outcome = V::Outcome;

    fn visit<C: Coordination + Clone>(self, coordination: &C) -> V::Outcome {
        self.visitor.visit::<C, L, IS_PLAIN>(coordination, self.learning)
    }
}
