//! Words the designs as a table and sentences, which the terminal, Markdown and the page share.

mod recommendation;
mod record;

use ceiling_answer::answer::Axis;
use ceiling_answer::basis::AGENTS;
use ceiling_answer::basis::designs::{Cores, Design, Designs, SizedKey, Spared, Unsized, WithinRanges};
use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::listed;
use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::{counted, rough_percent, significant, trimmed, with_separators};
use ceiling_search::judge::RangedInput;

pub use self::record::DesignsRecord;
use crate::notation::{Notation, money};
use crate::notes::words;
use crate::phrases::integer;
use crate::reasons::reason;
use crate::replay::amount;
use crate::terms::Terms;
use crate::{answer, loads};

/// The heading of the table and its sentences.
pub const TITLE: &str = "Which design needs the least";

/// A design completes less than the fastest below this fraction of its work.
const SAME_WORK_RATIO: f64 = 0.95;

const HEADER: [&str; 10] = [
    "design",
    "CPU need",
    "cores",
    "cores by use",
    "agents",
    "p95 latency",
    "model cost",
    "wrong answers",
    "recovers",
    "cost/month",
];

/// The table of the designs, whose first row is its header. It has only the columns with a value, and no row without any.
pub fn table(designs: &Designs) -> Vec<Vec<String>> {
    let rows: Vec<_> = designs.all.iter().map(|design| fields(design, designs)).collect();
    let columns: Vec<usize> =
        (0..HEADER.len()).filter(|column| rows.iter().any(|row| row[*column].is_some())).collect();
    let shown = |row: &[Option<String>; HEADER.len()]| {
        columns.iter().map(|column| row[*column].as_deref().unwrap_or("–").to_owned()).collect()
    };
    let header = HEADER.map(|name| Some(name.to_owned()));
    [&header].into_iter().chain(&rows).filter(|_| columns.len() > 1).map(shown).collect()
}

/// The recommendation and what qualifies it. The `is_full` form also has the sizes and quotas of every design.
pub fn sentences(designs: &Designs, terms: &Terms, is_full: bool) -> Vec<String> {
    let mut sentences = vec![recommendation::sentence(designs)];
    let common = designs.notes.iter().filter(|(design, _)| design.is_none());
    sentences.extend(common.map(|(_, note)| words(note, terms)));
    let own =
        |design: &Design| designs.notes.iter().find(|(name, _)| name.as_ref() == Some(&design.topology));
    for (names, text) in by_fact(designs, |design| Some(words(&own(design)?.1, terms))) {
        sentences.push(format!("{names}: {text}"));
    }
    sentences.extend(on_ranges(designs));
    for (names, spared) in by_fact(designs, Design::spared) {
        let fact = match spared {
            Spared::NoTarget => "no fault of the scenario has a target, so nothing fails",
            Spared::NewDatabase => "the sizing has added a database, whose work survives a crash",
        };
        sentences.push(format!("In {names}, {fact}."));
    }
    for (names, (is_unknown, reason)) in
        by_fact(designs, |design| Some((design.is_unknown(), obstacle(design, designs, terms)?)))
    {
        let verdict = if is_unknown { "No size is known for" } else { "No size saves" };
        sentences.push(format!("{verdict} {names}: {reason}."));
    }
    sentences.extend(on_sizes(designs, is_full));
    sentences.extend(designs.all.iter().filter(|_| is_full).filter_map(on_models));
    sentences.extend(on_prices(designs));
    if designs.omitted_count > 0 {
        let omitted = counted(designs.omitted_count as f64, "further design");
        sentences.push(format!("This omits {omitted}. Name one with `--topology`."));
    }
    sentences
}

fn on_sizes(designs: &Designs, is_full: bool) -> Vec<String> {
    let first = designs.choice.cheapest.first().map(|index| &designs.all[*index].topology);
    let is_detailed = |design: &Design| is_full || first == Some(&design.topology);
    let detailed = |design: &Design| Some((sizes(design).filter(|_| is_detailed(design))?, design.is_least));
    let of_sizes = by_fact(designs, detailed).into_iter().map(|(names, (sizes, is_least))| match is_least {
        true => format!("The least sizes for {names}, without headroom, are {sizes}."),
        false => format!("Sufficient sizes for {names} are {sizes}. Smaller ones may do."),
    });
    let of_quotas = by_fact(designs, |design| quotas(design, is_detailed(design)));
    of_sizes.chain(of_quotas.into_iter().map(|(names, quotas)| format!("For {names}, {quotas}."))).collect()
}

fn on_ranges(designs: &Designs) -> Option<String> {
    Some(match &designs.within_ranges {
        WithinRanges::Untried => return None,
        WithinRanges::Same => {
            "No other design is cheaper at the ends of the inputs' ranges, where the sizes can differ."
                .to_owned()
        }
        WithinRanges::Unknown => {
            "The runs cannot tell whether the choice differs within the inputs' ranges.".to_owned()
        }
        WithinRanges::Other(corner, cheapest) => {
            let ends: Vec<String> = corner.iter().map(|(input, end)| at_end(input, *end)).collect();
            let result = match cheapest.len() {
                0 => "no design meets the requirements".to_owned(),
                1 => format!("{} is the cheapest", names(&designs.all, cheapest)),
                _ => format!("{} tie", names(&designs.all, cheapest)),
            };
            format!("The choice differs within the inputs' ranges: with {}, {result}.", ends.join(" and "))
        }
    })
}

fn on_prices(designs: &Designs) -> Option<String> {
    designs.choice.cheapest.first()?;
    let pricing = designs.choice.pricing;
    Some(match (pricing.core_price, pricing.priced_hz()) {
        (Some(_), Some(hz)) => {
            let is_slower = |design: &Design| design.mean_hz().is_some_and(|own| own < SAME_WORK_RATIO * hz);
            let scope =
                if designs.all.iter().any(is_slower) { ", although some designs complete less" } else { "" };
            let rate = loads::value(&Axis::Rate, hz);
            format!("The monthly costs include whole cores, and the model calls for {rate}{scope}.")
        }
        (Some(_), None) => {
            "The monthly costs include only whole cores, because the cost of model calls is unknown."
                .to_owned()
        }
        (None, Some(_)) => {
            "The model cost of a request decides before the cores. To add both up, set `--core-price`."
                .to_owned()
        }
        (None, None) => return None,
    })
}

/// Why a design is no candidate, as a clause.
fn obstacle(design: &Design, designs: &Designs, terms: &Terms) -> Option<String> {
    Some(match design.obstacle.as_ref()? {
        Unsized::Unmet(judgement) => {
            let locks = if designs.has_lock { " (a resource with one unit stays a lock)" } else { "" };
            format!("even with ample cores, pools and quotas{locks}, {}", reason(judgement, terms))
        }
        Unsized::TooLarge => "the runs would take too many events".to_owned(),
        Unsized::Invalid => "the scenario does not allow this load or its sizes".to_owned(),
        Unsized::NoRecovery => {
            "its least sizes are not seen to recover from a stall, and no larger ones were tried".to_owned()
        }
    })
}

fn fields(design: &Design, designs: &Designs) -> [Option<String>; HEADER.len()] {
    let bound = if design.is_least { "" } else { "at most " };
    [
        Some(design.topology.clone()),
        design.cores.map(|_| fractional(designs.choice.pricing.cpu(design).cores)),
        design.cores.map(|cores| bound.to_owned() + &integer(cores.total())),
        design.cores.and_then(uses),
        design.needed(AGENTS).map(integer),
        design.worst(MetricKey::TaskLatencyP95).map(|time_s| Notation::Seconds.number(time_s, 3)),
        design.model_cost.map(cost),
        design.mean(MetricKey::WrongAnswers).map(rough_percent),
        design.cores.map(|_| answer::name(design.recovers).to_owned()),
        design.monthly_cost.map(cost),
    ]
}

fn uses(cores: Cores) -> Option<String> {
    let all = [
        (cores.coordinators, "hub"),
        (cores.stores, "store"),
        (cores.databases, "DB"),
        (cores.agents, "host"),
    ];
    let used = all.into_iter().filter(|(count, _)| *count > 0.0);
    used.map(|(count, name)| format!("{} {name}", integer(count)))
        .reduce(|list, next| format!("{list}, {next}"))
}

fn sizes(design: &Design) -> Option<String> {
    let all = design.sizes.iter().map(|size| format!("`{}` = {}", size.key, integer(size.needed)));
    all.reduce(|list, next| format!("{list}, {next}"))
}

/// The quotas of a design, as a clause. Unless it `is_detailed`, these are only those that are too low.
fn quotas(design: &Design, is_detailed: bool) -> Option<String> {
    let clause = |quota: &SizedKey| {
        let [written, needed] = [quota.written.unwrap_or(0.0), quota.needed].map(integer);
        match quota.is_raised() {
            true => format!("`{}` must rise from {written} to about {needed}", quota.key),
            false => format!("`{}` = {written} covers a need of about {needed}", quota.key),
        }
    };
    let all = design.quotas.iter().filter(|quota| is_detailed || quota.is_raised()).map(clause);
    all.reduce(|list, next| format!("{list}, and {next}"))
}

fn on_models(design: &Design) -> Option<String> {
    let calls = design.per_minute(&[MetricKey::ModelCalls]);
    let tokens = design.per_minute(&[MetricKey::InputTokens, MetricKey::OutputTokens]);
    let rates = [(calls, "calls"), (tokens, "tokens")];
    let rates: Vec<String> =
        rates.into_iter().filter_map(|(rate, noun)| Some(format!("{} {noun}", amount(rate?)))).collect();
    (!rates.is_empty())
        .then(|| format!("The models of `{}` get {} per minute.", design.topology, rates.join(" and ")))
}

fn at_end(input: &RangedInput, end: usize) -> String {
    let extreme = ["lowest", "highest"][end];
    match input {
        RangedInput::Stated { key, ends } => format!("`{key}` = {}", ends[end].trim_matches('"')),
        RangedInput::Preset { name, .. } => format!("the {extreme} CPU times of `{name}`"),
        RangedInput::Measured { key } => format!("the {extreme} `{key}` that its measurements allow"),
    }
}

/// Each distinct `fact`, after the names of the designs that have it.
fn by_fact<T: PartialEq>(designs: &Designs, fact: impl Fn(&Design) -> Option<T>) -> Vec<(String, T)> {
    let groups = grouped(0..designs.all.len(), |index| fact(&designs.all[index]));
    groups.into_iter().map(|(indices, fact)| (names(&designs.all, &indices), fact)).collect()
}

/// The names of some designs as a list.
fn names(designs: &[Design], indices: &[usize]) -> String {
    listed(&indices.iter().map(|index| designs[*index].topology.as_str()).collect::<Vec<_>>(), "and")
}

/// Each distinct `fact`, with the indices that have it.
fn grouped<T: PartialEq>(
    indices: impl Iterator<Item = usize>,
    fact: impl Fn(usize) -> Option<T>,
) -> Vec<(Vec<usize>, T)> {
    let mut groups: Vec<(Vec<usize>, T)> = Vec::new();
    for (index, own) in indices.filter_map(|index| Some((index, fact(index)?))) {
        match groups.iter_mut().find(|(_, known)| *known == own) {
            Some((indices, _)) => indices.push(index),
            None => groups.push((vec![index], own)),
        }
    }
    groups
}

/// A number of cores, to a tenth if there are few.
fn fractional(cores: f64) -> String {
    match cores {
        0.0 => "0".to_owned(),
        ..0.095 => significant(cores, 1),
        ..99.95 => format!("{cores:.1}"),
        _ => with_separators(&trimmed(cores, 0)),
    }
}

fn cost(value: f64) -> String {
    money(Estimate { mean: value, half_width: None, count: 1 })
}
