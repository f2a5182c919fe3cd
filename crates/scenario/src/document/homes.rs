//! Finds the tables in which a key would be valid, for the error of a key that stands in the wrong one.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::schema::{resolved, variants};
use super::tree::Tree;

/// A key with more likely tables than this says too little about the intent.
const HOME_COUNT_MAX: usize = 3;

/// Tables that are nested deeper only repeat the keys of actions and distributions.
const DEPTH_MAX: usize = 3;

/// The tables that can have each key, and those that a document has. A table is named by its header.
pub(super) struct Homes<'s> {
    root: &'s Value,
    of_key: BTreeMap<&'s str, BTreeSet<String>>,
    written: BTreeSet<String>,
}

impl<'s> Homes<'s> {
    pub(super) fn of(root: &'s Value, tree: &Tree) -> Homes<'s> {
        let written = tree.ids().map(|id| tree.header(id)).collect();
        let mut homes = Homes { root, of_key: BTreeMap::new(), written };
        homes.add(root, &mut Vec::new());
        homes
    }

    /// The tables for which `key` is most likely meant, if it stands under `header`. Those that the document has come
    /// first, and then those below `header`.
    pub(super) fn likely(&self, key: &str, header: &str) -> Vec<&str> {
        let remoteness = |home: &str| {
            let is_below = home.strip_prefix(header).is_some_and(|rest| rest.starts_with('.'));
            (!self.written.contains(home), !is_below)
        };
        let all = self.of_key.get(key).into_iter().flatten().map(String::as_str);
        let mut homes: Vec<&str> = all.filter(|home| *home != header && !home.is_empty()).collect();
        let least = homes.iter().map(|home| remoteness(home)).min();
        homes.retain(|home| Some(remoteness(home)) == least);
        if homes.len() > HOME_COUNT_MAX { Vec::new() } else { homes }
    }

    /// Adds the keys at or below `schema`, which is that of the table at `path`.
    fn add(&mut self, schema: &'s Value, path: &mut Vec<&'s str>) {
        let schema = resolved(self.root, schema);
        for inner in variants(schema).chain(schema.get("items")) {
            self.add(inner, path);
        }
        for (key, field) in schema["properties"].as_object().into_iter().flatten() {
            self.of_key.entry(key).or_default().insert(path.join("."));
            if path.len() < DEPTH_MAX {
                path.push(key);
                self.add(field, path);
                path.pop();
            }
        }
    }
}
