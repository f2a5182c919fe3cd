//! Describes a system in sentences.

use ceiling_numbers::counted_ungrouped;

use super::System;
use crate::common::{ImportCaveat, duration, listed};
use crate::limits::hosted::FittedServer;
use crate::requests::WorkKind;
use crate::requests::load::Arrivals;

impl System {
    /// Returns the warnings of the import, each of which starts a line.
    pub fn warning(&self) -> Option<String> {
        let warnings = self.caveats.iter().filter(|caveat| caveat.about.is_none() || caveat.fails.is_some());
        warnings.map(ImportCaveat::text).reduce(|all, one| format!("{all}\n{one}"))
    }

    /// Returns the plural noun for the system's units of work, such as "jobs".
    pub fn work_name(&self) -> &'static str {
        self.work_nouns()[1]
    }

    /// That noun in the singular and in the plural.
    fn work_nouns(&self) -> [&'static str; 2] {
        match self.kind {
            _ if self.origin.are_runs => ["run", "runs"],
            WorkKind::Jobs => ["job", "jobs"],
            WorkKind::Workflows | WorkKind::Requests => ["request", "requests"],
        }
    }

    /// Summarizes the work and the arrivals in one sentence.
    pub fn sentence(&self) -> String {
        if let Some(table) = self.plain_table() {
            return format!("A table of {} agent counts, up to {}.", table.sizes().len(), table.last_size());
        }
        let work = counted_ungrouped(self.structure.request_count, self.work_nouns()[0]);
        let job_count: usize = self.structure.jobs.iter().map(|(_, seconds)| seconds.count()).sum();
        let per_run = ceiling_numbers::rounded(job_count as f64 / self.structure.replayed_count as f64, 2);
        let work = if self.origin.are_runs { format!("{work} of {per_run} jobs") } else { work };
        let remark = match (self.kind, self.limits.of_agents()) {
            (WorkKind::Jobs, Some(workers)) => {
                let workers = counted_ungrouped(workers.supply.amount() as u32, "worker");
                format!(", served from a queue by {workers}")
            }
            (WorkKind::Workflows, _) => format!(", of which {} failed", self.structure.failed_count),
            (WorkKind::Jobs | WorkKind::Requests, _) => String::new(),
        };
        let arrivals = match &self.arrivals {
            Arrivals::Closed { client_counts, .. } if client_counts[..] == [1] => {
                "1 user sends requests in a closed loop".to_owned()
            }
            Arrivals::Closed { client_counts, .. } => {
                format!("{} users send requests in a closed loop", listed(client_counts))
            }
            Arrivals::Open { .. } if self.backlog().is_some() => {
                "nearly all were in progress at once, so they are a backlog, and show no arrival rate"
                    .to_owned()
            }
            Arrivals::Open { .. } if let Some(batches) = self.batches() => {
                let count = batches.burst_count;
                let size = batches.job_count;
                let period = duration(batches.every_s);
                format!("work arrives in {count} batches of about {size}, one every {period}")
            }
            Arrivals::Open { rate_hz, busiest_hz, .. } => {
                let unit = self.rate_unit(busiest_hz.unwrap_or(rate_hz.mean));
                let peak = busiest_hz.map(|hz| format!(" (peak: {})", unit.format(hz)));
                format!("the mean arrival rate is {}{}", unit.format(rate_hz.mean), peak.unwrap_or_default())
            }
        };
        let sampled = (self.origin.weight > 1.0).then(|| {
            format!(" The traces are {} % of all.", ceiling_numbers::rounded(100.0 / self.origin.weight, 3))
        });
        format!("{work}{remark}; {arrivals}.{}", sampled.unwrap_or_default())
    }

    /// States the limits, one per line, or that the capacity is unknown.
    pub(crate) fn headline(&self) -> String {
        let mut text: String =
            self.limits.list.iter().map(|limit| limit.sentence(&self.replay.names) + "\n").collect();
        text.extend(self.limits.servers.iter().map(FittedServer::headline));
        if self.limits.is_empty() {
            let count = Some(self.structure.peak_call_count).filter(|count| *count > 0);
            let extent = count.map(|count| format!(" up to {} at once", counted_ungrouped(count, "call")));
            text += &format!("No limit seen{}; capacity unknown.\n", extent.unwrap_or_default());
        }
        text
    }
}
