//! One line of invalid TOML, and the error for a line that is not a key-value pair.

use std::ops::Range;

use toml::de::DeTable;
use toml_parser::lexer::{Token, TokenKind};

use super::error::Mistake;
use super::quotes;

/// A line without its indentation and its comment.
pub(super) struct Line<'t> {
    pub(super) code: &'t str,
    pub(super) span: Range<usize>,
    /// The offset of the line ending.
    pub(super) end: usize,
    /// The offset of the first `=` outside quotes.
    pub(super) equals: Option<usize>,
}

impl<'t> Line<'t> {
    /// The line that contains an offset.
    pub(super) fn around(text: &'t str, at: usize) -> Self {
        Self::starting_at(text, text[..at].rfind('\n').map_or(0, |newline| newline + 1))
    }

    /// The rest of a line.
    pub(super) fn starting_at(text: &'t str, start: usize) -> Self {
        let end = text[start..].find('\n').map_or(text.len(), |length| start + length);
        let is_code = |token: &Token| {
            use TokenKind::{Comment, Eof, Newline, Whitespace};
            !matches!(token.kind(), Whitespace | Comment | Newline | Eof)
        };
        let source = toml_parser::Source::new(text[start..end].trim_end());
        let tokens: Vec<Token> = source.lex().filter(is_code).collect();
        let begin = |token: &Token| start + token.span().start();
        let span =
            tokens.first().map_or(start, begin)..start + tokens.last().map_or(0, |last| last.span().end());
        let equals = tokens.iter().find(|token| token.kind() == TokenKind::Equals).map(begin);
        Self { code: &text[span.clone()], span, end, equals }
    }

    /// The lines of a text that are neither blank nor a comment.
    pub(super) fn all(text: &'t str) -> impl Iterator<Item = Self> {
        let starts = std::iter::once(0).chain(text.match_indices('\n').map(|(at, _)| at + 1));
        starts.map(|start| Self::starting_at(text, start)).filter(|line| !line.code.is_empty())
    }

    /// The key and the offset of its value, if the line starts with a valid key and `=`.
    pub(super) fn assignment(&self) -> Option<(&'t str, usize)> {
        let (key, value) = self.sides()?;
        is_key(key).then_some((key, self.span.end - value.len()))
    }

    /// The error for a line that is not an assignment, if it is a common one.
    pub(super) fn error(&self) -> Option<Mistake> {
        if let Some(sign) = ["//", "/*", ";", "--", "%"].into_iter().find(|sign| self.code.starts_with(sign))
        {
            let comment = self.code.trim_start_matches(sign).trim_end_matches("*/").trim();
            let error = Mistake::new(format!("comments start with `#`, not `{sign}`"));
            return Some(error.at(self.part(0, sign.len())).help(write_hint(&format!("# {comment}"))));
        }
        if self.code.starts_with("```") {
            let error = Mistake::new("a Markdown code fence is not valid TOML");
            return Some(error.at(self.span.clone()).help("remove this line"));
        }
        if self.code.starts_with('[') {
            return self.header_error();
        }
        self.sign_error().or_else(|| self.space_error())
    }

    fn header_error(&self) -> Option<Mistake> {
        let code = self.code;
        let is_valid = |header: &str| DeTable::parse(header).is_ok();
        let mut ends = code.match_indices(']').take(2).map(|(at, _)| at + 1);
        if let Some((header, trailing)) =
            ends.find(|end| is_valid(&code[..*end])).map(|end| code.split_at(end))
            && !trailing.starts_with(']')
        {
            let trailing = Some(trailing.trim()).filter(|trailing| !trailing.is_empty())?;
            let error = Mistake::new(match foreign_comment(trailing) {
                Some(_) => "comments start with `#`",
                None => "a table header must be on its own line",
            });
            return Some(error.at(self.span.end - trailing.len()..self.span.end).help(write_hint(header)));
        }
        let name = code.trim_matches(['[', ']', ' ', ';', ',']).replace(' ', ".");
        let is_list = code.starts_with("[[") || code.ends_with("]]");
        let header = if is_list { format!("[[{name}]]") } else { format!("[{name}]") };
        let error = Mistake::new("invalid table header").at(self.span.clone());
        Some(if is_valid(&header) { error.help(write_hint(&header)) } else { error })
    }

    /// The error for another sign than `=` between key and value, or none.
    fn sign_error(&self) -> Option<Mistake> {
        let rest = self.code.trim_start_matches(|character| is_key_character(character) || character == '.');
        let key = &self.code[..self.code.len() - rest.len()];
        let value = rest.trim_start_matches(|character: char| {
            character.is_whitespace() || ":＝→->~=".contains(character)
        });
        let sign = rest[..rest.len() - value.len()].trim();
        let is_assignment = !sign.is_empty() || rest != value && quotes::is_value(value);
        if !is_key(key) || value.is_empty() || sign == "=" || !is_assignment {
            return None;
        }
        let error = Mistake::new(match sign {
            "" => "`=` is missing between key and value".to_owned(),
            _ => format!("expected `=`, found `{sign}`"),
        });
        let error = error.at(self.part(key.len() + rest.find(sign)?, sign.len().max(1)));
        Some(error.help(assignment_hint(key, value)))
    }

    fn space_error(&self) -> Option<Mistake> {
        let (key, value) = self.sides().filter(|(key, _)| key.contains(' '))?;
        let joined = Some(key.replace(' ', "_")).filter(|joined| is_key(joined))?;
        let error = Mistake::new(format!("the key `{key}` contains a space")).at(self.part(0, key.len()));
        Some(error.help(assignment_hint(&joined, value)))
    }

    /// The texts before and after `=`.
    fn sides(&self) -> Option<(&'t str, &'t str)> {
        let (key, value) = self.code.split_at(self.equals? - self.span.start);
        Some((key.trim_end(), value[1..].trim_start()))
    }

    fn part(&self, offset: usize, length: usize) -> Range<usize> {
        self.span.start + offset..self.span.start + offset + length
    }
}

/// A hint that shows a valid key-value pair.
pub(super) fn assignment_hint(key: &str, value: &str) -> String {
    let value = if value.ends_with(['[', '{']) { value.to_owned() } else { quotes::as_value(value) };
    write_hint(&format!("{key} = {value}"))
}

/// A hint that shows the corrected line, truncated if it is long.
pub(super) fn write_hint(line: &str) -> String {
    const LENGTH_MAX: usize = 90;
    match line.char_indices().nth(LENGTH_MAX) {
        Some((end, _)) => format!("write `{}…`", &line[..end]),
        None => format!("write `{line}`"),
    }
}

/// The offset of a trailing comment in the syntax of another language.
pub(super) fn foreign_comment(raw: &str) -> Option<usize> {
    let begins = |at: &usize| *at == 0 || raw[..*at].ends_with(char::is_whitespace);
    let has_text = |at: &usize| raw[at + 1..].trim_start().starts_with(char::is_alphabetic);
    let signs = ["//", "/*"].into_iter().filter_map(|sign| raw.find(sign));
    signs.chain(raw.find(';').filter(has_text)).filter(begins).min()
}

pub(super) fn is_key(key: &str) -> bool {
    let is_bare = |part: &str| !part.is_empty() && part.chars().all(is_key_character);
    let is_quoted = |part: &str| part.starts_with(['"', '\'']) && quotes::is_value(part);
    is_quoted(key) || key.split('.').map(str::trim).all(|part| is_bare(part) || is_quoted(part))
}

fn is_key_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '_' | '-')
}
