//! Finds the outcomes of the generated queries that are nearest to a query.
//!
//! The line of the queries is divided into stretches that are wider than a search, so a search reads one or two short lists.

use ceiling_core::kernel::{NumberTable, Pool, prefetch_whole};
use ceiling_outcome::{Outcome, Ranking};

use super::use_order::UseOrder;
use crate::swarm::matcher::{Matcher, Moment};
use crate::swarm::{Filed, Packet, Problem};

/// The width of a stretch, in distances at which two queries match.
const RADIUS_COUNT: f64 = 4.0;

/// A search prefetches the lists up to this length.
const PREFETCHED_LEN_MAX: usize = 16;

/// The outcomes of generated queries.
#[derive(Clone, Debug, Default)]
pub(super) struct QueryIndex {
    radius: f64,
    /// The index in `lists` of each stretch that has entries.
    stretches: NumberTable,
    /// The outcomes that no search has found expired, sorted by [`order`].
    lists: Pool<Vec<Entry>>,
    /// All outcomes, including expired ones.
    all: UseOrder,
    /// The time of the last search.
    searched_at: Moment,
    /// The number and the slot of each outcome that the last search has considered.
    considered: Vec<(u64, u32)>,
}

#[derive(Clone, Copy, Debug)]
struct Entry {
    packet: Packet,
    expires_at_ns: u64,
    /// Its slot in `QueryIndex::all`.
    slot: u32,
}

impl Entry {
    #[inline(always)]
    fn is_alive(&self, matcher: &Matcher, moment: Moment) -> bool {
        moment.now_ns < self.expires_at_ns
            || (moment.heard_ns < self.expires_at_ns && matcher.is_alive(&self.packet, moment))
    }
}

impl QueryIndex {
    /// An empty index for queries that match within `radius`.
    pub(super) fn new(radius: f64) -> Self {
        QueryIndex { radius, ..QueryIndex::default() }
    }

    pub(super) fn len(&self) -> usize {
        self.all.len()
    }

    /// Adds an outcome. If the index already has it, only merges the copy's reuse feedback.
    pub(super) fn insert(&mut self, packet: Packet, matcher: &Matcher) -> Filed {
        let stretch = self.stretch(packet.problem().position());
        let list = self.stretches.get(stretch).map_or(&mut [][..], |index| &mut self.lists[index as usize]);
        if let Ok(position) = position_in(list, &packet) {
            let known = &mut list[position].packet;
            *known = known.recording(known.record().merged(packet.record()));
            return Filed::default();
        }
        // Feedback on an expired outcome is of no use.
        if !packet.record().is_empty() && !matcher.is_alive(&packet, self.searched_at) {
            return Filed::default();
        }
        let (slot, evicted) = self.all.add(packet, matcher.policy.capacity);
        if let Some(evicted) = &evicted {
            self.retain(self.stretch(evicted.problem().position()), |entry| entry.slot != slot);
        }
        let index = self.stretches.get_or_insert_with(stretch, || self.lists.reuse_or(Vec::new));
        let list = &mut self.lists[index as usize];
        let (Ok(position) | Err(position)) = position_in(list, &packet);
        list.insert(position, Entry { packet, expires_at_ns: matcher.expires_at_ns(&packet), slot });
        Filed::of(&packet, evicted.as_ref())
    }

    /// Considers the nearest `top_k` live outcomes on each side of the query.
    pub(super) fn rank(
        &mut self,
        matcher: &Matcher,
        problem: Problem,
        moment: Moment,
        ranking: &mut Ranking<Packet>,
    ) {
        let position = problem.position();
        let [first, last] = [position - self.radius, position + self.radius].map(|end| self.stretch(end));
        let QueryIndex { radius, stretches, lists, considered, .. } = self;
        let split = |stretch: Option<u64>| {
            let list = stretch
                .and_then(|stretch| stretches.get(stretch))
                .map_or(&[][..], |index| &lists[index as usize]);
            // A binary search would wait for one cache miss after the other.
            if list.len() <= PREFETCHED_LEN_MAX {
                prefetch_whole(list);
            }
            list.split_at(list.partition_point(|entry| entry.packet.problem().id < problem.id))
        };
        let (lower, upper) = (split(Some(first)), split(Some(last).filter(|last| *last != first)));
        let (top_k, mut has_expired) = (matcher.policy.top_k, false);
        considered.clear();
        // Considers an entry, and returns whether the next on its side may be among the nearest too.
        let mut consider = |entry: &Entry, live_count: &mut usize| {
            let distance = (entry.packet.problem().position() - position).abs();
            if distance > *radius {
                return false;
            }
            if entry.is_alive(matcher, moment) {
                ranking.offer(matcher.score_at(&entry.packet, distance), &entry.packet, top_k);
                considered.push((entry.packet.number(), entry.slot));
                *live_count += 1;
            } else {
                has_expired = true;
            }
            *live_count < top_k
        };
        let (mut before_count, mut after_count) = (0, 0);
        lower.0.iter().chain(upper.0).rev().all(|entry| consider(entry, &mut before_count));
        lower.1.iter().chain(upper.1).all(|entry| consider(entry, &mut after_count));
        self.searched_at = moment;
        if has_expired {
            (first..=last).for_each(|stretch| self.retain(stretch, |entry| entry.is_alive(matcher, moment)));
        }
    }

    /// Marks an outcome that the last search has considered as the most recently used.
    pub(super) fn touch(&mut self, number: u64) {
        if let Some((_, slot)) = self.considered.iter().find(|(known, _)| *known == number) {
            self.all.touch(*slot);
        }
    }

    /// The stretch of a position. It is 0 below the line, and for an infinite radius.
    #[inline]
    fn stretch(&self, position: f64) -> u64 {
        ((position / (RADIUS_COUNT * self.radius).max(1.0)) as u64).min(u64::MAX - 1)
    }

    fn retain(&mut self, stretch: u64, is_retained: impl Fn(&Entry) -> bool) {
        let Some(index) = self.stretches.get(stretch) else { return };
        self.lists[index as usize].retain(is_retained);
        if self.lists[index as usize].is_empty() {
            self.stretches.remove(stretch);
            self.lists.release(index);
        }
    }
}

/// The position of `packet` in a list, or else the position at which to insert it.
fn position_in(list: &[Entry], packet: &Packet) -> Result<usize, usize> {
    list.binary_search_by_key(&order(packet), |entry| order(&entry.packet))
}

/// The id of a query is the bits of its position, which sort as positive numbers do.
fn order(packet: &Packet) -> (u64, u64) {
    (packet.problem().id, packet.number())
}

#[cfg(test)]
mod tests {
    use ceiling_core::kernel::SimTime;
    use ceiling_core::random::{QueryMix, mixed, uniform};
    use ceiling_outcome::{Policy, Record};

    use super::*;
    use crate::swarm::AgentId;

    const MIX: QueryMix =
        QueryMix { texts: 1e3, spread: 2.0, step: 9.0, near: 1.0, far: 80.0, answers: None };

    fn query(seed: u64, round: u64) -> Problem {
        Problem::of_query(2_000.0 * uniform(mixed(seed, round)), 0)
    }

    fn packet(round: u64) -> Packet {
        Packet::new(AgentId(0), query(1, round), SimTime::from_ns(round), 1.0, true, 100 + round as u32 % 23)
    }

    fn numbers(ranking: &Ranking<Packet>) -> Vec<u64> {
        ranking.iter().map(|(_, packet)| packet.number()).collect()
    }

    #[test]
    fn the_index_finds_and_evicts_what_a_scan_of_a_list_in_order_of_use_does() {
        for (similarity_min, time_to_live_ns) in
            [(0.85, None), (0.85, Some(150)), (0.1, Some(150)), (0.99, None)]
        {
            let policy =
                Policy { similarity_min, time_to_live_ns, similarity_weight: 0.0, ..Policy::default() };
            let matcher = Matcher::new(policy, Some(MIX));
            let radius = matcher.radius().expect("the problems are queries");
            let (mut index, mut list) = (QueryIndex::new(radius), Vec::<Packet>::new());
            for round in 0..3_000 {
                let evicted = (list.len() == policy.capacity).then(|| list.remove(0));
                list.push(packet(round));
                assert_eq!(
                    index.insert(packet(round), &matcher),
                    Filed::of(&packet(round), evicted.as_ref())
                );

                let (mut found, mut expected) = (Ranking::new(), Ranking::new());
                index.rank(&matcher, query(2, round), Moment::informed(round), &mut found);
                list.iter().for_each(|known| {
                    matcher.consider(&mut expected, known, query(2, round), Moment::informed(round));
                });
                // Within an infinite radius all outcomes have the same score.
                assert!(numbers(&found) == numbers(&expected) || radius.is_infinite(), "round {round}");
                assert_eq!(found.len(), expected.len());
                for number in numbers(&found) {
                    index.touch(number);
                    let used = list.iter().position(|known| known.number() == number).expect("it is stored");
                    list[used..].rotate_left(1);
                }
            }
        }
    }

    #[test]
    fn a_search_returns_the_feedback_on_an_outcome() {
        let matcher = Matcher::new(Policy::default(), Some(MIX));
        let mut index = QueryIndex::new(matcher.radius().expect("the problems are queries"));
        index.insert(packet(1), &matcher);
        assert_eq!(index.insert(packet(1).recording(Record::new(2, 1)), &matcher), Filed::default());
        let mut found = Ranking::new();
        index.rank(&matcher, packet(1).problem(), Moment::informed(1), &mut found);
        assert_eq!((found.first().map(Outcome::record), index.len()), (Some(Record::new(2, 1)), 1));
    }
}
