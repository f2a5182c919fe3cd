//! The limits, expectations, claims and sweep maps of version 0.1.0, which name a [`Metric`].

use std::fmt;

use ceiling_core::metrics::{Metric, MetricKey};
use ceiling_scenario as current;
use ceiling_scenario::document::Mistake;
use ceiling_scenario::{Bounds, Relation, Sizes, StatementKind, Subject};

use crate::released::{Released, TooNew};

released_enum! {
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    Limited = current::Limited, "this kind of limit" { Efficiency;; Metric(Metric) }
}

impl Limited {
    pub fn unit(self) -> &'static str {
        self.to_current().unit()
    }

    pub fn is_busy_share(self) -> bool {
        self.to_current().is_busy_share()
    }

    pub fn is_of_latency(self) -> bool {
        self.to_current().is_of_latency()
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Limit {
    pub limited: Limited,
    pub relation: Relation,
    pub level: f64,
    pub text: String,
}

impl Limit {
    pub fn figure(&self) -> Option<Metric> {
        match self.limited {
            Limited::Metric(metric) => Some(metric),
            Limited::Efficiency => None,
        }
    }

    pub fn holds(&self, figure: f64) -> bool {
        self.relation.holds(figure, self.level)
    }

    pub fn from_text(text: &str) -> Result<Limit, Mistake> {
        Limit::try_from_current(&current::Limit::from_text(text)?).map_err(Mistake::from)
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text.fmt(formatter)
    }
}

impl Released for Limit {
    type Current = current::Limit;

    fn to_current(&self) -> current::Limit {
        let written = current::Limit::from_text(&self.text).ok().map(|limit| limit.limited);
        let written = written.filter(|written| as_shown(*written).is_ok_and(|shown| shown == self.limited));
        let limited = written.unwrap_or_else(|| self.limited.to_current());
        current::Limit {
            limited,
            relation: self.relation,
            level: self.level,
            of: None,
            text: self.text.clone(),
        }
    }

    fn try_from_current(current: &current::Limit) -> Result<Limit, TooNew> {
        if current.of.is_some() {
            return Err(TooNew("a requirement on a kind or a period".to_owned()));
        }
        let limited = as_shown(current.limited)?;
        Ok(Limit { limited, relation: current.relation, level: current.level, text: current.text.clone() })
    }
}

/// Version 0.2.0 shows a limit on one of its new metrics with a similar metric. Nothing is lost, because the limit's text
/// restores the true one. This list is closed: a limit on a later metric is an error.
fn as_shown(limited: current::Limited) -> Result<Limited, TooNew> {
    use MetricKey as Key;
    let current::Limited::Metric(metric) = limited else { return Limited::try_from_current(&limited) };
    Ok(Limited::Metric(match metric {
        Key::TaskLatencyP95
        | Key::FirstTokenP90
        | Key::FirstTokenP95
        | Key::FirstTokenP99
        | Key::OutputTokenP90
        | Key::OutputTokenP95
        | Key::OutputTokenP99 => Metric::TaskLatencyP99,
        Key::CoordinationLatencyP95 => Metric::CoordinationLatencyP99,
        Key::CostPerRequest | Key::CostPerDay | Key::CacheExpiryCost => Metric::Cost,
        Key::ModelCalls | Key::ToolCalls | Key::Subagents | Key::RefusedSubagents | Key::Compactions => {
            Metric::Solves
        }
        Key::CacheHits => Metric::Reuse,
        Key::CallsInService => Metric::HubLevelMean,
        Key::Fallbacks | Key::Rejected => Metric::GivenUp,
        Key::OversizedCalls => Metric::CallFailures,
        Key::FirstTokenMean | Key::OutputTokenMean => Metric::TaskLatencyMean,
        Key::FirstTokenP50 | Key::OutputTokenP50 => Metric::TaskLatencyP50,
        Key::OutputRate => Metric::Throughput,
        Key::KvUse | Key::MeasuredLoad => Metric::ProviderBusy,
        Key::Preemptions => Metric::ProviderRefusals,
        Key::Evictions => Metric::InputTokens,
        Key::AdmissionWaitMean => Metric::WaitForAgentMean,
        other => Metric::try_from_current(&other)?,
    }))
}

released_struct! {
    #[derive(Clone, Debug, PartialEq)]
    CeilingQuestion = current::CeilingQuestion {
        is_stability_asked: bool, agent_count_max: u32, precision: f64, event_count_max: u64; limits: Vec<Limit>
    }
    fn is_of_busy_shares() -> bool;
}

released_enum! {
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    Measure = current::Measure, "this kind of check" { Ceiling;; Figure(Metric), Slope(Metric), Crossover(Metric) }
}

impl Measure {
    pub fn metric(self) -> Option<Metric> {
        Released::from_current(&self.to_current().metric())
    }

    pub fn aggregation(self) -> &'static str {
        self.to_current().aggregation()
    }

    pub fn is_searched(self) -> bool {
        self.to_current().is_searched()
    }
}

released_struct! {
    #[derive(Clone, Debug, PartialEq)]
    Statement = current::Statement {
        kind: StatementKind, says: String, source: Option<String>, quote: Option<String>, why: Option<String>,
        subject: Subject, group: Option<usize>, sizes: Sizes, at: Vec<(String, String)>, bounds: Bounds, path: String,
        line: Option<usize>; measure: Measure
    }
}

released_struct! {
    #[derive(Clone, Debug, PartialEq)]
    SweepMap = current::SweepMap { levels: Vec<f64>; metric: Metric }
}
