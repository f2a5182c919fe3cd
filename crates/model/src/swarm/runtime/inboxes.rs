//! The posts that wait for each agent, and the cascades of turns that they cause.
//!
//! ```text
//! request ──post──▶ turn ──post──▶ turn
//!         └─post──▶ turn              the request ends with the last turn of its cascade
//! ```
//!
//! Each receiver of a post gets a *letter*, which is an execution in its queue. A letter that an earlier turn has handled
//! in its batch, or whose cascade is over, stays in the queue and then takes no time.
//!
//! With `any_idle`, an agent takes no other work while it has turns. A batch belongs to the cascade of its oldest
//! message, and includes requests, but not jobs or steps.

mod cascades;

use self::cascades::Cascades;
pub(in crate::swarm) use self::cascades::Origin;
use crate::swarm::behavior::actions::Bodies;
use crate::swarm::behavior::posts::{Delivery, InboxConfig, WhenFull};
use crate::swarm::{AgentId, TaskId};

/// The inboxes of all agents.
pub(in crate::swarm) struct Inboxes {
    config: InboxConfig,
    /// By body: its index among the piles of an agent, if it receives posts.
    pile_indices: Vec<Option<usize>>,
    piles_per_agent: usize,
    /// By agent, then by body that receives posts.
    piles: Vec<Pile>,
    /// By agent: its posts that wait or run.
    post_counts: Vec<u32>,
    /// By task slot.
    letters: Vec<Letter>,
    pub(in crate::swarm) cascades: Cascades,
    totals: InboxTotals,
}

/// A post that has reached one receiver.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct DeliveredPost {
    /// The receiver's turn.
    pub(in crate::swarm) turn: TaskId,
    pub(in crate::swarm) sender: AgentId,
    pub(in crate::swarm) receiver: AgentId,
    pub(in crate::swarm) body: u16,
    pub(in crate::swarm) tokens: u32,
}

/// The posts and turns in the window of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct InboxTotals {
    /// The turns that began, including those of requests. A batch is one turn.
    pub turn_count: u64,
    /// The messages that were sent, one for each receiver of a post.
    pub message_count: u64,
    /// The messages that found their inbox full.
    pub dropped_count: u64,
    /// The cascades that ended.
    pub cascade_count: u64,
    /// The cascades that their budget of turns ended.
    pub cut_count: u64,
}

/// The messages that wait for one body of one agent.
#[derive(Clone, Copy, Debug, Default)]
struct Pile {
    /// The number of batches that were taken from the pile.
    batch_count: u32,
    count: u32,
    tokens: u64,
}

/// An execution that is a post, or a step with a body.
#[derive(Clone, Copy, Debug, Default)]
struct Letter {
    state: State,
    /// The index of its pile, with that pile's `batch_count` when it arrived.
    pile: Option<(usize, u32)>,
    /// The tokens that it adds to the context, or those of its whole batch.
    tokens: u32,
    is_post: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum State {
    /// The execution is no letter.
    #[default]
    None,
    Waiting,
    Running,
    Skipped,
}

impl Inboxes {
    /// Returns `None` if no body posts.
    pub(in crate::swarm) fn new(bodies: &Bodies, agent_count: u32) -> Option<Inboxes> {
        let mut indices = 0..;
        let pile_indices = bodies.list.iter().map(|body| body.turn.and_then(|_| indices.next())).collect();
        (indices.start > 0).then(|| Inboxes {
            config: bodies.inbox,
            pile_indices,
            piles_per_agent: indices.start,
            piles: vec![Pile::default(); indices.start * agent_count as usize],
            post_counts: vec![0; agent_count as usize],
            letters: Vec::new(),
            cascades: Cascades::new(bodies.inbox.turn_count_max),
            totals: InboxTotals::default(),
        })
    }

    pub(in crate::swarm) fn totals(&self) -> InboxTotals {
        self.totals
    }

    pub(in crate::swarm) fn has_turns(&self, agent: AgentId) -> bool {
        self.post_counts.get(agent.index()).is_some_and(|count| *count > 0)
    }

    /// Whether a message that finds its inbox full abandons its request.
    pub(in crate::swarm) fn cancels(&self) -> bool {
        self.config.when_full == WhenFull::Cancel
    }

    /// Counts the messages of a post that is sent in the window.
    pub(in crate::swarm) fn count_messages(&mut self, receiver_count: usize) {
        self.totals.message_count += receiver_count as u64;
    }

    /// Returns whether the inbox of `agent` takes a message, and counts it otherwise.
    pub(in crate::swarm) fn admits(&mut self, agent: AgentId, is_idle: bool, is_measured: bool) -> bool {
        let piles = &self.piles[agent.index() * self.piles_per_agent..][..self.piles_per_agent];
        let is_full = |capacity| !is_idle && piles.iter().map(|pile| pile.count).sum::<u32>() >= capacity;
        let is_dropped = self.config.capacity.is_some_and(is_full);
        self.totals.dropped_count += u64::from(is_measured && is_dropped);
        !is_dropped
    }

    /// Records that a post has reached its receiver.
    pub(in crate::swarm) fn add_post(&mut self, post: &DeliveredPost) {
        let DeliveredPost { turn, sender, receiver, body, tokens } = *post;
        self.cascades.add_waiting(turn, sender);
        let letter = Letter { tokens, is_post: true, ..self.letter_for((receiver, body)) };
        let pile = &mut self.piles[letter.pile.expect("the body receives posts").0];
        (pile.count, pile.tokens) = (pile.count + 1, pile.tokens + u64::from(tokens));
        self.post_counts[receiver.index()] += 1;
        self.set(turn, letter);
    }

    /// Records that a step is queued at an agent. `to` is that agent with the step's body, unless it is a subagent or has
    /// no body.
    pub(in crate::swarm) fn add_step(&mut self, task: TaskId, to: Option<(AgentId, u16)>) {
        let letter = to.map_or_else(Letter::default, |to| self.letter_for(to));
        self.set(task, Letter { pile: letter.pile.filter(|_| self.config.batches_requests), ..letter });
    }

    /// Starts or restarts the body of `task`. Returns the tokens of its messages, or `None` if it has nothing to do.
    pub(in crate::swarm) fn open(&mut self, task: TaskId, is_measured: bool) -> Option<u32> {
        let mut letter = self.letters[task.index()];
        if letter.state == State::Waiting {
            let pile = self.leave_pile(&letter);
            let is_handled = letter.pile.is_some() && pile.is_none();
            let runs = !is_handled && (!letter.is_post || self.cascades.begin_turn(task));
            if let Some(pile) = pile.filter(|_| runs && self.config.delivery == Delivery::Batch) {
                let taken = self.piles[pile];
                self.piles[pile] = Pile { batch_count: taken.batch_count.wrapping_add(1), ..Pile::default() };
                letter.tokens = u32::try_from(taken.tokens + u64::from(letter.tokens)).unwrap_or(u32::MAX);
            }
            letter.state = if runs { State::Running } else { State::Skipped };
            self.totals.turn_count += u64::from(runs && is_measured);
            self.letters[task.index()] = letter;
        }
        (letter.state != State::Skipped).then_some(letter.tokens)
    }

    /// Whether the body of `task` had nothing to do when it was opened.
    pub(in crate::swarm) fn is_skipped(&self, task: TaskId) -> bool {
        self.letters.get(task.index()).is_some_and(|letter| letter.state == State::Skipped)
    }

    /// Ends the turn `task`. Returns where it comes from, unless its cascade is over.
    pub(in crate::swarm) fn close(&mut self, task: TaskId) -> Option<Origin> {
        let letter = std::mem::take(&mut self.letters[task.index()]);
        if letter.state == State::Waiting {
            self.leave_pile(&letter);
        }
        letter.pile.inspect(|(index, _)| self.post_counts[index / self.piles_per_agent] -= 1);
        self.cascades.end_turn(task, letter.state == State::Running)
    }

    /// Ends the cascade of the request `task`, and returns `true`. If turns are left, the request has to wait for them.
    pub(in crate::swarm) fn end_request(&mut self, task: TaskId, is_measured: bool) -> bool {
        let Some(was_cut) = self.cascades.end(task) else { return false };
        self.totals.cascade_count += u64::from(is_measured);
        self.totals.cut_count += u64::from(is_measured && was_cut);
        true
    }

    fn letter_for(&self, (agent, body): (AgentId, u16)) -> Letter {
        let pile =
            self.pile_indices[usize::from(body)].map(|index| agent.index() * self.piles_per_agent + index);
        let pile = pile.map(|index| (index, self.piles[index].batch_count));
        Letter { state: State::Waiting, pile, ..Letter::default() }
    }

    /// Takes a letter out of its pile. Returns the pile's index, unless a batch has taken the letter before.
    fn leave_pile(&mut self, letter: &Letter) -> Option<usize> {
        let (index, _) = letter.pile.filter(|(index, count)| self.piles[*index].batch_count == *count)?;
        let pile = &mut self.piles[index];
        (pile.count, pile.tokens) =
            (pile.count - u32::from(letter.is_post), pile.tokens - u64::from(letter.tokens));
        Some(index)
    }

    fn set(&mut self, task: TaskId, letter: Letter) {
        if self.letters.len() <= task.index() {
            self.letters.resize(task.index() + 1, Letter::default());
        }
        self.letters[task.index()] = letter;
    }
}
