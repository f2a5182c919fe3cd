//! Detects thousands separators in `--agents`, where `2,500` means two agent counts, 2 and 500.
//!
//! A real list such as `10,100` looks the same, so the value is always parsed as a list. An item with a leading zero
//! after a comma (`2,050`) is an error, and an unusually large jump between items gets a warning.

use std::ffi::OsStr;

use clap::ArgMatches;

use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::eprint_text;

/// In a real list, an agent count is rarely more than this many times the previous one.
const USUAL_FACTOR: u64 = 20;

/// Rejects an `--agents` value that can only be a number with thousands separators, and warns if it may be one.
pub(in crate::cli) fn check_agents(matches: &ArgMatches) -> Outcome {
    let Some((_, options)) = matches.subcommand() else { return Ok(()) };
    let Ok(Some(occurrences)) = options.try_get_raw_occurrences("agents") else { return Ok(()) };
    for items in occurrences {
        let items: Vec<&str> = items.filter_map(OsStr::to_str).collect();
        let (written, one) = (items.join(","), items.concat());
        match reading(&items) {
            Reading::List => (),
            Reading::Ambiguous => eprint_text(format_args!(
                "warning: `--agents {written}` means {} agent counts, {}; for a single count, write \
                     {one}",
                items.len(),
                items.join(" and ")
            )),
            Reading::OneNumber => {
                let message =
                    format!("`--agents {written}` looks like one number, but commas separate agent counts");
                return Err(
                    Failure::usage(message).help(format!("write `--agents {one}` for a single count"))
                );
            }
        }
    }
    Ok(())
}

/// The plausible meanings of a comma-separated value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reading {
    List,
    Ambiguous,
    OneNumber,
}

fn reading(items: &[&str]) -> Reading {
    let [first, rest @ ..] = items else { return Reading::List };
    let is_whole = |item: &&str| item.bytes().all(|byte| byte.is_ascii_digit());
    let is_number = items.iter().all(is_whole)
        && (1..=3).contains(&first.len())
        && !first.starts_with('0')
        && !rest.is_empty()
        && rest.iter().all(|item| item.len() == 3);
    if !is_number {
        return Reading::List;
    }
    if rest.iter().any(|item| item.starts_with('0')) {
        return Reading::OneNumber;
    }
    let sizes: Vec<u64> = items.iter().filter_map(|item| item.parse().ok()).collect();
    let is_usual = sizes.windows(2).all(|pair| pair[1] <= USUAL_FACTOR * pair[0]);
    if is_usual { Reading::List } else { Reading::Ambiguous }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_lists_are_read_as_lists() {
        let lists = ["10", "10,100", "10,100,1000", "40,100", "100,200,300", "010,020,100", "5,10,999"];
        for list in lists {
            assert_eq!(reading(&list.split(',').collect::<Vec<_>>()), Reading::List, "{list}");
        }
    }

    #[test]
    fn thousands_separators_are_detected() {
        let expected = [
            ("2,500", Reading::Ambiguous),
            ("12,500", Reading::Ambiguous),
            ("2,050", Reading::OneNumber),
            ("10,050", Reading::OneNumber),
        ];
        for (text, reading) in expected {
            assert_eq!(super::reading(&text.split(',').collect::<Vec<_>>()), reading, "{text}");
        }
    }
}
