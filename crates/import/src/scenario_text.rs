//! Scenario text: a recorded system as a scenario that anyone can read and change, with a comment on each number.

use ceiling_study::analysis::Estimate;

use super::arrivals::Arrivals;
use super::profile::Profile;
use super::sample::Sample;
use super::spelling::{duration, listed, quoted, rate};
use super::system::{SPARE, System, WorkKind};

/// A number of the scenario that was observed.
#[derive(Clone, Debug, PartialEq)]
pub struct Parameter {
    /// The key of the scenario that it is the mean of.
    pub key: String,
    /// Its mean, in seconds or as the unit says.
    pub mean: f64,
    /// Half of the width of the 95 % interval of the mean, if there are several observations.
    pub half_width: Option<f64>,
    /// `s`, `1/s` or `1`.
    pub unit: &'static str,
    /// Observations.
    pub count: usize,
    /// How it was found.
    pub how: String,
}

/// What the record does not tell.
#[derive(Clone, Debug, PartialEq)]
pub struct Assumption {
    /// What was assumed.
    pub what: String,
    /// What to measure in order to know.
    pub measure: String,
}

/// A scenario that was made of a record.
#[derive(Clone, Debug, PartialEq)]
pub struct ImportedScenario {
    /// Its text.
    pub text: String,
    /// The observed times that it draws from, as CSV; empty if it needs none.
    pub table: String,
    /// What was observed.
    pub parameters: Vec<Parameter>,
    /// What was assumed.
    pub assumptions: Vec<Assumption>,
}

/// The scenario while it is written.
pub(super) struct Writer<'a> {
    pub(super) system: &'a System,
    /// The name of the table beside the scenario.
    pub(super) table_name: &'a str,
    text: String,
    /// How long a run lasts, once the heading is written.
    pub(super) duration_s: f64,
    pub(super) columns: Vec<(String, Vec<f64>)>,
    pub(super) parameters: Vec<Parameter>,
    assumptions: Vec<Assumption>,
}

/// Sizes of the swarm to look at where one was recorded.
const BEYOND: [u32; 3] = [2, 5, 10];
/// What one run can hold.
const AGENTS_MAX: u32 = 4_000_000;

impl ImportedScenario {
    /// The scenario of a system. `source` says what it was made of, `table_name` how the table beside it will be called.
    #[doc(hidden)]
    pub fn of(system: &System, source: &str, table_name: &str) -> ImportedScenario {
        let mut writer = Writer {
            system,
            table_name,
            text: String::new(),
            duration_s: 0.0,
            columns: Vec::new(),
            parameters: Vec::new(),
            assumptions: Vec::new(),
        };
        writer.heading(source);
        writer.arrivals();
        writer.work();
        writer.correlation();
        writer.provider();
        writer.workers();
        writer.tool_pools();
        writer.inbox();
        writer.topologies();
        writer.limits();
        let Writer { text, columns, parameters, assumptions, .. } = writer;
        ImportedScenario { text, table: csv(&columns), parameters, assumptions }
    }
}

impl Writer<'_> {
    pub(super) fn line(&mut self, line: impl AsRef<str>) {
        self.text.push_str(line.as_ref());
        self.text.push('\n');
    }

    pub(super) fn assume(&mut self, what: impl Into<String>, measure: impl Into<String>) {
        self.assumptions.push(Assumption { what: what.into(), measure: measure.into() });
    }

    /// Notes what was observed, and returns it as a comment.
    pub(super) fn found(&mut self, key: &str, sample: &Sample, how: &str) -> String {
        let Some(Estimate { mean, half_width, count }) = sample.mean() else { return String::new() };
        // Of a load test only the quantiles are known.
        let (half_width, count) = if self.system.kind == WorkKind::Requests {
            (None, self.system.work_count)
        } else {
            let epochs = self.system.epochs.filter(|_| key.ends_with(".solve"));
            let of_epochs = epochs.map_or(0.0, |epochs| mean * epochs.uncertain_ratio());
            (half_width.map(|half| half.hypot(of_epochs)), count)
        };
        let parameter =
            Parameter { key: key.to_owned(), mean, half_width, unit: "s", count, how: how.to_owned() };
        self.parameters.push(parameter);
        let interval = half_width.map(|half| format!(" ± {}", duration(half))).unwrap_or_default();
        format!("# {count} observed: mean {}{interval}, cv {:.2}; {how}", duration(mean), sample.cv())
    }

    /// Notes a number that was found, and writes its comment.
    pub(super) fn comment(&mut self, key: &str, found: Estimate, unit: &'static str, how: &str) {
        let Estimate { mean, half_width, count } = found;
        let spelled = |value: f64| match unit {
            "s" => duration(value),
            "1/s" => rate(value),
            _ => ((value * 1e4).round() / 1e4).to_string(),
        };
        let interval = half_width.map(|half| format!(" ± {}", spelled(half))).unwrap_or_default();
        self.line(format!("# {count} observed: {}{interval}; {how}", spelled(mean)));
        self.parameters.push(Parameter {
            key: key.to_owned(),
            mean,
            half_width,
            unit,
            count,
            how: how.to_owned(),
        });
    }

    /// The distribution of observed times, as the scenario writes it.
    pub(super) fn distribution(&mut self, name: &str, sample: &Sample) -> String {
        let mean = sample.mean().map_or(0.0, |mean| mean.mean);
        if sample.is_constant() || mean < 1e-9 {
            return quoted(&duration(mean));
        }
        self.columns.push((name.to_owned(), sample.condensed()));
        let (file, column) = (quoted(self.table_name), quoted(name));
        format!("{{ empirical = {{ file = {file}, column = {column}, unit = \"s\", empty = \"skip\" }} }}")
    }

    fn heading(&mut self, source: &str) {
        let mut sizes = self.system.agent_counts();
        let largest = sizes.last().copied().unwrap_or(1);
        let latency_s = self.latency_s();
        // Where work comes from outside, and nobody waits for agents, more of them change nothing.
        let are_compared = self.system.is_queue() || !self.system.is_open();
        sizes.extend(BEYOND.iter().filter(|_| are_compared).map(|times| largest.saturating_mul(*times)));
        sizes.iter_mut().for_each(|size| *size = AGENTS_MAX.min(*size));
        sizes.dedup();
        self.line(format!("# Made by `ceiling import` of {source}."));
        self.line("# Behind each number stands how it was found. What the record does not tell is marked *assumed*.");
        if let Some(warning) = self.system.warning() {
            self.line(format!("#\n# {}", warning.replace('\n', "\n# ")));
        }
        self.line("");
        let question = if self.system.is_queue() {
            "How many workers does this queue need?"
        } else if self.system.is_open() {
            "How much work does this system carry, and what breaks first?"
        } else {
            "How many agents does this system carry, and what breaks first?"
        };
        self.line(format!("question = {}", quoted(question)));
        let recorded = listed(&self.system.agent_counts());
        self.line(match self.system.assumes_agents() {
            true => format!(
                "# *Assumed*: {recorded}, {SPARE} times as many as were seen to work at the same time."
            ),
            false => format!("# Recorded were {recorded}."),
        });
        self.line(format!("agents = {sizes:?}"));
        self.line("replicates = 10");
        let (settled_s, jobs_s) = self.queue_s(latency_s).unwrap_or((0.0, 0.0));
        let warm_up_s = (10.0 * latency_s).max(3.0 * settled_s).clamp(1.0, 1e8);
        let epochs_s = self.system.epochs.map_or(0.0, |epochs| 100.0 * epochs.length_s);
        let measured_s =
            (100.0 * latency_s).max(100.0 * settled_s).max(jobs_s).max(epochs_s).clamp(60.0, 1e9);
        // Each phase counts as often as the others.
        let period_s = self.system.profile.as_ref().map_or(measured_s, Profile::seconds);
        let period_s = self.system.batches().map_or(period_s, |batches| batches.every_s);
        let measured_s = (measured_s / period_s).ceil() * period_s;
        self.duration_s = warm_up_s + measured_s;
        self.line(format!("duration = {}", quoted(&duration(self.duration_s))));
        self.line(format!("warm_up = {}", quoted(&duration(warm_up_s))));
        self.line("");
    }

    /// The time of a workflow, roughly.
    fn latency_s(&self) -> f64 {
        self.system.work_s().clamp(1e-3, 1e7)
    }

    /// How long it takes a queue to settle, and so many jobs to come. The busier it is, the longer its waits last.
    fn queue_s(&self, latency_s: f64) -> Option<(f64, f64)> {
        const JOB_COUNT: f64 = 5_000.0;
        let Arrivals::Open { rate_hz, .. } = &self.system.arrivals else { return None };
        let idle = 1.0 - self.system.load()?.min(0.98).sqrt();
        let workers = f64::from(self.system.busy_agent_count);
        Some((latency_s / workers / (idle * idle), JOB_COUNT / rate_hz.mean.max(1e-6)))
    }

    fn inbox(&mut self) {
        if self.system.coordinator.is_none() && self.system.inbox.is_none() {
            return;
        }
        self.line("[agent]");
        match &self.system.inbox {
            Some((handled, sent)) => {
                for (key, sample) in [("handle", handled), ("send", sent)] {
                    let comment = self.found(&format!("agent.{key}"), sample, "spans of the agents' inboxes");
                    self.line(comment);
                    let mean = sample.mean().map_or(0.0, |mean| mean.mean);
                    self.line(format!("{key} = {}", quoted(&duration(mean))));
                }
            }
            None => {
                self.line("# It is part of the way of a message.");
                self.line("handle = \"0 s\"\nsend = \"0 s\"");
            }
        }
        self.line("");
    }
}

/// Columns of different lengths side by side.
fn csv(columns: &[(String, Vec<f64>)]) -> String {
    if columns.is_empty() {
        return String::new();
    }
    let mut writer = csv::WriterBuilder::new().from_writer(Vec::new());
    let row_count = columns.iter().map(|(_, values)| values.len()).max().unwrap_or(0);
    let mut write = |fields: Vec<String>| writer.write_record(fields).expect("memory does not fail");
    write(columns.iter().map(|(name, _)| name.clone()).collect());
    for row in 0..row_count {
        let field =
            |values: &Vec<f64>| values.get(row).map_or_else(String::new, |value| rounded(*value).to_string());
        write(columns.iter().map(|(_, values)| field(values)).collect());
    }
    let bytes = writer.into_inner().expect("memory does not fail");
    String::from_utf8(bytes).expect("names and numbers are text")
}

/// To the microsecond, and of small values to six digits.
fn rounded(value: f64) -> f64 {
    let scale = if value < 0.1 { 1e9 } else { 1e6 };
    (value * scale).round() / scale
}
