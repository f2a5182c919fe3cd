//! Decides whether workflows keep arriving after the window.
//!
//! The drain lasts as long as the slowest workflow, so its load can cost more than the window. That load matters only if
//! the workflows in progress would wait for it, or if a metric follows outcomes into the drain. Without it, the tail of
//! the coordination latency can be 4 % low. Models, records, locks and faults always keep the load.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{Part, WorkAtClose};

use super::recorder::StandardRecorder;
use super::request::RunRequest;

/// With fewer workflows in progress, the load takes too little time to be worth an approximation.
const UNFINISHED_COUNT_MIN: u64 = 500;

/// The range of the unfinished fraction of the window's workflows. Below it, the drain is short next to the window. Above
/// it, the finished workflows say too little about the others.
const UNFINISHED_RATIOS: std::ops::RangeInclusive<f64> = 0.01..=0.25;

/// The fractions by which the mean latency and the mean coordination latency may fall, if the unfinished workflows did
/// not wait at all.
const LATENCY_BIAS_MAX: f64 = 0.001;
const COORDINATION_BIAS_MAX: f64 = 0.005;

/// Outcomes are followed within the window if their lifetime is at most this fraction of it.
const LIFETIME_RATIO_MAX: f64 = 2.0 / 3.0;

/// The outcomes whose spread is measured.
#[derive(Clone, Copy, Debug)]
pub(super) struct Followed {
    /// The time in which they are published.
    pub(super) published: Window,
    /// The time after which their deliveries and reuses no longer count.
    pub(super) until: SimTime,
    /// The part of the window in which synthesis paths count.
    pub(super) paths: Window,
}

impl RunRequest<'_> {
    /// Whether a run may drain without load, if its workflows hardly wait.
    pub(super) fn may_drain_without_load(&self) -> bool {
        !self.is_load_needed_by_scenario() && !self.scenario.has_history(self.topology)
    }

    fn is_load_needed_by_scenario(&self) -> bool {
        // The metrics of wrong outcomes, of mastery and of elections include the drain.
        let measures_drain = self.scenario.knowledge.as_ref().is_some_and(|knowledge| {
            knowledge.misleading.is_some() || knowledge.mastery.is_some() || self.has_views()
        });
        self.scenario.features().is_load_needed_in_drain() || measures_drain
    }

    /// Follows the outcomes of the window through the scenario's drain, for at most one window length. That does not depend
    /// on the slowest task, so all cells are compared over the same period. Short-lived outcomes need no drain: those that
    /// expire within the window spread as far as the others.
    pub(super) fn followed(&self) -> Followed {
        let window = self.window();
        let drain = self.scenario.horizon.drain.unwrap_or_default().min(window.length());
        let span =
            self.scenario.length().paths_span().map_or(window.length(), |span| span.min(window.length()));
        let paths = Window::new(window.opens_at(), window.opens_at() + span);
        let is_short =
            |lifetime: &SimDuration| *lifetime <= drain.min(window.length().scaled(LIFETIME_RATIO_MAX));
        match self
            .outcome_lifetime()
            .filter(|lifetime| is_short(lifetime) && !self.is_load_needed_by_scenario())
        {
            Some(lifetime) => {
                let last = window.opens_at() + window.length().saturating_sub(lifetime);
                Followed { published: Window::new(window.opens_at(), last), until: window.closes_at(), paths }
            }
            None => Followed { published: window, until: window.closes_at() + drain, paths },
        }
    }
}

/// Whether the `unfinished` workflows would wait noticeably for later ones. They do at a saturated resource.
pub(super) fn needs_load(recorder: &StandardRecorder, unfinished: WorkAtClose) -> bool {
    let sum_ns = |is_summed: fn(Part) -> bool| {
        Part::ALL
            .into_iter()
            .filter(|part| is_summed(*part))
            .map(|part| recorder.whole.total_ns(part))
            .sum::<u128>() as f64
    };
    let ratio = unfinished.count as f64 / recorder.released_in_window as f64;
    let bias_ns = |waits_ns: f64| ratio * (waits_ns + unfinished.queued_ns as f64);
    let coordination_waits_ns = sum_ns(|part| is_wait(part) && !part.is_outside_coordination());
    unfinished.count < UNFINISHED_COUNT_MIN
        || !UNFINISHED_RATIOS.contains(&ratio)
        || bias_ns(sum_ns(is_wait)) > LATENCY_BIAS_MAX * sum_ns(|_| true)
        || bias_ns(coordination_waits_ns)
            > COORDINATION_BIAS_MAX * sum_ns(|part| !part.is_outside_coordination())
}

/// Whether a component of the latency may depend on the load.
fn is_wait(part: Part) -> bool {
    !matches!(part, Part::Decide | Part::StationService | Part::Wire)
}
