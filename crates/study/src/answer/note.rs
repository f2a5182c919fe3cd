//! Everything that an answer says besides its verdict, as facts. `ceiling-wording` turns them into sentences.
//!
//! A row of the table gives a note's facts, its name in JSON, its [`Rank`] and its [`Effect`].

pub(crate) mod facts;
pub(crate) mod gap;
mod of_answer;
mod table;

use ceiling_core::internal::Deadlock;
use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_scenario::internal::Settings;

use self::facts::{Lead, MissingCost, Rival, Saved, Slower, Speedup, Unchanged, UnequalWork, WayToLimit};
use self::gap::Gap;
use self::table::table;
use crate::analysis::{Estimate, ScalingTable};
use crate::judge::{
    AfterFaults, Caveat, DeadlockedRuns, DecidingDefault, Effect, ForecastChecks, Judgement, NextLimit,
    Plateau, PresetPart, Rank, Recovery, Support, Unlimited,
};
use crate::search::Level;

table! {
    /// One thing that an answer says besides its verdict. A field `at` names the combination of a sweep.
    pub enum Note {
        // What qualifies a verdict.

        /// A caveat of the runs, or of the import.
        Caveat { caveat: Caveat } => [caveat.name()], caveat.rank(), caveat.effect();
        /// Something that is unknown, and what would settle it.
        Gap { gap: Gap } => [gap.kind()], gap.rank(), gap.effect();
        /// A spread of 1 % in this constant duration overturns the answer.
        InStep { key: String } => "in_step", Rank::Warning, Effect::Verdict;
        /// One end of the inputs' range gives the opposite verdict.
        OppositeVerdict { is_supported: bool } => "opposite_verdict", Rank::Warning, Effect::Verdict;
        /// More agents complete no more work, without a known cause.
        Plateau { plateau: Plateau } => "unknown_cause", Rank::Warning, Effect::Unknown;
        /// A search for a ceiling has ended at once, because its fewest agents complete too little.
        TooLittleThroughput => "too_little_throughput", Rank::Alarm, Effect::Verdict;
        /// A smaller team than the one that the verdict names is not supported.
        TooFew { agent_count: u32, judgement: Box<Judgement> } => "too_few", Rank::Alarm, Effect::Verdict;
        /// A "no" by the scenario's own limits does not fail a run that has other requirements.
        UngatedVerdict => "ungated_verdict", Rank::Warning, Effect::None;
        /// The rest of a verdict that does not fit its line, or a verdict that another question has displaced.
        RestOfVerdict { text: String } => "rest_of_verdict", Rank::Warning, Effect::Verdict;

        // What an answer rests on.

        /// The defaults that decide, the most important first.
        DecidingDefaults { defaults: Vec<DecidingDefault> } => "deciding_defaults", Rank::Basis,
            Effect::largest(defaults.iter().map(|default| default.effect));
        /// The keys whose ranges move the answer, with their ends in TOML syntax. `spread` is the widest relative range.
        RangedKeys { keys: Vec<(String, [String; 2])>, spread: f64 } => "ranged_keys", Rank::Basis, Effect::Ratio(*spread);
        /// The ranges of the presets' CPU times that move the answer.
        RangedPresets { ends_s: Vec<[f64; 2]>, is_per_call: bool, part: PresetPart, follows_keys: bool, spread: f64 }
            => "ranged_presets", Rank::Basis, Effect::Ratio(*spread);
        /// The ranges of the cost and the time of a request, or of one job with this many agents.
        RangeOfCostAndTime { job_agent_count: Option<u32>, cost: Option<[f64; 2]>, time_s: Option<[f64; 2]> }
            => "range_of_cost_and_time", if job_agent_count.is_some() { Rank::Alarm } else { Rank::Result },
            Effect::largest(cost.iter().chain(time_s).map(facts::spread));
        /// A sweep omits the range of a preset.
        SweptPreset => "swept_preset", Rank::Basis, Effect::Unknown;

        // What comes next.

        /// The resource that reaches its requirement next.
        NextLimit { next: NextLimit } => "next_limit", Rank::Outlook, Effect::None;
        /// The cores that a resource without a limit needs, the most first. Several topologies have their names.
        Unlimited { resource: Unlimited, cores: Vec<(f64, Option<String>)>, load: facts::NamedLoad, at: Option<String> }
            => "unlimited", Rank::Outlook, Effect::Unknown;

        // Recovery from a stall.

        /// The result of a test of recovery, and the cause of a collapse.
        Recovery { recovery: Recovery, is_asked: bool } => "recovery",
            if *is_asked || recovery.collapse().is_some() { Rank::Alarm } else { Rank::Detail }, facts::effect_of_recovery(recovery);
        /// What else is known about a collapse. It continues the line of [`Note::Recovery`].
        AfterCollapse { recovery: Recovery } => "after_collapse", Rank::Warning, Effect::Unknown;
        /// The overrides of the cure of a collapse.
        CureOptions { settings: Settings } => "cure_options", Rank::Detail, Effect::None;

        // Work that fails, and its remedies.

        /// Runs deadlock at an agent count that the verdict does not name.
        Deadlock { agent_count: u32, at: Option<String>, runs: DeadlockedRuns } => "deadlock", Rank::Warning, Effect::Verdict;
        /// The ways to avoid a deadlock. A closed workload gets more clients with more agents.
        AgainstDeadlock { deadlock: Deadlock, is_closed: bool } => "against_deadlock", Rank::Warning, Effect::None;
        /// A search can find the size that avoids a deadlock.
        SearchAvoidsDeadlock => "search_avoids_deadlock", Rank::Warning, Effect::None;
        /// The ways to end posts that do not die out.
        AgainstEndlessPosts => "against_endless_posts", Rank::Warning, Effect::None;
        /// This many attempts per request can never fit into the KV cache of a server.
        ExceedsKvCache { agent_count: u32, at: Option<String>, attempt_count: f64, server: String, kv_tokens: u32 }
            => "exceeds_kv_cache", Rank::Warning, Effect::Unknown;
        /// The ways to make calls fit into a KV cache.
        AgainstSmallKvCache => "against_small_kv_cache", Rank::Warning, Effect::None;
        /// This many attempts per request can never pass a quota.
        ExceedsQuota { agent_count: u32, at: Option<String>, attempt_count: f64, may_be_spent: bool }
            => "exceeds_quota", Rank::Warning, Effect::Unknown;
        /// The ways to make calls pass the quotas with these keys.
        AgainstSmallQuota { keys: Vec<String>, has_fallback: bool } => "against_small_quota", Rank::Warning, Effect::None;
        /// Admission control rejects requests at an agent count that the verdict does not name.
        Rejections { agent_count: u32, at: Option<String>, ratio: f64 } => "rejections", Rank::Warning, Effect::Ratio(*ratio);
        /// Work waits at a busy agent by default.
        EarlyBinding { has_idle_assignment: bool } => "early_binding", Rank::Ranking, Effect::Unknown;
        /// What the faults have done in one combination of a sweep.
        AfterFaultsAt { after: AfterFaults, at: String } => "after_faults_at", Rank::Alarm, Effect::Ratio(after.delayed_ratio);
        /// Peers choose at random and never pass work on, so this fraction of the latency is a wait for a busy agent.
        RandomChoice { ratio: f64 } => "random_choice", Rank::Warning, Effect::Ratio(*ratio);

        // Self-hosted models.

        /// Throughput peaks at `top`, and has collapsed at `beyond`. Only a search has located the peak.
        Peak { top: Level, beyond: Level, is_located: bool, is_exceeded: bool } => "peak", Rank::Warning,
            Effect::Ratio(1.0 - beyond.throughput_hz.mean / top.throughput_hz.mean);
        /// This limit on the sessions keeps the throughput at its peak.
        SessionsAtPeak { session_count: u64 } => "sessions_at_peak", Rank::Warning, Effect::None;
        /// The KV cache overflows at this level, without a clear peak.
        Thrashing { level: Level } => "thrashing", Rank::Warning, Effect::Unknown;
        /// The runs have not seen a KV cache collapse, which comes without a warning.
        UnseenCollapse => "unseen_collapse", Rank::Warning, Effect::Unknown;
        /// Calls are rejected as oversized near a ceiling.
        OversizedCalls => "oversized_calls", Rank::Warning, Effect::Unknown;
        /// The router of the replicas ignores their caches.
        BlindRouter { hit_ratio: f64 } => "blind_router", Rank::Warning, Effect::Unknown;

        // Recordings.

        /// What the models get at a load.
        ModelDemand { load: String, calls_at_once: Option<f64>, calls_per_minute: f64, tokens_per_minute: f64 }
            => "model_demand", Rank::Warning, Effect::None;
        /// The way to give a recording a limit.
        WayToLimit { way: WayToLimit } => "way_to_limit", Rank::Warning, Effect::None;

        // Cost.

        /// The cost at a load, the part of it that expired cache entries cause, and the fraction of requests that fail.
        Cost { load: String, each: Estimate, daily: Option<Estimate>, expired: Option<Estimate>, failed_ratio: Option<f64> }
            => "cost", Rank::Result, failed_ratio.map_or(Effect::None, Effect::Ratio);
        /// Why the cost is unknown or incomplete.
        MissingCost { cause: MissingCost } => "missing_cost", Rank::Result, Effect::Unknown;

        // One job.

        /// How much faster and more expensive the job is than with the fewest agents.
        Speedup { speedup: Speedup, total: Option<Estimate>, has_unequal_agents: bool, has_posts: bool }
            => "speedup", Rank::Result, Effect::None;
        /// How little the largest agent count gains.
        FurtherSpeedup { speedup: Speedup } => "further_speedup", Rank::Result, Effect::None;
        /// The cost of the job if it is known, and the agent count whose failure leaves it without a speed-up.
        CostOfJob { agent_count: u32, total: Option<Estimate>, failing_count: Option<u32> } => "cost_of_job", Rank::Result, Effect::None;
        /// The cost of the first seconds of a job that does not end.
        CostOfStart { agent_count: u32, total: Estimate, duration_s: f64 } => "cost_of_start", Rank::Result, Effect::Unknown;
        /// The work fails at the next agent count.
        FailsWithMore { agent_count: u32 } => "fails_with_more", Rank::Result, Effect::None;
        /// The fraction of the agents' time for each use.
        TimeUse { agent_count: u32, ratios: Vec<(MetricKey, f64)> } => "time_use", Rank::Detail, Effect::None;
        /// The time for a backlog, and its fullest quota.
        QuotaOfBacklog { agent_count: u32, time_s: f64, quota: ResourceLoad } => "quota_of_backlog", Rank::Result, Effect::None;

        // Comparisons of topologies.

        /// The best topology by the work at its ceiling. Others may have no ceiling, if the ranking `is_partial`.
        RankingByCeiling { best: String, leads: Vec<Lead>, is_partial: bool } => "ranking_by_ceiling", Rank::Ranking, Effect::None;
        /// The best topology by the mean latency, or by the time for a backlog.
        RankingByLatency { best: String, leads: Vec<Lead>, agent_count: u32, is_of_backlog: bool }
            => "ranking_by_latency", Rank::Ranking, Effect::None;
        /// A topology supports more agents than another, but is slower.
        Slower { slower: Box<Slower> } => "slower", Rank::Ranking, Effect::Ratio(slower.latencies_s[0] / slower.latencies_s[1] - 1.0);
        /// The cases of a sweep in which each topology is the only best one.
        RankingOfSweep { metric: MetricKey, case_count: usize, wins: Vec<(String, usize)>, tie_count: usize }
            => "ranking_of_sweep", Rank::Ranking, Effect::None;
        /// The topologies by the cores that process their results, at one agent count or else at their supported loads.
        UnequalCores { agent_count: Option<u32>, names_by_cores: Vec<(u32, Vec<String>)> } => "unequal_cores", Rank::Warning,
            Effect::Unknown;
        /// The topologies do unequal coordination work.
        UnequalWork { work: UnequalWork, at: Option<String> } => "unequal_work", Rank::Ranking, Effect::Unknown;
        /// The cores that each topology keeps busy, at one agent count or else near its answer.
        BusyCores { agent_count: Option<u32>, at: Option<String>, cores: Vec<(f64, String)>, has_database: bool }
            => "busy_cores", Rank::Detail, Effect::None;
        /// Where the CPU time of a result comes from, or that of a model call if it `is_per_call`.
        MeasuredHub { label: String, date: String, cpu_s: f64, database_s: Option<f64>, history: u32, is_measured: bool, is_per_call: bool }
            => "measured_hub", Rank::Detail, if *is_measured { Effect::None } else { Effect::Unknown };

        // Reuse.

        /// The fraction of the steps that reuse an outcome, and of all answers that this makes wrong.
        Reuse { agent_count: u32, ratio: f64, wrong_ratio: Option<f64> } => "reuse", Rank::Result, Effect::None;
        /// What reuse saves at an agent count.
        Saving { agent_count: u32, saved: Box<Saved> } => "saving", Rank::Result, Effect::None;
        /// What reuse does to the latency, the causes of its wrong answers, and an undecided setting that saves more.
        SavingDetails { saved: Box<Saved>, rival: Option<Box<Rival>> } => "saving_details", Rank::Result, Effect::None;
        /// A search does not state what a cache saves.
        SavingNeedsRun => "saving_needs_run", Rank::Result, Effect::None;
        /// Two defaults understate the saving of a store against this topology.
        AdaptingCache { baseline: String } => "adapting_cache", Rank::Warning, Effect::Unknown;
        /// The fraction of the steps whose match was evicted, with its topology and agent count.
        FullBuckets { evictions: Vec<(f64, String, u32)>, at: Option<String> } => "full_buckets", Rank::Basis,
            Effect::largest(evictions.iter().map(|(ratio, ..)| *ratio));
        /// The measurement begins before the first outcomes expire, if they ever do.
        GrowingReuse { lifetime: Option<ceiling_core::kernel::SimDuration>, at: Option<String> } => "growing_reuse", Rank::Warning,
            Effect::Unknown;
        /// The parameters of the queries are assumed.
        AssumedQueries => "assumed_queries", Rank::Basis, Effect::Unknown;
        /// Beyond this agent count, an outcome lives for more queries than the fit has seen.
        ReuseForecast { agent_count: f64, sample_count: u32, at: Option<String> } => "reuse_forecast", Rank::Basis, Effect::Unknown;
        /// The queries do not show the avoidable work. Without labels, they do not show wrong answers either.
        UnknownAnswers { has_labels: bool, at: Option<String> } => "unknown_answers", Rank::Hint, Effect::None;

        // Plans.

        /// A failure, a loss or a guess in the input, as the import has stored it.
        Input { clause: String } => "input", Rank::Warning, Effect::Unknown;
        /// A requirement fails at the target.
        FailedRequirement { limit: String, observed: String } => "failed_requirement", Rank::Result, Effect::Verdict;
        /// A change, and whether it reaches the target. A forecast from a recording may meet another limit.
        Change { what: String, reaches: Support, is_forecast: bool, remark: Option<String> } => "change", Rank::Result, Effect::None;
        /// A change meets the requirements only because closed-loop clients complete this fraction less work.
        SlowerChange { ratio: f64 } => "slower_change", Rank::Result, Effect::Ratio(*ratio);
        /// The changes that do not reach the target.
        InsufficientChanges { changes: Vec<String> } => "insufficient_changes", Rank::Result, Effect::None;
        /// Why a plan lists no change.
        NoChange { cause: Unchanged } => "no_change", Rank::Result, Effect::None;
        /// What the models get at the target, and the utilization that they may have.
        NeededQuotas { level: f64, calls_at_once: f64, calls_per_minute: f64, tokens_per_minute: Option<f64> }
            => "needed_quotas", Rank::Result, Effect::None;
        /// What the target needs at once.
        NeedsOfTarget { checks: Box<ForecastChecks> } => "needs_of_target", Rank::Result, Effect::None;
        /// The target exceeds this default of a recorded framework.
        ExceededDefault { what: &'static str, source: &'static str } => "exceeded_default", Rank::Result, Effect::Verdict;
        /// A table does not say which load is today's, so the plan takes the first that failed, or else the highest.
        AssumedToday { user_count: f64, has_failed: bool } => "assumed_today", Rank::Warning, Effect::Verdict;
        /// The count from which the rows of a table gain little.
        TableCeiling { table: Box<ScalingTable> } => "table_ceiling", Rank::Result, Effect::None;
        /// How the throughput of a table ends.
        TableShape { table: Box<ScalingTable> } => "table_shape", Rank::Result, Effect::None;
        /// What a plan does not know, without the way to settle it.
        Unknown { gap: Gap } => [gap.kind()], Rank::Hint, gap.effect();
        /// The way to settle what matters most.
        NextStep { gap: Gap } => "next_step", Rank::Basis, Effect::None;
    }
}

impl Note {
    /// The name of every kind of note.
    pub fn kinds() -> impl Iterator<Item = &'static str> {
        [Caveat::NAMES, Gap::OWN_KINDS, Note::OWN_KINDS].into_iter().flatten().copied()
    }

    /// Whether the note continues the line of the one before it.
    pub fn is_sequel(&self) -> bool {
        matches!(self, Note::AfterCollapse { .. })
    }

    /// Whether the note follows those that only one command adds to a verdict.
    pub fn is_closing(&self) -> bool {
        matches!(self, Note::RangeOfCostAndTime { .. } | Note::Caveat { caveat: Caveat::NoDeadlockSeen(_) })
    }

    /// Whether no form omits it: it may change the verdict or a headline number by a quarter, or it answers a question
    /// about faults. An effect that no run has measured may be that large, unless the note only looks ahead.
    pub fn is_required(&self) -> bool {
        let is_of_faults =
            matches!(self, Note::AfterFaultsAt { .. } | Note::Caveat { caveat: Caveat::AfterFaults(_) });
        let may_be_large = self.effect() == Effect::Unknown && self.rank() < Rank::Outlook;
        self.effect().is_decisive() || may_be_large || is_of_faults
    }
}

impl From<&Caveat> for Note {
    fn from(caveat: &Caveat) -> Note {
        Note::Caveat { caveat: caveat.clone() }
    }
}

impl From<Gap> for Note {
    fn from(gap: Gap) -> Note {
        Note::Gap { gap }
    }
}
