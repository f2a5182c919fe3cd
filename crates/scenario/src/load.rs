//! Loads a scenario into its parsed file, its validated form, and its expectations and claims.

use std::borrow::Cow;
use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Share;
use ceiling_core::random::Distribution;

use super::Scenario;
use super::check::{REQUIRE, ScenarioCheck};
use super::cpu::hub_of;
use super::document::{Draft, Mistake, Mistakes, Sources};
use super::file::ScenarioFile;
use super::file::cpu::ResultFile;
use super::file::workload::ArrivalsFile;
use super::files::ScenarioFiles;
use super::limit::Limit;
use super::migrate;
use super::requirement::{Quantity, is_of_recovery};
use super::resolve::checks::checks;
use super::resolve::requirements::checked;
use super::resolve::resolve;
use super::sweep::load::{Checked, check};

const LIMITS_KEY: &str = "ceiling.requirements";

/// A validated scenario, with the parsed file that it came from.
#[derive(Clone, Debug)]
pub struct Loaded {
    /// The parsed file, with all defaults filled in. The path of its trace is reduced to the file name.
    pub file: ScenarioFile,
    /// The validated scenario, ready to run.
    pub scenario: Scenario,
    /// The expectations, followed by the claims. They do not affect the simulation.
    pub checks: Vec<ScenarioCheck>,
    /// All limits of each topology that a requirement names. The others have those of the scenario.
    pub own_limits: BTreeMap<usize, Vec<Limit>>,
}

/// Whether a reading of a scenario validates the entries of `require` as checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Required {
    AsChecks,
    /// For a combination or a variation, which may lack the agent counts that a check names.
    OnlyAsLimits,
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
        required: Required,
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
            let checks = if required == Required::AsChecks { checks(&file, findings) } else { Vec::new() };
            let scenario = resolve(&file, default_name, findings, files)?;
            let own_limits = own_limits(&file, &scenario);
            file.name = Some(scenario.name.clone());
            // The resolved text then has the same limits without its checks.
            if !file.required_limits(None).is_empty() {
                file.ceiling.get_or_insert_default().requirements =
                    Limit::stated_texts(&scenario.ceiling.limits);
            }
            if required == Required::OnlyAsLimits {
                file.require = if own_limits.is_empty() { Vec::new() } else { file.required_bounds() };
            }
            Some(Loaded { file, scenario, checks, own_limits })
        })
    }

    /// The scenario with the limits of one topology.
    pub fn asked_of(&self, topology: usize) -> Cow<'_, Loaded> {
        let mut asked = Cow::Borrowed(self);
        if let Some(limits) = self.own_limits.get(&topology) {
            asked.to_mut().scenario.ceiling.limits.clone_from(limits);
        }
        asked
    }

    /// The limits of the `topologies`. Each has a prefix for its label, such as `hub, spine: `, unless all of them have it.
    pub fn limits_of(&self, topologies: &[usize]) -> Vec<(String, &Limit)> {
        let of = |topology: &usize| self.own_limits.get(topology).unwrap_or(&self.scenario.ceiling.limits);
        let mut all: Vec<(String, &Limit)> = Vec::new();
        for limit in topologies.iter().flat_map(of) {
            let owners = topologies.iter().filter(|topology| of(topology).contains(limit));
            let names: Vec<&str> = owners.map(|one| self.scenario.topologies[*one].name.as_str()).collect();
            let prefix =
                if names.len() == topologies.len() { String::new() } else { names.join(", ") + ": " };
            if all.iter().all(|(_, known)| *known != limit) {
                all.push((prefix, limit));
            }
        }
        all
    }

    /// All that the ceilings meet. A requirement on one topology starts with its name.
    pub fn question(&self) -> Vec<String> {
        let mut all = self.scenario.question();
        for (topology, limits) in &self.own_limits {
            let name = &self.scenario.topologies[*topology].name;
            all.extend(limits.iter().map(|limit| format!("{name}: {limit}")));
        }
        all
    }

    /// Returns the path of the replayed trace, as written in the scenario.
    pub(super) fn trace(&self) -> Option<&str> {
        match &self.file.workload.arrivals {
            ArrivalsFile::Trace(trace) => trace.file.as_deref(),
            _ => None,
        }
    }

    /// The paths of the logs that single kinds replay, as written in the scenario.
    pub(super) fn kind_logs(&self) -> impl Iterator<Item = String> {
        self.file.workload.kind.iter().filter_map(|kind| match &kind.arrivals {
            Some(ArrivalsFile::Trace(log)) => log.file.clone(),
            _ => None,
        })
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
        crate::resolve::workers::state_single_agents(&mut file, &self.scenario);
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

    /// The overrides that merge further requirements into the scenario's: bounds on metrics, and `recovers`. Loading them
    /// reports any other text.
    pub fn overrides_for_limits(&self, further: &[String]) -> Vec<String> {
        let parse = |text: &String| self.file.limit_of_topology(text);
        // `ceiling.requirements` cannot name a topology, and a sweep over it would replace the override.
        let mut swept =
            self.file.sweep.iter().flat_map(|sweep| &sweep.axis).flat_map(|axis| axis.key.standard());
        let needs_require = further.iter().filter_map(parse).any(|(named, _)| named.is_some())
            || swept.any(|key| LIMITS_KEY.starts_with(&key) || key.starts_with(LIMITS_KEY));
        let is_entry = |text: &String| is_of_recovery(text) || (needs_require && parse(text).is_some());
        let (entries, bounds): (Vec<String>, Vec<String>) = further.iter().cloned().partition(is_entry);
        let later: Vec<Limit> = bounds.iter().filter_map(parse).map(|(_, limit)| limit).collect();
        let scenario = &self.scenario;
        let mut all = Limit::stated_texts(&Limit::merged(scenario, &scenario.ceiling.limits, &later));
        all.extend(bounds.iter().filter(|text| parse(text).is_none()).cloned());
        // Results store the text of each override.
        let listed = list_override(&migrate::stored_path(LIMITS_KEY), all);
        let required = [self.file.required_despite(further), entries].concat();
        let required = (required != self.file.require).then(|| list_override(REQUIRE, required));
        (!bounds.is_empty()).then_some(listed).into_iter().chain(required).collect()
    }

    /// The override that merges further `entries` into `require`.
    pub fn override_for_checks(&self, entries: &[String]) -> String {
        list_override(REQUIRE, [&self.file.required_despite(entries), entries].concat())
    }

    /// The entries of `require` that apply `text` to the `chosen` topologies, or to all if there are none.
    ///
    /// # Errors
    /// Fails if `text` is no valid requirement on this scenario. The error has no location.
    pub fn requirement_entries(&self, text: &str, chosen: &[&str]) -> Result<Vec<String>, Mistake> {
        let requirement = checked(text, &self.file)?;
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

/// The limits of the topologies for which `require` changes those of `scenario`.
fn own_limits(file: &ScenarioFile, scenario: &Scenario) -> BTreeMap<usize, Vec<Limit>> {
    let of_all = file.required_limits(None);
    let own = |topology: usize| {
        let required = file.required_limits(Some(topology));
        if required == of_all {
            return None;
        }
        let alone = scenario.changed(|copy| copy.topologies = vec![scenario.topologies[topology].clone()]);
        Some((topology, Limit::merged(&alone, &scenario.ceiling.limits, &required)))
    };
    (0..file.topology.len()).filter_map(own).collect()
}

fn list_override(key: &str, entries: Vec<String>) -> String {
    format!("{key}={}", toml::Value::from(entries))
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
