//! Lists what the scenario of a job log assumes.

use super::Writer;

impl Writer<'_> {
    /// Adds the assumptions about behavior that the scenario does not model.
    pub(crate) fn job_assumptions(&mut self) {
        let system = self.system;
        if system.is_whole {
            self.assume(
                "each workflow is a single step of one agent, because the workflows have no common \
                     sequence of steps",
                "log the name of each job, in a column named `name`",
            );
        } else if system.modeled_fraction < 0.995 {
            let rest = 100.0 * (1.0 - system.modeled_fraction);
            self.assume(
                format!(
                    "all workflows have the same steps; the {rest:.1} % with other steps are excluded \
                     from the step durations"
                ),
                "find out whether those workflows were truncated or are another kind of work",
            );
        }
        if let Some(load) = system.load().filter(|load| *load > 0.97) {
            self.assume(
                format!(
                    "the queue is stable, although the offered load is {:.0} % of the workers' capacity",
                    100.0 * load
                ),
                "record a longer period, or find out whether extra workers join at times",
            );
        }
        if system.failure_ratio > 0.0 {
            self.assume(
                format!(
                    "the failure rate ({:.2} %) does not depend on load, and a failure costs only the \
                         time of its attempts",
                    100.0 * system.failure_ratio
                ),
                "measure the failure rate at a higher load",
            );
        }
        if system.is_queue() && !system.has_queue_times {
            self.assume(
                "each job arrived at its start time, because the log has no queue times",
                "log the time at which each job was queued, in a column named `queued`",
            );
        }
        if !system.is_queue() {
            self.unobserved_limits();
        }
    }

    /// Adds the assumptions about resources that had no queue in the recording, but may saturate at a higher load.
    fn unobserved_limits(&mut self) {
        let system = self.system;
        self.assume(
            "the model's response time does not depend on the number of concurrent calls",
            "measure model latency at several concurrency levels, and set any limit as `provider.concurrency`",
        );
        if system.is_open() {
            self.assume(
                "the workload is open: work arrives regardless of the work in progress",
                "find out whether clients wait for one job before they submit the next",
            );
        }
        if system.assumes_agents() {
            self.assume(
                "an agent is always available for new work",
                "look up how many agents can run concurrently",
            );
        }
    }
}
