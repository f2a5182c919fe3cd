//! The modules of version 0.1.0 in which every type is still the workspace's own.

pub mod kernel {
    pub use ceiling_core::kernel::{
        BucketQueue, Calendar, Digest, Heap, Key, NS_PER_S, NumberTable, QueueKind, SimDuration, SimTime,
        TieOrder, prefetch_read, prefetch_whole,
    };

    pub mod buckets {
        pub use ceiling_core::kernel::buckets::{BucketQueue, FORESIGHT};
    }

    pub mod calendar {
        pub use ceiling_core::kernel::calendar::Calendar;
    }

    pub mod chunks {
        pub use ceiling_core::kernel::chunks::{ChunkList, ChunkPool};
    }

    pub mod digest {
        pub use ceiling_core::kernel::digest::Digest;
    }

    pub mod entry {
        pub use ceiling_core::kernel::entry::{Entry, Scheduled};
    }

    pub mod entry_heap {
        pub use ceiling_core::kernel::entry_heap::EntryHeap;
    }

    pub mod heap {
        pub use ceiling_core::kernel::heap::Heap;
    }

    pub mod key {
        pub use ceiling_core::kernel::key::{Key, PENDING_COUNT_MAX, SCHEDULED_COUNT_MAX, TieOrder};
    }

    pub mod number_table {
        pub use ceiling_core::kernel::number_table::NumberTable;
    }

    pub mod prefetch {
        pub use ceiling_core::kernel::prefetch::{prefetch_read, prefetch_whole};
    }

    pub mod queue {
        pub use ceiling_core::kernel::queue::{HEAP_LEN_MAX, QueueKind};
    }

    pub mod rung {
        pub use ceiling_core::kernel::rung::{Place, Rung};
    }

    pub mod slab {
        pub use ceiling_core::kernel::slab::Slab;
    }

    pub mod split {
        pub use ceiling_core::kernel::split::Splitter;
    }

    pub mod time {
        pub use ceiling_core::kernel::time::{NS_PER_S, SimDuration, SimTime};
    }

    pub mod width {
        pub use ceiling_core::kernel::width::{BUCKET_KEYS, SHIFT_MIN, Shape, Watch};
    }
}

pub mod metrics {
    pub use ceiling_core::internal::ReleasedResourceLoad as ResourceLoad;
    pub use ceiling_core::metrics::{
        Better, BinnedLevel, DecisionRecord, EXACT_PAIRS_MAX, ErrorSpread, ErrorTrails, Figures, HyperLogLog,
        Intraclass, KindTraffic, LatencyBatches, Manner, Mastery, Metric, MetricKey, Novelty, Observations,
        OutcomeSpread, PairCounter, PathCount, Percentiles, ProblemLedger, Propagation, ResourceKind,
        RunCounts, RunStatus, RunSummary, SolvedProblems, TimeWeightedLevel, Timeline, TimelineBin,
        Truncation, truncation_by_mser5,
    };
}

pub mod quantities {
    pub use ceiling_core::quantities::{
        Bandwidth, Bytes, Count, HELP_SEPARATOR, Kind, Number, OneOf, Positive, Quantity, QuantityError,
        Rate, Share, Unit, closest, did_you_mean, listed, split_help, unit_scale, with_help,
    };
}

pub mod random {
    pub use ceiling_core::random::{
        Address, Block, ChaCha8Rng, ColumnReader, Distribution, DistributionError, Measure, NoTables,
        PreparedTables, Purpose, Sampler, Samplers, UNIFORM_MAX, UNIFORM_MIN, below, choose, flips, mixed,
        normal_cdf, normal_quantile, uniform,
    };

    pub mod distribution {
        pub use ceiling_core::random::distribution::{
            ColumnReader, Distribution, DistributionError, EmptyCells, Family, Form, ITEMS_MAX, Measure,
            NoTables, PreparedTables, Sampler, Table, TableForm, ZipfTable,
        };
    }

    pub mod special {
        pub use ceiling_core::random::special::{
            beta_lower, beta_quantile, beta_upper, gamma_lower, gamma_quantile, gamma_upper, normal_cdf,
            normal_quantile, student_cdf, student_quantile,
        };
    }
}

pub mod stations {
    pub use ceiling_core::stations::{
        Admission, JobId, Pace, ProcessorSharing, Station, StationAccount, StationError, Together,
        TokenBucket, Visit, VisitTable, Window,
    };
}

pub mod swarm {
    pub use ceiling_model::swarm::{
        ActivityLog, AgentClass, AgentId, Answer, ArchiveShape, Arrival, Assignment, Blueprint, BooksError,
        Budget, CallMishaps, CallRetry, ClosedTask, CompletedTask, ContextAge, ContextFlow, Coordination,
        Costs, Decision, Definition, Discipline, DrawnParts, Emission, Event, Fabric, FabricParts, Fate,
        FaultEffect, FaultLaw, FaultSchedule, FaultTarget, Filed, Gate, Headcount, HeldResources, Kind,
        KnowledgeLaw, Learning, LookBack, Message, MisleadingLaw, Needs, NetworkLaw, NetworksLaw, Occupation,
        Owner, Packet, Part, Party, PollEnd, Ports, Problem, ProviderLaw, RateLimit, Readiness, RecordLaw,
        Recorder, ResourceLaw, Retry, Rework, Role, RunSettings, STEPS_MAX, ServedJob, ServiceProfile,
        SimilarityLaw, Source, StationId, StationShape, Step, StepSet, Tag, Task, TaskAddress, TaskId, Team,
        Timer, TokenLimit, TraceEntry, TracedDecision, Transport, Verification, View, Work, Workload,
        WorkloadError,
    };
}

pub mod tables {
    pub use ceiling_tables::{NumberDoubt, files_below};

    pub mod column {
        pub use ceiling_tables::column::{ColumnDefect, ColumnError, read_cells};
    }

    pub mod source {
        pub use ceiling_tables::source::{SourceError, open_file};
    }
}

pub mod workload {
    pub use ceiling_model::workload::{
        ArrivalPlan, Backlog, Catalogue, Correlation, ENTRIES_MAX, Epoch, Generator, History, Interests,
        NumberDoubt, OpenRate, Pace, Phase, Phases, Prices, Reading, Round, Solve, TaskLaw, TokenLaw,
        TracePlan, WorkKind, WorkKinds, WorkloadPlan,
    };

    pub mod column {
        pub use ceiling_model::workload::column::{ColumnDefect, ColumnError, read_cells};
    }

    pub mod source {
        pub use ceiling_model::workload::source::{SourceError, open_file};
    }

    pub mod trace {
        pub use ceiling_model::workload::trace::{
            Spread, TraceDefect, TraceError, TraceFormat, TraceReader, TraceRow, TraceSummary,
        };
    }
}
