//! Reads one side of a comparison, and pairs its results with those of the other.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use ceiling_compare::{Gate, RecordedStudy};
use ceiling_compare::{ResultPair, SavedCeilings, SavedResult};
use ceiling_core::quantities::listed;
use ceiling_report::report::{ResultsError, ScenarioSource, recorded_studies, saved_ceilings};

use crate::cli::reproduce::RUN_HASHES;
use crate::cli::terminal::exit::Failure;
use crate::cli::terminal::shell_quote;

/// The results in a directory, each with its name.
pub(super) struct Side {
    runs: Vec<(String, RecordedStudy)>,
    ceilings: Vec<(SavedCeilings, ScenarioSource)>,
}

impl Side {
    /// Reads the results in `directory`. Fails if there are none, unless they `may_be_missing`.
    pub(super) fn read(directory: &Path, may_be_missing: bool) -> Result<Side, Failure> {
        let runs = recorded_studies(directory);
        let ceilings = match (&runs, saved_ceilings(directory)) {
            (Ok(_) | Err(ResultsError::Missing { .. }), Err(error)) => {
                return Err(unreadable(&error, directory));
            }
            (_, ceilings) => ceilings.unwrap_or_default(),
        };
        let runs = match runs {
            Err(ResultsError::Missing { .. }) if may_be_missing || !ceilings.is_empty() => Vec::new(),
            read => read.map_err(|error| unreadable(&error, directory))?,
        };
        Ok(Side { runs, ceilings })
    }

    /// The names of the topologies, sorted.
    pub(super) fn topologies(&self) -> Vec<&str> {
        let of_runs =
            self.runs.iter().flat_map(|(_, study)| &study.cells).map(|cell| cell.key.topology.as_str());
        let mut known: Vec<&str> =
            of_runs.chain(self.ceilings.iter().flat_map(|(saved, _)| saved.topologies())).collect();
        known.sort_unstable();
        known.dedup();
        known
    }

    /// Keeps only `topology`, under the `name` that both sides use.
    pub(super) fn of_topology(mut self, topology: &str, name: &str) -> Result<Side, Failure> {
        let known = self.topologies();
        if !known.contains(&topology) {
            let failure = Failure::usage(format!("the results have no topology `{topology}`"));
            return Err(if known.is_empty() {
                failure
            } else {
                failure.help(format!("use {}", listed(&known, "or")))
            });
        }
        for (_, study) in &mut self.runs {
            study.cells.retain(|cell| cell.key.topology == topology);
            study.cells.iter_mut().for_each(|cell| name.clone_into(&mut cell.key.topology));
        }
        self.runs.retain(|(_, study)| !study.cells.is_empty());
        let ceilings =
            self.ceilings.into_iter().map(|(saved, source)| (saved.of_topology(topology, name), source));
        Ok(Side { runs: self.runs, ceilings: ceilings.collect() })
    }

    fn by_name(self) -> BTreeMap<String, (SavedResult, ScenarioSource)> {
        let mut all: BTreeMap<String, (SavedResult, ScenarioSource)> = BTreeMap::new();
        for (name, runs) in self.runs {
            all.entry(name).or_default().0.runs = Some(runs);
        }
        for (ceilings, source) in self.ceilings {
            let own = all.entry(ceilings.name.clone()).or_default();
            own.0.ceilings = ceilings;
            own.1 = source;
        }
        all
    }
}

/// Pairs baseline and new results by name. If each side has exactly one, pairs them regardless of name. Also returns
/// the scenarios of each pair.
pub(super) fn pairs(base: Side, new: Side, gate: &Gate) -> (Vec<ResultPair>, Vec<[ScenarioSource; 2]>) {
    let [mut base, mut new] = [base, new].map(Side::by_name);
    if base.len() == 1 && new.len() == 1 {
        base = new.keys().cloned().zip(base.into_values()).collect();
    }
    let names: BTreeSet<String> = base.keys().chain(new.keys()).cloned().collect();
    let pair = |name: String| {
        let [(mut before, of_base), (after, of_new)] =
            [&mut base, &mut new].map(|side| side.remove(&name).unwrap_or_default());
        before.follow_rename(&after);
        (ResultPair::new(name, [before, after], of_base.is_same(&of_new), gate), [of_base, of_new])
    };
    names.into_iter().map(pair).unzip()
}

fn unreadable(error: &ResultsError, directory: &Path) -> Failure {
    let path = shell_quote::path(directory);
    let help = if directory.join(RUN_HASHES).exists() {
        format!("this directory has only the hashes of its runs; `ceiling reproduce {path}` writes the runs")
    } else {
        format!("pass the directory that `ceiling run … --out {path}` writes")
    };
    match error {
        ResultsError::Missing { .. } | ResultsError::Unreadable { .. } => {
            Failure::input_output(error).help(help)
        }
        ResultsError::Invalid { .. } => Failure::invalid(error).help(help),
    }
}
