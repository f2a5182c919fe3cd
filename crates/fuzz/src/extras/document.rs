//! Finds, edits and prints the keys of a parsed scenario. Paths are dotted and have no indices.

use toml::{Table, Value};

/// Whether the path of any key ends with `suffix`.
pub(super) fn has(root: &Table, suffix: &str) -> bool {
    has_below(root, &mut String::new(), suffix)
}

fn has_below(table: &Table, path: &mut String, suffix: &str) -> bool {
    table.iter().any(|(key, value)| {
        with_key(path, key, |path| {
            let values = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
            let mut tables = values.iter().filter_map(Value::as_table);
            ends_with(path, suffix) || tables.any(|table| has_below(table, path, suffix))
        })
    })
}

/// Calls `act` with each table whose path ends with `suffix`, or with the root if `suffix` is empty.
pub(super) fn visit(root: &mut Table, suffix: &str, act: &mut dyn FnMut(&mut Table)) {
    visit_below(root, &mut String::new(), suffix, act);
}

fn visit_below(table: &mut Table, path: &mut String, suffix: &str, act: &mut dyn FnMut(&mut Table)) {
    if suffix.is_empty() || ends_with(path, suffix) {
        return act(table);
    }
    for (key, value) in table {
        for table in tables_mut(value) {
            with_key(path, key, |path| visit_below(table, path, suffix, act));
        }
    }
}

/// The table that `value` is, or the tables that it lists.
fn tables_mut(value: &mut Value) -> impl Iterator<Item = &mut Table> {
    let values = match value {
        Value::Array(values) => values.as_mut_slice(),
        value => std::slice::from_mut(value),
    };
    values.iter_mut().filter_map(Value::as_table_mut)
}

/// The elements of the array of tables at `path`.
pub(super) fn elements<'a>(root: &'a Table, path: &str) -> impl Iterator<Item = &'a Table> + use<'a> {
    let mut keys = path.split('.');
    let first = keys.next().and_then(|key| root.get(key));
    let list = keys.fold(first, |value, key| value?.get(key));
    list.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_table)
}

fn with_key<T>(path: &mut String, key: &str, act: impl FnOnce(&mut String) -> T) -> T {
    let length = path.len();
    path.extend([".", key]);
    let result = act(path);
    path.truncate(length);
    result
}

fn ends_with(path: &str, suffix: &str) -> bool {
    path.strip_suffix(suffix).is_some_and(|start| start.ends_with('.'))
}

/// Removes the key at `path`, if there is one. A path through an array of tables applies to each element.
pub(super) fn remove(table: &mut Table, path: &str) {
    match path.split_once('.') {
        None => drop(table.remove(path)),
        Some((key, rest)) => {
            table.get_mut(key).into_iter().flat_map(tables_mut).for_each(|inner| remove(inner, rest));
        }
    }
}

/// Applies `path = value` or `path += element`, and creates any missing parent tables.
pub(super) fn assign(mut table: &mut Table, assignment: &str) {
    let (target, value) = assignment.split_once("= ").expect("an assignment has a value");
    let value: Value = value.parse().unwrap_or_else(|error| panic!("`{assignment}` is not TOML: {error}"));
    let mut path = target.trim_end_matches([' ', '+']);
    while let Some((key, rest)) = path.split_once('.') {
        let inner = table.entry(key).or_insert_with(|| Table::new().into());
        (table, path) = (inner.as_table_mut().expect("every parent of a key is a table"), rest);
    }
    if target.ends_with('+') {
        let list = table.entry(path).or_insert_with(|| Value::Array(Vec::new()));
        list.as_array_mut().expect("the target of `+=` is a list").push(value);
    } else {
        table.insert(path.to_owned(), value);
    }
}

/// Formats the document as compact TOML: one line per key, then one section per element of an array of tables.
pub(super) fn text(root: &Table) -> String {
    let (mut lines, mut sections) = (String::new(), String::new());
    write(root, "", &mut lines, &mut sections);
    lines + &sections
}

fn write(table: &Table, prefix: &str, lines: &mut String, sections: &mut String) {
    for (key, value) in table {
        match value {
            Value::Table(inner) if key == "workload" || key == "workflow" => {
                write(inner, &format!("{prefix}{key}."), lines, sections);
            }
            Value::Array(elements) if elements.iter().any(Value::is_table) => {
                for element in elements.iter().filter_map(Value::as_table) {
                    *sections += &format!("[[{prefix}{key}]]\n");
                    sections.extend(element.iter().map(|(key, value)| format!("{key} = {value}\n")));
                }
            }
            _ => *lines += &format!("{prefix}{key} = {value}\n"),
        }
    }
}
