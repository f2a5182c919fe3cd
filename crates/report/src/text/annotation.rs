//! GitHub Actions annotations: messages that GitHub shows at a line of a file.
//!
//! An annotation is a workflow command on stdout:
//! <https://docs.github.com/actions/reference/workflow-commands-for-github-actions>.

use std::fmt::{self, Display};

/// The severity of an annotation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// A failure.
    Error,
    /// A problem that does not fail the step.
    Warning,
}

/// A message that GitHub shows next to a line of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Annotation {
    /// The severity.
    pub severity: Severity,
    /// The file, relative to the repository root, and the line number, counted from 1.
    pub place: Option<(String, usize)>,
    /// A short title.
    pub title: String,
    /// The message; it may have several lines.
    pub message: String,
}

impl Annotation {
    /// The number of annotations that GitHub shows per step. It drops the rest.
    pub const COUNT_MAX: usize = 10;
}

impl Display for Annotation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let command = match self.severity {
            Severity::Error => "error",
            Severity::Warning => "warning",
        };
        write!(formatter, "::{command} ")?;
        if let Some((file, line)) = &self.place {
            write!(formatter, "file={},line={line},", property(file))?;
        }
        write!(formatter, "title={}::{}", property(&self.title), message(&self.message))
    }
}

/// Escapes characters that would end the line or begin an escape.
fn message(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// Like [`message`], but also escapes characters that would end a property.
fn property(text: &str) -> String {
    message(text).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn special_characters_are_escaped() {
        let annotation = Annotation {
            severity: Severity::Error,
            place: Some(("a,b:c.toml".to_owned(), 7)),
            title: "worse: 5 %, much".to_owned(),
            message: "5 % more:\nyes, ::error::".to_owned(),
        };
        assert_eq!(
            annotation.to_string(),
            "::error file=a%2Cb%3Ac.toml,line=7,title=worse%3A 5 %25%2C much::5 %25 more:%0Ayes, ::error::"
        );
    }
}
