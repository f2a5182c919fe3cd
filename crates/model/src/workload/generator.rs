//! Generates the tasks of one run on demand.
//!
//! A client's k-th task, and the w-th arrival of a stream, depend only on the seed, these numbers and the name of the stream's kind. Every topology
//! therefore gets the same work (common random numbers).

mod problems;
mod stream;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Address, Block, Purpose, below, mixed};
use ceiling_outcome::Signature;

use self::stream::{Due, Row, StreamState};
use super::queries::Queries;
use super::task_distributions::draw;
use super::{ArrivalPlan, History, Pace, Reading, Round, TaskConfig, WorkloadPlan};
use crate::swarm::topics::Topics;
use crate::swarm::{AgentId, Arrival, ClosedTask, Problem, Source, Task, Work, Workload, WorkloadError};

/// What the tasks of a run depend on, in addition to the workload.
#[derive(Clone, Copy, Debug, Default)]
pub struct GeneratorConfig {
    /// The seed of the run.
    pub seed: u64,
    /// The number of agents.
    pub agent_count: u32,
    /// Whether anything reads the signatures of queries. Otherwise they are zero.
    pub has_signatures: bool,
    /// Whether each client starts at a random turn of a history that repeats. Otherwise all prompts grow and shrink in step.
    pub staggers_histories: bool,
    /// The time in which open arrivals rise evenly to their rate, or in which the clients start one after the other.
    pub ramp: SimDuration,
}

/// The tasks of one run.
pub struct Generator<'a> {
    plan: &'a WorkloadPlan,
    seed: u64,
    agent_count: u32,
    streams: Vec<StreamState<'a>>,
    /// If the kinds have streams: the next arrival of each, except of the one that has had the latest.
    due: Vec<Option<(Due, Option<Row>)>>,
    /// If so, by arrival: the index of its stream, and its own index there.
    origins: Vec<(u8, u32)>,
    /// Number of observed agents interested in each family. Empty if all agents have the same interests.
    interested_counts: Vec<u32>,
    queries: Option<Queries>,
    topics: Topics,
    /// Whether each client starts at a random turn of a history that repeats.
    staggers_histories: bool,
    ramp: SimDuration,
    /// By arrival: the work of its row of the log. Empty if no step takes that work.
    logged_rows: Vec<Option<LoggedWork>>,
}

/// The duration and the tokens of a log's row.
type LoggedWork = (SimDuration, (u32, u32));

impl<'a> Generator<'a> {
    /// Creates the generator of `plan` for one run.
    ///
    /// # Errors
    /// Returns an error if the trace cannot be opened.
    pub fn new(plan: &'a WorkloadPlan, config: GeneratorConfig) -> Result<Self, WorkloadError> {
        let GeneratorConfig { seed, agent_count, has_signatures, staggers_histories, ramp } = config;
        let mix = plan.queries.map(|queries| queries.mix);
        let mut streams = StreamState::all(plan, config)?;
        let due =
            streams.iter_mut().take(plan.streams.len()).map(StreamState::next).collect::<Result<_, _>>()?;
        let generator = Generator {
            plan,
            seed,
            agent_count,
            streams,
            due,
            origins: Vec::new(),
            interested_counts: Vec::new(),
            queries: mix.map(|mix| Queries::new(mix, seed, has_signatures)),
            topics: Topics::default(),
            staggers_histories,
            ramp,
            logged_rows: Vec::new(),
        };
        let topics = generator
            .catalog_of_problems()
            .map_or(Topics::Signatures, |one| Topics::Families(one.family_count));
        let topics = mix.map_or(topics, Topics::of_queries);
        Ok(Generator { interested_counts: generator.count_interested(), topics, ..generator })
    }

    /// What makes a topic in this run.
    pub fn topics(&self) -> Topics {
        self.topics
    }

    /// The work that the log states for a step of the workflow with this arrival `number`.
    fn logged_work(&self, number: u32, step: u16) -> Option<LoggedWork> {
        *self.logged_rows.get(number as usize).filter(|_| self.is_logged(step))?
    }

    fn is_logged(&self, step: u16) -> bool {
        self.plan.logged_steps.is_some_and(|steps| steps.contains(step))
    }

    /// The turn of the history that the `number`-th task of `client` has.
    fn turn(&self, history: History, client: u32, number: u32) -> u32 {
        let period = history.period().filter(|_| self.staggers_histories);
        let first = period.map_or(0, |period| below(mixed(!self.seed, client.into()), period.into()) as u32);
        number.saturating_add(first)
    }

    /// The time at which `client` starts.
    #[cold]
    fn start_of(&self, client: u32) -> SimDuration {
        self.ramp.scaled(f64::from(client) / self.plan.arrivals.client_count(self.agent_count) as f64)
    }

    /// The stream of the open arrival with this `number` among all, and its index there.
    #[inline]
    fn origin(&self, number: u32) -> (&StreamState<'a>, u64) {
        let (stream, index) = self.origins.get(number as usize).copied().unwrap_or((0, number));
        (&self.streams[usize::from(stream)], index.into())
    }

    /// The round that an arrival belongs to. A round has one task per agent.
    fn round(&self, arrival: u64) -> u32 {
        (arrival / u64::from(self.agent_count)) as u32
    }

    /// The earliest of the next arrivals of the streams.
    #[inline(never)]
    fn next_of_streams(&mut self) -> Result<Option<Arrival>, WorkloadError> {
        // The stream goes on only now, because a session may have taken its next indices.
        if let Some(last) = self
            .origins
            .last()
            .map(|(stream, _)| usize::from(*stream))
            .filter(|last| self.due[*last].is_none())
        {
            self.due[last] = self.streams[last].next()?;
        }
        let times =
            self.due.iter().enumerate().filter_map(|(stream, next)| Some((next.as_ref()?.0.at, stream)));
        let Some((_, stream)) = times.min() else { return Ok(None) };
        let (due, row) = self.due[stream].take().expect("the stream has a next arrival");
        let (kind, number) = (self.streams[stream].kind, self.origins.len() as u64);
        self.origins.push((stream as u8, due.index as u32));
        let work = match row {
            Some(row) => self.traced_work(&due, row, kind, number),
            None => self.arrival_work(&due.block, kind, due.index, number),
        };
        Ok(Some(Arrival { at: due.at, work }))
    }

    #[inline(never)]
    fn next_of_log(&mut self) -> Result<Option<Arrival>, WorkloadError> {
        let Some((due, Some(row))) = self.streams[0].next()? else { return Ok(None) };
        Ok(Some(Arrival { at: due.at, work: self.traced_work(&due, row, None, due.index) }))
    }

    /// Builds the work for a trace row, which is the arrival with this `number` among all. Its duration is the recorded one if
    /// present, otherwise computed from its tokens, otherwise drawn.
    fn traced_work(
        &mut self,
        Due { index, block, .. }: &Due,
        (row, named): Row,
        kind: Option<u8>,
        number: u64,
    ) -> Work {
        let kind = kind.or(named).unwrap_or_else(|| self.plan.kinds.of(block));
        let by_tokens = row.tokens.map(|(input, output)| self.plan.task.token_times.duration(input, output));
        let logged = row.work.or(by_tokens).map(|solve| (solve, row.tokens.unwrap_or((0, 0))));
        if self.plan.logged_steps.is_some() {
            self.logged_rows.resize(number as usize, None);
            self.logged_rows.push(logged);
        }
        let Some((solve, (input_tokens, output_tokens))) = logged else {
            return self.arrival_work(block, Some(kind), *index, number);
        };
        let (key, round) = (block.draw(draw::KEY), self.round(*index));
        let problem = match row.problem {
            // If the trace has no signature, the problem is not similar to any other.
            Some(id) => {
                let id = id & !Problem::ONCE;
                let signature = row.signature.unwrap_or(Signature::from_bits(mixed(id, 0)));
                Problem { id, signature }
            }
            None => self.arrival_problem(block, number),
        };
        let work = Work { solve, key, input_tokens, output_tokens, round, problem, ..Work::default() };
        self.plan.kinds.with_kind(work, kind)
    }

    /// The work of the arrival with this `index` in its stream, and this `number` among all.
    #[inline(always)]
    fn arrival_work(&self, block: &Block, kind: Option<u8>, index: u64, number: u64) -> Work {
        let kind = kind.unwrap_or_else(|| self.plan.kinds.of(block));
        Work {
            problem: self.arrival_problem(block, number),
            ..self.work_of(kind, block, self.round(index), 0)
        }
    }

    /// Number of clients of each agent.
    fn clients_per_agent(&self) -> u32 {
        match &self.plan.arrivals {
            ArrivalPlan::Closed { clients_per_agent, .. } => *clients_per_agent,
            _ => 1,
        }
    }

    /// Builds a task, or a workflow before its first step, from the draws in `block`. `read_tokens` are added to its
    /// prompt.
    #[inline(always)]
    fn work(&self, block: &Block, round: u32, read_tokens: u32) -> Work {
        self.work_of(self.plan.kinds.of(block), block, round, read_tokens)
    }

    /// Builds a task of the given `kind` from the draws in `block`. `read_tokens` are added to its prompt.
    #[inline(always)]
    fn work_of(&self, kind: u8, block: &Block, round: u32, read_tokens: u32) -> Work {
        let shared = Round::of_tasks(self.seed, round);
        self.plan
            .kinds
            .with_kind(self.distributions(kind).correlated_work(shared, block, round, read_tokens), kind)
    }

    /// The distributions for tasks of `kind`.
    fn distributions(&self, kind: u8) -> &TaskConfig {
        self.plan.kinds.get(kind).map_or(&self.plan.task, |kind| &kind.task)
    }

    /// The number of uncached input tokens that `step` reads from the output of earlier steps, in the workflow at
    /// `address`.
    fn read_tokens(&self, address: Address, kind: u8, shared: Address, step: u16) -> u32 {
        let Some(Reading { of, uncached_ratio }) = self.plan.reads.get(usize::from(step)) else { return 0 };
        if of.is_empty() {
            return 0;
        }
        let taken = self.plan.graph.taken_by(address.block().draw(draw::KEY), kind);
        let output_tokens = of.and(taken).iter().map(|other| {
            let distributions = self.plan.step_distributions(kind, other);
            u64::from(distributions.draw_output_tokens(shared, &address.extended(u32::from(other) + 1)))
        });
        (output_tokens.sum::<u64>() as f64 * uncached_ratio + 0.5) as u32
    }

    /// Builds the work of a step from the draws at `extension` of its workflow's address.
    fn drawn_step(&self, client: u32, number: u32, kind: u8, step: u16, extension: u32) -> Work {
        let address = match client {
            Task::NO_CLIENT => {
                let (stream, index) = self.origin(number);
                stream.address(index)
            }
            client => Address {
                seed: self.seed,
                purpose: Purpose::Task,
                entity: client.into(),
                index: number.into(),
            },
        };
        let block = address.extended(extension);
        let distributions = self.plan.step_distributions(kind, step);
        if self.plan.graph.steps[usize::from(step)].is_human {
            // Human steps have no problem, so no solutions are shared with them.
            return self.plan.kinds.with_kind(distributions.work(self.seed, &block, 0), kind);
        }
        // With workflows, all clients have the same interests, so the choice of client does not matter.
        let (problem, round) = match client {
            Task::NO_CLIENT => (self.arrival_problem(&block, number.into()), self.round(address.index)),
            client => (self.client_problem(&block, client, number), number),
        };
        let shared = Round::of_workflow(
            self.seed ^ if client == Task::NO_CLIENT { address.entity } else { 0 },
            client,
            address.index as u32,
        );
        let read_tokens = self.read_tokens(address, kind, shared, step);
        let work = Work { problem, ..distributions.correlated_work(shared, &block, round, read_tokens) };
        self.plan.kinds.with_kind(work, kind)
    }
}

impl Workload for Generator<'_> {
    fn source(&self) -> Source {
        self.plan.arrivals.source(self.agent_count)
    }

    #[inline(always)]
    fn closed_task(&self, client: u32, number: u32) -> ClosedTask {
        let ArrivalPlan::Closed { think, .. } = &self.plan.arrivals else {
            unreachable!("only closed arrivals have clients");
        };
        let (entity, index) = (client.into(), number.into());
        let block = Address { seed: self.seed, purpose: Purpose::Task, entity, index }.block();
        let problem = self.client_problem(&block, client, number);
        let read_tokens =
            self.plan.history.map_or(0, |history| history.tokens(self.turn(history, client, number)));
        let work = Work { problem, ..self.work(&block, number, read_tokens) };
        let think = think.duration(block.draw(draw::GAP));
        ClosedTask { think: if number == 0 { think + self.start_of(client) } else { think }, work }
    }

    fn step_work(&self, client: u32, number: u32, step: u16) -> Work {
        self.step_work_of(client, number, (step, 0))
    }

    fn step_work_of(&self, client: u32, number: u32, step_and_kind: (u16, u8)) -> Work {
        let (step, kind) = step_and_kind;
        let drawn = self.drawn_step(client, number, kind, step, u32::from(step) + 1);
        match self.logged_work(number, step) {
            Some((solve, (input_tokens, output_tokens))) => {
                Work { solve, input_tokens, output_tokens, ..drawn }
            }
            None => drawn,
        }
    }

    fn subagent_work(&self, task: &Task, step: u16) -> Work {
        // The extensions of the workflow's own steps are far below 2³¹.
        let extension = task.work.key as u32 | 1 << 31;
        Work {
            key: task.work.key,
            ..self.drawn_step(task.client(), task.number(), task.work.kind, step, extension)
        }
    }

    fn solve_anew(&self, work: &Work, step: Option<u16>, draw: u64) -> SimDuration {
        match step {
            Some(step) if self.is_logged(step) => work.solve,
            Some(step) => self.plan.step_distributions(work.kind, step).solve_anew(work, draw),
            None if matches!(self.plan.arrivals_of(work.kind.into()), ArrivalPlan::Trace(_)) => work.solve,
            None => self.distributions(work.kind).solve_anew(work, draw),
        }
    }

    fn next_arrival(&mut self) -> Result<Option<Arrival>, WorkloadError> {
        match &mut self.streams[0] {
            _ if !self.due.is_empty() => self.next_of_streams(),
            only if only.log().is_some() => self.next_of_log(),
            only => Ok(only.next_drawn().map(|Due { at, index, block }| Arrival {
                at,
                work: self.arrival_work(&block, None, index, index),
            })),
        }
    }

    fn skipped_work(&self, number: u32) -> Work {
        let (stream, index) = self.origin(number);
        self.arrival_work(&stream.address(index).block(), stream.kind, index, number.into())
    }

    fn has_later_turns(&self, kind: u8) -> bool {
        self.due.is_empty()
            || matches!(
                self.plan.arrivals_of(kind.into()),
                ArrivalPlan::Open { .. } | ArrivalPlan::Closed { .. }
            )
    }

    fn skip_arrivals(&mut self, count: u32) {
        let last = self.origins.last().copied();
        self.streams[last.map_or(0, |(stream, _)| stream.into())].count += u64::from(count);
        if let Some((stream, index)) = last {
            self.origins.extend((1..=count).map(|offset| (stream, index.wrapping_add(offset))));
        }
    }

    fn is_timed_by_tokens(&self, work: &Work) -> bool {
        work.solve == self.plan.task.token_times.duration(work.input_tokens, work.output_tokens)
    }

    fn interest(&self, agent: AgentId, index: u32, progress: u64) -> Option<Signature> {
        let catalog = self.plan.catalog.as_ref()?;
        let step = match catalog.pace {
            Pace::PerClient => progress / u64::from(self.clients_per_agent()),
            Pace::PerSwarm => progress * u64::from(self.agent_count),
        };
        Some(catalog.center(self.seed, self.field(agent, index)?, step as f64))
    }

    fn interest_topic(&self, agent: AgentId, index: u32) -> u64 {
        self.field(agent, index).map_or(0, u64::from)
    }

    #[inline]
    fn topic(&self, problem: Problem) -> u64 {
        self.topics.of(problem)
    }

    fn answer_number(&self, task: &Task, similarity_min: f64) -> Option<u64> {
        let problem = task.work.problem;
        match (&self.queries, self.catalog_of_problems()) {
            (Some(queries), _) => queries.answer_number(problem),
            (None, Some(catalog)) => catalog.answer_number(
                self.seed,
                problem,
                self.turnover_step(task, catalog.pace),
                similarity_min,
            ),
            (None, None) => Some(problem.id),
        }
    }

    #[inline]
    fn other_answer(&self, solved: Problem, asked: Problem) -> Option<u64> {
        self.queries.as_ref()?.other_answer(solved, asked)
    }

    fn add_input(&self, work: &mut Work, tokens: u32) {
        let is_timed_by_tokens = self.is_timed_by_tokens(work);
        work.input_tokens = work.input_tokens.saturating_add(tokens);
        if is_timed_by_tokens {
            work.solve = self.plan.task.token_times.duration(work.input_tokens, work.output_tokens);
        }
    }

    fn is_interested(&self, agent: AgentId, problem: Problem) -> bool {
        match &self.plan.catalog {
            Some(catalog) if !self.interested_counts.is_empty() => {
                catalog.family(problem).is_some_and(|family| self.has_field(agent, family))
            }
            _ => true,
        }
    }

    fn interested_count(&self, originator: AgentId, problem: Problem) -> u32 {
        match &self.plan.catalog {
            Some(catalog) if !self.interested_counts.is_empty() => {
                let Some(family) = catalog.family(problem) else { return 0 };
                let is_counted = self.is_observed(originator) && self.has_field(originator, family);
                self.interested_counts[family as usize] - u32::from(is_counted)
            }
            _ => self.observed_count() - u32::from(self.is_observed(originator)),
        }
    }

    #[inline]
    fn slowdown(&self, now: SimTime) -> f64 {
        self.plan.epoch.map_or(1.0, |epoch| epoch.slowdown(self.seed, now))
    }
}
