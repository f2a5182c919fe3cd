//! Removes the limits that are far out of reach, so that they do not keep a search from using queueing theory.

use std::borrow::Cow;

use ceiling_core::stations::Renewal;
use ceiling_model::swarm::{AdmissionConfig, Counted, Models, Quota};
use ceiling_model::workload::ArrivalPlan;

use super::Scenario;

/// A limit is distant if it is this multiple of what the agents or the clients can use.
const DISTANCE_FACTOR: f64 = 10.0;

impl Scenario {
    /// The scenario without admission control, and without a model that only sets limits, where these have no effect at
    /// `agent_count` agents.
    pub fn without_distant_limits(&self, agent_count: u32) -> Cow<'_, Scenario> {
        let mut scenario = Cow::Borrowed(self);
        if self.agents.are_as_needed() {
            return scenario;
        }
        if self.admission.as_ref().is_some_and(|admission| self.admits_all(admission, agent_count)) {
            scenario.to_mut().admission = None;
        }
        if self.serves_all(agent_count) {
            let default_prices = self.models.default_prices;
            scenario.to_mut().models = Models { default_prices, ..Models::default() };
        }
        scenario
    }

    /// Open arrivals reach any limit in an overload, which then differs if requests are rejected.
    fn admits_all(&self, admission: &AdmissionConfig, agent_count: u32) -> bool {
        let arrivals = &self.workload.arrivals;
        let maxima = admission.kind_maxima.iter().chain([&admission.in_progress_max]);
        let distant_count = DISTANCE_FACTOR * arrivals.client_count(agent_count) as f64;
        (matches!(arrivals, ArrivalPlan::Closed { .. }) || !admission.can_reject())
            && maxima.flatten().all(|count| f64::from(*count) >= distant_count)
    }

    fn serves_all(&self, agent_count: u32) -> bool {
        let Some(server) = self.models.default_server() else { return false };
        self.named_models().is_none()
            && !self.models.have_failures()
            && server.slowdown == 0.0
            && server
                .concurrency
                .is_none_or(|count| f64::from(count) >= DISTANCE_FACTOR * f64::from(agent_count))
            && self.quotas_in_reach(agent_count).next().is_none()
    }

    /// Whether a quota is never restored.
    pub fn has_final_quota(&self) -> bool {
        self.models.quotas.iter().any(|quota| quota.renewal == Renewal::Never)
    }

    /// The quotas, without those that are distant at `agent_count` agents. No quota of named models counts as distant.
    pub fn quotas_in_reach(&self, agent_count: u32) -> impl Iterator<Item = &Quota> {
        let agent_count = if self.agents.are_as_needed() { u32::MAX } else { agent_count };
        let calls_hz = DISTANCE_FACTOR * f64::from(agent_count) / self.workload.solve_s_mean();
        let is_in_reach = move |quota: &&Quota| {
            let per_call =
                if quota.counts == Counted::Requests { Some(1.0) } else { self.workload.tokens_mean() };
            per_call.is_none_or(|per_call| quota.allowed_in(1.0) < per_call * calls_hz)
        };
        let are_named = self.named_models().is_some();
        self.models.quotas.iter().filter(move |quota| are_named || is_in_reach(quota))
    }
}
