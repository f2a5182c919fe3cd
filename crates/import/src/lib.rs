//! Builds a scenario that behaves like a real system, from that system's traces, transcripts, job logs or load tests.
//!
//! [`Import`] runs these stages in order. Each is a directory, and uses only the earlier ones.
//!
//! | stage | result |
//! | --- | --- |
//! | `read` | a [`Record`] with spans, jobs or load tests |
//! | `requests` | a `Workload`, in which a job is a request with one span, and a load test is a set of requests |
//! | `limits` | the limits that work was seen to wait for, the given ones, and the fitted model servers |
//! | `system` | a [`System`] |
//! | `scenario` | an [`ImportedScenario`] |
//! | `backtest` | a [`Backtest`] |
//! | `report` | the text, the JSON and the summary of an [`Imported`] |
//!
//! The scenario and the report contain only times, token counts and the names of agents, models, tools, spans,
//! services and jobs. They contain no prompts, responses, paths or hosts.
//!
//! A [`Record`] holds all the input. It has one or more *recordings*, each a continuous period of observation. The
//! *holdout* is the data that is reserved to test the scenario's forecast, and the rest is the *training data*.
//!
//! A table of embedded queries is no recording. [`queries`] fits it, and shares only `read` with these stages.

mod backtest;
#[cfg(feature = "drawing")]
mod chart;
mod common;
mod error;
mod import;
mod limits;
pub mod overrides;
pub mod queries;
mod read;
mod report;
mod requests;
mod scenario;
pub mod summary;
mod system;
mod timeline;

pub use ceiling_answer::plan::Assumption;

#[cfg(feature = "drawing")]
pub use self::chart::backtest_picture;
pub use self::read::input::{BoundedError, decode_bounded, has_more_values};
pub use self::read::record::{CONTRADICTED_SAMPLER, PROBE_SERVICE, PROBE_SPAN, TraceIds, hashed_trace_id};
pub use self::read::vocabulary::{
    HiddenName, Identity, NameForm, RECORDED_ATTRIBUTE, Redaction, SIGNATURE_ATTRIBUTE, error_cause,
    input_signature, is_model_call, sampling_state,
};
pub use self::read::{Alias, NAMES_ATTRIBUTE, repaired_json, revealed, without_credentials, words_of};
pub use self::system::{LATENCY_COUNT_MIN, REQUEST_COUNT_MIN};
pub use self::timeline::{Refit, refitted};
pub use self::{
    backtest::{Backtest, Comparison},
    common::Sample,
    error::ImportError,
    import::{HOLDOUT_MAX, Import},
    read::formats::Format,
    read::record::{LeftOut, MeasuredLoad, Name, Names, Record, Span, SpanKind},
    report::{Imported, import_report, told, told_to_programs},
    requests::load::Arrivals,
    scenario::{ImportedScenario, Parameter},
    system::System,
};
