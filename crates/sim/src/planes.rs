//! Selects the event loop for the planes of a run.

use ceiling_model::coordination::CoordinationPlane;
use ceiling_model::learning::{self, LearningPlane};
use ceiling_model::swarm::{
    Coordination, Learning, Ports, Recorder, Run, RunSettings, StationShape, WorkloadError,
};
use ceiling_scenario::Topology;

use super::any_run::AnyRun;
use super::recorder::StandardRecorder;
use super::request::RunRequest;

/// The two planes of a run, without their types. Code that uses them through this trait is compiled once.
pub(super) trait Planes {
    /// The stations of the coordination plane.
    fn coordinators(&self, agent_count: u32) -> Vec<StationShape>;

    /// The names of the messages of the coordination plane, and of the learning plane.
    fn kinds(&self) -> (&'static [&'static str], &'static [&'static str]);

    /// The number of pairs of agents between which outcomes can pass.
    fn synthesis_paths(&self, agent_count: u32) -> u64;

    /// Whether the planes are the topology's own, and not a user's.
    fn is_built_in(&self) -> bool;

    /// Builds a run in its initial state.
    fn begin<'a>(
        &'a self,
        request: &RunRequest<'a>,
        recorder: StandardRecorder,
        settings: RunSettings,
    ) -> Result<Box<dyn AnyRun + 'a>, WorkloadError>;
}

/// Two planes with their types. `IS_PLAIN` selects the [plain](ceiling_model::swarm::Ports::IS_PLAIN) event loop instead
/// of the full-featured one.
pub(super) struct TypedPlanes<'p, C, L, const IS_PLAIN: bool> {
    pub(super) coordination: &'p C,
    pub(super) learning: &'p L,
    pub(super) is_built_in: bool,
}

impl<C: Coordination + Clone, L: Learning + Clone, const IS_PLAIN: bool> Planes
    for TypedPlanes<'_, C, L, IS_PLAIN>
{
    fn coordinators(&self, agent_count: u32) -> Vec<StationShape> {
        self.coordination.coordinators(agent_count)
    }

    fn kinds(&self) -> (&'static [&'static str], &'static [&'static str]) {
        (self.coordination.message_kinds(), self.learning.kinds())
    }

    fn synthesis_paths(&self, agent_count: u32) -> u64 {
        self.learning.synthesis_paths(agent_count)
    }

    fn is_built_in(&self) -> bool {
        self.is_built_in
    }

    fn begin<'a>(
        &'a self,
        request: &RunRequest<'a>,
        recorder: StandardRecorder,
        settings: RunSettings,
    ) -> Result<Box<dyn AnyRun + 'a>, WorkloadError> {
        let run = request.begin::<_, _, _, IS_PLAIN>(
            self.coordination,
            self.learning,
            self.is_built_in,
            recorder,
            settings,
        )?;
        Ok(Box::new(run))
    }
}

/// Calls `simulate` with the planes of `topology`, using the full-featured event loop.
pub(super) fn with_planes<T>(topology: &Topology, simulate: impl FnOnce(&dyn Planes) -> T) -> T {
    let Topology { coordination, learning, .. } = topology;
    simulate(&TypedPlanes::<_, _, false> { coordination, learning, is_built_in: true })
}

/// Calls `simulate` with the planes of the request's topology, using the faster plain loop if it supports all features
/// of the run.
pub(super) fn with_fastest_loop<T>(request: &RunRequest<'_>, simulate: impl FnOnce(&dyn Planes) -> T) -> T {
    let topology = request.topology;
    if topology.learning.description().is_baseline
        && !topology.has_workers_as_needed
        && request.scenario.features().fit_plain_loop()
    {
        let coordination = &topology.coordination;
        simulate(&TypedPlanes::<_, _, true> { coordination, learning: &learning::None, is_built_in: true })
    } else {
        with_planes(topology, simulate)
    }
}

/// Builds a run of the full event loop with another recorder. The caller compiles the loop again, so tests call this from
/// a crate that is not optimized.
///
/// # Errors
/// If the workload cannot be read.
pub fn begin_with_recorder<R: Recorder>(
    request: &RunRequest<'_>,
    recorder: R,
) -> Result<Run<CoordinationPlane, LearningPlane, impl Ports<Recorder = R>>, WorkloadError> {
    let Topology { coordination, learning, .. } = request.topology;
    request.begin::<_, _, _, false>(coordination, learning, true, recorder, request.settings())
}
