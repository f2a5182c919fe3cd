//! Says for which defaults a user could know a better value, and which other values are plausible.

use ceiling_scenario::{Input, ScenarioFile};

/// The ends of the keys whose default of 1 is what the scenario says: a lock, one host, an action that always happens.
const AS_DESCRIBED: [&str; 7] =
    ["units", "hosts.count", "database.count", "server.replicas", "probability", "misleading.wrong", "works"];

/// The ends of the keys that only shape the simulation's own mechanisms. No real system shows a value for them.
const INTERNAL: [&str; 11] = [
    "works_right",
    "works_wrong",
    "similarity_weight",
    "confidence_right",
    "confidence_wrong",
    "misleading.confidence",
    "networks.noise",
    "problems.spread",
    "points",
    "prefix_contacts",
    "growth",
];

/// The way in which a default is changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Direction {
    Lower,
    Higher,
}

/// Whether a user could know a better value than the default `input` of `file`.
pub(super) fn is_open(input: &Input, file: &ScenarioFile) -> bool {
    let is_of_records = input.path.starts_with("record[") && is_key(input, "count");
    let is_listed = AS_DESCRIBED.iter().chain(&INTERNAL).any(|end| is_key(input, end));
    !is_of_records && !is_listed && !is_published(input, file)
}

/// Whether a provider or a client library has published the value.
fn is_published(input: &Input, file: &ScenarioFile) -> bool {
    let is_in = |table: &str, index: usize, keys: &[&str]| {
        keys.iter().any(|key| input.path.starts_with(&format!("{table}[{index}].{key}")))
    };
    let of_client = ["timeout", "retry.", "breaker."];
    let is_of_model = file.model.iter().enumerate().any(|(index, model)| {
        is_in("model", index, &["accounting.", "cache.read_price_factor", "cache.write_price_factor"])
            || model.preset.is_some() && is_in("model", index, &["cache."])
            || model.client.is_some() && is_in("model", index, &of_client)
    });
    let mut routes = file.route.iter().enumerate();
    is_of_model || routes.any(|(index, route)| route.client.is_some() && is_in("route", index, &of_client))
}

/// The override that gives `input` a plausible other value: half or twice its own, unless its scale is another.
pub(super) fn other_value(input: &Input, direction: Direction) -> Option<String> {
    let [lower, higher] = match () {
        // A similarity doubles or halves its distance from 1.
        () if is_key(input, "knowledge.threshold") => {
            let value: f64 = input.text.parse().ok()?;
            [2.0, 0.5].map(|factor| (1.0 - factor * (1.0 - value)) / value)
        }
        // An agent reuses an outcome only if that is faster, so half the time may change as little as all of it.
        () if is_key(input, "knowledge.reuse") => [0.0, 2.0],
        // The exponent of a Zipf distribution is rarely far from 1.
        () if is_key(input, "problems.popularity") => [0.8, 1.2],
        // These are a base and an exponent. With half of either, there would be no backoff, or no tree.
        () if is_key(input, "retry.factor") => [0.75, 1.5],
        () if is_key(input, "levels") => [1.0, 1.5],
        () => [0.5, 2.0],
    };
    input.scaled(if direction == Direction::Lower { lower } else { higher })
}

/// Whether the key of `input` ends with these whole segments.
pub(super) fn is_key(input: &Input, end: &str) -> bool {
    input.key.strip_suffix(end).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
}
