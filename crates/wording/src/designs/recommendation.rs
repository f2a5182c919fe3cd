//! Says why the chosen designs are the cheapest, and what speaks against them.

use ceiling_answer::answer::Axis;
use ceiling_answer::basis::designs::{Choice, Cores, Design, Designs, Lead};
use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{rough_percent, rounded, trimmed, with_separators};
use ceiling_search::judge::Support;

use super::{cost, fractional, grouped, names};
use crate::loads;
use crate::notation::Notation;
use crate::phrases::integer;

/// A design has a drawback if a metric is worse than the best by this factor.
const DRAWBACK_FACTOR: f64 = 1.05;

/// The recommendation, with its reason.
pub(super) fn sentence(Designs { load, all: designs, choice, omitted_count, .. }: &Designs) -> String {
    let target = loads::value(&load.axis, load.value);
    let is_open = *omitted_count > 0
        || designs.iter().any(|design| design.is_unknown() || design.is_candidate() && !design.is_least);
    let scope = if is_open { ", as far as the designs could be sized" } else { "" };
    let names = names(designs, &choice.cheapest);
    let (advice, ground) = match choice.cheapest[..] {
        [] if is_open => return format!("No design could be sized for {target}."),
        [] => return format!("No design meets the requirements with {target}."),
        [best] => (format!("pick {names}"), advantage(choice, designs, best)),
        _ => (format!("{names} tie"), likeness(choice, designs)),
    };
    let against = objections(choice, designs);
    let but = match choice.cheapest.len() {
        _ if against.is_empty() => "",
        1 => ", but ",
        _ => ". However, ",
    };
    let rival = choice.next.filter(|_| choice.is_close() && choice.cheapest.len() == 1);
    let close = rival.map(|(next, _)| {
        format!(
            " The choice is close: with another seed or a slightly different load, `{}` may do as well.",
            designs[next].topology
        )
    });
    format!(
        "For {target}, {advice}{scope}: {ground}{but}{}.{}",
        against.join("; "),
        close.unwrap_or_default()
    )
}

/// A clause for each set of drawbacks among the cheapest designs.
fn objections(choice: &Choice, designs: &[Design]) -> Vec<String> {
    let of_design = |index: usize| Some(drawbacks(&designs[index], designs)).filter(|all| !all.is_empty());
    let clause = |(indices, all): (Vec<usize>, Vec<String>)| {
        let subject = match (choice.cheapest.len(), indices.len()) {
            (1, _) => "it".to_owned(),
            (_, 1) => names(designs, &indices),
            _ => format!("each of {}", names(designs, &indices)),
        };
        format!("{subject} {}", all.join(", and "))
    };
    grouped(choice.cheapest.iter().copied(), of_design).into_iter().map(clause).collect()
}

/// Why the design `best` is cheaper than the next, as a clause.
fn advantage(choice: &Choice, designs: &[Design], best: usize) -> String {
    let cpu = |index: usize| fractional(choice.pricing.cpu(&designs[index]).cores);
    let Some((next, Lead { saves_cpu, saves_on_models, monthly_saving, .. })) = choice.next else {
        return format!(
            "it needs {} cores of CPU, and is the only one that meets the requirements",
            cpu(best)
        );
    };
    let rival = &designs[next].topology;
    let paid = |index: usize| cost(designs[index].model_cost.unwrap_or(0.0));
    let grounds = [
        saves_on_models.then(|| {
            format!("pays its models {} for a request, against {} for `{rival}`", paid(best), paid(next))
        }),
        saves_cpu.then(|| {
            format!("needs {} cores of CPU for the same work, against {} for `{rival}`", cpu(best), cpu(next))
        }),
    ];
    let saving = monthly_saving.map(|saving| {
        format!(", which saves about {} a month", with_separators(&trimmed(rounded(saving, 2), 2)))
    });
    let grounds: Vec<String> = grounds.into_iter().flatten().collect();
    format!("it {}{}", grounds.join(", and "), saving.unwrap_or_default())
}

/// Why none of the cheapest designs is cheaper than the others, as a clause.
fn likeness(choice: &Choice, designs: &[Design]) -> String {
    let first = &designs[choice.cheapest[0]];
    let tied = || choice.cheapest.iter().map(|index| &designs[*index]);
    let needs = || tied().map(|design| choice.pricing.cpu(design).cores);
    let [least_cores, most_cores] = [needs().fold(f64::MAX, f64::min), needs().fold(0.0, f64::max)];
    let [least, most] = [least_cores, most_cores].map(fractional);
    let cores = if least == most { least } else { format!("{least} to {most}") };
    let leads = tied().skip(1).map(|other| choice.pricing.lead(first, other));
    let noise_ratio = leads.map(|lead| lead.model_noise_ratio).fold(0.0, f64::max);
    let models = (noise_ratio > 0.0)
        .then(|| format!(", and no model cost decides beyond its noise of {}", rough_percent(noise_ratio)));
    let has_same_work = |one: &Design| choice.pricing.cpu(one).cores <= DRAWBACK_FACTOR * one.cpu.cores;
    let is_rounded = most_cores - least_cores < 1.0
        && tied().all(has_same_work)
        && tied().any(|one| one.cores.map(Cores::total) != first.cores.map(Cores::total));
    let rounding = if is_rounded { ", so only rounding makes their whole cores differ" } else { "" };
    format!("each needs {cores} cores of CPU for the same work{rounding}{}", models.unwrap_or_default())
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
        let (own, best) = worse(&|design| design.worst(metric), &seconds)?;
        Some(format!("has a {name} latency of {own} {best}"))
    };
    let wrong = match worse(&|design| design.mean(MetricKey::WrongAnswers), &rough_percent) {
        Some((own, best)) => Some(format!("gives {own} wrong answers {best}")),
        None => wrong_by_reuse(design),
    };
    let failures = worse(&Design::failure_ratio, &rough_percent);
    let work = worse(&|design| Some(1.0 / design.mean_hz()?), &|interval_s| {
        loads::value(&Axis::Rate, 1.0 / interval_s)
    });
    let all = [
        wrong,
        latency(MetricKey::TaskLatencyP95, "p95").or_else(|| latency(MetricKey::TaskLatencyMean, "mean")),
        work.map(|(own, best)| format!("completes only {own} {best}")),
        failures.map(|(own, best)| format!("fails {own} of the requests {best}")),
        (design.recovers == Support::Unsupported).then(|| "does not recover from a stall".to_owned()),
    ];
    // Cores are in the cost, but pools and quotas are not.
    let raised = design.quotas.iter().filter(|quota| quota.is_raised());
    let unpriced = design.sizes.iter().filter(|size| size.is_of_pool()).chain(raised).filter_map(|size| {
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
    match design.mean(MetricKey::WrongAnswers) {
        Some(ratio) => (ratio > 0.0).then(|| format!("gives {} wrong answers", rough_percent(ratio))),
        None => Some("reuses answers, of which an unknown fraction is wrong".to_owned()),
    }
}
