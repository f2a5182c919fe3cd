//! An indexed store for large numbers of outcomes and frequent queries.
//!
//! It returns the same results as an [`super::OutcomeRouter`] of the same capacity, and also supports LRU eviction
//! ([`OutcomeIndex::touch`]). Outcomes with the same signature form a group, sorted by merit. A query scans the
//! distinct signatures, which are contiguous in memory, and reads each sufficiently similar group only until no further
//! member can enter the ranking. With thousands of signatures, it compares only those that share a band of bits with
//! the query. As the ranking improves, the search radius shrinks and fewer bands are searched.

use std::cmp::Ordering;

use multiversion::multiversion;

use super::bands::Bands;
use super::lru_cache::LruCache;
use super::packet::OutcomePacket;
use super::policy::{Outcome, Policy};
use super::ranking::Ranking;
use super::record::Record;
use super::router::Absorbed;
use super::signature::Signature;
use super::slots::Slots;

/// An indexed store for large numbers of outcomes and frequent queries. The memory of evicted outcomes is reused.
#[derive(Clone, Debug)]
pub struct OutcomeIndex<P = OutcomePacket> {
    /// The packets, ordered by when they were inserted or last touched.
    packets: LruCache<P>,
    /// The distinct signatures, unordered.
    signatures: Vec<Signature>,
    /// The packets of each signature, highest merit first.
    groups: Vec<Vec<Member>>,
    /// Maps a signature to its index in `signatures` and `groups`.
    group_by_signature: Slots,
    /// A band index over the signatures, built only when there are many.
    bands: Option<Bands>,
    /// The highest merit that any packet has had.
    merit_max: f64,
    /// Emptied groups, retained to reuse their allocations.
    spare_groups: Vec<Vec<Member>>,
}

/// A packet's entry in the group of its signature.
#[derive(Clone, Copy, Debug)]
struct Member {
    merit: f64,
    number: u64,
}

/// Number of signatures that are compared in one branch-free batch.
const BLOCK: usize = 64;

/// The band index is built at this many signatures, and dropped below half as many. With fewer, a full scan is as fast.
const BANDED_MIN: usize = 8192;

impl<P> Default for OutcomeIndex<P> {
    fn default() -> Self {
        OutcomeIndex {
            packets: LruCache::new(),
            signatures: Vec::new(),
            groups: Vec::new(),
            group_by_signature: Slots::default(),
            bands: None,
            merit_max: 0.0,
            spare_groups: Vec::new(),
        }
    }
}

impl<P: Outcome + Clone> OutcomeIndex<P> {
    /// Creates an empty index.
    pub fn new() -> Self {
        Self::default()
    }

    /// Stores the outcome unless it is a duplicate. If the index holds `policy.capacity` outcomes, the oldest is
    /// evicted. A lowered capacity takes effect at the next insertion.
    pub fn absorb(&mut self, packet: P, policy: &Policy) -> Absorbed<P> {
        if policy.capacity == 0 {
            return Absorbed::Refused;
        }
        if self.packets.get(packet.number()).is_some() {
            return Absorbed::Copy;
        }
        let mut displaced = None;
        while self.packets.len() >= policy.capacity {
            displaced = self.take_oldest();
        }
        self.put(packet);
        displaced.map_or(Absorbed::Kept, Absorbed::Displaced)
    }

    /// Offers `ranking` every outcome that applies to `signature` and could enter the top `policy.top_k`. Outcomes
    /// already in the ranking compete with the new ones.
    pub fn rank(&self, signature: Signature, now_ns: u64, policy: &Policy, ranking: &mut Ranking<P>) {
        let Some(mut distance_max) = policy.distance_max() else { return };
        let could_enter = |merit: f64, distance: u32, ranking: &Ranking<P>| {
            ranking.admits(
                merit * policy.similarity_factor(Signature::similarity_at(distance)),
                0,
                policy.top_k,
            )
        };
        // Ranks a group, and returns the largest distance at which an outcome could still enter the ranking.
        let rank = |index: usize, near: Signature, distance_max: u32, ranking: &mut Ranking<P>| {
            self.rank_group(&self.groups[index], near.similarity(signature), now_ns, policy, ranking);
            (0..=distance_max)
                .rev()
                .find(|distance| could_enter(self.merit_max, *distance, ranking))
                .unwrap_or(0)
        };
        let group_of = |near: Signature| self.group_by_signature.get(near.bits()).map(|index| index as usize);
        if let Some(index) = group_of(signature) {
            distance_max = rank(index, signature, distance_max, ranking);
        }
        let Some(bands) = self.bands.as_ref().filter(|_| distance_max <= Bands::DISTANCE_MAX) else {
            let rank = |index, near, distance_max| rank(index, near, distance_max, ranking);
            return for_each_near(&mut distance_max, signature, &self.signatures, rank);
        };
        for (band, bucket) in bands.agreeing(signature) {
            // A signature that agrees in none of the earlier bands differs in at least `band` bits.
            if band > distance_max {
                break;
            }
            for_each_near(
                &mut distance_max,
                signature,
                &bucket.signatures,
                |position, near, distance_max| {
                    // Skip a signature that cannot enter the ranking, or that was already visited in an earlier band.
                    if !could_enter(bucket.merits[position], near.distance(signature), ranking)
                        || Bands::first_shared(near, signature) != Some(band)
                    {
                        return distance_max;
                    }
                    rank(group_of(near).expect("every signature has a group"), near, distance_max, ranking)
                },
            );
        }
    }

    fn rank_group(
        &self,
        group: &[Member],
        similarity: f64,
        now_ns: u64,
        policy: &Policy,
        ranking: &mut Ranking<P>,
    ) {
        let factor = policy.similarity_factor(similarity);
        let mut rest = group;
        while let Some(member) = rest.first() {
            let score = member.merit * factor;
            if !ranking.admits(score, 0, policy.top_k) {
                // This score cannot enter even with the best tie-break, and later members score no higher.
                break;
            }
            if !ranking.admits(score, member.number, policy.top_k) {
                // Skip the other members with this merit, which have larger numbers and also lose the tie. A member
                // with a lower merit may still have the same score (by rounding or a factor of zero) and a smaller
                // number.
                rest = &rest[rest.partition_point(|other| other.merit >= member.merit)..];
                continue;
            }
            let packet = self.packets.get(member.number).expect("every group member is stored");
            if policy.is_alive(packet, now_ns) {
                ranking.offer(score, packet, policy.top_k);
            }
            rest = &rest[1..];
        }
    }

    /// Merges reuse counts from another source into the outcome with this number. Returns the increase, which is empty
    /// if the counts add nothing or the outcome is not stored.
    pub fn update(&mut self, number: u64, record: Record) -> Record {
        let Some(known) = self.packets.get_mut(number) else { return Record::default() };
        let (before, merged) = (known.record(), known.record().merged(record));
        if merged != before {
            let index = self.group_by_signature.get(known.signature().bits());
            let index = index.expect("every packet has a group") as usize;
            let group = &mut self.groups[index];
            group.remove(Member::of(known).position_in(group));
            *known = known.clone().recording(merged);
            let member = Member::of(known);
            self.join_group(index, member);
        }
        merged.since(before)
    }

    /// The stored outcome with this number.
    pub fn get(&self, number: u64) -> Option<&P> {
        self.packets.get(number)
    }

    /// Marks the outcome with this number as most recently used, so that it is evicted last. Does nothing if it is not
    /// stored.
    pub fn touch(&mut self, number: u64) {
        self.packets.touch(number);
    }

    /// Removes all expired outcomes.
    pub fn forget_expired(&mut self, now_ns: u64, policy: &Policy) {
        // Remove every packet once and reinsert the unexpired ones, which preserves their order.
        for _ in 0..self.packets.len() {
            let oldest = self.take_oldest();
            if let Some(packet) = oldest.filter(|packet| policy.is_alive(packet, now_ns)) {
                self.put(packet);
            }
        }
    }

    /// All stored outcomes, in eviction order.
    pub fn packets(&self) -> impl ExactSizeIterator<Item = &P> {
        self.packets.iter()
    }

    /// The number of stored outcomes.
    pub fn len(&self) -> usize {
        self.packets.len()
    }

    /// Returns `true` if the index is empty.
    pub fn is_empty(&self) -> bool {
        self.packets.is_empty()
    }

    /// The number of distinct signatures among the stored outcomes.
    pub fn signature_count(&self) -> usize {
        self.signatures.len()
    }

    /// Adds a packet that is not yet stored.
    fn put(&mut self, packet: P) {
        let member = Member::of(&packet);
        match self.group_by_signature.get(packet.signature().bits()) {
            Some(index) => self.join_group(index as usize, member),
            None => self.open_group(packet.signature(), member),
        }
        self.packets.put(member.number, packet);
    }

    fn join_group(&mut self, index: usize, member: Member) {
        let position = member.position_in(&self.groups[index]);
        self.groups[index].insert(position, member);
        self.merit_max = self.merit_max.max(member.merit);
        if let Some(bands) = self.bands.as_mut().filter(|_| position == 0) {
            bands.set_merit(self.signatures[index], member.merit);
        }
    }

    /// Adds the group of a new signature, with its first member.
    fn open_group(&mut self, signature: Signature, member: Member) {
        let index = u32::try_from(self.groups.len()).expect("fewer than 2³² groups");
        let mut group = self.spare_groups.pop().unwrap_or_default();
        group.push(member);
        self.group_by_signature.set(signature.bits(), index);
        self.signatures.push(signature);
        self.groups.push(group);
        self.merit_max = self.merit_max.max(member.merit);
        match &mut self.bands {
            Some(bands) => bands.insert(signature, member.merit),
            None if self.signatures.len() >= BANDED_MIN => {
                let merits = self.groups.iter().map(|group| group[0].merit);
                self.bands = Some(Bands::of(self.signatures.iter().copied().zip(merits)));
            }
            None => {}
        }
    }

    fn take_oldest(&mut self) -> Option<P> {
        let packet = self.packets.remove_oldest()?;
        let member = Member::of(&packet);
        let index = self.group_by_signature.get(packet.signature().bits());
        let index = index.expect("every packet has a group") as usize;
        let position = member.position_in(&self.groups[index]);
        let removed = self.groups[index].remove(position);
        assert!(removed.number == member.number, "a packet must not change while it is stored");
        if self.groups[index].is_empty() {
            self.close_group(index);
        }
        Some(packet)
    }

    /// Removes an empty group, and moves the last group to its index.
    fn close_group(&mut self, index: usize) {
        let group = self.groups.swap_remove(index);
        self.spare_groups.push(group);
        let signature = self.signatures.swap_remove(index);
        self.group_by_signature.remove(signature.bits());
        if let Some(moved) = self.signatures.get(index) {
            self.group_by_signature.set(moved.bits(), index as u32);
        }
        match &mut self.bands {
            Some(_) if self.signatures.len() < BANDED_MIN / 2 => self.bands = None,
            Some(bands) => bands.remove(signature),
            None => {}
        }
    }
}

impl Member {
    fn of(packet: &impl Outcome) -> Self {
        Member { merit: packet.merit(), number: packet.number() }
    }

    /// The member's position or insertion point in `group`, which is sorted by descending merit and then by number.
    fn position_in(&self, group: &[Member]) -> usize {
        let before = |other: &Member| {
            let by_merit = self.merit.total_cmp(&other.merit);
            by_merit.then(other.number.cmp(&self.number)) == Ordering::Less
        };
        group.partition_point(before)
    }
}

/// Calls `found` for each signature at a distance of 1 to `distance_max` bits from `signature`. `found` gets the index,
/// the signature and the current `distance_max`, and returns the new `distance_max`.
fn for_each_near(
    distance_max: &mut u32,
    signature: Signature,
    signatures: &[Signature],
    mut found: impl FnMut(usize, Signature, u32) -> u32,
) {
    for (block, candidates) in signatures.chunks(BLOCK).enumerate() {
        if *distance_max == 0 {
            return;
        }
        let mut mask = within(*distance_max, signature, candidates);
        while mask != 0 {
            let position = mask.trailing_zeros() as usize;
            mask &= mask - 1;
            if (1..=*distance_max).contains(&candidates[position].distance(signature)) {
                *distance_max = found(block * BLOCK + position, candidates[position], *distance_max);
            }
        }
    }
}

/// A bit mask of the `signatures` that differ from `signature` in at most `distance_max` bits.
///
/// The loop is branch-free so that the compiler can vectorize it. It is four times as fast on processors with a
/// popcount instruction.
#[multiversion(targets("x86_64+avx2+popcnt"))]
fn within(distance_max: u32, signature: Signature, signatures: &[Signature]) -> u64 {
    let beyond = u64::from(distance_max) + 1;
    let mut mask = 0;
    for (position, other) in signatures.iter().enumerate() {
        let distance = u64::from((other.bits() ^ signature.bits()).count_ones());
        // The subtraction wraps around and sets the top bit if `distance` is below `beyond`.
        mask |= (distance.wrapping_sub(beyond) >> 63) << position;
    }
    mask
}
