//! Held load: the arrivals under which the part that was held back is forecast.
//!
//! An evening says nothing of a forecast for the morning. Where the rest of the record shows a whole day or week, the run
//! begins at the same hour. Where it cannot tell the load, the run is given that, and forecasts what comes of it.

use super::arrivals::Arrivals;
use super::profile::Profile;
use super::recording::Recording;
use super::spelling::rate;
use super::system::System;

/// Arrivals that replace those of the scenario.
pub(super) enum HeldLoad {
    /// The day or the week of the rest of the record.
    Forecast(Profile),
    /// Those of the part itself, and those that came before it: their work may still wait.
    Given { own: Profile, before: Option<Profile> },
}

impl HeldLoad {
    /// `None` if the arrivals of the scenario will do.
    pub(super) fn of(system: &System, known: &[Recording], held: &Recording) -> Option<HeldLoad> {
        if system.schedule.is_some() {
            return None;
        }
        let Arrivals::Open { rate_hz, .. } = &system.arrivals else { return None };
        if let Some(period_ns) = system.profile.as_ref().and_then(|profile| profile.period_ns)
            && let Some(profile) = Profile::of(known).filter(|known| known.period_ns == Some(period_ns))
        {
            return Some(HeldLoad::Forecast(profile));
        }
        let own = Profile::along(held)?;
        let own_hz = own.mean_hz();
        let noise_hz = own_hz.half_width.unwrap_or(0.0) + rate_hz.half_width.unwrap_or(0.0);
        let differs = own.is_uneven() || (own_hz.mean - rate_hz.mean).abs() > noise_hz;
        let before = known
            .iter()
            .find(|known| held.is_later_part && known.until_ns == held.from_ns)
            .and_then(Profile::along);
        (system.profile.is_some() || !held.is_later_part && differs)
            .then_some(HeldLoad::Given { own, before })
    }

    /// Changes of the scenario for a run that is measured from `from_ns` on.
    pub(super) fn changes(&self, process: &str, from_ns: i64, warm_up_s: f64, length_s: f64) -> [String; 2] {
        let (HeldLoad::Forecast(profile) | HeldLoad::Given { own: profile, .. }) = self;
        let rates = match self {
            HeldLoad::Forecast(_) => profile.rates_from(from_ns - (warm_up_s * 1e9) as i64),
            HeldLoad::Given { own, before } => {
                let mut rates = Vec::new();
                let mut left_s = warm_up_s - own.since_start_s(from_ns);
                for phase in before.iter().flat_map(|before| before.phases.iter().rev()) {
                    if left_s <= 0.0 {
                        break;
                    }
                    rates.insert(0, (phase.seconds(), phase.rate_hz()));
                    left_s -= phase.seconds();
                }
                rates.extend(own.phases.iter().map(|phase| (phase.seconds(), phase.rate_hz())));
                // The first and the last rate go on beyond what was recorded.
                rates[0].0 += left_s;
                rates.push((2.0 * length_s, rates[rates.len() - 1].1));
                rates
            }
        };
        let peak_hz = profile.peak().rate_hz().max(1e-6);
        let phase = |(seconds, hz): &(f64, f64)| {
            format!("{{ lasts = \"{:.3} s\", load = {:.6} }}", seconds.max(1e-3), hz / peak_hz)
        };
        [
            format!("workload.arrivals.{process}.rate={}", rate(peak_hz)),
            format!("workload.phase=[{}]", rates.iter().map(phase).collect::<Vec<_>>().join(", ")),
        ]
    }
}
