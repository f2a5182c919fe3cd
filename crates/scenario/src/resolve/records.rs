//! Resolve records: what work updates in common with other work.

use ceiling_model::swarm::RecordLaw;

use super::held::check_alone;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::record::OnConflict;

/// So many records at most: each takes some bytes in every run.
const COUNT_MAX: u64 = 100_000_000;

/// The records, checked.
pub(crate) fn records(file: &ScenarioFile, findings: &mut Findings) -> Vec<RecordLaw> {
    for (index, record) in file.record.iter().enumerate() {
        let path = format!("record[{index}]");
        if let Some(first) = file.record[..index].iter().position(|other| other.name == record.name) {
            let mistake = Mistake::new(format!("two kinds of records are called `{}`", record.name));
            let mistake =
                mistake.at(format!("{path}.name")).also(format!("record[{first}].name"), "first here");
            findings.report(mistake.help("give each a name of its own"));
        } else if !is_updated(file, &record.name) {
            let mistake =
                Mistake::new(format!("nothing updates `{}`", record.name)).at(format!("{path}.name"));
            let help = format!(
                "leave it out, or write `updates = \"{}\"` in `[workload.task]` or a step",
                record.name
            );
            findings.report(mistake.help(help));
        }
    }
    let total: u64 = file.record.iter().map(|record| u64::from(record.count.get())).sum();
    if total > COUNT_MAX {
        let mistake = Mistake::new(format!("{total} records are too many")).at("record");
        findings.report(mistake.help(format!("{COUNT_MAX} is the most that a scenario can have")));
    }
    if let Some(place) = file.record.iter().position(|record| record.newest_only) {
        let at = format!("record[{place}].newest_only");
        check_alone(file, &at, "work that is overtaken may be done by several", findings);
    }
    let law = |record: &crate::file::record::RecordFile| RecordLaw {
        name: record.name.clone(),
        count: record.count.get(),
        notices_conflicts: record.on_conflict == OnConflict::Retry,
        cancels_waiting: record.newest_only,
    };
    file.record.iter().map(law).collect()
}

/// The place of the kind of records that `at` names.
pub(crate) fn record(file: &ScenarioFile, name: &str, at: &str, findings: &mut Findings) -> Option<u16> {
    let known = file.record.iter().position(|record| record.name == name);
    if known.is_none() {
        let names: Vec<&str> = file.record.iter().map(|record| record.name.as_str()).collect();
        let mistake = Mistake::new(format!("there are no records called `{name}`")).at(at);
        findings.report(mistake.help(match names.as_slice() {
            [] => format!("add them:\n[[record]]\nname = \"{name}\"\ncount = 100"),
            _ => remedy(name, &names),
        }));
    }
    known.map(|place| place as u16)
}

fn is_updated(file: &ScenarioFile, name: &str) -> bool {
    let steps = file.workload.workflow.iter().flat_map(|workflow| &workflow.step);
    let updated = steps.map(|step| &step.updates).chain([&file.workload.task.updates]);
    updated.flatten().any(|updated| updated == name)
}
