//! The replicas of a model behind their router.

use std::collections::VecDeque;

use ceiling_core::kernel::SimTime;
use ceiling_core::random::{below, mixed};
use ceiling_core::stations::{MachineChange, Window};

use crate::call::{Prompt, Request, Served};
use crate::config::{FleetConfig, Router};
use crate::replica::{Replica, Shared};
use crate::usage::Usage;

/// The replicas of a model. After each change, the caller must act on all [notices](Fleet::next_notice).
#[derive(Clone, Debug)]
pub struct Fleet {
    shared: Shared,
    replicas: Vec<Replica>,
    /// The indices of the replicas that take calls.
    open: Vec<u32>,
    /// The end of the latest pause. Until then, every change takes effect at that instant.
    resumes_at: SimTime,
}

/// Identifies a call until it finishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ticket {
    replica: u32,
    slot: u32,
}

impl Ticket {
    /// The index of the call's replica.
    pub fn replica(self) -> u32 {
        self.replica
    }
}

/// Something that the caller of a [`Fleet`] must act on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notice {
    /// Call [`Fleet::wake`] for the replica with this index at this instant.
    Wake(u32, SimTime),
    /// A call has produced its last token, which is on its way to the client.
    Finished(Served),
}

impl Fleet {
    /// An idle fleet with empty caches, which measures its usage in `window`.
    pub fn new(config: FleetConfig, window: Window) -> Fleet {
        let replicas = vec![Replica::default(); config.replica_count as usize];
        Fleet {
            shared: Shared { config, window, speed: 1.0, notices: VecDeque::with_capacity(16) },
            replicas,
            open: (0..config.replica_count).collect(),
            resumes_at: SimTime::ZERO,
        }
    }

    /// Lets no replica take calls until it has [started](Fleet::follow).
    #[must_use]
    pub fn closed(self) -> Fleet {
        Fleet { open: Vec::new(), ..self }
    }

    /// Lets the router follow a change of the replicas that take calls. One that has started has an empty cache.
    pub fn follow(&mut self, change: MachineChange) {
        if let MachineChange::Started(index) = change {
            self.replicas[index as usize].clear_cache();
        }
        match change {
            MachineChange::Started(index) | MachineChange::Reopened(index) => self.open.push(index),
            MachineChange::Closed(index) => self.open.retain(|own| *own != index),
        }
    }

    /// The parameters.
    pub fn config(&self) -> &FleetConfig {
        &self.shared.config
    }

    /// Sends a call to a replica. The router makes its random choices with `draw`.
    ///
    /// # Panics
    /// If the call does not [fit](FleetConfig::fits).
    pub fn submit(&mut self, now: SimTime, request: Request, draw: u64) -> Ticket {
        assert!(
            self.config().fits(request.prompt.tokens, request.output_tokens),
            "the call fits into a KV cache"
        );
        let (now, replica) = (now.max(self.resumes_at), self.route(&request.prompt, draw));
        Ticket { replica, slot: self.change(replica, |own, shared| own.submit(shared, now, request)) }
    }

    /// Removes a call that has not finished.
    pub fn cancel(&mut self, now: SimTime, ticket: Ticket) -> Served {
        let at = now.max(self.resumes_at);
        Served {
            ends_at: now,
            ..self.change(ticket.replica, |own, shared| own.cancel(shared, at, ticket.slot))
        }
    }

    /// Lets a replica continue. It does nothing if a later notice has replaced the one for this instant.
    pub fn wake(&mut self, now: SimTime, replica: u32) {
        self.change(replica, |own, shared| {
            while own.wakes_at() == Some(now) {
                own.wake(shared, now);
            }
        });
    }

    /// Multiplies the speed of all replicas by `factor`.
    pub fn change_speed(&mut self, now: SimTime, factor: f64) {
        let now = now.max(self.resumes_at);
        for replica in 0..self.replicas.len() as u32 {
            self.change(replica, |own, shared| own.change_speed(shared, now, factor));
        }
        self.shared.speed *= factor;
    }

    /// Stops all replicas until `until`. They keep their calls and their caches.
    pub fn pause(&mut self, now: SimTime, until: SimTime) {
        let from = now.max(self.resumes_at);
        let until = until.max(from);
        for replica in 0..self.replicas.len() as u32 {
            self.change(replica, |own, shared| own.pause(shared, from, until));
        }
        self.resumes_at = until;
    }

    /// Empties the caches, except for the memory of running calls.
    pub fn clear_caches(&mut self) {
        self.replicas.iter_mut().for_each(Replica::clear_cache);
    }

    /// Takes the oldest notice.
    #[inline]
    pub fn next_notice(&mut self) -> Option<Notice> {
        self.shared.notices.pop_front()
    }

    /// The usage of each replica up to its last change.
    pub fn usages(&self) -> impl Iterator<Item = &Usage> {
        self.replicas.iter().map(Replica::usage)
    }

    /// Returns the usage of each replica up to `now`.
    ///
    /// # Panics
    /// If calls or KV tokens are not conserved.
    pub fn close(&mut self, now: SimTime) -> Vec<Usage> {
        let now = now.max(self.resumes_at);
        self.replicas.iter_mut().map(|replica| replica.close(&self.shared, now)).collect()
    }

    /// Changes a replica, and asks to be woken if its next event has moved.
    fn change<T>(&mut self, index: u32, change: impl FnOnce(&mut Replica, &mut Shared) -> T) -> T {
        let replica = &mut self.replicas[index as usize];
        let before = replica.wakes_at();
        let outcome = change(replica, &mut self.shared);
        if let Some(at) = replica.wakes_at().filter(|at| before != Some(*at)) {
            self.shared.notices.push_back(Notice::Wake(index, at));
        }
        outcome
    }

    fn route(&self, prompt: &Prompt, draw: u64) -> u32 {
        match self.config().router {
            _ if self.open.len() == 1 => self.open[0],
            Router::Random => self.open[below(draw, self.open.len() as u64) as usize],
            Router::LeastLoaded => self.least_loaded(draw).index,
            Router::PrefixAffinity => self.holder(prompt, draw).index,
        }
    }

    /// The least loaded replica that has half of the prompt's context, or else half of the whole prompt, or else any.
    fn holder(&self, prompt: &Prompt, draw: u64) -> Rank {
        let context_tokens = prompt.shared.tokens + prompt.context.tokens.div_ceil(2).max(1);
        let (mut of_context, mut of_prompt) = (None, None);
        for rank in self.ranks(draw) {
            if of_context.is_some_and(|best| best < rank) {
                continue;
            }
            let hit_tokens = self.replicas[rank.index as usize].hit_tokens(prompt);
            if hit_tokens >= context_tokens {
                of_context = Some(rank);
            } else if hit_tokens >= prompt.tokens.div_ceil(2).max(1)
                && of_prompt.is_none_or(|best| rank < best)
            {
                of_prompt = Some(rank);
            }
        }
        of_context.unwrap_or_else(|| {
            // A system prompt would keep all new sessions on its first replica, so it spreads once that one is much busier.
            let least = self.least_loaded(draw);
            of_prompt.filter(|rank| rank.load <= 2 * least.load).unwrap_or(least)
        })
    }

    fn least_loaded(&self, draw: u64) -> Rank {
        self.ranks(draw).min().expect("a call is submitted only while a replica takes calls")
    }

    fn ranks(&self, draw: u64) -> impl Iterator<Item = Rank> {
        let rank = move |index: u32| Rank {
            load: self.replicas[index as usize].load(),
            tie: mixed(draw, index.into()),
            index,
        };
        self.open.iter().copied().map(rank)
    }
}

/// Orders replicas by their load, and breaks ties at random.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    load: usize,
    tie: u64,
    index: u32,
}
