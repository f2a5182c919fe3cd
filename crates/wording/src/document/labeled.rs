//! Lays out the text of a labeled row, such as `Why` or `Fix`.

use std::fmt::{self, Display};

use super::{WIDTH, markdown, width, wrapped};

/// The column at which the text of a row starts.
const TEXT_COLUMN: usize = 11;

/// The text after a label. [`Display`] gives its lines for a row of the default width, as results store them.
#[derive(Clone, Debug, PartialEq)]
pub struct LabeledText {
    /// The flags that precede the text. They stay whole, so that they can be copied.
    flags: Option<String>,
    pub(super) text: String,
}

impl LabeledText {
    /// Text that may have several lines.
    pub fn new(text: String) -> LabeledText {
        LabeledText { flags: None, text }
    }

    /// Flags, and a sentence on their effect.
    pub fn with_flags(flags: String, sentence: String) -> LabeledText {
        LabeledText { flags: Some(flags), text: sentence }
    }

    /// Whether `line` fits after a label.
    pub(crate) fn fits(line: &str, width_max: usize) -> bool {
        TEXT_COLUMN + width(line) <= width_max
    }

    pub(super) fn lines(&self, label: &str, width_max: usize) -> Vec<String> {
        let start = |index: usize| format!("  {:<1$}", if index == 0 { label } else { "" }, TEXT_COLUMN - 2);
        let (whole, text) = self.parts(width_max.min(WIDTH));
        let mut lines: Vec<String> =
            whole.lines().enumerate().map(|(index, line)| start(index) + line).collect();
        for line in text.lines() {
            lines.extend(wrapped(&start(lines.len()), line, TEXT_COLUMN, width_max));
        }
        lines
    }

    /// The lines with flags, and the text below them. Both share a line if they fit, and a backslash continues flags that do not.
    fn parts(&self, width_max: usize) -> (String, &str) {
        let Some(flags) = &self.flags else { return (String::new(), &self.text) };
        match format!("{flags}   {}", self.text) {
            line if Self::fits(&line, width_max) => (line, ""),
            _ if Self::fits(flags, width_max) => (format!("{flags}\n"), &self.text),
            _ => (flags.replace(" --set ", " \\\n--set ") + "\n", &self.text),
        }
    }

    pub(super) fn markdown(&self, label: &str) -> String {
        let label = (!label.is_empty()).then(|| format!("**{label}**"));
        let flags = self.flags.as_deref().map(markdown::code);
        label.into_iter().chain(flags).chain([markdown::paragraph(&self.text)]).collect::<Vec<_>>().join(" ")
    }
}

impl Display for LabeledText {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (whole, text) = self.parts(WIDTH);
        write!(formatter, "{whole}{text}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_can_be_copied_at_any_width() {
        let text = LabeledText::with_flags("--set a=1 --set 'b=2 s'".into(), "It then holds.".into());
        assert_eq!(text.lines("Fix", 60), ["  Fix      --set a=1 --set 'b=2 s'   It then holds."]);
        assert_eq!(
            text.lines("Fix", 40),
            ["  Fix      --set a=1 --set 'b=2 s'", "           It then holds."]
        );
        let narrow = [
            "  Fix      --set a=1 \\",
            "           --set 'b=2 s'",
            "           It then",
            "           holds.",
        ];
        assert_eq!(text.lines("Fix", 20), narrow);
        assert_eq!(text.markdown("Fix"), "**Fix** `--set a=1 --set 'b=2 s'` It then holds.");
    }
}
