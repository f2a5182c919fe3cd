//! The sentences about the five checks of a forecast, what a load needs, and the defaults that may limit it.

use ceiling_model::internal::{Accounting, MaxTokensRule};
use ceiling_numbers::counted;
use ceiling_scenario::Model;
use ceiling_scenario::internal::EvidenceCheck;
use ceiling_study::answer::Note;
use ceiling_study::judge::{ForecastChecks, Need, NeedSubject};

use crate::phrases::integer;

/// The checks in their order, each with its name and what it has shown if it passes.
pub const CHECKS: [(EvidenceCheck, &str, &str); 5] = [
    (
        EvidenceCheck::Reproduces,
        "reproduces",
        "the replay does not contradict the recording's busiest period",
    ),
    (EvidenceCheck::Consistent, "consistent", "the limits agree with the recorded waits and rejections"),
    (EvidenceCheck::Complete, "complete", "no requests seem to be missing"),
    (EvidenceCheck::AtThePeak, "at the peak", "the demand is that of the busiest period"),
    (EvidenceCheck::Reached, "reached", "the system was seen to handle this load"),
];

/// The most needs that a sentence lists.
const NEED_COUNT_MAX: usize = 5;

/// A default of a framework that limits concurrency.
struct FrameworkDefault {
    name: &'static str,
    size: f64,
    /// Whether it limits model calls, and not requests.
    is_of_calls: bool,
    what: &'static str,
    source: &'static str,
}

const fn default(
    name: &'static str,
    size: f64,
    is_of_calls: bool,
    what: &'static str,
    source: &'static str,
) -> FrameworkDefault {
    FrameworkDefault { name, size, is_of_calls, what, source }
}

#[rustfmt::skip]
const FRAMEWORK_DEFAULTS: [FrameworkDefault; 7] = [
    default("fastapi", 40.0, false, "FastAPI runs `def` endpoints in 40 threads per process", "www.starlette.io/threadpool"),
    default("gunicorn", 1.0, false, "Gunicorn has 1 worker, which serves one request at a time", "docs.gunicorn.org/en/stable/settings.html#workers"),
    default("celery", 1.0, false, "a Celery worker runs one task per CPU core", "docs.celeryq.dev/en/stable/userguide/workers.html#concurrency"),
    default("temporal", 100.0, false, "a Temporal worker in Python runs 100 activities at once", "python.temporal.io/temporalio.worker.Worker.html"),
    default("sqlalchemy", 15.0, false, "SQLAlchemy opens 15 connections per engine", "docs.sqlalchemy.org/en/20/core/pooling.html"),
    default("httpx", 100.0, true, "an HTTPX client opens 100 connections", "www.python-httpx.org/advanced/resource-limits"),
    default("aiohttp", 100.0, true, "an aiohttp session opens 100 connections", "docs.aiohttp.org/en/stable/client_advanced.html#limiting-connection-pool-size"),
];

/// States as a clause that a check fails.
pub fn failure(check: EvidenceCheck) -> &'static str {
    match check {
        EvidenceCheck::Reproduces => "the replay does not reproduce the recording",
        EvidenceCheck::Consistent => {
            "the recording contradicts a given limit, or shows signs of another limit"
        }
        EvidenceCheck::Complete => "the recording lacks an unknown part of the requests",
        EvidenceCheck::AtThePeak => "the scenario misses the recording's peak",
        EvidenceCheck::Reached => {
            "the system was not seen to handle this load, and may have another limit; `ceiling plan` says how to settle that"
        }
    }
}

/// Formats `count` of a need's subject: `80 requests`, ``11 `search` calls``.
pub(crate) fn amount_of(need: &Need, count: f64, is_only_model: bool) -> String {
    match &need.subject {
        NeedSubject::Requests => counted(count, "request"),
        NeedSubject::Model(_) if is_only_model => counted(count, "model call"),
        NeedSubject::Model(name) | NeedSubject::Span(name) => {
            counted(count, &format!("`{}` call", name.replace(char::is_control, " ")))
        }
    }
}

/// Whether the load needs exactly one model, which then needs no name.
pub fn has_one_model(checks: &ForecastChecks) -> bool {
    checks.needs.iter().filter(|one| matches!(one.subject, NeedSubject::Model(_))).count() == 1
}

/// States what the target needs, such as ``80 requests, 27 model calls and 11 `search` calls``.
pub(crate) fn needs(checks: &ForecastChecks) -> String {
    let amount = |need: &Need| amount_of(need, need.count.round().max(1.0), has_one_model(checks));
    let mut all: Vec<String> = checks.needs.iter().take(NEED_COUNT_MAX).map(amount).collect();
    let last = all.pop().unwrap_or_default();
    format!(
        "The target needs {}{}{last} at once, on average.",
        all.join(", "),
        if all.is_empty() { "" } else { " and " }
    )
}

/// A note for each default of the recorded frameworks that the load exceeds, unless the system was seen to exceed it too.
pub fn exceeded_defaults(scenario: &Model, checks: &ForecastChecks) -> Vec<Note> {
    let is_exceeded = |default: &&FrameworkDefault| {
        let is_limited = |need: &&Need| match need.subject {
            NeedSubject::Requests => !default.is_of_calls,
            NeedSubject::Model(_) => default.is_of_calls,
            NeedSubject::Span(_) => false,
        };
        // A size of 1 stands for one that depends on the machine.
        let is_open =
            |need: &Need| need.reached <= default.size || default.size == 1.0 && need.count > need.reached;
        scenario.origin.written.frameworks.iter().any(|name| name == default.name)
            && checks
                .needs
                .iter()
                .filter(is_limited)
                .any(|need| need.count > checks.utilization_max * default.size && is_open(need))
    };
    FRAMEWORK_DEFAULTS
        .iter()
        .filter(is_exceeded)
        .map(|one| Note::ExceededDefault { what: one.what, source: one.source })
        .collect()
}

/// What a provider counts against a quota on tokens.
pub fn token_rule(accounting: Accounting, max_tokens: Option<u32>) -> String {
    let input = if accounting.counts_cached_tokens {
        "input tokens, also cached ones,"
    } else {
        "uncached input tokens"
    };
    let output = match accounting.output_weight {
        1.0 => "output tokens".to_owned(),
        weight => format!("{weight} times the output tokens"),
    };
    let cap = max_tokens.map_or("`max_tokens` (unknown, so the output)".to_owned(), |count| {
        format!("`max_tokens` ({})", integer(count))
    });
    match accounting.max_tokens_rule {
        MaxTokensRule::Ignored => format!("{input} and {output}"),
        MaxTokensRule::Reserved => format!("{input} and {output}, and reserves {cap} during a call"),
        MaxTokensRule::Charged => format!("{input} and {cap}"),
        MaxTokensRule::Minimum => format!("{input} or {cap}, whichever is more"),
    }
}
