//! Compares the simulator with a real runtime at 10 to 1,000 agents. The scenario is calibrated only with the measured
//! CPU time per step.
//!
//! `results/measured_hub.csv` holds the measured and the simulated values, and `results/reproduce` regenerates it. The
//! measurement is described in `tests/data/measurements/README.md`.

use std::fmt::Write;

use ceiling_core::metrics::MetricKey::{
    self, CoordinationLatencyMean, CoordinationLatencyP50, CoordinationLatencyP99, HubCpu,
};
use ceiling_experiment::analysis::Estimate;
use ceiling_testing::{in_repository, sized, two_forms};

use crate::sweep::{Sweep, load_file};

const MEASUREMENT: &str = "tests/data/measurements/autogen_core_hub.csv";
const MEASURED_SIZES: [u32; 5] = [10, 100, 200, 500, 1_000];
const PREDICTED_SIZES: [u32; 5] = [1_500, 2_000, 2_500, 3_000, 4_000];

/// The largest allowed relative error of the utilization.
const BUSY_TOLERANCE: f64 = 0.05;
/// The largest allowed absolute error of the mean latency.
const LATENCY_TOLERANCE_MS: f64 = 0.3;

/// The measurements at one agent count, with one value per repetition.
#[derive(Default)]
struct Measured {
    throughput_hz: Vec<f64>,
    utilization: Vec<f64>,
    cpu_ms: Vec<f64>,
    latency_ms: [Vec<f64>; 3],
}

impl Measured {
    fn at(agent_count: u32) -> Measured {
        let mut reader =
            csv::Reader::from_path(in_repository(MEASUREMENT)).expect("the measurement is committed");
        let header = reader.headers().expect("the file has a header").clone();
        let index_of = |name| header.iter().position(|column| column == name).expect("the column exists");
        let latencies = ["hub_latency_ms_mean", "hub_latency_ms_p50", "hub_latency_ms_p99"].map(index_of);
        let mut measured = Measured::default();
        for row in reader.records().map(|row| row.expect("the row is valid CSV")) {
            let number = |index: usize| row[index].parse::<f64>().expect("the cell is a number");
            if number(index_of("agents")) == f64::from(agent_count) {
                measured.throughput_hz.push(number(index_of("throughput_per_s")));
                measured.utilization.push(number(index_of("cpu_core_share")));
                measured.cpu_ms.push(number(index_of("cpu_ms_per_step")));
                for (values, index) in measured.latency_ms.iter_mut().zip(latencies) {
                    values.push(number(index));
                }
            }
        }
        measured
    }

    /// Returns the workers' actual mean sleep time during the measurement. A worker slept whenever it had no step in
    /// progress.
    fn sleep_s(&self, agent_count: u32) -> f64 {
        f64::from(agent_count) / mean(&self.throughput_hz) - mean(&self.latency_ms[0]) / 1e3
    }
}

fn mean(values: &[f64]) -> f64 {
    Estimate::of(values).expect("every size was measured").mean
}

/// Returns the rows of the table, each as the source of its CPU time per step, its topology and its agent count.
fn cells() -> impl Iterator<Item = (&'static str, String, u32)> {
    let measured = MEASURED_SIZES.map(|size| ("measured", format!("cpu_at_{size}"), size));
    let held = PREDICTED_SIZES.map(|size| ("held", "cpu_at_1000".to_owned(), size));
    let declining = PREDICTED_SIZES.map(|size| ("declining", format!("declining_{size}"), size));
    measured.into_iter().chain(held).chain(declining)
}

fn simulate(topology: &str, size: u32, overrides: &[&str]) -> Sweep {
    Sweep::of_topology(
        "examples/measured_hub.toml",
        topology,
        &[&[format!("agents=[{size}]").as_str()], overrides].concat(),
    )
}

/// The mean of `metric` with the CPU time per step that was measured at `size` agents.
fn simulated_mean(size: u32, metric: MetricKey, overrides: &[&str]) -> f64 {
    let topology = format!("cpu_at_{size}");
    simulate(&topology, size, overrides).mean(&topology, size, metric)
}

#[test]
fn the_scenario_has_the_measured_cpu_per_step() {
    let loaded = load_file("examples/measured_hub.toml", &[]);
    for size in MEASURED_SIZES {
        let name = format!("cpu_at_{size}");
        let topology = loaded.scenario.topologies.iter().find(|topology| topology.name == name);
        let source = loaded.scenario.workload.arrivals.source(size);
        let plane = &topology.expect("each measured size has its topology").coordination;
        let hub = plane.bottleneck(&loaded.scenario.costs, source, size, 0).expect("a hub has a bottleneck");
        let measured_us = 1e3 * mean(&Measured::at(size).cpu_ms);
        assert!(
            (1e6 * hub.demand_s - measured_us).abs() < 0.06,
            "{size}: the scenario has {} s, but {measured_us} µs were measured",
            hub.demand_s
        );
    }
}

#[test]
fn mean_latency_is_within_300_microseconds_of_the_measured_one() {
    two_forms!(4);
    for size in MEASURED_SIZES {
        let simulated_ms = 1e3 * simulated_mean(size, CoordinationLatencyMean, &[]);
        let measured_ms = mean(&Measured::at(size).latency_ms[0]);
        assert!(
            (simulated_ms - measured_ms).abs() < LATENCY_TOLERANCE_MS,
            "{size}: simulated {simulated_ms} ms, measured {measured_ms} ms"
        );
    }
}

/// In their 31 measured seconds, ten workers ran 17 % more steps than a mean sleep of 1 s implies. For 367 steps, that
/// is three standard errors. No model of the hub can explain this, so at ten agents the simulation only has to be
/// within the 95 % confidence interval of the repetitions. The next test uses the actual sleep times.
#[test]
fn utilization_is_within_5_percent_of_the_measured_one() {
    two_forms!(4);
    for size in MEASURED_SIZES {
        let simulated = simulated_mean(size, HubCpu, &[]);
        let measured = Estimate::of(&Measured::at(size).utilization).expect("this agent count was measured");
        let sampling_error = if size == 10 { measured.half_width.unwrap_or(0.0) } else { 0.0 };
        assert!(
            (simulated - measured.mean).abs() < sampling_error.max(BUSY_TOLERANCE * measured.mean),
            "{size}: simulated {simulated}, measured {}",
            measured.mean
        );
    }
}

#[test]
fn utilization_is_within_5_percent_at_every_size_with_the_actual_sleep_time() {
    two_forms!(4);
    for size in MEASURED_SIZES {
        let measured = Measured::at(size);
        let sleep_s = measured.sleep_s(size);
        let sleep = format!("workload.task.solve={{ exponential = {{ mean = '{sleep_s:.6} s' }} }}");
        let simulated = simulated_mean(size, HubCpu, &[&sleep]);
        let measured = mean(&measured.utilization);
        let error = simulated / measured - 1.0;
        assert!(error.abs() < BUSY_TOLERANCE, "{size}: simulated {simulated}, measured {measured}");
    }
}

/// The quick form compares the rows up to 200 agents.
#[test]
fn the_committed_table_matches_the_simulation() {
    two_forms!();
    let row_count = sized(3, cells().count());
    let table = table(row_count);
    let path = in_repository("results/measured_hub.csv");
    let line_count = sized(1 + row_count, usize::MAX);
    if std::env::var_os("UPDATE_RESULTS").is_some() {
        // Only the full form has the whole table.
        if row_count == cells().count() {
            std::fs::write(&path, &table).expect("results can be written");
        }
        return;
    }
    let committed = std::fs::read_to_string(&path).unwrap_or_default();
    let compared: String = committed.split_inclusive('\n').take(line_count).collect();
    assert_eq!(compared, table, "run results/reproduce to regenerate the table");
}

fn table(row_count: usize) -> String {
    let mut table = String::from(
        "agents,cpu_per_step,cpu_us_per_step,hub_cpu_ratio_measured,hub_cpu_ratio,\
         latency_ms_mean_measured,latency_ms_mean,latency_ms_p50_measured,latency_ms_p50,\
         latency_ms_p99_measured,latency_ms_p99,saturates_at_agents\n",
    );
    for (basis, topology, size) in cells().take(row_count) {
        let sweep = simulate(&topology, size, &[]);
        let measured = (basis == "measured").then(|| Measured::at(size));
        let demand_s = sweep.mean(&topology, size, MetricKey::CoordinationCpu);
        let measured_busy = measured.as_ref().map(|found| format!("{:.4}", mean(&found.utilization)));
        let busy = sweep.mean(&topology, size, HubCpu);
        write!(table, "{size},{basis},{:.1},{},{busy:.4}", 1e6 * demand_s, measured_busy.unwrap_or_default())
            .expect("writing to a string cannot fail");
        let metrics = [CoordinationLatencyMean, CoordinationLatencyP50, CoordinationLatencyP99];
        for (index, metric) in metrics.into_iter().enumerate() {
            let found = measured.as_ref().map(|found| format!("{:.3}", mean(&found.latency_ms[index])));
            let simulated_ms = 1e3 * sweep.mean(&topology, size, metric);
            write!(table, ",{},{simulated_ms:.3}", found.unwrap_or_default())
                .expect("writing to a string cannot fail");
        }
        // The capacity formula assumes a constant demand, so it does not apply if the demand keeps falling with the
        // agent count.
        let capacity = (basis != "declining").then(|| format!("{:.0}", (1.0 + demand_s) / demand_s));
        writeln!(table, ",{}", capacity.unwrap_or_default()).expect("writing to a string cannot fail");
    }
    table
}
