//! Gives the texts of `--require` their meaning in `run`, `find` and `plan`.
//!
//! In every command, a bound on a metric merges into the scenario's requirements, and so defines the verdict and the
//! ceiling. Any other text is only checked. `run` checks each text, because they decide its exit code. A check must hold
//! in every queue and period. An undecided one fails, unless its mean holds and only replicates are lacking.

use std::collections::BTreeMap;

use ceiling_answer::answer::Bounds;
use ceiling_answer::session::{RunSettings, Session};
use ceiling_experiment::analysis::Verdict;
use ceiling_experiment::run::topologies_named;
use ceiling_report::report::{Judged, SweepStudy};
use ceiling_scenario::document::Mistake;
use ceiling_scenario::{Limit, Loaded};
use ceiling_search::judge::Support;
use toml::Value;

use super::files::input::Input;
use super::machine::memory::Capacity;
use super::terminal::exit::Failure;
use super::terminal::progress::Progress;

/// The requirements of a search or a plan that the scenario's `[ceiling]` cannot hold.
#[derive(Default)]
pub(super) struct Requirements {
    /// All limits of the topologies that have their own.
    own_limits: BTreeMap<usize, Vec<Limit>>,
    /// The entries of `require` that define no ceiling.
    checks: Vec<String>,
}

/// The verdict on a check.
pub(super) struct Checked {
    pub(super) requirement: String,
    pub(super) support: Support,
    pub(super) observed: String,
}

/// Loads the scenario of `input` again, with `texts` as further checks of the `topologies`, or of all.
pub(super) fn with_requirements(
    input: Input,
    texts: &[String],
    topologies: &[String],
) -> Result<Input, Failure> {
    if texts.is_empty() {
        return Ok(input);
    }
    let mut chosen = topologies_named(&input.base().scenario, topologies)?;
    chosen.retain(|_| !topologies.is_empty());
    let mut all = Vec::new();
    for text in texts {
        all.extend(entries(&input, text, &chosen, Failure::usage)?);
    }
    let sources = input.sources().clone().with_flag("--require ", &input.base().override_for_checks(&all));
    Ok(input.with_sources(sources)?)
}

impl Requirements {
    /// Merges the `texts` for a search of the `chosen` topologies. `input` gets the limits that are the same for all of
    /// those. `invalid` has the command's exit code.
    pub(super) fn merged(
        input: &mut Input,
        texts: &[String],
        chosen: &[usize],
        invalid: fn(String) -> Failure,
    ) -> Result<Requirements, Failure> {
        let mut checks = Vec::new();
        let mut limits = Vec::new();
        for text in texts {
            let is_chosen =
                |(named, _): &(Option<usize>, Limit)| named.is_none_or(|one| chosen.contains(&one));
            match input.base().file.limit_of_topology(text).filter(is_chosen) {
                Some(limit) => limits.push(limit),
                None => checks.extend(entries(input, text, chosen, invalid)?),
            }
        }
        let of = |topology: Option<usize>| -> Vec<Limit> {
            let own = limits.iter().filter(|(named, _)| named.is_none() || *named == topology);
            own.map(|(_, limit)| limit.clone()).collect()
        };
        let base = input.base();
        let all_of =
            |one: &usize| Limit::merged(&base.asked_of(*one).scenario.ceiling.limits, &of(Some(*one)));
        let mut own_limits: BTreeMap<usize, Vec<Limit>> =
            chosen.iter().map(|one| (*one, all_of(one))).collect();
        let shared = own_limits.values().next().filter(|first| own_limits.values().all(|own| own == *first));
        let common = shared.cloned().unwrap_or_else(|| of(None));
        if common != base.scenario.ceiling.limits {
            *input = input.with_limits(&Limit::stated_texts(&common))?;
        }
        own_limits.retain(|_, own| *own != input.base().scenario.ceiling.limits);
        Ok(Requirements { own_limits, checks })
    }

    /// Gives the topologies of `loaded` their own limits.
    pub(super) fn applied_to(&self, loaded: Loaded) -> Loaded {
        Loaded { own_limits: self.own_limits.clone(), ..loaded }
    }

    pub(super) fn has_checks(&self) -> bool {
        !self.checks.is_empty()
    }

    /// Runs the checks with `settings`, except those that name another agent count. `ceilings` has the known ones, by topology.
    pub(super) fn check(
        &self,
        input: &Input,
        settings: &[String],
        ceilings: &[(usize, Bounds)],
        progress: &Progress,
    ) -> Result<Vec<Checked>, Failure> {
        let mut all = Vec::new();
        // Each check replaces `require`, so its limits move to `[ceiling]`.
        let base = input.base();
        let limits = base.overrides_for_limits(&Limit::stated_texts(&base.scenario.ceiling.limits));
        let without_checks = limits.iter().map(String::as_str).chain(["expect=[]", "claim=[]"]);
        let without_checks = input.sources().clone().with_overrides(without_checks);
        for entry in &self.checks {
            let require = format!("require={}", Value::from(vec![entry.as_str()]));
            let sources = without_checks.clone().with_override(&require);
            let with_settings =
                input.with_sources(sources.clone().with_overrides(settings.iter().map(String::as_str)));
            let study = with_settings.or_else(|_| input.with_sources(sources))?;
            Capacity::for_plan(&study, &Session::new(&study).plan(&RunSettings::default())?)?;
            progress.begin_search(entry);
            let runs = progress.session(&study).run_checks(ceilings)?;
            let results = SweepStudy::new(&study.loaded, &runs);
            all.extend(results.judged().iter().map(|judged| Checked::of(judged, &results)));
        }
        Ok(all)
    }
}

impl Checked {
    fn of(judged: &Judged<'_>, results: &SweepStudy<'_>) -> Checked {
        let support = match judged.judgement.verdict {
            Verdict::Holds => Support::Supported,
            Verdict::DoesNotHold => Support::Unsupported,
            _ => Support::Unknown,
        };
        Checked {
            requirement: judged.check.says.clone(),
            support,
            observed: judged.observed(results.rate_unit()),
        }
    }

    /// Such as `✓ hub ceiling >= 200: 246 ± 2`, with the marks of `run`.
    pub(super) fn sentence(&self) -> String {
        let mark = match self.support {
            Support::Supported => '✓',
            Support::Unsupported => '✗',
            Support::Unknown => '?',
        };
        format!("{mark} {}: {}", self.requirement, self.observed)
    }
}

/// The entries of `require` that apply `text` to the `chosen` topologies, or to all if there are none.
fn entries(
    input: &Input,
    text: &str,
    chosen: &[usize],
    invalid: fn(String) -> Failure,
) -> Result<Vec<String>, Failure> {
    let loaded = input.base();
    let names: Vec<&str> = chosen.iter().map(|index| loaded.file.topology[*index].name.as_str()).collect();
    loaded.requirement_entries(text, &names).map_err(|error: Mistake| {
        invalid(format!("--require {text:?}: {}", error.message()))
            .help(error.help_text().unwrap_or_default())
    })
}
