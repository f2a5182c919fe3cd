//! Validates the actions of a body.

use std::num::NonZeroU32;

use ceiling_core::quantities::{Positive, listed};
use ceiling_model::swarm::{Action, CallAction, DrawnCount, Fork, Quota, Spawn, Timeout, ToolAction};

use super::Context;
use super::counts::WrittenCount;
use crate::file::body::ActionFile;
use crate::resolve::resources::held;

/// The largest `max_depth`.
const DEPTH_MAX: u8 = 100;
/// The maximum number of tool names.
const TOOLS_MAX: usize = 1_000;

/// Builds the actions of all bodies.
pub(super) struct ActionBuilder<'a, 'c> {
    pub(super) context: &'a mut Context<'c>,
    /// The names of the routes; `None` if the models are invalid.
    pub(super) routes: Option<Vec<&'a str>>,
    pub(super) quotas: &'a [Quota],
    pub(super) bodies: &'a [&'a str],
    /// The names of all tools, in alphabetical order.
    pub(super) tools: &'a [&'a str],
    /// The timeouts of the actions so far.
    pub(super) timeouts: Vec<Timeout>,
}

impl ActionBuilder<'_, '_> {
    /// Builds the list of actions at `path`. Returns `None` if any is invalid.
    pub(super) fn list(
        &mut self,
        path: &str,
        files: &[ActionFile],
        allows_weights: bool,
    ) -> Option<Vec<Action>> {
        if files.is_empty() {
            self.context.reject(
                path,
                "the list of actions is empty",
                "add an action, such as `{ tool = \"search\", time = \"1 s\" }`",
            );
            return None;
        }
        let build = |(index, file)| self.action(&format!("{path}[{index}]"), file, allows_weights);
        files.iter().enumerate().map(build).collect::<Vec<Option<Action>>>().into_iter().collect()
    }

    fn action(&mut self, path: &str, file: &ActionFile, allows_weight: bool) -> Option<Action> {
        let key = self.type_of(path, file)?;
        self.check_options(path, file, key, allows_weight);
        let resources = held(self.context.file, &file.holds, &format!("{path}.holds"), self.context.findings);
        let timeout = self.timeout(path, file, key);
        let mut action = self.bare_action(path, file)?;
        self.set_quorum(path, file, &mut action);
        // The agent does not wait for work in the background, so its group has the timeout.
        if let Action::Parallel(fork, _) | Action::Spawn(fork, _) = &mut action {
            fork.timeout = timeout.filter(|_| fork.is_background);
        }
        let action = resources
            .iter()
            .rev()
            .fold(action, |inner, resource| Action::Holding(*resource, Box::new(inner)));
        let action =
            timeout.into_iter().fold(action, |inner, timeout| Action::Timed(timeout, Box::new(inner)));
        Some(match file.probability.map(ceiling_core::quantities::Share::get) {
            Some(chance) => {
                Action::Choice(vec![(chance, action), (1.0 - chance, Action::Sequence(Vec::new()))])
            }
            None => action,
        })
    }

    /// The key that gives an action its type.
    fn type_of(&mut self, path: &str, file: &ActionFile) -> Option<&'static str> {
        let types = [
            ("call", file.call.is_some()),
            ("tool", file.tool.is_some()),
            ("cpu", file.cpu.is_some()),
            ("loop", file.repeated.is_some()),
            ("one_of", file.one_of.is_some()),
            ("parallel", file.parallel.is_some()),
            ("do", file.sequence.is_some()),
            ("spawn", file.spawn.is_some()),
            ("join", file.join == Some(true)),
            ("post", file.post.is_some()),
        ];
        match types.iter().filter(|(_, is_set)| *is_set).collect::<Vec<_>>()[..] {
            [(key, _)] => return Some(key),
            [] => {
                let help = format!("set one of {}", listed(&types.map(|(key, _)| key), "or"));
                self.context.reject(path, "the action does not say what the agent does", help);
            }
            [(first, _), (second, _), ..] => {
                let message = format!("the action has both `{first}` and `{second}`");
                self.context.reject(format!("{path}.{second}"), message, "write two actions");
            }
        }
        None
    }

    /// Reports the keys that do not apply to an action of the type `key`.
    fn check_options(&mut self, path: &str, file: &ActionFile, key: &str, allows_weight: bool) {
        let (counted, forks): (&[&str], &[&str]) = (&["loop", "parallel", "spawn"], &["parallel", "spawn"]);
        let options: [(&str, bool, &[&str]); 18] = [
            ("input", file.input.is_some(), &["call"]),
            ("output", file.output.is_some(), &["call"]),
            ("max_tokens", file.max_tokens.is_some(), &["call"]),
            ("time", file.time.is_some(), &["call", "tool"]),
            ("result", file.result.is_some(), &["tool", "spawn"]),
            ("count", file.count.is_some(), counted),
            ("mean", file.mean.is_some(), counted),
            ("min", file.min.is_some(), counted),
            ("max", file.max.is_some(), counted),
            ("max_parallel", file.max_parallel.is_some(), forks),
            ("background", file.background.is_some(), forks),
            ("quorum", file.quorum.is_some(), forks),
            ("quota", file.quota.is_some(), &["tool"]),
            ("max_depth", file.max_depth.is_some(), &["spawn"]),
            ("max_running", file.max_running.is_some(), &["spawn"]),
            ("in_process", file.in_process.is_some(), &["spawn"]),
            ("to", file.to.is_some(), &["post"]),
            ("tokens", file.tokens.is_some(), &["post"]),
        ];
        for (option, _, types) in options.iter().filter(|(_, is_set, types)| *is_set && !types.contains(&key))
        {
            let help = match (*option, key) {
                ("quota", "call") => "name the quota in the `quotas` of the `[[model]]`".to_owned(),
                _ => format!("remove it; it applies to {}", listed(types, "and")),
            };
            self.context.reject(
                format!("{path}.{option}"),
                format!("`{option}` does not apply to `{key}`"),
                help,
            );
        }
        if file.weight.is_some() && !allows_weight {
            let message = "`weight` applies only to the actions directly inside `one_of`";
            self.context.reject(
                format!("{path}.weight"),
                message,
                "use `probability` for an optional action",
            );
        }
    }

    /// Builds an action without its `holds`, `timeout`, `quorum` and `probability`.
    fn bare_action(&mut self, path: &str, file: &ActionFile) -> Option<Action> {
        Some(if let Some(name) = &file.call {
            self.call(path, file, name)?
        } else if file.tool.is_some() || file.cpu.is_some() {
            self.tool(path, file)?
        } else if let Some(inner) = &file.repeated {
            let (count, inner) = (self.count(path, file), self.list(&format!("{path}.loop"), inner, false));
            if let Some(max) = file.max.filter(|_| count.is_none()) {
                let help = format!(
                    "add the `mean` number of iterations, or write `count = {max}` for exactly that many"
                );
                self.context.reject(path, "the loop needs `count` or `mean`: `max` is only a bound", help);
            } else if count.is_none() {
                let help = "set a number of iterations (`count = 3`), or their mean (`mean = 5, max = 25`)";
                self.context.reject(path, "the loop never ends: it has neither `count` nor `mean`", help);
            }
            Action::Loop(count?, Box::new(Action::Sequence(inner?)))
        } else if let Some(inner) = &file.one_of {
            let weights = inner.iter().map(|action| action.weight.map_or(1.0, Positive::get));
            // Dividing by the largest weight keeps the sum finite.
            let largest = weights.clone().fold(0.0, f64::max);
            let actions = self.list(&format!("{path}.one_of"), inner, true)?;
            Action::Choice(weights.map(|weight| weight / largest).zip(actions).collect())
        } else if let Some(inner) = &file.parallel {
            Action::Parallel(self.fork(path, file), self.list(&format!("{path}.parallel"), inner, false)?)
        } else if let Some(inner) = &file.sequence {
            Action::Sequence(self.list(&format!("{path}.do"), inner, false)?)
        } else if let Some(name) = &file.spawn {
            Action::Spawn(self.fork(path, file), self.spawn(path, file, name)?)
        } else if let Some(name) = &file.post {
            Action::Post(super::posts::post(self.context, path, file, name)?)
        } else {
            Action::Join
        })
    }

    fn call(&mut self, path: &str, file: &ActionFile, name: &str) -> Option<Action> {
        let context = &mut *self.context;
        let input = context.optional(path, "input", file.input.as_ref());
        let output = context.optional(path, "output", file.output.as_ref());
        let time = context.optional(path, "time", file.time.as_ref());
        let route = context.index_of("model", self.routes.as_ref()?, name, &format!("{path}.call"))?;
        Some(Action::Call(CallAction {
            route,
            input,
            output,
            max_tokens: file.max_tokens.map(NonZeroU32::get),
            time,
        }))
    }

    fn tool(&mut self, path: &str, file: &ActionFile) -> Option<Action> {
        let context = &mut *self.context;
        let is_cpu = file.cpu.is_some();
        let time = context.optional(
            path,
            if is_cpu { "cpu" } else { "time" },
            file.cpu.as_ref().or(file.time.as_ref()),
        );
        if time.is_none() {
            context.reject(
                path,
                "the duration of the tool is missing",
                "set a duration, such as `time = \"1.5 s\"`",
            );
        }
        let tool = file.tool.as_ref().and_then(|name| self.tools.binary_search(&name.as_str()).ok());
        if tool.is_some_and(|tool| tool == TOOLS_MAX) {
            context.reject(path, "the scenario has too many tools", format!("use at most {TOOLS_MAX} names"));
        }
        let result = context.optional(path, "result", file.result.as_ref());
        Some(Action::Tool(ToolAction {
            quota: file.quota.as_ref().and_then(|name| self.quota_of_tool(path, name)),
            tool: tool.unwrap_or(self.tools.len()) as u16,
            is_cpu,
            time: time?,
            result,
        }))
    }

    fn spawn(&mut self, path: &str, file: &ActionFile, name: &str) -> Option<Spawn> {
        if file.max_depth.is_some_and(|depth| depth > DEPTH_MAX) {
            self.context.reject(
                format!("{path}.max_depth"),
                "`max_depth` is too large",
                format!("use at most {DEPTH_MAX}"),
            );
            return None;
        }
        Some(Spawn {
            result: self.context.optional(path, "result", file.result.as_ref()),
            body: self.context.index_of("body", self.bodies, name, &format!("{path}.spawn"))?,
            depth_max: file.max_depth.unwrap_or(u8::MAX),
            running_max: file.max_running.map_or(u32::MAX, NonZeroU32::get),
            is_in_process: file.in_process == Some(true),
        })
    }

    fn fork(&mut self, path: &str, file: &ActionFile) -> Fork {
        let count = self.count(path, file);
        if count.is_none() && (file.min.is_some() || file.max.is_some()) {
            let help = "for equally likely numbers, write `count = { uniform = { lower = 1, upper = 8 } }`";
            self.context.reject(path, "`min` and `max` require `count` or `mean`", help);
        }
        Fork {
            count: count.unwrap_or(DrawnCount::constant(1)),
            parallel_max: file.max_parallel.map_or(u32::MAX, NonZeroU32::get),
            is_background: file.background == Some(true),
            quorum: None,
            timeout: None,
        }
    }

    fn count(&mut self, path: &str, file: &ActionFile) -> Option<DrawnCount> {
        let (count, mean, min, max) = (file.count.as_ref(), file.mean, file.min.unwrap_or(0), file.max);
        self.context.count(path, WrittenCount { count, count_key: "count", mean, mean_key: "mean", min, max })
    }
}
