//! The labeled rows that follow a verdict.

use ceiling_core::metrics::Overhead;
use ceiling_search::judge::Caveat;

use super::Note;
use crate::answer::{GapCause, Sum};

/// The row in which a note stands, in the order of the answer. Other notes follow without a label.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Row {
    /// The arithmetic, and the cause of a gap.
    Why,
    /// A simulated change.
    Fix,
    /// The cheapest purchase.
    Buy,
    /// The next limit.
    Next,
    /// The cost.
    Cost,
    /// The recovery from a stall.
    Stall,
    /// The inputs that the user has not measured.
    Assumed,
    /// The table of the kinds that have streams.
    Kinds,
    /// The table of the kinds and periods.
    Groups,
}

impl Note {
    /// Its row, if it has one.
    pub fn row(&self) -> Option<Row> {
        Some(match self {
            Note::Why { .. } | Note::ModelDemand { .. } => Row::Why,
            Note::Fix { .. } | Note::Protection { .. } => Row::Fix,
            Note::NextLimit { .. } => Row::Next,
            Note::Cost { .. } => Row::Cost,
            Note::Recovery { .. } | Note::AfterCollapse { .. } | Note::CureOptions { .. } => Row::Stall,
            Note::Assumed { .. } | Note::Caveat { caveat: Caveat::UnorderedRetries, .. } => Row::Assumed,
            Note::Groups { .. } => Row::Groups,
            Note::Kinds { .. } => Row::Kinds,
            _ => return None,
        })
    }

    /// Whether the `Why` among `notes` says the same. The short form then omits this note.
    pub fn is_replaced(&self, notes: &[Note]) -> bool {
        let Some(Note::Why { why }) = notes.iter().find(|note| matches!(note, Note::Why { .. })) else {
            return false;
        };
        let overhead = why.cause.as_ref().and_then(GapCause::overhead);
        match self {
            Note::EarlyBinding { .. } | Note::RandomChoice { .. } => {
                matches!(overhead, Some(Overhead::IdleAgents(_)))
            }
            Note::QuotaOfBacklog { quota, .. } => {
                matches!(&why.sum, Sum::Backlog { demand, .. } if demand.resource.id == quota.id)
            }
            _ => false,
        }
    }
}
