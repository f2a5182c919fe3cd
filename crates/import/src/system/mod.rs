//! The fourth stage: a [`System`] has the requests, the load and the limits from which the scenario is written.

mod caveats;
mod checks;
mod deck;
mod description;
mod failures;
mod hedging;
mod measured_table;
mod probes;
mod reached;
mod strain;
mod structure;
pub(crate) mod table;
mod windows;

use std::collections::{BTreeMap, BTreeSet};

use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::RateUnit;
use ceiling_scenario::{MeasuredTableFile, ReachedFile, RepetitionFile};

pub use self::caveats::{LATENCY_COUNT_MIN, REQUEST_COUNT_MIN};
pub(crate) use self::deck::Deck;
pub(crate) use self::structure::{Part, Structure};
pub(crate) use self::windows::Phase;
use crate::common::{ImportCaveat, Sample, distinct};
use crate::limits::Limits;
use crate::read::record::Record;
use crate::requests::load::{Arrivals, Load, Profile, Schedule};
use crate::requests::{Label, ModelUse, WorkKind, Workload};
use crate::summary::timeline_name;
use ceiling_search::judge::REQUESTS_FAILED;

/// The value of `agents` that stands for as many agents as open arrivals need.
pub(crate) const ASSUMED_AGENT_COUNT: u32 = 10_000;
/// The multiples of the largest recorded agent count that the scenario also simulates.
const SCALE_FACTORS: [u32; 3] = [2, 5, 10];
/// The maximum number of agents in a run.
const AGENTS_MAX: u32 = 4_000_000;
/// The lowest rate of requests that is written per second.
const PER_SECOND_HZ_MIN: f64 = 0.05;
/// Arrivals count as Poisson if their gaps have at least this coefficient of variation.
const POISSON_CV_MIN: f64 = 0.8;
/// From this coefficient of variation upward, they are too bursty for that.
const POISSON_CV_LIMIT: f64 = 1.25;

/// A system, as its recordings show it.
#[derive(Clone, Debug, PartialEq)]
pub struct System {
    /// The arrival process.
    pub arrivals: Arrivals,
    /// The kind of work that the system processes.
    pub kind: WorkKind,
    /// Always `None`: a replay keeps the durations of each request together.
    pub correlation: Option<Estimate>,
    /// The arrival rate over time, if it varies.
    pub(crate) profile: Option<Profile>,
    /// The schedule of bursts, if jobs arrive at regular intervals.
    pub(crate) schedule: Option<Schedule>,
    /// The periods that differ in their rate or their requests.
    pub(crate) phases: Vec<Phase>,
    pub(crate) replay: Replay,
    pub(crate) structure: Structure,
    pub(crate) limits: Limits,
    pub(crate) caveats: Vec<ImportCaveat>,
    pub(crate) origin: Origin,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Replay {
    /// The requests, as CSV.
    pub(crate) table: String,
    /// The text of each label.
    pub(crate) names: Vec<String>,
    pub(crate) models: BTreeMap<Label, ModelUse>,
    /// The spans that workers take from a queue.
    pub(crate) queued: Vec<Label>,
    /// Whether the requests that have failed do so in a run.
    pub(crate) has_failures: bool,
    /// Whether the table has the think times of closed-loop users.
    pub(crate) has_think_times: bool,
    pub(crate) repetition: Option<RepetitionFile>,
}

/// What the input says about itself.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Origin {
    /// The index of the recording with the highest load.
    pub(crate) peak_index: usize,
    /// The requests in progress in the busiest phase if nothing waits, for each request per second at the peak.
    pub(crate) busy_s: f64,
    pub(crate) are_runs: bool,
    pub(crate) has_queue_times: bool,
    /// Whether the system was overloaded during any recording.
    pub(crate) has_overload: bool,
    /// The number of requests for which each recorded one stands.
    pub(crate) weight: f64,
    /// Whether a sampler may have dropped traces without a sign.
    pub(crate) may_be_sampled: bool,
    pub(crate) reached: ReachedFile,
    pub(crate) frameworks: Vec<String>,
    /// The failures, losses and guesses in the input, as clauses.
    pub(crate) warnings: Vec<String>,
    /// The recorded times. Empty if they are not kept.
    pub(crate) timeline: Vec<u8>,
    /// What the latest probe has found, as a clause.
    pub(crate) probe_finding: Option<String>,
    /// The rows of a plain table, or of load tests with users.
    pub(crate) table: Option<MeasuredTableFile>,
    /// Whether that table is all of the input.
    pub(crate) is_plain_table: bool,
}

impl System {
    /// Builds the system that replays `workload`, from which the waits for `limits` have been removed. Also returns the
    /// requests that it replays.
    pub(crate) fn new(
        workload: &Workload,
        load: Load,
        mut limits: Limits,
        record: &mut Record,
    ) -> (System, Deck) {
        let requests = &workload.requests;
        let mut deck = Deck::choose(workload, &load, &limits.list, record);
        let phases = windows::phases(workload, &load, &mut deck);
        let used: BTreeSet<Label> =
            deck.nodes(requests).flat_map(|node| [node.label, node.process]).collect();
        limits.list.retain_mut(|limit| limit.subject.retain(&used));
        let structure = Structure::summarize(workload, &deck);
        let misfit = probes::misfit(workload, &mut limits);
        let probe_finding = probes::finding(workload, &limits, misfit.as_ref());
        let mut caveats = Vec::from_iter(misfit);
        caveats.extend(checks::of_input(record));
        caveats.extend(checks::backlog(record, &limits, &structure));
        caveats.extend(caveats::of(workload, &deck, &limits, &structure));
        caveats.extend(checks::failed(workload, &load, &deck, &structure));
        let failed = format!("{} of {}{REQUESTS_FAILED}", structure.failed_count, structure.request_count);
        let has_failures = structure.failed_count > 0 && workload.kind != WorkKind::Requests;
        let losses = has_failures.then_some(failed).into_iter().chain(record.losses());
        let origin = Origin {
            peak_index: load.peak_index,
            busy_s: windows::busy_s(&phases, &deck, &structure.latencies),
            are_runs: workload.are_runs,
            has_queue_times: workload.has_queue_times,
            has_overload: deck.strains.iter().any(|strain| strain.is_overloaded),
            weight: workload.recordings[load.peak_index].weight,
            may_be_sampled: workload.kind == WorkKind::Workflows
                && !record.is_unsampled
                && workload.real().iter().any(|recording| !recording.is_sampled()),
            reached: reached::measure(workload, &load, &limits, &structure, &caveats),
            frameworks: record.frameworks.iter().map(|name| (*name).to_owned()).collect(),
            warnings: losses.chain(record.warnings.iter().cloned()).collect(),
            timeline: Vec::new(),
            probe_finding,
            table: measured_table::of_tests(workload, &limits).filter(|_| record.open_questions.is_empty()),
            is_plain_table: false,
        };
        let replay = Replay {
            table: table::csv(requests, &deck, &limits.list),
            names: requests.labels.texts().to_vec(),
            models: requests.models.clone(),
            queued: distinct(deck.nodes(requests).filter(|node| node.is_queued).map(|node| node.label)),
            has_failures: deck.replays_failures,
            has_think_times: load.is_closed() && load.has_sessions,
            repetition: workload.repetition,
        };
        let system = System {
            arrivals: load.arrivals,
            kind: workload.kind,
            correlation: None,
            profile: load.profile,
            schedule: load.schedule,
            phases,
            replay,
            structure,
            limits,
            caveats,
            origin,
        };
        (system, deck)
    }

    /// Whether some phases replay other requests than the first.
    pub(crate) fn has_windows(&self) -> bool {
        self.phases.iter().any(|phase| phase.window > 0)
    }

    /// Returns the schedule if it approximates irregular batches.
    pub(crate) fn batches(&self) -> Option<Schedule> {
        self.schedule.filter(|schedule| schedule.batch_sizes.is_some())
    }

    /// Returns the number of requests, if they were all started together and so have no arrival rate.
    pub fn backlog(&self) -> Option<usize> {
        Some(self.schedule.filter(|schedule| schedule.is_backlog())?.job_count)
    }

    /// Returns the observed durations, each sample with its name: that of a job, or `request`.
    pub fn times(&self) -> impl Iterator<Item = (&str, &Sample)> {
        let of_jobs = self.structure.jobs.iter().map(|(name, seconds)| (name.as_str(), seconds));
        of_jobs.chain(self.structure.jobs.is_empty().then_some(("request", &self.structure.latencies)))
    }

    /// Returns the mean latency of a request without waits, in seconds.
    pub fn round_s(&self) -> Option<f64> {
        Some(self.structure.latency.mean)
    }

    /// Returns the requests that are in progress in the busiest phase if nothing waits, at a peak of `rate_hz`.
    pub fn requests_at_once(&self, rate_hz: f64) -> f64 {
        rate_hz * self.origin.busy_s
    }

    /// Returns `true` if the system has a resource that can saturate: a limit that was found or given.
    pub fn can_be_full(&self) -> bool {
        !self.limits.is_empty()
    }

    /// Returns the limits or failures that a plan takes from the latest probe, as a clause.
    pub fn probe_finding(&self) -> Option<&str> {
        self.origin.probe_finding.as_deref()
    }

    /// Returns `true` if the system is a job queue with workers.
    pub fn is_queue(&self) -> bool {
        self.kind == WorkKind::Jobs && self.is_open()
    }

    /// Returns `true` if the workload is open: work arrives regardless of the work in progress.
    pub fn is_open(&self) -> bool {
        matches!(self.arrivals, Arrivals::Open { .. })
    }

    /// Returns the scenario key of the open arrival process: `poisson` or `gamma`.
    pub(crate) fn process(&self) -> &'static str {
        match self.arrivals {
            Arrivals::Open { gap_cv, .. } if !(POISSON_CV_MIN..POISSON_CV_LIMIT).contains(&gap_cv) => "gamma",
            _ => "poisson",
        }
    }

    /// Returns the `--set` override that multiplies the load by `times`, or `None` for a closed workload.
    pub fn more_work_setting(&self, times: f64) -> Option<String> {
        if let Some(schedule) = self.schedule {
            let key = if schedule.is_backlog() { "backlog.jobs" } else { "arrivals.bursts.count" };
            return Some(format!("workload.{key}={:.0}", times * schedule.job_count as f64));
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

    /// Returns the agent counts that the scenario simulates: the recorded ones, and multiples for users and the workers of jobs.
    pub(crate) fn compared_counts(&self) -> Vec<u32> {
        let counts = self.agent_counts();
        let largest = counts.last().copied().unwrap_or(1);
        let are_compared = !self.is_open() || self.is_queue() && self.limits.of_agents().is_some();
        let multiples =
            SCALE_FACTORS.iter().filter(|_| are_compared).map(|times| largest.saturating_mul(*times));
        distinct(counts.into_iter().chain(multiples).map(|count| count.min(AGENTS_MAX)))
    }

    /// Returns the unit in which a rate of about `hz` is written. Requests are per second unless they are rare.
    pub(crate) fn rate_unit(&self, hz: f64) -> RateUnit {
        RateUnit::fitting(if self.kind != WorkKind::Jobs && hz >= PER_SECOND_HZ_MIN { 1.0 } else { hz })
    }

    /// Returns the agent counts of the recordings: their users, or their workers.
    pub fn agent_counts(&self) -> Vec<u32> {
        let workers = self.limits.of_agents().map(|limit| limit.supply.amount() as u32);
        match &self.arrivals {
            Arrivals::Closed { client_counts, .. } => client_counts.clone(),
            Arrivals::Open { .. } => vec![workers.unwrap_or(ASSUMED_AGENT_COUNT)],
        }
    }

    /// Returns the name and the contents of the file with the recorded times, which belongs next to the table `table_name`.
    pub fn timeline(&self, table_name: &str) -> Option<(String, &[u8])> {
        (!self.origin.timeline.is_empty()).then(|| (timeline_name(table_name), &self.origin.timeline[..]))
    }
}
