//! The fabric's methods for agents and tasks.

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::Rank;

use super::Fabric;
use crate::swarm::runtime::engine::Optional;
use crate::swarm::runtime::workflows::sessions::Sessions;
use crate::swarm::runtime::workflows::{self, steps};
use crate::swarm::setback::Setback;
use crate::swarm::{AgentId, Assignment, Fate, Ports, Source, Task, TaskId, Team, Workload};

/// Agents and tasks.
impl<P: Ports> Fabric<P> {
    /// The number of agents.
    pub fn agent_count(&self) -> u32 {
        self.engine.agents.count()
    }

    /// The number of agents and human gates: the members that can be given a step.
    pub fn member_count(&self) -> u32 {
        self.engine.stations.member_count()
    }

    /// Whether a member is a human gate and not an agent.
    pub fn is_gate(&self, member: AgentId) -> bool {
        self.engine.is_gate(member)
    }

    /// The agents of each role.
    pub fn teams(&self) -> &[Team] {
        &self.teams
    }

    /// The rule that picks an agent of the right role for a step.
    pub fn assignment(&self) -> Assignment {
        self.assignment
    }

    /// Whether the workload is closed or open.
    pub fn source(&self) -> Source {
        self.engine.workload.source()
    }

    /// A task in progress.
    pub fn task(&self, task: TaskId) -> &Task {
        self.engine.tasks.get(task)
    }

    /// The status of the workflow of `task`.
    #[inline]
    pub fn fate(&self, task: TaskId) -> Fate {
        self.engine.status(task)
    }

    /// The agent of the task's client, or a random agent for an open arrival. All steps of a workflow and all
    /// requests of a session have the same.
    pub fn home(&self, task: TaskId) -> AgentId {
        self.engine.home(task)
    }

    /// The key of the session of `task`, or else of its workflow.
    #[inline]
    pub(crate) fn conversation_key(&self, task: TaskId) -> u64 {
        self.engine.conversation_key(task)
    }

    /// The time since which the event of `task` is ready to go: the end of its step if it has waited for a database, or else now.
    pub(crate) fn ready_since(&self, task: TaskId) -> SimTime {
        self.results.get().and_then(|results| results.waiting_since(task)).unwrap_or_else(|| self.now())
    }

    /// The agent to which a plane with early binding must give `task`, if it is a subagent. Any other agent may be
    /// waiting for the subagent, and so could never run it.
    #[inline]
    pub fn agent_of_subagent(&self, task: TaskId) -> Option<AgentId> {
        self.engine.workflows.parentage(self.task(task).workflow)?.agent
    }

    /// Whether `task` is the step of a subagent.
    pub(crate) fn is_subagent(&self, task: TaskId) -> bool {
        self.engine.is_subagent(task)
    }

    /// Whether each agent is a user who starts a worker for each step, so that it accepts any number of steps.
    #[inline]
    pub(crate) fn has_workers_as_needed(&self) -> bool {
        !P::IS_PLAIN && self.has_workers_as_needed
    }

    /// Whether `member` accepts any number of steps: it is a gate, or starts workers as needed.
    #[inline]
    pub(crate) fn accepts_all_steps(&self, member: AgentId) -> bool {
        self.is_gate(member) || self.has_workers_as_needed()
    }

    /// The member that runs `task` if workers come as needed: its gate, or else its user's agent, or else one that is
    /// not dropped.
    pub(crate) fn worker_of(&self, task: TaskId) -> Option<AgentId> {
        let first = AgentId(self.teams[usize::from(self.role(task))].first);
        if self.is_gate(first) {
            return Some(first);
        }
        let own = self.agent_of_subagent(task).unwrap_or_else(|| self.home(task));
        if self.is_dropped(own) { self.other_agent(task, own, 0) } else { Some(own) }
    }

    /// Makes `agent` the [agent of the subagent](Fabric::agent_of_subagent) `task`. Returns `false` if it may wait for it.
    pub(crate) fn move_subagent(&mut self, task: TaskId, agent: AgentId) -> bool {
        self.executor.bodies.present().move_subagent(&mut self.engine, task, agent)
    }

    /// Gives `task` to `agent`, which is idle.
    #[inline]
    pub fn assign(&mut self, task: TaskId, agent: AgentId) {
        self.prefetch_memory(agent);
        self.engine.latency.clear_activity(agent, self.engine.calendar.now());
        steps::assign(&mut self.engine, task, agent);
    }

    /// Gives `task`, which has waited in the plane's list, to `agent`. Its wait is charged to the activities of the
    /// agent during that time, if the plane has called [`Fabric::keep_activities`].
    pub fn assign_waiting(&mut self, task: TaskId, agent: AgentId) {
        steps::assign(&mut self.engine, task, agent);
        let wait = self.engine.now().since(self.engine.tasks.get(task).accounted_until());
        self.engine.note_delay(task, Setback::Agent, wait);
        if let Some(meter) = self.engine.meter.get_mut() {
            meter.note_assigned(agent, wait);
        }
        self.engine.latency.charge_wait_for(&mut self.engine.tasks, task, agent, self.engine.calendar.now());
    }

    /// Whether the machine of `agent` is off, starting or draining.
    #[inline]
    pub(crate) fn is_off(&self, agent: AgentId) -> bool {
        self.engine.is_off(agent)
    }

    /// Whether `agent` has turns, is [absent](Fabric::is_absent) or is [off](Fabric::is_off). With late binding, such an agent takes no work.
    #[inline]
    pub(crate) fn is_unavailable(&self, agent: AgentId) -> bool {
        self.engine.has_turns(agent) || self.is_absent(agent) || self.is_off(agent)
    }

    /// Returns whether `agent` is unavailable. If so, the plane's `on_available` is called when that ends.
    #[inline]
    pub(crate) fn set_aside_if_unavailable(&mut self, agent: AgentId) -> bool {
        self.set_aside_if(self.is_unavailable(agent), agent)
    }

    /// Returns whether `agent` has crashed. If so, the plane's `on_available` is called after its repair.
    pub(crate) fn set_aside_if_stopped(&mut self, agent: AgentId) -> bool {
        self.set_aside_if(self.engine.outages.get().is_some_and(|all| all.is_stopped(agent.mind())), agent)
    }

    /// Returns `condition`. If it holds, the plane's `on_available` is called at the next change that may end it.
    #[inline]
    pub(crate) fn set_aside_if(&mut self, condition: bool, agent: AgentId) -> bool {
        if condition {
            self.engine.agents.set_aside.insert(agent);
        }
        condition
    }

    /// Logs the activities of every agent from now on, for [`Fabric::assign_waiting`].
    pub fn keep_activities(&mut self) {
        self.engine.latency.start_activity_logs(self.agent_count());
    }

    /// Gives every workflow a session, so that a supervisor can keep a history of each. Call this at the start.
    pub(crate) fn keep_sessions(&mut self) {
        let engine = &mut self.engine;
        if engine.has_steps() && !engine.sessions.is_some() {
            let mut sessions = Sessions::new(None, false);
            for (id, task) in engine.tasks.entries() {
                sessions.begin(&mut engine.conversations, id, task, false);
            }
            engine.sessions = Optional::new(Some(sessions));
        }
    }

    /// The length of a supervisor's history of the session of `task`, if it is in one.
    pub(crate) fn supervisor_tokens(&mut self, task: TaskId) -> Option<&mut u32> {
        self.engine.sessions.get_mut()?.supervisor_tokens(task)
    }

    /// The lane of a queue that `task` joins.
    #[inline]
    pub(crate) fn rank(&self, task: TaskId) -> Rank {
        self.engine.rank(task)
    }

    /// Whether `task` has arrived, and does not wait for admission.
    #[inline]
    pub(crate) fn is_admitted(&self, task: TaskId) -> bool {
        self.task(task).is_released && !self.engine.admission.get().is_some_and(|all| all.is_waiting(task))
    }

    /// Records that the instruction for `task` has reached its agent.
    pub(crate) fn set_instructed(&mut self, task: TaskId) {
        self.engine.tasks.get_mut(task).is_instructed = true;
    }

    /// Lets the agent of `task` execute it. The coordination plane's `on_decided` is called when it is done.
    #[inline]
    pub fn decide(&mut self, task: TaskId) {
        self.entrust(task);
        steps::record_agent(&mut self.engine, task);
        self.engine.pending.starts.push_back(task);
    }

    /// Ends the workflow of `task`. Returns the next task of its client, which is submitted after the think time.
    pub fn complete(&mut self, task: TaskId) -> Option<TaskId> {
        workflows::complete(&mut self.engine, &mut self.executor, task)
    }

    /// Records that the plane lets only one step at a time update a shared record.
    pub(crate) fn order_records(&mut self) {
        if let Some(records) = self.executor.records.get_mut() {
            records.set_ordered();
        }
    }

    /// Records that an ordered `record` has been unavailable from `since` until now, although no step worked on it.
    pub(crate) fn add_record_time(&mut self, record: usize, since: SimTime) {
        self.executor.records.present().add_updating(&mut self.engine, record, since);
    }

    /// Records that steps begin to wait for `agent_count` agents of `role`, or that the last of them has left.
    pub(crate) fn set_awaited(&mut self, role: usize, agent_count: u32, is_awaited: bool) {
        let (now, window) = (self.engine.now(), self.engine.settings.window);
        let levels = &mut self.engine.agents.awaited;
        levels.resize_with(self.teams.len(), Default::default);
        match is_awaited {
            true => levels[role].raise(now, agent_count.into(), window),
            false => levels[role].lower(now, agent_count.into(), window),
        }
    }

    /// Records that only `partition_count` agents of each role get work.
    pub(crate) fn bind_to_partitions(&mut self, partition_count: u32) {
        self.engine.agents.partition_count = Some(partition_count);
    }

    /// The number of the shared record that the step of `task` updates, if any.
    pub(crate) fn record_of(&self, task: TaskId) -> Option<usize> {
        self.executor.records.get()?.record_of(&self.engine, task)
    }
}
