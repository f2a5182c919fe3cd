//! Output: data on stdout or in the files that flags name, messages on stderr.

use std::borrow::Cow;
use std::fmt::Display;
use std::io::{self, Write};
use std::path::Path;

use super::exit::{Failure, Outcome};
use crate::report::{reason, write_file};

/// Prints `text` on stdout. A closed pipe is success, and the command goes on.
pub(super) fn print(text: &str) -> Outcome {
    let mut stdout = io::stdout().lock();
    match stdout.write_all(sanitized(text, false).as_bytes()).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            let message = format!("cannot write to stdout: {}", reason(&error));
            Err(Failure::input_output(message)
                .help("check where stdout leads to: `ceiling … > FILE` on a disk with room"))
        }
        _ => Ok(()),
    }
}

/// Writes `text` to the file that follows `flag`.
pub(super) fn write_to(path: &Path, text: &str, flag: &str) -> Outcome {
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
    let _ = writeln!(anstream::stderr().lock(), "{}", sanitized(&line.to_string(), true));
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
    fn names_do_not_command_the_terminal() {
        let text = "a\u{1b}[2Jb\u{7}\tc\r\n\u{1b}[31m\u{9b}";
        assert_eq!(sanitized(text, false), "a␛[2Jb␇\tc\r\n␛[31m\u{fffd}");
        assert_eq!(sanitized(text, true), "a␛[2Jb␇\tc\r\n\u{1b}[31m\u{fffd}");
    }
}
