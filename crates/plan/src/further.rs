//! The requirements that define no ceiling, but must hold for a yes.

use ceiling_answer::answer::Bounds;
use ceiling_answer::session::RequestError;
use ceiling_experiment::run::Study;
use ceiling_search::judge::Support;

use crate::load::{LoadAxis, Unit};
use crate::verdict::Wording;
use crate::{CapacityPlan, PlanVerdict, Threshold};

impl CapacityPlan {
    /// Adds the verdict on a further requirement. `observed` is a clause with its value.
    pub fn require(&mut self, requirement: &str, support: Support, observed: &str) {
        let object = format!("the requirement \"{requirement}\"");
        let wording = Wording::new(support, "meet", &object, format!("Found: {observed}."));
        self.add_requirement(Threshold::new(requirement, support.into(), observed), support, wording);
    }

    /// A requirement that does not hold replaces a yes by its own verdict and `wording`. Returns whether it has.
    pub(crate) fn add_requirement(&mut self, row: Threshold, support: Support, wording: Wording) -> bool {
        let overrules = self.verdict == PlanVerdict::Yes && support != Support::Supported;
        if overrules {
            self.wording = Wording { qualifiers: std::mem::take(&mut self.wording.qualifiers), ..wording };
            self.answer = self.wording.text(&self.terms);
            self.answers[0].overrule(support, &row.observed);
            self.verdict = support.into();
        }
        self.thresholds.push(Threshold { is_cited: overrules, ..row });
        overrules
    }

    /// The overrides that put `study`, the scenario of this plan, at the target.
    ///
    /// # Errors
    /// Fails if the scenario has no load.
    pub fn settings_at_target(&self, study: &Study) -> Result<Vec<String>, RequestError> {
        let axis = LoadAxis::of(study.base(), self.request.report.as_ref())?;
        let rate = axis.assignment(self.target);
        let agent_count = if rate.is_some() { axis.agent_count } else { self.target as u32 };
        Ok([format!("agents=[{agent_count}]")].into_iter().chain(rate).collect())
    }

    /// The ceiling in agents, unless it rests on a recording, which may hide a limit.
    pub fn firm_ceiling(&self) -> Option<Bounds> {
        let ceiling = self.ceiling.filter(|_| {
            matches!(self.unit, Unit::Agents | Unit::AgentsOfUsers) && self.verdict != PlanVerdict::Unknown
        })?;
        let half_width = (ceiling.upper - ceiling.value).max(ceiling.value - ceiling.lower);
        Some(Bounds {
            value: Some(ceiling.value),
            half_width: Some(half_width),
            holds_at: Some(ceiling.lower),
            breaks_at: None,
        })
    }
}
