//! Finds the work that a scenario's cost omits, because it has no token counts.

use ceiling_model::swarm::Action;
use ceiling_model::workload::{ArrivalPlan, TaskConfig};

use crate::Scenario;

/// The prices and the token counts of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct Billing<'a> {
    pub(crate) scenario: &'a Scenario,
}

impl Billing<'_> {
    /// Whether the scenario states any price of tokens.
    pub fn has_prices(self) -> bool {
        self.scenario.models.default_prices.is_some()
            || self.scenario.models.list.iter().any(|model| model.prices.is_some())
    }

    /// Whether it states a price of tokens or of machines, so that its results have a bill.
    pub fn has_bill(self) -> bool {
        self.has_prices() || self.scenario.pools().have_prices()
    }

    /// Whether every model call has token counts, so that a model that bills no tokens is free. In a recording, a call without
    /// tokens may only lack its counts.
    pub fn has_all_token_counts(self) -> bool {
        let is_replay = self.scenario.bodies.as_ref().is_some_and(|bodies| bodies.replay().is_some());
        self.scenario.recording.is_none() && !is_replay && self.work_without_tokens().is_empty()
    }

    /// Names each step, kind of work and body whose model calls have no token counts, such as `` step `plan` ``.
    pub fn work_without_tokens(self) -> Vec<String> {
        let (plan, bodies) = (&self.scenario.workload, self.scenario.bodies.as_ref());
        let steps = &plan.graph.steps;
        let is_counted = steps.is_empty()
            && (plan.history.is_some()
                || matches!(&plan.arrivals, ArrivalPlan::Trace(trace) if trace.has_tokens));
        let mut names: Vec<String> = Vec::new();
        for kind in (0..plan.kinds.0.len().max(1)).filter(|_| !is_counted) {
            let own = plan.kinds.0.get(kind);
            let is_plain = |step: usize| bodies.is_none_or(|bodies| bodies.of_steps[kind][step].is_none());
            let config = |step: usize| -> &TaskConfig {
                own.and_then(|own| own.steps.get(step)).unwrap_or(&plan.steps[step])
            };
            let plain = steps.iter().enumerate().filter(|(index, step)| !step.is_human && is_plain(*index));
            let uncounted = plain.filter(|(index, _)| !config(*index).has_tokens());
            names.extend(uncounted.map(|(_, step)| format!("step `{}`", step.name)));
            if steps.is_empty() && is_plain(0) && !own.map_or(&plan.task, |own| &own.task).has_tokens() {
                names.push(own.map_or_else(|| "the tasks".to_owned(), |own| format!("`{}` work", own.name)));
            }
        }
        let lacks_output = |action: &Action| matches!(action, Action::Call(call) if call.output.is_none());
        let uncounted = bodies
            .iter()
            .flat_map(|bodies| &bodies.list)
            .filter(|body| body.action.flattened().any(lacks_output));
        names.extend(uncounted.map(|body| format!("a call of `{}`", body.name)));
        let mut seen = std::collections::BTreeSet::new();
        names.retain(|name| seen.insert(name.clone()));
        names
    }
}
