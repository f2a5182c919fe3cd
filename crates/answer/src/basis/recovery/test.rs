//! Sets up a test of recovery, with its budget, and runs it at any load and with any settings.

use ceiling_core::metrics::{MetricKey, RunCounts};
use ceiling_experiment::run::queues::IDLE_RATIO;
use ceiling_experiment::run::{Cell, ExperimentError, RunResult, fullest_resource};
use ceiling_model::LoopKind;
use ceiling_scenario::{FeedbackLoop, ModelFile, Scenario, Settings, Usual, has_wait_cycle};
use ceiling_search::judge::{AfterStall, Collapse, LoadUnit, Obstacle, Recovery, RecoveryOutcome, Stall};
use ceiling_search::search::what_if::{Budget, Edit, Part, Variant};

use super::stall;
use super::stalled_run::{StalledRun, Undisturbed};
use super::trials::{TrialEffort, Trials};

/// A load whose recovery is in question.
#[derive(Clone)]
pub struct RecoveryRequest<'a> {
    /// The unchanged scenario, with the topology and the agent count to test.
    pub original: Variant<'a>,
    /// The overrides that set the load, unless the agent count does.
    pub settings: Option<Vec<String>>,
    /// Runs without a stall at about that load.
    pub runs: &'a [RunResult],
    /// What the test may cost. A scenario with a `[recovery]` table always requires it.
    pub budget: RecoveryBudget,
}

/// What a test of recovery may cost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecoveryBudget {
    /// It follows runs, and happens only if it is cheap.
    OfRun(Budget),
    /// It follows a search.
    OfSearch(Budget),
    /// It follows the sizing of a design, with the budget after one run. It only says whether the load recovers.
    OfDesign(Budget),
    /// The user has asked for it, so it runs even where no work waits, and up to `ceiling.events_max`.
    Required,
}

/// A test in progress.
pub(super) struct Test<'a> {
    /// The request's scenario without its setting, and with it.
    original: Variant<'a>,
    requested: Variant<'a>,
    pub(super) request: &'a RecoveryRequest<'a>,
    pub(super) loops: Vec<FeedbackLoop>,
    pub(super) stall: Stall,
    pub(super) unit: LoadUnit,
    /// The load in question.
    pub(super) load: f64,
    undisturbed: Undisturbed,
    pub(super) trials: Trials<'a>,
    effort: TrialEffort,
}

/// Tests whether a load recovers from a stall. Returns `None` if no work can wait, or the load does not last, unless
/// the test is required.
///
/// # Errors
/// Fails if a run fails.
pub fn recovery(request: &RecoveryRequest<'_>) -> Result<Option<Recovery>, ExperimentError> {
    let loaded = request.original.original();
    let cell = request.original.cell();
    let runs = request.runs;
    let budget =
        if loaded.scenario.ceiling.recovery.is_some() { RecoveryBudget::Required } else { request.budget };
    let loops = FeedbackLoop::all(loaded, cell.topology);
    let is_required = budget == RecoveryBudget::Required;
    let is_suspected = is_required || !loops.is_empty() || has_wait_cycle(&loaded.scenario);
    let is_wanted = is_suspected || matches!(budget, RecoveryBudget::OfDesign(_));
    if !is_wanted && fullest_resource(runs).is_none_or(|resource| resource.utilization < IDLE_RATIO) {
        return Ok(None);
    }
    let original = request.original.edited(Edit::BeforeStall);
    let requested = original.with(request.settings.iter().flatten());
    let Some(scenario) = requested.scenario() else { return Ok(None) };

    // Choose the stall, unless none can test the scenario.
    let stall = stall::chosen(&scenario, &loops, runs);
    let (unit, load) = load_of(&scenario, cell);
    let obstacle = stall::obstacle(&scenario, cell, &stall, runs);
    let Some(undisturbed) = undisturbed(runs).filter(|_| obstacle.is_none()) else {
        let outcome = RecoveryOutcome::Impossible(obstacle.unwrap_or(Obstacle::NoLastingLoad));
        return Ok(is_required.then_some(Recovery {
            stall,
            unit,
            load,
            outcome,
            after_stall: None,
            assumption: None,
            is_suspected,
        }));
    };

    // A load that recovers from it may not recover from a stall of the models, or of a coordinator that drops agents.
    let others =
        [stall::of_models(&scenario, &loops, &stall), stall::of_coordinator(&scenario, &loops, &stall)];
    let (effort, left_count) = budget.divided(loaded.scenario.ceiling.event_count_max, is_suspected);
    let execution = request.original.execution();
    let topology = &scenario.topologies[cell.topology];
    let name = &loaded.scenario.topologies[cell.topology].name;
    let trials = Trials { topology: name, execution, left_count, after_stalls: Vec::new() };
    let mut test =
        Test { original, requested, request, loops, stall, unit, load, undisturbed, trials, effort };
    let (mut outcome, mut after_stall) = test.outcome()?;
    for other in others.into_iter().flatten() {
        if matches!(outcome, RecoveryOutcome::Recovers) {
            test.stall = other;
            (outcome, after_stall) = test.outcome()?;
        }
    }
    let assumption = stall::assumption(topology, &test.stall, &outcome);
    Ok(Some(Recovery { stall: test.stall, unit, load, outcome, after_stall, assumption, is_suspected }))
}

impl RecoveryBudget {
    /// The effort for the first load, and the events of the whole test. One run that recovers settles a load, unless a
    /// collapse `is_suspected`.
    fn divided(self, event_count_max: u64, is_suspected: bool) -> (TrialEffort, u64) {
        let (budget, healthy) = match self {
            RecoveryBudget::OfRun(budget) => (budget, Part::HealthyAfterRun),
            RecoveryBudget::OfSearch(budget) => (budget, Part::HealthyAfterSearch),
            RecoveryBudget::OfDesign(budget) => {
                let healthy_count = (budget.of(Part::StalledDesign) as u64).min(event_count_max);
                let (effort, left_count) =
                    RecoveryBudget::OfSearch(budget).divided(event_count_max, is_suspected);
                return (TrialEffort { healthy_count, ..effort }, left_count);
            }
            RecoveryBudget::Required => {
                let event_count = Budget::INITIAL.of(Part::RequiredStalledLoad) as u64;
                return (
                    TrialEffort { event_count, healthy_count: event_count_max, trusts_one_run: false },
                    event_count_max,
                );
            }
        };
        let of = |part| (budget.of(part) as u64).min(event_count_max);
        let healthy_count =
            if is_suspected { of(healthy) } else { of(healthy).min(of(Part::OnlyStalledRun)) };
        let effort =
            TrialEffort { event_count: of(Part::StalledLoad), healthy_count, trusts_one_run: !is_suspected };
        (effort, of(Part::Recovery))
    }
}

impl<'a> Test<'a> {
    fn outcome(&mut self) -> Result<(RecoveryOutcome, Option<AfterStall>), ExperimentError> {
        let Some(run) = self.stalled_run(self.load, &[], &self.stall) else {
            return Ok((RecoveryOutcome::Impossible(Obstacle::NoLastingLoad), None));
        };
        let counts = self.request.runs[0].judged().counts;
        let event_count_min = run.task_count_min() * counts.events as f64 / counts.released.max(1) as f64;
        if event_count_min > self.effort.healthy_count as f64 {
            return Ok((RecoveryOutcome::TooLong, None));
        }
        let Some(recovers) = self.trials.recovers(&run, self.effort)? else {
            return Ok((RecoveryOutcome::TooLong, None));
        };
        let after_stall = AfterStall::mean(&self.trials.after_stalls);
        let serving = self.serving_abandoned_calls(|model| model.server.is_some());
        let if_served = if serving.is_empty() { Some(recovers) } else { self.recovers(self.load, &serving)? };
        let outcome = match (recovers, if_served) {
            (true, Some(true)) => return Ok((RecoveryOutcome::Recovers, after_stall)),
            (true, None) => RecoveryOutcome::TooLong,
            (true, Some(false)) | (false, Some(true)) => {
                RecoveryOutcome::DependsOnServer { recovers_if_dropped: recovers }
            }
            (false, _) if matches!(self.request.budget, RecoveryBudget::OfDesign(_)) => {
                RecoveryOutcome::Collapses(Box::new(Collapse { fails_at: self.load, ..Collapse::default() }))
            }
            (false, _) => RecoveryOutcome::Collapses(Box::new(self.collapse()?)),
        };
        Ok((outcome, None))
    }

    /// The settings that reverse the default of `serves_abandoned_calls` in each model that `is_wanted`, if callers can leave.
    pub(super) fn serving_abandoned_calls(&self, is_wanted: fn(&ModelFile) -> bool) -> Settings {
        use LoopKind::{AbandonedTasks, Hedges, Retries, Timeouts};
        let can_leave =
            self.loops.iter().any(|one| matches!(one.kind, Retries | Timeouts | Hedges | AbandonedTasks));
        let models = self.request.original.original().file.model.iter().enumerate().filter(|(_, model)| {
            can_leave
                && is_wanted(model)
                && model.accounting.is_none_or(|rules| rules.serves_abandoned_calls.is_none())
        });
        models.map(|(index, _)| format!("model[{index}].accounting.serves_abandoned_calls=true")).collect()
    }

    /// Whether `load` recovers with `settings`. Returns `None` if they are invalid, or the events are spent.
    pub(super) fn recovers(
        &mut self,
        load: f64,
        settings: &[String],
    ) -> Result<Option<bool>, ExperimentError> {
        let Some(run) = self.stalled_run(load, settings, &self.stall_with(settings)) else { return Ok(None) };
        self.trials
            .recovers(&run, TrialEffort { healthy_count: u64::MAX, trusts_one_run: false, ..self.effort })
    }

    /// The stall, which grows with a timer that `settings` lengthen. Otherwise any timer beyond it would pass for a cure.
    fn stall_with(&self, settings: &[String]) -> Stall {
        let topology = self.original.cell().topology;
        let changed = self.original.with(settings);
        let own = changed.loaded().filter(|_| !settings.is_empty()).map(|one| {
            stall::chosen(&one.scenario, &FeedbackLoop::all(one, topology), self.request.runs).duration
        });
        Stall { duration: self.stall.duration.max(own.unwrap_or_default()), ..self.stall.clone() }
    }

    /// Like [`Test::recovers`], with fewer runs. They suffice for a note, but not for a number.
    pub(super) fn seems_to_recover(
        &mut self,
        load: f64,
        settings: &[String],
        stall: &Stall,
    ) -> Result<Option<bool>, ExperimentError> {
        let Some(run) = self.stalled_run(load, settings, stall) else { return Ok(None) };
        self.trials.recovers(
            &run,
            TrialEffort {
                event_count: self.effort.event_count / 4,
                healthy_count: u64::MAX,
                trusts_one_run: false,
            },
        )
    }

    pub(super) fn stalled_run(&self, load: f64, settings: &[String], stall: &Stall) -> Option<StalledRun> {
        let variant = self.variant_at(load, settings);
        StalledRun::new(
            variant.runnable()?,
            variant.cell(),
            stall,
            Undisturbed { usual: self.usual(load), ..self.undisturbed },
        )
    }

    pub(super) fn usual(&self, load: f64) -> Usual {
        let usual = self.undisturbed.usual;
        Usual { throughput_hz: usual.throughput_hz * load / self.load, ..usual }
    }

    /// The scenario without a stall.
    pub(super) fn variant_at(&self, load: f64, settings: &[String]) -> Variant<'a> {
        let variant = self.requested.with(settings);
        match self.unit {
            LoadUnit::Rate(_) => variant.edited(Edit::Rate { from_hz: self.load, to_hz: load }),
            LoadUnit::Agents | LoadUnit::Users => variant.with_agents(load as u32),
        }
    }
}

fn load_of(scenario: &Scenario, Cell { agent_count, .. }: Cell) -> (LoadUnit, f64) {
    match scenario.workload.arrivals.rate_hz(agent_count).filter(|_| !scenario.grows_with_agents()) {
        Some(hz) => (LoadUnit::Rate(agent_count), hz * scenario.peak_load().unwrap_or(1.0)),
        None if scenario.agents_are_users() || scenario.replay().counts_users() => {
            (LoadUnit::Users, agent_count.into())
        }
        None => (LoadUnit::Agents, agent_count.into()),
    }
}

/// Describes one of the better `runs`, because some may have collapsed by chance. Returns `None` if none completes work.
fn undisturbed(runs: &[RunResult]) -> Option<Undisturbed> {
    let of_run = |run: &RunResult| {
        let value = |metric| run.judged().figures.value(metric).filter(|value| *value > 0.0);
        let RunCounts { completed, lost, .. } = run.judged().counts;
        Some(Undisturbed {
            usual: Usual {
                throughput_hz: value(MetricKey::Throughput)?,
                latency_s: value(MetricKey::TaskLatencyMean)?,
            },
            success_ratio: completed as f64 / (completed + lost) as f64,
            warm_up_s: run.judged().warm_up_s,
        })
    };
    let mut all: Vec<Undisturbed> = runs.iter().filter_map(of_run).collect();
    let slowness = |one: &Undisturbed| one.usual.latency_s / one.success_ratio;
    all.sort_by(|one, other| slowness(one).total_cmp(&slowness(other)));
    all.get(all.len() / 3).copied()
}
