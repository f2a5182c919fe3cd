//! The last stage: formats the result of an import as text and as JSON, and summarizes it for a plan.

mod imported;
mod summary;

use ceiling_numbers::RateUnit;
use ceiling_wording::columns::aligned;
use serde_json::{Value, json};

pub use self::imported::Imported;
use crate::backtest::{Backtest, Comparison};
use crate::limits::hosted::FittedServer;
use crate::requests::{HOLDOUT_WORKFLOWS_MIN, WorkKind};
use crate::scenario::Parameter;
use crate::summary::INPUT;
use crate::system::System;

/// Returns the text report of an import: its verdict and warnings, the input, the backtest, the parameters and the
/// assumptions.
pub fn told(imported: &Imported) -> String {
    let Imported { record, system, scenario, backtest } = imported;
    let rate_unit = rate_unit(imported);
    let mut text = system.headline();
    text.extend(system.origin.warnings.iter().map(|clause| format!("{INPUT}{clause}.\n")));
    text.extend(system.warning().map(|warning| warning + "\n"));
    text += &format!("\n{}: {}.\n{}\n", record.formats.join(", "), record.counts(), system.sentence());
    if system.kind == WorkKind::Workflows {
        text += &system.structure.text();
    }
    text += "\n";
    text += &match backtest {
        Some(backtest) => verdict(backtest) + &holdout_section(backtest, system, rate_unit),
        None if system.batches().is_some() => {
            "No backtest: a log of batches cannot be split. Pass a second log with `--holdout-file`.\n"
                .to_owned()
        }
        None if system.kind == WorkKind::Requests => {
            "No backtest: pass another load test with `--holdout-file`.\n".to_owned()
        }
        None => format!(
            "No backtest: it needs a holdout, and at least {HOLDOUT_WORKFLOWS_MIN} completed {}.\n",
            system.work_name()
        ),
    };
    for rows in system.limits.servers.iter().map(FittedServer::forecasts).filter(|rows| rows.len() > 1) {
        text += &format!("\n{}", aligned(&rows, &[false, false, true]));
    }
    if !scenario.parameters.is_empty() {
        text += &format!("\n{}", parameter_table(&scenario.parameters, rate_unit));
    }
    if !scenario.assumptions.is_empty() {
        text += "\nAssumptions:\n";
        for assumption in &scenario.assumptions {
            text += &format!("  - {}\n    to check: {}\n", assumption.what, assumption.measure);
        }
    }
    text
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
fn holdout_section(backtest: &Backtest, system: &System, rate_unit: RateUnit) -> String {
    let Backtest { agent_count, work_count, length_s, .. } = backtest;
    let load = match system.is_open() {
        _ if backtest.is_load_given && system.kind == WorkKind::Requests => {
            "with their own arrival times".to_owned()
        }
        true if backtest.is_load_given || system.kind == WorkKind::Requests => {
            "at its own arrival rate".to_owned()
        }
        true => "at the arrival rate of the rest".to_owned(),
        false => format!("with {}", ceiling_numbers::counted_ungrouped(*agent_count, "user")),
    };
    let text =
        format!("\nHoldout: {work_count} {} in {length_s:.0} s, simulated {load}.\n", system.work_name());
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
    let heading = ["", "measured", "replayed", "", "error", ""].map(str::to_owned).to_vec();
    let rows: Vec<Vec<String>> =
        std::iter::once(heading).chain(backtest.comparisons.iter().map(row)).collect();
    text + &aligned(&rows, &[true, false, false, true, false, true])
}

fn parameter_table(parameters: &[Parameter], rate_unit: RateUnit) -> String {
    let row = |parameter: &Parameter| {
        let formatted = |value: f64| quantity(value, parameter.mean, parameter.unit, rate_unit);
        let interval = parameter.half_width.map(|half| format!("± {}", formatted(half))).unwrap_or_default();
        // These keys identify a duration in the JSON report, but the table of requests sets it.
        let job = parameter
            .key
            .strip_suffix(".solve")
            .map(|key| key.strip_prefix("workload.workflow.step.").unwrap_or("a request"));
        vec![
            job.map_or_else(|| parameter.key.clone(), |name| format!("duration of {name}")),
            formatted(parameter.mean),
            interval,
            parameter.count.to_string(),
            parameter.how.clone(),
        ]
    };
    let heading = ["parameter", "mean", "", "observations", "source"].map(str::to_owned).to_vec();
    let rows: Vec<Vec<String>> = std::iter::once(heading).chain(parameters.iter().map(row)).collect();
    aligned(&rows, &[true, false, true, false, true])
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
    let skipped: serde_json::Map<String, Value> =
        record.left_out.iter().map(|(reason, count)| (reason.words().to_owned(), json!(count))).collect();
    let parameters: Vec<Value> = scenario
        .parameters
        .iter()
        .map(|parameter| {
            json!({
                "key": parameter.key, "mean": parameter.mean, "half_width": parameter.half_width,
                "unit": parameter.unit, "observed": parameter.count, "how": parameter.how,
            })
        })
        .collect();
    let assumed: Vec<Value> =
        scenario.assumptions.iter().map(|one| json!({ "what": one.what, "measure": one.measure })).collect();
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
        "used": record.used_count(), "left_out": skipped, "notes": record.notes, "input_warnings": system.origin.warnings,
        "system": system.sentence(), "parameters": parameters, "assumed": assumed, "backtest": backtest,
        "load_test_failure_ratio": record.load_test_failure_ratio,
        "unexplained_failure_ratio": system.limits.unexplained_failure_ratio,
        "agents": system.agent_counts().last(), "warning": system.warning(), "structure": (system.kind == WorkKind::Workflows).then(|| system.structure.json()),
    })
}
