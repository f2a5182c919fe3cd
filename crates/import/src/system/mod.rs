//! The fourth stage: a [`System`] is the fitted model of a recorded system, from which the scenario is written.

pub(crate) mod jobs;
pub(crate) mod load_tests;
pub(crate) mod replay;

use std::ops::Range;

use ceiling_numbers::{RateUnit, counted_ungrouped};
use ceiling_study::analysis::Estimate;

use self::jobs::{Epochs, FittedStep, NamedSample};
pub(crate) use self::load_tests::TestedServer;
use self::replay::{ASSUMED_AGENT_COUNT, Caveat, Replayed};
use crate::common::{Sample, duration, listed};
use crate::limits::hosted::FittedServer;
use crate::requests::Gaps;
use crate::requests::load::{Arrivals, Profile, Schedule};

/// The kind of work that a system processes.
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
    /// Formats a count with this kind's noun, such as "3 jobs".
    fn counted(self, count: usize) -> String {
        let noun = match self {
            WorkKind::Workflows => "workflow",
            WorkKind::Jobs => "job",
            WorkKind::Requests => "request",
        };
        counted_ungrouped(count, noun)
    }
}

/// A system, as fitted to its recordings.
#[derive(Clone, Debug, PartialEq)]
pub struct System {
    /// The arrival process.
    pub arrivals: Arrivals,
    /// The arrival rate over time, if it varies.
    pub(crate) profile: Option<Profile>,
    /// The schedule of bursts, if jobs arrive at regular intervals.
    pub(crate) schedule: Option<Schedule>,
    pub(crate) steps: Vec<FittedStep>,
    /// For each kind of workflow, the range of its steps and its fraction of all workflows.
    pub(crate) kinds: Vec<(Range<usize>, f64)>,
    /// The roles, each with the number of its agents that one workflow needs concurrently.
    pub(crate) roles: Vec<(String, u32)>,
    pub(crate) samples: Vec<NamedSample>,
    /// The recorded requests and their limits, if the input has spans or transcripts. The system then has no steps.
    pub(crate) replay: Option<Box<Replayed>>,
    /// The server, if the input has load tests. The system then has no steps.
    pub(crate) server: Option<TestedServer>,
    /// The factor by which work slowed down under load, if the scenario does not explain it.
    pub(crate) slowdown: Option<f64>,
    /// The delays between jobs, if the jobs were grouped into runs.
    pub(crate) run_gaps: Option<Gaps>,
    /// The number of distinct workers, or 0 if a job names none.
    pub(crate) instance_count: u32,
    /// The peak number of agents or workers that were present at the same time.
    pub(crate) busy_agent_count: u32,
    /// The kind of work that the system processes.
    pub kind: WorkKind,
    /// Whether the input records when jobs were queued.
    pub(crate) has_queue_times: bool,
    pub(crate) modeled_fraction: f64,
    pub(crate) is_whole: bool,
    pub(crate) work_count: usize,
    pub(crate) failure_ratio: f64,
    /// The mean time from the start of a workflow's first step to the end of its last.
    pub(crate) round_s: Option<f64>,
    /// The correlation between the step durations within a workflow.
    pub correlation: Option<Estimate>,
    pub(crate) epochs: Option<Epochs>,
}

/// If the agent count is unknown, the scenario uses this multiple of the observed peak, so that agents are not the
/// bottleneck.
pub(crate) const SPARE_AGENT_FACTOR: u32 = 20;

/// The multiples of the largest recorded agent count that the scenario also simulates.
const SCALE_FACTORS: [u32; 3] = [2, 5, 10];
/// The maximum number of agents in a run.
const AGENTS_MAX: u32 = 4_000_000;
/// The lowest rate of requests that is written per second.
const PER_SECOND_HZ_MIN: f64 = 0.05;

impl System {
    /// Creates a system with the given arrivals and no steps.
    pub(crate) fn without_steps(kind: WorkKind, arrivals: Arrivals) -> System {
        System {
            arrivals,
            kind,
            profile: None,
            schedule: None,
            steps: Vec::new(),
            kinds: Vec::new(),
            roles: Vec::new(),
            samples: Vec::new(),
            replay: None,
            server: None,
            slowdown: None,
            run_gaps: None,
            instance_count: 0,
            busy_agent_count: 1,
            has_queue_times: false,
            modeled_fraction: 1.0,
            is_whole: true,
            work_count: 0,
            failure_ratio: 0.0,
            round_s: None,
            correlation: None,
            epochs: None,
        }
    }

    /// Makes an open workload arrive in batches.
    pub(crate) fn set_batches(&mut self, batches: Schedule) {
        if let Arrivals::Open { rate_hz, .. } = &mut self.arrivals {
            let mean = batches.job_count as f64 / batches.every_s;
            *rate_hz = Estimate { mean, half_width: None, count: batches.burst_count };
            self.schedule = Some(batches);
        }
    }

    /// Returns the schedule if it approximates irregular batches.
    pub(crate) fn batches(&self) -> Option<Schedule> {
        self.schedule.filter(|schedule| schedule.batch_sizes.is_some())
    }

    pub(crate) fn step_s(&self, step: usize) -> f64 {
        self.samples[self.steps[step].sample].seconds.mean_s()
    }

    /// Returns the warnings of the import, each of which starts a line.
    pub fn warning(&self) -> Option<String> {
        if let Some(replayed) = &self.replay {
            let warnings = replayed.caveats.iter().filter(|caveat| caveat.about.is_none());
            return warnings.map(Caveat::text).reduce(|all, one| format!("{all}\n{one}"));
        }
        if let Some(server) = &self.server {
            return server.doubts.iter().cloned().reduce(|all, one| format!("{all}\n{one}"));
        }
        let longer_pct = 100.0 * (self.slowdown? - 1.0);
        Some(format!(
            "Warning: the scenario is probably missing a shared resource, so it may overestimate ceilings above \
             the recorded load.\n\
             Some work took {longer_pct:.0} % longer under load, and no detected limit explains this.\n\
             Unless the work itself is heavier at busy times, look for a lock, pool or server, and add \
             it as a `[[resource]]`."
        ))
    }

    /// Returns the mean total duration of a workflow's steps, in seconds.
    pub(crate) fn work_s(&self) -> f64 {
        let of_kinds = self
            .kinds
            .iter()
            .flat_map(|(steps, fraction)| steps.clone().map(move |step| fraction * self.step_s(step)));
        of_kinds.sum()
    }

    /// Returns the observed step durations, each sample with its column name. A replay has one sample, `request`.
    pub fn times(&self) -> impl Iterator<Item = (&str, &Sample)> {
        self.samples.iter().map(|sample| (sample.name.as_str(), &sample.seconds))
    }

    /// Returns the mean time from the start of a workflow's first step to the end of its last, in seconds.
    pub fn round_s(&self) -> Option<f64> {
        self.round_s
    }

    /// Summarizes the work, the roles and the arrivals in one sentence.
    pub fn sentence(&self) -> String {
        let workflows = match (&self.run_gaps, self.kinds.len()) {
            (None, _) => self.kind.counted(self.work_count),
            (_, 1) => format!(
                "{} of {}",
                counted_ungrouped(self.work_count, "run"),
                counted_ungrouped(self.steps.len(), "job")
            ),
            (_, count) => format!("{} of {count} kinds", counted_ungrouped(self.work_count, "run")),
        };
        let client = if self.is_replay() { "user" } else { "client" };
        let arrivals = match &self.arrivals {
            Arrivals::Closed { client_counts, .. } if client_counts[..] == [1] => {
                format!("1 {client} sends requests in a closed loop")
            }
            Arrivals::Closed { client_counts, .. } => {
                format!("{} {client}s send requests in a closed loop", listed(client_counts))
            }
            Arrivals::Open { .. }
                if let Some(Schedule { job_count, every_s, burst_count, .. }) = self.batches() =>
            {
                format!(
                    "work arrives in {burst_count} batches of about {job_count}, one every {}",
                    duration(every_s)
                )
            }
            Arrivals::Open { rate_hz, busiest_hz, .. } => {
                let unit = self.rate_unit(busiest_hz.unwrap_or(rate_hz.mean));
                let peak = busiest_hz.map(|hz| format!(" (peak: {})", unit.format(hz)));
                format!("the mean arrival rate is {}{}", unit.format(rate_hz.mean), peak.unwrap_or_default())
            }
        };
        if let Some(replayed) = &self.replay {
            return format!(
                "{}, of which {} failed; {arrivals}.",
                counted_ungrouped(self.work_count, "request"),
                replayed.structure.failed_count
            );
        }
        if self.server.is_some() {
            return format!("{workflows}; {arrivals}.");
        }
        if self.is_queue() {
            let workers = counted_ungrouped(self.busy_agent_count, "worker");
            return format!("{workflows}, served from a queue by {workers}; {arrivals}.");
        }
        let steps = counted_ungrouped(self.steps.len(), "step");
        let roles: Vec<&str> = self.roles.iter().map(|(role, _)| role.as_str()).collect();
        format!("{workflows} of {steps}, run by {}; {arrivals}.", roles.join(", "))
    }

    /// The self-hosted models that were fitted.
    pub(crate) fn fitted_servers(&self) -> impl Iterator<Item = &FittedServer> {
        let of_spans = self.replay.iter().flat_map(|replayed| &replayed.servers);
        self.server.iter().filter_map(TestedServer::fitted).chain(of_spans)
    }

    /// Returns `true` if the system has a resource that can saturate: workers, or a limit that was found or given.
    pub fn can_be_full(&self) -> bool {
        self.is_queue()
            || self.server.as_ref().is_some_and(|server| server.limit.is_some() || server.fitted().is_some())
            || self.replay.as_ref().is_some_and(|one| one.has_limits())
    }

    /// Returns `true` if the scenario replays recorded requests, as it does for spans, transcripts and load tests.
    #[doc(hidden)]
    pub fn is_replay(&self) -> bool {
        self.replay.is_some() || self.server.is_some()
    }

    /// Returns `true` if the system is a job queue with workers.
    pub fn is_queue(&self) -> bool {
        self.kind == WorkKind::Jobs
    }

    /// Returns `true` if the workload is closed and has a single step, so each agent runs its own tasks. Other work is
    /// assigned to any idle agent.
    pub(crate) fn is_task(&self) -> bool {
        self.steps.len() == 1 && !self.is_open() && !self.is_queue()
    }

    /// Returns `true` if the workload is open: work arrives regardless of the work in progress.
    pub fn is_open(&self) -> bool {
        matches!(self.arrivals, Arrivals::Open { .. })
    }

    /// Returns the scenario key of the open arrival process: `poisson` or `gamma`.
    pub(crate) fn process(&self) -> &'static str {
        match self.arrivals {
            Arrivals::Open { gap_cv, .. } if !(0.8..1.25).contains(&gap_cv) => "gamma",
            _ => "poisson",
        }
    }

    /// Returns the `--set` override that multiplies the load by `times`, or `None` for a closed workload.
    pub fn more_work_setting(&self, times: f64) -> Option<String> {
        if let Some(schedule) = self.schedule {
            return Some(format!("workload.arrivals.bursts.count={:.0}", times * schedule.job_count as f64));
        }
        let hz = self.scenario_rate_hz()?;
        // Keep the unit of the report, unless a reduced rate would lose digits in it.
        let unit = self.rate_unit(hz * times.min(1.0));
        Some(format!("workload.arrivals.{}.rate={}", self.process(), unit.format(times * hz)))
    }

    /// Returns the arrival rate of an open workload, at its peak if the rate varies.
    pub(crate) fn scenario_rate_hz(&self) -> Option<f64> {
        let Arrivals::Open { rate_hz, busiest_hz, .. } = &self.arrivals else { return None };
        Some(busiest_hz.unwrap_or(rate_hz.mean))
    }

    /// Returns `true` if the input does not reveal the agent count, so the scenario assumes that there are always
    /// enough agents.
    pub(crate) fn assumes_agents(&self) -> bool {
        self.is_open() && !self.is_queue() && self.instance_count == 0
    }

    /// Returns the plural noun for the system's units of work, such as "jobs".
    pub fn work_name(&self) -> &'static str {
        match self.kind {
            _ if self.run_gaps.is_some() => "runs",
            _ if self.replay.is_some() => "requests",
            WorkKind::Jobs => "jobs",
            WorkKind::Requests => "requests",
            WorkKind::Workflows => "workflows",
        }
    }

    /// Returns the offered load of a job queue as a fraction of its workers' capacity.
    pub(crate) fn load(&self) -> Option<f64> {
        let Arrivals::Open { rate_hz, .. } = &self.arrivals else { return None };
        self.is_queue().then(|| rate_hz.mean * self.work_s() / f64::from(self.busy_agent_count))
    }

    /// Returns the number of closed-loop users at which the CPU of a process would saturate, if it is a known limit.
    pub fn full_at(&self) -> Option<u32> {
        let Arrivals::Closed { think, .. } = &self.arrivals else { return None };
        let replayed = self.replay.as_ref()?;
        Some((replayed.cpu_capacity_hz()? * (replayed.structure.latency.mean + think.mean_s())).round() as u32)
    }

    /// Returns the agents per client and the clients per agent. At least one of the two is 1.
    pub(crate) fn agents_and_clients(&self) -> (u32, u32) {
        let needed = self.roles.iter().map(|(_, count)| count).sum::<u32>().max(1);
        let agent_count = self.instance_count;
        let Arrivals::Closed { client_counts, .. } = &self.arrivals else { return (1, 1) };
        let client_count = client_counts.last().copied().unwrap_or(1).max(1);
        match agent_count {
            0 => (needed, 1),
            _ if agent_count >= client_count => ((agent_count + client_count / 2) / client_count, 1),
            _ => (1, (client_count + agent_count / 2) / agent_count),
        }
    }

    /// Returns the agent counts that the scenario simulates: the recorded ones, and multiples if they change anything.
    pub(crate) fn compared_counts(&self) -> Vec<u32> {
        let mut counts = self.agent_counts();
        let largest = counts.last().copied().unwrap_or(1);
        // In an open workload without a job queue, no work waits for an agent.
        let factors = SCALE_FACTORS.iter().filter(|_| self.is_queue() || !self.is_open());
        counts.extend(factors.map(|times| largest.saturating_mul(*times)));
        counts.iter_mut().for_each(|count| *count = AGENTS_MAX.min(*count));
        counts.dedup();
        counts
    }

    /// Returns the unit in which a rate of about `hz` is written. Requests are per second unless they are rare.
    pub(crate) fn rate_unit(&self, hz: f64) -> RateUnit {
        RateUnit::fitting(if self.is_replay() && hz >= PER_SECOND_HZ_MIN { 1.0 } else { hz })
    }

    /// Returns the agent counts of the recordings.
    pub fn agent_counts(&self) -> Vec<u32> {
        let agent_count = self.instance_count;
        match &self.arrivals {
            Arrivals::Closed { client_counts, .. } => {
                let (agents, clients) = self.agents_and_clients();
                let of_clients = client_counts.iter().map(|count| (count * agents).div_ceil(clients));
                let mut counts: Vec<u32> = of_clients.collect();
                counts.dedup();
                counts
            }
            Arrivals::Open { .. } if let Some(replayed) = &self.replay => {
                vec![replayed.worker_count().unwrap_or(ASSUMED_AGENT_COUNT)]
            }
            Arrivals::Open { .. } if self.server.is_some() => vec![ASSUMED_AGENT_COUNT],
            // Use the peak number of workers, because a worker that restarts may get a new name.
            Arrivals::Open { .. } if self.is_queue() => vec![self.busy_agent_count],
            _ if agent_count > 0 => vec![agent_count],
            // No work was observed to wait for an agent, so provide more than enough.
            Arrivals::Open { .. } => vec![self.busy_agent_count.saturating_mul(SPARE_AGENT_FACTOR)],
        }
    }
}
