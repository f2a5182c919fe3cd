//! Computes the part of a resource's use that is not the own work of the requests: failed attempts, conflicts, duplicates,
//! work that is redone after a fault, and waiting while holding.

use ceiling_core::metrics::{Overhead, ResourceId, ResourceUse};
use ceiling_model::swarm::{Counted, ModelConfig, ModelTotals, Setback};

use crate::measurements::Measurements;
use crate::setback_record::Source;

/// Nanoseconds or fractions, by their cause. A cause can have several entries.
type ByCause = Vec<(Overhead, f64)>;

impl Measurements<'_, '_> {
    /// The fractions of `used` that are extra work.
    pub(super) fn extra_work(&self, used: &ResourceUse) -> ByCause {
        let used_ns = used.served_ratio * used.size.count * self.length_ns();
        let mut fractions = match &used.id {
            ResourceId::Agents(_) | ResourceId::Consumers(_) => {
                scaled(self.lost_by_agents(self.request.scenario.role_index(&used.id)), 1.0 / used_ns)
            }
            ResourceId::Pool { .. } | ResourceId::Workers | ResourceId::Admission => {
                self.while_held(&used.id, used_ns)
            }
            ResourceId::Server(..) | ResourceId::Quota(..) | ResourceId::SharedQuota(_) => {
                self.of_calls(&used.id)
            }
            _ => Vec::new(),
        };
        fractions.retain(|(_, fraction)| fraction.is_normal() && *fraction > 0.0);
        let excess = total(&fractions).max(1.0);
        scaled(fractions, 1.0 / excess)
    }

    /// The time in which the agents of a role, or all, are occupied by anything but the own work of their steps.
    fn lost_by_agents(&self, role: Option<usize>) -> ByCause {
        let recorder = &self.remains.recorder;
        let all_ns = self.remains.stations.model_slots_busy_ns as f64;
        let busy_ns = role.map_or(all_ns, |index| self.role_totals(index).0);
        let sums = recorder.setbacks.sums.iter().filter(|sum| {
            let has_agent = !matches!(sum.source, Source::IdleAgent | Source::Setback(Setback::Agent));
            has_agent && sum.role.is_some_and(|own| role.is_none_or(|role| role == own))
        });
        let named = sums.filter_map(|sum| Some((self.overhead(sum.source, sum.role)?, sum.time_ns as f64)));
        let (mut repeated, waits): (ByCause, ByCause) = named.partition(|(cause, _)| is_repetition(cause));
        repeated.push((Overhead::Fault, recorder.losses.redone_ns as f64 * busy_ns / all_ns));
        // Parallel calls overlap, and so do their waits. The waits of a step that is repeated count as that repetition.
        let answered_ns: u128 = self.models_of(|_| true).map(|(_, totals)| totals.answered_ns).sum();
        let overlap = ((answered_ns as f64 + total(&waits)) / all_ns).max(1.0);
        let kept_ratio = (1.0 - total(&repeated) / busy_ns).max(0.0);
        [repeated, scaled(waits, kept_ratio / overlap)].concat()
    }

    /// What agents lose while they hold a resource for `held_ns`. Only the actions of a body measure that. For other
    /// holders, it is at least what does not fit into the agents' other time.
    fn while_held(&self, id: &ResourceId, held_ns: f64) -> ByCause {
        let (own, others): (ByCause, ByCause) = self
            .lost_by_agents(None)
            .into_iter()
            .partition(|(cause, _)| *cause == Overhead::Queue(id.clone()));
        let busy_ns = self.remains.stations.model_slots_busy_ns as f64 - total(&own);
        let (duplicates, others): (ByCause, ByCause) =
            others.into_iter().partition(|(cause, _)| *cause == Overhead::Duplicates);
        let within_ratio = (1.0 - (busy_ns - held_ns).max(0.0) / total(&others)).max(0.0);
        // A duplicate is not admitted again.
        let duplicates =
            if *id == ResourceId::Admission { Vec::new() } else { scaled(duplicates, 1.0 / busy_ns) };
        let bound = scaled(others, within_ratio);
        let measured = self.lost_by_holders(id);
        let lost = if total(&measured) > total(&bound) { measured } else { bound };
        [duplicates, scaled(lost, 1.0 / held_ns)].concat()
    }

    fn lost_by_holders(&self, id: &ResourceId) -> ByCause {
        let all = self.remains.recorder.setbacks.holders.all();
        all.filter(|(resource, ..)| self.request.scenario.pool_id(*resource) == *id)
            .filter_map(|(_, cause, time_ns)| Some((self.overhead(Source::Setback(cause), None)?, time_ns)))
            .collect()
    }

    /// The failed and canceled attempts at a server or a quota, and the calls of the steps that are repeated.
    fn of_calls(&self, id: &ResourceId) -> ByCause {
        let failed = Vec::from_iter(self.failed_attempts(id));
        let mut repeated = self.lost_by_agents(None);
        repeated.retain(|(cause, _)| is_repetition(cause));
        let factor = (1.0 - total(&failed)) / self.remains.stations.model_slots_busy_ns as f64;
        [failed, scaled(repeated, factor)].concat()
    }

    fn failed_attempts(&self, id: &ResourceId) -> Option<(Overhead, f64)> {
        let config = &self.remains.calls.as_ref()?.config;
        let uses = |model: &ModelConfig| match id {
            ResourceId::Server(server, _) => config.servers[usize::from(model.server)].id == *server,
            _ => model.quotas.iter().any(|index| config.quotas[usize::from(*index)].id == *id),
        };
        let sum = |value: fn(&ModelTotals) -> f64| {
            self.models_of(uses).map(|(_, totals)| value(totals)).sum::<f64>()
        };
        let failing = self.models_of(uses).filter(|(_, totals)| wasted_count(totals) > 0);
        let (worst, of_worst) = failing.max_by_key(|(_, totals)| wasted_count(totals))?;
        let is_budget = config.quotas.iter().any(|quota| quota.id == *id && quota.counts == Counted::Cost);
        let useful_ratio = match id {
            ResourceId::Server(..) => {
                let account = &self.remains.stations.model_servers[usize::from(worst.server)];
                sum(|totals| totals.answered_ns as f64) / account.busy_ns as f64
            }
            // Most failed attempts are free.
            _ if is_budget => return None,
            _ => {
                sum(|totals| totals.answered_count as f64)
                    / sum(|totals| (totals.answered_count + wasted_count(totals)) as f64)
            }
        };
        let are_canceled = of_worst.canceled_count > of_worst.failed_count;
        let cause = if are_canceled { Overhead::CanceledCalls } else { Overhead::FailedAttempts };
        Some((cause(worst.name.clone()), 1.0 - useful_ratio))
    }

    fn models_of(
        &self,
        is_wanted: impl Fn(&ModelConfig) -> bool,
    ) -> impl Iterator<Item = (&ModelConfig, &ModelTotals)> {
        let all = self.remains.calls.iter().flat_map(|calls| calls.config.list.iter().zip(&calls.models));
        all.filter(move |(model, _)| is_wanted(model))
    }
}

/// The admitted attempts whose answer no caller has received.
fn wasted_count(totals: &ModelTotals) -> u64 {
    totals.failed_count + totals.canceled_count
}

fn is_repetition(cause: &Overhead) -> bool {
    matches!(cause, Overhead::Conflicts | Overhead::Duplicates)
}

fn total(all: &ByCause) -> f64 {
    all.iter().map(|(_, amount)| amount).sum()
}

fn scaled(all: ByCause, factor: f64) -> ByCause {
    all.into_iter().map(|(cause, amount)| (cause, factor * amount)).collect()
}
