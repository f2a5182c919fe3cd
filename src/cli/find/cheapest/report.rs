//! Words the cheapest way for each topology, and lists what each knob alone would cost.

use std::collections::BTreeMap;

use ceiling_answer::session::PricedKnob;
use ceiling_wording::document::{Document, Table};

use super::choices::{Choices, Need, Turn, cost};

const MISSING: &str = "–";

/// A line for each topology, and then the table.
pub(super) fn document(all: &BTreeMap<String, Choices>) -> Document {
    let lines: Document =
        all.iter().map(|(name, choices)| format!("{name}: {}.\n", verdict(choices))).collect();
    lines + Document::gap() + table(all)
}

fn verdict(choices: &Choices) -> String {
    let turns = choices.cheapest();
    match turns[..] {
        [] if choices.alone.len() > 1 => {
            "the searches found no sufficient setting, with one knob or all together".to_owned()
        }
        [] => "the searches found no sufficient setting".to_owned(),
        [(knob, value)] if value == knob.current => "already meets all requirements".to_owned(),
        _ => {
            let changes: Vec<String> = turns.iter().map(change).collect();
            let changes = changes.join(" together with ");
            format!("the cheapest option is {changes}, at an added cost of {}", number(cost(&turns)))
        }
    }
}

fn change((knob, value): &Turn<'_>) -> String {
    format!("{} = {} (currently {})", knob.key.key, amount(knob, *value), amount(knob, knob.current))
}

fn table(all: &BTreeMap<String, Choices>) -> Table {
    let has_combination = all.values().any(|choices| choices.cheapest().len() > 1);
    let needed = if has_combination { "needed alone" } else { "needed" };
    // The last column is aligned to the left, so an empty one follows the numbers.
    let mut rows =
        vec![["topology", "knob", "current", needed, "unit price", "added cost", ""].map(str::to_owned)];
    for (name, choices) in all {
        rows.extend(choices.by_cost().into_iter().map(|need| row(name, need)));
    }
    Table::new(rows, &[true, true])
}

fn row(name: &str, need: &Need) -> [String; 7] {
    let knob = &need.knob;
    [
        name.to_owned(),
        knob.key.key.clone(),
        amount(knob, knob.current),
        need.value.map_or(MISSING.to_owned(), |value| amount(knob, value)),
        number(knob.price),
        need.cost().map_or(MISSING.to_owned(), number),
        String::new(),
    ]
}

/// A value with the unit of its knob.
fn amount(knob: &PricedKnob, value: f64) -> String {
    format!("{} {}", number(value), knob.key.unit).trim_end().to_owned()
}

/// A number with at most six significant digits, or in full if it is whole.
fn number(value: f64) -> String {
    if value.fract() == 0.0 { value } else { ceiling_numbers::rounded(value, 6) }.to_string()
}

#[cfg(test)]
mod tests {
    use ceiling_scenario::VariedKey;

    use super::*;

    fn need(key: &str, current: f64, value: Option<f64>, price: f64) -> Need {
        let key = VariedKey::new(key, current, "", true);
        Need { knob: PricedKnob { key, current, ends: (1.0, 100.0), price }, value }
    }

    fn verdict_of(alone: Vec<Need>, together: Option<Vec<f64>>) -> String {
        verdict(&Choices { alone, together })
    }

    #[test]
    fn the_cheapest_knob_that_suffices_is_reported() {
        let alone = vec![need("agents", 5.0, None, 1.0), need("cores", 8.0, Some(10.0), 40.0)];
        assert_eq!(
            verdict_of(alone, None),
            "the cheapest option is cores = 10 (currently 8), at an added cost of 80"
        );
        assert_eq!(
            verdict_of(vec![need("agents", 5.0, None, 1.0)], None),
            "the searches found no sufficient setting"
        );
    }

    #[test]
    fn a_combination_is_reported_only_if_it_is_cheaper() {
        let alone = || vec![need("agents", 5.0, None, 1.0), need("cores", 8.0, Some(10.0), 40.0)];
        assert!(verdict_of(alone(), Some(vec![7.0, 9.0])).ends_with("at an added cost of 42"));
        assert!(verdict_of(alone(), Some(vec![50.0, 9.0])).ends_with("at an added cost of 80"));
    }

    #[test]
    fn a_free_change_is_still_a_change() {
        let verdict = verdict_of(vec![need("cores", 8.0, Some(10.0), 0.0)], None);
        assert!(verdict.starts_with("the cheapest option is cores = 10 "), "{verdict}");
    }
}
