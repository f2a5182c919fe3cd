//! One agent with an arrival rate that alternates between two phases, compared with a Markov chain solved by
//! uniformization.

use ceiling_core::metrics::MetricKey::TaskLatencyMean;

use super::assert_group_agrees;
use crate::sweep::Sweep;

/// The duration and the arrival rate of each phase. The mean step duration is 1 s.
const PHASES: [(f64, f64); 2] = [(30.0, 0.3), (10.0, 0.9)];
/// The chain is truncated at this number of jobs. The probability of more is negligible.
const STATES: usize = 150;
/// The uniformization rate Λ, which is the highest total event rate.
const EVENTS_HZ: f64 = 1.9;

/// Returns the state probabilities after one event of the uniformized chain.
fn after_one_event(probabilities: &[f64], rate_hz: f64) -> Vec<f64> {
    let (up, down) = (rate_hz / EVENTS_HZ, 1.0 / EVENTS_HZ);
    let after = |state: usize| {
        let below = if state > 0 { probabilities[state - 1] * up } else { 0.0 };
        let above = probabilities.get(state + 1).map_or(0.0, |probability| probability * down);
        let leaves = if state > 0 { up + down } else { up };
        below + above + probabilities[state] * (1.0 - leaves)
    };
    (0..probabilities.len()).map(after).collect()
}

/// Returns the state probabilities at the end of a phase, and the mean number of jobs during it. The expected time
/// between events k and k + 1 of the phase is P(more than k events) ÷ Λ.
fn after_phase(probabilities: &[f64], (length_s, rate_hz): (f64, f64)) -> (Vec<f64>, f64) {
    let expected = EVENTS_HZ * length_s;
    let (mut probabilities, mut end) = (probabilities.to_vec(), vec![0.0; STATES]);
    let (mut poisson, mut cumulative, mut jobs_s) = (libm::exp(-expected), 0.0, 0.0);
    for count in 1..400 {
        cumulative += poisson;
        let jobs: f64 =
            probabilities.iter().enumerate().map(|(state, probability)| state as f64 * probability).sum();
        jobs_s += jobs * (1.0 - cumulative) / EVENTS_HZ;
        end.iter_mut().zip(&probabilities).for_each(|(end, probability)| *end += poisson * probability);
        probabilities = after_one_event(&probabilities, rate_hz);
        poisson *= expected / f64::from(count);
    }
    (end, jobs_s / length_s)
}

/// An arriving job finds the mean number of jobs of its phase (PASTA), and waits for each of them.
#[test]
fn the_latency_of_each_phase_matches_the_markov_chain() {
    let mut probabilities = vec![0.0; STATES];
    probabilities[0] = 1.0;
    let mut jobs = [0.0; 2];
    for _ in 0..40 {
        for (phase, jobs) in PHASES.iter().zip(&mut jobs) {
            (probabilities, *jobs) = after_phase(&probabilities, *phase);
        }
    }
    let text = r#"
        agents = [1]
        replicates = 24
        duration = "80000 s"
        warm_up = "400 s"
        agent = { send = "0 s", handle = "0 s", step_cpu = "0 s" }
        [workload]
        arrivals.poisson.rate = "0.3 /s"
        task.solve = { exponential = { mean = "1 s" } }
        [[workload.phase]]
        name = "calm"
        duration = "30 s"
        load = 1
        [[workload.phase]]
        name = "rush"
        duration = "10 s"
        load = 3
        [[topology]]
        name = "agent"
        coordination.independent = {}
    "#;
    let sweep = Sweep::of_text(text, &[]);
    assert_group_agrees(&sweep, 0, &[(TaskLatencyMean, 1.0 + jobs[0])]);
    assert_group_agrees(&sweep, 1, &[(TaskLatencyMean, 1.0 + jobs[1])]);
}
