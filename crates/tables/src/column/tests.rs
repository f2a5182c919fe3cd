//! Tests of reading a column from a CSV file.

use super::*;
use crate::mutations;

const STEPS: &str = "model,api_time,note\nm,7.34,\"a, b\"\nm,,\"two\nlines\"\nm,2.5e1,\n";

fn read(text: &str, column: &str) -> Result<Vec<f64>, ColumnError> {
    Ok(read_cells("steps.csv", text.as_bytes(), column)?.into_iter().flatten().collect())
}

#[track_caller]
fn error_for(text: &str, column: &str) -> String {
    let error = read(text, column).unwrap_err();
    format!("{error} | {}", error.help())
}

#[test]
fn numbers_are_returned_in_row_order() {
    assert_eq!(read(STEPS, "api_time").unwrap(), [7.34, 25.0]);
}

#[test]
fn line_endings_bom_and_quotes_do_not_change_the_values() {
    let expected = read(STEPS, "api_time").unwrap();
    for text in
        [STEPS.replace('\n', "\r\n"), format!("\u{feff}{STEPS}\n\r\n"), STEPS.replace("7.34", "\"7.34\"")]
    {
        assert_eq!(read(&text, "api_time").unwrap(), expected, "{text:?}");
    }
    assert_eq!(read("model,api_time\r\nm,\"7.34\"\r\nm,\"25\"", "api_time").unwrap(), expected);
}

#[test]
fn an_empty_cell_is_returned_as_none() {
    let cells = read_cells("steps.csv", STEPS.as_bytes(), "api_time").unwrap();
    assert_eq!(cells, [Some(7.34), None, Some(25.0)]);
}

#[test]
fn a_missing_column_suggests_the_closest_name_and_lists_all() {
    let expected = "steps.csv, line 1: there is no column `api-time` | \
                    did you mean `api_time`? the columns are model, api_time, note";
    assert_eq!(error_for(STEPS, "api-time"), expected);
}

#[test]
fn lines_are_counted_through_quoted_line_breaks() {
    let text = format!("{STEPS}m,fast,\n");
    assert!(
        error_for(&text, "api_time")
            .starts_with("steps.csv, line 6: `fast` in column `api_time` is not a number")
    );
}

#[test]
fn invalid_columns_are_rejected() {
    let starts = [
        ("", "steps.csv: the file is empty"),
        ("a,a\n1,2\n", "steps.csv, line 1: the column `a` appears twice"),
        ("a\n", "steps.csv: the column `a` contains no numbers"),
        ("a,b\n,1\n", "steps.csv: the column `a` contains no numbers"),
        ("a\ninf\n", "steps.csv, line 2: `inf` in column `a` is not finite"),
        ("a,b\n1,2\n\n3\n", "steps.csv, line 4: expected 2 fields, found 1"),
        ("\r\na,b\r\n1,2\r\n\r\n3", "steps.csv, line 5: expected 2 fields, found 1"),
        ("b,a\n1,2\n\"open,2\n3,4\n5,6\n", "steps.csv, line 3: a double quote is opened"),
        ("a,b\n1,\"open\n2,3\n", "steps.csv, line 2: a double quote is opened"),
    ];
    for (text, start) in starts {
        assert!(error_for(text, "a").starts_with(start), "{text:?}: {}", error_for(text, "a"));
    }
}

#[test]
fn non_utf8_bytes_affect_only_their_own_field() {
    let bytes: &[u8] = b"a,b\n\xff,1\n";
    let read = |column| read_cells("steps.csv", bytes, column);
    assert_eq!(read("b").unwrap(), [Some(1.0)]);
    assert!(matches!(read("a").unwrap_err().defect, ColumnDefect::BrokenField { .. }));
}

#[test]
fn column_names_ignore_case_unless_one_matches_exactly() {
    assert_eq!(read("Seconds;note\n6,25;a\n", "seconds").unwrap(), [6.25]);
    assert_eq!(read("Seconds,seconds\n1,2\n", "seconds").unwrap(), [2.0]);
    assert!(error_for("Seconds,SECONDS\n1,2\n", "seconds").contains("appears twice"));
}

#[test]
fn a_comma_in_a_single_column_file_is_not_a_field_separator() {
    assert_eq!(read("seconds\n6,25\n1,234\n", "seconds").unwrap(), [6.25, 1.234]);
    let expected = "steps.csv, line 2: `1,234` in column `seconds` is ambiguous: \
                    it could be 1234 or 1.234 | write 1234 or 1.234: ";
    assert!(error_for("seconds\n1,234\n", "seconds").starts_with(expected));
}

#[test]
fn a_row_of_totals_is_rejected() {
    let expected =
        "steps.csv, line 5: the row looks like a total: its value is the sum of the rows above it | remove";
    assert!(error_for("step,s\na,1.5\nb,2.5\nc,3\nTotal,7\n", "s").starts_with(expected));
    assert_eq!(read("step,s\na,1\nb,2\nc,3\n", "s").unwrap(), [1.0, 2.0, 3.0]);
    assert_eq!(read("step,s\ntotal,1\ntotal,2\ntotal,4\n", "s").unwrap(), [1.0, 2.0, 4.0]);
}

#[test]
fn headers_fall_back_to_windows_1252_and_other_code_pages_are_reported() {
    let error = read_cells("t", &b"\xf1\xe5\xea,b\n1,2\n"[..], "сек").unwrap_err();
    assert!(matches!(error.defect, ColumnDefect::ForeignLetters { .. }), "{error}");
    assert_eq!(read_cells("t", &b"Gr\xf6\xdfe,b\n1,2\n"[..], "Größe").unwrap(), [Some(1.0)]);
}

#[test]
fn exceeding_the_row_limit_is_an_error() {
    let cells = |count| cells(&mut Lines::new(Box::new(&b"a\n1\n2\n3\n"[..])), "a", count);
    assert_eq!(cells(3).unwrap().len(), 3);
    assert_eq!(cells(2).unwrap_err().to_string(), "the column has more than 2 rows");
}

#[test]
fn mutated_files_do_not_panic() {
    for sample in [STEPS, &STEPS.replace(',', ";").replace('.', ",")] {
        mutations(sample.as_bytes(), 7, 500).for_each(|bytes| drop(read_cells("t", &*bytes, "api_time")));
    }
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn the_coding_agent_steps_have_the_expected_count_and_mean_with_public_data() {
    let path = &ceiling_testing::public_data("traces/claude_code_agent_steps.csv.gz");
    let file = crate::source::open_file(path.as_ref()).unwrap_or_else(|error| panic!("{path}: {error}"));
    let cells = read_cells(path, file, "api_time").unwrap();
    let times_s: Vec<f64> = cells.into_iter().flatten().collect();
    let mean_s = times_s.iter().sum::<f64>() / times_s.len() as f64;
    assert_eq!((times_s.len(), format!("{mean_s:.2}").as_str()), (45_022, "9.75"));
}
