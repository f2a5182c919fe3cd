//! The two formats of job logs. Any file with times may fit them, so every other format takes precedence.

use super::json_jobs::{JobKeys, is_job};
use super::{Reader, Tables};
use crate::read::fields::entries;

pub(super) const GITHUB: &Reader = &Reader {
    is_generic: true,
    ..Reader::new(
        "github",
        "GitHub Actions jobs",
        &[&["jobs.0.started_at", "jobs.0.completed_at"], &["total_count", "jobs"], &["run_id", "started_at"]],
        |_| Box::<JobKeys>::default(),
    )
};

pub(super) const READER: &Reader = &Reader {
    fits: |document, options| {
        entries(document, &["jobs"]).first().is_some_and(|job| is_job(job, &options.columns))
    },
    is_generic: true,
    tables: Tables::Jobs,
    ..Reader::new("jobs", "job log", &[], |_| Box::<JobKeys>::default())
};
