//! OutcomeIndex: the outcomes of many, in a store that is asked often.
//!
//! It answers exactly as an [`super::OutcomeRouter`] of the same capacity would; unlike that one it can also
//! keep what is used ([`OutcomeIndex::touch`]). Outcomes with the same signature stand in one group, from the
//! best, so a consult compares the distinct signatures, which lie side by side in memory, and looks into the
//! few groups that are similar enough only until no member can be among the best any more. Of thousands of
//! signatures it compares those alone that share a band of bits. The better the outcomes found so far, the fewer bits
//! another may differ in, and the fewer bands are searched.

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

/// The outcomes of many, in a store that is asked often. The memory of those that left is used again.
#[derive(Clone, Debug)]
pub struct OutcomeIndex<P = OutcomePacket> {
    /// In the order in which they came or were last touched.
    packets: LruCache<P>,
    /// The distinct signatures, in no order.
    signatures: Vec<Signature>,
    /// For each signature its packets, from the best.
    groups: Vec<Vec<Member>>,
    /// Where in the two vectors above a signature is.
    group_by_signature: Slots,
    /// The signatures once more, if there are many.
    bands: Option<Bands>,
    /// The highest merit that any packet has had.
    merit_max: f64,
    /// Groups that fell empty, for the sake of their memory.
    spare_groups: Vec<Vec<Member>>,
}

/// A packet, in the group of its signature.
#[derive(Clone, Copy, Debug)]
struct Member {
    merit: f64,
    number: u64,
}

/// How many signatures are compared before any is looked at.
const BLOCK: usize = 64;

/// From how many signatures on they stand in bands: with fewer, it is as fast to compare them all. The bands are dropped at
/// half as many.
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
    /// An index that keeps nothing yet.
    pub fn new() -> Self {
        Self::default()
    }

    /// Keeps the outcome, if it is not known already. If `policy.capacity` are kept, the oldest makes room;
    /// a capacity that was lowered since holds from the next outcome on.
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

    /// Offers `ranking` all that applies to a problem with this signature and could be among the best. What
    /// the ranking holds already stays in the contest.
    pub fn rank(&self, signature: Signature, now_ns: u64, policy: &Policy, ranking: &mut Ranking<P>) {
        let Some(mut distance_max) = policy.distance_max() else { return };
        let could_enter = |merit: f64, distance: u32, ranking: &Ranking<P>| {
            ranking.admits(
                merit * policy.similarity_factor(Signature::similarity_at(distance)),
                0,
                policy.top_k,
            )
        };
        // Ranks a group, and returns in how many bits a signature may still differ to be among the best.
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
            // What agrees in none of the bands before differs in as many bits at least.
            if band > distance_max {
                break;
            }
            for_each_near(&mut distance_max, signature, &bucket.signatures, |place, near, distance_max| {
                // It was found before if they agree in an earlier band, too.
                if !could_enter(bucket.merits[place], near.distance(signature), ranking)
                    || Bands::first_shared(near, signature) != Some(band)
                {
                    return distance_max;
                }
                rank(group_of(near).expect("every signature has a group"), near, distance_max, ranking)
            });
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
                // Not even with the smallest number; and the scores only fall from here.
                break;
            }
            if !ranking.admits(score, member.number, policy.top_k) {
                // Nor those of the same merit, whose numbers are larger. A lower merit with the same score, by
                // rounding or a factor of zero, may have a smaller number.
                rest = &rest[rest.partition_point(|other| other.merit >= member.merit)..];
                continue;
            }
            let packet = self.packets.get(member.number).expect("a member is kept");
            if policy.is_alive(packet, now_ns) {
                ranking.offer(score, packet, policy.top_k);
            }
            rest = &rest[1..];
        }
    }

    /// Takes over what somebody else knows of the reuses of the outcome with this number. Returns what of it is new: an
    /// empty record if nothing is, or if the outcome is not kept.
    pub fn update(&mut self, number: u64, record: Record) -> Record {
        let Some(known) = self.packets.get_mut(number) else { return Record::default() };
        let (before, merged) = (known.record(), known.record().merged(record));
        if merged != before {
            let index = self.group_by_signature.get(known.signature().bits());
            let index = index.expect("every packet has a group") as usize;
            let group = &mut self.groups[index];
            group.remove(Member::of(known).place_in(group));
            *known = known.clone().recording(merged);
            let member = Member::of(known);
            self.join_group(index, member);
        }
        merged.since(before)
    }

    /// The outcome with this number, if it is kept.
    pub fn get(&self, number: u64) -> Option<&P> {
        self.packets.get(number)
    }

    /// The outcome with this number, if it is kept, has been used: of all, it now makes room last.
    pub fn touch(&mut self, number: u64) {
        self.packets.touch(number);
    }

    /// Forgets what has grown too old, and so makes room before its turn.
    pub fn forget_expired(&mut self, now_ns: u64, policy: &Policy) {
        // Once around: all leave, and those who are alive come back in their order.
        for _ in 0..self.packets.len() {
            let oldest = self.take_oldest();
            if let Some(packet) = oldest.filter(|packet| policy.is_alive(packet, now_ns)) {
                self.put(packet);
            }
        }
    }

    /// All that is kept, from what makes room first.
    pub fn packets(&self) -> impl ExactSizeIterator<Item = &P> {
        self.packets.iter()
    }

    /// How many are kept.
    pub fn len(&self) -> usize {
        self.packets.len()
    }

    /// Is nothing kept?
    pub fn is_empty(&self) -> bool {
        self.packets.is_empty()
    }

    /// How many distinct signatures the kept ones have.
    pub fn signature_count(&self) -> usize {
        self.signatures.len()
    }

    /// Adds a packet that is not known yet.
    fn put(&mut self, packet: P) {
        let member = Member::of(&packet);
        match self.group_by_signature.get(packet.signature().bits()) {
            Some(index) => self.join_group(index as usize, member),
            None => self.open_group(packet.signature(), member),
        }
        self.packets.put(member.number, packet);
    }

    fn join_group(&mut self, index: usize, member: Member) {
        let place = member.place_in(&self.groups[index]);
        self.groups[index].insert(place, member);
        self.merit_max = self.merit_max.max(member.merit);
        if let Some(bands) = self.bands.as_mut().filter(|_| place == 0) {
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
        let place = member.place_in(&self.groups[index]);
        let removed = self.groups[index].remove(place);
        assert!(removed.number == member.number, "a packet does not change while it is kept");
        if self.groups[index].is_empty() {
            self.close_group(index);
        }
        Some(packet)
    }

    /// Removes an empty group; the last one takes its place.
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

    /// Where it stands in a group, or belongs: by merit from the highest, then by number.
    fn place_in(&self, group: &[Member]) -> usize {
        let before = |other: &Member| {
            let by_merit = self.merit.total_cmp(&other.merit);
            by_merit.then(other.number.cmp(&self.number)) == Ordering::Less
        };
        group.partition_point(before)
    }
}

/// Hands over the other `signatures` that differ from `signature` in at most `distance_max` bits, each with its place and
/// that distance. `found` returns the distance that holds from then on.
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
        let mut places = within(*distance_max, signature, candidates);
        while places != 0 {
            let place = places.trailing_zeros() as usize;
            places &= places - 1;
            if (1..=*distance_max).contains(&candidates[place].distance(signature)) {
                *distance_max = found(block * BLOCK + place, candidates[place], *distance_max);
            }
        }
    }
}

/// Which signatures of a block differ from `signature` in at most this many bits, a bit for each.
///
/// Without a branch, so that the compiler compares several at once: where the processor counts bits, four times as fast.
#[multiversion(targets("x86_64+avx2+popcnt"))]
fn within(distance_max: u32, signature: Signature, signatures: &[Signature]) -> u64 {
    let beyond = u64::from(distance_max) + 1;
    let mut places = 0;
    for (place, other) in signatures.iter().enumerate() {
        let distance = u64::from((other.bits() ^ signature.bits()).count_ones());
        // A difference below zero has its highest bit set.
        places |= (distance.wrapping_sub(beyond) >> 63) << place;
    }
    places
}
