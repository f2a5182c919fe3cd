//! Words the five checks of a forecast, and the rules and defaults of the recorded system.

use ceiling_answer::plan::{Evidence, Framework};
use ceiling_model::swarm::Counted;
use ceiling_scenario::{EvidenceCheck, Loaded};
use ceiling_search::judge::Reach;
use serde::Serialize;

use crate::forecast::{self, CHECKS};
use crate::gaps::OpenQuestion;
use crate::phrases::sentence_case;
use crate::terms::Terms;

/// The outcome of one check.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Check {
    pub(super) name: &'static str,
    pub(super) passes: bool,
    /// What the check has found, as a sentence.
    pub(super) finding: String,
    /// The step that would settle a failed check, as a sentence.
    remedy: Option<String>,
}

/// The five checks, if the plan is a forecast from a recording.
pub(super) fn all(evidence: &Evidence, terms: &Terms) -> Vec<Check> {
    let Some(checks) = &evidence.checks else { return Vec::new() };
    let outcome = |(check, name, shown): (EvidenceCheck, &'static str, &str)| {
        let is_stated = check == EvidenceCheck::Reached && checks.reach == Reach::Stated;
        let shown = if is_stated { "not seen, but you state that there is no other limit" } else { shown };
        match evidence.failure(check).map(|gap| OpenQuestion::sentences(gap, terms)) {
            Some(OpenQuestion { what, measure }) => {
                Check { name, passes: false, finding: what, remedy: Some(measure) }
            }
            None => Check { name, passes: true, finding: sentence_case(shown) + ".", remedy: None },
        }
    };
    CHECKS.map(outcome).to_vec()
}

/// How the first model of a replay with a quota on tokens counts them.
pub(super) fn token_rule(loaded: &Loaded) -> Option<String> {
    let models = loaded.scenario.named_models().filter(|_| loaded.scenario.recording.is_some())?;
    let is_of_tokens =
        |index: &u16| !matches!(models.quotas[usize::from(*index)].counts, Counted::Requests | Counted::Cost);
    let preset = |name: &str| {
        loaded.file.model.iter().find(|file| file.name == name).and_then(|file| file.preset.as_deref())
    };
    let model = models.list.iter().find(|model| model.quotas.iter().any(is_of_tokens));
    let model = model.or_else(|| models.list.iter().find(|model| preset(&model.name).is_some()))?;
    let source =
        preset(&model.name).map_or("no provider is known".to_owned(), |name| format!("preset `{name}`"));
    Some(format!(
        "A quota on tokens counts {} ({source}).",
        forecast::token_rule(model.accounting, model.max_tokens)
    ))
}

/// The default of a framework, with its source.
pub(super) fn default_of(framework: Framework) -> String {
    let (what, source) = match framework {
        Framework::FastApi => {
            ("FastAPI runs `def` endpoints in 40 threads per process", "www.starlette.io/threadpool")
        }
        Framework::Gunicorn => (
            "Gunicorn has 1 worker, which serves one request at a time",
            "docs.gunicorn.org/en/stable/settings.html#workers",
        ),
        Framework::Celery => (
            "a Celery worker runs one task per CPU core",
            "docs.celeryq.dev/en/stable/userguide/workers.html#concurrency",
        ),
        Framework::Temporal => (
            "a Temporal worker in Python runs 100 activities at once",
            "python.temporal.io/temporalio.worker.Worker.html",
        ),
        Framework::SqlAlchemy => {
            ("SQLAlchemy opens 15 connections per engine", "docs.sqlalchemy.org/en/20/core/pooling.html")
        }
        Framework::Httpx => {
            ("an HTTPX client opens 100 connections", "www.python-httpx.org/advanced/resource-limits")
        }
        Framework::Aiohttp => (
            "an aiohttp session opens 100 connections",
            "docs.aiohttp.org/en/stable/client_advanced.html#limiting-connection-pool-size",
        ),
    };
    format!("By default, {what} ({source}).")
}
