//! Holds the rows of a file that is not sorted, in order of arrival.

use std::ops::Range;
use std::sync::Arc;

use ceiling_core::kernel::{SimDuration, SimTime};

use super::TraceRow;
use super::clock_faults::{self, Stamp};
use super::error::TraceDefect;
use super::format::Origin;
use super::prefix_cache::PrefixCache;
use super::stream::Stream;

/// Bounds the memory of the rows.
const ROW_COUNT_MAX: usize = 10_000_000;

/// An iterator over the rows. Its copies share them.
#[derive(Clone, Debug)]
pub(super) struct SortedRows {
    /// Each row with its kind of work. There is at least one.
    rows: Arc<Vec<(TraceRow, Option<u8>)>>,
    next_index: usize,
    /// The time that is subtracted from every arrival.
    shift: SimDuration,
}

/// A row whose arrival and cached tokens depend on rows that are yet to be read.
struct UnplacedRow {
    instant_ns: i128,
    row: TraceRow,
    kind: Option<u8>,
    /// The indices of its blocks among those of all rows.
    blocks: Range<usize>,
}

impl SortedRows {
    /// Reads all rows of `file`. An error has its line.
    pub(super) fn read(file: &mut Stream, origin: Origin) -> Result<SortedRows, (u64, TraceDefect)> {
        let mut blocks = Vec::new();
        let (mut rows, has_dates) =
            unplaced_rows(file, &mut blocks).map_err(|defect| (file.lines.line(), defect))?;
        let stamp = |one: &UnplacedRow| Stamp { ns: one.instant_ns, line: one.row.line };
        clock_faults::check(rows.iter().map(stamp).collect(), has_dates)?;
        rows.sort_unstable_by_key(stamp);
        let first_ns = rows.first().ok_or((0, TraceDefect::NoRows))?.instant_ns;
        // The dates of a `csv` trace count from its first line, so earlier ones are negative.
        let zero_ns = if origin == Origin::FirstRow { first_ns } else { first_ns.min(0) };
        let mut cache = PrefixCache::default();
        let placed = rows.into_iter().map(|UnplacedRow { instant_ns, row, kind, blocks: own }| {
            let arrival = arrival_after(instant_ns - zero_ns).map_err(|defect| (row.line, defect))?;
            Ok((cache.uncached(TraceRow { arrival, ..row }, &blocks[own]), kind))
        });
        let rows = placed.collect::<Result<Vec<_>, (u64, TraceDefect)>>()?;
        Ok(SortedRows { rows: Arc::new(rows), next_index: 0, shift: SimDuration::ZERO })
    }

    pub(super) fn count_from_first_row(&mut self) {
        self.shift = self.rows[0].0.arrival - SimTime::ZERO;
    }

    /// The most recent row's kind of work.
    pub(super) fn kind(&self) -> Option<u8> {
        self.rows[self.next_index.checked_sub(1)?].1
    }
}

impl Iterator for SortedRows {
    type Item = TraceRow;

    fn next(&mut self) -> Option<TraceRow> {
        let (row, _) = *self.rows.get(self.next_index)?;
        self.next_index += 1;
        Some(TraceRow { arrival: SimTime::from_ns(row.arrival.as_ns() - self.shift.as_ns()), ..row })
    }
}

/// The rows in the order of the file, and whether their arrivals are dates. Appends their blocks to `blocks`.
fn unplaced_rows(file: &mut Stream, blocks: &mut Vec<u64>) -> Result<(Vec<UnplacedRow>, bool), TraceDefect> {
    let mut rows = Vec::new();
    let mut has_dates = false;
    while let Some(fields) = file.syntax.read(&mut file.lines)? {
        if rows.len() == ROW_COUNT_MAX {
            return Err(TraceDefect::TooManyUnsorted { row_count_max: ROW_COUNT_MAX });
        }
        has_dates |= fields.stamp.contains(':');
        let first = blocks.len();
        blocks.extend(fields.blocks);
        let instant_ns = fields.instant_ns;
        let row = fields.row(SimTime::ZERO);
        rows.push(UnplacedRow { instant_ns, row, kind: file.syntax.kind(), blocks: first..blocks.len() });
    }
    Ok((rows, has_dates))
}

fn arrival_after(ns: i128) -> Result<SimTime, TraceDefect> {
    let arrival = u64::try_from(ns).ok().filter(|ns| *ns <= SimTime::MAX.as_ns()).map(SimTime::from_ns);
    arrival.ok_or_else(|| TraceDefect::BeyondClock { column: "arrival", text: format!("{ns} ns") })
}
