//! The tables of a scenario file in version 0.1.0.

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Number, Positive, Rate, Share};
use ceiling_core::random::Distribution;
use ceiling_model::swarm::{Assignment, ContextFlow, LookBack};
use ceiling_scenario as current;

use super::*;
use crate::released::coordination::CoordinationChoice;
use crate::released::learning::LearningChoice;
use crate::released::{Released, TooNew};

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    ScenarioFile = "agents = []" {
        name: Option<String>, question: String, seed: u64, replicates: NonZeroU32, agents: Vec<NonZeroU32>,
        duration: Option<SimDuration>, warm_up: WarmUp, drain: Option<SimDuration>, budget: BudgetFile,
        agent: AgentFile, role: Vec<RoleFile>, agent_class: Vec<AgentClassFile>, provider: Option<ProviderFile>,
        fault: Vec<FaultFile>, ceiling: Option<CeilingFile>,
        expect: Vec<StatementFile>, claim: Vec<StatementFile>; workload: WorkloadFile, knowledge: KnowledgeFile,
        resource: Vec<ResourceFile>, record: Vec<RecordFile>, sweep: Option<SweepFile>, topology: Vec<TopologyFile>
    }
}

impl ScenarioFile {
    forward! { fn parameters(topology: usize) -> Vec<Parameter>; }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    TopologyFile = "name = ''\ncoordination.independent = {}" {
        name: String, assignment: Option<Assignment>, context: Option<ContextFlow>, transport: TransportFile;
        coordination: CoordinationChoice, learning: LearningChoice
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    WorkloadFile = "" {
        backlog: Option<BacklogFile>, phase: Vec<PhaseFile>,
        start_within: Option<SimDuration>, task: TaskFile, tokens: TokensFile, prices: Option<PricesFile>,
        correlation: CorrelationFile; arrivals: ArrivalsFile, kind: Vec<WorkKindFile>,
        workflow: Option<WorkflowFile>, problems: Option<ProblemsFile>
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    WorkKindFile = "name = ''\nshare = 1" {
        name: String, share: Positive, priority: u8, preempts: bool, begins_with: Vec<String>,
        solve: Option<Distribution<SimDuration>>, input: Option<Distribution<Number>>,
        output: Option<Distribution<Number>>;
    }
}

released_enum! {
    #[derive(Clone, Debug, PartialEq)]
    ArrivalsFile = current::ArrivalsFile, "this arrival process" {
        ; Closed(ClosedFile), Poisson(PoissonFile), Gamma(GammaFile), Trace(TraceFile); Bursts(BurstsFile)
    }
}

forward_serde!(ArrivalsFile);

released_table! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    BurstsFile = "count = 1\nevery = '1 s'" { count: NonZeroU32, every: SimDuration; }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    WorkflowFile = "" {
        deadline: Option<SimDuration>, context_bytes: Bytes, look_back_bytes: Bytes, changes: Option<Rate>,
        holds: Vec<String>, gate: Vec<GateFile>; step: Vec<StepFile>
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    StepFile = "name = ''" {
        name: String, role: Option<String>, gate: Option<String>, after: Vec<String>,
        quorum: Option<NonZeroU32>, count: Option<Distribution<Number>>, rounds: Option<NonZeroU32>,
        meets: Option<MeetsFile>, reads: Option<ReadsFile>, cached: Option<Share>,
        choose: BTreeMap<String, Share>, rework: Option<ReworkFile>, look_back: Option<LookBack>,
        context_bytes: Option<Bytes>, solve: Option<Distribution<SimDuration>>,
        input: Option<Distribution<Number>>, output: Option<Distribution<Number>>, holds: Vec<String>,
        holds_for: BTreeMap<String, Distribution<SimDuration>>, updates: Option<String>;
    }
}

released_table! {
    #[derive(Clone, Copy, Debug, PartialEq)]
    ProblemsFile = "" {
        count: NonZeroU32, popularity: Number, families: NonZeroU32, spread: Share, turnover: Share,
        per: PaceFile, turnover_families: bool, new: Share, similar: Share, specialisation: Share,
        interests: NonZeroU32;
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    KnowledgeFile = "" {
        threshold: Share, similarity_weight: Number, top_k: NonZeroU32, memory: u32,
        time_to_live: Option<SimDuration>, reuse: Distribution<SimDuration>, reuse_output_tokens: u32,
        works_right: Share, works_wrong: Share, error_rate: Share, confidence_right: Distribution<Number>,
        confidence_wrong: Distribution<Number>, verify: Option<VerifyFile>, emit: EmitFile,
        aggregate: AggregateFile, quorum: NonZeroU32, feedback: bool, mastery: Option<NonZeroU32>,
        misleading: Option<MisleadingFile>, similarity: Option<SimilarityFile>, networks: Option<NetworksFile>,
        summary: Bytes;
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    RecordFile = "name = ''" {
        name: String, count: NonZeroU32, newest_only: bool; on_conflict: OnConflict
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    ResourceFile = "name = ''" {
        name: String, units: NonZeroU32, memory: Option<Bytes>, memory_per_agent: Option<Bytes>, kills: bool,
        asks_again: Option<Distribution<SimDuration>>;
    }
}

released_enum! {
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    OnConflict = current::OnConflict, "this value of `on_conflict`" { Overwrite, Retry;; }
}

forward_serde!(OnConflict);
forward_default!(ArrivalsFile, WorkloadFile, WorkflowFile, ProblemsFile, KnowledgeFile, OnConflict);

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    SweepFile = "axis = []" {
        combine: Combine, skip: Vec<String>, only: Vec<String>, axis: Vec<AxisFile>; map: Option<SweepMapFile>
    }
}

released_table! {
    #[derive(Clone, Debug, PartialEq)]
    SweepMapFile = "metric = ''\ncontours = []" {
        metric: String, contours: Vec<LevelFile>;
    }
}

impl SweepMapFile {
    /// Returns `None` if the metric or a level is invalid. Panics if version 0.1.0 does not know the metric.
    pub fn resolved(&self) -> Option<SweepMap> {
        Released::from_current(&self.to_current().resolve())
    }
}

released_struct! {
    #[derive(Clone, Debug, PartialEq)]
    VariedKey = current::VariedKey { key: String, value: f64, unit: String, is_whole: bool; }
    fn assignment(value: f64) -> String;
}

impl VariedKey {
    pub fn is_size(key: &str) -> bool {
        current::VariedKey::is_size(key)
    }

    pub fn of(file: &ScenarioFile, key: &str) -> Option<VariedKey> {
        Released::from_current(&current::VariedKey::in_file(&file.to_current(), key))
    }
}
