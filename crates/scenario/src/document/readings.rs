//! Decodes one document with many combinations of settings, as in a sweep, and reports each distinct error once.

use super::decode;
use super::document::Document;
use super::error::{Mistake, Mistakes, Place};
use super::recovery::ERRORS_MAX;
use super::setting::Setting;

/// Decodes a document repeatedly with different settings, and collects the errors.
#[derive(Debug)]
pub struct Readings<'d> {
    document: &'d Document,
    without: &'d [&'d str],
    reading_count: usize,
    found: Vec<Occurrences>,
}

/// An error, how often it occurred, and with which settings.
#[derive(Debug)]
struct Occurrences {
    error: Mistake,
    count: usize,
    /// The settings of the first occurrence, each with a flag that is set if all occurrences had the same value.
    settings: Vec<(Setting, bool)>,
}

impl Occurrences {
    /// The likely cause: the settings common to all occurrences, or else all settings of the first occurrence.
    fn culprits(&self) -> impl Iterator<Item = &Setting> {
        let is_any_same = self.settings.iter().any(|(_, is_same)| *is_same);
        self.settings.iter().filter(move |(_, is_same)| *is_same || !is_any_same).map(|(setting, _)| setting)
    }
}

impl<'d> Readings<'d> {
    /// Starts with no errors. `without` lists the top-level keys that [`Readings::read`] omits.
    pub fn of(document: &'d Document, without: &'d [&'d str]) -> Self {
        Readings { document, without, reading_count: 0, found: Vec::new() }
    }

    /// Decodes the document with `settings` applied. On failure, records the errors and returns `None`.
    pub fn read<U>(
        &mut self,
        settings: &[Setting],
        read: impl FnOnce(Document) -> Result<U, Mistakes>,
    ) -> Option<U> {
        self.reading_count += 1;
        match read(self.document.with(settings, self.without)) {
            Ok(result) => Some(result),
            Err(errors) => {
                errors.iter().for_each(|error| self.note(error, settings));
                None
            }
        }
    }

    /// Like [`Readings::read`], but includes the keys in `without`. Records only errors that have not occurred yet, and
    /// attributes them to no setting.
    pub fn read_whole<U>(
        &mut self,
        settings: &[Setting],
        read: impl FnOnce(Document) -> Result<U, Mistakes>,
    ) -> Option<U> {
        let errors = match read(self.document.with(settings, &[])) {
            Ok(result) => return Some(result),
            Err(errors) => errors,
        };
        for error in errors.iter() {
            if !self.found.iter().any(|known| known.error == *error) {
                let (error, count) = (error.clone(), self.reading_count);
                self.found.push(Occurrences { error, count, settings: Vec::new() });
            }
        }
        None
    }

    /// Returns `true` if there are more errors than a report shows.
    pub fn is_full(&self) -> bool {
        self.found.len() > ERRORS_MAX
    }

    fn note(&mut self, error: &Mistake, settings: &[Setting]) {
        let Some(known) = self.found.iter_mut().find(|known| known.error == *error) else {
            let settings = settings.iter().map(|setting| (setting.clone(), true)).collect();
            self.found.push(Occurrences { error: error.clone(), count: 1, settings });
            return;
        };
        known.count += 1;
        for ((known, is_same), setting) in known.settings.iter_mut().zip(settings) {
            *is_same &= known == setting;
        }
    }

    /// Returns all errors. An error that occurs only with some settings also points at the values of those settings.
    pub fn into_mistakes(self) -> Option<Mistakes> {
        let Readings { document, reading_count, found, .. } = self;
        let annotated = found.into_iter().map(|found| {
            let culprits = found.culprits().filter(|_| found.count < reading_count);
            culprits.fold(found.error.clone(), |error, setting| with_cause(document, error, setting))
        });
        let mut list = annotated.collect();
        decode::limit(&mut list);
        Mistakes::sorted(document.sources.clone(), list)
    }
}

/// Adds the setting's value as a related location, unless the error already points into it.
fn with_cause(document: &Document, error: Mistake, setting: &Setting) -> Mistake {
    let value = document.location(setting.value.path());
    let is_of_value = error.locations().any(|location| is_within(location, &value));
    if is_of_value { error } else { error.also(value, setting.value.label()) }
}

fn is_within(inner: &Place, outer: &Place) -> bool {
    match (inner, outer) {
        (Place::Span(inner), Place::Span(outer)) => outer.start <= inner.start && inner.end <= outer.end,
        _ => false,
    }
}
