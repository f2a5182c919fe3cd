//! Imports spans and transcripts as whole requests, which a scenario replays against explicit limits.

use crate::backtest::{self, EndTest};
use crate::error::ImportError;
use crate::limits::hosted;
use crate::limits::spans::{self, GivenLimits};
use crate::read::record::Record;
use crate::report::Imported;
use crate::requests::Requests;
use crate::requests::load::Load;
use crate::scenario::ImportedScenario;
use crate::system::jobs::NamedSample;
use crate::system::replay::{Deck, Replayed, Structure, caveats, table};
use crate::system::{System, WorkKind};

/// The most models to which a server is fitted.
const HOSTED_COUNT_MAX: usize = 8;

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
    let limits = spans::find(&mut requests, &load, given);
    let deck = Deck::of(&requests, &recordings, &load, &limits);
    record.notes.extend(deck.sampled_from.map(|count| {
        format!("the scenario replays a random sample of {} of the {count} requests", deck.cards.len())
    }));
    let structure = Structure::of(&requests, &deck);
    let unlimited =
        structure.models().map(|model| model.label).filter(|label| !caveats::is_limited(*label, &limits));
    let fitted = |label| Some((label, hosted::spans::fitted(&requests, label, record.known_server)?));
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
