//! The third stage: finds what limits the recorded system, and removes the waits for it from the requests.
//!
//! Measuring a limit needs 50 unsampled spans, of one of the 48 names with the most time. Rejections become a concurrency
//! or a quota. Waits become a concurrency, the agents, or a resource. A limit of each process stays divided among its
//! replicas, with the recorded skew. A limit that is both given and measured counts once.

pub(crate) mod contention;
pub(crate) mod finder;
mod given;
mod hidden_retries;
pub(crate) mod hosted;
mod limit;
mod load_tests;
pub(crate) mod thresholds;
mod timeouts;
mod token_fit;
mod uncertainty;

use self::finder::Finder;
pub(crate) use self::given::Given;
pub(crate) use self::hidden_retries::delayed_ratio;
use self::hosted::FittedServer;
pub(crate) use self::limit::{Backoff, Evidence, Fallback, Limit, Placement, Subject, Supply};
pub(crate) use self::timeouts::Client;
pub(crate) use self::token_fit::{TokenFit, terms};
use crate::common::ImportCaveat;
use crate::error::ImportError;
use crate::read::record::Record;
use crate::requests::load::Load;
use crate::requests::{Label, Recording, WorkKind, Workload};

/// The most models to which a server is fitted.
const HOSTED_COUNT_MAX: usize = 8;

/// What limits a system.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Limits {
    pub(crate) list: Vec<Limit>,
    /// The models that slow down as a self-hosted one does.
    pub(crate) servers: Vec<FittedServer>,
    /// Whether the first of those was fitted to a load test beside the recording.
    pub(crate) has_tested_server: bool,
    /// How the models are called.
    pub(crate) client: Client,
    /// What the search has left open.
    pub(crate) caveats: Vec<ImportCaveat>,
    /// For load tests: the highest fraction of failed requests that no limit explains.
    pub(crate) unexplained_failure_ratio: Option<f64>,
}

/// Finds the limits of `workload`, adds the `given` ones, and removes the waits for both. Also returns the load.
pub(crate) fn find(
    workload: &mut Workload,
    given: &Given,
    record: &mut Record,
) -> Result<(Limits, Load), ImportError> {
    let (mut limits, load) = if workload.kind == WorkKind::Requests {
        load_tests::find(workload, given, record)?
    } else {
        if let Some(ratio) = given.sampled_ratio {
            workload.set_sampled(ratio);
        }
        let load = Load::measure(workload);
        let mut caveats = Vec::from_iter(given.client.remove_attempts(&mut workload.requests, record));
        let list = Finder::find_all(workload, &load, given, record)?;
        if let Some(server) = &given.tested_server {
            server.replace_durations(&mut workload.requests);
            caveats.extend(server.extrapolations(&workload.requests));
        }
        let servers = given.tested_server.iter().cloned().collect();
        (Limits { list, servers, caveats, ..Limits::default() }, load)
    };
    limits.client = given.client;
    limits.has_tested_server = given.tested_server.is_some();
    limit::measure(workload, &load, &mut limits.list);
    let peak_hz = load.profile.as_ref().map_or(0.0, |profile| profile.peak().rate_hz());
    let rate_hz = workload.recordings.iter().map(Recording::rate_hz).fold(peak_hz, f64::max);
    limits.list.retain(|limit| !limit.has_idle_cores(rate_hz));
    if workload.kind == WorkKind::Workflows {
        let tested = given.tested_server.as_ref().and_then(|server| server.label(&workload.requests));
        let unlimited = workload
            .requests
            .models
            .keys()
            .filter(|model| !limits.is_limited(**model) && Some(**model) != tested);
        let fitted = |model: &Label| hosted::spans::fitted(&workload.requests, *model, record.known_server);
        let servers: Vec<FittedServer> = unlimited.take(HOSTED_COUNT_MAX).filter_map(fitted).collect();
        limits.servers.extend(servers);
    }
    Ok((limits, load))
}

impl Limits {
    /// Whether a limit applies to the calls of `model`.
    pub(crate) fn is_limited(&self, model: Label) -> bool {
        self.list.iter().any(|limit| limit.subject.labels().contains(&model))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.list.is_empty() && self.servers.is_empty()
    }

    /// The limit whose size is the scenario's `agents`.
    pub(crate) fn of_agents(&self) -> Option<&Limit> {
        self.list.iter().find(|limit| limit.is_of_agents())
    }
}
