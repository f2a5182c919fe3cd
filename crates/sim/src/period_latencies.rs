//! Records latencies by the period in which the work arrived.

use std::collections::BTreeMap;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Figures, MetricKey, Period};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{FaultEffect, TimeAxis};
use ceiling_model::workload::Phases;
use ceiling_scenario::Scenario;

use super::latency_record::LatencyRecord;

/// The latency records of the periods of a run.
pub(super) struct PeriodLatencies {
    axis: TimeAxis,
    phases: Phases,
    /// The record with which each period starts.
    empty: LatencyRecord,
    /// By state of the faults, and by phase.
    records: BTreeMap<(usize, Option<usize>), LatencyRecord>,
}

impl PeriodLatencies {
    /// Returns `None` if the run has only one period.
    pub(super) fn new(axis: TimeAxis, phases: &Phases, start_within: Option<SimDuration>) -> Option<Self> {
        (axis.states().len() > 1 || !phases.is_empty()).then(|| PeriodLatencies {
            axis,
            phases: phases.clone(),
            empty: LatencyRecord::new(start_within),
            records: BTreeMap::new(),
        })
    }

    /// The record of the work that arrives at an instant of the window.
    pub(super) fn at(&mut self, arrived_at: SimTime) -> &mut LatencyRecord {
        let key = (self.axis.state_at(arrived_at), self.phases.at(arrived_at));
        self.records.entry(key).or_insert_with(|| self.empty.clone())
    }

    /// The latency metrics of each period in which work arrived.
    pub(super) fn metrics(self, scenario: &Scenario, window: Window) -> Vec<(Period, Figures)> {
        let name = |phase: usize| Some(self.phases.spans_ns().nth(phase)?.0.name.clone());
        let of_period = |((state, phase), mut record): ((usize, Option<usize>), LatencyRecord)| {
            let mut metrics = Figures::default();
            record.set_metrics(window, false, &mut metrics);
            metrics.set(MetricKey::Throughput, None);
            (
                period(
                    scenario,
                    phase.and_then(name),
                    &self.axis.states()[state],
                    self.axis.is_pooled(state),
                ),
                metrics,
            )
        };
        self.records.into_iter().map(of_period).collect()
    }
}

/// Describes the period with this phase and the faults with these indices. If it `is_pooled`, they are active in turn.
pub(super) fn period(scenario: &Scenario, phase: Option<String>, faults: &[u16], is_pooled: bool) -> Period {
    if is_pooled {
        return Period {
            phase,
            faults: vec![(faults[0], format!("one of {} faults is active", faults.len()))],
        };
    }
    let described = |index: &u16| {
        let fault = &scenario.faults[usize::from(*index)];
        let state = match fault.effect {
            FaultEffect::Crash { .. } => "down",
            FaultEffect::Cut => "cut off",
            FaultEffect::Slow(_) => "slow",
            _ => "faulty",
        };
        (*index, format!("{} {state}", fault.target.subject()))
    };
    Period { phase, faults: faults.iter().map(described).collect() }
}
