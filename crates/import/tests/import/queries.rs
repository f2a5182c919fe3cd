//! Embedded queries give the same fit however they are saved, and damaged ones give an error with their line.

use std::io::Write;

use ceiling_import::queries::{FittedQueries, QueryImport};
use ceiling_import::{Import, ImportError};
use serde_json::json;

use crate::helpers::Files;
use crate::population::{Row, rows};

const QUERY_COUNT: u64 = 300;

fn lines(header: &str, line: impl Fn(&Row) -> String) -> String {
    header.to_owned() + &rows(QUERY_COUNT, 1).iter().map(|row| line(row) + "\n").collect::<String>()
}

fn joined(row: &Row, separator: &str) -> String {
    row.embedding.iter().map(f64::to_string).collect::<Vec<String>>().join(separator)
}

fn json_lines() -> String {
    lines("", |row| json!({ "text": row.text, "label": row.label, "embedding": row.embedding }).to_string())
}

fn run(import: &QueryImport, bytes: impl AsRef<[u8]>) -> Result<FittedQueries, ImportError> {
    import.run(&Files::of(&[("queries", bytes.as_ref())]).paths, None)
}

fn fitted(bytes: impl AsRef<[u8]>) -> FittedQueries {
    run(&QueryImport::default(), bytes).unwrap()
}

fn error(text: &str) -> String {
    let message = run(&QueryImport::default(), text).unwrap_err().to_string();
    assert!(!message.contains("secret"), "{message}");
    message
}

#[test]
fn tables_give_the_fit_of_json_lines() {
    let numbered: Vec<String> = (0..32).map(|index| format!("dim_{index}")).collect();
    let tables = [
        lines(",Question,Intent,ada_embedding\n", |row| {
            format!("7,{},{},\"[{}]\"", row.text, row.label, joined(row, ", "))
        }),
        // As pandas writes numpy's arrays.
        lines("query\tlabels\tvector\n", |row| {
            format!("{}\t['{}']\t\"[ {}]\"", row.text, row.label, joined(row, "\n "))
        }),
        lines(&format!("\u{feff}Export\n\ntext;label;{}\n", numbered.join(";")), |row| {
            format!("{};{};{}\r", row.text, row.label, joined(row, ";").replace('.', ","))
        }),
    ];
    let expected = fitted(json_lines()).scenario();
    for table in tables {
        assert!(QueryImport::applies_to(&Files::of(&[("queries", table.as_bytes())]).paths), "{table}");
        assert_eq!(fitted(&table).scenario(), expected, "{table}");
    }
}

#[test]
fn a_compressed_list_and_named_keys_give_the_fit_of_json_lines() {
    let object = |row: &Row| json!({ "meta": { "asked": row.text }, "faq": [row.label], "v": row.embedding });
    let list = format!("{:#}", json!(rows(QUERY_COUNT, 1).iter().map(object).collect::<Vec<_>>()));
    let mut packed = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    packed.write_all(list.as_bytes()).unwrap();
    let columns = [("embedding", "v"), ("text", "meta.asked"), ("label", "faq")];
    let import =
        columns.iter().try_fold(QueryImport::default(), |import, (own, name)| import.with_column(own, name));
    assert_eq!(
        run(&import.unwrap(), packed.finish().unwrap()).unwrap().scenario(),
        fitted(json_lines()).scenario()
    );
}

fn assert_is_read_as(text: &str, expected: &str) {
    assert!(QueryImport::applies_to(&Files::of(&[("queries", text.as_bytes())]).paths), "{text}");
    assert_eq!(fitted(text).scenario(), fitted(expected).scenario(), "{text}");
}

fn batch_line(rows: &[Row]) -> String {
    let data: Vec<_> =
        rows.iter().map(|row| json!({ "object": "embedding", "embedding": row.embedding })).collect();
    let body = json!({ "data": data, "model": "m", "usage": { "prompt_tokens": 8, "total_tokens": 8 } });
    let response = json!({ "status_code": 200, "request_id": "r", "body": body });
    format!("{}\n", json!({ "id": "b", "custom_id": "c", "response": response, "error": null }))
}

#[test]
fn pinecone_records_give_the_fit_of_json_lines() {
    let record = |row: &Row| {
        let metadata = json!({ "text": row.text, "label": row.label });
        json!({ "id": "a", "values": row.embedding, "metadata": metadata }).to_string()
    };
    assert_is_read_as(&lines("", record), &json_lines());
}

#[test]
fn batch_output_and_lines_of_numbers_give_the_fit_of_their_embeddings() {
    let expected = lines("", |row| json!({ "embedding": row.embedding }).to_string());
    let header = (0..32).map(|index| index.to_string()).collect::<Vec<String>>().join(",") + "\n";
    let batch = |size| rows(QUERY_COUNT, 1).chunks(size).map(batch_line).collect::<String>();
    let table = |header, separator| lines(header, |row| joined(row, separator));
    for text in [batch(1), batch(7), table("", ","), table("# saved\n", " "), table(&header, ",")] {
        assert_is_read_as(&text, &expected);
    }
    let failed = "{\"custom_id\": \"c\", \"response\": null, \"error\": {}}\n".to_owned();
    assert_eq!(fitted(failed + &batch(7)).json()["left_out"], json!({ "without_embedding": 1 }));
}

#[test]
fn rounded_numbers_are_no_header() {
    let first: Vec<String> = (0..32).map(|index| format!("0.{index:02}")).collect();
    let table = lines(&(first.join(",") + "\n"), |row| joined(row, ","));
    assert_eq!(fitted(table).json()["rows"], QUERY_COUNT + 1);
}

#[test]
fn a_job_log_with_values_stays_a_recording() {
    let log = "id,values,query,started,ended\n1,\"[1,2,3]\",a,2024-01-01T00:00:00Z,2024-01-01T00:00:01Z\n";
    assert!(!QueryImport::applies_to(&Files::of(&[("jobs", log.as_bytes())]).paths));
}

#[test]
fn the_error_of_texts_or_a_binary_array_names_the_embeddings() {
    for (bytes, expected) in [
        (&b"{\"text\": \"secret\"}\n"[..], "has texts, but no column `embedding`"),
        (b"Question,Intent\nsecret,a\n", "has texts, but no column `embedding`"),
        (b"\x93NUMPY\x01\0v\0{'descr': '<f8'}", "binary numpy array"),
    ] {
        let error = Import::default().record(&Files::of(&[("queries", bytes)]).paths).err().unwrap();
        assert!(error.to_string().contains(expected), "{error}");
        assert!(error.help().unwrap().contains("import_queries"), "{error:?}");
    }
}

#[test]
fn a_value_that_is_not_finite_is_named() {
    for (list, is_blamed) in [("1,", false), ("NaN", true), ("-Infinity", true)] {
        let text = format!("{}{{\"embedding\": [{}{list}]}}\n", json_lines(), "1,".repeat(31));
        let error = run(&QueryImport::default(), text).unwrap_err();
        assert_eq!(error.to_string().contains("NaN"), is_blamed, "{error:?}");
        assert_eq!(error.to_string().contains("trailing comma"), !is_blamed, "{error}");
    }
}

#[test]
fn a_row_of_totals_is_skipped_only_at_the_end() {
    let names: Vec<String> = (0..32).map(|index| format!("e{index}")).collect();
    let line = |row: &Row| format!("{},{}", row.text, joined(row, ","));
    let total = format!("Total{}\n", ",1.5".repeat(32));
    let report = fitted(lines(&format!("text,{}\n{total}", names.join(",")), line) + &total).json();
    assert_eq!((&report["sample"], &report["left_out"]), (&json!(QUERY_COUNT + 1), &json!({ "totals": 1 })));
    let lists = lines("text,embedding\n", |row| format!("total,{}", joined(row, " ")));
    assert_eq!(fitted(lists + "Total,300\n").json()["rows"], QUERY_COUNT);
}

#[test]
fn only_the_pairs_have_texts() {
    let fitted = fitted(json_lines());
    for output in
        [fitted.scenario(), fitted.text().to_string(), fitted.json().to_string(), fitted.pairs_table(false)]
    {
        assert!(!output.contains("secret") && !output.contains(&rows(1, 1)[0].label), "{output}");
    }
    assert!(fitted.pairs_table(true).contains("secret"));
}

#[test]
fn skipped_rows_are_counted() {
    let report = fitted(
        format!("# exported\n{}", json_lines())
            + "{\"text\": \"a\", \"embedding\": null}\n{\"embedding\": [0.1, ",
    )
    .json();
    assert_eq!(report["left_out"], json!({ "without_embedding": 1, "unreadable": 2 }));
    assert_eq!(report["sample"], QUERY_COUNT);
}

#[test]
fn a_bad_embedding_is_an_error_with_its_line() {
    let table = lines("text,embedding\n", |row| format!("{},\"[{}]\"", row.text, joined(row, ",")));
    let with_nan = format!("[nan{}]", ",1".repeat(31));
    for (cell, expected) in [
        ("[1,2]", "line 302: the embedding has 2 values, but the first one has 32"),
        (&with_nan, "line 302: value 1 of the embedding is NaN"),
        ("[0.1 0.2 ... 0.3]", "line 302: the embedding is abbreviated"),
        ("secret", "line 302: value 1 of the embedding is not a number"),
    ] {
        let message = error(&format!("{table}secret,\"{cell}\"\n"));
        assert!(message.contains(expected), "{message}");
    }
    let message =
        error(&(json_lines() + "{\"text\": \"secret\", \"embedding\": [NaN, 1]}\n" + &json_lines()));
    assert!(message.contains("line 301"), "{message}");
}

#[test]
fn a_missing_or_ambiguous_column_is_an_error() {
    assert!(error("text,label\nsecret,a\n").contains("there is no column `embedding`"));
    assert!(error("query_embedding,answer_embedding\n1 2,3 4\n").contains("several columns"));
    let unknown = QueryImport::default().with_column("topic", "label");
    assert!(matches!(unknown, Err(ImportError::UnknownQueryColumn(_))));
    let import = QueryImport::default().with_column("label", "topic").unwrap();
    assert!(run(&import, json_lines()).unwrap_err().to_string().contains("there is no column `topic`"));
}

#[test]
fn judgements_are_read_as_a_spreadsheet_saves_them() {
    let import = QueryImport::default().with_column("label", "").unwrap();
    let unjudged = run(&import, json_lines()).unwrap();
    assert_eq!(unjudged.json()["evidence"], json!(null));
    let judged = |words: [&str; 3], separator: &str| {
        let table = unjudged.pairs_table(true);
        let words = std::iter::once("").chain(words.into_iter().cycle());
        let line = |(line, word): (&str, &str)| format!("{word}{}\r\n", line.replace(',', separator));
        let files =
            Files::of(&[("pairs", table.lines().zip(words).map(line).collect::<String>().as_bytes())]);
        unjudged
            .with_judged_file(&files.paths[0])
            .map(|fitted| fitted.json())
            .map_err(|error| error.to_string())
    };
    let expected = judged(["yes", "no", ""], ",").unwrap();
    assert_eq!(expected["evidence"], "pairs");
    assert_eq!(judged(["TRUE", "0", "nan"], ";").unwrap(), expected);
    let undecided = judged(["yes", "no", "Maybe"], ",").unwrap();
    assert_eq!(undecided["thresholds"], expected["thresholds"]);
    let warning = undecided["warnings"][0].as_str().unwrap();
    assert!(warning.contains("pairs with a judgement such as `maybe`"), "{warning}");
    assert!(
        judged(["yes", "x", ""], ",").unwrap_err().contains("line 3: `same_answer` is neither yes nor no")
    );
    assert!(judged([""; 3], ",").unwrap_err().contains("no pair is judged"));
}

#[test]
#[ignore = "writes a large file"]
fn a_million_queries_are_sampled_with_large_files() {
    let lines: String =
        rows(20_000, 1).iter().map(|row| format!("{}\n", json!({ "embedding": row.embedding }))).collect();
    let report = fitted(lines.repeat(50)).json();
    assert_eq!((&report["rows"], &report["sample"]), (&json!(1_000_000), &json!(10_000)));
}

#[test]
fn the_defaults_of_numpy_and_pandas_give_the_same_fit() {
    let expected = fitted(lines("", |row| joined(row, " "))).scenario();
    let all = rows(QUERY_COUNT, 1);
    let names: Vec<String> = (0..32).map(|index| format!("e{index}")).collect();
    let indexed = |(index, row): (usize, &Row)| format!("{index},{}\n", joined(row, ","));
    let column = all.iter().enumerate().map(|(index, row)| (index.to_string(), json!(row.embedding)));
    let texts = [
        lines(&format!("# {}\n", names.join(",")), |row| joined(row, ",")),
        all.iter().enumerate().map(indexed).collect(),
        json!({ "embedding": column.collect::<serde_json::Map<_, _>>() }).to_string(),
    ];
    for text in texts {
        assert_eq!(fitted(&text).scenario(), expected, "{}", &text[..200]);
    }
}
