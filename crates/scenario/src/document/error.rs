//! Scenario errors, each with a message, a source location and a hint.

use std::ops::Range;

use super::sources::Sources;

/// An error in the user's input, reported like a compiler diagnostic: a message, a labeled location, related locations
/// and a hint.
///
/// ```
/// # use ceiling_scenario::document::Mistake;
/// let mistake = Mistake::new("warm-up is longer than the run")
///     .at("warm_up")
///     .label("must be below `duration`")
///     .also("duration", "the run ends here")
///     .help("remove this line to detect warm-up automatically");
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mistake {
    pub(super) location: Place,
    pub(super) message: String,
    pub(super) label: Option<Box<str>>,
    pub(super) also: Vec<(Place, String)>,
    pub(super) help: Option<Box<str>>,
}

/// The location of an error.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Place {
    /// The whole file. The report shows its name but no source line.
    WholeFile,
    /// A byte range in the combined [`Sources`].
    Span(Range<usize>),
    /// The value at a path such as `topology[1].coordination.hub.cores`, or the header if the value is a table. An
    /// absent value is shown at the nearest enclosing table.
    Value(String),
    /// The key at a path.
    Key(String),
}

impl Mistake {
    /// Creates an error about the whole file; use `at` to locate it. The message is a lowercase clause.
    pub fn new(message: impl Into<String>) -> Self {
        let message = message.into();
        Self { location: Place::WholeFile, message, label: None, also: Vec::new(), help: None }
    }

    /// Sets the location: the path of a value, or any other [`Place`].
    #[must_use]
    pub fn at(self, location: impl Into<Place>) -> Self {
        Self { location: location.into(), ..self }
    }

    /// Sets the short text next to the carets, which usually says what was expected.
    #[must_use]
    pub fn label(self, label: impl Into<String>) -> Self {
        Self { label: Some(label.into().into_boxed_str()), ..self }
    }

    /// Adds a related location with a short label.
    #[must_use]
    pub fn also(mut self, location: impl Into<Place>, label: impl Into<String>) -> Self {
        self.also.push((location.into(), label.into()));
        self
    }

    /// Sets the hint that says how to fix the error.
    #[must_use]
    pub fn help(self, help: impl Into<String>) -> Self {
        Self { help: Some(help.into().into_boxed_str()), ..self }
    }

    /// The message, without location or hint.
    pub fn message(&self) -> &str {
        &self.message
    }

    /// The hint that says how to fix the error.
    pub fn help_text(&self) -> Option<&str> {
        self.help.as_deref()
    }

    /// All locations of the error, the primary one first.
    pub(super) fn locations(&self) -> impl Iterator<Item = &Place> {
        std::iter::once(&self.location).chain(self.also.iter().map(|(location, _)| location))
    }

    /// The sort key: errors about the whole file first, then by position.
    fn order(&self) -> (usize, usize) {
        match &self.location {
            Place::Span(span) => (span.start + 1, span.end),
            _ => (0, 0),
        }
    }
}

impl From<Range<usize>> for Place {
    fn from(span: Range<usize>) -> Self {
        Self::Span(span)
    }
}

impl From<&str> for Place {
    fn from(path: &str) -> Self {
        Self::Value(path.to_owned())
    }
}

impl From<String> for Place {
    fn from(path: String) -> Self {
        Self::Value(path)
    }
}

/// A non-empty list of errors in source order, with the sources that they refer to.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mistakes {
    pub(super) sources: Sources,
    pub(super) list: Vec<Mistake>,
}

impl Mistakes {
    /// Creates a single error for a file whose text is not available.
    pub fn of_file(name: impl Into<String>, error: Mistake) -> Self {
        Self { sources: Sources::from_text(name, ""), list: vec![error] }
    }

    /// Sorts the errors and removes duplicates. Returns `None` if the list is empty.
    pub fn sorted(sources: Sources, mut list: Vec<Mistake>) -> Option<Self> {
        list.sort_by_key(Mistake::order);
        let mut distinct: Vec<Mistake> = Vec::new();
        for error in list {
            if !distinct.contains(&error) {
                distinct.push(error);
            }
        }
        if distinct.is_empty() { None } else { Some(Self { sources, list: distinct }) }
    }

    /// The number of errors.
    #[expect(clippy::len_without_is_empty, reason = "there is always at least one")]
    pub fn len(&self) -> usize {
        self.list.len()
    }

    /// The errors in source order.
    pub fn iter(&self) -> impl Iterator<Item = &Mistake> {
        self.list.iter()
    }
}

impl std::error::Error for Mistakes {}
