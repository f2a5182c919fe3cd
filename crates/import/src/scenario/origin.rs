//! Writes what the import has seen and assumed, so that it survives a copy of the scenario.

use ceiling_search::judge::{INPUT, SAMPLING, StoredCaveat};

use super::Writer;
use crate::common::{ImportCaveat, quoted};
use crate::limits::Evidence;
use crate::requests::WorkKind;

impl Writer<'_> {
    pub(super) fn origin(&mut self) {
        let system = self.system;
        let origin = &self.system.origin;
        self.line("\n# What the import has seen and assumed. It affects the verdicts, but no run.\n[origin]");
        for limit in system.limits.list.iter().filter(|limit| limit.evidence != Evidence::Given) {
            let table = if limit.is_measured() { "measured" } else { "assumed" };
            let key = quoted(&limit.key(&system.replay.names));
            self.line(format!("{table}.{key} = {}", limit.supply.amount()));
        }
        for limit in system.limits.list.iter().filter(|_| system.kind != WorkKind::Requests) {
            let ratio = limit.error_ratio(system.scenario_rate_hz().filter(|_| origin.weight > 1.0));
            if ratio > 0.0 {
                self.line(format!("uncertainty.{} = {ratio:.3}", quoted(&limit.key(&system.replay.names))));
            }
        }
        if !origin.frameworks.is_empty() {
            self.line(format!("frameworks = {:?}", origin.frameworks));
        }
        if let Some((name, _)) = system.timeline(self.table_name) {
            self.string("timeline", &name);
        }
        if let Ok(reached) = toml::Value::try_from(&origin.reached) {
            self.line(format!("reached = {reached}"));
        }
        self.rows_and_caveats();
        self.general_assumptions();
    }

    pub(super) fn rows_and_caveats(&mut self) {
        let (system, origin) = (self.system, &self.system.origin);
        if let Some(Ok(table)) = origin.table.as_ref().map(toml::Value::try_from) {
            self.line(format!("table = {table}"));
        }
        system.caveats.iter().for_each(|caveat| self.caveat(caveat));
        if origin.may_be_sampled {
            let text = StoredCaveat::text(true, "no trace was dropped by sampling", "use `ceiling record`");
            self.line(format!("\n[[origin.caveat]]\ntext = {}", quoted(&text)));
            self.string("about", SAMPLING);
        }
        for clause in &origin.warnings {
            self.line(format!("\n[[origin.caveat]]\ntext = {}", quoted(&format!("{INPUT}{clause}."))));
        }
    }

    fn caveat(&mut self, caveat: &ImportCaveat) {
        self.line(format!("\n[[origin.caveat]]\ntext = {}", quoted(&caveat.text())));
        if let Some(about) = &caveat.about {
            self.string("about", about);
        }
        self.flag("overestimates", caveat.overestimates);
        self.flag("underestimates", caveat.underestimates);
        self.flag("has_failures", caveat.has_failures);
        if let Some(rate_hz) = caveat.passing_hz {
            self.line(format!("passes_up_to = {rate_hz:.4}"));
        }
        match caveat.fails.map(toml::Value::try_from) {
            Some(Ok(check)) => self.line(format!("fails = {check}")),
            _ if caveat.about.is_some() => self.assume(&caveat.what, &caveat.remedy),
            _ => (),
        }
    }

    fn general_assumptions(&mut self) {
        let system = self.system;
        let are_spans = system.kind == WorkKind::Workflows;
        self.assume(
            "the system has no further limit; a limit is visible only in a recording that reaches it",
            "run `ceiling probe`, or look up the limits of your provider, pools and workers",
        );
        if are_spans && system.origin.weight <= 1.0 {
            let measure =
                "state a sampling rate with `--sampled`, and check for other clients of the provider";
            self.assume("the recording has all requests that share its limits", measure);
        }
        if are_spans && system.is_open() && system.backlog().is_none() {
            let measure = "record `gen_ai.conversation.id` or `user.id`, so that the import can detect users who wait for responses";
            self.assume("the workload is open: requests arrive regardless of those in progress", measure);
        }
        if system.is_queue() && !system.origin.has_queue_times && system.backlog().is_none() {
            let measure = "log the time at which each job was queued, in a column named `queued`";
            self.assume("each job arrived at its start time, because the log has no queue times", measure);
        }
    }
}
