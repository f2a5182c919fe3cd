//! Turns new sizes into the flags of a change.

use ceiling_experiment::run::Cell;
use ceiling_scenario::Loaded;
use ceiling_search::judge::{Flags, Raise};

use crate::basis::dimension::AGENTS;

/// A size with another value.
#[derive(Clone, Debug)]
pub(in crate::basis) struct Resized {
    /// The path of its key.
    pub(super) path: String,
    pub(super) from: f64,
    pub(super) to: f64,
}

/// The flags that make these `changes` in a `cell`, and what they change in the user's terms.
pub(in crate::basis) fn flags_of(loaded: &Loaded, cell: Cell, changes: &[Resized]) -> (Flags, Vec<Raise>) {
    let keys = loaded.file.keys();
    // The other roles would lose the agents that one gains.
    let adds_agents = |one: &&Resized| {
        one.path == AGENTS || one.path.starts_with("role[") && !loaded.scenario.grows_with_agents()
    };
    let added_count: f64 = changes.iter().filter(adds_agents).map(|one| one.to - one.from).sum();
    let of_key = |Resized { path, from, to }: &Resized| {
        (Raise { key: keys.flag_key(path), from: *from, to: *to }, keys.sized(cell.topology, path, *to))
    };
    let mut all: Vec<(Raise, String)> = changes.iter().filter(|one| one.path != AGENTS).map(of_key).collect();
    all.sort_by(|one, other| one.0.key.cmp(&other.0.key));
    let (raises, settings): (Vec<Raise>, Vec<String>) = all.into_iter().unzip();
    let from = f64::from(cell.agent_count);
    let agents = (added_count != 0.0).then(|| Raise { key: AGENTS.to_owned(), from, to: from + added_count });
    let agent_count = agents.as_ref().map(|raise| raise.to as u32);
    (Flags { settings, agent_count }, raises.into_iter().chain(agents).collect())
}
