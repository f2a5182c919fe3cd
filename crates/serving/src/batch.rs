//! The calls that a replica decodes together.
//!
//! Each step gives every call one token, so one step counter gives the progress of all, and no token needs an event.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::config::Timing;
use crate::list::List;

/// Steps and tokens are fixed-point numbers with this scale, so that memory is conserved exactly.
pub(crate) const SCALE: u64 = 1 << 16;

#[derive(Clone, Copy, Debug, Default)]
struct Member {
    /// The step counter when the call joined, and when it ends.
    joined_at: u64,
    ends_at: u64,
    context_tokens: u32,
    is_present: bool,
}

/// The decoding calls, by their slot in the replica.
#[derive(Clone, Debug, Default)]
pub(crate) struct Batch {
    members: Vec<Member>,
    /// In order of admission.
    order: List,
    /// The end of each call. Those of calls that have left stay until they reach the top.
    ends: BinaryHeap<Reverse<(u64, u32)>>,
    step_count: u64,
    /// The contexts with which the calls joined. A shared prefix counts once for each call.
    context_tokens: u64,
    /// The tokens that the calls have produced since, scaled.
    produced: u64,
}

impl Batch {
    pub(crate) fn len(&self) -> u32 {
        self.order.len()
    }

    pub(crate) fn slots(&self) -> impl Iterator<Item = u32> {
        self.order.iter()
    }

    pub(crate) fn newest(&self) -> Option<u32> {
        self.order.last()
    }

    /// The scaled tokens that the calls have produced since they joined.
    pub(crate) fn produced(&self) -> u64 {
        self.produced
    }

    /// The sum of the current contexts.
    pub(crate) fn context_tokens(&self) -> f64 {
        self.context_tokens as f64 + self.produced as f64 / SCALE as f64
    }

    pub(crate) fn join(&mut self, slot: u32, context_tokens: u32, remaining_tokens: u32) {
        if self.members.len() <= slot as usize {
            self.members.resize(slot as usize + 1, Member::default());
        }
        let ends_at = self.step_count + u64::from(remaining_tokens) * SCALE;
        self.members[slot as usize] =
            Member { joined_at: self.step_count, ends_at, context_tokens, is_present: true };
        self.order.push_last(slot);
        self.ends.push(Reverse((ends_at, slot)));
        self.context_tokens += u64::from(context_tokens);
    }

    /// Removes a call. Returns the whole tokens that it has produced since it joined.
    pub(crate) fn leave(&mut self, slot: u32) -> u32 {
        let member = &mut self.members[slot as usize];
        let produced = self.step_count - member.joined_at;
        member.is_present = false;
        self.context_tokens -= u64::from(member.context_tokens);
        self.produced -= produced;
        self.order.remove(slot);
        if self.order.len() == 0 {
            self.step_count = 0;
            self.ends.clear();
        }
        (produced / SCALE) as u32
    }

    /// The call that ends next, and the scaled steps until then.
    pub(crate) fn next_end(&mut self) -> Option<(u32, u64)> {
        loop {
            let Reverse((ends_at, slot)) = *self.ends.peek()?;
            let member = &self.members[slot as usize];
            if member.is_present && member.ends_at == ends_at {
                return Some((slot, ends_at - self.step_count));
            }
            self.ends.pop();
        }
    }

    pub(crate) fn advance(&mut self, steps: u64) {
        self.step_count += steps;
        self.produced += steps * u64::from(self.len());
    }

    pub(crate) fn step_s(&self, timing: &Timing) -> f64 {
        timing.decode_step_s(self.len().into(), self.context_tokens())
    }

    /// The duration of the next scaled `steps`, during which the contexts grow.
    pub(crate) fn duration_s(&self, timing: &Timing, steps: u64) -> f64 {
        let steps = steps as f64 / SCALE as f64;
        steps * (self.step_s(timing) + timing.context_s * f64::from(self.len()) * steps / 2.0)
    }

    /// The inverse of [`Batch::duration_s`].
    pub(crate) fn steps_in(&self, timing: &Timing, time_s: f64) -> u64 {
        let (step_s, growth_s) = (self.step_s(timing), timing.context_s * f64::from(self.len()));
        let steps = 2.0 * time_s / (step_s + (step_s * step_s + 2.0 * growth_s * time_s).sqrt());
        (steps * SCALE as f64 + 0.5) as u64
    }
}
