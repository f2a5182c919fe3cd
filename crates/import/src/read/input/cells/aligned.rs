//! Splits columns that spaces separate, as scripts, pandas and `column -t` print them.

use std::ops::Range;

use super::{Rows, is_numeric, join_header};

/// A longer line is no row that was printed for people.
const WIDTH_MAX: usize = 1_000;

/// Returns `None` unless a header and all its rows have the same columns. Titles and footers are no rows.
pub(super) fn split(lines: &[&str]) -> Option<Rows> {
    let filled: Vec<&str> = lines.iter().copied().filter(|line| !line.trim().is_empty()).collect();
    if filled.iter().any(|line| line.len() > WIDTH_MAX) {
        return None;
    }
    let first = filled.windows(2).position(|pair| has_values(pair[0]) && has_values(pair[1]))?;
    let is_row =
        |line: &&str| has_values(line) && (is_numeric(line.trim()) || !is_numeric(filled[first + 1].trim()));
    let last = filled.iter().rposition(is_row)?;
    // The second line of a header has units, or the name of an index.
    let is_second = |line: &str| line.split_whitespace().count() == 1 || line.split_whitespace().all(is_unit);
    let wrapped = first.checked_sub(2).filter(|top| is_second(filled[top + 1]));
    // The first line with values may be a header with numbers, or a row may lack its values.
    let tops = [wrapped, first.checked_sub(1), Some(first), first.checked_sub(2)];
    tops.into_iter().flatten().find_map(|top| {
        let table = &filled[top..=last];
        let is_even = |cells: fn(&str) -> Vec<String>| {
            let count = cells(table[0]).len();
            count > 1 && table.iter().all(|line| cells(line).len() == count)
        };
        // In a padded header, a single space may be part of a name.
        let is_padded = table[0].starts_with(' ') || table[0].trim_end().contains("  ");
        if is_even(at_gaps) {
            Some(lines.iter().map(|line| at_gaps(line)).collect())
        } else if !is_padded && is_even(at_spaces) {
            Some(lines.iter().map(|line| at_spaces(line)).collect())
        } else {
            let columns = columns(table)?;
            let mut rows = lines.iter().map(|line| at_columns(line, &columns)).collect();
            join_header(&mut rows, lines.iter().position(|line| *line == table[0])?);
            Some(rows)
        }
    })
}

/// Whether a line has several words, of which at least a third are numbers.
fn has_values(line: &str) -> bool {
    let count = line.split_whitespace().count();
    count > 1 && 3 * line.split_whitespace().filter(|word| is_numeric(word)).count() >= count
}

/// Splits at two or more spaces.
fn at_gaps(line: &str) -> Vec<String> {
    line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).map(str::to_owned).collect()
}

/// Splits at any space, except before a unit.
fn at_spaces(line: &str) -> Vec<String> {
    let mut cells: Vec<String> = Vec::new();
    for word in line.split_whitespace() {
        match cells.last_mut().filter(|_| is_unit(word)) {
            Some(cell) => *cell += &format!(" {word}"),
            None => cells.push(word.to_owned()),
        }
    }
    cells
}

fn is_unit(word: &str) -> bool {
    word.starts_with(['(', '[', '%']) || ["s", "ms"].contains(&word)
}

/// The positions of the columns, between which every line has a space. An index and a last column of notes may lack a name.
fn columns(table: &[&str]) -> Option<Vec<Range<usize>>> {
    let mut is_used = vec![false; WIDTH_MAX];
    let mut has_values = is_used.clone();
    for (row, line) in table.iter().enumerate() {
        for (at, _) in line.chars().enumerate().filter(|(_, one)| !one.is_whitespace()) {
            is_used[at] = true;
            has_values[at] |= row > 0;
        }
    }
    let positions: Vec<usize> = (0..WIDTH_MAX).filter(|at| is_used[*at]).collect();
    let blocks = positions.chunk_by(|one, next| one + 1 == *next).map(|all| all[0]..all[all.len() - 1] + 1);
    let name = |block: &Range<usize>| part(table[0], block);
    let mut columns: Vec<Range<usize>> = Vec::new();
    for block in blocks {
        // One space separates the words of a name, or a value from its unit.
        let continues = |last: &&mut Range<usize>| {
            let is_open = |block: &Range<usize>| !has_values[block.clone()].contains(&true);
            let is_named = !name(&block).is_empty();
            last.end + 1 == block.start
                && (!is_named || is_unit(&name(&block)) || is_open(last) || is_open(&block))
        };
        match columns.last_mut().filter(continues) {
            Some(last) => last.end = block.end,
            None => columns.push(block),
        }
    }
    let named_count = columns.iter().rposition(|column| !name(column).is_empty())? + 1;
    let (named, notes) = columns.split_at(named_count);
    let has_numbers = |note: &Range<usize>| table.iter().any(|line| is_numeric(&part(line, note)));
    let are_named = named_count > 1
        && named.iter().skip(1).all(|column| !name(column).is_empty())
        && !notes.iter().any(has_numbers);
    let are_apart = table.iter().skip(1).all(|line| at_gaps(line).len() <= columns.len());
    (are_named && are_apart).then_some(columns)
}

/// A line that has text between the columns is one cell.
fn at_columns(line: &str, columns: &[Range<usize>]) -> Vec<String> {
    let cells: Vec<String> = columns.iter().map(|column| part(line, column)).collect();
    let size = |text: &str| text.chars().filter(|one| !one.is_whitespace()).count();
    if size(&cells.concat()) == size(line) { cells } else { vec![line.to_owned()] }
}

fn part(line: &str, positions: &Range<usize>) -> String {
    line.chars().skip(positions.start).take(positions.len()).collect::<String>().trim().to_owned()
}
