//! Formats the commands that messages suggest, so that they work when pasted into a shell: a POSIX shell, or
//! PowerShell on Windows.

use std::fmt::Display;
use std::path::Path;

use crate::cli::machine::system::{QUOTED_APOSTROPHE, with_forward_slashes};

/// Quotes an argument if a shell would split or expand it.
pub(in crate::cli) fn argument(text: impl Display) -> String {
    ceiling_wording::flags::quoted(text, QUOTED_APOSTROPHE)
}

/// Formats a path as one argument. Prefixes `./` if it starts with `-` and would look like an option.
pub(in crate::cli) fn path(path: &Path) -> String {
    let text = with_forward_slashes(path);
    if text.starts_with('-') { argument(format!("./{text}")) } else { argument(text) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_argument_is_quoted_only_if_a_shell_would_change_it() {
        let plain = ["parts", "../a-b_c.toml", "agents=10", "Größe.toml"];
        assert_eq!(plain.map(argument), plain);
        let quoted = ["my parts", "$HOME", "a;b", "x=[1]", "~", ""].map(argument);
        assert_eq!(quoted, ["'my parts'", "'$HOME'", "'a;b'", "'x=[1]'", "'~'", "''"]);
        assert_eq!(argument("it's"), if cfg!(windows) { "'it''s'" } else { r"'it'\''s'" });
    }

    #[cfg(unix)]
    #[test]
    fn quoted_arguments_round_trip_through_a_shell() {
        for text in ["my parts", "it's \"so\"", "$HOME `id` \\ !", "a\nb", "*"] {
            let script = format!("printf %s {}", argument(text));
            let output = std::process::Command::new("sh").args(["-c", &script]).output().expect("a shell");
            assert_eq!(String::from_utf8_lossy(&output.stdout), text);
        }
    }

    #[test]
    fn a_path_has_forward_slashes_on_every_system() {
        assert_eq!(path(&Path::new("results").join("hub")), "results/hub");
    }

    #[test]
    fn a_path_never_looks_like_an_option() {
        assert_eq!(path(Path::new("-x.toml")), "./-x.toml");
    }
}
