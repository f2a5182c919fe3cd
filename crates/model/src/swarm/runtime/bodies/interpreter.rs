//! Runs the instructions of a frame until it has to wait.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Sampler, mixed, uniform};
use ceiling_core::stations::JobId;

use super::frames::{Activation, Frame, Running, Scope, State};
use super::program::{Members, Op};
use super::timeouts::stop_timer_of_frame;
use super::{BodyRunner, Services, Yield, frame_tag};
use crate::swarm::behavior::actions::{Body, CallAction, ToolAction};
use crate::swarm::runtime::calls::{CallRequest, Caller, Prompt};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::Stage;
use crate::swarm::{Event, Fate, Message, Ports, Recorder, StationId, Workload};

/// The counters of an action's draws, under the action's key.
pub(super) mod draw {
    pub(in super::super) const TIME: u64 = 0;
    pub(in super::super) const INPUT: u64 = 1;
    pub(in super::super) const OUTPUT: u64 = 2;
    pub(in super::super) const SUMMARY: u64 = 3;
}

impl BodyRunner {
    /// Runs a frame until it waits, releases a unit or ends.
    #[inline]
    pub(in crate::swarm) fn run<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32) -> Yield {
        if let Some(outages) = run.engine.outages.get()
            && let Activation { agent, execution: Some(_), .. } = *self.table.activation(index)
            && outages.is_stopped(agent.mind())
        {
            self.table.get(index).state = State::Paused;
            self.paused.entry(agent).or_default().push(index);
            return Yield::Waiting;
        }
        if self.table.fate(run.engine, index) != Fate::Open {
            return self.unwind(run, index);
        }
        if self.limits.is_some() {
            return self.run_within_limits(run, index);
        }
        if std::mem::take(&mut self.table.get(index).has_unreported_call) {
            return Yield::Called;
        }
        loop {
            if let Some(outcome) = self.execute(run, index) {
                return outcome;
            }
        }
    }

    /// Executes one instruction. Returns `None` if the next can follow at once.
    #[inline(always)]
    pub(super) fn execute<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32) -> Option<Yield> {
        let frame = self.table.get(index);
        let position = frame.next_op;
        frame.next_op += 1;
        let Some(op) = self.program.ops.get(position as usize) else {
            return self.execute_recorded(run, index, position);
        };
        match op {
            Op::Call(call) => {
                let body = &self.config.list[usize::from(frame.start.body)];
                if call.input.is_none() && needs_compaction(run.engine, frame, body) {
                    return self.start_compaction(run, index, Some(call.route));
                }
                start_call(run, frame, index, body, call);
            }
            Op::Tool(tool) => {
                let station = StationId(self.first_tool.0 + u32::from(tool.tool));
                let time = start_tool(run.engine, frame, index, station, tool);
                if run.engine.is_measuring() {
                    self.totals.tool_call_count += u64::from(!tool.is_cpu);
                    self.totals.cpu_ns += if tool.is_cpu { time.as_ns().into() } else { 0 };
                }
            }
            Op::Acquire(resource) => self.acquire(run, index, *resource),
            Op::Release => return Some(release(run.engine, frame)),
            Op::StartTimer(timeout) => {
                self.start_timer_of_frame(run.engine, index, *timeout);
                return None;
            }
            Op::StopTimer => {
                stop_timer_of_frame(run.engine, frame);
                return None;
            }
            Op::AwaitQuota { quota, tool } => {
                return self.await_quota(run, index, *quota, *tool).then_some(Yield::Waiting);
            }
            Op::Skip => {
                self.skip_branch(index);
                return None;
            }
            Op::Post(_) => return Some(Yield::Posted),
            Op::Replay => {
                self.choose_request(run.engine, index);
                return None;
            }
            // Branches share the context, so it is compacted once before they start.
            Op::Fork(_, Members::Branches(_))
                if needs_compaction(run.engine, frame, &self.config.list[usize::from(frame.start.body)]) =>
            {
                let route = self.first_routes[usize::from(frame.start.body)];
                return self.start_compaction(run, index, route);
            }
            Op::Fork(..) => return self.fork(run.engine, index, position).then_some(Yield::Waiting),
            Op::Join if frame.group_count > 0 => {
                frame.state = State::Joining;
                frame.asked_at = run.engine.now();
            }
            Op::End => return Some(self.end(run, index)),
            control => {
                branch(frame, control);
                return None;
            }
        }
        Some(Yield::Waiting)
    }

    /// Lets a frame wait for a unit of a resource.
    pub(super) fn acquire<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32, resource: u16) {
        let frame = self.table.get(index);
        run.engine.tasks.get_mut(frame.account).work.key = frame.next_key();
        self.request_unit(run, index, resource);
    }

    /// Like [`BodyRunner::acquire`], without a key for random draws.
    pub(super) fn request_unit<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32, resource: u16) {
        let frame = self.table.get(index);
        let message =
            Message::call(frame.account, run.engine.stations.resource(resource.into()), frame_tag(index));
        let unit = run.engine.stations.jobs.insert(message, Stage::Holding);
        (frame.state, frame.asked_at) = (State::Acquiring(unit), run.engine.now());
        let resources = run.resources.present();
        if let Some(unit) =
            resources.try_unit(run.engine, unit).filter(|unit| !resources.begins_start(run.engine, *unit))
        {
            self.on_unit_granted(run.engine, unit);
        }
    }

    /// Compacts the context of a frame, which then repeats its instruction. If `route` has to write a summary first, the
    /// frame waits for that.
    fn start_compaction<P: Ports>(
        &mut self,
        run: &mut Services<'_, P>,
        index: u32,
        route: Option<u16>,
    ) -> Option<Yield> {
        self.totals.compaction_count += u64::from(run.engine.is_measuring());
        let frame = self.table.get(index);
        let body = &self.config.list[usize::from(frame.start.body)];
        frame.next_op -= 1;
        let output_tokens = body.compaction.map_or(0, |compaction| compaction.summary_tokens);
        let Some(route) = route.filter(|_| output_tokens > 0) else {
            compact(run.engine, frame, body);
            return None;
        };
        let request = CallRequest { output_tokens, ..request(run.engine, frame, index, body, route, None) };
        // The frame's own sequence of keys must not depend on the length of a shared context.
        let key = mixed(run.engine.tasks.get(frame.account).work.key, draw::SUMMARY);
        frame.state = State::Compacting;
        run.engine.conversations.set_compacting(frame.start.conversation, true);
        send(run, frame, key, request);
        Some(Yield::Waiting)
    }
}

/// Gives up the unit that a frame has acquired last.
pub(super) fn release<P: Ports>(engine: &mut Engine<P>, frame: &mut Frame) -> Yield {
    match frame.scopes.pop() {
        Some(Scope::Unit(unit)) => released(engine, frame, unit),
        scope => unreachable!("a release matches an acquisition, not {scope:?}"),
    }
}

pub(super) fn released<P: Ports>(engine: &mut Engine<P>, frame: &Frame, unit: JobId) -> Yield {
    let resource = engine.stations.resource_index(engine.message(unit).to);
    engine.recorder.on_holding(frame.account, resource.expect("a unit belongs to a resource"), false);
    Yield::Released(unit)
}

/// Executes an instruction that only selects the next one.
#[inline(always)]
fn branch(frame: &mut Frame, op: &Op) {
    match op {
        Op::Loop { count, end } => match count.draw(frame.next_key()) {
            0 => frame.next_op = *end,
            count => frame.scopes.push(Scope::Loop(count)),
        },
        Op::Repeat(head) => match frame.scopes.last_mut() {
            Some(Scope::Loop(remaining @ 2..)) => (*remaining, frame.next_op) = (*remaining - 1, *head),
            _ => _ = frame.scopes.pop(),
        },
        Op::Choose(targets) => {
            let chance = uniform(frame.next_key());
            // Rounding can leave the last cumulative probability slightly below 1.
            let chosen = targets.iter().find(|(cumulative, _)| chance < *cumulative).or(targets.last());
            frame.next_op = chosen.map_or(frame.next_op, |(_, target)| *target);
        }
        Op::Jump(target) => frame.next_op = *target,
        _ => (),
    }
}

/// Draws a number of tokens, or returns 0 without a distribution.
#[inline(always)]
pub(super) fn tokens(sampler: Option<&Sampler>, key: u64, counter: u64) -> u32 {
    sampler.map_or(0, |sampler| (sampler.draw(mixed(key, counter)) + 0.5) as u32)
}

#[inline(always)]
fn start_call<P: Ports>(
    run: &mut Services<'_, P>,
    frame: &mut Frame,
    index: u32,
    body: &Body,
    call: &CallAction,
) {
    let key = frame.next_key();
    let own_tokens = call.input.as_ref().map(|input| tokens(Some(input), key, draw::INPUT));
    let request = CallRequest {
        output_tokens: tokens(call.output.as_ref(), key, draw::OUTPUT),
        max_tokens: call.max_tokens,
        time: call.time.as_ref().map(|time| time.duration(mixed(key, draw::TIME))),
        ..request(run.engine, frame, index, body, call.route, own_tokens)
    };
    frame.state = State::Calling { appends: own_tokens.is_none() };
    send(run, frame, key, request);
}

/// A call without output, whose prompt is the frame's context unless it has `own_tokens`.
#[inline(always)]
pub(super) fn request<P: Ports>(
    engine: &Engine<P>,
    frame: &Frame,
    index: u32,
    body: &Body,
    route: u16,
    own_tokens: Option<u32>,
) -> CallRequest {
    let conversation = frame.start.conversation;
    let tokens = own_tokens.unwrap_or_else(|| engine.conversations.tokens(conversation));
    let prompt = Prompt {
        tokens: tokens.saturating_add(body.shared_prompt),
        shared_tokens: body.shared_prompt,
        body: frame.start.body,
        author: body.has_prompt_per_agent.then(|| engine.tasks.get(frame.account).agent()).flatten(),
        conversation: own_tokens.is_none().then_some(conversation),
        recorded: None,
    };
    let (caller, reuse_time) = (Caller::Frame(index), SimDuration::ZERO);
    CallRequest {
        caller,
        route,
        prompt,
        output_tokens: 0,
        max_tokens: None,
        reuse_time,
        time: None,
        remaining: None,
    }
}

/// Makes a call. The client takes the key of the attempts' draws from the frame's account.
#[inline(always)]
pub(super) fn send<P: Ports>(run: &mut Services<'_, P>, frame: &mut Frame, key: u64, request: CallRequest) {
    run.engine.tasks.get_mut(frame.account).work.key = key;
    frame.action = Running::Call(run.calls.present().call(run.engine, frame.account, request));
}

#[inline]
fn needs_compaction<P: Ports>(engine: &Engine<P>, frame: &Frame, body: &Body) -> bool {
    let tokens = || engine.conversations.tokens(frame.start.conversation).saturating_add(body.shared_prompt);
    body.compaction.is_some_and(|compaction| tokens() > compaction.above_tokens)
        && !engine.conversations.is_compacting(frame.start.conversation)
}

pub(super) fn compact<P: Ports>(engine: &mut Engine<P>, frame: &Frame, body: &Body) {
    let remaining = body.compaction.map_or(0, |compaction| compaction.remaining_tokens);
    engine.conversations.replace(frame.start.conversation, remaining.saturating_sub(body.shared_prompt));
}

/// Starts a tool call. Returns its duration.
#[inline(always)]
fn start_tool<P: Ports>(
    engine: &mut Engine<P>,
    frame: &mut Frame,
    index: u32,
    station: StationId,
    tool: &ToolAction,
) -> SimDuration {
    let key = frame.next_key();
    frame.state = State::UsingTool(tokens(tool.result.as_ref(), key, draw::OUTPUT));
    use_tool(engine, frame, index, station, tool.time.duration(mixed(key, draw::TIME)), tool.is_cpu)
}

/// Lets a frame spend `time` at a tool, scaled by the speed of its agent. Returns the scaled time. If that time
/// `is_cpu`, the frame first waits for a core of its agent's host.
#[inline(always)]
pub(super) fn use_tool<P: Ports>(
    engine: &mut Engine<P>,
    frame: &mut Frame,
    index: u32,
    station: StationId,
    time: SimDuration,
    is_cpu: bool,
) -> SimDuration {
    let agent = engine.tasks.get(frame.account).agent();
    let fault_speed =
        engine.outages.get().zip(agent).and_then(|(outages, agent)| outages.speed(agent.mind()));
    let factor =
        engine.workload.slowdown(engine.now()) / engine.agents.speed(agent) / fault_speed.unwrap_or(1.0);
    let time = if factor == 1.0 { time } else { time.scaled(factor) };
    let begins_at = agent.filter(|_| is_cpu).map(|agent| engine.start_computation(agent, time));
    frame.asked_at = begins_at.unwrap_or(engine.now());
    work(engine, frame, index, station, (frame.asked_at - engine.now()) + time);
    time
}

/// Lets a frame spend `time` at a tool's station, which has no limit.
#[inline(always)]
pub(super) fn work<P: Ports>(
    engine: &mut Engine<P>,
    frame: &mut Frame,
    index: u32,
    station: StationId,
    time: SimDuration,
) {
    let job =
        engine.stations.jobs.insert(Message::call(frame.account, station, frame_tag(index)), Stage::Working);
    frame.action = Running::Work(job);
    engine.arrive(station, job, time);
    engine.stations.begin(engine.now(), station, job, time);
    engine.calendar.schedule(engine.now() + time, Event::Served { station, job });
}

/// The frame that a tool's or a unit's job belongs to.
#[inline]
pub(super) fn frame_of<P: Ports>(engine: &Engine<P>, job: JobId) -> u32 {
    super::frame_of_tag(engine.message(job).tag).expect("the job belongs to a frame")
}
