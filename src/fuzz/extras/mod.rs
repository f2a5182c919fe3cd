//! Optional keys ("extras") that are added to a generated scenario.
//!
//! `parts` generates the structure of a scenario. All other keys are rows of [`catalogue::EXTRAS`], which edit the
//! parsed document. An extra whose table is absent does nothing, so shrinking can remove any part.

mod catalogue;
mod document;
mod template;

use proptest::prelude::*;
use toml::Table;

use self::catalogue::EXTRAS;
use self::template::Dice;

/// The maximum number of extras in a scenario. About half of them match no table.
const COUNT_MAX: usize = 30;

/// Keys that can be added to one table of a scenario.
struct Extra {
    /// A suffix of the table's path, without indices: `hub` also matches the hub of a hierarchy. Empty for the root.
    table: &'static str,
    /// Rules, separated by spaces:
    ///
    /// - `path`: the document must have a key whose path ends in `path`. `!path`: it must not.
    /// - `.key`: the table must have `key`. `!.key`: it must not.
    /// - `-path`: removes this key from the table.
    /// - `1/n`: applies the extra with probability 1/n, because it is expensive or replaces other keys.
    rules: &'static str,
    /// Assignments `path = value` and `path += element`. See [`template`] for `$(…)`.
    keys: &'static [&'static str],
}

/// The extras of one scenario, as pairs of a catalog index and a seed for the values.
#[derive(Clone, Debug)]
pub(super) struct Extras(Vec<(usize, u64)>);

/// Generates random extras. Shrinking removes them one at a time.
pub(super) fn extras() -> impl Strategy<Value = Extras> {
    let extra = (0..EXTRAS.len(), any::<u64>()).no_shrink();
    prop::collection::vec(extra, 0..=COUNT_MAX).prop_map(|mut extras| {
        extras.sort_unstable();
        Extras(extras)
    })
}

impl Extras {
    /// Adds the extras to a scenario's text, in catalog order. `times` is the factor by which the run duration was
    /// scaled.
    pub(super) fn added_to(&self, text: String, times: f64) -> String {
        let mut root: Table = text.parse().expect("the generated scenario is valid TOML");
        let mut is_changed = false;
        for (index, seed) in &self.0 {
            is_changed |= EXTRAS[*index].apply(&mut root, &mut Dice::new(*seed, times));
        }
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
        let (chosen, mut seen) = (1 + dice.below(count), 0);
        document::visit(root, self.table, &mut |table| {
            if fits(table) {
                seen += 1;
                if seen == chosen {
                    self.edit(table, dice);
                }
            }
        });
        true
    }

    fn edit(&self, table: &mut Table, dice: &mut Dice) {
        for path in self.rules.split_whitespace().filter_map(|rule| rule.strip_prefix('-')) {
            document::remove(table, path);
        }
        for assignment in self.keys {
            document::assign(table, &template::expanded(assignment, dice));
        }
    }
}

fn document_satisfies(rule: &str, root: &Table, dice: &mut Dice) -> bool {
    if let Some(count) = rule.strip_prefix("1/") {
        return dice.below(count.parse().expect("a probability rule has the form 1/n")) == 0;
    }
    let path = rule.trim_start_matches('!');
    path.starts_with(['.', '-']) || document::has(root, path) != rule.starts_with('!')
}

fn table_satisfies(rule: &str, table: &Table) -> bool {
    let key = rule.trim_start_matches('!').strip_prefix('.');
    key.is_none_or(|key| table.contains_key(key) != rule.starts_with('!'))
}
