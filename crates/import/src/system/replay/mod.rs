//! Builds a [`System`] that replays the requests of spans and transcripts against their limits.

mod caveats;
mod deck;
mod structure;
pub(crate) mod table;

use ceiling_scenario::internal::RepetitionFile;

pub(crate) use self::caveats::Caveat;
pub use self::caveats::{LATENCY_COUNT_MIN, REQUEST_COUNT_MIN};
pub(crate) use self::deck::Deck;
pub(crate) use self::structure::{Part, Structure};
use super::jobs::NamedSample;
use super::{System, WorkKind};
use crate::limits::hosted::{self, FittedServer};
use crate::limits::spans::{Limit, Subject};
use crate::read::record::Record;
use crate::requests::Workload;

/// The value of `agents` that stands for as many agents as open arrivals need.
pub(crate) const ASSUMED_AGENT_COUNT: u32 = 10_000;

/// The most models to which a server is fitted.
const HOSTED_COUNT_MAX: usize = 8;

/// What an import has found in recorded requests.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Replayed {
    pub(crate) structure: Structure,
    pub(crate) caveats: Vec<Caveat>,
    pub(crate) limits: Vec<Limit>,
    /// The models that slow down as a self-hosted one does.
    pub(crate) servers: Vec<FittedServer>,
    /// The text of each label.
    pub(crate) names: Vec<String>,
    /// The requests that the scenario replays, as CSV.
    pub(crate) table: String,
    /// Whether the table has the think times of closed-loop users.
    pub(crate) has_think_times: bool,
    pub(crate) repetition: Option<RepetitionFile>,
}

/// Builds the system that replays `workload`, from which the waits for `limits` have been removed. Also returns the
/// requests that it replays.
pub(crate) fn fit(workload: &Workload, limits: Vec<Limit>, record: &mut Record) -> (System, Deck) {
    let Workload { requests, recordings, load, repetition } = workload;
    let deck = Deck::choose(requests, recordings, load, &limits);
    record.notes.extend(deck.sampled_from.map(|count| {
        format!("the scenario replays a random sample of {} of the {count} requests", deck.cards.len())
    }));
    let structure = Structure::summarize(requests, &deck);
    let unlimited =
        structure.models().map(|model| model.label).filter(|label| !caveats::is_limited(*label, &limits));
    let fitted = |label| Some((label, hosted::spans::fitted(requests, label, record.known_server)?));
    let (hosted, servers): (Vec<_>, Vec<_>) = unlimited.take(HOSTED_COUNT_MAX).filter_map(fitted).unzip();
    let replayed = Replayed {
        caveats: caveats::collect(requests, recordings, &deck, &limits, &structure, &hosted),
        servers,
        table: table::csv(requests, deck.sessions()),
        has_think_times: load.has_named_users(),
        repetition: *repetition,
        names: requests.labels.texts().to_vec(),
        structure,
        limits,
    };
    let system = System {
        profile: load.profile.clone(),
        work_count: replayed.structure.request_count,
        round_s: Some(replayed.structure.latency.mean),
        samples: vec![NamedSample { name: "request".into(), seconds: replayed.structure.latencies.clone() }],
        replay: Some(Box::new(replayed)),
        ..System::without_steps(WorkKind::Workflows, load.arrivals.clone())
    };
    (system, deck)
}

impl Replayed {
    /// Whether any limit was found or given, or a server was fitted.
    pub(crate) fn has_limits(&self) -> bool {
        !self.limits.is_empty() || !self.servers.is_empty()
    }

    /// The number of workers, if they are the scenario's agents.
    pub(crate) fn worker_count(&self) -> Option<u32> {
        self.limits.iter().find_map(Limit::worker_count)
    }

    /// The requests per second at which the CPU of a process saturates, if that is a limit.
    pub(crate) fn cpu_capacity_hz(&self) -> Option<f64> {
        let cpus = self.limits.iter().filter(|limit| matches!(limit.subject, Subject::Cpu(_)));
        let capacity_hz =
            |cpu: &Limit| cpu.demands.len() as f64 / cpu.demands.iter().copied().map(f64::from).sum::<f64>();
        cpus.map(capacity_hz).reduce(f64::min)
    }

    /// States the limits, one per line, or that the capacity is unknown.
    pub(crate) fn headline(&self) -> String {
        let mut text: String = self.limits.iter().map(|limit| limit.sentence(&self.names) + "\n").collect();
        text.extend(self.servers.iter().map(FittedServer::headline));
        match self.structure.peak_call_count {
            _ if self.has_limits() => (),
            0 => text += "No limit seen; capacity unknown.\n",
            1 => text += "No limit seen up to 1 call at once; capacity unknown.\n",
            count => text += &format!("No limit seen up to {count} calls at once; capacity unknown.\n"),
        }
        text
    }
}
