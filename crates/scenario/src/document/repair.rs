//! Recognizes common TOML syntax errors, reports each once, and suggests the corrected text.
//!
//! Each error is repaired in a copy of the text without changing any offsets, so the parser can continue and find
//! further errors. Unquoted values are left to the `bare` module, because the right hint depends on the expected type.

use std::collections::BTreeSet;
use std::ops::Range;

use toml::de::{DeTable, DeValue, Error};

use super::bare;
use super::error::Mistake;
use super::other_formats;
use super::quotes;
use super::recovery::ERRORS_MAX;
use super::statements::{Statement, statements};

/// A repaired copy of a text, and the errors that were repaired.
pub(super) struct Repaired {
    pub(super) text: String,
    pub(super) errors: Vec<Mistake>,
    /// The spans of unquoted values. The copy has dummy values there.
    pub(super) bare: Vec<Range<usize>>,
    /// The spans of values whose error has been reported. Decoding skips them.
    pub(super) reported: Vec<Range<usize>>,
    /// Set if the structure of the document is unclear, so that decoding would report misleading errors.
    pub(super) is_unreadable: bool,
}

/// Repairs the recognized syntax errors in `text`. `parse_errors` come from the TOML parser.
pub(super) fn repair(text: &str, parse_errors: &[Error]) -> Repaired {
    let (errors, bare, reported) = (Vec::new(), Vec::new(), Vec::new());
    let mut repaired = Repaired { text: text.to_owned(), errors, bare, reported, is_unreadable: false };
    let statements = statements(text);
    if let Some(error) = other_formats::detect(text, &statements) {
        repaired.errors.push(error);
        repaired.is_unreadable = true;
        repaired.text.clear();
        return repaired;
    }
    for statement in suspects(&statements, parse_errors) {
        if repaired.errors.len() + repaired.bare.len() > ERRORS_MAX {
            break;
        }
        repaired.statement(text, statement);
    }
    repaired
}

/// The statements that contain a parser error, and all statements from the first unclosed bracket on, after which the
/// parser's error positions are unreliable.
fn suspects<'s>(statements: &'s [Statement], parse_errors: &[Error]) -> impl Iterator<Item = &'s Statement> {
    let first_unclosed = statements.iter().position(|statement| statement.unclosed.is_some());
    let of_error = |parse_error: &Error| {
        let at = parse_error.span()?.start;
        statements.partition_point(|statement| statement.span.start <= at).checked_sub(1)
    };
    let faulty: BTreeSet<usize> = parse_errors.iter().filter_map(of_error).collect();
    let is_suspect = move |index: usize| {
        first_unclosed.is_some_and(|first_unclosed| index >= first_unclosed) || faulty.contains(&index)
    };
    statements.iter().enumerate().filter(move |(index, _)| is_suspect(*index)).map(|(_, statement)| statement)
}

impl Repaired {
    fn statement(&mut self, text: &str, statement: &Statement) {
        let line = &text[statement.span.clone()];
        match statement.equals {
            _ if statement.unclosed.is_none() && DeTable::parse(line).is_ok() => {}
            None => self.without_equals(line, statement.span.start),
            Some(equals) => {
                let key = line[..equals - statement.span.start].trim_end();
                if is_key(key) || self.repair_key(key, statement.span.start, line) {
                    self.value(text, statement, equals + 1);
                }
            }
        }
    }

    /// Repairs a statement that has no `=`.
    fn without_equals(&mut self, line: &str, start: usize) {
        let span = start..start + line.len();
        if let Some(comment) = ["//", "/*", ";", "--", "%"].into_iter().find(|sign| line.starts_with(sign)) {
            let comment_text = line.trim_start_matches(comment).trim_end_matches("*/").trim();
            let error = Mistake::new(format!("comments start with `#`, not `{comment}`"));
            self.report(
                error.at(start..start + comment.len()).help(write_hint(&format!("# {comment_text}"))),
            );
            return self.blank(span);
        }
        if line.starts_with('[') {
            return self.header(line, start);
        }
        if line.starts_with("```") {
            let error = Mistake::new("a Markdown code fence is not valid TOML").at(span.clone());
            self.report(error.help("remove this line"));
            return self.blank(span);
        }
        let end = line
            .find(|character: char| !is_key_character(character) && character != '.')
            .unwrap_or(line.len());
        let (key, rest) = line.split_at(end);
        let value = rest
            .trim_start_matches(|character: char| character.is_whitespace() || ":＝→->~".contains(character));
        let sign = rest[..rest.len() - value.len()].trim();
        let is_assignment = !sign.is_empty() || DeValue::parse(value).is_ok();
        if !is_key(key) || value.is_empty() || rest == value || !is_assignment {
            let error = Mistake::new("expected a key-value pair or a table header").at(span.clone());
            self.report(error.help("write `key = value`, or `[name]` to start a table"));
            self.blank(span);
            self.is_unreadable = true;
            return;
        }
        let message = match sign {
            "" => "`=` is missing between key and value".to_owned(),
            _ => format!("expected `=`, found `{sign}`"),
        };
        let sign_start = start + end + if sign.is_empty() { 0 } else { rest.find(sign).unwrap_or(0) };
        let error = Mistake::new(message).at(sign_start..sign_start + sign.len().max(1));
        self.report(error.help(write_hint(&format!("{key} = {}", quotes::as_value(value)))));
        let value_start = span.end - value.len();
        self.blank(start + end..value_start);
        self.text.replace_range(start + end..start + end + 1, "=");
        if DeValue::parse(value).is_err() {
            self.skip(value_start..span.end);
        }
    }

    /// Repairs a malformed table header. If the header itself is invalid, the following keys have no known table, so
    /// decoding is abandoned.
    fn header(&mut self, line: &str, start: usize) {
        let end = line.rfind(']').map_or(line.len(), |at| at + 1);
        let trailing = line[end..].trim();
        if !trailing.is_empty() && DeTable::parse(&line[..end]).is_ok() {
            let span = start + line.len() - trailing.len()..start + line.len();
            let error = match comment(trailing) {
                Some(_) => Mistake::new("comments start with `#`"),
                None => Mistake::new("a table header must be on its own line"),
            };
            self.report(error.at(span.clone()).help(write_hint(&line[..end])));
            return self.blank(span);
        }
        let name = line.trim_matches(['[', ']', ' ', ';', ',']).replace(' ', ".");
        let is_list = line.starts_with("[[") || line.ends_with("]]");
        let header = if is_list { format!("[[{name}]]") } else { format!("[{name}]") };
        let error = Mistake::new("invalid table header").at(start..start + line.len());
        self.report(if DeTable::parse(&header).is_ok() { error.help(write_hint(&header)) } else { error });
        self.blank(start..start + line.len());
        self.is_unreadable = true;
    }

    /// Repairs a key that has a trailing colon or contains spaces. Returns `true` if its value should be checked too.
    fn repair_key(&mut self, key: &str, start: usize, line: &str) -> bool {
        let span = start..start + key.len();
        let value = line[key.len()..].trim_start().trim_start_matches('=').trim_start();
        let bare = key.trim_end_matches(':').trim_end();
        let joined: String =
            bare.chars().map(|character| if character == ' ' { '_' } else { character }).collect();
        if is_key(bare) {
            let error = Mistake::new("expected `=`, found `:=`").at(span.start + bare.len()..span.end);
            self.report(error.help(write_hint(&format!("{bare} = {}", quotes::as_value(value)))));
            self.blank(span.start + bare.len()..span.end);
        } else if is_key(&joined) {
            let error = Mistake::new(format!("the key `{bare}` contains a space")).at(span.clone());
            self.report(error.help(write_hint(&format!("{joined} = {}", quotes::as_value(value)))));
            self.text.replace_range(span.start..span.start + joined.len(), &joined);
            self.skip(start + line.len() - value.len()..start + line.len());
        }
        is_key(bare)
    }

    /// Repairs the value of an assignment.
    fn value(&mut self, text: &str, statement: &Statement, after_equals: usize) {
        let trailing = &text[after_equals..statement.span.end];
        let value_start = statement.span.end - trailing.trim_start().len();
        let key = text[statement.span.start..after_equals - 1].trim();
        let value = &text[value_start..statement.span.end];
        if let Some(rest) = value.strip_prefix(['=', '>']) {
            let error =
                Mistake::new("expected a single `=` between key and value").at(value_start..value_start + 1);
            self.report(error.help(write_hint(&format!("{key} = {}", quotes::as_value(rest.trim_start())))));
            self.blank(value_start..value_start + 1);
            if DeValue::parse(rest.trim()).is_err() {
                self.skip(value_start + 1..statement.span.end);
            }
            return;
        }
        if let Some(open) = statement.unclosed {
            return self.unclosed(text, statement, open, value_start);
        }
        let inner = value.strip_prefix('{').and_then(|value| value.strip_suffix('}'));
        if let Some(list) = inner.filter(|inner| !inner.contains('=')).and_then(bare::as_list) {
            let error = Mistake::new("a list needs square brackets").at(value_start..statement.span.end);
            self.report(error.help(write_hint(&list)));
            return self.skip(value_start..statement.span.end);
        }
        let mut has_colon = false;
        for scalar in grouped(text, &statement.scalars) {
            match colon(&text[scalar.clone()]).map(|at| scalar.start + at) {
                // A JSON object has a colon after every key. Report only the first.
                Some(at) if value.starts_with('{') => {
                    if !has_colon {
                        let error = Mistake::new("expected `=`, found `:`").at(at..at + 1);
                        self.report(error.help("write `=` after each key"));
                    }
                    has_colon = true;
                    self.text.replace_range(at..at + 1, "=");
                }
                _ => self.scalar(text, scalar),
            }
        }
    }

    /// Reports an unclosed list or inline table, or the unclosed string inside it.
    fn unclosed(&mut self, text: &str, statement: &Statement, open: usize, value_start: usize) {
        let value = text[value_start..statement.span.end].trim_end_matches([',', ' ', ')', '>']);
        let open_text =
            statement.scalars.last().filter(|scalar| quotes::is_unclosed(&text[(*scalar).clone()]));
        let (container, end) = if text[open..].starts_with('[') { ("list", "]") } else { ("table", "}") };
        let error = match open_text {
            Some(scalar) => quotes::unclosed(&text[scalar.clone()], scalar.clone()),
            None => Mistake::new(format!("this {container} has no closing `{end}`")).at(open..open + 1),
        };
        let key = text[statement.span.start..value_start].trim_end().trim_end_matches('=').trim_end();
        let is_short = !value.contains('\n') && open_text.is_none();
        self.report(match is_short {
            true => error.help(write_hint(&format!("{key} = {value}{end}"))),
            false if open_text.is_none() => error.help(format!("add `{end}` after the last element")),
            false => error,
        });
        self.skip(value_start..statement.span.end);
    }

    /// Repairs a value that is not a single valid string, number or boolean.
    fn scalar(&mut self, text: &str, span: Range<usize>) {
        let raw = &text[span.clone()];
        // An unclosed multi-line string takes up the rest of the file. Leave it to the parser's own error.
        if DeValue::parse(raw).is_ok() || raw.starts_with("\"\"\"") || raw.starts_with("'''") {
            return;
        }
        let (value, error) = match comment(raw) {
            Some(at) => {
                let (value, comment) = (raw[..at].trim_end(), raw[at..].trim_matches(['/', '*', ';', ' ']));
                let error = Mistake::new("comments start with `#`").at(span.start + at..span.end);
                (value, Some(error.help(write_hint(format!("{value}  # {comment}").trim_start()))))
            }
            None => {
                let value = raw.trim_end_matches([';', ',', ']', '}', ' ']);
                let trailing = raw[value.len()..].trim();
                let has_trailing =
                    !trailing.is_empty() && (value.is_empty() || DeValue::parse(value).is_ok());
                let error = Mistake::new(format!("unexpected `{trailing}` after the value"));
                let at = span.end - trailing.len()..span.end;
                (value, has_trailing.then(|| error.at(at).help(format!("remove `{trailing}`"))))
            }
        };
        if let Some(error) = error {
            self.report(error);
            self.blank(span.start + value.len()..span.end);
            if !value.is_empty() && DeValue::parse(value).is_err() {
                self.skip(span.start..span.start + value.len());
            }
        } else if let Some(error) = quotes::diagnose(raw, &span) {
            self.report(error);
            self.skip(span);
        } else {
            self.insert_dummy(&span);
            self.bare.push(span);
        }
    }

    fn report(&mut self, error: Mistake) {
        self.errors.push(error);
    }

    fn blank(&mut self, span: Range<usize>) {
        let whitespace: String =
            self.text[span.clone()].bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }).collect();
        self.text.replace_range(span, &whitespace);
    }

    /// Replaces a value whose error has been reported, and marks it to be skipped.
    fn skip(&mut self, span: Range<usize>) {
        self.insert_dummy(&span);
        self.reported.push(span);
    }

    /// Overwrites a value with a valid dummy of the same length: a string, or a single digit.
    fn insert_dummy(&mut self, span: &Range<usize>) {
        let dummy = match span.len() {
            0 => return,
            1 => "0".to_owned(),
            length => format!("'{}'", "x".repeat(length - 2)),
        };
        self.text.replace_range(span.clone(), &dummy);
    }
}

/// A hint that shows the corrected line, truncated if it is long.
fn write_hint(line: &str) -> String {
    const LENGTH_MAX: usize = 90;
    match line.char_indices().nth(LENGTH_MAX) {
        Some((end, _)) => format!("write `{}…`", &line[..end]),
        None => format!("write `{line}`"),
    }
}

fn is_key(key: &str) -> bool {
    !key.is_empty()
        && key
            .split('.')
            .all(|part| quotes::is_quoted(part.trim()) || part.trim().chars().all(is_key_character))
}

fn is_key_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '_' | '-')
}

/// The offset of a trailing comment in the syntax of another language.
fn comment(raw: &str) -> Option<usize> {
    let begins = |at: &usize| *at == 0 || raw[..*at].ends_with(char::is_whitespace);
    let has_text = |at: &usize| raw[at + 1..].trim_start().starts_with(char::is_alphabetic);
    let signs = ["//", "/*"].into_iter().filter_map(|sign| raw.find(sign));
    signs.chain(raw.find(';').filter(has_text)).filter(begins).min()
}

/// The offset of the colon in a `key: value` entry.
fn colon(raw: &str) -> Option<usize> {
    let (key, _) = raw.split_once(':')?;
    is_key(key.trim_end()).then_some(key.len())
}

/// Merges list elements that are digit groups of one number, such as `1,000`. A leading zero reveals them.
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
