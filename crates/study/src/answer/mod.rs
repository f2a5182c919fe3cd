//! What the runs and searches say: the [`Answer`] with its typed notes, and the rulings on a scenario's checks.

mod evidence;
mod follow_up;
mod note;
mod result;
mod ruling;

pub use evidence::Evidence;
pub use follow_up::{FollowUp, FollowUps};
pub use note::Note;
pub use note::facts::{
    Difference, Lead, MissingCost, NamedLoad, Rival, Saved, Slower, Speedup, Unchanged, UnequalWork,
    WayToLimit,
};
pub use note::gap::{Gap, LoadTest, Narrowing, OpenQuotas, Unreached};
pub use result::{Answer, Bounds};
pub use ruling::Ruling;
