//! Recognizes the definition of a graph or a crew, which users pass in place of a recording.

use std::path::Path;

use serde_json::Value;

use super::file_error::{FileError, FileResult};

pub(super) const HELP: &str = "record ten runs with `ceiling record`, and plan from them; \
                               see docs/how-to/plan-capacity.md";

/// Rejects source code before the detection, because a line such as `import START, END` looks like the header of a job log.
pub(super) fn check_name(name: &str) -> FileResult {
    let path = Path::new(name);
    let is_of_crew = path.file_stem().is_some_and(|stem| stem == "agents" || stem == "tasks");
    match path.extension().and_then(|extension| extension.to_str()) {
        Some("py" | "ipynb" | "ts" | "tsx" | "mts" | "js" | "mjs") => Err(error("source code")),
        Some("yaml" | "yml") if is_of_crew => Err(error("the definition of a crew")),
        _ => Ok(()),
    }
}

/// Returns the error for a text that starts with a Mermaid flowchart.
pub(super) fn diagram_error(head: &str) -> Option<FileError> {
    let starts_diagram = |line: &str| {
        let statement = line.split(';').next().unwrap_or_default().trim();
        matches!(statement.split_once(' '), Some(("graph" | "flowchart", "TD" | "TB" | "BT" | "LR" | "RL")))
    };
    // Front matter may precede a diagram. After the header of a table, a diagram is only the text of a cell.
    let is_preamble = |line: &&str| {
        line.is_empty()
            || ["---", "```", "%%", " ", "config:", "title:"].iter().any(|one| line.starts_with(one))
    };
    head.lines()
        .find(|line| !is_preamble(line))
        .is_some_and(starts_diagram)
        .then(|| error("the diagram of a graph"))
}

/// Returns the error for `langgraph.json`, or for a graph's JSON export.
pub(super) fn document_error(document: &Value) -> Option<FileError> {
    let has = |key: &str| document.get(key).is_some();
    (has("graphs") || has("nodes") && has("edges")).then(|| error("the definition of a graph"))
}

fn error(kind: &str) -> FileError {
    FileError::foreign(format!("this is {kind}, which has no durations or token counts"), HELP)
}
