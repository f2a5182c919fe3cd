//! Keeps a search away from the loads at which named models or admission control make the work fail.
//!
//! Failed work leaves the queues, and quotas cap the cost. Limits on latency or cost therefore hold at any load.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::ExperimentError;
use ceiling_model::swarm::AdmissionConfig;
use ceiling_scenario::{CeilingQuestion, Limit, Scenario};

use super::found::FoundCeiling;
use crate::judge::Violation;

/// The requirement that applies if the scenario sets no limit on failed work.
const DEFAULT_LIMIT: &str = "abandoned <= 1 %";

/// Runs `search`, with a limit on abandoned work if the scenario needs one.
///
/// A search by utilization is much faster without it, and so gets it only after the work has failed at its result.
/// A timeout can make the work fail at any load, so it gets the limit at once.
pub(super) fn with_failure_limit(
    scenario: &Scenario,
    question: &CeilingQuestion,
    search: impl Fn(&CeilingQuestion) -> Result<FoundCeiling, ExperimentError>,
) -> Result<FoundCeiling, ExperimentError> {
    let is_of_failures =
        |limit: &Limit| limit.covers(MetricKey::GivenUp) || limit.covers(MetricKey::Rejected);
    if !can_abandon(scenario) || question.limits.iter().any(is_of_failures) {
        return search(question);
    }
    let limited = || {
        let limit = Limit::from_text(DEFAULT_LIMIT).expect("the default limit is valid");
        let limits = question.limits.iter().chain([&limit]).cloned().collect();
        let mut found = search(&CeilingQuestion { limits, ..question.clone() })?;
        found.unmeasured.retain(|unmeasured| *unmeasured != limit);
        Ok(found)
    };
    if !question.is_of_utilizations() || scenario.has_timeouts() {
        return limited();
    }
    let first = search(question)?;
    if !matches!(first.violation(), Some(Violation::Failed(failed)) if failed.metric() != MetricKey::Lost) {
        return Ok(first);
    }
    let second = limited()?;
    let event_count = first.event_count + second.event_count;
    Ok(FoundCeiling { event_count, ..if second.holds_at.is_some() { second } else { first } })
}

/// Whether load can make the work fail. A limit on failures that cannot occur would change the steps of a search.
fn can_abandon(scenario: &Scenario) -> bool {
    let Scenario { models, bodies, workload, admission, .. } = scenario;
    let can_reject = admission.as_ref().is_some_and(AdmissionConfig::can_reject);
    let can_fail = models.can_abandon()
        || models.have_default_attempt_limit()
        || workload.held.resources.iter().any(|resource| resource.kills);
    can_reject
        || scenario.can_abandon()
        || (can_fail
            && (scenario.named_models().is_some() || bodies.is_some() || workload.sessions.is_some()))
}
