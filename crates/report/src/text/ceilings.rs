//! The terminal output of `ceiling find`: the answers, the table of ceilings, and the details for `--verbose`.

use ceiling_answer::answer::{Extent, SearchResult};
use ceiling_answer::session::CrossoverRow;
use ceiling_experiment::analysis::{Fitted, ScalabilityLaw};
use ceiling_numbers::with_separators;
use ceiling_search::search::what_if::Searched;
use ceiling_search::search::{Ending, SPARSE_REPLICATES_MAX};
use ceiling_wording::ceiling_value::CeilingValue;
use ceiling_wording::document::{Document, Table, WIDTH};
use ceiling_wording::notation::{ceiling_estimate, exact};
use ceiling_wording::phrases::limit_label;
use ceiling_wording::terms::Terms;

use crate::studies::CeilingStudy;

/// The verdicts and notes of `ceiling find`.
pub fn ceiling_answers(study: &CeilingStudy<'_>) -> Document {
    study.form().full()
}

/// Formats the answer and a table row for each topology, followed by any crossovers and notes.
pub fn ceiling_table(study: &CeilingStudy<'_>) -> Document {
    ceiling_answers(study) + main_table(study) + crossovers(study) + notes(study)
}

/// Like [`ceiling_table`], for one screen: the answer has only the notes that fit, and no line is too wide.
pub fn brief_ceiling_table(study: &CeilingStudy<'_>) -> Document {
    let brief = study.form().brief();
    let footer = if brief.omitted_count > 0 {
        format!("\n{}", brief.footer("the details of the search"))
    } else {
        String::new()
    };
    brief.text + main_table(study) + (crossovers(study) + notes(study)).brief() + footer
}

/// Like [`ceiling_table`], with details on the searches, the predictions of theory and the fitted scalability law.
pub fn verbose_ceiling_table(study: &CeilingStudy<'_>) -> Document {
    let details = details_table(study) + scalability_table(study);
    ceiling_answers(study) + main_table(study) + crossovers(study) + details + notes(study)
}

fn main_table(study: &CeilingStudy<'_>) -> Document {
    let is_users = study.searched == Searched::Agents && study.loaded.scenario.agents_are_users();
    // The trailing empty column keeps the capacity right-aligned.
    let heading =
        ["topology", &value_heading(study), "requirement", "bottleneck", "capacity", ""].map(str::to_owned);
    let rows = study.searches().map(|row| {
        let limit = row.broke_first.as_deref();
        vec![
            study.name(row.topology).to_owned(),
            value(row, &study.unit()),
            if row.ends_in_deadlock { "deadlock".to_owned() } else { limit.map_or_else(dash, limit_label) },
            limit.and(row.bottleneck.as_ref()).map_or_else(dash, |one| Terms::default().bottleneck(one)),
            row.capacity.map_or_else(dash, |capacity| {
                exact(if is_users { capacity.floor() } else { capacity }) + &study.unit()
            }),
            String::new(),
        ]
    });
    let mut rows: Vec<Vec<String>> = std::iter::once(heading.to_vec()).chain(rows).collect();
    let table = Table::new(rows.clone(), &[true, false, true, true]);
    if table.width() <= WIDTH {
        return Document::gap() + table;
    }
    // The answer also names a requirement other than the default one.
    rows.iter_mut().for_each(|row| drop(row.remove(2)));
    Document::gap() + Table::new(rows, &[true, false, true])
}

fn details_table(study: &CeilingStudy<'_>) -> Document {
    // Theory predicts only agent counts.
    let theory_column_count = if study.searched == Searched::Agents { 2 } else { 0 };
    let line = |name: &str, theory: [String; 2], replicates: &str, ending: &str| {
        let theory = theory.into_iter().take(theory_column_count);
        std::iter::once(name.to_owned())
            .chain(theory)
            .chain([replicates, ending].map(str::to_owned))
            .collect()
    };
    let theory = ["ceiling predicted by theory", "capacity predicted by theory"].map(str::to_owned);
    let mut rows: Vec<Vec<String>> = vec![line("topology", theory, "replicates", "search result")];
    for row in study.searches() {
        let theory = [row.closed_form, row.predicted_capacity];
        let theory = theory.map(|value| value.map_or_else(dash, exact));
        let replicates = replicate_count(row).to_string();
        let ending = match row.extent {
            Extent::Unknown => "no limit is known",
            _ if row.is_set_by_peak => "set by the peak",
            _ => ending_label(row.ending),
        };
        rows.push(line(study.name(row.topology), theory, &replicates, ending));
    }
    Document::gap() + Table::new(rows, &[true])
}

fn value_heading(study: &CeilingStudy<'_>) -> String {
    match &study.searched {
        Searched::Agents if study.searches().all(|row| row.is_need) => "agents needed".to_owned(),
        Searched::Agents => format!("ceiling ({})", study.size_noun()),
        Searched::Load(_) if study.is_of_requests() => "ceiling (requests)".to_owned(),
        Searched::Load(key) => format!("ceiling ({})", short_key(&key.key)),
        Searched::Need(key, _) => format!("{} needed", short_key(&key.key)),
    }
}

/// The largest number of replicates at any value that the search evaluated.
fn replicate_count(row: &SearchResult) -> usize {
    row.evaluations().iter().map(|one| one.runs.len()).max().unwrap_or(0)
}

/// The last two segments of a key, such as `hub cores`.
fn short_key(key: &str) -> String {
    let steps: Vec<&str> = key.split('.').collect();
    steps[steps.len().saturating_sub(2)..].join(" ")
}

/// The ceiling with its interval, or the bounds that the search established.
fn value(row: &SearchResult, unit: &str) -> String {
    let at = |value: Option<f64>| value.map_or_else(dash, |value| format!("{}{unit}", exact(value)));
    match row.extent {
        Extent::Unknown => "unknown".to_owned(),
        Extent::FailsAt(value) => format!("work fails at {}", at(Some(value))),
        Extent::Undecided => "undecided".to_owned(),
        Extent::Estimated => {
            row.amount.as_ref().map_or_else(dash, |amount| CeilingValue::of(amount).short(unit))
        }
        Extent::LeastIsEnough(least) => format!("{least}{unit} is enough"),
        Extent::Exact => at(row.holds_at),
        Extent::AtMost => format!("at most {}", at(row.holds_at)),
        Extent::AtLeast if row.projected_from.is_some() => {
            format!("at least {} (projected)", at(row.holds_at))
        }
        Extent::AtLeast => format!("at least {}", at(row.holds_at)),
        Extent::Between => format!("between {} and {}", at(row.holds_at), at(row.breaks_at)),
        Extent::Below => format!("below {}", at(row.breaks_at)),
        Extent::NeverMet => format!("requirements not met at {}", at(row.breaks_at)),
    }
}

fn ending_label(ending: Ending) -> &'static str {
    match ending {
        Ending::Precise => "precision reached",
        Ending::BudgetSpent => "budget exhausted",
        Ending::HoldsThroughout => "no crossing in range",
        Ending::NeverHolds => "requirements never met",
        Ending::WholeNumbers => "resolved to an integer",
        Ending::OutOfRange => "next value is invalid",
        Ending::NoCurve => "no estimate",
    }
}

/// The largest relative error at which a fit is accepted.
const FIT_ERROR_RATIO_MAX: f64 = 0.1;

/// The Universal Scalability Law fitted to each topology, with a note on poor fits.
fn scalability_table(study: &CeilingStudy<'_>) -> Document {
    let rate_unit = study.rate_unit();
    let [gamma, peak] = ["γ", "peak"].map(|name| format!("{name} ({})", study.terms().rate_label()));
    let names =
        ["topology", "contention α", "coherency β", &gamma, "peak (agents)", &peak, "points", "max. error"];
    let laws = study.searches().filter_map(|row| Some((study.name(row.topology), row.law.as_ref()?)));
    let laws: Vec<(&str, &ScalabilityLaw)> = laws.collect();
    if laws.is_empty() {
        return Document::default();
    }
    let rows = laws.iter().map(|(name, law)| {
        let peak = law.peak().filter(|_| law.error_ratio_max <= FIT_ERROR_RATIO_MAX);
        let peaks = [peak, peak.map(|peak| law.throughput(peak) * rate_unit.seconds())];
        let mut fields = vec![(*name).to_owned()];
        fields.extend([
            fitted(law.alpha, 1.0),
            fitted(law.beta, 1.0),
            fitted(law.gamma, rate_unit.seconds()),
        ]);
        fields.extend(peaks.map(|value| value.map_or_else(dash, four_digits)));
        fields
            .extend([law.point_count.to_string(), format!("{} %", two_digits(100.0 * law.error_ratio_max))]);
        fields
    });
    let rows: Vec<Vec<String>> = [names.map(str::to_owned).to_vec()].into_iter().chain(rows).collect();
    let unfit = laws.iter().filter(|(_, law)| law.error_ratio_max > FIT_ERROR_RATIO_MAX);
    let unfit: Vec<&str> = unfit.map(|(name, _)| *name).collect();
    let note = match unfit.is_empty() {
        true => String::new(),
        false => format!(
            "poor fit ({}): throughput flattens more sharply at saturation than the law can model\n",
            unfit.join(", ")
        ),
    };
    let title = "Universal Scalability Law for N agents (standard errors in parentheses)";
    let heading = format!("\n{title}\nthroughput = γN ÷ (1 + α(N − 1) + βN(N − 1))");
    Document::from(heading) + Table::new(rows, &[true]) + note
}

/// Formats a coefficient and its standard error, both multiplied by `factor`.
fn fitted(fitted: Fitted, factor: f64) -> String {
    let error = fitted.standard_error.map(|error| format!(" ({})", two_digits(error * factor)));
    format!("{}{}", four_digits(fitted.value * factor), error.unwrap_or_default())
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

/// The table of the agent counts at which two topologies swap rank.
fn crossovers(study: &CeilingStudy<'_>) -> Document {
    if study.crossovers.is_empty() {
        return Document::default();
    }
    let names = [
        "metric",
        "lower with fewer agents",
        "lower with more agents",
        "crossover (agents)",
        "replicates",
        "search result",
    ];
    let rows = study.crossovers.iter().map(|row| crossover(study, row));
    let rows: Vec<Vec<String>> = [names.map(str::to_owned).to_vec()].into_iter().chain(rows).collect();
    Document::gap() + Table::new(rows, &[true, true, true, false, false, true])
}

fn crossover(study: &CeilingStudy<'_>, row: &CrossoverRow) -> Vec<String> {
    let (found, (one, other)) = (&row.found, row.topologies);
    let below = found.is_first_smaller.map(|is_first| if is_first { one } else { other });
    // Without a crossover, the other topology never becomes the lower one.
    let above = found.is_first_smaller.filter(|_| found.estimate.is_some());
    let above = above.map(|is_first| if is_first { other } else { one });
    let name =
        |topology: Option<usize>| topology.map_or_else(dash, |topology| study.name(topology).to_owned());
    let at = match (found.estimate, found.ending) {
        (Some(estimate), _) => ceiling_estimate(estimate),
        (None, Ending::HoldsThroughout) => {
            format!("none up to {}", found.holds_at.map_or_else(dash, exact))
        }
        (None, _) => dash(),
    };
    vec![
        row.metric.spoken(),
        name(below),
        name(above),
        at,
        found.per_replicate.len().to_string(),
        ending_label(found.ending).to_owned(),
    ]
}

/// Notes on missing metrics, undetected warm-ups, censored runs and exhausted budgets.
fn notes(study: &CeilingStudy<'_>) -> String {
    let question = &study.loaded.scenario.ceiling;
    let mut notes = Vec::new();
    for row in study.searches() {
        for limit in &row.unchecked {
            notes.push(format!(
                "{}: the requirement {limit:?} was not checked, because no run has a value for its metric",
                study.name(row.topology),
                limit = limit_label(&limit.text)
            ));
        }
        let without_start = &row.values_without_start;
        if let (Some(first), Some(last)) = (without_start.first(), without_start.last()) {
            let (name, unit, count) = (study.name(row.topology), study.unit(), without_start.len());
            let (first, last) = (exact(*first), exact(*last));
            notes.push(format!(
                "{name}: the end of the warm-up was not detected at {count} of the values tested ({first}{unit} to \
                 {last}{unit}), so the first half of those runs was discarded. Increase `duration`."
            ));
        }
        if row.is_censored {
            let name = study.name(row.topology);
            notes.push(format!(
                "{name}: some work was unfinished at the end of the drain period, so latencies are lower bounds \
                 and the ceiling may be lower."
            ));
        }
    }
    let cut_short =
        || study.searches().filter(|row| row.ending == Ending::BudgetSpent && !row.is_unsettled());
    if cut_short().any(SearchResult::is_sparse) {
        notes.push(format!(
            "The search stopped at {} replicates, because each run completes little work. A longer `duration` \
             narrows the interval.",
            with_separators(&SPARSE_REPLICATES_MAX.to_string())
        ));
    }
    if !cut_short().all(SearchResult::is_sparse) {
        let [per_topology, per_run] = [question.event_count_max, study.loaded.scenario.budget.events]
            .map(|count| with_separators(&count.to_string()));
        notes.push(format!(
            "The search exhausted its event budget of {per_topology} per topology (`--events-max`) or {per_run} \
             per run (`[budget]`)."
        ));
    }
    let text: String = notes.iter().map(|note| format!("{note}\n")).collect();
    if text.is_empty() { text } else { format!("\n{text}") }
}

fn dash() -> String {
    "–".to_owned()
}
