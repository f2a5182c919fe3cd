//! Resolve provider: the limits of the model service, held against the calls that will be made.

use std::num::{NonZeroU16, NonZeroU32};

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;
use ceiling_model::swarm::{CallMishaps, CallRetry, ProviderLaw, RateLimit, Retry};
use ceiling_model::workload::WorkloadPlan;

use super::samplers::with_samplers;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::provider::ProviderFile;
use crate::file::workload::ArrivalsFile;
use crate::files::ScenarioFiles;

/// The provider, checked; `None` if the scenario has none.
pub(crate) fn provider(
    scenario: &ScenarioFile,
    workload: Option<&WorkloadPlan>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<ProviderLaw> {
    let file = scenario.provider.as_ref()?;
    let mut refuse = |key: &str, message: &str, help: &str| {
        let at = if key.is_empty() { "provider".to_owned() } else { format!("provider.{key}") };
        findings.report(Mistake::new(message).at(at).help(help));
    };
    let has_rate = file.tokens_per_minute.is_some() || file.requests_per_minute.is_some();
    let fails = file.failures.get() > 0.0 || file.hangs.get() > 0.0 || file.timeout.is_some();
    let is_hit = scenario.fault.iter().any(|fault| fault.of == "provider");
    if file.concurrency.is_none() && !has_rate && !fails && !is_hit && file.slowdown.get() == 0.0 {
        let help = "write `concurrency = 64`, `tokens_per_minute = 400000` or `requests_per_minute = 500`, or leave the \
                    table out";
        refuse("", "a provider without a limit changes nothing", help);
    }
    if file.concurrency.is_none() && file.queue_places.is_some() {
        let help = "write `concurrency` too, or leave it out";
        refuse("queue_places", "no call ever waits where all are served at the same time", help);
    }
    if file.concurrency.is_none() && !file.slowdown.is_zero() {
        let help = "write `concurrency` too: how many calls the server computes at the same time at most";
        refuse("slowdown", "calls would become slower without end", help);
    }
    if file.tokens_per_minute.is_none() && file.burst_tokens.is_some() {
        let help = "write `tokens_per_minute` too, or leave it out";
        refuse("burst_tokens", "tokens are not counted without `tokens_per_minute`", help);
    }
    if file.requests_per_minute.is_none() && file.burst_requests.is_some() {
        let help = "write `requests_per_minute` too, or leave it out";
        refuse("burst_requests", "requests are not counted without `requests_per_minute`", help);
    }
    if let Some(workload) = workload {
        check_tokens(file, workload, findings);
    }
    let retry_after = with_samplers("provider", findings, files, |samplers| {
        samplers.make("retry_after", &file.retry_after)
    });
    if retry_after.is_zero() {
        let mistake = Mistake::new("a refused call cannot be made again at once").at("provider.retry_after");
        findings.report(mistake.help("write a duration above zero, such as \"1 s\""));
    }
    Some(ProviderLaw {
        mishaps: mishaps(scenario, file, findings, files),
        concurrency: file.concurrency.map(NonZeroU32::get),
        slowdown: file.slowdown.get(),
        queue_places: file.queue_places,
        tokens: limit(file.tokens_per_minute, file.burst_tokens),
        requests: limit(file.requests_per_minute, file.burst_requests),
        retry_after,
    })
}

/// What goes wrong with calls, and what callers do about it.
fn mishaps(
    scenario: &ScenarioFile,
    file: &ProviderFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> CallMishaps {
    let mut refuse = |key: &str, message: &str, help: &str| {
        findings.report(Mistake::new(message).at(format!("provider.{key}")).help(help));
    };
    let (failure_ratio, hang_ratio) = (file.failures.get(), file.hangs.get());
    if failure_ratio + hang_ratio > 1.0 {
        refuse("hangs", "more calls fail or hang than there are", "write shares of 100 % in all at most");
    }
    if hang_ratio > 0.0 && file.timeout.is_none() {
        refuse("hangs", "who waits for a call that hangs waits for ever", "write `timeout = \"300 s\"` too");
    }
    if let Some(retry) = &file.retry {
        if retry.factor.get() < 1.0 {
            refuse("retry.factor", "waits would become shorter and shorter", "write 1 or more");
        }
        if retry.wait.is_zero() && retry.tries.is_none_or(|tries| tries.get() > 1) {
            refuse(
                "retry.wait",
                "a call cannot be made again at once",
                "write a duration above zero, such as \"2 s\"",
            );
        }
        let thinks = match &scenario.workload.arrivals {
            ArrivalsFile::Closed(closed) => closed.think != Distribution::Constant(SimDuration::ZERO),
            _ => true,
        };
        if retry.tries.is_some_and(|tries| tries.get() == 1) && !thinks {
            let message =
                "clients whose work is refused and given up at once would ask without end at one instant";
            refuse(
                "retry.tries",
                message,
                "write 2 tries or more, or a think time: `workload.arrivals.closed.think`",
            );
        }
    }
    CallMishaps {
        failure_ratio,
        hang_ratio,
        timeout: file.timeout.as_ref().map(|timeout| {
            with_samplers("provider", findings, files, |samplers| samplers.make("timeout", timeout))
        }),
        retry: file.retry.map(|retry| CallRetry {
            try_count_max: retry.tries.map(NonZeroU16::get),
            waits: Retry {
                timeout: retry.wait,
                factor: retry.factor.get(),
                longest: retry.longest,
                jitter: retry.jitter.get(),
            },
            heeds_provider: retry.heeds_retry_after,
        }),
    }
}

fn limit(per_minute: Option<NonZeroU32>, burst: Option<NonZeroU32>) -> Option<RateLimit> {
    let per_minute = per_minute?;
    Some(RateLimit { per_minute: per_minute.get(), burst: burst.unwrap_or(per_minute).get() })
}

/// What is limited must be known, and no call may be too large for ever.
fn check_tokens(file: &ProviderFile, workload: &WorkloadPlan, findings: &mut Findings) {
    let Some(per_minute) = file.tokens_per_minute else { return };
    if !workload.knows_tokens_of_all() {
        let mistake = Mistake::new("nobody knows how many tokens a decision takes");
        let mistake = mistake.at("provider.tokens_per_minute");
        let help = "write `workload.tokens = { input = 4000, output = 300 }`, or leave the limit out";
        return findings.report(mistake.help(help));
    }
    let (key, burst) = match file.burst_tokens {
        Some(burst) => ("burst_tokens", burst),
        None => ("tokens_per_minute", per_minute),
    };
    if let Some(tokens) = workload.tokens_constant_max().filter(|tokens| *tokens > f64::from(burst.get())) {
        let message = format!("a decision takes {tokens} tokens, and {burst} are the most there ever are");
        let mistake = Mistake::new(message).at(format!("provider.{key}"));
        findings.report(mistake.help("raise `burst_tokens` to the tokens of a decision or more"));
    }
}
