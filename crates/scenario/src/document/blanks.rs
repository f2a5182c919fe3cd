//! Blanks: spaces that are none to TOML. Texts that were copied from a page or a chat are full of them, and nobody
//! sees them.
//!
//! Between words they are read as the spaces that they look like. Within quotes they stay, as all of a user's text.
//! A blank of so many bytes becomes as many spaces, so that every place stays where it is.

use std::borrow::Cow;

use toml_parser::lexer::TokenKind;

/// The text with plain spaces between its words.
pub(super) fn plain(text: &str) -> Cow<'_, str> {
    if text.is_ascii() || !text.chars().any(is_odd_blank) {
        return Cow::Borrowed(text);
    }
    let mut plain = String::with_capacity(text.len());
    // The mark in front of a text is part of no word.
    plain.extend(text.chars().next().filter(|letter| *letter == '\u{feff}'));
    for token in toml_parser::Source::new(text).lex() {
        let word = &text[plain.len()..token.span().end()];
        match token.kind() {
            TokenKind::Atom => push_plain(word, &mut plain),
            _ => plain.push_str(word),
        }
    }
    Cow::Owned(plain)
}

/// Whether a letter shows as a space, or not at all, and is none to TOML.
pub(super) fn is_odd_blank(letter: char) -> bool {
    !letter.is_ascii() && letter.is_whitespace() || is_invisible(letter)
}

/// Of no width: spaces that only say where a line may end, and marks that a text begins with.
fn is_invisible(letter: char) -> bool {
    matches!(letter, '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}' | '\u{feff}' | '\u{ad}')
}

fn push_plain(word: &str, plain: &mut String) {
    let is_part = |letter: Option<char>| letter.is_some_and(|letter| !is_odd_blank(letter));
    let mut before = None;
    let mut letters = word.chars().peekable();
    while let Some(letter) = letters.next() {
        // Within a word it would part what looks like one.
        let is_within = is_invisible(letter) && is_part(before) && is_part(letters.peek().copied());
        if is_odd_blank(letter) && !is_within {
            plain.extend(std::iter::repeat_n(' ', letter.len_utf8()));
        } else {
            plain.push(letter);
        }
        before = Some(letter);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn between_words_a_blank_is_a_blank_and_within_quotes_it_stays() {
        let text = "\u{200b}seed\u{a0}=\u{202f}1 # a\u{a0}b\nname = \"a\u{a0}b\"";
        let expected = "   seed  =   1 # a\u{a0}b\nname = \"a\u{a0}b\"";
        assert_eq!(plain(text), expected);
        assert_eq!(plain("se\u{200b}ed = 1"), "se\u{200b}ed = 1");
    }

    #[test]
    fn a_mark_in_front_of_the_text_stays_in_its_place() {
        assert_eq!(plain("\u{feff}seed\u{a0}= 1"), "\u{feff}seed  = 1");
    }
}
