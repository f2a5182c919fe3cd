//! Turns each `--require` of `ceiling run` into expectations of the scenario.
//!
//! ```text
//! [TOPOLOGY] (ceiling | METRIC) OPERATOR (VALUE | [FACTOR *] TOPOLOGY [+ PERCENT]) [at N agents]
//! ```

use std::path::Path;

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::{closest, listed};
use ceiling_scenario::{LevelFile, Loaded};
use toml::{Table, Value};

use crate::cli::files::input::Input;
use crate::cli::terminal::exit::Failure;

/// The operators, each with the key of its bound. Those that are prefixes of others come last.
const OPERATORS: [(&str, &str); 6] = [
    ("<=", "at_most"),
    (">=", "at_least"),
    ("≤", "at_most"),
    ("≥", "at_least"),
    ("<", "below"),
    (">", "above"),
];

const EXAMPLES: &str = r#"write, for example, "hub ceiling >= 200", "hub p95 latency < 30 s at 100 agents" or "hub latency <= 1.1 * bus""#;

/// The search for a required ceiling ends at this multiple of it.
const SEARCH_FACTOR: f64 = 2.0;

/// Loads the scenario of `input` again, with an expectation for each of the `requirements` and its topologies.
pub(in crate::cli) fn with_requirements(
    input: Input,
    path: &Path,
    requirements: &[String],
) -> Result<Input, Failure> {
    let (mut sources, mut count) = (input.sources().clone(), input.base().file.expect.len());
    for text in requirements {
        let invalid =
            |message: String| Failure::usage(format!("--require {text:?}: {message}")).help(EXAMPLES);
        for table in expectations(text, input.base()).map_err(invalid)?.into_iter().map(Value::Table) {
            let assignment =
                if count == 0 { format!("expect=[{table}]") } else { format!("expect[{count}]={table}") };
            (sources, count) = (sources.with_flag("--require ", &assignment), count + 1);
        }
    }
    Ok(if requirements.is_empty() { input } else { Input::from_sources(sources, path)? })
}

/// The tables of the expectations that `text` stands for.
fn expectations(text: &str, loaded: &Loaded) -> Result<Vec<Table>, String> {
    let names: Vec<&str> = loaded.file.topology.iter().map(|topology| topology.name.as_str()).collect();
    let operator = OPERATORS.into_iter().find_map(|(sign, key)| Some((text.split_once(sign)?, key)));
    let ((left, right), bound) = operator.ok_or("there is no `<`, `<=`, `>` or `>=`")?;
    let ((left, at_left), (right, at_right)) = (without_agents(left), without_agents(right));
    let (topology, metric) = subject(left, &names)?;
    let mut common = Table::new();
    let mut set = |key: &str, value: Value| _ = common.insert(key.to_owned(), value);
    match metric {
        Some(metric) => set("metric", metric.name().into()),
        None if loaded.scenario.grows_with_agents() => set("aggregation", "ceiling".into()),
        None => {
            return Err(
                "the load is fixed, so there is no ceiling; require `peak utilization <= 80 % at N agents`"
                    .to_owned(),
            );
        }
    }
    let other = other_topology(right, &names, metric);
    if other.is_some_and(|(other, _)| topology.map_or(names.len() == 1, |own| own == other)) {
        return Err("it compares a topology with itself".to_owned());
    }
    if let Some(count) = at_left.or(at_right) {
        let counts = &loaded.scenario.agent_counts;
        if metric.is_none() {
            return Err("`at` applies only to a metric".to_owned());
        }
        if !counts.contains(&count) {
            return Err(format!("{count} agents are not simulated; add that count with `--agents`"));
        }
        set("agents", i64::from(count).into());
    }
    match (other, metric) {
        (Some((_, factor)), _) => set(bound, factor.into()),
        (None, Some(metric)) => {
            let cause =
                |error| format!("`{right}` is neither a value ({error}) nor one of {}", listed(&names, "or"));
            LevelFile::from_text(right).value_for(metric).map_err(|error| cause(error.message()))?;
            set(bound, right.parse::<f64>().map_or(right.into(), Value::from));
        }
        (None, None) => {
            let count = number(right).ok_or_else(|| {
                format!("`{right}` is neither a number nor one of {}", listed(&names, "or"))
            })?;
            let to = (SEARCH_FACTOR * count).clamp(2.0, loaded.scenario.ceiling.agent_count_max.into());
            set("agents", Table::from_iter([("to".to_owned(), Value::from(to as i64))]).into());
            set(bound, count.into());
        }
    }
    let own = names
        .iter()
        .filter(|name| topology.map_or(Some(**name) != other.map(|other| other.0), |own| own == **name));
    let table = |name: &&str| {
        let says =
            if topology.is_some() { text.trim().to_owned() } else { format!("{name}: {}", text.trim()) };
        let subject =
            other.map_or(("topology", (*name).into()), |(other, _)| ("ratio", vec![*name, other].into()));
        common
            .clone()
            .into_iter()
            .chain([("says", says.into()), subject].map(|(key, value)| (key.to_owned(), value)))
            .collect()
    };
    Ok(own.map(table).collect())
}

/// Parses a count such as `2,000 agents`.
fn number(text: &str) -> Option<f64> {
    let digits = ["agents", "agent", "users", "user"]
        .into_iter()
        .find_map(|noun| text.strip_suffix(noun))
        .unwrap_or(text);
    digits
        .trim()
        .replace([',', '_'], "")
        .parse()
        .ok()
        .filter(|count: &f64| count.is_finite() && *count >= 0.0)
}

/// Splits `at 100 agents` off the end.
fn without_agents(text: &str) -> (&str, Option<u32>) {
    let text = text.trim();
    let split = |word| {
        text.rsplit_once(word)
            .and_then(|(rest, count): (&str, &str)| Some((rest.trim(), Some(number(count)? as u32))))
    };
    [" at ", " with "].into_iter().find_map(split).unwrap_or((text, None))
}

/// The topology that `text` names, if any, and its metric. No metric stands for the ceiling.
fn subject<'n>(text: &str, names: &[&'n str]) -> Result<(Option<&'n str>, Option<MetricKey>), String> {
    let measure = |words: &str| match words.trim_start_matches("'s").trim_matches([' ', ':', '.']) {
        words if words.eq_ignore_ascii_case("ceiling") => Some(None),
        words => MetricKey::from_words(words).map(Some),
    };
    let with_name = |name: &'n str| {
        let rest = after(text, name).or_else(|| text.strip_suffix(name)?.strip_suffix(" of "))?;
        // In `hub CPU`, the name of the topology is part of that of the metric.
        Some((Some(name), measure(rest).or_else(|| measure(text))?))
    };
    let named = names.iter().copied().filter_map(with_name).max_by_key(|(name, _)| name.map(str::len));
    named.or_else(|| Some((None, measure(text)?))).ok_or_else(|| {
        let words = names.iter().find_map(|name| after(text, name)).unwrap_or(text).trim();
        let known: Vec<String> = MetricKey::ALL
            .iter()
            .map(|metric| metric.spoken())
            .chain(["ceiling", "latency"].map(String::from))
            .collect();
        let hint =
            closest(words, known.iter().map(String::as_str)).map(|name| format!("; did you mean `{name}`?"));
        format!(
            "`{text}` is not `ceiling` or a metric, alone or after {}{}",
            listed(names, "or"),
            hint.unwrap_or_default()
        )
    })
}

/// The text after a leading `name`, in any letter case.
fn after<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    let (start, rest) = text.split_at_checked(name.len())?;
    (start.eq_ignore_ascii_case(name) && !rest.starts_with(char::is_alphanumeric)).then_some(rest)
}

/// The topology that the right side names, and the factor on its value. That side may repeat the `metric` of the left.
fn other_topology<'n>(text: &str, names: &[&'n str], metric: Option<MetricKey>) -> Option<(&'n str, f64)> {
    let times = |text: &str| {
        text.trim().trim_matches(['*', '×', 'x', ' ']).trim_end_matches("times").trim().parse::<f64>().ok()
    };
    let percent = |text: &str| {
        text.replace(' ', "").strip_suffix('%')?.parse::<f64>().ok().map(|change| 1.0 + change / 100.0)
    };
    let with_name = |name: &&'n str| {
        let (before, rest) = text
            .char_indices()
            .find_map(|(index, _)| Some((&text[..index], after(&text[index..], name)?)))?;
        let (rest, is_plain) = (rest.trim_start_matches("'s").trim(), before.trim().is_empty());
        let repeats_measure =
            rest.is_empty() || metric.map_or(rest == "ceiling", |_| MetricKey::from_words(rest) == metric);
        let factor = match (is_plain, repeats_measure) {
            (true, true) => 1.0,
            (true, false) if rest.starts_with(['+', '-']) => percent(rest)?,
            (true, false) => times(rest)?,
            (false, true) => times(before)?,
            (false, false) => return None,
        };
        Some((*name, factor))
    };
    names.iter().filter_map(with_name).max_by_key(|(name, _)| name.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMES: [&str; 3] = ["hub", "hub with memory", "bus"];

    #[test]
    fn the_longest_name_of_a_topology_is_the_subject() {
        let latency = Some(MetricKey::TaskLatencyMean);
        assert_eq!(subject("hub with memory ceiling", &NAMES), Ok((Some("hub with memory"), None)));
        assert_eq!(subject("Hub: latency", &NAMES), Ok((Some("hub"), latency)));
        assert_eq!(subject("latency of bus", &NAMES), Ok((Some("bus"), latency)));
        assert_eq!(subject("hub CPU", &NAMES), Ok((Some("hub"), Some(MetricKey::HubCpu))));
        assert_eq!(subject("latency", &NAMES), Ok((None, latency)));
        assert!(subject("hub celing", &NAMES).unwrap_err().ends_with("did you mean `ceiling`?"));
    }

    #[test]
    fn a_factor_stands_before_or_after_the_other_topology() {
        let other_topology = |text, names| other_topology(text, names, Some(MetricKey::TaskLatencyMean));
        assert_eq!(other_topology("bus p99 latency", &NAMES), None);
        for text in ["1.25 * bus", "1.25x bus latency", "1.25 times bus", "bus * 1.25", "bus + 25 %"] {
            assert_eq!(other_topology(text, &NAMES), Some(("bus", 1.25)), "{text}");
        }
        assert_eq!(other_topology("hub with memory", &NAMES), Some(("hub with memory", 1.0)));
        assert_eq!(other_topology("30 s", &NAMES), None);
        assert_eq!(without_agents("30 s at 2,000 agents"), ("30 s", Some(2_000)));
    }
}
