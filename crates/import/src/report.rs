//! Formats the result of an import as a text report and as JSON.

use ceiling_report::internal::aligned;
use serde_json::{Value, json};

use super::formatting::RateUnit;
use super::system::WorkKind;
use super::{Backtest, Comparison, HOLDOUT_WORKFLOWS_MIN, Imported, Parameter};

/// Returns the text report of an import: the backtest's verdict, then the input, the parameters and the assumptions.
pub fn told(imported: &Imported) -> String {
    let Imported { record, system, scenario, backtest } = imported;
    let rate_unit = rate_unit(imported);
    let mut text = match backtest {
        Some(backtest) => verdict(backtest) + &holdout_section(backtest, system.work_name(), rate_unit),
        None if system.batches().is_some() => {
            "The forecast was not tested, because a log of batches cannot be split. Pass a second log with \
             `--holdout-file`.\n"
                .to_owned()
        }
        None if system.kind == WorkKind::Requests => {
            "The forecast was not tested. Pass another load test with `--holdout-file`.\n".to_owned()
        }
        None => format!(
            "The forecast was not tested, because the holdout is missing or too small. Splitting off a holdout \
             needs at least {HOLDOUT_WORKFLOWS_MIN} {}.\n",
            system.work_name()
        ),
    };
    if let Some(warning) = system.warning() {
        text = format!("{warning}\n\n{text}");
    }
    text += &format!("\n{}: {}.\n{}\n", record.formats.join(", "), record.counts(), system.sentence());
    if let Some(capacity) = system.full_at() {
        text += &format!("The coordinator would saturate at about {capacity} agents.\n");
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
    RateUnit::fitting(imported.system.scenario_rate_hz().or(throughput_hz).unwrap_or(1.0))
}

/// States whether the forecast matches the holdout, with the likely cause of a miss.
fn verdict(backtest: &Backtest) -> String {
    let missed = backtest.comparisons.iter().filter(|comparison| !comparison.is_covered());
    let missed: Vec<&str> = missed.map(Comparison::label).collect();
    let error_pct = 100.0 * backtest.worst_error();
    let main: Vec<&str> = backtest.main().into_iter().map(Comparison::label).collect();
    let accuracy = format!("{} within {error_pct:.1} % of the holdout", main.join(" and "));
    let verdict = match missed[..] {
        [] if backtest.comparisons.is_empty() => {
            "The forecast misses: the simulated system cannot keep up with the recorded load.\n".to_owned()
        }
        [] if backtest.is_vague() => {
            "The forecast is inconclusive, because its intervals are wide. The recording is short or uneven, or \
             the system is close to saturation.\n"
                .to_owned()
        }
        [] => format!("The forecast matches: it predicts {accuracy}.\n"),
        _ => format!(
            "The forecast misses: {}. The larger error of {} is {error_pct:.1} %.\n",
            missed.join(", "),
            main.join(" and ")
        ),
    };
    match &backtest.likely_cause {
        Some(cause) => format!("{verdict}Likely cause: {cause}.\n"),
        None => verdict,
    }
}

/// Describes the holdout, and compares each measured metric with its forecast in a table.
fn holdout_section(backtest: &Backtest, work_name: &str, rate_unit: RateUnit) -> String {
    let Backtest { agent_count, work_count, length_s, .. } = backtest;
    let agents = if *agent_count == 1 { "agent" } else { "agents" };
    let mut text = format!(
        "\nHoldout: {work_count} {work_name} in {length_s:.0} s, simulated with {agent_count} {agents}.\n"
    );
    if backtest.comparisons.is_empty() {
        return text;
    }
    if backtest.is_load_given {
        text += "The simulation used the holdout's arrival rate, which the rest of the recording cannot predict.\n";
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
    let heading = ["", "measured", "forecast", "", "error", ""].map(str::to_owned).to_vec();
    let rows: Vec<Vec<String>> =
        std::iter::once(heading).chain(backtest.comparisons.iter().map(row)).collect();
    text + &aligned(&rows, &[true, false, false, true, false, true])
}

fn parameter_table(parameters: &[Parameter], rate_unit: RateUnit) -> String {
    let row = |parameter: &Parameter| {
        let formatted = |value: f64| quantity(value, parameter.mean, parameter.unit, rate_unit);
        // `Parameter::key` is a stable value in the JSON report, so it has the key's older spelling.
        let key = parameter.key.replace("provider.retry.tries", "provider.retry.max_attempts");
        let interval = parameter.half_width.map(|half| format!("± {}", formatted(half))).unwrap_or_default();
        vec![key, formatted(parameter.mean), interval, parameter.count.to_string(), parameter.how.clone()]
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
        "1/s" => (rate_unit.seconds, rate_unit.symbol),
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
    let left_out: serde_json::Map<String, Value> =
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
        "used": record.used_count(), "left_out": left_out, "notes": record.notes,
        "system": system.sentence(), "parameters": parameters, "assumed": assumed, "backtest": backtest,
        "warning": system.warning(),
    })
}
