//! Adjusts default values that conflict with values that the scenario sets.
//!
//! Explicit values are never changed, so a conflict between two of them is still an error.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceKind;
use ceiling_core::quantities::Number;
use ceiling_core::random::Distribution;

use super::cpu::RESULT_KEY;
use super::default_limits::of_clients;
use super::document::Findings;
use super::file::body::BodyFile;
use super::file::cpu::ResultFile;
use super::file::knowledge::HitFile;
use super::file::knowledge::share;
use super::file::record::OnConflict;
use super::file::workflow::StepFile;
use super::file::workload::ArrivalsFile;
use super::file::{ScenarioFile, positive};

/// Moves each conflicting default in `file` to the nearest valid value.
pub(super) fn adjust(file: &mut ScenarioFile, findings: &Findings) {
    adjust_strategies(file, findings);
    if let Some(problems) = &mut file.workload.problems {
        let is_default = |key: &str| !findings.is_written(&format!("workload.problems.{key}"));
        if is_default("families") {
            problems.families = problems.families.max(problems.interests).min(problems.count);
        } else if is_default("count") {
            problems.count = problems.count.max(problems.families);
        }
    }
    for (index, record) in file.record.iter_mut().enumerate() {
        if record.retry.is_some() && !findings.is_written(&format!("record[{index}].on_conflict")) {
            record.on_conflict = OnConflict::Retry;
        }
    }
    adjust_sharing(file, findings);
    adjust_results(file, findings);
    make_service_a_process(file, findings);
    if !findings.is_written("knowledge.top_k") {
        file.knowledge.top_k = file.knowledge.top_k.max(file.knowledge.quorum);
    }
    for model in file.model.iter_mut().filter(|model| model.server.is_none()) {
        let tokens = &file.workload.tokens;
        model.time_to_first_token.get_or_insert(tokens.base);
        model.time_per_output_token.get_or_insert(tokens.per_output);
        model.time_per_input_token.get_or_insert(tokens.per_input);
    }
    for kind in file.workload.kind.iter_mut().filter(|kind| kind.arrivals.is_none()) {
        kind.share.get_or_insert(positive(1.0));
    }
    let lacks_steps = match &file.workload.workflow {
        Some(workflow) => {
            workflow.step.is_empty() && file.has_bodies() && !findings.is_written("workload.workflow.step")
        }
        None => needs_steps(file),
    };
    if lacks_steps {
        make_task_a_step(file);
    }
}

/// Lets each strategy adjust the defaults in its table.
fn adjust_strategies(file: &mut ScenarioFile, findings: &Findings) {
    let has_queries = file.workload.queries.is_some();
    for (index, topology) in file.topology.iter_mut().enumerate() {
        let table = format!("topology[{index}].coordination.{}", topology.coordination.name());
        topology.coordination.adjust_defaults(&|key| !findings.is_written(&format!("{table}.{key}")));
        let table = format!("topology[{index}].learning.{}", topology.learning.name());
        topology
            .learning
            .adjust_defaults(&|key| !findings.is_written(&format!("{table}.{key}")), has_queries);
    }
}

/// Gives each hub the stated work for each result. A measured orchestrator is one process, which uses one core.
fn adjust_results(file: &mut ScenarioFile, findings: &Findings) {
    let is_stated = file.workload.result.is_some();
    for measured in file.measured.iter().filter(|measured| measured.key == RESULT_KEY) {
        let own = file
            .topology
            .iter_mut()
            .find(|topology| Some(&topology.name) == measured.topology.as_ref() && !is_stated);
        let result =
            own.map_or(&mut file.workload.result, |topology| &mut topology.result).get_or_insert_default();
        let first = measured.cpu.first().filter(|_| result.preset.is_none()).copied();
        result.cpu = result.cpu.take().or(first.map(Distribution::Constant));
    }
    file.workload.result.iter_mut().for_each(ResultFile::fill_from_preset);
    for (index, topology) in file.topology.iter_mut().enumerate() {
        topology.result.iter_mut().for_each(ResultFile::fill_from_preset);
        let own = topology.result.as_mut().or(file.workload.result.as_mut());
        own.filter(|_| topology.database.is_some()).into_iter().for_each(ResultFile::keep_preset_database);
        let result = topology.result.as_ref().or(file.workload.result.as_ref());
        let hub = topology.coordination.hub().filter(|(_, hub)| hub.supervisor.is_none());
        let Some(((table, hub), result)) = hub.zip(result) else { continue };
        let is_default =
            |key: &str| !findings.is_written(&format!("topology[{index}].coordination.{table}.{key}"));
        if let Some(cpu) = result.cpu.as_ref().filter(|_| is_default("result")) {
            hub.result = cpu.clone();
        }
        if result.preset.is_some() && is_default("cores") {
            hub.cores = std::num::NonZeroU32::MIN;
        }
    }
}

/// Without a topology, a framework or a client with a limit on its connections runs in one process, which uses one core.
fn make_service_a_process(file: &mut ScenarioFile, findings: &Findings) {
    let [topology] = &file.topology[..] else { return };
    let is_service =
        findings.is_implied(&format!("topology[0].coordination.{}", topology.coordination.name()));
    let has_preset = || file.stated_cpu().result_of(0).is_some_and(|result| result.preset.is_some());
    // A local model cannot be combined with hosts.
    if is_service && file.agent.mind_cpu_ratio.get() == 0.0 && (has_preset() || !of_clients(file).is_empty())
    {
        file.hosts.get_or_insert_with(|| crate::document::decode_constant("cores = 1"));
    }
}

/// Queries bring their own wrong answers, so the catalog's assumed errors are off.
fn adjust_sharing(file: &mut ScenarioFile, findings: &Findings) {
    let is_default = |key: &str| !findings.is_written(&format!("knowledge.{key}"));
    let number = |value: f64| Number::new(value).expect("the default is valid");
    let returns = file.knowledge.hit == HitFile::Return;
    if is_default("similarity_weight") && (returns || file.workload.queries.is_some()) {
        file.knowledge.similarity_weight = number(0.0);
    }
    if returns && is_default("reuse") {
        file.knowledge.reuse = Distribution::Constant(SimDuration::ZERO);
    }
    if returns && is_default("works_wrong") {
        file.knowledge.works_wrong = share(1.0);
    }
    for topology in file.topology.iter_mut().filter(|_| returns && is_default("memory")) {
        let description = topology.learning.description();
        if description.is_baseline || description.cpu_spent_at == ResourceKind::Store {
            topology.memory.get_or_insert(0);
        }
    }
    let Some(queries) = &mut file.workload.queries else { return };
    *queries = queries.with_preset();
    if is_default("error_rate") {
        file.knowledge.error_rate = share(0.0);
    }
    if is_default("confidence_right") {
        file.knowledge.confidence_right = Distribution::Constant(number(1.0));
    }
}

/// Whether requests must be workflows. Subagents and turns are steps. The single task of a client stays with that client's agent,
/// so it could not share agents with a stream, or wait for one that starts.
fn needs_steps(file: &ScenarioFile) -> bool {
    let has_clients = matches!(file.workload.arrivals, ArrivalsFile::Closed(_));
    if has_clients && (file.workload.has_streams() || file.agent.scaling.is_some()) {
        return true;
    }
    let mut actions = file.body.iter().flat_map(BodyFile::all_actions);
    actions.any(|action| action.coordinated_spawn().is_some() || action.post.is_some())
        || file.recording.is_some()
}

/// Replaces the single task with a workflow of one step.
fn make_task_a_step(file: &mut ScenarioFile) {
    let task = &mut file.workload.task;
    let step = StepFile {
        role: file.body.first().and_then(|body| body.role.clone()),
        holds: std::mem::take(&mut task.holds),
        holds_for: std::mem::take(&mut task.holds_for),
        updates: task.updates.take(),
        ..crate::document::decode_constant("name = 'request'")
    };
    file.workload.workflow.get_or_insert_default().step = vec![step];
}
