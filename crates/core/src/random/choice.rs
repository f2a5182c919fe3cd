//! Uniform random choice of one integer, or of a subset of integers.

use super::mixed;

/// A uniform integer in `0..count`: the upper half of the product of `draw` and `count`.
#[inline]
pub fn below(draw: u64, count: u64) -> u64 {
    ((u128::from(draw) * u128::from(count)) >> 64) as u64
}

/// Fills `chosen` with a uniform random subset of `0..count` of size `chosen_count`, using draws under `key`. Chooses
/// all numbers if `chosen_count` is at least `count`. This is Floyd's sampling without replacement (Bentley,
/// Programming Pearls, Communications of the ACM 30, 1987).
pub fn choose(key: u64, count: u32, chosen_count: u32, chosen: &mut Vec<u32>) {
    chosen.clear();
    for last in count - chosen_count.min(count)..count {
        let drawn = below(mixed(key, last.into()), u64::from(last) + 1) as u32;
        let is_taken = chosen.contains(&drawn);
        chosen.push(if is_taken { last } else { drawn });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extreme_draws_map_to_the_ends_of_the_range() {
        assert_eq!([below(0, 7), below(u64::MAX, 7), below(u64::MAX / 2, 2)], [0, 6, 0]);
    }

    #[test]
    fn all_numbers_are_chosen_equally_often() {
        let mut counts = [0_u32; 10];
        let mut chosen = Vec::new();
        for key in 0..20_000 {
            choose(mixed(5, key), 10, 3, &mut chosen);
            assert!(chosen[0] != chosen[1] && chosen[1] != chosen[2] && chosen[0] != chosen[2], "{chosen:?}");
            chosen.iter().for_each(|number| counts[*number as usize] += 1);
        }
        // 6,000 each, with a standard deviation of 65.
        assert!(counts.iter().all(|count| count.abs_diff(6_000) < 260), "{counts:?}");
    }

    #[test]
    fn all_numbers_are_chosen_if_more_are_requested_than_exist() {
        let mut chosen = Vec::new();
        choose(1, 3, 8, &mut chosen);
        chosen.sort_unstable();
        assert_eq!(chosen, [0, 1, 2]);
    }
}
