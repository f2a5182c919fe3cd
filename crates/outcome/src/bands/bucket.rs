//! The entries of one bucket, in a layout that vector instructions can search.

use std::ops::RangeInclusive;

use crate::signature::Signature;

/// A group in a bucket.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry {
    pub(crate) signature: Signature,
    pub(crate) group: u32,
    /// A positive upper bound on the merit of the group's outcomes. It lets a query skip most groups.
    pub(super) merit_max: f32,
}

impl Entry {
    /// The content of an unused slot. Its merit is NaN, so it fails every comparison.
    pub(super) const NONE: Entry =
        Entry { signature: Signature::from_bits(0), group: 0, merit_max: f32::NAN };
}

/// Consecutive entries of a bucket.
#[derive(Clone, Copy, Debug)]
pub(super) struct Chunk {
    /// The lower and the upper halves of the signatures.
    halves: [[u32; CHUNK_LEN]; 2],
    merits_max: [f32; CHUNK_LEN],
    groups: [u32; CHUNK_LEN],
}

const CHUNK_LEN: usize = 8;

/// One cache line about a bucket: the [folded] signatures of its first entries, and then the number of all.
#[derive(Clone, Copy, Debug, Default)]
#[repr(align(64))]
pub(super) struct Filter([u32; FILTERED_COUNT + 1]);

const FILTERED_COUNT: usize = 15;

/// The conditions on an entry, with margins for the rounding errors of `f32`.
pub(super) struct Query {
    halves: [u32; 2],
    /// The bit of each slot in a mask. The compiler vectorizes the comparison only if `black_box` hides them.
    slot_bits: [u32; CHUNK_LEN],
    distances: [i32; 2],
    slope: f32,
    floor: f32,
}

/// This exceeds the rounding error of a factor and of its product with a merit.
const FACTOR_MARGIN: f32 = 1e-5;

/// Adds an entry to a bucket, and returns its position.
pub(super) fn push(filter: &mut Filter, chunks: &mut Vec<Chunk>, entry: Entry) -> u32 {
    let position = filter.len();
    if position as usize == chunks.len() * CHUNK_LEN {
        // Most buckets need only one or two chunks.
        if chunks.len() == chunks.capacity() {
            chunks.reserve_exact(chunks.len().max(1));
        }
        let merits_max = [Entry::NONE.merit_max; CHUNK_LEN];
        chunks.push(Chunk { halves: [[0; CHUNK_LEN]; 2], merits_max, groups: [0; CHUNK_LEN] });
    }
    set(filter, chunks, position as usize, entry);
    filter.0[FILTERED_COUNT] += 1;
    position
}

/// Replaces the entry at `position` with the last one, and returns the moved entry's group.
pub(super) fn swap_remove(filter: &mut Filter, chunks: &mut Vec<Chunk>, position: u32) -> u32 {
    filter.0[FILTERED_COUNT] -= 1;
    let last = filter.len() as usize;
    let moved = chunks[last / CHUNK_LEN].entry(last % CHUNK_LEN);
    set(filter, chunks, position as usize, moved);
    set(filter, chunks, last, Entry::NONE);
    chunks.truncate(last.div_ceil(CHUNK_LEN));
    moved.group
}

pub(super) fn set_merit(chunks: &mut [Chunk], position: u32, merit_max: f32) {
    chunks[position as usize / CHUNK_LEN].merits_max[position as usize % CHUNK_LEN] = merit_max;
}

/// Reads the first and the last chunk into the cache. The result only keeps the compiler from removing the reads.
#[inline(always)]
pub(super) fn fetch(chunks: &[Chunk]) -> u32 {
    let read = |chunk: &Chunk| chunk.halves[0][0] ^ chunk.merits_max[CHUNK_LEN - 1].to_bits();
    chunks.first().zip(chunks.last()).map_or(0, |(first, last)| read(first).wrapping_add(read(last)))
}

fn set(filter: &mut Filter, chunks: &mut [Chunk], position: usize, entry: Entry) {
    let (chunk, slot) = (&mut chunks[position / CHUNK_LEN], position % CHUNK_LEN);
    [chunk.halves[0][slot], chunk.halves[1][slot]] = halves(entry.signature);
    (chunk.merits_max[slot], chunk.groups[slot]) = (entry.merit_max, entry.group);
    if position < FILTERED_COUNT {
        filter.0[position] = folded(entry.signature);
    }
}

impl Chunk {
    #[inline(always)]
    pub(super) fn entry(&self, slot: usize) -> Entry {
        let signature =
            Signature::from_bits(u64::from(self.halves[1][slot]) << 32 | u64::from(self.halves[0][slot]));
        Entry { signature, group: self.groups[slot], merit_max: self.merits_max[slot] }
    }

    /// A bit mask of the slots that may meet the conditions. It has no branches, so that the compiler can vectorize it.
    #[inline(always)]
    pub(super) fn candidates(&self, query: &Query) -> u32 {
        let mut mask = 0;
        for slot in 0..CHUNK_LEN {
            let in_half = |half: usize| (self.halves[half][slot] ^ query.halves[half]).count_ones();
            let distance = (in_half(0) + in_half(1)) as i32;
            let score_max = self.merits_max[slot] * (1.0 + FACTOR_MARGIN - query.slope * distance as f32);
            let is_near = (distance >= query.distances[0]) & (distance <= query.distances[1]);
            mask |= if is_near & (score_max >= query.floor) { query.slot_bits[slot] } else { 0 };
        }
        mask
    }
}

impl Filter {
    /// The number of entries in the bucket.
    #[inline(always)]
    pub(super) fn len(&self) -> u32 {
        self.0[FILTERED_COUNT]
    }

    /// Whether the bucket may have a signature within `distance_max` bits of `signature`.
    #[inline(always)]
    pub(super) fn may_match(&self, signature: Signature, distance_max: u32) -> bool {
        // Comparing the unused slots too takes less time than their rare false matches.
        let (folded, mut near_count) = (folded(signature), 0);
        for other in &self.0 {
            near_count += u32::from((other ^ folded).count_ones() <= distance_max);
        }
        (near_count > 0) | (self.len() as usize > FILTERED_COUNT)
    }
}

impl Query {
    /// Asks for the entries at these distances from `signature` whose score can reach `floor`.
    #[inline(always)]
    pub(super) fn new(signature: Signature, distances: RangeInclusive<u32>, slope: f32, floor: f64) -> Query {
        let distances = [*distances.start() as i32, *distances.end() as i32];
        let slot_bits = std::hint::black_box(std::array::from_fn(|slot| 1 << slot));
        let mut query =
            Query { halves: halves(signature), slot_bits, distances, slope, floor: f32::NEG_INFINITY };
        query.raise(floor);
        query
    }

    #[inline(always)]
    pub(super) fn raise(&mut self, floor: f64) {
        // No score is negative, and a tiny one may underflow.
        if floor > f64::from(f32::EPSILON) {
            self.floor = floor as f32;
        }
    }
}

/// The two halves of a signature, combined by xor. Two folded signatures differ in no more bits than the signatures do.
#[inline(always)]
fn folded(signature: Signature) -> u32 {
    let [lower, upper] = halves(signature);
    lower ^ upper
}

#[inline(always)]
fn halves(signature: Signature) -> [u32; 2] {
    [signature.bits() as u32, (signature.bits() >> 32) as u32]
}
