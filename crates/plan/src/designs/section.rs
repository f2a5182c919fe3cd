//! Words the designs as a table and sentences, which the terminal, Markdown and the page share.

use ceiling_numbers::{counted, rough_percent};
use ceiling_search::judge::{Caveat, FaultAssumption, RangedInput};
use ceiling_wording::notation::Notation;
use ceiling_wording::notes::words;
use ceiling_wording::phrases::integer;
use ceiling_wording::replay::amount;
use ceiling_wording::terms::Terms;

use super::cores::Cores;
use super::cpu_need::fractional;
use super::dimension::AGENTS;
use super::model_cost::model_costs;
use super::recommendation::{grouped, names};
use super::row::{Design, SizedKey};
use super::{Sizing, WithinRanges};
use crate::load::Unit;
use crate::sections::{cost, or_missing};
use crate::{PlanVerdict, Section};

const TITLE: &str = "Which design needs the least";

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

impl Sizing {
    /// The table, the recommendation and what qualifies it. The `is_full` form also has the sizes and quotas of every design.
    pub(crate) fn section(&self, terms: &Terms, is_full: bool) -> Section {
        let rows: Vec<_> = self
            .designs
            .iter()
            .zip(model_costs(&self.designs))
            .map(|(design, cost)| fields(design, cost))
            .collect();
        let columns: Vec<usize> =
            (0..HEADER.len()).filter(|column| rows.iter().any(|row| row[*column].is_some())).collect();
        let header: Vec<&str> = columns.iter().map(|column| HEADER[*column]).collect();
        let shown = rows.iter().filter(|_| columns.len() > 1);
        let table = shown
            .map(|row| columns.iter().map(|column| or_missing(row[*column].clone())).collect())
            .collect();

        let mut sentences = vec![self.recommendation.clone()];
        let common = self.notes.iter().filter(|(design, _)| design.is_none());
        sentences.extend(common.map(|(_, note)| words(note, terms)));
        let own =
            |design: &Design| self.notes.iter().find(|(name, _)| name.as_ref() == Some(&design.topology));
        for (names, text) in self.grouped(|design| Some(words(&own(design)?.1, terms))) {
            sentences.push(format!("{names}: {text}"));
        }
        sentences.extend(self.on_ranges());
        for (names, fact) in self.grouped(unequal_fault) {
            sentences.push(format!("In {names}, {fact}."));
        }
        for (names, (is_unknown, reason)) in
            self.grouped(|design| Some((design.is_unknown(), design.reason.clone()?)))
        {
            let verdict = if is_unknown { "No size is known for" } else { "No size saves" };
            sentences.push(format!("{verdict} {names}: {reason}."));
        }
        let is_detailed = |design: &Design| is_full || self.recommended.first() == Some(&design.topology);
        let detailed =
            |design: &Design| Some((sizes(design).filter(|_| is_detailed(design))?, design.is_least));
        for (names, (sizes, is_least)) in self.grouped(detailed) {
            sentences.push(match is_least {
                true => format!("The least sizes for {names}, without headroom, are {sizes}."),
                false => format!("Sufficient sizes for {names} are {sizes}. Smaller ones may do."),
            });
        }
        for (names, quotas) in self.grouped(|design| quotas(design, is_detailed(design))) {
            sentences.push(format!("For {names}, {quotas}."));
        }
        sentences.extend(self.designs.iter().filter(|_| is_full).filter_map(on_models));
        sentences.extend(self.on_prices());
        if self.omitted_count > 0 {
            sentences.push(format!(
                "This omits {}. Name one with `--topology`.",
                counted(self.omitted_count as f64, "further design")
            ));
        }
        Section::new(TITLE, &header, table, sentences)
    }

    /// The name of the first recommended design, and the overrides that size it and give it enough replicates.
    pub(crate) fn first_choice(&self) -> Option<(&str, Vec<String>)> {
        let design = &self.designs[*self.choice.cheapest.first()?];
        let replicates = format!("replicates={}", design.point.as_ref()?.runs.len());
        Some((&design.topology, design.settings.iter().cloned().chain([replicates]).collect()))
    }

    fn on_ranges(&self) -> Option<String> {
        Some(match &self.within_ranges {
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
                    1 => format!("{} is the cheapest", names(&self.designs, cheapest)),
                    _ => format!("{} tie", names(&self.designs, cheapest)),
                };
                format!(
                    "The choice differs within the inputs' ranges: with {}, {result}.",
                    ends.join(" and ")
                )
            }
        })
    }

    /// Each distinct `fact`, after the names of the designs that have it.
    fn grouped<T: PartialEq>(&self, fact: impl Fn(&Design) -> Option<T>) -> Vec<(String, T)> {
        let groups = grouped(0..self.designs.len(), |index| fact(&self.designs[index]));
        groups.into_iter().map(|(indices, fact)| (names(&self.designs, &indices), fact)).collect()
    }

    fn on_prices(&self) -> Option<String> {
        self.choice.cheapest.first()?;
        Some(match (self.choice.basis.core_price, self.choice.basis.priced_hz()) {
            (Some(_), Some(hz)) => {
                let is_slower =
                    |design: &Design| design.mean_hz().is_some_and(|own| own < SAME_WORK_RATIO * hz);
                let scope = if self.designs.iter().any(is_slower) {
                    ", although some designs complete less"
                } else {
                    ""
                };
                format!(
                    "The monthly costs include whole cores, and the model calls for {}{scope}.",
                    Unit::Rate.format(hz)
                )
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
}

fn fields(design: &Design, model_cost: Option<f64>) -> [Option<String>; HEADER.len()] {
    let recovers = match design.recovers {
        PlanVerdict::Yes => "yes",
        PlanVerdict::No => "no",
        PlanVerdict::Unknown => "unknown",
    };
    let bound = if design.is_least { "" } else { "at most " };
    [
        Some(design.topology.clone()),
        design.needed_cpu_cores.map(fractional),
        design.cores.map(|cores| bound.to_owned() + &integer(cores)),
        design.cores_by_use.and_then(uses),
        design.needed(AGENTS).map(integer),
        design
            .at_target
            .as_ref()
            .and_then(|performance| performance.p95_s)
            .map(|p95| Notation::Seconds.number(p95.value, 3)),
        model_cost.map(cost),
        design.wrong_answers_ratio.map(rough_percent),
        design.cores.map(|_| recovers.to_owned()),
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

/// Why the faults of the scenario spare a design, as a clause.
fn unequal_fault(design: &Design) -> Option<&'static str> {
    let point = design.point.as_ref()?;
    let is_spared = |caveat: &Caveat| matches!(caveat, Caveat::FaultAssumption(FaultAssumption::NoTarget));
    if point.judgement.caveats.iter().any(is_spared) {
        return Some("no fault of the scenario has a target, so nothing fails");
    }
    let has_new_database =
        design.sizes.iter().any(|size| size.written.is_none() && size.key.ends_with("database.cores"));
    (has_new_database && point.scenario.faults.iter().any(|fault| fault.target.is_coordinator()))
        .then_some("the sizing has added a database, whose work survives a crash")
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
    let performance = design.at_target.as_ref()?;
    let rates = [(performance.calls_per_minute, "calls"), (performance.tokens_per_minute, "tokens")];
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
