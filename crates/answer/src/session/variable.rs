//! Parses what a search varies and compares: the values of `--over`, `--knob` and `--crossover`.

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::closest;
use ceiling_experiment::run::{Study, StudyError};
use ceiling_scenario::{ArrivalsFile, ScenarioFile, VariedKey, number_and_unit};
use ceiling_search::search::what_if::Searched;

/// A request that the scenario cannot answer.
#[derive(Debug, thiserror::Error)]
pub enum RequestError {
    /// The request itself is invalid.
    #[error("{message}")]
    Usage {
        /// What is wrong.
        message: String,
        /// How to fix it.
        help: String,
    },
    /// The request makes the scenario invalid, or a run has failed.
    #[error(transparent)]
    Study(#[from] StudyError),
}

impl RequestError {
    /// The error for a request that needs a single combination of the sweep of `study`.
    pub fn of_sweep(study: &Study, message: &str) -> RequestError {
        let axes = study.loaded.axes().iter().enumerate();
        let settings = axes
            .map(|(index, axis)| format!("--set 'sweep.axis[{index}].values=[{}]'", axis.values[0].toml()));
        let settings: Vec<String> = settings.collect();
        RequestError::usage(message, format!("fix each axis to one value, such as `{}`", settings.join(" ")))
    }

    /// An invalid request, with a hint.
    pub fn usage(message: impl Into<String>, help: impl Into<String>) -> RequestError {
        RequestError::Usage { message: message.into(), help: help.into() }
    }
}

/// Determines the variable of a search: the agent count, a load (`over`) or a setting (`knob`).
///
/// # Errors
/// Fails if the key or the range is invalid, or if the scenario does not suit the search.
pub fn search_variable(
    study: &Study,
    over: Option<&str>,
    knob: Option<&str>,
    has_crossover: bool,
) -> Result<Searched, RequestError> {
    let (file, agent_counts) = (&study.base().file, study.base().scenario.agents.stated());
    // Loading a value reports a mistyped key or an invalid value with its location.
    let load = |key: &VariedKey, value| {
        study.with_sources(
            study.sources().clone().with_overrides(key.settings(value).iter().map(String::as_str)),
        )
    };
    let searched = match (over, knob) {
        (None, None) => match Searched::load_of(study.base()) {
            Searched::Agents => return Ok(Searched::Agents),
            rate => rate,
        },
        (None, Some(knob)) if VariedKey::is_size(knob.split('=').next().unwrap_or_default()) => {
            let (key, ends) = knob_range(file, knob)?;
            return Ok(Searched::Need(VariedKey { is_whole: true, ..key }, ends));
        }
        _ if study.loaded.combination_count() > 1 => {
            return Err(RequestError::of_sweep(
                study,
                "`--over` and `--knob` cannot search a scenario that has a sweep",
            ));
        }
        (Some(over), _) => {
            let key = load_key(file, over)?;
            load(&key, key.value)?;
            Searched::Load(key)
        }
        (None, Some(knob)) => {
            let (key, ends) = knob_range(file, knob)?;
            load(&key, ends.0).and_then(|_| load(&key, ends.1))?;
            Searched::Need(key, ends)
        }
    };
    if let [_, .., last] = agent_counts[..] {
        let message = format!(
            "a search over a rate or another key needs a single agent count, but the scenario has {}",
            agent_counts.len()
        );
        return Err(RequestError::usage(message, format!("choose one, such as `--agents {last}`")));
    }
    if has_crossover {
        let message = "`--crossover` searches over the agent count, so it cannot be combined with `--over` or \
             `--knob`";
        return Err(RequestError::usage(message, "remove `--crossover`, or remove `--over` and `--knob`"));
    }
    Ok(searched)
}

/// Looks up a metric by its column name or its label.
///
/// # Errors
/// Fails if there is no such metric.
pub fn metric_named(text: &str) -> Result<MetricKey, RequestError> {
    MetricKey::from_words(text).ok_or_else(|| {
        let help = match closest(text, MetricKey::ALL.iter().map(|metric| metric.name())) {
            Some(name) => format!("did you mean `{name}`?"),
            None => "run `ceiling list metrics` to see all metrics".to_owned(),
        };
        RequestError::usage(format!("unknown metric `{text}`"), help)
    })
}

/// Looks up the numeric key that `--over` names. The name of a kind stands for the rate of its stream.
fn load_key(file: &ScenarioFile, key: &str) -> Result<VariedKey, RequestError> {
    let common = VariedKey::of_streams(file);
    let name = key
        .strip_prefix("workload.kind.")
        .and_then(|rest| rest.strip_suffix(".arrivals.rate"))
        .unwrap_or(key);
    let of_kind = common
        .iter()
        .flat_map(|all| &all.streams)
        .find(|stream| stream.kinds == [name] && !VariedKey::is_size(&stream.key.key));
    let of_stream = of_kind.map(|stream| stream.key.clone()).or(common.filter(|all| all.key == key));
    of_stream.or_else(|| VariedKey::in_file(file, key)).ok_or_else(|| {
        let is_closed = matches!(file.workload.arrivals, ArrivalsFile::Closed(_));
        let help = match is_closed && key.starts_with("workload.arrivals") {
            true => {
                "closed-loop clients wait for each response, so there is no arrival rate; omit \
                     `--over` to search for the agent count, or use open arrivals such as \
                     [workload.arrivals.poisson]"
            }
            false if VariedKey::is_size(key) => "omit `--over` to search for the agent count",
            false if file.workload.has_streams() => {
                "name a kind of work that has its own arrivals, or a key as you would for `--set`"
            }
            false => "name a key as you would for `--set`; `ceiling show` prints all keys",
        };
        RequestError::usage(format!("`{key}` is not a positive number in this scenario"), help)
    })
}

/// Parses `--knob` into its key and the lower and upper end of its range.
///
/// # Errors
/// Fails if the text has another form.
pub fn knob_range(file: &ScenarioFile, knob: &str) -> Result<(VariedKey, (f64, f64)), RequestError> {
    let hint = "use KEY=FROM..TO, such as topology.coordination.hub.cores=1..256";
    let invalid = |problem: &str| RequestError::usage(format!("`--knob {knob}` {problem}"), hint);
    let (key, ends) = knob.split_once('=').ok_or_else(|| invalid("has no `=` and range after the key"))?;
    let (from, to) = ends.split_once("..").ok_or_else(|| invalid("has no `..` in its range"))?;
    let ends = number_and_unit(from).zip(number_and_unit(to));
    let ((min, from_unit), (max, unit)) = ends.ok_or_else(|| invalid("has a bound that is not a number"))?;
    if !from_unit.is_empty() && from_unit != unit {
        return Err(invalid("has bounds in different units"));
    }
    if min <= 0.0 || max <= min {
        return Err(invalid("has an invalid range: FROM must be above zero, and TO above FROM"));
    }
    let is_written_whole = unit.is_empty() && !from.contains('.') && !to.contains(['.']);
    let is_whole = is_written_whole && VariedKey::in_file(file, key).is_none_or(|number| number.is_whole);
    Ok((VariedKey::new(key, min, unit, is_whole), (min, max)))
}
