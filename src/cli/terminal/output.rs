//! Writes data to stdout, and messages to stderr.

use std::borrow::Cow;
use std::fmt::Display;
use std::io;
use std::io::Write;

use ceiling_report::report::Annotation;
use ceiling_tables::reason;
use ceiling_wording::document::{Document, WIDTH};
use terminal_size::terminal_size_of;
use unicode_width::UnicodeWidthChar;

use super::exit::{Failure, Outcome};
use super::github;

/// Prints `text` on stdout. A broken pipe is not an error, and the command continues.
pub(in crate::cli) fn print(text: &str) -> Outcome {
    write_stdout(&guarded(sanitized(text, false)))
}

/// Prints text for people, within the larger number in `COLUMNS`, or else within 100 columns or a narrower terminal.
pub(in crate::cli) fn print_document(document: &Document) -> Outcome {
    let count = match (column_count(), terminal_size_of(io::stdout())) {
        (WIDTH, Some((width, _))) => WIDTH.min(width.0.into()),
        (count, _) => count,
    };
    print(&document.fitted(count))
}

/// Prints paragraphs with [`print_document`].
pub(in crate::cli) fn print_text(text: &str) -> Outcome {
    print_document(&Document::prose(text))
}

/// Prints a note or a warning on stderr, within 100 columns or the larger number in `COLUMNS`. A narrower terminal
/// breaks the lines itself, so that a path with spaces can still be copied.
pub(in crate::cli) fn eprint_text(line: impl Display) {
    eprint(Document::from(line.to_string()).fitted(column_count()).trim_end());
}

pub(super) fn column_count() -> usize {
    std::env::var("COLUMNS").ok().and_then(|count| count.parse().ok()).unwrap_or(WIDTH).max(WIDTH)
}

fn write_stdout(text: &str) -> Outcome {
    let mut stdout = io::stdout().lock();
    match stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            let message = format!("cannot write to stdout: {}", reason(&error));
            Err(Failure::input_output(message)
                .help("check that stdout is redirected to a writable file on a disk with free space"))
        }
        _ => Ok(()),
    }
}

/// Prints a line on stderr, with colors only if the terminal supports them. Ignores write errors, since there is
/// nowhere to report them.
pub(in crate::cli) fn eprint(line: impl Display) {
    let _ = writeln!(anstream::stderr().lock(), "{}", guarded(sanitized(&line.to_string(), true)));
}

/// Prints a GitHub Actions annotation on stdout. Only this function and `eprint_annotation` can emit a workflow
/// command.
pub(in crate::cli) fn print_annotation(annotation: &Annotation) -> Outcome {
    write_stdout(&format!("{}\n", sanitized(&annotation.to_string(), false)))
}

/// Prints an annotation for GitHub Actions on stderr.
pub(in crate::cli) fn eprint_annotation(annotation: &Annotation) {
    let _ = writeln!(io::stderr().lock(), "{}", sanitized(&annotation.to_string(), false));
}

/// Under GitHub Actions, neutralizes any workflow commands in `text`.
pub(in crate::cli) fn guarded(text: Cow<'_, str>) -> Cow<'_, str> {
    if github::is_active() { without_workflow_commands(&text).into() } else { text }
}

/// The runner executes a line that starts with `::` or contains `##[`, and names in a scenario can produce both. One
/// character of each marker is replaced by a similar one of the same width, so tables stay aligned and JSON stays valid.
fn without_workflow_commands(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        let visible = after_invisible(line);
        match visible.strip_prefix("::") {
            Some(rest) => safe.extend([&line[..line.len() - visible.len()], "\u{2236}:", rest]),
            None => safe.push_str(line),
        }
    }
    safe.replace("##[", "#\u{266f}[")
}

/// Strips leading whitespace, zero-width characters and color codes.
fn after_invisible(mut line: &str) -> &str {
    loop {
        line = line
            .trim_start_matches(|character: char| character.is_whitespace() || character.width() == Some(0));
        let color = line.strip_prefix('\u{1b}').filter(|rest| starts_with_color(rest));
        let Some((_, rest)) = color.and_then(|color| color.split_once('m')) else { return line };
        line = rest;
    }
}

/// Neutralizes terminal control sequences, which file and topology names may contain. Replaces control characters with
/// visible symbols, except for line endings, tabs and, if `may_have_colors`, color codes.
pub(super) fn sanitized(text: &str, may_have_colors: bool) -> Cow<'_, str> {
    let is_control = |character: char| character.is_control() && !matches!(character, '\n' | '\t');
    if !text.contains(is_control) {
        return Cow::Borrowed(text);
    }
    let mut sanitized = String::with_capacity(text.len());
    for (at, character) in text.char_indices() {
        let is_color = may_have_colors && character == '\u{1b}' && starts_with_color(&text[at + 1..]);
        match character {
            '\r' if text[at + 1..].starts_with('\n') => sanitized.push(character),
            _ if is_color || !is_control(character) => sanitized.push(character),
            '\u{7f}' => sanitized.push('␡'),
            '\0'..='\u{1f}' => sanitized.extend(char::from_u32(0x2400 + u32::from(character))),
            _ => sanitized.push('\u{fffd}'),
        }
    }
    Cow::Owned(sanitized)
}

/// Whether `text`, which follows an escape character, starts with a color code such as `[1;31m`.
fn starts_with_color(text: &str) -> bool {
    let rest = text.strip_prefix('[').map(|text| {
        text.trim_start_matches(|character: char| character.is_ascii_digit() || character == ';')
    });
    rest.is_some_and(|text| text.starts_with('m'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_cannot_inject_workflow_commands() {
        let text = "::a\n \t::b\n\u{1b}[1m\u{200b} ::c\nd ::e ###[f]\n::: file";
        let expected = "∶:a\n \t∶:b\n\u{1b}[1m\u{200b} ∶:c\nd ::e ##♯[f]\n∶:: file";
        assert_eq!(without_workflow_commands(text), expected);
    }

    #[test]
    fn names_cannot_inject_terminal_control_sequences() {
        let text = "a\u{1b}[2Jb\u{7}\tc\r\n\u{1b}[31m\u{9b}";
        assert_eq!(sanitized(text, false), "a␛[2Jb␇\tc\r\n␛[31m\u{fffd}");
        assert_eq!(sanitized(text, true), "a␛[2Jb␇\tc\r\n\u{1b}[31m\u{fffd}");
    }
}
