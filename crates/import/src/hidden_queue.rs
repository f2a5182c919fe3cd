//! Hidden queue: how many calls somebody serves at a time, where only their callers wrote when they began and ended.
//!
//! With c slots, served in order, a call waits until fewer than c of those before it are left. That wait follows from the
//! earlier calls alone. If there is such a queue, each second of it makes the call a second longer, and the rest is as
//! long as the calls that did not wait. If there is none, the time of a call has nothing to do with it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use super::coordinator::at_once;
use super::record::Name;
use super::sample::Sample;

/// So many calls have to have waited.
pub(super) const WAITED_MIN: usize = 30;
/// The share of them that may end before a slot was free: calls overtake each other on their way.
const EARLY_SHARE: f64 = 0.01;
/// Standard errors by which waits have to lengthen calls, and by which anything may differ from what a queue does.
const PROOF_ERRORS: f64 = 6.0;
const CHANCE_ERRORS: f64 = 3.0;
/// What a real queue may differ by beyond chance: the way to it is part of each call.
const TOLERANCE_RATIO: f64 = 0.1;
/// Numbers of slots that are tried, from the fewest possible on.
const TRIED_MAX: u32 = 64;
/// Calls in a row that are looked at: more tell the same.
const CALLS_MAX: usize = 20_000;

/// A call as its caller saw it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Stay {
    pub(super) start_ns: i64,
    pub(super) end_ns: i64,
    /// Calls of one kind take equally long in the mean.
    pub(super) kind: Name,
}

/// How many are served at a time.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Slots {
    pub(super) count: u32,
    /// By how many more or fewer fit as well.
    pub(super) half_width: u32,
    /// Calls that found all taken.
    pub(super) waited_count: usize,
}

/// The slots at which these calls of one recording waited, if they did.
pub(super) fn slots(mut stays: Vec<Stay>) -> Option<Slots> {
    stays.sort_unstable();
    let length_s =
        |stays: &[Stay]| stays.iter().map(|stay| (stay.end_ns - stay.start_ns) as f64 / 1e9).sum::<f64>();
    let stays = stays.chunks(CALLS_MAX).max_by(|one, other| length_s(one).total_cmp(&length_s(other)))?;
    let most = at_once(stays.iter().map(|stay| (stay.start_ns, stay.end_ns)));
    let (mut too_few, mut fewest) = (0, most);
    while too_few + 1 < fewest {
        let middle = u32::midpoint(too_few, fewest);
        if Fit::of(stays, middle).is_possible() { fewest = middle } else { too_few = middle }
    }
    // With another number than the true one, what remains of the calls has a part of the waits in it, and varies more.
    let tried = fewest..most.min(fewest.saturating_add(TRIED_MAX));
    let squares: Vec<(u32, f64)> = tried.map(|count| (count, Fit::of(stays, count).squares())).collect();
    let (best, least) = squares.iter().copied().min_by(|one, other| one.1.total_cmp(&other.1))?;
    let as_good = squares.iter().filter(|(_, own)| *own <= least * (1.0 + 3.84 / stays.len() as f64));
    let as_good: Vec<u32> = as_good.map(|(count, _)| *count).collect();
    let count = if as_good.contains(&fewest) { fewest } else { best };
    let half_width = as_good.iter().map(|other| other.abs_diff(count)).max()?;
    let fit = Fit::of(stays, count);
    fit.is_queue().then(|| Slots { count, half_width, waited_count: fit.waited().count() })
}

/// How long each of these would wait for one of so many slots.
pub(super) fn waits_ns(stays: &[Stay], slot_count: u32) -> Vec<i64> {
    let mut order: Vec<usize> = (0..stays.len()).collect();
    order.sort_by_key(|place| stays[*place]);
    let mut ends: BinaryHeap<Reverse<i64>> = BinaryHeap::new();
    let mut waits_ns = vec![0; stays.len()];
    for place in order {
        let stay = stays[place];
        let first_free = if ends.len() < slot_count as usize { None } else { ends.pop() };
        let free_ns = first_free.map_or(stay.start_ns, |Reverse(end_ns)| end_ns);
        waits_ns[place] = (free_ns - stay.start_ns).max(0);
        ends.push(Reverse(stay.end_ns.max(free_ns)));
    }
    waits_ns
}

/// A call split into wait and work, each also less the mean of its kind.
struct Split {
    wait_s: f64,
    work_s: f64,
    wait_excess_s: f64,
    work_excess_s: f64,
}

/// All calls as a number of slots splits them.
struct Fit(Vec<Split>);

impl Fit {
    fn of(sorted: &[Stay], slot_count: u32) -> Fit {
        let waits_ns = waits_ns(sorted, slot_count);
        let calls: Vec<(&Stay, i64)> = sorted.iter().zip(waits_ns).collect();
        // Those that begin together stand in the order of their ends, which looks like a queue: they prove nothing.
        let alone =
            calls.chunk_by(|one, other| one.0.start_ns == other.0.start_ns).filter(|same| same.len() == 1);
        let alone = alone.flatten().map(|(stay, wait_ns)| {
            (stay.kind, *wait_ns as f64 / 1e9, (stay.end_ns - stay.start_ns - wait_ns) as f64 / 1e9)
        });
        let alone: Vec<(Name, f64, f64)> = alone.collect();
        let mut sums: BTreeMap<Name, (f64, f64, f64)> = BTreeMap::new();
        for (kind, wait_s, work_s) in &alone {
            let sum = sums.entry(*kind).or_default();
            *sum = (sum.0 + 1.0, sum.1 + wait_s, sum.2 + work_s);
        }
        let split = |(kind, wait_s, work_s): (Name, f64, f64)| {
            let (count, waits_s, works_s) = sums[&kind];
            Split {
                wait_s,
                work_s,
                wait_excess_s: wait_s - waits_s / count,
                work_excess_s: work_s - works_s / count,
            }
        };
        Fit(alone.into_iter().map(split).collect())
    }

    fn waited(&self) -> impl Iterator<Item = &Split> {
        self.0.iter().filter(|call| call.wait_s > 0.0)
    }

    fn is_possible(&self) -> bool {
        let early_count = self.waited().filter(|call| call.work_s < 0.0).count();
        early_count as f64 <= EARLY_SHARE * self.waited().count() as f64
    }

    fn squares(&self) -> f64 {
        self.0.iter().map(|call| call.work_excess_s * call.work_excess_s).sum()
    }

    fn is_queue(&self) -> bool {
        let wait_squares: f64 = self.0.iter().map(|call| call.wait_excess_s * call.wait_excess_s).sum();
        let products: f64 = self.0.iter().map(|call| call.wait_excess_s * call.work_excess_s).sum();
        // The slope of work over wait is 0 in a queue, and −1 without one.
        let slope = products / wait_squares;
        let error = (self.squares() / self.0.len() as f64 / wait_squares).sqrt();
        self.waited().count() >= WAITED_MIN
            && 1.0 + slope > PROOF_ERRORS * error
            && slope.abs() <= TOLERANCE_RATIO + CHANCE_ERRORS * error
            && self.is_work_alike()
            && !self.has_slow_spells()
    }

    /// Whether the work of the calls that waited is as long as that of the others, where there are others.
    fn is_work_alike(&self) -> bool {
        let (count, waited_count) = (self.0.len() as f64, self.waited().count() as f64);
        let weight = waited_count * (count - waited_count) / count;
        let difference_s = self.waited().map(|call| call.work_excess_s).sum::<f64>() / weight;
        let mean_s = self.0.iter().map(|call| call.work_s).collect::<Sample>().mean_s();
        let error_s = (self.squares() / count / weight).sqrt();
        weight == 0.0 || difference_s.abs() <= TOLERANCE_RATIO * mean_s + CHANCE_ERRORS * error_s
    }

    /// Whether calls are long when their neighbours are, even without the waits. In a spell in which all are slow, many
    /// are under way, too, and no queue is the reason.
    fn has_slow_spells(&self) -> bool {
        let products: f64 = self.0.windows(2).map(|pair| pair[0].work_excess_s * pair[1].work_excess_s).sum();
        let chance = CHANCE_ERRORS / (self.0.len() as f64).sqrt();
        let varies = !self.0.iter().map(|call| call.work_s).collect::<Sample>().is_constant();
        varies && products > (TOLERANCE_RATIO + chance) * self.squares()
    }
}
