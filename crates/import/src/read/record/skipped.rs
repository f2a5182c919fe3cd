//! Counts the entries of the input that are skipped, and describes them.

use super::{Record, Span};

/// The prefixes of the notes about unreadable timestamps and durations.
pub(crate) const UNREADABLE_TIMES: &str = "times such as";
pub(crate) const UNREADABLE_DURATIONS: &str = "durations such as";
/// The input is rejected if the invalid entries number at least this many, and more than this many per used entry.
const LOST_MIN: u64 = 20;

/// The reason why an input entry was skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LeftOut {
    /// The entry does not match the format of the file.
    Unreadable,
    /// The entry has no valid timestamp.
    WithoutTime,
    /// The entry is a duplicate.
    Twice,
    /// The job was skipped, or canceled before a worker took it.
    Cancelled,
    /// The job never started.
    NeverBegan,
    /// The work was still running when the recording ended.
    NeverEnded,
    /// The end time is before the start time.
    Backwards,
    /// The duration exceeds one year.
    TooLong,
    /// The span belongs to an incomplete workflow: a parent span is missing, or the recording ended first.
    Unfinished,
    /// The entry is not relevant to the workload, such as a heading, a summary, a metric or an outlier.
    Aside,
}

impl LeftOut {
    /// Returns the key of this reason in the `left_out` object of the JSON report.
    pub fn words(self) -> &'static str {
        self.texts().0
    }

    /// The key in the JSON report, and the phrase that follows a count in messages, as in "3 unreadable".
    fn texts(self) -> (&'static str, &'static str) {
        match self {
            LeftOut::Unreadable => ("could not be read", "unreadable"),
            LeftOut::WithoutTime => ("have no time", "without a valid time"),
            LeftOut::Twice => ("are there twice", "duplicated"),
            LeftOut::Cancelled => ("were cancelled", "canceled"),
            LeftOut::NeverBegan => ("never began", "never started"),
            LeftOut::NeverEnded => {
                ("were not done at the end of the record", "unfinished at the end of the recording")
            }
            LeftOut::Backwards => ("end before they begin", "with the end before the start"),
            LeftOut::TooLong => ("last for more than a year", "longer than a year"),
            LeftOut::Unfinished => {
                ("belong to work of which the beginning or the end is missing", "from incomplete workflows")
            }
            LeftOut::Aside => ("tell nothing of work", "not relevant to the workload"),
        }
    }
}

impl Record {
    pub(crate) fn skip(&mut self, reason: LeftOut) {
        self.skip_all(reason, 1);
    }

    pub(crate) fn skip_all(&mut self, reason: LeftOut, count: usize) {
        if count > 0 {
            *self.left_out.entry(reason).or_default() += count as u64;
        }
    }

    /// Removes the spans for which `is_skipped` holds, and returns their number.
    pub(crate) fn skip_spans(&mut self, reason: LeftOut, is_skipped: &mut dyn FnMut(&Span) -> bool) -> usize {
        let count = self.spans.extract_if(.., |span| is_skipped(span)).count();
        self.skip_all(reason, count);
        count
    }

    pub(crate) fn skip_entry(&mut self, reason: LeftOut) {
        self.read_count += 1;
        self.skip(reason);
    }

    pub(crate) fn count_of(&self, reason: LeftOut) -> u64 {
        self.left_out.get(&reason).copied().unwrap_or(0)
    }

    /// Returns the number of entries that were not skipped.
    pub fn used_count(&self) -> u64 {
        self.read_count.saturating_sub(self.left_out.values().sum())
    }

    /// Returns `true` if too few entries are usable to represent the input. Unreadable lines, irrelevant entries,
    /// duplicates and canceled jobs do not count against it.
    pub(crate) fn has_too_few_usable(&self) -> bool {
        let excused = [LeftOut::Unreadable, LeftOut::Aside, LeftOut::Twice, LeftOut::Cancelled];
        let lost: u64 = self.left_out.iter().filter(|one| !excused.contains(one.0)).map(|one| one.1).sum();
        lost >= LOST_MIN && self.used_count() * LOST_MIN < lost
    }

    /// Returns the formats and [`Record::counts`], followed by the notes about unreadable times.
    pub(crate) fn counts_with_times(&self) -> String {
        let is_about_times =
            |note: &&String| note.starts_with(UNREADABLE_TIMES) || note.starts_with(UNREADABLE_DURATIONS);
        let times = self.notes.iter().filter(is_about_times);
        times.fold(format!("{}: {}", self.formats.join(", "), self.counts()), |text, note| {
            format!("{text}; {note}")
        })
    }

    /// Counts the skipped entries that may have been work, as in "skipped 3 of 305 entries: 3 unreadable".
    pub(crate) fn losses(&self) -> Option<String> {
        let lost = self.left_out.iter().filter(|(reason, _)| **reason != LeftOut::Aside);
        let part = |(reason, count): (&LeftOut, &u64)| match &self.first_unreadable {
            Some(first) if *reason == LeftOut::Unreadable => {
                (*count, format!("{count} unreadable (first: {first})"))
            }
            _ => (*count, format!("{count} {}", reason.texts().1)),
        };
        let outside = Some(self.outside_count).filter(|count| *count > 0);
        let outside = outside.map(|count| (count, format!("{count} outside any request")));
        let (counts, parts): (Vec<u64>, Vec<String>) = lost.map(part).chain(outside).unzip();
        let count: u64 = counts.iter().sum();
        (count > 0).then(|| {
            format!("skipped {count} of {} entries: {}", self.read_count.max(count), parts.join(", "))
        })
    }

    /// Describes how many entries were read, used and skipped, as in "305 read, 304 used, 1 duplicated".
    pub fn counts(&self) -> String {
        let mut text = format!("{} read, {} used", self.read_count, self.used_count());
        for (reason, count) in &self.left_out {
            text += &format!(", {count} {}", reason.texts().1);
        }
        text
    }
}
