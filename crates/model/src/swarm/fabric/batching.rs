//! Batching: a model server that computes its calls together, so that each further one slows all of them.
//!
//! With n calls each goes on at the rate 1 ÷ (1 + s (n − 1)), where s is the slowdown. So n of them bring n ÷ (1 + s (n − 1))
//! times what one does, and never more than 1 ÷ s.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{JobId, Pace, Together, Window};

use super::Fabric;
use crate::swarm::state::provider::ProviderLaw;
use crate::swarm::{Event, Ports, StationId};

/// The fineness of a pace.
const PARTS: f64 = 65_536.0;

/// The calls that a server computes together.
pub(in crate::swarm) struct Batch {
    calls: Together,
    slowdown: f64,
    /// The service in the window, in nanoseconds of a call alone, and up to when it is counted.
    served_ns: f64,
    counted_until: SimTime,
}

impl Batch {
    /// `None` of a provider whose calls do not slow each other.
    pub(in crate::swarm) fn of(law: &ProviderLaw) -> Option<Batch> {
        (law.slowdown > 0.0).then(|| Batch {
            calls: Together::default(),
            slowdown: law.slowdown,
            served_ns: 0.0,
            counted_until: SimTime::ZERO,
        })
    }

    fn pace(&self) -> Pace {
        let further = f64::from(self.calls.len().max(1) - 1);
        Pace { served: PARTS as u64, per: (PARTS * (1.0 + self.slowdown * further)).round() as u64 }
    }

    /// Serves all calls up to `now`.
    fn advance(&mut self, now: SimTime, window: Window) {
        let pace = self.pace();
        let speed = f64::from(self.calls.len()) * pace.served as f64 / pace.per as f64;
        self.served_ns += speed * window.overlap_ns(self.counted_until, now) as f64;
        self.counted_until = now;
        self.calls.advance(now, Some(pace));
    }
}

impl ProviderLaw {
    /// How many calls at full speed bring as much as all that are served at the same time.
    pub fn concurrency_at_full_speed(&self) -> Option<f64> {
        let calls = f64::from(self.concurrency?);
        Some(calls / (1.0 + self.slowdown * (calls - 1.0)))
    }
}

impl<P: Ports> Fabric<P> {
    /// Whether the jobs of a station slow each other as those of a model server do.
    pub(super) fn is_batched(&self, station: StationId) -> bool {
        let provider = self.provider.as_ref().filter(|provider| provider.station == station);
        provider.is_some_and(|provider| provider.batch.is_some())
    }

    /// A call joins those that are computed together.
    pub(super) fn join_batch(&mut self, call: JobId, demand: SimDuration) {
        self.change_batch(|calls| calls.begin(call, demand));
    }

    /// A call leaves them before its end.
    pub(super) fn leave_batch(&mut self, call: JobId) {
        self.change_batch(|calls| calls.remove(call));
    }

    /// The call that ends now, if what was announced still holds.
    pub(crate) fn end_of_batch(&mut self, incarnation: u32) -> Option<JobId> {
        let batch = self.provider.as_ref()?.batch.as_ref()?;
        if !batch.calls.is_present(incarnation) {
            return None;
        }
        let mut ended = None;
        self.change_batch(|calls| ended = calls.end_next());
        ended
    }

    /// A model server's throughput in the window ÷ that of full batches; `None` unless 0 < slowdown ≤ 1. Its occupied slots
    /// would understate the load, since small batches are faster.
    pub(super) fn close_batch(&mut self) -> Option<f64> {
        let (now, window) = (self.now(), self.settings.window);
        let provider = self.provider.as_mut()?;
        let batch = provider.batch.as_mut().filter(|batch| batch.slowdown <= 1.0)?;
        batch.advance(now, window);
        let speed_max = provider.law.concurrency_at_full_speed()?;
        Some((batch.served_ns / speed_max / window.length().as_ns() as f64).min(1.0))
    }

    fn change_batch(&mut self, change: impl FnOnce(&mut Together)) {
        let now = self.now();
        let provider = self.provider.as_mut().expect("it serves the calls");
        let batch = provider.batch.as_mut().expect("its calls slow each other");
        batch.advance(now, self.settings.window);
        change(&mut batch.calls);
        if let Some((at, incarnation)) = batch.calls.next_end(batch.pace()) {
            self.calendar.schedule(at, Event::ShareServed { station: provider.station, epoch: incarnation });
        }
    }
}
