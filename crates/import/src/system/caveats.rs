//! The warnings and assumptions that an imported scenario carries, so that later answers can repeat them.

use ceiling_model::swarm::Counted;
use ceiling_model::workload::RowKind;
use ceiling_scenario::EvidenceCheck;
use ceiling_search::judge::REQUESTS_FAILED;

use super::deck::Deck;
use super::structure::Structure;
use crate::common::{ImportCaveat, Sample, highest, mean_of, sorted};
use crate::limits::contention::{self, Timed, leaves_and_gaps, without_token_effects};
use crate::limits::finder::is_lagging;
use crate::limits::{Client, Evidence, Limit, Limits, Placement, Subject, Supply, delayed_ratio, thresholds};
use crate::requests::{Label, Node, Outcome, Recording, Requests, WorkKind, Workload};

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
/// Fewer calls without token counts change the use of a quota by less than its sampling error.
const UNCOUNTED_RATIO_MIN: f64 = 0.02;
/// Failures get a warning from this percentage of the requests upward.
const FAILED_PCT_MIN: usize = 1;
/// A request has many gaps, so their mean needs only `CONTENTION_RATIO_MIN` divided by this.
const GAP_DIVISOR: f64 = 10.0;
/// The tail of the requests starts at this quantile. The warning calls it the largest 1 %.
const TAIL_QUANTILE: f64 = 0.99;
/// A heavy tail causes at least this fraction of the load.
const TAIL_RATIO_MIN: f64 = 0.1;

pub(super) fn of(
    workload: &Workload,
    deck: &Deck,
    limits: &Limits,
    structure: &Structure,
) -> Vec<ImportCaveat> {
    let requests = &workload.requests;
    let list = &limits.list[..];
    let mut warnings = Vec::new();
    if workload.kind != WorkKind::Requests {
        let sign = retries(requests, limits, structure).or_else(|| contention(requests, limits, structure));
        warnings = vec![
            overload(deck),
            failures(list, structure),
            sign.or_else(|| lag(requests, list)).map(|sign| sign.overestimating().unexplained()),
            super::hedging::caveat(requests, list),
            deck.fall.clone(),
            hidden_waits(workload).or_else(|| shortness(workload.real(), structure)),
            heavy_tail(requests, deck, list),
            uncounted_quota(requests, list).or_else(|| missing_tokens(structure)),
        ];
    }
    let of_limits = list.iter().flat_map(|limit| assumptions(limit, deck, requests.labels.texts()));
    let of_limits = of_limits.chain(client(workload, limits));
    warnings.into_iter().flatten().chain(limits.caveats.iter().cloned()).chain(of_limits).collect()
}

/// Asks for the timeout of the calls to each model that slows down under load, or else for their attempts. With a tested
/// server, the timeout is all that is missing for a forecast of overload, so no load is supported without it.
fn client(workload: &Workload, limits: &Limits) -> Vec<ImportCaveat> {
    let remedy = "import with your client's timeout, as in `--set model.timeout=60s`";
    let caveat = match limits.client {
        _ if workload.kind != WorkKind::Workflows => return Vec::new(),
        Client { timeout_s: None, .. } if limits.has_tested_server => {
            let what = "the import lacks the client's timeout, which can make the server collapse well below its capacity";
            return vec![ImportCaveat::warning(what, remedy).failing(EvidenceCheck::Complete)];
        }
        Client { timeout_s: None, .. } => ImportCaveat::warning(
            "no span contains a retry. The client's timeout would show that, and decides whether an overload collapses",
            remedy,
        ),
        Client { attempt_count: None, .. } => ImportCaveat::warning(
            "the recorded client makes 3 attempts, like those of OpenAI and Anthropic",
            "import with `--set model.retry.max_attempts=N`",
        ),
        _ => return Vec::new(),
    };
    let slowing = limits.list.iter().filter(|limit| limit.slowdown > 0.0);
    let names = slowing.map(|limit| limit.name(workload.requests.labels.texts()));
    let names = names.chain(limits.servers.iter().map(|server| format!("model {}", server.name)));
    names.map(|name| ImportCaveat { about: Some(name), ..caveat.clone() }).collect()
}

fn overload(deck: &Deck) -> Option<ImportCaveat> {
    if !deck.strains.iter().any(|strain| strain.is_overloaded) {
        return None;
    }
    if deck.is_of_overload {
        let what = "the system was overloaded during the recording. Long requests then fail or stay unfinished, so the \
                    capacity may be too high";
        let remedy = "import a recording at a lower load together with this one";
        return Some(ImportCaveat::warning(what, remedy).overestimating());
    }
    let what =
        "the system was overloaded during one recording, so only the requests of the others are replayed";
    Some(ImportCaveat::warning(what, "compare the ceiling with the load of that recording"))
}

fn failures(limits: &[Limit], structure: &Structure) -> Option<ImportCaveat> {
    let Structure { request_count, failed_count, rejected_count, .. } = *structure;
    let failed = format!("{failed_count} of the {request_count} recorded{REQUESTS_FAILED}");
    let rejects = |limit: &Limit| limit.retry.is_some() || limit.evidence == Evidence::Rejections;
    if rejected_count > 0 && !limits.iter().any(rejects) {
        let what = format!(
            "{rejected_count} calls were rate-limited and {failed}, but the rejections fit no limit. Retries inside a \
             client library may hide the limit, and the forecast leaves these failures out"
        );
        return Some(
            ImportCaveat::warning(what, "pass your limits to `ceiling import --set`").overestimating(),
        );
    }
    if rejected_count == 0 || 100 * failed_count < FAILED_PCT_MIN * request_count {
        return None;
    }
    let what = format!("{failed}, and {rejected_count} calls were rate-limited");
    Some(ImportCaveat::warning(what, "keep the load below that of the recording"))
}

fn retries(requests: &Requests, limits: &Limits, structure: &Structure) -> Option<ImportCaveat> {
    let mut unlimited = structure.models().filter(|model| !limits.is_limited(model.label));
    let (model, ratio) = unlimited.find_map(|model| Some((model, delayed_ratio(requests, model.label)?)))?;
    let what = format!(
        "under load, {:.0} % of the calls of `{}` took much longer than their tokens explain. The likely cause is retries \
         inside the client library after a limit has rejected them, so the scenario may overestimate the capacity",
        100.0 * ratio,
        model.name
    );
    let remedy = "record the HTTP requests as spans too, or import again with `--set provider.concurrency=N`";
    Some(ImportCaveat::warning(what, remedy))
}

/// Warns if some spans, or the gaps, take longer under load although all known waits are removed. A self-hosted model does so
/// in the scenario too.
fn contention(requests: &Requests, limits: &Limits, structure: &Structure) -> Option<ImportCaveat> {
    let (mut leaves, gaps) = leaves_and_gaps(requests);
    leaves.retain(|label, _| limits.servers.iter().all(|server| server.name != requests.labels.text(*label)));
    let least_ns = CONTENTION_RATIO_MIN * structure.latency.mean * 1e9;
    let mean_ns = |times: &[Vec<Timed>]| mean_of(times.iter().flatten().map(|timed| timed.work_ns as f64));
    let of_leaves = leaves.iter().map(|(label, nodes)| (*label, without_token_effects(requests, nodes)));
    let of_leaves = of_leaves.filter(|(_, times)| mean_ns(times) >= least_ns);
    let of_gaps = Some((Label::NONE, gaps)).filter(|(_, times)| mean_ns(times) >= least_ns / GAP_DIVISOR);
    let is_unlimited_model = |label: Label| structure.model(label).is_some() && !limits.is_limited(label);
    let slowdowns = of_leaves.chain(of_gaps).filter_map(|(label, times)| {
        let least =
            if is_unlimited_model(label) { thresholds::BATCH_SLOWDOWN_MIN } else { thresholds::SLOWDOWN_MIN };
        Some((label, contention::slowdown(times, least)?))
    });
    let (label, factor) = highest(slowdowns, |one| one.1)?;
    let name = format!("`{}`", requests.labels.text(label));
    let subject = if label == Label::NONE { "the gaps between spans" } else { &name };
    let remedy = if label == Label::NONE {
        "check the CPU of the process, and look for a pool or a rate limiter without a span"
    } else if is_unlimited_model(label) {
        "if the server batches calls, or the client library retries them, import again with \
         `--set provider.concurrency=N`, which accounts for this"
    } else {
        "look for a lock, a pool or a busy process, and add it as a `[[resource]]`"
    };
    let what = format!(
        "the scenario is probably missing a shared resource, so it may overestimate the capacity. Under load, {subject} took \
         {:.0} % longer, and no known limit explains this",
        100.0 * (factor - 1.0)
    );
    Some(ImportCaveat::warning(what, remedy))
}

fn lag(requests: &Requests, limits: &[Limit]) -> Option<ImportCaveat> {
    let calls = requests.indexed().filter(|(_, node)| node.kind == RowKind::Model);
    let calls = calls.filter(|(index, _)| requests.request_of(*index).recording.is_some());
    let starts = sorted(calls.map(|(index, call)| (call.start_ns, index)));
    let calls: Vec<u32> = starts.into_iter().map(|(_, index)| index).collect();
    let has_cpu = limits.iter().any(|limit| matches!(limit.subject, Subject::Cpu(_)));
    let what = "the gaps between spans were long for many requests at once, as if the process were short of CPU, or waited \
                for a pool or a rate limiter. The scenario replays them as fixed delays, so it may overestimate the capacity";
    let remedy = "find the cause, and add a span around the work that it limits";
    (!has_cpu && is_lagging(requests, &calls)).then(|| ImportCaveat::warning(what, remedy))
}

/// Calls that start together often wait for a semaphore inside their recorded time.
fn hidden_waits(workload: &Workload) -> Option<ImportCaveat> {
    let what =
        "the durations of a backlog may include waits for a semaphore or a pool, which then count as work";
    let remedy = "record when each call was queued, and when it started";
    let caveat = ImportCaveat::warning(what, remedy).failing(EvidenceCheck::Complete);
    (!workload.has_queue_times && workload.real().iter().all(Recording::is_backlog))
        .then_some(ImportCaveat { underestimates: true, ..caveat })
}

fn shortness(recordings: &[Recording], structure: &Structure) -> Option<ImportCaveat> {
    let recorded_s: f64 = recordings.iter().map(Recording::seconds).sum();
    let reason = match structure.replayed_count {
        1 => "it has 1 usable request".to_owned(),
        count if count < REQUEST_COUNT_MIN => format!("it has {count} usable requests"),
        _ if recorded_s < LATENCY_COUNT_MIN * structure.latency.mean => {
            format!("it is shorter than {LATENCY_COUNT_MIN} mean latencies, so long requests are missing")
        }
        _ => return None,
    };
    let what = format!("the recording is too short for a reliable forecast: {reason}");
    Some(ImportCaveat::warning(what, "record for longer"))
}

/// Warns if a few requests decide the mean of the model time, the tokens, or the demand on a limit.
fn heavy_tail(requests: &Requests, deck: &Deck, limits: &[Limit]) -> Option<ImportCaveat> {
    let of_requests =
        |demand: &dyn Fn(u32) -> f64| deck.cards.iter().map(|card| demand(card.request)).collect();
    let calls = |request| requests.spans_of(request).iter().filter(|node| node.kind == RowKind::Model);
    let of_models: [Sample; 2] = [
        of_requests(&|request| calls(request).map(|call| call.own_ns as f64).sum()),
        of_requests(&|request| calls(request).map(Node::all_tokens).sum()),
    ];
    let of_limits = limits.iter().map(|limit| of_requests(&|request| limit.demands[request as usize].into()));
    let top_ratio = |demands: Sample| {
        let count = demands.count() as f64;
        let mean = demands.mean_s();
        let deviation = demands.cv() * demands.mean_s();
        let cubes = demands.values().iter().map(|value| libm::pow((value - mean) / deviation, 3.0));
        let skewness = cubes.sum::<f64>() / count;
        let bound = demands.quantile(TAIL_QUANTILE);
        let ratio = demands.values().iter().filter(|value| **value >= bound).sum::<f64>() / (count * mean);
        (skewness >= SKEWNESS_MIN
            && count < COUNT_PER_SQUARED_SKEWNESS * skewness * skewness
            && ratio >= TAIL_RATIO_MIN)
            .then_some(ratio)
    };
    let ratio = of_models.into_iter().chain(of_limits).filter_map(top_ratio).reduce(f64::max)?;
    let what = format!(
        "the requests are too heavy-tailed for a recording of this length: the largest 1 % cause {:.0} % of the load. The \
         capacity may be too high, and its interval too narrow",
        100.0 * ratio
    );
    Some(ImportCaveat::warning(what, "record ten times as many requests").overestimating())
}

/// Fails a check if a quota on tokens applies to calls that state none, as streams often do.
fn uncounted_quota(requests: &Requests, limits: &[Limit]) -> Option<ImportCaveat> {
    let is_of_tokens =
        |limit: &&Limit| matches!(limit.supply, Supply::PerMinute(counts, _) if counts != Counted::Requests);
    let uncounted_ratio = |limit: &Limit| {
        let is_real =
            |node: &&Node| node.outcome == Outcome::Done && !requests.list[node.request as usize].is_probe;
        let is_call =
            |node: &&Node| node.kind == RowKind::Model && limit.subject.labels().contains(&node.label);
        let calls = requests.nodes.iter().filter(is_call).filter(is_real);
        calls.map(|call| f64::from(call.tokens.values() == [0; 4])).collect::<Sample>().mean_s()
    };
    let ratio = limits
        .iter()
        .filter(is_of_tokens)
        .map(uncounted_ratio)
        .find(|ratio| *ratio >= UNCOUNTED_RATIO_MIN)?;
    let what = format!(
        "{:.0} % of the model calls have no token counts, so the capacity of the token quota is too high",
        100.0 * ratio
    );
    let remedy = "record the usage of every call; a stream may need `include_usage`";
    Some(ImportCaveat::warning(what, remedy).overestimating().failing(EvidenceCheck::Complete))
}

fn missing_tokens(structure: &Structure) -> Option<ImportCaveat> {
    let name = &structure.models().find(|model| !model.has_tokens())?.name;
    let what =
        format!("the calls of `{name}` have no token counts, so token quotas and the cost leave them out");
    Some(ImportCaveat::warning(what, "record `gen_ai.usage.input_tokens` and `gen_ai.usage.output_tokens`"))
}

/// What the scenario assumes about a limit.
fn assumptions(limit: &Limit, deck: &Deck, names: &[String]) -> Vec<ImportCaveat> {
    let name = limit.name(names);
    let key = limit.key(names);
    let mut all = Vec::from_iter(limit.conflict.as_ref().map(|conflict| {
        let given = match limit.subject {
            Subject::Models { .. } => format!("`{key}`"),
            Subject::Workers { .. } => "the number of workers".to_owned(),
            _ => format!("the size of the {name}"),
        };
        let what = format!("{given} is given as {}, but {conflict}", limit.supply.amount());
        let remedy = if limit.is_exceeded {
            "check the value, how it is counted, and whether it applies per replica"
        } else if matches!(limit.subject, Subject::Models { .. }) {
            "check the value, and whether other clients share it; if it was raised since, record again"
        } else {
            "check the value, and whether other clients share it; if you have raised it since, confirm that with `ceiling probe`"
        };
        let caveat = ImportCaveat::warning(what, remedy).failing(EvidenceCheck::Consistent);
        ImportCaveat { underestimates: limit.is_exceeded, ..caveat }
    }));
    all.extend_from_slice(&limit.remarks);
    if limit.slowdown > 0.0 {
        let what = format!(
            "each further call in service at {name} lengthens all calls by {:.1} %. Slow periods of the provider look \
             similar, and would make the capacity too low",
            100.0 * limit.slowdown
        );
        all.push(ImportCaveat::warning(what, "compare the time per call at two steady loads"));
    }
    if matches!(limit.subject, Subject::Cpu(_)) {
        let what = format!(
            "the gaps between spans are all the work of {name}, and their cost does not change with load. The cost per \
             request often falls with load, because wake-ups are shared; the capacity is then higher, so this one is a lower bound"
        );
        all.push(ImportCaveat::warning(what, "compare with the CPU time of the process at a higher load"));
    }
    let is_saturated = deck.strains.iter().all(|one| one.utilization >= thresholds::SATURATED_RATIO);
    if is_saturated && limit.evidence == Evidence::Queue {
        let what = format!(
            "{name} serves in FIFO order. It was saturated throughout, so the capacity is measured, but the latency at a low load is not"
        );
        all.push(ImportCaveat::warning(what, "import a recording at a lower load together with this one"));
    }
    if matches!(limit.subject, Subject::Workers { is_sticky: true, placement, .. } if placement != Placement::Requests)
    {
        let what = format!("{name} are one pool, although requests wait for particular instances");
        all.push(ImportCaveat::warning(what, "expect a higher latency near the ceiling"));
    }
    if limit.retry.is_some_and(|backoff| backoff.is_assumed) {
        let what = "the client library makes 3 attempts inside each span, like those of OpenAI and Anthropic";
        all.push(ImportCaveat::warning(what, "set `retry` to the settings of your client"));
    }
    all.into_iter().map(|caveat| ImportCaveat { about: Some(name.clone()), ..caveat }).collect()
}
