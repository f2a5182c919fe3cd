//! The scenario of version 0.1.0, as written and as validated.

mod checks;
mod file;
mod loaded;
mod model;

pub use ceiling_scenario::{
    AgentClassFile, AgentFile, AggregateFile, Aggregation, Axis, AxisFile, BacklogFile, Bound, Bounds,
    BudgetFile, CallRetryFile, CallsFailed, CeilingFile, ClosedFile, Combine, CorrelationFile,
    DefinitionFile, EmitFile, EpochFile, FaultFile, FilesIn, GammaFile, GateFile, HistoryFile, Horizon,
    LevelFile, MeetsFile, MisleadingFile, NetworkFile, NetworksFile, NoFiles, PaceFile, Parameter,
    Persistence, PhaseFile, PoissonFile, PricesFile, ProviderFile, RangeFile, RangeScale, ReadsFile,
    Relation, RetryFile, ReworkFile, RoleFile, ScenarioFiles, SimilarityFile, SizeRange, Sizes, StatedSizes,
    StatementFile, StatementKind, Subject, SweptKeys, SweptValue, TablesRead, TaskFile, TokensFile,
    TopologyLines, TraceFile, TraceOpener, TransportFile, VARIATION_RATIO, Variation, VerifyFile, WarmUp,
    number_and_unit,
};
pub use checks::{CeilingQuestion, Limit, Limited, Measure, Statement, SweepMap};
pub use file::{
    ArrivalsFile, BurstsFile, KnowledgeFile, OnConflict, ProblemsFile, RecordFile, ResourceFile,
    ScenarioFile, StepFile, SweepFile, SweepMapFile, TopologyFile, VariedKey, WorkKindFile, WorkflowFile,
    WorkloadFile,
};
pub use loaded::{Loaded, LoadedSweep};
pub use model::{Scenario, Topology};

pub mod document {
    pub use ceiling_scenario::document::{
        Document, Draft, Findings, Mistake, Mistakes, Place, Readings, Setting, SettingValue, Sources, decode,
    };

    pub mod suggest {
        pub use ceiling_scenario::document::suggest::{looks_like, nearest, remedy};
    }
}
