//! The CPU time that a preset forecasts for a request with subagents, compared with that of a real LangGraph supervisor.

use ceiling_core::metrics::Payer;
use ceiling_scenario::HubPresets;

use crate::sweep::Sweep;

const MEASURED: &str = include_str!("../../../../../tests/data/measurements/subagents.csv");

/// The calls of each subagent, for requests with 5, 20 and 40 calls.
const LOOPS: [&str; 3] = ["3", "5 5 6", "12 12 12"];

/// The mean CPU seconds of the measured requests.
fn measured_s(history: u32, loops: &str) -> f64 {
    let rows = MEASURED.lines().filter(|row| row.starts_with(&format!("{history},{loops},")));
    let all_ms: Vec<f64> = rows.filter_map(|row| row.rsplit(',').next()?.parse().ok()).collect();
    all_ms.iter().sum::<f64>() / all_ms.len() as f64 / 1e3
}

/// The hub's CPU seconds for a request whose supervisor makes a call before each subagent, and one at the end.
fn forecast_s(history: u32, loops: &str) -> f64 {
    let call = "{ call = 'provider', time = '1 s' }";
    let delegation = |count| format!("{call}, {{ spawn = 'loop_{count}', in_process = true }}, ");
    let delegations: String = loops.split(' ').map(delegation).collect();
    let mut counts: Vec<&str> = loops.split(' ').collect();
    counts.dedup();
    let worker =
        |count| format!(", {{ name = 'loop_{count}', do = [{{ count = {count}, loop = [{call}] }}] }}");
    let workers: String = counts.into_iter().map(worker).collect();
    let text = format!(
        "agents = [10]\nreplicates = 1\nworkload.backlog.jobs = 10\n\
         workload.result = {{ preset = 'langgraph', history = {history} }}\n\
         topology = [{{ name = 'app', coordination.hub = {{}} }}]\n\
         body = [{{ name = 'supervisor', do = [{delegations}{call}] }}{workers}]"
    );
    let sweep = Sweep::of_text(&text, &[]);
    sweep.summaries().next().expect("there is one run").figures.cpu().cpu_s(&[Payer::Coordinators])
}

#[test]
fn a_preset_forecasts_the_cpu_time_of_a_supervisor_with_looping_subagents() {
    let [lower, upper] = HubPresets::all().cpu_factors;
    for history in [1, 50] {
        let ratios = LOOPS.map(|loops| measured_s(history, loops) / forecast_s(history, loops));
        println!("with {history} messages, the measured times are {ratios:.2?} times the forecasts");
        assert!(ratios.iter().all(|ratio| (lower..=upper).contains(ratio)), "{ratios:?}");
        assert!(ratios.iter().all(|ratio| (ratio / ratios[0] - 1.0).abs() <= 0.2), "{ratios:?}");
    }
}
