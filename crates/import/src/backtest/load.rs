//! Chooses the arrival rates with which the holdout is simulated.
//!
//! Load varies with the time of day. If the training data shows a daily or weekly profile, the simulation starts at the
//! same hour as the holdout. If the training data cannot predict the load, the simulation uses the holdout's own
//! arrival rates, and forecasts only their effects.

use crate::common::rate;
use crate::requests::Recording;
use crate::requests::load::Profile;
use crate::system::System;

/// Arrival rates that override the scenario's in a backtest.
pub(crate) struct HoldoutLoad {
    profile: Profile,
    /// Whether `profile` is the holdout's own. Otherwise it is the periodic profile or the mean rate of the training data.
    pub(crate) is_given: bool,
    /// The profile before a given one, whose jobs may still be queued when the holdout starts.
    before: Option<Profile>,
}

impl HoldoutLoad {
    /// Returns `None` if the scenario's own arrivals are suitable.
    pub(crate) fn choose(system: &System, training: &[Recording], holdout: &Recording) -> Option<Self> {
        let given = HoldoutLoad::given(system, training.last(), holdout)?;
        let is_expected = |steady: &Profile| {
            let steady_hz = steady.mean_hz();
            let actual_hz = given.profile.mean_hz();
            let noise_hz = steady_hz.half_width.unwrap_or(0.0) + actual_hz.half_width.unwrap_or(0.0);
            holdout.is_later_part
                || !given.profile.is_uneven() && (steady_hz.mean - actual_hz.mean).abs() <= noise_hz
        };
        let forecast = match system.profile.as_ref().map(|own| own.period_ns) {
            Some(own_ns) => Profile::fit(training).filter(|one| own_ns.is_some() && one.period_ns == own_ns),
            None if system.is_queue() => training.last().and_then(Profile::steady).filter(is_expected),
            None => None,
        };
        let Some(profile) = forecast else { return Some(given) };
        Some(HoldoutLoad { profile: profile.scaled(system.origin.weight), is_given: false, before: None })
    }

    /// The arrival rates of `holdout`, and those of `earlier` if it leads up to it.
    pub(crate) fn given(system: &System, earlier: Option<&Recording>, holdout: &Recording) -> Option<Self> {
        if !system.is_open() || system.schedule.is_some() {
            return None;
        }
        let profile = |recording: &Recording| Some(Profile::along(recording)?.scaled(recording.weight));
        let earlier = earlier.filter(|earlier| holdout.is_later_part && earlier.until_ns == holdout.from_ns);
        Some(HoldoutLoad { profile: profile(holdout)?, is_given: true, before: earlier.and_then(profile) })
    }

    /// Returns the scenario overrides for a run whose measurement starts at the recorded time `from_ns`.
    pub(crate) fn changes(&self, process: &str, from_ns: i64, warm_up_s: f64, length_s: f64) -> [String; 2] {
        let HoldoutLoad { profile, is_given, before } = self;
        let rates = if *is_given {
            let mut rates: Vec<_> = profile.phases.iter().map(|one| (one.seconds(), one.rate_hz())).collect();
            let mut left_s = warm_up_s - profile.since_start_s(from_ns);
            let mut earlier = before.iter().flat_map(|before| before.phases.iter().rev());
            while let Some(phase) = earlier.next().filter(|_| left_s > 0.0) {
                rates.insert(0, (phase.seconds(), phase.rate_hz()));
                left_s -= phase.seconds();
            }
            // Extend the first and the last rate beyond the recorded period.
            rates[0].0 += left_s;
            rates.push((2.0 * length_s, rates[rates.len() - 1].1));
            rates
        } else {
            profile.rates_from(from_ns - (warm_up_s * 1e9) as i64)
        };
        let peak_hz = profile.peak().rate_hz().max(1e-6);
        let phase = |(seconds, hz): &(f64, f64)| {
            format!("{{ duration = \"{:.3} s\", load = {:.6} }}", seconds.max(1e-3), hz / peak_hz)
        };
        [
            format!("workload.arrivals.{process}.rate={}", rate(peak_hz)),
            format!("workload.phase=[{}]", rates.iter().map(phase).collect::<Vec<_>>().join(", ")),
        ]
    }
}
