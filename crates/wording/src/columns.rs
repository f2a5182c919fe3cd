//! Aligns text in columns for the terminal.

use crate::rows::{TEXT_COLUMN, text_of};
use unicode_width::UnicodeWidthStr;

/// Aligns rows of fields in columns. `is_left` marks the left-aligned columns, and may be shorter than a row. The last
/// column is always left-aligned.
pub fn aligned(rows: &[Vec<String>], is_left: &[bool]) -> String {
    // A newline in a name would break the row.
    let on_one_line = |text: &String| text.replace(char::is_control, " ");
    let rows: Vec<Vec<String>> = rows.iter().map(|row| row.iter().map(on_one_line).collect()).collect();
    let widest = |column: usize| rows.iter().map(|row| width(&row[column])).max().unwrap_or(0);
    let column_count = rows.first().map_or(0, Vec::len);
    let widths: Vec<usize> = (0..column_count).map(widest).collect();
    let field = |(column, text): (usize, &String)| {
        let padding = " ".repeat(widths[column] - width(text));
        let is_left = column + 1 == column_count || is_left.get(column) == Some(&true);
        if is_left { format!("{text}{padding}") } else { format!("{padding}{text}") }
    };
    let line = |row: &Vec<String>| row.iter().enumerate().map(field).collect::<Vec<String>>().join("  ");
    rows.iter().map(|row| format!("{}\n", line(row).trim_end())).collect()
}

/// Breaks the lines of `text` at spaces, so that none is wider than `width_max`. A continuation is indented by four spaces,
/// or to the text of its row.
/// A number stays with its unit and its interval.
pub fn wrapped(text: &str, width_max: usize) -> String {
    const ATTACHED: [&str; 10] = ["%", "±", "s", "ms", "µs", "min", "h", "/s", "/min", "/h"];
    let mut result = String::new();
    for line in text.lines() {
        let mut groups: Vec<String> = Vec::new();
        let indent = text_of(line).map_or(4, |_| TEXT_COLUMN);
        let line_break = format!("\n{}", " ".repeat(indent));
        for word in line.split(' ') {
            let is_attached = |last: &&mut String| {
                last.is_empty()
                    || last.ends_with(['±', '='])
                    || *last == "--set"
                    || ATTACHED.contains(&word.trim_end_matches(['.', ',', ';', ':', ')', '"']))
            };
            match groups.last_mut().filter(is_attached) {
                Some(last) => *last += &format!(" {word}"),
                None => groups.push(word.to_owned()),
            }
        }
        let mut used = 0;
        for group in groups {
            let separator = match used {
                0 => "",
                _ if used + 1 + width(&group) > width_max => &line_break,
                _ => " ",
            };
            used = if separator.len() > 1 { indent } else { used + separator.len() } + width(&group);
            result.extend([separator, &group]);
        }
        result.push('\n');
    }
    result
}

/// The width of `text` in terminal columns. A CJK character takes two.
pub fn width(text: &str) -> usize {
    UnicodeWidthStr::width(text)
}
