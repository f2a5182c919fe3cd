//! What a column holds. A header is *clear* if every one of its words fits one role, and only then does it get that role.
//!
//! Any word of failure or success suffices, because it is not safe to ignore such a column.

use ceiling_scenario::TableColumn;

use super::words::{Word, Words, split};

/// What a column holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    Size,
    /// The rate of an open test.
    Offered,
    Failures,
    Successes,
    /// A throughput of tokens or calls, which stands in for one of requests.
    Parts,
    /// The number of requests or jobs in a test.
    Count,
    Measured(TableColumn),
}

pub(super) const THROUGHPUT: Role = Role::Measured(TableColumn::Throughput);
pub(super) const MAKESPAN: Role = Role::Measured(TableColumn::Makespan);

/// The roles that `--column` can give.
pub(super) const NAMED: [(&str, Role); 8] = [
    ("users", Role::Size),
    ("throughput", THROUGHPUT),
    ("mean", Role::Measured(TableColumn::LatencyMean)),
    ("p50", Role::Measured(TableColumn::LatencyP50)),
    ("p95", Role::Measured(TableColumn::LatencyP95)),
    ("p99", Role::Measured(TableColumn::LatencyP99)),
    ("makespan", MAKESPAN),
    ("failures", Role::Failures),
];

const MEAN: Word = Word::Statistic(TableColumn::LatencyMean);

impl Role {
    /// Returns `None` unless the header is clear.
    pub(super) fn of(header: &str) -> Option<Role> {
        let words = Words::of(header);
        let units_s = words.units_s();
        let is_other = is_no_outcome(header, &words);
        if !is_other && words.has(Word::Failure) {
            Some(Role::Failures)
        } else if !is_other && (words.has(Word::Success) || words.has(Word::Status)) {
            Some(Role::Successes)
        } else if units_s.windows(2).any(|pair| pair[0] != pair[1]) || !words.divides_only_by_time() {
            None
        } else {
            count(header, &words).or_else(|| rate(header, &words)).or_else(|| duration(header, &words))
        }
    }

    /// The name for `--column`.
    pub(super) fn name(self) -> &'static str {
        NAMED.iter().find(|(_, role)| *role == self).map_or("throughput", |(name, _)| name)
    }
}

/// Such as `timeout (s)`, `std error`, `completion tokens`, or the latency of the successful requests.
fn is_no_outcome(header: &str, words: &Words) -> bool {
    let says = |word: &str| split(header).iter().any(|own| own == word);
    let is_timed = |word: &Word| matches!(word, Word::Latency | Word::Time | Word::Statistic(_));
    let is_duration =
        says("timeout") && words.has_only(&[Word::Failure, Word::Requests]) || words.0.iter().any(is_timed);
    says("std")
        || says("tokens")
        || is_duration && !words.units_s().is_empty() && !words.has(Word::Per) && !words.has(Word::Percent)
}

/// Whether a header names the requests in progress, whose mean may be a fraction.
pub(super) fn is_concurrency(header: &str) -> bool {
    split(header).iter().any(|word| ["concurrency", "concurrent", "conc"].contains(&word.as_str()))
}

fn count(header: &str, words: &Words) -> Option<Role> {
    use Word::{Machines, Offered, Percent, Requests, Thousand, Total, Users};
    let text = split(header).join(" ");
    // The column `worker` of a job log has names.
    let is_name =
        words.0.len() == 1 && text.len() > 2 && !text.ends_with(['s', 'y', 'm']) && !is_concurrency(header);
    let is_size = (words.has(Users) || words.has(Machines))
        && words.has_only(&[Users, Machines, Offered, Thousand, Total, Word::Qualifier])
        || is_concurrency(header) && words.has(MEAN) && words.has_only(&[Users, Requests, MEAN]);
    if !words.units_s().is_empty() || text == "ops" {
        None
    } else if is_size && !is_name
        || ["max concurrency", "peak vus", "concurrent requests", "parallel requests"]
            .iter()
            .any(|phrase| text.ends_with(phrase))
    {
        Some(Role::Size)
    } else if words.has(Requests) && words.has(Percent) && words.has_only(&[Requests, Percent]) {
        Some(Role::Successes)
    } else {
        (words.has(Requests) && words.has_only(&[Requests, Total, Thousand])).then_some(Role::Count)
    }
}

fn rate(header: &str, words: &Words) -> Option<Role> {
    use Word::{Offered, Parts, Per, Rate, Requests, Thousand, Throughput, Total};
    let is_rate = words.has(Throughput) || words.has(Per) || header.eq_ignore_ascii_case("ops");
    // In `min throughput` and `throughput (M)`, the word is no unit.
    let is_unit_clear = words.has(Per) || words.units_s().iter().all(|unit_s| *unit_s == 1.0);
    if !words.has_only(&[
        Throughput,
        Requests,
        Parts,
        Per,
        Rate,
        Offered,
        Thousand,
        Total,
        MEAN,
        Word::Qualifier,
    ]) || !is_unit_clear
    {
        None
    } else if words.has(Parts) {
        is_rate.then_some(Role::Parts)
    } else if words.has(Offered) && words.0.len() > 1 || words.has(Rate) && !words.has(Throughput) {
        Some(Role::Offered)
    } else {
        is_rate.then_some(THROUGHPUT)
    }
}

fn duration(header: &str, words: &Words) -> Option<Role> {
    use Word::{Latency, Makespan, Percent, Requests, Time, Total};
    let statistic =
        words.0.iter().find_map(|word| if let Word::Statistic(own) = word { Some(*own) } else { None });
    let is_of_request = words.has(Latency) || words.has(Requests) && words.has(Time);
    let column = statistic.unwrap_or(TableColumn::LatencyMean);
    // `min latency` is the least one.
    let has_min = split(header).iter().any(|word| word == "min");
    if words.has(Makespan) || statistic.is_none() && !is_of_request {
        // A `duration` is usually that of the test.
        let is_of_work = words.has(Makespan) || split(header).iter().any(|word| word == "time");
        (is_of_work && words.has_only(&[Makespan, Time, Total, MEAN])).then_some(MAKESPAN)
    } else {
        let is_time = is_of_request || !words.has(Requests) || !words.units_s().is_empty();
        let is_clear = words.has_only(&[Latency, Requests, Time, Total, Percent, Word::Statistic(column)]);
        (is_time && is_clear && (statistic.is_some() || !has_min)).then_some(Role::Measured(column))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_header_with_a_word_of_another_quantity_has_no_role() {
        let headers = [
            "avg think time",
            "TTFT p95 (ms)",
            "p99.9 (ms)",
            "min latency (ms)",
            "latency min",
            "max rps",
            "MB/s",
            "req/s/user",
            "req/10s",
            "avg tokens",
            "avg requests",
            "avg output",
            "p95 rps",
            "timeout (s)",
            "queue latency (ms)",
            "worker",
            "avg load",
            "LLM latency (ms)",
        ];
        for header in headers {
            assert_eq!(Role::of(header), None, "{header}");
        }
    }
}
