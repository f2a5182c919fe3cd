//! Tests that one known system gives the same import in every format, however its file is saved.

use std::io::{Cursor, Write};

use ceiling_import::{Import, Imported};
use ceiling_testing::{every, two_forms};
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use prost::Message;
use ruzstd::encoding::{CompressionLevel, compress_to_vec};
use serde_json::Value;
use zip::write::{SimpleFileOptions, ZipWriter};

use crate::helpers::{Files, imported, structure};
use crate::known_system::{CACHED, INPUT, OUTPUT, documents, durations_ms, json_lines};

const USER_COUNT: i64 = 3;
const TURN_COUNT: i64 = 12;

/// The calls and tools of the replayed requests, sorted: each with its kind, milliseconds and tokens.
fn leaves(imported: &Imported) -> Vec<(String, i64, [i64; 3])> {
    let mut table = csv::Reader::from_reader(imported.scenario.table.as_bytes());
    let rows = table
        .deserialize::<std::collections::BTreeMap<String, String>>()
        .map(|row| row.expect("the row is valid"));
    let mut leaves: Vec<_> = rows
        .filter(|row| row["kind"] == "model" || row["kind"] == "tool")
        .map(|row| {
            let number = |column: &str| row[column].parse::<f64>().unwrap_or(0.0);
            let tokens =
                ["input_tokens", "cache_read_tokens", "output_tokens"].map(|column| number(column) as i64);
            (row["kind"].clone(), (1e3 * number("duration_s")).round() as i64, tokens)
        })
        .collect();
    leaves.sort();
    leaves
}

#[test]
fn every_format_gives_the_requests_of_the_known_system() {
    let all = documents(USER_COUNT, TURN_COUNT);
    let control = imported(json_lines(&all[0].1));
    let true_ms = |index: usize| {
        (0..USER_COUNT).flat_map(move |user| (0..TURN_COUNT).map(move |turn| durations_ms(user, turn)[index]))
    };
    for (name, documents) in &all {
        let text = json_lines(documents);
        let own = imported(&text);
        let given = Import::default().with_format_named(name).expect("the format exists");
        assert_eq!(
            own.record.formats,
            Files::of(&[("file", text.as_bytes())]).imported(given).record.formats
        );
        let (mut own_leaves, mut expected) = (leaves(&own), leaves(&control));
        let is_true = |(kind, ms, tokens): &(String, i64, [i64; 3])| match &**kind {
            "tool" => true_ms(1).any(|true_ms| true_ms == *ms),
            // Weka shows that a prompt was cached only from the second call of a session.
            _ => {
                true_ms(0).chain(true_ms(2)).any(|true_ms| true_ms == *ms)
                    && (*tokens == [INPUT - CACHED, CACHED, OUTPUT]
                        || *name == "weka" && *tokens == [INPUT, 0, OUTPUT])
            }
        };
        assert!(own_leaves.len() > 60 && own_leaves.iter().all(is_true), "{name}: {own_leaves:?}");
        // LiteLLM has no requests around its calls, Weka no common clock, and ATIF no tools.
        let request_count = USER_COUNT * TURN_COUNT * if *name == "litellm" { 2 } else { 1 };
        assert_eq!(structure(&own)["requests"], request_count, "{name}");
        assert_eq!(
            own.system.agent_counts(),
            [if *name == "weka" { 1 } else { USER_COUNT as u32 }],
            "{name}"
        );
        for leaves in [&mut own_leaves, &mut expected] {
            leaves.retain(|(kind, ..)| {
                !["litellm", "weka"].contains(name) && (*name != "atif" || kind == "model")
            });
        }
        assert_eq!(own_leaves, expected, "{name}");
        assert_eq!(structure(&own)["failed_requests"], 0, "{name}");
    }
}

pub(crate) fn zipped(members: &[(&str, &[u8])]) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in members {
        archive.start_file(*name, SimpleFileOptions::default()).expect("the archive is in memory");
        archive.write_all(bytes).expect("the archive is in memory");
    }
    archive.finish().expect("the archive is in memory").into_inner()
}

pub(crate) fn zstd(text: &str) -> Vec<u8> {
    let (first, second) = text.as_bytes().split_at(text.len() / 2);
    [first, second].map(|frame| compress_to_vec(frame, CompressionLevel::Fastest)).concat()
}

/// The documents as rows below a title, with upper-case names.
fn rows(documents: &[Value]) -> Vec<Vec<String>> {
    let fields = |document: &Value| document.as_object().cloned().unwrap_or_default();
    let cell = |value: Value| {
        value
            .as_str()
            .map_or_else(|| if value.is_null() { String::new() } else { value.to_string() }, str::to_owned)
    };
    let header = fields(&documents[0])
        .keys()
        .map(|name| if name.contains('.') { name.clone() } else { name.to_uppercase() })
        .collect();
    let body =
        documents.iter().map(|document| fields(document).into_iter().map(|(_, value)| cell(value)).collect());
    [vec!["Export of May".to_owned()], header].into_iter().chain(body).collect()
}

fn table(documents: &[Value], separator: u8) -> Vec<u8> {
    let mut writer = csv::WriterBuilder::new().delimiter(separator).flexible(true).from_writer(Vec::new());
    rows(documents).iter().for_each(|row| writer.write_record(row).expect("the table is in memory"));
    writer.into_inner().expect("the table is in memory")
}

/// A workbook with one sheet. Like a spreadsheet program, it omits empty cells.
pub(crate) fn workbook(documents: &[Value]) -> Vec<u8> {
    let row = |(row, cells): (usize, Vec<String>)| {
        let cell = |(column, text): (char, String)| {
            format!(r#"<c r="{column}{}" t="inlineStr"><is><t>{text}</t></is></c>"#, row + 1)
        };
        format!(
            "<row>{}</row>",
            ('A'..).zip(cells).filter(|(_, text)| !text.is_empty()).map(cell).collect::<String>()
        )
    };
    let sheet = format!(
        "<worksheet><sheetData>{}</sheetData></worksheet>",
        rows(documents).into_iter().enumerate().map(row).collect::<String>()
    );
    let relation = |kind: &str, target: &str| {
        let kind = format!("http://schemas.openxmlformats.org/officeDocument/2006/relationships/{kind}");
        format!(r#"<Relationships><Relationship Id="r" Type="{kind}" Target="{target}"/></Relationships>"#)
    };
    zipped(&[
        ("_rels/.rels", relation("officeDocument", "xl/workbook.xml").as_bytes()),
        (
            "xl/workbook.xml",
            br#"<workbook xmlns:r="r"><sheets><sheet name="spans" r:id="r"/></sheets></workbook>"#,
        ),
        ("xl/_rels/workbook.xml.rels", relation("worksheet", "worksheets/sheet1.xml").as_bytes()),
        ("xl/worksheets/sheet1.xml", sheet.as_bytes()),
    ])
}

/// OTLP protobuf, as requests one after the other or with the collector's length prefixes.
pub(crate) fn protobuf(documents: &[Value], has_prefixes: bool) -> Vec<u8> {
    let encoded = |document: &Value| {
        let request: ExportTraceServiceRequest =
            serde_json::from_value(document.clone()).expect("the document is OTLP");
        let prefix = has_prefixes.then(|| (request.encoded_len() as u32).to_be_bytes());
        prefix.into_iter().flatten().chain(request.encode_to_vec())
    };
    documents.iter().flat_map(encoded).collect()
}

#[test]
fn the_way_a_file_is_saved_changes_nothing() {
    two_forms!();
    for (name, documents) in every(3, documents(2, 3)) {
        let (lines, pretty) = (json_lines(&documents), format!("{:#}", Value::from(documents.clone())));
        let mut saved: Vec<(&str, Vec<u8>)> = vec![
            ("a list", Value::from(documents.clone()).to_string().into_bytes()),
            ("Windows", format!("\u{feff}\r\n{}", pretty.replace('\n', "\r\n")).into_bytes()),
            ("UTF-16", format!("\u{feff}{lines}").encode_utf16().flat_map(u16::to_le_bytes).collect()),
            ("a log", format!("starting, please wait\n{lines}done\n").into_bytes()),
            ("zstd", zstd(&lines)),
            (
                "zip",
                zipped(&[
                    ("a/notes.txt", b"about"),
                    ("a/data", lines.as_bytes()),
                    ("__MACOSX/a/data", b"\0"),
                ]),
            ),
        ];
        if ["langsmith", "phoenix", "litellm"].contains(&name) || documents[0].get("usageDetails").is_some() {
            saved.extend([
                ("CSV", table(&documents, b',')),
                ("semicolons", table(&documents, b';')),
                ("xlsx", workbook(&documents)),
            ]);
        }
        if documents[0].get("resourceSpans").is_some() {
            saved.extend([
                ("protobuf", protobuf(&documents, false)),
                ("prefixed protobuf", protobuf(&documents, true)),
            ]);
        }
        let plain = imported(&lines);
        for (way, bytes) in saved {
            let files = Files::of(&[(&format!("{name} as {way}"), &bytes)]);
            let own = files.imported(Import::default());
            assert_eq!(
                (leaves(&own), &own.record.formats),
                (leaves(&plain), &plain.record.formats),
                "{name} as {way}"
            );
        }
    }
}
