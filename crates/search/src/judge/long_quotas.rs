//! The quotas whose initial allowance can outlast a run, such as a limit per day.
//!
//! Until such a quota is used up, it neither delays nor rejects a call. Latencies and failures then look fine at a
//! load that cannot last, and only the quota's utilization shows the overload.
//!
//! With a quota that is never restored, a result holds only for the scenario's `duration`.

use ceiling_core::metrics::{MetricKey, ResourceId, ResourceLoad, RunSummary};
use ceiling_core::stations::Renewal;
use ceiling_model::swarm::Quota;
use ceiling_scenario::Scenario;

/// Above this number of attempts per request that no quota can admit, a budget counts as spent.
const SPENT_ATTEMPT_COUNT: f64 = 0.01;

/// The long quotas of a scenario.
#[derive(Clone, Debug, Default)]
pub struct LongQuotas {
    /// Those that are restored.
    pub restored: Vec<ResourceId>,
    /// Those that are never restored.
    pub never_restored: Vec<ResourceId>,
}

impl LongQuotas {
    /// Lists the long quotas. A backlog may use up an allowance, so there are none if it is the only work.
    pub fn of(scenario: &Scenario) -> LongQuotas {
        let models = scenario.named_models().filter(|_| !scenario.lasts_until_done());
        let ids = |is_wanted: fn(&Quota) -> bool| {
            let quotas = models.iter().flat_map(|models| &models.quotas);
            quotas.filter(|quota| is_wanted(quota)).map(|quota| quota.id.clone()).collect()
        };
        LongQuotas {
            restored: ids(|quota| quota.renewal != Renewal::Never && quota.long_period().is_some()),
            never_restored: ids(|quota| quota.renewal == Renewal::Never),
        }
    }

    /// Whether there is no long quota.
    pub fn is_empty(&self) -> bool {
        self.restored.is_empty() && self.never_restored.is_empty()
    }

    /// Returns `true` if a quota was used up. If that happens during the warm-up, its utilization in the window is 0.
    pub(crate) fn are_spent(&self, run: &RunSummary) -> bool {
        let value = |metric| run.figures.value(metric);
        let is_unused = |load: &ResourceLoad| {
            load.utilization == 0.0
                && self.restored.iter().chain(&self.never_restored).any(|id| *id == load.id)
        };
        let is_stopped = value(MetricKey::Throughput) == Some(0.0)
            && run.counts.in_progress + run.counts.released > 0
            && run.figures.loads().iter().any(is_unused);
        let is_rejecting = value(MetricKey::OversizedCalls) > Some(SPENT_ATTEMPT_COUNT);
        is_stopped || (is_rejecting && !self.never_restored.is_empty())
    }
}
