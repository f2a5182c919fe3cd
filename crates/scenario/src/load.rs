//! Loads a scenario into its parsed file, its validated form, and its expectations and claims.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Share;
use ceiling_core::random::Distribution;

use super::Scenario;
use super::check::ScenarioCheck;
use super::cpu::hub_of;
use super::document::{Draft, Mistake, Mistakes, Sources};
use super::file::ScenarioFile;
use super::file::cpu::ResultFile;
use super::file::workload::ArrivalsFile;
use super::files::ScenarioFiles;
use super::limit::Limit;
use super::migrate;
use super::requirement::Quantity;
use super::resolve::checks::checks;
use super::resolve::requirements::checked;
use super::resolve::resolve;
use super::sweep::load::{Checked, check};

/// A validated scenario, with the parsed file that it came from.
#[derive(Clone, Debug)]
pub struct Loaded {
    /// The parsed file, with all defaults filled in. The path of its trace is reduced to the file name.
    pub file: ScenarioFile,
    /// The validated scenario, ready to run.
    pub scenario: Scenario,
    /// The expectations, followed by the claims. They do not affect the simulation.
    pub checks: Vec<ScenarioCheck>,
}

impl Loaded {
    /// Loads and validates a scenario. For a sweep, it returns the first combination. `default_name` is used if the
    /// scenario has no `name`.
    ///
    /// # Errors
    /// Returns all errors at once, from all combinations.
    pub fn from_sources(
        sources: Sources,
        default_name: &str,
        files: &mut dyn ScenarioFiles,
    ) -> Result<Loaded, Mistakes> {
        let Checked { first, .. } = check(sources, default_name, files)?;
        Ok(first)
    }

    pub(super) fn from_draft(
        draft: Draft<ScenarioFile>,
        default_name: &str,
        files: &mut dyn ScenarioFiles,
    ) -> Result<Loaded, Mistakes> {
        draft.finish(|written, findings| {
            let mut file = written.clone();
            if findings.is_empty_table("workload.problems") {
                make_problems_unique(&mut file);
            }
            file.workload.disable_default_arrivals();
            super::defaults::adjust(&mut file, findings);
            super::presets::apply(&mut file, findings);
            super::sweep::input_ranges::mistakes(&file).into_iter().for_each(|error| findings.report(error));
            let checks = checks(&file, findings);
            let scenario = resolve(&file, default_name, findings, files)?;
            file.name = Some(scenario.name.clone());
            Some(Loaded { file, scenario, checks })
        })
    }

    /// Returns the path of the replayed trace, as written in the scenario.
    pub(super) fn trace(&self) -> Option<&str> {
        match &self.file.workload.arrivals {
            ArrivalsFile::Trace(trace) => trace.file.as_deref(),
            _ => None,
        }
    }

    /// Removes the directory from the trace's path, because results must not depend on it.
    pub(super) fn without_directories(mut self) -> Self {
        if let ArrivalsFile::Trace(trace) = &mut self.file.workload.arrivals
            && let Some(file) = &mut trace.file
            && let Some(name) = std::path::Path::new(&*file).file_name()
        {
            *file = name.to_string_lossy().into_owned();
        }
        self
    }

    /// Returns the scenario as TOML, with all defaults filled in. Loading that text gives the same scenario. It omits the
    /// values that follow from the work for each result, so that they follow an override of it too.
    /// Keys have the spellings in which they are stored.
    pub fn as_toml(&self) -> String {
        let mut file = self.file.clone();
        // A hub's `result` is not optional, so an impossible time marks the lines to drop.
        let marker = SimDuration::MAX;
        for topology in &mut file.topology {
            let stated = topology
                .result
                .as_ref()
                .or(file.workload.result.as_ref())
                .and_then(|result| result.cpu.as_ref());
            let hub = hub_of(&mut topology.coordination).filter(|hub| Some(&hub.result) == stated);
            hub.into_iter().for_each(|hub| hub.result = Distribution::Constant(marker));
            topology.result.iter_mut().for_each(ResultFile::forget_preset_values);
        }
        file.workload.result.iter_mut().for_each(ResultFile::forget_preset_values);
        migrate::stored_text(&file.to_toml()).replace(&format!("\nresult = \"{marker}\"\n"), "\n")
    }

    /// The topology, if any, and the limit of a requirement such as `"hub p95 latency < 60 s"`. Returns `None` for any other form.
    pub fn limit_of_topology(&self, text: &str) -> Option<(Option<usize>, Limit)> {
        checked(text, &self.file, true).ok()?.limit_of_topology()
    }

    /// The entries of `require` that apply `text` to the `chosen` topologies, or to all if there are none.
    ///
    /// # Errors
    /// Fails if `text` is no valid requirement on this scenario. The error has no location.
    pub fn requirement_entries(&self, text: &str, chosen: &[&str]) -> Result<Vec<String>, Mistake> {
        let requirement = checked(text, &self.file, false)?;
        if requirement.quantity == Quantity::RecoveryCeiling && !self.scenario.grows_with_agents() {
            return Err(
                Mistake::new("the load is fixed, so there is no ceiling").help("require \"recovers\"")
            );
        }
        if requirement.quantity == Quantity::Ceiling && !self.scenario.grows_with_agents() {
            return Err(Mistake::new("the load is fixed, so there is no ceiling")
                .help("require \"peak utilization <= 80 % at N agents\""));
        }
        let other = requirement.other.map(|other| self.file.topology[other].name.as_str());
        let own: Vec<&&str> = chosen.iter().filter(|name| Some(**name) != other).collect();
        Ok(match requirement.topology {
            None if !own.is_empty() => {
                own.iter().map(|name| format!("{name}: {}", requirement.text)).collect()
            }
            _ => vec![requirement.text],
        })
    }
}

/// Handles an empty `[workload.problems]` table. It does not ask for repeated work, which would speed up agents that
/// remember their own outcomes. So every problem is new, unless a topology has a learning strategy that needs the
/// default catalog.
fn make_problems_unique(file: &mut ScenarioFile) {
    let learns = file.topology.iter().any(|topology| topology.learning.needs_problems());
    if let Some(problems) = file.workload.problems.as_mut().filter(|_| !learns) {
        problems.new = Share::ONE;
    }
}
