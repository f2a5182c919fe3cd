//! The catalog of problems that tasks solve: their popularity, similarity and turnover.
//!
//! The K entries have Zipf popularity by rank. Entry j belongs to family j mod F. Its signature is the family's center,
//! with each bit flipped with probability `spread`. With turnover, each entry gets a new problem every 1 ÷ turnover
//! steps, at a random phase. No problems are stored: an entry's problem at a given step is computed from random draws.

use std::sync::Arc;

use ceiling_core::random::distribution::ZipfTable;
use ceiling_core::random::{Address, Purpose, Stream, flips, mixed, uniform};
use ceiling_outcome::Signature;

use super::Interests;
use crate::swarm::Problem;
use crate::swarm::topics::{self, ENTRY_BITS};

/// A scenario's catalog of problems. The problems themselves also depend on the run's seed.
#[derive(Clone, Debug)]
pub struct Catalog {
    /// Popularity of the entries by rank.
    pub popularity: ZipfTable,
    /// Number of families, F. At most the number of entries.
    pub family_count: u32,
    /// Probability p that a bit of a problem's signature differs from its family's center. At most 0.5.
    pub spread: f64,
    /// Fraction of the entries that are replaced per turnover step.
    pub turnover: f64,
    /// The unit of a turnover step.
    pub pace: Pace,
    /// Whether family centers are also replaced, at the same rate.
    pub renews_families: bool,
    /// Which families each client prefers.
    pub interests: Interests,
    /// Fraction of tasks whose problem occurs only once and is not similar to any other.
    pub new_ratio: f64,
    /// Fraction of tasks whose problem occurs only once but is similar to the problems of a family.
    pub similar_ratio: f64,
}

/// The unit of a turnover step, which determines how fast problems are replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pace {
    /// One step is one task per client or, with open arrivals, one arrival per agent.
    PerClient,
    /// One step is one task in the whole swarm.
    PerSwarm,
}

/// The maximum number of entries. A problem ID has 24 bits for the entry.
pub const ENTRIES_MAX: u32 = 1 << ENTRY_BITS;

/// The random draws of a task that determine its problem.
#[derive(Clone, Copy, Debug)]
pub(super) struct ProblemDraws {
    pub(super) entry: u64,
    pub(super) interest: u64,
    /// The key for the task's further draws.
    pub(super) key: u64,
}

impl Catalog {
    /// Draws the problem for a task of `client` at turnover step `step`, in the run with `seed`.
    pub(super) fn problem(&self, seed: u64, client: u64, step: u64, draws: ProblemDraws) -> Problem {
        let u = uniform(draws.entry);
        let entry = match self.interests.field(seed, client, draws.interest) {
            Some(family) => self.interests.member(family, u),
            None => self.popularity.index(u) as u32,
        };
        let kind = uniform(Stream::PROBLEM_KIND.draw(draws.key));
        if kind >= self.new_ratio + self.similar_ratio {
            return self.entry(seed, entry, self.version(seed, entry, step));
        }
        let own = Stream::UNIQUE_PROBLEM.draw(draws.key);
        let (bits, mark) = match kind < self.new_ratio {
            true => (own, Problem::UNRELATED),
            false => {
                let family = entry % self.family_count;
                (self.center(seed, family, step as f64).bits() ^ self.flips(own), Problem::ONCE)
            }
        };
        let number = Stream::UNIQUE_PROBLEM.draw(own) >> (ENTRY_BITS + 2) << ENTRY_BITS;
        Problem { id: mark | number | u64::from(entry), signature: Signature::from_bits(bits) }
    }

    fn flips(&self, key: u64) -> u64 {
        if self.spread > 0.0 { flips(key, self.spread) } else { 0 }
    }

    /// The family of a problem, if it has one.
    pub(super) fn family(&self, problem: Problem) -> Option<u32> {
        (!problem.resembles_none()).then(|| topics::family(problem, self.family_count))
    }

    /// A number that the problems with the same answer share: those of a family, if they are similar enough on average
    /// to be reused for each other. `step` is the turnover step at which `problem` was drawn.
    pub(super) fn answer_number(
        &self,
        seed: u64,
        problem: Problem,
        step: u64,
        similarity_min: f64,
    ) -> Option<u64> {
        let family = self.family(problem)?;
        if 1.0 - 2.0 * self.spread * (1.0 - self.spread) < similarity_min {
            return (!problem.comes_once()).then_some(problem.id);
        }
        Some(mixed(family.into(), self.generation(seed, problem, step)))
    }

    /// The center of `family` at turnover step `step`.
    pub(super) fn center(&self, seed: u64, family: u32, step: f64) -> Signature {
        center(seed, family, self.center_version(seed, family, step))
    }

    fn center_version(&self, seed: u64, family: u32, step: f64) -> u64 {
        match self.renews_families {
            true => (step * self.turnover + phase(seed, Purpose::Family, family)) as u64,
            false => 0,
        }
    }

    /// The version of its family's center from which `problem` was derived at turnover step `step`.
    fn generation(&self, seed: u64, problem: Problem, step: u64) -> u64 {
        let entry = problem.id as u32 & (ENTRIES_MAX - 1);
        match problem.comes_once() {
            true => self.center_version(seed, entry % self.family_count, step as f64),
            false => self.family_version(seed, entry, problem.id >> ENTRY_BITS),
        }
    }

    /// The number of times that `entry` has been replaced by `step`.
    fn version(&self, seed: u64, entry: u32, step: u64) -> u64 {
        if self.turnover == 0.0 {
            return 0;
        }
        (step as f64 * self.turnover + phase(seed, Purpose::Catalogue, entry)) as u64
    }

    fn entry(&self, seed: u64, entry: u32, version: u64) -> Problem {
        let family = entry % self.family_count;
        let address = Address { seed, purpose: Purpose::Catalogue, entity: entry.into(), index: version };
        let center = center(seed, family, self.family_version(seed, entry, version));
        let flips = self.flips(address.block().draw(0));
        Problem {
            id: (version << ENTRY_BITS) | u64::from(entry),
            signature: Signature::from_bits(center.bits() ^ flips),
        }
    }

    /// The version of the entry's family at the time when `entry` reached `version`.
    fn family_version(&self, seed: u64, entry: u32, version: u64) -> u64 {
        if !self.renews_families || version == 0 {
            return 0;
        }
        let entry_phase = phase(seed, Purpose::Catalogue, entry);
        let family_phase = phase(seed, Purpose::Family, entry % self.family_count);
        // The cast saturates a negative value to zero.
        (version as f64 - entry_phase + family_phase) as u64
    }
}

/// The fraction of an entry's or a family's first lifetime that has elapsed at the start of a run.
fn phase(seed: u64, purpose: Purpose, entity: u32) -> f64 {
    let address = Address { seed, purpose, entity: entity.into(), index: u64::MAX };
    uniform(address.block().draw(0))
}

fn center(seed: u64, family: u32, version: u64) -> Signature {
    let address = Address { seed, purpose: Purpose::Family, entity: family.into(), index: version };
    Signature::from_bits(address.block().draw(0))
}

/// The cumulative popularity of the families, and of the members within each family, for [`Interests`].
pub(super) fn family_sums(popularity: &ZipfTable, family_count: u32) -> (Arc<[f64]>, Vec<Arc<[f64]>>) {
    let mut total = 0.0;
    let mut families: Vec<f64> = Vec::with_capacity(family_count as usize);
    let members = |family: u32| {
        let mut sum = 0.0;
        let entries = (family as usize..popularity.item_count()).step_by(family_count as usize);
        let sums = entries.map(|entry| {
            sum += popularity.probability(entry);
            sum
        });
        sums.collect::<Arc<[f64]>>()
    };
    let members: Vec<Arc<[f64]>> = (0..family_count).map(members).collect();
    for sums in &members {
        total += sums.last().copied().unwrap_or(0.0);
        families.push(total);
    }
    (families.into(), members)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn catalog(spread: f64, turnover: f64) -> Catalog {
        let popularity = ZipfTable::new(1_000, 1.0);
        let interests = Interests::new(&popularity, 10, 0.0, 1);
        let (pace, renews_families) = (Pace::PerClient, false);
        let (new_ratio, similar_ratio) = (0.0, 0.0);
        Catalog {
            popularity,
            family_count: 10,
            spread,
            turnover,
            pace,
            renews_families,
            interests,
            new_ratio,
            similar_ratio,
        }
    }

    #[test]
    fn without_spread_all_problems_of_a_family_have_the_same_signature() {
        let catalog = catalog(0.0, 0.0);
        let signatures = [3, 13, 993].map(|entry| catalog.entry(1, entry, 0).signature);
        assert_eq!(signatures, [center(1, 3, 0); 3]);
    }

    #[test]
    fn an_entry_is_replaced_once_per_lifetime() {
        let catalog = catalog(0.05, 0.01);
        for entry in [0, 7, 500] {
            let versions: Vec<u64> = (0..1_000).map(|step| catalog.version(1, entry, step)).collect();
            assert!(versions.is_sorted());
            assert_eq!(versions[999] - versions[0], if versions[0] == versions[99] { 9 } else { 10 });
        }
    }

    #[test]
    fn a_new_problem_stays_in_its_family_unless_families_are_renewed() {
        let mut catalog = catalog(0.0, 0.01);
        let (old, new) = (catalog.entry(1, 3, 0), catalog.entry(1, 3, 5));
        assert_ne!(old.id, new.id);
        assert_eq!(old.signature, new.signature);
        assert_eq!(catalog.family(new), Some(3));
        catalog.renews_families = true;
        assert_ne!(catalog.entry(1, 3, 5).signature, old.signature);
    }
}
