//! Writes `claims.md`: third-party claims and further findings, each with its verdict.

use std::collections::BTreeMap;

use ceiling_numbers::RateUnit;
use ceiling_scenario::{Measure, Statement, StatementKind, Subject};
use ceiling_study::analysis::Verdict;

use super::Judged;
use super::markdown_text::escaped;
use super::table::VerdictFields;

/// A scenario with the verdicts on its expectations and claims.
pub struct TestedScenario<'a> {
    /// The command that reproduces the results.
    pub command: String,
    /// The names of the topologies.
    pub topologies: Vec<&'a str>,
    /// The expectations and claims, with their verdicts.
    pub judged: Vec<Judged<'a>>,
}

/// The first line of `claims.md`. It distinguishes a generated file from a handwritten one.
pub const CLAIMS_TITLE: &str = "# Claims put to the test\n";

const TABLE_HEADER: &str =
    "| verdict | statement | condition | measured | explanation |\n| --- | --- | --- | ---: | --- |\n";
const INTRODUCTION: &str = "
This page tests published claims about multi-agent systems against the simulator. `ceiling reproduce` generates it.

Each measurement is a mean ± the half-width of its 95 % confidence interval. A claim holds (✓) if the whole interval
meets the condition, does not hold (✗) if the whole interval violates it, and is undecided (?) otherwise. If a claim
covers several agent counts or settings, the table shows the worst case and lists any settings at which the claim holds.

**Do not count the marks.** A row is one test, and the same statement can hold in one test and fail in another. A verdict
applies only to the settings of its scenario, which may give the compared topologies unequal cores or unequal work.
";
const FINDINGS_HEADING: &str = "\n## Further findings\n\nThe same scenarios check these as expectations.\n";

/// Formats the claims of all scenarios, grouped by source, followed by the expectations that have a `why`. Returns
/// `None` if there are no claims.
pub fn claims_markdown(scenarios: &[TestedScenario<'_>]) -> Option<String> {
    let mut by_source: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    let mut findings = Vec::new();
    for TestedScenario { command, topologies, judged } in scenarios {
        let claims = judged.iter().filter(|judged| judged.statement.kind == StatementKind::Claim);
        let mut rows: BTreeMap<&str, String> = BTreeMap::new();
        for claim in claims {
            let source = claim.statement.source.as_deref().unwrap_or_default();
            *rows.entry(source).or_default() += &row(claim, topologies);
        }
        for (source, rows) in rows {
            by_source.entry(source).or_default().push(table(command, &rows));
        }
        let is_explained = |judged: &&Judged<'_>| {
            judged.statement.kind == StatementKind::Expectation && judged.statement.why.is_some()
        };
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
    for (source, tables) in by_source {
        text += &format!("\n## {}\n{}", escaped(source), tables.concat());
    }
    if !findings.is_empty() {
        text += &format!("{FINDINGS_HEADING}{}", findings.concat());
    }
    Some(text)
}

/// A table, preceded by the command that reproduces it.
fn table(command: &str, rows: &str) -> String {
    format!("\n```sh\n{command}\n```\n\n{TABLE_HEADER}{rows}")
}

fn row(judged: &Judged<'_>, topologies: &[&str]) -> String {
    let VerdictFields { mark, setting, found, bounds } = VerdictFields::of(judged, RateUnit::PerSecond);
    let is_exact = judged.statement.bounds.lower == judged.statement.bounds.upper;
    let bounds = match bounds.split_once(", ") {
        Some((lower, _)) if is_exact => lower.replace('≥', "="),
        _ => bounds,
    };
    let setting = if setting.is_empty() { setting } else { format!(" ({setting})") };
    let why = judged.statement.why.as_deref().unwrap_or_default();
    let region = match judged.holds_at.as_str() {
        settings if !settings.is_empty() && judged.judgement.verdict != Verdict::Holds => {
            format!(" The claim holds at {settings}.")
        }
        _ => String::new(),
    };
    let bounds = format!("{} {bounds}", measured(judged.statement, topologies));
    let fields = [&judged.statement.says, &bounds, &format!("{found}{setting}"), &format!("{why}{region}")];
    format!("| {mark} | {} |\n", fields.map(|field| escaped(field.trim())).join(" | "))
}

/// Names the topologies and the measured quantity: `hub: hub CPU`.
fn measured(statement: &Statement, topologies: &[&str]) -> String {
    let quantity = match statement.measure {
        Measure::Figure(metric) => metric.spoken(),
        Measure::Slope(metric) => format!("growth exponent of {}", metric.spoken()),
        Measure::Ceiling => "ceiling".to_owned(),
        Measure::Crossover(metric) => format!("crossover in {}", metric.spoken()),
    };
    let name = |topology: usize| topologies[topology];
    match statement.subject {
        Subject::Topology(one) => format!("{}: {quantity}", name(one)),
        Subject::Ratio(one, other) => format!("{} ÷ {}: {quantity}", name(one), name(other)),
        Subject::Difference(one, other) if statement.measure.is_searched() => {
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
        let judged = Judged::recorded(&loaded.base().statements, VERDICTS.as_bytes())
            .expect("the verdicts match the scenario");
        let command = "ceiling run s.toml".to_owned();
        let text = claims_markdown(&[TestedScenario { command, topologies: vec!["hub"], judged }])
            .expect("there is a claim");
        assert!(text.starts_with(&format!("{CLAIMS_TITLE}{INTRODUCTION}\n## ")), "no totals: {text}");
        let claimed = "## Somebody\n\n```sh\nceiling run s.toml\n```\n";
        assert!(text.contains(claimed), "{text}");
        let row = "| ✗ | a\\|b &lt;i&gt; | hub: hub CPU &gt; 80 % | 4.00 ± 0.10 % (10 agents) |  |\n";
        assert!(text.contains(row), "{text}");
        assert!(
            text.ends_with(
                "| ✓ | it is idle | hub: hub CPU ≤ 80 % | 4.00 ± 0.10 % (10 agents) | there are few |\n"
            ),
            "{text}"
        );
    }

    #[test]
    fn verdicts_recorded_for_different_statements_are_rejected() {
        let loaded = loaded();
        for other in [VERDICTS.replace("it is idle", "it is busy"), VERDICTS.replace("<= 0.8", "<= 0.7")] {
            assert!(Judged::recorded(&loaded.base().statements, other.as_bytes()).is_none());
        }
    }
}
