//! Markdown text: what users wrote stays text in reports in Markdown.

/// A text without any meaning in Markdown or HTML.
pub(super) fn escaped(text: &str) -> String {
    let mut safe = String::new();
    for letter in text.chars() {
        match letter {
            '<' => safe += "&lt;",
            '>' => safe += "&gt;",
            '&' => safe += "&amp;",
            '\\' | '`' | '*' | '_' | '[' | ']' | '|' | '~' | '$' | '#' | '@' => safe.extend(['\\', letter]),
            letter if letter.is_control() => safe.push(' '),
            letter => safe.push(letter),
        }
    }
    safe
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_stands_for_itself() {
        let told = escaped("a|b_c\n<script> `x` & [l](u) $1 \\");
        assert_eq!(told, "a\\|b\\_c &lt;script&gt; \\`x\\` &amp; \\[l\\](u) \\$1 \\\\");
    }
}
