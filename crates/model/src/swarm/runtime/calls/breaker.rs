//! A circuit breaker: after failures, callers avoid a model for a cooldown.
//!
//! The state is evaluated when a caller looks at it, so the breaker needs no timer. A probe that never reports is
//! replaced after another cooldown.

use ceiling_core::kernel::{SimDuration, SimTime};

use crate::swarm::behavior::routes::BreakerConfig;

/// The breaker of one model.
#[derive(Clone, Debug)]
pub(super) struct Breaker {
    config: BreakerConfig,
    /// No attempt starts before this instant.
    blocked_until: SimTime,
    /// Whether the breaker has opened, and no attempt has succeeded or been let through since.
    is_open: bool,
    /// The outcomes of attempts that began before this instant are ignored.
    observes_from: SimTime,
    counts: Counts,
}

/// The attempts since the breaker closed.
#[derive(Clone, Copy, Debug, Default)]
struct Counts {
    consecutive_failures: u32,
    /// The number of the window to which the following counts belong.
    window: u64,
    attempts: u32,
    failures: u32,
}

/// How an attempt has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Answered,
    /// With its Retry-After time, if it has one.
    RateLimited(Option<SimDuration>),
    Failed,
}

impl Breaker {
    pub(super) fn new(config: BreakerConfig) -> Breaker {
        let start = SimTime::ZERO;
        Breaker {
            config,
            blocked_until: start,
            is_open: false,
            observes_from: start,
            counts: Counts::default(),
        }
    }

    /// The instant from which the model may be called.
    pub(super) fn blocked_until(&self) -> SimTime {
        self.blocked_until
    }

    /// Records the start of an attempt.
    pub(super) fn on_attempt(&mut self, now: SimTime) {
        if self.is_open {
            self.observes_from = self.observes_from.min(now);
            match self.config.probes {
                true => self.blocked_until = now + self.config.cooldown,
                false => self.is_open = false,
            }
        }
    }

    /// Records the end of an attempt that began at `began_at`.
    pub(super) fn on_outcome(&mut self, now: SimTime, began_at: SimTime, outcome: Outcome) {
        if began_at < self.observes_from {
            return;
        }
        if self.is_open && outcome == Outcome::Answered {
            (self.is_open, self.blocked_until) = (false, now);
        } else if self.is_open || self.trips(now, outcome) {
            let cooldown = match outcome {
                Outcome::RateLimited(Some(advice)) if self.config.heeds_retry_after => advice,
                _ => self.config.cooldown,
            };
            self.is_open = true;
            self.blocked_until = now + cooldown;
            (self.observes_from, self.counts) = (SimTime::MAX, Counts::default());
        }
    }

    /// Counts an outcome. Returns whether the breaker has to open.
    fn trips(&mut self, now: SimTime, outcome: Outcome) -> bool {
        let (config, counts) = (&self.config, &mut self.counts);
        let window = now.as_ns() / config.window.as_ns();
        if window != counts.window {
            *counts = Counts { window, attempts: 0, failures: 0, ..*counts };
        }
        counts.attempts = counts.attempts.saturating_add(1);
        if outcome == Outcome::Answered {
            counts.consecutive_failures = 0;
            return false;
        }
        counts.failures = counts.failures.saturating_add(1);
        counts.consecutive_failures = counts.consecutive_failures.saturating_add(1);
        let exceeds = |ratio: f64| f64::from(counts.failures) > ratio * f64::from(counts.attempts);
        (config.opens_on_rate_limit && matches!(outcome, Outcome::RateLimited(_)))
            || config.consecutive_count.is_some_and(|count| counts.consecutive_failures >= count)
            || (counts.attempts >= config.attempt_count_min && config.failure_ratio.is_some_and(exceeds))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CONFIG: BreakerConfig = BreakerConfig {
        consecutive_count: Some(2),
        failure_ratio: None,
        attempt_count_min: 5,
        window: SimDuration::from_ms(60_000),
        opens_on_rate_limit: false,
        cooldown: SimDuration::from_ms(30_000),
        heeds_retry_after: false,
        probes: true,
    };

    fn at_s(seconds: u64) -> SimTime {
        SimTime::from_ns(seconds * 1_000_000_000)
    }

    /// Makes an attempt that ends at once. Returns the second until which the breaker then blocks.
    fn attempt(breaker: &mut Breaker, seconds: u64, outcome: Outcome) -> u64 {
        breaker.on_attempt(at_s(seconds));
        breaker.on_outcome(at_s(seconds), at_s(seconds), outcome);
        breaker.blocked_until().as_ns() / 1_000_000_000
    }

    #[test]
    fn a_probe_reopens_or_closes_the_breaker() {
        use Outcome::{Answered, Failed};
        let mut breaker = Breaker::new(CONFIG);
        let steps = [
            (1, Failed),
            (2, Answered),
            (3, Failed),
            (4, Failed),
            (34, Failed),
            (64, Answered),
            (65, Failed),
        ];
        let blocked = steps.map(|(seconds, outcome)| attempt(&mut breaker, seconds, outcome));
        assert_eq!(blocked, [0, 0, 0, 34, 64, 64, 64]);
    }

    #[test]
    fn an_answer_to_an_attempt_from_before_the_opening_does_not_close_the_breaker() {
        let mut breaker = Breaker::new(BreakerConfig { opens_on_rate_limit: true, ..CONFIG });
        assert_eq!(attempt(&mut breaker, 5, Outcome::RateLimited(None)), 35);
        breaker.on_outcome(at_s(6), at_s(1), Outcome::Answered);
        assert_eq!(breaker.blocked_until(), at_s(35));
    }

    #[test]
    fn a_retry_after_replaces_the_cooldown_only_if_the_breaker_heeds_it() {
        let blocked = [false, true].map(|heeds_retry_after| {
            let config = BreakerConfig { opens_on_rate_limit: true, heeds_retry_after, ..CONFIG };
            attempt(&mut Breaker::new(config), 5, Outcome::RateLimited(Some(SimDuration::from_ms(2_000))))
        });
        assert_eq!(blocked, [35, 7]);
    }

    #[test]
    fn a_failure_ratio_needs_enough_attempts_in_one_window() {
        let config = BreakerConfig { consecutive_count: None, failure_ratio: Some(0.5), ..CONFIG };
        let mut breaker = Breaker::new(config);
        let blocked = [57, 58, 59, 60, 61, 62, 63, 64].map(|at| attempt(&mut breaker, at, Outcome::Failed));
        assert_eq!(blocked, [0, 0, 0, 0, 0, 0, 0, 94]);
    }
}
