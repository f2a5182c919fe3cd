//! Chooses the cheapest designs, and says why and what speaks against them.

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::listed;
use ceiling_numbers::{counted, rough_percent};
use ceiling_study::answer::Interval;
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::integer;

use super::dimension::Kind;
use super::row::Design;
use crate::PlanVerdict;
use crate::load::Unit;
use crate::sections::cost;

/// A month of 730 hours.
const MONTH_S: f64 = 730.0 * 3_600.0;

/// Designs tie if their cores differ by at most this fraction, which the search may miss.
const TIE_RATIO: f64 = 0.02;

/// Model costs per request within this fraction, or within two standard errors of a Poisson count, count as equal.
const SAME_COST_RATIO: f64 = 0.01;

/// A design has a drawback if a metric is worse than the best by this factor.
const DRAWBACK_FACTOR: f64 = 1.05;

/// What turns a design into money.
#[derive(Clone, Copy, Debug)]
pub(super) struct Prices {
    /// The price of a core for a month.
    pub(super) core: Option<f64>,
    /// The requests per second for which every design pays its models, if they have prices. Otherwise a design whose
    /// closed-loop clients wait longer would seem cheaper.
    pub(super) request_hz: Option<f64>,
}

/// The cheapest designs.
#[derive(Clone, Debug)]
pub(super) struct Choice {
    /// Their indices.
    pub(super) cheapest: Vec<usize>,
    /// The index of the design that comes next.
    next: Option<usize>,
    pub(super) prices: Prices,
}

impl Prices {
    pub(super) fn of(designs: &[Design], core: Option<f64>) -> Prices {
        let sized = || designs.iter().filter(|design| design.point.is_some());
        let has_prices = sized().all(|design| design.interval(MetricKey::CostPerRequest).is_some());
        Prices {
            core,
            request_hz: sized().filter_map(Design::mean_hz).reduce(f64::max).filter(|_| has_prices),
        }
    }

    /// What the cores and the models of each design cost in a month, as far as they have prices.
    pub(super) fn monthly_costs(self, designs: &[Design]) -> Vec<Option<f64>> {
        let of_design = |(design, each): (&Design, Option<f64>)| {
            Some(
                design.cores? * self.core.unwrap_or(0.0)
                    + MONTH_S * self.request_hz.unwrap_or(0.0) * each.unwrap_or(0.0),
            )
        };
        designs.iter().zip(model_costs(designs)).map(of_design).collect()
    }
}

/// The model cost per request of each design. Models can cost far more than cores, so that their noise would decide. A cost
/// that cannot be told from an earlier one therefore gets that value.
pub(super) fn model_costs(designs: &[Design]) -> Vec<Option<f64>> {
    let mut distinct: Vec<(&Design, Interval)> = Vec::new();
    let mut costs = Vec::new();
    for design in designs {
        let own = design.interval(MetricKey::CostPerRequest);
        let same = distinct
            .iter()
            .find(|(known, _)| own.is_some() && has_same_cost(known, design))
            .map(|(_, cost)| *cost);
        distinct.extend(own.filter(|_| same.is_none()).map(|own| (design, own)));
        costs.push(same.or(own).map(|cost| cost.value));
    }
    costs
}

/// Compares the replicates that both designs have, in which they get the same requests.
fn has_same_cost(one: &Design, other: &Design) -> bool {
    let [one, other] = [one, other].map(|design| design.point.as_ref().map_or(&[][..], |point| &point.runs));
    let mut sums = [0.0; 2];
    let mut request_count = 0.0;
    for pair in one.iter().zip(other) {
        sums[0] += pair.0.summary.figures.value(MetricKey::CostPerRequest).unwrap_or(0.0);
        sums[1] += pair.1.summary.figures.value(MetricKey::CostPerRequest).unwrap_or(0.0);
        request_count += pair.0.summary.counts.completed as f64;
    }
    (sums[0] - sums[1]).abs() <= SAME_COST_RATIO.max(2.0 / request_count.sqrt()) * sums[0]
}

impl Choice {
    /// Money decides, and then the cores.
    pub(super) fn among(designs: &[Design], prices: Prices) -> Choice {
        let costs = prices.monthly_costs(designs);
        let money = |index: usize| costs[index].unwrap_or(0.0);
        let cores = |index: usize| designs[index].cores.unwrap_or(0.0);
        let mut ranked: Vec<usize> =
            (0..designs.len()).filter(|index| designs[*index].is_candidate()).collect();
        ranked.sort_by(|one, other| {
            money(*one).total_cmp(&money(*other)).then(cores(*one).total_cmp(&cores(*other)))
        });
        let ties = |index: &usize| match prices.core {
            Some(price) => money(*index) <= money(ranked[0]) + TIE_RATIO * price * cores(ranked[0]),
            None => {
                money(*index) == money(ranked[0]) && cores(*index) <= (1.0 + TIE_RATIO) * cores(ranked[0])
            }
        };
        let count = ranked.iter().copied().take_while(ties).count();
        ranked[..count].sort_by_cached_key(|index| drawbacks(&designs[*index], designs).len());
        Choice { next: ranked.get(count).copied(), cheapest: ranked[..count].to_vec(), prices }
    }

    /// Whether all designs of another choice are among these.
    pub(super) fn includes(&self, other: &Choice) -> bool {
        other.cheapest.iter().all(|index| self.cheapest.contains(index))
    }

    /// The recommendation for the load `target`.
    pub(super) fn sentence(&self, designs: &[Design], target: &str, omits_some: bool) -> String {
        let is_open = omits_some
            || designs.iter().any(|design| design.is_unknown() || design.is_candidate() && !design.is_least);
        let scope = if is_open { ", as far as the designs could be sized" } else { "" };
        let names = names(designs, &self.cheapest);
        let (choice, subject) = match self.cheapest[..] {
            [] if is_open => return format!("No design could be sized for {target}."),
            [] => return format!("No design meets the requirements with {target}."),
            [_] => (format!("pick {names}"), "it"),
            _ => (format!("{names} tie"), "each"),
        };
        let mut against = Vec::new();
        for design in self.cheapest.iter().map(|index| &designs[*index]) {
            let subject =
                if self.cheapest.len() > 1 { format!("`{}`", design.topology) } else { subject.to_owned() };
            let all = drawbacks(design, designs);
            against.extend((!all.is_empty()).then(|| format!("{subject} {}", all.join(", and "))));
        }
        let but = if against.is_empty() { "" } else { ", but " };
        format!(
            "For {target}, {choice}{scope}: {subject} {}{but}{}.",
            self.ground(designs),
            against.join("; ")
        )
    }

    /// Why the choice is the cheapest, as a predicate.
    fn ground(&self, designs: &[Design]) -> String {
        let best = self.cheapest[0];
        let cores = |index: usize| designs[index].cores.unwrap_or(0.0);
        let about =
            if self.cheapest.iter().any(|index| cores(*index) != cores(best)) { "about " } else { "" };
        let needs = format!("needs {about}{}", counted(cores(best), "core"));
        let against = |value: &dyn Fn(usize) -> String| {
            self.next
                .map(|next| format!(", against {} for `{}`", value(next), designs[next].topology))
                .unwrap_or_default()
        };
        let model_costs = model_costs(designs);
        let monthly = |index: usize| cost(designs[index].monthly_cost.unwrap_or(0.0));
        let per_request = |index: usize| cost(model_costs[index].unwrap_or(0.0));
        match self.next {
            None if self.cheapest.len() == 1 => {
                format!("{needs}, and is the only one that meets the requirements")
            }
            _ if self.prices.core.is_some() => {
                format!("costs {about}{} a month{}", monthly(best), against(&monthly))
            }
            Some(next) if self.prices.request_hz.is_some() && model_costs[next] != model_costs[best] => {
                format!(
                    "{needs} and pays its models {} for a request{}",
                    per_request(best),
                    against(&per_request)
                )
            }
            _ => needs + &against(&|index| integer(cores(index))),
        }
    }
}

/// The names of some designs as a list.
pub(super) fn names(designs: &[Design], indices: &[usize]) -> String {
    listed(&indices.iter().map(|index| designs[*index].topology.as_str()).collect::<Vec<_>>(), "and")
}

/// What `design` does worse than another candidate, as predicates.
fn drawbacks(design: &Design, all: &[Design]) -> Vec<String> {
    let worse = |value: &dyn Fn(&Design) -> Option<f64>, text: &dyn Fn(f64) -> String| {
        let candidates = all.iter().filter(|other| other.is_candidate());
        let (least, other) = candidates
            .filter_map(|other| Some((value(other)?, other)))
            .min_by(|one, other| one.0.total_cmp(&other.0))?;
        let own = value(design).filter(|own| *own > DRAWBACK_FACTOR * least && text(*own) != text(least))?;
        Some((text(own), format!("({} in `{}`)", text(least), other.topology)))
    };
    let seconds = |value: f64| Notation::Seconds.number(value, 3);
    let latency = |metric, name: &str| {
        let (own, best) = worse(&|design| Some(design.interval(metric)?.value), &seconds)?;
        Some(format!("has a {name} latency of {own} {best}"))
    };
    let wrong = match worse(&|design| design.wrong_answers_ratio, &rough_percent) {
        Some((own, best)) => Some(format!("gives {own} wrong answers {best}")),
        None => wrong_by_reuse(design),
    };
    let failures = worse(&|design| design.at_target.as_ref()?.failure_ratio, &rough_percent);
    let work =
        worse(&|design| Some(1.0 / design.mean_hz()?), &|interval_s| Unit::Rate.format(1.0 / interval_s));
    let all = [
        wrong,
        latency(MetricKey::TaskLatencyP95, "p95").or_else(|| latency(MetricKey::TaskLatencyMean, "mean")),
        work.map(|(own, best)| format!("completes only {own} {best}")),
        failures.map(|(own, best)| format!("fails {own} of the requests {best}")),
        (design.recovers == PlanVerdict::No).then(|| "does not recover from a stall".to_owned()),
    ];
    // Cores are in the cost, but pools and quotas are not.
    let raised = design.quotas.iter().filter(|quota| quota.is_raised());
    let unpriced =
        design.sizes.iter().filter(|size| size.kind == Kind::Pool).chain(raised).filter_map(|size| {
            let (own, best) = worse(&|design| design.needed(&size.key), &integer)?;
            Some(format!("needs `{}` = {own} {best}", size.key))
        });
    all.into_iter().flatten().chain(unpriced).collect()
}

/// The wrong answers of a design that shares outcomes, even if no other candidate has fewer.
fn wrong_by_reuse(design: &Design) -> Option<String> {
    let point = design.point.as_ref()?;
    if point.model.topologies[point.cell.topology].learning.description().is_baseline {
        return None;
    }
    match design.wrong_answers_ratio {
        Some(ratio) => (ratio > 0.0).then(|| format!("gives {} wrong answers", rough_percent(ratio))),
        None => Some("reuses answers, of which an unknown fraction is wrong".to_owned()),
    }
}
