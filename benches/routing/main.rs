//! Measures the CPU time and the memory of outcome routing, by both routes, on the workload of
//! `scenarios/hub_against_outcome_routing.toml`.
//!
//! Run it with `cargo bench -p ceiling-benches --bench routing`. To set the agent counts and the number of rounds, use
//! `cargo bench -p ceiling-benches --bench routing -- 100 10000 --rounds 5`.
//!
//! Each measurement is a process of its own, so that its peak memory is that of one run. The agent counts take turns,
//! because the speed of a shared machine drifts. It needs Linux.

use std::error::Error;
use std::process::Command;

use ceiling_core::kernel::SimDuration;
use ceiling_scenario::Scenario;
use ceiling_sim::RunRequest;
use clap::Parser;

const SCENARIO: &str = include_str!("../../scenarios/hub_against_outcome_routing.toml");
const TOPOLOGIES: [&str; 2] = ["routing by index", "routing by dht"];

/// A small swarm runs replicates until they have this many agents in total, so that a measurement takes seconds.
const MEASURED_AGENT_COUNT_MIN: u32 = 2_000;

/// Larger swarms run only once, for `SHORT_DURATION`. The scenario's own duration would take a quarter of an hour.
const LONG_AGENT_COUNT_MAX: u32 = 10_000;
const SHORT_DURATION: SimDuration = SimDuration::from_ms(60_000);

#[derive(Parser)]
struct Options {
    /// The agent counts.
    #[arg(default_values_t = [100, 1_000, 10_000, 100_000], value_parser = clap::value_parser!(u32).range(1..))]
    agents: Vec<u32>,
    /// The number of measurements of each agent count up to 10,000.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
    /// Measures this topology at the first agent count, and prints the numbers of a `Measurement`.
    #[arg(long, hide = true)]
    only: Option<String>,
    /// Passed by `cargo bench`.
    #[arg(long, hide = true)]
    bench: bool,
}

#[derive(Clone, Copy)]
struct Measurement {
    us_per_task: f64,
    events_per_task: f64,
    peak_kib: f64,
}

fn main() -> Result<(), Box<dyn Error>> {
    let options = Options::parse();
    if let Some(topology) = &options.only {
        let Measurement { us_per_task, events_per_task, peak_kib } = measure(topology, options.agents[0])?;
        println!("{us_per_task} {events_per_task} {peak_kib}");
        return Ok(());
    }
    println!("topology           agents  µs per task  relative  events per task  peak MiB");
    TOPOLOGIES.into_iter().try_for_each(|topology| print_rows(topology, &options))
}

/// Prints the medians over the rounds. `relative` is the time per task divided by that of the first agent count.
fn print_rows(topology: &str, options: &Options) -> Result<(), Box<dyn Error>> {
    let mut rows = vec![Vec::new(); options.agents.len()];
    for round in 0..options.rounds {
        for (agent_count, row) in options.agents.iter().zip(&mut rows) {
            if round == 0 || *agent_count <= LONG_AGENT_COUNT_MAX {
                row.push(measure_in_child(topology, *agent_count)?);
            }
        }
    }
    for (agent_count, row) in options.agents.iter().zip(&rows) {
        let us_per_task = median(row.iter().map(|one| one.us_per_task));
        let relative =
            median(row.iter().zip(&rows[0]).map(|(one, first)| one.us_per_task / first.us_per_task));
        let (events, peak_mib) =
            (row[0].events_per_task, median(row.iter().map(|one| one.peak_kib)) / 1024.0);
        println!(
            "{topology:<17}{agent_count:>8}{us_per_task:>13.1}{relative:>10.2}{events:>17.0}{peak_mib:>10.0}"
        );
    }
    Ok(())
}

fn measure_in_child(topology: &str, agent_count: u32) -> Result<Measurement, Box<dyn Error>> {
    let output = Command::new(std::env::current_exe()?)
        .args([&agent_count.to_string(), "--only", topology])
        .output()?;
    let numbers: Vec<f64> = str::from_utf8(&output.stdout)?.split_whitespace().flat_map(str::parse).collect();
    let [us_per_task, events_per_task, peak_kib] = numbers[..] else {
        return Err(format!("the run failed: {}", String::from_utf8_lossy(&output.stderr)).into());
    };
    Ok(Measurement { us_per_task, events_per_task, peak_kib })
}

fn measure(topology: &str, agent_count: u32) -> Result<Measurement, Box<dyn Error>> {
    let mut scenario = Scenario::from_text(SCENARIO)?;
    if agent_count > LONG_AGENT_COUNT_MAX {
        scenario = scenario.changed(|copy| {
            copy.horizon.duration = Some(SHORT_DURATION);
            (copy.horizon.warm_up, copy.horizon.drain) = (Some(SimDuration::ZERO), Some(SimDuration::ZERO));
        });
    }
    let topology = scenario.topologies.iter().find(|known| known.name == topology);
    let topology =
        topology.filter(|_| scenario.can_hold(agent_count)).ok_or("the scenario cannot run this")?;
    let first = RunRequest::first(&scenario, topology, agent_count);
    let (began_ns, mut task_count, mut event_count) = (cpu_ns()?, 0.0, 0.0);
    for replicate in 0..MEASURED_AGENT_COUNT_MIN.div_ceil(agent_count) {
        let counts = ceiling_sim::run(&RunRequest { replicate, ..first })?.counts;
        task_count += counts.completed as f64;
        event_count += counts.events as f64;
    }
    Ok(Measurement {
        us_per_task: (cpu_ns()? - began_ns) / 1e3 / task_count,
        events_per_task: event_count / task_count,
        peak_kib: peak_kib().unwrap_or(f64::NAN),
    })
}

/// The CPU time of this thread.
fn cpu_ns() -> Result<f64, Box<dyn Error>> {
    let statistics = std::fs::read_to_string("/proc/thread-self/schedstat")?;
    Ok(statistics.split_whitespace().next().unwrap_or_default().parse()?)
}

/// The peak resident memory of this process.
fn peak_kib() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?.split_whitespace().next()?.parse().ok()
}

fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    f64::midpoint(values[(values.len() - 1) / 2], values[values.len() / 2])
}
