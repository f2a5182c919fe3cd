//! Writes JUnit XML.
//!
//! The XML is written by hand so that it satisfies both schemas in `tests/data/junit`. Libraries write a `disabled`
//! attribute, which one of the schemas rejects. Times are 0 and no host is named, so the output is reproducible.

use std::fmt::Write;

/// A named group of test cases.
#[derive(Debug)]
pub struct Suite {
    /// The name that a CI system shows.
    pub name: String,
    /// The test cases, in the order of the report.
    pub cases: Vec<Case>,
}

/// One check, as a test case.
#[derive(Debug)]
pub struct Case {
    /// The name that a CI system shows.
    pub name: String,
    /// The verdict on the check.
    pub outcome: CaseOutcome,
}

/// The verdict on a test case.
#[derive(Debug)]
pub enum CaseOutcome {
    /// The check holds.
    Passed,
    /// The type of the failure, and at least one line that describes it.
    Failed(&'static str, Vec<String>),
    /// The reason why the case was not tested.
    Skipped(String),
}

/// Returns a report with this name.
pub fn report(name: &str, suites: &[Suite]) -> String {
    let cases = || suites.iter().flat_map(|suite| &suite.cases);
    let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    let (tests, failures) = (cases().count(), cases().filter(|case| case.is_failed()).count());
    text += &format!(
        "<testsuites name=\"{}\" tests=\"{tests}\" failures=\"{failures}\" errors=\"0\" time=\"0\">\n",
        escaped(name)
    );
    for suite in suites {
        suite.write(&mut text);
    }
    text + "</testsuites>\n"
}

impl Suite {
    fn write(&self, text: &mut String) {
        let count = |is: fn(&Case) -> bool| self.cases.iter().filter(|case| is(case)).count();
        let (failures, skipped) = (count(Case::is_failed), count(Case::is_skipped));
        let name = escaped(&self.name);
        let tests = self.cases.len();
        *text += &format!(
            "  <testsuite name=\"{name}\" tests=\"{tests}\" failures=\"{failures}\" errors=\"0\" skipped=\"{skipped}\" time=\"0\">\n"
        );
        for case in &self.cases {
            case.write(&name, text);
        }
        *text += "  </testsuite>\n";
    }
}

impl Case {
    fn is_failed(&self) -> bool {
        matches!(self.outcome, CaseOutcome::Failed(..))
    }

    fn is_skipped(&self) -> bool {
        matches!(self.outcome, CaseOutcome::Skipped(_))
    }

    fn write(&self, suite: &str, text: &mut String) {
        *text += &format!("    <testcase name=\"{}\" classname=\"{suite}\" time=\"0\"", escaped(&self.name));
        *text += &match &self.outcome {
            CaseOutcome::Passed => "/>\n".to_owned(),
            CaseOutcome::Failed(kind, lines) => format!(
                ">\n      <failure type=\"{kind}\" message=\"{}\">{}</failure>\n    </testcase>\n",
                escaped(&lines[0]),
                escaped(&lines.join("\n"))
            ),
            CaseOutcome::Skipped(reason) => {
                format!(">\n      <skipped message=\"{}\"/>\n    </testcase>\n", escaped(reason))
            }
        };
    }
}

/// Escapes text for XML 1.0. Most control characters are not allowed there, and are replaced.
fn escaped(text: &str) -> String {
    let mut safe = String::new();
    for character in text.chars() {
        match character {
            '<' => safe += "&lt;",
            '>' => safe += "&gt;",
            '&' => safe += "&amp;",
            '"' => safe += "&quot;",
            '\'' => safe += "&apos;",
            '\n' | '\t' | '\r' => {
                // A character reference preserves whitespace in attributes too.
                let _ = write!(safe, "&#{};", u32::from(character));
            }
            character if character.is_control() || matches!(character, '\u{fffe}' | '\u{ffff}') => {
                safe.push('\u{fffd}');
            }
            character => safe.push(character),
        }
    }
    safe
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_and_control_characters_are_escaped() {
        assert_eq!(escaped("<a b=\"c\"> & \u{1b}[1m\n"), "&lt;a b=&quot;c&quot;&gt; &amp; \u{fffd}[1m&#10;");
    }
}
