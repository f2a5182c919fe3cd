//! The times of one stream of open arrivals.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Address, Block, Purpose, key_of_name, uniform};

use super::GeneratorConfig;
use crate::swarm::WorkloadError;
use crate::workload::task_distributions::draw;
use crate::workload::trace::{Spread, TraceRow};
use crate::workload::{ArrivalPlan, Bursts, Phases, TracePlan, WorkloadPlan};

/// A stream in a run.
pub(super) struct StreamState<'a> {
    arrivals: &'a ArrivalPlan,
    phases: &'a Phases,
    /// The kind of all its arrivals, unless that is drawn.
    pub(super) kind: Option<u8>,
    /// The address of its first arrival.
    address: Address,
    agent_count: u32,
    ramp: SimDuration,
    /// The mean number of requests that an arrival starts.
    session_turns_mean: f64,
    /// The jobs of the backlog, which come first.
    waiting_count: u64,
    /// The number of arrivals so far, including those that were skipped.
    pub(super) count: u64,
    /// The time of the last arrival.
    arrived_at: SimTime,
    /// The delay of the last arrival in a burst, as a fraction of the longest.
    jitter_ratio: f64,
    trace: Option<Spread>,
    /// The time that is added to recorded arrivals in the current repetition of the trace.
    repetition_offset: SimDuration,
}

/// An arrival, before its work is drawn.
pub(super) struct Due {
    pub(super) at: SimTime,
    /// Its index in its stream.
    pub(super) index: u64,
    pub(super) block: Block,
}

/// The row of a log that an arrival replays, with the kind that it names.
pub(super) type Row = (TraceRow, Option<u8>);

impl<'a> StreamState<'a> {
    /// The streams of `plan`. There is at least one.
    pub(super) fn all(plan: &'a WorkloadPlan, config: GeneratorConfig) -> Result<Vec<Self>, WorkloadError> {
        let open = |(kind, arrivals, phases): (Option<u8>, &'a ArrivalPlan, &'a Phases)| {
            let entity = kind.and_then(|kind| plan.kinds.get(kind)).map_or(0, |kind| key_of_name(&kind.name));
            let address = Address { seed: config.seed, purpose: Purpose::Arrival, entity, index: 0 };
            let trace = if let ArrivalPlan::Trace(trace) = arrivals {
                Some(open_trace(trace, address)?)
            } else {
                None
            };
            let backlog = plan.backlog.filter(|_| kind.is_none());
            Ok(StreamState {
                arrivals,
                phases,
                kind,
                address,
                agent_count: config.agent_count,
                ramp: config.ramp,
                session_turns_mean: plan.session_turns_mean(),
                waiting_count: backlog
                    .map_or(0, |backlog| backlog.job_count.saturating_sub(plan.one_time_count()))
                    .into(),
                count: 0,
                arrived_at: SimTime::ZERO,
                jitter_ratio: 0.0,
                trace,
                repetition_offset: SimDuration::ZERO,
            })
        };
        plan.each_stream().map(open).collect()
    }

    /// The address of the arrival with this index.
    #[inline]
    pub(super) fn address(&self, index: u64) -> Address {
        Address { index, ..self.address }
    }

    /// The next arrival that no log states.
    #[inline(always)]
    pub(super) fn next_drawn(&mut self) -> Option<Due> {
        let index = self.count;
        let block = self.address(index).block();
        match self.arrivals {
            _ if index < self.waiting_count => (),
            ArrivalPlan::Open { gap, rate } => {
                let rate_hz = Some(rate.hz(self.agent_count)).filter(|hz| *hz > 0.0)?;
                let gap_s = gap.draw(block.draw(draw::GAP)) / rate_hz * self.session_turns_mean;
                self.arrived_at = self.phases.next(self.arrived_at, self.ramped_s(gap_s));
            }
            ArrivalPlan::Bursts(bursts) => {
                self.arrived_at = self.next_in_burst(bursts, block.draw(draw::GAP))?;
            }
            ArrivalPlan::Closed { .. } | ArrivalPlan::Trace(_) | ArrivalPlan::Streams { .. } => return None,
        }
        self.count += 1;
        Some(Due { at: self.arrived_at, index, block })
    }

    /// The log that the stream replays.
    #[inline]
    pub(super) fn log(&self) -> Option<&'a TracePlan> {
        if let ArrivalPlan::Trace(log) = self.arrivals { Some(log) } else { None }
    }

    /// The next arrival of any kind of stream.
    pub(super) fn next(&mut self) -> Result<Option<(Due, Option<Row>)>, WorkloadError> {
        let Some(plan) = self.log() else { return Ok(self.next_drawn().map(|due| (due, None))) };
        let mut row = self.trace.as_mut().and_then(Iterator::next);
        if row.is_none() && plan.is_repeated {
            row = self.trace.insert(open_trace(plan, self.address(self.count))?).next();
            self.repetition_offset += plan.period;
        }
        let row = row.transpose().map_err(|error| WorkloadError(error.to_string()))?;
        let Some(row) = row.filter(|_| self.waiting_count == 0 || self.count < self.waiting_count) else {
            return Ok(None);
        };
        let recorded = self.repetition_offset + (row.arrival - SimTime::ZERO);
        let at = SimTime::ZERO + recorded.scaled(1.0 / plan.speedup(self.agent_count));
        let due = Due { at, index: self.count, block: self.address(self.count).block() };
        self.count += 1;
        Ok(Some((due, Some((row, self.trace.as_ref().and_then(Spread::kind))))))
    }

    /// The delay of an arrival in a burst is the least of the remaining delays.
    fn next_in_burst(&mut self, bursts: &Bursts, draw: u64) -> Option<SimTime> {
        let (index, count) = (self.count - self.waiting_count, u64::from(bursts.count));
        let (number, position) = (index / count, index % count);
        let since_first = if number == 0 { SimDuration::ZERO } else { bursts.every?.checked_mul(number)? };
        let begins_at = SimTime::ZERO + bursts.at + since_first;
        if bursts.jitter.is_zero() {
            return Some(begins_at);
        }
        let rest = if position == 0 { 1.0 } else { 1.0 - self.jitter_ratio };
        self.jitter_ratio = 1.0 - rest * libm::pow(uniform(draw), 1.0 / (count - position) as f64);
        Some(begins_at + bursts.jitter.scaled(self.jitter_ratio).min(bursts.jitter))
    }

    /// The time to the next arrival, which would be `gap_s` at the full rate.
    fn ramped_s(&self, gap_s: f64) -> f64 {
        let (at_s, ramp_s) = (self.arrived_at.as_s(), self.ramp.as_s());
        if at_s >= ramp_s {
            return gap_s;
        }
        // The rest of the ramp has as many arrivals as this time at the full rate.
        let rest_s = (ramp_s * ramp_s - at_s * at_s) / (2.0 * ramp_s);
        let next_s = if gap_s < rest_s {
            (at_s * at_s + 2.0 * ramp_s * gap_s).sqrt()
        } else {
            ramp_s + gap_s - rest_s
        };
        (next_s - at_s).max(0.0)
    }
}

/// Opens a trace from its start, and spreads its arrivals randomly over each quantum, differently in each repetition.
fn open_trace(plan: &TracePlan, first_arrival: Address) -> Result<Spread, WorkloadError> {
    let reader = (plan.open)().map_err(|error| WorkloadError(error.to_string()))?;
    let key = Address { purpose: Purpose::Quantum, ..first_arrival }.block().draw(0);
    Ok(Spread::new(reader, plan.quantum, key))
}
