//! Writes the arrival process and the load phases of an imported scenario.

use ceiling_study::analysis::Estimate;

use super::Writer;
use crate::common::{duration, quoted};
use crate::requests::load::{Arrivals, Profile, Schedule};

/// The largest coefficient of variation that a scenario accepts for `gamma`.
const GAMMA_CV_MAX: f64 = 30.0;

impl Writer<'_> {
    pub(crate) fn arrivals(&mut self) {
        match &self.system.arrivals {
            Arrivals::Closed { think, how, .. } => {
                self.line("[workload.arrivals.closed]");
                let comment = self.found("workload.arrivals.closed.think", think, how);
                self.line(comment);
                let think = self.distribution("think", think);
                self.line(format!("think = {think}"));
                let (agents, clients) = self.system.agents_and_clients();
                if agents > 1 {
                    self.line("# Number of agents that each client uses.");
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
        self.comment("workload.arrivals.bursts.count", exactly(job_count as f64), "1", "jobs per burst");
        self.line(format!("count = {job_count}"));
        self.comment("workload.arrivals.bursts.every", exactly(every_s), "s", "time between bursts");
        self.line(format!("every = {}", quoted(&duration(every_s))));
        if let Some((smallest, largest)) = batch_sizes {
            self.assume(
                format!(
                    "all batches are equal and evenly spaced; the {burst_count} recorded batches had \
                     {smallest} to {largest} jobs"
                ),
                "pass the longest acceptable wait to `find` as a `--require`; mean utilization is not \
                     enough to size for batches",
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
                    format!("peak arrival rate, {}", profile.name(peak)),
                )
            }
            None => (
                Estimate { count: system.work_count, ..mean_hz },
                "mean arrival rate over equal intervals of the recording".to_owned(),
            ),
        };
        self.line(format!("[workload.arrivals.{}]", system.process()));
        self.comment("workload.arrivals.rate", rate_hz, "1/s", &how);
        self.line(format!(
            "rate = {}",
            quoted(&system.rate_unit(rate_hz.mean.max(1e-6)).format(rate_hz.mean.max(1e-6)))
        ));
        self.line(format!("# The interarrival times have a coefficient of variation (cv) of {gap_cv:.2}."));
        if system.process() == "gamma" {
            self.line(format!("cv = {:.3}", gap_cv.clamp(0.05, GAMMA_CV_MAX)));
        }
        if gap_cv > GAMMA_CV_MAX {
            self.assume(
                format!(
                    "interarrival times have a cv of {GAMMA_CV_MAX}, the maximum for `gamma`; the \
                     recorded cv is {gap_cv:.0}"
                ),
                "import a single busy period, or replay the log with `[workload.arrivals.trace]`",
            );
        }
        if let Some(profile) = &system.profile {
            self.phases(profile);
        }
    }

    fn phases(&mut self, profile: &Profile) {
        let peak_hz = profile.peak().rate_hz();
        let unit = self.system.rate_unit(peak_hz);
        for phase in &profile.phases {
            let half_hz = profile.estimate(phase.rate_hz(), phase.count).half_width;
            let observed = half_hz
                .map(|half_hz| format!(": {} ± {}", unit.format(phase.rate_hz()), unit.format(half_hz)));
            self.line(format!("\n[[workload.phase]]\nname = {}", quoted(&profile.name(phase))));
            self.line(format!("duration = {}", quoted(&duration(phase.seconds()))));
            self.line(format!("# {} arrivals{}", phase.count, observed.unwrap_or_default()));
            self.line(format!("load = {:.4}", phase.rate_hz() / peak_hz));
        }
        self.assume(
            "no resource may exceed 80 % utilization at the peak",
            "pass the longest acceptable wait at the peak to `find` as a `--require`",
        );
        if profile.period_ns.is_none() {
            self.assume("the recorded load pattern repeats", "record several whole days or weeks");
        }
    }
}
