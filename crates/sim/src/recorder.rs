//! The recorder that collects the measurements of every run.

mod events;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{ByToken, Intraclass, LatencyBatches, Percentiles, Timeline};
use ceiling_core::stations::Window;

use ceiling_model::swarm::StepSet;
use ceiling_model::workload::Phases;

use super::agent_time::AgentTime;
use super::availability::Completions;
use super::backlog_record::BacklogRecord;
use super::bill_record::BillRecord;
use super::burst_record::BurstRecord;
use super::counters::{Calls, Fetches, GateVisits, Losses, Visits};
use super::fault_period::FaultPeriod;
use super::latency_record::LatencyRecord;
use super::learning_recorder::LearningRecorder;
use super::period_records::PeriodRecords;
use super::record_updates::{ContextAges, RecordUpdates};
use super::setback_record::SetbackRecord;
use super::settling_record::SettlingRecord;

/// Collects the raw measurements from which the metrics of a run are computed.
pub(super) struct StandardRecorder {
    pub(super) window: Window,
    /// The latencies of all workflows.
    pub(super) whole: LatencyRecord,
    /// The latencies by kind of work, by arrival phase, and then of the work that arrives during a fault.
    pub(super) groups: Vec<LatencyRecord>,
    /// The records of the periods, if the run has several.
    pub(super) periods: Option<Box<PeriodRecords>>,
    pub(super) kind_count: usize,
    pub(super) phases: Phases,
    /// Set if the scenario has faults.
    pub(super) fault_period: Option<FaultPeriod>,
    /// The total barrier wait at joins, over the completed workflows that arrived in the window.
    pub(super) barrier_ns: i128,
    pub(super) joined_count: u64,
    /// The steps that are rework. `repeated_count` counts their executions, and `step_count` those of all steps.
    pub(super) repetitions: StepSet,
    pub(super) repeated_count: u64,
    pub(super) step_count: u64,
    /// The steps that ended, including those that failed.
    pub(super) ended_step_count: u64,
    /// The deadline of a workflow, measured from its arrival.
    pub(super) deadline: Option<SimDuration>,
    pub(super) released_in_window: u64,
    pub(super) input_tokens: u64,
    pub(super) output_tokens: u64,
    /// The tokens of a plane's own model calls, if it makes any.
    pub(super) supervisor_tokens: Option<ByToken<u64>>,
    pub(super) calls: Calls,
    /// The visits, by coordinator index.
    pub(super) coordinators: Vec<Visits>,
    /// The waits, by gate index. The vector grows when a gate is first visited.
    pub(super) gates: Vec<GateVisits>,
    /// The waits, by resource index. The vector grows when a resource is first acquired.
    pub(super) units: Vec<GateVisits>,
    pub(super) losses: Losses,
    pub(super) setbacks: SetbackRecord,
    /// Set if the arrivals are open.
    pub(super) bursts: Option<BurstRecord>,
    /// Set if the workload has shared records.
    pub(super) records: Option<RecordUpdates>,
    /// Only used if the context changes during the run.
    pub(super) contexts: ContextAges,
    /// The completion times, for measuring availability. Set if the scenario has faults.
    pub(super) completions: Option<Completions>,
    pub(super) fetches: Fetches,
    /// Set if the scenario has prices, streams or pools that vary.
    pub(super) bill: Option<Box<BillRecord>>,
    /// Set if the run starts with a backlog.
    pub(super) backlog: Option<BacklogRecord>,
    /// Set if that backlog is the only work.
    pub(super) agent_time: Option<Box<AgentTime>>,
    pub(super) rounds: Option<Intraclass>,
    pub(super) learning: Option<LearningRecorder>,
    pub(super) timeline: Option<Timeline>,
    /// Set if the run must settle.
    pub(super) settling: Option<Box<SettlingRecord>>,
    /// All latencies in order of completion. Only set for pilot runs.
    pub(super) pilot: Option<LatencyBatches>,
}

impl StandardRecorder {
    /// Creates a recorder for `window`. If `has_rounds` is set, it also measures the correlation of step durations
    /// within rounds.
    pub(super) fn new(window: Window, coordinator_count: usize, has_rounds: bool) -> Self {
        let visits = || Visits { waits: Percentiles::with_room(), waited_count: 0, stay_ns: 0 };
        StandardRecorder {
            window,
            whole: LatencyRecord::new(None),
            groups: Vec::new(),
            periods: None,
            kind_count: 0,
            phases: Phases::default(),
            fault_period: None,
            barrier_ns: 0,
            joined_count: 0,
            repetitions: StepSet::EMPTY,
            repeated_count: 0,
            step_count: 0,
            ended_step_count: 0,
            deadline: None,
            released_in_window: 0,
            input_tokens: 0,
            output_tokens: 0,
            supervisor_tokens: None,
            calls: Calls::default(),
            coordinators: (0..coordinator_count).map(|_| visits()).collect(),
            gates: Vec::new(),
            units: Vec::new(),
            losses: Losses::default(),
            setbacks: SetbackRecord::new(window, &[], false),
            bursts: None,
            records: None,
            contexts: ContextAges::default(),
            completions: None,
            fetches: Fetches::default(),
            bill: None,
            backlog: None,
            agent_time: None,
            rounds: has_rounds.then(Intraclass::default),
            learning: None,
            timeline: None,
            settling: None,
            pilot: None,
        }
    }

    /// Creates a recorder for a pilot run, which only needs latencies.
    pub(super) fn for_pilot(window: Window) -> Self {
        StandardRecorder { pilot: Some(LatencyBatches::default()), ..StandardRecorder::new(window, 0, false) }
    }

    /// Returns the number of workflows that completed or failed in the window.
    pub(super) fn ended_in_window(&self) -> u64 {
        self.whole.completed_in_window + self.losses.ended_count
    }
}
