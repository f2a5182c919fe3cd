//! Runs the body of a step: its model calls, tool calls, loops and subagents.
//!
//! A frame waits for one thing at a time. When that ends, the frame is queued in `pending.frames`, and the event loop
//! runs it at the same instant. All draws are addressed by the step's key and the path to the action, so every topology
//! gets the same work.
//!
//! A body that fails, or whose agent crashes, starts no further action. The calls and tools that it has started run to
//! their end, as they do on a real server, and it releases its units then. Only a timeout or a quorum
//! [cancels](canceling) them.
//!
//! - A subagent is a one-step workflow, assigned like any other, but never to an agent that waits for it.
//! - A waiting parent holds its agent and its resources. Its inbox sends its subagents' tasks, and handles their results.
//! - A failed subagent fails a parent that still runs, without a retry.
//! - A redone step starts its body again.

mod canceling;
mod closing;
mod ending;
mod forks;
mod frames;
mod free_agents;
mod interpreter;
mod limited;
mod placement;
mod posting;
mod program;
mod quorums;
mod replay;
mod starting;
mod timeouts;
mod tool_quotas;
mod watches;

use std::collections::{BTreeMap, VecDeque};

use ceiling_core::kernel::{Pool, SimDuration, prefetch_whole};
use ceiling_core::random::Sampler;
use ceiling_core::stations::{JobId, Lanes, Rank};

use self::frames::{Activation, Frames, Group, Scope, State};
use self::free_agents::FreeAgents;
use self::interpreter::{compact, frame_of};
use self::placement::Placement;
pub(in crate::swarm) use self::placement::SubagentBinding;
pub(in crate::swarm) use self::posting::Posting;
use self::program::{Op, Program};
pub(in crate::swarm) use self::starting::{Opening, Reuse};
use self::watches::Watches;
use super::calls::CallClient;
use super::engine::{Engine, Optional};
use super::resources::Resources;
use super::workflows::steps;
use crate::swarm::behavior::actions::{Action, Bodies};
use crate::swarm::setback::Setback;
use crate::swarm::{
    AgentId, Config, Fate, Part, Ports, Recorder, StationId, SystemLimits, Tag, TaskId, Team,
};

/// The bodies of a run.
pub(in crate::swarm) struct BodyRunner {
    config: Bodies,
    program: Program,
    /// By body: the route of its first call, if it makes any.
    first_routes: Vec<Option<u16>>,
    /// By body: the `input` of its first call, if that states one.
    first_inputs: Vec<Option<Sampler>>,
    /// The station of the first tool. The others follow.
    first_tool: StationId,
    table: Frames,
    groups: Pool<Group>,
    binding: SubagentBinding,
    /// Exists with [`SubagentBinding::Assigned`].
    placement: Option<Placement>,
    /// Exists with [`SubagentBinding::Free`].
    free_agents: Option<FreeAgents>,
    /// Exists if a timeout or a quorum can cancel work.
    watches: Option<Box<Watches>>,
    /// By quota: the tool calls that wait for it.
    quota_queues: BTreeMap<u16, Lanes<VecDeque<(JobId, Rank)>>>,
    /// Whether a frame stops after each model call, because that causes work.
    reports_calls: bool,
    /// Exists if a named system limits the calls.
    limits: Option<Box<SystemLimits>>,
    /// The frames that wait for the repair of an agent that keeps its work.
    paused: BTreeMap<AgentId, Vec<u32>>,
    totals: BodyTotals,
    /// The number of calls and tools that have ended in the whole run.
    progress_count: u64,
    /// The number of groups in the background that have not ended.
    background_backlog: u64,
    agent_count: usize,
    /// The agents of each role.
    teams: Vec<Team>,
    /// The number of subagents that were passed to the coordination plane and have not ended.
    submitted_count: usize,
}

/// The actions that started in the window of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct BodyTotals {
    /// The tool calls.
    pub tool_call_count: u64,
    /// The CPU time of the agents' own computation.
    pub cpu_ns: u128,
    /// The subagents.
    pub subagent_count: u64,
    /// The subagents that were refused because too many ran.
    pub refused_subagent_count: u64,
    /// The compactions of a context.
    pub compaction_count: u64,
    /// The groups of branches or subagents that were started in the background.
    pub background_count: u64,
    /// The number of those that had not ended when the window opened and closed.
    pub background_backlogs: [u64; 2],
}

/// The subsystems that a frame uses.
pub(in crate::swarm) struct Services<'a, P: Ports> {
    pub(in crate::swarm) engine: &'a mut Engine<P>,
    pub(in crate::swarm) calls: &'a mut Optional<P, CallClient>,
    pub(in crate::swarm) resources: &'a mut Optional<P, Resources>,
}

/// Why a frame has stopped running.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) enum Yield {
    /// The caller has nothing to do.
    Waiting,
    /// The caller must free this unit, and run the frame again.
    Released(JobId),
    /// The caller must send a post, and run the frame again.
    Posted,
    /// The caller must start the work for a model call, and run the frame again after it.
    Called,
    /// The body of an execution has ended. It `is_instant` if it has run and took no time.
    Finished { execution: JobId, is_instant: bool },
}

/// A model call that has ended, and whose frame waits for the work that it causes.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct EndedCall {
    pub(in crate::swarm) frame: u32,
    /// The latency account of the frame.
    pub(in crate::swarm) account: TaskId,
    /// The task of the frame's execution, or the account if that has ended. It may end before the frame goes on.
    pub(in crate::swarm) step: TaskId,
    pub(in crate::swarm) agent: AgentId,
}

/// Marks the tags that name a frame.
const FRAME_BIT: u32 = 1 << 30;

#[inline]
pub(in crate::swarm) fn frame_tag(frame: u32) -> Tag {
    Tag(frame | FRAME_BIT)
}

/// The frame that a tag names, if it names one.
#[inline]
pub(in crate::swarm) fn frame_of_tag(tag: Tag) -> Option<u32> {
    tag.get().filter(|bits| bits & FRAME_BIT != 0).map(|bits| bits & (FRAME_BIT - 1))
}

impl BodyRunner {
    pub(in crate::swarm) fn new(
        config: Bodies,
        first_tool: StationId,
        binding: SubagentBinding,
        run: &Config,
    ) -> BodyRunner {
        let Config { agent_count, teams, limits, .. } = run;
        let agent_count = *agent_count;
        let program = Program::compile(&config);
        let route = |action: &Action| match action {
            Action::Call(call) => Some(call.route),
            Action::Replay(replay) => replay::first_route(replay),
            _ => None,
        };
        let input = |action: &Action| match action {
            Action::Call(call) => Some(call.input.clone()),
            _ => None,
        };
        BodyRunner {
            first_routes: config.list.iter().map(|body| body.action.flattened().find_map(route)).collect(),
            first_inputs: config.list.iter().map(|body| body.action.flattened().find_map(input)?).collect(),
            first_tool,
            table: Frames::new(program.nesting_max + limits.pools.len()),
            groups: Pool::default(),
            binding,
            placement: (binding == SubagentBinding::Assigned).then(|| Placement::new(teams, agent_count)),
            free_agents: (binding == SubagentBinding::Free).then(|| FreeAgents::new(teams, agent_count)),
            watches: config.can_cancel().then(Box::default),
            quota_queues: BTreeMap::new(),
            reports_calls: run.results.per_call.is_any(),
            limits: (!limits.pools.is_empty() || limits.calls.is_some()).then(|| Box::new(limits.clone())),
            paused: BTreeMap::new(),
            totals: BodyTotals::default(),
            progress_count: 0,
            background_backlog: 0,
            agent_count: agent_count as usize,
            teams: teams.clone(),
            submitted_count: 0,
            program,
            config,
        }
    }

    /// The body of the step of `task`, if it has one.
    #[inline]
    pub(in crate::swarm) fn body_of<P: Ports>(&self, engine: &Engine<P>, task: TaskId) -> Option<u16> {
        let task = engine.tasks.get(task);
        self.config.of_step(task.work.kind, task.step())
    }

    #[inline]
    pub(in crate::swarm) fn is_tool(&self, station: StationId) -> bool {
        (station.0.wrapping_sub(self.first_tool.0) as usize) < self.config.tools.len()
    }

    /// The station of the agents' own computation, which is the last tool.
    fn cpu_station(&self) -> StationId {
        StationId(self.first_tool.0 + self.config.tools.len() as u32 - 1)
    }

    /// Hints that the frame with this index will run soon.
    #[inline(always)]
    pub(in crate::swarm) fn prefetch(&self, frame: u32) {
        self.table.frames.get(frame as usize).into_iter().for_each(prefetch_whole);
    }

    /// Whether any frame is in progress.
    pub(in crate::swarm) fn is_busy(&self) -> bool {
        self.table.frames.count() > 0
    }

    /// Whether a body can wait for something that waiting work holds.
    pub(in crate::swarm) fn can_deadlock(&self) -> bool {
        self.config.can_deadlock()
    }

    pub(in crate::swarm) fn progress_count(&self) -> u64 {
        self.progress_count
    }

    /// Records the backlog of background work at the start (0) or the end (1) of the window.
    pub(in crate::swarm) fn mark_background(&mut self, edge: usize) {
        self.totals.background_backlogs[edge] = self.background_backlog;
    }

    pub(in crate::swarm) fn totals(&self) -> BodyTotals {
        self.totals
    }

    /// Draws another duration for the call of a frame, if the call's action has a `time`.
    pub(in crate::swarm) fn redraw_call_time(&self, index: u32, draw: u64) -> Option<SimDuration> {
        let frame = Some(&self.table.frames[index as usize])
            .filter(|frame| matches!(frame.state, State::Calling { .. }))?;
        let Op::Call(call) = self.program.ops.get(frame.next_op as usize - 1)? else { return None };
        Some(call.time.as_ref()?.duration(draw))
    }

    /// Continues a frame whose call has ended.
    #[inline(always)]
    pub(in crate::swarm) fn on_call_ended<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        index: u32,
        output: u32,
    ) {
        let frame = self.table.get(index);
        frame.has_unreported_call = self.reports_calls;
        match frame.state {
            State::Calling { appends: true } | State::Reusing => {
                engine.conversations.append(frame.start.conversation, output);
            }
            State::Compacting => {
                engine.conversations.set_compacting(frame.start.conversation, false);
                if !engine.is_aborted(frame.account) {
                    compact(engine, frame, &self.config.list[usize::from(frame.start.body)]);
                }
            }
            _ => (),
        }
        self.progress_count += 1;
        self.wake(engine, index);
    }

    /// The call after which the frame `index` has stopped.
    pub(in crate::swarm) fn ended_call(&mut self, index: u32) -> EndedCall {
        let account = self.table.get(index).account;
        let Activation { execution, agent, .. } = *self.table.activation(index);
        EndedCall { frame: index, account, step: execution.map_or(account, |(_, task)| task), agent }
    }

    /// Continues the frame of a tool call that has left its station.
    #[inline]
    pub(in crate::swarm) fn on_tool_ended<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        let index = frame_of(engine, job);
        engine.stations.jobs.remove(job);
        let frame = self.table.get(index);
        if let State::UsingTool(result) = frame.state {
            engine.conversations.append(frame.start.conversation, result);
        }
        self.progress_count += 1;
        self.wake(engine, index);
    }

    /// Continues a frame that has got a unit.
    pub(in crate::swarm) fn on_unit_granted<P: Ports>(&mut self, engine: &mut Engine<P>, unit: JobId) {
        let index = frame_of(engine, unit);
        let frame = self.table.get(index);
        let (now, station) = (engine.now(), engine.message(unit).to);
        let resource = engine.stations.resource_index(station).expect("a unit belongs to a resource");
        engine.recorder.on_unit_taken(now, resource, now - frame.asked_at);
        engine.note_delay(frame.account, Setback::Pool(resource), now - frame.asked_at);
        engine.recorder.on_holding(frame.account, resource, true);
        engine.end_wait(unit, Part::StationWait);
        if !engine.stations.jobs.get(unit).visit.is_in_service() {
            engine.occupy(unit, SimDuration::ZERO);
        }
        // The frame's other waits must not be charged through the unit.
        engine.stations.jobs.get_mut(unit).message.task = TaskId::NONE;
        frame.scopes.push(Scope::Unit(unit));
        self.wake(engine, index);
    }

    /// Continues a frame that was aborted because it found no free unit.
    pub(in crate::swarm) fn on_unit_denied<P: Ports>(&mut self, engine: &mut Engine<P>, unit: JobId) {
        let index = frame_of(engine, unit);
        engine.stations.jobs.remove(unit);
        self.wake(engine, index);
    }

    #[inline(always)]
    fn wake<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) {
        if std::mem::replace(&mut self.table.get(index).state, State::Ready) == State::Reusing
            && let Some((_, task)) = self.table.activation(index).execution
        {
            engine.tasks.get_mut(task).solve_begins_at = engine.now();
        }
        engine.pending.frames.push_back(index);
    }

    /// Detaches a body from its execution, because its agent has crashed.
    pub(in crate::swarm) fn detach<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) {
        let account = self.table.get(index).account;
        let activation = self.table.activation(index);
        activation.fate = Fate::Lost;
        if let Some((_, task)) = activation.execution.take() {
            steps::copy_account(engine, account, task);
            self.end_waits(engine, index);
        }
        engine.abort(account, Fate::Lost);
    }

    /// Continues the frames of an agent that has been repaired.
    pub(in crate::swarm) fn resume<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId) {
        for index in self.paused.remove(&agent).unwrap_or_default() {
            engine.charge(self.table.get(index).account, Part::Retry);
            self.wake(engine, index);
        }
    }
}
