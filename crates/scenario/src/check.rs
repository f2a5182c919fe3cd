//! Validated expectations and claims.

use std::fmt;

use ceiling_core::metrics::MetricKey;

use crate::Scenario;
use crate::limit::{Limit, Limited, Relation};

/// The key that lists requirements.
pub(crate) const REQUIRE: &str = "require";

/// An expectation or claim that is checked against the results.
#[derive(Clone, Debug, PartialEq)]
pub struct ScenarioCheck {
    /// Whether this is an expectation or a claim.
    pub kind: CheckKind,
    /// A one-line description.
    pub says: String,
    /// The author and publication. A claim always has a source.
    pub source: Option<String>,
    /// A quotation from the source.
    pub quote: Option<String>,
    /// An explanation of why it holds or fails.
    pub why: Option<String>,
    /// The value that is checked.
    pub measure: Measure,
    /// The topology, or the pair of topologies, that is checked.
    pub subject: Subject,
    /// The index of the kind of work or the period, with the kinds first. `None` means all work.
    pub group: Option<usize>,
    /// The agent counts to check, or the range to search.
    pub sizes: Sizes,
    /// The sweep values to check, as pairs of a key and a value as written. If empty, all values are checked.
    pub at: Vec<(String, String)>,
    /// The bounds, in the unit of the metric. Slopes and ratios have no unit.
    pub bounds: Bounds,
    /// The path in the scenario, such as `expect[0]`.
    pub path: String,
    /// The line in the scenario file. `None` if it comes from the command line.
    pub line: Option<usize>,
}

impl ScenarioCheck {
    /// Whether it comes from `require`, which `run --require` sets.
    pub fn is_requirement(&self) -> bool {
        self.path.starts_with(REQUIRE)
    }

    /// Whether it is a requirement, or an expectation on the command line. Neither changes what the scenario asks.
    pub fn is_added_check(&self) -> bool {
        self.is_requirement() || self.line.is_none()
    }

    /// The limit that it puts on one topology, if it is a requirement of that form.
    pub fn limit(&self, scenario: &Scenario) -> Option<Limit> {
        let limited = match (self.measure, self.subject) {
            (Measure::Figure(metric), Subject::Topology(_)) => Limited::Metric(metric),
            (Measure::Efficiency, _) => Limited::Efficiency,
            _ => return None,
        };
        let (relation, level) = match (self.bounds.lower, self.bounds.upper) {
            (Some(bound), _) => {
                (if bound.is_strict { Relation::Above } else { Relation::AtLeast }, bound.level)
            }
            (_, bound) => (if bound?.is_strict { Relation::Below } else { Relation::AtMost }, bound?.level),
        };
        let of = self.group.and_then(|index| scenario.group(index));
        self.is_requirement().then(|| Limit {
            limited,
            relation,
            level,
            of,
            text: self.says.clone(),
            is_default: false,
        })
    }
}

/// Distinguishes expectations from claims.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CheckKind {
    /// A condition that the results must meet.
    Expectation,
    /// An assertion from another source that is tested against the results.
    Claim,
}

impl CheckKind {
    /// Returns the name of its table in a scenario file.
    pub fn name(self) -> &'static str {
        match self {
            CheckKind::Expectation => "expect",
            CheckKind::Claim => "claim",
        }
    }
}

/// The value that an expectation or claim checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measure {
    /// The value of a metric.
    Figure(MetricKey),
    /// The slope of log(metric) against log(agent count).
    Slope(MetricKey),
    /// The throughput per agent, divided by that of the smallest swarm. Only a requirement has it.
    Efficiency,
    /// The largest agent count within the limits in `[ceiling]`, found by a search.
    Ceiling,
    /// The largest agent count that also recovers from a stall. Only a requirement has it.
    RecoveryCeiling,
    /// The agent count at which two topologies swap rank on a metric, found by a search.
    Crossover(MetricKey),
}

impl Measure {
    /// Returns the metric, or `None` for a ceiling or an efficiency.
    pub fn metric(self) -> Option<MetricKey> {
        match self {
            Measure::Figure(metric) | Measure::Slope(metric) | Measure::Crossover(metric) => Some(metric),
            Measure::Efficiency | Measure::Ceiling | Measure::RecoveryCeiling => None,
        }
    }

    /// Returns the name of the aggregation, such as `p99` or `slope`. It is empty for a metric without a statistic.
    pub fn aggregation(self) -> &'static str {
        match self {
            Measure::Figure(metric) => metric.words().1.unwrap_or(""),
            Measure::Slope(_) => "slope",
            Measure::Efficiency => "efficiency",
            Measure::Ceiling => "ceiling",
            Measure::RecoveryCeiling => "recovery_ceiling",
            Measure::Crossover(_) => "crossover",
        }
    }

    /// Returns `true` if the value comes from a search instead of the scenario's cells.
    pub fn is_searched(self) -> bool {
        matches!(self, Measure::Ceiling | Measure::RecoveryCeiling | Measure::Crossover(_))
    }
}

/// The topologies that a check applies to, by their index in the scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// One topology.
    Topology(usize),
    /// The value of the first topology divided by that of the second, paired by replicate.
    Ratio(usize, usize),
    /// The value of the first topology minus that of the second, paired by replicate.
    Difference(usize, usize),
}

impl Subject {
    /// Returns the indices of the topologies.
    pub fn topologies(self) -> Vec<usize> {
        match self {
            Subject::Topology(one) => vec![one],
            Subject::Ratio(one, other) | Subject::Difference(one, other) => vec![one, other],
        }
    }
}

/// The agent counts at which an expectation or claim must hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Sizes {
    /// Each of the listed counts.
    Each(Vec<u32>),
    /// All simulated counts in this inclusive range.
    Between(u32, u32),
    /// No counts: the search is skipped, because the command line overrides `agents`.
    None,
}

/// A lower or upper bound.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Bound {
    /// The threshold.
    pub level: f64,
    /// Whether a value equal to the threshold violates the bound.
    pub is_strict: bool,
}

/// A lower bound, an upper bound, or both.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Bounds {
    /// The lower bound.
    pub lower: Option<Bound>,
    /// The upper bound.
    pub upper: Option<Bound>,
}

impl Bounds {
    /// Returns `true` if no value can meet both bounds.
    pub fn are_contradictory(&self) -> bool {
        match (self.lower, self.upper) {
            (Some(lower), Some(upper)) => {
                let is_open = lower.is_strict || upper.is_strict;
                lower.level > upper.level || (lower.level == upper.level && is_open)
            }
            _ => false,
        }
    }

    /// Formats the bounds for display, with `level` formatting each threshold.
    pub fn words(&self, level: impl Fn(f64) -> String) -> String {
        self.inequalities("≥", "≤", level)
    }

    fn inequalities(&self, at_least: &str, at_most: &str, level: impl Fn(f64) -> String) -> String {
        let lower = self.lower.map(|bound| (if bound.is_strict { ">" } else { at_least }, bound.level));
        let upper = self.upper.map(|bound| (if bound.is_strict { "<" } else { at_most }, bound.level));
        let parts = lower.into_iter().chain(upper);
        parts.map(|(sign, number)| format!("{sign} {}", level(number))).collect::<Vec<String>>().join(", ")
    }
}

/// The machine-readable form, with ASCII operators.
impl fmt::Display for Bounds {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.inequalities(">=", "<=", |level| level.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bounds(lower: f64, upper: f64, is_strict: bool) -> Bounds {
        let bound = |level| Some(Bound { level, is_strict });
        Bounds { lower: bound(lower), upper: bound(upper) }
    }

    #[test]
    fn bounds_that_exclude_every_value_are_contradictory() {
        let given = [(1.0, 2.0, true), (1.0, 1.0, false), (1.0, 1.0, true), (2.0, 1.0, false)];
        let found =
            given.map(|(lower, upper, is_strict)| bounds(lower, upper, is_strict).are_contradictory());
        assert_eq!(found, [false, false, true, true]);
    }

    #[test]
    fn bounds_are_formatted_as_inequalities() {
        assert_eq!(bounds(0.5, 2.0, true).to_string(), "> 0.5, < 2");
        let upper = Bounds { lower: None, ..bounds(0.0, 0.8, false) };
        assert_eq!(upper.to_string(), "<= 0.8");
        assert_eq!(upper.words(|level| format!("{} %", 100.0 * level)), "≤ 80 %");
    }
}
