//! The defaults of recorded frameworks that may limit a target.

use ceiling_scenario::Scenario;
use ceiling_search::judge::{ForecastChecks, Need, NeedSubject};

/// A framework with a default that limits concurrency.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each variant is the name of a framework")]
pub enum Framework {
    FastApi,
    Gunicorn,
    Celery,
    Temporal,
    SqlAlchemy,
    Httpx,
    Aiohttp,
}

/// Each framework with its name in `[origin]`, and its default. A size of 1 stands for one that depends on the machine.
const DEFAULTS: [(Framework, &str, f64); 7] = [
    (Framework::FastApi, "fastapi", 40.0),
    (Framework::Gunicorn, "gunicorn", 1.0),
    (Framework::Celery, "celery", 1.0),
    (Framework::Temporal, "temporal", 100.0),
    (Framework::SqlAlchemy, "sqlalchemy", 15.0),
    (Framework::Httpx, "httpx", 100.0),
    (Framework::Aiohttp, "aiohttp", 100.0),
];

impl Framework {
    /// Whether its default limits `subject`.
    fn limits(self, subject: &NeedSubject) -> bool {
        let is_of_calls = matches!(self, Framework::Httpx | Framework::Aiohttp);
        match subject {
            NeedSubject::Requests => !is_of_calls,
            NeedSubject::Model(_) => is_of_calls,
            NeedSubject::Span(_) => false,
        }
    }
}

/// The recorded frameworks whose default the load exceeds, unless the system was seen to exceed it too.
pub(super) fn exceeded(scenario: &Scenario, checks: &ForecastChecks) -> Vec<Framework> {
    let is_exceeded = |(framework, name, size): &(Framework, &str, f64)| {
        let is_open = |need: &Need| need.reached <= *size || *size == 1.0 && need.count > need.reached;
        let mut limited = checks.needs.iter().filter(|need| framework.limits(&need.subject));
        scenario.origin.written.frameworks.iter().any(|own| own == name)
            && limited.any(|need| need.count > checks.utilization_max * size && is_open(need))
    };
    DEFAULTS.into_iter().filter(is_exceeded).map(|(framework, ..)| framework).collect()
}
