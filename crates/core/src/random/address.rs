//! Address: identifies random draws. The same address always gives the same draws.

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::SeedableRng;

use super::chacha;

/// What a draw is for. The numbers are part of the result of every run: never reuse or renumber one.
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
    /// The factor that the work of one round shares. Entity: workflow; index: round.
    Round = 3,
    /// The factor that the environment of one stretch of time has. Entity: where; index: epoch.
    Epoch = 4,
    /// The key of a sender's jitter and loss. Entity: sender; index 0 (see [`super::mixed`]).
    Wire = 5,
    /// The phase of a periodic timer: heartbeats, polls, gossip. Entity: who; index: which timer.
    Heartbeat = 6,
    /// The random part of a back-off. Entity: who retries; index: attempt.
    Retry = 7,
    /// What an entry of the catalogue of problems holds. Entity: entry; index: which of its problems,
    /// and the phase of its turnover at the largest index.
    Catalogue = 8,
    /// The centre of a family of problems. Entity: family; index as for the catalogue.
    Family = 9,
    /// What a client is interested in. Entity: client; index: which of its fields.
    Interest = 10,
    /// An agent's place on a ring. Entity: agent; index: how often it has joined.
    Ring = 11,
    /// Which agent leaves a ring, and when. Entity 0; index: which departure.
    Churn = 12,
    /// A recorded stamp's place in its quantum. Entity 0; index 0 (see [`super::mixed`]).
    Quantum = 13,
    /// What it takes to insert an outcome into a store. Entity: who found it out; index: which of its
    /// outcomes.
    Insert = 14,
    /// Whom an agent tells its news. Entity: agent; index: which round.
    Gossip = 15,
    /// How long a fault, or the time until it, lasts, and what it takes to be changed for a new form. Entity: law and
    /// what it hits; index: which of these times.
    Fault = 16,
    /// Which agents mislead others. Entity 0; index 0 (see [`super::mixed`]).
    Misleading = 17,
    /// Which network agents begin in, and when they move. Entity 0; index 0 (see [`super::mixed`]).
    Network = 18,
    /// A shard's points on the circle of hashes, a sequence. Entity: shard; index 0.
    ShardPoint = 32,
    /// An agent's place on that circle. Entity: agent; index 0.
    ShardKey = 33,
    /// Which runs are drawn for an interval. Entity 0; index 0.
    Resampling = 48,
    /// A scenario at random, a sequence. Entity: its number; index 0.
    Scenario = 49,
    /// Whatever a program's own planes and distributions draw. Entity and index are theirs to say.
    Own = 64,
}

/// Words of 32 bits in a block.
const WORDS_PER_BLOCK: u128 = 16;

/// The address of eight random draws.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Address {
    /// The run's seed.
    pub seed: u64,
    /// What the draws are for.
    pub purpose: Purpose,
    /// The entity that they belong to; the purpose says what is counted.
    pub entity: u64,
    /// The index among the draws of the entity; the purpose says what is counted.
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

    /// A generator for `rand`'s traits, for a sequence of draws. It begins with the eight draws of [`Address::block`]
    /// and goes on with those of the next index: so each sequence needs an entity of its own.
    pub fn generator(self) -> ChaCha8Rng {
        let mut key = [0; 32];
        for (bytes, word) in key.chunks_exact_mut(4).zip(self.key(0)) {
            bytes.copy_from_slice(&word.to_le_bytes());
        }
        let mut generator = ChaCha8Rng::from_seed(key);
        generator.set_word_pos(u128::from(self.index) * WORDS_PER_BLOCK);
        generator
    }

    /// Eight words of key: seed, purpose, extension, entity, and two that stay zero.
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
    /// The draw with this number, 0 to 7.
    ///
    /// # Panics
    /// If there is none: the numbers are constants in the code, so that is a bug.
    #[inline]
    pub fn draw(&self, number: usize) -> u64 {
        self.0[number]
    }

    /// All eight draws.
    pub const fn draws(&self) -> [u64; 8] {
        self.0
    }

    /// The former name of [`Block::draw`].
    #[deprecated(note = "it is called `draw`")]
    pub fn lane(&self, number: usize) -> u64 {
        self.draw(number)
    }

    /// The former name of [`Block::draws`].
    #[deprecated(note = "it is called `draws`")]
    pub const fn lanes(&self) -> [u64; 8] {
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
    fn a_block_is_what_the_generator_crate_yields_at_that_key_and_counter() {
        let mut seed = [0; 32];
        seed[0..8].copy_from_slice(&ADDRESS.seed.to_le_bytes());
        seed[8..12].copy_from_slice(&(ADDRESS.purpose as u32).to_le_bytes());
        seed[12..16].copy_from_slice(&3_u32.to_le_bytes());
        seed[16..24].copy_from_slice(&ADDRESS.entity.to_le_bytes());
        let mut peer = ChaCha8Rng::from_seed(seed);
        peer.set_word_pos(u128::from(ADDRESS.index) * 16);
        let expected: Vec<u64> = (0..8).map(|_| peer.next_u64()).collect();
        assert_eq!(ADDRESS.extended(3).draws().to_vec(), expected);
    }

    #[test]
    fn a_generator_yields_the_draws_of_its_address_and_of_the_next() {
        let mut generator = ADDRESS.generator();
        for index in 7..20 {
            let drawn: Vec<u64> = (0..8).map(|_| generator.next_u64()).collect();
            assert_eq!(Address { index, ..ADDRESS }.block().draws().to_vec(), drawn, "{index}");
        }
    }

    #[test]
    fn every_part_of_an_address_matters() {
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
