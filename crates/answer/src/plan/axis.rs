//! The load of a scenario in the user's unit, and the key that sets it.

use ceiling_experiment::run::StudyError;
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::{counted, rounded, significant, with_separators};
use ceiling_scenario::document::{Mistake, Mistakes};
use ceiling_scenario::{Loaded, Scenario, VariedKey};
use ceiling_search::search::what_if::{Searched, Variant};
use ceiling_search::search::{Ending, FoundCeiling};
use serde::Serialize;

use super::{PlanRequest, Target};
use crate::answer::{Axis, Interval};
use crate::session::RequestError;

/// The largest target, in any unit.
const LOAD_MAX: f64 = 1e9;

/// The unit of a plan's loads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Unit {
    /// The users of an imported system.
    Users,
    /// Agents that bring their own work.
    Agents,
    /// Agents that each serve one user. The released JSON calls them agents.
    #[serde(rename = "agents")]
    AgentsOfUsers,
    /// Requests per second.
    #[serde(rename = "requests/s")]
    Rate,
    /// Multiples of the file's load, whose kinds of work have streams.
    #[serde(rename = "times")]
    Factor,
}

/// How a scenario's load is varied. With phases, a rate is that of the peak.
#[derive(Clone, Debug)]
pub struct LoadAxis {
    /// The unit of all loads.
    pub unit: Unit,
    /// Today's load.
    pub today: f64,
    /// Today's number of agents.
    pub agent_count: u32,
    /// The key to which the rate is proportional. Without one, the load is the number of agents.
    pub(super) key: Option<VariedKey>,
    /// The requests per second, if they are the same with any number of agents. Only their posts then raise the load.
    pub(super) fixed_hz: Option<f64>,
}

impl Unit {
    /// The nearest load that can be simulated.
    pub(super) fn nearest(self, load: f64) -> f64 {
        if matches!(self, Unit::Rate | Unit::Factor) { rounded(load, 6) } else { load.round().max(1.0) }
    }

    /// A load in the message of an error.
    fn in_error(self, load: f64) -> String {
        match self {
            Unit::Users | Unit::AgentsOfUsers => counted(load, "user"),
            Unit::Agents => counted(load, "agent"),
            Unit::Rate => with_separators(&significant(load, 3)) + " requests/s",
            Unit::Factor => with_separators(&significant(load, 3)) + " × the file's load",
        }
    }
}

impl LoadAxis {
    /// The axis of a scenario for a `request`. The report of its import knows today's agents.
    pub(super) fn of(loaded: &Loaded, request: &PlanRequest) -> Result<LoadAxis, RequestError> {
        let (scenario, report) = (&loaded.scenario, request.report.as_ref());
        if let Some(key) = VariedKey::of_streams(&loaded.file).filter(|_| !scenario.lasts_until_done()) {
            let key = Some(with_factors(key, request)?.0);
            return Ok(LoadAxis {
                unit: Unit::Factor,
                today: 1.0,
                agent_count: scenario.agents.of_first_cell(),
                key,
                fixed_hz: None,
            });
        }
        if let Some((kind, _)) = request.kind_factors.first() {
            let message = format!("`--scale {kind}=…` needs kinds of work with their own arrivals");
            return Err(RequestError::usage(
                message,
                "set `arrivals` in `[[workload.kind]]`, or give only a factor",
            ));
        }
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
            let unit = match () {
                () if is_imported && are_users => Unit::Users,
                () if scenario.agents_are_users() && scenario.recording.is_none() => Unit::AgentsOfUsers,
                () => Unit::Agents,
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

    /// The axis of a table, whose rows count users.
    pub(super) fn of_users(today: f64) -> LoadAxis {
        LoadAxis { unit: Unit::Users, today, agent_count: today as u32, key: None, fixed_hz: None }
    }

    /// The axis on which answers state its loads.
    pub fn of_answer(&self) -> Axis {
        match self.unit {
            Unit::Users | Unit::AgentsOfUsers => Axis::Users,
            Unit::Agents => Axis::Agents,
            Unit::Rate => Axis::Rate,
            Unit::Factor => Axis::Factor(self.key.iter().flat_map(|key| key.streams.clone()).collect()),
        }
    }

    /// The load that the target of a `request` stands for.
    pub(super) fn load(&self, request: &PlanRequest) -> Result<f64, RequestError> {
        let today = self.unit.in_error(self.today);
        let load = match (request.target, self.unit) {
            (Target::Today | Target::Scale(_), Unit::Factor) => self
                .key
                .clone()
                .map_or(Ok(1.0), |key| with_factors(key, request).map(|(_, factor)| factor))?,
            (_, Unit::Factor) => {
                let message = "`--rate` and `--users` need a single stream, but the kinds of work have their own arrivals";
                return Err(RequestError::usage(
                    message,
                    "use `--scale 5` for all of them, or `--scale KIND=5` for one",
                ));
            }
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
                format!("the target must be above zero and at most {}", self.unit.in_error(LOAD_MAX)),
                format!("today's load is {today}"),
            )),
        }
    }

    /// Whether the load is a rate or a factor of rates, which the agents only serve.
    pub fn is_rate(&self) -> bool {
        self.key.is_some()
    }

    /// The factor by which the peak phase raises the rate of `scenario`.
    pub fn peak_factor(&self, scenario: &Scenario) -> Option<f64> {
        scenario.peak_load().filter(|factor| *factor != 1.0 && self.unit == Unit::Rate)
    }

    /// The variable of the search.
    pub(super) fn searched(&self) -> Searched {
        self.key.clone().map_or(Searched::Agents, Searched::Load)
    }

    /// The load at a value of that variable.
    pub(super) fn of_searched(&self, value: f64) -> f64 {
        self.key.as_ref().map_or(value, |key| value / key.value * self.today)
    }

    /// The largest load within all limits, if a search has `found` it. It is 0 if no load meets them.
    pub(super) fn ceiling_of(&self, found: &FoundCeiling) -> Option<Interval> {
        let Interval { value, lower, upper } = match (found.estimate, found.holds_at, found.breaks_at) {
            (_, Some(holds_at), Some(breaks_at)) if breaks_at < holds_at => return None,
            (None, None, _) if found.ending == Ending::BudgetSpent => return None,
            (_, None, Some(_)) => Interval::around(0.0, 0.0),
            _ if found.violation().is_some() => return None,
            (Some(estimate), ..) => Interval::of(estimate),
            (None, Some(value), Some(upper)) => Interval { value, lower: value, upper },
            (None, _, None) => return None,
        };
        let [value, lower, upper] = [value, lower, upper].map(|value| self.of_searched(value));
        Some(Interval { value, lower, upper })
    }

    /// The load at which throughput peaks, if a KV cache collapses beyond it.
    pub(super) fn peak_of(&self, found: &FoundCeiling) -> Option<Interval> {
        let peak = found.peak()?;
        Some(Interval::around(self.of_searched(peak.top.value), self.of_searched(peak.half_width)))
    }

    /// The agents at `load`.
    pub(super) fn agent_count_at(&self, load: f64) -> u32 {
        self.key.as_ref().map_or(load as u32, |key| key.agent_count(load).unwrap_or(self.agent_count))
    }

    /// The overrides that set a rate.
    pub(super) fn settings(&self, load: f64) -> Option<Vec<String>> {
        let key = self.key.as_ref()?;
        let value = key.value * load / self.today;
        Some(key.settings(if key.is_whole { value.round().max(1.0) } else { rounded(value, 6) }))
    }

    /// `variant`, which must have today's load, at `load`.
    pub(super) fn variant_at<'a>(&self, variant: &Variant<'a>, load: f64) -> Variant<'a> {
        variant
            .with(self.settings(load).filter(|_| load != self.today).unwrap_or_default())
            .with_agents(self.agent_count_at(load))
    }
}

/// Gives each stream of the common factor `key` the power of it with which it reaches the factor that a `request` has for it.
/// Also returns the value that the target then has: the largest factor, unless no stream grows.
fn with_factors(mut key: VariedKey, request: &PlanRequest) -> Result<(VariedKey, f64), RequestError> {
    let mut factors =
        vec![if let Target::Scale(factor) = request.target { factor } else { 1.0 }; key.streams.len()];
    for (name, factor) in &request.kind_factors {
        let Some(index) = key.streams.iter().position(|stream| stream.kinds.contains(name)) else {
            let names: Vec<String> = key.streams.iter().flat_map(|stream| stream.kinds.clone()).collect();
            let help = format!("the kinds of work are `{}`", names.join("`, `"));
            return Err(RequestError::usage(format!("`--scale` names the unknown kind `{name}`"), help));
        };
        if key.streams[index].kinds.len() > 1 {
            let message = format!(
                "`{name}` cannot be scaled alone, because it shares `workload.arrivals` with other kinds"
            );
            return Err(RequestError::usage(message, "give it its own `arrivals`"));
        }
        factors[index] = *factor;
    }
    let [least, most] = [f64::min, f64::max].map(|choose| factors.iter().copied().fold(1.0, choose));
    let leading = if most > 1.0 { most } else { least };
    for (stream, factor) in key.streams.iter_mut().zip(factors) {
        stream.exponent = if leading == 1.0 { 1.0 } else { libm::log(factor) / libm::log(leading) };
    }
    Ok((key, leading))
}
