//! Validates `[provider]` against the workload, and builds the model that it stands for.

use std::num::{NonZeroU16, NonZeroU32};

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{OwnQuota, ResourceId, Server};
use ceiling_core::random::{Distribution, Sampler};
use ceiling_core::stations::PoolSize;
use ceiling_core::stations::Renewal;
use ceiling_model::swarm::{
    Accounting, Balancing, CallTiming, Counted, Deployment, ModelConfig, Models, PROVIDER, PoolConfig, Quota,
    Retry, RetryPolicy, Route, ServerConfig,
};
use ceiling_model::workload::{TokenConfig, WorkloadPlan};

use super::pools::WrittenPool;
use super::samplers::with_samplers;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::provider::ProviderFile;
use crate::file::workload::ArrivalsFile;
use crate::files::ScenarioFiles;

/// Validates the provider, and builds its model. Returns `None` if the scenario has none.
pub(super) fn provider(
    scenario: &ScenarioFile,
    workload: Option<&WorkloadPlan>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<Models> {
    let file = scenario.provider.as_ref()?;
    check_limits(scenario, file, findings);
    if let Some(workload) = workload {
        check_tokens(file, workload, findings);
    }
    let retry_after = with_samplers("provider", findings, files, |samplers| {
        samplers.make("retry_after", &file.retry_after)
    });
    if retry_after.is_zero() {
        let error = Mistake::new("`retry_after` must be above zero").at("provider.retry_after");
        findings.report(error.help("use a duration such as \"1 s\""));
    }
    check_failures(scenario, file, findings);
    let timeout = file.timeout.as_ref().map(|timeout| {
        with_samplers("provider", findings, files, |samplers| samplers.make("timeout", timeout))
    });
    let server = ServerConfig {
        concurrency: file.concurrency.as_ref().map(PoolSize::get),
        pool: WrittenPool::sized(
            "provider",
            "concurrency",
            file.concurrency.as_ref().map(PoolSize::timetable),
        )
        .resolve(findings),
        slowdown: file.slowdown.get(),
        queue_capacity: file.queue_capacity,
        failure_ratio: file.failures.get(),
        hang_ratio: file.hangs.get(),
        ..unlimited_server(retry_after)
    };
    let tokens = quota(Counted::Tokens, OwnQuota::Tokens, file.tokens_per_minute, file.burst_tokens);
    let requests =
        quota(Counted::Requests, OwnQuota::Requests, file.requests_per_minute, file.burst_requests);
    Some(sole_model(server, tokens.into_iter().chain(requests).collect(), timeout, retry_policy(file)))
}

/// The model of a provider without limits or failures.
pub(super) fn unlimited(retry_after: Sampler) -> Models {
    sole_model(unlimited_server(retry_after), Vec::new(), None, None)
}

fn unlimited_server(retry_after: Sampler) -> ServerConfig {
    ServerConfig {
        id: Server::Provider,
        concurrency: None,
        slowdown: 0.0,
        queue_capacity: None,
        retry_after,
        failure_ratio: 0.0,
        hang_ratio: 0.0,
        hosting: None,
        pool: PoolConfig::default(),
    }
}

/// One model on `server`. Its calls take no time beyond that of their steps, and its rejections take none at all.
fn sole_model(
    server: ServerConfig,
    quotas: Vec<Quota>,
    timeout: Option<Sampler>,
    retry: Option<RetryPolicy>,
) -> Models {
    let model = ModelConfig {
        name: PROVIDER.to_owned(),
        server: 0,
        quotas: (0..quotas.len() as u16).collect(),
        accounting: Accounting::PLAIN,
        latency: TokenConfig { base_s: 0.0, per_output_s: 0.0, per_input_s: 0.0 },
        latency_factor: None,
        max_tokens: None,
        prices: None,
        cache: None,
        breaker: None,
        timeout: timeout.clone(),
        silence_max: None,
        rejection_time: SimDuration::ZERO,
        bills_failures: true,
        finishes_abandoned: false,
        serves_abandoned: false,
    };
    let route = Route {
        name: PROVIDER.to_owned(),
        deployments: vec![Deployment { model: 0, weight: 1.0 }],
        balancing: Balancing::Random,
        retry,
        fallback: None,
    };
    Models {
        list: vec![model],
        servers: vec![server],
        quotas,
        routes: vec![route],
        default_route: 0,
        timing: CallTiming::ByStep,
        default_timeout: timeout,
        default_retry: retry,
        default_prices: None,
    }
}

/// Reports the limits that have no effect.
fn check_limits(scenario: &ScenarioFile, file: &ProviderFile, findings: &mut Findings) {
    let mut reject = |key: &str, message: &str, help: &str| {
        let at = if key.is_empty() { "provider".to_owned() } else { format!("provider.{key}") };
        findings.report(Mistake::new(message).at(at).help(help));
    };
    let has_rate = file.tokens_per_minute.is_some() || file.requests_per_minute.is_some();
    let fails = file.failures.get() > 0.0 || file.hangs.get() > 0.0 || file.timeout.is_some();
    let has_fault = scenario.fault.iter().any(|fault| fault.of == "provider");
    if file.concurrency.is_none() && !has_rate && !fails && !has_fault && file.slowdown.get() == 0.0 {
        let help = "set `concurrency = 64`, `tokens_per_minute = 400000` or `requests_per_minute = 500`, or \
             remove the table";
        reject("", "`[provider]` has no effect: it sets no limit", help);
    }
    if file.concurrency.is_none() && file.queue_capacity.is_some() {
        let help = "set `concurrency`, or remove `queue_capacity`";
        reject(
            "queue_capacity",
            "`queue_capacity` has no effect: without `concurrency`, calls never wait",
            help,
        );
    }
    if file.concurrency.is_none() && !file.slowdown.is_zero() {
        let help = "set `concurrency` to the server's maximum batch size";
        reject("slowdown", "`slowdown` requires `concurrency`, or calls could slow down without bound", help);
    }
    if file.tokens_per_minute.is_none() && file.burst_tokens.is_some() {
        let help = "set `tokens_per_minute`, or remove `burst_tokens`";
        reject("burst_tokens", "`burst_tokens` has no effect without `tokens_per_minute`", help);
    }
    if file.requests_per_minute.is_none() && file.burst_requests.is_some() {
        let help = "set `requests_per_minute`, or remove `burst_requests`";
        reject("burst_requests", "`burst_requests` has no effect without `requests_per_minute`", help);
    }
}

/// Whether a task can arrive, be rejected and end in the same instant. A call that fails or hangs takes time.
fn rejects_at_once(scenario: &ScenarioFile, file: &ProviderFile) -> bool {
    let has_limit = file.queue_capacity.is_some()
        || file.tokens_per_minute.is_some()
        || file.requests_per_minute.is_some();
    let crashes = scenario.fault.iter().any(|fault| {
        let has_other_effect = fault.speed.is_some() || fault.failures.is_some() || fault.hangs.is_some();
        (fault.of == "provider" || fault.of.starts_with("model ")) && !fault.keeps_work && !has_other_effect
    });
    (has_limit || crashes)
        && scenario.topology.iter().any(|topology| topology.coordination.effects().is_instant)
}

/// Validates the failure rates, the timeout and the retry policy of model calls.
fn check_failures(scenario: &ScenarioFile, file: &ProviderFile, findings: &mut Findings) {
    let mut reject = |key: &str, message: &str, help: &str| {
        findings.report(Mistake::new(message).at(format!("provider.{key}")).help(help));
    };
    let (failure_ratio, hang_ratio) = (file.failures.get(), file.hangs.get());
    if failure_ratio + hang_ratio > 1.0 {
        reject("hangs", "`failures` and `hangs` add up to more than 100 %", "lower one of them");
    }
    if hang_ratio > 0.0 && file.timeout.is_none() {
        reject(
            "hangs",
            "`hangs` requires a timeout, or callers would wait forever",
            "set `timeout = \"300 s\"` in `[provider]`",
        );
    }
    if let Some(retry) = &file.retry {
        if retry.factor.get() < 1.0 {
            reject("retry.factor", "`factor` is below 1, so retry delays would shrink", "use 1 or more");
        }
        if retry.wait.is_zero() && retry.max_attempts.is_none_or(|count| count.get() > 1) {
            reject("retry.wait", "the retry `wait` must be above zero", "use a duration such as \"2 s\"");
        }
        let has_think_time = match &scenario.workload.arrivals {
            ArrivalsFile::Closed(closed) => closed.think != Distribution::Constant(SimDuration::ZERO),
            _ => true,
        };
        if retry.max_attempts.is_some_and(|count| count.get() == 1)
            && !has_think_time
            && rejects_at_once(scenario, file)
        {
            let message = "with no think time and no retries, a rejected client resubmits immediately and \
                     simulated time never advances";
            reject(
                "retry.max_attempts",
                message,
                "set `max_attempts` to 2 or more, or set a think time in \
                     `workload.arrivals.closed.think`",
            );
        }
    }
}

fn retry_policy(file: &ProviderFile) -> Option<RetryPolicy> {
    let retry = file.retry?;
    Some(RetryPolicy {
        attempt_count_max: retry.max_attempts.map(NonZeroU16::get),
        backoff: Retry {
            timeout: retry.wait,
            factor: retry.factor.get(),
            max_delay: retry.max_delay,
            jitter: retry.jitter.get(),
        },
        heeds_retry_after: retry.heeds_retry_after,
        retry_after_max: None,
        stops_at_long_retry_after: false,
    })
}

/// A token bucket that allows debt. Without `burst`, it holds the amount of one minute.
fn quota(
    counts: Counted,
    own: OwnQuota,
    per_minute: Option<NonZeroU32>,
    burst: Option<NonZeroU32>,
) -> Option<Quota> {
    let per_minute = per_minute?;
    Some(Quota {
        id: ResourceId::Quota(Server::Provider, own),
        key: format!("{PROVIDER}.{}", own.key()),
        counts,
        capacity: burst.unwrap_or(per_minute).get().into(),
        renewal: Renewal::Continuous {
            amount: per_minute.get().into(),
            period: SimDuration::from_ms(60_000),
        },
        allows_debt: true,
        starts_spent: false,
    })
}

/// A token limit requires known token counts, and no call with a constant count may exceed the bucket.
fn check_tokens(file: &ProviderFile, workload: &WorkloadPlan, findings: &mut Findings) {
    let Some(per_minute) = file.tokens_per_minute else { return };
    if !workload.knows_tokens_of_all() {
        let error = Mistake::new("`tokens_per_minute` requires token counts, but some model calls have none");
        let error = error.at("provider.tokens_per_minute");
        let help = "set `workload.tokens = { input = 4000, output = 300 }`, or remove the limit";
        return findings.report(error.help(help));
    }
    let (key, burst) = match file.burst_tokens {
        Some(burst) => ("burst_tokens", burst),
        None => ("tokens_per_minute", per_minute),
    };
    if let Some(tokens) = workload.tokens_constant_max().filter(|tokens| *tokens > f64::from(burst.get())) {
        let message = format!("a model call needs {tokens} tokens, but at most {burst} are ever available");
        let error = Mistake::new(message).at(format!("provider.{key}"));
        findings.report(error.help("raise `burst_tokens` to at least the tokens of one call"));
    }
}
