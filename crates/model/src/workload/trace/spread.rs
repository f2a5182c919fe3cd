//! Spreads arrivals with coarse timestamps randomly over the timestamp resolution (the quantum).
//!
//! The timestamps of the published Mooncake conversation trace are quantized to about 3 s: nine of ten gaps are zero,
//! and the others are 3 s. A literal replay would submit ten tasks at once, which did not happen in reality. Since the
//! exact times are unknown, each arrival gets an independent, uniform time in the quantum that starts at its timestamp.
//! Counts over many quanta stay as recorded, and arrivals within a few quanta resemble a Poisson process.

use std::cmp::{Ordering, Reverse};
use std::collections::BinaryHeap;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{below, mixed};

use super::{TraceError, TraceReader, TraceRow};

/// The rows of a trace, each at a random time in the quantum after its timestamp, sorted by the new arrivals.
///
/// A row is pending until the reader has passed its new arrival, so at most the rows of one quantum are in memory. An
/// error is returned after all rows before it.
pub struct Spread {
    rows: TraceReader,
    quantum: SimDuration,
    key: u64,
    /// Number of rows read so far.
    row_count: u64,
    /// All rows with recorded arrivals before this have been read.
    read_until: SimTime,
    pending: BinaryHeap<Reverse<PendingRow>>,
    /// The error that ended the reading, until it is returned.
    error: Option<TraceError>,
    is_exhausted: bool,
    /// The kind of work in the most recently returned row.
    kind: Option<u8>,
}

impl Spread {
    /// Delays each row by a random time below `quantum`, drawn with `key`. With a quantum of zero, rows are unchanged.
    pub fn new(rows: TraceReader, quantum: SimDuration, key: u64) -> Spread {
        Spread {
            rows,
            quantum,
            key,
            row_count: 0,
            read_until: SimTime::ZERO,
            pending: BinaryHeap::new(),
            error: None,
            is_exhausted: false,
            kind: None,
        }
    }

    /// The most recent row's kind of work, as an index into [`Expected::kinds`](super::Expected::kinds).
    pub fn kind(&self) -> Option<u8> {
        self.kind
    }

    /// Whether the first pending row is the next in order: no unread row can arrive before it.
    fn is_first_due(&self) -> bool {
        // An unread row with the same arrival comes after it, since it is read later.
        let is_reached = |first: &Reverse<PendingRow>| first.0.0.arrival <= self.read_until;
        self.is_exhausted || self.pending.peek().is_some_and(is_reached)
    }

    /// Reads the next row, an error or the end.
    fn read_next(&mut self) {
        match self.rows.next() {
            Some(Ok(row)) => {
                self.read_until = row.arrival;
                let arrival = (row.arrival + self.delay()).min(SimTime::MAX);
                self.row_count += 1;
                self.pending.push(Reverse(PendingRow(
                    TraceRow { arrival, ..row },
                    self.rows.kind(),
                    self.row_count,
                )));
            }
            end => {
                self.error = end.and_then(Result::err);
                self.is_exhausted = true;
            }
        }
    }

    /// The delay of the next row, strictly below the quantum. Uses integers, because a float could round up to the
    /// quantum.
    fn delay(&self) -> SimDuration {
        SimDuration::from_ns(below(mixed(self.key, self.row_count), self.quantum.as_ns()))
    }
}

impl Iterator for Spread {
    type Item = Result<TraceRow, TraceError>;

    fn next(&mut self) -> Option<Self::Item> {
        while !self.is_first_due() {
            self.read_next();
        }
        match self.pending.pop() {
            Some(Reverse(PendingRow(row, kind, _))) => {
                self.kind = kind;
                Some(Ok(row))
            }
            None => self.error.take().map(Err),
        }
    }
}

/// A row with its new arrival, its kind and its number. Sorted by arrival, then by number.
struct PendingRow(TraceRow, Option<u8>, u64);

impl PendingRow {
    fn sort_key(&self) -> (SimTime, u64) {
        (self.0.arrival, self.2)
    }
}

impl Ord for PendingRow {
    fn cmp(&self, other: &Self) -> Ordering {
        self.sort_key().cmp(&other.sort_key())
    }
}

impl PartialOrd for PendingRow {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for PendingRow {
    fn eq(&self, other: &Self) -> bool {
        self.sort_key() == other.sort_key()
    }
}

impl Eq for PendingRow {}

#[cfg(test)]
mod tests {
    use std::fmt::Write as _;
    use std::io::Cursor;

    use super::*;
    use crate::workload::trace::TraceFormat;

    const QUANTUM: SimDuration = SimDuration::from_ms(3_000);

    fn reader(text: &str) -> TraceReader {
        TraceReader::from_reader("t", Cursor::new(text.to_owned()), TraceFormat::Csv).unwrap()
    }

    fn spread(text: &str, key: u64) -> Vec<TraceRow> {
        Spread::new(reader(text), QUANTUM, key).map(Result::unwrap).collect()
    }

    /// Ten rows at each of 100 timestamps, 3 s apart.
    fn coarse() -> String {
        let mut text = "arrival_s,work".to_string();
        (0..1_000).for_each(|row| write!(text, "\n{},1", row / 10 * 3).unwrap());
        text
    }

    #[test]
    fn each_row_is_returned_once_in_order_and_within_its_quantum() {
        let text = coarse();
        let stamps: Vec<SimTime> = reader(&text).map(|row| row.unwrap().arrival).collect();
        let rows = spread(&text, 7);
        assert!(rows.is_sorted_by_key(|row| row.arrival));
        let mut lines: Vec<u64> = rows.iter().map(|row| row.line).collect();
        lines.sort_unstable();
        assert!(lines.into_iter().eq(2..1_002));
        for row in rows {
            let stamp = stamps[row.line as usize - 2];
            assert!((stamp..stamp + QUANTUM).contains(&row.arrival), "{row:?} from {stamp}");
        }
    }

    #[test]
    fn delays_are_uniform_and_determined_by_the_key() {
        let (once, again, otherwise) = (spread(&coarse(), 7), spread(&coarse(), 7), spread(&coarse(), 8));
        assert!(once == again && once != otherwise);
        let phase_ms = |row: &TraceRow| row.arrival.as_ns() / 1_000_000 % 3_000;
        let mean_ms = once.iter().map(phase_ms).sum::<u64>() as f64 / 1_000.0;
        // The standard error of the mean is 3,000 / √12 / √1000 = 27 ms.
        assert!((mean_ms - 1_500.0).abs() < 3.0 * 27.4, "{mean_ms}");
    }

    #[test]
    fn a_zero_quantum_leaves_arrivals_unchanged() {
        let text = "arrival_s,work\n0,1\n0,2\n0.5,3\n0.5,4\n9,5\n";
        let moved: Vec<TraceRow> =
            Spread::new(reader(text), SimDuration::ZERO, 7).map(Result::unwrap).collect();
        let recorded: Vec<TraceRow> = reader(text).map(Result::unwrap).collect();
        assert_eq!(moved, recorded);
    }

    #[test]
    fn simultaneous_rows_keep_their_line_order() {
        // With a quantum of 1 ns, every delay is zero.
        let moved = Spread::new(reader(&coarse()), SimDuration::from_ns(1), 7).map(Result::unwrap);
        assert!(moved.is_sorted_by_key(|row| row.line));
    }

    #[test]
    fn an_error_follows_the_preceding_rows_and_ends_the_trace() {
        let mut moved = Spread::new(reader("arrival_s,work\n0,1\n1,1\n2,x\n3,1\n"), QUANTUM, 7);
        assert!(moved.by_ref().take(2).all(|row| row.is_ok()));
        assert_eq!(moved.next().unwrap().unwrap_err().line, 4);
        assert!(moved.next().is_none() && moved.next().is_none());
    }

    #[test]
    fn arrivals_are_clamped_to_the_clock_limit() {
        let rows = spread("arrival_s,work\n9223372036.854775807,1\n", 7);
        assert_eq!(rows[0].arrival, SimTime::MAX);
    }

    #[test]
    fn the_buffer_holds_only_about_one_quantum_of_rows() {
        let mut moved = Spread::new(reader(&coarse()), QUANTUM, 7);
        let capacity = |moved: &mut Spread| {
            assert_eq!(moved.by_ref().take(100).count(), 100);
            moved.pending.capacity()
        };
        let warm = capacity(&mut moved);
        assert!(warm <= 32, "{warm} rows waited");
        assert!((0..8).all(|_| capacity(&mut moved) == warm));
    }

    /// The index of dispersion (variance ÷ mean) of arrival counts in bins of `bin_s` seconds. It is 1 for a Poisson
    /// process.
    fn dispersion(arrivals: &[SimTime], bin_s: u64) -> f64 {
        let bin = |arrival: &SimTime| (arrival.as_ns() / (bin_s * ceiling_core::kernel::NS_PER_S)) as usize;
        // Drop the last bin, which is incomplete.
        let mut counts = vec![0_u32; arrivals.last().map_or(0, bin)];
        for arrival in arrivals {
            if let Some(count) = counts.get_mut(bin(arrival)) {
                *count += 1;
            }
        }
        let mean = f64::from(counts.iter().sum::<u32>()) / counts.len() as f64;
        let square = |count: &u32| (f64::from(*count) - mean) * (f64::from(*count) - mean);
        counts.iter().map(square).sum::<f64>() / counts.len() as f64 / mean
    }

    /// In the recorded trace, a 3 s bin has zero, one or two distinct timestamps (index of dispersion 5.8), which is an
    /// artifact. The counts in bins of minutes are real, and must be preserved.
    #[test]
    #[ignore = "needs public data in CEILING_DATA"]
    fn spreading_gives_poisson_arrivals_in_short_bins_and_preserves_long_bins_with_public_data() {
        let path = &ceiling_testing::public_data("traces/mooncake_conversation_trace.jsonl.gz");
        let open = || TraceReader::open(path, TraceFormat::Mooncake).unwrap();
        let recorded: Vec<SimTime> = open().map(|row| row.unwrap().arrival).collect();
        let moved: Vec<SimTime> = Spread::new(open(), QUANTUM, 7).map(|row| row.unwrap().arrival).collect();
        assert_eq!(moved.len(), recorded.len());
        for bin_s in [3, 10, 30, 60, 120] {
            let both = (dispersion(&recorded, bin_s), dispersion(&moved, bin_s));
            println!("bins of {bin_s} s: {:.2} as recorded, {:.2} as spread", both.0, both.1);
            match bin_s {
                3 => assert!(both.1 > 0.9 && both.1 < 1.3),
                10 => assert!(both.1 < both.0),
                _ => assert!((both.1 / both.0 - 1.0).abs() < 0.1),
            }
        }
    }
}
