//! Says why a scenario no longer resolves to the one that saved results hold.

use toml::Value;

use crate::cli::files::input::Input;

/// A key with its saved value and today's.
struct Difference {
    path: String,
    values: [Option<Value>; 2],
}

/// Returns `None` if `input` resolves to the `saved` text. Defaults can differ if another version has written that.
pub(super) fn cause(saved: &str, input: &Input, is_of_other_version: bool) -> Option<String> {
    let resolved = input.base().as_toml();
    if saved == resolved {
        return None;
    }
    let [before, now] = [saved, &resolved].map(|text| text.parse().ok().map(Value::Table));
    let mut all = Vec::new();
    collect("", [before.as_ref(), now.as_ref()], &mut all);
    let is_edited = |one: &Difference| {
        let is_removed = one.values[1].is_none() && !is_of_other_version;
        one.path.is_empty() || is_removed || input.loaded.states(&one.path)
    };
    if all.iter().any(is_edited) {
        return Some("the scenario has changed since these results were written".to_owned());
    }
    // Two texts with the same values differ only in their layout.
    let Difference { path, values } = all.first()?;
    let [before, now] = values.each_ref().map(|value| match value {
        Some(Value::Table(_)) => "set".to_owned(),
        Some(value) => value.to_string(),
        None => "unset".to_owned(),
    });
    Some(format!("`{path}` is {now} by default, but was {before} for these results"))
}

/// Adds the innermost keys below `path` whose values differ.
fn collect(path: &str, values: [Option<&Value>; 2], all: &mut Vec<Difference>) {
    match values {
        [before, now] if before == now => (),
        [Some(Value::Table(before)), Some(Value::Table(now))] => {
            for key in before.keys().chain(now.keys().filter(|key| !before.contains_key(*key))) {
                let inner = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
                collect(&inner, [before.get(key), now.get(key)], all);
            }
        }
        [Some(Value::Array(before)), Some(Value::Array(now))]
            if before.len() == now.len() && now.iter().all(Value::is_table) =>
        {
            for (index, pair) in before.iter().zip(now).enumerate() {
                collect(&format!("{path}[{index}]"), [Some(pair.0), Some(pair.1)], all);
            }
        }
        _ => all.push(Difference { path: path.to_owned(), values: values.map(Option::<&Value>::cloned) }),
    }
}
