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
pub(crate) enum HoldoutLoad {
    /// The daily or weekly profile of the training data, or the mean rate of its jobs.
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
        let Some(HoldoutLoad::Given { actual, before }) =
            HoldoutLoad::given(system, training.last(), holdout)
        else {
            return None;
        };
        let weighted = |mut profile: Profile| {
            profile.scale(system.origin.weight);
            profile
        };
        let forecast = match &system.profile {
            Some(own) => {
                Profile::fit(training).filter(|one| own.period_ns.is_some() && one.period_ns == own.period_ns)
            }
            None => training
                .last()
                .filter(|_| system.is_queue())
                .and_then(Profile::along)
                .map(Profile::flattened)
                .filter(|steady| {
                    let (steady_hz, actual_hz) = (steady.mean_hz(), actual.mean_hz());
                    let noise_hz = steady_hz.half_width.unwrap_or(0.0) + actual_hz.half_width.unwrap_or(0.0);
                    holdout.is_later_part
                        || !actual.is_uneven() && (steady_hz.mean - actual_hz.mean).abs() <= noise_hz
                }),
        };
        Some(forecast.map(weighted).map_or(HoldoutLoad::Given { actual, before }, HoldoutLoad::Forecast))
    }

    /// The arrival rates of `holdout`, and those of `earlier` if it leads up to it.
    pub(crate) fn given(
        system: &System,
        earlier: Option<&Recording>,
        holdout: &Recording,
    ) -> Option<HoldoutLoad> {
        (system.is_open() && system.schedule.is_none()).then_some(())?;
        let profile = |recording: &Recording| {
            let mut profile = Profile::along(recording)?;
            profile.scale(recording.weight);
            Some(profile)
        };
        let before = earlier
            .filter(|earlier| holdout.is_later_part && earlier.until_ns == holdout.from_ns)
            .and_then(profile);
        Some(HoldoutLoad::Given { actual: profile(holdout)?, before })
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
