//! Claims: what others say and what was found besides, each with its verdict, as one page of Markdown.

use std::collections::BTreeMap;

use ceiling_scenario::{Measure, Statement, StatementKind, Subject};
use ceiling_study::analysis::Verdict;

use super::Judged;
use super::markdown_text::escaped;
use super::table::VerdictWords;

/// A scenario with the verdicts on its statements.
pub struct TestedScenario<'a> {
    /// The command that repeats its results.
    pub command: String,
    /// The names of its topologies.
    pub topologies: Vec<&'a str>,
    /// Its statements.
    pub judged: Vec<Judged<'a>>,
}

/// How the page begins, by which it is told from one of another hand.
pub const CLAIMS_TITLE: &str = "# Claims put to the test\n";

const HEAD: &str = "| | | stated | measured | why |\n| --- | --- | --- | ---: | --- |\n";
const INTRODUCTION: &str = "
What others claim about systems of agents, each with what the simulator measures: a mean, and the half-width of its 95 %
interval. A claim holds (✓) or does not (✗) if the whole interval says so, and is undecided (?) otherwise. Of several
sizes or settings the worst decides, and settings at which it holds are named. `ceiling reproduce` writes this page.
";
const OWN: &str = "\n## What no claim says\n\nFound with the same scenarios, and expected to stay so.\n";

/// The claims of all scenarios by their sources, then the expectations that say why they hold; `None` if nobody claims
/// anything.
pub fn claims_markdown(scenarios: &[TestedScenario<'_>]) -> Option<String> {
    let mut by_source: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    let (mut own, mut counts) = (Vec::new(), [0; 3]);
    for TestedScenario { command, topologies, judged } in scenarios {
        let claims = judged.iter().filter(|judged| judged.statement.kind == StatementKind::Claim);
        let mut rows: BTreeMap<&str, String> = BTreeMap::new();
        for claim in claims {
            let source = claim.statement.source.as_deref().unwrap_or_default();
            *rows.entry(source).or_default() += &row(claim, topologies);
            counts[match claim.judgement.verdict {
                Verdict::Holds => 0,
                Verdict::DoesNotHold => 1,
                _ => 2,
            }] += 1;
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
            own.push(table(command, &found));
        }
    }
    if by_source.is_empty() {
        return None;
    }
    let [held, failed, open] = counts;
    let mut text = format!("{CLAIMS_TITLE}{INTRODUCTION}\n✓ {held} · ✗ {failed} · ? {open}\n");
    for (source, tables) in by_source {
        text += &format!("\n## {}\n{}", escaped(source), tables.concat());
    }
    if !own.is_empty() {
        text += &format!("{OWN}{}", own.concat());
    }
    Some(text)
}

/// Rows below the command that repeats them.
fn table(command: &str, rows: &str) -> String {
    format!("\n```sh\n{command}\n```\n\n{HEAD}{rows}")
}

fn row(judged: &Judged<'_>, topologies: &[&str]) -> String {
    let VerdictWords { mark, place, found, bounds } = VerdictWords::of(judged);
    let is_exact = judged.statement.bounds.lower == judged.statement.bounds.upper;
    let bounds = match bounds.split_once(", ") {
        Some((lower, _)) if is_exact => lower.replace('≥', "="),
        _ => bounds,
    };
    let place = if place.is_empty() { place } else { format!(" ({place})") };
    let why = judged.statement.why.as_deref().unwrap_or_default();
    let region = match judged.holds_at.as_str() {
        places if !places.is_empty() && judged.judgement.verdict != Verdict::Holds => {
            format!(" It holds at {places}.")
        }
        _ => String::new(),
    };
    let bounds = format!("{} {bounds}", measured(judged.statement, topologies));
    let fields = [&judged.statement.says, &bounds, &format!("{found}{place}"), &format!("{why}{region}")];
    format!("| {mark} | {} |\n", fields.map(|field| escaped(field.trim())).join(" | "))
}

/// What a statement is about: `hub CPU of hub`.
fn measured(statement: &Statement, topologies: &[&str]) -> String {
    let what = match statement.measure {
        Measure::Figure(metric) => metric.spoken(),
        Measure::Slope(metric) => format!("growth of {}", metric.spoken()),
        Measure::Ceiling => "ceiling".to_owned(),
        Measure::Crossover(metric) => format!("size of equal {}", metric.spoken()),
    };
    let name = |topology: usize| topologies[topology];
    match statement.subject {
        Subject::Topology(one) => format!("{what} of {}", name(one)),
        Subject::Ratio(one, other) => format!("{what} of {} ÷ {}", name(one), name(other)),
        Subject::Difference(one, other) if statement.measure.is_searched() => {
            format!("{what} of {} and {}", name(one), name(other))
        }
        Subject::Difference(one, other) => format!("{what} of {} − {}", name(one), name(other)),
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
            .unwrap_or_else(|mistakes| panic!("{mistakes}"))
    }

    #[test]
    fn claims_stand_by_their_source_with_what_was_measured() {
        let loaded = loaded();
        let judged = Judged::recorded(&loaded.base().statements, VERDICTS.as_bytes()).expect("its verdicts");
        let command = "ceiling run s.toml".to_owned();
        let text = claims_markdown(&[TestedScenario { command, topologies: vec!["hub"], judged }])
            .expect("there is a claim");
        assert!(text.contains("\n✓ 0 · ✗ 1 · ? 0\n"), "{text}");
        let claimed = "## Somebody\n\n```sh\nceiling run s.toml\n```\n";
        assert!(text.contains(claimed), "{text}");
        let row = "| ✗ | a\\|b &lt;i&gt; | hub CPU of hub &gt; 80 % | 4.00 ±0.10 % (N = 10) |  |\n";
        assert!(text.contains(row), "{text}");
        assert!(
            text.ends_with(
                "| ✓ | it is idle | hub CPU of hub ≤ 80 % | 4.00 ±0.10 % (N = 10) | there are few |\n"
            ),
            "{text}"
        );
    }

    #[test]
    fn verdicts_on_other_statements_are_not_taken() {
        let loaded = loaded();
        for other in [VERDICTS.replace("it is idle", "it is busy"), VERDICTS.replace("<= 0.8", "<= 0.7")] {
            assert!(Judged::recorded(&loaded.base().statements, other.as_bytes()).is_none());
        }
    }
}
