//! Makes text from input files safe to show in error messages.

/// At most 80 characters of `text`, with control characters escaped.
pub fn excerpt(text: &str) -> String {
    const CHARACTERS_MAX: usize = 80;
    let printable = |character: char| match character {
        '"' | '\'' | '\\' => character.to_string(),
        _ => character.escape_debug().to_string(),
    };
    let mut shown: String = text.chars().take(CHARACTERS_MAX).map(printable).collect();
    if text.chars().nth(CHARACTERS_MAX).is_some() {
        shown.push('…');
    }
    shown
}

/// Formats a number of fields: "1 field", "2 fields".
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
