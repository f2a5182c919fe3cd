//! The state of the quotas. An attempt takes its share of every quota of its model, or of none if it is rejected.
//!
//! A `[provider]` admits an oversized call when its token bucket is full, but a `[[model]]` never does.
//!
//! - An attempt needs room in all quotas of its model. It is charged at once, including its output, which real
//!   providers count later or estimate.
//! - Quotas start unused, so judge a daily quota by its utilization, which compares rates. For a quota that is never
//!   restored, it is the fraction used.
//! - Only tool calls queue for a quota, and model calls retry. At saturation, small calls overtake large ones, and
//!   callers without jitter retry in lockstep. Work can starve, and the metrics per task describe only the rest.

use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{Allowance, Renewal, Window};

use crate::swarm::behavior::models::ModelConfig;
use crate::swarm::behavior::quotas::{AttemptSize, Charge, Counted, MaxTokensRule, Quota};
use crate::swarm::runtime::meter::Meter;
use crate::swarm::runtime::meter::layout::Metered;

/// The quotas of a run.
pub(super) struct Quotas(Vec<State>);

struct State {
    config: Quota,
    allowance: Allowance,
    used: QuotaUse,
    /// The latest period in which the quota has too little for a call that it has rejected.
    shortage: Range<SimTime>,
    /// The amount that ends that period.
    wanted: u128,
}

/// The use of a quota in the window.
#[derive(Clone, Copy, Debug, Default)]
pub struct QuotaUse {
    /// The amount of the admitted attempts.
    pub admitted: u128,
    /// The amount of the calls that were abandoned or went to a fallback without being admitted.
    pub diverted: u128,
    /// The time for which the quota had too little for a call that it had rejected.
    pub exhausted_ns: u64,
}

/// An attempt at a model's quotas.
#[derive(Clone, Copy)]
pub(super) struct Demand<'a> {
    pub(super) model: &'a ModelConfig,
    pub(super) size: AttemptSize,
    /// What the attempt will cost.
    pub(super) cost: u128,
}

impl Demand<'_> {
    #[inline]
    fn charge(&self, quota: &Quota) -> Charge {
        self.model.accounting.charge(quota.counts, self.size, self.cost)
    }
}

impl State {
    /// Whether use at `at` counts. The use of a quota that is never restored counts from the start of the run.
    #[inline]
    fn is_measured(&self, window: Window, at: SimTime) -> bool {
        window.contains(at) || (self.config.renewal == Renewal::Never && at < window.opens_at())
    }

    /// Ends the current shortage, and begins one that lasts until `wanted` is available.
    fn await_amount(&mut self, now: SimTime, window: Window, wanted: u128) {
        self.used.exhausted_ns += window.overlap_ns(self.shortage.start, self.shortage.end.min(now));
        self.shortage = now..now + self.allowance.wait(now, wanted).unwrap_or_default();
        self.wanted = wanted;
    }
}

impl Quotas {
    pub(super) fn new(configs: &[Quota]) -> Quotas {
        let state = |config: &Quota| State {
            allowance: Allowance::full(config.capacity, config.renewal),
            config: config.clone(),
            used: QuotaUse::default(),
            shortage: SimTime::ZERO..SimTime::ZERO,
            wanted: 0,
        };
        let mut states: Vec<State> = configs.iter().map(state).collect();
        for state in states.iter_mut().filter(|state| state.config.starts_spent) {
            state.allowance.take(state.config.capacity);
        }
        Quotas(states)
    }

    /// The time until all quotas have enough: zero if they have now, and `None` if one never will.
    #[inline(always)]
    pub(super) fn wait(&mut self, now: SimTime, demand: Demand<'_>) -> Option<SimDuration> {
        let mut longest = SimDuration::ZERO;
        for index in &demand.model.quotas {
            let State { config, allowance, .. } = &mut self.0[usize::from(*index)];
            let amount = demand.charge(config).reserved;
            let fits = config.allows_debt || amount <= config.capacity;
            longest = longest.max(allowance.wait(now, amount).filter(|_| fits)?);
        }
        Some(longest)
    }

    /// Adds what an attempt takes from those quotas of its model that `is_counted` selects.
    pub(super) fn measure(
        &self,
        meter: &mut Meter,
        now: SimTime,
        demand: Demand<'_>,
        is_counted: impl Fn(u16) -> bool,
    ) {
        for index in
            demand.model.quotas.iter().filter(|index| is_counted(**index)).map(|index| usize::from(*index))
        {
            meter.add_amount(Metered::Quota(index), now, demand.charge(&self.0[index].config).settled as f64);
        }
    }

    /// Charges an attempt for which [`Quotas::wait`] has returned zero.
    #[inline(always)]
    pub(super) fn take(&mut self, now: SimTime, window: Window, demand: Demand<'_>) {
        for index in &demand.model.quotas {
            let state = &mut self.0[usize::from(*index)];
            let Charge { reserved, settled } = demand.charge(&state.config);
            state.allowance.take(reserved);
            state.used.admitted += if state.is_measured(window, now) { settled } else { 0 };
        }
    }

    /// Charges a tool call to the quota with this index, if the wait that this returns is zero.
    pub(super) fn take_request(&mut self, now: SimTime, window: Window, index: u16) -> Option<SimDuration> {
        let state = &mut self.0[usize::from(index)];
        let wait = state.allowance.wait(now, 1)?;
        if wait.is_zero() {
            state.allowance.take(1);
            state.used.admitted += u128::from(state.is_measured(window, now));
        }
        Some(wait)
    }

    /// Records the load of a tool call that leaves unadmitted.
    pub(super) fn divert_request(&mut self, index: u16) {
        self.0[usize::from(index)].used.diverted += 1;
    }

    /// Replaces what an attempt that has taken `span` was charged as `admitted` with its `actual` use, in the budgets and in the
    /// quotas that reserve.
    #[inline]
    pub(super) fn settle(
        &mut self,
        window: Window,
        span: Range<SimTime>,
        admitted: Demand<'_>,
        actual: Demand<'_>,
    ) {
        let (began_at, now) = (span.start, span.end);
        let reserves = admitted.model.accounting.max_tokens_rule == MaxTokensRule::Reserved;
        for index in &admitted.model.quotas {
            let state = &mut self.0[usize::from(*index)];
            if reserves || state.config.counts == Counted::Cost {
                let (charge, used) = (admitted.charge(&state.config), actual.charge(&state.config).settled);
                state.allowance.settle(now, began_at, charge.reserved, used);
                if state.shortage.contains(&now) {
                    state.await_amount(now, window, state.wanted);
                }
                if state.is_measured(window, began_at) {
                    state.used.admitted = state.used.admitted + used - charge.settled;
                }
            }
        }
    }

    /// Records the quotas that have too little for an attempt.
    pub(super) fn note_shortages(&mut self, now: SimTime, window: Window, demand: Demand<'_>) {
        for index in &demand.model.quotas {
            let state = &mut self.0[usize::from(*index)];
            let wanted = demand.charge(&state.config).reserved;
            // A large call that waits does not block the smaller ones.
            if !state.shortage.contains(&now) || wanted < state.wanted {
                state.await_amount(now, window, wanted);
            }
        }
    }

    /// Takes a request for a rejected attempt, if the provider counts those. It does not count as utilization, because
    /// the retries at one exhausted quota would make another look like the bottleneck.
    pub(super) fn count_rejection(&mut self, now: SimTime, model: &ModelConfig) {
        for index in model.quotas.iter().filter(|_| model.accounting.counts_rejected_requests) {
            let State { config, allowance, .. } = &mut self.0[usize::from(*index)];
            if config.counts == Counted::Requests && allowance.wait(now, 1) == Some(SimDuration::ZERO) {
                allowance.take(1);
            }
        }
    }

    /// Records the load of a call that leaves unadmitted, except in the quotas that its fallback shares.
    pub(super) fn divert(&mut self, demand: Demand<'_>, is_shared: impl Fn(u16) -> bool) {
        for index in demand.model.quotas.iter().filter(|index| !is_shared(**index)) {
            let state = &mut self.0[usize::from(*index)];
            state.used.diverted += demand.charge(&state.config).settled;
        }
    }

    /// The time until all quotas that are restored are unused.
    pub(super) fn refill_time(&self, now: SimTime) -> SimDuration {
        let waits =
            self.0.iter().filter_map(|state| state.allowance.clone().wait(now, state.config.capacity));
        waits.max().unwrap_or_default()
    }

    pub(super) fn totals(&self, window: Window) -> Vec<QuotaUse> {
        let total = |State { used, shortage, .. }: &State| QuotaUse {
            exhausted_ns: used.exhausted_ns + window.overlap_ns(shortage.start, shortage.end),
            ..*used
        };
        self.0.iter().map(total).collect()
    }
}
