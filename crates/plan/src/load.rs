//! The load of a scenario in the user's unit, and the key that sets it.

use ceiling_answer::answer::{Axis, Interval};
use ceiling_answer::plan::ImportSummary;
use ceiling_answer::session::RequestError;
use ceiling_experiment::run::StudyError;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::document::{Mistake, Mistakes};
use ceiling_scenario::{Loaded, VariedKey};
use ceiling_search::search::what_if::Searched;
use ceiling_wording::loads;
use ceiling_wording::terms::Terms;
use serde::{Deserialize, Serialize};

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
    /// The requests per second, if they are the same with any number of agents. Only their posts then raise the load.
    pub(crate) fixed_hz: Option<f64>,
}

impl Unit {
    /// The axis of its loads.
    pub(crate) fn axis(self) -> Axis {
        match self {
            Unit::Users | Unit::AgentsOfUsers => Axis::Users,
            Unit::Agents => Axis::Agents,
            Unit::Rate => Axis::Rate,
        }
    }

    /// Formats a load: `6 users`, `1.20 requests/s`. A count is rounded down.
    pub(crate) fn format(self, load: f64) -> String {
        loads::value(&self.axis(), load)
    }

    /// Formats the ends of an interval: `5 to 6`. Returns `None` if they read the same.
    pub(crate) fn range(self, load: Interval) -> Option<String> {
        loads::ends(&self.axis(), load)
    }

    /// The nearest load that can be simulated.
    pub(crate) fn nearest(self, load: f64) -> f64 {
        if self == Unit::Rate { ceiling_numbers::rounded(load, 6) } else { load.round().max(1.0) }
    }
}

impl LoadAxis {
    pub(crate) fn of(loaded: &Loaded, report: Option<&ImportSummary>) -> Result<LoadAxis, RequestError> {
        let scenario = &loaded.scenario;
        let recorded = loaded.file.recording.as_ref().and_then(|recording| recording.load);
        let recorded = recorded.filter(|_| scenario.replay().counts_users()).map(|users| users.get() as u32);
        let recorded = recorded.or(report.and_then(|report| report.agents));
        let agent_count = recorded
            .filter(|count| scenario.agents.of_cells().contains(count))
            .unwrap_or(scenario.agents.of_first_cell());
        let arrivals = &scenario.workload.arrivals;
        let peak_hz = |count: u32| Some(arrivals.rate_hz(count)? * scenario.peak_load().unwrap_or(1.0));
        if scenario.grows_with_agents() && !scenario.lasts_until_done() {
            let is_imported = scenario.recording.is_some() || report.is_some();
            let are_users =
                matches!(arrivals, ArrivalPlan::Closed { clients_per_agent: 1, agents_per_client: 1, .. });
            let unit = match (is_imported && are_users, Terms::of(scenario).has_users) {
                (true, _) => Unit::Users,
                (false, true) => Unit::AgentsOfUsers,
                (false, false) => Unit::Agents,
            };
            let fixed_hz = peak_hz(1).filter(|_| peak_hz(1) == peak_hz(2));
            return Ok(LoadAxis { unit, today: agent_count.into(), agent_count, key: None, fixed_hz });
        }
        let today = peak_hz(agent_count).unwrap_or(0.0);
        match Searched::key_of_rate(loaded).filter(|_| today > 0.0 && !scenario.lasts_until_done()) {
            Some(key) => Ok(LoadAxis {
                unit: Unit::Rate,
                today: Unit::Rate.nearest(today),
                agent_count,
                key: Some(key),
                fixed_hz: None,
            }),
            None if scenario.recording.is_some() && scenario.lasts_until_done() => {
                let error = Mistake::new("nearly all recorded requests were in progress at once, so they are a backlog without an arrival rate")
                    .help("record for longer, or use `ceiling run` on the imported scenario with a `workload.backlog.deadline`");
                Err(StudyError::Mistakes(Mistakes::of_file("the recording", error)).into())
            }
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
}
