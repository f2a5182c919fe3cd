//! Optional keys ("extras") that are added to a generated scenario.
//!
//! `parts` generates the structure of a scenario. All other keys are rows of [`catalog::EXTRAS`] and
//! [`behavior::BEHAVIOR`], which edit the parsed document. An extra whose table is absent does nothing, so shrinking can
//! remove any part.

mod behavior;
mod catalog;
mod document;
mod fitting;
mod template;

use ceiling_core::random::mixed;
use proptest::prelude::*;
use toml::Table;

use self::behavior::{BEHAVIOR, RECORDING};
use self::catalog::EXTRAS;
use self::template::Dice;

/// The maximum number of extras in a scenario. About half of them match no table.
const COUNT_MAX: usize = 30;

/// The probability that a scenario gets the rows of [`BEHAVIOR`].
const BEHAVIOR_RATIO: f64 = 0.5;

/// The probability that such a scenario gets a given row. It is below 1 only so that shrinking can remove the row.
const ROW_RATIO: f64 = 0.999;

/// Keys that can be added to one table of a scenario.
struct Extra {
    /// A suffix of the table's path, without indices: `hub` also matches the hub of a hierarchy. Empty for the root.
    table: &'static str,
    /// Rules, separated by spaces:
    ///
    /// - `path`: the document must have a key whose path ends in `path`. `!path`: it must not.
    /// - `.key`: the table must have `key`. `!.key`: it must not.
    /// - `-path`: removes this key from the table.
    /// - `k/n`: applies the extra with probability k/n, because it is expensive or replaces other keys.
    rules: &'static str,
    /// Assignments `path = value` and `path += element`. See [`template`] for `$(…)`, and [`fitting`] for `@name`.
    keys: &'static [&'static str],
}

const fn extra(table: &'static str, rules: &'static str, keys: &'static [&'static str]) -> Extra {
    Extra { table, rules, keys }
}

/// The extras of one scenario.
#[derive(Clone, Debug)]
pub(super) struct Extras {
    /// A seed for each row of [`BEHAVIOR`] that applies, from the last row to the first. Later rows depend on earlier
    /// ones, so they are shrunk first.
    behavior: Vec<Option<u64>>,
    /// Pairs of an index into [`EXTRAS`] and a seed for the values.
    others: Vec<(usize, u64)>,
}

/// Generates random extras. Shrinking removes them one at a time.
pub(super) fn extras() -> impl Strategy<Value = Extras> {
    let row = prop::option::weighted(ROW_RATIO, any::<u64>().no_shrink());
    let behavior = prop::option::weighted(BEHAVIOR_RATIO, prop::collection::vec(row, BEHAVIOR.len()));
    let other = (0..EXTRAS.len(), any::<u64>()).no_shrink();
    (behavior, prop::collection::vec(other, 0..=COUNT_MAX)).prop_map(|(behavior, mut others)| {
        others.sort_unstable();
        Extras { behavior: behavior.unwrap_or_default(), others }
    })
}

impl Extras {
    /// Adds the extras to a scenario's text, in catalog order. `times` is the factor by which the run duration was
    /// scaled.
    pub(super) fn added_to(&self, text: String, times: f64) -> String {
        let mut root: Table = text.parse().expect("the generated scenario is valid TOML");
        let mut is_changed = false;
        for (index, seed) in &self.others {
            is_changed |= EXTRAS[*index].apply(&mut root, &mut Dice::new(*seed, times));
        }
        for (row, seed) in BEHAVIOR.iter().zip(self.behavior.iter().rev()) {
            is_changed |= seed.is_some_and(|seed| row.apply(&mut root, &mut Dice::new(seed, times)));
        }
        // These rows share one seed, so that shrinking removes a recording as a whole.
        if let Some(Some(seed)) = self.behavior.first() {
            for (index, row) in (0..).zip(RECORDING) {
                is_changed |= row.apply(&mut root, &mut Dice::new(mixed(*seed, index), times));
            }
        }
        fitting::remove_replaced_keys(&mut root);
        if is_changed { document::text(&root) } else { text }
    }
}

impl Extra {
    /// Edits one randomly chosen matching table. Returns `false` if none matches.
    fn apply(&self, root: &mut Table, dice: &mut Dice) -> bool {
        if !self.rules.split_whitespace().all(|rule| document_satisfies(rule, root, dice)) {
            return false;
        }
        let fits = |table: &Table| self.rules.split_whitespace().all(|rule| table_satisfies(rule, table));
        let mut count = 0;
        document::visit(root, self.table, &mut |table| count += u64::from(fits(table)));
        if count == 0 {
            return false;
        }
        let keys: Vec<String> = self.keys.iter().map(|key| fitting::with_names(key, root)).collect();
        let (chosen, mut seen) = (1 + dice.below(count), 0);
        document::visit(root, self.table, &mut |table| {
            if fits(table) {
                seen += 1;
                if seen == chosen {
                    self.edit(table, &keys, dice);
                }
            }
        });
        true
    }

    fn edit(&self, table: &mut Table, keys: &[String], dice: &mut Dice) {
        for path in self.rules.split_whitespace().filter_map(|rule| rule.strip_prefix('-')) {
            document::remove(table, path);
        }
        for assignment in keys {
            document::assign(table, &template::expanded(assignment, dice));
        }
    }
}

fn document_satisfies(rule: &str, root: &Table, dice: &mut Dice) -> bool {
    if let Some((some, all)) = rule.split_once('/') {
        let whole = |text: &str| text.parse::<u64>().expect("a probability rule has the form k/n");
        return dice.below(whole(all)) < whole(some);
    }
    let path = rule.trim_start_matches('!');
    path.starts_with(['.', '-']) || document::has(root, path) != rule.starts_with('!')
}

fn table_satisfies(rule: &str, table: &Table) -> bool {
    let key = rule.trim_start_matches('!').strip_prefix('.');
    key.is_none_or(|key| table.contains_key(key) != rule.starts_with('!'))
}
