//! Keeps the recorded times beside a scenario, so that a limit that is given later has the same effect as one given to the import.
//!
//! The table of a scenario has durations without the waits for the known limits. A further limit explains further waits, which only
//! the recorded times show. The import therefore runs again with and without that limit, and the differences between the two
//! scenarios are applied to the user's.
//!
//! Load tests and recordings of more than 250,000 spans get no timeline. Without one, `--set` removes no waits.

use std::io::Read;
use std::path::Path;

use ceiling_experiment::run::Study;
use ceiling_scenario::FilesIn;
use ceiling_scenario::document::Sources;
use ceiling_tables::reopen;
use toml::Value;

use crate::backtest::BacktestRun;
use crate::error::ImportError;
use crate::import::Import;
use crate::limits::Given;
use crate::read::record::{KnownServer, Record};
use crate::requests::Workload;
use crate::summary::GENERATED;

/// The first bytes of a timeline file, with its version. A file with another header counts as missing.
const HEADER: &[u8] = b"ceiling timeline 1\n";
/// The most spans of a timeline.
const SPAN_COUNT_MAX: usize = 250_000;
/// Neither a timeline nor a table is larger.
const BYTE_COUNT_MAX: u64 = 1 << 28;

/// What a timeline stores, in this order. The client and the tested server follow. All fields are stored by their position, so a new
/// one in any of these types needs a new `HEADER`.
#[derive(serde::Deserialize)]
struct Contents {
    workload: Workload,
    given: Given,
    known_server: KnownServer,
}

/// The outcome of [`refitted`].
pub enum Refit {
    /// No further limit is given, or the scenario was not imported from a recording.
    Unneeded,
    /// The timeline is missing or damaged, or does not belong to the table.
    Impossible,
    /// The scenario with the further limits.
    Done(Box<Study>),
}

/// The timeline of `workload`. It is empty for load tests, and for very many spans.
pub(crate) fn encode(workload: &Workload, given: &Given, known_server: KnownServer) -> Vec<u8> {
    if !workload.tests.is_empty() || workload.requests.nodes.len() > SPAN_COUNT_MAX {
        return Vec::new();
    }
    // A tuple is encoded like `Contents`, and needs no copy of the workload.
    let Ok(body) =
        postcard::to_allocvec(&(workload, given, known_server, given.client, &given.tested_server))
    else {
        return Vec::new();
    };
    [HEADER, &checksum(&body), &body].concat()
}

fn checksum(body: &[u8]) -> [u8; 8] {
    body.iter().fold(0, |sum, byte| ceiling_core::random::mixed(sum, (*byte).into())).to_le_bytes()
}

fn decode(timeline: &[u8]) -> Option<Contents> {
    let (sum, body) = timeline.strip_prefix(HEADER)?.split_first_chunk::<8>()?;
    let (mut contents, rest) =
        postcard::take_from_bytes::<Contents>(body).ok().filter(|_| *sum == checksum(body))?;
    if !rest.is_empty() {
        (contents.given.client, contents.given.tested_server) = postcard::from_bytes(rest).ok()?;
    }
    Some(contents)
}

/// Adds to an imported scenario the limits of `later`, and those of the provider that its overrides set. A new value for a
/// limit that the scenario already has is a change to the system, and no statement about the recording.
///
/// # Errors
/// If a limit does not fit the recording, such as a pool of spans that it does not have.
pub fn refitted(study: &Study, later: &Import) -> Result<Refit, ImportError> {
    let with_override = |import: Import, (_, assignment): (&str, &str)| {
        let (key, value) = assignment.split_once('=').unwrap_or_default();
        let is_limit = key.trim().starts_with("provider.");
        import.clone().with_setting(key, value).ok().filter(|_| is_limit).unwrap_or(import)
    };
    let sources = study.sources();
    let file = &study.base().file;
    let mut later = sources.changes().fold(later.clone(), with_override);
    if later.given != Given::default() {
        let written = toml::from_str::<Value>(sources.text()).ok();
        let has =
            |key: &str| written.as_ref().and_then(|all| key.split('.').try_fold(all, Value::get)).is_some();
        let has_agents = !has("recording.assumed_agents") && !has("origin.assumed.agents");
        later.given = later.given.without(|key| if key == "agents" { has_agents } else { has(key) });
    }
    let origin = file.origin.as_ref().filter(|_| later.given != Given::default());
    let timeline = origin.and_then(|origin| origin.timeline.as_deref());
    let Some((timeline, recording)) = timeline.zip(file.recording.as_ref()) else {
        let is_needed = origin.is_some_and(|origin| origin.reached.is_some());
        return Ok(if later.has_statements() || is_needed { Refit::Impossible } else { Refit::Unneeded });
    };
    let directory = study.path().parent().unwrap_or(Path::new(""));
    let read = |name: &str| {
        let mut bytes = Vec::new();
        reopen(&directory.join(name)).ok()?.take(BYTE_COUNT_MAX).read_to_end(&mut bytes).ok().map(|_| bytes)
    };
    let contents = read(timeline).and_then(|bytes| decode(&bytes));
    let table = read(&recording.file).and_then(|bytes| String::from_utf8(bytes).ok());
    let Some((contents, table)) = contents.zip(table) else { return Ok(Refit::Impossible) };
    let changed = refit(sources.text(), &recording.file, &table, contents, &later.given)?;
    let Some((text, table)) = changed else { return Ok(Refit::Impossible) };
    let plain = Sources::from_text(sources.name(), text);
    let sources = sources.changes().fold(plain, |all, (flag, assignment)| all.with_flag(flag, assignment));
    let files = FilesIn::new(directory).with_table(&recording.file, table.as_bytes());
    let study = Study::with_files(sources, study.path(), files);
    Ok(Refit::Done(Box::new(study.map_err(|error| ImportError::Scenario(error.to_string()))?)))
}

/// The scenario `text` and its `table` with the `later` limits.
fn refit(
    text: &str,
    table_name: &str,
    table: &str,
    Contents { workload, given, known_server }: Contents,
    later: &Given,
) -> Result<Option<(String, String)>, ImportError> {
    let scenario = |given: Given| {
        let mut workload = workload.clone();
        let mut record = Record { known_server, ..Record::default() };
        let trial = BacktestRun::fit(&mut workload, &given, &mut record, Vec::new(), table_name)?;
        let has_found = trial.system.limits.list.iter().any(crate::limits::Limit::is_measured);
        let backtest = if has_found { trial.against_end(crate::import::HOLDOUT_DEFAULT)? } else { None };
        Ok::<_, ImportError>(trial.concluded(backtest.as_ref(), &record).1)
    };
    let after = scenario(later.or(&given))?;
    let before = scenario(given)?;
    let Ok(own) = toml::from_str::<Value>(text) else { return Ok(None) };
    let Ok(base) = toml::from_str::<Value>(&before.text) else { return Ok(None) };
    let Ok(changed) = toml::from_str::<Value>(&after.text) else { return Ok(None) };
    let merged =
        merged(Some(&own), Some(&base), Some(&changed)).filter(|_| before.table.lines().eq(table.lines()));
    let merged = merged.and_then(|value| toml::to_string(&value).ok());
    Ok(merged.map(|text| (format!("{GENERATED}.\n{text}"), after.table)))
}

/// Applies the differences between `base` and `changed` to `own`. A value that the user has edited stays.
fn merged(own: Option<&Value>, base: Option<&Value>, changed: Option<&Value>) -> Option<Value> {
    match (own, changed) {
        _ if own == base => changed.cloned(),
        (Some(Value::Table(own)), Some(Value::Table(changed))) => {
            let value =
                |key: &str| merged(own.get(key), base.and_then(|base| base.get(key)), changed.get(key));
            let entries = own.keys().chain(changed.keys()).filter_map(|key| Some((key.clone(), value(key)?)));
            Some(Value::Table(entries.collect()))
        }
        (Some(Value::Array(own)), _) if own.iter().all(Value::is_table) => {
            let base = base.and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
            let changed = changed.and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
            // Tables correspond by their name, or else by their content.
            let identity = |one: &Value| one.get("name").unwrap_or(one).clone();
            let find =
                |all: &[Value], one| all.iter().find(|other| identity(other) == identity(one)).cloned();
            let all = own.iter().chain(changed.iter().filter(|one| find(own, one).is_none()));
            let element =
                |one| merged(find(own, one).as_ref(), find(base, one).as_ref(), find(changed, one).as_ref());
            Some(Value::Array(all.filter_map(element).collect()))
        }
        _ => own.cloned(),
    }
}
