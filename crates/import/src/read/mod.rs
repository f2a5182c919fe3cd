//! The first stage: reads files into a [`Record`].

mod clock;
mod fields;
pub(crate) mod formats;
pub(crate) mod input;
mod privacy;
pub(crate) mod record;
mod repair;
pub(crate) mod vocabulary;

use std::path::PathBuf;

pub(crate) use self::clock::Clock;
use self::formats::ReadOptions;
pub(crate) use self::privacy::aliases::has_alias;
pub use self::privacy::aliases::{Alias, NAMES_ATTRIBUTE, revealed};
pub use self::privacy::without_credentials;
pub use self::privacy::words::words_of;
pub(crate) use self::privacy::{model_name, public_name, public_span_name, service_stem, without_formula};
use self::record::{KnownServer, Record};
pub use self::repair::repaired_json;
use crate::error::ImportError;

/// Reads `files`. The values of `known_server` take precedence over those in the files. `worker_count` is the stated
/// number of requests that run at once.
pub(crate) fn record(
    files: &[PathBuf],
    options: &ReadOptions,
    known_server: KnownServer,
    worker_count: Option<u32>,
    is_anonymous: bool,
) -> Result<Record, ImportError> {
    let mut record = Record { is_anonymous, ..Record::default() };
    input::read(files, options, &mut record)?;
    record::place_lone_times(worker_count, &mut record);
    record.known_server = known_server.or(record.known_server);
    record::remove_repeated_jobs(&mut record);
    record::remove_unlike_tests(&mut record);
    vocabulary::complete(options.request.as_deref(), &mut record);
    if record.table.is_some() && record.file_count > 1 {
        record.refuse("a table of measurements cannot be combined with other files", "pass one table alone");
    }
    if let Some((message, help)) = record.refusal.take() {
        return Err(ImportError::file(record.formats.join(", "), message, &help));
    }
    if record.spans.is_empty() && record.loads.is_empty() && record.table.is_none() {
        return Err(ImportError::NothingUsed { counts: record.counts_with_times() });
    }
    Ok(record)
}
