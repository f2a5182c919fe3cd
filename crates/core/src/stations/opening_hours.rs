//! Computes the load on a pool whose size follows a timetable. Work that arrives while it is closed counts toward its next opening.

use std::ops::Range;

use super::timetable::Timetable;

/// A pool with a timetable, and the work that it has been offered.
pub struct OpeningHours<'a> {
    counts: &'a Timetable,
    /// By entry of the timetable: the work that is left from the closed hours, per nanosecond and per count.
    left_rates: Vec<f64>,
}

impl<'a> OpeningHours<'a> {
    /// `rate` gives the work that arrives per nanosecond between two offsets in the cycle.
    pub fn new(counts: &'a Timetable, rate: impl Fn(Range<f64>) -> Option<f64>) -> OpeningHours<'a> {
        let entry_count = counts.entries().len();
        let entry = |index: usize| entry(counts, index as i64);
        let length_ns = |index: usize| entry(index).0.end - entry(index).0.start;
        let mut left_rates = vec![0.0; entry_count];
        for closed in (0..entry_count).filter(|index| entry(*index).1 == 0.0) {
            let open = (closed + 1..)
                .skip_while(|index| entry(*index).1 == 0.0)
                .take_while(|index| entry(*index).1 > 0.0);
            let capacity_ns: f64 = open.clone().map(|index| entry(index).1 * length_ns(index)).sum();
            let work = rate(entry(closed).0).unwrap_or(0.0) * length_ns(closed);
            open.for_each(|index| left_rates[index % entry_count] += work / capacity_ns);
        }
        OpeningHours { counts, left_rates }
    }

    /// The work in a `span` per nanosecond and per count of the timetable. Returns `None` if the pool is closed then.
    pub fn load(&self, span: Range<f64>, rate: impl Fn(Range<f64>) -> Option<f64>) -> Option<f64> {
        let entry_count = self.left_rates.len() as i64;
        let first = (span.start / self.counts.period().as_ns() as f64).floor() as i64 * entry_count - 1;
        let entries = (first..)
            .map(|index| (index, entry(self.counts, index)))
            .take_while(|(_, (own, _))| own.start < span.end);
        let (mut work, mut capacity_ns) = (0.0, 0.0);
        for (index, (own, count)) in entries.filter(|(_, (own, count))| *count > 0.0 && own.end > span.start)
        {
            let part = own.start.max(span.start)..own.end.min(span.end);
            if let Some(rate) = rate(part.clone()) {
                work += (rate + count * self.left_rates[index.rem_euclid(entry_count) as usize])
                    * (part.end - part.start);
                capacity_ns += count * (part.end - part.start);
            }
        }
        (capacity_ns > 0.0).then(|| work / capacity_ns)
    }
}

/// The times and the count of the entry with this index, which goes on over all periods.
fn entry(counts: &Timetable, index: i64) -> (Range<f64>, f64) {
    let (entries, period_ns) = (counts.entries(), counts.period().as_ns() as f64);
    let at = |index: i64| entries[index.rem_euclid(entries.len() as i64) as usize];
    let start_ns =
        |index: i64| index.div_euclid(entries.len() as i64) as f64 * period_ns + at(index).0.as_ns() as f64;
    (start_ns(index)..start_ns(index + 1), at(index).1.into())
}
