//! Removes the attempts that have timed out from the model calls whose span covers all their attempts.

use ceiling_numbers::{counted, rounded};
use serde::{Deserialize, Serialize};

use super::token_fit::{TokenFit, terms};
use crate::common::{ImportCaveat, duration, quantile_of};
use crate::read::record::Record;
use crate::requests::{Node, Requests};

/// The attempts of the client libraries of OpenAI and Anthropic.
const ATTEMPT_COUNT_DEFAULT: u32 = 3;
/// Their shortest and their mean delay before the second attempt. Each further delay is twice as long, up to a maximum.
const BACKOFF_S_MIN: f64 = 0.375;
const BACKOFF_S: f64 = 0.4375;
const BACKOFF_S_MAX: f64 = 8.0;
/// No attempt answers in less than this fraction of the time per output token of the fastest tenth of the calls.
const FASTEST_RATIO: f64 = 0.5;
/// A call with two attempts takes at least this many times as long as its tokens predict.
const OVERDUE_FACTOR_MIN: f64 = 1.5;
/// The timeout has not applied to the recording if no retry explains more than this fraction of the longer calls.
const UNEXPLAINED_RATIO_MAX: f64 = 0.25;

/// What the user states about the client of the models.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Client {
    pub(crate) timeout_s: Option<f64>,
    pub(crate) attempt_count: Option<u32>,
}

impl Client {
    /// Lets each call that outlasts the timeout start with its last attempt. Returns a caveat instead if retries cannot explain
    /// those calls.
    pub(super) fn remove_attempts(
        self,
        requests: &mut Requests,
        record: &mut Record,
    ) -> Option<ImportCaveat> {
        let timeout_s = self.timeout_s?;
        let answers =
            || requests.indexed().filter(|(index, node)| node.is_answer() && requests.is_leaf(*index));
        let per_token_s = |(_, call): (u32, &Node)| call.recorded_s() / f64::from(call.tokens.output.max(1));
        let token_s = FASTEST_RATIO * quantile_of(answers().map(per_token_s), 0.1);
        let long = answers().filter(|(_, call)| call.recorded_s() > timeout_s);
        let short = answers().map(|(_, call)| call).filter(|call| call.recorded_s() <= timeout_s);
        let token_fit = TokenFit::of_calls(short);
        let lost = |(index, call): (u32, &Node)| {
            let is_overdue = call.recorded_s() > OVERDUE_FACTOR_MIN * token_fit.seconds(terms(call));
            let least_s = token_s * f64::from(call.tokens.output);
            (index, self.lost_s(timeout_s, call.recorded_s(), least_s).filter(|_| is_overdue))
        };
        let calls: Vec<(u32, Option<f64>)> = long.map(lost).collect();
        let unexplained_count = calls.iter().filter(|(_, lost_s)| lost_s.is_none()).count();
        let subject = format!(
            "{} outlasted the timeout of {}",
            counted(calls.len(), "recorded call"),
            duration(rounded(timeout_s, 3))
        );
        if unexplained_count as f64 > UNEXPLAINED_RATIO_MAX * calls.len() as f64 {
            let what = format!(
                "{subject}, and retries do not explain that, so more calls time out in the scenario than did"
            );
            let remedy = "check the timeout; for a stream, it often limits only the wait for the next token";
            return Some(ImportCaveat { underestimates: true, ..ImportCaveat::warning(what, remedy) });
        }
        for (index, lost_s) in &calls {
            let until_ns = requests.node(*index).start_ns + (1e9 * lost_s.unwrap_or(0.0)) as i64;
            requests.remove_start(*index, until_ns);
            requests.node_mut(*index).start_ns = until_ns;
        }
        if !calls.is_empty() {
            record.warn(format!("{subject}, so only the last attempt of each counts as work"));
        }
        None
    }

    /// The time before the last attempt of a call of `total_s`, if that attempt can have taken `least_s`.
    fn lost_s(self, timeout_s: f64, total_s: f64, least_s: f64) -> Option<f64> {
        let mut lost_s = 0.0;
        let mut backoff_s = BACKOFF_S;
        for _ in 1..self.attempt_count.unwrap_or(ATTEMPT_COUNT_DEFAULT) {
            lost_s += timeout_s + backoff_s;
            if total_s - lost_s <= timeout_s {
                let slack_s = backoff_s * (1.0 - BACKOFF_S_MIN / BACKOFF_S);
                return (total_s - lost_s + slack_s >= least_s).then(|| lost_s.min(total_s - least_s));
            }
            backoff_s = (2.0 * backoff_s).min(BACKOFF_S_MAX);
        }
        None
    }
}
