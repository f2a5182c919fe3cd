//! The notes on shed work that no verdict has as a caveat: calls that never fit, and rejections at another load.

use ceiling_core::metrics::{MetricKey, Server};
use ceiling_core::stations::Renewal;
use ceiling_model::swarm::{Counted, Models, Quota};
use ceiling_scenario::Loaded;
use ceiling_search::judge::{Caveat, Shed, ShedCause, Violation};

use crate::answer::{Note, Observed, Simulated, VerdictLine};

/// `known` has the notes on the caveats of the answer.
pub(in crate::answer) fn notes(observed: &Observed<'_>, line: &VerdictLine, known: &[Note]) -> Vec<Note> {
    let is_rejection =
        |one: &Violation| matches!(one, Violation::Failed(failed, _) if failed.rejected_ratio > 0.0);
    let is_of_admission = |note: &Note| {
        matches!(note, Note::Caveat { caveat: Caveat::Shed(Shed { cause: ShedCause::Admission, .. }), .. })
    };
    let is_known = line.states(is_rejection) || known.iter().any(is_of_admission);
    let asked = observed.asked();
    let first = |find: &dyn Fn(&Simulated<'_>) -> Option<Shed>| {
        let (shed, load) = asked.iter().find_map(|one| Some((find(one)?, one.load.clone())))?;
        Some(Note::Caveat { caveat: Caveat::Shed(shed), place: observed.place(load) })
    };
    let rejected = |one: &Simulated<'_>| Shed::material(ShedCause::Admission, one.mean(MetricKey::Rejected));
    let notes = [first(&|one| oversized(observed.loaded, one)), first(&rejected).filter(|_| !is_known)];
    notes.into_iter().flatten().collect()
}

/// The attempts that can never be admitted.
fn oversized(loaded: &Loaded, simulated: &Simulated<'_>) -> Option<Shed> {
    let ratio = Some(simulated.mean(MetricKey::OversizedCalls)).filter(|count| *count > 0.0)?;
    let uses = simulated.runs.iter().flat_map(|run| run.judged().figures.models());
    let rejecting: Vec<&str> =
        uses.filter(|model| model.unanswered_attempts > Some(0.0)).map(|model| model.name.as_str()).collect();
    let rejects =
        |server: &Server| matches!(server, Server::Model(name) if rejecting.contains(&name.as_str()));
    let mut servers = loaded.scenario.hosted().filter(|(server, _)| rejects(server));
    let cause = match servers.find_map(|(server, hosting)| Some((server, hosting.fleet.kv_tokens?))) {
        Some((server, kv_tokens)) => ShedCause::KvCache { server: server.clone(), kv_tokens },
        None => of_quotas(loaded, &suspected_quotas(loaded.scenario.named_models()?, &rejecting)),
    };
    Some(Shed { cause, ratio })
}

/// The quotas of the `rejecting` models that may have rejected an attempt as oversized. A run does not record which one did.
fn suspected_quotas<'a>(models: &'a Models, rejecting: &[&str]) -> Vec<&'a Quota> {
    let is_suspected = |(index, quota): &(u16, &Quota)| {
        !quota.allows_debt
            && (quota.counts != Counted::Requests || matches!(quota.renewal, Renewal::Never))
            && models
                .list
                .iter()
                .any(|model| model.quotas.contains(index) && rejecting.contains(&&*model.name))
    };
    (0..).zip(&models.quotas).filter(is_suspected).map(|(_, quota)| quota).collect()
}

fn of_quotas(loaded: &Loaded, quotas: &[&Quota]) -> ShedCause {
    let owner = |quota: &Quota| {
        let mut models = loaded.file.model.iter().enumerate();
        models.find_map(|(index, model)| {
            Some((model, quota.key.strip_prefix(&format!("model[{index}]."))?.to_owned()))
        })
    };
    // In a path, a number is an index and a dot is a separator.
    let is_plain =
        |name: &str| name.starts_with(char::is_alphabetic) && !name.contains(['.', '[', ']', '"', '\'']);
    let key = |quota: &&Quota| match owner(quota).filter(|(model, _)| is_plain(&model.name)) {
        Some((model, key)) => format!("model.{}.{key}", model.name),
        None => quota.key.clone(),
    };
    ShedCause::Quota {
        keys: quotas.iter().map(key).collect(),
        may_be_spent: quotas.iter().any(|quota| matches!(quota.renewal, Renewal::Never)),
        has_fallback: quotas
            .iter()
            .all(|quota| owner(quota).is_some_and(|(model, _)| model.fallback.is_some())),
    }
}
