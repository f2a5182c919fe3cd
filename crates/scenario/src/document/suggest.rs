//! "Did you mean" hints for unknown names of keys, variants, topologies and metrics.

use ceiling_core::quantities::{closest, listed};

use super::whitespace::is_unicode_space;

/// Longer input is not compared: no key is this long, and edit distance takes quadratic time.
const LENGTH_MAX: usize = 64;

/// Returns the known name closest to `typed`, if any is close. Dashes and spaces in `typed` count as underscores.
pub fn nearest<'a>(typed: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    if typed.len() > LENGTH_MAX { None } else { closest(&typed.replace(['-', ' '], "_"), known) }
}

/// Returns `true` if two names differ only in spacing or invisible characters.
pub fn looks_like(one: &str, other: &str) -> bool {
    let words = |text: &str| {
        let words = text.split(|character: char| character == ' ' || is_unicode_space(character));
        words.filter(|word| !word.is_empty()).map(str::to_owned).collect::<Vec<String>>()
    };
    words(one) == words(other)
}

/// A hint for an unknown name: the closest known name, or else all known names.
pub fn remedy(typed: &str, known: &[&str]) -> String {
    match (nearest(typed, known.iter().copied()), known) {
        (Some(word), _) => format!("did you mean `{word}`?"),
        (None, []) => "nothing is allowed here: remove it".to_owned(),
        (None, [only]) => format!("expected `{only}`"),
        (None, _) => format!("expected one of {}", listed(known, "or")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KNOWN: [&str; 5] = ["cores", "service", "hub", "event_spine", "seed"];

    #[test]
    fn a_typo_matches_the_closest_name() {
        let found = ["core", "sevrice", "hubb", "Event-Spine", "sede"].map(|typed| nearest(typed, KNOWN));
        assert_eq!(found, ["cores", "service", "hub", "event_spine", "seed"].map(Some));
    }

    #[test]
    fn an_unrelated_name_has_no_match() {
        let found = ["latency", "x", "", "zzz", "service_time_of_hub"].map(|typed| nearest(typed, KNOWN));
        assert_eq!(found, [None; 5]);
    }

    #[test]
    fn very_long_input_is_not_compared() {
        assert_eq!(nearest(&"x".repeat(1_000_000), KNOWN), None);
    }

    #[test]
    fn the_hint_lists_all_names_when_none_is_close() {
        assert_eq!(remedy("latency", &["hub", "seed"]), "expected one of `hub` or `seed`");
    }
}
