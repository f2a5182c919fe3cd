//! Parses scenario files and validates them into scenarios that can be simulated.
//!
//! ```text
//! text ──▶ ScenarioFile (as written) ──▶ Scenario (valid by construction)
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

mod agents;
mod billing;
mod cascades;
mod check;
mod cost_curve;
mod cpu;
mod default_limits;
mod defaults;
pub mod document;
mod events;
mod feedback;
mod file;
mod files;
mod group;
mod hub_presets;
mod ignored;
mod implied;
mod inputs;
mod keys;
mod kind_uses;
mod length;
mod limit;
mod load;
mod log_peaks;
mod measurable;
pub mod migrate;
mod origin;
mod pools;
mod presets;
mod processes;
mod recording;
mod requirement;
mod resolve;
mod scenario;
mod service_limits;
mod sizes;
mod steady;
mod sweep;
mod topology;
mod topology_lines;
mod unqueued;
mod varied_key;
mod wait_cycles;
mod write;

pub use agents::Agents;
pub use billing::Billing;
pub use cascades::Cascades;
pub use check::{Bound, Bounds, CheckKind, Measure, ScenarioCheck, Sizes, Subject};
pub use cost_curve::CostCurve;
pub use cpu::{MeasuredTimes, StatedCpu, TopologyCpu};
pub use default_limits::{DefaultLimit, LimitedByDefault};
pub use events::BackToNormal;
pub use feedback::{FeedbackLoop, Settings, Usual};
pub use file::agent_counts::{SizeRange, StatedSizes};
pub use file::axis::AxisFile;
pub use file::backlog::BacklogFile;
pub use file::body::{ActionFile, BodyFile, CompactFile};
pub use file::ceiling::{CeilingFile, CeilingQuestion};
pub use file::check::{Aggregation, CheckFile};
pub use file::cpu::{HostsFile, MeasuredFile, ResultFile};
pub use file::fault::FaultFile;
pub use file::kind::WorkKindFile;
pub use file::knowledge::{
    CoalesceFile, EmitFile, HitFile, KnowledgeFile, PaceFile, ProblemsFile, VerifyFile,
};
pub use file::limits::LimitsFile;
pub use file::measured_table::{MeasuredTableFile, TableColumn};
pub use file::model::{AccountingFile, CacheFile, ModelFile, QuotaFile, TokenPricesFile};
pub use file::origin::{EvidenceCheck, OriginFile, ReachedFile};
pub use file::phase::PhaseFile;
pub use file::provider::{CallRetryFile, ProviderFile};
pub use file::range::{RangeFile, RangeScale};
pub use file::record::{OnConflict, RecordFile};
pub use file::recording::{CaveatFile, RecordingFile, RepetitionFile};
pub use file::recovery::RecoveryQuestion;
pub use file::resource::ResourceFile;
pub use file::route::{BreakerFile, RetryPolicyFile, RouteFile};
pub use file::server::{RouterFile, ServerFile};
pub use file::session::{AdmissionFile, SessionFile};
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
pub use file::{
    AgentClassFile, AgentFile, BudgetFile, DEFAULT_REPLICATE_COUNT, RetryFile, ScenarioFile, TopologyFile,
    TransportFile,
};
pub use files::{CallsFailed, FilesIn, NoFiles, ScenarioFiles, TablesRead, TraceOpener};
pub use group::Group;
pub use hub_presets::{HubPreset, HubPresets};
pub use ignored::Ignored;
pub use inputs::{Input, InputKind};
pub use keys::{Keys, Parameter, VARIATION_RATIO, Variation};
pub use kind_uses::{may_delay_others, may_use};
pub use length::horizon::{Chosen, Horizon};
pub use length::session_start::SessionStart;
pub use length::{
    CYCLE_COUNT_MIN, JUDGED_BIAS_MAX, LONGER_FACTOR_MAX, RunLength, Shortfall, TASK_COUNT_MIN, WARM_UP_STEP,
    WINDOW_CYCLE_COUNT, WORKFLOW_COUNT_MIN,
};
pub use limit::{Limit, Limited, Relation};
pub use load::Loaded;
pub use log_peaks::LogPeaks;
pub use measurable::Lack;
pub use pools::{Pool, Pools};
pub use presets::{Preset, Presets};
pub use processes::Processes;
pub use recording::{Recording, ReplayedLoad};
pub use requirement::is_of_recovery;
pub use scenario::Scenario;
pub use service_limits::ServiceLimits;
pub use steady::{Persistence, SteadyLoad};
pub use sweep::axes::Axis;
pub use sweep::keys::SweptKeys;
pub use sweep::load::LoadedSweep;
pub use sweep::size::SweepSize;
pub use sweep::value::SweptValue;
pub use topology::Topology;
pub use topology_lines::TopologyLines;
pub use unqueued::{Latencies, SPARE_COUNT_MAX, Unqueued};
pub use varied_key::{ScaledStream, VariedKey, number_and_unit};
pub use wait_cycles::{HEADROOM_RATIO, Supply, WaitCycles, has_wait_cycle};
pub use write::table;
