//! Records a part of a run as frames, for the page's animation.

mod failures;
mod nodes;
mod states;
mod window;

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_model::swarm::{Fate, ServedJob};
use ceiling_scenario::{Agents, Scenario};
use ceiling_sim::{RunRequest, Trace, TraceRequest, trace};
use ceiling_wording::phrases::agents;
use serde::Serialize;

use self::failures::Outage;
use self::nodes::{Message, Service, messages, nodes};
use self::states::States;
use self::window::{FRAME_COUNT, Window, count};

/// The jobs of a larger run are not animated, because the user is waiting.
const JOB_COUNT_MAX: usize = 600_000;

/// The state of a run at evenly spaced times. Each list of counts has one for each frame.
#[derive(Debug, Serialize)]
pub(super) struct Animation {
    /// The time from the first frame to the last.
    seconds: f64,
    /// For each frame, a digit per agent: 0 is idle, 1 works, 2 waits for a service, 3 reconnects, and 4 is down. It is empty
    /// if the run has too many jobs.
    agents: Vec<String>,
    services: Vec<Service>,
    /// The tasks that wait in an agent's own queue, or that no agent has yet.
    waiting_at_agents: Vec<u32>,
    /// The tasks that have completed since the first frame.
    completed: Vec<usize>,
    /// The tasks that have failed since then.
    failed: Vec<usize>,
    /// The tasks that have arrived and not ended.
    in_progress: Vec<u32>,
    outages: Vec<Outage>,
    messages: Vec<Message>,
}

impl Animation {
    /// Simulates the first replicate. Without a `span_s`, the frames cover several tasks after a warm-up.
    ///
    /// # Errors
    /// Fails if the topology does not exist, if the scenario cannot have `agent_count` agents, or if no task completes.
    pub(super) fn of(
        scenario: &Scenario,
        topology: usize,
        agent_count: u32,
        span_s: Option<[f64; 2]>,
    ) -> Result<Animation, String> {
        let mut scenario = scenario.clone();
        let window = Window::cut_from(&mut scenario, agent_count, span_s);
        let own = scenario.topologies.get(topology).filter(|_| scenario.agents.are_as_needed());
        let agent_count = own.map_or(agent_count, |own| scenario.unqueued().first_spare_count(own));
        scenario.agents = Agents::Counts(vec![agent_count]);
        if agent_count == 0 || !scenario.can_hold(agent_count) {
            return Err(format!("this scenario cannot run with {}", agents(agent_count)));
        }
        let run = RunRequest {
            scenario: &scenario,
            topology: scenario.topologies.get(topology).ok_or("there is no such topology")?,
            agent_count,
            replicate: 0,
            opens_at: window.from,
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        };
        Ok(Animation::of_trace(&logged(run)?, agent_count as usize, window))
    }

    fn of_trace(trace: &Trace, agent_count: usize, window: Window) -> Animation {
        let is_cut =
            trace.left_out_count > 0 && trace.jobs.last().is_some_and(|job| job.ended_at < window.until());
        let all = trace.jobs.iter().chain(&trace.waits);
        let jobs: Vec<&ServedJob> = all.filter(|job| !is_cut && job.arrived_at <= window.until()).collect();
        let (nodes, services) = nodes(trace, &jobs);
        let outages = failures::outages(trace, &nodes, &services, window);
        let mut in_progress = vec![0; FRAME_COUNT];
        for task in &trace.tasks {
            count(&mut in_progress[window.frames(task.released_at, task.completed_at)]);
        }
        let mut states = States::new(window, &nodes, services, &outages, agent_count);
        if !is_cut {
            states.add(trace, &jobs);
            failures::mark(trace, window, &mut states.agents);
        }
        let digits = states.agents.iter().filter(|_| !is_cut);
        Animation {
            seconds: window.length.as_s(),
            agents: digits.map(|frame| String::from_utf8_lossy(frame).into_owned()).collect(),
            services: states.services,
            waiting_at_agents: states.waiting_at_agents,
            completed: ended(trace, window, |fate| fate == Fate::Open),
            failed: ended(trace, window, |fate| fate != Fate::Open),
            in_progress,
            messages: messages(trace, &jobs, &nodes, window),
            outages,
        }
    }
}

/// A trace until the end of the run, because a job is logged when it has been served, and a task when it has ended.
fn logged(run: RunRequest<'_>) -> Result<Trace, String> {
    let from = Some(run.opens_at);
    let request = TraceRequest {
        run,
        task: None,
        finds_lost: false,
        from,
        until: Some(SimTime::MAX),
        job_count_max: JOB_COUNT_MAX,
    };
    let of_lost = || trace(&TraceRequest { finds_lost: true, ..request }).transpose();
    let trace = trace(&request).transpose().or_else(of_lost).ok_or("no task ends in this part of the run")?;
    trace.map_err(|error| error.to_string())
}

/// For each frame, the tasks that have ended with such a fate.
fn ended(trace: &Trace, window: Window, has_fate: fn(Fate) -> bool) -> Vec<usize> {
    let tasks = trace.tasks.iter().filter(|task| has_fate(task.fate));
    let mut frames: Vec<usize> = tasks.map(|task| window.first_frame_from(task.completed_at)).collect();
    frames.sort_unstable();
    (0..FRAME_COUNT).map(|frame| frames.partition_point(|own| *own <= frame)).collect()
}

#[cfg(test)]
mod tests {
    use super::states::{DOWN, RECONNECTING, WAITING};
    use super::*;

    /// A task takes 10 s, and its result takes the hub 0.1 s, so the hub saturates at 101 agents.
    const HUB: &str = r#"agents = [10]
duration = "600 s"
workload.task.solve.exponential.mean = "10 s"
workload.arrivals.closed.think = "0 s"
topology = [{ name = "hub", coordination.hub = { cores = 1, result = "100 ms" } }]
"#;

    fn animation(agent_count: u32) -> Animation {
        Animation::of(&Scenario::from_text(HUB).unwrap(), 0, agent_count, None).unwrap()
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
            Animation::of(&Scenario::from_text(&text).unwrap(), 0, 20, None).unwrap()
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
    fn the_calls_that_wait_for_a_quota_are_in_the_queue_of_their_model() {
        // The quota allows 2 calls/s, so 20 of the 100 agents are in a call.
        let text = format!("{HUB}provider.requests_per_minute = 120");
        let animation = Animation::of(&Scenario::from_text(&text).unwrap(), 0, 100, None).unwrap();
        let provider = animation.services.iter().find(|service| service.name == "provider").unwrap();
        let mean = provider.waiting.iter().sum::<u32>() / FRAME_COUNT as u32;
        assert!((72..=88).contains(&mean), "{mean}");
    }

    #[test]
    fn the_tasks_in_a_work_queue_wait_for_an_agent() {
        // Ten agents complete half of the tasks, so 100 are left after 100 s.
        let text = r#"agents = [10]
duration = "600 s"
workload = { task.solve = "10 s", arrivals.bursts = { count = 1, every = "0.5 s" } }
topology = [{ name = "queue", coordination.work_queue = {} }]"#;
        let animation =
            Animation::of(&Scenario::from_text(text).unwrap(), 0, 10, Some([50.0, 100.0])).unwrap();
        let waiting_count = animation.waiting_at_agents[FRAME_COUNT - 1];
        assert!((95..=110).contains(&waiting_count), "{waiting_count}");
    }

    #[test]
    fn all_tasks_wait_for_a_stalled_model() {
        let text = format!(
            "{HUB}provider = {{}}\nfault = [{{ of = \"provider\", keeps_work = true, at = \"100 s\", duration = \"60 s\" }}]"
        );
        let animation =
            Animation::of(&Scenario::from_text(&text).unwrap(), 0, 50, Some([80.0, 200.0])).unwrap();
        let provider = animation.services.iter().find(|service| service.name == "provider").unwrap();
        // The stall lasts from frame 40 to frame 160.
        assert_eq!([20, 150, 230].map(|frame| provider.waiting[frame]), [0, 50, 0]);
        assert_eq!(animation.completed[50], animation.completed[150]);
    }

    #[test]
    fn a_missing_topology_and_no_agents_are_errors() {
        let scenario = Scenario::from_text(HUB).unwrap();
        assert!(
            Animation::of(&scenario, 1, 10, None).is_err() && Animation::of(&scenario, 0, 0, None).is_err()
        );
    }
}
