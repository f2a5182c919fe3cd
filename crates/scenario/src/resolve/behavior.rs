//! Validates the models, bodies, sessions and admission control, and fits the workload to them.

mod action_limits;
mod actions;
mod bodies;
mod call_sizes;
mod counts;
mod hosting;
mod models;
mod posts;
mod quotas;
mod recording;
mod recording_limits;
mod routes;
mod sessions;
mod steps;

use ceiling_model::swarm::{AdmissionConfig, Bodies, Models, SessionConfig};
use ceiling_model::workload::WorkloadPlan;

use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::files::ScenarioFiles;
use crate::recording::Recording;

/// The maximum number of models, and also of routes, quotas and bodies.
const TABLES_MAX: usize = 256;

/// What the validation of each table needs.
struct Context<'a> {
    file: &'a ScenarioFile,
    findings: &'a mut Findings,
    files: &'a mut dyn ScenarioFiles,
}

/// A workload that the behavior completes.
pub(super) struct Workload<'a> {
    pub(super) plan: &'a mut WorkloadPlan,
    /// For each step of the plan, the index in the file of the step that it comes from.
    pub(super) step_indices: &'a [usize],
}

/// The parts of a scenario that these tables describe.
pub(super) struct Parts {
    pub(super) models: Models,
    pub(super) bodies: Option<Bodies>,
    pub(super) sessions: Option<SessionConfig>,
    pub(super) admission: Option<AdmissionConfig>,
    pub(super) recording: Option<Recording>,
}

/// Builds the parts, and adds the steps of subagents to the workload. Returns `None` if an error prevents that.
pub(super) fn behavior(
    file: &ScenarioFile,
    provider: Option<&Models>,
    mut workload: Option<Workload<'_>>,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<Parts> {
    let context = &mut Context { file, findings, files };
    let models = models::models(context, provider);
    let mut pools = Vec::new();
    let bodies = match &file.recording {
        Some(written) => {
            let plan = workload.as_mut().map(|workload| &mut *workload.plan);
            recording::bodies(context, written, models.as_ref().and_then(Option::as_ref), plan, &mut pools)
                .map(Some)
        }
        None => bodies::bodies(context, models.as_ref()),
    };
    let bodies = steps::check_named_bodies(context).and(bodies);
    let Workload { plan, step_indices } = workload?;
    let (sessions, admission) = (sessions::sessions(context), sessions::admission(context, plan));
    sessions::check_continued(context);
    let inbox = posts::inbox(context);
    let (models, mut bodies) = (models?, bodies?.map(|bodies| Bodies { inbox, ..bodies }));
    if let (Some(models), Some(bodies)) = (&models, &mut bodies) {
        steps::attach(context, bodies, models, plan, step_indices)?;
    }
    if let Some(models) = &models {
        call_sizes::check(context, models, bodies.as_ref(), plan);
        hosting::check_recorded_calls(context, models, bodies.as_ref());
    }
    let recording = file.recording.as_ref().zip(bodies.as_mut());
    let recording =
        recording.and_then(|(written, bodies)| recording::recording(written, bodies, plan, pools));
    let sessions = sessions.or_else(|| {
        recording::sessions(context, &recording.as_ref()?.replay, plan, hosting::has_servers(file))
    });
    Some(Parts { models: models::all(file, models, provider), bodies, sessions, admission, recording })
}

impl Context<'_> {
    fn reject(&mut self, at: impl Into<String>, message: impl Into<String>, help: impl Into<String>) {
        self.findings.report(Mistake::new(message.into()).at(at.into()).help(help.into()));
    }

    /// Checks that the names in the list of tables at `key` are unique and not empty, and that the list is not too long.
    fn check_names(&mut self, key: &str, names: &[&str]) -> Option<()> {
        if names.len() > TABLES_MAX {
            let help = format!("a scenario can have at most {TABLES_MAX}");
            self.reject(key, format!("{} `[[{key}]]` tables are too many", names.len()), help);
            return None;
        }
        for (index, name) in names.iter().enumerate() {
            let at = format!("{key}[{index}].name");
            if name.trim().is_empty() || name.contains(char::is_control) {
                self.reject(at, format!("the {key} name is empty or has a line break"), "use a short name");
            } else if let Some(first) = names[..index].iter().position(|other| other == name) {
                let error = Mistake::new(format!("two `[[{key}]]` tables are named `{name}`")).at(at);
                let error = error.also(format!("{key}[{first}].name"), "first defined here");
                self.findings.report(error.help(format!("give each {key} a unique name")));
            }
        }
        Some(())
    }

    /// The index of `name` among the `names` of the tables at `key`. Reports an unknown name at `at`.
    fn index_of(&mut self, key: &str, names: &[&str], name: &str, at: &str) -> Option<u16> {
        let index = names.iter().position(|known| *known == name);
        if index.is_none() && !self.findings.is_mistyped(key) {
            let new = format!("add one:\n[[{key}]]\nname = {name:?}");
            let help = if names.is_empty() { new } else { remedy(name, names) };
            self.reject(at, format!("there is no {key} `{name}`"), help);
        }
        index.map(|index| index as u16)
    }
}
