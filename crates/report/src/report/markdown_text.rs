//! Escapes user-supplied text for Markdown reports.

/// Escapes every character that has a meaning in Markdown or HTML.
pub(crate) fn escaped(text: &str) -> String {
    let mut safe = String::new();
    for character in text.chars() {
        match character {
            '<' => safe += "&lt;",
            '>' => safe += "&gt;",
            '&' => safe += "&amp;",
            '\\' | '`' | '*' | '_' | '[' | ']' | '|' | '~' | '$' | '#' | '@' => {
                safe.extend(['\\', character]);
            }
            character if character.is_control() => safe.push(' '),
            character => safe.push(character),
        }
    }
    safe
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markdown_and_html_syntax_is_escaped() {
        let text = escaped("a|b_c\n<script> `x` & [l](u) $1 \\");
        assert_eq!(text, "a\\|b\\_c &lt;script&gt; \\`x\\` &amp; \\[l\\](u) \\$1 \\\\");
    }
}
