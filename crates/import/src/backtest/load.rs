//! Chooses the arrival rates with which the holdout is simulated.
//!
//! Load varies with the time of day. If the training data shows a daily or weekly profile, the simulation starts at the
//! same hour as the holdout. If the training data cannot predict the load, the simulation uses the holdout's own
//! arrival rates, and forecasts only their effects.

use crate::common::rate;
use crate::requests::Recording;
use crate::requests::load::{Arrivals, Profile};
use crate::system::System;

/// Arrival rates that override the scenario's in a backtest.
pub(crate) enum HoldoutLoad {
    /// The daily or weekly profile of the training data.
    Forecast(Profile),
    /// The holdout's own profile, and the profile before it, whose jobs may still be queued when the holdout starts.
    Given { actual: Profile, before: Option<Profile> },
}

impl HoldoutLoad {
    /// Returns `None` if the scenario's own arrivals are suitable.
    pub(crate) fn choose(
        system: &System,
        training: &[Recording],
        holdout: &Recording,
    ) -> Option<HoldoutLoad> {
        if system.schedule.is_some() {
            return None;
        }
        let Arrivals::Open { rate_hz, .. } = &system.arrivals else { return None };
        if let Some(period_ns) = system.profile.as_ref().and_then(|profile| profile.period_ns)
            && let Some(profile) =
                Profile::fit(training).filter(|training| training.period_ns == Some(period_ns))
        {
            return Some(HoldoutLoad::Forecast(profile));
        }
        let actual = Profile::along(holdout)?;
        let actual_hz = actual.mean_hz();
        let noise_hz = actual_hz.half_width.unwrap_or(0.0) + rate_hz.half_width.unwrap_or(0.0);
        let differs = actual.is_uneven() || (actual_hz.mean - rate_hz.mean).abs() > noise_hz;
        let before = training
            .iter()
            .find(|training| holdout.is_later_part && training.until_ns == holdout.from_ns)
            .and_then(Profile::along);
        // A replay has the rate of the whole recording, which includes the holdout.
        (system.profile.is_some() || system.replay.is_some() || !holdout.is_later_part && differs)
            .then_some(HoldoutLoad::Given { actual, before })
    }

    /// Returns the scenario overrides for a run whose measurement starts at the recorded time `from_ns`.
    pub(crate) fn changes(&self, process: &str, from_ns: i64, warm_up_s: f64, length_s: f64) -> [String; 2] {
        let (HoldoutLoad::Forecast(profile) | HoldoutLoad::Given { actual: profile, .. }) = self;
        let rates = match self {
            HoldoutLoad::Forecast(_) => profile.rates_from(from_ns - (warm_up_s * 1e9) as i64),
            HoldoutLoad::Given { actual, before } => {
                let mut rates = Vec::new();
                let mut left_s = warm_up_s - actual.since_start_s(from_ns);
                for phase in before.iter().flat_map(|before| before.phases.iter().rev()) {
                    if left_s <= 0.0 {
                        break;
                    }
                    rates.insert(0, (phase.seconds(), phase.rate_hz()));
                    left_s -= phase.seconds();
                }
                rates.extend(actual.phases.iter().map(|phase| (phase.seconds(), phase.rate_hz())));
                // Extend the first and the last rate beyond the recorded period.
                rates[0].0 += left_s;
                rates.push((2.0 * length_s, rates[rates.len() - 1].1));
                rates
            }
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
