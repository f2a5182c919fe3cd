//! Validates the timeout and the quorum of an action, and the quota of a tool.

use ceiling_core::metrics::ResourceId;
use ceiling_model::swarm::{Action, Counted, Timeout};

use super::actions::ActionBuilder;
use crate::file::body::ActionFile;

/// The maximum number of actions with a timeout.
const TIMEOUTS_MAX: usize = 10_000;

impl ActionBuilder<'_, '_> {
    /// Adds the timeout of an action whose type is `key`, and returns its index.
    pub(super) fn timeout(&mut self, path: &str, file: &ActionFile, key: &str) -> Option<u16> {
        let (time, at) = (file.timeout?, format!("{path}.timeout"));
        if time.is_zero() {
            self.context.reject(&at, "`timeout` must be above zero", "use a duration such as \"60 s\"");
            return None;
        }
        if self.timeouts.len() == TIMEOUTS_MAX {
            self.context.reject(
                &at,
                "too many actions have a timeout",
                format!("use at most {TIMEOUTS_MAX}"),
            );
        }
        let action = match (&file.call, &file.tool, &file.spawn) {
            (Some(model), ..) => format!("the call to `{model}`"),
            (_, Some(tool), _) => format!("the tool `{tool}`"),
            (.., Some(body)) => format!("the spawn of `{body}`"),
            _ => format!("a `{key}`"),
        };
        self.timeouts.push(Timeout { time, key: at, action });
        u16::try_from(self.timeouts.len() - 1).ok()
    }

    /// Gives a `parallel` or a `spawn` its quorum, unless that always needs all its members.
    pub(super) fn set_quorum(&mut self, path: &str, file: &ActionFile, action: &mut Action) {
        let Some(quorum) = file.quorum.map(std::num::NonZero::get) else { return };
        let (fork, each_count) = match action {
            Action::Parallel(fork, branches) => (fork, branches.len() as u32),
            Action::Spawn(fork, _) => (fork, 1),
            _ => return,
        };
        let count_max = fork.count.largest().saturating_mul(each_count);
        if quorum > count_max {
            let message =
                format!("a quorum of {quorum} is never reached: the action starts at most {count_max}");
            self.context.reject(format!("{path}.quorum"), message, "lower `quorum`, or start more");
        }
        fork.quorum = (quorum < count_max).then_some(quorum);
    }

    /// The index of the quota that a tool names.
    pub(super) fn quota_of_tool(&mut self, path: &str, name: &str) -> Option<u16> {
        let (files, at) = (&self.context.file.quota, format!("{path}.quota"));
        let names: Vec<&str> = files.iter().map(|quota| quota.name.as_str()).collect();
        if files[usize::from(self.context.index_of("quota", &names, name, &at)?)].counts != Counted::Requests
        {
            let message = format!("a tool has no tokens or cost for the quota `{name}` to count");
            self.context.reject(at, message, "set `counts = \"requests\"` in that quota");
        }
        let id = ResourceId::SharedQuota(name.to_owned());
        self.quotas.iter().position(|quota| quota.id == id).map(|index| index as u16)
    }
}
