//! Generates queries with the repetition, the similarity and the answers of a real set of queries.
//!
//! A query is a point on a line. Nearby points are similar, and usually have the same answer. Each query depends only on
//! the mix, the seed and its index. Angles are in degrees.

use std::f64::consts::{E, TAU};

use super::{mixed, uniform};

/// The parameters of a population of queries.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct QueryMix {
    /// The median of the text numbers, which are lognormal. With more texts, fewer queries repeat.
    pub texts: f64,
    /// The standard deviation of the logarithm of the text numbers.
    pub spread: f64,
    /// The angle that two queries gain when a long distance between them grows by the factor e.
    pub step: f64,
    /// The unit of distance.
    pub near: f64,
    /// The angle between unrelated queries, below 90.
    pub far: f64,
    /// How queries share answers; `None` if that is unknown.
    pub answers: Option<AnswerMix>,
}

/// How the queries of a population share answers.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct AnswerMix {
    /// The width of a stretch of the line that has one answer, as an angle.
    pub reach: f64,
    /// The fraction of the texts that do not have the answer of their stretch.
    pub stray: f64,
    /// The median of the answer numbers, which are lognormal.
    pub median: f64,
}

impl QueryMix {
    /// The distance at which two queries have this angle.
    pub fn radius(&self, angle: f64) -> f64 {
        self.near * libm::expm1(angle / self.step)
    }

    /// The largest distance at which two queries have at least this cosine. It is infinite if unrelated queries do.
    pub fn radius_at_cosine(&self, cosine: f64) -> f64 {
        let angle = libm::acos(cosine.clamp(-1.0, 1.0)).to_degrees();
        if angle >= self.far { f64::INFINITY } else { self.radius(angle) }
    }

    /// The cosine of two queries at this distance.
    pub fn cosine(&self, distance: f64) -> f64 {
        libm::cos(self.far.min(self.step * libm::log1p(distance / self.near)).to_radians())
    }
}

/// The queries of one mix and one seed.
#[derive(Clone, Debug)]
pub struct QueryGenerator {
    mix: QueryMix,
    /// The hash key of each kind of draw.
    keys: [u64; SIGNATURE_TAG],
    /// The width of a stretch with one answer.
    stretch: f64,
    /// For each bit that a signature flips: a hash key, and the width of the stretches that flip the same bit.
    flips: Vec<(u64, f64)>,
}

const TEXT_TAG: usize = 0;
const POSITION_TAG: usize = 2;
const IS_STRAY_TAG: usize = 3;
const STRAY_ANSWER_TAG: usize = 4;
const ANSWER_TAG: usize = 6;
const SIGNATURE_TAG: usize = 8;

impl QueryGenerator {
    /// Prepares the draws of `mix`.
    pub fn new(mix: QueryMix, seed: u64) -> Self {
        let key = |tag: usize| mixed(seed, tag as u64);
        let flip_count = libm::round(-16.0 * libm::log(1.0 - mix.far / 90.0)) as usize;
        let width = |flip: usize| E * mix.radius(90.0 * (1.0 - libm::exp(-(flip as f64 + 0.5) / 16.0)));
        QueryGenerator {
            mix,
            keys: std::array::from_fn(key),
            stretch: mix.answers.map_or(f64::INFINITY, |answers| mix.radius(answers.reach)),
            flips: (0..flip_count).map(|flip| (key(SIGNATURE_TAG + flip), width(flip))).collect(),
        }
    }

    /// The parameters of the queries.
    pub fn mix(&self) -> &QueryMix {
        &self.mix
    }

    /// The position of the query with this index, which is below 2⁵³. Identical texts have the same position, and its
    /// whole part is the text's number.
    pub fn position(&self, index: u64) -> f64 {
        let text = floor(self.mix.texts * libm::exp(self.mix.spread * self.normal(TEXT_TAG, index as f64)));
        text + self.uniform(POSITION_TAG, text)
    }

    /// The number of the correct answer to the query at `position`; `None` if the answers are unknown.
    pub fn answer(&self, position: f64) -> Option<u64> {
        let (answers, text) = (self.mix.answers?, floor(position));
        let deviate = match self.is_stray(position) {
            true => self.normal(STRAY_ANSWER_TAG, text),
            false => self.normal(ANSWER_TAG, floor(position / self.stretch)),
        };
        Some((answers.median * libm::exp(deviate)) as u64)
    }

    /// Whether two queries have the answer of the same stretch. This is quicker than comparing their answers.
    pub fn has_same_stretch(&self, one: f64, other: f64) -> bool {
        floor(one / self.stretch) == floor(other / self.stretch)
            && !self.is_stray(one)
            && !self.is_stray(other)
    }

    /// The routing bits of the query at `position`. Two queries at an angle a differ in about a ÷ 180 of them.
    pub fn signature(&self, position: f64) -> u64 {
        let flip = |(key, width): &(u64, f64)| 1 << (mixed(*key, floor(position / width).to_bits()) & 63);
        self.flips.iter().map(flip).fold(0, |bits, flip: u64| bits ^ flip)
    }

    fn is_stray(&self, position: f64) -> bool {
        self.mix.answers.is_some_and(|answers| self.uniform(IS_STRAY_TAG, floor(position)) < answers.stray)
    }

    fn uniform(&self, tag: usize, of: f64) -> f64 {
        uniform(mixed(self.keys[tag], of.to_bits()))
    }

    /// A standard normal draw, by the method of Box and Muller. It uses two tags.
    fn normal(&self, tag: usize, of: f64) -> f64 {
        libm::sqrt(-2.0 * libm::log(self.uniform(tag, of))) * libm::cos(TAU * self.uniform(tag + 1, of))
    }
}

const TWO_TO_52: f64 = (1_u64 << 52) as f64;

/// The whole part of a number that is not negative. This is faster than the library's function.
#[inline]
fn floor(number: f64) -> f64 {
    if number < TWO_TO_52 { number as i64 as f64 } else { number }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SUPPORT_DESK: QueryMix = QueryMix {
        texts: 1.64e6,
        spread: 2.11,
        step: 5.44,
        near: 4.13,
        far: 77.6,
        answers: Some(AnswerMix { reach: 48.8, stray: 0.0154, median: 26.9 }),
    };

    #[test]
    fn a_query_has_the_values_of_the_reference_implementation() {
        let queries = QueryGenerator::new(SUPPORT_DESK, 1);
        let position = queries.position(1);
        assert_eq!((position as u64, queries.answer(position)), (29_952, Some(74)));
        assert_eq!(queries.signature(position), 0x00ca_4882_88c4_8810);
    }

    #[test]
    fn the_radius_at_a_cosine_is_the_distance_with_that_cosine() {
        let radius = SUPPORT_DESK.radius_at_cosine(0.85);
        assert!((SUPPORT_DESK.cosine(radius) - 0.85).abs() < 1e-12);
        assert_eq!([1.0, 0.2].map(|cosine| SUPPORT_DESK.radius_at_cosine(cosine)), [0.0, f64::INFINITY]);
    }

    /// Sixteen bands of one byte. The second eight come from the next six bits of each hash.
    fn bands(generator: &QueryGenerator, position: f64) -> [u8; 16] {
        let flip =
            |(key, width): &(u64, f64)| 1 << (mixed(*key, floor(position / width).to_bits()) >> 6 & 63);
        let second = generator.flips.iter().map(flip).fold(0, |bits, flip: u64| bits ^ flip);
        (u128::from(second) << 64 | u128::from(generator.signature(position))).to_le_bytes()
    }

    /// The queries that find an earlier unmatched one within `radius` that shares one of the first `band_count` bands.
    fn hit_count(queries: &[(f64, [u8; 16])], radius: f64, band_count: Option<usize>) -> f64 {
        let mut stored: Vec<(f64, [u8; 16])> = Vec::new();
        for (position, bands) in queries {
            let near = stored[stored.partition_point(|other| other.0 < position - radius)..].iter();
            let shares = |other: &[u8; 16]| {
                band_count.is_none_or(|count| (0..count).any(|band| other[band] == bands[band]))
            };
            if !near.take_while(|other| other.0 <= position + radius).any(|other| shares(&other.1)) {
                stored.insert(stored.partition_point(|other| other.0 < *position), (*position, *bands));
            }
        }
        (queries.len() - stored.len()) as f64
    }

    #[test]
    fn bands_find_the_matches_that_they_find_in_the_reference_implementation() {
        // The percentages of a full search with 1, 4, 8 and 16 bands, and of the queries in the fullest bucket.
        for ([texts, spread, step, near, far], expected) in [
            ([1.64e6, 2.11, 5.44, 4.13, 77.6], [47.0, 85.0, 96.0, 100.0, 13.0]),
            ([1.14e8, 2.86, 6.25, 100.0, 85.4], [43.0, 82.0, 95.0, 99.0, 6.0]),
            ([4.46e8, 3.5, 9.06, 100.0, 89.0], [37.0, 78.0, 94.0, 99.0, 1.0]),
            ([733.0, 1.28, 9.04, 0.246, 54.7], [83.0, 96.0, 99.0, 100.0, 24.0]),
        ] {
            let (mix, mut found) = (QueryMix { texts, spread, step, near, far, answers: None }, [0.0; 5]);
            for generator in (0..8).map(|seed| QueryGenerator::new(mix, seed)) {
                let positions = (0..5_000).map(|index| generator.position(index));
                let queries: Vec<_> =
                    positions.map(|position| (position, bands(&generator, position))).collect();
                let hits = |band_count| hit_count(&queries, mix.radius_at_cosine(0.85), band_count);
                let mut sizes = [0_u32; 8 * 256];
                for (band, value) in queries.iter().flat_map(|query| query.1.into_iter().take(8).enumerate())
                {
                    sizes[256 * band + usize::from(value)] += 1;
                }
                let fullest = f64::from(sizes.into_iter().max().unwrap_or(0)) / 5_000.0;
                let ratios =
                    [1, 4, 8, 16].map(|count| hits(Some(count)) / hits(None)).into_iter().chain([fullest]);
                found.iter_mut().zip(ratios).for_each(|(sum, ratio)| *sum += 100.0 * ratio / 8.0);
            }
            assert!(found.iter().zip(expected).all(|(one, other)| (one - other).abs() < 1.0), "{found:?}");
        }
    }
}
