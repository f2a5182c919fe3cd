//! Bit sketches that rule out most vectors without reading them.
//!
//! A sketch has the signs of 1,024 random projections of a vector's offset from a center. Two offsets at an angle α
//! differ in each bit with probability α ÷ π (Charikar 2002). So the Hamming distance gives a confidence bound on the
//! angle, and with the lengths of both offsets, on the cosine of the vectors. A search scans the first 256 bits of
//! every sketch, and reads the other bits only if that bound reaches the threshold.
//!
//! The center is the mean of the vectors. Many models put all texts into a narrow cone, where most signs would be equal
//! without it. A poor center makes a search slower, but does not make it miss more.

use std::f64::consts::PI;
use std::sync::LazyLock;

use multiversion::multiversion;

use super::unit;
use crate::hash::keyed_hash;

const COARSE_WORD_COUNT: usize = 4;
const FINE_WORD_COUNT: usize = 12;
const COARSE_BIT_COUNT: usize = 64 * COARSE_WORD_COUNT;
const BIT_COUNT: usize = 64 * (COARSE_WORD_COUNT + FINE_WORD_COUNT);
/// The hash key for the signs of the random rotation.
const ROTATION_KEY: u64 = 0x726f_7461_7469_6f6e;
/// Covers the rounding errors of a bound.
const COSINE_SLACK: f32 = 1e-5;

/// By Hamming distance: an upper bound on the cosine of two offsets. Together, the two bounds fail for less than 1 % of
/// the vectors that are exactly at the threshold, and for fewer above it.
static COARSE_BOUNDS: LazyLock<Vec<f32>> = LazyLock::new(|| cosine_bounds(COARSE_BIT_COUNT, 2.5));
static FINE_BOUNDS: LazyLock<Vec<f32>> = LazyLock::new(|| cosine_bounds(BIT_COUNT, 3.0));

/// The arcsine of the root of a binomial fraction has the standard deviation 1 ÷ (2 √n), whatever its mean.
fn cosine_bounds(bit_count: usize, deviation_count: f64) -> Vec<f32> {
    let margin = deviation_count / (2.0 * (bit_count as f64).sqrt());
    let bound = |distance: usize| {
        let root = libm::sin((libm::asin((distance as f64 / bit_count as f64).sqrt()) - margin).max(0.0));
        libm::cos(PI * root * root) as f32
    };
    (0..=bit_count).map(bound).collect()
}

/// The sketches of a list of vectors, by slot.
#[derive(Debug)]
pub(super) struct Sketches {
    center: Vec<f32>,
    coarse: Vec<[u64; COARSE_WORD_COUNT]>,
    fine: Vec<[u64; FINE_WORD_COUNT]>,
    /// The distances from the center.
    radii: Vec<f32>,
}

struct Sketch {
    coarse: [u64; COARSE_WORD_COUNT],
    fine: [u64; FINE_WORD_COUNT],
    radius: f32,
}

impl Sketches {
    pub(super) fn around(center: Vec<f32>) -> Self {
        Sketches { center, coarse: Vec::new(), fine: Vec::new(), radii: Vec::new() }
    }

    pub(super) fn center(&self) -> &[f32] {
        &self.center
    }

    pub(super) fn push(&mut self, vector: &[f32]) {
        let Sketch { coarse, fine, radius } = self.sketch(vector);
        self.coarse.push(coarse);
        self.fine.push(fine);
        self.radii.push(radius);
    }

    pub(super) fn swap_remove(&mut self, slot: usize) {
        self.coarse.swap_remove(slot);
        self.fine.swap_remove(slot);
        self.radii.swap_remove(slot);
    }

    /// Calls `visit` with each slot whose cosine with `vector` may reach `floor`. `visit` returns the floor for the
    /// remaining slots, so the search narrows as it finds matches.
    pub(super) fn search(&self, vector: &[f32], floor: f64, mut visit: impl FnMut(usize) -> f64) {
        let query = self.sketch(vector);
        let (coarse_bounds, fine_bounds) = (&**COARSE_BOUNDS, &**FINE_BOUNDS);
        let mut floor = floor as f32;
        let mut distance_end = query.distance_end(coarse_bounds, floor);
        let mut candidates = [(0, 0); BLOCK_LENGTH];
        for (block_index, block) in self.coarse.chunks(BLOCK_LENGTH).enumerate() {
            let count = nearer_than(distance_end, &query.coarse, block, &mut candidates);
            for (offset, distance) in &candidates[..count] {
                let (slot, distance) =
                    (block_index * BLOCK_LENGTH + usize::from(*offset), usize::from(*distance));
                let may_reach = |bound: f32| query.cosine(self.radii[slot], bound) >= floor;
                if may_reach(coarse_bounds[distance])
                    && may_reach(fine_bounds[distance + fine_distance(&query.fine, &self.fine[slot])])
                {
                    let raised = visit(slot) as f32;
                    if raised > floor {
                        (floor, distance_end) = (raised, query.distance_end(coarse_bounds, raised));
                    }
                }
            }
        }
    }

    fn sketch(&self, vector: &[f32]) -> Sketch {
        let mut offset = vec![0.0; vector.len().next_power_of_two().max(BIT_COUNT)];
        for (offset, (number, center)) in offset.iter_mut().zip(vector.iter().zip(&self.center)) {
            *offset = number - center;
        }
        let projections = rotated(offset);
        let word = |index: usize| {
            let numbers = projections[64 * index..][..64].iter().enumerate();
            numbers.fold(0, |word, (bit, number)| word | u64::from(*number > 0.0) << bit)
        };
        Sketch {
            coarse: std::array::from_fn(word),
            fine: std::array::from_fn(|index| word(COARSE_WORD_COUNT + index)),
            radius: unit::squared_distance(vector, &self.center).sqrt(),
        }
    }
}

impl Sketch {
    /// The cosine with a unit vector at `radius` from the center, if the two offsets have the cosine `offset_cosine`.
    fn cosine(&self, radius: f32, offset_cosine: f32) -> f32 {
        let squares = self.radius * self.radius + radius * radius;
        1.0 - squares / 2.0 + self.radius * radius * offset_cosine + COSINE_SLACK
    }

    /// The smallest Hamming distance at which no vector reaches `floor`, even at the most favorable radius.
    fn distance_end(&self, bounds: &[f32], floor: f32) -> u32 {
        bounds.partition_point(|bound| self.cosine(self.radius * bound.max(0.0), *bound) >= floor) as u32
    }
}

const BLOCK_LENGTH: usize = 256;

/// Writes the index and the Hamming distance of each sketch that is nearer than `distance_end`, and returns their number.
#[multiversion(targets("x86_64+popcnt"))]
fn nearer_than(
    distance_end: u32,
    query: &[u64; COARSE_WORD_COUNT],
    block: &[[u64; COARSE_WORD_COUNT]],
    candidates: &mut [(u16, u16); BLOCK_LENGTH],
) -> usize {
    let mut count: usize = 0;
    for (index, sketch) in block.iter().enumerate() {
        let distance = hamming_distance(query, sketch);
        // Writing every sketch avoids a branch that the processor cannot predict.
        candidates[count % BLOCK_LENGTH] = (index as u16, distance as u16);
        count = count.wrapping_add(usize::from(distance < distance_end));
    }
    count
}

#[multiversion(targets("x86_64+popcnt"))]
fn fine_distance(one: &[u64; FINE_WORD_COUNT], other: &[u64; FINE_WORD_COUNT]) -> usize {
    hamming_distance(one, other) as usize
}

#[inline(always)]
fn hamming_distance<const WORD_COUNT: usize>(one: &[u64; WORD_COUNT], other: &[u64; WORD_COUNT]) -> u32 {
    (0..WORD_COUNT).fold(0, |sum, index| sum.wrapping_add((one[index] ^ other[index]).count_ones()))
}

/// Rotates and scales a vector whose length is a power of two. Three rounds of random signs and a Hadamard transform
/// act like a random rotation, in n log n steps (Andoni et al., "Practical and optimal LSH for angular distance", 2015).
#[multiversion(targets("x86_64+avx2"))]
fn rotated(mut numbers: Vec<f32>) -> Vec<f32> {
    let mut next = vec![0.0; numbers.len()];
    for round in 0..3 {
        for (index, chunk) in numbers.as_chunks_mut::<32>().0.iter_mut().enumerate() {
            let signs = keyed_hash(ROTATION_KEY + round, index as u64) as u32;
            for (bit, number) in chunk.iter_mut().enumerate() {
                *number = f32::from_bits(number.to_bits() ^ (signs >> bit << 31));
            }
        }
        for _ in 0..numbers.len().ilog2() {
            let (sums, differences) = next.split_at_mut(numbers.len() / 2);
            for ((sum, difference), [one, other]) in
                sums.iter_mut().zip(differences).zip(numbers.as_chunks().0)
            {
                (*sum, *difference) = (one + other, one - other);
            }
            std::mem::swap(&mut numbers, &mut next);
        }
    }
    numbers
}
