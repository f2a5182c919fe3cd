//! The rule for all that we publish: a finding, a chart's title or a verdict comes from equal work, and survives halving and
//! doubling each input, the agent counts and the run's length, every preset of queries, and every other value of a switch or a
//! mode. Otherwise its sentence names the condition.
//!
//! The long test of a scenario finds the changes that overturn its published statements, and compares them with
//! `results/conditions`. `UPDATE_RESULTS=1` rewrites those files. Quick tests check the sentences against them.

mod changes;
mod sentences;
mod shapes;

use std::fmt::Write;
use std::fs;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{Study, execution};
use ceiling_scenario::{Horizon, Loaded, ScenarioCheck};
use ceiling_search::search::what_if::{Effort, Variant};
use ceiling_testing::{in_repository, record, sized, two_forms};

use self::changes::{Change, changes};
use crate::shipped::{judged, open, results};
use crate::starts::record_starts;

macro_rules! scenarios {
    ($($name:ident)*) => {
        const SCENARIOS: &[&str] = &[$(stringify!($name)),*];
        $(
            #[test]
            fn $name() {
                two_forms!();
                assert_has_its_conditions(stringify!($name));
            }
        )*
    };
}

scenarios! {
    address_changes_mid_stream
    ceiling_controls
    coordination_ceiling
    dead_holder
    event_spine_pipeline
    event_spine_pipeline_llm
    exact_or_similar
    fan_out_and_join
    hub_ceiling
    hub_cpu
    hub_crash
    human_gate
    identical_problem
    kinds_of_queries
    kv_collapse
    links_and_polls
    llm_supervisor
    new_output_form
    outcome_packet
    paths_and_hops
    polling_storm
    push_or_pull
    race_on_a_booking
    retries_after_a_stall
    store_against_routing
    swarm_without_hub
}

fn assert_has_its_conditions(name: &str) {
    let study = open(name);
    let checks = sentences::published(name, &study);
    if sized(true, false) {
        let mut inputs = study.base().clone();
        (inputs.file.title, inputs.file.expect, inputs.file.claim) = Default::default();
        record(inputs.as_toml());
        for one in checks {
            record((&one.path, one.measure, one.subject, &one.sizes, &one.at, one.bounds));
        }
        return record_starts(inputs.scenario);
    }
    let mut table = String::from("statement,key,change\n");
    for combination in 0..study.loaded.combination_count() {
        let own = checks.iter().copied().filter(|one| study.loaded.is_at(combination, &one.at));
        table += &overturning(&study, &study.loaded.combination(combination), &own.collect::<Vec<_>>());
    }
    let path = in_repository(&format!("results/conditions/{name}.csv"));
    if std::env::var_os("UPDATE_RESULTS").is_some() {
        fs::write(&path, &table).unwrap();
    }
    assert_eq!(table, fs::read_to_string(path).unwrap());
}

/// A row for each change that takes a statement's value across its bound. One replicate tries it, and all confirm it.
fn overturning(study: &Study, loaded: &Loaded, checks: &[&ScenarioCheck]) -> String {
    let original = Variant::new(study, loaded, 0, &execution());
    let full = Effort::of_count(loaded.scenario.replicate_count);
    let all = changes(study, &original, checks);
    let mut rows = String::new();
    for check in checks {
        let published = holds(check, &original, &full);
        assert!(published.is_some(), "{} has no value", check.says);
        let brief = brief_effort(loaded, check);
        let is_brief = holds(check, &original, &brief) == published;
        let own: Vec<&Change<'_>> = all.iter().filter(|change| change.concerns(check)).collect();
        let outcome = |variant: &Variant<'_>| digests(check, variant, &brief);
        let read = changes::read(&own, &original, outcome);
        assert!(read.iter().any(|change| outcome(&change.variant) != outcome(&original)), "{}", check.says);
        let shapes = shapes::changes(study, &original, check);
        for change in read.into_iter().chain(&shapes) {
            let check = change.check.as_ref().unwrap_or(check);
            let differs = |effort: &Effort| match holds(check, &change.variant, effort) {
                // Some queries have no known answers.
                None => !(change.is_of_queries() && needs_answers(check)),
                varied => varied != published,
            };
            let brief = brief_effort(change.variant.loaded().unwrap(), check);
            if differs(if is_brief { &brief } else { &full }) && differs(&full) {
                writeln!(rows, "{},{},{}", check.path, change.key, change.label).unwrap();
            }
        }
    }
    rows
}

fn needs_answers(check: &ScenarioCheck) -> bool {
    use MetricKey::{AvoidableWork, StaleAnswers, WrongAnswers, WrongByReuse};
    matches!(check.measure.metric(), Some(AvoidableWork | StaleAnswers | WrongAnswers | WrongByReuse))
}

/// Equal digests mean equal events.
fn digests(check: &ScenarioCheck, variant: &Variant<'_>, effort: &Effort) -> Option<impl PartialEq + use<>> {
    let runs = results(check, variant, effort)?.into_iter().flat_map(|cell| cell.runs);
    Some((runs.map(|run| run.summary.digest).collect::<Vec<_>>(), judged(check, variant, effort)))
}

/// One replicate. Only latencies and losses need the drain.
fn brief_effort(loaded: &Loaded, check: &ScenarioCheck) -> Effort {
    let scenario = &loaded.scenario;
    let is_of_time = check.measure.metric().is_some_and(|metric| metric.unit() == "s");
    let needs_drain = is_of_time || !scenario.faults.is_empty() || scenario.horizon.duration.is_none();
    let horizon = (!needs_drain).then_some(Horizon { drain: Some(SimDuration::ZERO), ..scenario.horizon });
    Effort { horizon, ..Effort::of_replicates(0..1) }
}

/// Whether the mean is within the bounds. Returns `None` if there is no value.
fn holds(check: &ScenarioCheck, variant: &Variant<'_>, effort: &Effort) -> Option<bool> {
    let margin = judged(check, variant, effort)?.margin?;
    let is_strict = check.bounds.lower.iter().chain(&check.bounds.upper).any(|bound| bound.is_strict);
    Some(margin > 0.0 || (margin == 0.0 && !is_strict))
}

#[test]
fn compared_topologies_do_the_same_work_for_each_result() {
    for name in SCENARIOS {
        let study = open(name);
        let file = &study.base().file;
        let work = |topology| {
            let stated = file.stated_cpu().result_of(topology);
            let cpu = file
                .stated_cpu()
                .hub_of(topology)
                .map(|hub| hub.result)
                .or(stated.and_then(|one| one.cpu.clone()));
            (cpu, stated.map(|one| &one.database_cpu))
        };
        for check in sentences::published(name, &study) {
            if let [one, other] = check.subject.topologies()[..] {
                assert_eq!(work(one), work(other), "{name}: {}", check.says);
            }
        }
    }
}
