//! Hints for mistakes that spelling does not explain: other names for a key, and keys that need another form.

use crate::file::model::ModelFile;

/// A hint for some keys of one table.
struct Hint {
    /// The header of the table. It is empty for the top level.
    table: &'static str,
    keys: &'static [&'static str],
    text: &'static str,
}

const fn hint(table: &'static str, keys: &'static [&'static str], text: &'static str) -> Hint {
    Hint { table, keys, text }
}

/// Unknown keys, and the key that takes the same value.
const SYNONYMS: &[Hint] = &[
    hint("", &["users"], "agents"),
    hint(
        "topology.coordination.work_queue",
        &["visibility_timeout", "ack_deadline", "lock_duration"],
        "lease",
    ),
    hint("model", &["provider", "vendor"], "preset"),
    hint("model", &["sdk"], "client"),
    hint("model", &["tpm"], "tokens_per_minute"),
    hint("model", &["itpm"], "input_tokens_per_minute"),
    hint("model", &["otpm"], "output_tokens_per_minute"),
    hint("model", &["rpm"], "requests_per_minute"),
    hint("model", &["tpd"], "tokens_per_day"),
    hint("model", &["rpd"], "requests_per_day"),
    hint("model", &["ttft"], "time_to_first_token"),
    hint("model", &["max_output_tokens", "max_completion_tokens"], "max_tokens"),
    hint("model", &["price", "prices", "pricing"], "prices_per_million"),
];

const RETRY_KEYS: &[&str] = &["retry", "retries", "max_retries", "num_retries", "max_attempts"];
const RETRY: &str = "write `retry = { max_attempts = 3 }`, which is the first attempt and 2 retries";
const ATTEMPTS: &str = "use `max_attempts`, which is the number of retries plus 1";
const FALLBACK: &str = "write one name, as in `fallback = \"small\"`. That model can have its own `fallback`";

/// Keys that are unknown or have the wrong type, and what to write in their place.
const REMEDIES: &[Hint] = &[
    hint(
        "",
        &["provider"],
        "write a table `[provider]`, or name the provider with `preset` in a `[[model]]`",
    ),
    hint(
        "",
        &["budget"],
        "`[budget]` limits the simulation. For money, set `budget_per_day` in a `[[model]]`",
    ),
    hint("agent", &["cores", "hosts"], "to let agents share cores, write a table `[hosts]` with `cores`"),
    hint(
        "topology.coordination.hub",
        &["preset", "history"],
        "name a measured hub in `[workload.result]`, or in the topology's `result`",
    ),
    hint("model", &["cache"], "write `cache = {}` to turn the cache on, or remove the key"),
    hint("model", &["fallback", "fallbacks"], FALLBACK),
    hint("route", &["fallback", "fallbacks"], FALLBACK),
    hint("model", RETRY_KEYS, RETRY),
    hint("route", RETRY_KEYS, RETRY),
    hint("model.retry", &["retries", "max_retries"], ATTEMPTS),
    hint("route.retry", &["retries", "max_retries"], ATTEMPTS),
];

/// The periods that no key of a model has, each with its duration.
const PERIODS: [[&str; 2]; 4] = [["second", "1 s"], ["hour", "1 h"], ["week", "168 h"], ["month", "720 h"]];

fn find(hints: &[Hint], table: &str, key: &str) -> Option<&'static str> {
    let is_match =
        |hint: &&Hint| hint.table == table && hint.keys.iter().any(|one| one.eq_ignore_ascii_case(key));
    hints.iter().find(is_match).map(|hint| hint.text)
}

/// The key of `table` for which `key` is another name.
pub(super) fn synonym(table: &str, key: &str) -> Option<&'static str> {
    find(SYNONYMS, table, key)
}

/// What to write in place of the key at a dotted `path`, whose value has the wrong type.
pub(super) fn for_wrong_type(path: &str) -> Option<String> {
    let (table, key) = path.rsplit_once('.').unwrap_or(("", path));
    find(REMEDIES, table, key).map(str::to_owned)
}

/// What to write in place of an unknown key, if renaming it is not enough.
pub(super) fn for_unknown_key(table: &str, key: &str) -> Option<String> {
    find(REMEDIES, table, key).map(str::to_owned).or_else(|| match table {
        "model" => other_period(key),
        "body" | "route" if is_model_key(key) => Some(format!("`{key}` belongs in a `[[model]]`")),
        _ => None,
    })
}

/// The hint for a key such as `budget_per_month`. The closest key would keep the amount and change the period.
fn other_period(key: &str) -> Option<String> {
    let (amount, period) = key.split_once("_per_")?;
    let [_, duration] = PERIODS.into_iter().find(|[name, _]| *name == period)?;
    let counts = match amount {
        "budget" | "cost" => "cost",
        "requests" | "tokens" | "input_tokens" | "output_tokens" => amount,
        _ => return None,
    };
    Some(format!(
        "add a `[[quota]]` with `counts = \"{counts}\"`, `per = \"{duration}\"` and a `limit`, and name it in the \
         model's `quotas`"
    ))
}

fn is_model_key(key: &str) -> bool {
    schemars::schema_for!(ModelFile).as_value()["properties"].get(key).is_some()
}
