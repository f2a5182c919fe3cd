//! Estimates the mean size and duration of a body without running it.
//!
//! The estimates size runs and bound inputs, and are never reported as results. The duration ignores queueing, the
//! growth of the context and the spread among parallel branches.

use std::collections::BTreeMap;

use ceiling_core::random::Sampler;

use super::actions::{Action, Bodies, Body, CallAction, Fork, Spawn};
use super::models::Models;

/// The means of one run of a body, including its subagents.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Estimate {
    /// The duration in seconds.
    pub duration_s: f64,
    /// The number of actions of any type.
    pub action_count: f64,
    /// The number of model calls.
    pub call_count: f64,
    /// The number of subagents, at any depth.
    pub subagent_count: f64,
    /// The sum of the squared durations of its calls, in square seconds. Rare long calls make it large.
    pub squares_s2: f64,
    /// The duration of the longest action that holds a resource, however rare it is.
    pub longest_hold_s: f64,
}

impl Estimate {
    /// Estimates a body that runs as a step.
    pub fn of(bodies: &Bodies, models: &Models, body: u16) -> Estimate {
        Estimator { bodies, models, known: BTreeMap::new() }.body(body, 0)
    }

    fn of_call(duration_s: f64) -> Estimate {
        Estimate { duration_s, squares_s2: duration_s * duration_s, ..Estimate::default() }
    }

    fn plus(self, other: Estimate) -> Estimate {
        Estimate {
            duration_s: self.duration_s + other.duration_s,
            action_count: self.action_count + other.action_count,
            call_count: self.call_count + other.call_count,
            subagent_count: self.subagent_count + other.subagent_count,
            squares_s2: self.squares_s2 + other.squares_s2,
            longest_hold_s: self.longest_hold_s.max(other.longest_hold_s),
        }
    }

    fn times(self, factor: f64) -> Estimate {
        if factor == 0.0 {
            return Estimate::default();
        }
        Estimate {
            duration_s: self.duration_s * factor,
            action_count: self.action_count * factor,
            call_count: self.call_count * factor,
            subagent_count: self.subagent_count * factor,
            squares_s2: self.squares_s2 * factor,
            longest_hold_s: self.longest_hold_s,
        }
    }

    /// The estimate for the copies that a fork starts. Background work counts too, because a join may wait for it.
    fn forked(self, fork: &Fork) -> Estimate {
        let count = fork.count.mean();
        let wave_count = (count / f64::from(fork.parallel_max)).max(count.min(1.0));
        Estimate { duration_s: self.times(wave_count).duration_s, ..self.times(count) }
    }
}

/// About the most subagents that a spawn at `depth` leads to. If all start at once, `running_max` refuses the rest at each
/// level. If they start one after the other, it may refuse none.
fn started_count_max(fork: &Fork, spawn: &Spawn, depth: u8) -> f64 {
    let refuses = fork.count.mean() <= f64::from(fork.parallel_max) && spawn.running_max < u32::MAX;
    let level_count = if spawn.depth_max == u8::MAX { 1 } else { spawn.depth_max - depth };
    if refuses { f64::from(spawn.running_max) * f64::from(level_count) } else { f64::INFINITY }
}

struct Estimator<'a> {
    bodies: &'a Bodies,
    models: &'a Models,
    /// By body and depth.
    known: BTreeMap<(u16, u8), Estimate>,
}

impl Estimator<'_> {
    fn body(&mut self, index: u16, depth: u8) -> Estimate {
        if let Some(estimate) = self.known.get(&(index, depth)) {
            return *estimate;
        }
        let body = &self.bodies.list[usize::from(index)];
        let estimate = self.action(&body.action, body, depth);
        self.known.insert((index, depth), estimate);
        estimate
    }

    fn action(&mut self, action: &Action, body: &Body, depth: u8) -> Estimate {
        let none = Estimate::default();
        let own = match action {
            Action::Call(call) => Estimate { call_count: 1.0, ..Estimate::of_call(self.call_s(call, body)) },
            Action::Tool(tool) => Estimate::of_call(tool.time.mean()),
            Action::Sequence(inner) => {
                inner.iter().map(|action| self.action(action, body, depth)).fold(none, Estimate::plus)
            }
            Action::Loop(count, inner) => self.action(inner, body, depth).times(count.mean()),
            Action::Choice(options) => {
                let total: f64 = options.iter().map(|(weight, _)| weight).sum();
                let weighted =
                    |(weight, inner): &(f64, Action)| self.action(inner, body, depth).times(weight / total);
                options.iter().map(weighted).fold(none, Estimate::plus)
            }
            Action::Holding(_, inner) => {
                let held = self.action(inner, body, depth);
                Estimate { longest_hold_s: held.longest_hold_s.max(held.duration_s), ..held }
            }
            Action::Timed(index, inner) => {
                let timeout_s = self.bodies.timeouts[usize::from(*index)].time.as_s();
                let whole = self.action(inner, body, depth);
                let cut = whole.times((timeout_s / whole.duration_s).min(1.0));
                Estimate {
                    squares_s2: cut.squares_s2.min(cut.duration_s * timeout_s),
                    longest_hold_s: cut.longest_hold_s.min(timeout_s),
                    ..cut
                }
            }
            Action::Parallel(fork, inner) => self.branches(fork, inner, body, depth).forked(fork),
            Action::Spawn(fork, spawn) if depth < spawn.depth_max => {
                let child = self.body(spawn.body, depth + 1).plus(Estimate { subagent_count: 1.0, ..none });
                let all = child.forked(fork);
                all.times((started_count_max(fork, spawn, depth) / all.subagent_count).min(1.0))
            }
            Action::Spawn(..) | Action::Post(_) | Action::Join => none,
            Action::Replay(replay) => Estimate {
                duration_s: replay.mean(|request| request.latency.as_s()),
                action_count: replay.mean_total(|_| 1.0),
                call_count: replay.mean_total(|op| op.is_call().into()),
                subagent_count: replay.mean_total(|op| op.is_subagent().into()),
                ..none
            },
        };
        own.plus(Estimate { action_count: 1.0, ..none })
    }

    /// One copy of each parallel action. They last as long as the slowest that the fork waits for.
    fn branches(&mut self, fork: &Fork, actions: &[Action], body: &Body, depth: u8) -> Estimate {
        let all: Vec<Estimate> = actions.iter().map(|action| self.action(action, body, depth)).collect();
        // A branch that may be skipped does not help a quorum.
        let is_spare = actions.iter().map(|action| fork.quorum.is_some() && action.is_optional());
        let mut branches: Vec<(bool, f64)> = is_spare.zip(all.iter().map(|one| one.duration_s)).collect();
        branches.sort_by(|one, other| one.0.cmp(&other.0).then(one.1.total_cmp(&other.1)));
        let awaited_count =
            fork.quorum.map_or(f64::INFINITY, |count| (f64::from(count) / fork.count.mean()).ceil());
        let awaited = branches.iter().take((awaited_count as usize).max(1));
        let duration_s = awaited.map(|(_, duration_s)| *duration_s).fold(0.0, f64::max);
        Estimate { duration_s, ..all.into_iter().fold(Estimate::default(), Estimate::plus) }
    }

    fn call_s(&self, call: &CallAction, body: &Body) -> f64 {
        let mean = |tokens: &Option<Sampler>| tokens.as_ref().map_or(0.0, Sampler::mean);
        let context = mean(&body.prompt) + f64::from(body.shared_prompt);
        let input = call.input.as_ref().map_or(context, Sampler::mean);
        let latency = self.models.first_of(call.route).latency;
        let by_tokens_s =
            latency.base_s + latency.per_input_s * input + latency.per_output_s * mean(&call.output);
        call.time.as_ref().map_or(by_tokens_s, Sampler::mean)
    }
}
