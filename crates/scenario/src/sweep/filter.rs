//! Parses and evaluates conditions on the cells of a sweep, such as `agent.send >= 1 ms and agents < 100`.

use ceiling_core::quantities::{Kind, did_you_mean};

use super::axes::Axis;
use super::value::SweptValue;
use crate::document::Mistake;

/// The comparison operators. Longer spellings come first, because shorter ones are their prefixes.
const RELATIONS: [(&str, Relation); 6] = [
    ("<=", |order| order.is_le()),
    (">=", |order| order.is_ge()),
    ("!=", |order| order.is_ne()),
    ("<", |order| order.is_lt()),
    (">", |order| order.is_gt()),
    ("=", |order| order.is_eq()),
];

type Relation = fn(std::cmp::Ordering) -> bool;

/// Conditions joined by `and`.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Filter {
    conditions: Vec<Condition>,
}

/// One comparison, with its results precomputed.
#[derive(Clone, Debug, PartialEq)]
enum Condition {
    /// A comparison with an axis. `holds` has the result for each of its values.
    Axis { axis: usize, holds: Vec<bool> },
    /// A comparison with the agent count. `holds` has the results for a count below, equal to and above `number`.
    Agents { number: f64, holds: [bool; 3] },
}

impl Filter {
    /// Parses conditions joined by `and`.
    ///
    /// # Errors
    /// Fails if a condition is invalid. The error has no source location.
    pub(crate) fn read(text: &str, axes: &[Axis]) -> Result<Self, Mistake> {
        let conditions = split_conditions(text).into_iter().map(|part| condition(part.trim(), axes));
        Ok(Filter { conditions: conditions.collect::<Result<_, _>>()? })
    }

    /// Returns `true` if all conditions hold for a cell. `values` has the index of each axis's value.
    pub(crate) fn holds(&self, values: &[usize], agent_count: u32) -> bool {
        self.conditions.iter().all(|condition| match condition {
            Condition::Axis { axis, holds } => holds[values[*axis]],
            Condition::Agents { number, holds } => {
                let order = f64::from(agent_count).total_cmp(number);
                holds[(order as i8 + 1) as usize]
            }
        })
    }
}

/// Splits `text` at each `and` that follows a comparison. Any other `and` is part of an axis label.
fn split_conditions(text: &str) -> Vec<&str> {
    let mut conditions = Vec::new();
    let mut begin = 0;
    for (at, and) in text.match_indices(" and ") {
        if text[begin..at].contains(['<', '>', '=']) {
            conditions.push(&text[begin..at]);
            begin = at + and.len();
        }
    }
    conditions.push(&text[begin..]);
    conditions
}

fn condition(text: &str, axes: &[Axis]) -> Result<Condition, Mistake> {
    let found = text.find(['<', '>', '=', '!']).and_then(|at| {
        let (subject, rest) = text.split_at(at);
        let (sign, relation) = RELATIONS.iter().find(|(sign, _)| rest.starts_with(sign))?;
        Some((subject.trim(), *sign, *relation, rest[sign.len()..].trim()))
    });
    let Some((subject, sign, relation, value)) =
        found.filter(|found| !found.0.is_empty() && !found.3.is_empty())
    else {
        let help = "write a key, an operator (`<`, `<=`, `=`, `!=`, `>=` or `>`) and a value, such as \
             `agent.send >= 1 ms`";
        return Err(Mistake::new(format!("`{text}` is not a comparison")).help(help));
    };
    if subject == "agents" {
        let Some(number) = SweptValue::of(plain(value)).number() else {
            let help = "use a number, as in `agents < 100`";
            return Err(Mistake::new(format!("`agents` cannot be compared with `{value}`")).help(help));
        };
        use std::cmp::Ordering::{Equal, Greater, Less};
        return Ok(Condition::Agents { number, holds: [Less, Equal, Greater].map(relation) });
    }
    let Some(axis) = axes.iter().position(|axis| axis.is_called(subject)) else {
        return Err(unknown_key_error(subject, axes));
    };
    Ok(Condition::Axis { axis, holds: compared(&axes[axis], sign, relation, value)? })
}

/// Evaluates the comparison for each value of an axis.
fn compared(axis: &Axis, sign: &str, relation: Relation, value: &str) -> Result<Vec<bool>, Mistake> {
    let is_equality = matches!(sign, "=" | "!=");
    match axis.numbers() {
        Some((numbers, kind)) => match SweptValue::of(plain_of(value, kind)).number_of(kind) {
            Some(number) => Ok(numbers.iter().map(|one| relation(one.total_cmp(&number))).collect()),
            None => {
                let message = format!("`{value}` cannot be compared with the values of `{}`", axis.name());
                let help =
                    format!("use the same form as the axis's values, such as {:?}", axis.values[0].text());
                Err(Mistake::new(message).help(help))
            }
        },
        None if is_equality => {
            let value = value.trim_matches(['"', '\'']);
            Ok(axis.values.iter().map(|one| relation(one.text().as_str().cmp(value))).collect())
        }
        None => {
            let message = format!("the values of `{}` are names, which have no order", axis.name());
            Err(Mistake::new(message).help("compare them with `=` or `!=`"))
        }
    }
}

/// Converts `text` to a string value if `kind` has units, and otherwise to a number if possible.
fn plain_of(text: &str, kind: Kind) -> toml::Value {
    if kind.units().is_empty() { plain(text) } else { toml::Value::from(text.trim_matches(['"', '\''])) }
}

/// Converts `text` to a number if possible, and otherwise to a string value.
fn plain(text: &str) -> toml::Value {
    let is_number =
        text.starts_with(|character: char| character.is_ascii_digit() || matches!(character, '-' | '.'));
    match text.parse::<f64>().ok().filter(|number| is_number && number.is_finite()) {
        Some(number) => toml::Value::from(number),
        None => toml::Value::from(text),
    }
}

fn unknown_key_error(subject: &str, axes: &[Axis]) -> Mistake {
    let known = axes.iter().flat_map(|axis| axis.keys.all()).map(String::as_str);
    let known: Vec<&str> = known.chain(std::iter::once("agents")).collect();
    Mistake::new(format!("no axis sweeps `{subject}`")).help(did_you_mean(subject, &known))
}
