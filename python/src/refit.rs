//! Adds limits to an imported scenario, as if its import had known them.

use std::sync::Arc;

use ceiling_experiment::run;
use ceiling_import::{Import, Refit, refitted};
use pyo3::prelude::*;

use crate::import::{Stated, value_error, with_stated};
use crate::study::{Study, load_error};

/// An imported scenario before any waits for later limits were removed. Each further limit starts from it again.
pub(crate) struct Unfitted {
    study: run::Study,
    /// The statements that were made since the import.
    later: Import,
}

/// Removes the waits for the limits that `stated` and the overrides of `current` add. Returns `None` if that needs the
/// recorded times, and they are missing.
pub(crate) fn with_later_limits(current: &Study, stated: Stated) -> PyResult<Option<Study>> {
    let Unfitted { study, later } = unfitted(current)?;
    let later = with_stated(later, stated)?;
    Ok(match refitted(&study, &later).map_err(value_error)? {
        Refit::Done(done) => Some(Study(Arc::new(*done), Some(Arc::new(Unfitted { study, later })))),
        Refit::Unneeded => Some(study.into()),
        Refit::Impossible => None,
    })
}

/// The scenario as it was imported, with all overrides of `current`.
fn unfitted(current: &Study) -> PyResult<Unfitted> {
    let Some(Unfitted { study, later }) = current.1.as_deref() else {
        return Ok(Unfitted { study: run::Study::clone(&current.0), later: Import::default() });
    };
    let changes = current.0.sources().changes().skip(study.sources().changes().count());
    let sources =
        changes.fold(study.sources().clone(), |sources, (flag, change)| sources.with_flag(flag, change));
    Ok(Unfitted { study: study.with_sources(sources).map_err(load_error)?, later: later.clone() })
}
