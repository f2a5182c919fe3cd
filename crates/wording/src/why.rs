//! Words the rows `Why` and `Fix`.

pub(crate) mod cause;
pub(crate) mod quantities;
pub(crate) mod sum;

use ceiling_answer::answer::{Demand, Discrepancy, Load, Place, Shown, Sum, Why};
use ceiling_core::metrics::ResourceId;
use ceiling_numbers::rough_percent;
use ceiling_search::judge::{Fix, FixOutcome, LatencyChange, Protection};
use serde::Serialize;

use self::quantities::{counted, noun, precise, rate, rough, time};
use crate::loads;
use crate::outlook::throughput;
use crate::phrases::{self, integer, sentence_case};
use crate::terms::Terms;

/// A protection states its cost if it multiplies the latency of the flood by more than this.
const SLOWER_FACTOR_MIN: f64 = 1.25;

/// A [`Demand`] in JSON.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct DemandRecord {
    resource: String,
    size: f64,
    unit: &'static str,
    period_s: Option<f64>,
    per_request: f64,
    capacity_hz: f64,
}

impl DemandRecord {
    pub(crate) fn of(demand: &Demand) -> DemandRecord {
        DemandRecord {
            resource: phrases::resource(&demand.resource),
            size: precise(demand.size.count),
            unit: noun(demand.size.unit),
            period_s: demand.size.period_s,
            per_request: precise(demand.amount),
            capacity_hz: precise(demand.capacity_hz()),
        }
    }
}

/// The sentences of `Why`. A line break marks where a long one is best divided.
pub(crate) fn lines(why: &Why, terms: &Terms) -> Vec<String> {
    let mut clauses = sum::clauses(&why.sum, terms);
    clauses.extend(why.sum.demand().and_then(sum::unit_times));
    clauses.extend(why.in_progress.map(|(rate_hz, latency_s)| {
        let count = counted(rate_hz * latency_s, terms.work());
        format!(
            "a {} takes {}: {} × {1} = {count} in progress",
            terms.work(),
            time(latency_s),
            rate(rate_hz, terms.rate_unit)
        )
    }));
    let is_of_one_kind =
        why.sum.demand().is_some_and(|one| matches!(one.resource.id, ResourceId::AdmissionOf(_)))
            && !matches!(why.sum, Sum::Utilization { terms: Some(_), .. });
    let conditions = [
        loads::place(&Place { load: why.load.clone(), combination: why.combination.clone() }, terms),
        why.row_count.map(|count| format!("over the {} measured rows of the log", integer(count.round()))),
        is_of_one_kind.then(|| "on average over all kinds".to_owned()),
        why.reuse_ratio.map(|ratio| format!("after {} reuse", rough_percent(ratio))),
        why.failed_ratio.map(|ratio| format!("while {} fail", rough_percent(ratio))),
    ];
    if let Some(first) = clauses.first_mut() {
        first.insert_str(
            0,
            &conditions.into_iter().flatten().map(|condition| condition + ", ").collect::<String>(),
        );
    }
    let key = why.key.as_ref().map(|key| format!(" (`{key}`)")).unwrap_or_default();
    let work = if matches!(why.sum, Sum::Backlog { .. }) { "job" } else { terms.work() };
    let cause = why.cause.as_ref().map(|cause| cause::clause(cause, work, terms) + &key);
    clauses.extend(match (why.discrepancy.map(|gap| discrepancy(gap, &why.sum, terms)), cause) {
        (Some(gap), Some(cause)) => Some(format!("{gap}, because {cause}")),
        (Some(gap), None) => Some(format!("{gap}, and the cause is unknown")),
        (None, Some(cause)) if matches!(why.sum, Sum::Calls { .. }) => {
            Some(format!("where the work fails, {cause}"))
        }
        (None, cause) => cause,
    });
    clauses.iter().map(|clause| sentence_case(clause) + ".").collect()
}

fn discrepancy(Discrepancy { factor, shown, .. }: Discrepancy, sum: &Sum, terms: &Terms) -> String {
    let fits = if sum.demand().is_some() { "that fits" } else { "no limit is reached" };
    match shown {
        Shown::Ceiling if factor > 1.0 => {
            format!("the runs support only {} % of that", rough(100.0 / factor))
        }
        Shown::Ceiling => format!("the runs support {} times that", rough(1.0 / factor)),
        Shown::Agents if factor > 1.0 => format!("the runs need {} times as many", rough(factor)),
        Shown::Agents => format!("the runs need only {} % of that", rough(100.0 * factor)),
        Shown::Utilization(ratio) => format!("in the runs it is {}", rough_percent(ratio)),
        Shown::Throughput(hz) => format!("the runs complete only {}", throughput(hz, terms)),
        Shown::Failures(ratio) if factor.is_finite() => format!(
            "that would make {} fail. In the runs {} do",
            rough_percent(ratio / factor),
            rough_percent(ratio)
        ),
        Shown::Failures(ratio) if matches!(sum, Sum::Backlog { .. }) => {
            format!("in the runs {} of the jobs fail instead", rough_percent(ratio))
        }
        Shown::Failures(ratio) => format!("{fits}, but up to {} fail in the runs", rough_percent(ratio)),
        Shown::Time(time_s) => format!("the runs take {}", time(time_s)),
        Shown::Violation => format!("{fits}, but a requirement is the limit"),
        Shown::Standstill => format!("in the runs no {} ends", terms.work()),
    }
}

/// The sentence on what the runs of a fix have shown at their `load`.
pub(crate) fn outcome(fix: &Fix, load: &Load, terms: &Terms) -> String {
    let load = loads::load(load, terms);
    let result = match &fix.outcome {
        FixOutcome::Holds(Some(check)) if check.queue.is_none() => {
            format!("holds with {load}, at {}", phrases::measured(check, terms))
        }
        FixOutcome::Holds(_) => format!("holds with {load}"),
        FixOutcome::Throughput(hz) => format!("{} with {load}", throughput(*hz, terms)),
        FixOutcome::Utilization(ratio) => format!("{} utilization with {load}", rough_percent(*ratio)),
        FixOutcome::Done(time_s) => format!("done after {} with {load}", time(*time_s)),
    };
    format!("Simulated: {result}.")
}

/// The sentence on what the runs of a change against a flood have shown.
pub(crate) fn protection(Protection { victim, flood, still_fails, .. }: &Protection) -> String {
    let times = |one: &LatencyChange| format!("from {} to {}", time(one.before_s), time(one.after_s));
    let slower = flood.as_ref().filter(|one| one.after_s > SLOWER_FACTOR_MIN * one.before_s);
    let cost = slower.map(|one| format!(", and that of `{}` rises {}", one.kind, times(one)));
    let rest = if *still_fails { " The whole load still fails." } else { "" };
    format!(
        "Simulated: the p95 latency of `{}` falls {}{}.{rest}",
        victim.kind,
        times(victim),
        cost.unwrap_or_default()
    )
}
