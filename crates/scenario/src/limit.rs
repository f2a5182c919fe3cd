//! Evaluates limits such as `"p99 coordination latency < 30 s"`.

use std::fmt;

use ceiling_core::metrics::MetricKey;

use super::document::Mistake;
use super::group::Group;
use super::requirement::Requirement;

/// The quantity that a limit constrains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limited {
    /// A metric of the runs.
    Metric(MetricKey),
    /// X(N) ÷ (N X(1)): the throughput of N agents divided by N times the throughput of one agent.
    Efficiency,
}

/// The comparison operator of a limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// `<`
    Below,
    /// `<=` or `≤`
    AtMost,
    /// `>`
    Above,
    /// `>=` or `≥`
    AtLeast,
}

/// A condition that must hold at the ceiling: a quantity, an operator and a threshold.
#[derive(Clone, Debug, PartialEq)]
pub struct Limit {
    /// The quantity that is constrained.
    pub limited: Limited,
    /// The comparison operator.
    pub relation: Relation,
    /// The threshold, in the unit of the metric.
    pub level: f64,
    /// The kind of work or the period that it applies to. `None` means all work.
    pub of: Option<Group>,
    /// The limit as written.
    pub text: String,
}

impl Relation {
    /// The spellings of the operators. `<=` and `>=` come first, because `<` and `>` are their prefixes.
    pub(crate) const SIGNS: [(&'static str, Relation); 6] = [
        ("<=", Relation::AtMost),
        (">=", Relation::AtLeast),
        ("≤", Relation::AtMost),
        ("≥", Relation::AtLeast),
        ("<", Relation::Below),
        (">", Relation::Above),
    ];

    /// Whether `value` has this relation to `level`.
    pub fn holds(self, value: f64, level: f64) -> bool {
        match self {
            Relation::Below => value < level,
            Relation::AtMost => value <= level,
            Relation::Above => value > level,
            Relation::AtLeast => value >= level,
        }
    }

    /// Returns `true` for an upper limit (`<` or `<=`).
    pub fn is_upper(self) -> bool {
        matches!(self, Relation::Below | Relation::AtMost)
    }

    /// Returns `true` if a value equal to the threshold violates the limit.
    pub fn is_strict(self) -> bool {
        matches!(self, Relation::Below | Relation::Above)
    }
}

impl Limited {
    /// Returns the unit of the threshold, which is `1` for a plain number or a ratio.
    pub fn unit(self) -> &'static str {
        match self {
            Limited::Metric(metric) => metric.unit(),
            Limited::Efficiency => "1",
        }
    }

    /// Returns `true` for a utilization, which grows roughly in proportion to the load.
    pub fn is_utilization(self) -> bool {
        let utilizations = [
            MetricKey::BusiestResource,
            MetricKey::HottestStation,
            MetricKey::HubCpu,
            MetricKey::AgentsBusy,
            MetricKey::GateBusy,
            MetricKey::ProviderBusy,
            MetricKey::ProviderTokens,
            MetricKey::ProviderRequests,
        ];
        matches!(self, Limited::Metric(metric) if utilizations.contains(&metric))
    }

    /// Returns `true` for a latency, which is underestimated if tasks are unfinished at the end of a run.
    pub fn is_of_latency(self) -> bool {
        match self {
            Limited::Metric(metric) => metric.is_of_latency(),
            Limited::Efficiency => false,
        }
    }
}

impl Limit {
    /// Returns the constrained metric, or `None` for efficiency.
    pub fn figure(&self) -> Option<MetricKey> {
        match self.limited {
            Limited::Metric(metric) => Some(metric),
            Limited::Efficiency => None,
        }
    }

    /// Whether it constrains `metric` for all work.
    pub fn covers(&self, metric: MetricKey) -> bool {
        self.of.is_none() && self.figure() == Some(metric)
    }

    /// Whether it constrains a utilization in every period.
    pub fn is_of_utilization(&self) -> bool {
        self.of.is_none() && self.limited.is_utilization()
    }

    /// Returns `true` if the value `figure` meets the limit.
    pub fn holds(&self, figure: f64) -> bool {
        self.relation.holds(figure, self.level)
    }

    /// Parses a limit.
    ///
    /// # Errors
    /// Fails if the operator is missing, or the metric or threshold is invalid. The error has no source location.
    pub fn from_text(text: &str) -> Result<Limit, Mistake> {
        Requirement::parse(text, &[], &[])?.into_limit()
    }

    /// Whether both limits constrain the same quantity in the same direction, at the same level.
    pub fn is_equivalent(&self, other: &Limit) -> bool {
        (self.limited, self.relation.is_upper()) == (other.limited, other.relation.is_upper())
            && self.of == other.of
            && (self.level - other.level).abs() <= 1e-9 * self.level.abs()
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text.fmt(formatter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> (Limited, Relation, f64) {
        let limit = Limit::from_text(text).unwrap_or_else(|error| panic!("{}", error.message()));
        (limit.limited, limit.relation, limit.level)
    }

    #[test]
    fn a_limit_parses_into_metric_operator_and_threshold() {
        let latency = Limited::Metric(MetricKey::CoordinationLatencyP99);
        assert_eq!(read("p99 coordination latency < 30 s"), (latency, Relation::Below, 30.0));
        assert_eq!(read("hub CPU≤80%"), (Limited::Metric(MetricKey::HubCpu), Relation::AtMost, 0.8));
        assert_eq!(read("efficiency >= 50 %"), (Limited::Efficiency, Relation::AtLeast, 0.5));
        assert_eq!(read("links <= 45"), (Limited::Metric(MetricKey::Links), Relation::AtMost, 45.0));
    }

    #[test]
    fn invalid_limits_are_rejected_with_the_reason() {
        let parse = |text| Limit::from_text(text).map_err(|error| error.message().to_owned());
        assert_eq!(
            parse("hub CPU 80 %"),
            Err("the requirement \"hub CPU 80 %\" has no comparison operator".to_owned())
        );
        assert_eq!(parse("hup CPU <= 80 %"), Err("unknown metric `hup CPU`".to_owned()));
        assert!(
            parse("hub CPU <= 80 ms")
                .is_err_and(|message| message.starts_with("invalid requirement for hub CPU: "))
        );
    }
}
