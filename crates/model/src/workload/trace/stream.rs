//! Streams the rows of a file that is sorted by arrival.

use ceiling_tables::Lines;

use super::error::TraceDefect;
use super::format::{Origin, Syntax};
use super::order::Order;
use super::prefix_cache::PrefixCache;
use super::{TraceFormat, TraceRow};

/// An open file, and what its earlier rows determine about the next one.
pub(super) struct Stream {
    pub(super) syntax: Syntax,
    pub(super) lines: Lines<'static>,
    order: Order,
    cache: PrefixCache,
    is_finished: bool,
}

impl Stream {
    /// Reads the header. An error has its line.
    pub(super) fn open(format: TraceFormat, mut lines: Lines<'static>) -> Result<Stream, (u64, TraceDefect)> {
        let syntax = Syntax::open(format, &mut lines).map_err(|defect| (lines.line(), defect))?;
        let order = Order::new(format.origin());
        Ok(Stream { syntax, lines, order, cache: PrefixCache::default(), is_finished: false })
    }

    pub(super) fn count_from_first_row(&mut self) {
        self.order = Order::new(Origin::FirstRow);
    }

    /// The next row, or `None` after the last row and after an error.
    pub(super) fn next_row(&mut self) -> Result<Option<TraceRow>, TraceDefect> {
        if self.is_finished {
            return Ok(None);
        }
        let row = self.read_row();
        self.is_finished = !matches!(row, Ok(Some(_)));
        row
    }

    fn read_row(&mut self) -> Result<Option<TraceRow>, TraceDefect> {
        let Some(fields) = self.syntax.read(&mut self.lines)? else {
            return match self.syntax.failed_count() {
                _ if !self.order.is_empty() => Ok(None),
                0 => Err(TraceDefect::NoRows),
                _ => Err(TraceDefect::OnlyFailures),
            };
        };
        let row = fields.row(self.order.admit(&fields)?);
        Ok(Some(self.cache.uncached(row, fields.blocks)))
    }
}
