//! Gives the texts of `--require` their meaning in `run`, `find` and `plan`.
//!
//! In `run`, each is a check. In `find` and `plan`, a bound on a metric defines the ceiling, and any other text is checked
//! as in `run`. A check must hold in every queue and period. An undecided one fails, unless its mean holds and only
//! replicates are lacking.

use std::collections::BTreeMap;

use ceiling_answer::answer::Bounds;
use ceiling_answer::session::{RunSettings, Session};
use ceiling_experiment::analysis::Verdict;
use ceiling_experiment::run::topologies_named;
use ceiling_report::report::{Judged, SweepStudy};
use ceiling_scenario::Limit;
use ceiling_scenario::document::Mistake;
use ceiling_scenario::migrate;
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
    pub(super) own_limits: BTreeMap<usize, Vec<Limit>>,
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
    let mut all = input.base().file.require.clone();
    for text in texts {
        all.extend(entries(&input, text, &chosen, Failure::usage)?);
    }
    with_list(&input, "require", all)
}

/// Whether `text` bounds a metric of all work in every topology.
pub(super) fn is_common_limit(text: &str) -> bool {
    Limit::from_text(text).is_ok()
}

impl Requirements {
    /// Sorts the `texts` for a search of the `chosen` topologies. `input` has the common limits among them already, and
    /// gets the others too if they are the same for all chosen topologies. `invalid` has the command's exit code.
    pub(super) fn sorted(
        input: &mut Input,
        texts: &[String],
        chosen: &[usize],
        invalid: fn(String) -> Failure,
    ) -> Result<Requirements, Failure> {
        let common: Vec<Limit> = texts.iter().filter_map(|text| Limit::from_text(text).ok()).collect();
        let mut sorted = Requirements::default();
        for text in texts.iter().filter(|text| !is_common_limit(text)) {
            let is_chosen =
                |(topology, _): &(Option<usize>, Limit)| topology.is_none_or(|one| chosen.contains(&one));
            match input.base().limit_of_topology(text).filter(is_chosen) {
                Some((named, limit)) => {
                    for topology in chosen.iter().filter(|one| named.is_none_or(|named| named == **one)) {
                        sorted
                            .own_limits
                            .entry(*topology)
                            .or_insert_with(|| common.clone())
                            .push(limit.clone());
                    }
                }
                None => sorted.checks.extend(entries(input, text, chosen, invalid)?),
            }
        }
        let of_first = sorted.own_limits.values().next();
        if let Some(limits) =
            of_first.filter(|_| chosen.iter().all(|one| sorted.own_limits.get(one) == of_first))
        {
            let key = migrate::stored_path("ceiling.requirements");
            *input = with_list(input, &key, limits.iter().map(Limit::to_string).collect())?;
            sorted.own_limits.clear();
        }
        Ok(sorted)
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
        for entry in &self.checks {
            let require = format!("require={}", Value::from(vec![entry.as_str()]));
            let sources = input.sources().clone().with_overrides(["expect=[]", "claim=[]", &require]);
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

fn with_list(input: &Input, key: &str, texts: Vec<String>) -> Result<Input, Failure> {
    let sources = input.sources().clone().with_flag("--require ", &format!("{key}={}", Value::from(texts)));
    Ok(input.with_sources(sources)?)
}
