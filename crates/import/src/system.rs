//! System: what a record says of the system that wrote it, as far as a scenario can hold it.

use std::collections::BTreeMap;
use std::ops::Range;

use ceiling_study::analysis::Estimate;

use super::arrivals::Arrivals;
use super::calls::Calls;
use super::coordinator::Coordinator;
use super::correlation::Epochs;
use super::profile::Profile;
use super::provider::Provider;
use super::runs::Gaps;
use super::sample::Sample;
use super::schedule::Schedule;
use super::spelling::{duration, listed, rate};
use super::steps::{FittedStep, NamedSample};
use super::token_law::TokenLaw;
use super::tools::ToolPool;
use super::work::Work;
use super::workers::Workers;

/// What the work of a system is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkKind {
    /// Workflows of agents.
    Workflows,
    /// Jobs that wait in a queue for a worker.
    Jobs,
    /// Requests of a load test.
    Requests,
}

impl WorkKind {
    /// One of them, or more, in words.
    fn counted(self, count: usize) -> String {
        let one = match self {
            WorkKind::Workflows => "workflow",
            WorkKind::Jobs => "job",
            WorkKind::Requests => "request",
        };
        counted(count, one)
    }
}

/// So many of something, in words.
fn counted(count: usize, one: &str) -> String {
    format!("{count} {one}{}", if count == 1 { "" } else { "s" })
}

/// A system as it was recorded.
#[derive(Clone, Debug, PartialEq)]
pub struct System {
    /// Who brings its work.
    pub arrivals: Arrivals,
    /// How their rate changes, if it does.
    pub(super) profile: Option<Profile>,
    /// The times at which its jobs come, if they are fixed.
    pub(super) schedule: Option<Schedule>,
    pub(super) steps: Vec<FittedStep>,
    /// The steps of each kind of workflow, and its share of all.
    pub(super) kinds: Vec<(Range<usize>, f64)>,
    /// Roles with the agents that a workflow needs of each at the same time.
    pub(super) roles: Vec<(String, u32)>,
    pub(super) samples: Vec<NamedSample>,
    pub(super) token_law: Option<TokenLaw>,
    pub(super) coordinator: Option<Coordinator>,
    pub(super) provider: Provider,
    /// The workers of the roles at which calls waited.
    pub(super) workers: BTreeMap<String, Workers>,
    /// The locks and pools at which calls of tools waited.
    pub(super) tool_pools: Vec<ToolPool>,
    /// The factor by which work was slower under load, for no reason that the scenario has.
    pub(super) slowdown: Option<f64>,
    /// What lies between jobs, if they are parts of runs.
    pub(super) run_gaps: Option<Gaps>,
    /// How calls that name no agent were read, if there are any.
    pub(super) calls: Option<Calls>,
    /// One way of a message.
    pub(super) latency_s: Option<f64>,
    /// CPU of an agent to handle and to send a message.
    pub(super) inbox: Option<(Sample, Sample)>,
    /// Agents of each role, where the record tells them apart.
    pub(super) instance_counts: Vec<(String, u32)>,
    /// Agents or workers that were there at the same time.
    pub(super) busy_agent_count: u32,
    /// What its work is.
    pub kind: WorkKind,
    /// Whether the record tells when jobs were queued.
    pub(super) tells_waits: bool,
    pub(super) shape_share: f64,
    pub(super) is_whole: bool,
    pub(super) work_count: usize,
    pub(super) failure_ratio: f64,
    /// Mean time from the first beginning to the last end of the steps of a workflow.
    pub(super) round_s: Option<f64>,
    /// Correlation among the times of the steps of one workflow.
    pub correlation: Option<Estimate>,
    pub(super) epochs: Option<Epochs>,
}

/// Where nobody waited for an agent there are so many times the agents that were seen to work: they limit nothing.
pub(super) const SPARE: u32 = 20;

impl System {
    /// A system of which nothing is known but who brings its work.
    pub(super) fn without_steps(kind: WorkKind, arrivals: Arrivals) -> System {
        System {
            arrivals,
            kind,
            profile: None,
            schedule: None,
            steps: Vec::new(),
            kinds: Vec::new(),
            roles: Vec::new(),
            samples: Vec::new(),
            token_law: None,
            coordinator: None,
            provider: Provider::default(),
            workers: BTreeMap::new(),
            tool_pools: Vec::new(),
            slowdown: None,
            run_gaps: None,
            calls: None,
            latency_s: None,
            inbox: None,
            instance_counts: Vec::new(),
            busy_agent_count: 1,
            tells_waits: false,
            shape_share: 1.0,
            is_whole: true,
            work_count: 0,
            failure_ratio: 0.0,
            round_s: None,
            correlation: None,
            epochs: None,
        }
    }

    /// Lets work from outside arrive in batches.
    pub(super) fn set_batches(&mut self, batches: Schedule) {
        if let Arrivals::Open { rate_hz, .. } = &mut self.arrivals {
            let mean = batches.job_count as f64 / batches.every_s;
            *rate_hz = Estimate { mean, half_width: None, count: batches.burst_count };
            self.schedule = Some(batches);
        }
    }

    /// Its schedule, if that stands for batches that vary.
    pub(super) fn batches(&self) -> Option<Schedule> {
        self.schedule.filter(|schedule| schedule.batch_sizes.is_some())
    }

    /// Whether the scenario would give this work up, so that it has no latency.
    pub(super) fn gives_up(&self, work: &Work) -> bool {
        self.provider.retry.is_some() && work.is_given_up()
    }

    pub(super) fn step_s(&self, step: usize) -> f64 {
        self.samples[self.steps[step].sample].seconds.mean_s()
    }

    /// The pools of tools that a step holds, and for how long.
    pub(super) fn tool_times(&self, step: usize) -> impl Iterator<Item = (&str, &Sample)> {
        self.tool_pools.iter().filter_map(move |pool| Some((pool.name.as_str(), pool.holds.get(&step)?)))
    }

    /// Why its ceilings cannot be trusted, if the record shows that, with a sentence on each line.
    pub fn warning(&self) -> Option<String> {
        let longer_pct = 100.0 * (self.slowdown? - 1.0);
        Some(format!(
            "Something shared is not in the scenario: ceilings above the recorded load are too high.\n\
             Some work took {longer_pct:.0} % longer when more of it was under way, and no limit was found that explains it.\n\
             Unless busy times bring heavier work, look for a lock, a pool or a server, and add it as a `[[resource]]`."
        ))
    }

    /// The mean time of all steps of a workflow together.
    pub(super) fn work_s(&self) -> f64 {
        let of_kinds = self
            .kinds
            .iter()
            .flat_map(|(steps, share)| steps.clone().map(move |step| share * self.step_s(step)));
        let of_tools = self.tool_pools.iter().flat_map(|pool| pool.holds.values()).map(Sample::mean_s);
        of_kinds.chain(of_tools).sum()
    }

    /// Observed times of steps, by the names of their columns.
    pub fn times(&self) -> impl Iterator<Item = (&str, &Sample)> {
        self.samples.iter().map(|sample| (sample.name.as_str(), &sample.seconds))
    }

    /// Seconds from the first beginning to the last end of the steps of a workflow, in the mean.
    pub fn round_s(&self) -> Option<f64> {
        self.round_s
    }

    /// Who works with whom, in a sentence.
    pub fn sentence(&self) -> String {
        let works = match (&self.run_gaps, self.kinds.len()) {
            (None, _) => self.kind.counted(self.work_count),
            (_, 1) => format!("{} of {}", counted(self.work_count, "run"), counted(self.steps.len(), "job")),
            (_, count) => format!("{} of {count} kinds", counted(self.work_count, "run")),
        };
        let arrivals = match &self.arrivals {
            Arrivals::Closed { client_counts, .. } if client_counts[..] == [1] => {
                "one client waits for its answers".to_owned()
            }
            Arrivals::Closed { client_counts, .. } => {
                format!("{} clients wait for their answers", listed(client_counts))
            }
            Arrivals::Open { .. }
                if let Some(Schedule { job_count, every_s, burst_count, .. }) = self.batches() =>
            {
                format!(
                    "they come in {burst_count} batches of about {job_count}, every {}",
                    duration(every_s)
                )
            }
            Arrivals::Open { rate_hz, busiest_hz, .. } => {
                let busiest = busiest_hz.map(|hz| format!(", {} at the peak", rate(hz)));
                format!("{} come from outside{}", rate(rate_hz.mean), busiest.unwrap_or_default())
            }
        };
        if self.is_queue() {
            let workers = counted(self.busy_agent_count as usize, "worker");
            return format!("{works} from a queue for {workers}; {arrivals}.");
        }
        let steps = counted(self.steps.len(), "step");
        let roles: Vec<&str> = self.roles.iter().map(|(role, _)| role.as_str()).collect();
        let coordinator = if self.coordinator.is_some() { ", led by a coordinator" } else { "" };
        format!("{works} of {steps} by {}{coordinator}; {arrivals}.", roles.join(", "))
    }

    /// Whether anything in it can be full: a coordinator, workers, a tool, or a server's limit.
    pub fn can_be_full(&self) -> bool {
        self.coordinator.is_some()
            || self.is_queue()
            || self.provider.limit.is_some()
            || !self.workers.is_empty()
            || !self.tool_pools.is_empty()
    }

    /// Whether its jobs waited in a queue for a worker.
    pub fn is_queue(&self) -> bool {
        self.kind == WorkKind::Jobs
    }

    /// Whether its work is a task of one agent that asks for it. Other work is done by whoever is free.
    pub(super) fn is_task(&self) -> bool {
        self.steps.len() == 1 && !self.is_open() && !self.is_queue()
    }

    /// Whether its work comes from outside, whoever is free.
    pub fn is_open(&self) -> bool {
        matches!(self.arrivals, Arrivals::Open { .. })
    }

    /// The key of the process that brings work from outside.
    pub(super) fn process(&self) -> &'static str {
        match self.arrivals {
            Arrivals::Open { gap_cv, .. } if !(0.8..1.25).contains(&gap_cv) => "gamma",
            _ => "poisson",
        }
    }

    /// The settings that let so many times as much work come, if it comes from outside.
    pub fn more_work_setting(&self, times: f64) -> Option<String> {
        if let Some(schedule) = self.schedule {
            return Some(format!("workload.arrivals.bursts.count={:.0}", times * schedule.job_count as f64));
        }
        let Arrivals::Open { rate_hz, busiest_hz, .. } = &self.arrivals else { return None };
        Some(format!(
            "workload.arrivals.{}.rate={}",
            self.process(),
            rate(times * busiest_hz.unwrap_or(rate_hz.mean))
        ))
    }

    /// Whether nobody knows how many agents there are: enough, since none was waited for.
    pub(super) fn assumes_agents(&self) -> bool {
        self.is_open() && !self.is_queue() && self.instance_counts.is_empty()
    }

    /// What a piece of its work is called.
    pub fn work_name(&self) -> &'static str {
        match self.kind {
            _ if self.run_gaps.is_some() => "runs",
            WorkKind::Jobs => "jobs",
            WorkKind::Requests => "requests",
            WorkKind::Workflows => "workflows",
        }
    }

    /// Work that comes ÷ work that all workers of a queue can do.
    pub(super) fn load(&self) -> Option<f64> {
        let Arrivals::Open { rate_hz, .. } = &self.arrivals else { return None };
        self.is_queue().then(|| rate_hz.mean * self.work_s() / f64::from(self.busy_agent_count))
    }

    /// At how many agents the coordinator would be full, if its work grew with them as recorded.
    pub fn full_at(&self) -> Option<u32> {
        let busy_ratios = &self.coordinator.as_ref()?.busy_ratios;
        let busiest = busy_ratios.iter().copied().fold(0.0, f64::max);
        let is_closed = matches!(self.arrivals, Arrivals::Closed { .. });
        let largest = self.agent_counts().last().copied()?;
        (is_closed && busiest > 0.01).then(|| (f64::from(largest) / busiest).round() as u32)
    }

    /// Roles with their weights in the swarm: by the agents that were seen, or that a workflow needs.
    pub(super) fn weights(&self) -> &[(String, u32)] {
        if self.instance_counts.is_empty() { &self.roles } else { &self.instance_counts }
    }

    /// Agents for each client, or clients for each agent: one of the two is one.
    pub(super) fn agents_and_clients(&self) -> (u32, u32) {
        let needed = self.roles.iter().map(|(_, count)| count).sum::<u32>().max(1);
        let agent_count = self.instance_counts.iter().map(|(_, count)| count).sum::<u32>();
        let Arrivals::Closed { client_counts, .. } = &self.arrivals else { return (1, 1) };
        let client_count = client_counts.last().copied().unwrap_or(1).max(1);
        match agent_count {
            0 => (needed, 1),
            _ if agent_count >= client_count => ((agent_count + client_count / 2) / client_count, 1),
            _ => (1, (client_count + agent_count / 2) / agent_count),
        }
    }

    /// Sizes of the swarm that were recorded.
    pub fn agent_counts(&self) -> Vec<u32> {
        let agent_count = self.instance_counts.iter().map(|(_, count)| count).sum::<u32>();
        match &self.arrivals {
            Arrivals::Closed { client_counts, .. } => {
                let (agents, clients) = self.agents_and_clients();
                let of_clients = client_counts.iter().map(|count| (count * agents).div_ceil(clients));
                let mut counts: Vec<u32> = of_clients.collect();
                counts.dedup();
                counts
            }
            // A worker that comes and goes has a new name each time.
            Arrivals::Open { .. } if self.is_queue() => vec![self.busy_agent_count],
            _ if agent_count > 0 => vec![agent_count],
            // Nobody was seen to wait for an agent: there are enough.
            Arrivals::Open { .. } => vec![self.busy_agent_count.saturating_mul(SPARE)],
        }
    }
}
