//! The traces and tables that generated scenarios refer to. They have fixed contents and exist only in memory.

use std::io::Cursor;
use std::sync::Arc;

use ceiling_core::random::{ColumnReader, mixed};
use ceiling_model::workload::RecordedRequests;
use ceiling_model::workload::trace::{TraceFormat, TraceReader};
use ceiling_scenario::document::{Mistakes, Sources};
use ceiling_scenario::{Loaded, ScenarioFiles, TraceOpener};
use ceiling_tables::column::read_cells;

/// The in-memory files that generated scenarios can refer to.
#[derive(Clone, Copy, Debug, Default)]
pub struct DrawnFiles;

struct File {
    name: &'static str,
    header: &'static str,
    row_count: u64,
    row: fn(u64) -> String,
}

/// Each trace has four arrivals a second.
const FILES: [File; 6] = [
    File { name: "requests.csv", header: REQUESTS_HEADER, row_count: 12, row: rows_of_request },
    File { name: "values.csv", header: "p,m1,m10,m100,m1000,gaps\n", row_count: 5, row: row_of_values },
    File {
        name: "trace.csv",
        header: "arrival_s,problem,work_s\n",
        row_count: 48,
        row: |row| format!("{},{},{}", arrival_s(row), size(row, 12), size(row + 1, 20) as f64 / 10.0),
    },
    File {
        name: "azure_llm.csv",
        header: "TIMESTAMP,ContextTokens,GeneratedTokens\n",
        row_count: 48,
        row: |row| format!("2023-11-16 18:17:{:010.7},{},{}", arrival_s(row), size(row, 900), size(row, 70)),
    },
    File {
        name: "burstgpt.csv",
        header: "Timestamp,Model,Request tokens,Response tokens,Total tokens,Log Type\n",
        row_count: 48,
        row: |row| {
            let (input, output) = (size(row, 900), size(row, 70));
            format!("{},ChatGPT,{input},{output},{},API log", row / 4, input + output)
        },
    },
    File {
        name: "mooncake.jsonl",
        header: "",
        row_count: 48,
        row: |row| {
            let (at_ms, output, block) = (row / 2 * 500, size(row, 70), size(row, 9));
            format!(
                r#"{{"timestamp": {at_ms}, "input_length": 900, "output_length": {output}, "hash_ids": [0, {block}]}}"#
            )
        },
    },
];

const REQUESTS_HEADER: &str = "request,session,think_s,span,parent,stage,after,background,kind,name,process,gap_s,\
                               duration_s,input_tokens,cache_write_tokens,cache_read_tokens,output_tokens,\
                               window,replica\n";

/// A request with a connection, a model call, a subagent beside two tools, and a background tool. A session has three,
/// and a window has two sessions.
fn rows_of_request(request: u64) -> String {
    let think_s = if request.is_multiple_of(3) { "" } else { "0.5" };
    let (call_s, tokens) = (size(request, 9) as f64 / 10.0, size(request, 900));
    let spans = [
        format!("{},{think_s},1,,,,,span,lead,app,,0.002,,,,", 1 + request / 3),
        ",,2,1,1,,,span,connect,,0.001,0.001,,,,".to_owned(),
        format!(",,3,1,2,,,model,recorded,,0.003,{call_s},{tokens},20,100,50"),
        ",,4,1,3,,,agent,helper,app,0.001,0.001,,,,".to_owned(),
        format!(",,5,4,1,,,model,recorded,,0,{call_s},{tokens},,,10"),
        ",,6,1,3,,,tool,search,,0.001,0.1,,,,".to_owned(),
        ",,7,1,3,6,,tool,fetch,,0,0.2,,,,".to_owned(),
        ",,8,1,3,,1,tool,log,,0,2,,,,".to_owned(),
    ];
    spans.map(|span| format!("{},{span},{},{}", request + 1, 1 + request / 6, size(request, 3))).join("\n")
}

/// A pseudo-random number from 1 to `max`.
fn size(row: u64, max: u64) -> u64 {
    1 + mixed(max, row) % max
}

fn arrival_s(row: u64) -> f64 {
    (250 * row + size(row, 240)) as f64 / 1_000.0
}

/// A probability, ascending values with the means 1, 10, 100 and 1,000, and a column with an empty cell.
fn row_of_values(row: u64) -> String {
    let [m1, m10, m100, m1000] = [1, 10, 100, 1_000].map(|mean| (mean * (row + 2)) as f64 / 4.0);
    let gaps = if row == 2 { String::new() } else { m10.to_string() };
    format!("{},{m1},{m10},{m100},{m1000},{gaps}", row as f64 / 4.0)
}

impl File {
    fn named(name: &str) -> Option<&'static File> {
        FILES.iter().find(|file| file.name == name)
    }

    fn text(&self) -> String {
        (0..self.row_count).fold(self.header.to_owned(), |text, row| text + &(self.row)(row) + "\n")
    }
}

impl ColumnReader for DrawnFiles {
    fn cells(&mut self, file: &str, column: &str) -> Result<Vec<Option<f64>>, String> {
        let text = File::named(file).ok_or_else(|| format!("{file}: there is no such file"))?.text();
        read_cells(file, text.as_bytes(), column).map_err(|error| error.to_string())
    }
}

impl ScenarioFiles for DrawnFiles {
    fn recorded_requests(&mut self, file: &str) -> Result<Arc<RecordedRequests>, String> {
        let text = File::named(file).ok_or_else(|| format!("{file}: there is no such file"))?.text();
        RecordedRequests::read(file, text.as_bytes()).map(Arc::new)
    }

    fn trace(&self, file: &str, format: TraceFormat) -> Option<TraceOpener> {
        let file = File::named(file)?;
        let text = file.text();
        Some(Arc::new(move || TraceReader::from_reader(file.name, Cursor::new(text.clone()), format)))
    }
}

/// Loads a scenario that may refer to the in-memory files.
pub(super) fn load(text: &str) -> Result<Loaded, Mistakes> {
    Loaded::from_sources(Sources::from_text("drawn", text), "drawn", &mut DrawnFiles)
}

/// Appends the files that `scenario` refers to as comments, so that a finding can be reproduced elsewhere.
pub(super) fn with_files(mut scenario: String) -> String {
    for file @ File { name, .. } in &FILES {
        if scenario.contains(&format!("\"{name}\"")) {
            scenario += &format!("# To extract the file: sed -n 's/^# {name}: //p' SCENARIO > {name}\n");
            scenario.extend(file.text().lines().map(|line| format!("# {name}: {line}\n")));
        }
    }
    scenario
}
