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
                watch.done_count += 1;
                if Some(watch.done_count) == quorum { Ruling::HasQuorum } else { Ruling::GoesOn }
            }
            None => Ruling::GoesOn,
        }
    }

    #[inline(never)]
    fn rule_on_failure<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32, failure: Failure) -> Ruling {
        let group = self.groups[index as usize];
        if let Some(quorum) = self.program.fork_at(group.op).0.quorum {
            let left_count = group.running_count + group.count - group.started_count;
            let can_be_reached =
                self.watches().of_group(index).done_count + left_count >= quorum.min(group.count);
            return if can_be_reached { Ruling::GoesOn } else { Ruling::Fails(failure) };
        }
        let parent = self.table.get(group.frame);
        if parent.start.is_below_quorum || matches!(failure.cause, Some(Setback::Timeout(_))) {
            return Ruling::Fails(failure);
        }
        // The other members finish their current actions.
        if let Some((setbacks, cause)) = engine.frame_setbacks.get_mut().zip(failure.cause) {
            setbacks.blame(parent.account, cause);
        }
        self.stop_activation(group.frame, failure.fate);
        Ruling::GoesOn
    }

    /// Lets a frame fail at once, and cancels all that it has started.
    pub(super) fn fail<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32, failure: Failure) {
        let frame = self.table.get(index);
        if frame.state == State::Ended {
            if !frame.start.is_below_quorum {
                self.stop_activation(index, failure.fate);
            }
            return;
        }
        if let Some(cause) = failure.cause {
            run.engine.frame_setbacks.present().blame(frame.account, cause);
        }
        run.engine.abort(frame.account, failure.fate);
        self.cancel(run, Canceled::Frame(index), Reason::Failure);
    }

    /// Lets the activation of `frame` start no further action, unless its execution has ended.
    fn stop_activation(&mut self, frame: u32, fate: Fate) {
        let activation = self.table.activation(frame);
        if activation.execution.is_some() && activation.fate == Fate::Open {
            activation.fate = fate;
        }
    }
}
