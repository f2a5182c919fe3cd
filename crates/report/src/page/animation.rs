//! Records the start of a run as frames, for the page's animation.

mod failures;

use std::collections::BTreeMap;
use std::ops::Range;

use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_model::internal::LearningDescription;
use ceiling_model::swarm::{Fate, Kind, Occupation, ServedJob, StationId};
use ceiling_scenario::Model;
use ceiling_sim::{RunRequest, Trace, TraceRequest, trace};
use ceiling_wording::phrases::agents;
use serde::Serialize;

const FRAME_COUNT: usize = 241;

/// The length of an animation, in mean step durations.
const STEP_COUNT: f64 = 6.0;

/// The run continues for at most this many lengths, so that its queues empty.
const DRAIN_FACTOR: f64 = 20.0;

/// A run that needs more than these is not animated, because the user is waiting.
const EVENT_COUNT_MAX: u64 = 6_000_000;
const JOB_COUNT_MAX: usize = 600_000;

/// More messages than this are sampled.
const MESSAGE_COUNT_MAX: usize = 3_000;

const IDLE: u8 = b'0';
const WORKING: u8 = b'1';
const WAITING: u8 = b'2';
const RECONNECTING: u8 = b'3';
const DOWN: u8 = b'4';

/// The state of a run at evenly spaced times, from zero to `seconds`.
#[derive(Debug, Serialize)]
pub(super) struct Animation {
    seconds: f64,
    /// For each frame, a digit per agent: 0 is idle, 1 works, 2 waits in the queue of a service, 3 reconnects, and 4 is down.
    agents: Vec<String>,
    services: Vec<Service>,
    /// For each frame, the jobs in the agents' own queues.
    waiting_at_agents: Vec<u32>,
    /// For each frame, the tasks that have completed.
    completed: Vec<usize>,
    /// For each frame, the tasks that have arrived and not ended.
    in_progress: Vec<u32>,
    /// The departure time, the sender, the receiver, and whether the message is an outcome.
    messages: Vec<(f64, Node, Node, bool)>,
}

/// The stations of one sort that are no agents, such as all shards.
#[derive(Debug, Serialize)]
struct Service {
    name: String,
    station_count: u32,
    /// For each frame, the jobs in their queues.
    waiting: Vec<u32>,
    /// For each frame, the jobs that they serve.
    served: Vec<u32>,
}

/// An agent or a service, by its index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
enum Node {
    Agent(usize),
    Service(usize),
}

impl Animation {
    /// Simulates the start of the first replicate.
    ///
    /// # Errors
    /// Fails if the topology does not exist, if the scenario cannot have `agent_count` agents, if no task completes, or
    /// if the run is too large.
    pub(super) fn of(scenario: &Model, topology: usize, agent_count: u32) -> Result<Animation, String> {
        let (mut scenario, seconds) = shortened(scenario);
        let own = scenario.topologies.get(topology).filter(|_| scenario.has_agents_as_needed());
        let agent_count = own.map_or(agent_count, |own| scenario.first_spare_count(own));
        scenario.omitted_agents = None;
        if agent_count == 0 || !scenario.can_hold(agent_count) {
            return Err(format!("this scenario cannot run with {}", agents(agent_count)));
        }
        let run = RunRequest {
            scenario: &scenario,
            topology: scenario.topologies.get(topology).ok_or("there is no such topology")?,
            agent_count,
            replicate: 0,
            opens_at: SimTime::ZERO,
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        };
        let trace = logged(run)?;
        if trace.left_out_count > 0 && trace.jobs.last().is_some_and(|job| job.ended_at.as_s() < seconds) {
            return Err(format!(
                "with {}, this topology has too many messages to animate",
                agents(agent_count)
            ));
        }
        Ok(Animation::of_trace(&trace, agent_count as usize, seconds))
    }

    fn of_trace(trace: &Trace, agent_count: usize, seconds: f64) -> Animation {
        let jobs: Vec<&ServedJob> =
            trace.jobs.iter().filter(|job| job.arrived_at.as_s() <= seconds).collect();
        let (nodes, mut services) = nodes(trace, &jobs);
        let agent = |station: StationId| match nodes.get(&station.0) {
            Some(Node::Agent(agent)) => Some(*agent),
            _ => None,
        };
        // A call has no sender, so its agent is the one at which its step has another job.
        let step_of = |job: &ServedJob| job.task.map(|task| (task.client, task.number, job.step));
        let owners: BTreeMap<_, usize> =
            jobs.iter().filter_map(|job| step_of(job).zip(agent(job.station))).collect();
        let mut states = vec![vec![IDLE; agent_count]; FRAME_COUNT];
        let mut waiting_at_agents = vec![0; FRAME_COUNT];
        for job in &jobs {
            let waits = frames(job.arrived_at, job.began_at, seconds);
            let works = frames(job.began_at, job.ended_at, seconds);
            let mut mark = |agent: Option<usize>, frames: Range<usize>, state: u8| {
                for own in states[frames].iter_mut().filter_map(|frame| frame.get_mut(agent?)) {
                    *own = state.max(*own);
                }
            };
            match nodes.get(&job.station.0) {
                Some(Node::Agent(own)) => {
                    count(&mut waiting_at_agents[waits]);
                    mark(Some(*own), works, WORKING);
                }
                Some(Node::Service(index)) => {
                    count(&mut services[*index].waiting[waits.clone()]);
                    count(&mut services[*index].served[works.clone()]);
                    let owner = match job.occupation {
                        Occupation::Call => step_of(job).and_then(|step| owners.get(&step).copied()),
                        _ => job.sent.and_then(|(sender, _)| agent(sender)),
                    };
                    mark(owner, waits, WAITING);
                    mark(owner, works, WORKING);
                }
                None => (),
            }
        }
        failures::mark(trace, seconds, &mut states);
        let mut in_progress = vec![0; FRAME_COUNT];
        for task in &trace.tasks {
            count(&mut in_progress[frames(task.released_at, task.completed_at, seconds)]);
        }
        Animation {
            seconds,
            in_progress,
            agents: states.iter().map(|frame| String::from_utf8_lossy(frame).into_owned()).collect(),
            services,
            waiting_at_agents,
            completed: completed(trace, seconds),
            messages: messages(trace, &jobs, &nodes),
        }
    }
}

/// The scenario with only the time that is animated, and that time in seconds.
fn shortened(scenario: &Model) -> (Model, f64) {
    let step_s = match scenario.behavior.bodies {
        Some(_) => scenario.workload.step_s_max(),
        None => scenario.workload.task.solve_s_mean(),
    };
    let mut short = scenario.clone();
    let length = failures::bring_forward(&mut short, SimDuration::from_s(STEP_COUNT * step_s.max(0.01)));
    let length = scenario.duration_min().map_or(length, |duration| duration.min(length));
    short.horizon.duration = scenario.duration_min().map(|_| length);
    short.horizon.warm_up = Some(SimDuration::ZERO);
    short.horizon.drain = Some(length.scaled(DRAIN_FACTOR));
    short.budget.events = scenario.budget.events.min(EVENT_COUNT_MAX);
    (short, length.as_s())
}

/// A trace of the whole run, because a job is logged when it has been served, and a task when it has ended.
fn logged(run: RunRequest<'_>) -> Result<Trace, String> {
    let (from, until) = (Some(SimTime::ZERO), Some(SimTime::MAX));
    let request =
        TraceRequest { run, task: None, finds_lost: false, from, until, job_count_max: JOB_COUNT_MAX };
    let trace = trace(&request).map_err(|error| error.to_string())?;
    trace.ok_or_else(|| "no task completes at the start of this run".to_owned())
}

/// The node of each station, and the services, whose counts are still zero.
fn nodes(trace: &Trace, jobs: &[&ServedJob]) -> (BTreeMap<u32, Node>, Vec<Service>) {
    let (mut nodes, mut services) = (BTreeMap::new(), Vec::<Service>::new());
    let stations = jobs.iter().flat_map(|job| [Some(job.station), job.sent.map(|(sender, _)| sender)]);
    for station in stations.flatten().filter(|station| *station != StationId::CLIENT) {
        nodes.entry(station.0).or_insert_with(|| {
            let name = trace.station(station);
            // The number in the name of a model or a tool is the user's.
            let numbered = name.split_once(' ').filter(|(sort, _)| !["model", "tool"].contains(sort));
            let sort = match numbered.and_then(|(sort, number)| Some((sort, number.parse().ok()?))) {
                Some(("inbox" | "mind", agent)) => return Node::Agent(agent),
                Some((sort, _)) => sort,
                None => name,
            };
            let index = services.iter().position(|service| service.name == sort).unwrap_or_else(|| {
                let (waiting, served) = (vec![0; FRAME_COUNT], vec![0; FRAME_COUNT]);
                services.push(Service { name: sort.to_owned(), station_count: 0, waiting, served });
                services.len() - 1
            });
            services[index].station_count += 1;
            Node::Service(index)
        });
    }
    (nodes, services)
}

/// The frames whose time is at least `from` and before `until`.
fn frames(from: SimTime, until: SimTime, seconds: f64) -> Range<usize> {
    let first =
        |at: SimTime| ((at.as_s() / seconds * (FRAME_COUNT - 1) as f64).ceil() as usize).min(FRAME_COUNT);
    // The first frame is the state before any work has arrived.
    first(from).max(1)..first(until).max(first(from)).max(1)
}

fn count(frames: &mut [u32]) {
    frames.iter_mut().for_each(|count| *count += 1);
}

fn completed(trace: &Trace, seconds: f64) -> Vec<usize> {
    let tasks = trace.tasks.iter().filter(|task| task.fate == Fate::Open);
    let mut times_s: Vec<f64> = tasks.map(|task| task.completed_at.as_s()).collect();
    times_s.sort_by(f64::total_cmp);
    let time_s = |frame: usize| seconds * frame as f64 / (FRAME_COUNT - 1) as f64;
    (0..FRAME_COUNT).map(|frame| times_s.partition_point(|at_s| *at_s <= time_s(frame))).collect()
}

fn messages(trace: &Trace, jobs: &[&ServedJob], nodes: &BTreeMap<u32, Node>) -> Vec<(f64, Node, Node, bool)> {
    let route = |job: &ServedJob| {
        let (sender, at) = job.sent?;
        let (from, to) = (*nodes.get(&sender.0)?, *nodes.get(&job.station.0)?);
        (from != to).then_some((at.as_s(), from, to, job.occupation))
    };
    let all: Vec<_> = jobs.iter().filter_map(|job| route(job)).collect();
    let kept_ratio = MESSAGE_COUNT_MAX as f64 / all.len().max(1) as f64;
    // Multiples of an irrational number sample evenly, whereas a stride could always hit the same kind of message.
    let is_kept = |index: usize| (index as f64 * std::f64::consts::SQRT_2).fract() < kept_ratio;
    let has_outcome =
        |kind: &str| LearningDescription::ALL.iter().any(|strategy| strategy.outcome_kinds.contains(&kind));
    let is_outcome = |occupation: Occupation| {
        matches!(occupation, Occupation::Handling(kind) if kind.0 >= Kind::LEARNING)
            && has_outcome(&trace.occupation(occupation))
    };
    let kept = all.into_iter().enumerate().filter(|(index, _)| is_kept(*index));
    kept.map(|(_, (at_s, from, to, occupation))| (at_s, from, to, is_outcome(occupation))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A task takes 10 s, and its result takes the hub 0.1 s, so the hub saturates at 101 agents.
    const HUB: &str = r#"agents = [10]
duration = "600 s"
workload.task.solve.exponential.mean = "10 s"
workload.arrivals.closed.think = "0 s"
topology = [{ name = "hub", coordination.hub = { cores = 1, result = "100 ms" } }]
"#;

    fn animation(agent_count: u32) -> Animation {
        Animation::of(&Model::from_text(HUB).unwrap(), 0, agent_count).unwrap()
    }

    #[test]
    fn the_queue_holds_the_agents_that_the_hub_cannot_serve() {
        let few = animation(10);
        assert!(few.services[0].waiting.iter().sum::<u32>() < 10, "{:?}", few.services);
        let many = animation(1_000);
        let (queue, last) = (many.services[0].waiting[FRAME_COUNT - 1], &many.agents[FRAME_COUNT - 1]);
        assert!((860..940).contains(&queue), "{queue}");
        assert!(last.bytes().filter(|state| *state == WAITING).count().abs_diff(queue as usize) < 20);
        assert!((990..=1_000).contains(&many.in_progress[FRAME_COUNT - 1]), "{:?}", many.in_progress);
        assert!((560..=600).contains(&many.completed[FRAME_COUNT - 1]), "{:?}", many.completed);
    }

    #[test]
    fn a_late_fault_is_brought_forward_and_shows_who_is_down_and_who_reconnects() {
        let with_fault = |fault: &str| {
            let text = HUB.replace("name = \"hub\",", "name = \"hub\", takeover = \"5 s\",");
            let text = format!("{text}fault = [{{ {fault}, at = \"5 min\", duration = \"20 s\" }}]");
            Animation::of(&Model::from_text(&text).unwrap(), 0, 20).unwrap()
        };
        // The fault lasts from second 15 to second 35 of 80.
        let count = |animation: &Animation, second: usize, state: u8| {
            animation.agents[3 * second].bytes().filter(|own| *own == state).count()
        };
        let agents = with_fault("of = \"agents\", share = \"25 %\"");
        assert_eq!([10, 30, 40].map(|second| count(&agents, second, DOWN)), [0, 5, 0]);
        let hub = with_fault("of = \"hub\"");
        assert_eq!([10, 30, 79].map(|second| count(&hub, second, RECONNECTING)), [0, 20, 0]);
        assert_eq!(count(&hub, 30, DOWN), 0);
    }

    #[test]
    fn a_missing_topology_and_no_agents_are_errors() {
        let scenario = Model::from_text(HUB).unwrap();
        assert!(Animation::of(&scenario, 1, 10).is_err() && Animation::of(&scenario, 0, 0).is_err());
    }
}
