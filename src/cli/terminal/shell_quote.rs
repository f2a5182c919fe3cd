//! Formats the commands that messages suggest, so that they work when pasted into a shell.

use std::fmt::Display;
use std::path::Path;

/// Quotes an argument if a shell would split or expand it.
pub(in crate::cli) fn argument(text: impl Display) -> String {
    let text = text.to_string();
    let is_plain = |character: char| character.is_alphanumeric() || "_-+./:,=@%".contains(character);
    if !text.is_empty() && text.chars().all(is_plain) {
        return text;
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Formats a path as one argument. Prefixes `./` if it starts with `-` and would look like an option.
pub(in crate::cli) fn path(path: &Path) -> String {
    let text = path.display().to_string();
    if text.starts_with('-') { argument(format!("./{text}")) } else { argument(text) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_argument_is_quoted_only_if_a_shell_would_change_it() {
        let plain = ["parts", "../a-b_c.toml", "agents=10", "Größe.toml"];
        assert_eq!(plain.map(argument), plain);
        let quoted = ["my parts", "it's", "$HOME", "a;b", "x=[1]", "~", ""].map(argument);
        assert_eq!(quoted, ["'my parts'", r"'it'\''s'", "'$HOME'", "'a;b'", "'x=[1]'", "'~'", "''"]);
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
    fn a_path_never_looks_like_an_option() {
        assert_eq!(path(Path::new("-x.toml")), "./-x.toml");
    }
}
