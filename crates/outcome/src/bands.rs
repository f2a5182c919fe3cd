//! Finds the signatures within a small Hamming distance of a query, without a full scan.
//!
//! This is multi-index hashing (Norouzi, Punjani and Fleet, "Fast search in Hamming space with multi-index hashing",
//! 2012). The bits of a signature are divided into five bands, and the signature is stored in one bucket per band,
//! chosen by the band's value. Two signatures that differ in at most nine bits differ in at most one bit of some band.
//!
//! A query has ten steps. The first five search the bucket of its own value in each band. The others search the buckets
//! whose value differs in one bit. After step s, counted from 0, it has seen all signatures within s bits. That takes
//! at most 69 buckets, which hold about 1 % of all signatures if those are random.

mod bucket;

use std::hint::black_box;

use multiversion::multiversion;

pub(super) use self::bucket::Entry;
use self::bucket::{Chunk, Filter, Query};
use super::signature::Signature;

/// Groups of outcomes, indexed by the value of each band of their signature.
#[derive(Clone, Debug)]
pub(super) struct Bands {
    /// One bucket for each band and value.
    buckets: Vec<Vec<Chunk>>,
    /// By bucket. Most buckets have no match, and a query reads only their filters.
    filters: Vec<Filter>,
    /// By group: its position in its bucket of each band.
    positions: Vec<[u32; BAND_COUNT]>,
}

/// What a query does with the entries that it finds.
pub(super) trait Finder {
    /// Announces entries that will probably be visited next, so that their cache misses can overlap.
    fn expect(&self, entries: &[(f64, Entry)]);

    /// Visits an entry, and returns the lowest score that is still of interest.
    fn visit(&mut self, entry: Entry) -> f64;
}

/// How a distance turns a merit into a score.
pub(super) struct Scoring {
    /// By distance: the factor of the merit, or a negative number if the distance is too large.
    pub(super) factors: [f64; Signature::BITS as usize + 1],
    pub(super) distance_max: u32,
    /// The factor falls by this much for each bit, until it is zero.
    pub(super) slope: f32,
}

const BAND_COUNT: usize = 5;

/// The number of bits in each band except the last, which has one fewer.
const BAND_BITS: usize = 13;

impl Bands {
    /// The largest Hamming distance at which every match is found.
    pub(super) const DISTANCE_MAX: u32 = 2 * BAND_COUNT as u32 - 1;

    pub(super) fn new() -> Self {
        let count = BAND_COUNT << BAND_BITS;
        Bands {
            buckets: vec![Vec::new(); count],
            filters: vec![Filter::default(); count],
            positions: Vec::new(),
        }
    }

    /// Adds a group that is not yet in the index, with the highest merit of its outcomes.
    pub(super) fn insert(&mut self, group: usize, signature: Signature, merit: f64) {
        self.positions.resize(self.positions.len().max(group + 1), [0; BAND_COUNT]);
        let entry = Entry { signature, group: group as u32, merit_max: rounded_up(merit) };
        for (band, index) in self.fetch_own(signature).into_iter().enumerate() {
            self.positions[group][band] =
                bucket::push(&mut self.filters[index], &mut self.buckets[index], entry);
        }
    }

    /// Updates the highest merit of a group in the index.
    pub(super) fn set_merit(&mut self, group: usize, signature: Signature, merit: f64) {
        for (band, position) in self.positions[group].into_iter().enumerate() {
            bucket::set_merit(&mut self.buckets[bucket(band, signature)], position, rounded_up(merit));
        }
    }

    /// Removes a group, which must be in the index.
    pub(super) fn remove(&mut self, group: usize, signature: Signature) {
        let positions = self.positions[group];
        for (band, index) in self.fetch_own(signature).into_iter().enumerate() {
            let moved =
                bucket::swap_remove(&mut self.filters[index], &mut self.buckets[index], positions[band]);
            self.positions[moved as usize][band] = positions[band];
        }
    }

    /// Visits each entry once that may reach the score `floor`, and that is not at distance 0. The largest distance must
    /// not exceed [`Bands::DISTANCE_MAX`], and no entry may exceed `merit_max`.
    pub(super) fn search(
        &self,
        signature: Signature,
        scoring: &Scoring,
        merit_max: f64,
        mut floor: f64,
        finder: &mut dyn Finder,
    ) {
        let own = self.fetch_own(signature);
        let mut neighbors = 0;
        for number in 0..2 * BAND_COUNT {
            // The earlier steps have seen all signatures at a distance below `number`.
            let factor = scoring.factors[number.max(1)];
            if factor < 0.0 || merit_max * factor < floor {
                return;
            }
            if number == BAND_COUNT {
                neighbors = self.fetch_neighbors(signature, scoring.distance_max);
            }
            let band = number % BAND_COUNT;
            let (mut buckets, mut count): ([&[Chunk]; BAND_BITS], _) = ([&[]; BAND_BITS], 0);
            if number < BAND_COUNT {
                (buckets[0], count) = (&self.buckets[own[band]], 1);
            }
            for bit in set_bits(value(band, neighbors) as u64) {
                (buckets[count], count) = (&self.buckets[own[band] ^ 1 << bit], count + 1);
            }
            if count > 0 {
                floor = Step { number, signature, scoring, buckets: &buckets[..count] }.search(floor, finder);
            }
        }
    }

    /// The bucket of a signature in each band. It reads them all at once, which lets their cache misses overlap.
    fn fetch_own(&self, signature: Signature) -> [usize; BAND_COUNT] {
        let own = std::array::from_fn(|band| bucket(band, signature));
        black_box(own.map(|index| self.filters[index].len()));
        self.fetch(own.into_iter());
        own
    }

    /// The bits of a signature whose flip leads to a bucket that may have a match. It reads those buckets.
    fn fetch_neighbors(&self, signature: Signature, distance_max: u32) -> u64 {
        let bits = neighbor_bits(&self.filters, signature, distance_max);
        self.fetch(set_bits(bits).map(|bit| neighbor(signature, bit)));
        bits
    }

    fn fetch(&self, buckets: impl Iterator<Item = usize> + Clone) {
        black_box(buckets.clone().map(|index| self.buckets[index].len()).sum::<usize>());
        black_box(buckets.map(|index| bucket::fetch(&self.buckets[index])).fold(0, |all, one| all ^ one));
    }
}

#[multiversion(targets("x86_64+avx2+popcnt"))]
fn neighbor_bits(filters: &[Filter], signature: Signature, distance_max: u32) -> u64 {
    let filters = &filters[..BAND_COUNT << BAND_BITS];
    let mut neighbors = [&filters[0]; BAND_COUNT * BAND_BITS];
    let mut lens = 0;
    for (band, neighbors) in neighbors.as_chunks_mut::<BAND_BITS>().0.iter_mut().enumerate() {
        for (bit, filter) in neighbors.iter_mut().enumerate() {
            *filter = &filters[bucket(band, signature) ^ 1 << bit];
            lens ^= filter.len();
        }
    }
    // Reading all filters first lets their cache misses overlap.
    black_box(lens);
    let mut bits = 0;
    for (bit, filter) in (0..Signature::BITS).zip(neighbors) {
        let flipped = Signature::from_bits(signature.bits() ^ 1 << bit);
        bits |= u64::from(filter.may_match(flipped, distance_max.saturating_sub(1))) << bit;
    }
    bits
}

/// One step of a query.
struct Step<'a> {
    number: usize,
    signature: Signature,
    scoring: &'a Scoring,
    buckets: &'a [&'a [Chunk]],
}

/// The number of entries that a step visits in the order of their scores.
const BEST_COUNT: usize = 8;

impl Step<'_> {
    /// Visits the best entries first. They usually raise the floor above all others, whose groups are then never read.
    fn search(&self, mut floor: f64, finder: &mut dyn Finder) -> f64 {
        let (mut best, mut count) = ([(floor, Entry::NONE); BEST_COUNT], 0);
        scan(self, floor, &mut |score, entry| {
            let rank = best[..count].iter().filter(|(other, _)| *other >= score).count();
            if rank < BEST_COUNT {
                best.copy_within(rank..BEST_COUNT - 1, rank + 1);
                (best[rank], count) = ((score, entry), BEST_COUNT.min(count + 1));
            }
            best[BEST_COUNT - 1].0
        });
        if count > 1 {
            finder.expect(&best[..count]);
        }
        for &(score, entry) in &best[..count] {
            if score < floor {
                return floor;
            }
            floor = finder.visit(entry);
        }
        if count == BEST_COUNT {
            scan(self, floor, &mut |_, entry| {
                if best.iter().all(|(_, known)| known.group != entry.group) {
                    floor = finder.visit(entry);
                }
                floor
            });
        }
        floor
    }
}

/// Calls `found` with each entry that may reach `floor` and that no earlier step finds, and with its highest possible
/// score. `found` returns the new floor.
#[multiversion(targets("x86_64+avx2+popcnt"))]
fn scan(step: &Step<'_>, mut floor: f64, found: &mut dyn FnMut(f64, Entry) -> f64) {
    let Scoring { ref factors, distance_max, slope } = *step.scoring;
    let distance_min = step.number.max(1) as u32;
    let mut query = Query::new(step.signature, distance_min..=distance_max, slope, floor);
    for chunks in step.buckets {
        for chunk in *chunks {
            for slot in set_bits(chunk.candidates(&query).into()) {
                let entry = chunk.entry(slot);
                let difference = entry.signature.bits() ^ step.signature.bits();
                let score = f64::from(entry.merit_max) * factors[difference.count_ones() as usize];
                if score >= floor && first_step(difference) == step.number {
                    floor = found(score, entry);
                    query.raise(floor);
                }
            }
        }
    }
}

/// The positions of the bits that are set.
#[inline(always)]
fn set_bits(bits: u64) -> impl Iterator<Item = usize> + Clone {
    let rests = std::iter::successors(Some(bits), |rest| Some(rest & rest.wrapping_sub(1)));
    rests.take_while(|rest| *rest != 0).map(|rest| rest.trailing_zeros() as usize)
}

/// The first step that finds a signature whose differing bits are `difference`.
#[inline(always)]
fn first_step(difference: u64) -> usize {
    let step = |band: usize| BAND_COUNT * value(band, difference).count_ones() as usize + band;
    (0..BAND_COUNT).map(step).fold(usize::MAX, usize::min)
}

/// The result is not subnormal, which would slow down multiplications.
fn rounded_up(merit: f64) -> f32 {
    (merit as f32).next_up().max(f32::MIN_POSITIVE)
}

/// The bucket of a signature with one flipped bit, in the band of that bit.
#[inline(always)]
fn neighbor(signature: Signature, bit: usize) -> usize {
    bucket(bit / BAND_BITS, signature) ^ 1 << (bit % BAND_BITS)
}

#[inline(always)]
fn value(band: usize, bits: u64) -> usize {
    (bits >> (band * BAND_BITS)) as usize % (1 << BAND_BITS)
}

#[inline(always)]
fn bucket(band: usize, signature: Signature) -> usize {
    band << BAND_BITS | value(band, signature.bits())
}
