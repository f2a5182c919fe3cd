//! The notes of an answer on what its cost or its sweep omits, on its faults, and on work that waits at a busy agent by default.

use ceiling_core::metrics::MetricKey;
use ceiling_model::swarm::Assignment;
use ceiling_model::workload::ArrivalPlan;
use ceiling_study::answer::{MissingCost, Note};
use ceiling_study::judge::Caveat;

use crate::report::table::unpriced_models;
use crate::report::{RunStudy, SweepStudy};

/// The least fraction of the latency from which the wait for a random agent matters in a comparison.
const WAIT_RATIO_MIN: f64 = 0.1;

/// Says what is missing if the cost is unknown or incomplete, although the scenario has prices or is one job with tokens.
pub(super) fn of_cost(study: &RunStudy<'_>) -> Option<Note> {
    let scenario = &study.loaded.scenario;
    let is_measured =
        study.cells.iter().flat_map(|cell| &cell.runs).any(|run| run.summary.counts.completed > 0);
    if !is_measured || scenario.recording.is_some() {
        return None;
    }
    let has = |metric| {
        study.cells.iter().any(|cell| cell.estimate_of(metric).is_some_and(|tokens| tokens.mean > 0.0))
    };
    let [has_input, has_output] = [MetricKey::InputTokens, MetricKey::OutputTokens].map(has);
    let names = scenario.work_without_tokens();
    let cause = if !scenario.has_prices() {
        (scenario.is_one_job() && (has_input || has_output)).then_some(MissingCost::Prices)?
    } else if let Some((names, are_declared)) = unpriced_models(study) {
        MissingCost::PricesOfModels { names, are_declared }
    } else if names.is_empty() {
        (has_input != has_output).then_some(if has_input {
            MissingCost::Output
        } else {
            MissingCost::Input
        })?
    } else {
        let is_partly_known = study.has_values(MetricKey::Cost);
        MissingCost::Tokens { names, is_partly_known, has_bodies: scenario.behavior.bodies.is_some() }
    };
    Some(Note::MissingCost { cause })
}

/// Says that a sweep omits the range of a preset.
pub(super) fn of_swept_preset(study: &SweepStudy<'_>) -> Option<Note> {
    let first = study.first();
    let has_preset =
        first.topologies().into_iter().any(|topology| first.loaded.measured_hub(topology).is_some());
    (study.is_swept() && has_preset).then_some(Note::SweptPreset)
}

/// What the faults do, and what the runs assume about them. In a sweep, it states the effect at both ends of the first
/// axis, and the assumptions of all combinations.
pub(super) fn of_faults(swept: &SweepStudy<'_>, topology: usize) -> Vec<Note> {
    let (mut effects, mut assumptions, mut index) = (Vec::new(), Vec::new(), 0);
    let mut first_others = None;
    swept.visit(|values, study| {
        let at = swept.combination(index);
        let others = values.get(1..).unwrap_or_default();
        let is_on_axis =
            *first_others.get_or_insert_with(|| others.to_vec()) == others || swept.loaded.is_zipped();
        index += 1;
        if study.loaded.scenario.faults.is_empty() {
            return;
        }
        let sizes = study.supported_sizes(topology);
        let size = if at.is_some() { sizes.all.last() } else { sizes.reported() };
        for caveat in size.iter().flat_map(|size| &size.judgement.caveats) {
            match (caveat, &at) {
                (Caveat::AfterFaults(after), Some(at)) if is_on_axis => {
                    effects.push(Note::AfterFaultsAt { after: *after, at: at.clone() });
                }
                (Caveat::AfterFaults(_), None) => effects.push(caveat.into()),
                (Caveat::FaultAssumption(_), _) => assumptions.push(caveat.into()),
                _ => (),
            }
        }
    });
    effects.first().into_iter().chain(effects.last()).cloned().chain(assumptions).collect()
}

/// A note if peers that never pass work on are compared with other topologies, and their work waits at busy agents.
pub(super) fn of_random_choice(study: &RunStudy<'_>, topology: usize) -> Option<Note> {
    let is_random = study.loaded.file.topology[topology].coordination.effects().chooses_at_random;
    let shared = study.of_topology(topology).filter(|cell| cell.cell.agent_count > 1);
    let ratios = shared.filter_map(|cell| {
        let latency_s = cell.estimate_of(MetricKey::TaskLatencyMean)?.mean;
        Some(cell.estimate_of(MetricKey::WaitForAgentMean)?.mean / latency_s)
    });
    let ratio = ratios.fold(0.0, f64::max);
    (is_random && study.topologies().len() > 1 && ratio >= WAIT_RATIO_MIN)
        .then_some(Note::RandomChoice { ratio })
}

/// A note if a backlog or admitted work waits at busy agents, although the scenario does not ask for that.
pub(super) fn of_binding(study: &RunStudy<'_>, topology: usize) -> Option<Note> {
    let (scenario, written) = (&study.loaded.scenario, &study.loaded.file.topology[topology]);
    let has_own_agents =
        matches!(scenario.workload.arrivals, ArrivalPlan::Closed { clients_per_agent: 1, .. })
            && scenario.workload.blueprint.is_a_task_alone();
    let has_jobs =
        scenario.is_one_job() && scenario.workload.backlog.is_some_and(|backlog| backlog.job_count > 1);
    let is_shared = (has_jobs || scenario.behavior.admission.is_some()) && !has_own_agents;
    let is_bound = written.assignment.is_none()
        && scenario.topologies[topology].assignment == Assignment::Fixed
        && (!scenario.workload.blueprint.is_a_task_alone() || !has_coordinator(study, topology));
    let waits = study.of_topology(topology).any(|cell| {
        cell.cell.agent_count > 1
            && cell.estimate_of(MetricKey::WaitForAgentMean).is_some_and(|wait| wait.mean > 0.0)
    });
    let has_idle_assignment = written.coordination.assignments().contains(&Assignment::AnyIdle);
    (is_shared && is_bound && waits).then_some(Note::EarlyBinding { has_idle_assignment })
}

fn has_coordinator(study: &RunStudy<'_>, topology: usize) -> bool {
    study.loaded.scenario.topologies[topology].coordination.coordinator_count(1) > 0
}

/// Says that a verdict of "no" by the scenario's own limits does not fail a run that has other requirements.
pub(super) fn of_exit_code(study: &RunStudy<'_>) -> Option<Note> {
    let required: Vec<_> =
        study.loaded.statements.iter().filter_map(ceiling_scenario::Statement::limit).collect();
    let is_ungated = |topology: usize| {
        let sizes = study.supported_sizes(topology);
        let exceeded = sizes.reported().and_then(|size| size.judgement.exceeded());
        exceeded.is_some_and(|check| !required.iter().any(|limit| limit.is_equivalent(&check.limit)))
    };
    (!required.is_empty() && study.topologies().into_iter().any(is_ungated)).then_some(Note::UngatedVerdict)
}
