//! An indexed store for large numbers of outcomes and frequent queries.
//!
//! It returns the same results as an [`super::OutcomeRouter`] of the same capacity, and also supports LRU eviction
//! ([`OutcomeIndex::touch`]). Outcomes with the same signature form a group, sorted by merit. A query scans the
//! distinct signatures, which are contiguous in memory, and reads each sufficiently similar group only until no further
//! member can enter the ranking. With a thousand signatures or more, it compares only those that nearly share a band of bits
//! with the query. As the ranking improves, the search radius shrinks and fewer bands are searched.

use std::cmp::Ordering;
use std::hint::black_box;

use multiversion::multiversion;

use super::bands::{Bands, Entry, Finder, Scoring};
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
    /// The signature of each group. Those of the groups that are not empty are distinct.
    signatures: Vec<Signature>,
    /// The packets of each signature, highest merit first.
    groups: Vec<Vec<Member>>,
    /// Maps a signature to its index in `signatures` and `groups`.
    group_by_signature: Slots,
    /// A band index over the signatures, built only when there are many.
    bands: Option<Bands>,
    /// The highest merit that any packet has had.
    merit_max: f64,
    /// The indices of the empty groups, which are reused.
    spare_groups: Vec<u32>,
}

/// A packet's entry in the group of its signature.
#[derive(Clone, Copy, Debug)]
struct Member {
    merit: f64,
    number: u64,
    /// The slot of the packet in `packets`.
    slot: u32,
}

/// Number of signatures that are compared in one branch-free batch.
const BLOCK: usize = 64;

/// The band index is built at this many signatures. With fewer, a full scan is fast enough and takes less memory.
const BANDED_MIN: usize = 1024;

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
        self.rank_alive(signature, policy, ranking, |packet| policy.is_alive(packet, now_ns));
    }

    /// Like [`OutcomeIndex::rank`], but `is_alive` decides which outcomes have not expired.
    pub fn rank_alive(
        &self,
        signature: Signature,
        policy: &Policy,
        ranking: &mut Ranking<P>,
        is_alive: impl Fn(&P) -> bool,
    ) {
        let Some(mut distance_max) = policy.distance_max().filter(|_| policy.top_k > 0) else { return };
        let mut factors = [-1.0; _];
        for distance in 0..=distance_max {
            factors[distance as usize] = policy.similarity_factor(Signature::similarity_at(distance));
        }
        let scoring = Scoring {
            factors,
            distance_max,
            slope: policy.similarity_weight as f32 / Signature::BITS as f32,
        };
        let mut search =
            Search { index: self, signature, factors: &scoring.factors, is_alive, policy, ranking };
        if let Some(group) = self.group_by_signature.get(signature.bits()) {
            search.rank_group(group as usize, signature);
        }
        if let Some(bands) = self.bands.as_ref().filter(|_| distance_max <= Bands::DISTANCE_MAX) {
            return bands.search(signature, &scoring, self.merit_max, search.floor(), &mut search);
        }
        let narrowed = |distance_max: u32, floor: f64| {
            (0..=distance_max)
                .rfind(|distance| self.merit_max * factors[*distance as usize] >= floor)
                .unwrap_or(0)
        };
        distance_max = narrowed(distance_max, search.floor());
        for_each_near(&mut distance_max, signature, &self.signatures, |group, near, distance_max| {
            narrowed(distance_max, search.rank_group(group, near))
        });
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
            let Member { slot, .. } = group.remove(Member::of(known).position_in(group));
            *known = known.clone().recording(merged);
            let member = Member { slot, ..Member::of(known) };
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
        self.signatures.len() - self.spare_groups.len()
    }

    /// Adds a packet that is not yet stored.
    fn put(&mut self, packet: P) {
        let (signature, member) = (packet.signature(), Member::of(&packet));
        let member = Member { slot: self.packets.add(member.number, packet), ..member };
        match self.group_by_signature.get(signature.bits()) {
            Some(index) => self.join_group(index as usize, member),
            None => self.open_group(signature, member),
        }
    }

    fn join_group(&mut self, index: usize, member: Member) {
        let position = member.position_in(&self.groups[index]);
        self.groups[index].insert(position, member);
        self.merit_max = self.merit_max.max(member.merit);
        if let Some(bands) = self.bands.as_mut().filter(|_| position == 0) {
            bands.set_merit(index, self.signatures[index], member.merit);
        }
    }

    /// Adds the group of a new signature, with its first member.
    fn open_group(&mut self, signature: Signature, member: Member) {
        let index = self.spare_groups.pop().unwrap_or_else(|| {
            self.signatures.push(signature);
            // Most groups never get a second member.
            self.groups.push(Vec::with_capacity(1));
            u32::try_from(self.groups.len() - 1).expect("fewer than 2³² groups")
        });
        self.group_by_signature.set(signature.bits(), index);
        let index = index as usize;
        self.signatures[index] = signature;
        self.groups[index].push(member);
        self.merit_max = self.merit_max.max(member.merit);
        if let Some(bands) = &mut self.bands {
            bands.insert(index, signature, member.merit);
        } else if self.signature_count() >= BANDED_MIN {
            // The number of groups has just reached a new maximum, so none is empty.
            let bands = self.bands.insert(Bands::new());
            for (index, (signature, group)) in self.signatures.iter().zip(&self.groups).enumerate() {
                bands.insert(index, *signature, group[0].merit);
            }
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

    /// Makes an empty group available for another signature.
    fn close_group(&mut self, index: usize) {
        self.spare_groups.push(index as u32);
        self.group_by_signature.remove(self.signatures[index].bits());
        if let Some(bands) = &mut self.bands {
            bands.remove(index, self.signatures[index]);
        }
    }
}

/// One query in progress.
struct Search<'a, P, F> {
    index: &'a OutcomeIndex<P>,
    signature: Signature,
    /// By distance: the factor that turns a merit into a score.
    factors: &'a [f64],
    is_alive: F,
    policy: &'a Policy,
    ranking: &'a mut Ranking<P>,
}

impl<P: Outcome + Clone, F: Fn(&P) -> bool> Search<'_, P, F> {
    /// The lowest score that can still enter the ranking.
    fn floor(&self) -> f64 {
        self.ranking.iter().nth(self.policy.top_k - 1).map_or(0.0, |(score, _)| score)
    }

    /// Offers the members of the group of the signature `near`, and returns the new floor.
    fn rank_group(&mut self, group: usize, near: Signature) -> f64 {
        let (factor, top_k) = (self.factors[near.distance(self.signature) as usize], self.policy.top_k);
        let mut rest = &self.index.groups[group][..];
        while let Some(member) = rest.first() {
            let score = member.merit * factor;
            if !self.ranking.admits(score, 0, top_k) {
                // This score cannot enter even with the best tie-break, and later members score no higher.
                break;
            }
            if !self.ranking.admits(score, member.number, top_k) {
                // Skip the other members with this merit, which have larger numbers and also lose the tie. A member
                // with a lower merit may still have the same score (by rounding or a factor of zero) and a smaller
                // number.
                rest = &rest[rest.partition_point(|other| other.merit >= member.merit)..];
                continue;
            }
            let packet = self.index.packets.at(member.slot);
            if (self.is_alive)(packet) {
                self.ranking.offer(score, packet, top_k);
            }
            rest = &rest[1..];
        }
        self.floor()
    }
}

impl<P: Outcome + Clone, F: Fn(&P) -> bool> Finder for Search<'_, P, F> {
    fn expect(&self, entries: &[(f64, Entry)]) {
        let OutcomeIndex { groups, packets, .. } = self.index;
        let entries = &entries[..entries.len().min(self.policy.top_k)];
        let firsts = || entries.iter().map(|(_, entry)| &groups[entry.group as usize][0]);
        black_box(firsts().fold(0, |all, member| all ^ member.slot));
        black_box(firsts().fold(0, |all, member| {
            all ^ packets.at(member.slot).number() ^ u64::from(packets.contains(member.number))
        }));
    }

    fn visit(&mut self, entry: Entry) -> f64 {
        self.rank_group(entry.group as usize, entry.signature)
    }
}

impl Member {
    /// The member for `packet`, without its slot.
    fn of(packet: &impl Outcome) -> Self {
        Member { merit: packet.merit(), number: packet.number(), slot: 0 }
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
