//! The datasets of a search, for CSV and JSON: ceilings, crossovers, per-replicate crossings and evaluations.

use ceiling_answer::answer::{Extent, SearchResult};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::analysis::{Fitted, ScalabilityLaw};
use ceiling_experiment::run::pooled_estimate;
use ceiling_search::search::Evaluation;
use ceiling_search::search::what_if::Searched;
use ceiling_wording::phrases::violations;
use ceiling_wording::terms::Terms;
use serde_json::json;

use super::dataset::{Dataset, Rows};
use crate::studies::CeilingStudy;

/// Returns a row per topology, with its ceiling, the predictions of theory and the fitted scalability law.
pub fn ceilings(study: &CeilingStudy<'_>) -> Dataset {
    let searched = match &study.searched {
        Searched::Agents => "agents",
        Searched::Load(key) | Searched::Need(key, _) => &key.key,
    };
    let rows = Rows::new(study.searches())
        .text("topology", "The topology's name.", |row| study.name(row.topology))
        .text("searched", "The search variable: `agents`, or a scenario key.", |_| searched)
        .text("unit", "The unit of the search variable.", |_| match study.searched {
            Searched::Agents if study.is_of_replayed_load() => "users".to_owned(),
            _ => study.unit().trim().to_owned(),
        })
        .number(
            "ceiling",
            "",
            "The value of the search variable at which the first limit is reached.",
            |row| Some(row.estimate()?.mean),
        )
        .number("half_width", "", "Half-width of the ceiling's 95 % confidence interval.", |row| {
            row.estimate()?.half_width
        })
        .count("replicates", "Number of replicates in the estimate.", |row| row.crossings().len() as u64)
        .text("ending", "How the search ended.", |row| ending(row))
        .number(
            "holds_at",
            "",
            "The value closest to the ceiling at which all limits were met. See `projected_from`.",
            |row| row.holds_at,
        )
        .number("breaks_at", "", "The value closest to the ceiling at which a limit was violated.", |row| {
            row.breaks_at
        })
        .text("broke_first", "The first limit to be violated.", |row| {
            row.broke_first.clone().unwrap_or_default()
        })
        .text("station", "The bottleneck at the ceiling.", |row| row.station.clone().unwrap_or_default())
        .truth(
            "latency_is_lower_bound",
            "Whether tasks were unfinished when the runs ended, which makes latencies lower bounds.",
            |row| row.is_censored,
        )
        .number("closed_form", "", "The ceiling predicted by theory.", |row| row.closed_form)
        .number("knee", "", "The capacity predicted by theory.", |row| row.predicted_capacity);
    let rows = with_answer_columns(study, with_scalability_columns(rows));
    with_projection_column(study, rows).finish()
}

/// Adds the events, the capacity, and what the answer says.
fn with_answer_columns<'a>(study: &CeilingStudy<'_>, rows: Rows<&'a SearchResult>) -> Rows<&'a SearchResult> {
    rows.count("events", "Events simulated.", |row| row.event_count)
        .number(
            "capacity",
            "",
            "The value of the search variable at which the bottleneck saturates.",
            |row| row.capacity,
        )
        .truth(
            "is_needed",
            "Whether `ceiling` is the fewest agents needed, rather than the most agents supported.",
            |row| row.is_need,
        )
        .number(
            "too_many",
            "",
            "If `is_needed`: the agent count above which a limit is violated again.",
            |row| row.too_many,
        )
        .text("answer", "The answer that `ceiling find` prints.", |row| {
            study.form_of(row.topology).unwrap_or_default().full().to_string().trim_end().to_owned()
        })
        .text("violation", "Why the work fails at the reported value. Empty if it succeeds.", |row| {
            violations(&row.violations, &Terms::default())
        })
}

/// Adds the column `projected_from`, if a row has a value for it.
fn with_projection_column<'a>(
    study: &CeilingStudy<'_>,
    rows: Rows<&'a SearchResult>,
) -> Rows<&'a SearchResult> {
    if study.searches().all(|row| row.projected_from.is_none()) {
        return rows;
    }
    let meaning = "The largest simulated value, if `holds_at` is projected from it.";
    rows.number("projected_from", "", meaning, |row| row.projected_from)
}

fn ending(row: &SearchResult) -> &'static str {
    match row.extent {
        Extent::Unknown => "unknown",
        _ if row.is_set_by_peak => "peak",
        _ => row.ending.name(),
    }
}

/// Adds the columns of the Universal Scalability Law fitted to throughput.
fn with_scalability_columns<'a>(rows: Rows<&'a SearchResult>) -> Rows<&'a SearchResult> {
    let fitted = |rows: Rows<&'a SearchResult>,
                  [name, error]: [&str; 2],
                  unit,
                  of: fn(&ScalabilityLaw) -> Fitted| {
        rows.number(name, unit, "A coefficient of the fitted Universal Scalability Law.", |row| {
            Some(of(row.law.as_ref()?).value)
        })
        .number(error, unit, "Standard error of the coefficient.", |row| of(row.law.as_ref()?).standard_error)
    };
    let rows = fitted(rows, ["alpha", "alpha_standard_error"], "1", |law| law.alpha);
    let rows = fitted(rows, ["beta", "beta_standard_error"], "1", |law| law.beta);
    let rows = fitted(rows, ["gamma_hz", "gamma_standard_error_hz"], "1/s", |law| law.gamma);
    let meaning =
        "The load at which throughput peaks: as simulated if a KV cache collapses, and otherwise as fitted.";
    rows.number("peak", "", meaning, |row| row.peak.or_else(|| row.law.as_ref()?.peak())).number(
        "law_sizes",
        "1",
        "Number of agent counts used in the fit.",
        |row| Some(row.law.as_ref()?.point_count as f64),
    )
}

/// Returns [`ceilings`] as the contents of `ceilings.csv`.
pub fn ceilings_csv(study: &CeilingStudy<'_>) -> Vec<u8> {
    ceilings(study).to_csv()
}

/// Returns [`ceilings`] and [`crossovers`] as one JSON object.
pub fn ceilings_json(study: &CeilingStudy<'_>) -> String {
    let scenario = &study.loaded.scenario;
    let document = json!({
        "scenario": scenario.name,
        "seed": scenario.seed,
        "ceilings": ceilings(study).to_json(),
        "crossovers": crossovers(study).to_json(),
        "answers": study.answers(),
    });
    serde_json::to_string_pretty(&document).expect("numbers and names can be written as JSON") + "\n"
}

/// A row per metric and pair of topologies.
pub fn crossovers(study: &CeilingStudy<'_>) -> Dataset {
    Rows::new(&study.crossovers)
        .text("metric", "The metric that is compared.", |row| row.metric.name())
        .text("topology", "The first topology of the pair.", |row| study.name(row.topologies.0))
        .text("other", "The second topology of the pair.", |row| study.name(row.topologies.1))
        .number("agents", "1", "The agent count at which the two topologies swap rank.", |row| {
            Some(row.found.estimate?.mean)
        })
        .number("half_width", "1", "Half-width of the crossover's 95 % confidence interval.", |row| {
            row.found.estimate?.half_width
        })
        .count("replicates", "Number of replicates in the estimate.", |row| {
            row.found.per_replicate.len() as u64
        })
        .text("ending", "How the search ended.", |row| row.found.ending.name())
        .text("smaller_below", "The topology with the lower metric value below the crossover.", |row| {
            let (one, other) = row.topologies;
            row.found.is_first_smaller.map_or("", |is_first| study.name(if is_first { one } else { other }))
        })
        .number("holds_at", "1", "The closest agent count run below the crossover.", |row| row.found.holds_at)
        .number("breaks_at", "1", "The closest agent count run above the crossover.", |row| {
            row.found.breaks_at
        })
        .count("events", "Events simulated.", |row| row.found.event_count)
        .finish()
}

/// Returns the value at which each replicate crosses the first violated limit. Replicates with the same number get the
/// same work under every topology, so their ceilings can be compared in pairs.
pub fn crossings(study: &CeilingStudy<'_>) -> Dataset {
    let crossings = study.searches().flat_map(|row| {
        row.crossings().iter().enumerate().map(move |(replicate, crossing)| (row, replicate, *crossing))
    });
    Rows::new(crossings)
        .text("topology", "The topology's name.", |(row, ..)| study.name(row.topology))
        .count("replicate", "The replicate number.", |(_, replicate, _)| *replicate as u64)
        .number("ceiling", "", "The value at which this replicate crosses the limit.", |(.., crossing)| {
            Some(*crossing)
        })
        .finish()
}

/// Returns a row for each value that the search evaluated, with the mean of every metric.
pub fn evaluations(study: &CeilingStudy<'_>) -> Dataset {
    let all = study.searches().flat_map(|row| row.evaluations().iter().map(move |one| (row, one)));
    Rows::new(all)
        .text("topology", "The topology's name.", |(row, _)| study.name(row.topology))
        .number("value", "", "The value of the search variable.", |(_, one)| Some(one.value))
        .optional_count("agents", "Number of agents. Empty if they come as needed.", |(_, one)| {
            study.loaded.scenario.agents.shown(one.agent_count).map(u64::from)
        })
        .count("replicates", "Number of replicates.", |(_, one)| one.runs.len() as u64)
        .text("status", "The worst status among the replicates.", |(_, one)| worst_status(one).name())
        .count("events", "Events simulated.", |(_, one)| {
            one.runs.iter().map(|run| run.summary.counts.events).sum::<u64>()
        })
        .leading_metrics(|(_, one), metric| mean(one, metric))
        .number("warm_up_s", "s", "Start of the measurement window.", |(_, one)| {
            Some(one.runs.first()?.summary.warm_up_s)
        })
        .number(
            "duration_s",
            "s",
            "End of the measurement window, unless it is that of a log or a backlog.",
            |(_, one)| {
                let scenario = &*study.loaded.scenario.length().long_enough();
                scenario.length().duration_min().map(|_| one.closes_s(scenario))
            },
        )
        .trailing_metrics(|(_, one), metric| mean(one, metric))
        .finish()
}

/// Returns [`evaluations`] as the contents of `evaluations.csv`.
pub fn evaluations_csv(study: &CeilingStudy<'_>) -> Vec<u8> {
    evaluations(study).to_csv()
}

fn worst_status(one: &Evaluation) -> RunStatus {
    one.runs.iter().map(|run| run.summary.status).max().unwrap_or(RunStatus::Complete)
}

fn mean(one: &Evaluation, metric: MetricKey) -> Option<f64> {
    pooled_estimate(&one.runs, metric).map(|estimate| estimate.mean)
}
