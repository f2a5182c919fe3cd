//! Records: ceilings, the crossings of single replicates, and all evaluations, as CSV and JSON.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_study::analysis::{Fitted, ScalabilityLaw};
use ceiling_study::experiment::{Evaluation, pooled_estimate};
use serde_json::json;

use super::super::dataset::{Dataset, Rows};
use super::answer::{answer, violation};
use super::{CeilingRow, CeilingStudy, Searched};

/// A row per topology, with the 95 % half-width, the closed form and the scalability law.
pub fn ceilings(study: &CeilingStudy<'_>) -> Dataset {
    let searched = match &study.searched {
        Searched::Agents => "agents",
        Searched::Load(key) | Searched::Need(key, _) => &key.key,
    };
    let rows = Rows::new(&study.ceilings)
        .text("topology", "The topology's name.", |row| study.name(row.topology))
        .text("searched", "What was searched for.", |_| searched)
        .text("unit", "Its unit.", |_| study.unit().trim().to_owned())
        .number("ceiling", "", "Where the limit is met.", |row| Some(row.found.estimate?.mean))
        .number("half_width", "", "Half-width of its 95 % interval.", |row| row.found.estimate?.half_width)
        .count("replicates", "Runs at each size.", |row| row.found.per_replicate.len() as u64)
        .text("ending", "How the search ended.", |row| row.found.ending.name())
        .number("holds_at", "", "The nearest value at which all limits held.", |row| row.found.holds_at)
        .number("breaks_at", "", "The nearest at which one broke.", |row| row.found.breaks_at)
        .text("broke_first", "The limit that broke first.", |row| {
            row.found.broke_first.as_ref().map(|first| first.text().to_owned()).unwrap_or_default()
        })
        .text("station", "What is full there.", |row| row.found.station.clone().unwrap_or_default())
        .truth("latency_is_lower_bound", "Whether tasks were not done at the end.", |row| {
            row.found.is_censored
        })
        .number("closed_form", "", "The same by theory.", |row| study.closed_form(row))
        .number("knee", "", "Where theory has it saturated.", |row| study.knee(row));
    of_law(study, rows)
        .count("events", "Events simulated.", |row| row.found.event_count)
        .number("capacity", "", "Where it is 100 % busy.", |row| row.found.capacity())
        .truth("is_needed", "Whether so many are needed, and not carried.", |row| row.found.is_need)
        .number("too_many", "", "From where on there are too many.", |row| {
            Some(row.found.too_many.as_ref()?.estimate?.mean)
        })
        .text("answer", "All this in a sentence.", |row| answer(study, row))
        .text("violation", "Why the work does not succeed at the reported value; empty if it does.", |row| {
            violation(&row.found)
        })
        .finish()
}

/// The Universal Scalability Law that fits the throughput.
fn of_law<'a>(study: &CeilingStudy<'_>, rows: Rows<&'a CeilingRow>) -> Rows<&'a CeilingRow> {
    let fitted =
        |rows: Rows<&'a CeilingRow>, [name, error]: [&str; 2], unit, of: fn(&ScalabilityLaw) -> Fitted| {
            rows.number(name, unit, "Of the scalability law.", |row| Some(of(&study.law(row)?).value)).number(
                error,
                unit,
                "Its standard error.",
                |row| of(&study.law(row)?).standard_error,
            )
        };
    let rows = fitted(rows, ["alpha", "alpha_standard_error"], "1", |law| law.alpha);
    let rows = fitted(rows, ["beta", "beta_standard_error"], "1", |law| law.beta);
    let rows = fitted(rows, ["gamma_hz", "gamma_standard_error_hz"], "1/s", |law| law.gamma);
    rows.number("peak", "", "Where that law has its peak.", |row| study.law(row)?.peak()).number(
        "law_sizes",
        "1",
        "Sizes that it is fitted to.",
        |row| Some(study.law(row)?.point_count as f64),
    )
}

/// `ceilings.csv`: a row per topology, with the 95 % half-width, the closed form and the scalability law.
pub fn ceilings_csv(study: &CeilingStudy<'_>) -> Vec<u8> {
    ceilings(study).to_csv()
}

/// The same as JSON: an array of topologies, and one of crossovers.
pub fn ceilings_json(study: &CeilingStudy<'_>) -> String {
    let scenario = &study.loaded.scenario;
    let whole = json!({
        "scenario": scenario.name,
        "seed": scenario.seed,
        "ceilings": ceilings(study).to_json(),
        "crossovers": crossovers(study).to_json(),
    });
    serde_json::to_string_pretty(&whole).expect("numbers and names can be written as JSON") + "\n"
}

/// A row per metric and pair of topologies.
pub fn crossovers(study: &CeilingStudy<'_>) -> Dataset {
    Rows::new(&study.crossovers)
        .text("metric", "What is compared.", |row| row.metric.name())
        .text("topology", "One topology.", |row| study.name(row.topologies.0))
        .text("other", "The other one.", |row| study.name(row.topologies.1))
        .number("agents", "1", "Where they change places.", |row| Some(row.found.estimate?.mean))
        .number("half_width", "1", "Half-width of its 95 % interval.", |row| row.found.estimate?.half_width)
        .count("replicates", "Runs at each size.", |row| row.found.per_replicate.len() as u64)
        .text("ending", "How the search ended.", |row| row.found.ending.name())
        .text("smaller_below", "Which of them has less below that size.", |row| {
            let (one, other) = row.topologies;
            row.found.is_first_smaller.map_or("", |is_first| study.name(if is_first { one } else { other }))
        })
        .number("holds_at", "1", "The nearest size below.", |row| row.found.holds_at)
        .number("breaks_at", "1", "The nearest size above.", |row| row.found.breaks_at)
        .count("events", "Events simulated.", |row| row.found.event_count)
        .finish()
}

/// `crossovers.csv`: a row per metric and pair of topologies.
pub fn crossovers_csv(study: &CeilingStudy<'_>) -> Vec<u8> {
    crossovers(study).to_csv()
}

/// Where each replicate passes the criterion that breaks first. Replicates of the same number have the same work under
/// all topologies, so that their ceilings can be compared in pairs.
pub fn crossings(study: &CeilingStudy<'_>) -> Dataset {
    let crossings = study.ceilings.iter().flat_map(|row| {
        row.found
            .per_replicate
            .iter()
            .enumerate()
            .map(move |(replicate, crossing)| (row, replicate, *crossing))
    });
    Rows::new(crossings)
        .text("topology", "The topology's name.", |(row, ..)| study.name(row.topology))
        .count("replicate", "Which repetition.", |(_, replicate, _)| *replicate as u64)
        .number("ceiling", "", "Where it passes the limit.", |(.., crossing)| Some(*crossing))
        .finish()
}

/// `crossings.csv`: the same as text.
pub fn crossings_csv(study: &CeilingStudy<'_>) -> Vec<u8> {
    crossings(study).to_csv()
}

/// A row for each value and size that was run, with the mean of every metric.
pub fn evaluations(study: &CeilingStudy<'_>) -> Dataset {
    let all = study.ceilings.iter().flat_map(|row| row.found.evaluations.iter().map(move |one| (row, one)));
    Rows::new(all)
        .text("topology", "The topology's name.", |(row, _)| study.name(row.topology))
        .number("value", "", "What was tried.", |(_, one)| Some(one.value))
        .count("agents", "How many agents there are.", |(_, one)| one.agent_count.into())
        .count("replicates", "Runs.", |(_, one)| one.runs.len() as u64)
        .text("status", "How they ended, the worst of them.", |(_, one)| worst(one).name())
        .count("events", "Events simulated.", |(_, one)| {
            one.runs.iter().map(|run| run.summary.counts.events).sum::<u64>()
        })
        .released_metrics(|(_, one), metric| mean(one, metric))
        .number("warm_up_s", "s", "When the measuring began.", |(_, one)| {
            Some(one.runs.first()?.summary.warm_up_s)
        })
        .number("duration_s", "s", "When it ended, if the scenario has a duration.", |(_, one)| {
            let scenario = &study.loaded.scenario;
            scenario.horizon.duration.is_some().then(|| one.closes_s(scenario))
        })
        .newer_metrics(|(_, one), metric| mean(one, metric))
        .finish()
}

/// `evaluations.csv`: the same as text.
pub fn evaluations_csv(study: &CeilingStudy<'_>) -> Vec<u8> {
    evaluations(study).to_csv()
}

fn worst(one: &Evaluation) -> RunStatus {
    one.runs.iter().map(|run| run.summary.status).max().unwrap_or(RunStatus::Complete)
}

fn mean(one: &Evaluation, metric: MetricKey) -> Option<f64> {
    pooled_estimate(&one.runs, metric).map(|estimate| estimate.mean)
}
