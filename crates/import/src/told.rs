//! Told: what came of an import, for people and for programs.

use ceiling_report::internal::aligned;
use serde_json::{Value, json};

use super::{Backtest, Comparison, Imported};

/// The answer first, then what it rests on.
pub fn told(imported: &Imported) -> String {
    let Imported { record, system, scenario, backtest } = imported;
    let mut text = match backtest {
        Some(backtest) => forecast(backtest, system.work_name()),
        None if system.batches().is_some() => {
            "No forecast was compared: a log of batches is not split. Give a second log with `--holdout-file`.\n".to_owned()
        }
        None => "No forecast was compared: that takes 30 pieces of work, and a part that is held back.\n"
            .to_owned(),
    };
    if let Some(warning) = system.warning() {
        text = format!("{warning}\n\n{text}");
    }
    text += &format!("\n{}: {}.\n{}\n", record.formats.join(", "), record.counts(), system.sentence());
    if let Some(full_at) = system.full_at() {
        text += &format!("The coordinator would be full at about {full_at} agents.\n");
    }
    if !scenario.parameters.is_empty() {
        let rows = scenario.parameters.iter().map(|one| {
            let value = value_with_unit(one.mean, one.unit);
            let half = one
                .half_width
                .map_or_else(String::new, |half| format!("± {}", beside(half, one.mean, one.unit)));
            vec![one.key.clone(), value, half, one.count.to_string(), one.how.clone()]
        });
        let heading = ["found", "mean", "", "observed", "how"].map(str::to_owned).to_vec();
        let rows: Vec<Vec<String>> = std::iter::once(heading).chain(rows).collect();
        text += &format!("\n{}", aligned(&rows, &[true, false, true, false, true]));
    }
    if !scenario.assumptions.is_empty() {
        text += "\nassumed, and what to measure:\n";
        for one in &scenario.assumptions {
            text += &format!("  {}\n    measure {}\n", one.what, one.measure);
        }
    }
    text
}

/// How good the forecast was: a sentence, and a table.
fn forecast(backtest: &Backtest, works: &str) -> String {
    let missed: Vec<&str> =
        backtest.comparisons.iter().filter(|one| !one.is_covered()).map(|one| one.what).collect();
    let worst = 100.0 * backtest.worst_error();
    let main: Vec<&str> = backtest.main().iter().map(|one| one.what.trim_end_matches(", mean")).collect();
    let main = main.join(" and ");
    let mut text = match missed[..] {
        [] if backtest.comparisons.is_empty() => {
            "The forecast misses: the scenario does not keep up with this load.\n".to_owned()
        }
        [] if backtest.is_vague() => {
            "The forecast proves little, since its intervals are wide: the record is short or uneven, or the system \
                                      close to its limit.\n"
                .to_owned()
        }
        [] => {
            format!("The forecast holds: {main} within {worst:.1} % of what was measured.\n")
        }
        _ => format!(
            "The forecast misses: {} ({main} within {worst:.1} %).\n",
            missed.join(", ")
        ),
    };
    if let Some(likely_cause) = &backtest.likely_cause {
        text += &format!("Most likely {likely_cause}.\n");
    }
    let Backtest { agent_count, work_count, length_s, .. } = backtest;
    text += &format!("\nheld back: {work_count} {works} in {length_s:.0} s, at {agent_count} agents\n");
    if backtest.comparisons.is_empty() {
        return text;
    }
    if backtest.is_load_given {
        text += "The runs were given its rate of arrivals, which the rest of the record does not tell.\n";
    }
    let row = |one: &Comparison| {
        let forecast = value_with_unit(one.forecast, one.unit);
        let half = format!("± {}", beside(one.half_width, one.forecast, one.unit));
        let verdict = if one.is_covered() { "" } else { "missed" };
        let error = 100.0 * one.error();
        let error = if error.is_finite() { format!("{error:+.1} %") } else { "–".to_owned() };
        vec![
            one.what.to_owned(),
            value_with_unit(one.measured, one.unit),
            forecast,
            half,
            error,
            verdict.to_owned(),
        ]
    };
    let heading = ["", "measured", "forecast", "", "error", ""].map(str::to_owned).to_vec();
    let rows: Vec<Vec<String>> =
        std::iter::once(heading).chain(backtest.comparisons.iter().map(row)).collect();
    text + &aligned(&rows, &[true, false, false, true, false, true])
}

/// A number with three digits and its unit.
fn value_with_unit(value: f64, unit: &str) -> String {
    beside(value, value, unit)
}

/// The same, in the unit that fits another number beside it.
fn beside(value: f64, other: f64, unit: &str) -> String {
    let (scale, unit) = match unit {
        "s" if other < 1e-3 => (1e6, "µs"),
        "s" if other < 1.0 => (1e3, "ms"),
        "1/s" if other >= 1.0 => (1.0, "/s"),
        "1/s" if other >= 1.0 / 60.0 => (60.0, "/min"),
        "1/s" => (3_600.0, "/h"),
        "1" => (1.0, ""),
        unit => (1.0, unit),
    };
    let value = value * scale;
    let is_whole = value == 0.0 || unit.is_empty() && value.fract() == 0.0;
    let decimals = if is_whole { 0 } else { ceiling_numbers::decimals(value, &[100.0, 10.0, 1.0]) };
    format!("{value:.decimals$} {unit}").trim_end().to_owned()
}

/// The same for programs.
pub fn told_to_programs(imported: &Imported) -> Value {
    let Imported { record, system, scenario, backtest } = imported;
    let left_out: serde_json::Map<String, Value> =
        record.left_out.iter().map(|(reason, count)| (reason.words().to_owned(), json!(count))).collect();
    let parameters: Vec<Value> = scenario
        .parameters
        .iter()
        .map(|one| {
            json!({
                "key": one.key, "mean": one.mean, "half_width": one.half_width, "unit": one.unit, "observed": one.count,
                "how": one.how,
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
