//! The standard traits, auto traits and serde traits that the public types of d83aa13 implement. Generic types are
//! not listed. The test is that this file compiles.
#![allow(dead_code, deprecated)]

use std::error::Error;
use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::str::FromStr;

use coordination_ceiling::*;
use schemars::JsonSchema;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// All five auto traits.
trait Auto: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe {}

impl<T: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe> Auto for T {}

macro_rules! implement {
    ($([$($bounds:tt)+] $($type:ty),+;)*) => {$(
        const _: fn() = || {
            fn check<T: $($bounds)+>() {}
            $(check::<$type>();)+
        };
    )*};
}

implement! {
    [Auto]
        report::TestedScenario;
    [Auto + Clone + Debug]
        analysis::CellComparison, analysis::Change, analysis::Comparison, analysis::PairedStudy,
        analysis::RecordedCell, analysis::RecordedRun, analysis::RecordedStudy, analysis::StartUp,
        analysis::StudyComparison, coordination::CoordinationPlane, coordination::EventSpine,
        coordination::Hierarchy, coordination::Hub, coordination::Independent, coordination::Peer,
        coordination::PointToPoint, coordination::Shards, coordination::WorkQueue, experiment::CellResult,
        experiment::Evaluation, experiment::FoundBeside, experiment::FoundCeiling, experiment::FoundCrossover,
        experiment::RunResult, experiment::Sensitivity, experiment::SweepPlan, experiment::Tried,
        import::Imported, learning::Broadcast, learning::Gossip, learning::HubMemory, learning::LearningPlane,
        learning::None, learning::OutcomeRouting, learning::SharedStore, metrics::BinnedLevel,
        metrics::Mastery, metrics::PairCounter, metrics::Percentiles, metrics::SolvedProblems,
        metrics::Timeline, report::CeilingRow, report::Coverage, report::CrossoverRow, report::Judged,
        report::OutputFolder, scenario::FilesIn, scenario::Topology, scenario::document::Document,
        stations::ProcessorSharing, stations::Station, stations::TokenBucket, swarm::ArchiveShape,
        swarm::FaultEffect, swarm::FaultLaw, swarm::FaultSchedule, swarm::KnowledgeLaw, swarm::MisleadingLaw,
        swarm::ProviderLaw, swarm::RecordLaw, swarm::ResourceLaw, swarm::Transport, workload::Catalogue,
        workload::Interests, workload::Solve, workload::TaskLaw, workload::WorkKind;
    [Auto + Clone + Debug + Default]
        experiment::Searched, import::Import, import::Names, import::Record, kernel::NumberTable,
        metrics::ErrorTrails, metrics::HyperLogLog, metrics::Intraclass, metrics::LatencyBatches,
        metrics::Propagation, metrics::TimeWeightedLevel, page::Page, report::SpanNames,
        scenario::CallsFailed, scenario::TablesRead, stations::Together, swarm::ActivityLog,
        swarm::CallMishaps, swarm::HeldResources, swarm::Needs, workload::WorkKinds;
    [Auto + Clone + Debug + Default + Eq]
        report::Origin, report::charts::Heading;
    [Auto + Clone + Debug + Default + PartialEq]
        analysis::Gate, import::MeasuredLoad, import::Sample, metrics::Figures, metrics::Observations,
        metrics::OutcomeSpread, report::Dataset, workload::Phases;
    [Auto + Clone + Debug + Default + PartialEq + Serialize + DeserializeOwned + JsonSchema]
        coordination::EventSpineParameters, coordination::HierarchyParameters, coordination::HubParameters,
        coordination::IndependentParameters, coordination::PeerParameters,
        coordination::PointToPointParameters, coordination::ShardedHubParameters,
        coordination::SupervisorParameters, coordination::WorkQueueParameters, learning::BroadcastParameters,
        learning::GossipParameters, learning::HubMemoryParameters, learning::LearningChoice,
        learning::NoneParameters, learning::OutcomeRoutingParameters, learning::SharedStoreParameters,
        scenario::ArrivalsFile, scenario::CeilingFile, scenario::ClosedFile, scenario::KnowledgeFile,
        scenario::MisleadingFile, scenario::ProviderFile, scenario::TaskFile, scenario::TokensFile,
        scenario::TransportFile, scenario::WorkflowFile, scenario::WorkloadFile;
    [Auto + Clone + Debug + Eq]
        analysis::Missing, experiment::FileHash, experiment::Portion, random::distribution::Table,
        report::ForeignFile, report::OutputFile, report::TraceRecord, report::charts::Key,
        report::charts::Unit, scenario::Sizes, scenario::TopologyLines, scenario::document::Mistake,
        scenario::document::Place, scenario::document::Sources, swarm::Gate;
    [Auto + Clone + Debug + Eq + Display]
        report::Annotation;
    [Auto + Clone + Debug + Eq + Display + Serialize + DeserializeOwned + JsonSchema]
        scenario::SweptKeys;
    [Auto + Clone + Debug + Eq + Serialize + DeserializeOwned + JsonSchema]
        scenario::StatedSizes;
    [Auto + Clone + Debug + Ord]
        analysis::CellKey;
    [Auto + Clone + Debug + PartialEq]
        analysis::LocalCurves, coordination::Bottleneck, experiment::Evidence, import::Arrivals,
        import::Assumption, import::Backtest, import::Comparison, import::ImportedScenario, import::Parameter,
        import::System, metrics::ResourceLoad, metrics::RunSummary, outcome::OutcomePacket,
        outcome::Synthesis, random::Sampler, random::distribution::ZipfTable, report::Column,
        report::ResultFolder, report::Searched, report::Values, report::charts::Axis, report::charts::Bar,
        report::charts::BarPanel, report::charts::BarRow, report::charts::Body, report::charts::Chart,
        report::charts::Guide, report::charts::IntervalBar, report::charts::IntervalBars,
        report::charts::LineChart, report::charts::MapChart, report::charts::MapPanel,
        report::charts::Measure, report::charts::Panel, report::charts::Part, report::charts::Point,
        report::charts::Reading, report::charts::Region, report::charts::Series, report::charts::StackedBars,
        report::charts::Timeline, scenario::Axis, scenario::CeilingQuestion, scenario::Parameter,
        scenario::Statement, scenario::SweepMap, scenario::Variation, scenario::VariedKey,
        scenario::document::Setting, scenario::document::SettingValue, simulation::Trace, swarm::AgentClass,
        swarm::Blueprint, swarm::DrawnParts, swarm::FaultTarget, swarm::NetworkLaw, swarm::NetworksLaw,
        swarm::Role, swarm::SimilarityLaw, swarm::Step, workload::Phase;
    [Auto + Clone + Debug + PartialEq + Display]
        experiment::Criterion, scenario::Limit;
    [Auto + Clone + Debug + PartialEq + Serialize]
        page::Shown;
    [Auto + Clone + Debug + PartialEq + Serialize + DeserializeOwned + JsonSchema]
        coordination::CoordinationChoice, scenario::AxisFile, scenario::FaultFile, scenario::GateFile,
        scenario::LevelFile, scenario::NetworksFile, scenario::PhaseFile, scenario::RangeFile,
        scenario::RecordFile, scenario::ResourceFile, scenario::ReworkFile, scenario::RoleFile,
        scenario::ScenarioFile, scenario::SimilarityFile, scenario::StatementFile, scenario::StepFile,
        scenario::SweepFile, scenario::SweepMapFile, scenario::SweptValue, scenario::TopologyFile,
        scenario::TraceFile, scenario::WorkKindFile;
    [Auto + Clone + Debug + PartialOrd]
        outcome::Adjustment;
    [Auto + Clone + Eq + Error]
        analysis::Incomparable, experiment::PlanError, quantities::QuantityError,
        scenario::document::Mistakes, simulation::RunError, stations::StationError, swarm::BooksError,
        swarm::WorkloadError, tables::NumberDoubt, workload::NumberDoubt;
    [Auto + Clone + PartialEq + Error]
        outcome::DecodeError, outcome::PacketError, random::DistributionError;
    [Auto + Copy + Debug]
        analysis::Part, coordination::Alone, coordination::PlaneEntry, experiment::Unobserved,
        kernel::chunks::ChunkList, learning::LearningEntry, quantities::OneOf, stations::Visit,
        swarm::Message, swarm::Task;
    [Auto + Copy + Debug + Default]
        random::NoTables, scenario::NoFiles;
    [Auto + Copy + Debug + Default + Eq]
        kernel::Digest, kernel::QueueKind, kernel::TieOrder, metrics::RunCounts, outcome::Aggregation,
        outcome::Record, random::distribution::EmptyCells, random::distribution::TableForm, report::Sort,
        report::charts::Arrangement, report::charts::Heights, report::charts::Stroke, swarm::Fate,
        swarm::Filed, swarm::Problem, swarm::StepSet, swarm::View, swarm::Work;
    [Auto + Copy + Debug + Default + Eq + Serialize + DeserializeOwned + JsonSchema]
        coordination::LongPollParameters, learning::Dht, scenario::AggregateFile, scenario::Combine,
        scenario::OnConflict, scenario::RangeScale, scenario::SizeRange, scenario::WarmUp;
    [Auto + Copy + Debug + Default + Ord]
        import::Name;
    [Auto + Copy + Debug + Default + Ord + Hash + Display]
        kernel::SimTime, outcome::Signature;
    [Auto + Copy + Debug + Default + Ord + Hash + Display + FromStr + Serialize + DeserializeOwned + JsonSchema]
        kernel::SimDuration, quantities::Bytes;
    [Auto + Copy + Debug + Default + PartialEq]
        analysis::Fitted, outcome::Policy, report::charts::MapCell, swarm::Rework, workload::Correlation;
    [Auto + Copy + Debug + Default + PartialEq + Display]
        scenario::Bounds;
    [Auto + Copy + Debug + Default + PartialEq + Serialize + DeserializeOwned + JsonSchema]
        coordination::PollParameters, scenario::AgentFile, scenario::BudgetFile, scenario::CallRetryFile,
        scenario::CorrelationFile, scenario::DefinitionFile, scenario::GammaFile, scenario::NetworkFile,
        scenario::PoissonFile, scenario::ProblemsFile, scenario::RetryFile;
    [Auto + Copy + Debug + Default + PartialOrd + Display + FromStr + Serialize + DeserializeOwned + JsonSchema]
        quantities::Number, quantities::Rate, quantities::Share;
    [Auto + Copy + Debug + Eq]
        analysis::Side, experiment::Cell, experiment::Ending, experiment::SizeVerdict, experiment::SweepCell,
        import::Format, kernel::rung::Place, kernel::width::Shape, learning::Contradiction, metrics::Better,
        metrics::Manner, metrics::Novelty, metrics::PathCount, metrics::Truncation, quantities::Kind,
        quantities::Unit, random::Block, random::distribution::Family, random::distribution::Form,
        report::Opening, report::Program, report::Severity, report::charts::CellMark, report::charts::Colour,
        report::charts::Rgb, report::charts::Sample, report::charts::Scale, report::charts::Size,
        scenario::Horizon, scenario::Limited, scenario::Measure, scenario::Persistence, scenario::Relation,
        scenario::StatementKind, scenario::Subject, stations::Admission, stations::Pace, stations::Window,
        swarm::Arrival, swarm::Budget, swarm::ClosedTask, swarm::CompletedTask, swarm::ContextAge,
        swarm::Costs, swarm::Emission, swarm::Event, swarm::Occupation, swarm::Owner, swarm::Part,
        swarm::Party, swarm::PollEnd, swarm::RateLimit, swarm::Readiness, swarm::RunSettings,
        swarm::ServedJob, swarm::Source, swarm::StationShape, swarm::Tag, swarm::Team, swarm::Timer,
        swarm::TraceEntry, swarm::TracedDecision, workload::Backlog, workload::Pace,
        workload::trace::TraceRow;
    [Auto + Copy + Debug + Eq + Display]
        simulation::Difference;
    [Auto + Copy + Debug + Eq + Hash]
        random::Address;
    [Auto + Copy + Debug + Eq + Serialize + DeserializeOwned + JsonSchema]
        coordination::Dispatch, coordination::Watch, learning::Bands, learning::Delivery, learning::Eviction,
        learning::Forward, learning::Mode, learning::Route, learning::StoreKind, scenario::Aggregation,
        scenario::EmitFile, scenario::MeetsFile, scenario::PaceFile, scenario::ReadsFile, swarm::Assignment,
        swarm::ContextFlow, swarm::Discipline, swarm::LookBack, swarm::ServiceProfile;
    [Auto + Copy + Debug + Ord]
        analysis::ComparisonVerdict, analysis::Standing, analysis::Verdict, experiment::Key,
        experiment::Piece, import::LeftOut, import::SpanKind, kernel::Key, metrics::Metric,
        metrics::ResourceKind, metrics::RunStatus, stations::JobId, swarm::AgentId, swarm::Answer,
        swarm::Kind, swarm::StationId, swarm::TaskAddress, swarm::TaskId;
    [Auto + Copy + Debug + Ord + Hash]
        random::Purpose;
    [Auto + Copy + Debug + Ord + Hash + Display]
        outcome::ContextHash;
    [Auto + Copy + Debug + Ord + Hash + Display + FromStr + Serialize + DeserializeOwned + JsonSchema]
        quantities::Count;
    [Auto + Copy + Debug + Ord + Serialize + DeserializeOwned + JsonSchema]
        workload::trace::TraceFormat;
    [Auto + Copy + Debug + PartialEq]
        analysis::ClosedForm, analysis::Estimate, analysis::Excess, analysis::FiniteSource,
        analysis::Judgement, analysis::KnownLoad, analysis::OneSided, analysis::OpenQueue,
        analysis::Precision, analysis::Prediction, analysis::ScalabilityLaw, experiment::Trial,
        experiment::Trials, import::Span, metrics::DecisionRecord, metrics::ErrorSpread, metrics::KindTraffic,
        metrics::TimelineBin, outcome::AdjustmentRef, outcome::PacketParts, report::Derived, report::Trial,
        report::charts::Reach, scenario::Bound, stations::StationAccount, swarm::CallRetry, swarm::Decision,
        swarm::Definition, swarm::Headcount, swarm::Packet, swarm::Retry, swarm::Verification,
        workload::Epoch, workload::History, workload::OpenRate, workload::Prices, workload::Reading,
        workload::Round, workload::TokenLaw;
    [Auto + Copy + Debug + PartialEq + Display]
        workload::trace::TraceSummary;
    [Auto + Copy + Debug + PartialEq + Serialize + DeserializeOwned + JsonSchema]
        coordination::Fetch, scenario::AgentClassFile, scenario::BacklogFile, scenario::BurstsFile,
        scenario::EpochFile, scenario::HistoryFile, scenario::PricesFile, scenario::VerifyFile;
    [Auto + Copy + Debug + PartialOrd + Display + FromStr + Serialize + DeserializeOwned + JsonSchema]
        quantities::Bandwidth, quantities::Positive;
    [Auto + Debug]
        analysis::Pooled, report::OpenedStore, report::ReadStore, report::RunStore,
        scenario::document::Readings;
    [Auto + Debug + Default]
        experiment::MemoryCache, kernel::Heap, kernel::width::Watch, random::PreparedTables;
    [Auto + Error]
        import::ImportError;
    [Send + Sync + Unpin]
        scenario::LoadedSweep, session::Results, session::Study;
    [Send + Sync + Unpin + Clone + Debug]
        experiment::Plan, outcome::SharedRouter, report::CeilingStudy, scenario::Loaded, scenario::Scenario,
        workload::ArrivalPlan, workload::TracePlan, workload::WorkloadPlan;
    [Send + Sync + Unpin + Copy]
        experiment::Execution, experiment::Keeping, report::CellList, report::SweepStudy;
    [Send + Sync + Unpin + Copy + Debug]
        report::Study, simulation::RunRequest, simulation::TraceRequest;
    [Send + Sync + Unpin + Error]
        experiment::ExperimentError, experiment::SweepError, report::OutputError, report::ResultsError,
        report::StoreError, report::charts::ChartError, session::StudyError, tables::column::ColumnDefect,
        tables::column::ColumnError, tables::source::SourceError, workload::column::ColumnDefect,
        workload::column::ColumnError, workload::source::SourceError, workload::trace::TraceDefect,
        workload::trace::TraceError;
    [Send + Unpin]
        workload::Generator, workload::trace::Spread, workload::trace::TraceReader;
    [Send + Unpin + UnwindSafe + Debug]
        scenario::document::Findings;
    [Unpin]
        random::Samplers;
    [Unpin + Copy]
        experiment::VariedScenario;
}
