//! Replaces Unicode spaces and invisible characters that TOML rejects. Text copied from a web page or chat often has
//! them.
//!
//! Between tokens they become ASCII spaces; inside strings and comments they stay unchanged. Each byte becomes one
//! space, so offsets are preserved.

use std::borrow::Cow;

use toml_parser::lexer::TokenKind;

/// Replaces Unicode spaces between tokens with ASCII spaces.
pub(super) fn plain(text: &str) -> Cow<'_, str> {
    if text.is_ascii() || !text.chars().any(is_unicode_space) {
        return Cow::Borrowed(text);
    }
    let mut plain = String::with_capacity(text.len());
    // A leading byte order mark belongs to no token.
    plain.extend(text.chars().next().filter(|character| *character == '\u{feff}'));
    for token in toml_parser::Source::new(text).lex() {
        let token_text = &text[plain.len()..token.span().end()];
        match token.kind() {
            TokenKind::Atom => push_plain(token_text, &mut plain),
            _ => plain.push_str(token_text),
        }
    }
    Cow::Owned(plain)
}

/// Returns `true` for a non-ASCII space or an invisible character.
pub(super) fn is_unicode_space(character: char) -> bool {
    !character.is_ascii() && character.is_whitespace() || is_invisible(character)
}

/// Returns `true` for zero-width spaces and joiners, direction marks, byte order marks and soft hyphens.
fn is_invisible(character: char) -> bool {
    matches!(character, '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}' | '\u{feff}' | '\u{ad}')
}

fn push_plain(token_text: &str, plain: &mut String) {
    let is_part = |character: Option<char>| character.is_some_and(|character| !is_unicode_space(character));
    let mut before = None;
    let mut characters = token_text.chars().peekable();
    while let Some(character) = characters.next() {
        // Keep an invisible character inside a token, because a space would split the token in two.
        let is_within = is_invisible(character) && is_part(before) && is_part(characters.peek().copied());
        if is_unicode_space(character) && !is_within {
            plain.extend(std::iter::repeat_n(' ', character.len_utf8()));
        } else {
            plain.push(character);
        }
        before = Some(character);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unicode_spaces_are_replaced_except_in_strings_and_comments() {
        let text = "\u{200b}seed\u{a0}=\u{202f}1 # a\u{a0}b\nname = \"a\u{a0}b\"";
        let expected = "   seed  =   1 # a\u{a0}b\nname = \"a\u{a0}b\"";
        assert_eq!(plain(text), expected);
        assert_eq!(plain("se\u{200b}ed = 1"), "se\u{200b}ed = 1");
    }

    #[test]
    fn a_leading_byte_order_mark_is_preserved() {
        assert_eq!(plain("\u{feff}seed\u{a0}= 1"), "\u{feff}seed  = 1");
    }
}
