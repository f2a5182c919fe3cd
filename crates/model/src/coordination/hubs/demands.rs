//! The CPU demands of hubs, per job and as means for the closed-form model.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

use super::{Dispatch, FINAL, HEARTBEAT, Hubs, INSTRUCTION, Layout, RESULT, SUBMIT, TRANSFER};
use crate::coordination::Bottleneck;
use crate::coordination::bottleneck::JobDemand;
use crate::swarm::{Costs, Discipline, Fabric, Kind, Message, Party, Ports, Source, TaskId};

/// Not a message kind. It only addresses the random draws for `serial`.
const SERIAL: Kind = Kind(6);

impl<L: Layout> Hubs<L> {
    /// Computes the mean demands of hubs that serve `agent_counts` agents.
    pub(in crate::coordination) fn bottleneck_of(
        &self,
        costs: &Costs,
        source: Source,
        agent_counts: Vec<u32>,
    ) -> Bottleneck {
        let handle_s = |kind| self.handle(costs, kind).as_s();
        let largest = agent_counts.iter().copied().max().unwrap_or(0);
        let result_s = handle_s(RESULT) + self.result_s_mean(largest);
        let submit_s = if source == Source::Open { handle_s(SUBMIT) + self.submit.mean() } else { 0.0 };
        let heartbeat_s = handle_s(HEARTBEAT) + self.heartbeat.mean();
        let heartbeat_load = self.parameters.heartbeat_interval.map(|interval| heartbeat_s / interval.as_s());
        let serial_s = self.serial.as_ref().map_or(0.0, Sampler::mean);
        let demand_s = submit_s + result_s + serial_s + self.instruction.mean() + self.send(costs).as_s();
        let parallel = Bottleneck {
            cores: self.parameters.cores.get(),
            agent_counts,
            demand_s,
            demand_s_alone: demand_s,
            wait_factor: self.wait_factor(costs, source, largest),
            background_cores_per_agent: heartbeat_load.unwrap_or(0.0),
            is_on_path: true,
            further_bytes: Vec::new(),
            further_s: 0.0,
            result_bytes: self.length(RESULT),
            instruction_bytes: self.length(INSTRUCTION),
            is_instructed_ahead: self.is_combined(),
        };
        match &self.serial {
            Some(serial) if serial_s * f64::from(parallel.cores) > demand_s => Bottleneck {
                cores: 1,
                demand_s: serial_s,
                demand_s_alone: serial_s,
                wait_factor: JobDemand::wait_factor(&[JobDemand::default().and_drawn(serial)]),
                background_cores_per_agent: 0.0,
                further_s: demand_s - serial_s,
                ..parallel
            },
            _ => parallel,
        }
    }

    /// The total wait of a step's jobs at a hub, relative to one exponential job with the same total demand. Under
    /// processor sharing, the wait does not depend on the distribution of the demands.
    fn wait_factor(&self, costs: &Costs, source: Source, agent_count: u32) -> f64 {
        if self.parameters.discipline == Discipline::ProcessorSharing {
            return 1.0;
        }
        let result_job = JobDemand::of(self.handle(costs, RESULT));
        let result_job = result_job.and(self.result_s_mean(agent_count), self.result_cv(agent_count));
        let result_job = self.serial.iter().fold(result_job, JobDemand::and_drawn);
        let instruct = |job: JobDemand| {
            job.and(self.send(costs).as_s(), 0.0).and(self.instruction.mean(), self.instruction.cv())
        };
        let mut jobs = match self.is_combined() {
            true => vec![instruct(result_job)],
            false => vec![result_job, instruct(JobDemand::default())],
        };
        if source == Source::Open {
            jobs.push(JobDemand::of(self.handle(costs, SUBMIT)).and_drawn(&self.submit));
        }
        // A task that ends at its agent does not wait for the job of its result.
        let is_unawaited = self.has_no_work_for_results() && (source == Source::Open || !self.is_combined());
        JobDemand::wait_factor(&jobs) * if is_unawaited { JobDemand::ratio_without_first(&jobs) } else { 1.0 }
    }

    /// CPU time to handle a message of `kind`.
    pub(in crate::coordination) fn handle(&self, costs: &Costs, kind: Kind) -> SimDuration {
        self.handle_bytes(costs, self.length(kind))
    }

    /// CPU time to handle a message of size `bytes`.
    pub(in crate::coordination) fn handle_bytes(&self, costs: &Costs, bytes: u32) -> SimDuration {
        costs.handling(self.parameters.handle.unwrap_or(costs.handle), bytes)
    }

    /// CPU time to send an instruction.
    pub(super) fn send(&self, costs: &Costs) -> SimDuration {
        self.send_bytes(costs, self.length(INSTRUCTION))
    }

    /// CPU time to send a message of size `bytes`.
    pub(in crate::coordination) fn send_bytes(&self, costs: &Costs, bytes: u32) -> SimDuration {
        costs.sending(self.parameters.send.unwrap_or(costs.send), bytes)
    }

    /// The size of a message of `kind`, in bytes.
    #[inline]
    pub(in crate::coordination) fn length(&self, kind: Kind) -> u32 {
        Message::length(match kind {
            SUBMIT => self.parameters.submit_bytes,
            RESULT => self.parameters.result_bytes,
            HEARTBEAT => self.parameters.heartbeat_bytes,
            FINAL => self.parameters.final_bytes,
            TRANSFER => return self.transfer_bytes,
            _ => self.parameters.instruction_bytes,
        })
    }

    /// Whether instructions never take CPU time, ignoring archive lookups.
    pub(in crate::coordination) fn is_instruction_free(&self, costs: &Costs) -> bool {
        let scans_queue = !self.parameters.per_waiting.is_zero();
        self.instruction.is_zero() && self.send(costs).is_zero() && !scans_queue
    }

    /// Whether a result needs no processing, ignoring archives.
    pub(super) fn has_no_work_for_results(&self) -> bool {
        self.supervisor.is_none()
            && self.result.is_zero()
            && self.serial.is_none()
            && self.parameters.per_agent.is_zero()
    }

    /// For each message kind, whether the hub never needs CPU time to handle it. `adds_nothing` is
    /// [`Fabric::adds_nothing_at_hub`].
    pub(super) fn free_kinds(&self, costs: &Costs, adds_nothing: bool) -> [bool; 6] {
        let handles = |kind| self.handle(costs, kind).is_zero();
        let instructs = self.is_instruction_free(costs) && adds_nothing;
        let sends = |kind| self.send_bytes(costs, self.length(kind)).is_zero();
        let transfers = !self.has_steps || self.queues.len() == 1 || sends(TRANSFER);
        let is_sending_free = (!self.is_combined() || instructs) && transfers;
        let takes_results = self.has_no_work_for_results()
            && adds_nothing
            && is_sending_free
            && (!self.has_steps || sends(FINAL));
        [
            handles(SUBMIT) && self.submit.is_zero() && is_sending_free,
            handles(RESULT) && takes_results,
            false,
            handles(HEARTBEAT) && self.heartbeat.is_zero(),
            false,
            handles(TRANSFER) && self.transfer.is_zero() && is_sending_free,
        ]
    }

    pub(in crate::coordination) fn is_combined(&self) -> bool {
        self.parameters.dispatch == Dispatch::WithResult
    }

    /// CPU time to prepare and send the instruction for `task`.
    #[inline]
    pub(in crate::coordination) fn instruction_demand<P: Ports>(
        &self,
        task: TaskId,
        fabric: &Fabric<P>,
    ) -> SimDuration {
        let bytes = self.length(INSTRUCTION).saturating_add(fabric.context_before(task));
        let own = fabric.sample(&self.instruction, task, INSTRUCTION);
        let choice = self.choice_demand(task, fabric);
        own + choice + self.send_bytes(fabric.costs(), bytes) + fabric.look_up_demand(task)
    }

    /// CPU time for the scheduler to choose `task` from the queued tasks.
    #[inline]
    fn choice_demand<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> SimDuration {
        let per_waiting = self.parameters.per_waiting;
        if per_waiting.is_zero() {
            return per_waiting;
        }
        let hub = fabric.task(task).agent().map_or(0, |agent| self.hub_of_member(agent));
        let waiting_count = self.queues[hub].waiting.len() + self.dispatcher.waiting_count(hub);
        per_waiting.scaled(waiting_count as f64 + 1.0)
    }

    /// Whether a closed form exists, which requires demands that depend on neither queue length nor history.
    pub(in crate::coordination) fn has_closed_form(&self) -> bool {
        self.parameters.per_waiting.is_zero() && !self.has_history()
    }

    /// Whether a supervisor rereads earlier results.
    pub(in crate::coordination) fn has_history(&self) -> bool {
        self.supervisor.as_ref().is_some_and(|supervisor| !supervisor.has_no_history())
    }

    /// CPU time to take a post. One from another hub is a transfer.
    pub(super) fn post_demand<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        let handle = self.handle_bytes(fabric.costs(), post.bytes);
        match post.from {
            Party::Station(from) if self.hub_at(from).is_some() => {
                handle + fabric.sample_hop(&self.transfer, post.task, TRANSFER, self.hub_of(post))
            }
            _ => handle,
        }
    }

    /// CPU time to process the result of `task`, in addition to `handle`.
    #[inline]
    pub(super) fn result_demand<P: Ports>(
        &mut self,
        hub: usize,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> SimDuration {
        let parallel = self.process_result(hub, task, fabric) + fabric.filing_demand(task);
        let Some(serial) = &self.serial else { return parallel };
        let serial = fabric.sample(serial, task, SERIAL);
        fabric.end_serially(serial);
        parallel + serial
    }
}
