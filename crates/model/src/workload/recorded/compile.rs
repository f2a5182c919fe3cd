//! Compiles the rows of recorded requests to the instructions of a replay.
//!
//! A request can have very many spans that follow each other, so the compiler keeps its own stack.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::mixed;

use super::{RecordedRequests, Row, RowKind};
use crate::swarm::behavior::replay::{Activity, Replay, ReplayOp, ReplayedRequest};

/// What a name in the table stands for in a scenario.
#[derive(Clone, Copy, Debug, Default)]
pub struct NameUse {
    /// The route of the model calls with this name.
    pub route: u16,
    /// The station of the other spans with this name.
    pub tool: u16,
    /// The resource that the spans hold.
    pub holds: Option<DividedResource>,
    /// The resource that stands for the workers, if the spans occupy one.
    pub worker: Option<u16>,
    /// Whether the spans count as model calls if they have no children.
    pub is_call: bool,
    /// The resource that the spans acquire, and that is held until their parent ends.
    pub opens: Option<u16>,
    /// The resource that the gaps of the process with this name hold.
    pub cpu: Option<u16>,
}

/// A resource whose units may be divided between replicas. Each part is a resource of its own.
#[derive(Clone, Copy, Debug)]
pub struct DividedResource {
    /// The index of the first part.
    pub first: u16,
    /// The index of the second part, which the others follow.
    pub second: u16,
    /// The number of parts.
    pub count: u16,
}

impl DividedResource {
    fn of_replica(self, replica: u16) -> u16 {
        (replica % self.count).checked_sub(1).map_or(self.first, |index| self.second + index)
    }
}

/// The spans of one request, linked in the order of execution.
struct Graph<'a> {
    rows: &'a [Row],
    /// By span: its children that start with a stage, sorted by stage.
    starters: Vec<Vec<usize>>,
    /// By span: the siblings that start after it.
    followers: Vec<Vec<usize>>,
    /// By span: its duration if nothing waits.
    lengths: Vec<SimDuration>,
    /// By span: a key for its agent, from the agent's name and its position among those of that name in the request.
    agents: Vec<u64>,
}

/// What remains to be emitted.
enum Pending<'g> {
    /// Spans that start at the same time, each with its followers.
    Together(&'g [usize]),
    /// The stages with these starters, which are followed by `rest` of their parent's time.
    Stages {
        starters: &'g [usize],
        rest: SimDuration,
    },
    Span(usize),
    /// The time of a span after its last child.
    Tail(usize),
    Release,
    /// A branch, which the jump at this position leads to.
    Branch {
        jump: usize,
        span: usize,
    },
    End,
    Fail,
    /// Sets the `end` of the instruction at this position.
    Close(usize),
}

struct Compiler<'a> {
    uses: Vec<NameUse>,
    gap_tool: u16,
    ops: &'a mut Vec<ReplayOp>,
    /// Consecutive gaps that are not emitted yet, and the CPU that they need.
    gap: (SimDuration, Option<u16>),
    /// The resources that the enclosing spans hold.
    held: Vec<u16>,
}

impl RecordedRequests {
    /// Compiles the requests. `use_of` resolves a name, and `gap_tool` is the station of the gaps.
    pub fn compile(&self, use_of: impl Fn(&str) -> NameUse, gap_tool: u16) -> Replay {
        let mut replay = Replay::default();
        let uses = self.names.iter().map(|name| use_of(name)).collect();
        let mut compiler =
            Compiler { uses, gap_tool, ops: &mut replay.ops, gap: Default::default(), held: Vec::new() };
        for (index, request) in (0..).zip(&self.requests) {
            let end = self.requests.get(index as usize + 1).map_or(self.rows.len(), |next| next.first_row);
            let (graph, agent_count_max) = Graph::of(&self.rows[request.first_row..end]);
            let first_op = compiler.ops.len() as u32;
            compiler.add_request(&graph, request.has_failed);
            replay.failed_count += usize::from(request.has_failed);
            let agents = (0..graph.rows.len()).filter(|span| *span == 0 || graph.is_subagent(*span));
            replay.requests.push(ReplayedRequest {
                ops: first_op..compiler.ops.len() as u32,
                think: request.think,
                latency: graph.lengths[0],
                agent_time: agents.fold(SimDuration::ZERO, |total, span| plus(total, graph.lengths[span])),
                agent_count_max,
            });
            match replay.sessions.last_mut().filter(|_| request.continues_session) {
                Some(session) => session.end += 1,
                None => replay.sessions.push(index..index + 1),
            }
            let session_count = replay.sessions.len() as u32;
            match replay.windows.get_mut(usize::from(request.window)) {
                Some(sessions) => sessions.end = session_count,
                None => replay.windows.push(session_count - 1..session_count),
            }
        }
        replay.with_first_calls_marked()
    }
}

impl<'a> Graph<'a> {
    /// Links the rows. Also returns the most agents that the request can need at once.
    fn of(rows: &'a [Row]) -> (Graph<'a>, u32) {
        let (starters, followers) = (vec![Vec::new(); rows.len()], vec![Vec::new(); rows.len()]);
        let (lengths, agents) = (vec![SimDuration::ZERO; rows.len()], vec![0; rows.len()]);
        let mut graph = Graph { rows, starters, followers, lengths, agents };
        let mut name_counts: BTreeMap<u16, u64> = BTreeMap::new();
        for (span, row) in rows.iter().enumerate().skip(1) {
            graph.agents[span] = match row.kind {
                RowKind::Agent => {
                    let count = name_counts.entry(row.name).or_default();
                    *count += 1;
                    mixed(row.name.into(), *count - 1)
                }
                _ => graph.agents[row.parent as usize],
            };
            match row.after {
                Some(after) => graph.followers[after as usize].push(span),
                None => graph.starters[row.parent as usize].push(span),
            }
        }
        // By span: the duration and the agents of the span with its gap and its followers.
        let mut chains = vec![(SimDuration::ZERO, 0_u32); rows.len()];
        for (span, row) in rows.iter().enumerate().rev() {
            graph.starters[span].sort_by_key(|child| rows[*child].stage);
            let together = |spans: &[usize]| {
                let chains = spans.iter().map(|span| chains[*span]);
                chains.fold((SimDuration::ZERO, 0), |all, one| (all.0.max(one.0), all.1 + one.1))
            };
            let stages = graph.starters[span].chunk_by(|one, other| rows[*one].stage == rows[*other].stage);
            let (length, agent_count) = stages
                .map(together)
                .fold((row.duration, 0), |all, one| (plus(all.0, one.0), all.1.max(one.1)));
            let later = together(&graph.followers[span]);
            graph.lengths[span] = length;
            let agent_count = agent_count + u32::from(graph.is_subagent(span));
            let awaited =
                if row.is_background { SimDuration::ZERO } else { plus(plus(row.gap, length), later.0) };
            chains[span] = (awaited, agent_count.max(later.1));
        }
        (graph, 1 + chains[0].1)
    }

    fn is_subagent(&self, span: usize) -> bool {
        span > 0 && self.rows[span].kind == RowKind::Agent
    }
}

/// Adds durations without overflow.
fn plus(one: SimDuration, other: SimDuration) -> SimDuration {
    SimDuration::from_ns(one.as_ns().saturating_add(other.as_ns()).min(u64::MAX / 4))
}

impl Compiler<'_> {
    fn add_request(&mut self, graph: &Graph<'_>, has_failed: bool) {
        let mut stack = vec![if has_failed { Pending::Fail } else { Pending::End }, Pending::Span(0)];
        while let Some(pending) = stack.pop() {
            match pending {
                Pending::Together([]) | Pending::Stages { starters: [], .. } => (),
                Pending::Together([span]) => self.add_chain(graph, *span, &mut stack),
                Pending::Together(spans) => {
                    let fork = self.emit(ReplayOp::Parallel { count: spans.len() as u32, end: 0 });
                    stack.push(Pending::Close(fork));
                    for span in spans {
                        stack.push(Pending::Branch { jump: self.emit(ReplayOp::Jump(0)), span: *span });
                    }
                }
                Pending::Stages { starters, rest } => self.add_stage(graph, starters, rest, &mut stack),
                Pending::Span(span) => self.add_span(graph, span, &mut stack),
                Pending::Tail(span) if graph.rows[span].kind == RowKind::Tool => {
                    self.add_own_time(graph, span);
                }
                Pending::Tail(span) => self.add_gap(graph.rows[span].duration, &graph.rows[span]),
                Pending::Release => {
                    self.emit(ReplayOp::Release);
                    self.held.pop();
                }
                Pending::Branch { jump, span } => {
                    self.ops[jump] = ReplayOp::Jump(self.ops.len() as u32);
                    stack.push(Pending::End);
                    self.add_chain(graph, span, &mut stack);
                }
                Pending::End => _ = self.emit(ReplayOp::End),
                Pending::Fail => _ = self.emit(ReplayOp::Fail),
                Pending::Close(fork) => {
                    let next = self.ops.len() as u32;
                    if let ReplayOp::Parallel { end, .. }
                    | ReplayOp::Subagent { end }
                    | ReplayOp::Background { end } = &mut self.ops[fork]
                    {
                        *end = next;
                    }
                }
            }
        }
    }

    /// Adds the gap before a span, the span, and its followers.
    fn add_chain<'g>(&mut self, graph: &'g Graph<'_>, span: usize, stack: &mut Vec<Pending<'g>>) {
        let row = &graph.rows[span];
        if row.is_background {
            stack.extend([Pending::Close(self.emit(ReplayOp::Background { end: 0 })), Pending::End]);
        }
        self.add_gap(row.gap, &graph.rows[row.parent as usize]);
        stack.extend([Pending::Together(&graph.followers[span]), Pending::Span(span)]);
    }

    /// Adds the first of the stages. `rest` is the time from its start to the end of the parent.
    fn add_stage<'g>(
        &mut self,
        graph: &'g Graph<'_>,
        starters: &'g [usize],
        rest: SimDuration,
        stack: &mut Vec<Pending<'g>>,
    ) {
        let first = &graph.rows[starters[0]];
        let (stage, later) =
            starters.split_at(starters.partition_point(|span| graph.rows[*span].stage == first.stage));
        let opened = stage.iter().find_map(|span| self.uses[usize::from(graph.rows[*span].name)].opens);
        if self.acquire(opened, rest) {
            // The unit is released after the parent's tail, which is on top of the stack.
            let tail = stack.iter().rposition(|pending| matches!(pending, Pending::Tail(_)));
            stack.insert(tail.expect("a stage has a parent"), Pending::Release);
        }
        let length = stage.iter().map(|span| plus(graph.rows[*span].gap, graph.lengths[*span])).max();
        let rest = SimDuration::from_ns(rest.as_ns().saturating_sub(length.unwrap_or_default().as_ns()));
        stack.extend([Pending::Stages { starters: later, rest }, Pending::Together(stage)]);
    }

    fn add_span<'g>(&mut self, graph: &'g Graph<'_>, span: usize, stack: &mut Vec<Pending<'g>>) {
        let (row, length) = (&graph.rows[span], graph.lengths[span]);
        let NameUse { worker, holds, .. } = self.uses[usize::from(row.name)];
        for resource in [worker, holds.map(|lanes| lanes.of_replica(row.replica))] {
            if self.acquire(resource, length) {
                stack.push(Pending::Release);
            }
        }
        if graph.is_subagent(span) {
            stack.extend([Pending::Close(self.emit(ReplayOp::Subagent { end: 0 })), Pending::End]);
        }
        let starters = &graph.starters[span];
        match starters.is_empty() {
            true => self.add_own_time(graph, span),
            false => stack.extend([Pending::Tail(span), Pending::Stages { starters, rest: length }]),
        }
    }

    fn add_own_time(&mut self, graph: &Graph<'_>, span: usize) {
        let row = &graph.rows[span];
        let (NameUse { route, tool, is_call, .. }, time) = (self.uses[usize::from(row.name)], row.duration);
        self.emit(match if is_call { RowKind::Model } else { row.kind } {
            RowKind::Model => ReplayOp::Call {
                route,
                time,
                tokens: row.tokens,
                context: mixed(graph.agents[span], row.name.into()) as u32,
                is_first: false,
            },
            RowKind::Tool => ReplayOp::Work { tool, activity: Activity::Tool, time },
            RowKind::Agent | RowKind::Span => ReplayOp::Work { tool, activity: Activity::Other, time },
        });
    }

    /// Acquires `resource` unless an enclosing span holds it already. Returns whether it did.
    fn acquire(&mut self, resource: Option<u16>, held: SimDuration) -> bool {
        let Some(resource) = resource.filter(|resource| !self.held.contains(resource)) else { return false };
        self.emit(ReplayOp::Acquire { resource, held });
        self.held.push(resource);
        true
    }

    /// Adds a gap inside the span `parent`.
    fn add_gap(&mut self, time: SimDuration, parent: &Row) {
        let cpu = self.uses[usize::from(parent.process)].cpu.filter(|cpu| !self.held.contains(cpu));
        if cpu != self.gap.1 {
            self.flush_gap();
        }
        self.gap = (plus(self.gap.0, time), cpu);
    }

    fn flush_gap(&mut self) {
        let (time, cpu) = std::mem::take(&mut self.gap);
        let work = |activity| ReplayOp::Work { tool: self.gap_tool, activity, time };
        match cpu {
            _ if time.is_zero() => (),
            Some(resource) => {
                let acquire = ReplayOp::Acquire { resource, held: time };
                self.ops.extend([acquire, work(Activity::Cpu), ReplayOp::Release]);
            }
            None => self.ops.push(work(Activity::Other)),
        }
    }

    /// Adds an instruction, and returns its position.
    fn emit(&mut self, op: ReplayOp) -> usize {
        self.flush_gap();
        self.ops.push(op);
        self.ops.len() - 1
    }
}
