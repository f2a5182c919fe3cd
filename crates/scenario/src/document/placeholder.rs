//! Placeholder values.
//!
//! When a required value is missing or invalid, a placeholder lets decoding continue to the next error. A type may
//! reject a placeholder, so several are tried in turn. Placeholders are only used after an error has been reported, so
//! they never reach a simulation.

use std::cell::RefCell;

use serde::de::Expected;

use super::messages;
use super::reader::{Entries, Names, Offer, Reader, Wanted};
use super::recovery::{Recovery, Slot};
use super::rejection::Rejection;

/// The placeholders, in the order they are tried. They cover names, quantities of each dimension, numbers and booleans.
const PLACEHOLDERS: [Offer<'static>; COUNT] = [
    Offer::Text("a"),
    Offer::Unsigned(1),
    Offer::Text("1 s"),
    Offer::Text("1 B"),
    Offer::Text("1 /s"),
    Offer::Text("1 B/s"),
    Offer::Text("50 %"),
    Offer::Text("1"),
    Offer::Text(""),
    Offer::Float(0.5),
    Offer::Boolean(false),
    Offer::Unsigned(2),
    Offer::Unsigned(0),
    Offer::Unsigned(100),
];

/// The number of placeholders to try for one slot.
pub(super) const COUNT: usize = 14;

/// The current placeholder for one slot.
pub(super) struct Placeholder<'t> {
    recovery: &'t RefCell<Recovery>,
    slot: Slot,
    number: usize,
}

impl<'t> Placeholder<'t> {
    pub(super) fn new(recovery: &'t RefCell<Recovery>, slot: Slot) -> Self {
        let number = recovery.borrow().placeholder_index(&slot);
        Self { recovery, slot, number }
    }

    /// Records that the type rejects this placeholder, so that the next pass tries the next one.
    pub(super) fn reject(&self, rejection: &Rejection) -> Rejection {
        self.recovery.borrow_mut().reject_placeholder(&self.slot, rejection);
        Rejection::Recorded
    }

    /// For a list, it tries an empty one first, then those of one and two elements.
    pub(super) fn offer(&self, wanted: Wanted, expected: &dyn Expected) -> Result<Offer<'t>, Rejection> {
        let list = |length| Offer::List((0..length).map(|_| self.below("element")).collect());
        match wanted {
            Wanted::List => Ok(list(self.number.min(2))),
            Wanted::Tuple(length) => Ok(list(length)),
            Wanted::Map => Ok(Offer::Table(self.entries())),
            Wanted::Any => {
                self.note_expected(|| messages::example(&expected.to_string()));
                PLACEHOLDERS.into_iter().nth(self.number).ok_or(Rejection::Consequence)
            }
        }
    }

    /// The keys that earlier passes found to be required.
    pub(super) fn entries(&self) -> Entries<'t> {
        let keys = self.recovery.borrow().placeholder_keys(&self.slot);
        keys.into_iter().map(|key| (key, self.below(key))).collect()
    }

    /// The variant to try, and its settings.
    pub(super) fn variant(&self, variants: Names) -> Result<(&'t str, Reader<'t>), Rejection> {
        self.recovery.borrow_mut().note_variants(&self.slot, variants);
        self.note_expected(|| variants.first().map(|variant| format!("{{ {variant} = {{}} }}")));
        let name = variants.get(self.number % variants.len().max(1)).ok_or(Rejection::Consequence)?;
        Ok((name, self.below(name)))
    }

    /// Records an example value for the hint of the missing-key error.
    fn note_expected(&self, example: impl FnOnce() -> Option<String>) {
        self.recovery.borrow_mut().note_expected(&self.slot, example);
    }

    fn below(&self, key: &'static str) -> Reader<'t> {
        Reader::Placeholder(Self::new(self.recovery, self.slot.below(key)))
    }
}
