//! Checks that no code searches or rewrites our own sentences, in Rust, in the page's scripts or in the Python package.
//!
//! Such code breaks silently when a sentence is reworded. It should read a `Note`, a `Claim` or a field instead, and pass
//! nouns and units to the renderer as `Terms`.

use std::fs;
use std::path::Path;

use ceiling_testing::in_repository;

use super::{SourceFile, assert_none, files};

/// The methods and functions of the three languages that search or rewrite text.
#[rustfmt::skip]
const SEARCHES: [&str; 32] = [
    "starts_with", "ends_with", "contains", "replace", "replacen", "strip_prefix", "strip_suffix", "split", "split_once", "rsplit",
    "rsplit_once", "splitn", "find", "rfind", "matches", "trim_matches", "trim_start_matches", "trim_end_matches",
    "startsWith", "endsWith", "includes", "replaceAll", "indexOf", "match", "search",
    "startswith", "endswith", "removeprefix", "removesuffix", "partition", "sub", "findall",
];

/// The searches for a layout, which text has whatever it says.
const LAYOUT: [&str; 3] = ["\"\\n\")", "'\\n'", "char::is_control"];

/// The names of variables, fields and methods that hold our sentences.
const SENTENCES: &str = "answer sentence clause headline heading reason what measure observed remark verdict printed finding warning";

/// The code that reads other people's text, or generates scenarios.
const FOREIGN: [&str; 8] = [
    "crates/import/src/read/",
    "crates/import/src/requests/labels.rs",
    "src/cli/http/",
    "src/cli/machine/",
    "src/cli/traces/probe/",
    "src/cli/traces/record/",
    "src/cli/describe.rs",
    "src/fuzz/",
];

/// The code that may read finished text.
const READERS: [&str; 4] = [
    // Breaks any text into lines and columns.
    "crates/wording/src/columns.rs",
    "crates/wording/src/fit.rs",
    // The format in which the scenarios of all releases store the caveats of their imports.
    "crates/study/src/judge/stored_caveat.rs",
    // The answers that the releases up to 0.4.0 stored as text.
    "web/src/stored.ts",
];

/// Literals that look like prose, but are names or stored formats.
const NAMES: [&str; 11] = [
    // The stations of a trace, and the names of spans.
    "mind ",
    "inbox ",
    "gate ",
    "model ",
    "tool ",
    "execute_tool ",
    // The stored text of the default requirement, and the stored range of agent counts in `verdicts.csv`.
    "busiest resource",
    " to ",
    // A command line, the signature of our Markdown files, and a line of `/proc`.
    "ceiling run ",
    " ceiling: ",
    "Max address space",
];

/// The searches that remain, each with the file that has it.
const EXCEPTIONS: [(&str, &str); 9] = [
    // The user's statement of a claim: `text (if condition)`.
    ("crates/report/src/report/claims.rs", "if "),
    ("crates/report/src/report/claims.rs", " ("),
    // A key of a scenario, and a selector of elements.
    ("src/cli/scenario/examples.rs", "question = "),
    ("web/src/verdicts.ts", ".does_not_hold, .reached"),
    // The types of files.
    ("src/cli/files/overwrite.rs", "<!doctype html"),
    // Puts the sentences of a preset's documentation on lines of their own.
    ("src/cli/scenario/list.rs", ". "),
    // The doc comment of a key states its default in a fixed form, which `docs/keys/page.py` reads too.
    ("src/cli/scenario/index.rs", " Default: "),
    ("src/cli/scenario/index.rs", ". "),
    // Reads the name of a topology from a scenario.
    ("web/src/chart.ts", "[[topology]]\\nname = ${JSON.stringify(topology)}\\ncolor = \""),
];

/// The lines of `file` that search or rewrite prose.
fn violations(file: &SourceFile) -> Vec<String> {
    let end = file.line_count_without_tests();
    let is_excepted = |literal: &str| NAMES.contains(&literal) || EXCEPTIONS.contains(&(&file.name, literal));
    let is_wrong = |line: &str| {
        searches(line).any(|(receiver, needle)| {
            SENTENCES.split(' ').any(|name| name == receiver)
                || literal(needle).is_some_and(|text| is_prose(text) && !is_excepted(text))
        }) || (!file.name.ends_with(".rs") && has_pattern_of_prose(line))
    };
    let wrong = file.code().filter(|(number, line)| *number <= end && is_wrong(line));
    wrong.map(|(number, line)| format!("{}:{number}: {}", file.name, line.trim())).collect()
}

/// For each search in a line: the name of what it is called on, and the text after its opening parenthesis.
fn searches(line: &str) -> impl Iterator<Item = (&str, &str)> {
    line.match_indices('.').filter_map(|(at, _)| {
        let (method, needle) = line[at + 1..].split_once('(')?;
        let is_search = SEARCHES.contains(&method) && !LAYOUT.iter().any(|start| needle.starts_with(start));
        is_search.then(|| (receiver(&line[..at]), needle))
    })
}

/// The last name in `code`, before any calls that only change its case or its spaces.
fn receiver(code: &str) -> &str {
    let ends = ["?", "()", ".to_lowercase", ".trim", ".toLowerCase", ".lower"];
    match ends.iter().find_map(|end| code.strip_suffix(end)) {
        Some(rest) => receiver(rest),
        None => code.rsplit(|one: char| !one.is_alphanumeric() && one != '_').next().unwrap_or_default(),
    }
}

/// The string literal that `code` starts with.
fn literal(code: &str) -> Option<&str> {
    let code = code.trim_start_matches("&format!(").trim_start_matches(['r', 'f']);
    let quote = code.chars().next().filter(|first| ['"', '`'].contains(first))?;
    let text = &code[1..];
    let (end, _) = text.match_indices(quote).find(|(at, _)| !text[..*at].ends_with('\\'))?;
    Some(&text[..end])
}

/// Whether `text` has a word next to a space, a word as a heading, or the punctuation between clauses. A flag is no word.
fn is_prose(text: &str) -> bool {
    let is_word = |part: &str| {
        part.bytes().filter(u8::is_ascii_alphabetic).count() > 1 && !part.contains(['{', '=', '\\'])
    };
    let is_heading = text.starts_with(char::is_uppercase) && text.ends_with(':');
    !text.contains("--")
        && (text.contains(' ') && text.split(' ').any(is_word)
            || is_heading
            || [". ", " (", "\\n  "].contains(&text))
}

/// Whether a line matches two words with a regular expression, or looks for prose with Python's `in`.
fn has_pattern_of_prose(line: &str) -> bool {
    let is_word = |part: &str| {
        !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_alphabetic() || b"(|)".contains(&byte))
    };
    let has_words = |text: &str| {
        text.split(' ').collect::<Vec<_>>().windows(2).any(|pair| pair.iter().all(|part| is_word(part)))
    };
    let patterns = ["/.test(", "/.exec("]
        .into_iter()
        .filter_map(|call| Some(line.split_once(call)?.0.rsplit_once('/')?.1));
    let arguments = searches(line).filter_map(|(_, needle)| needle.strip_prefix('/')?.split('/').next());
    let member = line.split_once("\" in ").and_then(|(before, _)| before.rsplit_once('"'));
    let is_of_sentence = ["test(", "exec("]
        .iter()
        .any(|call| line.split_once(call).is_some_and(|(_, rest)| rest.contains(".answer)")));
    patterns.chain(arguments).any(has_words)
        || member.is_some_and(|(_, text)| is_prose(text))
        || is_of_sentence
}

/// The scripts with this extension below a directory of the repository.
fn scripts(directory: &str, extension: &str) -> Vec<SourceFile> {
    let mut all = Vec::new();
    for entry in fs::read_dir(in_repository(directory)).expect("the directory exists") {
        let path = entry.expect("an entry can be read").path();
        let name = format!("{directory}/{}", path.file_name().map_or(Path::new(""), Path::new).display());
        if path.is_dir() {
            all.extend(scripts(&name, extension));
        } else if path.extension().is_some_and(|own| own == extension) {
            all.push(SourceFile { name, text: fs::read_to_string(&path).expect("source is UTF-8") });
        }
    }
    all
}

#[test]
fn no_code_searches_or_rewrites_our_sentences() {
    let crates = ["study", "wording", "report", "import", "plan"].map(|name| format!("crates/{name}/src"));
    let directories: Vec<&str> = crates.iter().map(String::as_str).chain(["src", "python/src"]).collect();
    let all = files(&directories)
        .into_iter()
        .chain(scripts("web/src", "ts"))
        .chain(scripts("python/ceiling", "py"));
    assert_none(
        all.filter(|file| !file.is_in(&FOREIGN) && !file.is_in(&READERS)).flat_map(|file| violations(&file)),
    );
}

#[test]
fn each_way_to_read_a_sentence_is_rejected() {
    let is_rejected =
        |line: &str| !violations(&SourceFile { name: "script".to_owned(), text: line.to_owned() }).is_empty();
    let wrong = [
        r#"let rank = if line.starts_with("Warning:") { Rank::Alarm } else { rank };"#,
        r#"let (first, rest) = text.split_once("\n  ").unwrap_or((text, ""));"#,
        r#"let mut parts = text.split(" agent");"#,
        r#".replace("the limit \"", "the requirement \"")"#,
        r#"of_input.filter(|clause| !clause.ends_with(" requests failed"));"#,
        r#"text.rsplit_once(". ").unwrap_or((text, "check"));"#,
        "plan.answer().to_lowercase().contains(&text.to_lowercase());",
        "unknowns.iter().all(|unknown| !unknown.what.contains(&one.what))",
        "lines.filter((line) => !/ (times|about) as (many|fast) /.test(line));",
        r#"printed?.split("\n").filter((line) => line.includes(" has no limit, and needs "))"#,
        r#".find((line) => line.startsWith(`${row["topology"]}: supports`));"#,
        r"const [, heading] = /^(.*?\.) (.*)$/.exec(plan.answer) ?? [];",
        r#"if "does not support" in text:"#,
        r#"text.removeprefix("Yes: ")"#,
    ];
    assert_none(wrong.into_iter().filter(|line| !is_rejected(line)).map(str::to_owned));
    let right = [
        r#"name.ends_with(".csv")"#,
        r#"answer?.split("\n")"#,
        r#"key.split('.')"#,
        r#"name.strip_prefix("tool ")"#,
    ];
    assert_none(right.into_iter().filter(|line| is_rejected(line)).map(str::to_owned));
}
