//! The metrics that the charts of a sweep plot.

use ceiling_charts::{Axis, Unit};
use ceiling_core::metrics::MetricKey;

/// The metrics of one chart file.
pub(super) struct Subject {
    pub(super) name: &'static str,
    pub(super) title: &'static str,
    /// Whether the metrics share a y axis.
    pub(super) shares_y: bool,
    pub(super) measures: &'static [Measure],
}

/// The metric of one panel.
pub(super) struct Measure {
    pub(super) name: &'static str,
    pub(super) title: &'static str,
    pub(super) metric: MetricKey,
    pub(super) axis: fn() -> Axis,
    /// The level of a horizontal reference line.
    pub(super) line: Option<f64>,
}

pub(super) const SUBJECTS: [Subject; 8] = [
    Subject {
        name: "latency",
        title: "Task latency",
        shares_y: true,
        measures: &[
            Measure::new("mean", "mean", MetricKey::TaskLatencyMean, task_latency),
            Measure::new("p99", "p99", MetricKey::TaskLatencyP99, task_latency),
        ],
    },
    Subject {
        name: "throughput",
        title: "Throughput",
        shares_y: true,
        measures: &[Measure::new("tasks", "tasks completed", MetricKey::Throughput, || {
            Axis::linear("throughput", Unit::Named("tasks/s".to_owned()))
        })],
    },
    Subject {
        name: "provider",
        title: "Utilization of the provider's limits",
        shares_y: true,
        measures: &[
            Measure::new("calls", "calls", MetricKey::ProviderBusy, utilization),
            Measure::new("tokens", "tokens", MetricKey::ProviderTokens, utilization),
            Measure::new("requests", "requests", MetricKey::ProviderRequests, utilization),
        ],
    },
    Subject {
        name: "redundant_work",
        title: "Repeated solves and reuse",
        shares_y: false,
        measures: &[
            Measure::new("solves", "repeated solves", MetricKey::RedundantSolves, per_task),
            Measure::new(
                "simultaneous",
                "simultaneous duplicates",
                MetricKey::ConcurrentDuplicates,
                per_task,
            ),
            Measure::new("reuse", "reuse", MetricKey::Reuse, || of_steps().covering(0.0, 1.0)),
        ],
    },
    Subject {
        name: "sharing",
        title: "What reuse saves, and what it gets wrong",
        shares_y: false,
        measures: &[
            Measure::new("reuse", "reuse", MetricKey::Reuse, of_steps),
            Measure::new("avoidable", "redundant work", MetricKey::AvoidableWork, of_steps),
            Measure::new("wrong", "wrong answers caused by reuse", MetricKey::WrongByReuse, of_steps),
        ],
    },
    Subject {
        name: "coordination",
        title: "Coordination overhead",
        shares_y: false,
        measures: &[
            Measure::new("cpu", "CPU per task", MetricKey::CoordinationCpu, || {
                Axis::log("CPU time", Unit::Seconds)
            }),
            Measure {
                line: Some(0.8),
                ..Measure::new("hottest", "station utilization", MetricKey::HottestStation, || {
                    Axis::linear("CPU utilization", Unit::Ratio).covering(0.0, 1.0)
                })
            },
        ],
    },
    Subject {
        name: "cost",
        title: "Tokens and their cost",
        shares_y: false,
        measures: &[
            Measure::new("input", "input tokens", MetricKey::InputTokens, per_task),
            Measure::new("output", "output tokens", MetricKey::OutputTokens, per_task),
            Measure::new("price", "cost", MetricKey::Cost, per_task),
        ],
    },
    Subject {
        name: "total_cost",
        title: "Cost",
        shares_y: false,
        measures: &[
            Measure::new("request", "per request", MetricKey::CostPerRequest, || {
                Axis::linear("cost", Unit::Count)
            }),
            Measure::new("day", "per day", MetricKey::CostPerDay, || Axis::linear("cost", Unit::Count)),
        ],
    },
];

fn task_latency() -> Axis {
    Axis::log("task latency", Unit::Seconds)
}

fn utilization() -> Axis {
    Axis::linear("utilization", Unit::Ratio).covering(0.0, 1.0)
}

fn of_steps() -> Axis {
    Axis::linear("fraction of steps", Unit::Ratio)
}

fn per_task() -> Axis {
    Axis::linear("per task", Unit::Count)
}

impl Subject {
    /// The title of a measure's panel. Empty if the subject has only one measure.
    pub(super) fn panel_title(&self, measure: &Measure) -> String {
        if self.measures.len() > 1 { measure.title.to_owned() } else { String::new() }
    }

    /// The name of a measure's file, if it has one of its own.
    pub(super) fn file_name(&self, measure: &Measure) -> String {
        match self.measures.len() {
            1 => self.name.to_owned(),
            _ => format!("{}_{}", self.name, measure.name),
        }
    }
}

impl Measure {
    const fn new(name: &'static str, title: &'static str, metric: MetricKey, axis: fn() -> Axis) -> Self {
        Measure { name, title, metric, axis, line: None }
    }
}
