//! The things that an answer does not know, each of which a measurement or a setting would settle.

use ceiling_scenario::TableColumn;
use ceiling_search::judge::{DecidingDefault, Effect, Extrapolation, Need, Rank, StoredCaveat};

use super::cost::MissingCost;

crate::note_table! {
    open
    /// Something that is unknown. `run` and `find` state it as a warning, and `plan` in its list of what is not known.
    pub enum Gap {
        // Self-hosted models.

        /// The position of a peak of the throughput.
        Peak => "approximate_peak", Rank::Alarm, Effect::Unknown;
        /// The prefill cost of this server is a guess.
        GuessedPrefill { server: String } => "guessed_prefill", Rank::Alarm, Effect::Verdict;
        /// The KV cache of this server has no size.
        UnsizedKvCache { server: String } => "unsized_kv_cache", Rank::Alarm, Effect::Verdict;
        /// A server has more calls at once than it was measured with.
        ExtrapolatedServer { distance: Extrapolation } => "extrapolated_server", Rank::Alarm, Effect::Ratio(distance.factor - 1.0);

        // Reuse.

        /// At this threshold, one of `outcome_count` unrelated outcomes matches with the probability `ratio`.
        ChanceMatches { threshold: f64, outcome_count: u32, ratio: f64 } => "chance_matches", Rank::Warning, Effect::Unknown;
        /// Generated queries are matched at a cosine outside those that were `checked`.
        UncheckedThreshold { cosine: f64, checked: [f64; 2] } => "unchecked_threshold", Rank::Warning, Effect::Unknown;

        // Recordings.

        /// A warning or an assumption of the import.
        Imported { caveat: StoredCaveat } => "of_import", Rank::Warning, Effect::Unknown;
        /// The load exceeds the calls at once that were recorded, and the models have no limit.
        UnlimitedModels { peak_call_count: u32 } => "unlimited_models", Rank::Alarm, Effect::Verdict;
        /// The cached tokens of this model cost as much as new ones.
        UnpricedCache { model: String } => "unpriced_cache", Rank::Alarm, Effect::Unknown;
        /// The recording has reached no limit, and has at most this many calls at once.
        NoKnownLimit { peak_call_count: u32 } => "no_known_limit", Rank::Warning, Effect::Verdict;
        /// The recording has neither a limit nor calls.
        NoLimitSeen => "no_limit_seen", Rank::Warning, Effect::Verdict;
        /// The target is this multiple of the recorded load.
        BeyondRecording { factor: f64 } => "beyond_recording", Rank::Warning, Effect::Verdict;
        /// The target needs more at once than the system was seen to handle.
        Unreached { unreached: Box<Unreached> } => "unreached", Rank::Warning, Effect::Verdict;
        /// A probe's mock has not tested these quotas.
        MockedProvider { quotas: OpenQuotas } => "mocked_provider", Rank::Warning, Effect::Verdict;
        /// This fraction of a load test failed without a cause in the scenario.
        UnexplainedFailures { ratio: f64 } => "unexplained_failures", Rank::Warning, Effect::Ratio(*ratio);
        /// The metrics that the backtest has missed, with their relative errors.
        MissedBacktest { errors: Vec<(String, f64)> } => "missed_backtest", Rank::Warning,
            Effect::largest(errors.iter().map(|(_, error)| error.abs()));

        // Plans.

        /// Whether rejected calls are retried until they succeed.
        AssumedRetries => "assumed_retries", Rank::Warning, Effect::Verdict;
        /// How long batches take.
        Batches => "batches", Rank::Warning, Effect::Verdict;
        /// Today's agent count is taken to be the first of several.
        AssumedCount { agent_count: u32 } => "assumed_count", Rank::Warning, Effect::Unknown;
        /// The values of the defaults that decide.
        AssumedValues { defaults: Vec<DecidingDefault> } => "assumed_values", Rank::Basis,
            Effect::largest(defaults.iter().map(|default| default.effect));
        /// A measured CPU time at the target.
        ExtrapolatedCpu => "extrapolated_cpu", Rank::Warning, Effect::Verdict;
        /// The side of the ceiling on which the target lies.
        TooClose { remedy: Narrowing } => "too_close", Rank::Warning, Effect::Verdict;
        /// The cost.
        Cost { cause: MissingCost } => "no_prices", Rank::Result, Effect::None;

        // Plain tables. A requirement on `column` would be decided.

        /// The effect of changes to the measured system.
        ChangedSystem => "changed_system", Rank::Warning, Effect::Verdict;
        /// The values with this many users.
        NoRow { user_count: f64 } => "no_row", Rank::Warning, Effect::Verdict;
        /// The utilization.
        NoUtilization { column: TableColumn } => "no_utilization", Rank::Warning, Effect::Unknown;
        /// The metric of this requirement.
        NoColumn { limit: String, column: TableColumn } => "no_column", Rank::Warning, Effect::Verdict;
    }
}

impl Gap {
    /// Whether both are about the same thing.
    pub fn is_same(&self, other: &Gap) -> bool {
        self.kind() == other.kind() && self.subject() == other.subject()
    }

    /// What tells apart the gaps of a kind that an answer can have more than once.
    fn subject(&self) -> Option<&str> {
        match self {
            Gap::GuessedPrefill { server } | Gap::UnsizedKvCache { server } => Some(server),
            Gap::Imported { caveat } => Some(&caveat.what),
            _ => None,
        }
    }
}

/// What would narrow the margin of a ceiling.
#[derive(Clone, Copy, Debug)]
pub enum Narrowing {
    /// A load test at the target.
    LoadTest,
    /// A recording of this many requests.
    Recording(usize),
    /// Longer runs, or more of them.
    Runs,
}

/// The quotas per minute that a load needs, and that are neither stated nor tested.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct OpenQuotas {
    /// The calls.
    pub call_count: Option<f64>,
    /// The tokens.
    pub token_count: Option<f64>,
}

/// A need of the target that the system was not seen to handle.
#[derive(Clone, Debug)]
pub struct Unreached {
    /// The need.
    pub need: Need,
    /// The amount at once that leaves the required margin.
    pub wanted_count: f64,
    /// Whether the target needs only one model.
    pub has_one_model: bool,
    /// Whether the scenario has no limit at all.
    pub has_no_limit: bool,
    /// Whether the user has stated that there is no other limit.
    pub states_all_limits: bool,
    /// The test that would show more.
    pub test: LoadTest,
}

/// A way to see a system at the target load.
#[derive(Clone, Copy, Debug)]
pub enum LoadTest {
    /// A probe at this many requests per second.
    ProbeAtRate(f64),
    /// A probe with this many users.
    ProbeWithUsers(f64),
    /// A recording, because a probe with this many clients has not shown more.
    AfterProbe(u32),
    /// A recording or a load test, because the requests have too few spans for a probe.
    Recording,
}
