//! Decides whether a system holds at a target load, what breaks first, what to change, and what it will cost.
//!
//! A plan is the [`Finding`](crate::answer::Finding) at the target, with a table of other loads. The runs of `ceiling run` give its
//! verdict, and the search of `ceiling find` its ceiling and bottleneck. Measurements outrank runs: the rows of `[origin.table]`
//! answer wherever the runs would contradict them.

mod axis;
mod evidence;
mod framework_defaults;
mod headroom;
mod limits;
mod loads;
mod observations;
mod performance;
mod point;
mod product;
mod query_fit;
mod request;
mod requirements;
mod sharing;
mod simulated;
mod summary;
mod table;
mod unknowns;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::Study;
use ceiling_scenario::Scenario;
use ceiling_search::judge::{Recovery, StoredCaveat, Support};
use ceiling_search::search::what_if::JudgedRuns;

pub use self::axis::{LoadAxis, Unit};
pub use self::evidence::Evidence;
pub use self::framework_defaults::Framework;
pub use self::limits::{LimitRow, Size, Source};
pub use self::performance::Performance;
pub use self::point::Point;
pub use self::product::{Product, ProductState};
pub use self::query_fit::QueryFit;
pub use self::request::{PlanRequest, Target};
pub use self::requirements::{Proviso, Reading, Requirement, RequirementRow};
pub use self::sharing::{Repetition, Sharing, SharingRemark, SharingStrategy, StrategySaving};
pub use self::simulated::PlanRuns;
pub use self::summary::{Assumption, BacktestSummary, Compared, ImportSummary, ParameterSummary};
pub use self::table::{PlanTable, TableReading};
pub use self::unknowns::restates;
use crate::answer::{Bounds, Gap, Interval};
use crate::basis::changes::Change;
use crate::basis::designs::Designs;
use crate::basis::is_recovery_required;
use crate::session::{RequestError, Session};

/// The answer to a [`PlanRequest`]. All its loads are on its axis.
#[derive(Clone)]
pub struct CapacityPlan {
    /// The study that was planned.
    pub study: Study,
    scenario: Scenario,
    /// What the plan was asked.
    pub request: PlanRequest,
    /// The index of the topology in use.
    pub topology: usize,
    /// The unit of the loads, and today's.
    pub axis: LoadAxis,
    /// The load that the verdict is about.
    pub target: f64,
    /// Whether the system holds at the target.
    pub verdict: Support,
    /// The largest load within all limits. It is 0 if no load meets them.
    pub ceiling: Option<Interval>,
    /// The requirement that sets the ceiling.
    pub limited_by: Option<Requirement>,
    /// The load at which the bottleneck saturates.
    pub capacity: Option<Interval>,
    /// The verdict on each requirement at the target.
    pub requirements: Vec<RequirementRow>,
    /// The one among them that gives the verdict, unless the finding does.
    pub deciding_index: Option<usize>,
    /// What the plan does not know, with the most decisive first.
    pub unknowns: Vec<Gap>,
    /// The performance at today's load.
    pub at_today: Performance,
    /// The performance at the target.
    pub at_target: Performance,
    /// The performance at each load that was simulated or measured.
    pub curve: Vec<Performance>,
    /// What the plan rests on.
    pub grounds: Grounds,
}

/// What a plan rests on.
#[derive(Clone, Debug)]
pub enum Grounds {
    /// Runs of the scenario.
    Runs(Box<PlanRuns>),
    /// A plain table, or load tests that the runs would contradict.
    Table(Box<PlanTable>),
}

impl Session<'_> {
    /// Plans the capacity of the session's scenario. `on_stage` gets the purpose of the next runs.
    ///
    /// # Errors
    /// Fails if the scenario has no load that fits the target, or if a run fails.
    pub fn plan_capacity(
        &self,
        request: &PlanRequest,
        on_stage: &dyn Fn(&str),
    ) -> Result<CapacityPlan, RequestError> {
        let stated = with_stated_users(self.study(), request)?;
        let study = stated.as_ref().unwrap_or(self.study());
        let mut plan = match table::plan(study, request)? {
            Some(of_rows) if !table::is_reproduced(study) => of_rows,
            of_rows => {
                let of_runs = simulated::plan(study, request, &self.execution(), on_stage)?;
                of_rows.filter(|of_rows| table::contradicts(of_rows, &of_runs)).unwrap_or(of_runs)
            }
        };
        if is_recovery_required(study.base(), plan.topology) {
            let support = plan.recovery().map_or(Support::Unknown, Recovery::support);
            plan.add_requirement(RequirementRow::new(Requirement::Recovery, support, Reading::Recovery));
        }
        Ok(plan)
    }
}

impl CapacityPlan {
    /// The scenario, with the requirements of the topology in use.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// The name of the topology in use.
    pub fn topology_name(&self) -> &str {
        &self.scenario().topologies[self.topology].name
    }

    /// The runs that the plan rests on.
    pub fn runs(&self) -> Option<&PlanRuns> {
        if let Grounds::Runs(runs) = &self.grounds { Some(runs) } else { None }
    }

    /// The table that it rests on instead.
    pub fn table(&self) -> Option<&PlanTable> {
        if let Grounds::Table(table) = &self.grounds { Some(table) } else { None }
    }

    /// The limited resources, in the order of their saturation.
    pub fn limits(&self) -> &[LimitRow] {
        self.runs().map_or(&[], |runs| &runs.limits)
    }

    /// The ways to reach the target, unless it holds.
    pub fn changes(&self) -> &[Change] {
        self.runs().map_or(&[], |runs| &runs.changes)
    }

    /// The overrides of the first change that reaches the target.
    pub fn first_change(&self) -> Option<Vec<String>> {
        let confirmed = self.changes().iter().find(|change| change.reaches_target == Support::Supported)?;
        Some(confirmed.settings()).filter(|settings| !settings.is_empty())
    }

    /// What each topology needs for the target, if there are several.
    pub fn designs(&self) -> Option<&Designs> {
        self.runs()?.designs.as_ref()
    }

    /// The performance in the runs of a change or a design.
    pub fn performance_of(&self, done: &JudgedRuns) -> Performance {
        let Some(PlanRuns { points, offered_hz, .. }) = self.runs() else { return Performance::default() };
        let table = performance::Table { scenario: self.scenario(), points };
        table.measured(&Point::of(self.target, done.clone()), *offered_hz)
    }

    /// Whether the scenario does not reproduce its input, so that the plan has no estimates.
    pub fn is_contradicted(&self) -> bool {
        self.runs().is_some_and(|runs| runs.evidence.is_contradicted)
    }

    /// The test of recovery at the target.
    pub fn recovery(&self) -> Option<&Recovery> {
        self.runs()?.finding.basis().recovery.as_ref()
    }

    /// The highest utilization that the requirements allow any resource in the runs.
    pub fn utilization_max(&self) -> Option<f64> {
        self.runs().and(utilization_max(self.scenario()))
    }

    /// The failures, losses and guesses in the input.
    pub fn input_caveats(&self) -> Vec<StoredCaveat> {
        unknowns::of_input(self.scenario(), self.runs().and(self.request.report.as_ref()))
    }

    /// The ceiling in agents, unless it rests on a recording, which may hide a limit.
    pub fn firm_ceiling(&self) -> Option<Bounds> {
        let is_of_agents = matches!(self.axis.unit, Unit::Agents | Unit::AgentsOfUsers);
        let ceiling = self.ceiling.filter(|_| is_of_agents && self.verdict != Support::Unknown)?;
        Some(Bounds {
            value: Some(ceiling.value),
            half_width: Some((ceiling.upper - ceiling.value).max(ceiling.value - ceiling.lower)),
            holds_at: Some(ceiling.lower),
            breaks_at: None,
        })
    }

    /// The overrides that put the scenario at the target.
    pub fn settings_at_target(&self) -> Vec<String> {
        let agents = format!("agents=[{}]", self.axis.agent_count_at(self.target));
        [agents].into_iter().chain(self.axis.settings(self.target).unwrap_or_default()).collect()
    }

    /// Adds the verdict on a requirement that defines no ceiling. `observed` is a clause with its value.
    pub fn require(&mut self, requirement: &str, support: Support, observed: &str) {
        let requirement = Requirement::Further(requirement.to_owned());
        self.add_requirement(RequirementRow::new(requirement, support, Reading::Stated(observed.to_owned())));
    }

    /// A requirement that does not hold replaces a yes by its own verdict.
    fn add_requirement(&mut self, row: RequirementRow) {
        if self.verdict == Support::Supported && row.support != Support::Supported {
            self.verdict = row.support;
            self.deciding_index = Some(self.requirements.len());
        }
        self.requirements.push(row);
    }
}

/// A scenario that asks for its users gets those of the target.
fn with_stated_users(study: &Study, request: &PlanRequest) -> Result<Option<Study>, RequestError> {
    let scenario = &study.base().scenario;
    if !scenario.agents.are_searched() || scenario.is_one_job() {
        return Ok(None);
    }
    let Target::Users(count) = request.target else {
        let help = "state them with `--users`, or use `ceiling find` for the most";
        return Err(RequestError::usage("a plan needs a number of users, but `agents` is missing", help));
    };
    Ok(Some(study.with_sources(study.sources().clone().with_override(&format!("agents=[{count}]")))?))
}

/// The highest utilization that the limits allow any resource.
fn utilization_max(scenario: &Scenario) -> Option<f64> {
    let upper = scenario.ceiling.limits.iter().filter(|limit| limit.relation.is_upper());
    upper.filter(|limit| limit.covers(MetricKey::BusiestResource)).map(|limit| limit.level).reduce(f64::min)
}
