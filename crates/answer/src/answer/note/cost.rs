//! What an answer says about the cost.

use ceiling_core::metrics::Bill;
use ceiling_experiment::analysis::Estimate;
use ceiling_search::judge::{Effect, Rank};

use crate::answer::Load;

crate::note_table! {
    closed
    /// A cost, or why it is unknown.
    pub enum Cost {
        /// The cost at a load, the part of it that expired cache entries cause, and the fraction of requests that fail. It
        /// matters less if it `follows_total`, the cost of one job.
        AtLoad { load: Load, each: Estimate, daily: Option<Estimate>, expired: Option<Estimate>, failed_ratio: Option<f64>, follows_total: bool }
            => "cost", if *follows_total { Rank::Detail } else { Rank::Result }, failed_ratio.map_or(Effect::None, Effect::Ratio);
        /// The bill at a load, with the cost of a day and of a request. One job has only a total, which is `day_count` days of it.
        Bill { load: Load, bill: Box<Bill>, daily: Estimate, each: Option<Estimate>, day_count: Option<f64>, failed_ratio: Option<f64>, lacks_tokens: bool }
            => "bill", Rank::Result, failed_ratio.map_or(Effect::None, Effect::Ratio);
        /// The cost of one job if it is known, and the agent count whose failure leaves it without a speed-up.
        OfJob { agent_count: u32, total: Option<Estimate>, failing_count: Option<u32> } => "cost_of_job", Rank::Result, Effect::None;
        /// The cost of the first seconds of a job that does not end.
        OfStart { agent_count: u32, total: Estimate, duration_s: f64 } => "cost_of_start", Rank::Result, Effect::Unknown;
        /// Why the cost is unknown or incomplete.
        Missing { cause: MissingCost } => "missing_cost", Rank::Result, Effect::Unknown;
    }
}

/// Why a cost is unknown or incomplete.
#[derive(Clone, Debug)]
pub enum MissingCost {
    /// The scenario has no prices.
    Prices,
    /// Some models have none.
    PricesOfModels {
        /// Their names.
        names: Vec<String>,
        /// Whether each has a `[[model]]`.
        are_declared: bool,
    },
    /// No work has input tokens.
    Input,
    /// No work has output tokens.
    Output,
    /// Some steps or calls have no token counts.
    Tokens {
        /// Their names.
        names: Vec<String>,
        /// Whether the others have a cost.
        is_partly_known: bool,
        /// Whether they are calls of bodies.
        has_bodies: bool,
    },
}
