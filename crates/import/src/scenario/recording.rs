//! Writes the recorded requests of a scenario, and the resources that they hold.

use super::{Writer, exactly};
use crate::common::quoted;
use crate::limits::{Limit, Placement, Subject};
use crate::requests::{Label, WorkKind};
use crate::system::ASSUMED_AGENT_COUNT;

impl Writer<'_> {
    pub(super) fn recording(&mut self) {
        let system = self.system;
        let structure = &self.system.structure;
        let work = format!("{} {}", structure.replayed_count, system.work_name());
        self.line(format!("[recording]\n# {work}, without the time that they waited for the limits below."));
        self.durations();
        self.line(format!("file = {}\npeak_calls = {}", quoted(self.table_name), structure.peak_call_count));
        let load = system.scenario_rate_hz().or(system.agent_counts().last().copied().map(f64::from));
        if let Some(load) = load.filter(|load| *load > 0.0 && system.backlog().is_none()) {
            self.line(format!("load = {}", ceiling_numbers::rounded(load, 4)));
        }
        if let Some(Ok(repetition)) = system.replay.repetition.map(toml::Value::try_from) {
            self.line(format!("repetition = {repetition}"));
        }
        self.flag("jobs", system.kind == WorkKind::Jobs);
        if system.has_windows() {
            let windows: Vec<u16> = system.phases.iter().map(|phase| phase.window + 1).collect();
            self.line("# The requests differ over time, so each phase replays its own.");
            self.line(format!("windows = {windows:?}"));
        }
        self.workers();
        for limit in &system.limits.list {
            let (key, labels) = resource_users(limit);
            let name = quoted(&limit.name(&system.replay.names));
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
        let has_steps = system.is_open() || system.origin.are_runs || system.origin.has_queue_times;
        for (name, seconds) in system.times().filter(|_| system.kind != WorkKind::Workflows) {
            if system.kind == WorkKind::Jobs && has_steps {
                let key = format!("workload.workflow.step.{name}.solve");
                self.comment_on_sample(&key, seconds, "duration at the worker; replayed");
            } else {
                self.comment_on_sample("workload.task.solve", seconds, "duration without waits; replayed");
            }
        }
    }

    fn workers(&mut self) {
        let system = self.system;
        let labels = match system.limits.of_agents().map(|limit| &limit.subject) {
            Some(Subject::Workers { labels, placement: Placement::Spans, .. }) => &labels[..],
            None if system.is_open() => {
                self.line(format!("assumed_agents = {ASSUMED_AGENT_COUNT}"));
                let are_single_jobs = system.kind == WorkKind::Jobs && !system.origin.are_runs;
                if are_single_jobs { &[] } else { &system.replay.queued[..] }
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
        let key = limit.key(&self.system.replay.names);
        let mean = limit.supply.amount();
        let how = limit.source();
        if limit.is_measured() {
            return self.comment(&key, exactly(mean, limit.count), "1", how);
        }
        self.line(format!("# {}", if how == "given" { "Given to the import." } else { how }));
        self.parameter(&key, exactly(mean, 0), "1", how);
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
