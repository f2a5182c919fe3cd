//! Three choices with exact solutions: a majority vote over reports, a choice between two definitions of similarity,
//! and a choice between two networks.

use ceiling_core::metrics::MetricKey::{self, FirstNetwork, FirstSimilarity, Reuse, WrongSpread};
use ceiling_testing::{reduction, sized, two_forms};

use super::{Comparison, assert_agrees, assert_all_agree};
use crate::sweep::{Sweep, loaded};

/// Runs one agent that solves each problem `quorum` times and then follows the majority. Each solution is wrong with
/// probability `wrong`, and all wrong solutions agree.
fn majority(quorum: u32, wrong: &str) -> Sweep {
    let text = format!(
        r#"
        agents = [1]
        replicates = 30
        duration = "200000 s"
        warm_up = "1000 s"
        agent = {{ send = "0 s", handle = "0 s" }}
        [workload]
        arrivals.closed.think = {{ constant = "1 s" }}
        task.solve = {{ constant = "2 ms" }}
        problems = {{ count = 20, families = 20, popularity = 0, spread = 0, turnover = "0.25 %", turnover_families = true }}
        [knowledge]
        aggregate = "majority"
        quorum = {quorum}
        top_k = {quorum}
        memory = 120
        works_wrong = "100 %"
        reuse = "1 ms"
        misleading = {{ share = "100 %", wrong = "{wrong}", agree = true }}
        [[topology]]
        name = "alone"
        coordination.independent = {{}}
        "#
    );
    Sweep::of_text(&text, &[])
}

/// The probability that more than half of k reports are wrong, if each is wrong with probability q.
fn wrong_majority(k: u32, q: f64) -> f64 {
    let choose = |j: u32| (0..j).map(|i| f64::from(k - i) / f64::from(j - i)).product::<f64>();
    let exactly = |j: u32| choose(j) * libm::pow(q, f64::from(j)) * libm::pow(1.0 - q, f64::from(k - j));
    (k / 2 + 1..=k).map(exactly).sum()
}

#[test]
fn the_probability_of_a_wrong_majority_is_the_binomial_tail() {
    two_forms!(64);
    let comparisons = [(3, "40 %", 0.4), (5, "30 %", 0.3)].map(|(quorum, wrong, q)| {
        let sweep = majority(quorum, wrong);
        let ratio = |summary: &ceiling_core::metrics::RunSummary| {
            let of = |metric: MetricKey| summary.figures.value(metric).expect("there were reuses");
            of(WrongSpread) / of(Reuse)
        };
        let values: Vec<f64> = sweep.summaries().map(ratio).collect();
        Comparison::of_values(format!("{quorum} reports"), &values, wrong_majority(quorum, q))
    });
    assert_all_agree(comparisons.into_iter());
}

/// Returns the expected fraction of `task_count` tasks for which an ε-greedy agent picks the first of two definitions
/// of similarity. `works` holds the probability of a successful reuse under each, and ε is `exploration`. The result is
/// exact: it follows the Markov chain over the agent's observations.
///
/// The first task under each definition finds nothing to reuse. An untried definition has an estimated success rate of
/// one half.
fn first_definition_ratio(works: [f64; 2], exploration: f64, task_count: usize) -> f64 {
    let mean = |(tried, worked): (usize, usize)| (1.0 + worked as f64) / (2.0 + tried as f64);
    let side = task_count + 1;
    // A state is the number of tasks under the first definition, and the number of successful reuses under each.
    let state = |first: usize, worked: [usize; 2]| (first * side + worked[0]) * side + worked[1];
    let mut now = vec![0.0; side * side * side];
    now[state(0, [0, 0])] = 1.0;
    let mut taken = 0.0;
    for task in 0..task_count {
        let mut next = vec![0.0; side * side * side];
        for first in 0..=task {
            for worked in (0..=first).flat_map(|one| (0..=task - first).map(move |other| [one, other])) {
                let probability = now[state(first, worked)];
                if probability == 0.0 {
                    continue;
                }
                let tried = [first, task - first];
                let means = [0, 1].map(|index| mean((tried[index], worked[index])));
                let greedy = match means[0].total_cmp(&means[1]) {
                    std::cmp::Ordering::Greater => 1.0,
                    std::cmp::Ordering::Equal => 0.5,
                    std::cmp::Ordering::Less => 0.0,
                };
                let takes_first = exploration / 2.0 + (1.0 - exploration) * greedy;
                taken += probability * takes_first / task_count as f64;
                for (index, weight) in [takes_first, 1.0 - takes_first].into_iter().enumerate() {
                    let success = if tried[index] == 0 { 0.0 } else { works[index] };
                    let first = first + usize::from(index == 0);
                    let mut better = worked;
                    better[index] += 1;
                    next[state(first, better)] += probability * weight * success;
                    next[state(first, worked)] += probability * weight * (1.0 - success);
                }
            }
        }
        now = next;
    }
    taken
}

#[test]
fn the_choice_of_similarity_definition_matches_the_markov_chain() {
    two_forms!(9);
    let (agent_count, task_count) = (2_000 / reduction(), sized(25, 60));
    let sweep = |works: [&str; 2], exploration: &str| {
        let text = format!(
            r#"
            agents = [{agent_count}]
            replicates = 20
            duration = "{task_count}.5 s"
            warm_up = "0 s"
            agent = {{ send = "0 s", handle = "0 s" }}
            [workload]
            arrivals.closed.think = {{ constant = "1 s" }}
            task.solve = {{ constant = "2 us" }}
            problems = {{ count = 1, families = 1, spread = 0 }}
            [knowledge]
            error_rate = 0
            confidence_right = 1
            reuse = "1 us"
            similarity = {{ explore = "{exploration}", definition = [{{ works = "{}" }}, {{ works = "{}" }}] }}
            [[topology]]
            name = "alone"
            coordination.independent = {{}}
            "#,
            works[0], works[1]
        );
        Sweep::unreduced(loaded(&text, &[]))
    };
    for (works, exploration, probabilities) in
        [(["90 %", "50 %"], "10 %", ([0.9, 0.5], 0.1)), (["40 %", "60 %"], "30 %", ([0.4, 0.6], 0.3))]
    {
        let theory = first_definition_ratio(probabilities.0, probabilities.1, task_count);
        assert_agrees(&sweep(works, exploration), "alone", agent_count, &[(FirstSimilarity, theory)]);
    }
}

/// Steps take 10 s in one network and 11 s in the other. An agent that compares them switches with a logit probability,
/// so each agent is a two-state Markov chain.
#[test]
fn the_split_between_networks_matches_the_logit_model() {
    two_forms!(64);
    let sweep = |noise: &str, cost: &str| {
        let text = format!(
            r#"
            agents = [200]
            replicates = 10
            duration = "12000 s"
            warm_up = "2000 s"
            [workload]
            arrivals.closed.think = "0 s"
            task.solve = {{ constant = "10 s" }}
            problems.count = 1000
            [knowledge]
            memory = 0
            [knowledge.networks]
            interval = "60 s"
            noise = "{noise}"
            cost = "{cost}"
            network = [{{ share = 1 }}, {{ share = 3, toll = "1 s" }}]
            [[topology]]
            name = "alone"
            coordination.independent = {{}}
            "#
        );
        Sweep::of_text(&text, &[sized("warm_up=600 s", "warm_up=2000 s")])
    };
    for (noise_s, cost_s) in [(1.0, 0.0), (0.7, 0.5)] {
        let moves = |gain_s: f64| 1.0 / (1.0 + libm::exp(-(gain_s - cost_s) / noise_s));
        let theory = moves(1.0) / (moves(1.0) + moves(-1.0));
        let sweep = sweep(&format!("{noise_s} s"), &format!("{cost_s} s"));
        assert_agrees(&sweep, "alone", 200, &[(FirstNetwork, theory)]);
    }
}
