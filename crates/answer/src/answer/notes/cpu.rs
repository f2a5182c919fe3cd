//! The note that says where the CPU time of a hub comes from.

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::CallWork;

use crate::answer::{Note, Observed};

/// A note on each measured orchestrator whose work one of the topologies does.
pub(in crate::answer) fn shared(all: &[Observed<'_>]) -> Vec<Note> {
    let mut named = Vec::new();
    let mut notes = Vec::new();
    for Observed { loaded, topology, .. } in all {
        let Some((preset, history)) = loaded.file.stated_cpu().measured_hub(*topology) else { continue };
        let Some(cpu) = &loaded.scenario.topologies[*topology].cpu else { continue };
        if named.contains(&(&preset.name, history)) {
            continue;
        }
        named.push((&preset.name, history));
        let CallWork { process_call_count, database_call_count, .. } = cpu.results.per_call;
        let stated_count =
            loaded.file.stated_cpu().result_of(*topology).and_then(|result| result.calls).map(u32::from);
        let call_count = process_call_count.or(stated_count);
        let per_call = |time: SimDuration| time.as_s() / f64::from(call_count.unwrap_or(1));
        // A database time of the user's own is that of a result, and has no place in a sentence about a call.
        let has_database = !cpu.database.is_zero() && database_call_count == process_call_count;
        notes.push(Note::MeasuredHub {
            label: preset.label.clone(),
            date: preset.date.clone(),
            cpu_s: per_call(cpu.result.unwrap_or(preset.cpu_at(history))),
            database_s: has_database.then(|| per_call(cpu.database)),
            history,
            is_measured: preset.covers(history),
            is_per_call: call_count.is_some(),
        });
    }
    notes
}

/// Whether two of these notes state the same.
pub(in crate::answer) fn is_same_hub(one: &Note, other: &Note) -> bool {
    let facts = |note: &Note| match note {
        Note::MeasuredHub { label, cpu_s, database_s, history, .. } => {
            Some((label.clone(), *cpu_s, *database_s, *history))
        }
        _ => None,
    };
    facts(one) == facts(other)
}
