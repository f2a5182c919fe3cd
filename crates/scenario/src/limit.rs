//! Evaluates limits such as `"p99 coordination latency < 30 s"`.

use std::fmt;

use ceiling_core::metrics::MetricKey;

use super::Scenario;
use super::document::Mistake;
use super::group::Group;
use super::measurable::has_subject;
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
    /// Whether it stands for an unstated requirement: the utilization of 80 %, the deadline of the backlog, or a tolerance.
    pub is_default: bool,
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

    /// Returns `true` if an upper bound on it bounds waiting: a utilization, a latency, a wait, or the work that is late.
    fn is_of_waiting(self) -> bool {
        use MetricKey::*;
        let Limited::Metric(metric) = self else { return false };
        match metric {
            InboxBusyP50 | InboxBusyP99 | InboxBusyMax | KvUse | OfferedLoad => true,
            LateRatio | LateStarts | BacklogLate | HubWaitRatio | HubTimeMean | HumanMean | ProviderMean => {
                true
            }
            // No queue adds to these latency components.
            DecideMean | StationServiceMean | WireMean | ReplicationMean | PollGapMean | RetryMean => false,
            _ => {
                let is_time = |part: &&str| metric.name().contains(part);
                self.is_utilization()
                    || metric.is_of_latency()
                    || ["_wait_s_", "time_to_first_token_s_", "time_per_output_token_s_"].iter().any(is_time)
            }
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

    /// Whether it allows so much work to be rejected or abandoned that a load beyond the capacity may hold.
    pub fn allows_shedding(&self) -> bool {
        const SHED_RATIO_MIN: f64 = 0.01;
        (self.covers(MetricKey::GivenUp) || self.covers(MetricKey::Rejected)) && self.level > SHED_RATIO_MIN
    }

    /// Whether it constrains a utilization in every period.
    pub fn is_of_utilization(&self) -> bool {
        self.of.is_none() && self.limited.is_utilization()
    }

    /// Whether it must hold while `scenario` works through a backlog.
    ///
    /// A backlog keeps all agents busy, and may use all that it is given. So a limit on utilization applies only if it is
    /// stated next to a deadline or another goal, and never to the agents. With further arrivals, it is about their steady load.
    pub fn applies_to_backlog(&self, scenario: &Scenario) -> bool {
        if !self.limited.is_utilization() {
            return true;
        }
        let is_stated_bound =
            !self.is_default && self.relation.is_upper() && !self.covers(MetricKey::AgentsBusy);
        is_stated_bound && scenario.is_one_job() && !scenario.ceiling.is_of_utilizations()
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
        self.is_of_same_sort(other) && (self.level - other.level).abs() <= 1e-9 * self.level.abs()
    }

    /// The `later` limits, followed by the `earlier` ones that they do not replace in `scenario`. The default, the file
    /// and the flags all merge in this way.
    pub fn merged(scenario: &Scenario, earlier: &[Limit], later: &[Limit]) -> Vec<Limit> {
        let replaces = |new: &Limit, old: &Limit| match old.is_default {
            true => new.has_purpose_of(old) && has_subject(scenario, new),
            false => new.is_of_same_sort(old),
        };
        let remaining = earlier.iter().filter(|old| !later.iter().any(|new| replaces(new, old)));
        later.iter().chain(remaining).cloned().collect()
    }

    /// The texts of those `limits` that are no defaults, as `ceiling.requirements` has them.
    pub fn stated_texts(limits: &[Limit]) -> Vec<String> {
        limits.iter().filter(|limit| !limit.is_default).map(Limit::to_string).collect()
    }

    /// Whether it states what a `default` stands for.
    fn has_purpose_of(&self, default: &Limit) -> bool {
        use MetricKey::{BacklogDoneMax, BacklogLate, CaughtUp};
        let is_of_same_purpose = match default.limited.is_utilization() {
            true => self.limited.is_of_waiting(),
            false => [BacklogDoneMax, CaughtUp, BacklogLate].into_iter().any(|metric| self.covers(metric)),
        };
        is_of_same_purpose && self.relation.is_upper()
    }

    /// Whether both bound the same metric of the same work, from the same side.
    pub(crate) fn is_of_same_sort(&self, other: &Limit) -> bool {
        self.limited == other.limited
            && self.of == other.of
            && self.relation.is_upper() == other.relation.is_upper()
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
