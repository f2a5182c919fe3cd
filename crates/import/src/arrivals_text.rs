//! Arrivals text: who brings the work, and when, as a scenario writes it.

use ceiling_study::analysis::Estimate;

use super::arrivals::Arrivals;
use super::profile::Profile;
use super::scenario_text::Writer;
use super::schedule::Schedule;
use super::spelling::{duration, quoted, rate};

/// The largest coefficient of variation that a scenario accepts for `gamma`.
const GAMMA_CV_MAX: f64 = 30.0;

impl Writer<'_> {
    pub(super) fn arrivals(&mut self) {
        match &self.system.arrivals {
            Arrivals::Closed { think, how, .. } => {
                self.line("[workload.arrivals.closed]");
                let comment = self.found("workload.arrivals.closed.think", think, how);
                self.line(comment);
                let think = self.distribution("think", think);
                self.line(format!("think = {think}"));
                let (agents, clients) = self.system.agents_and_clients();
                if agents > 1 {
                    self.line("# Agents that each client takes.");
                    self.line(format!("agents_per_client = {agents}"));
                }
                if clients > 1 {
                    self.line(format!("clients_per_agent = {clients}"));
                }
            }
            Arrivals::Open { rate_hz, gap_cv, .. } => match self.system.schedule {
                Some(schedule) => self.bursts(schedule),
                None => self.open(*rate_hz, *gap_cv),
            },
        }
        self.line("");
    }

    fn bursts(&mut self, Schedule { job_count, every_s, burst_count, batch_sizes }: Schedule) {
        self.line("[workload.arrivals.bursts]");
        let exactly = |mean| Estimate { mean, half_width: None, count: burst_count };
        self.comment("workload.arrivals.bursts.count", exactly(job_count as f64), "1", "what comes at once");
        self.line(format!("count = {job_count}"));
        self.comment("workload.arrivals.bursts.every", exactly(every_s), "s", "from one burst to the next");
        self.line(format!("every = {}", quoted(&duration(every_s))));
        if let Some((smallest, largest)) = batch_sizes {
            self.assume(
                format!("all batches are equal and evenly spaced; the {burst_count} recorded ones had {smallest} to {largest} jobs"),
                "how long a job may wait, and give that to `find` as a `--limit`: mean utilization does not size batches",
            );
        }
    }

    fn open(&mut self, mean_hz: Estimate, gap_cv: f64) {
        let system = self.system;
        let (rate_hz, how) = match &system.profile {
            Some(profile) => {
                let peak = profile.peak();
                (
                    profile.estimate(peak.rate_hz(), peak.count),
                    format!("arrivals at the peak, {}", profile.name(peak)),
                )
            }
            None => (
                Estimate { count: system.work_count, ..mean_hz },
                "arrivals in equal stretches of the record".to_owned(),
            ),
        };
        self.line(format!("[workload.arrivals.{}]", system.process()));
        self.comment("workload.arrivals.rate", rate_hz, "1/s", &how);
        self.line(format!("rate = {}", quoted(&rate(rate_hz.mean.max(1e-6)))));
        self.line(format!("# The time between two arrivals has a cv of {gap_cv:.2}."));
        if system.process() == "gamma" {
            self.line(format!("cv = {:.3}", gap_cv.clamp(0.05, GAMMA_CV_MAX)));
        }
        if gap_cv > GAMMA_CV_MAX {
            self.assume(
                format!("the time between arrivals has a cv of {GAMMA_CV_MAX}, the most that `gamma` allows; the record has {gap_cv:.0}"),
                "one busy period, and import it alone; or replay the log with `[workload.arrivals.trace]`",
            );
        }
        if let Some(profile) = &system.profile {
            self.phases(profile);
        }
    }

    fn phases(&mut self, profile: &Profile) {
        let peak_hz = profile.peak().rate_hz();
        for phase in &profile.phases {
            let half_hz = profile.estimate(phase.rate_hz(), phase.count).half_width;
            let found = half_hz.map(|half_hz| format!(": {} ± {}", rate(phase.rate_hz()), rate(half_hz)));
            self.line(format!("\n[[workload.phase]]\nname = {}", quoted(&profile.name(phase))));
            self.line(format!("lasts = {}", quoted(&duration(phase.seconds()))));
            self.line(format!("# {} arrivals{}", phase.count, found.unwrap_or_default()));
            self.line(format!("load = {:.4}", phase.rate_hz() / peak_hz));
        }
        self.assume(
            "the peak is to be carried with nothing more than 80 % busy",
            "how long work may wait then, and give that to `find` as a `--limit`",
        );
        if profile.period_ns.is_none() {
            self.assume("the load of the record comes again and again", "several whole days, or weeks");
        }
    }
}
