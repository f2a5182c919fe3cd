//! Cuts the cycle of a run into the spans in which the load on a queue is judged.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{LogPeak, Period, ResourceId};
use ceiling_core::stations::Timetable;
use ceiling_model::workload::{ArrivalPlan, Phases};
use ceiling_scenario::{LogPeaks, Scenario, may_use};

/// A phase, a part of a common cycle, a peak of a log, a whole log, or the whole cycle of any other scenario.
pub(super) struct Span {
    /// Its period while no fault is active and no batch runs.
    pub(super) period: Period,
    /// What raises the load on the queue: the load of each stream that may use it, and the negative size of its pool.
    loads: Vec<f64>,
    /// The window of the recorded requests, or of a log. Only the loads of spans with the same window can be compared.
    window: Option<u16>,
    pub(super) from_ns: f64,
    pub(super) length_ns: f64,
}

impl Span {
    /// The spans of a cycle of this length for the resource with this `id`, whose size may follow a `timetable`.
    pub(super) fn of_cycle(
        scenario: &Scenario,
        cycle_ns: u64,
        id: &ResourceId,
        timetable: Option<&Timetable>,
    ) -> Vec<Span> {
        let workload = &scenario.workload;
        let is_user = |kind: &Option<u8>| kind.is_none_or(|kind| may_use(scenario, kind.into(), id));
        let mut curves: Vec<&Phases> =
            workload.each_stream().filter(|(kind, ..)| is_user(kind)).map(|(.., own)| own).collect();
        curves.extend(matches!(workload.arrivals, ArrivalPlan::Closed { .. }).then_some(&workload.phases));
        let windows = scenario.recording.as_ref().map_or(&[][..], |recording| &recording.replay.schedule.1);
        let mut spans: Vec<Span> = Vec::new();
        for (index, (_, range)) in
            workload.judged_parts().spans_ns().enumerate().filter(|(_, (_, range))| !range.is_empty())
        {
            let at = SimTime::from_ns(range.start);
            let loads = curves.iter().map(|phases| phases.phase_at(at).map_or(1.0, |phase| phase.load));
            let span = Span {
                period: Period {
                    phase: workload.phases.phase_at(at).map(|phase| phase.name.clone()),
                    ..Period::default()
                },
                loads: loads.chain(timetable.map(|counts| -f64::from(counts.at(at)))).collect(),
                window: windows.get(index).copied(),
                from_ns: range.start as f64,
                length_ns: (range.end - range.start) as f64,
            };
            // The changes of other streams and pools do not divide the time of this queue.
            match spans.last_mut().filter(|last| {
                !workload.parts.is_empty() && (&last.period, &last.loads) == (&span.period, &span.loads)
            }) {
                Some(last) => last.length_ns += span.length_ns,
                None => spans.push(span),
            }
        }
        if spans.len() > 1 {
            spans.iter_mut().for_each(|span| {
                span.period.hours_ns = hours_ns(scenario, span.from_ns as u64, span.length_ns as u64);
            });
        }
        if spans.is_empty() { vec![Span::whole(cycle_ns as f64)] } else { spans }
    }

    pub(super) fn whole(cycle_ns: f64) -> Span {
        Span { period: Period::default(), loads: Vec::new(), window: None, from_ns: 0.0, length_ns: cycle_ns }
    }

    /// The whole log, and each of its peaks.
    pub(super) fn of_log(log: &LogPeaks) -> Vec<Span> {
        let whole = (None, log.whole_ns.start, log.whole_ns.end - log.whole_ns.start);
        let peaks = log.peaks.iter().map(|peak| (Some(*peak), peak.from_ns, peak.length_ns));
        let span = |(window, (peak, from_ns, length_ns)): (u16, (Option<LogPeak>, u64, u64))| Span {
            period: Period { peak, ..Period::default() },
            loads: Vec::new(),
            window: Some(window),
            from_ns: from_ns as f64,
            length_ns: length_ns as f64,
        };
        (0..).zip(std::iter::once(whole).chain(peaks)).map(span).collect()
    }

    /// The spans among `all` whose neighbors have no higher load, each with whether none is both higher and as long.
    pub(super) fn peaks<'s>(all: &[&'s Span]) -> Vec<(&'s Span, bool)> {
        let is_peak = |(index, span): &(usize, &&Span)| {
            [1, all.len() - 1].iter().all(|step| !all[(index + step) % all.len()].exceeds(span))
        };
        let is_highest =
            |span: &Span| all.iter().all(|other| !other.exceeds(span) || other.length_ns < span.length_ns);
        all.iter().enumerate().filter(is_peak).map(|(_, span)| (*span, is_highest(span))).collect()
    }

    fn exceeds(&self, other: &Span) -> bool {
        self.window == other.window
            && self.loads != other.loads
            && self.loads.iter().zip(&other.loads).all(|(own, other)| own >= other)
    }
}

/// The ends of a span of the common cycle, unless it is a phase of the workload.
pub(super) fn hours_ns(scenario: &Scenario, from_ns: u64, length_ns: u64) -> Option<[u64; 2]> {
    let workload = &scenario.workload;
    let is_phase = workload
        .phases
        .phase_at(SimTime::from_ns(from_ns))
        .is_some_and(|phase| phase.duration.as_ns() == length_ns);
    (!workload.parts.is_empty() && !is_phase).then_some([from_ns, from_ns + length_ns])
}
