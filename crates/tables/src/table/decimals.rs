//! Decimals: parses numbers with decimal commas and thousands separators: `1.234,5` is 1234.5.
//!
//! `1,234` is ambiguous: it may have a thousands separator or a decimal comma. Other numbers of the file may decide it,
//! such as `6,25`, which has a decimal comma. If none does, the number is refused, since a wrong guess is off by a
//! factor of 1000.

use std::borrow::Cow;

use thiserror::Error;

/// The decimal mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mark {
    Point,
    Comma,
}

/// The number format of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decimals {
    /// The decimal mark; `None` if no number shows it, or if there are both.
    mark: Option<Mark>,
    /// Whether a number of the file shows it. Otherwise it is inferred from the separator of the fields.
    is_shown: bool,
}

/// Why a number is ambiguous. Texts are safe to print: they contain only digits and marks.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum NumberDoubt {
    /// The mark may be a thousands separator or a decimal mark.
    #[error("may be {readings}")]
    Thousands {
        /// Both readings: `1234 or 1.234`.
        readings: String,
    },
    /// The decimal mark differs from that of the other numbers.
    #[error("has another decimal mark than other numbers of the file")]
    OtherMark,
}

impl NumberDoubt {
    /// How to fix it.
    pub fn help(&self) -> String {
        match self {
            NumberDoubt::Thousands { readings } => {
                format!("write {readings}: without marks between thousands, and with a decimal point")
            }
            NumberDoubt::OtherMark => {
                "write all numbers alike: without marks between thousands, and with a decimal point"
                    .to_owned()
            }
        }
    }
}

/// What can be inferred from a number alone.
#[derive(Debug, PartialEq, Eq)]
enum Notation {
    /// It has no marks, or is not a number.
    Plain,
    /// It is unambiguous, with this decimal mark if it has one.
    Sure(Option<Mark>),
    /// It is ambiguous: its only mark is followed by three digits.
    Doubtful(Mark),
}

impl Decimals {
    /// Detects the format from some numbers of a file with this separator between fields.
    pub(super) fn of<'text>(separator: u8, texts: impl Iterator<Item = &'text str>) -> Self {
        let (mut has_point, mut has_comma) = (false, false);
        for text in texts {
            if let Notation::Sure(Some(mark)) = notation(text) {
                *(if mark == Mark::Point { &mut has_point } else { &mut has_comma }) = true;
            }
        }
        match (has_point, has_comma) {
            (true, false) => Decimals { mark: Some(Mark::Point), is_shown: true },
            (false, true) => Decimals { mark: Some(Mark::Comma), is_shown: true },
            // With commas between fields, the decimal mark is a point.
            (false, false) if separator == b',' => Decimals { mark: Some(Mark::Point), is_shown: false },
            _ => Decimals { mark: None, is_shown: false },
        }
    }

    /// `text` as a plain number with a decimal point. Text that is not a number stays unchanged.
    pub fn number<'text>(&self, text: &'text str) -> Result<Cow<'text, str>, NumberDoubt> {
        match notation(text) {
            Notation::Plain => Ok(Cow::Borrowed(text)),
            Notation::Sure(Some(mark)) if self.mark.is_some_and(|own| own != mark) => {
                Err(NumberDoubt::OtherMark)
            }
            Notation::Sure(mark) => Ok(plain(text, mark)),
            Notation::Doubtful(mark) if self.mark == Some(mark) => Ok(plain(text, Some(mark))),
            Notation::Doubtful(mark) => self.thousands(text, mark),
        }
    }

    /// Like `number`, for a number that must be whole: an ambiguous mark is then never read as the decimal mark.
    pub fn whole_number<'text>(&self, text: &'text str) -> Result<Cow<'text, str>, NumberDoubt> {
        match notation(text) {
            Notation::Doubtful(mark) => self.thousands(text, mark),
            _ => self.number(text),
        }
    }

    /// Reads `mark` as thousands separator, if other numbers show that it is not the decimal mark.
    fn thousands<'text>(&self, text: &'text str, mark: Mark) -> Result<Cow<'text, str>, NumberDoubt> {
        let whole = plain(text, None);
        if self.is_shown && self.mark != Some(mark) {
            return Ok(whole);
        }
        Err(NumberDoubt::Thousands { readings: format!("{whole} or {}", plain(text, Some(mark))) })
    }
}

/// What can be inferred from `text` alone.
fn notation(text: &str) -> Notation {
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Notation::Plain;
    }
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let (number, has_exponent) = match unsigned.split_once(['e', 'E']) {
        Some((number, _)) => (number, true),
        None => (unsigned, false),
    };
    let count = |is_it: fn(char) -> bool| number.chars().filter(|letter| is_it(*letter)).count();
    let (points, commas, gaps) = (count(|it| it == '.'), count(|it| it == ','), count(is_gap));
    let is_number = points + commas + gaps + count(|it| it.is_ascii_digit()) == number.chars().count();
    if !is_number || points + commas + gaps == 0 {
        return Notation::Plain;
    }
    let last = if number.rfind('.') > number.rfind(',') { Mark::Point } else { Mark::Comma };
    let (mark, whole) = match (points, commas) {
        (0, 0) => (None, number),
        // A mark that occurs several times is the thousands separator, so the other one is the decimal mark.
        (2.., 0) => (Some(Mark::Comma), number),
        (0, 2..) => (Some(Mark::Point), number),
        _ => (Some(last), number.rsplit_once(last.letter()).map_or(number, |(whole, _)| whole)),
    };
    let is_grouped = whole.contains(|letter: char| !letter.is_ascii_digit());
    if is_grouped {
        return if are_thousands(whole) { Notation::Sure(mark) } else { Notation::Plain };
    }
    let is_doubtful = number.len() == whole.len() + 4 && is_first_group(whole) && !has_exponent;
    if is_doubtful { Notation::Doubtful(last) } else { Notation::Sure(mark) }
}

/// Whether `whole` consists of groups of three digits after a first one of up to three, all with the same separator.
fn are_thousands(whole: &str) -> bool {
    let mut letters = whole.chars().filter(|letter| !letter.is_ascii_digit());
    let first = letters.next();
    let mut groups = whole.split(|letter: char| !letter.is_ascii_digit());
    letters.all(|letter| Some(letter) == first)
        && groups.next().is_some_and(is_first_group)
        && groups.all(|group| group.len() == 3)
}

/// Whether these digits can precede a thousands separator.
fn is_first_group(digits: &str) -> bool {
    (1..=3).contains(&digits.len()) && !digits.starts_with('0')
}

/// Spaces and apostrophes, which are always thousands separators.
fn is_gap(letter: char) -> bool {
    matches!(letter, ' ' | '\u{a0}' | '\u{2009}' | '\u{202f}' | '\'' | '’')
}

/// `text` with a point as decimal mark and without thousands separators.
fn plain(text: &str, mark: Option<Mark>) -> Cow<'_, str> {
    let is_mark = |letter: char| letter == '.' || letter == ',' || is_gap(letter);
    if mark == Some(Mark::Point) && text.chars().filter(|letter| is_mark(*letter)).count() == 1 {
        return Cow::Borrowed(text);
    }
    let letter = |letter: char| match letter {
        _ if !is_mark(letter) => Some(letter),
        _ if mark.is_some_and(|mark| mark.letter() == letter) => Some('.'),
        _ => None,
    };
    Cow::Owned(text.chars().filter_map(letter).collect())
}

impl Mark {
    fn letter(self) -> char {
        match self {
            Mark::Point => '.',
            Mark::Comma => ',',
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `text` in a file that has `others` as well, its fields parted by `separator`.
    fn read(separator: u8, others: &[&str], text: &str) -> String {
        let decimals = Decimals::of(separator, others.iter().copied());
        decimals.number(text).map_or_else(|doubt| doubt.to_string(), Cow::into_owned)
    }

    #[test]
    fn numbers_that_can_mean_one_thing_only_are_read_wherever_they_stand() {
        let cases = [
            ("6,25", "6.25"),
            ("-0,125", "-0.125"),
            (",5", ".5"),
            ("1234,567", "1234.567"),
            ("1.234,5", "1234.5"),
            ("1,234.5", "1234.5"),
            ("1,234,567", "1234567"),
            ("1.234.567", "1234567"),
            ("1 234,567", "1234.567"),
            ("1\u{a0}234\u{202f}567", "1\u{a0}234\u{202f}567"),
            ("1\u{202f}234\u{202f}567", "1234567"),
            ("1’234.50", "1234.50"),
            ("1,234E+03", "1.234E+03"),
            ("12.5", "12.5"),
            ("1e-05", "1e-05"),
            ("4808", "4808"),
        ];
        for (text, plain) in cases {
            assert_eq!(read(b';', &[], text), plain, "{text}");
        }
    }

    #[test]
    fn three_digits_behind_a_mark_are_what_other_numbers_show() {
        for text in ["1,234", "12.345"] {
            assert!(read(b';', &[], text).starts_with("may be 1"), "{text}");
        }
        assert_eq!(read(b';', &["7", "6,25"], "1,234"), "1.234");
        assert_eq!(read(b';', &["7", "6,25"], "1.234"), "1234");
        assert_eq!(read(b'\t', &["0.5"], "1,234"), "1234");
        assert_eq!(read(b'\t', &["0.5", "6,25"], "1,234"), "may be 1234 or 1.234");
    }

    #[test]
    fn between_commas_a_point_is_decimal_and_a_comma_needs_proof() {
        assert_eq!(read(b',', &[], "1.234"), "1.234");
        assert_eq!(read(b',', &[], "1,234"), "may be 1234 or 1.234");
        assert_eq!(read(b',', &["0.5"], "1,234"), "1234");
        assert_eq!(read(b',', &["6,25"], "1,234"), "1.234");
    }

    #[test]
    fn another_mark_than_that_of_the_others_is_refused() {
        assert!(read(b';', &["6,25"], "6.25").starts_with("has another decimal mark"));
        assert!(read(b',', &[], "6,25").starts_with("has another decimal mark"));
    }

    #[test]
    fn whole_numbers_have_thousands_or_are_doubtful() {
        let whole =
            |others: &[&str], text| Decimals::of(b',', others.iter().copied()).whole_number(text).ok();
        assert_eq!(whole(&["0.5"], "4,808").as_deref(), Some("4808"));
        assert_eq!(whole(&["0,5"], "4.808").as_deref(), Some("4808"));
        assert_eq!(whole(&["0.5"], "2.000"), None);
        assert_eq!(whole(&[], "3.0").as_deref(), Some("3.0"));
    }

    #[test]
    fn what_is_no_number_stays_as_it_is() {
        for text in ["", "12 s", "31.01.2026", "1,23,456", "0,123,456", "1.2.3", "n/a", "-", "é,5", "1e5,5e"]
        {
            assert_eq!(read(b';', &[], text), text);
        }
    }
}
