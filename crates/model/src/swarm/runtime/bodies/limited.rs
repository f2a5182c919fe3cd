//! Runs a frame within the limits of a named system: each call first takes a unit of the pools that serve it, and an agent
//! makes a limited number of model calls.

use super::frames::{Group, Scope, State};
use super::interpreter::release;
use super::program::{Members, Op};
use super::{BodyRunner, Services, Yield};
use crate::swarm::behavior::replay::{Activity, ReplayOp};
use crate::swarm::setback::Setback;
use crate::swarm::{Ports, SystemLimits};

impl BodyRunner {
    /// Like [`BodyRunner::run`], for a frame that may go on.
    #[inline(never)]
    pub(super) fn run_within_limits<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32) -> Yield {
        loop {
            self.share_call_count(index);
            let frame = self.table.get(index);
            if frame.has_used_units && frame.pool_unit_count > 0 {
                frame.pool_unit_count -= 1;
                return release(run.engine, frame);
            }
            frame.has_used_units = false;
            if std::mem::take(&mut frame.has_unreported_call) {
                return Yield::Called;
            }
            if self.fails_at_call_limit(run, index) || self.awaits_pool(run, index) {
                return Yield::Waiting;
            }
            let outcome = self.execute(run, index);
            let frame = self.table.get(index);
            frame.has_used_units = true;
            frame.call_count += u32::from(matches!(frame.state, State::Calling { .. }));
            if let Some(outcome) = outcome {
                return outcome;
            }
        }
    }

    /// A branch goes on counting the calls of its parent, which later goes on from the highest count of its branches.
    fn share_call_count(&mut self, index: u32) {
        let frame = self.table.get(index);
        frame.call_count = frame.call_count.max(frame.branch_call_count);
        let Some(group) = frame.start.group.filter(|_| !frame.is_canceled) else { return };
        let Group { frame: parent, op, .. } = self.groups[group as usize];
        if !matches!(self.program.fork_at(op).1, Members::Subagents(_)) {
            let count = frame.call_count.max(self.table.get(parent).call_count);
            self.table.get(index).call_count = count;
            let highest = &mut self.table.get(parent).branch_call_count;
            *highest = count.max(*highest);
        }
    }

    /// Applies the limit on model calls to the next instruction of a frame. Returns whether the frame has failed.
    fn fails_at_call_limit<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32) -> bool {
        let limit = self.limits().calls;
        let frame = self.table.get(index);
        let Some(limit) = limit.filter(|limit| frame.call_count >= limit.count_max) else { return false };
        match (self.program.ops.get(frame.next_op as usize), frame.scopes.last_mut()) {
            (Some(Op::Call(_)), _) if limit.fails => {
                run.engine.abandon(frame.account, Setback::CallLimit);
                self.wake(run.engine, index);
                return true;
            }
            (Some(Op::Repeat(_)), Some(Scope::Loop(remaining))) if !limit.fails => *remaining = 1,
            _ => (),
        }
        false
    }

    /// Requests the next unit that the next instruction of a frame needs. Returns `false` if it has them all.
    fn awaits_pool<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32) -> bool {
        let frame = &self.table.frames[index as usize];
        let route = match (self.program.ops.get(frame.next_op as usize), self.program.recorded(frame.next_op))
        {
            (Some(Op::Call(call)), _) => Some(call.route),
            (_, Some(ReplayOp::Call { route, .. })) => Some(route),
            (Some(Op::Tool(tool)), _) if !tool.is_cpu => None,
            (_, Some(ReplayOp::Work { activity: Activity::Tool, .. })) => None,
            _ => return false,
        };
        let mut pools = self.limits().pools.iter().filter(|pool| pool.serves(route));
        let Some(resource) = pools.nth(frame.pool_unit_count.into()).map(|pool| pool.resource) else {
            return false;
        };
        self.table.get(index).pool_unit_count += 1;
        self.request_unit(run, index, resource);
        true
    }

    fn limits(&self) -> &SystemLimits {
        self.limits.as_ref().expect("only a run with limits applies them")
    }
}
