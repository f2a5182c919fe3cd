//! Makes some problem families more frequent among a client's tasks.
//!
//! With probability `specialisation`, a task comes from one of its client's preferred families (*fields*), and
//! otherwise from the whole catalog. Both fields and their members are drawn by popularity, so the overall popularity
//! of each problem matches the catalog at any degree of specialization.

use std::sync::Arc;

use ceiling_core::random::distribution::ZipfTable;
use ceiling_core::random::{Address, Purpose, uniform};

use super::catalog::family_sums;

/// Which families of problems each client prefers.
#[derive(Clone, Debug)]
pub struct Interests {
    /// Probability that a task is from one of its client's own fields.
    specialisation: f64,
    /// Number of fields per client.
    field_count: u32,
    /// The cumulative popularity of the families.
    families: Arc<[f64]>,
    /// For each family, the cumulative popularity of its members.
    members: Arc<[Arc<[f64]>]>,
}

impl Interests {
    /// Creates interests in which each client prefers `field_count` of the `family_count` families.
    pub fn new(popularity: &ZipfTable, family_count: u32, specialisation: f64, field_count: u32) -> Self {
        let (families, members) = match specialisation > 0.0 {
            true => family_sums(popularity, family_count),
            false => (Arc::default(), Vec::new()),
        };
        Interests { specialisation, field_count, families, members: members.into() }
    }

    /// Whether clients differ in their interests.
    pub(super) fn are_specialized(&self) -> bool {
        self.specialisation > 0.0
    }

    /// The number of fields per client, or 0 without specialization.
    pub(super) fn field_count(&self) -> u32 {
        if self.are_specialized() { self.field_count } else { 0 }
    }

    /// The family of a client's `index`-th field.
    pub(super) fn family(&self, seed: u64, client: u64, index: u32) -> u32 {
        let address = Address { seed, purpose: Purpose::Interest, entity: client, index: index.into() };
        let total = self.families.last().copied().unwrap_or(1.0);
        let u = uniform(address.block().draw(0)) * total;
        let family = self.families.partition_point(|sum| *sum < u);
        family.min(self.families.len() - 1) as u32
    }

    /// Draws the field of a client's task. Returns `None` if the task comes from the whole catalog.
    pub(super) fn field(&self, seed: u64, client: u64, draw: u64) -> Option<u32> {
        if !self.are_specialized() {
            return None;
        }
        let u = uniform(draw);
        // If u is below `specialisation`, then u ÷ `specialisation` is also uniform.
        let index = (u / self.specialisation * f64::from(self.field_count)) as u32;
        (u < self.specialisation).then(|| self.family(seed, client, index.min(self.field_count - 1)))
    }

    /// The catalog entry of the family member at quantile `u`.
    pub(super) fn member(&self, family: u32, u: f64) -> u32 {
        let sums = &self.members[family as usize];
        let u = u * sums.last().copied().unwrap_or(1.0);
        let member = sums.partition_point(|sum| *sum < u).min(sums.len() - 1);
        family + (member * self.members.len()) as u32
    }
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;

    #[test]
    fn specialized_clients_together_reproduce_the_catalog_popularity() {
        let popularity = ZipfTable::new(100, 1.0);
        let interests = Interests::new(&popularity, 10, 1.0, 2);
        let task_count = 200_000;
        let mut counts = [0_u32; 100];
        for client in 0..task_count {
            let field =
                interests.field(1, client, mixed(1, client)).expect("all clients are fully specialized");
            counts[interests.member(field, uniform(mixed(2, client))) as usize] += 1;
        }
        for (entry, count) in counts.iter().enumerate() {
            let expected = popularity.probability(entry) * task_count as f64;
            assert!((f64::from(*count) - expected).abs() < 5.0 * expected.sqrt(), "{entry}: {count}");
        }
    }

    #[test]
    fn a_fully_specialized_client_draws_only_from_its_fields() {
        let popularity = ZipfTable::new(1_000, 1.0);
        let interests = Interests::new(&popularity, 100, 1.0, 3);
        let own: Vec<u32> = (0..3).map(|index| interests.family(1, 7, index)).collect();
        for task in 0..1_000 {
            assert!(
                own.contains(
                    &interests.field(1, 7, mixed(3, task)).expect("the client is fully specialized")
                )
            );
        }
    }
}
