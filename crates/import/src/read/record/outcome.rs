//! Decides from a status or an error whether a request or a job was answered, has failed or was rejected.
//!
//! In logs and load tests, status 429, 503 or 529 is a rejection.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::read::fields::{field, plain_text};

/// The fields and columns that may state an outcome. Those from `error` on are empty for a success.
pub(crate) const OUTCOME_FIELDS: &[&str] = &[
    "status",
    "status_code",
    "http_status",
    "http_code",
    "response_code",
    "code",
    "outcome",
    "success",
    "event",
    "error",
    "error_code",
    "error_type",
    "error_message",
];
/// The values of an error's field that mean that there was none.
const NO_ERROR: [&str; 10] = ["", "0", "false", "no", "none", "null", "n/a", "-", "{}", "[]"];
/// The statuses after which an error is that of an earlier attempt.
pub(crate) const SUCCEEDED: [&str; 5] = ["success", "succeeded", "ok", "done", "200"];
const FAILED: &[&str] = &[
    "failure",
    "failed",
    "up_for_retry",
    "error",
    "timed_out",
    "timeout",
    "node_fail",
    "out_of_memory",
    "false",
    "fehler",
    "fehlgeschlagen",
];
/// The words for a lack of capacity, in addition to those for a rate limit.
const REJECTED: [&str; 8] =
    ["503", "529", "rejected", "throttled", "throttlingexception", "overloaded", "unavailable", "exhausted"];

/// How a request, a job or a span has ended, from the least to the most specific.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Outcome {
    #[default]
    Done,
    Failed,
    /// A limit has rejected it, as with HTTP status 429.
    Rejected,
}

impl Outcome {
    pub(crate) fn new(has_failed: bool, is_rejected: bool) -> Outcome {
        match (has_failed, is_rejected) {
            (_, true) => Outcome::Rejected,
            (true, false) => Outcome::Failed,
            (false, false) => Outcome::Done,
        }
    }

    /// The outcome of a request with this HTTP status. An overloaded or broken server gives no answer, even if the
    /// test expects that status.
    pub(crate) fn from_http(status: &str, is_expected: Option<bool>) -> Outcome {
        match (status.parse::<u16>(), is_expected) {
            (Ok(429 | 503 | 529), _) => Outcome::Rejected,
            (Ok(500..600), _) | (_, Some(false)) | (Ok(0 | 400..500), None) => Outcome::Failed,
            _ => Outcome::Done,
        }
    }

    pub(crate) fn from_error(message: &str) -> Outcome {
        let message = message.to_lowercase().replace('-', " ");
        let mut words = message.split(|one: char| !one.is_ascii_alphanumeric());
        let is_rejected = words.any(|word| REJECTED.contains(&word)) || is_rate_limit(&message);
        if is_rejected { Outcome::Rejected } else { Outcome::Failed }
    }

    /// The outcome for a status that is a word or an HTTP code. An unknown one is a success.
    pub(crate) fn from_status(status: &str) -> Outcome {
        if status.is_empty() || SUCCEEDED.contains(&status) {
            return Outcome::Done;
        }
        let is_failure = FAILED.iter().any(|word| word.eq_ignore_ascii_case(status));
        match status.parse::<f64>() {
            Ok(code) if (400.0..600.0).contains(&code) => Outcome::from_http(&code.to_string(), None),
            Err(_) if is_failure => Outcome::from_error(status),
            Err(_) if Outcome::from_error(status) == Outcome::Rejected => Outcome::Rejected,
            _ => Outcome::Done,
        }
    }

    /// The outcome that the [`OUTCOME_FIELDS`] of a request state. With `is_any_error`, an unknown error is a failure.
    pub(crate) fn from_fields(object: &Value, is_any_error: bool) -> Outcome {
        let outcome = |name: &str| {
            let value = field(object, &[name])?;
            let text = plain_text(value).unwrap_or_else(|| value.to_string().into()).trim().to_lowercase();
            Some(match name.starts_with("error") {
                true if NO_ERROR.contains(&&*text) => Outcome::Done,
                true if is_any_error => Outcome::from_error(&text),
                _ => Outcome::from_status(&text),
            })
        };
        OUTCOME_FIELDS.iter().copied().filter_map(outcome).max().unwrap_or_default()
    }
}

/// Returns `true` if an error's code, type or message names a rate limit.
pub(crate) fn is_rate_limit(text: &str) -> bool {
    let text = text.to_lowercase();
    let phrases = ["ratelimit", "rate limit", "rate_limit", "too many requests"];
    text.split(|character: char| !character.is_ascii_alphanumeric()).any(|word| word == "429")
        || phrases.iter().any(|phrase| text.contains(phrase))
}
