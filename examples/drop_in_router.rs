//! Shows how to add an outcome router to your own agents, and measures how much work it saves.
//!
//! Eight agents, each on its own thread, receive problems in natural language. The same problem appears in several
//! wordings, and two different problems may differ by a single word. Solving a problem from scratch is a search of many
//! steps. Reusing another agent's answer only requires a check, which takes one step per digit. If the answer belongs
//! to a problem that merely looks similar, the check fails and the agent solves the problem from scratch.
//!
//! The agents work in rounds, and wait at a barrier between querying the router and emitting outcomes. This makes the
//! output independent of thread scheduling.

use std::collections::VecDeque;
use std::sync::Barrier;
use std::thread;

use coordination_ceiling::outcome::{Adjustment, Policy, SharedRouter, Signature};
use coordination_ceiling::plane::{Address, Purpose};

const AGENT_COUNT: u64 = 8;
const ROUND_COUNT: u64 = 60;

/// Each problem has a description, which the router matches, and a divisor. The answer is the smallest multiple of the
/// divisor whose decimal digits are all 0 or 1.
const PROBLEMS: [(&str, u32); 24] = [
    ("pack the blue ceramic tiles for the ferry terminal in Rostock before the harvest fair opens", 1_997),
    ("count spare gaskets of the night shift and order what the second boiler needs until Easter", 2_663),
    ("plan how the library of Ghent moves its rare maps to the vault under the river hall", 3_989),
    ("share the vaccine doses among mountain clinics so that no cooler box travels half empty", 4_877),
    ("bottle the early cider from the northern orchards and label each crate with its own press", 1_483),
    ("bottle the early cider from the southern orchards and label each crate with its own press", 1_487),
    ("sort returned violins by the age of the varnish and send the best to the workshop in Cremona", 2_939),
    ("find enough chairs for the wedding on the lawn and carry them past the greenhouse unseen", 3_547),
    ("load the relief flight with tents first, water pumps second and paper forms at the very end", 4_799),
    ("cut oak planks for the new jetty and waste no board longer than a fisherman is tall", 1_873),
    ("fill the seed bank drawers with barley from dry valleys and leave the labels in Amharic", 2_557),
    ("stack solar panels on the barge to Niue and keep the fragile inverters above the waterline", 3_691),
    ("draw up this season's rota of lighthouse keepers with two Sundays free for everyone", 4_591),
    (
        "mint commemorative coins for the jubilee and strike none before the queen approves her portrait",
        1_759,
    ),
    ("deliver fresh dough to seven bakeries while the old bridge is closed to heavy lorries", 2_203),
    ("deliver fresh dough to nine bakeries while the old bridge is closed to heavy lorries", 2_207),
    (
        "arrange telescopes along the ridge so that amateur astronomers see the comet before the moon rises",
        3_329,
    ),
    ("wind copper coils for forty small turbines and test every third at double the usual load", 4_483),
    ("collect honey from rooftop hives downtown and never open one during the school break", 1_637),
    ("ship prosthetic hands to the hospital in Kigali and match each of them with its charger", 2_789),
    ("restore frescoes in the chapel by colour, beginning with whatever lapis is still in the jars", 3_187),
    ("feed the zoo's penguins in winter when herring is scarce and sprats cost twice as much", 4_373),
    ("print ballots in five languages and seal the bundles before observers arrive on Friday", 1_559),
    ("house stray dogs over the holidays with families that have a fence and no cat", 2_411),
];

/// Different ways to phrase the same problem.
const WORDINGS: [fn(&str) -> String; 4] = [
    str::to_owned,
    |problem| format!("URGENT: {}!", problem.to_uppercase()),
    |problem| format!("please {problem}, thanks"),
    |problem| problem.replace("the ", "a "),
];

/// A problem as an agent receives it.
struct Assignment {
    text: String,
    divisor: u32,
}

/// Picks the problem for `agent` in `round`. Problems earlier in the list are more likely.
fn assignment(agent: u64, round: u64) -> Assignment {
    let address = Address { seed: 2026, purpose: Purpose::Own, entity: agent, index: round };
    let draw = address.block().draw(0);
    let [one, other] = [draw % 24, (draw >> 16) % 24];
    let (problem, divisor) = PROBLEMS[one.min(other) as usize];
    Assignment { text: WORDINGS[(draw >> 32) as usize % WORDINGS.len()](problem), divisor }
}

/// The work done by one or more agents.
#[derive(Clone, Copy, Default)]
struct Work {
    solved: u64,
    reused: u64,
    failed_reuses: u64,
    steps: u64,
}

/// The previous remainder, if any, and the digit that led from it to a remainder.
type Origin = (Option<u32>, char);

/// Finds the smallest multiple of `divisor` with only the digits 0 and 1, by breadth-first search over the remainders.
/// Each visit to a remainder counts as one step.
fn solve(divisor: u32, work: &mut Work) -> String {
    work.solved += 1;
    let mut origins: Vec<Option<Origin>> = vec![None; divisor as usize];
    let mut waiting = VecDeque::from([(1 % divisor, (None, '1'))]);
    while let Some((remainder, origin)) = waiting.pop_front() {
        work.steps += 1;
        if origins[remainder as usize].is_some() {
            continue;
        }
        origins[remainder as usize] = Some(origin);
        if remainder == 0 {
            break;
        }
        for (digit, value) in [('0', 0), ('1', 1)] {
            waiting.push_back(((remainder * 10 + value) % divisor, (Some(remainder), digit)));
        }
    }
    digits_to_zero(&origins)
}

/// Reconstructs the digits that led to a remainder of zero.
fn digits_to_zero(origins: &[Option<Origin>]) -> String {
    let origin = |remainder: u32| origins[remainder as usize].expect("every number has such a multiple");
    let steps = std::iter::successors(Some(origin(0)), |(before, _)| before.map(origin));
    let digits: Vec<char> = steps.map(|(_, digit)| digit).collect();
    digits.iter().rev().collect()
}

/// Checks whether `divisor` divides the number, at a cost of one step per digit.
fn is_answer(digits: &str, divisor: u32, work: &mut Work) -> bool {
    work.steps += digits.len() as u64;
    digits.bytes().fold(0, |remainder, digit| (remainder * 10 + u32::from(digit - b'0')) % divisor) == 0
}

/// Runs one agent. The integration takes only two calls: `synthesize` before solving a problem, and `emit` afterward.
fn run_agent(agent: u64, router: Option<&SharedRouter>, barrier: &Barrier) -> Work {
    let mut work = Work::default();
    for round in 0..ROUND_COUNT {
        let Assignment { text, divisor } = assignment(agent, round);
        let known = router.and_then(|router| router.synthesize(&text));
        barrier.wait();
        if let Some(Adjustment::Text(answer)) = known.and_then(|mut known| known.adjustments.remove("answer"))
        {
            if is_answer(&answer, divisor, &mut work) {
                work.reused += 1;
                barrier.wait();
                continue;
            }
            work.failed_reuses += 1;
        }
        let answer = solve(divisor, &mut work);
        if let Some(router) = router {
            let adjustments = [("answer", answer.as_str().into())];
            let emitted = router.emit(&format!("agent {agent}"), &text, "searched", 1.0, &adjustments);
            emitted.expect("the answer fits in a packet");
        }
        barrier.wait();
    }
    work
}

/// Runs all agents, each on its own thread, and returns their total work.
fn run(router: Option<&SharedRouter>) -> Work {
    let barrier = Barrier::new(AGENT_COUNT as usize);
    let works: Vec<Work> = thread::scope(|scope| {
        let barrier = &barrier;
        let threads: Vec<_> =
            (0..AGENT_COUNT).map(|agent| scope.spawn(move || run_agent(agent, router, barrier))).collect();
        threads.into_iter().map(|thread| thread.join().expect("no agent panics")).collect()
    });
    works.into_iter().fold(Work::default(), |all, one| Work {
        solved: all.solved + one.solved,
        reused: all.reused + one.reused,
        failed_reuses: all.failed_reuses + one.failed_reuses,
        steps: all.steps + one.steps,
    })
}

/// Creates a router that matches packets with a similarity of at least `similarity_min`. It has capacity for all
/// packets, because the order of eviction would depend on thread timing.
fn router(similarity_min: f64) -> SharedRouter {
    let capacity = (AGENT_COUNT * ROUND_COUNT) as usize;
    // Packets do not need to age in this example, so a constant clock is enough.
    SharedRouter::with_policy(Policy { similarity_min, capacity, ..Policy::default() }, || 0)
}

/// Returns the lowest similarity between wordings of one problem, and the highest between different problems.
fn similarities() -> (f64, f64) {
    let wordings = PROBLEMS.iter().enumerate().flat_map(|(index, (problem, _))| {
        WORDINGS.map(|wording| (index, Signature::of_context(&wording(problem))))
    });
    let wordings: Vec<(usize, Signature)> = wordings.collect();
    let (mut same_min, mut different_max) = (1.0_f64, 0.0_f64);
    for (one_index, one) in &wordings {
        for (other_index, other) in &wordings {
            let similarity = one.similarity(*other);
            if one_index == other_index {
                same_min = same_min.min(similarity);
            } else {
                different_max = different_max.max(similarity);
            }
        }
    }
    (same_min, different_max)
}

fn main() {
    let (same_min, different_max) = similarities();
    println!("two wordings of a problem: similarity at least {same_min:.2}");
    println!("two different problems:    similarity at most  {different_max:.2}\n");
    println!("{:<28} {:>7} {:>7} {:>13} {:>10}", "", "solved", "reused", "failed reuse", "steps");
    let print = |name: &str, work: Work| {
        let Work { solved, reused, failed_reuses, steps } = work;
        println!("{name:<28} {solved:>7} {reused:>7} {failed_reuses:>13} {steps:>10}");
    };
    let baseline = run(None);
    print("without a router", baseline);
    print("router, same words only", run(Some(&router(1.0))));
    let with_router = run(Some(&router(0.75)));
    print("router, similar words", with_router);
    println!(
        "\nthe router reused answers for {} of {} problems and saved {:.0} % of the steps",
        baseline.solved - with_router.solved,
        baseline.solved,
        100.0 * (1.0 - with_router.steps as f64 / baseline.steps as f64)
    );
}
