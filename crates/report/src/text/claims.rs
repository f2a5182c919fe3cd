//! Writes `claims.md`: third-party claims and further findings, each with its verdict.

use std::collections::BTreeMap;

use ceiling_experiment::analysis::Verdict;
use ceiling_numbers::RateUnit;
use ceiling_scenario::{CheckKind, Measure, ScenarioCheck, Subject};
use ceiling_wording::document::markdown::escaped;

use super::table::VerdictFields;
use crate::data::verdicts::Judged;
use crate::directory::file_type::CLAIMS_TITLE;

/// A scenario with the verdicts on its expectations and claims.
pub struct TestedScenario<'a> {
    /// The command that reproduces the results.
    pub command: String,
    /// The names of the topologies.
    pub topologies: Vec<&'a str>,
    /// The expectations and claims, with their verdicts.
    pub judged: Vec<Judged<'a>>,
}

const TABLE_HEADER: &str =
    "| verdict | statement | condition | measured | explanation |\n| --- | --- | --- | ---: | --- |\n";
const CLAIMS_HEADER: &str = "| statement | verdict | tests |\n| --- | --- | --- |\n";
const INTRODUCTION: &str = "
This page tests published claims about multi-agent systems against the simulator. `ceiling reproduce` generates it.

A statement *holds* if it passes all its tests, and *fails* if it passes none. Otherwise its verdict names conditions, or is
*undecided*. A verdict covers only the settings of its scenarios.

Each measurement is a mean ± the half-width of its 95 % confidence interval. A test passes (✓) if the whole interval meets
its condition, fails (✗) if the whole interval violates it, and is undecided (?) otherwise. A test that covers several
agent counts or settings shows the worst case.
";
const FINDINGS_HEADING: &str = "\n## Further findings\n\nThe same scenarios check these as expectations.\n";

/// One test of a statement.
struct Test<'a> {
    scenario: &'a TestedScenario<'a>,
    judged: &'a Judged<'a>,
    /// The text in parentheses after the statement, such as `tested with one core`.
    variant: Option<&'a str>,
}

/// Formats a row for each statement that the scenarios test, grouped by source, followed by the expectations that have
/// a `why`. Returns `None` if there are no claims.
pub fn claims_markdown(scenarios: &[TestedScenario<'_>]) -> Option<String> {
    let mut by_source: BTreeMap<&str, BTreeMap<String, (&str, Vec<Test<'_>>)>> = BTreeMap::new();
    let mut findings = Vec::new();
    for scenario in scenarios {
        let TestedScenario { command, topologies, judged } = scenario;
        for judged in judged.iter().filter(|judged| judged.check.kind == CheckKind::Claim) {
            let says = judged.check.says.as_str();
            let parts = says.strip_suffix(')').and_then(|text| text.split_once(" ("));
            let (check, variant) = parts.map_or((says, None), |(first, variant)| (first, Some(variant)));
            let rows = by_source.entry(judged.check.source.as_deref().unwrap_or_default()).or_default();
            let (_, tests) = rows.entry(check.to_lowercase()).or_insert((check, Vec::new()));
            tests.push(Test { scenario, judged, variant });
        }
        let is_explained =
            |judged: &&Judged<'_>| judged.check.kind == CheckKind::Expectation && judged.check.why.is_some();
        let found: String =
            judged.iter().filter(is_explained).map(|judged| row(judged, topologies)).collect();
        if !found.is_empty() {
            findings.push(table(command, &found));
        }
    }
    if by_source.is_empty() {
        return None;
    }
    let mut text = format!("{CLAIMS_TITLE}{INTRODUCTION}");
    for (source, rows) in by_source {
        text += &format!("\n## {}\n\n{CLAIMS_HEADER}", escaped(source));
        for (check, tests) in rows.values() {
            let all: Vec<String> = tests.iter().map(Test::text).collect();
            text += &format!("| {} | {} | {} |\n", escaped(check), verdict(tests), all.join("<br>"));
        }
    }
    if !findings.is_empty() {
        text += &format!("{FINDINGS_HEADING}{}", findings.concat());
    }
    Some(text)
}

fn verdict(tests: &[Test<'_>]) -> String {
    let with = |verdict| tests.iter().filter(move |test| test.judged.judgement.verdict == verdict);
    let stated = |verdict| -> Vec<String> {
        with(verdict).filter_map(|test| Some(test.variant?.strip_prefix("if ")?.to_owned())).collect()
    };
    let (mut holds_if, fails_if) = (stated(Verdict::Holds), stated(Verdict::DoesNotHold));
    if with(Verdict::Holds).count() == tests.len() && holds_if.len() < tests.len() {
        return "**holds**".to_owned();
    }
    // A condition that the scenario words is clearer than one that is derived from its settings.
    if holds_if.is_empty() {
        holds_if = tests.iter().filter_map(Test::condition).collect();
    }
    if holds_if.is_empty() && fails_if.len() < with(Verdict::DoesNotHold).count() {
        return "**fails**".to_owned();
    }
    let clause = |(word, mut conditions): (&str, Vec<String>)| {
        conditions.dedup();
        (!conditions.is_empty()).then(|| format!("**{word} if** {}", escaped(&conditions.join(", or "))))
    };
    let clauses: Vec<String> =
        [("holds", holds_if), ("fails", fails_if)].into_iter().filter_map(clause).collect();
    if clauses.is_empty() { "**undecided**".to_owned() } else { clauses.join("; ") }
}

impl Test<'_> {
    /// The conditions under which the test passes, if there are any.
    fn condition(&self) -> Option<String> {
        match (self.judged.judgement.verdict, self.variant) {
            (Verdict::Holds, Some(variant)) => Some(variant.to_owned()),
            (Verdict::Holds, None) => Some(format!("set up as in {}", self.file())),
            _ => Some(self.judged.holds_at.replace("; ", " or ")).filter(|settings| !settings.is_empty()),
        }
    }

    fn file(&self) -> &str {
        self.scenario.command.trim_start_matches("ceiling run ")
    }

    fn text(&self) -> String {
        let [mark, _, condition, found, why] = fields(self.judged, &self.scenario.topologies);
        let variant = self.variant.map(|variant| format!(", {}", escaped(variant))).unwrap_or_default();
        let text =
            format!("{mark} {}{variant}. Needs {condition}; found {found}. {why}", escaped(self.file()));
        text.trim_end().to_owned()
    }
}

/// A table, preceded by the command that reproduces it.
fn table(command: &str, rows: &str) -> String {
    format!("\n```sh\n{command}\n```\n\n{TABLE_HEADER}{rows}")
}

fn row(judged: &Judged<'_>, topologies: &[&str]) -> String {
    format!("| {} |\n", fields(judged, topologies).join(" | "))
}

/// The mark, the statement, its condition, the measurement and the explanation.
fn fields(judged: &Judged<'_>, topologies: &[&str]) -> [String; 5] {
    let VerdictFields { mark, setting, found, bounds, exact } =
        VerdictFields::of(judged, RateUnit::PerSecond);
    let bounds = exact.map_or(bounds, |level| format!("= {level}"));
    let setting = if setting.is_empty() { setting } else { format!(" ({setting})") };
    let why = judged.check.why.as_deref().unwrap_or_default();
    let bounds = format!("{} {bounds}", measured(judged.check, topologies));
    [mark.to_string().as_str(), &judged.check.says, &bounds, &format!("{found}{setting}"), why]
        .map(|field: &str| escaped(field.trim()))
}

/// Names the topologies and the measured quantity: `hub: hub CPU`.
fn measured(check: &ScenarioCheck, topologies: &[&str]) -> String {
    let quantity = match check.measure {
        Measure::Figure(metric) => metric.spoken(),
        Measure::Slope(metric) => format!("growth exponent of {}", metric.spoken()),
        Measure::Efficiency => "efficiency".to_owned(),
        Measure::Ceiling => "ceiling".to_owned(),
        Measure::RecoveryCeiling => "recovery ceiling".to_owned(),
        Measure::Crossover(metric) => format!("crossover in {}", metric.spoken()),
    };
    let name = |topology: usize| topologies[topology];
    match check.subject {
        Subject::Topology(one) => format!("{}: {quantity}", name(one)),
        Subject::Ratio(one, other) => format!("{} ÷ {}: {quantity}", name(one), name(other)),
        Subject::Difference(one, other) if check.measure.is_searched() => {
            format!("{} vs. {}: {quantity}", name(one), name(other))
        }
        Subject::Difference(one, other) => format!("{} − {}: {quantity}", name(one), name(other)),
    }
}

#[cfg(test)]
mod tests {
    use ceiling_scenario::{FilesIn, LoadedSweep, document::Sources};

    use super::*;

    const SCENARIO: &str = "\
agents = [10]\nreplicates = 2\nduration = \"60 s\"\nwarm_up = \"10 s\"
[[topology]]\nname = \"hub\"\n[topology.coordination.hub]
[[expect]]\nsays = \"it is idle\"\nwhy = \"there are few\"\nmetric = \"hub CPU\"\ntopology = \"hub\"\nat_most = \"80 %\"
[[claim]]\nsays = \"a|b <i>\"\nsource = \"Somebody\"\nmetric = \"hub CPU\"\ntopology = \"hub\"\nabove = \"80 %\"\n";

    const VERDICTS: &str = "\
kind,says,source,topology,metric,aggregation,agents,combination,value,half_width,bounds,verdict,margin,margin_ratio,is_lower_bound,replicates_needed
expect,it is idle,,hub,hub_cpu_ratio,,10,,0.04,0.001,<= 0.8,holds,0.76,0.95,false,
claim,a|b <i>,Somebody,hub,hub_cpu_ratio,,10,,0.04,0.001,> 0.8,does_not_hold,-0.76,-0.95,false,\n";

    fn loaded() -> LoadedSweep {
        LoadedSweep::from_sources(Sources::from_text("s", SCENARIO), "s", FilesIn::new(""))
            .unwrap_or_else(|errors| panic!("{errors}"))
    }

    #[test]
    fn claims_are_grouped_by_source_and_show_the_measurement() {
        let loaded = loaded();
        let judged = Judged::recorded(&loaded.base().checks, VERDICTS.as_bytes())
            .expect("the verdicts match the scenario");
        let command = "ceiling run s.toml".to_owned();
        let text = claims_markdown(&[TestedScenario { command, topologies: vec!["hub"], judged }])
            .expect("there is a claim");
        assert!(text.starts_with(&format!("{CLAIMS_TITLE}{INTRODUCTION}\n## ")), "no totals: {text}");
        let row = "| a\\|b &lt;i&gt; | **fails** | ✗ s.toml. Needs hub: hub CPU &gt; 80 %; found 4.00 ± 0.10 % (10 agents). |\n";
        assert!(text.contains(&format!("## Somebody\n\n{CLAIMS_HEADER}{row}")), "{text}");
        assert!(
            text.ends_with(
                "| ✓ | it is idle | hub: hub CPU ≤ 80 % | 4.00 ± 0.10 % (10 agents) | there are few |\n"
            ),
            "{text}"
        );
    }

    #[test]
    fn a_statement_has_one_row_and_one_verdict() {
        let loaded = loaded();
        let failed = Judged::recorded(&loaded.base().checks, VERDICTS.as_bytes()).unwrap().remove(1);
        let variant =
            ScenarioCheck { says: "a|b <i> (if the hub is slow)".to_owned(), ..failed.check.clone() };
        let mut passed = Judged { check: &variant, ..failed.clone() };
        passed.judgement.verdict = Verdict::Holds;
        let text = |judged| {
            claims_markdown(&[TestedScenario { command: String::new(), topologies: vec!["hub"], judged }])
                .unwrap()
        };
        let conditional = text(vec![Judged { check: &variant, ..failed.clone() }]);
        assert!(conditional.contains("| **fails if** the hub is slow | ✗"), "{conditional}");
        let mixed = text(vec![failed, passed.clone()]);
        assert!(
            mixed.contains("&gt; | **holds if** the hub is slow | ✗")
                && mixed.matches("| a\\|b").count() == 1,
            "{mixed}"
        );
        let plain = Judged { check: &loaded.base().checks[1], ..passed.clone() };
        assert!(text(vec![passed, plain]).contains("| **holds** | ✓"));
    }

    #[test]
    fn verdicts_recorded_for_different_statements_are_rejected() {
        let loaded = loaded();
        for other in [VERDICTS.replace("it is idle", "it is busy"), VERDICTS.replace("<= 0.8", "<= 0.7")] {
            assert!(Judged::recorded(&loaded.base().checks, other.as_bytes()).is_none());
        }
    }
}
