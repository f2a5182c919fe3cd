//! Tests the error for the definition of a graph or a crew.

use std::fs;

use ceiling_import::Import;

const DEFINITIONS: [(&str, &str); 7] = [
    ("graph.py", "from langgraph.graph import StateGraph, START, END\ngraph = StateGraph(dict)\n"),
    ("graph.ts", "import { StateGraph, START, END } from \"@langchain/langgraph\";\n"),
    ("langgraph.json", r#"{"dependencies": ["."], "graphs": {"agent": "./graph.py:graph"}}"#),
    ("export.json", r#"{"nodes": [{"id": "a"}], "edges": [{"source": "a", "target": "a"}]}"#),
    (
        "graph.mmd",
        "---\nconfig:\n---\ngraph TD;\n\t__start__ --> agent;\n\tagent -. &nbsp;end&nbsp; .-> __end__;\n",
    ),
    ("agents.yaml", "researcher:\n  role: Researcher\n"),
    ("tasks.yaml", "research:\n  agent: researcher\n"),
];

#[test]
fn definitions_point_to_the_guide_unless_their_directory_has_a_recording() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let write = |name: &str, text: &str| {
        let path = directory.path().join(name);
        fs::write(&path, text).expect("the directory is writable");
        path
    };
    let points_to_guide = |path| {
        let error = Import::default().record(&[path]).expect_err("the file is no recording");
        error.help().is_some_and(|help| help.contains("docs/how-to/plan-capacity.md"))
    };
    for (name, text) in DEFINITIONS {
        assert!(points_to_guide(write(name, text)), "{name}");
    }
    assert!(!points_to_guide(write("README.md", "An application.\n")));
    assert!(points_to_guide(directory.path().to_owned()));

    write("jobs.csv", "started,ended\n0,5\n6,9\n");
    let record = Import::default().record(&[directory.path().to_owned()]).expect("the log is read");
    assert_eq!(record.file_count, 1);
}
