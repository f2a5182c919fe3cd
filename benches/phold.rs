//! PHOLD, the standard benchmark for discrete-event simulators. There is one pending event per agent, and each event
//! schedules another at a random agent after an exponential delay.
//!
//! It compares this crate's kernel, in a full event loop, with NeXosim, desque and bare priority queues. Run it with
//! `cargo bench -p ceiling-benches --bench phold`. To set the agent counts and the number of rounds, use
//! `cargo bench -p ceiling-benches --bench phold -- 1000 100000 --rounds 5`.

#[path = "phold/bare.rs"]
mod bare;
mod comparison;
#[path = "peers/desque_phold.rs"]
mod desque_phold;
#[path = "peers/nexosim_phold.rs"]
mod nexosim_phold;
#[path = "phold/ours.rs"]
mod ours;
#[path = "phold/work.rs"]
mod work;

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use bare::Bare;
use ceiling_core::kernel::{BucketQueue, Heap, Key};
use comparison::{Entrant, Plan, print_table, run_rounds};
use desque_phold::DesquePhold;
use ours::Ours;
use work::DELAY_NS_MEAN;

const AGENT_COUNTS: [u32; 3] = [1_000, 100_000, 1_000_000];
const ROUND_COUNT: usize = 11;
const EVENTS_PER_SLICE: u64 = 500_000;

fn main() {
    let (agent_counts, round_count) = arguments();
    for agent_count in agent_counts {
        // A swarm of n agents handles n events per mean delay.
        let slice_ns = EVENTS_PER_SLICE * DELAY_NS_MEAN / u64::from(agent_count);
        let plan = Plan { warm_up_ns: 2 * DELAY_NS_MEAN, slice_ns, round_count };
        let mut entrants = entrants(agent_count);
        run_rounds(&mut entrants, plan);
        let title = format!("PHOLD, {agent_count} pending events, {round_count} rounds");
        print_table(&title, &entrants);
    }
}

fn entrants(agent_count: u32) -> Vec<Entrant> {
    let (whole, bare) = ("whole loop", "bare queue");
    vec![
        Entrant::new("this crate's kernel, whole loop", whole, Ours::new(agent_count)),
        Entrant::new("NeXosim, one model per agent", whole, nexosim_phold::model_per_agent(agent_count)),
        Entrant::new("NeXosim, all in one model", whole, nexosim_phold::one_model(agent_count)),
        Entrant::new("desque", whole, DesquePhold::new(agent_count)),
        Entrant::new("bare std `BinaryHeap`", bare, Bare::<BinaryHeap<Reverse<Key>>>::new(agent_count)),
        Entrant::new("bare four-way heap", bare, Bare::<Heap>::new(agent_count)),
        Entrant::new("bare bucket queue", bare, Bare::<BucketQueue>::new(agent_count)),
    ]
}

/// Returns the agent counts and the number of rounds from the command line. Ignores cargo's own arguments.
fn arguments() -> (Vec<u32>, usize) {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let round_count = args.iter().position(|arg| arg == "--rounds").map_or(ROUND_COUNT, |index| {
        args.get(index + 1).and_then(|arg| arg.parse().ok()).expect("--rounds needs a number")
    });
    let sizes = args.iter().take_while(|arg| *arg != "--rounds");
    let agent_counts: Vec<u32> = sizes.filter_map(|arg| arg.parse().ok()).collect();
    (if agent_counts.is_empty() { AGENT_COUNTS.to_vec() } else { agent_counts }, round_count)
}
