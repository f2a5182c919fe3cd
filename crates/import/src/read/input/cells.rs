//! Splits a table without a separator into cells: aligned columns, a box, or a JSON list of rows.
//!
//! The result is CSV, so every format of tables can read it. Each row of a text stays on its line.

mod aligned;
mod json_rows;

use std::io::Read;

use ceiling_tables::{decode, is_rule};

use super::containers::Content;

/// The size limit of such a table, which is held in memory.
const BYTES_MAX: u64 = 16 << 20;
/// The characters between the cells of a box.
const BARS: [char; 5] = ['│', '┃', '║', '┆', '┊'];
/// The names of types, without their sizes.
const TYPES: [&str; 13] =
    ["i", "u", "f", "int", "uint", "float", "double", "dbl", "str", "chr", "varchar", "bool", "boolean"];

/// The cells of each line. A line without a row has none.
type Rows = Vec<Vec<String>>;

/// The content as CSV, if it is such a table.
pub(super) fn as_csv(content: &mut dyn Content) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    content.open().ok()?.take(BYTES_MAX + 1).read_to_end(&mut bytes).ok()?;
    if bytes.len() as u64 > BYTES_MAX {
        return None;
    }
    let rows = json_rows::split(&mut bytes).or_else(|| {
        let text = without_colors(&String::from_utf8_lossy(&decode(&bytes).ok()?));
        let lines: Vec<&str> =
            text.lines().map(|line| if is_rule(line) || has_only_types(line) { "" } else { line }).collect();
        boxed(&lines).or_else(|| aligned::split(&lines))
    })?;
    let quoted = |cell: &String| format!("\"{}\"", cell.trim().replace('"', "\"\""));
    let line = |row: &Vec<String>| row.iter().map(quoted).collect::<Vec<String>>().join(",") + "\n";
    Some(rows.iter().map(line).collect::<String>().into_bytes())
}

/// Removes the escape sequences that color the output of a terminal.
fn without_colors(text: &str) -> String {
    let mut parts = text.split("\u{1b}[");
    let first = parts.next().unwrap_or_default();
    let after_code = parts.map(|part| part.split_once('m').map_or(part, |(_, rest)| rest));
    std::iter::once(first).chain(after_code).collect()
}

/// Splits lines at the bars of a box.
fn boxed(lines: &[&str]) -> Option<Rows> {
    let first = lines.iter().position(|line| line.contains(BARS))?;
    let cells = |line: &&str| line.trim().split(BARS).map(|cell| cell.trim().to_owned()).collect();
    let mut rows: Rows = lines.iter().map(cells).collect();
    join_header(&mut rows, first);
    Some(rows)
}

/// Joins the lines of the header that starts at `first`. A narrow box wraps it, and units may stand below their names.
fn join_header(rows: &mut Rows, first: usize) {
    for index in first + 1..rows.len() {
        if rows[index].len() != rows[first].len() || rows[index].iter().any(|cell| is_numeric(cell)) {
            break;
        }
        let words = std::mem::take(&mut rows[index]);
        rows[first].iter_mut().zip(words).for_each(|(name, word)| *name += &format!(" {word}"));
    }
}

/// Whether a line has the types of the columns, as DuckDB, Polars and R print them.
fn has_only_types(line: &str) -> bool {
    let words = line.split(|one: char| !one.is_alphanumeric()).filter(|word| !word.is_empty());
    let mut stems = words.map(|word| word.trim_end_matches(|one: char| one.is_ascii_digit())).peekable();
    stems.peek().is_some() && stems.all(|stem| TYPES.contains(&stem))
}

/// Whether a cell starts like a number or a time.
fn is_numeric(cell: &str) -> bool {
    cell.trim_start_matches(['-', '+', '.', '~', '<', '>']).starts_with(|first: char| first.is_ascii_digit())
}
