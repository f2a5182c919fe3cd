//! Says why the chosen designs are the cheapest, and what speaks against them.

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::listed;
use ceiling_numbers::{rough_percent, rounded, trimmed, with_separators};
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::integer;

use super::choice::{Choice, Lead};
use super::cpu_need::{CpuNeed, fractional};
use super::dimension::Kind;
use super::model_cost::model_costs;
use super::row::Design;
use crate::PlanVerdict;
use crate::load::Unit;
use crate::sections::cost;

/// A design has a drawback if a metric is worse than the best by this factor.
const DRAWBACK_FACTOR: f64 = 1.05;

impl Choice {
    /// The recommendation for the load `target`.
    pub(super) fn sentence(&self, designs: &[Design], target: &str, omits_some: bool) -> String {
        let is_open = omits_some
            || designs.iter().any(|design| design.is_unknown() || design.is_candidate() && !design.is_least);
        let scope = if is_open { ", as far as the designs could be sized" } else { "" };
        let names = names(designs, &self.cheapest);
        let (choice, ground) = match self.cheapest[..] {
            [] if is_open => return format!("No design could be sized for {target}."),
            [] => return format!("No design meets the requirements with {target}."),
            [best] => (format!("pick {names}"), self.advantage(designs, best)),
            _ => (format!("{names} tie"), self.likeness(designs)),
        };
        let against = self.objections(designs);
        let but = match self.cheapest.len() {
            _ if against.is_empty() => "",
            1 => ", but ",
            _ => ". However, ",
        };
        let rival = self.next.filter(|_| self.is_close() && self.cheapest.len() == 1);
        let close = rival.map(|(next, _)| {
            format!(
                " The choice is close: with another seed or a slightly different load, `{}` may do as well.",
                designs[next].topology
            )
        });
        format!(
            "For {target}, {choice}{scope}: {ground}{but}{}.{}",
            against.join("; "),
            close.unwrap_or_default()
        )
    }

    /// A clause for each set of drawbacks among the cheapest designs.
    fn objections(&self, designs: &[Design]) -> Vec<String> {
        let of_design =
            |index: usize| Some(drawbacks(&designs[index], designs)).filter(|all| !all.is_empty());
        let clause = |(indices, all): (Vec<usize>, Vec<String>)| {
            let subject = match (self.cheapest.len(), indices.len()) {
                (1, _) => "it".to_owned(),
                (_, 1) => names(designs, &indices),
                _ => format!("each of {}", names(designs, &indices)),
            };
            format!("{subject} {}", all.join(", and "))
        };
        grouped(self.cheapest.iter().copied(), of_design).into_iter().map(clause).collect()
    }

    /// Why the design `best` is cheaper than the next, as a clause.
    fn advantage(&self, designs: &[Design], best: usize) -> String {
        let cpu = |index: usize| fractional(self.basis.cpu(&designs[index]).cores);
        let Some((next, Lead { saves_cpu, saves_on_models, monthly_saving, .. })) = self.next else {
            return format!(
                "it needs {} cores of CPU, and is the only one that meets the requirements",
                cpu(best)
            );
        };
        let (costs, rival) = (model_costs(designs), &designs[next].topology);
        let paid = |index: usize| cost(costs[index].unwrap_or(0.0));
        let grounds = [
            saves_on_models.then(|| {
                format!("pays its models {} for a request, against {} for `{rival}`", paid(best), paid(next))
            }),
            saves_cpu.then(|| {
                format!(
                    "needs {} cores of CPU for the same work, against {} for `{rival}`",
                    cpu(best),
                    cpu(next)
                )
            }),
        ];
        let saving = monthly_saving.map(|saving| {
            format!(", which saves about {} a month", with_separators(&trimmed(rounded(saving, 2), 2)))
        });
        let grounds: Vec<String> = grounds.into_iter().flatten().collect();
        format!("it {}{}", grounds.join(", and "), saving.unwrap_or_default())
    }

    /// Why none of the cheapest designs is cheaper than the others, as a clause.
    fn likeness(&self, designs: &[Design]) -> String {
        let first = &designs[self.cheapest[0]];
        let tied = || self.cheapest.iter().map(|index| &designs[*index]);
        let needs = || tied().map(|design| self.basis.cpu(design)).map(|CpuNeed { cores, .. }| cores);
        let [least_cores, most_cores] = [needs().fold(f64::MAX, f64::min), needs().fold(0.0, f64::max)];
        let [least, most] = [least_cores, most_cores].map(fractional);
        let cores = if least == most { least } else { format!("{least} to {most}") };
        let leads = tied().skip(1).map(|other| self.basis.lead(first, other));
        let noise_ratio = leads.map(|lead| lead.model_noise_ratio).fold(0.0, f64::max);
        let models = (noise_ratio > 0.0).then(|| {
            format!(", and no model cost decides beyond its noise of {}", rough_percent(noise_ratio))
        });
        let has_same_work = |one: &Design| self.basis.cpu(one).cores <= DRAWBACK_FACTOR * one.cpu.cores;
        let is_rounded = most_cores - least_cores < 1.0
            && tied().all(has_same_work)
            && tied().any(|one| one.cores != first.cores);
        let rounding = if is_rounded { ", so only rounding makes their whole cores differ" } else { "" };
        format!("each needs {cores} cores of CPU for the same work{rounding}{}", models.unwrap_or_default())
    }
}

/// The names of some designs as a list.
pub(super) fn names(designs: &[Design], indices: &[usize]) -> String {
    listed(&indices.iter().map(|index| designs[*index].topology.as_str()).collect::<Vec<_>>(), "and")
}

/// Each distinct `fact`, with the indices that have it.
pub(super) fn grouped<T: PartialEq>(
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
    if !design.shares_outcomes() {
        return None;
    }
    match design.wrong_answers_ratio {
        Some(ratio) => (ratio > 0.0).then(|| format!("gives {} wrong answers", rough_percent(ratio))),
        None => Some("reuses answers, of which an unknown fraction is wrong".to_owned()),
    }
}
