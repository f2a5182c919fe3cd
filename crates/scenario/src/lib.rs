//! Parses scenario files and validates them into models that can be simulated.
//!
//! ```text
//! text ──▶ ScenarioFile (as written) ──▶ Model (valid by construction)
//! ```
//!
//! # Design
//!
//! - **Enums are tables** (`[topology.coordination.hub]`, never `kind = "hub"`), so a mistyped key is reported on its
//!   own line.
//! - **All errors are reported at once.** The deserializer in `document/` skips an invalid value, continues, and
//!   suppresses follow-on errors.
//! - **Presets are data**, with a source and a date. They fill unset keys before validation, and have rules but no
//!   quotas or prices.
//! - **A body's estimated duration is never a result.** It sizes runs, and tells an agent whether a reuse is worth
//!   trying.
//! - **Sweep combinations are loaded on demand**, so a sweep can exceed memory. All are validated before anything runs.
//!   Cells are numbered by combination, topology and agent count.

mod cascades;
mod cost_curve;
mod cpu;
mod default_limits;
mod defaults;
mod differences;
mod distant;
pub mod document;
mod feedback;
mod file;
mod files;
mod flag_key;
mod group;
mod horizon;
mod hub_presets;
mod ignored;
mod implied;
mod inputs;
mod length;
mod limit;
mod load;
mod measurable;
mod model;
mod omitted_agents;
mod origin;
mod overflow;
mod parameters;
mod presets;
mod recording;
mod requirement;
mod resolve;
mod resource_ids;
mod sharing;
mod statement;
mod steady;
mod subagents;
mod sweep;
mod topology;
mod topology_lines;
mod unbilled;
mod varied_key;
mod write;

pub use file::agent_counts::{SizeRange, StatedSizes};
pub use file::axis::AxisFile;
pub use file::backlog::{BacklogFile, PhaseFile};
pub use file::ceiling::{CeilingFile, CeilingQuestion};
pub use file::fault::FaultFile;
pub use file::kind::WorkKindFile;
pub use file::knowledge::{EmitFile, KnowledgeFile, PaceFile, ProblemsFile, VerifyFile};
pub use file::provider::{CallRetryFile, ProviderFile};
pub use file::range::{RangeFile, RangeScale};
pub use file::record::{OnConflict, RecordFile};
pub use file::resource::ResourceFile;
pub use file::statement::{Aggregation, StatementFile};
pub use file::sweep::{Combine, SweepFile};
pub use file::sweep_map::{SweepMap, SweepMapFile};
pub use file::threshold::LevelFile;
pub use file::trust::{
    AggregateFile, DefinitionFile, MisleadingFile, NetworkFile, NetworksFile, SimilarityFile,
};
pub use file::warm_up::WarmUp;
pub use file::workflow::{GateFile, MeetsFile, ReadsFile, ReworkFile, RoleFile, StepFile, WorkflowFile};
pub use file::workload::{
    ArrivalsFile, BurstsFile, ClosedFile, CorrelationFile, EpochFile, GammaFile, HistoryFile, PoissonFile,
    PricesFile, TaskFile, TokensFile, TraceFile, WorkloadFile,
};
pub use file::{AgentClassFile, AgentFile, BudgetFile, RetryFile, ScenarioFile, TopologyFile, TransportFile};
pub use files::{CallsFailed, FilesIn, TablesRead};
pub use files::{NoFiles, ScenarioFiles, TraceOpener};
pub use group::Group;
pub use horizon::Horizon;
pub use limit::{Limit, Limited, Relation};
pub use load::Loaded;
pub use model::Model;
pub use parameters::{Parameter, VARIATION_RATIO, Variation};
pub use statement::{Bound, Bounds, Measure, Sizes, Statement, StatementKind, Subject};
pub use steady::Persistence;
pub use sweep::axes::Axis;
pub use sweep::keys::SweptKeys;
pub use sweep::load::LoadedSweep;
pub use sweep::value::SweptValue;
pub use topology::Topology;
pub use topology_lines::TopologyLines;
pub use varied_key::{VariedKey, number_and_unit};

/// For the other crates of the workspace. These items are not public API and may change in any release.
#[doc(hidden)]
pub mod internal {
    pub use crate::cost_curve::CostCurve;
    pub use crate::cpu::TopologyCpu;
    pub use crate::default_limits::{DefaultLimit, LimitedByDefault};
    pub use crate::document::records::ErrorRecord;
    pub use crate::document::spelling::Spelling;
    pub use crate::feedback::{FeedbackLoop, Settings, Usual};
    pub use crate::file::body::{ActionFile, BodyFile, CompactFile};
    pub use crate::file::cpu::{HostsFile, MeasuredFile, ResultFile};
    pub use crate::file::measured_table::{MeasuredTableFile, TableColumn};
    pub use crate::file::model::{AccountingFile, CacheFile, ModelFile, QuotaFile, TokenPricesFile};
    pub use crate::file::origin::{EvidenceCheck, OriginFile, ReachedFile};
    pub use crate::file::recording::{CaveatFile, RecordingFile, RepetitionFile};
    pub use crate::file::recovery::RecoveryQuestion;
    pub use crate::file::route::{BreakerFile, RetryPolicyFile, RouteFile};
    pub use crate::file::server::{RouterFile, ServerFile};
    pub use crate::file::session::{AdmissionFile, SessionFile};
    pub use crate::hub_presets::{HubPreset, HubPresets};
    pub use crate::ignored::Ignored;
    pub use crate::inputs::{Input, InputKind};
    pub use crate::length::session_start::SessionStart;
    pub use crate::length::start_up::Latencies;
    pub use crate::length::{
        CYCLE_COUNT_MIN, JUDGED_BIAS_MAX, LONGER_FACTOR_MAX, Shortfall, TASK_COUNT_MIN, WARM_UP_STEP,
        WINDOW_CYCLE_COUNT, WORKFLOW_COUNT_MIN,
    };
    pub use crate::measurable::Lack;
    pub use crate::omitted_agents::{OmittedAgents, SPARE_COUNT_MAX};
    pub use crate::presets::{Preset, Presets};
    pub use crate::recording::Recording;
    pub use crate::requirement::is_of_recovery;
    pub use crate::sweep::size::SweepSize;
    pub use crate::write::table;
}
