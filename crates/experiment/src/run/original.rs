//! Loads a scenario's text again with further overrides.

use std::ffi::OsStr;
use std::path::Path;

use ceiling_scenario::document::Sources;
use ceiling_scenario::{ArrivalsFile, Loaded, LoadedSweep};

/// The text to which a variant applies its settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Text {
    /// The user's own, in which other values follow the changed ones. A sweep with several combinations is resolved.
    AsWritten,
    /// One that has all defaults, so that each can be changed.
    Resolved,
}

/// One combination of a scenario file.
#[derive(Clone, Copy)]
pub struct Original<'a> {
    /// The file's text and overrides.
    pub(crate) sources: &'a Sources,
    /// All its combinations.
    pub sweep: &'a LoadedSweep,
    /// The combination.
    pub loaded: &'a Loaded,
}

impl Original<'_> {
    /// Loads the combination with `settings`, and without its checks. Returns `None` if the result is invalid.
    pub(crate) fn load(self, text: Text, settings: &[String]) -> Option<Loaded> {
        let sources = match text {
            Text::AsWritten if self.sweep.combination_count() == 1 => self.as_written(),
            _ => self.resolved_without_checks()?,
        };
        self.sweep.load_variation(sources.with_overrides(settings.iter().map(String::as_str)))
    }

    /// Like `load`, but keeps the original's requirements and the bounds of its search.
    pub fn with(self, text: Text, settings: &[String]) -> Option<Loaded> {
        let mut varied = self.load(text, settings)?;
        // A front end may have changed the question after loading, such as to fit the agents into memory.
        let own = std::mem::replace(&mut varied.scenario.ceiling, self.loaded.scenario.ceiling.clone());
        // The deadline of a backlog is a requirement.
        let deadline = |loaded: &Loaded| loaded.file.workload.backlog.and_then(|backlog| backlog.deadline);
        if deadline(&varied) != deadline(self.loaded) {
            varied.scenario.ceiling.limits = own.limits;
        }
        Some(varied)
    }

    /// The user's text, with the values of the only combination as overrides.
    fn as_written(self) -> Sources {
        let mut sources = self.sources.clone();
        for (axis, value) in self.sweep.axes().iter().zip(self.sweep.values(0)) {
            for key in axis.keys.all() {
                sources = sources.with_override(&format!("{key}={}", value.toml()));
            }
        }
        sources
    }

    /// The checks may refer to agent counts and sweep values that a combination does not have.
    fn resolved_without_checks(self) -> Option<Sources> {
        let mut loaded = self.loaded.clone();
        loaded.file.expect.clear();
        loaded.file.claim.clear();
        loaded.file.range.clear();
        Original { loaded: &loaded, ..self }.resolved()
    }

    /// Serializes the combination. The resolved form names its trace without a directory, so this restores the path.
    pub(crate) fn resolved(self) -> Option<Sources> {
        let sources = Sources::from_text(self.sources.name(), self.loaded.as_toml());
        let ArrivalsFile::Trace(trace) = &self.loaded.file.workload.arrivals else { return Some(sources) };
        let is_same_trace =
            |file: &&String| Path::new(file.as_str()).file_name() == trace.file.as_ref().map(OsStr::new);
        let file = self.sweep.traces().iter().find(is_same_trace)?;
        Some(sources.with_override(&format!("workload.arrivals.trace.file={file:?}")))
    }
}
