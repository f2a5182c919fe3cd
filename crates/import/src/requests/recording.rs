//! A continuous period of observation, with the workflows that finished in it.

use std::collections::BTreeSet;

use ceiling_numbers::upper_quantile;
use serde::{Deserialize, Serialize};

use super::{Requests, Workflow};
use crate::common::{most_within, quantile_of, sorted};

/// The margin at each end is at most the length of the recording divided by this.
const MARGIN_DIVISOR: i64 = 4;
/// A pause between busy periods also lasts this many slow workflows.
const PAUSE_FACTOR_MIN: i64 = 10;
/// A single pause of more than this fraction of a recording splits it.
const BREAK_RATIO_MIN: f64 = 0.5;
/// A silence of all users must last more than this many slow workflows.
const SILENT_FACTOR_MIN: i64 = 2;
/// By chance, this many further workflows may end in the final window.
const CUT_COUNT_SLACK: usize = 3;
/// Work was truncated if more than this many times the usual number of workflows end in the final window.
const CUT_FACTOR: usize = 5;

/// One continuous observation of a system.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Recording {
    /// The workflows, sorted by start time.
    pub(crate) workflows: Vec<Workflow>,
    pub(crate) from_ns: i64,
    pub(crate) until_ns: i64,
    /// Whether this is the second part of a split recording, and so starts with work in progress.
    pub(crate) is_later_part: bool,
    /// Whether no workflow is missing at its ends.
    pub(crate) is_whole: bool,
    /// Whether it is a load test or a probe beside recordings of the real load.
    pub(crate) is_test: bool,
    /// The number of users who wait for their responses, if it has any.
    pub(crate) user_count: Option<u32>,
    /// The number of requests for which each workflow stands. It is above 1 if traces were sampled.
    pub(crate) weight: f64,
}

/// The quantile of the workflow duration that [`Recording::settled`] excludes at the end of a recording.
const SETTLED_QUANTILE: f64 = 0.99;
/// The fewest workflows of a busy period that counts as a recording of its own.
const PERIOD_COUNT_MIN: usize = 30;
/// A longer pause separates busy periods, if such pauses take more than `IDLE_RATIO_MIN` of the time.
const PAUSE_NS_MIN: i64 = 3_600_000_000_000;
const IDLE_RATIO_MIN: f64 = 0.9;
/// This many independent users are not all silent for this fraction of a recording by chance.
const SILENT_USER_COUNT_MIN: usize = 5;
const SILENT_RATIO_MIN: f64 = 0.1;
/// The most busy periods of one recording.
const PERIOD_COUNT_MAX: usize = 400;
/// A smaller weight is too near 1 to hide a limit.
const SAMPLED_WEIGHT_MIN: f64 = 1.02;
/// A backlog has this many workflows, and this percentage of them starts before the first one ends.
const BACKLOG_COUNT_MIN: usize = 3;
const BACKLOG_PCT_MIN: usize = 90;
/// Workflows are a backlog too if their rate would put this many times their number in progress.
const BACKLOG_FACTOR: f64 = 1.5;
/// The end of a recording is checked for truncated work in a window of at most 1 ÷ this of its length.
const END_WINDOW_DIVISOR: i64 = 1_000;

impl Recording {
    pub(crate) fn new(mut workflows: Vec<Workflow>) -> Recording {
        workflows.sort_by_key(|workflow| (workflow.start_ns, workflow.end_ns));
        let from_ns = workflows.first().map_or(0, |workflow| workflow.start_ns);
        let until_ns = workflows.iter().map(|workflow| workflow.end_ns).max().unwrap_or(from_ns);
        Recording { workflows, from_ns, until_ns, weight: 1.0, ..Recording::default() }
    }

    /// The number of clients, if it is the recording of a probe.
    pub(crate) fn probe_clients(&self) -> Option<u32> {
        Some(self.workflows.first()?.probe_clients).filter(|count| *count > 0)
    }

    pub(crate) fn is_probe(&self) -> bool {
        self.probe_clients().is_some()
    }

    /// Whether it has enough workflows for a holdout.
    pub(crate) fn is_long(&self) -> bool {
        self.workflows.len() >= HOLDOUT_WORKFLOWS_MIN
    }

    /// Whether its workflows were started together, so that their starts show no arrival rate.
    pub(crate) fn is_backlog(&self) -> bool {
        let count = self.workflows.len();
        let first_end_ns = self.workflows.iter().map(|one| one.end_ns).min().unwrap_or(0);
        let early_count = self.workflows.partition_point(|one| one.start_ns < first_end_ns);
        // One quick failure may end before the others have started.
        let in_progress =
            self.rate_hz() / self.weight * quantile_of(self.workflows.iter().map(Workflow::latency_s), 0.5);
        count >= BACKLOG_COUNT_MIN
            && (100 * early_count >= BACKLOG_PCT_MIN * count || in_progress > BACKLOG_FACTOR * count as f64)
    }

    /// The indices of the nodes of its requests.
    pub(crate) fn nodes(&self, requests: &Requests) -> impl Iterator<Item = u32> {
        self.workflows.iter().flat_map(|one| requests.nodes_of(one.request))
    }

    /// Whether some of its traces were dropped by a sampler, so that it shows no concurrency.
    pub(crate) fn is_sampled(&self) -> bool {
        self.weight > SAMPLED_WEIGHT_MIN
    }

    pub(crate) fn span_count(&self) -> usize {
        self.workflows.iter().map(|one| one.span_count as usize).sum()
    }

    pub(crate) fn length_ns(&self) -> i64 {
        self.until_ns - self.from_ns
    }

    pub(crate) fn seconds(&self) -> f64 {
        self.length_ns().max(1) as f64 / 1e9
    }

    /// The mean arrival rate.
    pub(crate) fn rate_hz(&self) -> f64 {
        let mut count = 0;
        let mut last_ns = self.from_ns;
        for workflow in self.settled() {
            count += 1;
            last_ns = workflow.start_ns;
        }
        self.weight * f64::from((count - 1).max(0)) / ((last_ns - self.from_ns).max(1) as f64 / 1e9)
    }

    /// Returns the time at each end of the recording in which a slow workflow may be missing.
    pub(crate) fn margin_ns(&self) -> i64 {
        if self.is_whole { 0 } else { self.long_ns().min(self.length_ns() / MARGIN_DIVISOR) }
    }

    /// Returns the duration of a slow workflow.
    fn long_ns(&self) -> i64 {
        let lengths_ns = sorted(self.workflows.iter().map(Workflow::latency_ns));
        upper_quantile(&lengths_ns, SETTLED_QUANTILE).copied().unwrap_or(0)
    }

    /// Splits the recording into its busy periods, if it is idle for nearly all of its time.
    pub(crate) fn split_at_pauses(self) -> Vec<Recording> {
        let pause_ns = PAUSE_NS_MIN.max(PAUSE_FACTOR_MIN * self.long_ns());
        let periods = || self.workflows.chunk_by(|one, next| next.start_ns - one.start_ns < pause_ns);
        let busy_ns: i64 = periods().map(|all| all[all.len() - 1].end_ns - all[0].start_ns).sum();
        let is_idle = busy_ns as f64 <= (1.0 - IDLE_RATIO_MIN) * self.length_ns() as f64;
        let most = (self.workflows.len() / PERIOD_COUNT_MIN).min(PERIOD_COUNT_MAX);
        if is_idle && periods().count() <= most && self.workflows.iter().all(|one| one.session == 0) {
            periods().map(|period| Recording::new(period.to_vec())).collect()
        } else {
            self.split_at_pause()
        }
    }

    /// Splits the recording if it is idle for most of its time between two busy periods, as concatenated files are, or if all
    /// its users fall silent at once.
    fn split_at_pause(mut self) -> Vec<Recording> {
        let pause_ns = |next: &usize| self.workflows[*next].start_ns - self.workflows[next - 1].start_ns;
        let longest =
            (PERIOD_COUNT_MIN..self.workflows.len().saturating_sub(PERIOD_COUNT_MIN)).max_by_key(pause_ns);
        let is_break = |next: &usize| {
            let ratio = pause_ns(next) as f64 / self.length_ns() as f64;
            ratio > BREAK_RATIO_MIN || ratio > SILENT_RATIO_MIN && self.do_users_return(*next, pause_ns(next))
        };
        let Some(next) = longest.filter(is_break) else { return vec![self] };
        let later = Recording::new(self.workflows.split_off(next));
        [Recording::new(self.workflows), later].into_iter().flat_map(Recording::split_at_pause).collect()
    }

    /// Whether the same users are active on both sides of a pause before the workflow `next`, which is too long to be a think time.
    /// The recording then has a hole, or the users have a common break. Neither lowers their load while they work.
    fn do_users_return(&self, next: usize, pause_ns: i64) -> bool {
        let users = |part: &[Workflow]| -> BTreeSet<u64> {
            part.iter().map(|one| one.session).filter(|session| *session != 0).collect()
        };
        let before = users(&self.workflows[..next]);
        let after = users(&self.workflows[next..]);
        let count = before.intersection(&after).count();
        count >= SILENT_USER_COUNT_MIN
            && 2 * count > before.len().max(after.len())
            && pause_ns > SILENT_FACTOR_MIN * self.long_ns()
    }

    /// Returns the workflows that started early enough to finish within the recording even if they were slow. Later
    /// workflows appear only if they were fast, which would bias the estimates. The cutoff is never before the median
    /// start time.
    pub(crate) fn settled(&self) -> impl Iterator<Item = &Workflow> + Clone {
        let middle_ns = self.workflows.get(self.workflows.len() / 2).map_or(0, |workflow| workflow.start_ns);
        let last_ns = (self.until_ns - self.long_ns()).max(middle_ns);
        self.workflows.iter().filter(move |one| one.start_ns <= last_ns && !one.is_carried_over)
    }

    /// Splits the recording in time. The second part has the `fraction` of the workflows that finished last.
    pub(crate) fn split(&self, fraction: f64) -> (Recording, Recording) {
        let ends_ns = sorted(self.workflows.iter().map(|workflow| workflow.end_ns));
        let kept_count = ((1.0 - fraction) * ends_ns.len() as f64).round() as usize;
        let cut_ns = ends_ns.get(kept_count.max(1) - 1).copied().unwrap_or(self.until_ns);
        let (workflows, later) = self.workflows.iter().cloned().partition(|one| one.end_ns <= cut_ns);
        let later = Recording { workflows: later, from_ns: cut_ns, is_later_part: true, ..*self };
        (Recording { workflows, until_ns: cut_ns, ..*self }, later)
    }

    /// Removes and returns the workflows that were probably still running when the recording stopped, but were logged
    /// as finished. The sign of this is that more workflows end in the final window than in any other.
    pub(crate) fn remove_truncated(&mut self) -> Vec<Workflow> {
        let median_s = quantile_of(self.workflows.iter().map(Workflow::latency_s), 0.5);
        // Limit the window to the median duration. In a long recording with pauses, it could otherwise contain a whole
        // batch of finished work.
        let window_ns = (self.length_ns() / END_WINDOW_DIVISOR).min((median_s * 1e9) as i64);
        let last_ns = self.until_ns - window_ns;
        let count = self.workflows.len();
        let usual_count = self.workflows.len() / END_WINDOW_DIVISOR as usize;
        let earlier_ns = sorted(self.workflows.iter().map(|one| one.end_ns).filter(|ns| *ns < last_ns));
        let cut_count = count - earlier_ns.len();
        let is_cut = cut_count > CUT_COUNT_SLACK + CUT_FACTOR * usual_count
            && 2 * cut_count < count
            && cut_count > most_within(&earlier_ns, |length_ns| length_ns <= window_ns);
        self.workflows.extract_if(.., |workflow| is_cut && workflow.end_ns >= last_ns).collect()
    }
}

/// The minimum number of workflows for which a holdout is split off.
pub(crate) const HOLDOUT_WORKFLOWS_MIN: usize = 30;
