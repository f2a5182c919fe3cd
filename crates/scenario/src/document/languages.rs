//! Languages: whole files that are something else than TOML, told once and not line by line.

use super::mistake::Mistake;
use super::statements::Statement;

/// What a version control leaves in a file where two changes do not fit together.
const CONFLICT: [&str; 2] = ["<<<<<<< ", ">>>>>>> "];

/// Why a text is no TOML at all.
pub(super) fn other(text: &str, statements: &[Statement]) -> Option<Mistake> {
    let first = statements.first()?.span.clone();
    let line = first.start..text[first.start..].find('\n').map_or(text.len(), |end| first.start + end);
    let example = "write `agents = [10, 30]`, and each table as `[workload.task]`";
    let begin = text[first.start..].trim_start();
    if begin.starts_with('{') {
        return Some(Mistake::new("this is JSON, and a scenario is TOML").at(line).help(example));
    }
    if begin.starts_with('<') && !begin.starts_with(CONFLICT[0]) {
        let help = "save the file itself and not the page that shows it";
        return Some(Mistake::new("this is a web page, and a scenario is TOML").at(line).help(help));
    }
    if is_yaml(text, statements) {
        return Some(Mistake::new("this is YAML, and a scenario is TOML").at(line).help(example));
    }
    conflict(text, statements)
}

/// Keys with colons, and nothing that TOML has.
fn is_yaml(text: &str, statements: &[Statement]) -> bool {
    let is_toml = |statement: &Statement| {
        statement.equals.is_some()
            || text[statement.span.clone()].trim_end().ends_with(']')
                && text[statement.span.clone()].starts_with('[')
    };
    let is_entry = |line: &&str| {
        let key = line.trim_start().trim_start_matches("- ").split_once(':').map(|(key, _)| key);
        key.is_some_and(|key| {
            !key.is_empty() && key.chars().all(|letter| letter.is_alphanumeric() || "_-\" ".contains(letter))
        })
    };
    !statements.iter().any(is_toml) && text.lines().filter(is_entry).count() > 1
}

/// Two versions of the same lines, of which nobody chose one.
fn conflict(text: &str, statements: &[Statement]) -> Option<Mistake> {
    let is_mark = |statement: &&Statement| {
        let own = &text[statement.span.start..];
        CONFLICT.iter().any(|mark| own.starts_with(mark))
    };
    let mut marks = statements.iter().filter(is_mark).map(|statement| statement.span.clone());
    let first = marks.next()?;
    let mistake =
        Mistake::new("two versions of the file were merged, and nobody chose between them").at(first);
    let mistake = marks.next().into_iter().fold(mistake, |mistake, end| mistake.also(end, "up to here"));
    Some(
        mistake
            .help("keep the lines of one version, and delete those with `<<<<<<<`, `=======` and `>>>>>>>`"),
    )
}
