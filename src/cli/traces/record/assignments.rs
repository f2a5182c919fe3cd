//! Finds the values that a text gives to a variable of OpenTelemetry. All values are in lowercase.

/// The values of `name` in a command, a script or a file of settings. It may be a variable, a property of Java such as
/// `-Dotel.traces.sampler=…`, or an option of `opentelemetry-instrument` such as `--traces_sampler …`. A default does not
/// count if the variable `is_set`.
pub(super) fn in_script(text: &str, name: &str, is_set: bool) -> Vec<String> {
    let variable = name.to_lowercase();
    let spellings = [variable.replace('_', "."), variable.replacen("otel_", "--", 1), variable];
    let mut values = Vec::new();
    for line in lines(text) {
        for spelling in &spellings {
            // What precedes the recorder's own command is already in its environment.
            let uses = uses(&line, spelling).filter(|(_, after)| !after.contains("ceiling record"));
            let found = uses.filter_map(|(before, after)| assigned(before, after, spelling.starts_with('-')));
            values.extend(
                found.filter(|(_, is_default)| !(is_set && *is_default)).map(|(value, _)| value.to_owned()),
            );
        }
    }
    values
}

/// The value that a script gives to the name between `before` and `after`, and whether it is only a default.
fn assigned<'t>(before: &str, after: &'t str, is_option: bool) -> Option<(&'t str, bool)> {
    if before.ends_with(['$', '{']) {
        return Some((first_word(after.strip_prefix(":=")?)?, true));
    }
    let rest = after.trim_start();
    let value = (after.strip_prefix('='))
        .or_else(|| {
            ["=", ":=", "?="].iter().find_map(|operator| rest.strip_prefix(operator)).map(str::trim_start)
        })
        .or_else(|| after.strip_prefix(": ").filter(|_| before.trim().is_empty()))
        .or(is_option.then_some(rest))?;
    let value = first_word(value).filter(|value| !value.starts_with('='))?;
    if value.replace(['{', '('], "").starts_with("$otel_") {
        return Some((first_word(value.split_once(":-")?.1)?, true));
    }
    Some((value, rest.starts_with('?')))
}

/// The values with which a program's source replaces the variable `name`. A default does not count.
pub(super) fn in_source(text: &str, name: &str) -> Vec<String> {
    let variable = name.to_lowercase();
    let mut values = Vec::new();
    let mut is_guarded = false;
    for line in lines(text) {
        let was_guarded = is_guarded;
        is_guarded = line.trim_start().starts_with("if") && uses(&line, &variable).next().is_some();
        if !was_guarded && !is_guarded {
            values.extend(
                uses(&line, &variable).filter_map(|(before, after)| stored(before, after)).map(str::to_owned),
            );
        }
    }
    values
}

/// The value that a source stores in its environment, under the name between `before` and `after`.
fn stored<'t>(before: &str, after: &'t str) -> Option<&'t str> {
    let follows = |starts: &[&str]| starts.iter().any(|start| before.ends_with(start));
    let rest = after.trim_start_matches([']', ' ']);
    let value = if follows(&["environ[", "env[", "env."]) {
        rest.strip_prefix('=').filter(|value| !value.starts_with('='))?
    } else if follows(&["setenv(", "putenv("]) || before.contains("environ.update(") {
        rest.strip_prefix([',', ':', '='])?
    } else {
        return None;
    };
    first_word(value.trim_start()).filter(|_| !value.contains("otel_"))
}

/// The lines that are not comments, in lowercase and without quotes.
fn lines(text: &str) -> impl Iterator<Item = String> {
    let is_comment = |line: &str| line.starts_with('#') || line.starts_with("//");
    let lines = text.lines().filter(move |line| !is_comment(line.trim_start()));
    lines.map(|line| line.to_lowercase().replace(['"', '\'', '\\'], ""))
}

/// The text before and after each occurrence of `name` that is not part of a longer name.
fn uses<'t>(line: &'t str, name: &'t str) -> impl Iterator<Item = (&'t str, &'t str)> {
    let is_in_name = |one: char| one.is_alphanumeric() || one == '_';
    let all = line.match_indices(name).map(move |(start, _)| (&line[..start], &line[start + name.len()..]));
    all.filter(move |(before, after)| {
        !before.trim_end_matches("-d").ends_with(is_in_name) && !after.starts_with(is_in_name)
    })
}

fn first_word(text: &str) -> Option<&str> {
    text.split([' ', '\t', ';', ',', ')', '}']).next().filter(|word| !word.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `*` in a text stands for this variable.
    const NAME: &str = "OTEL_TRACES_SAMPLER";

    #[test]
    fn a_script_sets_a_variable_in_each_spelling_but_not_where_it_only_reads_it() {
        let values = |text: &str, is_set| in_script(&text.replace('*', NAME), NAME, is_set);
        for text in [
            "export *=\"a\"; app",
            "JAVA_OPTS='-Dotel.traces.sampler=a -Dotel.traces.sampler.arg=1'",
            "run --traces_sampler a --traces_sampler_arg 1",
            "export * := a",
            "\"start\": \"*=\\\"a\\\" node app.js\",",
            "  *: a",
        ] {
            assert_eq!(values(text, true), ["a"], "{text}");
        }
        for text in ["* ?= a", "*=${*:-a}", ": ${*:=a}"] {
            assert_eq!(values(text, false), ["a"], "{text}");
            assert!(values(text, true).is_empty(), "{text}");
        }
        for text in
            ["# *=a", "*=${*} app", "*=$(*)", "[ \"$*\" = a ]", "*= app", "MY_*=a", "*=a ceiling record"]
        {
            assert!(values(text, false).is_empty(), "{text}");
        }
    }

    #[test]
    fn a_source_sets_a_variable_only_if_it_replaces_it_in_the_environment() {
        let values = |text: &str| in_source(&text.replace('*', NAME), NAME);
        for text in ["os.environ['*'] = 'a'", "process.env.* = 'a';", "os.Setenv(\"*\", \"a\")"] {
            assert_eq!(values(text), ["a"], "{text}");
        }
        for text in [
            "* = os.getenv('*', 'a')",
            "\"\"\"Usage: *=a python app.py\"\"\"",
            "os.environ.setdefault('*', 'a')",
            "x = os.environ['*'] == 'a'",
            "if '*' not in os.environ:\n    os.environ['*'] = 'a'",
            "process.env.* ??= 'a'",
            "process.env.* = process.env.* || 'a'",
        ] {
            assert!(values(text).is_empty(), "{text}");
        }
    }
}
