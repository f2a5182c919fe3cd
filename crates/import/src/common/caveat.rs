//! A warning or an assumption of an import.

use ceiling_scenario::EvidenceCheck;
use ceiling_search::judge::StoredCaveat;

/// A warning or an assumption, which the scenario stores so that every answer can repeat it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct ImportCaveat {
    /// What is wrong or assumed, as a clause.
    pub(crate) what: String,
    /// What to do about it, as a clause in the imperative.
    pub(crate) remedy: String,
    /// For an assumption: the resource that it concerns. A warning concerns every answer.
    pub(crate) about: Option<String>,
    /// Whether the capacity may be too high by an unknown amount, or too low.
    pub(crate) overestimates: bool,
    pub(crate) underestimates: bool,
    /// Whether requests failed without a cause in the scenario.
    pub(crate) has_failures: bool,
    /// Whether the recording has waits that the scenario lacks, or lacks some that it has.
    pub(crate) is_unexplained: bool,
    /// The check that every forecast fails for this reason.
    pub(crate) fails: Option<EvidenceCheck>,
    /// The rate up to which that check passes nevertheless.
    pub(crate) passing_hz: Option<f64>,
}

impl ImportCaveat {
    pub(crate) fn warning(what: impl Into<String>, remedy: impl Into<String>) -> ImportCaveat {
        ImportCaveat { what: what.into(), remedy: remedy.into(), ..ImportCaveat::default() }
    }

    pub(crate) fn overestimating(self) -> ImportCaveat {
        ImportCaveat { overestimates: true, ..self }
    }

    pub(crate) fn unexplained(self) -> ImportCaveat {
        ImportCaveat { is_unexplained: true, ..self }
    }

    pub(crate) fn failing(self, check: EvidenceCheck) -> ImportCaveat {
        ImportCaveat { fails: Some(check), ..self }
    }

    /// The caveat as sentences.
    pub(crate) fn text(&self) -> String {
        StoredCaveat::text(self.about.is_some() && self.fails.is_none(), &self.what, &self.remedy)
    }
}
