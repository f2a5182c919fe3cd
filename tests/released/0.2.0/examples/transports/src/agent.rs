//! An agent process. It looks for a known answer before it solves a problem, and publishes each answer that it
//! computes.
//!
//! Problems are in natural language. The same problem appears in several wordings, and two different problems may
//! differ by a single word. Solving a problem from scratch is a search of many steps, while checking an existing answer
//! takes one step.

use std::time::Duration;

use ceiling_core::random::mixed;
use ceiling_outcome::{Adjustment, Policy, SharedRouter, Synthesis};
use transports::{Result, Transport, connect};

use crate::error_chain;

pub const AGENT_COUNT: u64 = 4;
pub const ROUND_COUNT: u64 = 16;

/// Each problem has a description, which the router matches, and an item count. The answer is the smallest group size
/// above 1 that divides the count.
const PROBLEMS: [(&str, u64); 8] = [
    (
        "plant the seedlings of the northern nursery in equal rows before the rains reach the valley",
        25_512_749,
    ),
    (
        "plant the seedlings of the southern nursery in equal rows before the rains reach the valley",
        35_590_631,
    ),
    ("pack the ceramic tiles for the ferry terminal in Rostock so that no crate is half empty", 46_238_431),
    ("seat the guests of the jubilee at tables of one size and keep the old rivals apart", 14_431_121),
    ("share the vaccine doses among mountain clinics in cooler boxes that are all full", 18_864_133),
    ("stack solar panels on the barge to Niue in layers that leave no gap for the waves", 19_284_323),
    ("bind the library's loose maps into volumes of the same thickness for the vault", 6_474_289),
    ("load the relief flight with water pumps first and strap them down in even bundles", 21_319_891),
];

/// Different ways to phrase the same problem.
const WORDINGS: [fn(&str) -> String; 3] =
    [str::to_owned, |problem| format!("URGENT: {problem}!"), |problem| format!("please {problem}, thanks")];

/// Picks the problem for `agent` in `round`, and returns its text and item count.
fn assignment(agent: u64, round: u64) -> (String, u64) {
    let draw = mixed(2026, round * AGENT_COUNT + agent);
    let (problem, item_count) = PROBLEMS[(draw % PROBLEMS.len() as u64) as usize];
    (WORDINGS[(draw >> 32) as usize % WORDINGS.len()](problem), item_count)
}

/// The work done by an agent.
#[derive(Clone, Copy, Default)]
pub struct Work {
    pub solved: u64,
    pub reused: u64,
    /// The number of reused answers that came from another agent.
    pub reused_from_others: u64,
    /// The number of answers that failed the check, because their problem only looked similar.
    pub failed_reuses: u64,
    pub steps: u64,
}

impl Work {
    /// Parses the line that [`Self::write`] produces.
    pub fn read(line: &str) -> Result<Self> {
        let numbers: std::result::Result<Vec<u64>, _> = line.split(' ').map(str::parse).collect();
        match numbers?[..] {
            [solved, reused, reused_from_others, failed_reuses, steps] => {
                Ok(Work { solved, reused, reused_from_others, failed_reuses, steps })
            }
            _ => Err(format!("cannot parse an agent's final line `{line}`").into()),
        }
    }

    fn write(&self) -> String {
        let Work { solved, reused, reused_from_others, failed_reuses, steps } = self;
        format!("{solved} {reused} {reused_from_others} {failed_reuses} {steps}")
    }
}

/// Finds the smallest group size by trial division. Each candidate size counts as one step.
fn solve(item_count: u64, work: &mut Work) -> u64 {
    let size = (2..item_count).find(|size| item_count.is_multiple_of(*size)).unwrap_or(item_count);
    work.solved += 1;
    work.steps += size - 1;
    size
}

/// Runs one agent. In each round, it reuses a known answer if that passes the check, and otherwise solves the problem
/// and publishes the outcome.
pub fn run_agent(agent: u64, first_round: u64) -> Result<()> {
    let url = std::env::var("OUTCOMES_URL")
        .map_err(|_| "OUTCOMES_URL must be set to the URL of a Redis or Postgres server")?;
    let mut transport = connect(&url)
        .map_err(|error| format!("cannot connect to OUTCOMES_URL: {}", error_chain(error.as_ref())))?;
    // Packets do not need to age in this example, so the clock is constant. A real agent should use Unix time.
    let router = SharedRouter::with_policy(Policy { similarity_min: 0.75, ..Policy::default() }, || 0);
    let (name, mut work) = (format!("agent {}", agent + 1), Work::default());
    for round in first_round..ROUND_COUNT {
        let (text, item_count) = assignment(agent, round);
        let known = recall(&text, &router, transport.as_mut())?;
        wait_for_others()?;
        if !known.is_some_and(|known| try_reuse(&known, item_count, &name, &mut work)) {
            let size = solve(item_count, &mut work) as f64;
            let packet = router.emit(&name, &text, "tried all sizes", 1.0, &[("size", size.into())])?;
            transport.publish(&packet)?;
        }
        wait_for_others()?;
    }
    println!("{}", work.write());
    Ok(())
}

/// Returns the known outcomes for similar problems. It first checks the packets received so far, and queries the server
/// only if none of them match.
fn recall(text: &str, router: &SharedRouter, transport: &mut dyn Transport) -> Result<Option<Synthesis>> {
    loop {
        let received = transport.receive(Duration::ZERO)?;
        if received.is_empty() {
            break;
        }
        received.into_iter().for_each(|packet| drop(router.absorb(packet)));
    }
    if let Some(known) = router.synthesize(text) {
        return Ok(Some(known));
    }
    let found = transport.look_up(text, router.policy())?;
    found.into_iter().for_each(|packet| drop(router.absorb(packet)));
    Ok(router.synthesize(text))
}

/// Checks whether the answer to a similar problem also solves this one, and counts the result in `work`.
fn try_reuse(known: &Synthesis, item_count: u64, name: &str, work: &mut Work) -> bool {
    let Some(Adjustment::Number(size)) = known.adjustments.get("size") else { return false };
    work.steps += 1;
    if !item_count.is_multiple_of(*size as u64) {
        work.failed_reuses += 1;
        return false;
    }
    work.reused += 1;
    work.reused_from_others += u64::from(known.packets[0].agent() != name);
    true
}

/// Notifies the parent process that this agent has reached the barrier, and waits for the signal to continue.
fn wait_for_others() -> Result<()> {
    println!();
    match std::io::stdin().read_line(&mut String::new())? {
        0 => Err("the parent process has exited".into()),
        _ => Ok(()),
    }
}
