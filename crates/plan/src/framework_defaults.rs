//! The defaults of recorded frameworks that may limit a target.

use ceiling_scenario::Scenario;
use ceiling_search::judge::{ForecastChecks, Need, NeedSubject};

use crate::note::PlanNote;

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

/// A note for each default of the recorded frameworks that the load exceeds, unless the system was seen to exceed it too.
pub(crate) fn exceeded_defaults(scenario: &Scenario, checks: &ForecastChecks) -> Vec<PlanNote> {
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
        .map(|one| PlanNote::ExceededDefault { what: one.what, source: one.source })
        .collect()
}
