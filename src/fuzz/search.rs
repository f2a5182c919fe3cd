//! Search: many scenarios on many threads, and what is found in the smallest form that still has it.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::io;

use ceiling_study::internal::each_on_threads;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use super::extras::{Extras, extras};
use super::files::with_files;
use super::metamorphic::is_statistical;
use super::trial::{ANY_EVENT_COUNT, Tried, tried};
use super::{Complaint, DrawnScenario, Extent, Property, drawn_scenario};
use crate::experiment::{Clock, Observer, Piece};
use crate::random::{Address, Purpose};

/// What is to be tried.
#[derive(Clone, Copy)]
pub struct Fuzzing<'a> {
    /// From which all scenarios follow.
    pub seed: u64,
    /// How many there are.
    pub count: u64,
    /// Events that the run of each has at least.
    pub event_count_min: u64,
    /// Threads. What is found does not depend on them.
    pub job_count: usize,
    /// What must hold.
    pub properties: &'a [Property],
    /// The wall clock.
    pub clock: Clock,
    /// Observes the progress: a piece of work for each scenario.
    pub observer: &'a dyn Observer,
}

/// What came of it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fuzzed {
    /// Events of all scenarios, in one run of each.
    pub event_count: u64,
    /// How many scenarios had steps, resources and faults together.
    pub full_count: u64,
    /// One finding for each kind of complaint, in the order of the first scenarios that have it.
    pub findings: Vec<Finding>,
}

/// A property that does not hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The numbers of the scenarios in which something is wrong in this way.
    pub scenarios: Vec<u64>,
    /// What is wrong in the small one.
    pub complaint: Complaint,
    /// A small scenario that has it.
    pub text: String,
}

/// Events that the run of a scenario has at least, unless another number is asked for.
pub const EVENT_COUNT_MIN: u64 = 10_000;

/// How many times as long as drawn a run is at most, to have as many.
const TIMES_MAX: f64 = 64.0;

/// A run with so many times the events that are asked for, or that are usual if these are more, is shortened once, to no less
/// than `TIMES_MIN` of its duration.
const LONG_FACTOR: u64 = 3;
const TIMES_MIN: f64 = 0.3;

/// Scenarios do not differ in how much work they are expected to be.
const PIECE: Piece = Piece { topology: 0, agent_count: 0, is_pilot: false };

/// Scenarios that are tried in the search for a smaller one.
const SHRINKS_MAX: u32 = 2_000;

/// Events after which that search ends: a run that never ends takes its whole budget each time.
const SHRINK_EVENT_COUNT_MAX: u64 = 10_000_000;

/// The events that are charged to that budget whenever a statistical property confirms a finding, which takes many runs.
const CONFIRMATION_EVENT_COUNT: u64 = 250_000;

/// One of so many scenarios has all parts.
const FULL_EVERY: u64 = 3;

/// Draws scenarios and checks the properties of each.
///
/// # Errors
/// If a thread cannot be started.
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

/// The numbers of the scenarios of which something is wrong, those together of which it is the same.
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
type Whole = (Extras, DrawnScenario);

fn whole(extent: Extent) -> impl Strategy<Value = Whole> {
    // The tree of a scenario is large: copies of it would overflow the stack of an unoptimised build.
    (extras(), drawn_scenario(extent).boxed())
}

/// The scenario, with runs that are `times` as long as drawn.
fn text(whole: &Whole, times: f64) -> String {
    let (extras, scenario) = whole;
    extras.added_to(scenario.text(times), times)
}

/// Draws scenarios as [`fuzz`] does, without end and without running them. Not all of them are valid. The files that
/// they name are those of [`DrawnFiles`](super::DrawnFiles).
pub fn scenario_texts(seed: u64) -> impl Iterator<Item = String> {
    let (scenarios, mut runner) = (whole(Extent::Any), runner(seed, 0));
    std::iter::repeat_with(move || {
        let tree = scenarios.new_tree(&mut runner).expect("nothing is filtered as it is drawn");
        text(&tree.current(), 1.0)
    })
}

/// A scenario, and what came of it.
struct Drawn<T> {
    tree: T,
    /// How many times as long as it was drawn its runs are.
    times: f64,
    tried: Tried,
}

/// The scenario with this number: the first that makes sense and can be made long enough.
fn drawn(fuzzing: &Fuzzing<'_>, number: u64) -> Drawn<impl ValueTree<Value = Whole>> {
    let extent = if number.is_multiple_of(FULL_EVERY) { Extent::Full } else { Extent::Any };
    let scenarios = whole(extent);
    let mut runner = runner(fuzzing.seed, number);
    let least = fuzzing.event_count_min;
    let scale = least as f64 / EVENT_COUNT_MIN as f64;
    loop {
        let tree = scenarios.new_tree(&mut runner).expect("nothing is filtered as it is drawn");
        let scenario = tree.current();
        if extent == Extent::Full && !scenario.1.is_full() {
            continue;
        }
        let (mut times, mut event_counts) = (scale, least..=LONG_FACTOR * least.max(EVENT_COUNT_MIN));
        while let Some(tried) = tried(&text(&scenario, times), fuzzing.properties, &event_counts) {
            if tried.complaint.is_some() || event_counts.contains(&tried.event_count) {
                return Drawn { tree, times, tried };
            }
            // More than it takes by the events so far, since they do not come evenly.
            times *= 1.15 * least as f64 / tried.event_count.max(1) as f64;
            times = times.max(TIMES_MIN * scale);
            event_counts = least..=u64::MAX;
            if times > TIMES_MAX * scale.max(1.0) {
                break;
            }
        }
    }
}

impl<T: ValueTree<Value = Whole>> Drawn<T> {
    /// The smallest scenario that is found in which the same is wrong.
    fn shrunk(mut self, properties: &[Property]) -> (Complaint, String) {
        let complaint = self.tried.complaint.expect("it was found to have one");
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
        let mut has_it = |text: String| {
            text == smallest.1 || found(&text).map(|complaint| smallest = (complaint, text)).is_some()
        };
        while self.times >= 2.0 && has_it(text(&self.tree.current(), self.times / 2.0)) {
            self.times /= 2.0;
        }
        let mut is_smaller = self.tree.simplify();
        for _ in 0..SHRINKS_MAX {
            if !is_smaller {
                break;
            }
            is_smaller = match has_it(text(&self.tree.current(), self.times)) {
                true => self.tree.simplify(),
                false => self.tree.complicate(),
            };
        }
        // A table may have been needed only for others that are gone by now, and two may need each other.
        let mut tables = tables(&smallest.1);
        let pairs = (1..tables.len()).rev().flat_map(|last| (1..=last).rev().map(move |first| (first, last)));
        for (first, last) in pairs {
            let mut fewer = tables.clone();
            for place in [first, last] {
                fewer[place].clear();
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

/// What stands before all tables of a scenario, and each of them. A line that names what all work holds counts as a table.
fn tables(text: &str) -> Vec<String> {
    let mut tables = vec![String::new()];
    for line in text.split_inclusive('\n') {
        if line.starts_with('[') || line.starts_with("workload.") && line.contains(".holds") {
            tables.push(String::new());
        }
        tables.last_mut().expect("there is one").push_str(line);
    }
    tables
}

/// The random numbers of one scenario.
fn runner(seed: u64, number: u64) -> TestRunner {
    let address = Address { seed, purpose: Purpose::Scenario, entity: number, index: 0 };
    let block = address.block();
    let mut bytes = [0; 32];
    for (place, word) in bytes.chunks_exact_mut(8).enumerate() {
        word.copy_from_slice(&block.draw(place).to_le_bytes());
    }
    let config = Config { failure_persistence: None, ..Config::default() };
    TestRunner::new_with_rng(config, TestRng::from_seed(RngAlgorithm::ChaCha, &bytes))
}
