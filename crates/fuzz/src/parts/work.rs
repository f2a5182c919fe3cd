//! Generates the workload: arrivals, task durations and correlations.

use proptest::prelude::*;

use super::values::{duration, duration_or_none};

/// The settings that apply to all tasks.
#[derive(Clone, Debug)]
pub struct Work {
    /// The duration of a step.
    pub solve: String,
    /// The input and output tokens of a model call.
    pub tokens: Option<(u32, u32)>,
    /// The source of variation among agents or tasks.
    pub circumstance: Circumstance,
}

/// A source of variation among agents or tasks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Circumstance {
    /// No additional variation.
    Plain,
    /// Two classes of agents with different speeds.
    Classes,
    /// Periods in which all tasks are slower or faster.
    Epochs,
    /// Durations that are correlated within a round of tasks, or within a workflow if the tasks have steps.
    Rounds,
}

impl Work {
    /// Formats the settings as TOML lines.
    pub fn text(&self, has_steps: bool) -> String {
        let tokens = self.tokens.map_or_else(String::new, |(input, output)| {
            format!("workload.tokens = {{ input = {input}, output = {output} }}\n")
        });
        let circumstance = match self.circumstance {
            Circumstance::Classes => "agent_class = [{ share = 1, speed = 0.5 }, { share = 1, speed = 2 }]\n",
            Circumstance::Epochs => "workload.correlation.epoch = { length = \"10 s\", cv = 0.5 }\n",
            Circumstance::Rounds if has_steps => "workload.correlation.workflow = 0.6\n",
            Circumstance::Rounds => "workload.correlation.round = 0.6\n",
            Circumstance::Plain => "",
        };
        format!("workload.task.solve = {}\n{tokens}{circumstance}", self.solve)
    }
}

/// Generates the TOML line of an arrival process: closed-loop clients, or open arrivals that may overload the agents.
pub fn arrivals() -> impl Strategy<Value = String> {
    let rate = 0.05..0.6_f64;
    prop_oneof![
        3 => (duration_or_none(500), 1..4_u32).prop_map(|(think, clients)| {
            format!("workload.arrivals.closed = {{ think = {think}, clients_per_agent = {clients} }}\n")
        }),
        1 => rate.clone().prop_map(|rate_hz| {
            format!("workload.arrivals.poisson.rate_per_agent = \"{rate_hz:.3} /s\"\n")
        }),
        1 => (rate, 0.3..4.0_f64).prop_map(|(rate_hz, cv)| {
            format!("workload.arrivals.gamma = {{ rate_per_agent = \"{rate_hz:.3} /s\", cv = {cv:.2} }}\n")
        }),
        1 => (1..60_u32, 1..20_u32).prop_map(|(count, every_s)| {
            format!("workload.arrivals.bursts = {{ count = {count}, every = \"{every_s} s\" }}\n")
        }),
    ]
}

/// Generates TOML lines for a backlog, load phases or task kinds. Usually empty.
pub fn differences() -> impl Strategy<Value = String> {
    prop_oneof![
        6 => Just(String::new()),
        1 => (1..200_u32, 1..30_u32).prop_map(|(jobs, deadline_s)| {
            format!("workload.backlog = {{ jobs = {jobs}, deadline = \"{deadline_s} s\" }}\n")
        }),
        1 => (1..20_u32, 0..5_u32).prop_map(|(lasts_s, load)| {
            format!(
                "workload.phase = [{{ name = \"a\", lasts = \"{lasts_s} s\", load = {load} }}, \
                 {{ name = \"b\", lasts = \"5 s\", load = 1 }}]\n"
            )
        }),
        1 => (1..4_u32, any::<bool>()).prop_map(|(share, preempts)| {
            format!(
                "workload.kind = [{{ name = \"urgent\", share = {share}, priority = 1, preempts = {preempts} }}, \
                 {{ name = \"other\", share = 2, solve = \"700 ms\" }}]\nworkload.start_within = \"2 s\"\n"
            )
        }),
    ]
}

prop_compose! {
    /// Generates task durations, token counts and correlations.
    pub fn work()(
        solve in prop::sample::select(&[1_000_u32, 100, 300, 3_000][..]).prop_flat_map(duration),
        tokens in prop::option::of((1..8_000_u32, 1..500_u32)),
        circumstance in prop_oneof![
            3 => Just(Circumstance::Plain),
            1 => Just(Circumstance::Classes),
            1 => Just(Circumstance::Epochs),
            1 => Just(Circumstance::Rounds),
        ],
    ) -> Work {
        Work { solve, tokens, circumstance }
    }
}
