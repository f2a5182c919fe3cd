//! Checks that all strategies pay the same CPU cost to send a message, handle a message and run a step.

use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_testing::{sized, two_forms};

use crate::sweep::{Sweep, load};

/// Random times keep events apart, so that adding a nanosecond does not change their order.
const BASE: &str = "agents = [6]\nreplicates = 1\nwarm_up = \"0 s\"\ndrain = \"0 s\"\n\
    agent.step_cpu = \"10 us\"\nworkload.arrivals.closed.think = { exponential = { mean = \"5 s\" } }\n\
    workload.task.solve = { exponential = { mean = \"1 s\" } }\n";
const PROBLEMS: &str = "workload.problems = { count = 40, families = 8, spread = \"4 %\" }\n";
const STEPS: &str = "workload.workflow.step = [{ name = \"a\" }, { name = \"b\", after = [\"a\"] }]\n";

fn duration_s() -> f64 {
    sized(100.0, 400.0)
}

/// Runs a pair of strategies with their default settings. Returns `None` if the pair is not valid.
fn run_of(head: &str, coordination: &str, learning: &str, overrides: &[&str]) -> Option<RunSummary> {
    let text = format!(
        "{BASE}duration = \"{} s\"\n{head}[[topology]]\nname = \"pair\"\ncoordination.{coordination} = {{}}\nlearning.{learning} = {{}}\n\
         transport.jitter = {{ exponential = {{ mean = \"100 us\" }} }}\n",
        duration_s()
    );
    let sweep = Sweep::unreduced(load(&text, overrides).ok()?);
    Some(sweep.summaries().next().expect("there is one run").clone())
}

/// Total CPU time of all stations during the run, in seconds.
fn cpu_s(summary: &RunSummary) -> f64 {
    let per_task_s = summary.figures.value(MetricKey::CoordinationCpu).expect("tasks completed");
    per_task_s
        * summary.figures.value(MetricKey::Throughput).expect("the measurement window is not empty")
        * duration_s()
}

/// Returns how much more CPU time `costlier` uses than `baseline`, in nanoseconds.
fn extra_cpu_ns(baseline: &RunSummary, costlier: &RunSummary) -> f64 {
    (cpu_s(costlier) - cpu_s(baseline)) * 1e9
}

/// Raising a cost by 1 ns must add 1 ns of CPU time for each message sent, message handled or step run, under every
/// pair of strategies. The test uses the run's counters, and not the costs that the strategies declare.
#[test]
fn every_strategy_pays_the_same_per_message_and_per_step() {
    two_forms!();
    let mut tested_count = 0;
    for coordination in CoordinationChoice::PLANES {
        for learning in LearningChoice::PLANES {
            for (head, step_count) in [(PROBLEMS.to_owned(), 1.0), (format!("{PROBLEMS}{STEPS}"), 2.0)] {
                let run = |settings: &[&str]| run_of(&head, coordination.name, learning.name, settings);
                let Some(baseline) = run(&[]) else { continue };
                let cost_of =
                    |setting: &str| extra_cpu_ns(&baseline, &run(&[setting]).expect("the scenario is valid"));
                let name = format!("{} + {}, {step_count} steps", coordination.name, learning.name);
                let (counts, clients) = (baseline.counts, 6.0);
                let (arrived, completed) = (counts.released as f64, counts.completed as f64);
                // Clients send and receive at no cost. Work in progress at the end of the run may appear in only some
                // of the counters.
                let slack = 3.0 * clients + 2.0;
                let (sent, handled) = (counts.sent as f64, counts.delivered as f64);
                let cases = [
                    ("agent.send=50001 ns", sent - arrived, sent),
                    ("agent.handle=50001 ns", handled - arrived - completed, handled),
                    ("agent.step_cpu=10001 ns", completed * step_count, arrived * step_count),
                ];
                for (setting, min, max) in cases {
                    let extra_ns = cost_of(setting);
                    let is_fair = (min * 0.99 - slack..=max * 1.01 + slack).contains(&extra_ns);
                    assert!(is_fair, "{name}: {setting} adds {extra_ns} ns, expected {min} to {max}");
                }
                tested_count += 1;
            }
        }
    }
    assert!(tested_count >= 40, "only {tested_count} pairs are valid");
}
