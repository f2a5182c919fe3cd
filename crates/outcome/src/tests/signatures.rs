//! Tests of signatures: the similarity of contexts, and the collision probability of bands.

use proptest::prelude::*;

use crate::hash::keyed_hash;
use crate::{ContextHash, Signature};

/// A number between 0 and 1 from the upper 52 bits of a hash.
fn uniform(hash: u64) -> f64 {
    ((hash >> 12) as f64 + 0.5) / (1_u64 << 52) as f64
}

#[test]
fn the_context_hash_matches_the_published_router() {
    // hashlib.sha256(context.encode()).hexdigest()[:16] in Python 3.
    let known = [
        ("", "e3b0c44298fc1c14"),
        ("agent 47", "eeebfa08131be190"),
        ("What is the capital of France?", "115049a298532be2"),
        ("Größe: 12 µm 🚀", "9ecc4ea77c613e05"),
    ];
    for (context, digits) in known {
        assert_eq!(ContextHash::of(context).to_string(), digits);
    }
}

const QUESTION: &str =
    "Which suppliers of the Hamburg plant delivered later than agreed in the last quarter, and why?";

#[test]
fn a_reworded_context_is_more_similar_than_an_unrelated_one() {
    let reworded = QUESTION.replace("Hamburg", "Bremen");
    let other = "Translate the safety notes of the pump manual into Finnish and keep the numbering as it is.";
    let [question, reworded, other] = [QUESTION, &reworded, other].map(Signature::of_context);
    assert!(question.similarity(reworded) > 0.85, "{}", question.similarity(reworded));
    assert!(question.similarity(other) < 0.75, "{}", question.similarity(other));
}

#[test]
fn case_and_punctuation_do_not_affect_the_signature() {
    let shouted = format!("  {}!!! ", QUESTION.to_uppercase().replace(' ', " - "));
    assert_eq!(Signature::of_context(&shouted), Signature::of_context(QUESTION));
}

#[test]
fn word_order_affects_the_signature() {
    let [one, other] = ["the dog bites the man", "the man bites the dog"].map(Signature::of_context);
    assert_ne!(one, other);
}

#[test]
fn the_signature_of_no_features_is_zero() {
    assert_eq!(Signature::of_context(" ?! "), Signature::default());
}

#[test]
fn a_signature_displays_as_16_hex_digits() {
    assert_eq!(Signature::from_bits(0xab).to_string(), "00000000000000ab");
}

#[test]
fn a_single_hash_is_its_own_signature() {
    assert_eq!(Signature::of_words([0x0123_4567_89ab_cdef]).bits(), 0x0123_4567_89ab_cdef);
}

/// Overlapping sets have a similarity of 1 − arccos(cosine) ÷ π. The case of two features also tests tie-breaking,
/// since they tie in half of their bits.
#[test]
fn similarity_matches_the_angle_between_feature_sets() {
    for (shared, own) in [(0, 2), (0, 20), (10, 10), (90, 10), (99, 1)] {
        let set = |trial: u64, side: u64| {
            let base = trial * 1_000;
            (base..base + shared).chain(base + 500 + side * 200..base + 500 + side * 200 + own)
        };
        let trial_count = 400;
        let similarity = |trial| {
            let [one, other] = [0, 1].map(|side| Signature::of_numbers(set(trial, side)));
            one.similarity(other)
        };
        let mean = (0..trial_count).map(similarity).sum::<f64>() / trial_count as f64;
        let cosine = shared as f64 / (shared + own) as f64;
        let expected = 1.0 - libm::acos(cosine) / std::f64::consts::PI;
        // 25,600 bits: a standard deviation of 0.003; the angle is exact only in the limit of many features.
        assert!((mean - expected).abs() < 0.03, "{shared} shared, {own} own: {mean} and not {expected}");
    }
}

#[test]
fn tie_breaking_is_unbiased() {
    let ones = |pair: u64| Signature::of_numbers([2 * pair, 2 * pair + 1]).bits().count_ones();
    let count: u32 = (0..1_000).map(ones).sum();
    // 64,000 fair coins: one standard deviation is 126.
    assert!(count.abs_diff(32_000) < 632, "{count}");
}

/// A mask in which each bit is set with probability `ratio`.
fn sparse_mask(ratio: f64, key: u64) -> u64 {
    let is_one = |bit: &u64| uniform(keyed_hash(key, *bit)) < ratio;
    (0..64).filter(is_one).fold(0, |word, bit| word | (1 << bit))
}

/// Two members of a family share a bucket with probability 1 − (1 − (1 − q)^r)^b, where q = 2p(1 − p) is the
/// probability that they differ in a bit.
#[test]
fn band_collisions_within_a_family_match_the_formula() {
    const PAIR_COUNT: u64 = 20_000;
    for (band_count, bits) in [(4, 16), (8, 8), (16, 4)] {
        for ratio in [0.02, 0.05, 0.1] {
            let meets = |pair: &u64| {
                let key = keyed_hash(u64::from(bits) << 32 | (ratio * 100.0) as u64, *pair);
                let [one, other] = [1, 2]
                    .map(|member| Signature::from_bits(key ^ sparse_mask(ratio, keyed_hash(key, member))));
                (0..band_count).any(|index| one.band(index, bits) == other.band(index, bits))
            };
            let recall = (0..PAIR_COUNT).filter(meets).count() as f64 / PAIR_COUNT as f64;
            let q = 2.0 * ratio * (1.0 - ratio);
            let band_ratio = libm::pow(1.0 - q, f64::from(bits));
            let expected = 1.0 - libm::pow(1.0 - band_ratio, f64::from(band_count));
            let deviation = (expected * (1.0 - expected) / PAIR_COUNT as f64).sqrt();
            let tolerance = 4.0 * deviation + 1.0 / PAIR_COUNT as f64;
            assert!(
                (recall - expected).abs() < tolerance,
                "{band_count} bands of {bits}, p = {ratio}: {recall} and not {expected} ± {tolerance}"
            );
        }
    }
}

#[test]
#[should_panic(expected = "a band must start within the signature")]
fn a_band_beyond_the_last_bit_panics() {
    Signature::default().band(8, 8);
}

proptest! {
    #[test]
    fn the_bands_concatenate_to_the_signature(word: u64, bits in 1_u32..=64) {
        let signature = Signature::from_bits(word);
        let band_count = 64_u32.div_ceil(bits);
        let placed = |index| signature.band(index, bits) << (index * bits);
        let joined = (0..band_count).map(placed).fold(0, |joined, band| joined | band);
        prop_assert_eq!(joined, word);
    }

    #[test]
    fn each_bit_is_the_majority_of_the_feature_hashes(words in prop::collection::vec(any::<u64>(), 0..70)) {
        let signature = Signature::of_words(words.iter().copied());
        for bit in 0..64 {
            let ones = words.iter().filter(|word| *word >> bit & 1 == 1).count();
            if ones * 2 != words.len() {
                prop_assert_eq!(signature.bits() >> bit & 1 == 1, ones * 2 > words.len());
            }
        }
    }

    #[test]
    fn the_order_of_features_does_not_matter(mut numbers in prop::collection::vec(any::<u64>(), 0..30)) {
        let signature = Signature::of_numbers(numbers.iter().copied());
        numbers.reverse();
        prop_assert_eq!(Signature::of_numbers(numbers), signature);
    }

    #[test]
    fn similarity_is_symmetric_and_a_whole_number_of_64ths(one: u64, other: u64) {
        let [one, other] = [one, other].map(Signature::from_bits);
        prop_assert_eq!(one.similarity(other), other.similarity(one));
        prop_assert_eq!(one.similarity(other) * 64.0, f64::from(64 - one.distance(other)));
    }
}

/// Averages over 300 pairs at each angle.
#[test]
fn similarity_matches_the_angle_between_embeddings() {
    let axis = |pair: u64, dimension: u64| uniform(keyed_hash(pair, dimension)) - 0.5;
    for angle in [0.0, 0.25, 0.5, 1.0] {
        let similarity = |pair: u64| {
            let one = (0..384).map(|dimension| axis(2 * pair, dimension));
            // Random vectors with 384 dimensions are nearly orthogonal.
            let (sine, cosine) =
                (libm::sin(angle * std::f64::consts::PI), libm::cos(angle * std::f64::consts::PI));
            let other = (0..384)
                .map(|dimension| cosine * axis(2 * pair, dimension) + sine * axis(2 * pair + 1, dimension));
            Signature::of_embedding(one).similarity(Signature::of_embedding(other))
        };
        let mean = (0..300).map(similarity).sum::<f64>() / 300.0;
        assert!((mean - (1.0 - angle)).abs() < 0.015, "{mean} at {angle} π");
    }
}
