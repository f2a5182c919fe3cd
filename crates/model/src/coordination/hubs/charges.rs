//! Charges: the CPU demands of hubs, and their closed form.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

use super::{Dispatch, FINAL, HEARTBEAT, Hubs, INSTRUCTION, Layout, RESULT, SUBMIT, TRANSFER};
use crate::coordination::Bottleneck;
use crate::coordination::bottleneck::JobDemand;
use crate::swarm::{Costs, Discipline, Fabric, Kind, Message, Ports, Source, TaskId};

/// No message: the draws of what a hub does serially.
const SERIAL: Kind = Kind(6);

impl<L: Layout> Hubs<L> {
    /// The closed form of hubs with these numbers of agents.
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
        let beat_s = handle_s(HEARTBEAT) + self.heartbeat.mean();
        let heartbeat_counts = self.parameters.heartbeat_interval.map(|interval| beat_s / interval.as_s());
        let serial_s = self.serial.as_ref().map_or(0.0, Sampler::mean);
        let demand_s = submit_s + result_s + serial_s + self.instruction.mean() + self.send(costs).as_s();
        let of_cores = Bottleneck {
            cores: self.parameters.cores.get(),
            agent_counts,
            demand_s,
            demand_s_alone: demand_s,
            wait_factor: self.wait_factor(costs, source, largest),
            background_cores_per_agent: heartbeat_counts.unwrap_or(0.0),
            is_on_path: true,
            further_bytes: Vec::new(),
            further_s: 0.0,
            result_bytes: self.length(RESULT),
            instruction_bytes: self.length(INSTRUCTION),
            is_instructed_ahead: self.is_combined(),
        };
        match &self.serial {
            Some(serial) if serial_s * f64::from(of_cores.cores) > demand_s => Bottleneck {
                cores: 1,
                demand_s: serial_s,
                demand_s_alone: serial_s,
                wait_factor: JobDemand::wait_factor(&[JobDemand::default().and_drawn(serial)]),
                background_cores_per_agent: 0.0,
                further_s: demand_s - serial_s,
                ..of_cores
            },
            _ => of_cores,
        }
    }

    /// Wait of a step's jobs at a hub ÷ wait of one exponential job with the same total demand. With processor sharing
    /// the distribution of demands makes no difference.
    fn wait_factor(&self, costs: &Costs, source: Source, agent_count: u32) -> f64 {
        if self.parameters.discipline == Discipline::ProcessorSharing {
            return 1.0;
        }
        let of_result = JobDemand::of(self.handle(costs, RESULT));
        let of_result = of_result.and(self.result_s_mean(agent_count), self.result_cv(agent_count));
        let of_result = self.serial.iter().fold(of_result, JobDemand::and_drawn);
        let instruct = |job: JobDemand| {
            job.and(self.send(costs).as_s(), 0.0).and(self.instruction.mean(), self.instruction.cv())
        };
        let mut jobs = match self.is_combined() {
            true => vec![instruct(of_result)],
            false => vec![of_result, instruct(JobDemand::default())],
        };
        if source == Source::Open {
            jobs.push(JobDemand::of(self.handle(costs, SUBMIT)).and_drawn(&self.submit));
        }
        JobDemand::wait_factor(&jobs)
    }

    /// CPU to handle a message of `kind`.
    pub(in crate::coordination) fn handle(&self, costs: &Costs, kind: Kind) -> SimDuration {
        self.handle_bytes(costs, self.length(kind))
    }

    /// CPU to handle a message of `bytes`.
    pub(in crate::coordination) fn handle_bytes(&self, costs: &Costs, bytes: u32) -> SimDuration {
        costs.handling(self.parameters.handle.unwrap_or(costs.handle), bytes)
    }

    /// CPU to send an instruction.
    pub(super) fn send(&self, costs: &Costs) -> SimDuration {
        self.send_bytes(costs, self.length(INSTRUCTION))
    }

    /// CPU to send a message of `bytes`.
    pub(in crate::coordination) fn send_bytes(&self, costs: &Costs, bytes: u32) -> SimDuration {
        costs.sending(self.parameters.send.unwrap_or(costs.send), bytes)
    }

    /// Bytes of a message of `kind`.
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

    /// Whether instructions cost a hub without an archive nothing, ever.
    pub(in crate::coordination) fn instructs_free(&self, costs: &Costs) -> bool {
        let looks = !self.parameters.per_waiting.is_zero();
        self.instruction.is_zero() && self.send(costs).is_zero() && !looks
    }

    /// Which kinds of message cost a hub nothing, ever.
    pub(super) fn free_kinds(&self, costs: &Costs, is_archive_free: bool) -> [bool; 6] {
        let handles = |kind| self.handle(costs, kind).is_zero();
        let instructs = self.instructs_free(costs) && is_archive_free;
        let sends = |kind| self.send_bytes(costs, self.length(kind)).is_zero();
        let transfers = !self.has_steps || self.queues.len() == 1 || sends(TRANSFER);
        let is_sending_free = (!self.is_combined() || instructs) && transfers;
        let takes_results = self.supervisor.is_none()
            && self.result.is_zero()
            && self.serial.is_none()
            && self.parameters.per_agent.is_zero()
            && is_archive_free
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

    /// CPU to instruct an agent about `task`.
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

    /// CPU to choose `task` among all that wait.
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

    /// Whether its demands depend neither on what waits nor on what came before: else there is no closed form.
    pub(in crate::coordination) fn has_closed_form(&self) -> bool {
        self.parameters.per_waiting.is_zero() && !self.has_history()
    }

    /// Whether a supervisor rereads earlier results.
    pub(in crate::coordination) fn has_history(&self) -> bool {
        self.supervisor.as_ref().is_some_and(|supervisor| !supervisor.has_no_history())
    }

    /// CPU to process the result of `task`, beyond handling the message.
    #[inline]
    pub(super) fn result_demand<P: Ports>(
        &mut self,
        hub: usize,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> SimDuration {
        let parallel = self.decide_result(hub, task, fabric) + fabric.filing_demand(task);
        let Some(serial) = &self.serial else { return parallel };
        let serial = fabric.sample(serial, task, SERIAL);
        fabric.end_serially(serial);
        parallel + serial
    }
}
