//! FIFO queues for the events that are scheduled with a recurring delay.
//!
//! Most events of a large swarm have one of a few delays: the network latency, the CPU time of a message, or the
//! interval of a timer. Events with equal delays are due in the order in which they were scheduled, so they need no
//! sorting. Each such delay gets a *lane*, and a delay that keeps recurring takes over the least used empty lane.

use super::entry::{Entry, Scheduled};
use super::key::Key;
use super::time::{SimDuration, SimTime};

const INDEX_BITS: u32 = 3;
const LANE_COUNT: usize = 1 << INDEX_BITS;

/// The head of an empty lane.
const EMPTY: u64 = u64::MAX;

/// The bits of a time in a head, which are enough for 36 years. Later events get no lane.
const TIME_BITS: u32 = u64::BITS - INDEX_BITS - 1;

/// After this many events without a lane, the delay of the last one may take over a lane. The number is prime, so that
/// a periodic pattern of delays does not always select the same one.
const MISSES_PER_TAKEOVER: usize = 61;

/// The initial capacity of a lane.
const SLOT_COUNT_MIN: usize = 64;

/// The lanes, in descending order of their delays. Of two events that are due at the same time, the one with the longer
/// delay was scheduled first, so the order of the lanes breaks ties.
#[derive(Debug)]
pub(super) struct Lanes<E> {
    /// By lane: the time of its first event in the upper bits and its index in the lower ones, or `EMPTY`.
    heads: [u64; LANE_COUNT],
    /// The smallest head.
    first: u64,
    lanes: [Lane<E>; LANE_COUNT],
    /// By hash of a delay: the lane in which it was last found.
    guesses: [u8; 256],
    miss_count: usize,
}

/// A ring buffer of events. Unlike a `VecDeque`, it writes an event from registers, and not through a copy in memory.
#[derive(Debug)]
#[repr(align(64))]
pub(super) struct Lane<E> {
    delay: SimDuration,
    /// The number of slots is zero or a power of two.
    slots: Vec<Scheduled<E>>,
    /// The numbers of events that were ever removed and added.
    popped_count: usize,
    pushed_count: usize,
    /// `pushed_count` minus the recent use of the lane, which is halved at each takeover.
    forgotten_count: usize,
}

impl<E: Copy> Lane<E> {
    #[inline(always)]
    pub(super) fn len(&self) -> usize {
        self.pushed_count.wrapping_sub(self.popped_count)
    }

    /// The event at `position`, counted from the first. The position must be less than the length.
    #[inline(always)]
    pub(super) fn at(&self, position: usize) -> &Scheduled<E> {
        &self.slots[self.popped_count.wrapping_add(position) & self.slots.len().wrapping_sub(1)]
    }

    #[inline(always)]
    fn head(&self, index: usize) -> u64 {
        if self.len() == 0 { EMPTY } else { head(self.at(0).key(), index) }
    }

    fn use_count(&self) -> usize {
        self.pushed_count.wrapping_sub(self.forgotten_count)
    }

    /// Doubles a full buffer. Each event is then in two slots, one of which is its slot in the larger ring.
    #[cold]
    fn grow(&mut self, filler: Scheduled<E>) {
        match self.slots.is_empty() {
            true => self.slots.resize(SLOT_COUNT_MIN, filler),
            false => self.slots.extend_from_within(..),
        }
    }
}

impl<E: Copy> Default for Lanes<E> {
    fn default() -> Self {
        let unused = |_| Lane {
            delay: SimDuration::MAX,
            slots: Vec::new(),
            popped_count: 0,
            pushed_count: 0,
            forgotten_count: 0,
        };
        Lanes {
            heads: [EMPTY; LANE_COUNT],
            first: EMPTY,
            lanes: std::array::from_fn(unused),
            guesses: [0; 256],
            miss_count: 0,
        }
    }
}

impl<E: Copy> Lanes<E> {
    /// Reserves memory for a few events in each lane.
    pub(super) fn reserve(&mut self) {
        self.lanes.iter_mut().for_each(|lane| lane.slots.reserve(SLOT_COUNT_MIN));
    }

    /// When the first event is due.
    #[inline(always)]
    pub(super) fn first_at(&self) -> Option<SimTime> {
        (self.first != EMPTY).then_some(SimTime::from_ns(self.first >> INDEX_BITS))
    }

    /// The lane of the first event.
    #[inline(always)]
    pub(super) fn first_lane(&self) -> &Lane<E> {
        &self.lanes[self.first as usize % LANE_COUNT]
    }

    /// The first event. Some lane must have an event.
    #[inline(always)]
    pub(super) fn first(&self) -> &Scheduled<E> {
        self.first_lane().at(0)
    }

    /// The lane for an event that is due `at`, after `delay`, if it is known at once and has a free slot.
    #[inline(always)]
    pub(super) fn ready_lane(&self, delay: SimDuration, at: SimTime) -> Option<usize> {
        let guess = usize::from(self.guesses[hash(delay)]) % LANE_COUNT;
        let lane = &self.lanes[guess];
        (lane.delay == delay && lane.len() < lane.slots.len() && at.as_ns() >> TIME_BITS == 0)
            .then_some(guess)
    }

    /// Finds the lane for `entry`, which is due after `delay`, and makes room in it. Counts a miss if there is none.
    pub(super) fn prepare_lane(&mut self, delay: SimDuration, entry: Scheduled<E>) -> Option<usize> {
        if entry.key().at().as_ns() >> TIME_BITS != 0 {
            return None;
        }
        let Some(index) = self.lanes.iter().position(|lane| lane.delay == delay) else {
            self.miss_count += 1;
            if self.miss_count == MISSES_PER_TAKEOVER {
                self.take_over(delay);
            }
            return None;
        };
        self.guesses[hash(delay)] = index as u8;
        if self.lanes[index].len() == self.lanes[index].slots.len() {
            self.lanes[index].grow(entry);
        }
        Some(index)
    }

    /// Adds an event to the lane of its delay, which must have a free slot. Its key must be the largest that has been
    /// scheduled for its time.
    #[inline(always)]
    pub(super) fn push(&mut self, index: usize, entry: Scheduled<E>) {
        let (index, lane) = (index % LANE_COUNT, &mut self.lanes[index % LANE_COUNT]);
        if lane.len() == 0 {
            self.heads[index] = head(entry.key(), index);
            self.first = self.first.min(self.heads[index]);
        }
        let slot = lane.pushed_count & lane.slots.len().wrapping_sub(1);
        lane.slots[slot] = entry;
        lane.pushed_count = lane.pushed_count.wrapping_add(1);
    }

    /// Removes and returns the first event. Some lane must have an event.
    #[inline(always)]
    pub(super) fn pop(&mut self) -> Scheduled<E> {
        let index = self.first as usize % LANE_COUNT;
        let lane = &mut self.lanes[index];
        let entry = *lane.at(0);
        lane.popped_count = lane.popped_count.wrapping_add(1);
        let head = lane.head(index);
        // Simultaneous events are common, since one job sends several messages.
        if head != self.first {
            self.heads[index] = head;
            let [a, b, c, d, e, f, g, h] = self.heads;
            self.first = (a.min(b).min(c.min(d))).min(e.min(f).min(g.min(h)));
        }
        entry
    }

    pub(super) fn len(&self) -> usize {
        self.lanes.iter().map(Lane::len).sum()
    }

    /// All pending events, in no particular order.
    pub(super) fn entries(&self) -> impl Iterator<Item = &Scheduled<E>> {
        self.lanes.iter().flat_map(|lane| (0..lane.len()).map(|position| lane.at(position)))
    }

    /// Gives `delay` the least used empty lane, unless that lane is used about as often as there are misses.
    #[cold]
    fn take_over(&mut self, delay: SimDuration) {
        self.miss_count = 0;
        for lane in &mut self.lanes {
            lane.forgotten_count = lane.pushed_count.wrapping_sub(lane.use_count() / 2);
        }
        let is_spare = |lane: &&mut Lane<E>| lane.len() == 0 && lane.use_count() < MISSES_PER_TAKEOVER / 2;
        let Some(lane) = self.lanes.iter_mut().filter(is_spare).min_by_key(|lane| lane.use_count()) else {
            return;
        };
        (lane.delay, lane.forgotten_count) = (delay, lane.pushed_count);
        self.lanes.sort_unstable_by_key(|lane| std::cmp::Reverse(lane.delay));
        self.heads = std::array::from_fn(|index| self.lanes[index].head(index));
        self.first = self.heads.into_iter().fold(EMPTY, u64::min);
    }
}

#[inline(always)]
fn head(key: Key, index: usize) -> u64 {
    key.at().as_ns() << INDEX_BITS | index as u64
}

/// Fibonacci hashing to one byte.
#[inline(always)]
fn hash(delay: SimDuration) -> usize {
    (delay.as_ns().wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 56) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recurring_delays_get_lanes_and_keep_them_among_delays_that_never_recur() {
        let mut lanes = Lanes::default();
        let mut found_count = 0;
        for round in 0..30_000 {
            let delay = SimDuration::from_ns(if round % 3 == 0 { 1_000 + round } else { round % 3 });
            let at = SimTime::from_ns(round) + delay;
            let entry = Scheduled::new(Key::new(at, round, 0), round);
            if let Some(index) = lanes.prepare_lane(delay, entry) {
                lanes.push(index, entry);
                found_count += 1;
                assert_eq!(*lanes.pop().payload(), round);
            }
        }
        assert!((19_500..=20_000).contains(&found_count), "{found_count}");
    }
}
