//! Writes JUnit XML.
//!
//! The XML is written by hand so that it satisfies both schemas in `tests/data/junit`. Libraries write a `disabled`
//! attribute, which one of the schemas rejects. Times are 0 and no host is named, so the output is reproducible.

use std::collections::BTreeMap;
use std::fmt::Write;

/// A named group of test cases.
#[derive(Clone, Debug)]
pub struct Suite {
    /// The name that a CI system shows.
    pub name: String,
    /// The test cases, in the order of the report.
    pub cases: Vec<Case>,
}

/// One check, as a test case.
#[derive(Clone, Debug)]
pub struct Case {
    /// The name that a CI system shows.
    pub name: String,
    /// The verdict on the check.
    pub outcome: CaseOutcome,
}

/// The verdict on a test case.
#[derive(Clone, Debug)]
pub enum CaseOutcome {
    /// The check holds.
    Passed,
    /// The type of the failure, and at least one line that describes it.
    Failed(&'static str, Vec<String>),
    /// The reason why the case was not tested.
    Skipped(String),
}

/// Returns a report with this name. It has a test that is not skipped, because Jenkins rejects any other report.
pub fn report(name: &str, suites: &[Suite]) -> String {
    let mut suites: Vec<Suite> = suites.iter().filter(|suite| !suite.cases.is_empty()).cloned().collect();
    if suites.iter().flat_map(|suite| &suite.cases).all(Case::is_skipped) {
        suites.push(Suite::of_command(CaseOutcome::Passed));
    }
    number_duplicates(&mut suites);
    let cases = || suites.iter().flat_map(|suite| &suite.cases);
    let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    let (tests, failures) = (cases().count(), cases().filter(|case| case.is_failed()).count());
    text += &format!(
        "<testsuites name=\"{}\" tests=\"{tests}\" failures=\"{failures}\" errors=\"0\" time=\"0\">\n",
        escaped(name)
    );
    for suite in &suites {
        suite.write(&mut text);
    }
    text + "</testsuites>\n"
}

/// GitLab ignores a case whose class and name an earlier one has, so a failure could go unseen.
fn number_duplicates(suites: &mut [Suite]) {
    let mut counts: BTreeMap<(String, String), usize> = BTreeMap::new();
    for Suite { name, cases } in suites {
        for case in cases {
            let count = counts.entry((name.clone(), case.name.clone())).or_default();
            *count += 1;
            if *count > 1 {
                case.name += &format!(" ({count})");
            }
        }
    }
}

impl Suite {
    /// A suite whose only case says whether the command has completed.
    pub fn of_command(outcome: CaseOutcome) -> Suite {
        Suite { name: "ceiling".to_owned(), cases: vec![Case { name: "completes".to_owned(), outcome }] }
    }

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
    fn a_report_has_a_test_that_ran_and_no_two_with_one_name() {
        let skipped = Case { name: "a".to_owned(), outcome: CaseOutcome::Skipped("undecided".to_owned()) };
        let text = report("run", &[Suite { name: "s".to_owned(), cases: vec![skipped; 2] }]);
        assert!(
            ["name=\"a\"", "name=\"a (2)\"", "name=\"completes\""].iter().all(|name| text.contains(name)),
            "{text}"
        );
    }

    #[test]
    fn markup_and_control_characters_are_escaped() {
        assert_eq!(escaped("<a b=\"c\"> & \u{1b}[1m\n"), "&lt;a b=&quot;c&quot;&gt; &amp; \u{fffd}[1m&#10;");
    }
}
