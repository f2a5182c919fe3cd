//! Phases: one agent, and arrivals whose rate changes back and forth. The chain of how many are there is followed by
//! uniformisation.

use ceiling_core::metrics::MetricKey::TaskLatencyMean;

use super::assert_group_agrees;
use crate::sweep::Sweep;

/// Work of 1 s, and how long each phase lasts with which rate.
const PHASES: [(f64, f64); 2] = [(30.0, 0.3), (10.0, 0.9)];
/// Jobs that are there at most: the chance of more is nil.
const STATES: usize = 150;
/// No event is more frequent.
const EVENTS_HZ: f64 = 1.9;

/// The chances of each state after one event of the uniformised chain.
fn stepped(chances: &[f64], rate_hz: f64) -> Vec<f64> {
    let (up, down) = (rate_hz / EVENTS_HZ, 1.0 / EVENTS_HZ);
    let after = |state: usize| {
        let below = if state > 0 { chances[state - 1] * up } else { 0.0 };
        let above = chances.get(state + 1).map_or(0.0, |chance| chance * down);
        let leaves = if state > 0 { up + down } else { up };
        below + above + chances[state] * (1.0 - leaves)
    };
    (0..chances.len()).map(after).collect()
}

/// The chances at the end of a phase, and the mean number of jobs throughout: of k events before the end, the time between two is
/// 1 ÷ Λ × P(more than k).
fn through(chances: &[f64], (length_s, rate_hz): (f64, f64)) -> (Vec<f64>, f64) {
    let expected = EVENTS_HZ * length_s;
    let (mut chances, mut end) = (chances.to_vec(), vec![0.0; STATES]);
    let (mut of_count, mut up_to, mut jobs_s) = (libm::exp(-expected), 0.0, 0.0);
    for count in 1..400 {
        up_to += of_count;
        let jobs: f64 = chances.iter().enumerate().map(|(state, chance)| state as f64 * chance).sum();
        jobs_s += jobs * (1.0 - up_to) / EVENTS_HZ;
        end.iter_mut().zip(&chances).for_each(|(end, chance)| *end += of_count * chance);
        chances = stepped(&chances, rate_hz);
        of_count *= expected / f64::from(count);
    }
    (end, jobs_s / length_s)
}

/// Who comes finds as many jobs as there are on average in its phase, and waits for them.
#[test]
fn work_of_each_phase_takes_as_long_as_the_chain_says() {
    let mut chances = vec![0.0; STATES];
    chances[0] = 1.0;
    let mut jobs = [0.0; 2];
    for _ in 0..40 {
        for (phase, jobs) in PHASES.iter().zip(&mut jobs) {
            (chances, *jobs) = through(&chances, *phase);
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
        lasts = "30 s"
        load = 1
        [[workload.phase]]
        name = "rush"
        lasts = "10 s"
        load = 3
        [[topology]]
        name = "agent"
        coordination.independent = {}
    "#;
    let sweep = Sweep::of_text(text, &[]);
    assert_group_agrees(&sweep, 0, &[(TaskLatencyMean, 1.0 + jobs[0])]);
    assert_group_agrees(&sweep, 1, &[(TaskLatencyMean, 1.0 + jobs[1])]);
}
