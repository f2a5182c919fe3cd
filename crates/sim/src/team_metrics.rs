//! Computes the metrics of agents that work together: their posts, their duplicate jobs, and the use of their time.

use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_model::coordination::DuplicateJobs;

use super::measurements::Measurements;

impl Measurements<'_, '_> {
    /// Sets the metrics of posts, if any body posts.
    pub(super) fn posts(&self, metrics: &mut Figures) {
        use MetricKey::*;
        let scenario = self.request.scenario;
        let Some((totals, inbox)) = self.remains.inboxes.zip(scenario.inbox()) else { return };
        let fraction = |some: u64, all: u64| some as f64 / (all as f64).max(1.0);
        let ended_count = self.remains.recorder.ended_in_window();
        metrics.set(TurnRate, totals.turn_count as f64 / self.window.length().as_s());
        metrics.set(Turns, (ended_count > 0).then(|| fraction(totals.turn_count, ended_count)));
        metrics.set(BranchingFactor, scenario.cascades().branching_factor(self.request.agent_count));
        metrics.set(
            DroppedMessages,
            inbox.capacity.map(|_| fraction(totals.dropped_count, totals.message_count)),
        );
        metrics
            .set(CutCascades, inbox.turn_count_max.map(|_| fraction(totals.cut_count, totals.cascade_count)));
    }

    /// Sets the metrics of jobs that several agents have finished, if agents claim their jobs.
    pub(super) fn duplicates(&self, metrics: &mut Figures) {
        let duplicates = self.request.topology.coordination.description().duplicate_jobs;
        if duplicates == DuplicateJobs::Impossible {
            return;
        }
        let recorder = &self.remains.recorder;
        let duplicate_count = recorder.fetches.done_again_count as f64;
        let job_count = match self.request.scenario.workload.graph.is_a_task_alone() {
            true => recorder.ended_in_window() as f64 + duplicate_count,
            false => recorder.ended_step_count as f64,
        };
        let is_reported = duplicates == DuplicateJobs::AlwaysReported || duplicate_count > 0.0;
        metrics.set(MetricKey::DoneAgain, self.per_task(duplicate_count));
        metrics.set(MetricKey::DuplicateJobs, is_reported.then_some(duplicate_count / job_count));
    }

    /// Sets where the agents' time has gone, if they have finished one job.
    pub(super) fn agent_time(&self, metrics: &mut Figures) {
        let is_done = self.remains.counts.in_progress == 0 && !self.request.has_spare_agents();
        let done_s = metrics.value(MetricKey::BacklogDoneMax).filter(|_| is_done);
        if let Some((time, done_s)) = self.remains.recorder.agent_time.as_ref().zip(done_s) {
            time.set_metrics(self.request.agent_count, done_s, self.request.scenario.can_cancel(), metrics);
        }
    }
}
