//! Output: data on stdout or in the files that flags name, messages on stderr.

use std::borrow::Cow;
use std::fmt::Display;
use std::io::{self, Write};
use std::path::Path;

use ceiling_report::report::{Annotation, reason, write_file};
use unicode_width::UnicodeWidthChar;

use super::exit::{Failure, Outcome};
use super::github;
use super::overwrite::{FileType, is_stream};

/// Prints `text` on stdout. A closed pipe is success, and the command goes on.
pub(super) fn print(text: &str) -> Outcome {
    write_stdout(&guarded(sanitized(text, false)))
}

fn write_stdout(text: &str) -> Outcome {
    let mut stdout = io::stdout().lock();
    match stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            let message = format!("cannot write to stdout: {}", reason(&error));
            Err(Failure::input_output(message)
                .help("check where stdout leads to: `ceiling … > FILE` on a disk with room"))
        }
        _ => Ok(()),
    }
}

/// Writes `text` to the file that follows `flag`, unless a file of another type is there.
pub(super) fn write_to(path: &Path, text: &str, file_type: FileType, flag: &str) -> Outcome {
    file_type.check(path, flag)?;
    let text = if is_stream(path) { guarded(text.into()) } else { text.into() };
    write_file(path, text.as_bytes()).map_err(|error| {
        let message = format!("cannot write {}: {}", path.display(), reason(&error));
        let is_full = matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded);
        let remedy = if is_full {
            "make room, or choose another disk"
        } else {
            "choose a place that you may write to"
        };
        Failure::input_output(message).help(format!("{remedy} with `{flag} FILE`"))
    })
}

/// Prints a line on stderr, with colours only where the terminal shows them. Errors are ignored: there is nowhere left
/// to report them.
pub(super) fn tell(line: impl Display) {
    let _ = writeln!(anstream::stderr().lock(), "{}", guarded(sanitized(&line.to_string(), true)));
}

/// Prints an annotation for GitHub Actions on stdout. This and `tell_annotation` are the only ways to print a workflow
/// command.
pub(super) fn print_annotation(annotation: &Annotation) -> Outcome {
    write_stdout(&format!("{}\n", sanitized(&annotation.to_string(), false)))
}

/// Prints an annotation for GitHub Actions on stderr.
pub(super) fn tell_annotation(annotation: &Annotation) {
    let _ = writeln!(io::stderr().lock(), "{}", sanitized(&annotation.to_string(), false));
}

/// Under GitHub Actions, the text without workflow commands.
fn guarded(text: Cow<'_, str>) -> Cow<'_, str> {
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

/// The line after its leading blanks, zero-width characters and colours.
fn after_invisible(mut line: &str) -> &str {
    loop {
        line = line.trim_start_matches(|letter: char| letter.is_whitespace() || letter.width() == Some(0));
        let colour = line.strip_prefix('\u{1b}').filter(|rest| begins_colour(rest));
        let Some((_, rest)) = colour.and_then(|colour| colour.split_once('m')) else { return line };
        line = rest;
    }
}

/// The text without control sequences for the terminal, which names of files and topologies may contain. Control
/// characters become their visible symbols, except line ends, tabs and, with `may_have_colours`, colours.
fn sanitized(text: &str, may_have_colours: bool) -> Cow<'_, str> {
    let is_control = |letter: char| letter.is_control() && !matches!(letter, '\n' | '\t');
    if !text.contains(is_control) {
        return Cow::Borrowed(text);
    }
    let mut sanitized = String::with_capacity(text.len());
    for (at, letter) in text.char_indices() {
        let is_colour = may_have_colours && letter == '\u{1b}' && begins_colour(&text[at + 1..]);
        match letter {
            '\r' if text[at + 1..].starts_with('\n') => sanitized.push(letter),
            _ if is_colour || !is_control(letter) => sanitized.push(letter),
            '\u{7f}' => sanitized.push('␡'),
            '\0'..='\u{1f}' => sanitized.extend(char::from_u32(0x2400 + u32::from(letter))),
            _ => sanitized.push('\u{fffd}'),
        }
    }
    Cow::Owned(sanitized)
}

/// Whether `text` begins with the rest of an escape sequence for colours, such as `[1;31m`.
fn begins_colour(text: &str) -> bool {
    let behind = text
        .strip_prefix('[')
        .map(|text| text.trim_start_matches(|letter: char| letter.is_ascii_digit() || letter == ';'));
    behind.is_some_and(|text| text.starts_with('m'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_do_not_command_the_runner() {
        let text = "::a\n \t::b\n\u{1b}[1m\u{200b} ::c\nd ::e ###[f]\n::: file";
        let expected = "∶:a\n \t∶:b\n\u{1b}[1m\u{200b} ∶:c\nd ::e ##♯[f]\n∶:: file";
        assert_eq!(without_workflow_commands(text), expected);
    }

    #[test]
    fn names_do_not_command_the_terminal() {
        let text = "a\u{1b}[2Jb\u{7}\tc\r\n\u{1b}[31m\u{9b}";
        assert_eq!(sanitized(text, false), "a␛[2Jb␇\tc\r\n␛[31m\u{fffd}");
        assert_eq!(sanitized(text, true), "a␛[2Jb␇\tc\r\n\u{1b}[31m\u{fffd}");
    }
}
