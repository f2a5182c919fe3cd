//! Finds the common cycle of all streams and timetables, and cuts it into the parts that are judged by themselves.

use std::collections::BTreeSet;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{Timetable, WEEK};
use ceiling_model::workload::{ArrivalPlan, Phase, Phases};

use crate::document::{Findings, Mistake};
use crate::{LogPeaks, Scenario};

/// The most parts of a cycle.
const PART_COUNT_MAX: usize = 2_000;

/// Something that changes at the same offsets in each of its periods.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Schedule {
    period_ns: u64,
    changes_ns: Vec<u64>,
}

/// Sets the cycle and the parts of a scenario with streams or timetables, and the duration that the logs of its kinds imply.
pub(super) fn resolve(scenario: &mut Scenario, findings: &mut Findings) {
    let timetables: Vec<Timetable> = scenario.pools().timetables().collect();
    let workload = &scenario.workload;
    // A single log, and the windows of a recording, have periods of their own.
    let has_windows = scenario.recording.as_ref().is_some_and(|one| !one.replay.schedule.1.is_empty());
    let has_own_periods = has_windows || matches!(workload.arrivals, ArrivalPlan::Trace(_));
    if has_own_periods || scenario.is_one_job() || (workload.streams.is_empty() && timetables.is_empty()) {
        return;
    }
    let stated = schedules(scenario, &timetables);
    let intervals = workload.bursts().filter_map(|bursts| Some(bursts.every?.as_ns()));
    let billed_ns = common_ns(stated.iter().map(|one| one.period_ns).chain(intervals));
    let cycle_ns = billed_ns.filter(|_| workload.bursts().all(|bursts| bursts.every.is_some()));
    let of_logs = duration_of_logs(scenario, cycle_ns);
    let duration = scenario.horizon.duration.or(of_logs);
    if duration.is_none() && cycle_ns.is_none() {
        let error = Mistake::new(
            "`duration` is missing, and the phases, bursts and timetables do not repeat within a week",
        );
        return findings.report(error.help("set the time to simulate, such as `duration = \"30 d\"`"));
    }
    scenario.horizon.duration = duration;
    scenario.workload.cycle = cycle_ns.filter(|ns| *ns > 1 && of_logs.is_none()).map(SimDuration::from_ns);
    scenario.workload.billed_cycle = billed_ns.filter(|ns| *ns > 1).map(SimDuration::from_ns);
    add_peaks_of_logs(scenario);
    let all = schedules(scenario, &timetables);
    if all.iter().all(|one| Some(one) == Schedule::of_phases(&scenario.workload.phases).as_ref()) {
        return;
    }
    let length_ns = common_ns(all.iter().map(|one| one.period_ns)).or(duration.map(SimDuration::as_ns));
    match length_ns.and_then(|length_ns| parts(&all, length_ns)) {
        Some(parts) => scenario.workload.parts = parts,
        None => findings.report(
            Mistake::new(format!("the phases and timetables together have more than {PART_COUNT_MAX} parts"))
                .help("use longer phases, or cycles that divide each other"),
        ),
    }
}

fn schedules(scenario: &Scenario, timetables: &[Timetable]) -> BTreeSet<Schedule> {
    let workload = &scenario.workload;
    let phases = workload.streams.iter().map(|stream| &stream.phases).chain([&workload.phases]);
    phases.filter_map(Schedule::of_phases).chain(timetables.iter().map(Schedule::of_timetable)).collect()
}

/// The least common multiple of the periods, unless it exceeds a week.
fn common_ns(periods_ns: impl IntoIterator<Item = u64>) -> Option<u64> {
    periods_ns.into_iter().try_fold(1, |common_ns: u64, period_ns| {
        let (mut divisor, mut rest) = (common_ns, period_ns);
        while rest > 0 {
            (divisor, rest) = (rest, divisor % rest);
        }
        (common_ns / divisor).checked_mul(period_ns).filter(|ns| *ns <= WEEK.as_ns())
    })
}

/// The length of the longest log, and at least one cycle of the rest. A log that repeats can fill whole cycles.
fn duration_of_logs(scenario: &Scenario, cycle_ns: Option<u64>) -> Option<SimDuration> {
    let logs = || scenario.workload.logs();
    let longest_ns = logs().map(|log| (log.lead + log.period).scaled(1.0 / log.speed).as_ns()).max()?.max(1);
    let cycle_ns = cycle_ns.unwrap_or(1);
    let is_repeated = logs().all(|log| log.is_repeated);
    Some(SimDuration::from_ns(if is_repeated {
        longest_ns.next_multiple_of(cycle_ns)
    } else {
        longest_ns.max(cycle_ns)
    }))
}

/// Gives each stream that replays a log its peaks as phases. They only cut the parts.
fn add_peaks_of_logs(scenario: &mut Scenario) {
    for index in 0..scenario.workload.streams.len() {
        if let ArrivalPlan::Trace(log) = &scenario.workload.streams[index].arrivals {
            scenario.workload.streams[index].phases =
                LogPeaks::of_log(scenario, log, 1).phases(log.rate_hz * log.speed);
        }
    }
}

/// Cuts the first `length_ns` at each change. Returns `None` if that gives too many parts.
fn parts(schedules: &BTreeSet<Schedule>, length_ns: u64) -> Option<Phases> {
    let mut edges_ns = BTreeSet::from([0, length_ns]);
    for schedule in schedules {
        let starts_ns = (0..).map(|number: u64| number.saturating_mul(schedule.period_ns));
        let all = starts_ns
            .flat_map(|start_ns| schedule.changes_ns.iter().map(move |ns| ns.saturating_add(start_ns)));
        edges_ns.extend(all.take_while(|at_ns| *at_ns < length_ns).take(PART_COUNT_MAX + 1));
    }
    let edges: Vec<SimDuration> =
        edges_ns.into_iter().map(|at_ns| SimTime::from_ns(at_ns) - SimTime::ZERO).collect();
    let part = |ends: &[SimDuration]| Phase {
        name: Phase::name_by_hours(ends[0]..ends[1]),
        duration: ends[1].saturating_sub(ends[0]),
        load: 1.0,
    };
    (edges.len() <= PART_COUNT_MAX + 1).then(|| Phases::of(edges.windows(2).map(part)))
}

impl Schedule {
    /// A single phase changes nothing.
    fn of_phases(phases: &Phases) -> Option<Schedule> {
        let changes_ns: Vec<u64> = phases.spans_ns().map(|(_, span)| span.start).collect();
        (changes_ns.len() > 1).then_some(Schedule { period_ns: phases.period()?.as_ns(), changes_ns })
    }

    fn of_timetable(counts: &Timetable) -> Schedule {
        Schedule {
            period_ns: counts.period().as_ns(),
            changes_ns: counts.entries().iter().map(|(at, _)| at.as_ns()).collect(),
        }
    }
}
