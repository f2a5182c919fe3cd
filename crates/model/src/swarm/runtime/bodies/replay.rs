//! Runs the instructions of recorded requests.

use ceiling_core::metrics::ByToken;
use ceiling_core::random::mixed;

use super::frames::State;
use super::interpreter::{release, request, send, use_tool};
use super::{BodyRunner, Services, Yield};
use crate::swarm::behavior::replay::{Activity, Replay, ReplayOp};
use crate::swarm::runtime::calls::{CallRequest, RecordedCache};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::{Ports, StationId};

impl BodyRunner {
    /// Moves a frame to the next request of its recorded session, or else to a random request.
    pub(super) fn choose_request<P: Ports>(&mut self, engine: &Engine<P>, index: u32) {
        let (frame, replay) = (self.table.get(index), &self.program.replay);
        let of_session = engine.sessions.get().and_then(|sessions| sessions.recorded_request(frame.account));
        let arrived_at = engine.tasks.get(frame.account).released_at;
        let request = of_session.unwrap_or_else(|| replay.draw_request(frame.next_key(), arrived_at));
        frame.next_op = self.program.position_of_recorded(replay.requests[request as usize].ops.start);
    }

    /// Executes the recorded instruction at `position`. Returns `None` if the next can follow at once.
    #[inline(never)]
    pub(super) fn execute_recorded<P: Ports>(
        &mut self,
        run: &mut Services<'_, P>,
        index: u32,
        position: u32,
    ) -> Option<Yield> {
        let frame = self.table.get(index);
        match self.program.recorded(position).expect("the position follows the program's own instructions") {
            ReplayOp::Call { route, time, tokens, context, is_first } => {
                let ByToken { input, cache_write, cache_read, output } = tokens;
                let prompt = input.saturating_add(cache_write).saturating_add(cache_read);
                let mut call = CallRequest {
                    output_tokens: output,
                    time: Some(time),
                    ..request(run.engine, frame, index, &self.config.list[0], route, Some(prompt))
                };
                let context_key =
                    mixed(run.engine.conversations.key(frame.start.conversation), context.into());
                call.prompt.recorded = Some(RecordedCache {
                    written_tokens: cache_write,
                    read_tokens: cache_read,
                    context_key,
                    is_first,
                });
                let shared_tokens = self.program.replay.shared_tokens;
                call.prompt.shared_tokens = if cache_read >= shared_tokens { shared_tokens } else { 0 };
                frame.state = State::Calling { appends: false };
                let key = frame.next_key();
                send(run, frame, key, call);
            }
            ReplayOp::Work { tool, activity, time } => {
                frame.state = State::UsingTool(0);
                let station = StationId(self.first_tool.0 + u32::from(tool));
                let time = use_tool(run.engine, frame, index, station, time, activity == Activity::Cpu);
                if run.engine.is_measuring() {
                    self.totals.tool_call_count += u64::from(activity == Activity::Tool);
                    self.totals.cpu_ns += if activity == Activity::Cpu { time.as_ns().into() } else { 0 };
                }
            }
            ReplayOp::Acquire { resource, .. } => self.acquire(run, index, resource),
            ReplayOp::Release => return Some(release(run.engine, frame)),
            ReplayOp::Parallel { end, .. } | ReplayOp::Subagent { end } | ReplayOp::Background { end } => {
                frame.next_op = self.program.position_of_recorded(end);
                return self.fork(run.engine, index, position).then_some(Yield::Waiting);
            }
            ReplayOp::Jump(target) => {
                frame.next_op = self.program.position_of_recorded(target);
                return None;
            }
            ReplayOp::Fail => {
                run.engine.abandon(frame.account, Setback::Recorded);
                self.wake(run.engine, index);
            }
            ReplayOp::End => return Some(self.end(run, index)),
        }
        Some(Yield::Waiting)
    }
}

/// The route of the first recorded model call.
pub(super) fn first_route(replay: &Replay) -> Option<u16> {
    replay.ops.iter().find_map(|op| if let ReplayOp::Call { route, .. } = op { Some(*route) } else { None })
}
