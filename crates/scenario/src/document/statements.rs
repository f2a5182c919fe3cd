//! Splits invalid TOML into statements, so that one syntax error is reported only once.
//!
//! To the TOML parser, an unclosed list extends to the end of the file. Here, a line that can only be an assignment or
//! a table header ends any open list or inline table.

use std::ops::Range;

use toml_parser::lexer::{Token, TokenKind};

/// A table header or an assignment, without surrounding comments and blank lines.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Statement {
    /// The byte range from the first token to the last.
    pub(super) span: Range<usize>,
    /// The offset of the `=` between key and value.
    pub(super) equals: Option<usize>,
    /// The offset of an unclosed bracket or brace.
    pub(super) unclosed: Option<usize>,
    /// The spans of the scalars in the value. Adjacent tokens without a separator count as one scalar.
    pub(super) scalars: Vec<Range<usize>>,
}

/// Splits a text into statements.
pub(super) fn statements(text: &str) -> Vec<Statement> {
    let tokens = toml_parser::Source::new(text).lex().into_vec();
    let mut reader = Reader { text, tokens: &tokens, at: 0 };
    let mut statements = Vec::new();
    while reader.at < tokens.len() {
        statements.extend(reader.statement());
    }
    statements
}

struct Reader<'t> {
    text: &'t str,
    tokens: &'t [Token],
    at: usize,
}

impl Reader<'_> {
    /// Reads the next statement. Returns `None` for a blank or comment line.
    fn statement(&mut self) -> Option<Statement> {
        let mut statement = Statement { span: 0..0, equals: None, unclosed: None, scalars: Vec::new() };
        let mut open: Vec<(TokenKind, usize)> = Vec::new();
        let (mut is_begun, mut is_scalar_open, mut last) = (false, false, TokenKind::Newline);
        while let Some(token) = self.tokens.get(self.at) {
            let (kind, span) = (token.kind(), token.span().start()..token.span().end());
            if kind == TokenKind::Newline {
                let is_over = open.is_empty() || statement.equals.is_none();
                if is_over || self.begins_statement(self.at + 1, open.last().map(|(kind, _)| *kind), last) {
                    break;
                }
            }
            self.at += 1;
            match kind {
                TokenKind::Eof => break,
                TokenKind::Whitespace | TokenKind::Comment | TokenKind::Newline => continue,
                _ => {}
            }
            if !is_begun {
                statement.span.start = span.start;
                is_begun = true;
            }
            statement.span.end = span.end;
            last = kind;
            // Outside brackets, a comma is not a separator but part of an invalid scalar.
            let is_comma = kind == TokenKind::Comma && !open.is_empty();
            let is_in_table = open.last().is_some_and(|(kind, _)| *kind == TokenKind::LeftCurlyBracket);
            match kind {
                TokenKind::Equals if statement.equals.is_none() => statement.equals = Some(span.start),
                TokenKind::LeftSquareBracket | TokenKind::LeftCurlyBracket => open.push((kind, span.start)),
                TokenKind::RightSquareBracket | TokenKind::RightCurlyBracket
                    if !open.is_empty() || statement.equals.is_none() =>
                {
                    open.pop();
                }
                // The preceding token was a key of an inline table, not a scalar.
                TokenKind::Equals => {
                    statement.scalars.pop();
                }
                _ if is_comma || statement.equals.is_none() => {}
                _ if is_scalar_open => {
                    let scalar = statement.scalars.last_mut().expect("an open scalar has been pushed");
                    scalar.end = span.end;
                    continue;
                }
                _ if is_in_table && self.is_decimal_after_comma(&statement, &span) => {
                    statement.scalars.last_mut().expect("a scalar precedes the comma").end = span.end;
                    is_scalar_open = true;
                    continue;
                }
                _ => {
                    statement.scalars.push(span);
                    is_scalar_open = true;
                    continue;
                }
            }
            is_scalar_open = false;
        }
        // Consume the line ending.
        self.at +=
            usize::from(self.tokens.get(self.at).is_some_and(|token| token.kind() == TokenKind::Newline));
        statement.unclosed = open.last().map(|(_, at)| *at).filter(|_| statement.equals.is_some());
        is_begun.then_some(statement)
    }

    /// Returns `true` if digits directly follow a comma. An inline table needs a key there, so `0,97` is one number.
    fn is_decimal_after_comma(&self, statement: &Statement, span: &Range<usize>) -> bool {
        let is_digits = self.text[span.clone()].bytes().all(|byte| byte.is_ascii_digit());
        is_digits && statement.scalars.last().is_some_and(|before| &self.text[before.end..span.start] == ",")
    }

    /// Returns `true` if the line starting at token `at` must be a new statement, although a bracket is still open.
    fn begins_statement(&self, at: usize, open: Option<TokenKind>, last: TokenKind) -> bool {
        let tokens = self.tokens[at.min(self.tokens.len())..].iter();
        let mut line = tokens.filter(|token| token.kind() != TokenKind::Whitespace).peekable();
        let mut bracket_count = 0;
        while line.next_if(|token| token.kind() == TokenKind::LeftSquareBracket).is_some() {
            bracket_count += 1;
        }
        let is_key_start = |token: &&Token| match token.kind() {
            TokenKind::Atom => bracket_count == 0 || !self.is_value(token),
            TokenKind::BasicString | TokenKind::LiteralString => bracket_count == 0,
            _ => false,
        };
        if line.next().filter(is_key_start).is_none() {
            return false;
        }
        let is_in_key = |token: &&Token| {
            matches!(
                token.kind(),
                TokenKind::Dot | TokenKind::Atom | TokenKind::BasicString | TokenKind::LiteralString
            )
        };
        while line.next_if(is_in_key).is_some() {}
        let next = line.next().map(Token::kind);
        match bracket_count {
            0 => {
                let may_continue = matches!(last, TokenKind::Comma | TokenKind::LeftCurlyBracket);
                next == Some(TokenKind::Equals)
                    && (open == Some(TokenKind::LeftSquareBracket) || !may_continue)
            }
            _ => next == Some(TokenKind::RightSquareBracket),
        }
    }

    /// Returns `true` if a token looks like a number or boolean, so that `[token]` is a nested list and not a header.
    fn is_value(&self, token: &Token) -> bool {
        let atom = &self.text[token.span().start()..token.span().end()];
        matches!(atom, "true" | "false")
            || atom.starts_with(|character: char| character.is_ascii_digit() || "+-".contains(character))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split(text: &str) -> Vec<(&str, Vec<&str>, bool)> {
        let statements = statements(text).into_iter();
        let summarize = |statement: Statement| {
            let scalars = statement.scalars.into_iter().map(|span| &text[span]).collect();
            (&text[statement.span], scalars, statement.unclosed.is_some())
        };
        statements.map(summarize).collect()
    }

    #[test]
    fn lists_and_inline_tables_can_span_lines() {
        let text = "[a.b] # c\n\nx = [1,\n  2 3]\ny = { a = 5 s,\n b = [[4]] }";
        let expected = [
            ("[a.b]", vec![], false),
            ("x = [1,\n  2 3]", vec!["1", "2 3"], false),
            ("y = { a = 5 s,\n b = [[4]] }", vec!["5 s", "4"], false),
        ];
        assert_eq!(split(text), expected);
    }

    #[test]
    fn an_assignment_or_header_ends_an_unclosed_bracket() {
        for (text, first) in [
            ("x = [1, 2\ny = 3", "x = [1, 2"),
            ("x = [1, 2,\n\n[[a]]\ny = 3", "x = [1, 2,"),
            ("x = { a = { b = 1 }\n[a.b]\ny = 3", "x = { a = { b = 1 }"),
            ("x = { a = 1\ny = 3", "x = { a = 1"),
        ] {
            let found = split(text);
            assert_eq!((found[0].0, found[0].2), (first, true), "{text}");
            assert!(
                found.last().is_some_and(|(last, _, is_unclosed)| *last == "y = 3" && !is_unclosed),
                "{text}"
            );
        }
    }
}
