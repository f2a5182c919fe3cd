//! Scenario: from a file as written to a question that can be simulated.
//!
//! ```text
//! text ──▶ ScenarioFile (as written) ──▶ Scenario (valid by construction)
//! ```

mod axes;
mod axis_file;
mod backlog_file;
mod ceiling_file;
pub mod document;
mod elections_file;
mod fault_file;
mod file;
mod files;
mod filter;
mod kind_file;
mod knowledge_file;
mod level;
mod limit;
mod load;
mod load_sweep;
mod multiplying;
mod parameters;
mod provider_file;
mod range_file;
mod record_file;
mod resolve;
mod resolve_arrivals;
mod resolve_elections;
mod resolve_faults;
mod resolve_gates;
mod resolve_held;
mod resolve_joins;
mod resolve_kinds;
mod resolve_knowledge;
mod resolve_provider;
mod resolve_reading;
mod resolve_records;
mod resolve_rework;
mod resolve_samplers;
mod resolve_statements;
mod resolve_step_laws;
mod resolve_workflow;
mod resolve_workload;
mod resource_file;
#[expect(clippy::module_inception, reason = "the folder is named after what it makes")]
mod scenario;
mod stated_parts;
mod stated_sizes;
mod statement;
mod statement_file;
mod statement_words;
mod steady;
mod sweep_file;
mod sweep_map_file;
mod swept_keys;
mod swept_value;
mod topology_lines;
mod unrolling;
mod varied_key;
mod warm_up;
mod workflow_file;
mod workload_file;

pub use axes::Axis;
pub use axis_file::AxisFile;
pub use backlog_file::{BacklogFile, PhaseFile};
pub use ceiling_file::{CeilingFile, CeilingQuestion};
pub use elections_file::{
    AggregateFile, DefinitionFile, MisleadingFile, NetworkFile, NetworksFile, SimilarityFile,
};
pub use fault_file::FaultFile;
pub use file::{AgentClassFile, AgentFile, BudgetFile, RetryFile, ScenarioFile, TopologyFile, TransportFile};
#[cfg(feature = "search")]
pub use files::{CallsFailed, FilesIn, TablesRead};
pub use files::{NoFiles, ScenarioFiles, TraceOpener};
pub use kind_file::WorkKindFile;
pub use knowledge_file::{EmitFile, KnowledgeFile, PaceFile, ProblemsFile, VerifyFile};
pub use level::LevelFile;
pub use limit::{Limit, Limited, Relation};
pub use load::Loaded;
pub use load_sweep::LoadedSweep;
pub use parameters::{Parameter, VARIATION_RATIO, Variation};
pub use provider_file::{CallRetryFile, ProviderFile};
pub use range_file::{RangeFile, RangeScale};
pub use record_file::{OnConflict, RecordFile};
pub use resource_file::ResourceFile;
pub use scenario::{Horizon, Scenario, Topology};
pub use stated_sizes::{SizeRange, StatedSizes};
pub use statement::{Bound, Bounds, Measure, Sizes, Statement, StatementKind, Subject};
pub use statement_file::{Aggregation, StatementFile};
pub use steady::Persistence;
pub use sweep_file::{Combine, SweepFile};
pub use sweep_map_file::{SweepMap, SweepMapFile};
pub use swept_keys::SweptKeys;
pub use swept_value::SweptValue;
pub use topology_lines::TopologyLines;
pub use varied_key::{VariedKey, number_and_unit};
pub use warm_up::WarmUp;
pub use workflow_file::{GateFile, MeetsFile, ReadsFile, ReworkFile, RoleFile, StepFile, WorkflowFile};
pub use workload_file::{
    ArrivalsFile, BurstsFile, ClosedFile, CorrelationFile, EpochFile, GammaFile, HistoryFile, PoissonFile,
    PricesFile, TaskFile, TokensFile, TraceFile, WorkloadFile,
};
