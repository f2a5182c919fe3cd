//! Tests whether the target recovers from a stall. That changes the verdict only if it is required.

use ceiling_answer::answer::Answer;
use ceiling_answer::basis::{RecoveryBudget, RecoveryRequest, recovery};
use ceiling_experiment::run::{Study, StudyError};
use ceiling_scenario::{Measure, is_of_recovery};
use ceiling_search::judge::{Judgement, Recovery, Support};
use ceiling_search::search::what_if::{Budget, Variant};
use ceiling_wording::recovery::{finding, sentences};

use crate::survey::Survey;
use crate::verdict::Wording;
use crate::{CapacityPlan, Threshold};

/// Tests the target, unless it fails without a stall.
pub(crate) fn at_target(survey: &Survey<'_>, answer: &Answer) -> Result<Option<Recovery>, StudyError> {
    let runner = survey.runner;
    let holds = answer.verdict == Support::Supported
        || answer.judgement.as_ref().is_some_and(Judgement::holds_in_simulation);
    let Some(point) = survey.at(survey.target).filter(|_| holds) else { return Ok(None) };
    let setting = runner.axis.assignment(survey.target);
    let agent_count = if setting.is_some() { runner.axis.agent_count } else { survey.target as u32 };
    let budget = match is_required(runner.study, runner.topology_name()) {
        true => RecoveryBudget::Required,
        false => RecoveryBudget::OfSearch(Budget::after(survey.found.event_count)),
    };
    let original = Variant::new(runner.study, runner.study.base(), runner.topology, runner.execution());
    let request =
        RecoveryRequest { original: original.with_agents(agent_count), setting, runs: &point.runs, budget };
    let recovery = recovery(&request).map_err(StudyError::Search)?;
    // If the real system may have further limits, only a collapse is a finding.
    Ok(recovery.filter(|one| answer.verdict == Support::Supported || one.collapse().is_some()))
}

/// Whether `require` says that the topology with this name recovers, without a load of its own.
pub(crate) fn is_required(study: &Study, topology: &str) -> bool {
    let loaded = study.base();
    let of_recovery = loaded.checks.iter().filter(|one| one.measure == Measure::RecoveryCeiling);
    let mut own =
        of_recovery.filter(|one| loaded.scenario.topologies[one.subject.topologies()[0]].name == topology);
    own.any(|one| one.says.rsplit(' ').next().is_some_and(is_of_recovery))
}

impl CapacityPlan {
    /// Adds the requirement that the target recovers.
    pub(crate) fn require_recovery(&mut self) {
        let untested = "Only a target that holds in a simulation is tested for recovery";
        let support = self.recovery.as_ref().map_or(Support::Unknown, Recovery::support);
        let observed = self.recovery.as_ref().map_or(untested.to_owned(), |one| finding(one, &self.terms));
        let requirement = format!("the requirement \"recovers\" at {}", self.unit.format(self.target));
        let reason = self.recovery.as_ref().map_or(format!("{untested}."), |one| sentences(one, &self.terms));
        let wording = Wording::new(support, "meet", &requirement, reason);
        self.is_decided_by_recovery =
            self.add_requirement(Threshold::new("recovers", support.into(), observed), support, wording);
    }
}
