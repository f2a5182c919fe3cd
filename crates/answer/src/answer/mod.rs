//! Decides all that an answer says, whichever command asks, and rules on a scenario's checks.
//!
//! # Design
//!
//! - **A command differs from another only in what it has [`Observed`].** `run` has a grid of agent counts, `find` a search,
//!   and `plan` a search and a target.
//! - **A [`Finding`] has the [`VerdictLine`] and the [`Note`]s of a topology, and is built once.** They hold numbers, loads and resources, and
//!   `ceiling-wording` turns them into sentences. No other crate can make one.
//! - **Each subject of the notes has a file in `notes/`.** A note that needs a search returns nothing without one.

mod across;
mod answers;
mod best_of_sweep;
mod evidence;
mod finding;
mod findings;
mod grid;
mod headline_metric;
mod load;
mod note;
mod notes;
mod observed;
mod ruling;
mod rulings;
mod saving;
mod sweep;
mod target;
mod verdict;
pub(crate) mod why;

pub use self::notes::groups::{GroupRow, WorkPart};
pub use self::notes::kinds::{KindLoad, KindRow, mean_bill};
pub use self::why::terms::{Term, Terms};
pub use across::{Side, UnequalCores, busy_cores, notes_on_designs};
pub use answers::Answers;
pub use best_of_sweep::{MARGIN_RATIO, Ranking};
pub use ceiling_search::search::{Answer, Bounds};
pub use evidence::Evidence;
pub(crate) use finding::Parts;
pub use finding::{Extent, Finding, JudgedCount, JudgedCounts, LimitedBy, SearchResult};
pub use findings::Findings;
pub use grid::Grid;
pub use headline_metric::HeadlineMetric;
pub use load::{Axis, Interval, Load, Place};
pub use note::Note;
pub use note::assumption::Assumption;
pub use note::cost::{Cost, MissingCost};
pub use note::facts::{
    DeadlockRemedy, Difference, Lead, NamedLoad, Rival, Saved, Slower, Speedup, UnequalWork, WayToLimit,
};
pub use note::gap::{Gap, LoadTest, Narrowing, OpenQuotas, Unreached};
pub use note::row::Row;
pub use notes::cost::{failed_ratio, unpriced_models};
pub use notes::hosting::{gap_of_extrapolation, gaps_of_parameters};
pub use notes::replay::unpriced_cache;
pub use notes::threshold::gap_of_threshold;
pub use observed::{Observed, Simulated};
pub use ruling::Ruling;
pub use rulings::Rulings;
pub use saving::{SAME_RATIO, Saving};
pub(crate) use sweep::Sweep;
pub use sweep::SweepFindings;
pub use target::Target;
pub use verdict::cause::{Cause, Reached};
pub use verdict::facts::{
    Amount, BacklogOutcome, Counting, Deadline, JudgedLoad, LoadOutcome, Progress, Reading, SearchEnd,
    Setting, SettingOutcome,
};
pub use verdict::of_target::TargetReason;
pub use verdict::remark::{OwnLoad, Remark, SearchScope};
pub use verdict::{Verdict, VerdictLine};
pub use why::Why;
pub use why::cause::GapCause;
pub use why::demand::Demand;
pub use why::discrepancy::{Discrepancy, Shown};
pub use why::sum::{Calls, Clients, Sum};
