//! Parses numbers with decimal commas and thousands separators: `1.234,5` is 1234.5.
//!
//! `1,234` is ambiguous: it may have a thousands separator or a decimal comma. Another number in the file may resolve
//! this, such as `6,25`, which has a decimal comma. If none does, the number is rejected, because a wrong guess is off
//! by a factor of 1,000.

use std::borrow::Cow;

use thiserror::Error;

/// The decimal mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DecimalMark {
    /// `1,234.5`
    Point,
    /// `1.234,5`
    Comma,
}

/// The decimal marks seen in the unambiguous numbers of a file or column.
#[derive(Clone, Copy, Debug, Default)]
pub struct SeenMarks {
    has_point: bool,
    has_comma: bool,
}

/// The number format of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decimals {
    /// The decimal mark. `None` if it is unknown, or if the file uses both.
    mark: Option<DecimalMark>,
    /// Whether `mark` was seen in a number. Otherwise it was inferred from the field separator.
    is_shown: bool,
}

/// The reason why a number is ambiguous. Its text is safe to print, because it has only digits and separators.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum NumberDoubt {
    /// The mark may be a thousands separator or a decimal mark.
    #[error("is ambiguous: it could be {readings}")]
    Thousands {
        /// Both interpretations: `1234 or 1.234`.
        readings: String,
    },
    /// The decimal mark differs from that of the other numbers.
    #[error("uses a different decimal mark than the rest of the file")]
    OtherMark,
}

impl NumberDoubt {
    /// A hint on how to fix the error.
    pub fn help(&self) -> String {
        match self {
            NumberDoubt::Thousands { readings } => {
                format!("write {readings}: use a decimal point and no thousands separators")
            }
            NumberDoubt::OtherMark => {
                "write all numbers with a decimal point and no thousands separators".to_owned()
            }
        }
    }
}

/// The notation of a single number, judged without the rest of the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notation {
    /// The text has no separators, or is not a number.
    Plain,
    /// The number is unambiguous, and has this decimal mark, if any.
    Sure(Option<DecimalMark>),
    /// The number is ambiguous: its only mark is followed by three digits.
    Doubtful(DecimalMark),
}

impl Decimals {
    /// Detects the format from some numbers of a file with this separator between fields.
    pub(super) fn of<'text>(separator: u8, texts: impl Iterator<Item = &'text str>) -> Self {
        let mut seen = SeenMarks::default();
        texts.for_each(|text| seen.add(notation(text)));
        // With commas between fields, the decimal mark is a point unless a number shows otherwise.
        let default = (separator == b',' && !seen.is_mixed()).then_some(DecimalMark::Point);
        Decimals { mark: seen.only().or(default), is_shown: seen.only().is_some() }
    }

    /// The decimal mark to assume for a number with an ambiguous `mark`, or `None` if the file does not resolve it.
    pub fn resolve(&self, mark: DecimalMark) -> Option<DecimalMark> {
        self.mark.filter(|own| self.is_shown || *own == mark)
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
    fn thousands<'text>(&self, text: &'text str, mark: DecimalMark) -> Result<Cow<'text, str>, NumberDoubt> {
        let whole = plain(text, None);
        if self.resolve(mark) == Some(mark.other()) {
            return Ok(whole);
        }
        Err(NumberDoubt::Thousands { readings: format!("{whole} or {}", plain(text, Some(mark))) })
    }
}

impl SeenMarks {
    /// Records the decimal mark of a number, if it is unambiguous.
    pub fn add(&mut self, notation: Notation) {
        self.has_point |= notation == Notation::Sure(Some(DecimalMark::Point));
        self.has_comma |= notation == Notation::Sure(Some(DecimalMark::Comma));
    }

    /// Whether both marks were seen.
    pub fn is_mixed(self) -> bool {
        self.has_point && self.has_comma
    }

    /// The decimal mark, if exactly one was seen.
    pub fn only(self) -> Option<DecimalMark> {
        (self.has_point != self.has_comma).then_some(if self.has_point {
            DecimalMark::Point
        } else {
            DecimalMark::Comma
        })
    }
}

impl Notation {
    /// Classifies a number that consists of digits and marks. The sizes of its digit groups are not checked.
    pub fn from_marks(number: &str) -> Notation {
        let last =
            if number.rfind('.') > number.rfind(',') { DecimalMark::Point } else { DecimalMark::Comma };
        let is_doubtful = |(whole, rest): (&str, &str)| is_first_group(whole) && rest.len() == 3;
        match (number.matches('.').count(), number.matches(',').count()) {
            (0, 0) if number.contains(is_gap) => Notation::Sure(None),
            (0, 0) => Notation::Plain,
            // A mark that occurs several times is the thousands separator, so the other one is the decimal mark.
            (2.., 0) | (0, 2..) => Notation::Sure(Some(last.other())),
            (1, 0) | (0, 1) if number.split_once(last.character()).is_some_and(is_doubtful) => {
                Notation::Doubtful(last)
            }
            _ => Notation::Sure(Some(last)),
        }
    }
}

/// Classifies a whole field, which may have a sign and an exponent. Irregular digit groups make it `Plain`.
fn notation(text: &str) -> Notation {
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Notation::Plain;
    }
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let number = unsigned.split_once(['e', 'E']).map_or(unsigned, |(number, _)| number);
    if !number.chars().all(|character| character.is_ascii_digit() || is_mark(character)) {
        return Notation::Plain;
    }
    let notation = Notation::from_marks(number);
    let whole = match notation {
        Notation::Sure(Some(mark)) | Notation::Doubtful(mark) => {
            number.rsplit_once(mark.character()).map_or(number, |(whole, _)| whole)
        }
        _ => number,
    };
    match notation {
        _ if whole.contains(is_mark) && !are_thousands(whole) => Notation::Plain,
        Notation::Doubtful(mark) if number.len() < unsigned.len() => Notation::Sure(Some(mark)),
        _ => notation,
    }
}

/// Whether `whole` consists of groups of three digits after a first one of up to three, all with the same separator.
fn are_thousands(whole: &str) -> bool {
    let mut characters = whole.chars().filter(|character| !character.is_ascii_digit());
    let first = characters.next();
    let mut groups = whole.split(|character: char| !character.is_ascii_digit());
    characters.all(|character| Some(character) == first)
        && groups.next().is_some_and(is_first_group)
        && groups.all(|group| group.len() == 3)
}

/// Whether these digits can precede a thousands separator.
fn is_first_group(digits: &str) -> bool {
    (1..=3).contains(&digits.len()) && !digits.starts_with('0')
}

/// Spaces and apostrophes, which are always thousands separators.
fn is_gap(character: char) -> bool {
    matches!(character, ' ' | '\u{a0}' | '\u{2009}' | '\u{202f}' | '\'' | '’')
}

fn is_mark(character: char) -> bool {
    character == '.' || character == ',' || is_gap(character)
}

/// `text` with a point as decimal mark and without thousands separators.
fn plain(text: &str, mark: Option<DecimalMark>) -> Cow<'_, str> {
    if mark == Some(DecimalMark::Point) && text.matches(is_mark).count() == 1 {
        return Cow::Borrowed(text);
    }
    Cow::Owned(text.chars().filter_map(|character| plain_character(character, mark)).collect())
}

/// Maps the decimal mark to a point, and a thousands separator to `None`.
fn plain_character(character: char, mark: Option<DecimalMark>) -> Option<char> {
    if mark.map(DecimalMark::character) == Some(character) {
        Some('.')
    } else {
        (!is_mark(character)).then_some(character)
    }
}

impl DecimalMark {
    /// The mark that separates thousands when this one is the decimal mark.
    pub fn other(self) -> DecimalMark {
        if self == DecimalMark::Point { DecimalMark::Comma } else { DecimalMark::Point }
    }

    /// Rewrites all numbers inside `text` from this decimal mark to plain form: `1.234,5 ms` becomes `1234.5 ms`.
    pub fn plain_numbers(self, text: &str) -> String {
        let is_digit = |character: char| character.is_ascii_digit();
        let rewritten = text.char_indices().filter_map(|(at, character)| {
            let is_inside = text[at + character.len_utf8()..].starts_with(is_digit)
                && (text[..at].ends_with(is_digit) || character == self.character());
            if is_inside {
                plain_character(character, Some(self)).filter(|_| !character.is_whitespace())
            } else {
                Some(character)
            }
        });
        rewritten.collect()
    }

    fn character(self) -> char {
        if self == DecimalMark::Point { '.' } else { ',' }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses `text` in a file that also contains the numbers `others` and has the field separator `separator`.
    fn read(separator: u8, others: &[&str], text: &str) -> String {
        let decimals = Decimals::of(separator, others.iter().copied());
        decimals.number(text).map_or_else(|doubt| doubt.to_string(), Cow::into_owned)
    }

    #[test]
    fn unambiguous_numbers_are_parsed_without_context() {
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
    fn ambiguous_numbers_are_resolved_by_other_numbers_in_the_file() {
        for text in ["1,234", "12.345"] {
            assert!(read(b';', &[], text).starts_with("is ambiguous: it could be 1"), "{text}");
        }
        assert_eq!(read(b';', &["7", "6,25"], "1,234"), "1.234");
        assert_eq!(read(b';', &["7", "6,25"], "1.234"), "1234");
        assert_eq!(read(b'\t', &["0.5"], "1,234"), "1234");
        assert_eq!(read(b'\t', &["0.5", "6,25"], "1,234"), "is ambiguous: it could be 1234 or 1.234");
    }

    #[test]
    fn comma_separated_files_default_to_a_decimal_point() {
        assert_eq!(read(b',', &[], "1.234"), "1.234");
        assert_eq!(read(b',', &[], "1,234"), "is ambiguous: it could be 1234 or 1.234");
        assert_eq!(read(b',', &["0.5"], "1,234"), "1234");
        assert_eq!(read(b',', &["6,25"], "1,234"), "1.234");
    }

    #[test]
    fn an_inconsistent_decimal_mark_is_rejected() {
        assert!(read(b';', &["6,25"], "6.25").starts_with("uses a different decimal mark"));
        assert!(read(b',', &[], "6,25").starts_with("uses a different decimal mark"));
    }

    #[test]
    fn an_ambiguous_mark_in_an_integer_is_a_thousands_separator_or_an_error() {
        let whole =
            |others: &[&str], text| Decimals::of(b',', others.iter().copied()).whole_number(text).ok();
        assert_eq!(whole(&["0.5"], "4,808").as_deref(), Some("4808"));
        assert_eq!(whole(&["0,5"], "4.808").as_deref(), Some("4808"));
        assert_eq!(whole(&["0.5"], "2.000"), None);
        assert_eq!(whole(&[], "3.0").as_deref(), Some("3.0"));
    }

    #[test]
    fn text_that_is_not_a_number_is_unchanged() {
        for text in ["", "12 s", "31.01.2026", "1,23,456", "0,123,456", "1.2.3", "n/a", "-", "é,5", "1e5,5e"]
        {
            assert_eq!(read(b';', &[], text), text);
        }
    }

    #[test]
    fn numbers_inside_text_are_normalized() {
        for (text, mark, expected) in [
            ("109,798 ms", DecimalMark::Point, "109798 ms"),
            ("109 798,25", DecimalMark::Comma, "109798.25"),
            ("1 h 5 min", DecimalMark::Point, "1 h 5 min"),
            ("1 day, 2:03:04", DecimalMark::Point, "1 day, 2:03:04"),
            ("1m 20,5s", DecimalMark::Comma, "1m 20.5s"),
            (",5", DecimalMark::Comma, ".5"),
        ] {
            assert_eq!(mark.plain_numbers(text), expected);
        }
    }
}
