//! 64-bit signatures of problems, in which similar problems differ in few bits.
//!
//! A signature is a SimHash (Charikar, "Similarity estimation techniques from rounding algorithms", 2002). Every
//! feature of a context votes on every bit. The fraction of bits in which two signatures agree estimates the angle
//! between their feature sets: similarity = 1 − angle ÷ π. Two contexts that share 90 % of their features agree in
//! about 86 % of the bits, and two unrelated contexts in about half.

use std::fmt;

use sha2::{Digest, Sha256};

use crate::hash::keyed_hash;

/// A 64-bit SimHash of a problem. Similar problems have signatures that differ in few bits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Signature(u64);

/// The hash key for numeric features.
const NUMBER_KEY: u64 = 0x6f75_7463_6f6d_6573;
/// The hash key for the random directions onto which embeddings are projected.
const DIRECTION_KEY: u64 = 0x6469_7265_6374_696f;
/// The hash key for the value that breaks tied votes.
const TIE_KEY: u64 = 0x7469_6562_7265_616b;

impl Signature {
    /// The number of bits in a signature.
    pub const BITS: u32 = 64;

    /// Creates a signature from the result of [`Self::bits`], or from your own similarity hash.
    pub const fn from_bits(bits: u64) -> Self {
        Signature(bits)
    }

    /// The signature as an integer.
    pub const fn bits(self) -> u64 {
        self.0
    }

    /// The Hamming distance: the number of differing bits, from 0 to 64.
    #[inline]
    pub fn distance(self, other: Self) -> u32 {
        (self.0 ^ other.0).count_ones()
    }

    /// The fraction of bits that agree, from 0 to 1. It is an exact multiple of 1/64.
    #[inline]
    pub fn similarity(self, other: Self) -> f64 {
        Self::similarity_at(self.distance(other))
    }

    /// The similarity of two signatures that differ in `distance` bits.
    #[inline]
    pub(super) fn similarity_at(distance: u32) -> f64 {
        1.0 - f64::from(distance) / f64::from(Self::BITS)
    }

    /// The `index`-th group of `bits` bits, counted from the lowest. Locality-sensitive hashing uses it as a bucket
    /// key. If `bits` does not divide 64, the last group is shorter.
    ///
    /// # Panics
    ///
    /// Panics if `bits` is not from 1 to 64, or if the band starts after the last bit.
    #[inline]
    pub fn band(self, index: u32, bits: u32) -> u64 {
        assert!((1..=Self::BITS).contains(&bits), "a band must have 1 to 64 bits");
        let below = u64::from(index) * u64::from(bits);
        assert!(below < u64::from(Self::BITS), "a band must start within the signature");
        (self.0 >> below) & (u64::MAX >> (Self::BITS - bits))
    }

    /// The signature of features that are already well-mixed 64-bit hashes. Each occurrence of a hash has one vote, and
    /// the order does not matter. Without features, the signature is zero.
    ///
    /// A bit is set if it is set in the majority of the hashes. A tie is broken by a hash of all features. Always
    /// breaking ties toward zero, or toward one feature, would make short contexts look similar even if they share no
    /// feature, or only that one.
    pub fn of_words(words: impl IntoIterator<Item = u64>) -> Self {
        let mut votes = Votes::default();
        for word in words {
            votes.cast(word);
        }
        votes.outcome()
    }

    /// The signature of numeric features, such as the IDs of the blocks of a prompt. Each number is hashed first.
    pub fn of_numbers(numbers: impl IntoIterator<Item = u64>) -> Self {
        Self::of_words(numbers.into_iter().map(|number| keyed_hash(NUMBER_KEY, number)))
    }

    /// The signature of features that are bytes or text: each votes with the first 8 bytes of its SHA-256.
    pub fn of_features<F: AsRef<[u8]>>(features: impl IntoIterator<Item = F>) -> Self {
        Self::of_words(features.into_iter().map(|feature| sha256_prefix(feature.as_ref())))
    }

    /// The signature of an embedding vector: the signs of its projections onto 64 random directions. This compares
    /// meaning instead of words. Embeddings at an angle α have a similarity of 1 − α ÷ π, ± 0.06. That is 0.70 at a
    /// cosine of 0.6, and 0.5 for orthogonal embeddings. That is too coarse to decide a reuse; [`crate::VectorRouter`]
    /// decides by the cosine itself.
    pub fn of_embedding(embedding: impl IntoIterator<Item = f64>) -> Self {
        let mut projections = [0.0; Self::BITS as usize];
        for (dimension, value) in (0..).zip(embedding) {
            let signs = keyed_hash(DIRECTION_KEY, dimension);
            for (bit, projection) in projections.iter_mut().enumerate() {
                *projection += if signs >> bit & 1 == 1 { value } else { -value };
            }
        }
        let bits = projections.iter().enumerate().filter(|(_, projection)| **projection > 0.0);
        Signature(bits.fold(0, |bits, (bit, _)| bits | 1 << bit))
    }

    /// The signature of a text. Its features are the lowercase words and the pairs of adjacent words, so both
    /// vocabulary and order count. Any non-alphanumeric character separates words. For a script without word
    /// separators, use [`Self::of_features`].
    ///
    /// Changing one word in fifteen gives a similarity of 0.86 ± 0.05. Shorter texts lose more similarity, and need a
    /// lower [`super::Policy::similarity_min`].
    pub fn of_context(context: &str) -> Self {
        let words = words(context);
        let pairs = words.windows(2).map(|pair| pair.join(" "));
        Self::of_features(words.iter().cloned().chain(pairs))
    }
}

impl fmt::Display for Signature {
    /// 16 hexadecimal digits.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:016x}", self.0)
    }
}

fn words(context: &str) -> Vec<String> {
    let words = context.split(|character: char| !character.is_alphanumeric());
    words.filter(|word| !word.is_empty()).map(str::to_lowercase).collect()
}

/// The first 8 bytes of the SHA-256 of `bytes`, as a big-endian integer.
pub(super) fn sha256_prefix(bytes: &[u8]) -> u64 {
    Sha256::digest(bytes).iter().take(8).fold(0, |word, byte| (word << 8) | u64::from(*byte))
}

/// Bit-sliced vote counters for the 64 bits: `digits[i]` holds binary digit `i` of all 64 counts. This is three times
/// as fast as 64 separate counters.
#[derive(Default)]
struct Votes {
    digits: [u64; u32::BITS as usize],
    count: u32,
    /// The sum of the hashes of all features, which breaks ties.
    tie: u64,
}

impl Votes {
    fn cast(&mut self, word: u64) {
        self.count += 1;
        let mut carry = word;
        for digit in &mut self.digits {
            (*digit, carry) = (*digit ^ carry, *digit & carry);
            if carry == 0 {
                break;
            }
        }
        self.tie = self.tie.wrapping_add(keyed_hash(TIE_KEY, word));
    }

    fn outcome(&self) -> Signature {
        let half = self.count / 2;
        // Compare each count with `half`, starting at the highest digit.
        let (mut more, mut equal) = (0, u64::MAX);
        for (position, digit) in self.digits.iter().enumerate().rev() {
            let half_digit = if half >> position & 1 == 1 { u64::MAX } else { 0 };
            more |= equal & digit & !half_digit;
            equal &= !(digit ^ half_digit);
        }
        // For an odd count, `half` was rounded down, so a count equal to it is a minority and not a tie.
        let tied = if self.count.is_multiple_of(2) { equal } else { 0 };
        Signature(more | (tied & self.tie))
    }
}
