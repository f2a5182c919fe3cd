//! Excerpt: makes text from input files safe to show in error messages.

/// At most 80 characters of `text`, with control characters escaped.
pub fn excerpt(text: &str) -> String {
    const CHARACTERS_MAX: usize = 80;
    let printable = |letter: char| match letter {
        '"' | '\'' | '\\' => letter.to_string(),
        _ => letter.escape_debug().to_string(),
    };
    let mut shown: String = text.chars().take(CHARACTERS_MAX).map(printable).collect();
    if text.chars().nth(CHARACTERS_MAX).is_some() {
        shown.push('…');
    }
    shown
}

/// How many fields a row has, in words.
pub fn fields(count: usize) -> String {
    format!("{count} {}", if count == 1 { "field" } else { "fields" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_excerpt_is_short_and_printable() {
        assert_eq!(excerpt("\"a\"\u{1b}[31m\n"), "\"a\"\\u{1b}[31m\\n");
        assert_eq!(excerpt(&"x".repeat(1_000)).chars().count(), 81);
    }
}
