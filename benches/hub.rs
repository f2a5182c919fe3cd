//! Compares this crate with NeXosim on a full simulation of a closed-loop hub, with identical tasks and departures.
//!
//! Run it with `cargo bench -p ceiling-benches --bench hub`. To set the agent counts and the number of rounds, use
//! `cargo bench -p ceiling-benches --bench hub -- 1000 10000 --rounds 5`.
//!
//! With `--memory`, it runs each agent count once with ten tasks per agent, and prints the peak memory of the process.
//! Pass one agent count at a time, because the peak is never reset.

#[path = "peers/nexosim_hub.rs"]
mod nexosim_hub;
#[path = "hub/ours.rs"]
mod ours;
#[path = "hub/rounds.rs"]
mod rounds;
#[path = "hub/work.rs"]
mod work;

use std::time::Instant;

use nexosim_hub::NexosimHub;
use ours::Ours;
use rounds::{Entrant, print_table, run_rounds};
use work::{Costs, Work, duration_s, scenario};

const AGENT_COUNTS: [u32; 3] = [1_000, 10_000, 100_000];
const MEMORY_AGENT_COUNTS: [u32; 1] = [1_000_000];
/// Long enough for about ten tasks per agent.
const MEMORY_DURATION_S: u64 = 61;
const ROUND_COUNT: usize = 7;

fn main() {
    let args: Vec<String> = std::env::args().skip(1).collect();
    if args.iter().any(|arg| arg == "--memory") {
        agent_counts(&args, &MEMORY_AGENT_COUNTS).into_iter().for_each(print_memory);
        return;
    }
    let round_count = args.iter().position(|arg| arg == "--rounds").map_or(ROUND_COUNT, |index| {
        args.get(index + 1).and_then(|arg| arg.parse().ok()).expect("--rounds needs a number")
    });
    for agent_count in agent_counts(&args, &AGENT_COUNTS) {
        let mut entrants = entrants(agent_count);
        run_rounds(&mut entrants, 3, round_count);
        let title = format!("Closed hub, {agent_count} agents, {round_count} rounds");
        print_table(&title, &entrants);
    }
}

fn entrants(agent_count: u32) -> Vec<Entrant> {
    let with_costs = |costs| scenario(agent_count, duration_s(agent_count), costs);
    let work = Work::of_scenario(&with_costs(Costs::None));
    vec![
        Entrant::new("this crate", Ours(with_costs(Costs::None))),
        Entrant::new("NeXosim, one model per agent", NexosimHub::model_per_agent(work.clone())),
        Entrant::new("NeXosim, all in one model", NexosimHub::one_model(work)),
        Entrant::new("this crate, default message costs", Ours(with_costs(Costs::Default))),
    ]
}

/// Returns the agent counts from the command line, or `defaults` if there are none. Ignores cargo's own arguments.
fn agent_counts(args: &[String], defaults: &[u32]) -> Vec<u32> {
    let sizes = args.iter().take_while(|arg| *arg != "--rounds");
    let agent_counts: Vec<u32> = sizes.filter_map(|arg| arg.parse().ok()).collect();
    if agent_counts.is_empty() { defaults.to_vec() } else { agent_counts }
}

#[expect(clippy::disallowed_methods, reason = "a benchmark reads the wall clock")]
fn print_memory(agent_count: u32) {
    let ours = Ours(scenario(agent_count, MEMORY_DURATION_S, Costs::None));
    let started_at = Instant::now();
    let completed = ours.summary().counts.completed;
    let elapsed_s = started_at.elapsed().as_secs_f64();
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let peak_kib: Option<f64> =
        peak.and_then(|peak| peak.split_whitespace().next()).and_then(|kib| kib.parse().ok());
    println!("{agent_count} agents, {completed} tasks in {elapsed_s:.1} s");
    match peak_kib {
        Some(kib) => println!(
            "peak memory of the process: {:.0} bytes per agent",
            kib * 1024.0 / f64::from(agent_count)
        ),
        None => println!("peak memory is not available on this system"),
    }
}
