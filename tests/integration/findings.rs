//! Generates the tables of `results/findings.md`, and checks that they match the committed results.
//!
//! A marker `<!-- table: SCENARIO; POINTS; METRIC, … -->` precedes each table. The table has a row for each topology, and
//! a column for each metric at each point. Points are agent counts, or values of the first axis if the scenario has a
//! sweep. With `combinations` instead of `table`, points are always agent counts, and each combination of swept values
//! has its own rows. A last field `; without TEXT, …` omits the rows whose names contain a `TEXT`.
//! `UPDATE_RESULTS=1` rewrites the tables.
//!
//! Most `summary.csv` files are not committed. The tables are built from excerpts of them in `results/cited`.

mod excerpt;

use std::collections::BTreeMap;
use std::fs;

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{rounded, with_separators};
use ceiling_testing::in_repository;
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::integer;

const PAGE: &str = "results/findings.md";

/// Headings for the metrics whose labels are unclear without their descriptions, and for the keys of sweep axes.
const HEADINGS: [(&str, &str); 13] = [
    ("throughput_hz", "tasks/s"),
    ("reuse_ratio", "answers reused"),
    ("wrong_by_reuse_ratio", "answers made wrong"),
    ("given_up_ratio", "failed requests"),
    ("synthesis_paths_potential_count", "possible pairs"),
    ("synthesis_paths_in_window_count", "pairs used in a minute"),
    ("model.accounting.finishes_abandoned_calls", "finishes abandoned calls"),
    ("workload.arrivals.closed.think.exponential.mean", "think time"),
    ("workload.problems.families", "fields"),
    ("workload.problems.specialisation", "tasks in an agent's own field"),
    ("model.queue_capacity", "queue capacity"),
    ("workload.queries.preset", "queries"),
    ("topology", "design"),
];

/// The table that a marker describes.
struct TableSpec {
    /// Whether each combination of swept values has its own rows.
    has_combinations: bool,
    scenario: String,
    points: Vec<String>,
    metrics: Vec<String>,
    /// A row is omitted if its name contains one of these texts.
    omitted: Vec<String>,
}

/// The contents of a `summary.csv`, indexed for one table.
struct Summary {
    /// The headings of the columns that identify a row, separated by ` | `.
    heading: String,
    /// Whether the points are agent counts rather than values of a sweep axis.
    is_by_agents: bool,
    /// The mean and the half-width of its confidence interval, by row name, point and metric.
    values: BTreeMap<(String, String, String), (String, String)>,
    /// The row names in order. With combinations, the swept values precede the topology.
    topologies: Vec<String>,
}

fn parse_marker(line: &str) -> Option<TableSpec> {
    let (kind, inner) = line.strip_prefix("<!-- ")?.strip_suffix(" -->")?.split_once(": ")?;
    let has_combinations = kind == "combinations";
    if !has_combinations && kind != "table" {
        return None;
    }
    let (inner, omitted) = inner.split_once("; without ").unwrap_or((inner, ""));
    let omitted = omitted.split_terminator(", ").map(str::to_owned).collect();
    let mut parts = inner.split("; ");
    let mut list = || parts.next().map(|part| part.split(", ").map(str::to_owned).collect::<Vec<_>>());
    let (scenario, points, metrics) = (list()?.concat(), list()?, list()?);
    Some(TableSpec { has_combinations, scenario, points, metrics, omitted })
}

/// Reads `csv`, which is a `summary.csv` or an excerpt of it.
fn summary(TableSpec { scenario, has_combinations, .. }: &TableSpec, csv: &str) -> Summary {
    let mut reader = csv::Reader::from_reader(csv.as_bytes());
    let headers = reader.headers().expect("the summary has a header").clone();
    let column = |name: &str| {
        headers
            .iter()
            .position(|header| header == name)
            .unwrap_or_else(|| panic!("the summary of {scenario} has no column {name}"))
    };
    // The columns of sweep axes precede `topology`.
    let is_by_agents = column("topology") == 0 || *has_combinations;
    let point = if is_by_agents { column("agents") } else { 0 };
    let first_name = if *has_combinations { 0 } else { column("topology") };
    let names = first_name..column("topology") + 1;
    let heading = names.clone().map(|index| label(&headers[index])).collect::<Vec<_>>().join(" | ");
    let mut found = Summary { heading, is_by_agents, values: BTreeMap::new(), topologies: Vec::new() };
    for record in reader.records() {
        let record = record.expect("the row is valid");
        let field = |index: usize| record[index].to_owned();
        let topology = names.clone().map(field).collect::<Vec<_>>().join(" | ");
        if !found.topologies.contains(&topology) {
            found.topologies.push(topology.clone());
        }
        let key = (topology, field(point), field(column("metric")));
        found.values.insert(key, (field(column("mean")), field(column("half_width"))));
    }
    found
}

/// The readable name of a CSV column or a metric.
fn label(name: &str) -> String {
    match HEADINGS.iter().find(|(column, _)| *column == name) {
        Some((_, heading)) => (*heading).to_owned(),
        None => MetricKey::named(name).map_or_else(|| name.to_owned(), MetricKey::spoken),
    }
}

/// A column heading, such as `failed requests with 600 agents`. A table with one point does not repeat it.
fn column_heading(spec: &TableSpec, metric: &str, point: &str, is_by_agents: bool) -> String {
    match () {
        () if spec.points.len() == 1 => label(metric),
        () if is_by_agents => format!("{} with {} agents", label(metric), with_separators(point)),
        () if label(point) == point => format!("{} at {point}", label(metric)),
        () => format!("{} {}", label(metric), label(point)),
    }
}

/// A mean with two digits and its unit. A count without any variance is exact, and a missing value is a dash.
fn shown(metric: &str, mean: &str, half_width: &str) -> String {
    let Ok(value) = mean.parse::<f64>() else { return "–".to_owned() };
    match () {
        () if metric.ends_with("_ratio") => {
            format!("{} %", integer(rounded((1e3 * value).round() / 10.0, 2)))
        }
        () if metric.ends_with("_s_mean") => Notation::Seconds.number(value, 2),
        () if metric.ends_with("_count") && half_width == "0" => integer(value),
        () => integer(rounded(value, 2)),
    }
}

fn table(spec: &TableSpec, csv: &str) -> String {
    let summary = summary(spec, csv);
    let is_by_agents = summary.is_by_agents;
    let headings = spec.metrics.iter().flat_map(|metric| {
        spec.points.iter().map(move |point| column_heading(spec, metric, point, is_by_agents))
    });
    let headings: Vec<String> = headings.collect();
    let names = " --- |".repeat(summary.heading.split(" | ").count());
    let mut text = format!(
        "| {} | {} |\n|{names}{}\n",
        summary.heading,
        headings.join(" | "),
        " ---: |".repeat(headings.len())
    );
    let is_shown = |name: &&String| !spec.omitted.iter().any(|text| name.contains(text));
    for topology in summary.topologies.iter().filter(is_shown) {
        let cells = spec.metrics.iter().flat_map(|metric| {
            spec.points.iter().map(|point| {
                let key = (topology.clone(), point.clone(), metric.clone());
                let (mean, half_width) = summary.values.get(&key).cloned().unwrap_or_default();
                shown(metric, &mean, &half_width)
            })
        });
        let cells: Vec<String> = cells.collect();
        // A table of combinations omits rows without any value.
        if !spec.has_combinations || cells.iter().any(|cell| cell != "–") {
            text.push_str(&format!("| {topology} | {} |\n", cells.join(" | ")));
        }
    }
    text
}

/// Returns `text` with every table regenerated from the results.
fn with_current_tables(text: &str) -> String {
    let mut written = String::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        written.push_str(line);
        written.push('\n');
        if let Some(spec) = parse_marker(line) {
            while lines.next_if(|line| line.starts_with('|')).is_some() {}
            written.push_str(&table(&spec, &excerpt::read(&spec.scenario)));
        }
    }
    written
}

#[test]
fn the_tables_match_the_committed_results() {
    let is_update = std::env::var_os("UPDATE_RESULTS").is_some();
    let path = in_repository(PAGE);
    let text = fs::read_to_string(&path).expect("the page exists");
    let mut by_scenario: BTreeMap<String, Vec<TableSpec>> = BTreeMap::new();
    for spec in text.lines().filter_map(parse_marker) {
        by_scenario.entry(spec.scenario.clone()).or_default().push(spec);
    }
    assert!(!by_scenario.is_empty(), "{PAGE} has tables");
    for (scenario, tables) in &by_scenario {
        excerpt::check(scenario, tables, is_update);
    }
    let expected = with_current_tables(&text);
    if is_update {
        fs::write(&path, &expected).expect("the page can be written");
    } else {
        assert!(text == expected, "{PAGE} does not match the results: run results/reproduce");
    }
}

#[test]
fn there_are_at_most_ten_findings_each_with_a_picture_or_a_table() {
    let page = fs::read_to_string(in_repository(PAGE)).expect("the page exists");
    let findings: Vec<&str> = page.split("\n## ").skip(1).collect();
    assert!((1..=10).contains(&findings.len()));
    assert!(findings.iter().all(|text| text.contains("\n![") || text.contains("\n| ")));
}
