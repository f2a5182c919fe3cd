//! Lists the defaults that a run reads although the resolved file has no value for them, because they depend on other keys.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;
use ceiling_model::swarm::Models;
use ceiling_model::workload::ArrivalPlan;

use crate::Loaded;
use crate::document::Document;
use crate::file::ScenarioFile;
use crate::file::provider::CallRetryFile;
use crate::file::workload::WorkloadFile;
use crate::inputs::{Input, InputKind};

/// Each has the value that the validated scenario holds. Runs show whether it has an effect.
pub(crate) fn defaults(document: &Document, loaded: &Loaded, topology: usize) -> Vec<Input> {
    let scenario = &loaded.scenario;
    let models = scenario.called_models();
    let of_models = models.into_iter().flat_map(|models| {
        (0..loaded.file.model.len()).flat_map(move |index| of_model(document, &loaded.file, models, index))
    });
    of_models.chain(task_duration(loaded)).chain(of_learning(loaded, topology)).collect()
}

/// Token counts, a recording and a request log each replace this default.
fn task_duration(loaded: &Loaded) -> Option<Input> {
    let workload = &loaded.file.workload;
    let scenario = &loaded.scenario;
    let is_replaced = workload.task.solve.is_some()
        || workload.tokens.input.is_some()
        || workload.tokens.output.is_some()
        || scenario.recording.is_some()
        || matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_));
    let Distribution::Lognormal { mean, cv } = WorkloadFile::default_solve() else { return None };
    let key = "workload.task.solve";
    (!is_replaced).then(|| Input {
        siblings: Some(format!("cv = {:?}", cv.get())),
        ..duration(format!("{key}.lognormal.mean"), key.to_owned(), mean)
    })
}

fn of_learning(loaded: &Loaded, topology: usize) -> Option<Input> {
    let strategy = &loaded.file.topology[topology].learning;
    let (key, time) = strategy.effects().implied_time?;
    let key = format!("learning.{}.{key}", strategy.name());
    Some(duration(format!("topology[{topology}].{key}"), format!("topology.{key}"), time))
}

/// The timers of a model. Those of a cache, a retry policy or a breaker count if the scenario has that table without a preset.
fn of_model(document: &Document, file: &ScenarioFile, models: &Models, index: usize) -> Vec<Input> {
    let model = &models.list[index];
    let server = &models.servers[usize::from(model.server)];
    let has = |key: &str| document.has(&format!("model[{index}].{key}"));
    let can_reject = server.queue_capacity.is_some() || !model.quotas.is_empty();
    // The delays of a run are those after the `negative_jitter`, so these come from the file.
    let retry = file.model[index].retry.filter(|_| has("retry"));
    let assumed = CallRetryFile::default();
    let timers = [
        ("rejection_time", can_reject.then_some(model.rejection_time)),
        ("retry_after", server.queue_capacity.map(|_| SimDuration::from_s(server.retry_after.mean()))),
        ("cache.lifetime", model.cache.filter(|_| !has("preset")).map(|cache| cache.lifetime)),
        ("retry.wait", retry.map(|retry| retry.wait.unwrap_or(assumed.wait))),
        ("retry.max_delay", retry.map(|retry| retry.max_delay.unwrap_or(assumed.max_delay))),
        (
            "breaker.cooldown",
            model.breaker.as_ref().filter(|_| has("breaker")).map(|breaker| breaker.cooldown),
        ),
    ];
    let input = |(key, time): (&str, Option<SimDuration>)| {
        let time = time.filter(|time| !has(key) && !time.is_zero())?;
        Some(duration(format!("model[{index}].{key}"), format!("model.{}.{key}", model.name), time))
    };
    timers.into_iter().filter_map(input).collect()
}

fn duration(path: String, key: String, time: SimDuration) -> Input {
    Input { path, key, text: time.to_string(), kind: InputKind::Duration, is_set: false, siblings: None }
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use crate::file::ScenarioFile;

    #[test]
    fn every_assumed_duration_is_in_the_resolved_file_or_listed_here() {
        let schema = schemars::schema_for!(ScenarioFile).to_value();
        let tables = schema["$defs"].as_object().unwrap().values().chain([&schema]);
        let keys = tables.filter_map(|table| table["properties"].as_object()).flatten();
        let is_implied = |key: &Value| {
            let text = key["description"].as_str().unwrap_or_default().replace('\n', " ");
            let default = text.split("Default: ").nth(1).unwrap_or_default();
            let is_duration = [" µs", " ms", " s", " min"].iter().any(|unit| {
                default.trim_start_matches(|one: char| one.is_ascii_digit() || one == '.').starts_with(unit)
            });
            key["default"].is_null() && is_duration && !default.starts_with("0 s")
        };
        let mut implied: Vec<&str> =
            keys.filter(|(_, key)| is_implied(key)).map(|(name, _)| name.as_str()).collect();
        implied.sort_unstable();
        // A window is a unit, and the stall is no input of the runs.
        implied.retain(|name| !["window", "request_window", "stall"].contains(name));
        assert_eq!(implied, ["cooldown", "max_delay", "query", "rejection_time", "retry_after", "wait"]);
    }
}
