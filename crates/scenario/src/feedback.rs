//! Lists the feedback loops of a topology: what repeats or slows work under a backlog, and which settings may cure that.
//!
//! A stalled run decides whether a load recovers, with or without a listed loop. The list gives the stall its length, and
//! offers causes and cures, which runs then try.

mod calls;
mod silence;

use ceiling_core::kernel::SimDuration;
use ceiling_model::workload::ArrivalPlan;
use ceiling_model::{LoopKind, StrategyLoop};
use ceiling_numbers::rounded;

use crate::Loaded;

/// A duration that no run reaches, in TOML syntax.
const NEVER: &str = "\"50000 h\"";

/// Admission control may allow these multiples of the usual tasks in progress.
const ADMISSION_FACTORS: [f64; 2] = [2.5, 1.4];

/// Overrides in the syntax of `--set` that belong together. They may be invalid for the scenario.
pub type Settings = Vec<String>;

/// One way in which a backlog causes more work.
#[derive(Clone, Debug)]
pub struct FeedbackLoop {
    /// What repeats or slows the work.
    pub kind: LoopKind,
    /// How long work has to wait until the loop has its full effect.
    pub timer: SimDuration,
    /// The settings that switch it off.
    pub removal: Settings,
    /// The changes that a team could make, the least harmful first.
    pub cures: Vec<Settings>,
}

/// The undisturbed state of a system, to which a cure is sized.
#[derive(Clone, Copy, Debug)]
pub struct Usual {
    /// The tasks per second.
    pub throughput_hz: f64,
    /// Their mean latency.
    pub latency_s: f64,
}

impl FeedbackLoop {
    fn new(kind: LoopKind, removal: String) -> FeedbackLoop {
        FeedbackLoop { kind, timer: SimDuration::ZERO, removal: vec![removal], cures: Vec::new() }
    }

    /// A loop that starts when the `timer` with this `key` expires. A longer timer may cure it.
    fn of_timer(kind: LoopKind, key: &str, timer: SimDuration) -> FeedbackLoop {
        let cures = longer(key, timer, &[4.0, 12.0]);
        FeedbackLoop { timer, cures, ..FeedbackLoop::new(kind, format!("{key}={NEVER}")) }
    }

    /// Adds the same loop of another model, record or pool.
    fn join(&mut self, other: FeedbackLoop) {
        self.timer = self.timer.max(other.timer);
        let new_cures = other.cures.get(self.cures.len()..).unwrap_or_default().to_vec();
        let pairs = self.cures.iter_mut().zip(other.cures).chain([(&mut self.removal, other.removal)]);
        for (own, mut more) in pairs {
            more.retain(|setting| !own.contains(setting));
            own.extend(more);
        }
        self.cures.extend(new_cures);
    }
}

impl Usual {
    /// The limits on the tasks in progress, which keep a backlog away from any loop.
    pub fn admission_cures(self) -> Vec<Settings> {
        let limit = |factor: f64| rounded((factor * self.throughput_hz * self.latency_s).ceil(), 2);
        ADMISSION_FACTORS.map(|factor| vec![format!("admission.max_in_progress={}", limit(factor))]).into()
    }
}

impl Loaded {
    /// The feedback loops of a topology, one of each kind.
    pub fn feedback_loops(&self, topology: usize) -> Vec<FeedbackLoop> {
        let mut joined: Vec<FeedbackLoop> = Vec::new();
        let of_topology =
            [self.loops_of_strategy(topology), silence::loops(self, topology), self.loops_of_work(topology)];
        for one in calls::loops(self).into_iter().chain(of_topology.concat()) {
            match joined.iter_mut().find(|known| known.kind == one.kind) {
                Some(known) => known.join(one),
                None => joined.push(one),
            }
        }
        joined
    }

    fn loops_of_strategy(&self, topology: usize) -> Vec<FeedbackLoop> {
        let mut strategy = self.file.topology[topology].coordination.clone();
        let table = format!("topology[{topology}].coordination");
        let own = strategy.effects().feedback.and_then(|StrategyLoop { kind, key, time }| {
            let key = format!("{table}.{}.{key}", strategy.name());
            Some(match kind {
                LoopKind::Leases => FeedbackLoop::of_timer(kind, &key, time),
                LoopKind::Polling if self.scenario.workload.graph.is_a_task_alone() => return None,
                LoopKind::Polling => {
                    let bound = vec![format!("{table}.{}.max_outstanding=1", strategy.name())];
                    let cures = [vec![bound], longer(&key, time, &[3.0, 10.0])].concat();
                    // Without polls no step would start, so they become free instead.
                    let removal = ["send", "handle"].map(|cost| format!("agent.{cost}=\"0 s\"")).into();
                    FeedbackLoop { kind, timer: SimDuration::ZERO, removal, cures }
                }
                _ => FeedbackLoop::new(kind, format!("{key}=\"0 s\"")),
            })
        });
        let scan = strategy.hub().filter(|(_, hub)| !hub.per_waiting.is_zero()).map(|(path, _)| {
            FeedbackLoop::new(LoopKind::HubScan, format!("{table}.{path}.per_waiting=\"0 s\""))
        });
        own.into_iter().chain(scan).collect()
    }

    fn loops_of_work(&self, topology: usize) -> Vec<FeedbackLoop> {
        let (scenario, mut loops) = (&self.scenario, Vec::new());
        for (index, record) in scenario.workload.records.iter().enumerate() {
            let name = toml::Value::from(record.name.as_str());
            let removal = format!("record[{index}]={{ name = {name}, count = {} }}", record.count);
            loops.extend(record.notices_conflicts.then(|| FeedbackLoop::new(LoopKind::Conflicts, removal)));
        }
        for (index, resource) in self.file.resource.iter().enumerate() {
            let key = format!("resource[{index}].max_wait");
            loops.extend(
                resource.max_wait.map(|wait| FeedbackLoop::of_timer(LoopKind::AbandonedTasks, &key, wait)),
            );
        }
        for (path, action) in self.file.actions() {
            let of_timeout =
                |time| FeedbackLoop::of_timer(LoopKind::AbandonedTasks, &format!("{path}.timeout"), time);
            let of_quorum =
                |count| FeedbackLoop::new(LoopKind::Hedges, format!("{path}.max_parallel={count}"));
            loops.extend(action.timeout.map(of_timeout).into_iter().chain(action.quorum.map(of_quorum)));
        }
        // Closed-loop clients start every run together and without outcomes, so the ceiling already covers that state.
        let is_open = !matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
        let own = &scenario.topologies[topology];
        let stores_nothing =
            own.learning.description().is_baseline && self.file.topology[topology].memory == Some(0);
        let knowledge = scenario.knowledge_of(own).filter(|_| is_open && !stores_nothing);
        if let Some(lifetime_ns) = knowledge.and_then(|knowledge| knowledge.policy.time_to_live_ns) {
            let lifetime = SimDuration::from_ns(lifetime_ns);
            loops.push(FeedbackLoop::of_timer(LoopKind::OutcomeExpiry, "knowledge.time_to_live", lifetime));
        }
        loops
    }
}

/// The settings that multiply the `time` of `key` by each of `factors`.
fn longer(key: &str, time: SimDuration, factors: &[f64]) -> Vec<Settings> {
    factors.iter().map(|factor| vec![format!("{key}=\"{}\"", time.scaled(*factor))]).collect()
}
