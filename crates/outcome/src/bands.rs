//! Bands: finds which of many signatures differ from one in few bits, without a comparison with each.
//!
//! Multi-index hashing (Norouzi, Punjani and Fleet, "Fast search in Hamming space with multi-index hashing", 2012): the
//! bits of a signature are divided into ten bands, and for each it stands in the bucket of its value. Two signatures
//! that differ in at most nine bits agree in a whole band, so that ten buckets are searched: about an eighth of
//! all signatures. Longer bands of which one bit may differ leave fewer, in so many buckets that their way to the
//! processor takes longer.

use super::signature::Signature;

/// Signatures by the value of each of their bands.
#[derive(Clone, Debug)]
pub(super) struct Bands {
    /// For each band one bucket for each value.
    buckets: Vec<Bucket>,
}

/// The signatures with one value of a band.
#[derive(Clone, Debug, Default)]
pub(super) struct Bucket {
    pub(super) signatures: Vec<Signature>,
    /// For each an upper bound of the merits of its outcomes, so that most need not be looked up.
    pub(super) merits: Vec<f64>,
}

impl Bucket {
    /// Where a signature is. Whole blocks are compared without a branch, which takes several at once.
    fn place_of(&self, signature: Signature) -> usize {
        const BLOCK: usize = 32;
        let has_it =
            |block: &[Signature]| block.iter().fold(false, |has_it, other| has_it | (*other == signature));
        let first = BLOCK
            * self.signatures.chunks(BLOCK).position(has_it).expect("a signature is in all its buckets");
        first + self.signatures[first..].iter().take_while(|other| **other != signature).count()
    }
}

const BAND_COUNT: u32 = 10;
const BAND_BITS_MAX: u32 = Signature::BITS.div_ceil(BAND_COUNT);

impl Bands {
    /// Up to how many different bits are found.
    pub(super) const DISTANCE_MAX: u32 = BAND_COUNT - 1;

    /// Those of signatures of which no two are equal, each with its highest merit.
    pub(super) fn of(signatures: impl Iterator<Item = (Signature, f64)>) -> Self {
        let mut bands = Bands { buckets: vec![Bucket::default(); (BAND_COUNT as usize) << BAND_BITS_MAX] };
        signatures.for_each(|(signature, merit)| bands.insert(signature, merit));
        bands
    }

    /// Adds a signature that is not there.
    pub(super) fn insert(&mut self, signature: Signature, merit: f64) {
        for band in 0..BAND_COUNT {
            let bucket = &mut self.buckets[bucket(band, signature)];
            bucket.signatures.push(signature);
            bucket.merits.push(merit);
        }
    }

    /// A signature that is there has a new best outcome.
    pub(super) fn set_merit(&mut self, signature: Signature, merit: f64) {
        for band in 0..BAND_COUNT {
            let bucket = &mut self.buckets[bucket(band, signature)];
            let place = bucket.place_of(signature);
            bucket.merits[place] = merit;
        }
    }

    /// Removes a signature that is there.
    pub(super) fn remove(&mut self, signature: Signature) {
        for band in 0..BAND_COUNT {
            let bucket = &mut self.buckets[bucket(band, signature)];
            let place = bucket.place_of(signature);
            bucket.signatures.swap_remove(place);
            bucket.merits.swap_remove(place);
        }
    }

    /// For each band the signatures that agree in it with this one.
    pub(super) fn agreeing(&self, signature: Signature) -> impl Iterator<Item = (u32, &Bucket)> {
        (0..BAND_COUNT).map(move |band| (band, &self.buckets[bucket(band, signature)]))
    }

    /// The first band in which two signatures agree.
    pub(super) fn first_shared(one: Signature, other: Signature) -> Option<u32> {
        (0..BAND_COUNT).find(|band| value(*band, one) == value(*band, other))
    }
}

/// The bits of a band: six or seven.
fn value(band: u32, signature: Signature) -> u64 {
    let begin = |band: u32| band * Signature::BITS / BAND_COUNT;
    (signature.bits() >> begin(band)) & ((1 << (begin(band + 1) - begin(band))) - 1)
}

fn bucket(band: u32, signature: Signature) -> usize {
    ((band as usize) << BAND_BITS_MAX) + value(band, signature) as usize
}
