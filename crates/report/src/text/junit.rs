//! Writes JUnit XML.
//!
//! The XML satisfies both schemas in `tests/data/junit`. The crate `quick-junit` always writes the attribute `skipped` of
//! `testsuites`, which both reject. Times are 0 and no host is named, so the output is reproducible.

use std::collections::BTreeMap;
use std::io;

use quick_xml::events::{BytesDecl, BytesText, Event};

type Writer = quick_xml::Writer<Vec<u8>>;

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
    let mut writer = Writer::new_with_indent(Vec::new(), b' ', 2);
    write(name, &suites, &mut writer).expect("memory can be written");
    // XML 1.0 allows most control characters in no form.
    let is_forbidden = |character: char| {
        character.is_control() && !matches!(character, '\n' | '\t')
            || matches!(character, '\u{fffe}' | '\u{ffff}')
    };
    String::from_utf8_lossy(&writer.into_inner()).replace(is_forbidden, "\u{fffd}") + "\n"
}

fn write(name: &str, suites: &[Suite], writer: &mut Writer) -> io::Result<()> {
    let cases = || suites.iter().flat_map(|suite| &suite.cases);
    let tests = cases().count().to_string();
    let failures = cases().filter(|case| case.is_failed()).count().to_string();
    writer.write_event(Event::Decl(BytesDecl::new("1.0", Some("UTF-8"), None)))?;
    writer
        .create_element("testsuites")
        .with_attributes([
            ("name", name),
            ("tests", &tests),
            ("failures", &failures),
            ("errors", "0"),
            ("time", "0"),
        ])
        .write_inner_content(|writer| suites.iter().try_for_each(|suite| suite.write(writer)))?;
    Ok(())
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

    fn write(&self, writer: &mut Writer) -> io::Result<()> {
        let count = |is: fn(&Case) -> bool| self.cases.iter().filter(|case| is(case)).count().to_string();
        writer
            .create_element("testsuite")
            .with_attributes([
                ("name", self.name.as_str()),
                ("tests", &count(|_| true)),
                ("failures", &count(Case::is_failed)),
                ("errors", "0"),
                ("skipped", &count(Case::is_skipped)),
                ("time", "0"),
            ])
            .write_inner_content(|writer| {
                self.cases.iter().try_for_each(|case| case.write(&self.name, writer))
            })?;
        Ok(())
    }
}

impl Case {
    fn is_failed(&self) -> bool {
        matches!(self.outcome, CaseOutcome::Failed(..))
    }

    fn is_skipped(&self) -> bool {
        matches!(self.outcome, CaseOutcome::Skipped(_))
    }

    fn write(&self, suite: &str, writer: &mut Writer) -> io::Result<()> {
        let attributes = [("name", self.name.as_str()), ("classname", suite), ("time", "0")];
        let case = writer.create_element("testcase").with_attributes(attributes);
        match &self.outcome {
            CaseOutcome::Passed => case.write_empty()?,
            CaseOutcome::Failed(kind, lines) => case.write_inner_content(|writer| {
                let failure = writer
                    .create_element("failure")
                    .with_attributes([("type", *kind), ("message", &lines[0])]);
                failure.write_text_content(BytesText::new(&lines.join("\n"))).map(drop)
            })?,
            CaseOutcome::Skipped(reason) => case.write_inner_content(|writer| {
                writer
                    .create_element("skipped")
                    .with_attribute(("message", reason.as_str()))
                    .write_empty()
                    .map(drop)
            })?,
        };
        Ok(())
    }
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
        let text = report("<a b=\"c\"> & \u{1b}[1m\n", &[]);
        assert!(text.contains("name=\"&lt;a b=&quot;c&quot;&gt; &amp; \u{fffd}[1m&#10;\""), "{text}");
    }
}
