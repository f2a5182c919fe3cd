//! `takeover` together with the other features, on random scenarios in which faults are repaired, or leave enough agents.

use std::panic::{AssertUnwindSafe, catch_unwind};

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_core::random::{below, mixed};
use ceiling_scenario::Scenario;
use ceiling_sim::{RunRequest, run};
use ceiling_testing::{sized, two_forms};

use crate::sweep::{Sweep, first_request, loaded, record_run};

/// All faults have ended long before this time.
const SETTLED_AT: SimTime = SimTime::from_ns(500_000_000_000);

const HEARTBEATS: &str = "heartbeat_interval = '1 s', connect = '20 ms'";

const FOR_GOOD: &str = "{ of = 'agents', share = '25 %', at = '30 s' }";

/// Each strategy with some of its options.
const STRATEGIES: [(&str, &[&str]); 9] = [
    ("hub", &["", HEARTBEATS, "dispatch = 'separate'", "queue_capacity = 20, connect = '5 ms'"]),
    ("sharded_hub", &["shards = 3", "shards = 2, hub = { heartbeat_interval = '1 s', connect = '20 ms' }"]),
    ("hierarchy", &["levels = 2, fan_out = 3", "levels = 2, fan_out = 2, hub.heartbeat_interval = '1 s'"]),
    (
        "work_queue",
        &[
            "",
            "lease = '6 s'",
            "fetch = 'notified'",
            "batch = 3, lease = '20 s'",
            "fetch.poll.interval = '300 ms'",
        ],
    ),
    ("event_spine", &["", "partitions = 3"]),
    ("peer", &["", "forwards = 3"]),
    ("point_to_point", &[""]),
    ("independent", &[""]),
    ("shared_list", &[""]),
];

/// Each kind of work, with a rate of arrivals that keeps about half of the twelve agents busy.
const WORK: [(f64, &str); 5] = [
    (5.0, ""),
    (
        1.8,
        "workload.workflow.step = [{ name = 'a' }, { name = 'b', after = ['a'] }, { name = 'c', after = ['b'] }]",
    ),
    (
        1.3,
        "workload.workflow.step = [{ name = 'a' }, { name = 'b', after = ['a'] }, { name = 'c', after = ['a'] }, \
         { name = 'd', after = ['b', 'c'] }]",
    ),
    (
        1.2,
        "workload.workflow.step = [{ name = 'a', body = 'parent', role = 'x' }]\n\
         role = [{ name = 'x', share = 1 }, { name = 'y', share = 1 }]\n\
         body = [{ name = 'parent', do = [{ tool = 't', time = '200 ms' }, { spawn = 'child', count = 2 }] }, \
         { name = 'child', role = 'y', do = [{ tool = 't', time = '500 ms' }] }]",
    ),
    (
        6.0,
        "resource = [{ name = 'box', units = 6 }]\nmodel = [{ name = 'm', concurrency = 8 }]\n\
         body = [{ name = 'only', do = [{ call = 'm', time = '400 ms' }, { tool = 't', time = '300 ms', holds = 'box' }] }]",
    ),
];

const LEARNING: [&str; 3] = [
    "outcome_routing = {}",
    "outcome_routing = { route = 'index', holders = 2, mode = 'pull' }",
    "shared_store = {}",
];

/// A sequence of random choices.
struct Dice(u64);

impl Dice {
    fn pick<T: Copy>(&mut self, options: &[T]) -> T {
        self.0 = mixed(self.0, 1);
        options[below(self.0, options.len() as u64) as usize]
    }

    /// Returns `text` in one of `count` cases, and otherwise nothing.
    fn sometimes<'a>(&mut self, count: usize, text: &'a str) -> &'a str {
        if self.pick(&Vec::from_iter(0..count)) == 0 { text } else { "" }
    }

    fn fault(&mut self, has_coordinator: bool) -> String {
        let target = match self.pick(&[false, false, has_coordinator]) {
            true => format!("of = 'coordinator'{}", self.sometimes(3, ", keeps_work = true")),
            false => {
                let effect = self.pick(&["", "", ", keeps_work = true", ", cut_off = true"]);
                format!("of = 'agents', share = '{} %'{effect}", self.pick(&[20, 50, 100]))
            }
        };
        let (at_s, duration_s) = (self.pick(&[20, 21, 25, 31, 50, 62, 100]), self.pick(&[1, 3, 10, 40]));
        format!("{{ {target}, at = '{at_s} s', duration = '{duration_s} s' }}")
    }
}

fn scenario(seed: u64) -> String {
    let mut dice = Dice(mixed(seed, 0));
    let (strategy, options) = dice.pick(&STRATEGIES);
    let (options, (rate_hz, work)) = (dice.pick(options), dice.pick(&WORK));
    let has_hub = ["hub", "sharded_hub", "hierarchy", "work_queue"].contains(&strategy);
    let has_coordinator = has_hub || strategy == "event_spine";
    // A shard has only a few of the agents, and may have none of a role.
    let has_shards = ["sharded_hub", "hierarchy"].contains(&strategy);
    let rate_hz = if has_shards { rate_hz / 2.0 } else { rate_hz };
    let arrivals = match dice.pick(&[false, false, !work.contains("spawn")]) {
        true => "closed.think = '1 s'".to_owned(),
        false => format!("poisson.rate = '{rate_hz} /s'"),
    };
    let mut faults: Vec<String> = (0..dice.pick(&[1, 2, 4])).map(|_| dice.fault(has_coordinator)).collect();
    // A single task waits for the agent of its closed-loop client, or for the agents of its shard.
    if arrivals.contains("poisson")
        && (!has_shards || work.contains("after"))
        && dice.pick(&[true, false, false])
    {
        faults.push(FOR_GOOD.to_owned());
    }
    let learning = format!("learning.{}", dice.pick(&LEARNING));
    let learning = dice.sometimes(3, &learning);
    let assignment = format!("assignment = '{}'", dice.pick(&["fixed", "round_robin", "least_loaded"]));
    let can_assign = ["hub", "sharded_hub"].contains(&strategy) && work.contains("after");
    let only_if = |condition: bool, text| if condition { text } else { "" };
    [
        &format!("seed = {seed}\nagents = [12]\nduration = '800 s'\nwarm_up = '0 s'\ndrain = '400 s'"),
        only_if(!work.contains("body"), "workload.task.solve = { exponential = { mean = '1 s' } }"),
        only_if(has_hub, "workload.result = { cpu = '5 ms', database_cpu = '10 us' }"),
        only_if(!learning.is_empty(), "workload.problems = { count = 4000, families = 400 }"),
        &format!("workload.arrivals.{arrivals}\n{work}\nfault = [{}]", faults.join(", ")),
        &format!("[[topology]]\nname = 'only'\ncoordination.{strategy} = {{ {options} }}\n{learning}"),
        &format!("takeover = '{} s'", dice.pick(&[2, 5, if options.contains("heartbeat") { 3 } else { 0 }])),
        only_if(has_hub, "database.cores = 4"),
        only_if(has_coordinator, dice.sometimes(3, "grace = '5 s'")),
        only_if(can_assign, dice.sometimes(2, &assignment)),
        "transport.retry.max_delay = '5 s'",
        dice.sometimes(6, "transport.loss = 0.02"),
    ]
    .join("\n")
}

/// Runs the first replicate, which performs the conservation checks. They fail if a task ends twice.
fn simulate(scenario: &Scenario, opens_at: SimTime) -> Result<RunSummary, String> {
    let request = RunRequest { opens_at, ..first_request(scenario, &scenario.topologies[0]) };
    let outcome = catch_unwind(AssertUnwindSafe(|| run(&request))).map_err(|_| "the run panics")?;
    outcome.inspect(record_run).map_err(|error| error.to_string())
}

fn check(text: &str) -> Result<(), String> {
    let mut scenario = catch_unwind(|| loaded(text, &[])).map_err(|_| "the scenario is invalid")?.scenario;
    let counts = simulate(&scenario, SimTime::ZERO)?.counts;
    if counts.lost > 0 || counts.censored > 0 {
        return Err(format!("{} tasks are lost, and {} never end", counts.lost, counts.censored));
    }
    // Agents stay at the shard that has taken them, and outcomes are lost with their holder.
    if text.contains("sharded_hub") && text.contains("'coordinator'")
        || text.contains("learning")
        || text.contains(FOR_GOOD)
    {
        return Ok(());
    }
    let after = simulate(&scenario, SETTLED_AT)?;
    scenario.faults.clear();
    let without = simulate(&scenario, SETTLED_AT)?;
    let (metric, tolerance_ratio) = match text.contains("closed") {
        true => (MetricKey::Throughput, 0.06),
        false => (MetricKey::TaskLatencyMean, if text.contains("loss") { 0.2 } else { 0.1 }),
    };
    let [after, without] = [after, without].map(|run| run.figures.value(metric).unwrap_or(f64::NAN));
    match (after / without - 1.0).abs() <= tolerance_ratio {
        true => Ok(()),
        false => Err(format!("{} stays at {after} instead of {without}", metric.name())),
    }
}

#[test]
fn no_task_is_lost_or_ends_twice_and_all_agents_work_again_after_the_repairs() {
    two_forms!();
    let failure = |seed: u64| {
        let text = scenario(seed);
        check(&text).err().map(|error| format!("# {error}\n{text}\n"))
    };
    let failures: Vec<String> = (0..sized(15, 400)).filter_map(failure).collect();
    assert!(failures.is_empty(), "{} scenarios fail:\n{}", failures.len(), failures.join("\n"));
}

#[test]
fn an_agent_whose_role_runs_no_step_can_be_dropped_and_return() {
    let text = "agents = [20]\nreplicates = 1\nduration = '20 s'\nwarm_up = '1 s'\n\
        role = [{ name = 'critic', count = 2 }]\n\
        workload.workflow.step = [{ name = 'review', role = 'critic', solve = '1 s' }]\n\
        fault = [{ of = 'agent 13', at = '0 s', duration = '5 s' }]\n\
        topology = [{ name = 'alone', coordination.independent = {}, takeover = '1 s' }]";
    let throughput_hz =
        Sweep::of_text(text, &[]).summaries().find_map(|run| run.figures.value(MetricKey::Throughput));
    assert!(throughput_hz > Some(1.9), "{throughput_hz:?}");
}
