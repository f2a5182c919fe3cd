//! Imports spans and transcripts as whole requests, which a scenario replays against explicit limits.
//!
//! ```text
//! spans ──▶ requests ──▶ limits are found, and their waits removed ──▶ deck ──▶ scenario and table
//!           (tree)       (limits/)                                     (deck)   (text, table)
//! ```

mod call_spans;
mod caveats;
mod deck;
mod hidden_retries;
mod hosted;
mod labels;
mod law;
mod limits;
mod load;
mod requests;
mod slowdown;
mod structure;
mod table;
mod text;
mod tree;

use ceiling_scenario::internal::RepetitionFile;

pub(crate) use self::caveats::Caveat;
pub use self::caveats::{LATENCY_COUNT_MIN, REQUEST_COUNT_MIN};
use self::deck::Deck;
pub(crate) use self::limits::GivenLimits;
use self::limits::{Limit, Subject};
use self::load::Load;
use self::requests::Requests;
pub(crate) use self::structure::Structure;
use crate::backtest::{self, Backtest};
use crate::hosted::FittedServer;
use crate::record::Record;
use crate::recording::Recording;
use crate::scenario_text::ImportedScenario;
use crate::steps::NamedSample;
use crate::system::{System, WorkKind};
use crate::{HOLDOUT_WORKFLOWS_MIN, ImportError, Imported};

/// The value of `agents` that stands for as many agents as open arrivals need.
pub(crate) const ASSUMED_AGENT_COUNT: u32 = 10_000;

/// A backtest simulates its holdout many times, so the holdout has at most this many spans.
const HOLDOUT_SPAN_COUNT_MAX: f64 = 50_000.0;

/// The most models to which a server is fitted.
const HOSTED_COUNT_MAX: usize = 8;

/// What an import has found in recorded requests.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Replayed {
    pub(crate) structure: Structure,
    pub(crate) caveats: Vec<Caveat>,
    limits: Vec<Limit>,
    /// The models that slow down as a self-hosted one does.
    pub(crate) servers: Vec<FittedServer>,
    /// The text of each label.
    names: Vec<String>,
    /// The requests that the scenario replays, as CSV.
    pub(crate) table: String,
    /// Whether the table has the think times of closed-loop users.
    has_think_times: bool,
    repetition: Option<RepetitionFile>,
}

/// The data against which the replay is tested.
pub(crate) enum Holdout {
    /// This fraction at the end of the busiest recording.
    End(f64),
    Separate(Box<Record>),
}

/// Builds the scenario of the spans in `record`, and tests it against the holdout.
pub(crate) fn import(
    mut record: Record,
    holdout: Holdout,
    given: GivenLimits,
    table_name: &str,
) -> Result<Imported, ImportError> {
    let repetition = std::mem::take(&mut record.inputs).repetition(&record.spans);
    let (mut requests, recordings) = Requests::of(&mut record)?;
    let load = Load::of(&recordings);
    let limits = limits::find(&mut requests, &load, given);
    let deck = Deck::of(&requests, &recordings, &load, &limits);
    record.notes.extend(deck.sampled_from.map(|count| {
        format!("the scenario replays a random sample of {} of the {count} requests", deck.cards.len())
    }));
    let structure = Structure::of(&requests, &deck);
    let unlimited =
        structure.models().map(|model| model.label).filter(|label| !caveats::is_limited(*label, &limits));
    let fitted = |label| Some((label, hosted::fitted(&requests, label, record.known_server)?));
    let (hosted, servers): (Vec<_>, Vec<_>) = unlimited.take(HOSTED_COUNT_MAX).filter_map(fitted).unzip();
    let replayed = Replayed {
        caveats: caveats::of(&requests, &recordings, &deck, &limits, &structure, &hosted),
        servers,
        table: table::csv(&requests, deck.sessions()),
        has_think_times: load.has_named_users(),
        repetition,
        names: requests.labels.texts().to_vec(),
        structure,
        limits,
    };
    let system = System {
        profile: load.profile,
        work_count: replayed.structure.request_count,
        round_s: Some(replayed.structure.latency.mean),
        samples: vec![NamedSample { name: "request".into(), seconds: replayed.structure.latencies.clone() }],
        replay: Some(Box::new(replayed)),
        ..System::without_steps(WorkKind::Workflows, load.arrivals)
    };
    let scenario = ImportedScenario::of(&system, &record.source(), table_name);
    let backtest = match holdout {
        Holdout::Separate(mut other) => {
            let (_, holdout) = Requests::of(&mut other)?;
            record.notes.append(&mut other.notes);
            backtest::backtest(&system, &scenario, &[], &holdout, &other.names, table_name)?
        }
        Holdout::End(fraction) => {
            let busiest = recordings.into_iter().nth(load.busiest).expect("the busiest recording exists");
            let test = EndTest { requests: &requests, deck: &deck, system: &system, scenario: &scenario };
            test.run(busiest, fraction, &record, table_name)?
        }
    };
    Ok(Imported { record, system, scenario, backtest })
}

/// A backtest at the end of a recording, which replays only the other requests.
struct EndTest<'a> {
    requests: &'a Requests,
    deck: &'a Deck,
    system: &'a System,
    scenario: &'a ImportedScenario,
}

impl EndTest<'_> {
    fn run(
        &self,
        recording: Recording,
        fraction: f64,
        record: &Record,
        table_name: &str,
    ) -> Result<Option<Backtest>, ImportError> {
        if recording.workflows.len() < HOLDOUT_WORKFLOWS_MIN || fraction == 0.0 {
            return Ok(None);
        }
        let span_count: usize = recording.workflows.iter().map(|workflow| workflow.span_count).sum();
        let (training, holdout) = recording.split(fraction.min(HOLDOUT_SPAN_COUNT_MAX / span_count as f64));
        let mut is_held_out = vec![false; self.requests.list.len()];
        holdout.workflows.iter().for_each(|workflow| is_held_out[workflow.request as usize] = true);
        let deck = self.deck.without(|request| is_held_out[request as usize]);
        if deck.sessions().next().is_none() {
            return Ok(None);
        }
        // The training requests may lack a span that a limit names, so one request with each name is kept.
        let deck = deck.with_all_names(self.deck, self.requests);
        let scenario =
            ImportedScenario { table: table::csv(self.requests, deck.sessions()), ..self.scenario.clone() };
        backtest::backtest(self.system, &scenario, &[training], &[holdout], &record.names, table_name)
    }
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
