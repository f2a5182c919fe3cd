//! Computes how many turns each turn causes in the long run.
//!
//! Posts form a multitype branching process, in which a type is a body with the team that runs it. Its cascades have a
//! finite mean size exactly if the spectral radius of its mean matrix is below 1 (Harris, "The Theory of Branching
//! Processes", 1963, chapter 2). Batches, bounded inboxes, budgets and failures are ignored.
//!
//! If each turn causes at least one more, there is no steady state without `max_turns`, batches or a `capacity`. A
//! backlog with such posts runs for its `duration`, if it has one.

use std::collections::BTreeMap;

use super::actions::{Action, Bodies};
use super::posts::{Post, Receivers};
use crate::swarm::Team;

/// The matrix is squared this often, which gives its spectral radius to about ten digits.
const SQUARING_COUNT: u32 = 44;

/// The body and the role of a post, and its receivers.
type PostKey = (u16, Option<u16>, u8);

/// Each kind of post with its mean number in one run of a body.
type PostCounts<'a> = BTreeMap<PostKey, (&'a Post, f64)>;

impl Bodies {
    /// The mean number of turns that each turn causes in the long run; 0 if the posts form no cycle. `entries` are the
    /// bodies that requests run, each with the team that runs it.
    pub fn branching_factor(&self, entries: &[(u16, Team)], teams: &[Team], agent_count: u32) -> f64 {
        let mut counter = Counter { bodies: self, known: BTreeMap::new() };
        let mut types = entries.to_vec();
        let mut edges: Vec<(usize, usize, f64)> = Vec::new();
        let mut from = 0;
        while let Some((body, senders)) = types.get(from).copied() {
            for (post, count) in counter.body(body, 0).into_values() {
                let target = (post.body, post.team(teams, agent_count));
                let mean = count * receiver_count(post.to, senders, target.1);
                // No agent has sent a request, so it cannot be answered.
                if mean > 0.0 && (from >= entries.len() || post.to != Receivers::Sender) {
                    let known = types[entries.len()..].iter().position(|known| *known == target);
                    let to = known.map_or(types.len(), |index| entries.len() + index);
                    types.extend((to == types.len()).then_some(target));
                    edges.push((from, to, mean));
                }
            }
            from += 1;
        }
        let mut matrix = vec![vec![0.0; types.len()]; types.len()];
        edges.into_iter().for_each(|(from, to, mean)| matrix[from][to] += mean);
        spectral_radius(matrix)
    }
}

/// The mean number of receivers in `team`, for a sender that is any of `senders`.
fn receiver_count(to: Receivers, senders: Team, team: Team) -> f64 {
    let end = |team: Team| team.first + team.count;
    let shared_count = end(senders).min(end(team)).saturating_sub(senders.first.max(team.first));
    let other_count = f64::from(team.count) - f64::from(shared_count) / f64::from(senders.count.max(1));
    match to {
        Receivers::All => other_count,
        Receivers::One => other_count.min(1.0),
        Receivers::Next | Receivers::Sender => 1.0,
    }
}

/// Gelfand's formula: the k-th root of the norm of the k-th power.
fn spectral_radius(mut matrix: Vec<Vec<f64>>) -> f64 {
    let (mut log_radius, mut weight) = (0.0, 1.0);
    for _ in 0..SQUARING_COUNT {
        let norm = matrix.iter().flatten().copied().fold(0.0, f64::max);
        if norm == 0.0 || !norm.is_finite() {
            return norm.min(f64::MAX);
        }
        (log_radius, weight) = (log_radius + weight * libm::log(norm), weight / 2.0);
        let product = |row: &[f64], column: usize| -> f64 {
            row.iter().zip(&matrix).map(|(left, right)| left / norm * (right[column] / norm)).sum()
        };
        let squared = |row: &Vec<f64>| (0..row.len()).map(|column| product(row, column)).collect();
        matrix = matrix.iter().map(squared).collect();
    }
    // Rounding puts a factor of exactly 1 on the right side of the threshold.
    libm::round(libm::exp(log_radius) * 1e9) / 1e9
}

/// Counts the posts of bodies, including those of their subagents.
struct Counter<'a> {
    bodies: &'a Bodies,
    /// By body and depth.
    known: BTreeMap<(u16, u8), PostCounts<'a>>,
}

impl<'a> Counter<'a> {
    fn body(&mut self, index: u16, depth: u8) -> PostCounts<'a> {
        if let Some(counts) = self.known.get(&(index, depth)) {
            return counts.clone();
        }
        let (bodies, mut counts) = (self.bodies, PostCounts::new());
        self.add(&bodies.list[usize::from(index)].action, depth, 1.0, &mut counts);
        self.known.insert((index, depth), counts.clone());
        counts
    }

    /// Adds the posts of an action that happens `times` times on average.
    fn add(&mut self, action: &'a Action, depth: u8, times: f64, counts: &mut PostCounts<'a>) {
        let mut add_post = |post: &'a Post, count: f64| {
            counts.entry((post.body, post.role, post.to as u8)).or_insert((post, 0.0)).1 += count;
        };
        match action {
            _ if times == 0.0 => (),
            Action::Post(post) => add_post(post, times),
            Action::Spawn(fork, spawn) if depth < spawn.depth_max => {
                let times = times * fork.count.mean();
                self.body(spawn.body, depth + 1)
                    .into_values()
                    .for_each(|(post, one)| add_post(post, times * one));
            }
            Action::Sequence(inner) => inner.iter().for_each(|one| self.add(one, depth, times, counts)),
            Action::Parallel(fork, inner) => {
                let times = times * fork.count.mean();
                inner.iter().for_each(|one| self.add(one, depth, times, counts));
            }
            Action::Loop(count, inner) => self.add(inner, depth, times * count.mean(), counts),
            Action::Holding(_, inner) | Action::Timed(_, inner) => self.add(inner, depth, times, counts),
            Action::Choice(options) => {
                let total: f64 = options.iter().map(|(weight, _)| weight).sum();
                options.iter().for_each(|(weight, one)| self.add(one, depth, times * weight / total, counts));
            }
            Action::Call(_) | Action::Tool(_) | Action::Spawn(..) | Action::Join | Action::Replay(_) => (),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::spectral_radius;

    #[test]
    fn the_spectral_radius_is_exact_for_cycles_chains_and_repeated_eigenvalues() {
        assert_eq!(spectral_radius(vec![vec![0.0, 8.0], vec![0.02, 0.0]]), 0.4);
        assert_eq!(spectral_radius(vec![vec![0.0, 1000.0], vec![0.0, 0.0]]), 0.0);
        assert_eq!(spectral_radius(vec![vec![1.0, 5.0], vec![0.0, 1.0]]), 1.0);
        assert_eq!(spectral_radius(vec![vec![1.0, 2.0], vec![3.0, 2.0]]), 4.0);
    }
}
