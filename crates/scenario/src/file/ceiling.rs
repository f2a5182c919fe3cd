//! The `[ceiling]` table and its validation.

use std::num::NonZeroU32;

use ceiling_core::quantities::Share;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ScenarioFile;
use super::recovery::RecoveryQuestion;
use super::workload::{ArrivalsFile, BurstsFile};
use crate::Scenario;
use crate::document::{Findings, Mistake};
use crate::limit::Limit;
use crate::requirement::Requirement;

/// The maximum number of agents. It leaves space in the event calendar for a few events per agent.
pub(crate) const AGENT_COUNT_MAX: u32 = 4_000_000;

/// A resolved scenario has a list of only this text where its file states no requirement.
const DEFAULT_REQUIREMENT: &str = "busiest resource <= 80 %";

/// The requirements that define the ceiling (the largest load that meets them all), and the settings of the search for it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Ceiling")]
pub struct CeilingFile {
    /// The requirements (SLOs or SLAs). Each is a metric, an operator (`<`, `<=`, `>` or `>=`) and a value, such as
    /// `"p99 coordination latency < 30 s"`. It may start with a kind of work, or end with `during` and a phase or `the fault`. In `"efficiency >= 50 %"`, efficiency is the throughput of N agents divided
    /// by N times the throughput per agent at the smallest possible agent count. Default: peak utilization of at most
    /// 80 %, which applies unless a requirement bounds a utilization, a latency or lateness that the scenario has, or the
    /// backlog has a deadline.
    pub requirements: Vec<String>,
    /// Also require a stable system, in which the backlog does not grow. Default: true.
    pub stable: bool,
    /// The largest agent count to try. Default: 100,000.
    pub agents_max: NonZeroU32,
    /// The target precision. The search stops adding replicates when the half-width of the 95 % confidence interval is
    /// within this fraction of the ceiling. At the default value, a search for the needed agents also stops once
    /// their whole number is settled. Default: 1.5 %.
    pub precision: Share,
    /// The maximum number of events that the search simulates per topology. Default: 2,000,000,000 (a few minutes).
    pub events_max: u64,
}

impl Default for CeilingFile {
    fn default() -> Self {
        CeilingFile {
            requirements: vec![DEFAULT_REQUIREMENT.to_owned()],
            stable: true,
            agents_max: NonZeroU32::new(100_000).unwrap_or(NonZeroU32::MAX),
            precision: Share::new(0.015).expect("0.015 is a valid fraction"),
            events_max: 2_000_000_000,
        }
    }
}

/// The validated limits and settings of a ceiling search.
#[derive(Clone, Debug, PartialEq)]
pub struct CeilingQuestion {
    /// The limits that the results must meet.
    pub limits: Vec<Limit>,
    /// Whether the system must also be stable, so that the backlog does not grow.
    pub is_stability_asked: bool,
    /// The largest agent count to try.
    pub agent_count_max: u32,
    /// The half-width of the 95 % confidence interval, as a fraction of the ceiling, at which the search stops. It is
    /// above zero.
    pub precision: f64,
    /// The maximum number of events in all runs of a search.
    pub event_count_max: u64,
    /// The stall from which a supported load must recover, if the scenario asks about one.
    pub recovery: Option<RecoveryQuestion>,
}

impl CeilingQuestion {
    /// Whether the precision is the default, which a command may adapt to what it prints.
    pub fn has_default_precision(&self) -> bool {
        self.precision == CeilingFile::default().precision.get()
    }

    /// Returns `true` if there is at least one limit and all limits are on the utilization in any period.
    pub fn is_of_utilizations(&self) -> bool {
        !self.limits.is_empty() && self.limits.iter().all(Limit::is_of_utilization)
    }
}

/// Validates `[ceiling]` and applies its defaults. The limits are only those of its list, until [`merge_limits`].
pub(crate) fn question(scenario: &ScenarioFile, findings: &mut Findings) -> CeilingQuestion {
    let file = scenario.ceiling.clone().unwrap_or_default();
    let limits = listed_limits(scenario, &file, findings);
    if file.precision.get() <= 0.0 {
        let error = Mistake::new("`precision` must be above zero").at("ceiling.precision");
        findings.report(error.help("use a value such as \"1 %\""));
    }
    if file.agents_max.get() > AGENT_COUNT_MAX {
        let error = Mistake::new(format!("{} agents are too many", file.agents_max));
        let help = format!("a run supports at most {AGENT_COUNT_MAX} agents");
        findings.report(error.at("ceiling.agents_max").help(help));
    }
    CeilingQuestion {
        limits,
        is_stability_asked: file.stable,
        agent_count_max: file.agents_max.get(),
        precision: file.precision.get(),
        event_count_max: file.events_max,
        recovery: None,
    }
}

/// Merges the default, the list of `[ceiling]` and the key `require`, in that order.
pub(crate) fn merge_limits(file: &ScenarioFile, scenario: &mut Scenario) {
    let stated = Limit::merged(scenario, &scenario.ceiling.limits, &file.required_limits(None));
    scenario.ceiling.limits = Limit::merged(scenario, default_limit(file).as_slice(), &stated);
    let is_needed =
        |own: &Limit| !stated.iter().any(|one| one.is_of_same_sort(own) && one.level <= own.level);
    scenario.ceiling.limits.extend(batch_limits(file).filter(is_needed));
}

/// The batch of a kind must end before its next burst.
fn batch_limits(scenario: &ScenarioFile) -> impl Iterator<Item = Limit> {
    let workload = &scenario.workload;
    let kinds = workload.kind.iter().zip(scenario.groups()).filter(|_| workload.has_streams());
    kinds.filter_map(|(kind, group)| {
        let ArrivalsFile::Bursts(BurstsFile { every: Some(every), .. }) =
            kind.arrivals.as_ref().unwrap_or(&workload.arrivals)
        else {
            return None;
        };
        let of_all = Limit::from_text(&format!("max latency <= {every}")).ok()?;
        Some(Limit { text: format!("{} {of_all}", kind.name), of: Some(group), is_default: true, ..of_all })
    })
}

/// The limit of a scenario that states none. An invalid deadline gives none.
fn default_limit(scenario: &ScenarioFile) -> Option<Limit> {
    let text = match scenario.workload.backlog.and_then(|backlog| backlog.deadline) {
        Some(deadline) if scenario.workload.is_backlog_only() => format!("backlog done <= {deadline}"),
        Some(deadline) => format!("caught up <= {deadline}"),
        None => DEFAULT_REQUIREMENT.to_owned(),
    };
    Some(Limit { is_default: true, ..Limit::from_text(&text).ok()? })
}

/// The valid entries of `ceiling.requirements`. Reports the invalid ones.
fn listed_limits(scenario: &ScenarioFile, file: &CeilingFile, findings: &mut Findings) -> Vec<Limit> {
    if file.requirements == [DEFAULT_REQUIREMENT] {
        return Vec::new();
    }
    let names: Vec<&str> = scenario.topology.iter().map(|topology| topology.name.as_str()).collect();
    let groups = scenario.groups();
    let mut limits = Vec::new();
    for (index, text) in file.requirements.iter().enumerate() {
        // With the names, the error can say that a topology is out of place.
        let with_names =
            |error| Requirement::parse(text, &names, &groups).map_or(Err(error), Requirement::into_limit);
        match Requirement::parse(text, &[], &groups).and_then(Requirement::into_limit).or_else(with_names) {
            Ok(limit) => limits.push(limit),
            Err(error) => findings.report(error.at(format!("ceiling.requirements[{index}]"))),
        }
    }
    limits
}
