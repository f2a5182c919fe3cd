//! Places the peaks of a log in the time of its replay.

use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::LogPeak;
use ceiling_model::workload::trace::Peak;
use ceiling_model::workload::{ArrivalPlan, Phase, Phases, TracePlan};

use crate::Scenario;

/// A peak lasts for at least this time of the log or of its replay, and for this many latencies of the fastest kind.
const LENGTH_S_MIN: f64 = 300.0;
const LATENCY_COUNT_MIN: f64 = 10.0;

/// The windows of a log that are judged by themselves.
#[derive(Clone, Debug)]
pub struct LogPeaks {
    /// The peaks, the highest first. They may overlap.
    pub peaks: Vec<LogPeak>,
    /// The start and the end of the whole log.
    pub whole_ns: Range<u64>,
    /// The time after which the log repeats, if it does.
    period_ns: Option<u64>,
}

impl LogPeaks {
    /// Returns `None` unless `scenario` replays a log whose rows arrive over time.
    pub fn of(scenario: &Scenario, agent_count: u32) -> Option<LogPeaks> {
        let ArrivalPlan::Trace(trace) = &scenario.workload.arrivals else { return None };
        (!scenario.is_one_job()).then(|| LogPeaks::of_log(scenario, trace, agent_count))
    }

    /// The peaks of one log of `scenario`.
    pub(crate) fn of_log(scenario: &Scenario, trace: &TracePlan, agent_count: u32) -> LogPeaks {
        let speedup = trace.speedup(agent_count);
        let latencies_s = LATENCY_COUNT_MIN * scenario.unqueued().shortest_latency_s() * speedup;
        let length_min = SimDuration::from_s((LENGTH_S_MIN * speedup.min(1.0)).max(latencies_s));
        let replayed_ns = |recorded: SimDuration| (trace.lead + recorded).scaled(1.0 / speedup).as_ns();
        let replayed = |peak: Peak| LogPeak {
            from_ns: replayed_ns(peak.span.start),
            length_ns: (replayed_ns(peak.span.end) - replayed_ns(peak.span.start)).max(1),
            row_count: peak.row_count,
        };
        let peaks = Peak::all(&trace.scanned.density, trace.period, length_min, trace.quantum);
        LogPeaks {
            peaks: peaks.into_iter().map(replayed).collect(),
            whole_ns: replayed_ns(SimDuration::ZERO)..replayed_ns(trace.period),
            period_ns: trace.is_repeated.then(|| trace.period.scaled(1.0 / speedup).as_ns().max(1)),
        }
    }

    /// The length of the log as phases, whose loads are the rates of the peaks as multiples of `mean_hz`. Their mean is 1.
    pub(crate) fn phases(&self, mean_hz: f64) -> Phases {
        let length_ns = self.period_ns.unwrap_or(self.whole_ns.end);
        let cut = LogPeaks { period_ns: Some(length_ns.max(1)), ..self.clone() }.cycle(SimTime::ZERO);
        let peak_load = |at_ns: u64| {
            self.at(SimTime::from_ns(at_ns))
                .map(|index| self.peaks[index].rate_hz() / mean_hz)
                .reduce(f64::max)
        };
        let load = |(phase, span): (&Phase, Range<u64>)| Phase {
            load: peak_load(span.start).map_or(1.0, |load| load.max(1.0)),
            ..phase.clone()
        };
        let raised = Phases::of(cut.spans_ns().map(load));
        Phases::of(
            raised
                .spans_ns()
                .map(|(phase, _)| Phase { load: phase.load / raised.cycle_load(), ..phase.clone() }),
        )
    }

    /// The indices of the peaks that contain an instant.
    pub fn at(&self, instant: SimTime) -> impl Iterator<Item = usize> {
        let contains = move |peak: &LogPeak| {
            let since_ns = instant.as_ns().checked_sub(peak.from_ns);
            since_ns.is_some_and(|time_ns| time_ns % self.period_ns.unwrap_or(u64::MAX) < peak.length_ns)
        };
        self.peaks.iter().enumerate().filter(move |(_, peak)| contains(peak)).map(|(index, _)| index)
    }

    /// A cycle with a boundary at each end of a peak and of the log. Unless the log repeats, it outlasts a run that
    /// `closes_at` this time.
    pub fn cycle(&self, closes_at: SimTime) -> Phases {
        let cycle_ns = self.period_ns.unwrap_or(closes_at.as_ns().max(self.whole_ns.end).saturating_mul(2));
        let ends = self.peaks.iter().flat_map(|peak| [peak.from_ns, peak.from_ns + peak.length_ns]);
        let ends = ends.chain([self.whole_ns.start, self.whole_ns.end]).map(|at_ns| at_ns % cycle_ns);
        let mut ends_ns: Vec<u64> = ends.chain([0, cycle_ns]).collect();
        ends_ns.sort_unstable();
        ends_ns.dedup();
        Phases::of(ends_ns.windows(2).map(|ends| Phase {
            name: String::new(),
            duration: SimDuration::from_ns(ends[1] - ends[0]),
            load: 1.0,
        }))
    }
}
