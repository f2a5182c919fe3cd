//! Computes the arrivals of each kind of work, and what one of its requests demands of a pool or a quota.

use ceiling_core::metrics::{ByToken, KindRate, ResourceId, UnitTimes};
use ceiling_model::swarm::{CallTotals, Counted, MONEY_UNITS, ModelConfig};
use ceiling_model::workload::{ArrivalPlan, Phases};

use crate::bill::sum;
use crate::bill_record::{BillRecord, KindRecord};
use crate::measurements::Measurements;

impl Measurements<'_, '_> {
    /// The stated arrivals of each kind of work. Those of closed-loop clients are measured.
    pub(super) fn kind_rates(&self) -> Vec<KindRate> {
        let (workload, recorder) = (&self.request.scenario.workload, &self.remains.recorder);
        let of_stream = |arrivals: &ArrivalPlan, phases: &Phases, share: f64, completed_count: u64| {
            let measured_hz = completed_count as f64 / self.window.length().as_s() / phases.cycle_load();
            let rate_hz =
                arrivals.rate_hz(self.request.agent_count).map_or(measured_hz, |rate_hz| share * rate_hz);
            let mut steps: Vec<(f64, f64)> =
                phases.spans_ns().map(|(phase, span)| (span.end as f64, phase.load * rate_hz)).collect();
            steps.extend(steps.is_empty().then_some((1e9, rate_hz)));
            KindRate {
                steps,
                batch_count: if let ArrivalPlan::Bursts(bursts) = arrivals {
                    share * f64::from(bursts.count)
                } else {
                    0.0
                },
            }
        };
        if workload.streams.is_empty() {
            let has_timetable = self.pools.iter().any(|pool| pool.config.timetable().is_some());
            return Vec::from_iter(has_timetable.then(|| {
                of_stream(&workload.arrivals, &workload.phases, 1.0, recorder.whole.completed_in_window)
            }));
        }
        let of_kinds =
            recorder.groups.iter().take(workload.kinds.0.len()).enumerate().map(|(index, record)| {
                let phases = workload.stream_of(index).map_or(&workload.phases, |stream| &stream.phases);
                of_stream(
                    workload.arrivals_of(index),
                    phases,
                    workload.kinds.share_of_stream(index),
                    record.completed_in_window,
                )
            });
        of_kinds.collect()
    }

    /// The time without work of the resource with this `id`, if its units start on demand or are kept.
    pub(super) fn unit_times(&self, id: &ResourceId) -> Option<UnitTimes> {
        let record = self.remains.recorder.bill.as_ref()?.pools.iter().find(|one| one.pool.id == *id)?;
        let all_s = record
            .pool
            .start_time
            .or(record.pool.keep_time)
            .map(|_| sum(record.slot_times_s()))
            .filter(|time_s| *time_s > 0.0)?;
        let start_s = record.pool.start_time.unwrap_or_default().as_s();
        Some(UnitTimes {
            start_s,
            starting_ratio: record.start_count as f64 * start_s / all_s,
            kept_ratio: record.kept_s.max(0.0) / all_s,
        })
    }

    /// By kind of work: what one of its requests takes of the resource with this `id`, in seconds of a slot or in the amount of
    /// a quota. Empty unless the kinds have streams, and the resource is a pool or the quota of a model.
    pub(super) fn demands_by_kind(&self, id: &ResourceId) -> Vec<f64> {
        let Some(record) =
            self.remains.recorder.bill.as_deref().filter(|_| self.request.scenario.has_streams())
        else {
            return Vec::new();
        };
        let amounts = match record.pools.iter().find(|one| one.pool.id == *id) {
            Some(pool) => Some(pool.slot_times_s()),
            None => self.amounts_of_quota(id, record),
        };
        let of_request = |(amount, kind): (f64, &KindRecord)| {
            if kind.ended_count > 0 { amount / kind.ended_count as f64 } else { 0.0 }
        };
        amounts.into_iter().flatten().zip(&record.kinds).map(of_request).collect()
    }

    /// A quota may count other amounts than a bill does, so the kinds get their shares of what it has admitted.
    fn amounts_of_quota(&self, id: &ResourceId, record: &BillRecord) -> Option<Vec<f64>> {
        let CallTotals { config, quotas, .. } = self.remains.calls.as_ref()?;
        let index = config.quotas.iter().position(|quota| quota.id == *id)?;
        let amount = |(model, (count, tokens)): (&ModelConfig, &(u64, ByToken<u64>))| match config.quotas
            [index]
            .counts
        {
            _ if !model.quotas.contains(&(index as u16)) => 0.0,
            Counted::Requests => *count as f64,
            Counted::Tokens => tokens.values().iter().sum::<u64>() as f64,
            Counted::InputTokens => (tokens.input + tokens.cache_write + tokens.cache_read) as f64,
            Counted::OutputTokens => tokens.output as f64,
            Counted::Cost => sum(tokens
                .zip(model.prices.unwrap_or_default(), |count, price| count as f64 * price as f64)
                .values()),
        };
        let amounts: Vec<f64> =
            record.kinds.iter().map(|kind| sum(config.list.iter().zip(&kind.calls).map(amount))).collect();
        let all = Some(sum(amounts.iter().copied())).filter(|all| *all > 0.0)?;
        let is_whole_window = record.window.opens_at() == self.window.opens_at();
        let admitted = quotas[index].admitted as f64
            / if config.quotas[index].counts == Counted::Cost { MONEY_UNITS } else { 1.0 };
        is_whole_window.then(|| amounts.into_iter().map(|own| own / all * admitted).collect())
    }
}
