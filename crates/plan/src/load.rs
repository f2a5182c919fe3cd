//! The load of a scenario in the user's unit, and the key that sets it.

use ceiling_import::summary::ImportSummary;
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::counted;
use ceiling_scenario::{Loaded, VariedKey};
use ceiling_study::analysis::Estimate;
use ceiling_study::session::RequestError;
use ceiling_wording::basis::Ranged;
use ceiling_wording::gaps::times;
use ceiling_wording::phrases::integer;
use ceiling_wording::replay::amount;
use ceiling_wording::terms::Terms;
use serde::{Deserialize, Serialize};

use crate::performance::Interval;

/// The largest target, in any unit.
const LOAD_MAX: f64 = 1e9;

/// The load to plan for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Target {
    /// Today's load.
    #[default]
    Today,
    /// A multiple of today's load.
    Scale(f64),
    /// A number of users or agents.
    Users(u64),
    /// Requests per second.
    Rate(f64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Unit {
    Users,
    Agents,
    /// Agents that each serve one user. The released JSON calls them agents.
    #[serde(rename = "agents")]
    AgentsOfUsers,
    #[serde(rename = "requests/s")]
    Rate,
}

/// How a scenario's load is varied. With phases, a rate is that of the peak.
#[derive(Clone, Debug)]
pub(crate) struct LoadAxis {
    pub(crate) unit: Unit,
    pub(crate) today: f64,
    /// Today's number of agents.
    pub(crate) agent_count: u32,
    /// The key to which the rate is proportional. Without one, the load is the number of agents.
    pub(crate) key: Option<VariedKey>,
}

impl Unit {
    /// Formats a load: `6 users`, `1.20 requests/s`. A count is rounded down.
    pub(crate) fn format(self, load: f64) -> String {
        let noun = if self == Unit::Agents { "agent" } else { "user" };
        match self {
            Unit::Rate => {
                let (unit_s, symbol) = rate_unit(load);
                format!("{} requests/{symbol}", amount(load * unit_s))
            }
            _ if load > 0.0 && whole(load) == 0.0 => format!("less than 1 {noun}"),
            _ => counted(whole(load), noun),
        }
    }

    /// Formats the ends of an interval, in the unit of its value: `5 to 6`. Returns `None` if they read the same.
    pub(crate) fn range(self, load: Interval) -> Option<String> {
        let [lower, upper] = [load.lower, load.upper].map(|end| match self {
            Unit::Rate => amount(rate_unit(load.value).0 * end),
            _ => integer(whole(end)),
        });
        (lower != upper).then(|| format!("{lower} to {upper}"))
    }

    /// Formats a load with the `ends` of its range. Returns `None` unless that range is wider than its interval.
    pub(crate) fn with_range(self, load: Interval, ends: [f64; 2]) -> Option<String> {
        let (factor, unit) = match self {
            Unit::Rate => (rate_unit(load.value).0, format!(" requests/{}", rate_unit(load.value).1)),
            Unit::Users | Unit::AgentsOfUsers => (1.0, " users".to_owned()),
            Unit::Agents => (1.0, " agents".to_owned()),
        };
        let estimate = Estimate {
            mean: factor * load.value,
            half_width: Some(factor * (load.upper - load.lower) / 2.0),
            count: 1,
        };
        Some(Ranged::of(estimate, ends.map(|end| factor * end), self != Unit::Rate)?.with_unit(&unit))
    }

    /// The nearest load that can be simulated.
    pub(crate) fn nearest(self, load: f64) -> f64 {
        if self == Unit::Rate { ceiling_numbers::rounded(load, 6) } else { load.round().max(1.0) }
    }
}

/// Rounds a count down, unless only a floating-point error keeps it below a whole number.
fn whole(count: f64) -> f64 {
    (count.max(0.0) + 1e-9).floor()
}

/// The seconds and the symbol of the unit in which a rate is written.
fn rate_unit(rate_hz: f64) -> (f64, &'static str) {
    if rate_hz >= 0.01 || rate_hz == 0.0 { (1.0, "s") } else { (3_600.0, "h") }
}

impl LoadAxis {
    pub(crate) fn of(loaded: &Loaded, report: Option<&ImportSummary>) -> Result<LoadAxis, RequestError> {
        let scenario = &loaded.scenario;
        let recorded = loaded.file.recording.as_ref().and_then(|recording| recording.load);
        let recorded = recorded.filter(|_| scenario.counts_users()).map(|users| users.get() as u32);
        let recorded = recorded.or(report.and_then(|report| report.agents));
        let agent_count = recorded
            .filter(|count| scenario.agent_counts.contains(count))
            .unwrap_or(scenario.agent_counts[0]);
        let arrivals = &scenario.workload.arrivals;
        if scenario.grows_with_agents() && !scenario.lasts_until_done() {
            let is_imported = scenario.recording.is_some() || report.is_some();
            let are_users =
                matches!(arrivals, ArrivalPlan::Closed { clients_per_agent: 1, agents_per_client: 1, .. });
            let unit = match (is_imported && are_users, Terms::of(scenario).has_users) {
                (true, _) => Unit::Users,
                (false, true) => Unit::AgentsOfUsers,
                (false, false) => Unit::Agents,
            };
            return Ok(LoadAxis { unit, today: agent_count.into(), agent_count, key: None });
        }
        let key = match arrivals {
            ArrivalPlan::Bursts { .. } => "workload.arrivals.bursts.count",
            ArrivalPlan::Trace(_) => "workload.arrivals.trace.speed",
            _ => "workload.arrivals.rate",
        };
        let today = arrivals.rate_hz(agent_count).unwrap_or(0.0) * scenario.peak_load().unwrap_or(1.0);
        match VariedKey::in_file(&loaded.file, key).filter(|_| today > 0.0 && !scenario.lasts_until_done()) {
            Some(key) => Ok(LoadAxis {
                unit: Unit::Rate,
                today: Unit::Rate.nearest(today),
                agent_count,
                key: Some(key),
            }),
            None => Err(RequestError::usage(
                "a plan needs a load that keeps arriving, but this scenario has none",
                "use `ceiling find` to size a system for a backlog",
            )),
        }
    }

    /// The load that `target` stands for.
    pub(crate) fn load(&self, target: Target) -> Result<f64, RequestError> {
        let today = self.unit.format(self.today);
        let load = match (target, self.unit) {
            (Target::Today, _) => self.today,
            (Target::Scale(factor), Unit::Rate) => factor * self.today,
            // A count is rounded up, so that a small growth is never taken for none.
            (Target::Scale(factor), _) => (factor * self.today * (1.0 - 1e-12)).ceil(),
            (Target::Users(count), Unit::Users | Unit::Agents | Unit::AgentsOfUsers) => count as f64,
            (Target::Rate(hz), Unit::Rate) => hz,
            (Target::Users(_), Unit::Rate) => {
                let message =
                    format!("the load of this system is a rate ({today} today), not a number of users");
                return Err(RequestError::usage(message, "use `--rate` or `--scale`"));
            }
            (Target::Rate(_), _) => {
                let message = format!("the load of this system is a count ({today} today), not a rate");
                return Err(RequestError::usage(message, "use `--users` or `--scale`"));
            }
        };
        match load > 0.0 && load <= LOAD_MAX {
            true => Ok(self.unit.nearest(load)),
            false => Err(RequestError::usage(
                format!("the target must be above zero and at most {}", self.unit.format(LOAD_MAX)),
                format!("today's load is {today}"),
            )),
        }
    }

    /// The load at a value of the searched variable.
    pub(crate) fn of_searched(&self, value: f64) -> f64 {
        self.key.as_ref().map_or(value, |key| value / key.value * self.today)
    }

    /// The override that sets a rate.
    pub(crate) fn assignment(&self, load: f64) -> Option<String> {
        let key = self.key.as_ref()?;
        let value = key.value * load / self.today;
        Some(key.assignment(if key.is_whole {
            value.round().max(1.0)
        } else {
            ceiling_numbers::rounded(value, 6)
        }))
    }

    /// Formats a load with its ratio to today's: `60 users (10 × today)`.
    pub(crate) fn with_scale(&self, load: f64) -> String {
        match load == self.today {
            true => format!("today's {}", self.unit.format(load)),
            false => format!("{} ({} today)", self.unit.format(load), times(load / self.today)),
        }
    }
}
