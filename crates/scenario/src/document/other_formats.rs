//! Detects files that are not TOML at all (JSON, CSV, YAML, HTML, merge conflicts), to report one error instead of one per
//! line.

use super::error::Mistake;
use super::statements::Statement;

/// Merge conflict markers.
const CONFLICT: [&str; 2] = ["<<<<<<< ", ">>>>>>> "];

/// Returns an error if the text is in another format or has a merge conflict.
pub(super) fn detect(text: &str, statements: &[Statement]) -> Option<Mistake> {
    let first = statements.first()?.span.clone();
    let line = first.start..text[first.start..].find('\n').map_or(text.len(), |end| first.start + end);
    let example = "write keys like `agents = [10, 30]`, and table headers like `[workload.task]`";
    let begin = text[first.start..].trim_start();
    if begin.starts_with('{') {
        return Some(Mistake::new("expected TOML, but the file is JSON").at(line).help(example));
    }
    if begin.starts_with('<') && !begin.starts_with(CONFLICT[0]) {
        let help = "download the raw file instead of the page that displays it";
        return Some(Mistake::new("expected TOML, but the file is a web page").at(line).help(help));
    }
    if is_table(begin, statements) && !is_yaml(text, statements) {
        let help = "`ceiling plan` and `ceiling import` read load tests and job logs";
        return Some(Mistake::new("expected TOML, but the file is a table").at(line).help(help));
    }
    if is_yaml(text, statements) {
        return Some(Mistake::new("expected TOML, but the file is YAML").at(line).help(example));
    }
    conflict(text, statements)
}

/// Returns `true` if the text has no assignment, and its first lines have the same number of separators.
fn is_table(text: &str, statements: &[Statement]) -> bool {
    let is_separator = |separator: char| {
        let counts: Vec<usize> = text.lines().take(3).map(|line| line.matches(separator).count()).collect();
        counts.len() > 1 && counts.iter().all(|count| *count > 0 && *count == counts[0])
    };
    statements.iter().all(|statement| statement.equals.is_none()) && ",;\t|".chars().any(is_separator)
}

/// Returns `true` if the text has several `key:` lines and no TOML assignment or header.
fn is_yaml(text: &str, statements: &[Statement]) -> bool {
    let is_toml = |statement: &Statement| {
        statement.equals.is_some()
            || text[statement.span.clone()].trim_end().ends_with(']')
                && text[statement.span.clone()].starts_with('[')
    };
    let is_entry = |line: &&str| {
        let key = line.trim_start().trim_start_matches("- ").split_once(':').map(|(key, _)| key);
        key.is_some_and(|key| {
            !key.is_empty()
                && key.chars().all(|character| character.is_alphanumeric() || "_-\" ".contains(character))
        })
    };
    !statements.iter().any(is_toml) && text.lines().filter(is_entry).count() > 1
}

/// Returns an error if the text has merge conflict markers.
fn conflict(text: &str, statements: &[Statement]) -> Option<Mistake> {
    let is_marker = |statement: &&Statement| {
        let line = &text[statement.span.start..];
        CONFLICT.iter().any(|mark| line.starts_with(mark))
    };
    let mut markers = statements.iter().filter(is_marker).map(|statement| statement.span.clone());
    let first = markers.next()?;
    let error = Mistake::new("the file has an unresolved merge conflict").at(first);
    let error =
        markers.next().into_iter().fold(error, |error, end| error.also(end, "the conflict ends here"));
    Some(error.help("keep one version, and delete the `<<<<<<<`, `=======` and `>>>>>>>` lines"))
}
