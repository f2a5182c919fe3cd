//! The notes that state the cost, or why it is unknown.

use std::collections::BTreeSet;

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::run::{RunResult, judged_estimate};
use ceiling_model::swarm::ModelConfig;
use ceiling_scenario::Loaded;
use ceiling_search::judge::Judgement;
use ceiling_search::judge::measured::Measured;

use crate::answer::{Cost, MissingCost, Note, Observed, Simulated, mean_bill};

/// Failed requests below this fraction hardly change a cost.
const FAILED_RATIO_MIN: f64 = 0.01;

/// The cost of a request, if the scenario has named models or bodies. It is that at the ceiling, unless the question is about a
/// load that holds. Without a ceiling, it is that of any load at which the work succeeds.
pub(super) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let holds = observed.answer.judgement.as_ref().is_some_and(Judgement::holds_in_simulation);
    let priced = match holds && !observed.asks_for_ceiling() {
        true => observed.focus(),
        false => at_ceiling(observed).or_else(|| if holds { observed.focus() } else { typical(observed) }),
    };
    if observed.scenario().is_product()
        && (!observed.scenario().is_one_job() || observed.scenario().pools().have_prices())
    {
        let stated = observed.at_stated_load().filter(|_| !observed.asks_for_ceiling());
        return Vec::from_iter(
            stated.or(priced).and_then(|one| bill(observed, &one)).map(|cost| Note::Cost { cost }),
        );
    }
    let priced = priced.filter(|_| observed.scenario().named_models().is_some());
    // Near a very low ceiling, some runs have no request.
    let cost =
        priced.and_then(|one| at_load(observed, &one).or_else(|| at_load(observed, &typical(observed)?)));
    Vec::from_iter(cost.map(|cost| Note::Cost { cost }))
}

/// The load of a peak phase does not last all day, so it has no bill.
fn bill(observed: &Observed<'_>, simulated: &Simulated<'_>) -> Option<Cost> {
    let scenario = observed.scenario();
    let daily = simulated
        .estimate(MetricKey::CostPerDay)
        .filter(|cost| cost.mean > 0.0 && simulated.is_as_written)?;
    let has_tokens = simulated.mean(MetricKey::InputTokens) + simulated.mean(MetricKey::OutputTokens) > 0.0;
    let is_unpriced = |model: &ModelConfig| {
        scenario.models.servers[usize::from(model.server)].pool.price_per_hour.is_none()
    };
    let has_unpriced_model = scenario.named_models().is_none_or(|models| models.list.iter().any(is_unpriced));
    Some(Cost::Bill {
        load: simulated.load.clone(),
        bill: Box::new(mean_bill(simulated.runs)?),
        daily,
        each: simulated.estimate(MetricKey::CostPerRequest).filter(|_| !scenario.has_streams()),
        day_count: simulated.estimate(MetricKey::TotalCost).map(|total| total.mean / daily.mean),
        failed_ratio: failed_ratio(simulated.runs),
        lacks_tokens: has_tokens && has_unpriced_model && !scenario.billing().has_prices(),
    })
}

fn at_ceiling<'a>(observed: &Observed<'a>) -> Option<Simulated<'a>> {
    let mut searches = observed.search.iter().chain(&observed.over_rate);
    searches.find(|search| search.found.holds_at.is_some())?.within_ceiling(observed.scenario())
}

/// The runs at the stated load, or else at the heaviest other one, in which requests neither fail nor pile up. Such requests have used
/// tokens, but do not count.
fn typical<'a>(observed: &Observed<'a>) -> Option<Simulated<'a>> {
    let is_typical = |one: &Simulated<'_>| {
        let runs = Measured(one.runs);
        runs.is_healthy() && !runs.has_saturated_model()
    };
    let mut all = observed.at_stated_load().into_iter().chain(observed.lighter_loads());
    all.find(is_typical).filter(|_| !observed.scenario().is_one_job())
}

fn at_load(observed: &Observed<'_>, simulated: &Simulated<'_>) -> Option<Cost> {
    let scenario = observed.scenario();
    let cost = |metric| simulated.estimate(metric).filter(|cost| cost.mean > 0.0);
    // If no load holds, only a stated one gets a daily cost.
    let is_of_interest = observed.hopeless().is_none() || observed.is_stated(simulated);
    // A backlog is paid for once, and the load of a peak phase does not last all day.
    let lasts_all_day = scenario.workload.backlog.is_none() && simulated.is_as_written && is_of_interest;
    Some(Cost::AtLoad {
        load: simulated.load.clone(),
        each: cost(MetricKey::CostPerRequest)?,
        daily: cost(MetricKey::CostPerDay).filter(|_| lasts_all_day),
        expired: cost(MetricKey::CacheExpiryCost),
        failed_ratio: failed_ratio(simulated.runs),
        follows_total: scenario.is_one_job() && observed.counts().is_some(),
    })
}

/// Says what is missing if the cost is unknown or incomplete, although the scenario has prices or is one job with tokens.
pub(in crate::answer) fn shared(all: &[Observed<'_>]) -> Vec<Note> {
    let simulated: Vec<Simulated<'_>> = all.iter().flat_map(Observed::asked).collect();
    let cause = all.first().and_then(|first| missing(first.loaded, &simulated));
    Vec::from_iter(cause.map(|cause| Note::Cost { cost: Cost::Missing { cause } }))
}

fn missing(loaded: &Loaded, simulated: &[Simulated<'_>]) -> Option<MissingCost> {
    let scenario = &loaded.scenario;
    let runs = || simulated.iter().flat_map(|one| one.runs);
    if runs().all(|run| run.judged().counts.completed == 0) {
        return None;
    }
    let has = |metric| simulated.iter().any(|one| one.mean(metric) > 0.0);
    let [has_input, has_output] = [MetricKey::InputTokens, MetricKey::OutputTokens].map(has);
    if !scenario.billing().has_prices() {
        let is_asked =
            scenario.is_one_job() && scenario.recording.is_none() && !scenario.pools().have_prices();
        return (is_asked && (has_input || has_output)).then_some(MissingCost::Prices);
    }
    let of_models = unpriced_models(loaded, runs());
    if of_models.is_some() || scenario.recording.is_some() {
        return of_models;
    }
    let names = scenario.billing().work_without_tokens();
    if names.is_empty() {
        return (has_input != has_output).then_some(if has_input {
            MissingCost::Output
        } else {
            MissingCost::Input
        });
    }
    let is_partly_known = simulated.iter().any(|one| one.estimate(MetricKey::Cost).is_some());
    Some(MissingCost::Tokens { names, is_partly_known, has_bodies: scenario.bodies.is_some() })
}

/// The models that use tokens in any of these runs, and have no prices.
pub fn unpriced_models<'a>(
    loaded: &Loaded,
    runs: impl Iterator<Item = &'a RunResult>,
) -> Option<MissingCost> {
    let measured = runs.filter(|run| run.judged().status != RunStatus::Unstable);
    let uses = measured.flat_map(|run| run.judged().figures.models());
    let unpriced =
        uses.filter(|one| one.cost.is_none() && one.tokens.values().iter().any(|count| *count > 0.0));
    let is_paid_by_the_hour = |name: &String| {
        let models = &loaded.scenario.models;
        models.list.iter().any(|model| {
            model.name == *name && models.servers[usize::from(model.server)].pool.price_per_hour.is_some()
        })
    };
    let names: BTreeSet<String> =
        unpriced.map(|one| one.name.clone()).filter(|name| !is_paid_by_the_hour(name)).collect();
    let are_declared = names.iter().all(|name| loaded.file.model.iter().any(|model| model.name == *name));
    (!names.is_empty()).then(|| MissingCost::PricesOfModels { names: Vec::from_iter(names), are_declared })
}

/// The fraction of requests that are lost, abandoned or rejected, unless it is negligible.
pub fn failed_ratio(runs: &[RunResult]) -> Option<f64> {
    let mean = |metric| judged_estimate(runs, metric).map_or(0.0, |ratio| ratio.mean);
    let ratio = mean(MetricKey::Lost) + mean(MetricKey::GivenUp);
    (ratio >= FAILED_RATIO_MIN).then_some(ratio)
}
