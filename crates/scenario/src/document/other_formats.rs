//! Detects files that are not TOML at all (JSON, CSV, YAML, HTML, merge conflicts), to report one error instead of one per
//! line.

use super::error::Mistake;
use super::line::Line;

/// Merge conflict markers.
const CONFLICT: [&str; 2] = ["<<<<<<< ", ">>>>>>> "];

/// Returns an error if the text is in another format or has a merge conflict.
pub(super) fn detect(text: &str) -> Option<Mistake> {
    let first = Line::all(text).next()?;
    let line = first.span.start..first.end;
    let example = "write keys like `agents = [10, 30]`, and table headers like `[workload.task]`";
    let begin = text[line.start..].trim_start();
    if begin.starts_with('{') {
        return Some(Mistake::new("expected TOML, but the file is JSON").at(line).help(example));
    }
    if begin.starts_with('<') && !begin.starts_with(CONFLICT[0]) {
        let help = "download the raw file instead of the page that displays it";
        return Some(Mistake::new("expected TOML, but the file is a web page").at(line).help(help));
    }
    if is_table(begin) && !is_yaml(text) {
        let help = "`ceiling plan` and `ceiling import` read load tests and job logs";
        return Some(Mistake::new("expected TOML, but the file is a table").at(line).help(help));
    }
    if is_yaml(text) {
        return Some(Mistake::new("expected TOML, but the file is YAML").at(line).help(example));
    }
    conflict(text)
}

/// Returns `true` if the text has no assignment, and its first lines have the same number of separators.
fn is_table(text: &str) -> bool {
    let is_separator = |separator: char| {
        let counts: Vec<usize> = text.lines().take(3).map(|line| line.matches(separator).count()).collect();
        counts.len() > 1 && counts.iter().all(|count| *count > 0 && *count == counts[0])
    };
    ",;\t|".chars().any(is_separator) && Line::all(text).all(|line| line.equals.is_none())
}

/// Returns `true` if the text has several `key:` lines and no TOML assignment or header.
fn is_yaml(text: &str) -> bool {
    let is_toml =
        |line: Line<'_>| line.equals.is_some() || line.code.starts_with('[') && line.code.ends_with(']');
    let is_entry = |line: &&str| {
        let key = line.trim_start().trim_start_matches("- ").split_once(':').map(|(key, _)| key);
        key.is_some_and(|key| {
            !key.is_empty()
                && key.chars().all(|character| character.is_alphanumeric() || "_-\" ".contains(character))
        })
    };
    !Line::all(text).any(is_toml) && text.lines().filter(is_entry).count() > 1
}

/// Returns an error if the text has merge conflict markers.
fn conflict(text: &str) -> Option<Mistake> {
    let is_marker = |line: &Line<'_>| CONFLICT.iter().any(|mark| text[line.span.start..].starts_with(mark));
    let mut markers = Line::all(text).filter(is_marker).map(|line| line.span);
    let first = markers.next()?;
    let error = Mistake::new("the file has an unresolved merge conflict").at(first);
    let error =
        markers.next().into_iter().fold(error, |error, end| error.also(end, "the conflict ends here"));
    Some(error.help("keep one version, and delete the `<<<<<<<`, `=======` and `>>>>>>>` lines"))
}
