//! Recognizes a system that has grown with its load, and scales the baseline's need to it.

use ceiling_scenario::Scenario;

use super::saved_ceilings::{SavedCeiling, Variable};

/// The factor by which both a fixed load and its agents have grown, if they have.
pub(super) fn factor([before, after]: [&Scenario; 2]) -> Option<f64> {
    if before.grows_with_agents() || after.grows_with_agents() {
        return None;
    }
    let of_agents = match [before, after].map(|scenario| scenario.agents.are_as_needed()) {
        // The rate of a recording only says when it was made.
        [_, true] if before.recording.is_some() => return None,
        [_, true] => f64::INFINITY,
        [true, false] => return None,
        [false, false] => most_agents(after) / most_agents(before),
    };
    let of_load = load(after)? / load(before)?;
    Some(of_load.min(of_agents)).filter(|factor| of_load.is_finite() && *factor > 1.0)
}

/// Whether the agents are the load, and all their counts have grown by one factor, apart from rounding.
pub(super) fn scales_counts([before, after]: [&Scenario; 2]) -> bool {
    let [counts, new_counts] = [before, after].map(|scenario| scenario.agents.of_cells());
    let factor = most_agents(after) / most_agents(before);
    let is_scaled = |(count, new): (&u32, &u32)| (factor * f64::from(*count) - f64::from(*new)).abs() < 1.0;
    before.grows_with_agents()
        && factor > 1.0
        && counts.len() == new_counts.len()
        && counts.iter().zip(new_counts).all(is_scaled)
}

/// The whole number of agents that is at least `factor` times `count`, apart from a rounding error.
pub(super) fn grown_count(count: f64, factor: f64) -> f64 {
    (factor * count - 1e-9).ceil()
}

fn most_agents(scenario: &Scenario) -> f64 {
    scenario.agents.of_last_cell().into()
}

/// The arrivals per second in the peak phase or, without any, the jobs of a backlog.
fn load(scenario: &Scenario) -> Option<f64> {
    let rate_hz = scenario.workload.arrivals.rate_hz(1).filter(|hz| *hz > 0.0);
    let peak_hz = rate_hz.map(|hz| hz * scenario.peak_load().unwrap_or(1.0));
    peak_hz.or(scenario.workload.backlog.map(|backlog| backlog.job_count.into()))
}

impl SavedCeiling {
    /// What a load needs that is `factor` times as large. If the scenario `states_counts`, the judged ones grow too.
    pub(super) fn grown(&self, factor: f64, states_counts: bool) -> Option<SavedCeiling> {
        if !self.is_needed || self.variable != Variable::Count {
            return None;
        }
        let enough = |count: f64| grown_count(count, factor);
        let counts = |all: &[f64]| {
            all.iter().map(|count| if states_counts { enough(*count) } else { *count }).collect()
        };
        let is_whole = self.half_width.is_none() && !self.is_interpolated;
        Some(SavedCeiling {
            ceiling: self.ceiling.map(|need| if is_whole { enough(need) } else { factor * need }),
            half_width: self.half_width.map(|half_width| factor * half_width),
            holds_at: self.holds_at.map(enough),
            breaks_at: self.breaks_at.map(|count| (factor * count).floor()),
            crossings: self.crossings.iter().map(|need| factor * need).collect(),
            supported: counts(&self.supported),
            unsupported: counts(&self.unsupported),
            unconfirmed: counts(&self.unconfirmed),
            ..self.clone()
        })
    }
}
