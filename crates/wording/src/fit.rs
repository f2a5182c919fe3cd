//! Fits finished text into a number of columns: wraps its sentences, and divides its tables.

use unicode_width::UnicodeWidthChar;

use crate::columns::{width, wrapped};
use crate::rows::text_of;

/// The last column of a table is wrapped if that leaves it this many columns.
const WRAPPED_WIDTH_MIN: usize = 40;

/// Each part of a divided table repeats at most this many of the first columns.
const KEY_COUNT_MAX: usize = 4;

/// Returns `text` with no line wider than `width_max`, except commands and single words.
pub fn fitted(text: &str, width_max: usize) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let (mut result, mut start) = (String::new(), 0);
    while start < lines.len() {
        let block = &lines[start..start + table_length(&lines[start..]).max(1)];
        start += block.len();
        result += &match block {
            _ if block.iter().all(|line| width(line) <= width_max) => block.join("\n") + "\n",
            [line] if text_of(line).is_some() => wrapped(line, width_max),
            [line] => sentence(line, width_max),
            _ => table(&cells(block), width_max),
        };
    }
    result
}

/// Two spaces separate the cells of a row.
fn is_row(line: &str) -> bool {
    line.trim().contains("  ") && !is_command(line) && text_of(line).is_none()
}

fn is_command(line: &str) -> bool {
    line.trim_start().starts_with("ceiling ") && !line.contains(": ")
}

/// The lines of the table that `lines` start with. It continues after an empty line if its columns do.
fn table_length(lines: &[&str]) -> usize {
    let end_of_group = |from: usize| from + lines[from..].iter().take_while(|line| is_row(line)).count();
    let mut end = end_of_group(0);
    let column_count = column_starts(&lines[..end]).len();
    while end > 0 && lines.get(end) == Some(&"") {
        let next = end_of_group(end + 1);
        if next == end + 1
            || repeats_heading(lines[0], lines[end + 1])
            || column_starts(&[&lines[..1], &lines[end..next]].concat()).len() < column_count
        {
            break;
        }
        end = next;
    }
    end
}

/// Whether `line` has a cell of `heading`, and so is the heading of another table.
fn repeats_heading(heading: &str, line: &str) -> bool {
    let is_in_heading = |cell: &str| heading.split("  ").any(|own| own.trim() == cell);
    line.split("  ").map(str::trim).any(|cell| !cell.is_empty() && is_in_heading(cell))
}

/// Each character, together with those that modify it, and the terminal column at which it starts.
fn placed(line: &str) -> Vec<(usize, &str)> {
    let mut starts: Vec<usize> = Vec::new();
    for (at, character) in line.char_indices() {
        let modifies = character.width() == Some(0) || line[..at].ends_with('\u{200d}');
        starts.extend((at == 0 || !modifies).then_some(at));
    }
    starts.push(line.len());
    let place = |column: &mut usize, ends: &[usize]| {
        let text = &line[ends[0]..ends[1]];
        Some((std::mem::replace(column, *column + width(text)), text))
    };
    starts.windows(2).scan(0, place).collect()
}

/// The terminal columns at which the columns of a table start.
fn column_starts(rows: &[&str]) -> Vec<usize> {
    let mut is_used = vec![false; rows.iter().map(|row| width(row) + 2).max().unwrap_or(0)];
    for (column, text) in rows.iter().flat_map(|row| placed(row)).filter(|(_, text)| *text != " ") {
        is_used.iter_mut().skip(column).take(width(text)).for_each(|one| *one = true);
    }
    let first = is_used.iter().position(|is_used| *is_used).unwrap_or(0);
    let follows_gap = |column: &usize| is_used[*column - 2..=*column] == [false, false, true];
    [0].into_iter().chain((first + 2..is_used.len()).filter(follows_gap)).collect()
}

/// The cells of each row, with their padding. An empty line has none.
fn cells(rows: &[&str]) -> Vec<Vec<String>> {
    let starts = column_starts(rows);
    let of_row = |row: &&str| {
        let mut cells = vec![String::new(); if row.is_empty() { 0 } else { starts.len() }];
        for (at, text) in placed(row) {
            cells[starts.partition_point(|start| *start <= at) - 1].push_str(text);
        }
        for (cell, ends) in cells.iter_mut().zip(starts.windows(2)) {
            *cell += &" ".repeat((ends[1] - ends[0]).saturating_sub(width(cell)));
        }
        cells
    };
    rows.iter().map(of_row).collect()
}

/// Wraps the last column, or else divides the table into parts that repeat the columns that identify a row.
fn table(rows: &[Vec<String>], width_max: usize) -> String {
    let count = rows[0].len();
    let all: Vec<usize> = (0..count).collect();
    if let Some(text) = part(rows, &all, width_max) {
        return text;
    }
    // A list that starts with marks has no headings, so its parts could not be read.
    if rows[0][0].starts_with(|first: char| !first.is_alphanumeric() && first != ' ') {
        return as_sentences(rows, width_max);
    }
    let identifies = |key_count: &usize| {
        let mut keys: Vec<_> = rows.iter().filter_map(|row| row.get(..*key_count)).collect();
        keys.sort_unstable();
        keys.windows(2).all(|pair| pair[0] != pair[1])
    };
    let key_count = (1..count.min(KEY_COUNT_MAX + 1)).find(identifies).unwrap_or(1);
    let (mut parts, mut from) = (Vec::new(), key_count);
    while from < count {
        let columns = |to: usize| (0..key_count).chain(from..to).collect::<Vec<_>>();
        let fits = |to: &usize| rows.iter().all(|row| width(&joined(row, &columns(*to))) <= width_max);
        let to = (from + 1..=count).take_while(fits).last().unwrap_or(from + 1);
        let has_values = rows[1..].iter().any(|row| !joined(row, &columns(to)[key_count..]).is_empty());
        parts.extend(has_values.then(|| part(rows, &columns(to), width_max)));
        from = to;
    }
    let parts: Option<Vec<String>> = parts.into_iter().collect();
    parts
        .filter(|parts| !parts.is_empty())
        .map_or_else(|| as_sentences(rows, width_max), |all| all.join("\n"))
}

fn joined(row: &[String], columns: &[usize]) -> String {
    let line: String = columns.iter().filter_map(|column| row.get(*column)).map(String::as_str).collect();
    line.trim_end().to_owned()
}

/// The given columns, of which the last may wrap. Returns `None` if the others leave too little room for that.
fn part(rows: &[Vec<String>], columns: &[usize], width_max: usize) -> Option<String> {
    let (last, others) = columns.split_last()?;
    let indent: usize = others.iter().map(|column| width(&rows[0][*column])).sum();
    let line = |row: &Vec<String>| match joined(row, columns) {
        line if width(&line) <= width_max => Some(line + "\n"),
        // A column without a heading has remarks on some rows.
        _ if indent + WRAPPED_WIDTH_MIN > width_max && indent <= width_max && rows[0][*last].is_empty() => {
            Some(joined(row, others) + "\n" + &sentence(&format!("    {}", row[*last].trim()), width_max))
        }
        _ if indent + WRAPPED_WIDTH_MIN > width_max => None,
        _ => {
            let start: String = others.iter().map(|column| row[*column].as_str()).collect();
            let text = wrapped(row[*last].trim(), width_max - indent);
            Some(start + &text.replace("\n    ", &format!("\n{}", " ".repeat(indent + 2))))
        }
    };
    rows.iter().map(line).collect()
}

fn as_sentences(rows: &[Vec<String>], width_max: usize) -> String {
    let line = |row: &Vec<String>| {
        let cells: Vec<&str> = row.iter().map(|cell| cell.trim()).filter(|cell| !cell.is_empty()).collect();
        sentence(&cells.join("  "), width_max)
    };
    rows.iter().map(line).collect()
}

/// Wraps a line within its indentation. A command stays whole, so that it can be copied.
fn sentence(line: &str, width_max: usize) -> String {
    let text = line.trim_start();
    if text.is_empty() || is_command(text) {
        return format!("{line}\n");
    }
    let indent = &line[..line.len() - text.len()];
    let lines = wrapped(text, width_max.saturating_sub(indent.len()));
    lines.lines().flat_map(|line| [indent, line, "\n"]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_wraps_within_its_indentation_and_a_command_stays_whole() {
        let text = "  one two three four\n\nceiling run a.toml --quiet\n";
        assert_eq!(fitted(text, 16), "  one two three\n      four\n\nceiling run a.toml --quiet\n");
    }

    #[test]
    fn the_parts_of_a_table_repeat_the_columns_that_identify_a_row() {
        let text = "name  n  first  second\n❤️    1    1.0     2.0\n\n❤️    2    3.0     4.0\nend\n";
        let parts = [
            "name  n  first\n❤️    1    1.0\n\n❤️    2    3.0\n",
            "name  n  second\n❤️    1     2.0\n\n❤️    2     4.0\n",
        ];
        assert_eq!(fitted(text, 16), parts.join("\n") + "end\n");
        assert_eq!(fitted(text, 22), text);
    }

    #[test]
    fn a_narrow_table_after_a_divided_one_stands_once() {
        let narrow = "\nname  n  third\na     1    5.0\n";
        let text = fitted(&format!("name  n  first  second\na     1    1.0     2.0\n{narrow}"), 16);
        assert!(text.ends_with(narrow) && text.matches("third").count() == 1, "{text}");
    }

    #[test]
    fn a_last_column_of_text_wraps() {
        let text = format!("a  {}\nb  short\n", "word ".repeat(12).trim_end());
        let expected = format!("a  {}\n     word word word\nb  short\n", "word ".repeat(9).trim_end());
        assert_eq!(fitted(&text, 50), expected);
    }
}
