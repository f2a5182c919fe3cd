//! Records the tokens, the slots and the machines that each kind of work uses, over whole cycles of the load.

use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{ByToken, Percentiles};
use ceiling_core::stations::Window;
use ceiling_scenario::Pool;

use super::request::RunRequest;

/// The bins into which a cycle is divided: quarters of an hour in a day.
const BIN_COUNT: usize = 96;

/// What the work of a run has used.
pub(super) struct BillRecord {
    /// The last whole cycles of the run's window, or all of it.
    pub(super) window: Window,
    pub(super) cycle: Option<Cycle>,
    /// Whether the window is shorter than a cycle, so that it does not show the cost.
    pub(super) lacks_whole_cycle: bool,
    /// By kind of work. Work without kinds has one entry.
    pub(super) kinds: Vec<KindRecord>,
    /// The tokens that a plane spends for no kind in particular.
    pub(super) common_tokens: ByToken<u64>,
    pub(super) pools: Vec<PoolRecord>,
}

/// What one kind of work has used.
#[derive(Clone, Default)]
pub(super) struct KindRecord {
    /// The requests that have ended, and their number in each bin.
    pub(super) ended_count: u64,
    pub(super) ended_counts: Vec<f64>,
    /// By model: its billed attempts, and their tokens.
    pub(super) calls: Vec<(u64, ByToken<u64>)>,
    /// The tokens that its tasks state, and those of a supervisor's calls for it.
    pub(super) task_tokens: ByToken<u64>,
    pub(super) supervisor_tokens: ByToken<u64>,
}

/// The use of one pool.
pub(super) struct PoolRecord {
    pub(super) pool: Pool,
    /// By kind of work: the slots that it holds, and their time up to the end of the window.
    slots: Vec<(u32, i128)>,
    /// The machines that are paid, and since when.
    machines: (f64, SimTime),
    /// Their time in the window, and in each bin.
    pub(super) machine_ns: f64,
    pub(super) machine_bins_ns: Vec<f64>,
    /// The time for which sessions keep its units.
    pub(super) kept_s: f64,
    /// The slots that work has taken which no session has kept.
    pub(super) start_count: u64,
    /// The wait of each slot that work has taken.
    pub(super) waits: Percentiles,
    /// By bin: the number of the waits that begin in it, and their sum.
    pub(super) wait_bins: Vec<(u64, f64)>,
}

/// The cycle of a load, in equal bins.
#[derive(Clone, Copy)]
pub(super) struct Cycle(pub(super) SimDuration);

impl BillRecord {
    /// Returns `None` unless the scenario has prices, streams or pools that vary.
    pub(super) fn of(request: &RunRequest<'_>) -> Option<Box<BillRecord>> {
        let (scenario, window) = (request.scenario, request.window());
        let pools = scenario.pools().followed(request.topology, request.agent_count);
        let is_of_product = scenario.is_product();
        if !is_of_product && !scenario.billing().has_prices() {
            return None;
        }
        let cycle =
            scenario.workload.billed_cycle.or(scenario.length().load_cycle_s().map(SimDuration::from_s));
        let lacks_whole_cycle = is_of_product && !scenario.has_finite_load() && cycle > Some(window.length());
        let cycle =
            cycle.filter(|cycle| is_of_product && !scenario.is_one_job() && *cycle <= window.length());
        let rest_ns = cycle.and_then(|cycle| window.length().as_ns().checked_rem(cycle.as_ns())).unwrap_or(0);
        let bin_count = cycle.map_or(0, |_| BIN_COUNT);
        let kind = KindRecord {
            ended_counts: vec![0.0; bin_count],
            calls: vec![Default::default(); scenario.models.list.len()],
            ..KindRecord::default()
        };
        let kind_count = scenario.workload.kinds.0.len().max(1);
        Some(Box::new(BillRecord {
            window: Window::new(window.opens_at() + SimDuration::from_ns(rest_ns), window.closes_at()),
            cycle: cycle.map(Cycle),
            lacks_whole_cycle,
            kinds: vec![kind; kind_count],
            common_tokens: ByToken::default(),
            pools: pools.into_iter().map(|pool| PoolRecord::new(pool, kind_count, bin_count)).collect(),
        }))
    }

    /// The record of a `kind`, if `at` lies in the window.
    pub(super) fn kind_at(&mut self, at: SimTime, kind: u8) -> Option<&mut KindRecord> {
        self.kinds.get_mut(usize::from(kind)).filter(|_| self.window.contains(at))
    }

    #[inline(never)]
    pub(super) fn note_ended(&mut self, now: SimTime, kind: u8) {
        let bin = self.cycle.map(|cycle| cycle.bin_at(now));
        if let Some(record) = self.kind_at(now, kind) {
            record.ended_count += 1;
            bin.into_iter().for_each(|bin| record.ended_counts[bin] += 1.0);
        }
    }

    /// Records that work of a `kind` takes (+1) or frees (−1) a slot.
    pub(super) fn note_slot(&mut self, now: SimTime, pool: usize, kind: u8, change: i32) {
        let rest_ns = self.window.overlap_ns(now.min(self.window.closes_at()), self.window.closes_at());
        let record = &mut self.pools[pool];
        let (count, time_ns) = &mut record.slots[usize::from(kind)];
        (*count, *time_ns) =
            (count.saturating_add_signed(change), *time_ns + i128::from(change) * i128::from(rest_ns));
        if record.pool.is_on_demand() {
            let count = record.machines.0 + f64::from(change) / f64::from(record.pool.config.slot_count);
            self.set_machines(now, pool, count);
        }
    }

    pub(super) fn note_machines(&mut self, now: SimTime, pool: usize, count: u32) {
        let record = &self.pools[pool];
        if !record.pool.is_on_demand() && record.machines.0 != f64::from(count) {
            self.set_machines(now, pool, count.into());
        }
    }

    /// Records a wait for a slot that has lasted until `now`. A unit on demand must still start.
    pub(super) fn note_wait(&mut self, now: SimTime, pool: usize, wait: SimDuration) {
        let start = self.pools[pool].pool.start_time.unwrap_or_default();
        self.pools[pool].start_count += u64::from(self.window.contains(now));
        self.add_wait(now + start, pool, wait + start);
    }

    fn add_wait(&mut self, now: SimTime, pool: usize, wait: SimDuration) {
        let (record, began_at) =
            (&mut self.pools[pool], SimTime::from_ns(now.as_ns().saturating_sub(wait.as_ns())));
        if self.window.contains(began_at) {
            record.waits.record(wait.as_ns());
            if let Some((count, sum_s)) =
                self.cycle.map(|cycle| &mut record.wait_bins[cycle.bin_at(began_at)])
            {
                (*count, *sum_s) = (*count + 1, *sum_s + wait.as_s());
            }
        }
    }

    /// The seconds for which the slots of autoscalers have been paid in the window, up to `now`.
    pub(super) fn scaled_slot_s(&self, now: SimTime) -> f64 {
        let slot_s = |record: &PoolRecord| {
            let (count, since) = record.machines;
            (record.machine_ns + count * self.window.overlap_ns(since.min(now), now) as f64) / 1e9
                * f64::from(record.pool.config.slot_count)
        };
        self.pools
            .iter()
            .filter(|record| record.pool.config.scaling().is_some())
            .map(slot_s)
            .fold(0.0, |sum, time_s| sum + time_s)
    }

    pub(super) fn note_kept(&mut self, now: SimTime, pool: usize, time_s: f64) {
        self.pools[pool].kept_s += if self.window.contains(now) { time_s } else { 0.0 };
        // A session that takes its unit back does not wait.
        if time_s < 0.0 {
            self.add_wait(now, pool, SimDuration::ZERO);
        }
    }

    /// Counts the machines up to the end of the window.
    pub(super) fn close(&mut self) {
        (0..self.pools.len()).for_each(|pool| self.set_machines(self.window.closes_at(), pool, 0.0));
    }

    fn set_machines(&mut self, now: SimTime, pool: usize, count: f64) {
        let record = &mut self.pools[pool];
        let (last, since) = std::mem::replace(&mut record.machines, (count, now));
        let span = since.max(self.window.opens_at())..now.min(self.window.closes_at());
        if !span.is_empty() {
            record.machine_ns += last * (span.end - span.start).as_ns() as f64;
            self.cycle
                .into_iter()
                .for_each(|cycle| cycle.add(&mut record.machine_bins_ns, span.clone(), last));
        }
    }
}

impl PoolRecord {
    fn new(pool: Pool, kind_count: usize, bin_count: usize) -> PoolRecord {
        PoolRecord {
            slots: vec![(0, 0); kind_count],
            machines: (
                pool.machine_count.filter(|_| !pool.is_on_demand()).map_or(0.0, f64::from),
                SimTime::ZERO,
            ),
            machine_ns: 0.0,
            machine_bins_ns: vec![0.0; bin_count],
            kept_s: 0.0,
            start_count: 0,
            waits: Percentiles::default(),
            wait_bins: vec![(0, 0.0); bin_count],
            pool,
        }
    }

    /// By kind of work: the seconds for which it has held slots in the window.
    pub(super) fn slot_times_s(&self) -> Vec<f64> {
        self.slots.iter().map(|(_, time_ns)| *time_ns as f64 / 1e9).collect()
    }
}

impl Cycle {
    fn bin_at(self, at: SimTime) -> usize {
        (self.bins_before(at) % BIN_COUNT as u128) as usize
    }

    fn bins_before(self, at: SimTime) -> u128 {
        u128::from(at.as_ns()) * BIN_COUNT as u128 / u128::from(self.0.as_ns())
    }

    /// Adds `level` × the nanoseconds of `span` in each bin.
    fn add(self, bins: &mut [f64], span: Range<SimTime>, level: f64) {
        let cycle_ns = self.0.as_ns();
        let whole_count = (span.end - span.start).as_ns() / cycle_ns;
        if whole_count > 0 {
            bins.iter_mut()
                .for_each(|bin| *bin += level * (whole_count * cycle_ns) as f64 / BIN_COUNT as f64);
        }
        let mut from = SimTime::from_ns(span.start.as_ns() + whole_count * cycle_ns);
        while from < span.end {
            let edge_ns = ((self.bins_before(from) + 1) * u128::from(cycle_ns)).div_ceil(BIN_COUNT as u128);
            let until = span.end.min(SimTime::from_ns(edge_ns as u64));
            bins[self.bin_at(from)] += level * (until - from).as_ns() as f64;
            from = until;
        }
    }
}

/// Adds `input` and `output` tokens to a `sum`.
pub(super) fn add_tokens(sum: &mut ByToken<u64>, input: u32, output: u32) {
    sum.input += u64::from(input);
    sum.output += u64::from(output);
}
