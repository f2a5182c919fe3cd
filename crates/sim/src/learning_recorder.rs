//! Measures solving, reuse and outcome propagation in scenarios whose tasks have problems.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{
    DecisionRecord, ErrorTrails, Figures, Manner, Mastery, MetricKey, Novelty, OutcomeSpread, PathCount,
    Propagation, SolvedProblems,
};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{AgentId, Answered, Decision, KnowledgeConfig, Packet, Task};
use ceiling_model::workload::WorkloadPlan;
use ceiling_outcome::Outcome;

use super::agent_time::Waste;
use super::drain::Followed;
use super::election_record::ElectionRecord;
use super::paths::Paths;

/// Records how agents solve problems and share the outcomes.
pub(super) struct LearningRecorder {
    window: Window,
    followed: Followed,
    agent_count: u32,
    knows_avoidable_work: bool,
    knows_wrong_answers: bool,
    has_changing_facts: bool,
    /// The price of the embedding that each lookup needs.
    embedding_price: f64,
    solved_problems: SolvedProblems,
    tally: Tally,
    propagation: Propagation,
    /// The agent pairs in which one agent has reused an outcome of the other.
    paths: Paths,
    /// Those of the span that all cells of the scenario have in common.
    paths_in_window: Paths,
    path_counts: Vec<PathCount>,
    completed_count: u64,
    /// Tracks how wrong outcomes spread, if the scenario has misleading agents.
    pub(super) errors: Option<ErrorTrails>,
    /// Tracks when the agents master each problem, if the scenario measures mastery.
    pub(super) mastery: Option<Mastery>,
    elections: ElectionRecord,
    /// The time that the latest decision has spent on a problem whose answer was known by its end.
    pub(super) waste: Waste,
    /// The log of all decisions, if requested.
    pub(super) decisions: Option<Vec<DecisionRecord>>,
}

/// Counters for the measurement window.
#[derive(Default)]
struct Tally {
    decided: u64,
    solves: u64,
    redundant_by_itself: u64,
    redundant_by_others: u64,
    redundant_after_failed_reuse: u64,
    redundant_solve_ns: u128,
    concurrent: u64,
    reuses: u64,
    failed_reuses: u64,
    wrong: u64,
    wrong_reuses: u64,
    /// The wrong reuses whose task would have been solved correctly from scratch.
    wrong_by_reuse: u64,
    avoidable: u64,
    stale: u64,
    /// The steps with a problem that have ended, also without an answer.
    looked_up: u64,
    evicted_matches: u64,
    /// The number of decisions by agents that mislead others unintentionally. `wrong_of_mistaken` counts the wrong
    /// ones.
    mistaken: u64,
    wrong_of_mistaken: u64,
    copies: u64,
    routed: u64,
    hops: u64,
}

impl LearningRecorder {
    pub(super) fn new(
        window: Window,
        followed: Followed,
        agent_count: u32,
        workload: &WorkloadPlan,
        knowledge: &KnowledgeConfig,
    ) -> Self {
        LearningRecorder {
            window,
            followed,
            agent_count,
            knows_avoidable_work: workload.knows_avoidable_work(),
            knows_wrong_answers: workload.knows_wrong_answers(),
            has_changing_facts: knowledge.facts.has_changes(),
            embedding_price: knowledge.embedding_cost,
            solved_problems: SolvedProblems::new(agent_count),
            tally: Tally::default(),
            propagation: Propagation::new(),
            paths: Paths::new(agent_count),
            paths_in_window: Paths::new(agent_count),
            // A `u64` count can double at most 64 times, so this never reallocates during the run.
            path_counts: Vec::with_capacity(64),
            completed_count: 0,
            errors: None,
            mastery: None,
            elections: ElectionRecord::default(),
            waste: Waste::default(),
            decisions: None,
        }
    }

    pub(super) fn on_decided(&mut self, now: SimTime, agent: AgentId, task: &Task, decision: &Decision) {
        let is_measured = self.window.contains(now);
        if let Some(began_at) = decision.solve_began_at {
            let problem = task.work.problem.id;
            if is_measured {
                let novelty = self.solved_problems.novelty(agent.0, problem, began_at);
                self.tally.count_solve(novelty, decision.has_failed, (now - began_at).as_ns());
                self.waste.after_failed_reuse_ns = decision.has_failed.then(|| (now - began_at).as_ns());
                self.waste.redundant_ns =
                    if matches!(novelty, Novelty::New) { 0 } else { (now - began_at).as_ns() };
            }
            // A problem that occurs only once cannot be solved redundantly, so it is not stored.
            if decision.is_right() && !task.work.problem.comes_once() {
                self.solved_problems.note(agent.0, problem, now);
            }
        }
        if let Some(packet) = decision.reused.filter(|_| !decision.has_failed)
            && packet.originator() != agent
            && now < self.followed.until
        {
            self.paths.insert(agent.0, packet.originator().0);
            if self.followed.paths.contains(now) {
                self.paths_in_window.insert(agent.0, packet.originator().0);
            }
        }
        if is_measured {
            self.tally.count_decision(decision);
            self.elections.decided_count += 1;
            self.elections.by_first_count += u64::from(task.view().definition == 1);
        }
        self.track_errors(now, agent, decision);
        if let Some(mastery) = &mut self.mastery
            && !task.work.problem.comes_once()
        {
            let is_right_reuse = decision.solve_began_at.is_none() && decision.is_right();
            mastery.note(task.work.problem.id, task.released_at, now, is_right_reuse);
        }
        if let Some(decisions) = &mut self.decisions {
            decisions.push(record(now, agent, task, decision));
        }
    }

    /// Tracks the spread of wrong outcomes. Reusing one extends its trail by a decision. Publishing one starts a new
    /// trail, or continues the trail of the outcome that it was copied from.
    fn track_errors(&mut self, now: SimTime, agent: AgentId, decision: &Decision) {
        let Some(errors) = &mut self.errors else { return };
        let reused = decision.reused.filter(|_| !decision.has_failed && !decision.is_right());
        let source = reused.map(|packet| packet.number());
        if let Some(source) = source {
            errors.note_reused(source, now);
        }
        if let Some((answer, _)) = decision.told.filter(|(answer, _)| !answer.is_right()) {
            let source = source.filter(|_| answer == decision.answer);
            errors.note_told(Packet::number_of(agent, now), source, now);
        }
    }

    pub(super) fn on_answered(&mut self, now: SimTime, answered: Answered) {
        if self.window.contains(now) {
            self.tally.avoidable += u64::from(answered.is_avoidable);
            self.tally.wrong_by_reuse += u64::from(answered.is_wrong_by_reuse);
            self.tally.looked_up += 1;
            self.tally.stale += u64::from(answered.is_stale);
        }
    }

    pub(super) fn on_match_evicted(&mut self, now: SimTime) {
        self.tally.evicted_matches += u64::from(self.window.contains(now));
    }

    pub(super) fn on_similarity_judged(&mut self, now: SimTime, preferring_first_count: u32) {
        self.elections.on_similarity_judged(now, preferring_first_count, self.agent_count);
    }

    pub(super) fn on_networks_compared(&mut self, now: SimTime, first_count: u32, has_moved: bool) {
        self.elections.on_networks_compared(now, first_count, has_moved, self.window);
    }

    pub(super) fn on_completed(&mut self, now: SimTime) {
        if now >= self.followed.until {
            return;
        }
        self.completed_count += 1;
        let agent_count = u64::from(self.agent_count);
        let tasks_per_agent = self.completed_count / agent_count;
        if self.completed_count == tasks_per_agent * agent_count && tasks_per_agent.is_power_of_two() {
            self.path_counts.push(PathCount { tasks_per_agent, realised: self.paths.counter().count() });
        }
    }

    pub(super) fn on_emitted(&mut self, now: SimTime, interested_count: u32) {
        if self.followed.published.contains(now) {
            self.propagation.count_interested(interested_count);
        }
    }

    pub(super) fn on_usable(&mut self, now: SimTime, agent: AgentId, packet: &Packet, is_interested: bool) {
        if is_interested && now < self.followed.until && self.followed.published.contains(packet.emitted_at())
        {
            let delay_ns = now.as_ns() - packet.emitted_at_ns();
            self.propagation.record(packet.number(), agent.0, delay_ns);
        }
    }

    pub(super) fn on_copy(&mut self, now: SimTime) {
        self.tally.copies += u64::from(self.window.contains(now));
    }

    pub(super) fn on_routed(&mut self, now: SimTime, hop_count: u8) {
        if self.window.contains(now) {
            self.tally.routed += 1;
            self.tally.hops += u64::from(hop_count);
        }
    }

    /// Sets the learning metrics. `completed_count` is the number of tasks completed in the window, and `model_slots_s`
    /// is the total busy time of the model slots.
    pub(super) fn set_metrics(&mut self, completed_count: u64, model_slots_s: f64, metrics: &mut Figures) {
        use MetricKey::*;
        let tally = &self.tally;
        let per_task = |count: u64| Some(count as f64 / completed_count as f64);
        let per_decision = |count: u64| Some(count as f64 / tally.decided as f64);
        let redundant =
            tally.redundant_by_itself + tally.redundant_by_others + tally.redundant_after_failed_reuse;
        metrics.set(Solves, per_task(tally.solves));
        metrics.set(RedundantSolves, per_task(redundant));
        metrics.set(RedundantByItself, per_task(tally.redundant_by_itself));
        metrics.set(RedundantByOthers, per_task(tally.redundant_by_others));
        metrics.set(RedundantAfterFailedReuse, per_task(tally.redundant_after_failed_reuse));
        metrics.set(RedundantMind, tally.redundant_solve_ns as f64 / 1e9 / completed_count as f64);
        metrics.set(ConcurrentDuplicates, per_task(tally.concurrent));
        metrics.set(Reuse, per_decision(tally.reuses));
        metrics.set(FailedReuse, per_task(tally.failed_reuses));
        if self.knows_avoidable_work {
            metrics.set(AvoidableWork, per_decision(tally.avoidable));
        }
        if self.knows_wrong_answers {
            tally.set_wrong_answers(model_slots_s, metrics);
        }
        if self.has_changing_facts {
            metrics.set(StaleAnswers, per_decision(tally.stale));
        }
        if tally.evicted_matches > 0 {
            metrics.set(EvictedMatches, (tally.evicted_matches as f64 / tally.decided as f64).min(1.0));
        }
        metrics.set(Copies, per_task(tally.copies));
        metrics.set(RoutingHops, tally.hops as f64 / tally.routed as f64);
        metrics.set(PathsRealised, self.paths.counter().count() as f64);
        metrics.set(PathsInWindow, self.paths_in_window.counter().count() as f64);
        metrics.set(PathsRealisedError, self.paths.counter().error_ratio());
        let delays = &mut self.propagation.delays;
        metrics.set(PropagationMean, delays.mean_s());
        metrics.set_distribution(PropagationP50, delays);
        metrics.set(Coverage, self.propagation.coverage_ratio());
        if let Some(spread) = self.errors.as_ref().and_then(|errors| errors.spread(self.window)) {
            metrics.set(ErrorReachMean, spread.reached_mean);
            metrics.set(ErrorReachMax, spread.reached_max);
            metrics.set(ErrorLifeMean, spread.life_s_mean);
        }
        if let Some((mastered_ratio, mastered_s)) = self.mastery.as_ref().map(|all| all.figures(self.window))
        {
            metrics.set(ProblemsMastered, mastered_ratio);
            metrics.set(MasteredMean, mastered_s);
        }
        self.elections.set_metrics(self.window, self.agent_count, completed_count, metrics);
    }

    /// The price of the embeddings of all lookups in the window.
    pub(super) fn embedding_cost(&self) -> f64 {
        self.tally.looked_up as f64 * self.embedding_price
    }

    /// Returns statistics on how far outcomes spread.
    pub(super) fn spread(&self) -> OutcomeSpread {
        OutcomeSpread { reached_ratios: self.propagation.reached_ratios(), paths: self.path_counts.clone() }
    }
}

fn record(now: SimTime, agent: AgentId, task: &Task, decision: &Decision) -> DecisionRecord {
    DecisionRecord {
        client: (task.client() != Task::NO_CLIENT).then(|| task.client()),
        number: task.number(),
        step: task.step(),
        agent: agent.0,
        problem: task.work.problem.id,
        signature: task.work.problem.signature.bits(),
        solve: task.work.solve,
        confidence: decision.confidence_from_scratch,
        released_at: task.released_at,
        decided_at: now,
        manner: match (decision.reused.is_some(), decision.has_failed) {
            (false, _) => Manner::Solved,
            (true, false) => Manner::Reused,
            (true, true) => Manner::SolvedAfterReuse,
        },
        is_right: decision.is_right(),
    }
}

impl Tally {
    fn set_wrong_answers(&self, model_slots_s: f64, metrics: &mut Figures) {
        use MetricKey::*;
        let per_decision = |count: u64| Some(count as f64 / self.decided as f64);
        metrics.set(WrongAnswers, per_decision(self.wrong));
        metrics.set(WrongSpread, per_decision(self.wrong_reuses));
        metrics.set(WrongByReuse, per_decision(self.wrong_by_reuse));
        if self.mistaken > 0 {
            let others = (self.decided - self.mistaken) as f64;
            metrics.set(WrongOfOthers, (self.wrong - self.wrong_of_mistaken) as f64 / others);
        }
        metrics.set(RightPerMind, (self.decided - self.wrong) as f64 / model_slots_s);
    }

    fn count_solve(&mut self, novelty: Novelty, is_after_failed_reuse: bool, solve_ns: u64) {
        self.solves += 1;
        match novelty {
            Novelty::New => return,
            Novelty::Concurrent => {
                self.concurrent += 1;
                return;
            }
            _ if is_after_failed_reuse => self.redundant_after_failed_reuse += 1,
            Novelty::KnownToItself => self.redundant_by_itself += 1,
            Novelty::KnownToOthers => self.redundant_by_others += 1,
        }
        self.redundant_solve_ns += u128::from(solve_ns);
    }

    fn count_decision(&mut self, decision: &Decision) {
        let is_reuse = decision.reused.is_some() && !decision.has_failed;
        self.decided += 1;
        self.reuses += u64::from(is_reuse);
        self.failed_reuses += u64::from(decision.has_failed);
        self.wrong += u64::from(!decision.is_right());
        self.wrong_reuses += u64::from(is_reuse && !decision.is_right());
        self.mistaken += u64::from(decision.is_mistaken);
        self.wrong_of_mistaken += u64::from(decision.is_mistaken && !decision.is_right());
    }
}
