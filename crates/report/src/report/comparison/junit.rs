//! Formats a comparison as JUnit XML, with a suite per topology and a test case per cell.
//!
//! The XML is written by hand so that it satisfies both schemas in `tests/data/junit`. Libraries write a `disabled`
//! attribute, which one of the schemas rejects. Times are 0 and no host is named, so the output is reproducible.

use std::fmt::Write;

use ceiling_study::analysis::{CellKey, Comparison, Incomparable, PairedStudy};

use super::rows::regressions;
use super::sentences::verdict;

struct Suite {
    name: String,
    cases: Vec<Case>,
}

struct Case {
    name: String,
    outcome: CaseOutcome,
}

enum CaseOutcome {
    Passed,
    /// One line per regression.
    Failed(Vec<String>),
    /// The cell is missing from the new results.
    Missing,
    /// The reason why the cell was not compared.
    Skipped(String),
}

/// Returns a JUnit report with a test case per cell. Cells that could not be compared are marked as skipped.
pub fn comparison_junit(comparison: &Comparison) -> String {
    let suites = suites(comparison);
    let cases = || suites.iter().flat_map(|suite| &suite.cases);
    let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
    let (tests, failures) = (cases().count(), cases().filter(|case| case.is_failed()).count());
    text += &format!(
        "<testsuites name=\"{}\" tests=\"{tests}\" failures=\"{failures}\" errors=\"0\" time=\"0\">\n",
        escaped(&format!("ceiling compare: {}", verdict(comparison)))
    );
    for suite in &suites {
        suite.write(&mut text);
    }
    text + "</testsuites>\n"
}

fn suites(comparison: &Comparison) -> Vec<Suite> {
    let mut suites = Vec::new();
    let allows_missing = comparison.gate.allows_missing;
    for study in &comparison.studies {
        match &study.outcome {
            Err(Incomparable::OnlyBaseline { .. }) if !allows_missing => {
                let case = Case { name: "all cells".to_owned(), outcome: CaseOutcome::Missing };
                suites.push(Suite { name: study.name.clone(), cases: vec![case] });
            }
            Err(reason) => {
                let outcome = CaseOutcome::Skipped(format!("{reason}; {}", reason.help()));
                let case = Case { name: "no comparable baseline".to_owned(), outcome };
                suites.push(Suite { name: study.name.clone(), cases: vec![case] });
            }
            Ok(paired) => suites.extend(study_suites(&study.name, paired, allows_missing)),
        }
    }
    suites
}

fn study_suites(study: &str, paired: &PairedStudy, allows_missing: bool) -> Vec<Suite> {
    let mut suites: Vec<Suite> = Vec::new();
    let mut push = |topology: &str, case: Case| {
        let name = format!("{study}: {topology}");
        match suites.iter_mut().find(|suite| suite.name == name) {
            Some(suite) => suite.cases.push(case),
            None => suites.push(Suite { name, cases: vec![case] }),
        }
    };
    for cell in &paired.cells {
        let name = case_name(&cell.key, &paired.axes);
        let lines = regressions(study, paired, cell);
        let outcome = if lines.is_empty() { CaseOutcome::Passed } else { CaseOutcome::Failed(lines) };
        push(&cell.key.topology, Case { name, outcome });
    }
    for missing in &paired.missing {
        let side = if missing.is_in_baseline { "in the baseline" } else { "in the new results" };
        let name = case_name(&missing.key, &paired.axes);
        let outcome = if missing.is_in_baseline && !allows_missing {
            CaseOutcome::Missing
        } else {
            CaseOutcome::Skipped(format!("the cell exists only {side}"))
        };
        push(&missing.key.topology, Case { name, outcome });
    }
    suites
}

/// The name of a cell's test case. CI servers track history by this name, so it must not change.
fn case_name(key: &CellKey, axes: &[String]) -> String {
    let values: String =
        axes.iter().zip(&key.axes).map(|(axis, value)| format!(", {axis} = {value}")).collect();
    let noun = if key.agent_count == 1 { "agent" } else { "agents" };
    format!("{} with {} {noun}{values}", key.topology, key.agent_count)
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
        matches!(self.outcome, CaseOutcome::Failed(_) | CaseOutcome::Missing)
    }

    fn is_skipped(&self) -> bool {
        matches!(self.outcome, CaseOutcome::Skipped(_))
    }

    fn write(&self, suite: &str, text: &mut String) {
        *text += &format!("    <testcase name=\"{}\" classname=\"{suite}\" time=\"0\"", escaped(&self.name));
        *text += &match &self.outcome {
            CaseOutcome::Passed => "/>\n".to_owned(),
            CaseOutcome::Failed(lines) => format!(
                ">\n      <failure type=\"regression\" message=\"{}\">{}</failure>\n    </testcase>\n",
                escaped(&lines[0]),
                escaped(&lines.join("\n"))
            ),
            CaseOutcome::Missing => {
                let message = "the cell is missing from the new results";
                format!(
                    ">\n      <failure type=\"missing\" message=\"{message}\">{message}</failure>\n    </testcase>\n"
                )
            }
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
