//! Looks up the numeric scenario key that a search varies, and formats new values in the same unit.

use toml::Value;

use super::file::ScenarioFile;
use super::migrate;

/// A numeric scenario key with its current value and unit.
#[derive(Clone, Debug, PartialEq)]
pub struct VariedKey {
    /// The key, in the form that `--set` accepts.
    pub key: String,
    /// The current value, in `unit`.
    pub value: f64,
    /// The unit as written. It is empty for a bare number.
    pub unit: String,
    /// Whether the value is written as an integer without a unit.
    pub is_whole: bool,
    /// The streams that it multiplies, if it is their common factor and no key.
    pub streams: Vec<ScaledStream>,
}

/// A stream of arrivals whose load is a power of a common factor.
#[derive(Clone, Debug, PartialEq)]
pub struct ScaledStream {
    /// The kinds of work that arrive by it.
    pub kinds: Vec<String>,
    /// The key to which its load is proportional: a rate, a count, a speed, or the clients.
    pub key: VariedKey,
    /// That power. With 0, the stream stays as it is.
    pub exponent: f64,
}

impl ScaledStream {
    /// The multiple of its stated load at a `common` factor. One that falls as that grows never exceeds its stated load.
    pub fn factor(&self, common: f64) -> f64 {
        let factor = ceiling_numbers::rounded(libm::pow(common, self.exponent), 6);
        if self.exponent < 0.0 { factor.min(1.0) } else { factor }
    }

    /// The value of its key at that factor.
    pub fn value(&self, common: f64) -> f64 {
        let value = self.key.value * self.factor(common);
        if self.key.is_whole { value.round().max(1.0) } else { ceiling_numbers::rounded(value, 6) }
    }
}

impl VariedKey {
    /// The name of the common factor of the streams, in place of a key.
    pub const LOAD: &'static str = "load";

    /// A key with this value.
    pub fn new(key: &str, value: f64, unit: &str, is_whole: bool) -> VariedKey {
        VariedKey { key: key.to_owned(), value, unit: unit.to_owned(), is_whole, streams: Vec::new() }
    }

    /// The common factor of all streams, which is 1 in the file. Returns `None` unless a kind of work has its own.
    pub fn of_streams(file: &ScenarioFile) -> Option<VariedKey> {
        let kinds = &file.workload.kind;
        let shared =
            kinds.iter().filter(|kind| kind.arrivals.is_none()).map(|kind| kind.name.clone()).collect();
        let own = kinds.iter().enumerate().filter(|(_, kind)| kind.arrivals.is_some());
        let own =
            own.map(|(index, kind)| (vec![kind.name.clone()], format!("workload.kind[{index}].arrivals")));
        let stream = |(kinds, path): (Vec<String>, String)| {
            let key = Some(&path)
                .filter(|_| !kinds.is_empty())
                .and_then(|path| VariedKey::of_arrivals(file, path))?;
            Some(ScaledStream { kinds, key, exponent: 1.0 })
        };
        let streams =
            [(shared, "workload.arrivals".to_owned())].into_iter().chain(own).filter_map(stream).collect();
        file.workload
            .has_streams()
            .then(|| VariedKey { streams, ..VariedKey::new(VariedKey::LOAD, 1.0, "", false) })
    }

    /// The key to which the load of the arrivals at `path` is proportional.
    fn of_arrivals(file: &ScenarioFile, path: &str) -> Option<VariedKey> {
        let root = Value::Table(crate::write::table(file)?);
        let process = value_at_path(&root, path)?.as_table()?.keys().next()?;
        let key = match process.as_str() {
            "closed" => return Some(VariedKey::new("agents", file.agents.first()?.get().into(), "", true)),
            "bursts" => "count",
            "trace" => "speed",
            _ => "rate",
        };
        let found = VariedKey::in_file(file, &format!("{path}.{process}.{key}"))?;
        Some(VariedKey { key: file.keys().flag_key(&found.key), ..found })
    }

    /// The clients at a `value` of the common factor, if it multiplies them.
    pub fn agent_count(&self, value: f64) -> Option<u32> {
        Some(self.streams.iter().find(|stream| VariedKey::is_size(&stream.key.key))?.value(value) as u32)
    }

    /// The overrides that give it a `value`. A log that is sped up repeats, so that it still fills its time.
    pub fn settings(&self, value: f64) -> Vec<String> {
        let of_stream = |stream: &ScaledStream| {
            let log = stream.key.key.strip_suffix(".speed").filter(|_| stream.factor(value) > 1.0);
            [stream.key.assignment(stream.value(value))]
                .into_iter()
                .chain(log.map(|table| format!("{table}.repeat=true")))
        };
        let changed = self.streams.iter().filter(|stream| stream.factor(value) != 1.0);
        self.streams
            .is_empty()
            .then(|| self.assignment(value))
            .into_iter()
            .chain(changed.flat_map(of_stream))
            .collect()
    }

    /// Returns `true` if `key` is the agent count, such as `agents` or `agents[0]`.
    pub fn is_size(key: &str) -> bool {
        key == "agents" || (key.starts_with("agents[") && key.ends_with(']'))
    }

    /// Returns `true` if the key is the total rate of the arrival process.
    pub fn is_total_rate(&self) -> bool {
        self.key.starts_with("workload.arrivals.") && self.key.rsplit('.').next() == Some("rate")
    }

    /// Looks up `key`, and returns `None` unless its value is a positive number.
    ///
    /// If the key passes through an array of tables without selecting one, the first table that has the key is used.
    /// `workload.arrivals.rate` is an alias for the rate of the scenario's arrival process.
    pub fn in_file(file: &ScenarioFile, key: &str) -> Option<VariedKey> {
        let found = VariedKey::in_root(&Value::Table(crate::write::table(file)?), key)?.in_short_period();
        // The load of a replay is stated per second, unless that is a tiny number.
        let unit_s = [("/min", 60.0), ("/h", 3_600.0)].into_iter().find(|(unit, _)| *unit == found.unit);
        let rate_hz = unit_s.map(|(_, unit_s)| found.value / unit_s).filter(|rate_hz| *rate_hz >= 0.01);
        Some(match rate_hz.filter(|_| file.recording.is_some() && found.is_total_rate()) {
            Some(value) => VariedKey { value, unit: "/s".to_owned(), ..found },
            None => found,
        })
    }

    /// A rate in the shortest period, from a second up, in which it is a whole number. A resolved file has `6000 /h` for
    /// `100 /min`, and `1 /ms` for `1000 /s`.
    fn in_short_period(self) -> VariedKey {
        let shorter: &[(&str, f64)] = match self.unit.as_str() {
            "/ms" => return VariedKey { value: 1e3 * self.value, unit: "/s".to_owned(), ..self },
            "/us" => return VariedKey { value: 1e6 * self.value, unit: "/s".to_owned(), ..self },
            "/d" => &[("/min", 1_440.0), ("/h", 24.0)],
            "/h" => &[("/min", 60.0)],
            _ => &[],
        };
        match shorter.iter().find(|(_, factor)| self.value % factor == 0.0) {
            Some((unit, factor)) => {
                VariedKey { value: self.value / factor, unit: (*unit).to_owned(), ..self }
            }
            None => self,
        }
    }

    fn in_root(root: &Value, key: &str) -> Option<VariedKey> {
        let key = if key == "workload.arrivals.rate" { rate(root)? } else { key.to_owned() };
        let (value, unit, is_whole) = match value_at_path(root, &key)? {
            Value::Integer(number) => (*number as f64, String::new(), true),
            Value::Float(number) => (*number, String::new(), false),
            Value::String(text) => {
                let (value, unit) = number_and_unit(text)?;
                (value, unit.to_owned(), false)
            }
            _ => return None,
        };
        (value > 0.0).then(|| VariedKey::new(&key, value, &unit, is_whole))
    }

    /// Returns the `--set` argument that sets the key to `value`.
    pub fn assignment(&self, value: f64) -> String {
        match self.unit.as_str() {
            "" => format!("{}={value}", self.key),
            unit => format!("{}=\"{value} {unit}\"", self.key),
        }
    }
}

/// Splits `text` into its leading number and the unit after it. Returns `None` if it does not start with a number.
pub fn number_and_unit(text: &str) -> Option<(f64, &str)> {
    let text = text.trim();
    let is_numeric = |character: char| character.is_ascii_digit() || matches!(character, '.' | '_');
    let end = text.find(|character| !is_numeric(character)).unwrap_or(text.len());
    let number = text[..end].replace('_', "").parse().ok()?;
    Some((number, text[end..].trim()))
}

/// The characters that are trimmed from each segment of a key.
const SEGMENT_DELIMITERS: [char; 4] = ['"', '\'', ' ', ']'];

/// Returns the key of the arrival rate, if the arrival process has one.
fn rate(root: &Value) -> Option<String> {
    let arrivals = root.get("workload")?.get("arrivals")?.as_table()?;
    let (process, parameters) = arrivals.iter().next()?;
    let rate = ["rate", "rate_per_agent"].into_iter().find(|rate| parameters.get(rate).is_some())?;
    Some(format!("workload.arrivals.{process}.{rate}"))
}

/// The value of `key`, in the form that `--set` accepts.
pub(crate) fn value_at_path<'v>(root: &'v Value, key: &str) -> Option<&'v Value> {
    let segments: Vec<&str> =
        key.split(['.', '[']).map(|segment| segment.trim_matches(SEGMENT_DELIMITERS)).collect();
    value_at(root, &segments, 0)
}

/// Follows the `segments` from the one at `depth` on.
fn value_at<'v>(value: &'v Value, segments: &[&str], depth: usize) -> Option<&'v Value> {
    let Some(segment) = segments.get(depth) else { return Some(value) };
    match value {
        Value::Table(table) => {
            let standard = migrate::standard_step(segments[..depth].iter().rev().copied(), segment);
            value_at(table.get(*segment).or_else(|| table.get(standard?))?, segments, depth + 1)
        }
        Value::Array(elements) => {
            let is_named = |element: &&Value| element.get("name").and_then(Value::as_str) == Some(*segment);
            let chosen = segment.parse().ok().and_then(|index: usize| elements.get(index));
            match chosen.or_else(|| elements.iter().find(is_named)) {
                Some(element) => value_at(element, segments, depth + 1),
                None => elements.iter().find_map(|element| value_at(element, segments, depth)),
            }
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::document::Sources;
    use crate::{Loaded, NoFiles};

    const TEXT: &str = r#"
agents = [4]
duration = "10 s"
workload.arrivals.poisson.rate_per_agent = "0.5 /s"
[[topology]]
name = "none"
coordination.independent = {}
[[topology]]
name = "hub"
coordination.hub = { cores = 3, result = { exponential = { mean = "20 ms" } } }
"#;

    fn key(key: &str) -> Option<(String, f64, String, bool)> {
        let loaded = Loaded::from_sources(Sources::from_text("", TEXT), "", &mut NoFiles);
        let found = VariedKey::in_file(&loaded.unwrap_or_else(|errors| panic!("{errors}")).file, key)?;
        Some((found.key, found.value, found.unit, found.is_whole))
    }

    #[test]
    fn a_key_resolves_to_its_value_and_unit() {
        let cores = "topology.coordination.hub.cores";
        assert_eq!(key(cores), Some((cores.to_owned(), 3.0, String::new(), true)));
        let mean = "topology[1].coordination.hub.result.exponential.mean";
        assert_eq!(key(mean), Some((mean.to_owned(), 20.0, "ms".to_owned(), false)));
    }

    #[test]
    fn the_rate_alias_resolves_to_the_arrival_process() {
        let rate = "workload.arrivals.poisson.rate_per_agent".to_owned();
        assert_eq!(key("workload.arrivals.rate"), Some((rate, 0.5, "/s".to_owned(), false)));
    }

    #[test]
    fn only_positive_numbers_can_be_varied() {
        let keys = ["topology.name", "topology.coordination.hub", "no.such", "topology.transport.loss"];
        assert_eq!(keys.map(key), [None, None, None, None]);
    }

    #[test]
    fn an_assignment_keeps_the_unit() {
        let varied = VariedKey::new("a.b", 1.0, "/s", false);
        assert_eq!(varied.assignment(0.25), "a.b=\"0.25 /s\"");
    }
}
