//! Slips: what people write that is not TOML, told once each, with what they mean as it has to be typed.
//!
//! Each slip is mended in a copy of the text, byte for byte in the same place, so that the parser can read on and the
//! other mistakes are found too. Whether a bare word lacks its quotes or should be a number is known only where it is
//! read: `bare` tells of those.

use std::collections::BTreeSet;
use std::ops::Range;

use toml::de::{DeTable, DeValue, Error};

use super::bare;
use super::faults::MISTAKES_MAX;
use super::languages;
use super::mistake::Mistake;
use super::quotes;
use super::statements::{Statement, statements};

/// A text that can be read, and what was wrong with it.
pub(super) struct Mended {
    pub(super) text: String,
    pub(super) mistakes: Vec<Mistake>,
    /// Words that may only lack their quotes: in the copy there are texts in their place.
    pub(super) bare: Vec<Range<usize>>,
    /// Values that a mistake was told of.
    pub(super) told: Vec<Range<usize>>,
    /// Nothing can be concluded from the rest.
    pub(super) is_unreadable: bool,
}

/// Mends what of a text is known to be mistaken; `errors` are the parser's.
pub(super) fn mend(text: &str, errors: &[Error]) -> Mended {
    let (mistakes, bare, told) = (Vec::new(), Vec::new(), Vec::new());
    let mut mended = Mended { text: text.to_owned(), mistakes, bare, told, is_unreadable: false };
    let statements = statements(text);
    if let Some(mistake) = languages::other(text, &statements) {
        mended.mistakes.push(mistake);
        mended.is_unreadable = true;
        mended.text.clear();
        return mended;
    }
    for statement in suspects(&statements, errors) {
        if mended.mistakes.len() + mended.bare.len() > MISTAKES_MAX {
            break;
        }
        mended.statement(text, statement);
    }
    mended
}

/// The statements in which errors lie, and all behind one that is never closed: its errors may lie anywhere.
fn suspects<'s>(statements: &'s [Statement], errors: &[Error]) -> impl Iterator<Item = &'s Statement> {
    let spoiled = statements.iter().position(|statement| statement.unclosed.is_some());
    let of_error = |error: &Error| {
        let at = error.span()?.start;
        statements.partition_point(|statement| statement.span.start <= at).checked_sub(1)
    };
    let faulty: BTreeSet<usize> = errors.iter().filter_map(of_error).collect();
    let is_suspect =
        move |index: usize| spoiled.is_some_and(|spoiled| index >= spoiled) || faulty.contains(&index);
    statements.iter().enumerate().filter(move |(index, _)| is_suspect(*index)).map(|(_, statement)| statement)
}

impl Mended {
    fn statement(&mut self, text: &str, statement: &Statement) {
        let own = &text[statement.span.clone()];
        match statement.equals {
            _ if statement.unclosed.is_none() && DeTable::parse(own).is_ok() => {}
            None => self.without_equals(own, statement.span.start),
            Some(equals) => {
                let key = own[..equals - statement.span.start].trim_end();
                if is_key(key) || self.mend_key(key, statement.span.start, own) {
                    self.value(text, statement, equals + 1);
                }
            }
        }
    }

    /// A line that says something, but for the `=`.
    fn without_equals(&mut self, own: &str, start: usize) {
        let span = start..start + own.len();
        if let Some(comment) = ["//", "/*", ";", "--", "%"].into_iter().find(|sign| own.starts_with(sign)) {
            let words = own.trim_start_matches(comment).trim_end_matches("*/").trim();
            let mistake = Mistake::new(format!("a comment does not begin with `{comment}`"));
            self.tell(mistake.at(start..start + comment.len()).help(written(&format!("# {words}"))));
            return self.blank(span);
        }
        if own.starts_with('[') {
            return self.header(own, start);
        }
        if own.starts_with("```") {
            let mistake = Mistake::new("this is the frame of a text in Markdown").at(span.clone());
            self.tell(mistake.help("leave the line out"));
            return self.blank(span);
        }
        let end = own.find(|letter: char| !is_key_letter(letter) && letter != '.').unwrap_or(own.len());
        let (key, rest) = own.split_at(end);
        let value =
            rest.trim_start_matches(|letter: char| letter.is_whitespace() || ":＝→->~".contains(letter));
        let sign = rest[..rest.len() - value.len()].trim();
        let is_assignment = !sign.is_empty() || DeValue::parse(value).is_ok();
        if !is_key(key) || value.is_empty() || rest == value || !is_assignment {
            let mistake = Mistake::new("this is neither a key with its value nor a table").at(span.clone());
            self.tell(mistake.help("a line reads `key = value`, a table begins with `[name]`"));
            self.blank(span);
            self.is_unreadable = true;
            return;
        }
        let message = match sign {
            "" => "`=` is missing between key and value".to_owned(),
            _ => format!("`{sign}` where `=` belongs"),
        };
        let sign_start = start + end + if sign.is_empty() { 0 } else { rest.find(sign).unwrap_or(0) };
        let mistake = Mistake::new(message).at(sign_start..sign_start + sign.len().max(1));
        self.tell(mistake.help(written(&format!("{key} = {}", quotes::as_value(value)))));
        let value_start = span.end - value.len();
        self.blank(start + end..value_start);
        self.text.replace_range(start + end..start + end + 1, "=");
        if DeValue::parse(value).is_err() {
            self.set_aside(value_start..span.end);
        }
    }

    /// The beginning of a table, which decides what the lines behind it mean.
    fn header(&mut self, own: &str, start: usize) {
        let end = own.rfind(']').map_or(own.len(), |at| at + 1);
        let behind = own[end..].trim();
        if !behind.is_empty() && DeTable::parse(&own[..end]).is_ok() {
            let span = start + own.len() - behind.len()..start + own.len();
            let mistake = match comment(behind) {
                Some(_) => Mistake::new("a comment begins with `#`"),
                None => Mistake::new("a table begins on a line of its own"),
            };
            self.tell(mistake.at(span.clone()).help(written(&own[..end])));
            return self.blank(span);
        }
        let name = own.trim_matches(['[', ']', ' ', ';', ',']).replace(' ', ".");
        let is_list = own.starts_with("[[") || own.ends_with("]]");
        let header = if is_list { format!("[[{name}]]") } else { format!("[{name}]") };
        let mistake = Mistake::new("this is not how a table begins").at(start..start + own.len());
        self.tell(if DeTable::parse(&header).is_ok() { mistake.help(written(&header)) } else { mistake });
        self.blank(start..start + own.len());
        self.is_unreadable = true;
    }

    /// A key that is none; whether it is one now.
    fn mend_key(&mut self, key: &str, start: usize, own: &str) -> bool {
        let span = start..start + key.len();
        let value = own[key.len()..].trim_start().trim_start_matches('=').trim_start();
        let bare = key.trim_end_matches(':').trim_end();
        let joined: String = bare.chars().map(|letter| if letter == ' ' { '_' } else { letter }).collect();
        if is_key(bare) {
            let mistake = Mistake::new("`:=` where `=` belongs").at(span.start + bare.len()..span.end);
            self.tell(mistake.help(written(&format!("{bare} = {}", quotes::as_value(value)))));
            self.blank(span.start + bare.len()..span.end);
        } else if is_key(&joined) {
            let mistake = Mistake::new(format!("a key is one word, not `{bare}`")).at(span.clone());
            self.tell(mistake.help(written(&format!("{joined} = {}", quotes::as_value(value)))));
            self.text.replace_range(span.start..span.start + joined.len(), &joined);
            self.set_aside(start + own.len() - value.len()..start + own.len());
        }
        is_key(bare)
    }

    /// A value in which something is wrong.
    fn value(&mut self, text: &str, statement: &Statement, after_equals: usize) {
        let behind = &text[after_equals..statement.span.end];
        let value_start = statement.span.end - behind.trim_start().len();
        let key = text[statement.span.start..after_equals - 1].trim();
        let value = &text[value_start..statement.span.end];
        if let Some(rest) = value.strip_prefix(['=', '>']) {
            let mistake =
                Mistake::new("`=` stands alone between key and value").at(value_start..value_start + 1);
            self.tell(mistake.help(written(&format!("{key} = {}", quotes::as_value(rest.trim_start())))));
            self.blank(value_start..value_start + 1);
            if DeValue::parse(rest.trim()).is_err() {
                self.set_aside(value_start + 1..statement.span.end);
            }
            return;
        }
        if let Some(open) = statement.unclosed {
            return self.unclosed(text, statement, open, value_start);
        }
        let inner = value.strip_prefix('{').and_then(|value| value.strip_suffix('}'));
        if let Some(list) = inner.filter(|inner| !inner.contains('=')).and_then(bare::as_list) {
            let mistake =
                Mistake::new("a list stands in square brackets").at(value_start..statement.span.end);
            self.tell(mistake.help(written(&list)));
            return self.set_aside(value_start..statement.span.end);
        }
        let mut has_colon = false;
        for scalar in grouped(text, &statement.scalars) {
            match colon(&text[scalar.clone()]).map(|at| scalar.start + at) {
                // A text in the style of JSON has one behind each key.
                Some(at) if value.starts_with('{') => {
                    if !has_colon {
                        let mistake = Mistake::new("`:` where `=` belongs").at(at..at + 1);
                        self.tell(mistake.help("write `=` behind each key"));
                    }
                    has_colon = true;
                    self.text.replace_range(at..at + 1, "=");
                }
                _ => self.scalar(text, scalar),
            }
        }
    }

    /// A list or a table that never ends, or a text within it.
    fn unclosed(&mut self, text: &str, statement: &Statement, open: usize, value_start: usize) {
        let value = text[value_start..statement.span.end].trim_end_matches([',', ' ', ')', '>']);
        let open_text =
            statement.scalars.last().filter(|scalar| quotes::is_unclosed(&text[(*scalar).clone()]));
        let (thing, end) = if text[open..].starts_with('[') { ("list", "]") } else { ("table", "}") };
        let mistake = match open_text {
            Some(scalar) => quotes::unclosed(&text[scalar.clone()], scalar.clone()),
            None => Mistake::new(format!("the {thing} that begins here has no `{end}`")).at(open..open + 1),
        };
        let key = text[statement.span.start..value_start].trim_end().trim_end_matches('=').trim_end();
        let is_short = !value.contains('\n') && open_text.is_none();
        self.tell(match is_short {
            true => mistake.help(written(&format!("{key} = {value}{end}"))),
            false if open_text.is_none() => mistake.help(format!("write `{end}` behind its last element")),
            false => mistake,
        });
        self.set_aside(value_start..statement.span.end);
    }

    /// Something that is neither text nor number nor truth, or more than one of them.
    fn scalar(&mut self, text: &str, span: Range<usize>) {
        let raw = &text[span.clone()];
        // A block of text that never ends holds the rest of the file: the parser tells where it begins.
        if DeValue::parse(raw).is_ok() || raw.starts_with("\"\"\"") || raw.starts_with("'''") {
            return;
        }
        let (value, mistake) = match comment(raw) {
            Some(at) => {
                let (value, comment) = (raw[..at].trim_end(), raw[at..].trim_matches(['/', '*', ';', ' ']));
                let mistake = Mistake::new("a comment begins with `#`").at(span.start + at..span.end);
                (value, Some(mistake.help(written(format!("{value}  # {comment}").trim_start()))))
            }
            None => {
                let value = raw.trim_end_matches([';', ',', ']', '}', ' ']);
                let behind = raw[value.len()..].trim();
                let is_behind = !behind.is_empty() && (value.is_empty() || DeValue::parse(value).is_ok());
                let mistake = Mistake::new(format!("nothing belongs behind a value, not even `{behind}`"));
                let at = span.end - behind.len()..span.end;
                (value, is_behind.then(|| mistake.at(at).help(format!("leave `{behind}` out"))))
            }
        };
        if let Some(mistake) = mistake {
            self.tell(mistake);
            self.blank(span.start + value.len()..span.end);
            if !value.is_empty() && DeValue::parse(value).is_err() {
                self.set_aside(span.start..span.start + value.len());
            }
        } else if let Some(mistake) = quotes::mistake(raw, &span) {
            self.tell(mistake);
            self.set_aside(span);
        } else {
            self.hold(&span);
            self.bare.push(span);
        }
    }

    fn tell(&mut self, mistake: Mistake) {
        self.mistakes.push(mistake);
    }

    fn blank(&mut self, span: Range<usize>) {
        let blanks: String =
            self.text[span.clone()].bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }).collect();
        self.text.replace_range(span, &blanks);
    }

    /// A value of which all is told.
    fn set_aside(&mut self, span: Range<usize>) {
        self.hold(&span);
        self.told.push(span);
    }

    /// Holds the place of a value by a text of its length, or by a digit.
    fn hold(&mut self, span: &Range<usize>) {
        let holder = match span.len() {
            0 => return,
            1 => "0".to_owned(),
            length => format!("'{}'", "x".repeat(length - 2)),
        };
        self.text.replace_range(span.clone(), &holder);
    }
}

/// The help that shows a line as it has to be typed, unless it is too long to be read there.
fn written(line: &str) -> String {
    const LENGTH_MAX: usize = 90;
    match line.char_indices().nth(LENGTH_MAX) {
        Some((end, _)) => format!("write `{}…`", &line[..end]),
        None => format!("write `{line}`"),
    }
}

fn is_key(key: &str) -> bool {
    !key.is_empty()
        && key.split('.').all(|part| quotes::is_quoted(part.trim()) || part.trim().chars().all(is_key_letter))
}

fn is_key_letter(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || matches!(letter, '_' | '-')
}

/// Where a comment of another language begins behind a value.
fn comment(raw: &str) -> Option<usize> {
    let begins = |at: &usize| *at == 0 || raw[..*at].ends_with(char::is_whitespace);
    let has_words = |at: &usize| raw[at + 1..].trim_start().starts_with(char::is_alphabetic);
    let signs = ["//", "/*"].into_iter().filter_map(|sign| raw.find(sign));
    signs.chain(raw.find(';').filter(has_words)).filter(begins).min()
}

/// Where a colon stands behind a key within a table.
fn colon(raw: &str) -> Option<usize> {
    let (key, _) = raw.split_once(':')?;
    is_key(key.trim_end()).then_some(key.len())
}

/// The values of a list, with `1,000` as one: no number begins with a zero.
fn grouped(text: &str, scalars: &[Range<usize>]) -> Vec<Range<usize>> {
    let mut grouped: Vec<Range<usize>> = Vec::new();
    for scalar in scalars {
        let digits = &text[scalar.clone()];
        let is_rest = digits.len() == 3 && digits.bytes().all(|byte| byte.is_ascii_digit());
        match grouped.last_mut().filter(|before| is_rest && &text[before.end..scalar.start] == ",") {
            Some(before) if digits.starts_with('0') || text[before.clone()].contains(',') => {
                before.end = scalar.end;
            }
            _ => grouped.push(scalar.clone()),
        }
    }
    grouped
}
