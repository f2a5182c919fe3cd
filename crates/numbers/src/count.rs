//! Formats a count with its noun, such as `3 agents`.

use std::fmt::Display;

use crate::with_separators;

/// Formats a count with thousands separators, and the singular or plural of `noun`: `1 agent`, `1,000 model calls`.
pub fn counted(count: impl Display, noun: &str) -> String {
    counted_as(count, noun, &plural(noun))
}

/// Formats a count with thousands separators, and a phrase whose plural is irregular: `2 pairs of runs`.
pub fn counted_as(count: impl Display, singular: &str, plural: &str) -> String {
    let digits = count.to_string();
    format!("{} {}", with_separators(&digits), if digits == "1" { singular } else { plural })
}

/// Formats a count without thousands separators, for formulas and for text that JSON contains: `1000 runs`.
pub fn counted_ungrouped(count: impl Display, noun: &str) -> String {
    let digits = count.to_string();
    if digits == "1" { format!("1 {noun}") } else { format!("{digits} {}", plural(noun)) }
}

/// The regular plural of the last word.
fn plural(noun: &str) -> String {
    match noun.strip_suffix('y') {
        Some(stem) if !stem.ends_with(['a', 'e', 'o', 'u']) => format!("{stem}ies"),
        _ if ["s", "x", "ch", "sh"].iter().any(|ending| noun.ends_with(ending)) => format!("{noun}es"),
        _ => format!("{noun}s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_one_takes_the_singular() {
        assert_eq!(
            [0.0, 1.0, 1.5].map(|count| counted(count, "agent")),
            ["0 agents", "1 agent", "1.5 agents"]
        );
        let pairs = [1, 2].map(|count| counted_as(count, "pair of runs", "pairs of runs"));
        assert_eq!(pairs, ["1 pair of runs", "2 pairs of runs"]);
    }

    #[test]
    fn thousands_are_grouped_unless_the_caller_declines() {
        assert_eq!([999, 1_234_567].map(|count| counted(count, "span")), ["999 spans", "1,234,567 spans"]);
        assert_eq!([1, 1_000].map(|count| counted_ungrouped(count, "run")), ["1 run", "1000 runs"]);
    }

    #[test]
    fn plurals_follow_the_ending() {
        assert_eq!(
            ["model call", "topology", "key", "search"].map(plural),
            ["model calls", "topologies", "keys", "searches"]
        );
    }
}
