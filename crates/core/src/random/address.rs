//! Addresses of random draws. The same address always gives the same draws.

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::SeedableRng;

use super::chacha;

/// The purpose of a draw. Results depend on the discriminants, so never reuse or renumber one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u32)]
pub enum Purpose {
    /// The seed of replicate `index` of a scenario; entity 0.
    ReplicateSeed = 0,
    /// The problem, the work and the outcome of a task or of a workflow's step. Entity: workflow or client; index:
    /// step, attempt, or the client's task number.
    Task = 1,
    /// The time between arrivals. Entity: the arrival process; index: arrival number.
    Arrival = 2,
    /// The random factor common to all work of one round. Entity: workflow; index: round.
    Round = 3,
    /// The random factor common to all work of one time interval (epoch). Entity 0; index: epoch.
    Epoch = 4,
    /// The key of a sender's jitter and loss. Entity: sender; index 0 (see [`super::mixed`]).
    Wire = 5,
    /// The phase of a periodic timer: heartbeats, polls, gossip. Entity: the timer's owner; index: timer number.
    Heartbeat = 6,
    /// The random part of a backoff. Entity: the party that retries; index: attempt.
    Retry = 7,
    /// The problem in a catalog entry. Entity: entry; index: the version of the entry. The largest index gives the
    /// phase of the entry's turnover.
    Catalogue = 8,
    /// The center of a family of problems. Entity: family; index: as for [`Purpose::Catalogue`].
    Family = 9,
    /// A client's fields of interest. Entity: client; index: field number.
    Interest = 10,
    /// An agent's position on a hash ring. Entity: agent; index: the number of times it has joined.
    Ring = 11,
    /// Which agent leaves a ring, and when. Entity 0; index: departure number.
    Churn = 12,
    /// The offset of a recorded timestamp within its quantum. Entity 0; index: repetition of the trace (see
    /// [`super::mixed`]).
    Quantum = 13,
    /// The cost of inserting an outcome into a store. Entity: the outcome's author; index: the author's outcome number.
    Insert = 14,
    /// The peers that an agent gossips to. Entity: agent; index: round.
    Gossip = 15,
    /// The duration of a fault or the time until it starts. Entity: the fault's configuration and target; index: the
    /// number of starts and ends so far. Also the time that a receiver takes to adapt to a new message schema.
    Fault = 16,
    /// Which agents mislead others. Entity 0; index 0 (see [`super::mixed`]).
    Misleading = 17,
    /// The networks that agents start in, and when they move. Entity 0; index 0 (see [`super::mixed`]).
    Network = 18,
    /// The sequence of a shard's points on the consistent-hashing ring. Entity: shard; index 0.
    ShardPoint = 32,
    /// An agent's position on the consistent-hashing ring of the shards. Entity: agent; index 0.
    ShardKey = 33,
    /// The runs that are resampled for a confidence interval. Entity 0; index 0.
    Resampling = 48,
    /// The sequence of draws that generates a random scenario. Entity: scenario number; index 0.
    Scenario = 49,
    /// Draws of user-defined planes and distributions, which choose their own entity and index.
    Own = 64,
}

/// Number of 32-bit words in a ChaCha block.
const WORDS_PER_BLOCK: u128 = 16;

/// The address of eight random draws.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Address {
    /// The run's seed.
    pub seed: u64,
    /// The purpose of the draws.
    pub purpose: Purpose,
    /// The entity that the draws belong to. Each [`Purpose`] documents its meaning.
    pub entity: u64,
    /// The index among the entity's draws. Each [`Purpose`] documents its meaning.
    pub index: u64,
}

/// Eight random draws of 64 bits each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Block([u64; 8]);

impl Address {
    /// The eight draws at this address.
    pub fn block(self) -> Block {
        self.extended(0)
    }

    /// Eight more draws at the same address for each `extension`; 0 is [`Address::block`].
    pub fn extended(self, extension: u32) -> Block {
        let words = chacha::block(self.key(extension), self.index, 0);
        let mut draws = [0; 8];
        for (draw, pair) in draws.iter_mut().zip(words.chunks_exact(2)) {
            *draw = u64::from(pair[0]) | u64::from(pair[1]) << 32;
        }
        Block(draws)
    }

    /// A generator for a sequence of draws, which implements `rand`'s traits. It yields the eight draws of
    /// [`Address::block`] and continues with those of the following indices, so each sequence needs its own entity.
    pub fn generator(self) -> ChaCha8Rng {
        let mut key = [0; 32];
        for (bytes, word) in key.chunks_exact_mut(4).zip(self.key(0)) {
            bytes.copy_from_slice(&word.to_le_bytes());
        }
        let mut generator = ChaCha8Rng::from_seed(key);
        generator.set_word_pos(u128::from(self.index) * WORDS_PER_BLOCK);
        generator
    }

    /// The ChaCha key: seed, purpose, extension, entity, and 64 zero bits.
    fn key(self, extension: u32) -> [u32; 8] {
        let low = |word: u64| word as u32;
        let high = |word: u64| (word >> 32) as u32;
        [
            low(self.seed),
            high(self.seed),
            self.purpose as u32,
            extension,
            low(self.entity),
            high(self.entity),
            0,
            0,
        ]
    }
}

impl Block {
    /// The draw with this number, from 0 to 7.
    ///
    /// # Panics
    /// If `number` is above 7.
    #[inline]
    pub fn draw(&self, number: usize) -> u64 {
        self.0[number]
    }

    /// All eight draws.
    pub const fn draws(&self) -> [u64; 8] {
        self.0
    }
}

#[cfg(test)]
mod tests {
    use rand_chacha::rand_core::Rng;

    use super::*;

    const ADDRESS: Address =
        Address { seed: 0x0123_4567_89ab_cdef, purpose: Purpose::Task, entity: 42, index: 7 };

    #[test]
    fn a_block_matches_rand_chacha_at_the_same_key_and_counter() {
        let mut seed = [0; 32];
        seed[0..8].copy_from_slice(&ADDRESS.seed.to_le_bytes());
        seed[8..12].copy_from_slice(&(ADDRESS.purpose as u32).to_le_bytes());
        seed[12..16].copy_from_slice(&3_u32.to_le_bytes());
        seed[16..24].copy_from_slice(&ADDRESS.entity.to_le_bytes());
        let mut reference = ChaCha8Rng::from_seed(seed);
        reference.set_word_pos(u128::from(ADDRESS.index) * 16);
        let expected: Vec<u64> = (0..8).map(|_| reference.next_u64()).collect();
        assert_eq!(ADDRESS.extended(3).draws().to_vec(), expected);
    }

    #[test]
    fn a_generator_yields_the_blocks_of_consecutive_indices() {
        let mut generator = ADDRESS.generator();
        for index in 7..20 {
            let drawn: Vec<u64> = (0..8).map(|_| generator.next_u64()).collect();
            assert_eq!(Address { index, ..ADDRESS }.block().draws().to_vec(), drawn, "{index}");
        }
    }

    #[test]
    fn every_field_of_an_address_affects_the_draws() {
        let mut draws = vec![
            ADDRESS.block().draw(0),
            Address { seed: 1, ..ADDRESS }.block().draw(0),
            Address { purpose: Purpose::Arrival, ..ADDRESS }.block().draw(0),
            Address { entity: 43, ..ADDRESS }.block().draw(0),
            Address { entity: 42 << 32, ..ADDRESS }.block().draw(0),
            Address { index: 8, ..ADDRESS }.block().draw(0),
            Address { index: 7 << 32, ..ADDRESS }.block().draw(0),
            ADDRESS.extended(1).draw(0),
        ];
        draws.sort_unstable();
        draws.dedup();
        assert_eq!(draws.len(), 8);
    }
}
