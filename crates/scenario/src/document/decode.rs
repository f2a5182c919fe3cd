//! Decodes sources into a value and collects all errors.
//!
//! serde stops at the first error. The decoder therefore marks the invalid node as skipped (see `Recovery`) and starts
//! another pass, until it gets a value or cannot recover.

use std::cell::RefCell;
use std::marker::PhantomData;

use serde::de::DeserializeOwned;

use super::cursor::Cursor;
use super::document::Document;
use super::error::{Mistake, Mistakes};
use super::findings::Findings;
use super::reader::Reader;
use super::recovery::{ERRORS_MAX, Recovery};
use super::sources::Sources;
use super::tree::Tree;

/// A safety limit on decoding passes. Each pass makes progress, so only a badly broken file reaches it.
const PASSES_MAX: usize = 2_000;

/// The result of decoding: a value, if one could be built, and the errors so far.
///
/// If there are errors, the value contains placeholders and is only good for finding further errors. Use
/// [`Draft::finish`] to get a valid result.
#[derive(Debug)]
pub struct Draft<T> {
    value: Option<T>,
    findings: Findings,
}

/// Decodes sources into a value of type `T`.
pub fn decode<T: DeserializeOwned>(sources: Sources) -> Draft<T> {
    Document::read(sources).decode()
}

/// Decodes a text that is part of the program. `toml::from_str` would compile a second reader for every table in `T`.
///
/// # Panics
/// If the text is not a valid `T`.
pub fn decode_constant<T: DeserializeOwned>(text: &'static str) -> T {
    decode(Sources::from_text("constant", text)).into_value().expect("the text is valid")
}

/// Decodes a table that the program has built, or returns `None` if it is no valid `T`.
pub(crate) fn decode_table<T: DeserializeOwned>(table: &toml::Table) -> Option<T> {
    let tree = Tree::from_table(table);
    let recovery = RefCell::default();
    let value = Reader::Node(Cursor::at_root(&tree, &recovery)).read(PhantomData::<T>).ok();
    value.filter(|_| recovery.borrow().errors.is_empty())
}

impl<T> Draft<T> {
    pub(super) fn new(value: Option<T>, findings: Findings) -> Self {
        Self { value, findings }
    }

    /// Calls `look` with the value and the errors so far, or returns `None` if no value could be built. The value may
    /// contain placeholders; see [`Findings::is_doubtful`].
    pub fn look<U>(&self, look: impl FnOnce(&T, &Findings) -> U) -> Option<U> {
        self.value.as_ref().map(|value| look(value, &self.findings))
    }

    /// Runs cross-field validation and converts the value to its validated form.
    ///
    /// `check` reports errors to the [`Findings`], and may return `None` only if there is at least one. It is not
    /// called if no value could be built.
    pub fn finish<U>(mut self, check: impl FnOnce(&T, &mut Findings) -> Option<U>) -> Result<U, Mistakes> {
        let checked = self.value.as_ref().and_then(|value| check(value, &mut self.findings));
        match (self.findings.into_mistakes(), checked) {
            (Some(errors), _) => Err(errors),
            (None, Some(checked)) => Ok(checked),
            (None, None) => unreachable!("a check that returns `None` must report an error"),
        }
    }

    /// Returns the value without further validation, or the decoding errors.
    pub fn into_value(self) -> Result<T, Mistakes> {
        match (self.findings.into_mistakes(), self.value) {
            (Some(errors), _) => Err(errors),
            (None, Some(value)) => Ok(value),
            (None, None) => unreachable!("decoding failed without reporting an error"),
        }
    }
}

pub(super) fn run_passes<T: DeserializeOwned>(tree: &Tree, recovery: &RefCell<Recovery>) -> Option<T> {
    for _ in 0..PASSES_MAX {
        if let Ok(value) = Reader::Node(Cursor::at_root(tree, recovery)).read(PhantomData::<T>) {
            return Some(value);
        }
        if recovery.borrow().is_unrecoverable() {
            break;
        }
    }
    let recovery = &mut recovery.borrow_mut().errors;
    if recovery.is_empty() {
        recovery.push(Mistake::new("the file does not have the expected structure"));
    }
    None
}

pub(super) fn limit(errors: &mut Vec<Mistake>) {
    if errors.len() > ERRORS_MAX {
        errors.truncate(ERRORS_MAX);
        errors.push(Mistake::new(format!("more than {ERRORS_MAX} errors: the rest are not shown")));
    }
}
