//! The input formats. Each file maps the fields of one tool; a new format is a file and a line in [`READERS`].

mod aiperf;
mod atif;
mod claude;
mod codex;
mod event_log;
mod format;
mod generated;
mod guidellm;
mod jaeger;
mod jmeter;
mod job_columns;
mod job_names;
mod job_numbers;
mod job_units;
mod jobs;
mod json_jobs;
mod k6;
mod langfuse;
mod langsmith;
mod lifecycle;
mod litellm;
mod load_timeline;
mod load_totals;
mod locust;
mod mlflow;
mod openhands;
mod otel;
mod otlp_line;
mod phoenix;
mod reader;
mod request_log;
mod request_records;
mod rows;
pub(crate) mod scaling_table;
mod vllm;
mod weka;
mod zipkin;

pub use self::format::Format;
pub(crate) use self::job_columns::is_job_column;
pub(crate) use self::job_names::{NamedColumn, job_column, job_column_names};
pub(crate) use self::job_numbers::{DecimalMarks, decimal_marks};
pub(crate) use self::jobs::{Dates, is_job_log, is_request_log, read_jobs};
pub(crate) use self::json_jobs::{READER as JOBS, is_request};
pub(crate) use self::otel::{READER as OTLP, add_otlp_span, otlp_origin};
pub(crate) use self::otlp_line::add_otlp_line;
pub(crate) use self::reader::{Layout, Parser, ReadLines, ReadOptions, Reader, Tables};
pub(crate) use self::rows::Rows;

/// All formats. Among the generic ones that fit a file, the first applies.
pub(crate) const READERS: &[&Reader] = &[
    otel::READER,
    jaeger::READER,
    zipkin::READER,
    mlflow::READER,
    langfuse::READER,
    langsmith::READER,
    phoenix::READER,
    litellm::READER,
    claude::READER,
    codex::READER,
    atif::READER,
    openhands::READER,
    weka::READER,
    k6::READER,
    locust::READER,
    vllm::READER,
    guidellm::READER,
    aiperf::READER,
    request_records::READER,
    jmeter::READER,
    json_jobs::GITHUB,
    json_jobs::READER,
    scaling_table::READER,
];
