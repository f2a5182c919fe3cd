//! The sentences about the five checks of a forecast, and what a load needs.

use ceiling_model::swarm::{Accounting, MaxTokensRule};
use ceiling_numbers::counted;
use ceiling_scenario::EvidenceCheck;
use ceiling_search::judge::{ForecastChecks, Need, NeedSubject};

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

/// States as a clause that a check fails.
pub fn failure(check: EvidenceCheck) -> &'static str {
    match check {
        EvidenceCheck::Reproduces => "the replay does not reproduce the recording",
        EvidenceCheck::Consistent => {
            "the recording contradicts a given limit, or shows signs of another limit"
        }
        EvidenceCheck::Complete => "the input of the import is incomplete",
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

/// States what the target needs, such as ``80 requests, 27 model calls and 11 `search` calls``.
pub fn needs(checks: &ForecastChecks) -> String {
    let amount = |need: &Need| amount_of(need, need.count.round().max(1.0), checks.has_one_model());
    let mut all: Vec<String> = checks.needs.iter().take(NEED_COUNT_MAX).map(amount).collect();
    let last = all.pop().unwrap_or_default();
    format!(
        "The target needs {}{}{last} at once, on average.",
        all.join(", "),
        if all.is_empty() { "" } else { " and " }
    )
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
