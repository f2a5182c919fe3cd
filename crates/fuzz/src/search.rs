//! Runs generated scenarios in parallel, and shrinks each failure to a minimal scenario.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::io;

use ceiling_core::random::{Address, Purpose};
use ceiling_experiment::run::{Clock, Observer, Piece, each_on_threads};
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use super::extras::{Extras, extras};
use super::files::with_files;
use super::metamorphic::is_statistical;
use super::trial::{ANY_EVENT_COUNT, Tried, tried};
use super::{Complaint, DrawnScenario, Extent, Property, drawn_scenario};

/// The settings of a fuzzing run.
#[derive(Clone, Copy)]
pub struct Fuzzing<'a> {
    /// The seed that determines all scenarios.
    pub seed: u64,
    /// The number of scenarios.
    pub count: u64,
    /// The minimum number of events per run.
    pub event_count_min: u64,
    /// The number of threads. It does not affect the findings.
    pub job_count: usize,
    /// The properties to check.
    pub properties: &'a [Property],
    /// The wall clock.
    pub clock: Clock,
    /// Receives progress, with one work unit per scenario.
    pub observer: &'a dyn Observer,
}

/// The results of a fuzzing run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fuzzed {
    /// The total number of events, counting one run per scenario.
    pub event_count: u64,
    /// The number of scenarios that had a workflow, resources and faults together.
    pub full_count: u64,
    /// One finding per kind of violation, in order of first occurrence.
    pub findings: Vec<Finding>,
}

/// A property violation, with a minimal scenario that reproduces it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The indices of the scenarios that have this kind of violation.
    pub scenarios: Vec<u64>,
    /// The violation in the minimal scenario.
    pub complaint: Complaint,
    /// The minimal scenario, as TOML.
    pub text: String,
}

/// The default minimum number of events per run.
pub const EVENT_COUNT_MIN: u64 = 10_000;

/// The largest factor by which a run is lengthened to reach the minimum number of events.
const TIMES_MAX: f64 = 64.0;

/// A run with more than `LONG_FACTOR` times the requested events (or the default, if larger) is shortened once, to no
/// less than `TIMES_MIN` of its duration.
const LONG_FACTOR: u64 = 3;
const TIMES_MIN: f64 = 0.3;

/// The work unit for progress reports. All scenarios are assumed to cost the same.
pub(super) const PIECE: Piece = Piece { topology: 0, agent_count: 0, is_pilot: false };

/// The maximum number of shrinking steps.
const SHRINKS_MAX: u32 = 2_000;

/// The event budget for shrinking. It is needed because a run that does not terminate uses its whole budget every time.
const SHRINK_EVENT_COUNT_MAX: u64 = 10_000_000;

/// The events charged to the shrinking budget each time a statistical property confirms a violation, which takes many
/// runs.
const CONFIRMATION_EVENT_COUNT: u64 = 250_000;

/// One in this many scenarios has a workflow, resources and faults.
const FULL_EVERY: u64 = 3;

/// Generates scenarios and checks the properties of each.
///
/// # Errors
/// Fails if a thread cannot be started.
pub fn fuzz(fuzzing: &Fuzzing<'_>) -> io::Result<Fuzzed> {
    fuzzing.observer.on_started(&vec![PIECE; fuzzing.count as usize]);
    let all = each_on_threads(fuzzing.job_count, fuzzing.count as usize, |number| {
        let began_ns = (fuzzing.clock)();
        let drawn = drawn(fuzzing, number as u64);
        let wall_ns = (fuzzing.clock)() - began_ns;
        fuzzing.observer.on_piece_done(PIECE, wall_ns, drawn.tried.event_count);
        (drawn.tried, drawn.tree.current().1.is_full())
    })?;
    let kinds = kinds(all.iter().map(|(tried, _)| tried));
    let findings = each_on_threads(fuzzing.job_count, kinds.len(), |kind| {
        let scenarios = kinds[kind].clone();
        let (complaint, text) = drawn(fuzzing, scenarios[0]).shrunk(fuzzing.properties);
        Finding { scenarios, complaint, text: with_files(text) }
    })?;
    Ok(Fuzzed {
        event_count: all.iter().map(|(tried, _)| tried.event_count).sum(),
        full_count: all.iter().filter(|(_, is_full)| *is_full).count() as u64,
        findings,
    })
}

/// Groups the indices of the failed scenarios by kind of violation.
fn kinds<'a>(all: impl Iterator<Item = &'a Tried>) -> Vec<Vec<u64>> {
    let mut kinds: BTreeMap<(&str, String), Vec<u64>> = BTreeMap::new();
    for (number, tried) in (0..).zip(all) {
        if let Some(complaint) = &tried.complaint {
            kinds.entry((complaint.property, complaint.kind())).or_default().push(number);
        }
    }
    let mut kinds: Vec<Vec<u64>> = kinds.into_values().collect();
    kinds.sort_unstable();
    kinds
}

/// A scenario with its extras. These come first, so that they are shrunk first.
type Candidate = (Extras, DrawnScenario);

fn candidates(extent: Extent) -> impl Strategy<Value = Candidate> {
    // Box the scenario's large value tree, because copies of it would overflow the stack in an unoptimized build.
    (extras(), drawn_scenario(extent).boxed())
}

/// Formats the scenario as TOML, with its duration multiplied by `times`.
fn text(candidate: &Candidate, times: f64) -> String {
    let (extras, scenario) = candidate;
    extras.added_to(scenario.text(times), times)
}

/// Generates an endless sequence of scenarios as [`fuzz`] does, without running them. Some are invalid. The files that
/// they refer to are in [`DrawnFiles`](super::DrawnFiles).
pub fn scenario_texts(seed: u64) -> impl Iterator<Item = String> {
    let (scenarios, mut runner) = (candidates(Extent::Any), runner(seed, 0));
    std::iter::repeat_with(move || {
        let tree = scenarios.new_tree(&mut runner).expect("the generators reject no values");
        text(&tree.current(), 1.0)
    })
}

/// A generated scenario and the result of its trial.
struct Drawn<T> {
    tree: T,
    /// The factor by which the run duration was scaled.
    times: f64,
    tried: Tried,
}

/// Generates and runs scenario `number`: the first candidate that is valid and can reach the minimum number of events.
fn drawn(fuzzing: &Fuzzing<'_>, number: u64) -> Drawn<impl ValueTree<Value = Candidate>> {
    let extent = if number.is_multiple_of(FULL_EVERY) { Extent::Full } else { Extent::Any };
    let scenarios = candidates(extent);
    let mut runner = runner(fuzzing.seed, number);
    let event_count_min = fuzzing.event_count_min;
    let scale = event_count_min as f64 / EVENT_COUNT_MIN as f64;
    loop {
        let tree = scenarios.new_tree(&mut runner).expect("the generators reject no values");
        let scenario = tree.current();
        if extent == Extent::Full && !scenario.1.is_full() {
            continue;
        }
        let (mut times, mut event_counts) =
            (scale, event_count_min..=LONG_FACTOR * event_count_min.max(EVENT_COUNT_MIN));
        while let Some(tried) = tried(&text(&scenario, times), fuzzing.properties, &event_counts) {
            if tried.complaint.is_some() || event_counts.contains(&tried.event_count) {
                return Drawn { tree, times, tried };
            }
            // Overshoot by 15 %, because the event count is not exactly proportional to the duration.
            times *= 1.15 * event_count_min as f64 / tried.event_count.max(1) as f64;
            times = times.max(TIMES_MIN * scale);
            event_counts = event_count_min..=u64::MAX;
            if times > TIMES_MAX * scale.max(1.0) {
                break;
            }
        }
    }
}

impl<T: ValueTree<Value = Candidate>> Drawn<T> {
    /// Shrinks the scenario to the smallest one found that has the same kind of violation.
    fn shrunk(mut self, properties: &[Property]) -> (Complaint, String) {
        let complaint = self.tried.complaint.expect("only failed scenarios are shrunk");
        let (property, kind) = (complaint.property, complaint.kind());
        let mut smallest = (complaint, text(&self.tree.current(), self.times));
        let spent_count = Cell::new(0);
        let confirmation_cost = if is_statistical(property) { CONFIRMATION_EVENT_COUNT } else { 0 };
        let found = |text: &str| {
            if spent_count.get() > SHRINK_EVENT_COUNT_MAX {
                return None;
            }
            let tried = tried(text, properties, &ANY_EVENT_COUNT)?;
            spent_count.set(spent_count.get() + tried.event_count);
            let found = tried.complaint.filter(|found| found.property == property && found.kind() == kind)?;
            spent_count.set(spent_count.get() + confirmation_cost);
            Some(found)
        };
        let mut still_fails = |text: String| {
            text == smallest.1 || found(&text).map(|complaint| smallest = (complaint, text)).is_some()
        };
        while self.times >= 2.0 && still_fails(text(&self.tree.current(), self.times / 2.0)) {
            self.times /= 2.0;
        }
        let mut is_smaller = self.tree.simplify();
        for _ in 0..SHRINKS_MAX {
            if !is_smaller {
                break;
            }
            is_smaller = match still_fails(text(&self.tree.current(), self.times)) {
                true => self.tree.simplify(),
                false => self.tree.complicate(),
            };
        }
        // Try to remove tables, singly and in pairs. A table may have served only parts that were shrunk away, and two
        // tables may depend on each other.
        let mut tables = tables(&smallest.1);
        let pairs = (1..tables.len()).rev().flat_map(|last| (1..=last).rev().map(move |first| (first, last)));
        for (first, last) in pairs {
            let mut fewer = tables.clone();
            for index in [first, last] {
                fewer[index].clear();
            }
            let text = fewer.concat();
            let complaint = if text.len() < smallest.1.len() { found(&text) } else { None };
            if let Some(complaint) = complaint {
                (smallest, tables) = ((complaint, text), fewer);
            }
        }
        smallest
    }
}

/// Splits a scenario into its top-level keys and its tables. A `holds` line of the workload counts as a table.
fn tables(text: &str) -> Vec<String> {
    let mut tables = vec![String::new()];
    for line in text.split_inclusive('\n') {
        if line.starts_with('[') || line.starts_with("workload.") && line.contains(".holds") {
            tables.push(String::new());
        }
        tables.last_mut().expect("the list starts with one element").push_str(line);
    }
    tables
}

/// The seeded random number generator for one scenario.
fn runner(seed: u64, number: u64) -> TestRunner {
    let address = Address { seed, purpose: Purpose::Scenario, entity: number, index: 0 };
    let block = address.block();
    let mut bytes = [0; 32];
    for (index, chunk) in bytes.chunks_exact_mut(8).enumerate() {
        chunk.copy_from_slice(&block.draw(index).to_le_bytes());
    }
    let config = Config { failure_persistence: None, ..Config::default() };
    TestRunner::new_with_rng(config, TestRng::from_seed(RngAlgorithm::ChaCha, &bytes))
}
