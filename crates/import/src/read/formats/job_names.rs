//! The common column names of job logs.

use JobColumn::{Duration, Ended, Kind, Outcome, Parent, Queued, Started, Wait, Worker};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum JobColumn {
    Queued,
    Started,
    Ended,
    Wait,
    Duration,
    Worker,
    Kind,
    Parent,
    Outcome,
}

/// A column mapping from the command line, such as `started=began_at`.
pub(crate) type NamedColumn = (JobColumn, String);

impl JobColumn {
    pub(super) const ALL: [JobColumn; 9] =
        [Queued, Started, Ended, Wait, Duration, Worker, Kind, Parent, Outcome];

    /// The recognized names, most common first.
    pub(super) fn usual_names(self) -> impl Iterator<Item = &'static str> {
        USUAL_NAMES
            .iter()
            .filter(move |(column, _)| *column == self)
            .flat_map(|(_, names)| names.iter().copied())
    }

    /// The name on the command line.
    pub(super) fn name(self) -> &'static str {
        self.usual_names().next().unwrap_or_default()
    }

    /// Whether the column holds a name, as opposed to a time.
    pub(super) fn is_text(self) -> bool {
        matches!(self, Worker | Kind | Parent | Outcome)
    }
}

pub(crate) fn job_column(name: &str) -> Option<JobColumn> {
    JobColumn::ALL.into_iter().find(|column| column.name() == name)
}

pub(crate) fn job_column_names() -> [&'static str; 9] {
    JobColumn::ALL.map(JobColumn::name)
}

/// The recognized names of each column.
const USUAL_NAMES: &[(JobColumn, &[&str])] = &[
    (
        Queued,
        &[
            "queued",
            "queued_at",
            "created",
            "created_at",
            "submitted",
            "submitted_at",
            "submit_time",
            "submit",
            "queued_dttm",
            "enqueued",
            "enqueued_at",
            "arrived",
            "arrived_at",
            "arrival",
            "received",
            "scheduled_at",
            "eingereiht",
            "eingang",
            "eingegangen",
            "erstellt",
            "angelegt",
        ],
    ),
    (
        Started,
        &[
            "started",
            "started_at",
            "start",
            "start_time",
            "began",
            "began_at",
            "begin",
            "begin_time",
            "starttime",
            "start_date",
            "picked_up_at",
            "beginn",
            "begonnen",
        ],
    ),
    (
        Ended,
        &[
            "ended",
            "ended_at",
            "end",
            "end_time",
            "finished",
            "finished_at",
            "completed",
            "completed_at",
            "finish_time",
            "endtime",
            "end_date",
            "done_at",
            "stopped_at",
            "ende",
            "fertig",
            "beendet",
            "time",
            "timestamp",
            "t",
        ],
    ),
    (
        Wait,
        &[
            "wait",
            "waited",
            "wait_time",
            "queue_time",
            "queue_duration",
            "queued_duration",
            "queued_for",
            "latency_queue",
        ],
    ),
    (
        Duration,
        &[
            "duration",
            "runtime",
            "run_time",
            "elapsed",
            "elapsed_time",
            "elapsed_raw",
            "service_time",
            "took",
            "execution_time",
            "work",
            "dauer",
            "laufzeit",
        ],
    ),
    (
        Worker,
        &[
            "worker",
            "worker_id",
            "worker_name",
            "runner",
            "runner_name",
            "agent",
            "agent_name",
            "host",
            "hostname",
            "machine",
            "node",
            "nodelist",
            "executor",
            "assignee",
            "rechner",
        ],
    ),
    (
        Kind,
        &[
            "kind",
            "type",
            "job_type",
            "task_type",
            "name",
            "job_name",
            "task",
            "task_name",
            "job",
            "stage",
            "art",
            "task_id",
            "step",
        ],
    ),
    (
        Parent,
        &[
            "parent",
            "parent_id",
            "run",
            "run_id",
            "dag_run_id",
            "build_id",
            "workflow",
            "workflow_id",
            "pipeline",
            "pipeline_id",
            "batch",
            "trace_id",
            "group",
        ],
    ),
    (Outcome, &["outcome", "status", "state", "conclusion", "result", "success", "zustand", "ergebnis"]),
];

/// The recognized names of a separate date column for each timestamp.
pub(super) const DATE_NAMES: [(JobColumn, &[&str]); 3] = [
    (Queued, &["queued_date", "created_date", "submit_date", "submitted_date", "date", "datum", "day"]),
    (Started, &["start_date", "started_date", "begin_date", "startdatum", "date", "datum", "day"]),
    (Ended, &["end_date", "ended_date", "finish_date", "enddatum", "date", "datum", "day"]),
];

/// The recognized names of the job ID that other jobs refer to as their parent.
pub(super) const JOB_IDS: [&str; 4] = ["id", "job_id", "uuid", "task_id"];

/// GitHub's column for the attempt of a run. Each attempt is a run of its own.
pub(super) const ATTEMPT: &str = "run_attempt";

/// Airflow's column for the pipeline that a run belongs to.
pub(super) const PIPELINE: &str = "dag_id";
