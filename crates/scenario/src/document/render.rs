//! Renders errors in the style of rustc: message, file, source line, carets and help.
//!
//! The renderer receives only the lines that an error refers to, which keeps it fast on large files.

use std::fmt;
use std::ops::Range;

use annotate_snippets::{
    Annotation, AnnotationKind, Group, Level, Origin, Renderer, Snippet, normalize_untrusted_str,
};

use super::error::{Mistake, Mistakes, Place};
use super::sources::{Source, Sources};

impl Mistakes {
    /// Renders one paragraph per error, with or without ANSI colors.
    pub fn render(&self, color: bool) -> String {
        let renderer = if color { Renderer::styled() } else { Renderer::plain() };
        let paragraph = |error| renderer.render(&[group(error, &self.sources)]);
        let paragraphs: Vec<String> = self.iter().map(paragraph).collect();
        paragraphs.join("\n\n")
    }
}

impl fmt::Display for Mistakes {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.render(false))
    }
}

fn group<'a>(error: &'a Mistake, sources: &'a Sources) -> Group<'a> {
    let mut group = Group::with_title(Level::ERROR.primary_title(&error.message));
    let labels = labels(error);
    if labels.is_empty() {
        group = group.element(Origin::path(sources.name()));
    }
    for source in touched(&labels, sources) {
        group = group.element(snippet(source, &labels, sources));
    }
    match &error.help {
        Some(help) => group.element(Level::HELP.message(normalize_untrusted_str(help))),
        None => group,
    }
}

/// A span to underline, its text, and whether it is the primary span.
struct Label<'a> {
    span: &'a Range<usize>,
    text: Option<&'a str>,
    kind: AnnotationKind,
}

fn labels<'a>(error: &'a Mistake) -> Vec<Label<'a>> {
    let main = (&error.location, error.label.as_deref(), AnnotationKind::Primary);
    let also =
        error.also.iter().map(|(location, text)| (location, Some(text.as_str()), AnnotationKind::Context));
    let shown = |(location, text, kind): (&'a Place, _, _)| match location {
        Place::Span(span) => Some(Label { span, text, kind }),
        _ => None,
    };
    std::iter::once(main).chain(also).filter_map(shown).collect()
}

/// The distinct sources that contain the labels, starting with that of the primary label.
fn touched<'a>(labels: &[Label<'_>], sources: &'a Sources) -> Vec<&'a Source> {
    let mut touched: Vec<&Source> = Vec::new();
    for source in labels.iter().map(|label| sources.source_at(label.span.start)) {
        if !touched.iter().any(|known| known.base == source.base) {
            touched.push(source);
        }
    }
    touched
}

fn snippet<'a>(source: &'a Source, labels: &[Label<'a>], sources: &Sources) -> Snippet<'a, Annotation<'a>> {
    let inside = labels.iter().filter(|label| sources.source_at(label.span.start).base == source.base);
    let spans: Vec<(Range<usize>, &Label<'_>)> =
        inside.map(|label| (first_line(&source.text, &source.local(label.span)), label)).collect();
    let start = spans.iter().map(|(span, _)| line_start(&source.text, span.start)).min().unwrap_or(0);
    let end = spans.iter().map(|(span, _)| line_end(&source.text, span.end)).max().unwrap_or(0);
    let annotations =
        spans.iter().map(|(span, label)| annotation(&(span.start - start..span.end - start), label));
    // A leading override needs no source name, because its `--set` prefix identifies it.
    let is_first =
        labels.first().is_some_and(|label| sources.source_at(label.span.start).base == source.base);
    let path = if is_first && !source.is_file { None } else { Some(source.name.as_str()) };
    Snippet::source(&source.text[start..end])
        .path(path)
        .line_numbering(source.is_file)
        .line_start(1 + source.text[..start].matches('\n').count())
        .annotations(annotations.collect::<Vec<_>>())
}

fn annotation<'a>(span: &Range<usize>, label: &Label<'a>) -> Annotation<'a> {
    label.kind.span(span.clone()).label(label.text.map(normalize_untrusted_str))
}

/// Clips a span to its first line.
fn first_line(text: &str, span: &Range<usize>) -> Range<usize> {
    let end = line_end(text, span.start);
    span.start..span.end.min(end).max(span.start)
}

fn line_start(text: &str, at: usize) -> usize {
    text[..at].rfind('\n').map_or(0, |newline| newline + 1)
}

/// The offset of the line ending (`\n` or `\r\n`) at or after `at`.
fn line_end(text: &str, at: usize) -> usize {
    let end = text[at..].find('\n').map_or(text.len(), |newline| at + newline);
    let is_crlf = end > at && text[at..end].ends_with('\r') && end < text.len();
    if is_crlf { end - 1 } else { end }
}
