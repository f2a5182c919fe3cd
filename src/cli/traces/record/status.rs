//! Shows the counts and the warnings while a recording runs.
//!
//! The application writes to the same terminal. The counts therefore get the last row to themselves, and everything
//! else scrolls in the rows above it.

use std::io::{self, Write};

use terminal_size::{Height, Width, terminal_size_of};

use super::receiver::Receiver;
use crate::cli::machine::clock::wall_ns;
use crate::cli::terminal::output::{eprint, eprint_text};

/// Without a terminal, the time between two lines doubles from the first of these to the second.
const LINE_GAP_NS: (u64, u64) = (10_000_000_000, 600_000_000_000);
const REDRAW_GAP_NS: u64 = 200_000_000;

/// What has been shown so far.
pub(super) struct Status {
    is_quiet: bool,
    warning_count: usize,
    was_enough: bool,
    text: String,
    due_ns: u64,
    line_gap_ns: u64,
    /// The size of the terminal whose last row is reserved.
    reserved: Option<Size>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct Size {
    column_count: u16,
    row_count: u16,
}

impl Status {
    /// Reserves the last row, before the application writes anything.
    pub(super) fn new(is_quiet: bool) -> Status {
        let mut status = Status {
            is_quiet,
            warning_count: 0,
            was_enough: false,
            text: String::new(),
            due_ns: 0,
            line_gap_ns: LINE_GAP_NS.0,
            reserved: None,
        };
        if !is_quiet {
            status.reserve(terminal());
        }
        status
    }

    pub(super) fn update(&mut self, receiver: &Receiver) {
        self.print_warnings(receiver);
        let tally = receiver.tally();
        let (counts, shortage, has_spans) = (tally.counts(), tally.shortage(), tally.span_count > 0);
        drop(tally);
        let has_become_enough = shortage.is_none() && !std::mem::replace(&mut self.was_enough, true);
        if self.is_quiet || wall_ns() < self.due_ns && !has_become_enough {
            return;
        }
        let text = match shortage {
            Some(shortage) => format!("recorded {counts}; for a forecast, {shortage}"),
            None => format!("recorded {counts}; enough for a forecast"),
        };
        self.reserve(terminal());
        match self.reserved {
            _ if text == self.text => return,
            Some(Size { column_count, row_count }) => {
                let width = usize::from(column_count - 1);
                // Saves the cursor, replaces the last row, and restores the cursor.
                control(&format!("\x1b7\x1b[{row_count};1H\x1b[2K{text:.width$}\x1b8"));
                self.due_ns = wall_ns() + REDRAW_GAP_NS;
            }
            None if has_spans => {
                eprint(&text);
                self.due_ns = wall_ns() + self.line_gap_ns;
                self.line_gap_ns = LINE_GAP_NS.1.min(2 * self.line_gap_ns);
            }
            None => (),
        }
        self.text = text;
    }

    /// Releases the last row, and prints the remaining warnings.
    pub(super) fn finish(mut self, receiver: &Receiver) {
        self.reserve(None);
        self.print_warnings(receiver);
    }

    fn print_warnings(&mut self, receiver: &Receiver) {
        let warnings = receiver.tally().warnings[self.warning_count..].to_vec();
        self.warning_count += warnings.len();
        warnings.into_iter().for_each(|warning| eprint_text(format_args!("warning: {warning}")));
    }

    fn reserve(&mut self, size: Option<Size>) {
        if size == self.reserved {
            return;
        }
        if self.reserved.is_some() {
            // Lets all rows scroll again, and erases everything after the cursor.
            control("\x1b7\x1b[r\x1b8\x1b[J");
        }
        if let Some(Size { row_count, .. }) = size {
            // Scrolls if the cursor is in the last row, and then excludes that row from scrolling.
            control(&format!("\x1bD\x1b7\x1b[1;{}r\x1b8\x1b[A", row_count - 1));
        }
        self.reserved = size;
        self.text.clear();
    }
}

/// The size of the terminal on stderr, if it can move the cursor and has a row to spare.
fn terminal() -> Option<Size> {
    let (Width(column_count), Height(row_count)) = terminal_size_of(io::stderr())?;
    let is_capable = std::env::var_os("TERM").is_some_and(|name| name != "dumb");
    (is_capable && row_count > 2 && column_count > 1).then_some(Size { column_count, row_count })
}

/// Writes control sequences in one piece, so that the application's output cannot land between them.
fn control(sequence: &str) {
    let _ = io::stderr().write_all(sequence.as_bytes());
}
