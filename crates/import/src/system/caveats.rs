//! The warnings and assumptions that an imported scenario carries, so that later answers can repeat them.

use ceiling_model::internal::RowKind;
use ceiling_scenario::internal::EvidenceCheck;

use super::deck::Deck;
use super::strain::Fall;
use super::structure::Structure;
use crate::common::{Caveat, Sample};
use crate::limits::finder::is_lagging;
use crate::limits::{
    Evidence, Limit, Limits, Placement, Response, Subject, Timed, contention, delayed_ratio, leaves_and_gaps,
    thresholds, without_token_effects,
};
use crate::requests::{Label, Node, Recording, Requests, WorkKind, Workload};

/// A recording is too short if it has fewer requests.
pub const REQUEST_COUNT_MIN: usize = 100;
/// A recording is too short if it lasts fewer mean latencies.
pub const LATENCY_COUNT_MIN: f64 = 10.0;
/// The interval of a mean needs this many values per squared skewness (Cochran, Sampling Techniques, 1977, 2.15).
const COUNT_PER_SQUARED_SKEWNESS: f64 = 25.0;
/// A smaller skewness is no heavy tail: an exponential distribution has 2.
const SKEWNESS_MIN: f64 = 4.0;
/// Spans that take less than this fraction of a request are not checked for contention.
const CONTENTION_RATIO_MIN: f64 = 0.01;

pub(crate) fn collect(
    workload: &Workload,
    deck: &Deck,
    limits: &Limits,
    structure: &Structure,
) -> Vec<Caveat> {
    let (requests, list) = (&workload.requests, &limits.list[..]);
    let of_spans = || {
        [
            overload(deck),
            failures(list, structure),
            retries(requests, limits, structure)
                .or_else(|| contention(requests, limits, structure))
                .or_else(|| lag(requests, list))
                .map(Caveat::overestimating),
            fall(deck),
            shortness(workload.real(), structure),
            heavy_tail(requests, deck, list),
            missing_tokens(structure),
        ]
    };
    let warnings = (workload.kind != WorkKind::Requests).then(of_spans).into_iter().flatten().flatten();
    let of_limits = list.iter().flat_map(|limit| assumptions(limit, deck, requests.labels.texts()));
    warnings.chain(limits.caveats.iter().cloned()).chain(of_limits).collect()
}

fn overload(deck: &Deck) -> Option<Caveat> {
    deck.strains.iter().find(|strain| strain.is_overloaded)?;
    Some(match deck.is_of_overload {
        true => Caveat::warning(
            "the system was overloaded during the recording. Long requests then fail or stay unfinished, so the \
             capacity may be too high",
            "import a recording at a lower load together with this one",
        ).overestimating(),
        false => Caveat::warning(
            "the system was overloaded during one recording, so only the requests of the others are replayed",
            "compare the ceiling with the load of that recording",
        ),
    })
}

fn failures(limits: &[Limit], structure: &Structure) -> Option<Caveat> {
    let Structure { request_count, failed_count, rejected_count, .. } = *structure;
    let failed = format!("{failed_count} of the {request_count} recorded requests failed");
    if rejected_count > 0
        && limits
            .iter()
            .all(|limit| limit.response == Response::Wait && limit.evidence != Evidence::Rejections)
    {
        let what = format!(
            "{rejected_count} calls were rate-limited and {failed}, but the rejections fit no limit. Retries inside a \
             client library may hide the limit, and the forecast leaves these failures out"
        );
        return Some(Caveat::warning(what, "pass your limits to `ceiling import --set`").overestimating());
    }
    (100 * failed_count >= request_count).then(|| match rejected_count {
        0 => Caveat::warning(
            format!("{failed}. The replay repeats their work, but forecasts no failures"),
            "find out whether the failures depend on the load",
        ),
        _ => Caveat::warning(
            format!("{failed}, and {rejected_count} calls were rate-limited"),
            "keep the load below that of the recording",
        ),
    })
}

fn retries(requests: &Requests, limits: &Limits, structure: &Structure) -> Option<Caveat> {
    let mut unlimited = structure.models().filter(|model| !limits.is_limited(model.label));
    let (model, ratio) = unlimited.find_map(|model| Some((model, delayed_ratio(requests, model.label)?)))?;
    let what = format!(
        "under load, {:.0} % of the calls of `{}` took much longer than their tokens explain. The likely cause is retries \
         inside the client library after a limit has rejected them, so the scenario may overestimate the capacity",
        100.0 * ratio,
        model.name
    );
    Some(Caveat::warning(
        what,
        "record the HTTP requests as spans too, or import again with `--set provider.concurrency=N`",
    ))
}

/// Warns if some spans, or the gaps, take longer under load although all known waits are removed. A self-hosted model does so
/// in the scenario too.
fn contention(requests: &Requests, limits: &Limits, structure: &Structure) -> Option<Caveat> {
    let (mut leaves, gaps) = leaves_and_gaps(requests);
    leaves.retain(|label, _| limits.servers.iter().all(|server| server.name != requests.labels.text(*label)));
    let least_ns = CONTENTION_RATIO_MIN * structure.latency.mean * 1e9;
    let is_material = |times: &Vec<Vec<Timed>>, least_ns: f64| {
        times.iter().flatten().map(|timed| timed.1 as f64).collect::<Sample>().mean_s() >= least_ns
    };
    let of_leaves = leaves
        .iter()
        .map(|(label, nodes)| (*label, without_token_effects(requests, nodes)))
        .filter(|(_, times)| is_material(times, least_ns));
    let of_gaps = Some((Label::NONE, gaps)).filter(|(_, times)| is_material(times, least_ns / 10.0));
    let is_unlimited_model =
        |label: Label| structure.models().any(|model| model.label == label) && !limits.is_limited(label);
    let slowdowns = of_leaves.chain(of_gaps).filter_map(|(label, times)| {
        let least =
            if is_unlimited_model(label) { thresholds::BATCH_SLOWDOWN_MIN } else { thresholds::SLOWDOWN_MIN }
                .get();
        Some((label, contention::slowdown(times, least)?))
    });
    let (label, factor) = slowdowns.max_by(|one, other| one.1.total_cmp(&other.1))?;
    let (subject, remedy) = match label {
        Label::NONE => (
            "the gaps between spans".to_owned(),
            "check the CPU of the process, and look for a pool or a rate limiter without a span",
        ),
        _ if is_unlimited_model(label) => (
            format!("`{}`", requests.labels.text(label)),
            "if the server batches calls, or the client library retries them, import again with \
             `--set provider.concurrency=N`, which accounts for this",
        ),
        _ => (
            format!("`{}`", requests.labels.text(label)),
            "look for a lock, a pool or a busy process, and add it as a `[[resource]]`",
        ),
    };
    let what = format!(
        "the scenario is probably missing a shared resource, so it may overestimate the capacity. Under load, {subject} took \
         {:.0} % longer, and no known limit explains this",
        100.0 * (factor - 1.0)
    );
    Some(Caveat::warning(what, remedy))
}

fn lag(requests: &Requests, limits: &[Limit]) -> Option<Caveat> {
    let mut calls: Vec<u32> = (0..)
        .zip(&requests.nodes)
        .filter(|(index, node)| {
            node.kind == RowKind::Model && requests.request_of(*index).recording.is_some()
        })
        .map(|(index, _)| index)
        .collect();
    calls.sort_by_cached_key(|call| requests.node(*call).start_ns);
    let has_cpu = limits.iter().any(|limit| matches!(limit.subject, Subject::Cpu(_)));
    (!has_cpu && is_lagging(requests, &calls)).then(|| {
        Caveat::warning(
            "the gaps between spans were long for many requests at once, as if the process were short of CPU, or waited \
             for a pool or a rate limiter. The scenario replays them as fixed delays, so it may overestimate the capacity",
            "find the cause, and add a span around the work that it limits",
        )
    })
}

fn fall(deck: &Deck) -> Option<Caveat> {
    let Fall { limit, ratio, exponent } = deck.fall.clone()?;
    let utilization = deck.strains.iter().map(|strain| strain.utilization).fold(0.0, f64::max).min(1.0);
    // Along the trend, utilization grows like the rate to the power of 1 − exponent.
    let factor = libm::pow(utilization, -exponent / (1.0 - exponent));
    let range = match exponent < 1.0 && factor < 100.0 {
        true => format!("up to {:.0} % higher", (100.0 * (factor - 1.0)).ceil().max(1.0)),
        false => "far higher".to_owned(),
    };
    let what = format!(
        "the cost per request falls with load: at the highest recorded load, a request needs {:.0} % less of {limit}. The \
         scenario replays only that recording, so its capacity is a lower bound, and is {range} if the trend continues",
        100.0 * ratio
    );
    Some(Caveat::warning(what, "record a load that is closer to the ceiling"))
}

fn shortness(recordings: &[Recording], structure: &Structure) -> Option<Caveat> {
    let recorded_s: f64 = recordings.iter().map(Recording::seconds).sum();
    let reason = match structure.replayed_count {
        1 => "it has 1 usable request".to_owned(),
        count if count < REQUEST_COUNT_MIN => format!("it has {count} usable requests"),
        _ if recorded_s < LATENCY_COUNT_MIN * structure.latency.mean => {
            format!("it is shorter than {LATENCY_COUNT_MIN} mean latencies, so long requests are missing")
        }
        _ => return None,
    };
    Some(Caveat::warning(
        format!("the recording is too short for a reliable forecast: {reason}"),
        "record for longer",
    ))
}

/// Warns if a few requests decide the mean of the model time, the tokens, or the demand on a limit.
fn heavy_tail(requests: &Requests, deck: &Deck, limits: &[Limit]) -> Option<Caveat> {
    let of_calls = |amount: fn(&Node) -> f64| -> Sample {
        let calls = |request| {
            requests
                .nodes_of(request)
                .map(|node| requests.node(node))
                .filter(|node| node.kind == RowKind::Model)
        };
        deck.cards.iter().map(|card| calls(card.request).map(amount).sum()).collect()
    };
    let of_models = [
        of_calls(|call| call.own_ns as f64),
        of_calls(|call| call.tokens.values().map(f64::from).iter().sum()),
    ];
    let of_limits = limits
        .iter()
        .map(|limit| deck.cards.iter().map(|card| limit.demands[card.request as usize].into()).collect());
    let top_ratio = |demands: Sample| {
        let (count, mean, deviation) =
            (demands.count() as f64, demands.mean_s(), demands.cv() * demands.mean_s());
        let skewness =
            demands.values().iter().map(|value| libm::pow((value - mean) / deviation, 3.0)).sum::<f64>()
                / count;
        let bound = demands.quantile(0.99);
        let ratio = demands.values().iter().filter(|value| **value >= bound).sum::<f64>() / (count * mean);
        (skewness >= SKEWNESS_MIN && count < COUNT_PER_SQUARED_SKEWNESS * skewness * skewness && ratio >= 0.1)
            .then_some(ratio)
    };
    let ratio = of_models.into_iter().chain(of_limits).filter_map(top_ratio).reduce(f64::max)?;
    let what = format!(
        "the requests are too heavy-tailed for a recording of this length: the largest 1 % cause {:.0} % of the load. The \
         capacity may be too high, and its interval too narrow",
        100.0 * ratio
    );
    Some(Caveat::warning(what, "record ten times as many requests"))
}

fn missing_tokens(structure: &Structure) -> Option<Caveat> {
    let model = structure.models().find(|model| !model.has_tokens())?;
    let what = format!(
        "the calls of `{}` have no token counts, so token quotas and the cost leave them out",
        model.name
    );
    Some(Caveat::warning(what, "record `gen_ai.usage.input_tokens` and `gen_ai.usage.output_tokens`"))
}

/// What the scenario assumes about a limit.
fn assumptions(limit: &Limit, deck: &Deck, names: &[String]) -> Vec<Caveat> {
    let (name, key) = (limit.name(names), limit.key(names));
    let is_always_saturated =
        deck.strains.iter().all(|strain| strain.utilization >= thresholds::SATURATED_RATIO.get());
    let is_pooled = matches!(
        limit.subject,
        Subject::Workers { is_sticky: true, placement: Placement::Spans | Placement::Resource, .. }
    );
    let has_assumed_retries = matches!(limit.response, Response::Retry(backoff) if backoff.is_assumed);
    let all = [
        (
            limit.slowdown > 0.0,
            format!(
                "each further call in service at {name} lengthens all calls by {:.1} %. Slow periods of the provider look \
                 similar, and would make the capacity too low",
                100.0 * limit.slowdown
            ),
            "compare the time per call at two steady loads",
        ),
        (
            matches!(limit.subject, Subject::Cpu(_)),
            format!(
                "the gaps between spans are all the work of {name}, and their cost does not change with load. The cost per \
                 request often falls with load, because wake-ups are shared; the capacity is then higher, so this one is a lower bound"
            ),
            "compare with the CPU time of the process at a higher load",
        ),
        (
            is_always_saturated && limit.evidence == Evidence::Queue,
            format!(
                "{name} serves in FIFO order. It was saturated throughout, so the capacity is measured, but the latency at a low load is not"
            ),
            "import a recording at a lower load together with this one",
        ),
        (
            is_pooled,
            format!("{name} are one pool, although requests wait for particular instances"),
            "expect a higher latency near the ceiling",
        ),
        (
            has_assumed_retries,
            "the client library makes 3 attempts inside each span, like those of OpenAI and Anthropic"
                .to_owned(),
            "set `retry` to the settings of your client",
        ),
    ];
    let conflict = limit.conflict.as_ref().map(|conflict| {
        let given = match limit.subject {
            Subject::Models { .. } => format!("`{key}`"),
            Subject::Workers { .. } => "the number of workers".to_owned(),
            _ => format!("the size of the {name}"),
        };
        let what = format!("{given} is given as {}, but {conflict}", limit.supply.amount());
        let remedy = match limit.is_exceeded {
            true => "check the value, how it is counted, and whether it applies per replica",
            false => "check the value, and whether other clients share it; if you have raised it since, confirm that with `ceiling probe`",
        };
        Caveat { underestimates: limit.is_exceeded, ..Caveat::warning(what, remedy).failing(EvidenceCheck::Consistent) }
    });
    let assumed = all
        .into_iter()
        .filter(|(applies, ..)| *applies)
        .map(|(_, what, remedy)| Caveat::warning(what, remedy));
    let all = conflict.into_iter().chain(limit.remarks.iter().cloned()).chain(assumed);
    all.map(|caveat| Caveat { about: Some(name.clone()), ..caveat }).collect()
}
