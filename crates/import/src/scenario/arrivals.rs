//! Writes the arrival process and the load phases of an imported scenario.

use ceiling_experiment::analysis::Estimate;

use super::{Writer, exactly};
use crate::common::{Sample, duration, quoted};
use crate::requests::WorkKind;
use crate::requests::load::{Arrivals, Schedule};

/// The largest coefficient of variation that a scenario accepts for `gamma`.
const GAMMA_CV_MAX: f64 = 30.0;
/// The smallest coefficient of variation that is written for `gamma`.
const GAMMA_CV_MIN: f64 = 0.05;

impl Writer<'_> {
    pub(super) fn arrivals(&mut self) {
        match &self.system.arrivals {
            Arrivals::Closed { think, how, .. } => self.closed(think, how),
            Arrivals::Open { rate_hz, gap_cv, .. } => match self.system.schedule {
                Some(schedule) if schedule.is_backlog() => self.backlog(schedule.job_count),
                Some(schedule) => self.bursts(schedule),
                None => self.open(*rate_hz, *gap_cv),
            },
        }
        self.phases();
        self.line("");
    }

    fn closed(&mut self, think: &Sample, how: &str) {
        let system = self.system;
        self.line("[workload.arrivals.closed]");
        self.comment_on_sample("workload.arrivals.closed.think", think, how);
        let has_column =
            system.replay.has_think_times && system.structure.session_count < system.structure.replayed_count;
        let file = quoted(self.table_name);
        let mean = quoted(&duration(think.mean_s()));
        let think = match think.is_constant() {
            false if has_column => format!(
                "{{ empirical = {{ file = {file}, column = \"think_s\", unit = \"s\", empty = \"skip\" }} }}"
            ),
            false if system.origin.weight > 1.0 => format!("{{ exponential = {{ mean = {mean} }} }}"),
            _ => mean,
        };
        self.line(format!("think = {think}"));
    }

    fn backlog(&mut self, job_count: usize) {
        self.line("[workload.backlog]");
        self.comment("workload.backlog.jobs", exactly(job_count as f64, job_count), "1", "started together");
        self.line(format!("jobs = {job_count}\n# Add a `deadline` to find the workers that it needs."));
    }

    fn bursts(&mut self, Schedule { job_count, every_s, burst_count, batch_sizes }: Schedule) {
        self.line("[workload.arrivals.bursts]");
        let count = exactly(job_count as f64, burst_count);
        let every = exactly(every_s, burst_count);
        self.comment("workload.arrivals.bursts.count", count, "1", "jobs per burst");
        self.line(format!("count = {job_count}"));
        self.comment("workload.arrivals.bursts.every", every, "s", "time between bursts");
        self.string("every", &duration(every_s));
        if let Some((smallest, largest)) = batch_sizes {
            let what = format!(
                "all batches are equal and evenly spaced; the {burst_count} recorded batches had {smallest} to {largest} jobs"
            );
            let measure = "pass the longest acceptable wait to `find` as a `--require`; mean utilization is not \
                           enough to size for batches";
            self.assume(what, measure);
        }
    }

    fn open(&mut self, mean_hz: Estimate, gap_cv: f64) {
        let system = self.system;
        let (rate_hz, how) = match &system.profile {
            Some(profile) => {
                let peak = profile.peak();
                let offset_s = profile.offsets_s().find(|(one, _)| *one == peak).map_or(0.0, |own| own.1);
                let how = format!("peak arrival rate, {}", profile.name(offset_s));
                (profile.estimate(peak.rate_hz(), peak.count), how)
            }
            None if system.kind == WorkKind::Requests => (mean_hz, "rate of the heaviest test".to_owned()),
            None => (
                Estimate { count: system.structure.request_count, ..mean_hz },
                "mean arrival rate over equal intervals of the recording".to_owned(),
            ),
        };
        self.line(format!("[workload.arrivals.{}]", system.process()));
        self.comment("workload.arrivals.rate", rate_hz, "1/s", &how);
        let hz = rate_hz.mean.max(1e-6);
        self.string("rate", &system.rate_unit(hz).format(hz));
        if system.kind == WorkKind::Requests {
            let what = "requests arrive at random (Poisson), even if the generator has spaced them evenly";
            return self.assume(what, "import a log of real arrivals");
        }
        self.line(format!("# The interarrival times have a coefficient of variation (cv) of {gap_cv:.2}."));
        if system.process() == "gamma" {
            self.line(format!("cv = {:.3}", gap_cv.clamp(GAMMA_CV_MIN, GAMMA_CV_MAX)));
        }
        if gap_cv > GAMMA_CV_MAX {
            let what = format!(
                "interarrival times have a cv of {GAMMA_CV_MAX}, the maximum for `gamma`; the recorded cv is {gap_cv:.0}"
            );
            let measure = "import a single busy period, or replay the log with `[workload.arrivals.trace]`";
            self.assume(what, measure);
        }
    }

    fn phases(&mut self) {
        let system = self.system;
        let peak_hz = system.scenario_rate_hz().unwrap_or(1.0);
        let unit = system.rate_unit(peak_hz);
        for phase in &system.phases {
            self.line(format!("\n[[workload.phase]]\nname = {}", quoted(&phase.name)));
            self.string("duration", &duration(phase.seconds));
            if let Some(Estimate { mean, half_width: Some(half), count }) = phase.rate_hz {
                self.line(format!("# {count} arrivals: {} ± {}", unit.format(mean), unit.format(half)));
            }
            self.line(format!("load = {:.4}", phase.rate_hz.map_or(1.0, |rate_hz| rate_hz.mean / peak_hz)));
        }
        let is_periodic = system.profile.as_ref().is_some_and(|profile| profile.period_ns.is_some());
        if !system.phases.is_empty() && !is_periodic {
            self.assume("the recorded load pattern repeats", "record several whole days or weeks");
        }
    }
}
