//! Gives the texts of `--require` their meaning in a search and in a plan, for every front end.
//!
//! A bound on a metric merges into the scenario's requirements, and so defines the verdict and the ceiling. Any other
//! text is only checked, as `run` checks it.

use ceiling_answer::answer::Bounds;
use ceiling_answer::plan::{CapacityPlan, PlanRequest};
use ceiling_answer::session::{RequestError, Session};
use ceiling_experiment::analysis::Verdict;
use ceiling_experiment::run::{Study, StudyError, topologies_named};
use ceiling_scenario::{Loaded, is_of_recovery};
use ceiling_search::judge::Support;
use toml::Value;

use crate::data::verdicts::Judged;
use crate::studies::SweepStudy;

/// Where a check that runs alone stands in its scenario.
const CHECK_PATH: &str = "require[0]";

/// A study with further requirements.
pub struct Requirements {
    /// The study, with those that are limits.
    pub study: Study,
    /// The others, as entries of `require`.
    checks: Vec<String>,
}

/// The verdict on a requirement that defines no ceiling.
pub struct Checked {
    /// Its text, with its topology.
    pub requirement: String,
    /// Whether it holds.
    pub support: Support,
    /// The measured value, and what else decides.
    pub observed: String,
}

/// Gets the study and the text of each check before it runs, and may reject it.
pub type OnCheck<'a, E> = &'a dyn Fn(&Study, &str) -> Result<(), E>;

impl Requirements {
    /// Merges the `texts` for a search of the `chosen` topologies. A limit of another topology is also a check.
    ///
    /// # Errors
    /// Fails if a text is invalid.
    pub fn of_search(study: &Study, texts: &[String], chosen: &[usize]) -> Result<Self, RequestError> {
        let mut limits = Vec::new();
        let mut checks = Vec::new();
        for text in texts {
            let named = study.base().file.limit_of_topology(text).map(|(named, _)| named);
            limits.extend(named.map(|_| text.clone()));
            if named.is_none_or(|named| named.is_some_and(|one| !chosen.contains(&one))) {
                checks.extend(requirement_entries(study.base(), text, chosen)?);
            }
        }
        Ok(Requirements { study: study.with_limits(&limits)?, checks })
    }

    /// Merges the `texts` for the plan of `request`, which tests recovery by itself.
    ///
    /// # Errors
    /// Fails if a text or the topology is invalid.
    pub fn of_plan(study: &Study, texts: &[String], request: &PlanRequest) -> Result<Self, RequestError> {
        let named = topologies_named(&study.base().scenario, request.topology.as_slice());
        let topology = named.map_err(StudyError::Plan)?[0];
        let (recovers, others): (Vec<String>, Vec<String>) =
            texts.iter().cloned().partition(|text| is_of_recovery(text));
        Requirements::of_search(&study.with_limits(&recovers)?, &others, &[topology])
    }

    /// Plans the study with the means of `session`, and adds the verdicts on the checks at the target.
    ///
    /// # Errors
    /// Fails if the plan, a run or `on_check` fails.
    pub fn plan<E: From<RequestError>>(
        &self,
        session: Session<'_>,
        request: &PlanRequest,
        on_stage: &dyn Fn(&str),
        on_check: OnCheck<'_, E>,
    ) -> Result<CapacityPlan, E> {
        let mut plan = session.with_study(&self.study).plan_capacity(request, on_stage)?;
        let ceilings = Vec::from_iter(plan.firm_ceiling().map(|ceiling| (plan.topology, ceiling)));
        for one in self.check(session, 0, &plan.settings_at_target(), &ceilings, on_check)? {
            plan.require(&one.requirement, one.support, &one.observed);
        }
        Ok(plan)
    }

    /// Runs the checks on a combination with `settings`, except those that name another agent count. `ceilings` has the
    /// known ones, by topology.
    ///
    /// # Errors
    /// Fails if a run or `on_check` fails.
    pub fn check<E: From<RequestError>>(
        &self,
        session: Session<'_>,
        combination: usize,
        settings: &[String],
        ceilings: &[(usize, Bounds)],
        on_check: OnCheck<'_, E>,
    ) -> Result<Vec<Checked>, E> {
        let mut all = Vec::new();
        for entry in &self.checks {
            let study = self.with_check(entry, combination, settings).map_err(RequestError::Study)?;
            on_check(&study, entry)?;
            let runs =
                session.with_study(&study).run_checks(CHECK_PATH, ceilings).map_err(RequestError::Study)?;
            let results = SweepStudy::new(&study.loaded, &runs);
            let own = results.judged().into_iter().filter(|judged| judged.check.path == CHECK_PATH);
            all.extend(own.map(|judged| Checked::of(&judged, &results)));
        }
        Ok(all)
    }

    /// The combination with its limits, and with `entry` at `CHECK_PATH` in place of its other checks.
    fn with_check(&self, entry: &str, combination: usize, settings: &[String]) -> Result<Study, StudyError> {
        let has_sweep = !self.study.loaded.axes().is_empty();
        let study = &if has_sweep { self.study.at(combination)? } else { self.study.clone() };
        let entries = [vec![entry.to_owned()], study.base().file.required_bounds()].concat();
        let require = format!("require={}", Value::from(entries));
        let sources = study.sources().clone().with_overrides([&require, "expect=[]", "claim=[]"]);
        let with_settings = sources.clone().with_overrides(settings.iter().map(String::as_str));
        study.with_sources(with_settings).or_else(|_| study.with_sources(sources))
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
    pub fn sentence(&self) -> String {
        let mark = match self.support {
            Support::Supported => '✓',
            Support::Unsupported => '✗',
            Support::Unknown => '?',
        };
        format!("{mark} {}: {}", self.requirement, self.observed)
    }
}

/// The entries of `require` that apply `text` to the `chosen` topologies, or to all if there are none.
///
/// # Errors
/// Fails if `text` is no valid requirement on this scenario.
pub fn requirement_entries(
    loaded: &Loaded,
    text: &str,
    chosen: &[usize],
) -> Result<Vec<String>, RequestError> {
    let names: Vec<&str> = chosen.iter().map(|index| loaded.file.topology[*index].name.as_str()).collect();
    loaded.requirement_entries(text, &names).map_err(|error| {
        RequestError::usage(
            format!("--require {text:?}: {}", error.message()),
            error.help_text().unwrap_or_default(),
        )
    })
}
