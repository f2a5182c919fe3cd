//! The request with which the page of a plan repeats the plan in its embedded simulator.

use ceiling_report::page::{Host, answer_with, respond};
use serde::Deserialize;

use crate::{CapacityPlan, PlanRequest};

/// The field that says what a request is for.
#[derive(Deserialize)]
struct Kind {
    ask: String,
}

/// The fields of a request for a plan, apart from its scenario.
#[derive(Deserialize)]
struct Question {
    #[serde(default)]
    plan: PlanRequest,
}

/// Handles a JSON request of any page: one for a plan here, and all others as [`answer_with`] does.
pub fn answer_page(request: &str, host: Host<'_>) -> String {
    if !serde_json::from_str::<Kind>(request).is_ok_and(|kind| kind.ask == "plan") {
        return answer_with(request, host);
    }
    respond(request, |question: &Question, study| {
        let execution = host.session(study).with_cache(None).execution();
        let plan = CapacityPlan::of(study, &question.plan, &execution, host.on_stage);
        plan.map(|plan| plan.view()).map_err(|error| error.to_string())
    })
}
