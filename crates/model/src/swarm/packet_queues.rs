//! Many FIFO queues of packets, such as the memories of all agents.
//!
//! Each queue behaves like an [`OutcomeRouter`]. The queues of a large swarm do not fit into a CPU cache, so they share
//! one table of packets, and hold 10 bytes per packet instead of 40. Short queues gain nothing from that, and are routers.

mod fingerprint;
mod ring;
mod table;

use ceiling_core::kernel::{prefetch_read, prefetch_whole};
use ceiling_outcome::{Absorbed, Outcome, OutcomeRouter, Policy, Ranking, Record};
use multiversion::multiversion;

use self::fingerprint::{Near, NearBits, NearPositions, folded, rounded};
use self::ring::{BLOCK_LEN, Ring};
use self::table::{PacketId, PacketTable};
use super::matcher::{Matcher, Moment};
use super::{Packet, Problem};

/// The largest number of packets that a search prefetches before it reads them.
const BATCH_LEN: usize = 2 * BLOCK_LEN;

/// A search of a ring with a larger capacity skips the packets that have expired.
const SHORT_CAPACITY_MAX: u32 = 256;

/// Queues with the same capacity, numbered from zero.
#[derive(Clone, Debug, Default)]
pub(crate) struct PacketQueues {
    /// The queues, if the capacity is less than a block of a ring.
    routers: Vec<OutcomeRouter<Packet>>,
    /// The queues, for any other capacity.
    rings: Vec<Ring>,
    /// By ring: a number of its oldest packets that have expired. Empty unless the rings are long and packets expire.
    expired_counts: Vec<u32>,
    table: PacketTable,
    capacity: u32,
    /// The maximum number of bits in which a packet's signature may differ from that of a problem to which it applies.
    distance_max: u32,
    matcher: Matcher,
}

/// A multiplicative hash of a packet's number. Its upper bits are the best.
#[inline(always)]
fn hash_of(packet: &Packet) -> u64 {
    packet.number().wrapping_mul(0xD6E8_FEB8_6659_FD93)
}

/// The result of adding a packet to a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stored {
    /// The packet was stored. If the queue was full, its oldest packet was evicted.
    New { evicted_bytes: u32 },
    /// The queue has a copy, and the packet's reuse counts were merged into it. This is their increase.
    Feedback(Record),
    /// The queue has a copy, to which the packet adds nothing.
    Copy,
    /// The capacity is zero.
    Refused,
}

impl PacketQueues {
    /// Creates `count` empty queues with the capacity and the similarity threshold of `matcher`.
    pub(crate) fn new(count: usize, matcher: &Matcher) -> Self {
        let policy = &matcher.policy;
        let mut queues = PacketQueues {
            capacity: u32::try_from(policy.capacity).unwrap_or(u32::MAX),
            distance_max: policy.distance_max().unwrap_or(0),
            matcher: *matcher,
            ..PacketQueues::default()
        };
        queues.add_queues(count);
        queues
    }

    /// Adds `count` empty queues.
    pub(crate) fn add_queues(&mut self, count: usize) {
        match (self.capacity as usize) < BLOCK_LEN {
            true => self.routers.resize_with(self.routers.len() + count, OutcomeRouter::new),
            false => self.rings.resize_with(self.rings.len() + count, Ring::default),
        }
        if self.capacity > SHORT_CAPACITY_MAX && self.matcher.policy.time_to_live_ns.is_some() {
            self.expired_counts.resize(self.rings.len(), 0);
        }
    }

    pub(crate) fn is_empty(&self, queue: usize) -> bool {
        self.rings.get(queue).map_or_else(|| self.routers[queue].is_empty(), Ring::is_empty)
    }

    /// The packets of a queue, oldest first.
    pub(crate) fn packets(&self, queue: usize) -> impl Iterator<Item = &Packet> {
        let shared = self.rings.get(queue).into_iter().flat_map(Ring::ids).map(|id| self.table.get(id));
        shared.chain(self.routers.get(queue).into_iter().flat_map(OutcomeRouter::packets))
    }

    /// The copy of `packet` in a queue, if it has one.
    pub(crate) fn find(&self, queue: usize, packet: &Packet) -> Option<&Packet> {
        match self.rings.get(queue) {
            Some(ring) => self.slot_of(queue, packet).map(|slot| self.table.get(ring.id(slot))),
            None => self.routers[queue].packets().find(|known| known.number() == packet.number()),
        }
    }

    /// Adds the best packets of a queue for `problem` to `ranking`.
    pub(crate) fn rank(&self, queue: usize, problem: Problem, moment: Moment, ranking: &mut Ranking<Packet>) {
        self.for_each_near(
            queue,
            problem,
            #[inline(always)]
            |packet| self.matcher.consider(ranking, packet, problem, moment),
        );
    }

    /// Visits all live packets of a queue that are similar enough to apply to a problem, and perhaps others, in any order.
    #[inline(always)]
    pub(crate) fn for_each_near(&self, queue: usize, problem: Problem, visit: impl FnMut(&Packet)) {
        self.for_each_within(queue, problem, self.matcher.radius(), visit);
    }

    /// Like [`PacketQueues::for_each_near`], but may skip the packets of other problems.
    #[inline(always)]
    pub(crate) fn for_each_identical(&self, queue: usize, problem: Problem, visit: impl FnMut(&Packet)) {
        self.for_each_within(queue, problem, self.matcher.radius().map(|_| 0.0), visit);
    }

    #[inline(always)]
    fn for_each_within(
        &self,
        queue: usize,
        problem: Problem,
        radius: Option<f64>,
        visit: impl FnMut(&Packet),
    ) {
        let Some(ring) = self.rings.get(queue) else { return self.routers[queue].packets().for_each(visit) };
        let (table, skipped_count) = (&self.table, self.expired_counts.get(queue).copied().unwrap_or(0));
        match radius {
            None => {
                search(
                    ring,
                    skipped_count,
                    table,
                    NearBits::new(problem.signature, self.distance_max),
                    visit,
                );
            }
            Some(radius) => {
                search(ring, skipped_count, table, NearPositions::new(problem.position(), radius), visit);
            }
        }
    }

    /// The number of packets in a queue.
    pub(crate) fn len(&self, queue: usize) -> usize {
        self.rings.get(queue).map_or_else(|| self.routers[queue].packets().len(), Ring::len)
    }

    /// Stores a packet, or merges its reuse counts into the copy that the queue has.
    pub(crate) fn store(&mut self, queue: usize, packet: &Packet) -> Stored {
        if queue >= self.rings.len() {
            return store_in_router(&mut self.routers[queue], packet, self.capacity as usize);
        }
        match self.slot_of(queue, packet) {
            Some(_) if packet.record().is_empty() => Stored::Copy,
            Some(slot) => self.merge(queue, slot, packet.record()),
            None => {
                let id = self.add_to_table(packet);
                let problem = packet.problem();
                let fingerprint = if self.matcher.radius().is_some() {
                    rounded(problem.position())
                } else {
                    folded(problem.signature)
                };
                let evicted = self.rings[queue].push(id, packet, fingerprint, self.capacity);
                if let Some(count) = self.expired_counts.get_mut(queue) {
                    let known_count = count.saturating_sub(evicted.is_some().into());
                    let moment = Moment::uninformed(packet.emitted_at_ns());
                    let is_alive = |id| self.matcher.is_alive(self.table.get(id), moment);
                    *count = self.rings[queue].count_until(known_count, is_alive);
                }
                Stored::New { evicted_bytes: evicted.map_or(0, |id| self.table.bytes(id)) }
            }
        }
    }

    /// Empties a queue. Returns the length of its packets in bytes.
    pub(crate) fn clear(&mut self, queue: usize) -> u32 {
        let bytes = self.packets(queue).map(Packet::bytes).sum();
        self.expired_counts.get_mut(queue).into_iter().for_each(|count| *count = 0);
        match self.rings.get_mut(queue) {
            Some(ring) => *ring = Ring::default(),
            None => self.routers[queue] = OutcomeRouter::new(),
        }
        bytes
    }

    /// Exchanges the contents of two queues.
    pub(crate) fn swap(&mut self, one: usize, other: usize) {
        if !self.expired_counts.is_empty() {
            self.expired_counts.swap(one, other);
        }
        if self.rings.is_empty() { self.routers.swap(one, other) } else { self.rings.swap(one, other) }
    }

    /// Hints that one of the other hints will follow.
    #[inline]
    pub(crate) fn prefetch(&self, queue: usize) {
        match self.rings.get(queue) {
            Some(ring) => prefetch_read(ring),
            None => self.routers.get(queue).into_iter().for_each(prefetch_read),
        }
    }

    /// Hints that a packet will be stored soon.
    #[inline]
    pub(crate) fn prefetch_end(&self, queue: usize) {
        match self.rings.get(queue) {
            Some(ring) => ring.prefetch_end(),
            None => {
                self.routers.get(queue).and_then(|router| router.get(0)).into_iter().for_each(prefetch_whole);
            }
        }
    }

    /// Hints that packets which are not the latest will be stored soon.
    #[inline]
    pub(crate) fn prefetch_hashes(&self, queue: usize) {
        self.rings.get(queue).into_iter().for_each(Ring::prefetch_hashes);
    }

    /// Hints that a queue will be searched for similar packets soon.
    #[inline]
    pub(crate) fn prefetch_signatures(&self, queue: usize) {
        self.rings.get(queue).into_iter().for_each(Ring::prefetch_signatures);
    }

    #[inline(always)]
    fn slot_of(&self, queue: usize, packet: &Packet) -> Option<usize> {
        self.rings[queue].find(packet, |id| self.table.get(id).number() == packet.number())
    }

    fn merge(&mut self, queue: usize, slot: usize, record: Record) -> Stored {
        let known = *self.table.get(self.rings[queue].id(slot));
        let merged = known.record().merged(record);
        if merged == known.record() {
            return Stored::Copy;
        }
        let id = self.add_to_table(&known.recording(merged));
        self.rings[queue].set_id(slot, id);
        Stored::Feedback(merged.since(known.record()))
    }

    #[inline(always)]
    fn add_to_table(&mut self, packet: &Packet) -> PacketId {
        self.table.add(packet).unwrap_or_else(|| self.collect_and_add(packet))
    }

    #[cold]
    fn collect_and_add(&mut self, packet: &Packet) -> PacketId {
        self.table.collect(self.rings.iter().flat_map(Ring::id_blocks), self.rings.len());
        self.table.add(packet).expect("the queues hold fewer than 2^28 different packets")
    }
}

/// Visits the packets of a ring that may match, but perhaps not its `skipped_count` oldest. They are read in batches, so that
/// their cache misses overlap.
#[multiversion(targets("x86_64+avx2+popcnt"))]
fn search<N: Near, F: FnMut(&Packet)>(
    ring: &Ring,
    skipped_count: u32,
    table: &PacketTable,
    near: N,
    mut visit: F,
) {
    let (mut batch, mut count) = ([PacketId::default(); BATCH_LEN], 0);
    let (blocks, last_slots) = ring.used_blocks();
    for indices in ring.blocks_after(skipped_count) {
        for index in indices {
            let (block, is_last) = (&blocks[index], index + 1 == blocks.len());
            let mut slots = near.slots(&block.fingerprints) & if is_last { last_slots } else { u32::MAX };
            while slots != 0 {
                let id = block.ids[slots.trailing_zeros() as usize];
                prefetch_whole(table.get(id));
                batch[count % BATCH_LEN] = id;
                (count, slots) = (count + 1, slots & (slots - 1));
            }
            if count + BLOCK_LEN > BATCH_LEN {
                for id in &batch[..std::mem::take(&mut count)] {
                    visit(table.get(*id));
                }
            }
        }
    }
    for id in &batch[..count] {
        visit(table.get(*id));
    }
}

#[inline(never)]
fn store_in_router(router: &mut OutcomeRouter<Packet>, packet: &Packet, capacity: usize) -> Stored {
    let feedback = router.update(packet.number(), packet.record());
    match router.absorb(*packet, &Policy { capacity, ..Policy::default() }) {
        Absorbed::Copy if !feedback.is_empty() => Stored::Feedback(feedback),
        Absorbed::Copy => Stored::Copy,
        Absorbed::Refused => Stored::Refused,
        Absorbed::Kept => Stored::New { evicted_bytes: 0 },
        Absorbed::Displaced(oldest) => Stored::New { evicted_bytes: oldest.bytes() },
    }
}

#[cfg(test)]
mod tests {
    use ceiling_core::kernel::SimTime;
    use ceiling_core::random::mixed;
    use ceiling_outcome::Signature;

    use super::*;
    use crate::swarm::AgentId;

    /// One of the packets that were emitted shortly before `round`, perhaps with feedback.
    fn packet_at(round: u64) -> Packet {
        let draw = mixed(7, round);
        let emitted_ns = (round / 2).saturating_sub(draw % 70 * (draw >> 8 & 1));
        let bits = mixed(8, emitted_ns) & mixed(9, emitted_ns) & mixed(10, emitted_ns);
        let problem = Problem { id: 1, signature: Signature::from_bits(bits) };
        let bytes = 100 + emitted_ns as u32 % 23;
        let packet = Packet::new(AgentId(0), problem, SimTime::from_ns(emitted_ns), 0.5, true, bytes);
        packet.recording(Record::new((draw >> 16 & 3) as u16 / 2, (draw >> 24 & 7) as u16 / 3))
    }

    #[test]
    fn each_queue_behaves_like_a_router_and_the_table_stays_small() {
        let short_lived = [(300, Some(40)), (300, Some(400)), (320, Some(1_000))];
        for (capacity, time_to_live_ns) in
            [0, 5, 32, 33, 100].map(|capacity| (capacity, None)).into_iter().chain(short_lived)
        {
            let policy = Policy { capacity, time_to_live_ns, ..Policy::default() };
            let mut queues = PacketQueues::new(3, &Matcher::new(policy, None));
            let mut routers = vec![OutcomeRouter::default(); 3];
            for round in 0..20_000 {
                let (queue, packet) = ((mixed(1, round) % 3) as usize, packet_at(round));
                let expected = store_in_router(&mut routers[queue], &packet, capacity);
                assert_eq!(queues.store(queue, &packet), expected, "capacity {capacity}, round {round}");
                assert!(
                    queues.packets(queue).eq(routers[queue].packets()),
                    "capacity {capacity}, round {round}"
                );

                let applies = |known: &&Packet| policy.score(*known, packet.signature(), round / 2).is_some();
                let mut near_count = 0;
                queues.for_each_near(queue, packet.problem(), |known| {
                    near_count += usize::from(applies(&known));
                });
                assert_eq!(near_count, routers[queue].packets().filter(applies).count());
            }
            assert!(queues.table.slot_count() < 2_000.max(10 * capacity), "{}", queues.table.slot_count());
            assert_eq!(queues.clear(1), routers[1].packets().map(Packet::bytes).sum::<u32>());
            assert!(queues.is_empty(1));
        }
    }
}
