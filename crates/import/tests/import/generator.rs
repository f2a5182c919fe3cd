//! Generates logs of systems with known parameters. It shares no code with the simulator.

use std::collections::BTreeMap;
use std::ops::Range;

/// The start of June 2, 2026 (UTC), in seconds since 1970.
pub(super) const MIDNIGHT_S: f64 = 1_780_358_400.0;

/// A SplitMix64 random number generator.
pub(super) struct Rng(pub(super) u64);

impl Rng {
    pub(super) fn uniform(&mut self) -> f64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let bits = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((bits >> 12) as f64 + 0.5) / (1_u64 << 52) as f64
    }

    pub(super) fn lognormal(&mut self, mean: f64, sigma: f64) -> f64 {
        let normal =
            (-2.0 * libm::log(self.uniform())).sqrt() * libm::cos(std::f64::consts::TAU * self.uniform());
        mean * libm::exp(sigma * normal - sigma * sigma / 2.0)
    }

    /// Returns the arrival times of a Poisson process.
    pub(super) fn arrivals(&mut self, rate_hz: f64, length_s: f64) -> Vec<f64> {
        let instants =
            std::iter::successors(Some(0.0), |at_s| Some(at_s - libm::log(self.uniform()) / rate_hz));
        instants.take_while(|at_s| *at_s < length_s).collect()
    }
}

/// A FIFO pool of workers, stored as the time at which each worker becomes free.
pub(super) struct Pool(Vec<f64>);

impl Pool {
    pub(super) fn of(count: usize) -> Pool {
        Pool(vec![0.0; count])
    }

    pub(super) fn is_full(&self, at_s: f64) -> bool {
        self.0.iter().all(|free_s| *free_s > at_s)
    }

    /// Assigns a job that arrives at `at_s` to the first free worker.
    pub(super) fn serve(&mut self, at_s: f64, work_s: f64) -> Served {
        let first = self.0.iter_mut().enumerate().min_by(|one, other| one.1.total_cmp(other.1));
        let (worker, free_s) = first.expect("there is a worker");
        let start_s = at_s.max(*free_s);
        *free_s = start_s + work_s;
        Served { start_s, end_s: *free_s, worker }
    }
}

/// The start time, end time and worker of a served job.
#[derive(Clone, Copy)]
pub(super) struct Served {
    pub(super) start_s: f64,
    pub(super) end_s: f64,
    pub(super) worker: usize,
}

/// Runs a minimal event loop. `act` receives the index of an arrival, its turn number and the time, and returns the
/// time of its next turn, if any.
pub(super) fn in_turns(arrivals: &[f64], mut act: impl FnMut(usize, usize, f64) -> Option<f64>) {
    let mut due: BTreeMap<(u64, usize), usize> =
        arrivals.iter().enumerate().map(|(number, at_s)| ((at_s.to_bits(), number), 0)).collect();
    while let Some(((at, number), turn)) = due.pop_first() {
        due.extend(
            act(number, turn, f64::from_bits(at)).map(|next_s| ((next_s.to_bits(), number), turn + 1)),
        );
    }
}

/// Formats a span as one JSON line.
pub(super) fn span(
    trace: usize,
    id: &str,
    parent: &str,
    service: &str,
    name: &str,
    time_s: Range<f64>,
    has_failed: bool,
) -> String {
    let [start_ns, end_ns] =
        [time_s.start, time_s.end].map(|at_s| MIDNIGHT_S as i64 * 1_000_000_000 + (at_s * 1e9) as i64);
    let code = 1 + u8::from(has_failed);
    format!(
        r#"{{"trace_id":"t{trace}","span_id":"{id}","parent_span_id":"{parent}","name":"{name}","start_time_unix_nano":{start_ns},"end_time_unix_nano":{end_ns},"resource_attributes":{{"service.name":"{service}"}},"status":{{"code":{code}}}}}"#
    ) + "\n"
}

/// Formats the fields `queued,started,ended,worker` of a served job.
pub(super) fn job(queued_s: f64, served: Served) -> String {
    let Served { start_s, end_s, worker } = served;
    let [queued, started, ended] = [queued_s, start_s, end_s].map(|at_s| MIDNIGHT_S + at_s);
    format!("{queued:.1},{started:.1},{ended:.1},w{worker}")
}
