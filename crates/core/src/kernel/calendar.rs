//! The pending events of a run (the future event list), and the simulation clock.
//!
//! Events are popped in time order, and simultaneous events in the order in which they were scheduled. The clock
//! advances only when an event is popped. Once the calendar has reached its peak size, scheduling and popping do not
//! allocate.

use std::collections::VecDeque;

use super::buckets::FORESIGHT;
use super::entry::{Entry, Scheduled};
use super::key::{Key, SCHEDULED_COUNT_MAX, TieOrder};
use super::lanes::Lanes;
use super::queue::{Queue, QueueKind};
use super::time::{SimDuration, SimTime};

/// The caller gets the first prefetch hint for an event this many pops in advance.
const HINT_DISTANCE: usize = 20;
/// The caller gets the second hint this many pops in advance, when the data prefetched at the first hint has arrived.
const LAST_HINT_DISTANCE: usize = 12;
/// The minimum length of a lane for prefetch hints.
const HINTED_LANE_LEN_MIN: usize = 128;

const _: () = assert!(LAST_HINT_DISTANCE < HINT_DISTANCE && HINT_DISTANCE < FORESIGHT);

/// Pending events, each with a payload `E`, and the current simulated time.
#[derive(Debug)]
pub struct Calendar<E: Copy> {
    queue: Queue<Scheduled<E>>,
    /// No event of `queue` is due before this time.
    queue_bound: SimTime,
    lanes: Lanes<E>,
    /// Events scheduled for the current instant. They arrive in order, so they need no sorting.
    immediate: VecDeque<E>,
    now: SimTime,
    scheduled_count: u64,
    tie_order: TieOrder,
}

impl<E: Copy> Default for Calendar<E> {
    fn default() -> Self {
        Self::with_queue(QueueKind::Auto, TieOrder::Schedule)
    }
}

impl<E: Copy> Calendar<E> {
    /// An empty calendar at [`SimTime::ZERO`].
    pub fn with_queue(queue_kind: QueueKind, tie_order: TieOrder) -> Self {
        Calendar {
            queue: Queue::with_kind(queue_kind),
            queue_bound: SimTime::MAX,
            lanes: Lanes::default(),
            immediate: VecDeque::new(),
            now: SimTime::ZERO,
            scheduled_count: 0,
            tie_order,
        }
    }

    /// Reserves memory for `pending_count` events.
    pub fn reserve(&mut self, pending_count: usize) {
        self.queue.reserve(pending_count);
        self.lanes.reserve();
    }

    /// The time of the last popped event.
    #[inline]
    pub fn now(&self) -> SimTime {
        self.now
    }

    /// Number of pending events.
    #[inline]
    pub fn len(&self) -> usize {
        self.queue.len() + self.lanes.len() + self.immediate.len()
    }

    /// Whether no event is pending.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Number of events scheduled since the start.
    #[inline]
    pub fn scheduled_count(&self) -> u64 {
        self.scheduled_count
    }

    /// When the next event is due.
    #[inline]
    pub fn peek_time(&self) -> Option<SimTime> {
        if !self.immediate.is_empty() {
            return Some(self.now);
        }
        let first = self.queue.first();
        let queued = (first != Key::LAST).then(|| first.at());
        self.lanes.first_at().map_or(queued, |at| Some(at.min(first.at())))
    }

    /// Schedules `event` for `at`.
    ///
    /// # Panics
    /// Panics if `at` is in the past, or if 2⁴⁰ events have been scheduled since the start. May panic if 2²⁴ − 1 events
    /// are already pending. A caller that can reach these limits must count its events.
    // Always inlined, so that an event is written from registers. A copy through memory would have to wait for all
    // earlier writes (store forwarding), 30 ns at a million pending events.
    #[inline(always)]
    pub fn schedule(&mut self, at: SimTime, event: E) {
        assert!(at >= self.now, "cannot schedule an event in the past");
        let key = Key::new(at, self.tie_order.place(self.next_sequence()), 0);
        if at == self.now && self.tie_order == TieOrder::Schedule {
            self.immediate.push_back(event);
        } else {
            self.queue_bound = self.queue_bound.min(at);
            self.queue.push(Scheduled::new(key, event));
        }
    }

    /// Schedules `event()` for `delay` after the current time. The order of events is the same as with
    /// [`Calendar::schedule`], but this is faster if a few delays recur, and slower if none does.
    ///
    /// # Panics
    /// Panics at the same limits as [`Calendar::schedule`].
    // Each branch builds the event itself, so that only the slow one passes it through memory.
    #[inline(always)]
    pub fn schedule_after(&mut self, delay: SimDuration, event: impl FnOnce() -> E) {
        let at = self.now + delay;
        if let Some(lane) = self.lanes.ready_lane(delay, at) {
            let key = Key::new(at, self.next_sequence(), 0);
            self.lanes.push(lane, Scheduled::new(key, event()));
        } else if delay.is_zero() && self.tie_order == TieOrder::Schedule {
            self.next_sequence();
            self.immediate.push_back(event());
        } else {
            self.schedule_slowly(delay, event());
        }
    }

    #[inline(never)]
    fn schedule_slowly(&mut self, delay: SimDuration, event: E) {
        let entry = Scheduled::new(Key::new(self.now + delay, self.scheduled_count, 0), event);
        // Shuffled ties do not arrive in order, so no delay gets a lane.
        if self.tie_order == TieOrder::Schedule
            && let Some(lane) = self.lanes.prepare_lane(delay, entry)
        {
            self.next_sequence();
            return self.lanes.push(lane, entry);
        }
        self.schedule(self.now + delay, event);
    }

    /// Removes and returns the next event, and advances the clock to its time.
    #[inline]
    pub fn pop(&mut self) -> Option<(SimTime, E)> {
        self.pop_hinted(|_| ())
    }

    /// Like [`Calendar::pop`], but also calls `hint` with an event due a few pops later, if one is known, so that the
    /// caller can prefetch the event's memory ([`prefetch_read`](super::prefetch_read)). Another event may still be
    /// scheduled before the hinted one, and some events get no hint, so results must not depend on hints.
    #[inline]
    pub fn pop_hinted(&mut self, hint: impl FnOnce(&E)) -> Option<(SimTime, E)> {
        self.pop_hinted_twice(hint, |_| ())
    }

    /// Like [`Calendar::pop_hinted`], but also calls `last_hint` with an event that is due sooner. The memory
    /// prefetched at that event's first hint has arrived by then, so the caller can follow its references and prefetch
    /// further data.
    #[inline(always)]
    pub fn pop_hinted_twice(
        &mut self,
        hint: impl FnOnce(&E),
        last_hint: impl FnOnce(&E),
    ) -> Option<(SimTime, E)> {
        if let Some(event) = self.pop_immediate() {
            return Some((self.now, event));
        }
        if self.is_lane_first() {
            let next = self.lanes.pop();
            self.now = next.key().at();
            return Some((self.now, *next.payload()));
        }
        let next = self.queue.pop()?;
        if let Some(coming) = self.queue.foreseen(HINT_DISTANCE) {
            hint(coming.payload());
        }
        if let Some(coming) = self.queue.foreseen(LAST_HINT_DISTANCE) {
            last_hint(coming.payload());
        }
        assert!(next.key().at() >= self.now, "the queue returned an event from the past");
        self.now = next.key().at();
        Some((self.now, *next.payload()))
    }

    /// The next event, if it was scheduled with a recurring delay. Such events get no hints from
    /// [`Calendar::pop_hinted`].
    #[inline(always)]
    pub fn peek_recurring(&mut self) -> Option<(SimTime, &E)> {
        let next = (self.immediate.is_empty() && self.is_lane_first()).then(|| self.lanes.first())?;
        Some((next.key().at(), next.payload()))
    }

    /// The two events with the same delay for which [`Calendar::pop_hinted_twice`] would give its hints. Call it after
    /// [`Calendar::peek_recurring`] has returned an event. Returns `None` if so few events have that delay that their
    /// memory is still in the cache.
    #[inline(always)]
    pub fn recurring_hints(&self) -> Option<[&E; 2]> {
        let lane = self.lanes.first_lane();
        (lane.len() >= HINTED_LANE_LEN_MIN)
            .then(|| [HINT_DISTANCE, LAST_HINT_DISTANCE].map(|distance| lane.at(distance).payload()))
    }

    /// Removes the event that [`Calendar::peek_recurring`] has just returned, and advances the clock to its time.
    #[inline(always)]
    pub fn skip_recurring(&mut self) {
        self.now = self.lanes.pop().key().at();
    }

    /// The pending events, in no particular order. This visits all buckets and is slow, so use it only at the end of a
    /// run.
    pub fn pending(&self) -> impl Iterator<Item = &E> {
        self.queue.payloads().chain(self.lanes.entries().map(Entry::payload)).chain(&self.immediate)
    }

    /// The time of the last pending event before `limit`, or the current time if there is none. Visits all pending
    /// events.
    pub fn last_time_before(&self, limit: SimTime) -> SimTime {
        let in_lanes = self.lanes.entries().map(Entry::key).filter(|key| key.at() < limit);
        in_lanes.chain(self.queue.last_before(limit)).max().map_or(self.now, Key::at)
    }

    /// Whether a lane has an event that precedes all events of the queue.
    #[inline(always)]
    fn is_lane_first(&mut self) -> bool {
        let Some(at) = self.lanes.first_at() else { return false };
        at < self.queue_bound || {
            let first = self.queue.first();
            self.queue_bound = first.at();
            self.lanes.first().key() < first
        }
    }

    /// Pops from `immediate`, unless the queue or a lane has an event for the current instant. Such an event was scheduled
    /// earlier and goes first.
    #[inline(always)]
    fn pop_immediate(&mut self) -> Option<E> {
        if self.immediate.is_empty() || self.queue.is_due(self.now) || self.lanes.first_at() == Some(self.now)
        {
            return None;
        }
        self.immediate.pop_front()
    }

    #[inline(always)]
    fn next_sequence(&mut self) -> u64 {
        assert!(self.scheduled_count < SCHEDULED_COUNT_MAX, "a run schedules more than 2^40 events");
        self.scheduled_count += 1;
        self.scheduled_count - 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOON: SimTime = SimTime::from_ns(10);

    fn drained(mut calendar: Calendar<u32>) -> Vec<u32> {
        std::iter::from_fn(|| calendar.pop()).map(|(_, event)| event).collect()
    }

    #[test]
    fn simultaneous_events_are_popped_in_schedule_order() {
        let mut calendar = Calendar::default();
        (0..100).for_each(|event| calendar.schedule(SOON, event));
        assert_eq!(drained(calendar), (0..100).collect::<Vec<u32>>());
    }

    #[test]
    fn an_event_scheduled_for_now_follows_earlier_events_of_the_same_instant() {
        let mut calendar = Calendar::default();
        (0..3).for_each(|event| calendar.schedule(SOON, event));
        calendar.schedule(SimTime::from_ns(11), 4);
        calendar.pop();
        calendar.schedule(calendar.now(), 3);
        assert_eq!(drained(calendar), [1, 2, 3, 4]);
    }

    #[test]
    fn shuffled_ties_lose_no_event_and_stay_within_their_instant() {
        let mut calendar = Calendar::with_queue(QueueKind::Auto, TieOrder::Shuffled(1));
        (0..200).for_each(|event| calendar.schedule(SimTime::from_ns(u64::from(event / 100)), event));
        let order = drained(calendar);
        let (mut first, mut second) = (order[..100].to_vec(), order[100..].to_vec());
        assert!(!first.is_sorted() && !second.is_sorted());
        first.sort_unstable();
        second.sort_unstable();
        assert_eq!([first, second].concat(), (0..200).collect::<Vec<u32>>());
    }

    #[test]
    fn most_events_are_hinted_before_they_are_popped() {
        let mut calendar = Calendar::with_queue(QueueKind::Buckets, TieOrder::Schedule);
        (0..10_000).for_each(|event| calendar.schedule(SimTime::from_ns(1 + u64::from(event)), event));
        let mut hinted = vec![false; 10_000];
        let mut foreseen_count = 0;
        while let Some((_, event)) = calendar.pop_hinted(|&coming: &u32| hinted[coming as usize] = true) {
            foreseen_count += u32::from(hinted[event as usize]);
        }
        assert!(foreseen_count > 9_900, "{foreseen_count} of 10000");
    }

    #[test]
    fn the_clock_shows_the_time_of_the_last_popped_event() {
        let mut calendar = Calendar::default();
        calendar.schedule(SOON, ());
        assert_eq!((calendar.now(), calendar.peek_time()), (SimTime::ZERO, Some(SOON)));
        calendar.pop();
        assert_eq!((calendar.now(), calendar.peek_time(), calendar.scheduled_count()), (SOON, None, 1));
    }

    #[test]
    #[should_panic(expected = "in the past")]
    fn scheduling_in_the_past_panics() {
        let mut calendar = Calendar::default();
        calendar.schedule(SOON, ());
        calendar.pop();
        calendar.schedule(SimTime::ZERO, ());
    }

    #[test]
    #[should_panic(expected = "more than 2^40 events")]
    fn exceeding_the_event_limit_panics() {
        let mut calendar = Calendar { scheduled_count: SCHEDULED_COUNT_MAX, ..Calendar::default() };
        calendar.schedule(SOON, ());
    }
}
