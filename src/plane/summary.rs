//! The results of a run, as a program sees them.

use ceiling_core::metrics::{
    self, DecisionRecord, KindTraffic, MetricKey, OutcomeSpread, RunCounts, RunStatus, TimelineBin,
};
use serde::{Deserialize, Serialize};

/// A finished run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RunSummary {
    /// How it ended.
    pub status: RunStatus,
    /// Whether the backlog of tasks or polls grew too fast for a steady state. If the status is `NoSteadyState` and
    /// this is `false`, the warm-up did not end.
    pub is_growing: bool,
    /// The metrics, measured in the window.
    pub figures: Figures,
    /// Messages by kind.
    pub traffic: Vec<KindTraffic>,
    /// The name of the most utilized station: `hub`, `inbox 17`.
    pub hottest_station: String,
    /// The counts over the whole run.
    pub counts: RunCounts,
    /// The end of the warm-up, in seconds.
    pub warm_up_s: f64,
    /// Hash of all events of the run, in their order.
    pub digest: u64,
    /// How outcomes spread among interested agents, if tasks have problems.
    pub spread: Option<OutcomeSpread>,
    /// How each problem was answered, in order of completion, if that was logged.
    pub decisions: Vec<DecisionRecord>,
    /// The run over time, if it was recorded.
    pub timeline: Vec<TimelineBin>,
    /// The latencies of each kind of work, then of each arrival phase, if the scenario has any.
    pub groups: Vec<Figures>,
}

impl RunSummary {
    pub(crate) fn wrap(summary: metrics::RunSummary) -> RunSummary {
        RunSummary {
            status: summary.status,
            is_growing: summary.is_growing,
            figures: Figures { own: summary.figures, without_events: summary.without_events },
            traffic: summary.traffic,
            hottest_station: summary.hottest_station,
            counts: summary.counts,
            warm_up_s: summary.warm_up_s,
            digest: summary.digest,
            spread: summary.spread,
            decisions: summary.decisions,
            timeline: summary.timeline,
            groups: summary.groups.into_iter().map(|own| Figures { own, without_events: None }).collect(),
        }
    }

    #[cfg(feature = "session")]
    pub(crate) fn into_inner(self) -> metrics::RunSummary {
        metrics::RunSummary {
            status: self.status,
            is_growing: self.is_growing,
            figures: self.figures.own,
            traffic: self.traffic,
            hottest_station: self.hottest_station,
            counts: self.counts,
            warm_up_s: self.warm_up_s,
            digest: self.digest,
            spread: self.spread,
            decisions: self.decisions,
            timeline: self.timeline,
            without_events: self.figures.without_events,
            groups: self.groups.into_iter().map(|group| group.own).collect(),
        }
    }
}

/// The values of all metrics of a run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Figures {
    own: metrics::Figures,
    /// The run by which a verdict judges the load.
    #[serde(skip)]
    without_events: Option<Box<metrics::RunSummary>>,
}

impl Figures {
    /// The value of `metric`; `None` if it does not apply or has no data.
    pub fn value(&self, metric: MetricKey) -> Option<f64> {
        self.own.value(metric)
    }
}
