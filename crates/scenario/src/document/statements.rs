//! Statements: where each line of a text that is not TOML begins and ends, so that one slip of the pen is told once.
//!
//! The TOML parser takes a list without its end for the beginning of one that holds the rest of the file. Here a new
//! line that can only be a key or a header ends whatever is open.

use std::ops::Range;

use toml_parser::lexer::{Token, TokenKind};

/// A header, or a key with its value; comments and empty lines belong to none.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Statement {
    /// From its first letter to its last.
    pub(super) span: Range<usize>,
    /// The `=` between key and value.
    pub(super) equals: Option<usize>,
    /// The bracket or brace that is never closed.
    pub(super) unclosed: Option<usize>,
    /// Texts, numbers and words within the value, one for each place where there can be one.
    pub(super) scalars: Vec<Range<usize>>,
}

/// Takes a text apart.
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
    /// The statement that begins here; none if it is an empty line.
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
            // Outside of brackets a comma is no more than a letter that does not belong there.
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
                // What stood before it is a key of the table.
                TokenKind::Equals => {
                    statement.scalars.pop();
                }
                _ if is_comma || statement.equals.is_none() => {}
                _ if is_scalar_open => {
                    let scalar = statement.scalars.last_mut().expect("one was opened");
                    scalar.end = span.end;
                    continue;
                }
                _ if is_in_table && self.is_decimal_behind_comma(&statement, &span) => {
                    statement.scalars.last_mut().expect("one stands before the comma").end = span.end;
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
        // The line end itself.
        self.at +=
            usize::from(self.tokens.get(self.at).is_some_and(|token| token.kind() == TokenKind::Newline));
        statement.unclosed = open.last().map(|(_, at)| *at).filter(|_| statement.equals.is_some());
        is_begun.then_some(statement)
    }

    /// Whether digits go on behind a comma: in a table a key would follow, so `0,97` is one number.
    fn is_decimal_behind_comma(&self, statement: &Statement, span: &Range<usize>) -> bool {
        let is_digits = self.text[span.clone()].bytes().all(|byte| byte.is_ascii_digit());
        is_digits && statement.scalars.last().is_some_and(|before| &self.text[before.end..span.start] == ",")
    }

    /// Whether the line at a token can only be a new statement inside of what is open.
    fn begins_statement(&self, at: usize, open: Option<TokenKind>, last: TokenKind) -> bool {
        let tokens = self.tokens[at.min(self.tokens.len())..].iter();
        let mut line = tokens.filter(|token| token.kind() != TokenKind::Whitespace).peekable();
        let mut bracket_count = 0;
        while line.next_if(|token| token.kind() == TokenKind::LeftSquareBracket).is_some() {
            bracket_count += 1;
        }
        let is_word = |token: &&Token| match token.kind() {
            TokenKind::Atom => bracket_count == 0 || !self.is_value(token),
            TokenKind::BasicString | TokenKind::LiteralString => bracket_count == 0,
            _ => false,
        };
        if line.next().filter(is_word).is_none() {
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
                let may_go_on = matches!(last, TokenKind::Comma | TokenKind::LeftCurlyBracket);
                next == Some(TokenKind::Equals) && (open == Some(TokenKind::LeftSquareBracket) || !may_go_on)
            }
            _ => next == Some(TokenKind::RightSquareBracket),
        }
    }

    /// Whether a word is a value by itself, so that it may stand in a list within a list.
    fn is_value(&self, token: &Token) -> bool {
        let word = &self.text[token.span().start()..token.span().end()];
        matches!(word, "true" | "false")
            || word.starts_with(|letter: char| letter.is_ascii_digit() || "+-".contains(letter))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(text: &str) -> Vec<(&str, Vec<&str>, bool)> {
        let statements = statements(text).into_iter();
        let told = |statement: Statement| {
            let scalars = statement.scalars.into_iter().map(|span| &text[span]).collect();
            (&text[statement.span], scalars, statement.unclosed.is_some())
        };
        statements.map(told).collect()
    }

    #[test]
    fn lists_and_tables_go_on_over_lines() {
        let text = "[a.b] # c\n\nx = [1,\n  2 3]\ny = { a = 5 s,\n b = [[4]] }";
        let expected = [
            ("[a.b]", vec![], false),
            ("x = [1,\n  2 3]", vec!["1", "2 3"], false),
            ("y = { a = 5 s,\n b = [[4]] }", vec!["5 s", "4"], false),
        ];
        assert_eq!(told(text), expected);
    }

    #[test]
    fn a_key_or_a_header_ends_what_was_never_closed() {
        for (text, first) in [
            ("x = [1, 2\ny = 3", "x = [1, 2"),
            ("x = [1, 2,\n\n[[a]]\ny = 3", "x = [1, 2,"),
            ("x = { a = { b = 1 }\n[a.b]\ny = 3", "x = { a = { b = 1 }"),
            ("x = { a = 1\ny = 3", "x = { a = 1"),
        ] {
            let told = told(text);
            assert_eq!((told[0].0, told[0].2), (first, true), "{text}");
            assert!(
                told.last().is_some_and(|(last, _, is_unclosed)| *last == "y = 3" && !is_unclosed),
                "{text}"
            );
        }
    }
}
