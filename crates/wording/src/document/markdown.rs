//! Writes text as Markdown, so that names from users stay text.

/// Escapes every character that has a meaning within a line of Markdown or HTML.
pub fn escaped(text: &str) -> String {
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

/// Like [`escaped`], for text that starts a line, where it could also start a list.
pub fn paragraph(text: &str) -> String {
    let mut safe = escaped(text.trim());
    let rest = safe.trim_start_matches(|character: char| character.is_ascii_digit());
    if ["- ", "+ ", ". ", ") "].iter().any(|marker| rest.starts_with(marker)) {
        safe.insert(safe.len() - rest.len(), '\\');
    }
    safe
}

/// A code span, with more backticks around `text` than within it.
pub(super) fn code(text: &str) -> String {
    let backtick_count = text.matches('`').count();
    let fence = "`".repeat(backtick_count + 1);
    let space = if backtick_count > 0 { " " } else { "" };
    format!("{fence}{space}{}{space}{fence}", text.replace(char::is_control, " "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markdown_and_html_syntax_is_escaped() {
        let text = escaped("a|b_c\n<script> `x` & [l](u) $1 \\");
        assert_eq!(text, "a\\|b\\_c &lt;script&gt; \\`x\\` &amp; \\[l\\](u) \\$1 \\\\");
    }

    #[test]
    fn a_name_starts_no_list_and_ends_no_code_span() {
        assert_eq!(["1. hub", "- hub", "1.5 s"].map(paragraph), ["1\\. hub", "\\- hub", "1.5 s"]);
        assert_eq!(code("--set 'a`b'"), "`` --set 'a`b' ``");
    }
}
