//! What a front end gives a study to work with: threads, a run cache, a clock and a receiver of progress.

use ceiling_experiment::run::{Clock, Execution, Keeping, Observer, RunCache, Study, Unobserved, execution};

use super::Preliminary;
use crate::basis::Depth;

/// A study, with the means to run it. None of them affects a result, but a stage may omit some.
#[derive(Clone, Copy)]
pub struct Session<'a> {
    pub(super) study: &'a Study,
    pub(super) watcher: &'a dyn Watcher,
    pub(super) execution: Execution<'a>,
    pub(super) on_preliminary: Option<&'a (dyn Fn(&Preliminary) + Sync)>,
    /// The depth of an answer that is given in stages.
    pub(super) stage_depth: Option<Depth>,
}

/// Receives the progress of a session: its runs, and the searches that they belong to.
pub trait Watcher: Observer {
    /// Called on the thread that does the stage's work.
    fn on_stage(&self, _stage: Stage<'_>) {}
}

impl Watcher for Unobserved {}

/// A step of a session that takes many runs.
#[derive(Clone, Copy, Debug)]
pub enum Stage<'a> {
    /// The cells of a scenario are done, and the searches that follow from them start.
    FollowUpStarted,
    /// The search for a ceiling starts.
    SearchStarted {
        /// The name of the topology.
        topology: &'a str,
        /// The position of this search among all, from 1.
        number: usize,
        /// The number of searches.
        count: usize,
    },
    /// The search for a ceiling has ended.
    SearchDone {
        /// The name of the topology.
        topology: &'a str,
        /// The number of searches that have ended, including this one.
        done_count: usize,
        /// The number of searches.
        count: usize,
    },
    /// The searches for the sensitivity of a ceiling start.
    SensitivityStarted {
        /// The name of the topology.
        topology: &'a str,
        /// The number of parameters that are varied.
        parameter_count: usize,
    },
}

impl<'a> Session<'a> {
    /// A session of `study` on all cores, without a cache, a clock or a watcher.
    pub fn new(study: &'a Study) -> Self {
        Session {
            study,
            watcher: &Unobserved,
            execution: execution(),
            on_preliminary: None,
            stage_depth: None,
        }
    }

    /// The same means for `study`, which must read the same files.
    #[must_use]
    pub fn with_study(self, study: &'a Study) -> Self {
        Session { study, ..self }
    }

    /// Runs on `job_count` threads.
    #[must_use]
    pub fn with_jobs(mut self, job_count: usize) -> Self {
        self.execution.job_count = job_count.max(1);
        self
    }

    /// Takes finished runs from `cache`, and adds new ones to it.
    #[must_use]
    pub fn with_cache(mut self, cache: Option<&'a dyn RunCache>) -> Self {
        self.execution.keeping = cache.map(|keeper| Keeping { keeper, files: &self.study.files });
        self
    }

    /// Times the runs with `clock`.
    #[must_use]
    pub fn with_clock(mut self, clock: Clock) -> Self {
        self.execution.clock = clock;
        self
    }

    /// Reports progress to `watcher`.
    #[must_use]
    pub fn with_watcher(mut self, watcher: &'a dyn Watcher) -> Self {
        self.watcher = watcher;
        self.execution.observer = watcher;
        self
    }

    /// Passes results to `receive` while a run of the scenario goes on: those of its small cells, and all cells if
    /// searches follow.
    #[must_use]
    pub fn with_preliminary(self, receive: Option<&'a (dyn Fn(&Preliminary) + Sync)>) -> Self {
        Session { on_preliminary: receive, ..self }
    }

    /// Lets a run of the scenario end at `depth`. The cache then also keeps the runs of its searches, for the next stage.
    #[must_use]
    pub fn in_stage(self, depth: Depth) -> Self {
        Session { stage_depth: Some(depth), ..self }
    }

    /// Replaces all settings of the runs, also those that only a check of the simulator changes, such as their order.
    #[must_use]
    pub fn with_execution(self, execution: Execution<'a>) -> Self {
        Session { execution, ..self }
    }

    /// The study that this session runs.
    pub fn study(&self) -> &'a Study {
        self.study
    }

    /// The settings for runs that a caller chooses itself, such as those of a capacity plan.
    pub fn execution(&self) -> Execution<'a> {
        self.execution
    }
}
