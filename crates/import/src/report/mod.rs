//! The last stage: formats the result of an import as text and as JSON, and summarizes it for a plan.

mod summary;

use ceiling_numbers::RateUnit;
use ceiling_search::judge::INPUT;
use ceiling_wording::document::{Document, Table};
use ceiling_wording::scaling_table;
use serde_json::{Value, json};

use crate::backtest::{Backtest, Comparison};
use crate::common::table;
use crate::limits::hosted::FittedServer;
use crate::read::record::Record;
use crate::requests::{HOLDOUT_WORKFLOWS_MIN, WorkKind};
use crate::scenario::{ImportedScenario, Parameter};
use crate::system::System;

/// The result of an import.
#[derive(Clone, Debug)]
pub struct Imported {
    /// The input statistics and notes, without the spans.
    pub record: Record,
    /// The fitted system.
    pub system: System,
    /// The generated scenario.
    pub scenario: ImportedScenario,
    /// The forecast for the holdout, or `None` if the holdout is too small.
    pub backtest: Option<Backtest>,
}

/// The text of [`import_report`], without a limit on the width.
pub fn told(imported: &Imported) -> String {
    import_report(imported).to_string()
}

/// The report of an import: its verdict and warnings, the input, the backtest, the parameters and the assumptions.
pub fn import_report(imported: &Imported) -> Document {
    let Imported { record, system, scenario, backtest } = imported;
    let rate_unit = rate_unit(imported);
    let table_lines = system.plain_table().map(|table| {
        if table.has_failures() {
            let failed = |size| {
                format!(
                    "More than 1 % of the requests failed with {}.\n",
                    ceiling_numbers::counted(size, "agent")
                )
            };
            return table.fails_from.map(failed).unwrap_or_default();
        }
        format!("{}\n{}\n", scaling_table::ceiling(&table, "agent"), scaling_table::shape(&table, "agent"))
    });
    let mut text = Document::from(table_lines.unwrap_or_else(|| system.headline()));
    text.extend(system.origin.warnings.iter().map(|clause| format!("{INPUT}{clause}.\n")));
    text.extend(system.warning().map(|warning| warning + "\n"));
    text += format!("\n{}: {}.\n", record.formats.join(", "), record.counts());
    if system.is_plain_table() {
        return text;
    }
    text += system.sentence();
    if system.kind == WorkKind::Workflows {
        text += system.structure.text();
    }
    text += Document::gap();
    text += match backtest {
        Some(backtest) => Document::from(verdict(backtest)) + holdout_section(backtest, system, rate_unit),
        None => format!("No backtest: {}.\n", why_no_backtest(system)).into(),
    };
    for rows in system.limits.servers.iter().map(FittedServer::forecasts).filter(|rows| !rows.is_empty()) {
        let heading = ["calls at once", "forecast latency", "90 % interval"];
        text += Document::gap() + table(&heading, rows, &[false, false, true]);
    }
    if !scenario.parameters.is_empty() {
        text += Document::gap() + parameter_table(&scenario.parameters, rate_unit);
    }
    if !scenario.assumptions.is_empty() {
        text += "\nAssumptions:\n";
        for assumption in &scenario.assumptions {
            text += format!("  - {}\n    to check: {}\n", assumption.what, assumption.measure);
        }
    }
    text
}

fn why_no_backtest(system: &System) -> String {
    if system.backlog().is_some() {
        "a backlog cannot be split".to_owned()
    } else if system.batches().is_some() {
        "a log of batches cannot be split. Pass a second log with `--holdout-file`".to_owned()
    } else if system.kind == WorkKind::Requests {
        "pass another load test with `--holdout-file`".to_owned()
    } else {
        format!("it needs a holdout, and at least {HOLDOUT_WORKFLOWS_MIN} completed {}", system.work_name())
    }
}

/// Chooses one unit for all the rates of a report, from the arrival rate or else from the measured throughput.
fn rate_unit(imported: &Imported) -> RateUnit {
    let mut comparisons = imported.backtest.iter().flat_map(|backtest| &backtest.comparisons);
    let throughput_hz = comparisons.find(|metric| metric.unit == "1/s").map(|metric| metric.measured);
    imported.system.rate_unit(imported.system.scenario_rate_hz().or(throughput_hz).unwrap_or(1.0))
}

/// States whether a replay reproduces the holdout. A replay at the recorded load says nothing about the capacity.
fn verdict(backtest: &Backtest) -> String {
    let missed = backtest.comparisons.iter().filter(|comparison| !comparison.is_covered());
    let result = match &missed.map(Comparison::label).collect::<Vec<&str>>()[..] {
        [] if backtest.comparisons.is_empty() => "cannot keep up with the load of the holdout".to_owned(),
        [] if backtest.is_vague() => "is too uncertain to be compared with the holdout".to_owned(),
        [] => format!("matches the holdout within {:.1} %", 100.0 * backtest.worst_error()),
        missed => format!("differs from the holdout in {}", missed.join(", ")),
    };
    let cause = backtest.likely_cause.as_ref().map(|cause| format!("Likely cause: {cause}.\n"));
    format!("Backtest: the replay {result}. This does not test the capacity.\n{}", cause.unwrap_or_default())
}

/// Describes the holdout, and compares each measured metric with its forecast in a table.
fn holdout_section(backtest: &Backtest, system: &System, rate_unit: RateUnit) -> Document {
    let Backtest { agent_count, work_count, length_s, .. } = backtest;
    let load = match (backtest.is_load_given, system.kind == WorkKind::Requests) {
        (true, true) => "with their own arrival times",
        _ if !system.is_open() => {
            &format!("with {}", ceiling_numbers::counted_ungrouped(*agent_count, "user"))
        }
        (false, false) => "at the arrival rate of the rest",
        _ => "at its own arrival rate",
    };
    let text =
        format!("\nHoldout: {work_count} {} in {length_s:.0} s, simulated {load}.\n", system.work_name());
    let text = Document::from(text);
    if backtest.comparisons.is_empty() {
        return text;
    }
    let row = |comparison: &Comparison| {
        let &Comparison { unit, measured, forecast, half_width, .. } = comparison;
        let error_pct = 100.0 * comparison.error();
        vec![
            comparison.label().to_owned(),
            quantity(measured, measured, unit, rate_unit),
            quantity(forecast, forecast, unit, rate_unit),
            format!("± {}", quantity(half_width, forecast, unit, rate_unit)),
            if error_pct.is_finite() { format!("{error_pct:+.1} %") } else { "–".to_owned() },
            if comparison.is_covered() { "" } else { "missed" }.to_owned(),
        ]
    };
    let heading = ["", "measured", "replayed", "", "error", ""];
    text + table(&heading, backtest.comparisons.iter().map(row), &[true, false, false, true, false, true])
}

fn parameter_table(parameters: &[Parameter], rate_unit: RateUnit) -> Table {
    let row = |parameter: &Parameter| {
        let formatted = |value: f64| quantity(value, parameter.mean, parameter.unit, rate_unit);
        let interval = parameter.half_width.map(|half| format!("± {}", formatted(half))).unwrap_or_default();
        // These keys identify a duration in the JSON report, but the table of requests sets it.
        let step = parameter.key.strip_suffix(".solve");
        let job = step.map(|key| key.strip_prefix("workload.workflow.step.").unwrap_or("a request"));
        let name = job.map_or_else(|| parameter.key.clone(), |name| format!("duration of {name}"));
        vec![name, formatted(parameter.mean), interval, parameter.count.to_string(), parameter.how.clone()]
    };
    let heading = ["parameter", "mean", "", "observations", "source"];
    table(&heading, parameters.iter().map(row), &[true, false, true, false, true])
}

/// Formats `value` with about three digits and its unit. A duration is shown in the unit that suits `reference`.
fn quantity(value: f64, reference: f64, unit: &str, rate_unit: RateUnit) -> String {
    let (scale, unit) = match unit {
        "s" if reference < 1e-3 => (1e6, "µs"),
        "s" if reference < 1.0 => (1e3, "ms"),
        "1/s" => (rate_unit.seconds(), rate_unit.symbol()),
        "1" => (1.0, ""),
        unit => (1.0, unit),
    };
    let value = value * scale;
    let is_whole = value == 0.0 || unit.is_empty() && value.fract() == 0.0;
    let decimals = if is_whole { 0 } else { ceiling_numbers::decimals(value, &[100.0, 10.0, 1.0]) };
    format!("{value:.decimals$} {unit}").trim_end().to_owned()
}

/// Returns the report of an import as JSON.
pub fn told_to_programs(imported: &Imported) -> Value {
    let Imported { record, system, scenario, backtest } = imported;
    let skipped = record.left_out.iter().map(|(reason, count)| (reason.words(), *count));
    let backtest = backtest.as_ref().map(|backtest| {
        let compared = backtest.comparisons.iter().map(|one| {
            json!({
                "what": one.what, "unit": one.unit, "measured": one.measured, "forecast": one.forecast,
                "half_width": one.half_width, "error": one.error(), "is_covered": one.is_covered(),
            })
        });
        json!({
            "agents": backtest.agent_count, "workflows": backtest.work_count, "length_s": backtest.length_s,
            "compared": compared.collect::<Vec<Value>>(), "likely_cause": backtest.likely_cause,
            "is_load_given": backtest.is_load_given,
        })
    });
    json!({
        "formats": record.formats, "read": record.read_count,
        "used": record.used_count(), "left_out": Value::from_iter(skipped), "notes": record.notes, "input_warnings": system.origin.warnings,
        "system": system.sentence(), "parameters": scenario.parameters, "assumed": scenario.assumptions, "backtest": backtest,
        "load_test_failure_ratio": record.load_test_failure_ratio,
        "unexplained_failure_ratio": system.limits.unexplained_failure_ratio,
        "agents": system.agent_counts().last(), "warning": system.warning(), "structure": (system.kind == WorkKind::Workflows).then(|| system.structure.json()),
    })
}
