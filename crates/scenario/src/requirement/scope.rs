//! Finds the kind of work or the period that a requirement names.

use ceiling_core::quantities::{closest, did_you_mean, listed};

use super::{Requirement, after, splits};
use crate::document::Mistake;
use crate::group::{Group, THE_FAULT};

/// The word before a period.
pub(super) const DURING: &str = " during ";

/// Other spellings of the period of all faults.
const OF_FAULTS: [&str; 5] = ["the faults", "a fault", "faults", "the outage", "fault"];

/// Each group that `text` may name, with the text without it. Longer names come first.
pub(super) fn readings<'g>(text: &str, names: &[&str], groups: &'g [Group]) -> Vec<(&'g Group, String)> {
    let without = |group: &'g Group| {
        let rests = if group.is_period {
            without_period(text, &group.name)
        } else {
            without_kind(text, &group.name, names)
        };
        rests.into_iter().map(move |rest| (group, rest))
    };
    let mut all: Vec<(&Group, String)> = groups.iter().flat_map(without).collect();
    all.sort_by_key(|(group, _)| std::cmp::Reverse(group.name.len()));
    all
}

/// The error of a `text` whose kind is misspelled, or whose period is unknown or comes with a kind.
pub(super) fn mistake(text: &str, names: &[&str], groups: &[Group]) -> Option<Mistake> {
    let Some((_, named)) = text.split_once(DURING) else { return unknown_kind(text, names, groups) };
    let has = |is_period| readings(text, names, groups).iter().any(|(group, _)| group.is_period == is_period);
    if has(true) {
        let error = Mistake::new("a requirement cannot name both a kind and a period");
        return has(false).then(|| error.help("remove one of them"));
    }
    let periods: Vec<&str> = groups.iter().filter(|one| one.is_period).map(|one| one.name.as_str()).collect();
    let help = match periods.is_empty() {
        true => "remove `during`: the scenario has no phases or faults".to_owned(),
        false => format!("write {}", listed(&periods, "or")),
    };
    Some(Mistake::new(format!("there is no period named `{named}`")).help(help))
}

/// The error of a `text` that is valid without its first word, in a scenario with kinds.
fn unknown_kind(text: &str, names: &[&str], groups: &[Group]) -> Option<Mistake> {
    let (word, rest) = text.split_once(' ')?;
    let kinds: Vec<&str> = groups.iter().filter(|one| !one.is_period).map(|one| one.name.as_str()).collect();
    let is_near = closest(word, kinds.iter().copied()).is_some() && !kinds.contains(&word);
    (is_near && Requirement::of_all_work(rest, names).is_ok())
        .then(|| Mistake::new(format!("there is no kind named `{word}`")).help(did_you_mean(word, &kinds)))
}

/// A period may stand on either side of the operator.
fn without_period(text: &str, name: &str) -> Vec<String> {
    let others = if name == THE_FAULT { &OF_FAULTS[..] } else { &[] };
    let mut rests = Vec::new();
    for (at, _) in text.match_indices(DURING) {
        let named = text[at + DURING.len()..].trim_start();
        for named in
            [named].into_iter().chain(after(named, "the").or(after(named, "phase")).map(str::trim_start))
        {
            let ends = [name].into_iter().chain(others.iter().copied()).filter_map(|name| after(named, name));
            rests.extend(ends.map(|end| format!("{}{end}", &text[..at])));
        }
    }
    rests
}

/// A kind stands where a topology may, or after it.
fn without_kind(text: &str, kind: &str, names: &[&str]) -> Vec<String> {
    let after_topology = |name: &&str| {
        let rest = after(text, name)?.trim_start_matches("'s").trim_start_matches([' ', ':']);
        Some(format!("{name} {}", after(rest, kind)?.trim_start()))
    };
    let after_of = splits(text).filter_map(|(left, sign, _, right)| {
        Some(format!("{} {sign} {right}", left.strip_suffix(kind)?.strip_suffix(" of ")?))
    });
    let first = after(text, kind).map(|rest| rest.trim_start().to_owned());
    first.into_iter().chain(names.iter().filter_map(after_topology)).chain(after_of).collect()
}
