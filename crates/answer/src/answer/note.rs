//! Everything that an answer says besides its verdict, as facts. `ceiling-wording` turns them into sentences.
//!
//! A row of the table gives a note's facts, its name in JSON, its [`Rank`] and its [`Effect`].

pub(crate) mod assumption;
pub(crate) mod cost;
pub(crate) mod facts;
pub(crate) mod gap;
pub(crate) mod row;
mod table;

use ceiling_core::metrics::{MetricKey, PoolUse, ResourceLoad};
use ceiling_experiment::analysis::Estimate;
use ceiling_scenario::Settings;
use ceiling_search::judge::{
    Caveat, DeadlockedRuns, Effect, Fix, Judgement, NextLimit, Plateau, Protection, Rank, Recovery, Unlimited,
};
use ceiling_search::search::Level;

use self::assumption::Assumption;
use self::cost::Cost;
use self::facts::{DeadlockRemedy, Lead, Rival, Saved, Slower, Speedup, UnequalWork, WayToLimit};
use self::gap::Gap;
use super::{Answer, Axis, Demand, GroupRow, KindRow, Load, Place, VerdictLine, Why};

crate::note_table! {
    closed
    /// One thing that an answer says besides its verdict. A field `at` names the combination of a sweep.
    pub enum Note {
        // The arithmetic.

        /// The sum behind the verdict, and the cause of a gap between it and the runs.
        Why { why: Box<Why> } => "why", Rank::Result, Effect::None;
        /// A change that has worked in runs at this load.
        Fix { fix: Fix, load: Load } => "fix", Rank::Result, Effect::None;
        /// A change that has protected a kind of work from a flood.
        Protection { protection: Protection } => "protection", Rank::Result, Effect::None;
        /// The verdict and the cost of each kind of work at a load, if the kinds have streams.
        Kinds { load: Load, rows: Vec<KindRow> } => "kinds", Rank::Result, Effect::None;
        /// The results of each kind and period at a load, without `omitted_count` better ones.
        Groups { load: Load, rows: Vec<GroupRow>, omitted_count: usize } => "groups", Rank::Result, Effect::None;

        // What qualifies a verdict.

        /// The machines and the waits of the pools that scale, at a load unless it is the stated one.
        ScaledPools { pools: Vec<PoolUse>, load: Option<Load> } => "scaled_pools", Rank::Result, Effect::None;
        /// A caveat of the runs, or of the import. Its number is that of its `place`, if it has one.
        Caveat { caveat: Caveat, place: Place } => [kind_of_caveat(caveat, place)], caveat.rank(), caveat.effect();
        /// Something that is unknown, and what would settle it.
        Gap { gap: Gap } => [gap.kind()], gap.rank(), gap.effect();
        /// A spread of 1 % in this constant duration overturns the answer.
        InStep { key: String } => "in_step", Rank::Warning, Effect::Verdict;
        /// One end of the inputs' range gives the opposite verdict.
        OppositeVerdict { is_supported: bool } => "opposite_verdict", Rank::Warning, Effect::Verdict;
        /// More agents complete no more work, without a known cause.
        Plateau { plateau: Plateau } => "unknown_cause", Rank::Warning, Effect::Unknown;
        /// A smaller team than the one that the verdict names is not supported.
        TooFew { agent_count: u32, judgement: Box<Judgement> } => "too_few", Rank::Alarm, Effect::Verdict;
        /// A "no" by the scenario's own limits does not fail a run that has other requirements.
        UngatedVerdict => "ungated_verdict", Rank::Warning, Effect::None;
        /// The verdict on the load, if the question of what a cache saves has displaced it. It `is_minor` if it only says that
        /// the load is supported.
        Displaced { line: Box<VerdictLine>, is_minor: bool } => "rest_of_verdict",
            if *is_minor { Rank::Detail } else { Rank::Warning }, Effect::Verdict;

        // What an answer rests on.

        /// An input that the user has not measured. An answer lists them by their effects.
        Assumed { assumption: Assumption } => [assumption.kind()], assumption.rank(), assumption.effect();
        /// The ranges of the cost and the time of a request, or of one job with this many agents.
        RangeOfCostAndTime { job_agent_count: Option<u32>, cost: Option<[f64; 2]>, time_s: Option<[f64; 2]> }
            => "range_of_cost_and_time", if job_agent_count.is_some() { Rank::Alarm } else { Rank::Result },
            Effect::largest(cost.iter().chain(time_s).map(facts::spread));

        // What comes next.

        /// The resource that reaches its requirement next, with its demand and that utilization if they give its load.
        NextLimit { next: NextLimit, sum: Option<(Box<Demand>, f64)> } => "next_limit", Rank::Outlook, Effect::None;
        /// The cores that a resource without a limit needs, the most first. Several topologies have their names.
        Unlimited { resource: Unlimited, cores: Vec<(f64, Option<String>)>, load: facts::NamedLoad, at: Option<String> }
            => "unlimited", Rank::Outlook, Effect::Unknown;

        // Recovery from a stall.

        /// The result of a test of recovery, and the cause of a collapse.
        Recovery { recovery: Recovery, is_asked: bool } => "recovery",
            if *is_asked || recovery.collapse().is_some() { Rank::Alarm } else { Rank::Outlook }, facts::effect_of_recovery(recovery);
        /// What else is known about a collapse. It continues the line of [`Note::Recovery`].
        AfterCollapse { recovery: Recovery } => "after_collapse", Rank::Warning, Effect::Unknown;
        /// The overrides of the cure of a collapse.
        CureOptions { settings: Settings } => "cure_options", Rank::Detail, Effect::None;

        // Work that fails or waits.

        /// Runs deadlock, at a `place` unless the verdict says so.
        Deadlock { runs: DeadlockedRuns, place: Option<Place>, remedy: Option<DeadlockRemedy> } => "deadlock", Rank::Warning, Effect::Verdict;
        /// Work waits at a busy agent by default.
        EarlyBinding { has_idle_assignment: bool } => "early_binding", Rank::Ranking, Effect::Unknown;
        /// Peers choose at random and never pass work on, so this fraction of the latency is a wait for a busy agent.
        RandomChoice { ratio: f64 } => "random_choice", Rank::Warning, Effect::Ratio(*ratio);

        // Self-hosted models.

        /// Throughput peaks at `top`, and has collapsed at `beyond`. Only a search has located the peak. A limit of
        /// `session_count` keeps the throughput there.
        Peak { top: Level, beyond: Level, axis: Axis, is_located: bool, is_exceeded: bool, session_count: Option<u64> }
            => "peak", Rank::Warning, Effect::Ratio(1.0 - beyond.throughput_hz.mean / top.throughput_hz.mean);
        /// The KV cache overflows at this level, without a clear peak.
        Thrashing { level: Level, axis: Axis } => "thrashing", Rank::Warning, Effect::Unknown;
        /// The runs have not seen a KV cache collapse, which comes without a warning.
        UnseenCollapse => "unseen_collapse", Rank::Warning, Effect::Unknown;
        /// The router of the replicas ignores their caches.
        BlindRouter { hit_ratio: f64 } => "blind_router", Rank::Warning, Effect::Unknown;

        // Recordings.

        /// What the models get at a load.
        ModelDemand { load: Load, calls_at_once: Option<f64>, calls_per_minute: f64, tokens_per_minute: f64 }
            => "model_demand", Rank::Warning, Effect::None;
        /// The way to give a limit to a recording that has reached none, with at most this many calls at once.
        WayToLimit { way: WayToLimit, peak_call_count: u32 } => "way_to_limit", Rank::Warning, Effect::None;

        // Cost.

        /// A cost, or why it is unknown.
        Cost { cost: Cost } => [cost.kind()], cost.rank(), cost.effect();

        // One job.

        /// How much faster and more expensive the job is than with the fewest agents.
        Speedup { speedup: Speedup, total: Option<Estimate>, has_unequal_agents: bool, has_posts: bool }
            => "speedup", Rank::Result, Effect::None;
        /// How little the largest agent count gains.
        FurtherSpeedup { speedup: Speedup } => "further_speedup", Rank::Result, Effect::None;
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
        /// The topologies do unequal coordination work. That `is_expected` of a cache, which is compared by its cost.
        UnequalWork { work: UnequalWork, at: Option<String>, is_expected: bool } => "unequal_work",
            if *is_expected { Rank::Detail } else { Rank::Ranking }, Effect::Unknown;
        /// The cores that each topology keeps busy, at one agent count or else near its answer.
        BusyCores { agent_count: Option<u32>, at: Option<String>, cores: Vec<(f64, String)>, has_database: bool }
            => "busy_cores", Rank::Detail, Effect::None;
        /// Where the CPU time of a result comes from, or that of a model call if it `is_per_call`.
        MeasuredHub { label: String, date: String, cpu_s: f64, database_s: Option<f64>, history: u32, is_measured: bool, is_per_call: bool }
            => "measured_hub", Rank::Detail, if *is_measured { Effect::None } else { Effect::Unknown };

        // Reuse.

        /// The fraction of the steps that reuse an outcome, and of all answers that this makes wrong.
        Reuse { load: Load, ratio: f64, wrong_ratio: Option<f64> } => "reuse",
            if *ratio < REUSE_RATIO_MIN { Rank::Detail } else { Rank::Result }, Effect::None;
        /// What reuse saves at an agent count.
        Saving { agent_count: u32, saved: Box<Saved> } => "saving", Rank::Result, Effect::None;
        /// What reuse does to the latency, the causes of its wrong answers, and an undecided setting that saves more.
        SavingDetails { saved: Box<Saved>, rival: Option<Box<Rival>> } => "saving_details", Rank::Result, Effect::None;
        /// A search does not state what a cache saves.
        SavingNeedsRun => "saving_needs_run", Rank::Result, Effect::None;
        /// Two defaults understate the saving of a store against this topology.
        AdaptingCache { baseline: String } => "adapting_cache", Rank::Warning, Effect::Unknown;
        /// The fraction of the steps whose match was evicted, with its topology and load.
        FullBuckets { evictions: Vec<(f64, String, Load)>, at: Option<String> } => "full_buckets", Rank::Basis,
            Effect::largest(evictions.iter().map(|(ratio, ..)| *ratio));
        /// Beyond this agent count, an outcome lives for more queries than the fit has seen.
        ReuseForecast { agent_count: f64, sample_count: u32, at: Option<String> } => "reuse_forecast", Rank::Basis, Effect::Unknown;
        /// The queries do not show the redundant work. Without labels, they do not show wrong answers either.
        UnknownAnswers { has_labels: bool, at: Option<String> } => "unknown_answers", Rank::Hint, Effect::None;
    }
}

/// Less reuse than this fraction of the steps is a detail.
const REUSE_RATIO_MIN: f64 = 0.01;

/// A sweep states the effect of its faults for single combinations.
const AFTER_FAULTS_AT: &str = "after_faults_at";

fn kind_of_caveat(caveat: &Caveat, place: &Place) -> &'static str {
    let is_swept =
        matches!(caveat, Caveat::Faults(impact) if impact.after.is_some()) && place.combination.is_some();
    if is_swept { AFTER_FAULTS_AT } else { caveat.name() }
}

impl Note {
    /// The name of every kind of note.
    pub fn kinds() -> impl Iterator<Item = &'static str> {
        let tables =
            [Gap::OWN_KINDS, Assumption::OWN_KINDS, Cost::OWN_KINDS, Note::OWN_KINDS, &[AFTER_FAULTS_AT]];
        Caveat::names().chain(tables.into_iter().flatten().copied())
    }

    /// The notes that the field `caveats` of an answer has in JSON: those of its runs, a plateau without a known cause,
    /// and constant durations that decide.
    pub fn caveats_of(answer: &Answer) -> Vec<Note> {
        let caveats = answer.judgement.iter().flat_map(|one| one.caveats.clone());
        let of_runs = caveats.map(|caveat| Note::Caveat { caveat, place: Place::default() });
        let plateau =
            answer.outlook.as_ref().and_then(|one| one.plateau).map(|plateau| Note::Plateau { plateau });
        of_runs.chain(plateau).chain(answer.basis.constant.clone().map(|key| Note::InStep { key })).collect()
    }

    /// The kinds of all facts that the note states. Its own is the first.
    pub fn kinds_of_facts(&self) -> Vec<&'static str> {
        let further = match self {
            Note::Caveat { caveat: Caveat::Faults(impact), .. } => impact.names().skip(1).collect(),
            _ => Vec::new(),
        };
        [vec![self.kind()], further].concat()
    }

    /// Whether a verdict is misleading without the note.
    pub fn qualifies_verdict(&self) -> bool {
        matches!(
            self,
            Note::Caveat { .. }
                | Note::ScaledPools { .. }
                | Note::Deadlock { .. }
                | Note::Peak { .. }
                | Note::Gap { gap: Gap::Peak }
        )
    }

    /// Whether the note is about a test of recovery.
    pub fn is_of_recovery(&self) -> bool {
        matches!(self, Note::Recovery { .. } | Note::AfterCollapse { .. } | Note::CureOptions { .. })
    }

    /// Whether the note continues the line of the one before it.
    pub fn is_sequel(&self) -> bool {
        matches!(self, Note::AfterCollapse { .. })
    }

    /// Whether no form omits it: its effect [may be decisive](Effect::may_be_decisive), or it answers a question about
    /// faults, streams or pools.
    pub fn is_required(&self) -> bool {
        let is_of_faults =
            matches!(self, Note::Caveat { caveat: Caveat::Faults(impact), .. } if impact.after.is_some());
        self.effect().may_be_decisive(self.rank())
            || is_of_faults
            || matches!(
                self,
                Note::Kinds { .. } | Note::ScaledPools { .. } | Note::Cost { cost: Cost::Bill { .. } }
            )
    }
}
