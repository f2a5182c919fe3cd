//! Ends a model call that a timeout or a quorum of its body has canceled.

use super::CallClient;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::state::job::Stage;
use crate::swarm::{Part, Ports, Tag};

impl CallClient {
    /// Like [`CallClient::cancel`], but also counts the attempt and its wait. A call that `is_needed` counts as offered load
    /// even if no model has served it.
    pub(in crate::swarm) fn cancel_action<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        tag: Tag,
        is_needed: bool,
    ) {
        let call = self.calls[tag.0 as usize];
        let task = engine.message(call.job).task;
        if engine.stage(call.job) == Stage::Calling {
            let wait = call.attempt.served_at.min(engine.now()).since(call.attempt.began_at);
            engine.note_delay(task, Setback::ModelQueue(call.attempt.model), wait);
            if engine.is_measuring() {
                self.providers.count_canceled(call.attempt.model);
            }
        } else {
            engine.charge(task, Part::Provider);
        }
        if is_needed {
            self.providers.divert(engine, &call, engine.tasks.get(task).work.key, None);
        }
        self.cancel(engine, tag);
    }
}
