//! Recognizes the types of the files that the program writes, in the form of any release.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use flate2::read::MultiGzDecoder;

use super::file::name_of;
use super::manifest::{CHART_FOOTER, MANIFEST, RUNS_MANIFEST};
use super::recorded::text;

/// The start of `claims.md`.
pub(crate) const CLAIMS_TITLE: &str = "# Claims put to the test\n";

/// The start of `run_hashes.csv`.
pub const RUN_HASHES_HEADING: &str = "# Rows of runs.csv with the BLAKE3 hash ";

/// The mark of a page follows its style and the list of its words.
const HEAD_BYTES: u64 = 4 << 20;

/// The first columns of the tables of `find`, `explain` and `coverage`. No manifest lists these once another command has
/// written to their directory.
const FIRST_COLUMNS: [(&str, &str); 9] = [
    ("ceilings.csv", "topology,searched,unit,ceiling,"),
    ("crossings.csv", "topology,replicate,ceiling"),
    ("evaluations.csv", "topology,value,agents,replicates,"),
    ("crossovers.csv", "metric,topology,other,agents,"),
    ("explain.csv", "topology,agents,status,metric,unit,"),
    ("models.csv", "topology,agents,status,model,"),
    ("pools.csv", "topology,agents,status,pool,"),
    ("sensitivity.csv", "topology,parameter,value,varied_value,"),
    ("coverage.csv", "topology,seed,ceiling,half_width,"),
];

/// The type of a file that the program writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileType {
    /// The manifest of a result directory.
    Manifest,
    /// A table of results, or the data of an example.
    Table,
    /// A copy of the table that a command prints.
    PrintedTable,
    /// `run_hashes.csv`.
    RunHashes,
    /// `claims.md`.
    Claims,
    /// A chart as SVG.
    Chart,
    /// A chart as PNG.
    Image,
    /// An HTML page.
    Page,
    /// A verdict as Markdown.
    Markdown,
    /// A JUnit report.
    Junit,
    /// A Perfetto trace.
    Perfetto,
    /// The spans of a simulation.
    Spans,
    /// The spans of a real system, which may be compressed.
    Recording,
    /// A scenario.
    Scenario,
    /// The JSON Schema of scenarios.
    Schema,
    /// `plan.json`.
    Plan,
    /// The JSON summary of an import.
    ImportSummary,
    /// The table of the requests of an import.
    Requests,
    /// The recorded times of an import.
    Timeline,
    /// Pairs of queries to judge.
    Pairs,
    /// The outcomes of a vector router.
    Router,
}

impl FileType {
    /// The type of the file with this name in a result directory.
    pub(super) fn of_result(name: &str) -> FileType {
        match (name, name.rsplit('.').next()) {
            (MANIFEST | RUNS_MANIFEST, _) => FileType::Manifest,
            ("run_hashes.csv", _) => FileType::RunHashes,
            (_, Some("txt")) => FileType::PrintedTable,
            (_, Some("svg")) => FileType::Chart,
            (_, Some("png")) => FileType::Image,
            (_, Some("html")) => FileType::Page,
            _ => FileType::Table,
        }
    }

    /// Whether the contents of the regular file at `path` show that the program wrote it as this type.
    pub fn is_recognized_at(self, path: &Path) -> bool {
        self.head(path).is_some_and(|head| self.is_marked(path, &head))
    }

    /// Whether the regular file at `path` is empty or has this type, whichever program wrote it. The extensions `.json` and
    /// `.xml` are too generic to go by.
    pub(super) fn is_type_of(self, path: &Path) -> bool {
        let Some(head) = self.head(path) else { return false };
        let name = name_of(path).to_lowercase();
        let has_extension =
            |extensions: &[&str]| extensions.iter().any(|extension| name.ends_with(extension));
        let is_of_any_program = match self {
            FileType::Page => has_extension(&[".html", ".htm"]) || head.starts_with("<!doctype html"),
            FileType::Markdown => has_extension(&[".md", ".markdown"]),
            FileType::Recording => has_extension(&[".jsonl", ".jsonl.gz"]),
            FileType::Scenario => has_extension(&[".toml"]) || head.starts_with("#:schema "),
            FileType::Pairs => has_extension(&[".csv"]),
            _ => false,
        };
        head.is_empty() || is_of_any_program || self.is_marked(path, &head)
    }

    /// The type with its article, for a file that the user can name.
    pub(super) fn description(self) -> &'static str {
        match self {
            FileType::Page => "an HTML page",
            FileType::Markdown => "a Markdown file",
            FileType::Junit => "a JUnit report",
            FileType::Perfetto => "a Perfetto trace",
            FileType::Spans | FileType::Recording => "a file of OTLP spans",
            FileType::Scenario => "a scenario",
            FileType::Pairs => "a CSV file",
            FileType::Router => "a saved router",
            _ => "a file of this type",
        }
    }

    fn is_marked(self, path: &Path, head: &str) -> bool {
        let has_key = |key: &str| head.starts_with('{') && head.contains(&format!("\"{key}\""));
        let has_text = |mark: &str| head.starts_with('<') && head.contains(mark);
        let compact = || head.split_whitespace().collect::<String>();
        match self {
            FileType::Manifest => {
                has_key("program") && compact().contains("\"program\":\"coordination-ceiling\"")
            }
            FileType::Table => {
                FIRST_COLUMNS.iter().any(|(name, columns)| path.ends_with(name) && head.starts_with(columns))
            }
            // An empty file asks `reproduce` for these two.
            FileType::PrintedTable => {
                head.is_empty() || head.lines().any(|line| line.starts_with("topology  "))
            }
            FileType::RunHashes => head.is_empty() || head.starts_with(RUN_HASHES_HEADING),
            FileType::Claims => head.starts_with(CLAIMS_TITLE.trim_end()),
            FileType::Chart => has_text(&format!(">{CHART_FOOTER}")),
            FileType::Image => is_png(path) && FileType::Chart.is_recognized_at(&path.with_extension("svg")),
            FileType::Page => {
                has_text("<main id=\"page\">")
                    && has_text("<script type=\"application/octet-stream\" id=\"data\">")
            }
            FileType::Markdown => head.starts_with("### ") && head.contains(" ceiling: "),
            FileType::Junit => has_text("<testsuite"),
            FileType::Perfetto => has_key("traceEvents"),
            FileType::Spans | FileType::Recording => has_key("resourceSpans"),
            FileType::Scenario => head.starts_with("# Generated by `ceiling import`"),
            FileType::Schema => has_key("additionalProperties") && has_key("topology"),
            FileType::Plan => has_key("answer") && compact().starts_with("{\"verdict\":"),
            FileType::ImportSummary => has_key("left_out") && (has_key("formats") || has_key("format")),
            FileType::Requests => head.starts_with("request,session,think_s,"),
            FileType::Timeline => head.starts_with("ceiling timeline "),
            FileType::Pairs => head.starts_with("same_answer,"),
            FileType::Router => head.starts_with("CEILVECT"),
        }
    }

    /// The start of a readable regular file as text, without leading whitespace.
    fn head(self, path: &Path) -> Option<String> {
        let bytes = first_bytes(path, HEAD_BYTES)?;
        let head = match self {
            // An editor or a shell may have changed the encoding.
            FileType::Manifest | FileType::Plan => text(path).ok()?,
            FileType::Recording if bytes.starts_with(&[0x1f, 0x8b]) => {
                let mut plain = Vec::new();
                // The head may end within a member.
                let _ = MultiGzDecoder::new(&bytes[..]).take(HEAD_BYTES).read_to_end(&mut plain);
                String::from_utf8_lossy(if plain.is_empty() { &bytes } else { &plain }).into_owned()
            }
            _ => String::from_utf8_lossy(&bytes).into_owned(),
        };
        Some(head.trim_start_matches('\u{feff}').trim_start().to_owned())
    }
}

pub(super) fn is_png(path: &Path) -> bool {
    first_bytes(path, 4).is_some_and(|bytes| bytes == b"\x89PNG")
}

/// Reads only a regular file, because a pipe would block.
fn first_bytes(path: &Path, count: u64) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    path.is_file().then(|| File::open(path).ok())??.take(count).read_to_end(&mut bytes).ok()?;
    Some(bytes)
}
