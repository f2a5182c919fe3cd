//! Finds the signatures within a small Hamming distance of a query, without a full scan.
//!
//! This is multi-index hashing (Norouzi, Punjani and Fleet, "Fast search in Hamming space with multi-index hashing",
//! 2012). The bits of a signature are divided into ten bands, and the signature is stored in one bucket per band,
//! chosen by the band's value. Two signatures that differ in at most nine bits agree in at least one band, so a query
//! searches ten buckets: about an eighth of all signatures. Longer bands with one differing bit allowed would give
//! fewer candidates, but are slower because they load many more buckets from memory.

use super::signature::Signature;

/// Signatures, indexed by the value of each band.
#[derive(Clone, Debug)]
pub(super) struct Bands {
    /// One bucket for each band and value.
    buckets: Vec<Bucket>,
}

/// The signatures that have the same value in one band.
#[derive(Clone, Debug, Default)]
pub(super) struct Bucket {
    pub(super) signatures: Vec<Signature>,
    /// For each signature, an upper bound on the merit of its outcomes. It lets a query skip most lookups.
    pub(super) merits: Vec<f64>,
}

impl Bucket {
    /// The index of `signature`. Each block is compared without branches, so that the compiler can vectorize the loop.
    fn index_of(&self, signature: Signature) -> usize {
        const BLOCK: usize = 32;
        let contains = |block: &[Signature]| {
            block.iter().fold(false, |contains, other| contains | (*other == signature))
        };
        let first = BLOCK
            * self.signatures.chunks(BLOCK).position(contains).expect("a signature is in all its buckets");
        first + self.signatures[first..].iter().take_while(|other| **other != signature).count()
    }
}

const BAND_COUNT: u32 = 10;
const BAND_BITS_MAX: u32 = Signature::BITS.div_ceil(BAND_COUNT);

impl Bands {
    /// The largest Hamming distance at which every match is found.
    pub(super) const DISTANCE_MAX: u32 = BAND_COUNT - 1;

    /// Builds the index from distinct signatures, each with the highest merit of its outcomes.
    pub(super) fn of(signatures: impl Iterator<Item = (Signature, f64)>) -> Self {
        let mut bands = Bands { buckets: vec![Bucket::default(); (BAND_COUNT as usize) << BAND_BITS_MAX] };
        signatures.for_each(|(signature, merit)| bands.insert(signature, merit));
        bands
    }

    /// Adds a signature that is not yet in the index.
    pub(super) fn insert(&mut self, signature: Signature, merit: f64) {
        for band in 0..BAND_COUNT {
            let bucket = &mut self.buckets[bucket(band, signature)];
            bucket.signatures.push(signature);
            bucket.merits.push(merit);
        }
    }

    /// Updates the highest merit of a signature in the index.
    pub(super) fn set_merit(&mut self, signature: Signature, merit: f64) {
        for band in 0..BAND_COUNT {
            let bucket = &mut self.buckets[bucket(band, signature)];
            let index = bucket.index_of(signature);
            bucket.merits[index] = merit;
        }
    }

    /// Removes a signature, which must be in the index.
    pub(super) fn remove(&mut self, signature: Signature) {
        for band in 0..BAND_COUNT {
            let bucket = &mut self.buckets[bucket(band, signature)];
            let index = bucket.index_of(signature);
            bucket.signatures.swap_remove(index);
            bucket.merits.swap_remove(index);
        }
    }

    /// For each band, the bucket of signatures that agree with `signature` in that band.
    pub(super) fn agreeing(&self, signature: Signature) -> impl Iterator<Item = (u32, &Bucket)> {
        (0..BAND_COUNT).map(move |band| (band, &self.buckets[bucket(band, signature)]))
    }

    /// The first band in which two signatures agree.
    pub(super) fn first_shared(one: Signature, other: Signature) -> Option<u32> {
        (0..BAND_COUNT).find(|band| value(*band, one) == value(*band, other))
    }
}

/// The value of a band, which has six or seven bits.
fn value(band: u32, signature: Signature) -> u64 {
    let begin = |band: u32| band * Signature::BITS / BAND_COUNT;
    (signature.bits() >> begin(band)) & ((1 << (begin(band + 1) - begin(band))) - 1)
}

fn bucket(band: u32, signature: Signature) -> usize {
    ((band as usize) << BAND_BITS_MAX) + value(band, signature) as usize
}
