//! Chooses the places at which a line may break.

use std::borrow::Cow;

use textwrap::core::Word;
use textwrap::{Options, WordSeparator, WordSplitter};
use unicode_width::UnicodeWidthStr;

use super::WIDTH;

/// The words that stay with the number before them.
const UNITS: [&str; 10] = ["%", "±", "s", "ms", "µs", "min", "h", "/s", "/min", "/h"];

type Words<'a> = Box<dyn Iterator<Item = Word<'a>> + 'a>;

/// Breaks `text` at spaces into lines within `width_max`. The first follows `start`, and the others `indent` spaces.
pub(crate) fn wrapped(start: &str, text: &str, indent: usize, width_max: usize) -> Vec<String> {
    let margin = " ".repeat(indent);
    let options = Options::new(width_max)
        .initial_indent(start)
        .subsequent_indent(&margin)
        .break_words(false)
        .word_splitter(WordSplitter::NoHyphenation)
        .word_separator(WordSeparator::Custom(if width_max < WIDTH { phrases } else { quantities }));
    textwrap::wrap(text, options).into_iter().map(Cow::into_owned).collect()
}

/// Keeps a number with its unit and its interval, and a key with its value.
fn quantities(line: &str) -> Words<'_> {
    joined(line, continues_quantity)
}

fn continues_quantity(before: &str, rest: &str) -> bool {
    let next = rest.split(' ').next().unwrap_or_default();
    before.is_empty()
        || before.ends_with(['±', '='])
        || before == "--set"
        || UNITS.contains(&next.trim_end_matches(['.', ',', ';', ':', ')', '"']))
}

/// Short lines break far more often, so they also keep any word with a number before it, and quoted commands and paths whole.
fn phrases(line: &str) -> Words<'_> {
    joined(line, |before, rest| {
        let is_code = before.matches('`').count() % 2 == 1 && rest.contains('`');
        let is_quoted = (before.starts_with('\'') || before.contains(" '"))
            && before.matches('\'').count() % 2 == 1
            && rest.contains('\'');
        let is_number = before.ends_with(|last: char| last.is_ascii_digit());
        is_code || is_quoted || is_number || continues_quantity(before, rest)
    })
}

/// The words of `line`. `continues` gets the joined words before a space and the rest of the line, and may join one more.
fn joined(line: &str, continues: fn(&str, &str) -> bool) -> Words<'_> {
    let mut words = Vec::new();
    let mut start = 0;
    let mut end = 0;
    for word in WordSeparator::AsciiSpace.find_words(line) {
        let before = &line[start..end + word.len()];
        end += word.len() + word.whitespace.len();
        if end == line.len() || !continues(before, &line[end..]) {
            words.push(Word::from(&line[start..end]));
            start = end;
        }
    }
    Box::new(words.into_iter())
}

/// The width of `text` in terminal columns. A CJK character takes two.
pub fn width(text: &str) -> usize {
    text.width()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_stays_with_its_unit_and_its_interval() {
        let start = "x".repeat(WIDTH - 6);
        assert_eq!(wrapped(&start, "a 119 ± 1 ms.", 2, WIDTH), [format!("{start}a"), "  119 ± 1 ms.".into()]);
        assert_eq!(wrapped("", "needs 512 GB or 8 agents", 0, 1), ["needs", "512 GB", "or", "8 agents"]);
    }

    #[test]
    fn a_narrow_line_keeps_commands_and_paths_whole() {
        let lines =
            wrapped("", "run `ceiling find a.toml` on 'my own.csv' in the hub's a-b/c-d, it's ok", 0, 1);
        let expected =
            ["run", "`ceiling find a.toml`", "on", "'my own.csv'", "in", "the", "hub's", "a-b/c-d,"];
        assert_eq!(lines, [&expected[..], &["it's", "ok"]].concat());
    }

    #[test]
    fn colors_take_no_columns() {
        assert_eq!(wrapped("", "\u{1b}[31merror\u{1b}[0m: a b", 0, 8), ["\u{1b}[31merror\u{1b}[0m: a", "b"]);
    }
}
