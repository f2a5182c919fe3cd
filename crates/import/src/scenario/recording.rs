//! Writes the recorded requests of a scenario, and the resources that they hold.

use ceiling_study::analysis::Estimate;

use super::{Parameter, Writer};
use crate::common::quoted;
use crate::limits::{Limit, Placement, Subject};
use crate::requests::{Label, WorkKind};
use crate::system::ASSUMED_AGENT_COUNT;

impl Writer<'_> {
    pub(super) fn recording(&mut self) {
        let (system, structure) = (self.system, &self.system.structure);
        self.line(format!(
            "[recording]\n# {} {}, without the time that they waited for the limits below.",
            structure.replayed_count,
            system.work_name()
        ));
        self.durations();
        self.line(format!("file = {}\npeak_calls = {}", quoted(self.table_name), structure.peak_call_count));
        let load = system.scenario_rate_hz().or(system.agent_counts().last().copied().map(f64::from));
        if let Some(load) = load.filter(|load| *load > 0.0) {
            self.line(format!("load = {}", ceiling_numbers::rounded(load, 4)));
        }
        if let Some(Ok(repetition)) = system.replay.repetition.map(toml::Value::try_from) {
            self.line(format!("repetition = {repetition}"));
        }
        if system.kind == WorkKind::Jobs {
            self.line("jobs = true");
        }
        if system.phases.iter().any(|phase| phase.window > 0) {
            let windows: Vec<u16> = system.phases.iter().map(|phase| phase.window + 1).collect();
            self.line(format!(
                "# The requests differ over time, so each phase replays its own.\nwindows = {windows:?}"
            ));
        }
        self.workers();
        for limit in &system.limits.list {
            let ((key, labels), name) = (resource_users(limit), quoted(&limit.name(&system.replay.names)));
            labels.iter().for_each(|label| self.line(format!("{key}.{} = {name}", self.name(*label))));
            if limit.replica_count > 1 {
                self.line(format!("replicas.{name} = {}", limit.replica_count));
            }
        }
        self.line("");
    }

    /// Reports the durations of jobs and load tests, under the keys by which programs know them.
    fn durations(&mut self) {
        let system = self.system;
        let of_test = (system.kind == WorkKind::Requests).then_some(("", &system.structure.latencies));
        for (name, seconds) in
            system.structure.jobs.iter().map(|(name, seconds)| (&name[..], seconds)).chain(of_test)
        {
            let (key, how) = match system.kind {
                WorkKind::Jobs
                    if system.is_open() || system.origin.are_runs || system.origin.has_queue_times =>
                {
                    (format!("workload.workflow.step.{name}.solve"), "duration at the worker; replayed")
                }
                _ => ("workload.task.solve".to_owned(), "duration without waits; replayed"),
            };
            let comment = self.found(&key, seconds, how);
            self.line(comment);
        }
    }

    fn workers(&mut self) {
        let system = self.system;
        let labels = match system.limits.of_agents().map(|limit| &limit.subject) {
            Some(Subject::Workers { labels, placement: Placement::Spans, .. }) => &labels[..],
            None if system.is_open() => {
                self.line(format!("assumed_agents = {ASSUMED_AGENT_COUNT}"));
                if system.kind == WorkKind::Jobs && !system.origin.are_runs {
                    &[]
                } else {
                    &system.replay.queued[..]
                }
            }
            _ => &[],
        };
        if !labels.is_empty() {
            let names: Vec<String> = labels.iter().map(|label| self.name(*label)).collect();
            self.line(format!("workers = [{}]", names.join(", ")));
        }
    }

    pub(super) fn resources(&mut self) {
        for limit in self.system.limits.list.iter().filter(|limit| !resource_users(limit).1.is_empty()) {
            self.line(format!("[[resource]]\nname = {}", quoted(&limit.name(&self.system.replay.names))));
            self.source_of(limit);
            self.line(format!("units = {}\n", limit.supply.amount()));
        }
    }

    /// Records the size of a limit as a parameter, and writes a comment on its source.
    pub(super) fn source_of(&mut self, limit: &Limit) {
        let (key, mean) = (limit.key(&self.system.replay.names), limit.supply.amount());
        if limit.is_measured() {
            return self.comment(
                &key,
                Estimate { mean, half_width: None, count: limit.count },
                "1",
                limit.source(),
            );
        }
        let how = limit.source().to_owned();
        self.line(format!("# {}", if how == "given" { "Given to the import." } else { &how }));
        self.parameters.push(Parameter { key, mean, half_width: None, unit: "1", count: 0, how });
    }
}

/// For a limit that is a `[[resource]]`: the table of `[recording]` that refers to it, and the names that do.
fn resource_users(limit: &Limit) -> (&'static str, &[Label]) {
    match &limit.subject {
        Subject::Spans(labels) | Subject::Workers { labels, placement: Placement::Resource, .. } => {
            ("holds", labels)
        }
        Subject::Opened(label) => ("opens", std::slice::from_ref(label)),
        Subject::Cpu(process) => ("cpu", std::slice::from_ref(process)),
        Subject::Models { .. } | Subject::Workers { .. } => ("", &[]),
    }
}
