//! Closing: the books of a run, and what is left of its fabric.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{RunCounts, TimeWeightedLevel};

use super::Fabric;
use crate::swarm::books::balance;
use crate::swarm::state::branch::Branch;
use crate::swarm::state::busiest::BusyStation;
use crate::swarm::state::crew::CrewsOfAgents;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::state::plant_account::PlantAccount;
use crate::swarm::state::provider::Provider;
use crate::swarm::state::traffic::Traffic;
use crate::swarm::state::workflow::Workflows;
use crate::swarm::task::Tasks;
use crate::swarm::{BooksError, Part, Ports, Recorder, Task, TaskId};

/// What is left of a fabric when its run has ended.
pub struct Remains<R> {
    pub recorder: R,
    pub counts: RunCounts,
    pub plant: PlantAccount,
    pub state_bytes: TimeWeightedLevel,
    /// Distinct pairs of stations that exchanged a message, and the standard error of that number in
    /// proportion to it.
    pub links: (u64, f64),
    pub sent_by_kind: [u64; crate::swarm::Kind::COUNT],
    pub bytes_by_kind: [u64; crate::swarm::Kind::COUNT],
    pub cpu_ns_by_kind: [u64; crate::swarm::Kind::COUNT],
    /// Workflows under way as the window opened and closed.
    pub backlogs: [u64; 2],
    /// Growth of the polls on their way over the window, and how many were sent in it.
    pub poll_growth: (f64, f64),
    /// The busiest station of each name, minds and gates left out.
    pub busiest: Vec<BusyStation>,
    /// The share of its highest throughput that a model server had.
    pub model_server_ratio: Option<f64>,
    /// By kind of record: the time of the updates that were written.
    pub updating_ns: Vec<u128>,
    /// The time for which the busiest lock of a hub is taken, if hubs have serial work.
    pub serial_ns: Option<u64>,
}

impl<P: Ports> Fabric<P> {
    /// Closes the books at the end of the run.
    ///
    /// # Errors
    /// If they do not balance.
    pub fn close(mut self) -> Result<Remains<P::Recorder>, BooksError> {
        let now = self.now();
        if let Some(fault) = self.fault.take() {
            return Err(fault);
        }
        let jobs = self.plant.jobs.iter();
        self.counts.in_flight = jobs.filter(|(_, job)| job.stage == Stage::OnWire).count() as u64;
        self.counts.in_progress = in_progress(&self.tasks, &self.workflows).count() as u64;
        self.counts.censored = self.measured_in_progress;
        let Traffic { sent, delivered, dropped, .. } = self.traffic;
        self.counts = RunCounts { sent, delivered, dropped, ..self.counts };
        balance(&self.counts)?;
        let followed_until = now.min(self.settings.drain_until);
        let poll_growth = self.polls.growth();
        self.charge_present(followed_until);
        let recorder = &mut self.recorder;
        in_progress(&self.tasks, &self.workflows).for_each(|task| recorder.on_censored(followed_until, task));
        let level = self.state_bytes.level();
        self.state_bytes.set(now, level, self.settings.window);
        let plant = self.plant.close(now, CrewsOfAgents { teams: &self.teams, speeds: &self.speeds })?;
        Ok(Remains {
            model_server_ratio: self.close_batch(),
            updating_ns: self.records.map_or_else(Vec::new, |records| records.updating_ns),
            serial_ns: self.serial.and_then(|serial| serial.busy_ns_max()),
            busiest: self.plant.busiest(&plant, self.provider.as_ref().is_some_and(Provider::limits_calls)),
            plant,
            recorder: self.recorder,
            backlogs: self.backlogs,
            poll_growth,
            counts: self.counts,
            state_bytes: self.state_bytes,
            links: (self.traffic.links().count(), self.traffic.links().error_ratio()),
            sent_by_kind: self.traffic.sent_by_kind,
            bytes_by_kind: self.traffic.bytes_by_kind,
            cpu_ns_by_kind: self.traffic.cpu_ns_by_kind,
        })
    }

    /// Charges every task's time up to the end to what it is waiting for then.
    fn charge_present(&mut self, until: SimTime) {
        // A mind that is held is charged by its call, or by the unit that it waits for.
        let is_held = self.calls_provider() || self.has_holdings();
        let part = |job: &Job, is_at_gate: bool| match (job.stage, job.visit.is_in_service()) {
            (Stage::Deciding, _) if is_at_gate => Some(Part::Human),
            (Stage::Deciding, true) if is_held => None,
            (Stage::Deciding | Stage::Calling, true) => Some(Part::Decide),
            (Stage::Deciding, false) => Some(Part::WaitForAgent),
            (Stage::Calling, false) | (Stage::Refused, _) => Some(Part::Provider),
            (Stage::Holding, true) => Some(Part::Decide),
            (Stage::OnWire, _) => Some(Part::Wire),
            (Stage::Resting, _) => Some(Part::Retry),
            (_, true) => Some(Part::StationService),
            (_, false) => Some(Part::StationWait),
        };
        for place in 0..self.plant.jobs.place_count() {
            if let Some((id, job)) = self.plant.jobs.at(place)
                && let Some(part) = part(&job, self.is_at_gate(job.message.to))
            {
                if job.visit.is_in_service() {
                    self.charge_lock(id, until);
                }
                self.charge(job.message.task, until, part);
            }
        }
        // Which question will be answered last is not known: the first that is open stands for all.
        let open: Vec<(TaskId, Branch)> =
            self.branches.iter().map(|branch| (branch.parent(), *branch)).collect();
        for (task, branch) in open {
            if self.tasks.get(task).accounted_until() < until {
                self.adopt(task, branch.parts());
            }
        }
        self.charge_unseen(until);
        // What is with nobody waits in a list.
        for task in self.tasks.iter_mut() {
            task.charge(until, Part::WaitForAgent);
        }
    }
}

/// The workflows that are released and not completed: of each one task.
fn in_progress<'a>(tasks: &'a Tasks, workflows: &'a Workflows) -> impl Iterator<Item = &'a Task> {
    let mut is_seen = vec![false; workflows.place_count()];
    tasks.iter().filter(move |task| {
        let Some(place) = task.workflow.place() else { return task.is_released };
        task.is_released
            && !workflows.is_completed(task.workflow)
            && !std::mem::replace(&mut is_seen[place], true)
    })
}
