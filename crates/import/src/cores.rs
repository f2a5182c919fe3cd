//! Cores: how many a lead without spans of its own works on, by what its results take beside others.

use super::results::Results;
use super::sample::Sample;

/// So many have to have waited for a core to tell anything.
const WAITED_MIN: usize = 20;

/// Those who waited may take less by this share: caches are warm where there is much to do.
const WARMTH_RATIO: f64 = 0.03;

/// More cores than the fewest possible that are tried.
const TRIED_MAX: u32 = 64;

/// The fewest cores on which results take as long if they had to wait for one as if they had not. On fewer than there are,
/// some are taken to have waited that were under way, and seem to take less.
pub(super) fn cores(results: &Results) -> u32 {
    let fewest = results.cores();
    let alone = results.served(u32::MAX).result;
    let fits = |cores: &u32| {
        let own = results.served(*cores).result;
        let pairs = || own.values().iter().copied().zip(alone.values().iter().copied());
        let is_late = |(own_s, alone_s): &(f64, f64)| own_s + 1e-9 < *alone_s;
        let late: Sample = pairs().filter(is_late).map(|(own_s, _)| own_s).collect();
        let others = pairs().filter(|pair| !is_late(pair) && pair.1 > 0.0);
        let others: Sample = others.map(|(own_s, _)| own_s).collect();
        let (Some(late_mean), Some(mean)) = (late.mean(), others.mean()) else { return true };
        let noise_s = late_mean.half_width.unwrap_or(0.0).hypot(mean.half_width.unwrap_or(0.0));
        late.count() < WAITED_MIN
            || others.count() < WAITED_MIN
            || late_mean.mean + noise_s >= (1.0 - WARMTH_RATIO) * mean.mean
    };
    (fewest..fewest.saturating_add(TRIED_MAX)).find(fits).unwrap_or(fewest)
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;
    use crate::record::Name;
    use crate::recording::Recording;
    use crate::work::{Piece, Work};

    /// Workflows of one step, whose results `core_count` cores serve in order, for 300 to 900 ms each. They are busy for
    /// 60 % of the time.
    fn recording(core_count: usize) -> Recording {
        let number = |counter: u64, below: u64| (mixed(7, counter) % below) as i64 * 1_000_000;
        let mut free_ns = vec![0_i64; core_count];
        let mut came_ns = 1_000_000_000;
        let work = |place: u64| {
            came_ns += number(2 * place, 2_000 / core_count as u64);
            free_ns.sort_unstable();
            let end_ns = came_ns.max(free_ns[0]) + 300_000_000 + number(2 * place + 1, 600);
            free_ns[0] = end_ns;
            let (start_ns, asked_ns) = (came_ns - 1_000_000_000, (came_ns - 1_000_000_000, came_ns));
            let piece = Piece { agent: Name(1), start_ns, end_ns: came_ns, asked_ns, ..Piece::default() };
            let (lead, pieces) = (Some(Name(2)), vec![piece]);
            Work { session: 0, lead, start_ns, end_ns, pieces, ..Work::default() }
        };
        Recording::of((0..3_000).map(work).collect())
    }

    #[test]
    fn waiting_for_a_core_makes_no_result_quicker() {
        for core_count in [1, 2, 4, 8] {
            let results = Results::of(&recording(core_count));
            assert_eq!(cores(&results), core_count as u32);
            let mean = results.served(core_count as u32).result.mean().expect("there are results").mean;
            assert!((mean - 0.6).abs() < 0.02, "{core_count} cores: {mean} s");
        }
    }
}
