//! Fits models and bodies into a generated scenario: fills in the names that they refer to, and removes the keys that
//! they replace.
//!
//! | placeholder | value |
//! | --- | --- |
//! | `@leaf` | the keys of a model call, a tool call or a computation |
//! | `@callee` | the name of a model or route, or else `provider` |
//! | `@model`, `@role`, `@resource`, `@kind` | the name of such a table |
//! | `@every_model`, `@weights` | the quoted name of each model, or a weight for each, separated by commas |
//! | `@step` | the name of a step that agents execute |

use toml::{Table, Value};

use super::document::{elements, has, remove, visit};

const STEPS: &str = "workload.workflow.step";

const LEAF: &str = concat!(
    r#"$(call = "@callee", output = $(number 10)|call = "@callee", output = $(number 100)|"#,
    r#"tool = "$(search|fetch)", time = $(time 100), result = $(number 100)|cpu = $(time 10))"#,
);

/// The keys that a body replaces if every step has one.
const OF_WORK: [&str; 6] = [
    "workload.task.solve",
    "workload.tokens.input",
    "workload.tokens.output",
    "workload.tokens.history",
    "workload.correlation.round",
    "workload.correlation.workflow",
];

/// Replaces each `@name` in `template` with a choice among the names in the document.
pub(super) fn with_names(template: &str, root: &Table) -> String {
    if !template.contains('@') {
        return template.to_owned();
    }
    let models = names(root, "model");
    let text = template
        .replace("@leaf", LEAF)
        .replace("@every_model", &format!("\"{}\"", models.join("\", \"")))
        .replace("@weights", &vec!["$(1..4)"; models.len()].join(", "));
    let callees = [models.clone(), names(root, "route")].concat();
    let choices = [
        ("@callee", if callees.is_empty() { vec!["provider"] } else { callees }),
        ("@model", models),
        ("@role", names(root, "role")),
        ("@resource", names(root, "resource")),
        ("@kind", names(root, "workload.kind")),
        ("@step", names(root, STEPS)),
    ];
    choices.into_iter().fold(text, |text, (placeholder, names)| match names[..] {
        [] | [_] => text.replace(placeholder, &names.concat()),
        _ => text.replace(placeholder, &format!("$({})", names.join("|"))),
    })
}

/// The names of the tables at `path`, without steps at a gate.
fn names<'a>(root: &'a Table, path: &str) -> Vec<&'a str> {
    let tables = elements(root, path).filter(|table| !table.contains_key("gate"));
    tables.filter_map(|table| table.get("name")?.as_str()).collect()
}

/// Removes the keys that cannot be combined with the scenario's models and bodies.
pub(super) fn remove_replaced_keys(root: &mut Table) {
    let mut paths = Vec::new();
    if root.contains_key("model") || root.contains_key("body") {
        paths.extend(["workload.kind.preempts", "workload.workflow.step.cached", "workload.tokens.history"]);
    }
    // These turn a single task into a workflow.
    if has(root, "spawn") || has(root, "post") || has(root, "recording") {
        paths.extend(["workload.correlation.round", "workload.tokens.history"]);
        paths.extend(["workload.problems.specialisation", "workload.problems.interests"]);
    }
    if root.contains_key("recording") {
        paths.extend(OF_WORK);
    }
    let mut bodies: Vec<String> = Vec::new();
    if let Some(tables) = root.get_mut("body").and_then(|bodies| bodies.as_array_mut()) {
        // Two rows may have chosen the same step.
        tables.retain(|body| {
            let name = body["name"].as_str().unwrap_or_default().to_owned();
            let is_new = !bodies.contains(&name);
            bodies.push(name);
            is_new
        });
        let has_body = |name: &str| bodies.iter().any(|body| body == name);
        paths.extend(["workload.kind.solve", "workload.kind.input", "workload.kind.output"]);
        if names(root, STEPS).into_iter().all(has_body) {
            paths.extend(OF_WORK);
        }
        visit(root, "workflow.step", &mut |step| {
            if step["name"].as_str().is_some_and(has_body) {
                step.retain(|key, _| !["solve", "input", "output", "reads"].contains(&key));
                // A step after another one names its body, and the first relies on the equal name.
                if step.contains_key("after") {
                    step.insert("body".to_owned(), step["name"].clone());
                }
            }
        });
    }
    if !root.contains_key("session") && !has(root, "workload.workflow") && !has(root, "spawn") {
        paths.push("body.continues_session");
    }
    paths.into_iter().for_each(|path| remove(root, path));
    visit(root, "model", &mut fit_cache_prices);
}

/// Removes the cache prices of a model without a cache, and adds the price of writes that `bedrock` requires.
fn fit_cache_prices(model: &mut Table) {
    let needs_write_price = model.get("preset").and_then(Value::as_str) == Some("bedrock");
    if let Some(Value::Table(cache)) = model.get_mut("cache") {
        if needs_write_price {
            cache.entry("write_price_factor").or_insert(Value::Integer(1));
        }
    } else if let Some(Value::Table(prices)) = model.get_mut("prices_per_million") {
        prices.retain(|key, _| !key.starts_with("cache_"));
    }
}
