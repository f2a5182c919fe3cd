//! Computes the metrics of each kind of work, each phase, and the times with an active fault.

use ceiling_core::metrics::{Figures, MetricKey, Period};
use ceiling_scenario::Scenario;

use super::latency_record::LatencyRecord;
use super::measurements::Measurements;
use super::period_records::OfRun;

impl Measurements<'_, '_> {
    /// The metrics of each group. This also adds the periods to them, and to those of the `whole` run.
    pub(super) fn groups(&mut self, whole: &mut Figures) -> Vec<Figures> {
        let mut groups = self.whole_groups(whole);
        let (scenario, busiest_coordinator) = (self.request.scenario, self.busiest_coordinator());
        let run = OfRun { scenario, window: self.window, whole, busiest_coordinator };
        let records = self.remains.recorder.periods.take();
        let periods = records.map(|all| all.metrics(run, &mut groups)).unwrap_or_default();
        let of_phases = groups.iter_mut().skip(scenario.workload.kinds.0.len());
        for (group, (phase, _)) in of_phases.zip(scenario.workload.phases.spans_ns()) {
            let is_own = |one: &&(Period, Figures)| one.0.phase.as_ref() == Some(&phase.name);
            let in_faults = periods.iter().filter(is_own).filter(|(period, _)| !period.faults.is_empty());
            group.queues_mut().periods = in_faults.cloned().collect();
        }
        whole.queues_mut().periods = periods;
        groups
    }

    /// Each group has the metrics of failures that the `whole` run has.
    fn whole_groups(&mut self, whole: &Figures) -> Vec<Figures> {
        let recorder = &mut self.remains.recorder;
        let has_deadline = recorder.deadline.is_some();
        let phase_count = recorder.phases.spans_ns().count();
        let of_group = |(index, group): (usize, &mut LatencyRecord)| {
            let mut metrics = Figures::default();
            group.set_metrics(self.window, has_deadline, &mut metrics);
            group.set_failures(whole, &mut metrics);
            if let Some(period) = index.checked_sub(recorder.kind_count) {
                let time_s = |until| recorder.phases.time_in(period, until).as_s();
                let length_s = match &recorder.fault_period {
                    Some(faults) if period == phase_count => faults.length_s(self.window),
                    _ => time_s(self.window.closes_at()) - time_s(self.window.opens_at()),
                };
                metrics.set(MetricKey::Throughput, group.completed_in_window as f64 / length_s);
                return metrics;
            }
            metrics.set(MetricKey::CostPerDay, whole.bill().and_then(|bill| bill.cost_per_day_of(index)));
            if self.request.scenario.separates_kinds() {
                metrics.set(MetricKey::BacklogGrowth, group.growth_ratio());
            }
            metrics
        };
        recorder.groups.iter_mut().enumerate().map(of_group).collect()
    }
}

/// Gives each period among `groups` the highest load that any queue of the `whole` run has in it.
pub(super) fn set_peak_utilizations(scenario: &Scenario, whole: &Figures, groups: &mut [Figures]) {
    let report = whole.queues();
    let shared = || {
        report
            .queues
            .iter()
            .filter(|one| one.resource.is_limit() && !report.unshared.contains(&one.resource.id))
    };
    let mut phases = scenario.workload.phases.spans_ns().map(|(phase, _)| &phase.name);
    for group in groups.iter_mut().skip(scenario.workload.kinds.0.len()) {
        let phase = phases.next();
        let is_own = |period: &Period| {
            if phase.is_some() { period.phase.as_ref() == phase } else { !period.faults.is_empty() }
        };
        let periods = shared()
            .flat_map(|queue| &queue.periods)
            .filter(|one| is_own(&one.period) && !one.is_left_to_batches);
        group.set(
            MetricKey::BusiestResource,
            periods.flat_map(|one| one.ratios.clone()).map(f64::from).reduce(f64::max),
        );
    }
}
