//! Table: the ceilings, for people.

use ceiling_core::quantities::listed;
use ceiling_study::analysis::{Fitted, ScalabilityLaw};
use ceiling_study::experiment::Ending;

use super::super::table::{Notation, aligned};
use super::answer::answers;
use super::{CeilingRow, CeilingStudy, CrossoverRow, Searched, exact};

/// The ceiling of each topology, the scalability laws, and the crossovers.
pub fn ceiling_table(study: &CeilingStudy<'_>) -> String {
    let columns: Vec<Column> = COLUMNS.into_iter().filter(|column| is_shown(study, column)).collect();
    let heading = columns.iter().map(|column| match column.heading {
        VALUE => value_heading(study),
        heading => heading.to_owned(),
    });
    let mut rows: Vec<Vec<String>> = vec![heading.collect()];
    rows.extend(study.ceilings.iter().map(|row| {
        let field = |column: &Column| (column.field)(study, row).unwrap_or_else(dash);
        columns.iter().map(field).collect()
    }));
    let is_left: Vec<bool> = columns.iter().map(|column| column.is_words).collect();
    [answers(study), "\n".to_owned(), aligned(&rows, &is_left), laws(study), crossovers(study), notes(study)]
        .concat()
}

/// A column of the first table.
#[derive(Clone, Copy)]
struct Column {
    heading: &'static str,
    is_words: bool,
    /// Whether it is only for searches over the size.
    is_of_sizes: bool,
    field: fn(&CeilingStudy<'_>, &CeilingRow) -> Option<String>,
}

/// The column whose heading is the variable of the search.
const VALUE: &str = "ceiling N*";

const COLUMNS: [Column; 10] = [
    Column::of("topology", true, |study, row| Some(study.name(row.topology).to_owned())),
    Column::of(VALUE, false, |study, row| Some(value(study, row))),
    Column::of_sizes("agents", |_, row| whole(row)),
    Column::of("breaks first", true, |_, row| Some(row.found.broke_first.as_ref()?.text().to_owned())),
    Column::of("at", true, |_, row| row.found.station.clone().filter(|_| row.found.broke_first.is_some())),
    Column::of("full at", false, |study, row| {
        Some(format!("{}{}", exact(row.found.capacity()?), study.unit()))
    }),
    Column::of_sizes("closed form", |study, row| Some(exact(study.closed_form(row)?))),
    Column::of_sizes("knee", |study, row| Some(exact(study.knee(row)?))),
    Column::of("replicates", false, |_, row| Some(replicate_count(row).to_string())),
    Column::of("search", true, |_, row| Some(ended(row.found.ending).to_owned())),
];

impl Column {
    const fn of(
        heading: &'static str,
        is_words: bool,
        field: fn(&CeilingStudy<'_>, &CeilingRow) -> Option<String>,
    ) -> Column {
        Column { heading, is_words, is_of_sizes: false, field }
    }

    const fn of_sizes(
        heading: &'static str,
        field: fn(&CeilingStudy<'_>, &CeilingRow) -> Option<String>,
    ) -> Column {
        Column { heading, is_words: false, is_of_sizes: true, field }
    }
}

fn is_shown(study: &CeilingStudy<'_>, column: &Column) -> bool {
    study.searched == Searched::Agents || !column.is_of_sizes
}

fn value_heading(study: &CeilingStudy<'_>) -> String {
    match &study.searched {
        Searched::Agents if study.ceilings.iter().all(|row| row.found.is_need) => "agents needed".to_owned(),
        Searched::Agents => VALUE.to_owned(),
        Searched::Load(key) => last_words(&key.key),
        Searched::Need(key, _) => format!("{} needed", last_words(&key.key)),
    }
}

/// The most agents that are carried, as a whole number.
fn whole(row: &CeilingRow) -> Option<String> {
    let found = Some(&row.found).filter(|found| found.violation().is_none())?;
    found.whole().map(|whole| whole.to_string()).or_else(|| Some(found.holds_at?.to_string()))
}

/// The most runs that any value took.
fn replicate_count(row: &CeilingRow) -> usize {
    row.found.evaluations.iter().map(|one| one.runs.len()).max().unwrap_or(0)
}

/// The last words of a key; with `mean` or `median` also the word before.
fn last_words(key: &str) -> String {
    let steps: Vec<&str> = key.split('.').collect();
    steps[steps.len().saturating_sub(2)..].join(" ")
}

/// The ceiling with its interval, or why there is none.
fn value(study: &CeilingStudy<'_>, row: &CeilingRow) -> String {
    let (found, unit) = (&row.found, study.unit());
    if let Some(check) = found.check().filter(|check| !check.violations.is_empty()) {
        return format!("work fails at {}{unit}", exact(check.value));
    }
    if let Some(estimate) = found.estimate {
        return format!("{}{unit}", Notation::Plain.short_estimate(study.told(found, estimate)));
    }
    let at = |value: Option<f64>| value.map_or_else(dash, |value| format!("{}{unit}", exact(value)));
    match (found.ending, &study.searched) {
        (Ending::HoldsThroughout, Searched::Need(_, (min, _))) => format!("{min}{unit} is enough"),
        (Ending::HoldsThroughout, _) if found.is_need => format!("{} at most", at(found.holds_at)),
        (Ending::HoldsThroughout, _) => format!("none up to {}", at(found.holds_at)),
        (Ending::NeverHolds, Searched::Agents) if !found.is_need => {
            format!("not even {}", at(found.breaks_at))
        }
        (Ending::NeverHolds, _) => format!("none, not at {}", at(found.breaks_at)),
        (Ending::Precise | Ending::WholeNumbers, _) => at(found.holds_at),
        (Ending::BudgetSpent | Ending::OutOfRange | Ending::NoCurve, _) if found.breaks_at.is_some() => {
            format!("from {} to {}", at(found.holds_at), at(found.breaks_at))
        }
        (Ending::BudgetSpent | Ending::OutOfRange | Ending::NoCurve, _) => {
            format!("above {}", at(found.holds_at))
        }
    }
}

fn ended(ending: Ending) -> &'static str {
    match ending {
        Ending::Precise => "precise",
        Ending::BudgetSpent => "events spent",
        Ending::HoldsThroughout => "nothing breaks",
        Ending::NeverHolds => "nothing holds",
        Ending::WholeNumbers => "to whole numbers",
        Ending::OutOfRange => "no such value",
        Ending::NoCurve => "no crossing",
    }
}

/// The largest relative error of a law that counts as a fit.
const LAW_ERROR_RATIO_MAX: f64 = 0.1;

/// The scalability law of each topology that has one, and where it does not fit.
fn laws(study: &CeilingStudy<'_>) -> String {
    let names = ["topology", "contention α", "coherency β", "alone γ", "peak at N", "tasks/s there"];
    let names = names.into_iter().chain(["sizes", "off by up to"]);
    let laws = study.ceilings.iter().filter_map(|row| Some((study.name(row.topology), study.law(row)?)));
    let laws: Vec<(&str, ScalabilityLaw)> = laws.collect();
    if laws.is_empty() {
        return String::new();
    }
    let rows = laws.iter().map(|(name, law)| {
        let peak = law.peak().filter(|_| law.error_ratio_max <= LAW_ERROR_RATIO_MAX);
        let peaks = [peak, peak.map(|peak| law.throughput(peak))];
        let mut fields = vec![(*name).to_owned()];
        fields.extend([law.alpha, law.beta, law.gamma].map(fitted));
        fields.extend(peaks.map(|value| value.map_or_else(dash, four_digits)));
        fields.extend([law.point_count.to_string(), percent(law.error_ratio_max)]);
        fields
    });
    let rows: Vec<Vec<String>> = [names.map(str::to_owned).collect()].into_iter().chain(rows).collect();
    let is_left: Vec<bool> = (0..rows[0].len()).map(|column| column == 0).collect();
    let unfit = laws.iter().filter(|(_, law)| law.error_ratio_max > LAW_ERROR_RATIO_MAX);
    let unfit: Vec<&str> = unfit.map(|(name, _)| *name).collect();
    let note = match unfit.is_empty() {
        true => String::new(),
        false => format!(
            "the law does not fit {}: where something is full, throughput bends sharply\n",
            listed(&unfit, "and")
        ),
    };
    format!("\nX(N) = γN ÷ (1 + α(N − 1) + βN(N − 1))\n{}{note}", aligned(&rows, &is_left))
}

/// A share in percent, with two digits.
fn percent(ratio: f64) -> String {
    format!("{} %", two_digits(100.0 * ratio))
}

/// A parameter and its standard error in brackets.
fn fitted(fitted: Fitted) -> String {
    let error = fitted.standard_error.map(|error| format!(" ({})", two_digits(error)));
    format!("{}{}", four_digits(fitted.value), error.unwrap_or_default())
}

fn four_digits(value: f64) -> String {
    in_digits(value, 4)
}

fn two_digits(value: f64) -> String {
    in_digits(value, 2)
}

/// Formats with at most `digits` significant digits, and with an exponent if the number is very small.
fn in_digits(value: f64, digits: usize) -> String {
    let rounded = ceiling_numbers::rounded(value, digits);
    if rounded != 0.0 && rounded.abs() < 1e-3 { format!("{rounded:e}") } else { rounded.to_string() }
}

/// Where topologies change places.
fn crossovers(study: &CeilingStudy<'_>) -> String {
    if study.crossovers.is_empty() {
        return String::new();
    }
    let names = ["change places in", "smaller below", "smaller above", "at N", "replicates", "search"];
    let rows = study.crossovers.iter().map(|row| crossover(study, row));
    let rows: Vec<Vec<String>> = [names.map(str::to_owned).to_vec()].into_iter().chain(rows).collect();
    format!("\n{}", aligned(&rows, &[true, true, true, false, false, true]))
}

fn crossover(study: &CeilingStudy<'_>, row: &CrossoverRow) -> Vec<String> {
    let (found, (one, other)) = (&row.found, row.topologies);
    let below = found.is_first_smaller.map(|is_first| if is_first { one } else { other });
    // Above is another only where they change places.
    let above = found.is_first_smaller.filter(|_| found.estimate.is_some());
    let above = above.map(|is_first| if is_first { other } else { one });
    let name =
        |topology: Option<usize>| topology.map_or_else(dash, |topology| study.name(topology).to_owned());
    let at = match (found.estimate, found.ending) {
        (Some(estimate), _) => Notation::Plain.short_estimate(estimate),
        (None, Ending::HoldsThroughout) => {
            format!("none up to {}", found.holds_at.map_or_else(dash, |at| at.to_string()))
        }
        (None, _) => dash(),
    };
    vec![
        row.metric.name().to_owned(),
        name(below),
        name(above),
        at,
        found.per_replicate.len().to_string(),
        ended(found.ending).to_owned(),
    ]
}

/// Explanations of columns whose headings are not clear.
fn notes(study: &CeilingStudy<'_>) -> String {
    let question = &study.loaded.scenario.ceiling;
    let mut notes = Vec::new();
    for row in &study.ceilings {
        for limit in &row.found.unmeasured {
            notes.push(format!(
                "{}: no run has a figure for {limit:?}",
                study.name(row.topology),
                limit = limit.text
            ));
        }
        let without_start = row.found.values_without_start();
        if let (Some(first), Some(last)) = (without_start.first(), without_start.last()) {
            let (name, unit, count) = (study.name(row.topology), study.unit(), without_start.len());
            let (first, last) = (exact(*first), exact(*last));
            notes.push(format!(
                "{name}: no end of the warm-up was found at {count} of the values tried, between {first}{unit} and {last}{unit}: half of those runs is left out; longer runs show it"
            ));
        }
        if row.found.is_censored {
            let name = study.name(row.topology);
            notes.push(format!(
                "{name}: tasks were not done at the end of the drain: latencies are lower bounds, and the ceiling may be lower"
            ));
        }
    }
    if study.ceilings.iter().any(|row| row.found.ending == Ending::BudgetSpent) {
        let count = question.event_count_max;
        notes.push(format!(
            "events spent: {count} for each topology, or {} for a run, are not enough; `--events-max` and `[budget]` allow more",
            study.loaded.scenario.budget.events
        ));
    }
    let text: String = notes.iter().map(|note| format!("{note}\n")).collect();
    if text.is_empty() { text } else { format!("\n{text}") }
}

fn dash() -> String {
    "–".to_owned()
}
