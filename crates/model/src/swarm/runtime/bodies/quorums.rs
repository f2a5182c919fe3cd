//! Decides what the end of a member means for its group: the group goes on, has reached its quorum, or fails.
//!
//! A quorum does without a member that fails for any reason, as long as enough others are left. A group that fails cancels
//! its members and lets its frame fail, so a timeout travels up to the nearest quorum, or abandons the request.

use super::canceling::{Canceled, Reason};
use super::frames::State;
use super::{BodyRunner, Services};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::{Fate, Ports};

/// Why a frame or a subagent has not succeeded. Only a run that can cancel work knows the `cause`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Failure {
    pub(super) fate: Fate,
    pub(super) cause: Option<Setback>,
}

/// What follows from the end of a member.
#[derive(Clone, Copy, Debug)]
pub(super) enum Ruling {
    GoesOn,
    HasQuorum,
    Fails(Failure),
}

impl Failure {
    pub(super) fn of(fate: Fate, cause: Option<Setback>) -> Option<Failure> {
        (fate != Fate::Open).then_some(Failure { fate, cause })
    }
}

impl BodyRunner {
    /// Counts the end of a member, which no longer counts as running.
    #[inline]
    pub(super) fn rule<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        index: u32,
        failure: Option<Failure>,
    ) -> Ruling {
        match failure {
            Some(failure) => self.rule_on_failure(engine, index, failure),
            None if self.watches.is_some() => {
                let quorum = self.program.fork_at(self.groups[index as usize].op).0.quorum;
                let watch = self.watches().of_group(index);
                watch.ended_count += 1;
                if Some(watch.done_count()) == quorum { Ruling::HasQuorum } else { Ruling::GoesOn }
            }
            None => Ruling::GoesOn,
        }
    }

    #[inline(never)]
    fn rule_on_failure<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32, failure: Failure) -> Ruling {
        let group = self.groups[index as usize];
        if self.program.fork_at(group.op).0.quorum.is_some() {
            self.watches().of_group(index).failure = Some(failure);
            return self.missed_quorum(index).map_or(Ruling::GoesOn, Ruling::Fails);
        }
        if self.table.get(group.frame).start.is_below_quorum
            || matches!(failure.cause, Some(Setback::Timeout(_)))
        {
            return Ruling::Fails(failure);
        }
        // The other members finish their current actions.
        if let Some((setbacks, cause)) = engine.frame_setbacks.get_mut().zip(failure.cause) {
            self.table
                .first_frame(group.frame)
                .inspect(|first| _ = setbacks.blame(self.table.get(*first).account, cause));
        }
        let activation = self.table.activation(group.frame);
        if activation.execution.is_some() && activation.fate == Fate::Open {
            activation.fate = failure.fate;
        }
        Ruling::GoesOn
    }

    /// The latest failure in a group, if too few members are left for its quorum.
    pub(super) fn missed_quorum(&mut self, index: u32) -> Option<Failure> {
        let group = self.groups[index as usize];
        let quorum = self.program.fork_at(group.op).0.quorum?;
        let watch = self.watches().of_group(index);
        let left_count = group.running_count + group.count - group.started_count;
        watch
            .failure
            .filter(|_| watch.done_count() + left_count < quorum.min(group.count - watch.skipped_count))
    }

    /// Records that its `probability` skips a branch of a quorum, which ends next.
    pub(super) fn skip_branch(&mut self, frame: u32) {
        let group = self.table.get(frame).start.group.expect("a branch is a member of a group");
        self.watches().of_group(group).skipped_count += 1;
    }

    /// Lets a frame fail at once, and cancels all that it has started.
    pub(super) fn fail<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32, failure: Failure) {
        let frame = self.table.get(index);
        if frame.state == State::Ended {
            // Its background work has failed, which counts for the agent unless a quorum has taken the branch's result.
            if !frame.start.is_below_quorum
                && let Some(first) = self.table.first_frame(index)
            {
                self.fail(run, first, failure);
            }
            return;
        }
        if let Some(cause) = failure.cause {
            run.engine.frame_setbacks.present().blame(frame.account, cause);
        }
        run.engine.abort(frame.account, failure.fate);
        self.cancel(run, Canceled::Frame(index), Reason::Failure);
    }
}
