//! Sums the load of a trace over time, in one pass and bounded memory.

use ceiling_core::kernel::{SimDuration, SimTime};

use super::TraceRow;

/// The most bins. A trace of two months then has two in five minutes.
const BIN_COUNT_MAX: u64 = 1 << 16;
/// The width of the bins of a short trace: about a millisecond.
const FIRST_WIDTH_LOG2: u32 = 20;
/// The indices of the series. Those of the kinds of work follow.
const ROWS: usize = 0;
const WORK: usize = 1;
const TOKENS: usize = 2;
const FIRST_KIND: usize = 3;

/// The load of a trace over the time since its first row.
#[derive(Clone, Debug, Default)]
pub struct Density {
    first: Option<SimTime>,
    doubling_count: u32,
    /// The rows, their work, their tokens, and the rows of each kind. Each lists only its bins with a load.
    series: Vec<Vec<(u32, Amounts)>>,
}

/// The sums over some rows.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Amounts {
    pub(super) count: f64,
    pub(super) sum: f64,
    pub(super) squares: f64,
}

impl Density {
    /// Adds the next row in the order of arrival, which is of this `kind`.
    pub(super) fn add(&mut self, row: &TraceRow, kind: Option<u8>) {
        let offset_ns = (row.arrival - *self.first.get_or_insert(row.arrival)).as_ns();
        while offset_ns / self.width().as_ns() >= BIN_COUNT_MAX {
            self.double_width();
        }
        let bin = (offset_ns / self.width().as_ns()) as u32;
        let amounts = [
            Some((ROWS, 1.0)),
            row.work.map(|work| (WORK, work.as_s())),
            row.tokens.map(|(input, output)| (TOKENS, f64::from(input) + f64::from(output))),
            kind.map(|kind| (FIRST_KIND + usize::from(kind), 1.0)),
        ];
        for (index, amount) in amounts.into_iter().flatten() {
            self.series.resize_with(self.series.len().max(index + 1), Vec::new);
            append(
                &mut self.series[index],
                bin,
                Amounts { count: 1.0, sum: amount, squares: amount * amount },
            );
        }
    }

    /// The width of a bin.
    pub(super) fn width(&self) -> SimDuration {
        SimDuration::from_ns(1 << (FIRST_WIDTH_LOG2 + self.doubling_count))
    }

    /// The bins of each series. The first has all rows.
    pub(super) fn series(&self) -> impl Iterator<Item = &[(u32, Amounts)]> {
        self.series.iter().map(Vec::as_slice).filter(|bins| !bins.is_empty())
    }

    fn double_width(&mut self) {
        self.doubling_count += 1;
        for bins in &mut self.series {
            for (bin, amounts) in std::mem::take(bins) {
                append(bins, bin / 2, amounts);
            }
        }
    }
}

impl Amounts {
    /// These sums, with `factor` times the `other` added.
    pub(super) fn plus(self, factor: f64, other: Amounts) -> Amounts {
        Amounts {
            count: self.count + factor * other.count,
            sum: self.sum + factor * other.sum,
            squares: self.squares + factor * other.squares,
        }
    }
}

fn append(bins: &mut Vec<(u32, Amounts)>, bin: u32, amounts: Amounts) {
    match bins.last_mut() {
        Some((last, sums)) if *last == bin => *sums = sums.plus(1.0, amounts),
        _ => bins.push((bin, amounts)),
    }
}
