//! Finds the signatures within a small Hamming distance of a query, without a full scan.
//!
//! This is multi-index hashing (Norouzi, Punjani and Fleet, "Fast search in Hamming space with multi-index hashing",
//! 2012). The bits of a signature are divided into five bands, and the signature is stored in one bucket per band,
//! chosen by the band's value. Two signatures that differ in at most nine bits differ in at most one bit of some band.
//!
//! A query has ten steps. The first five search the bucket of its own value in each band. The others search the buckets
//! whose value differs in one bit. After step s, counted from 0, it has seen all signatures within s bits. That takes
//! at most 69 buckets, which hold about 1 % of all signatures if those are random.

use multiversion::multiversion;

use super::signature::Signature;

/// Groups of outcomes, indexed by the value of each band of their signature.
#[derive(Clone, Debug)]
pub(super) struct Bands {
    /// One bucket for each band and value.
    buckets: Vec<Vec<Entry>>,
    /// By group: its position in its bucket of each band.
    positions: Vec<[u32; BAND_COUNT]>,
}

/// A group in a bucket.
#[derive(Clone, Copy, Debug)]
pub(super) struct Entry {
    pub(super) signature: Signature,
    pub(super) group: u32,
    /// A positive upper bound on the merit of the group's outcomes. It lets a query skip most groups.
    merit_max: f32,
}

const BAND_COUNT: usize = 5;

/// The number of bits in each band except the last, which has one fewer.
const BAND_BITS: usize = 13;

impl Bands {
    /// The largest Hamming distance at which every match is found.
    pub(super) const DISTANCE_MAX: u32 = 2 * BAND_COUNT as u32 - 1;

    pub(super) fn new() -> Self {
        Bands { buckets: vec![Vec::new(); BAND_COUNT << BAND_BITS], positions: Vec::new() }
    }

    /// Adds a group that is not yet in the index, with the highest merit of its outcomes.
    pub(super) fn insert(&mut self, group: usize, signature: Signature, merit: f64) {
        self.positions.resize(self.positions.len().max(group + 1), [0; BAND_COUNT]);
        for band in 0..BAND_COUNT {
            let bucket = &mut self.buckets[bucket(band, signature)];
            self.positions[group][band] = bucket.len() as u32;
            bucket.push(Entry { signature, group: group as u32, merit_max: rounded_up(merit) });
        }
    }

    /// Updates the highest merit of a group in the index.
    pub(super) fn set_merit(&mut self, group: usize, signature: Signature, merit: f64) {
        for (band, position) in self.positions[group].into_iter().enumerate() {
            self.buckets[bucket(band, signature)][position as usize].merit_max = rounded_up(merit);
        }
    }

    /// Removes a group, which must be in the index.
    pub(super) fn remove(&mut self, group: usize, signature: Signature) {
        for (band, position) in self.positions[group].into_iter().enumerate() {
            let bucket = &mut self.buckets[bucket(band, signature)];
            bucket.swap_remove(position as usize);
            if let Some(moved) = bucket.get(position as usize) {
                self.positions[moved.group as usize][band] = position;
            }
        }
    }

    /// Calls `found` once for each entry that may reach the score `floor`, and that is not at distance 0. `found`
    /// returns the new floor. `factors` must be negative beyond [`Bands::DISTANCE_MAX`], and no entry may exceed
    /// `merit_max`.
    pub(super) fn search(
        &self,
        signature: Signature,
        factors: &Factors,
        merit_max: f64,
        mut floor: f64,
        mut found: impl FnMut(&Entry) -> f64,
    ) {
        for step in 0..2 * BAND_COUNT {
            // The earlier steps have seen all signatures at a distance below `step`.
            let factor = factors[step.max(1)];
            if factor < 0.0 || merit_max * factor < floor {
                return;
            }
            let (band, own) = (step % BAND_COUNT, bucket(step % BAND_COUNT, signature));
            let mut buckets: [&[Entry]; BAND_BITS] = [&[]; BAND_BITS];
            let count = if step < BAND_COUNT { 1 } else { bit_count(band) };
            for (bit, bucket) in buckets[..count].iter_mut().enumerate() {
                *bucket = &self.buckets[own ^ usize::from(step >= BAND_COUNT) << bit];
            }
            floor = Step { number: step, signature, factors, buckets: &buckets[..count] }
                .search(floor, &mut found);
        }
    }
}

/// By distance: the factor that turns a merit into a score, or a negative number if the distance is too large.
pub(super) type Factors = [f64; Signature::BITS as usize + 1];

/// One step of a query.
struct Step<'a> {
    number: usize,
    signature: Signature,
    factors: &'a Factors,
    buckets: &'a [&'a [Entry]],
}

/// The number of entries that a step visits in the order of their scores.
const BEST_COUNT: usize = 8;

impl<'a> Step<'a> {
    /// Visits the best entries first. They usually raise the floor above all others, whose groups are then never read.
    fn search(&self, mut floor: f64, found: &mut impl FnMut(&Entry) -> f64) -> f64 {
        // Reading from all buckets first lets their cache misses overlap.
        for bucket in self.buckets.iter().filter(|bucket| !bucket.is_empty()) {
            let last = bucket.len() - 1;
            std::hint::black_box([0, 4, 8, 12].map(|index: usize| bucket[index.min(last)].group));
        }
        let mut best: [(f64, Option<&Entry>); BEST_COUNT] = [(floor, None); BEST_COUNT];
        self.scan(floor, |score, entry| {
            if let Some(rank) = best.iter().position(|(other, known)| known.is_none() || *other < score) {
                best.copy_within(rank..BEST_COUNT - 1, rank + 1);
                best[rank] = (score, Some(entry));
            }
            best[BEST_COUNT - 1].0
        });
        for (score, entry) in best {
            match entry {
                Some(entry) if score >= floor => floor = found(entry),
                _ => return floor,
            }
        }
        self.scan(floor, |_, entry| {
            if best.iter().all(|(_, known)| known.is_some_and(|known| known.group != entry.group)) {
                floor = found(entry);
            }
            floor
        });
        floor
    }

    /// Calls `found` with each entry of this step that may reach `floor`, and with its highest possible score.
    fn scan(&self, mut floor: f64, mut found: impl FnMut(f64, &'a Entry) -> f64) {
        for mut rest in self.buckets.iter().copied() {
            while let Some((index, score)) = next_above(self, rest, floor) {
                floor = found(score, &rest[index]);
                rest = &rest[index + 1..];
            }
        }
    }
}

/// The index and the highest possible score of the first entry that may reach `floor`, and that no earlier step finds.
#[multiversion(targets("x86_64+avx2+popcnt"))]
fn next_above(step: &Step<'_>, entries: &[Entry], floor: f64) -> Option<(usize, f64)> {
    for (index, entry) in entries.iter().enumerate() {
        let difference = entry.signature.bits() ^ step.signature.bits();
        let score = f64::from(entry.merit_max) * step.factors[difference.count_ones() as usize];
        if score >= floor && difference != 0 && first_step(difference) == step.number {
            return Some((index, score));
        }
    }
    None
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

fn bit_count(band: usize) -> usize {
    BAND_BITS.min(Signature::BITS as usize - band * BAND_BITS)
}

#[inline(always)]
fn value(band: usize, bits: u64) -> usize {
    (bits >> (band * BAND_BITS)) as usize % (1 << BAND_BITS)
}

fn bucket(band: usize, signature: Signature) -> usize {
    band << BAND_BITS | value(band, signature.bits())
}
