//! What a scenario knows about the system from which it was imported.

use ceiling_core::metrics::ResourceLoad;

use crate::file::ScenarioFile;
use crate::file::origin::{EvidenceCheck, OriginFile};
use crate::file::recording::CaveatFile;

/// The load at which a system was recorded, and the warnings and assumptions of its import.
#[derive(Clone, Debug, Default)]
pub struct Origin {
    /// The users or agents if the load grows with their number, and otherwise the requests per second at the peak.
    pub load: Option<f64>,
    /// What every answer repeats.
    pub caveats: Vec<CaveatFile>,
    /// The table as it is written.
    pub written: OriginFile,
}

impl Origin {
    pub(crate) fn of(file: &ScenarioFile) -> Origin {
        let (recording, origin) = (file.recording.as_ref(), file.origin.as_ref());
        let peak = file.workload.phase.iter().map(|phase| phase.load.get()).reduce(f64::max).unwrap_or(1.0);
        let of_origin = origin.and_then(|one| {
            one.rate.map(|rate| rate.as_hz() * peak).or(one.agents.map(|count| count.get().into()))
        });
        let caveats =
            recording.iter().flat_map(|one| &one.caveat).chain(origin.iter().flat_map(|one| &one.caveat));
        Origin {
            load: recording.and_then(|one| Some(one.load?.get())).or(of_origin),
            caveats: caveats.cloned().collect(),
            written: origin.cloned().unwrap_or_default(),
        }
    }

    /// Whether the input may overstate the work of each request, so that no ceiling and no size follows from it.
    pub fn may_overstate_work(&self) -> bool {
        self.caveats.iter().any(|one| one.underestimates && one.fails == Some(EvidenceCheck::Complete))
    }
}

impl CaveatFile {
    /// Whether the caveat is a warning, or an assumption about `bottleneck`.
    pub fn applies(&self, bottleneck: Option<&ResourceLoad>) -> bool {
        self.about
            .as_ref()
            .is_none_or(|about| bottleneck.is_some_and(|load| [load.name(), load.id.owner()].contains(about)))
    }
}
