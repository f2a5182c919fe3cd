//! Measured hub: a real runtime at 10 to 1,000 agents, met by a scenario that knows its CPU per step.
//!
//! The table of both stands in `results/measured_hub.csv`; `results/reproduce` writes it anew. The
//! measurement is described in `tests/data/measurements/README.md`.

use std::fmt::Write;
use std::sync::LazyLock;

use ceiling_core::metrics::MetricKey::{
    self, CoordinationLatencyMean, CoordinationLatencyP50, CoordinationLatencyP99, HubCpu,
};
use ceiling_study::analysis::Estimate;

use crate::sweep::{PLAINLY, Sweep, load_file, of_package};

const MEASUREMENT: &str = "tests/data/measurements/autogen_core_hub.csv";
const MEASURED_SIZES: [u32; 5] = [10, 100, 200, 500, 1_000];
const PREDICTED_SIZES: [u32; 5] = [1_500, 2_000, 2_500, 3_000, 4_000];

/// How far the busy share may be from the measured one, in proportion.
const BUSY_TOLERANCE: f64 = 0.05;
/// How far the mean latency may be from the measured one.
const LATENCY_TOLERANCE_MS: f64 = 0.3;

/// What was measured at one size, repeat by repeat.
#[derive(Default)]
struct Measured {
    throughput_hz: Vec<f64>,
    busy_ratio: Vec<f64>,
    cpu_ms: Vec<f64>,
    latency_ms: [Vec<f64>; 3],
}

impl Measured {
    fn at(agent_count: u32) -> Measured {
        let mut reader =
            csv::Reader::from_path(of_package(MEASUREMENT)).expect("the measurement is committed");
        let header = reader.headers().expect("it has a header").clone();
        let place = |name| header.iter().position(|column| column == name).expect("the column is there");
        let latencies = ["hub_latency_ms_mean", "hub_latency_ms_p50", "hub_latency_ms_p99"].map(place);
        let mut measured = Measured::default();
        for row in reader.records().map(|row| row.expect("it is a table")) {
            let number = |index: usize| row[index].parse::<f64>().expect("it is a table of numbers");
            if number(place("agents")) == f64::from(agent_count) {
                measured.throughput_hz.push(number(place("throughput_per_s")));
                measured.busy_ratio.push(number(place("cpu_core_share")));
                measured.cpu_ms.push(number(place("cpu_ms_per_step")));
                for (values, index) in measured.latency_ms.iter_mut().zip(latencies) {
                    values.push(number(index));
                }
            }
        }
        measured
    }

    /// The mean of what the workers slept while it was measured: each was asleep whenever its step was not
    /// under way.
    fn sleep_s(&self, agent_count: u32) -> f64 {
        f64::from(agent_count) / mean(&self.throughput_hz) - mean(&self.latency_ms[0]) / 1e3
    }
}

fn mean(values: &[f64]) -> f64 {
    Estimate::of(values).expect("every size was measured").mean
}

/// Which topology at which size belongs into the table, and what it rests on.
fn cells() -> impl Iterator<Item = (&'static str, String, u32)> {
    let measured = MEASURED_SIZES.map(|size| ("measured", format!("cpu_at_{size}"), size));
    let held = PREDICTED_SIZES.map(|size| ("held", "cpu_at_1000".to_owned(), size));
    let declining = PREDICTED_SIZES.map(|size| ("declining", format!("declining_{size}"), size));
    measured.into_iter().chain(held).chain(declining)
}

static SIMULATED: LazyLock<Sweep> = LazyLock::new(|| {
    let loaded = load_file("measured_hub.toml", &[]);
    let names: Vec<String> =
        loaded.scenario.topologies.iter().map(|topology| topology.name.clone()).collect();
    Sweep::of_cells(loaded, &PLAINLY, |cell| {
        cells().any(|(_, topology, size)| topology == names[cell.topology] && size == cell.agent_count)
    })
});

#[test]
fn the_scenario_has_the_measured_cpu_per_step() {
    let loaded = load_file("measured_hub.toml", &[]);
    for size in MEASURED_SIZES {
        let name = format!("cpu_at_{size}");
        let topology = loaded.scenario.topologies.iter().find(|topology| topology.name == name);
        let source = loaded.scenario.workload.arrivals.source(size);
        let plane = &topology.expect("each measured size has its topology").coordination;
        let hub = plane.bottleneck(&loaded.scenario.costs, source, size, 0).expect("a hub has a bottleneck");
        let measured_us = 1e3 * mean(&Measured::at(size).cpu_ms);
        assert!(
            (1e6 * hub.demand_s - measured_us).abs() < 0.06,
            "{size}: {} for {measured_us}",
            hub.demand_s
        );
    }
}

#[test]
fn mean_latency_is_within_300_microseconds_of_the_measured_one() {
    for size in MEASURED_SIZES {
        let simulated_ms = 1e3 * SIMULATED.mean(&format!("cpu_at_{size}"), size, CoordinationLatencyMean);
        let measured_ms = mean(&Measured::at(size).latency_ms[0]);
        assert!(
            (simulated_ms - measured_ms).abs() < LATENCY_TOLERANCE_MS,
            "{size}: {simulated_ms} ms where {measured_ms} ms were measured"
        );
    }
}

/// Ten workers took 17 % more steps in their 31 measured seconds than their mean sleep of 1 s allows: three
/// standard errors of 367 steps. No model of the hub can make up for that, so there the scenario as it is
/// has to lie within the 95 % interval of the repeats. The next test gives it what they really slept.
#[test]
fn utilisation_is_within_5_percent_of_the_measured_one() {
    for size in MEASURED_SIZES {
        let simulated = SIMULATED.mean(&format!("cpu_at_{size}"), size, HubCpu);
        let measured = Estimate::of(&Measured::at(size).busy_ratio).expect("it was measured");
        let by_chance = if size == 10 { measured.half_width.unwrap_or(0.0) } else { 0.0 };
        assert!(
            (simulated - measured.mean).abs() < by_chance.max(BUSY_TOLERANCE * measured.mean),
            "{size}: {simulated} where {} was measured",
            measured.mean
        );
    }
}

#[test]
fn utilisation_is_within_5_percent_at_every_size_with_the_sleep_as_it_was() {
    for size in MEASURED_SIZES {
        let measured = Measured::at(size);
        let sleep_s = measured.sleep_s(size);
        let sleep = format!("workload.task.solve={{ exponential = {{ mean = '{sleep_s:.6} s' }} }}");
        let only = format!("agents=[{size}]");
        let name = format!("cpu_at_{size}");
        let loaded = load_file("measured_hub.toml", &[&sleep, &only]);
        let index = loaded.scenario.topologies.iter().position(|topology| topology.name == name);
        let sweep = Sweep::of_cells(loaded, &PLAINLY, |cell| Some(cell.topology) == index);
        let simulated = sweep.mean(&name, size, HubCpu);
        let measured = mean(&measured.busy_ratio);
        let off = simulated / measured - 1.0;
        assert!(off.abs() < BUSY_TOLERANCE, "{size}: {simulated} where {measured} was measured");
    }
}

#[test]
fn the_table_in_results_is_what_is_simulated() {
    let table = table();
    let path = of_package("results/measured_hub.csv");
    if std::env::var_os("UPDATE_RESULTS").is_some() {
        std::fs::write(&path, &table).expect("results can be written");
    }
    let committed = std::fs::read_to_string(&path).unwrap_or_default();
    assert_eq!(committed, table, "results/reproduce writes it anew");
}

fn table() -> String {
    let mut table = String::from(
        "agents,cpu_per_step,cpu_us_per_step,hub_cpu_ratio_measured,hub_cpu_ratio,\
         latency_ms_mean_measured,latency_ms_mean,latency_ms_p50_measured,latency_ms_p50,\
         latency_ms_p99_measured,latency_ms_p99,saturates_at_agents\n",
    );
    for (basis, topology, size) in cells() {
        let measured = (basis == "measured").then(|| Measured::at(size));
        let demand_s = SIMULATED.mean(&topology, size, MetricKey::CoordinationCpu);
        let share = measured.as_ref().map(|found| format!("{:.4}", mean(&found.busy_ratio)));
        let busy = SIMULATED.mean(&topology, size, HubCpu);
        write!(table, "{size},{basis},{:.1},{},{busy:.4}", 1e6 * demand_s, share.unwrap_or_default())
            .expect("a text grows");
        let metrics = [CoordinationLatencyMean, CoordinationLatencyP50, CoordinationLatencyP99];
        for (index, metric) in metrics.into_iter().enumerate() {
            let found = measured.as_ref().map(|found| format!("{:.3}", mean(&found.latency_ms[index])));
            let simulated_ms = 1e3 * SIMULATED.mean(&topology, size, metric);
            write!(table, ",{},{simulated_ms:.3}", found.unwrap_or_default()).expect("a text grows");
        }
        // Where a step's demand goes on to fall with the size, it is no bound.
        let bound = (basis != "declining").then(|| format!("{:.0}", (1.0 + demand_s) / demand_s));
        writeln!(table, ",{}", bound.unwrap_or_default()).expect("a text grows");
    }
    table
}
