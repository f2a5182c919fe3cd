//! Agent: a process that solves problems, asks before it does, and tells what it found.
//!
//! It gets problems as people write them: the same problem comes in several wordings, and two problems may differ in one
//! word only. To solve one is a search, whose steps are counted; to reuse somebody's answer is to check it, in one step.

use std::time::Duration;

use coordination_ceiling::outcome::{Adjustment, Policy, SharedRouter, Synthesis};
use coordination_ceiling::random::mixed;
use transports::{Result, Transport, connect};

use crate::told;

pub const AGENT_COUNT: u64 = 4;
pub const ROUND_COUNT: u64 = 16;

/// What has to be divided, and how many pieces there are. An agent has solved one when it knows the smallest size of
/// equal groups.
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

/// How agents word one and the same problem.
const WORDINGS: [fn(&str) -> String; 3] =
    [str::to_owned, |problem| format!("URGENT: {problem}!"), |problem| format!("please {problem}, thanks")];

/// What agent `agent` works on in this round, in its words, and how many pieces there are.
fn assignment(agent: u64, round: u64) -> (String, u64) {
    let word = mixed(2026, round * AGENT_COUNT + agent);
    let (problem, pieces) = PROBLEMS[(word % PROBLEMS.len() as u64) as usize];
    (WORDINGS[(word >> 32) as usize % WORDINGS.len()](problem), pieces)
}

/// What an agent has done.
#[derive(Clone, Copy, Default)]
pub struct Work {
    pub solved: u64,
    pub reused: u64,
    /// Of those, answers that somebody else had found.
    pub reused_of_others: u64,
    /// Answers to problems that only look alike: they failed the check.
    pub reused_in_vain: u64,
    pub steps: u64,
}

impl Work {
    /// What [`Self::write`] wrote.
    pub fn read(line: &str) -> Result<Self> {
        let numbers: std::result::Result<Vec<u64>, _> = line.split(' ').map(str::parse).collect();
        match numbers?[..] {
            [solved, reused, reused_of_others, reused_in_vain, steps] => {
                Ok(Work { solved, reused, reused_of_others, reused_in_vain, steps })
            }
            _ => Err(format!("an agent ended with `{line}`").into()),
        }
    }

    fn write(&self) -> String {
        let Work { solved, reused, reused_of_others, reused_in_vain, steps } = self;
        format!("{solved} {reused} {reused_of_others} {reused_in_vain} {steps}")
    }
}

/// The smallest size of equal groups. Every size that is tried is a step.
fn solve(pieces: u64, work: &mut Work) -> u64 {
    let size = (2..pieces).find(|size| pieces.is_multiple_of(*size)).unwrap_or(pieces);
    work.solved += 1;
    work.steps += size - 1;
    size
}

/// An agent's life: before a decision it asks, after it it tells.
pub fn live(agent: u64, first_round: u64) -> Result<()> {
    let url =
        std::env::var("OUTCOMES_URL").map_err(|_| "OUTCOMES_URL has to hold the address of a server")?;
    let mut transport =
        connect(&url).map_err(|error| format!("the server in OUTCOMES_URL: {}", told(error.as_ref())))?;
    // Nothing grows old here, so the clock may stand still. Yours should tell the time since 1970.
    let router = SharedRouter::with_policy(Policy { similarity_min: 0.75, ..Policy::default() }, || 0);
    let (name, mut work) = (format!("agent {}", agent + 1), Work::default());
    for round in first_round..ROUND_COUNT {
        let (text, pieces) = assignment(agent, round);
        let known = ask(&text, &router, transport.as_mut())?;
        wait_for_others()?;
        if !known.is_some_and(|known| holds(&known, pieces, &name, &mut work)) {
            let size = solve(pieces, &mut work) as f64;
            let packet = router.emit(&name, &text, "tried all sizes", 1.0, &[("size", size.into())])?;
            transport.publish(&packet)?;
        }
        wait_for_others()?;
    }
    println!("{}", work.write());
    Ok(())
}

/// What is known of problems like this one: by what has been received, or else by what the server finds.
fn ask(text: &str, router: &SharedRouter, transport: &mut dyn Transport) -> Result<Option<Synthesis>> {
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

/// Does the answer to a similar problem answer this one?
fn holds(known: &Synthesis, pieces: u64, name: &str, work: &mut Work) -> bool {
    let Some(Adjustment::Number(size)) = known.adjustments.get("size") else { return false };
    work.steps += 1;
    if !pieces.is_multiple_of(*size as u64) {
        work.reused_in_vain += 1;
        return false;
    }
    work.reused += 1;
    work.reused_of_others += u64::from(known.packets[0].agent() != name);
    true
}

/// Tells the process that started this one that it has come this far, and waits for its word to go on.
fn wait_for_others() -> Result<()> {
    println!();
    match std::io::stdin().read_line(&mut String::new())? {
        0 => Err("the other agents have gone".into()),
        _ => Ok(()),
    }
}
