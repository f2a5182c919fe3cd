//! The requests of an input, whatever its format.

use ceiling_scenario::RepetitionFile;
use serde::{Deserialize, Serialize};

use super::jobs::Jobs;
use super::labels::Labels;
use super::load::{Arrivals, Schedule};
use super::recording::Recording;
use super::request::Requests;
use super::tree::TreeBuilder;
use super::{cached_answers, own_clocks, probe, runs, sampling, unanswered, unlike, users, workflow};
use crate::error::ImportError;
use crate::read::record::{FileSampling, LeftOut, LoadTest, Record, Span, SpanKind};

/// The ends of a recording cut off fewer spans than this fraction.
const LOST_RATIO_MAX: f64 = 0.25;
/// If a higher percentage of the model calls take no time, the timestamps may be too coarse.
const UNTIMED_PCT_MAX: usize = 10;

/// The kind of work that a system processes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum WorkKind {
    /// Workflows of agents.
    #[default]
    Workflows,
    /// Jobs that wait in a queue for a worker.
    Jobs,
    /// Requests of a load test.
    Requests,
}

/// The requests in spans, transcripts, job logs or load tests.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Workload {
    pub(crate) kind: WorkKind,
    pub(crate) requests: Requests,
    /// Their workflows refer to `requests`. The load tests among them come last.
    pub(crate) recordings: Vec<Recording>,
    /// The summaries from which the requests of load tests are made.
    #[serde(skip)]
    pub(crate) tests: Vec<LoadTest>,
    /// How often the input of a request repeats that of a recent one.
    #[serde(skip)]
    pub(crate) repetition: Option<RepetitionFile>,
    /// Whether a request consists of the jobs of a run.
    pub(crate) are_runs: bool,
    /// Whether a job log says when its jobs were queued.
    pub(crate) has_queue_times: bool,
    /// Why an unknown part of the requests is missing, as a clause.
    pub(crate) gap: Option<String>,
}

impl Workload {
    /// Takes the spans, jobs or load tests of `record`.
    pub(crate) fn from_record(record: &mut Record) -> Result<Workload, ImportError> {
        if record.spans.is_empty() {
            return Ok(Workload::from_load_tests(record));
        }
        if record.has_jobs_beside_probe {
            let help = "use the log alone, or record the traces of the application";
            let message = "a probe cannot be combined with a job log";
            return Err(ImportError::file(record.formats.join(", "), message, help));
        }
        let are_jobs = record.spans.iter().all(|span| span.kind == SpanKind::Job);
        let mut workload = Workload {
            kind: if are_jobs { WorkKind::Jobs } else { WorkKind::Workflows },
            repetition: std::mem::take(&mut record.inputs).repetition(&record.spans),
            are_runs: are_jobs && runs::join(record),
            has_queue_times: are_jobs && record.spans.iter().any(|span| span.queued_ns.is_some()),
            ..Workload::default()
        };
        workload.add_requests(record);
        if record.has_too_few_usable() {
            return Err(ImportError::HardlyUsed { counts: record.counts_with_times() });
        }
        let mut workflows = workload.recordings.iter().flat_map(|one| &one.workflows);
        if record.used_count() == 0 || workflows.all(|one| one.end_ns == one.began_ns) {
            return Err(ImportError::NothingUsed { counts: record.counts_with_times() });
        }
        let lost_ratio = record.count_of(LeftOut::Unfinished) as f64 / record.read_count as f64;
        let is_scaled = workload.recordings.iter().any(Recording::is_sampled);
        if record.sampling.values().any(|file| file.lacks_ratio() || file.has_other_sampler && !is_scaled) {
            workload.gap = Some("the traces were sampled, but do not say at which rate".to_owned());
        } else if lost_ratio > LOST_RATIO_MAX {
            let pct = 100.0 * lost_ratio;
            workload.gap = Some(format!("{pct:.0} % of the spans belong to requests that are incomplete"));
        }
        unanswered::rename(&mut workload.requests, record);
        unlike::remove(&mut workload, record);
        workload.mark_tests(record);
        workload.requests.assign(&workload.recordings);
        workload.warn_of_gaps(record);
        Ok(workload)
    }

    fn add_requests(&mut self, record: &mut Record) {
        users::join_conversations(record);
        let mut spans = workflow::prepared_spans(record);
        record.sort_details();
        sampling::find_callers(&spans, record);
        let is_complete = |span: &Span| {
            record.probe_clients.contains_key(&span.file)
                || record.sampling.get(&span.file).is_some_and(FileSampling::is_complete)
        };
        record.is_unsampled = record.has_whole_sessions
            || spans.chunk_by(|one, next| one.file == next.file).all(|run| is_complete(&run[0]));
        probe::remove_own_spans(&mut spans, record);
        cached_answers::remove(&mut spans, record);
        own_clocks::line_up(&mut spans, record);
        let file_weights = sampling::equalize(&mut spans, record);
        let details = std::mem::take(&mut record.details);
        let is_multiple =
            |tick: &i64| spans.iter().all(|span| span.start_ns % tick == 0 && span.end_ns % tick == 0);
        let requests = &mut self.requests;
        requests.tick_ns =
            [1_000_000_000, 100_000_000, 10_000_000, 1_000_000].into_iter().find(is_multiple).unwrap_or(0);
        requests.labels = Labels::new(&spans, record.is_anonymous);
        requests.nodes.reserve(spans.len());
        requests.session_starts_ns = std::mem::take(&mut record.session_starts_ns);
        let jobs = (self.kind == WorkKind::Jobs).then(|| Jobs::new(&spans, &details, record));
        let builder = TreeBuilder::new(if jobs.is_some() { &[] } else { &spans }, &details, record);
        builder.awaited.remove_unbegun(&mut spans, record);
        let names = std::mem::take(&mut record.names);
        let clients = record.probe_clients.clone();
        let mut weights = Vec::new();
        let workflows = workflow::by_recording(&spans, record, |trace| {
            match &jobs {
                Some(jobs) => jobs.add(trace, &names, requests),
                None => builder.add(trace, &names, requests),
            }
            weights.resize(requests.list.len(), file_weights.get(&trace[0].file).copied().unwrap_or(1.0));
            requests.last_workflow(trace.len(), clients.get(&trace[0].file).copied())
        });
        record.names = names;
        record.skip_all(LeftOut::Twice, builder.duplicate_count.get());
        if let count @ 1.. = builder.differing_count.get() {
            record.warn(format!(
                "{count} model calls have nested spans whose tokens disagree, and the inner count applies"
            ));
        }
        drop(spans);
        let all = workflow::recordings_of(workflows, record);
        let are_batches = self.kind == WorkKind::Jobs && Schedule::of_jobs(&all).is_some();
        self.recordings =
            if are_batches { all } else { all.into_iter().flat_map(Recording::split_at_pauses).collect() };
        for recording in &mut self.recordings {
            recording.is_whole = record.has_whole_sessions;
            recording.weight =
                recording.workflows.first().map_or(1.0, |first| weights[first.request as usize]);
        }
    }

    /// Marks the recordings that test the system, and are not its real load: probes, and closed loops beside open arrivals.
    fn mark_tests(&mut self, record: &mut Record) {
        let are_queued = self.are_queued();
        let users = |one: &Recording| match Arrivals::infer(std::slice::from_ref(one), are_queued) {
            Arrivals::Closed { client_counts, .. } => client_counts.last().copied(),
            Arrivals::Open { .. } => None,
        };
        for recording in &mut self.recordings {
            recording.user_count = recording.probe_clients().or_else(|| users(recording));
        }
        if self.recordings.iter().all(Recording::is_probe) {
            return record.warn("the input has only a probe, so the durations and tokens are those of its mock model; add a recording of real requests");
        }
        let has_open = self.recordings.len() > 1
            && self.recordings.iter().any(|one| one.user_count.is_none() && one.is_long());
        for recording in &mut self.recordings {
            let users = recording.user_count.filter(|_| has_open && recording.is_long());
            recording.is_test = users.is_some() || recording.is_probe();
            if let Some(count) = users.filter(|_| !recording.is_probe()) {
                record.warn(format!(
                    "a recording of {count} users who wait for their responses is read as a load test; it shows limits, but not today's load"
                ));
            }
        }
        self.recordings.sort_by_key(|one| one.is_test);
    }

    /// Warns of what only some model calls lack. If all lack tokens, the scenario says so.
    fn warn_of_gaps(&self, record: &mut Record) {
        let calls = || self.requests.nodes.iter().filter(|node| node.is_answer());
        let all = calls().count();
        let untimed = calls().filter(|call| call.recorded_ns() == 0).count();
        let uncounted = calls().filter(|call| call.all_tokens() == 0.0).count();
        if (1..all).contains(&uncounted) {
            record.warn(format!("{uncounted} of {all} model calls have no token counts, and count as none"));
        }
        if 100 * untimed > UNTIMED_PCT_MAX * all {
            let what = format!("{untimed} of {all} model calls take no time");
            record.warn(what + "; the timestamps may be too coarse");
        }
    }

    /// Whether the work is known to come from a queue, so that it is never tested for closed-loop users.
    pub(crate) fn are_queued(&self) -> bool {
        self.has_queue_times || self.are_runs
    }

    /// The recordings of the real load.
    pub(crate) fn real(&self) -> &[Recording] {
        &self.recordings[..self.recordings.partition_point(|one| !one.is_test)]
    }

    /// Takes the fraction of the traces that were kept, unless the spans state it.
    pub(crate) fn set_sampled(&mut self, ratio: f64) {
        let is_unstated = |one: &&mut Recording| one.weight == 1.0 && !one.is_probe();
        self.recordings.iter_mut().filter(is_unstated).for_each(|one| one.weight = 1.0 / ratio);
        self.requests.assign(&self.recordings);
        self.gap = None;
    }
}
