//! A table as a value, and the choice of a layout that fits the width.

use comfy_table::presets::NOTHING;
use comfy_table::{CellAlignment, ColumnConstraint, Width};

use super::markdown::escaped;
use super::{Document, HANGING_INDENT, width, wrapped};

/// The spaces between columns, and before the further lines of a wrapped cell.
const GAP: usize = 2;

/// The last column is wrapped if that leaves it this many columns.
const WRAPPED_WIDTH_MIN: usize = 40;

/// Each part of a divided table repeats at most this many of the first columns.
const KEY_COUNT_MAX: usize = 4;

/// Rows of cells.
#[derive(Clone, Debug, PartialEq)]
pub struct Table {
    rows: Vec<Row>,
    columns: Vec<Column>,
    /// Whether the first row names the columns.
    has_header: bool,
}

#[derive(Clone, Debug, PartialEq)]
struct Row {
    cells: Vec<String>,
    /// The text between this row and the next, outside the columns.
    below: Document,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Column {
    index: usize,
    width: usize,
    is_left: bool,
}

impl Table {
    /// A table whose first row is the header. `is_left` marks the left-aligned columns, and may be shorter than a row.
    /// The last column is always left-aligned, and omitted if it is empty.
    pub fn new(rows: impl IntoIterator<Item = impl IntoIterator<Item = String>>, is_left: &[bool]) -> Table {
        // A newline in a name would break the row.
        let on_one_line = |text: String| text.replace(char::is_control, " ");
        let rows: Vec<Row> = rows
            .into_iter()
            .map(|cells| Row {
                cells: cells.into_iter().map(on_one_line).collect(),
                below: Document::default(),
            })
            .collect();
        let count = rows.first().map_or(0, |row| row.cells.len());
        let column = |index: usize| Column {
            index,
            width: rows.iter().map(|row| width(&row.cells[index])).max().unwrap_or(0),
            is_left: index + 1 == count || is_left.get(index) == Some(&true),
        };
        let mut columns: Vec<Column> = (0..count).map(column).collect();
        columns.truncate(columns.iter().rposition(|column| column.width > 0).map_or(0, |last| last + 1));
        Table { rows, columns, has_header: true }
    }

    /// Like [`Table::new`], without a header.
    pub fn list(rows: impl IntoIterator<Item = impl IntoIterator<Item = String>>, is_left: &[bool]) -> Table {
        Table { has_header: false, ..Table::new(rows, is_left) }
    }

    /// Adds an empty line wherever the first cell changes.
    #[must_use]
    pub fn grouped(mut self) -> Table {
        for index in usize::from(self.has_header) + 1..self.rows.len() {
            if self.rows[index].cells[0] != self.rows[index - 1].cells[0] {
                self.add_below(index - 1, Document::gap());
            }
        }
        self
    }

    /// Adds `text` below the row at `index`, for the terminal. It does not widen a column.
    pub fn add_below(&mut self, index: usize, text: Document) {
        self.rows[index].below += text;
    }

    /// The terminal columns of its widest row.
    pub fn width(&self) -> usize {
        span(&self.columns).saturating_sub(GAP)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.columns.is_empty()
    }

    /// The first layout that fits: all columns, several parts, or a paragraph for each row.
    pub(super) fn lines(&self, indent: usize, width_max: usize) -> Vec<String> {
        self.part(&self.columns, indent, width_max)
            .or_else(|| self.divided(indent, width_max))
            .unwrap_or_else(|| self.records().indented(indent).lines(width_max))
    }

    /// The given `columns`, of which the last may wrap. Returns `None` if the others leave too little room for that.
    fn part(&self, columns: &[Column], indent: usize, width_max: usize) -> Option<Vec<String>> {
        let (last, others) = columns.split_last()?;
        let start = indent + span(others);
        let is_wrapped = start + WRAPPED_WIDTH_MIN <= width_max;
        // A column without a heading has remarks on some rows, which can stand below them.
        let has_remarks = self.has_header && self.rows[0].cells[last.index].is_empty() && start <= width_max;
        if start + last.width > width_max && !is_wrapped && !has_remarks {
            return None;
        }
        let mut lines = Vec::new();
        let mut pending: Vec<Vec<String>> = Vec::new();
        for (index, row) in self.rows.iter().enumerate() {
            let mut cells: Vec<String> =
                others.iter().map(|column| row.cells[column.index].clone()).collect();
            let mut below = row.below.clone();
            match &row.cells[last.index] {
                text if start + width(text) <= width_max => cells.push(text.clone()),
                text if is_wrapped => cells.push(wrapped_cell(text, start, width_max)),
                text => below = Document::prose(text).indented(HANGING_INDENT) + below,
            }
            pending.push(cells);
            if !below.is_empty() || index + 1 == self.rows.len() {
                let last = Column { width: last.width.min(width_max - start), ..*last };
                lines.extend(aligned(std::mem::take(&mut pending), &[others, &[last]].concat(), indent));
                lines.extend(below.indented(indent).lines(width_max));
            }
        }
        Some(lines)
    }

    /// Several tables, each of which repeats the columns that identify a row.
    fn divided(&self, indent: usize, width_max: usize) -> Option<Vec<String>> {
        let body = self.rows.get(1..).filter(|_| self.has_header)?;
        let (keys, mut rest) = self.columns.split_at(self.key_count());
        let mut parts = Vec::new();
        while !rest.is_empty() {
            let fits = |count: &usize| indent + span(keys) + span(&rest[..*count]) - GAP <= width_max;
            let (own, further) = rest.split_at((1..=rest.len()).take_while(fits).last().unwrap_or(1));
            if body.iter().any(|row| own.iter().any(|column| !row.cells[column.index].is_empty())) {
                parts.push(self.part(&[keys, own].concat(), indent, width_max)?);
            }
            rest = further;
        }
        (!parts.is_empty()).then(|| parts.join(&String::new()))
    }

    /// The number of first columns that distinguish all rows.
    fn key_count(&self) -> usize {
        let identifies = |count: &usize| {
            let mut keys: Vec<&[String]> = self.rows.iter().map(|row| &row.cells[..*count]).collect();
            keys.sort_unstable();
            keys.windows(2).all(|pair| pair[0] != pair[1])
        };
        (1..self.columns.len().min(KEY_COUNT_MAX + 1)).find(identifies).unwrap_or(1)
    }

    /// A paragraph for each row, in which each cell follows its heading.
    fn records(&self) -> Document {
        let (header, body) = self.header_and_body();
        let cell = |(index, text): (usize, &String)| match header.map(|header| &header.cells[index]) {
            _ if text.trim().is_empty() => None,
            Some(heading) if !heading.is_empty() => Some(format!("{heading}: {text}")),
            _ => Some(text.clone()),
        };
        let record = |row: &Row| {
            let cells: Vec<String> = row.cells.iter().enumerate().filter_map(cell).collect();
            Document::from(cells.join(if header.is_some() { "\n  " } else { "  " })) + row.below.clone()
        };
        body.iter().map(record).collect()
    }

    fn header_and_body(&self) -> (Option<&Row>, &[Row]) {
        let (header, body) = self.rows.split_at(usize::from(self.has_header));
        (header.first(), body)
    }

    /// The rows as a table of GitHub-flavored Markdown, which needs a header even if that is empty.
    pub(super) fn markdown(&self) -> String {
        let line = |cell: &dyn Fn(&Column) -> String| {
            format!("| {} |", self.columns.iter().map(cell).collect::<Vec<_>>().join(" | "))
        };
        let of_row = |row: &Row| line(&|column| escaped(&row.cells[column.index]));
        let (header, body) = self.header_and_body();
        let header = header.map_or_else(|| line(&|_| String::new()), of_row);
        let rule = line(&|column| if column.is_left { "---" } else { "---:" }.to_owned());
        [header, rule].into_iter().chain(body.iter().map(of_row)).collect::<Vec<_>>().join("\n")
    }
}

/// The width of `columns`, with the gap after each.
fn span(columns: &[Column]) -> usize {
    columns.iter().map(|column| column.width + GAP).sum()
}

/// The lines of a cell that starts at the terminal column `start`.
fn wrapped_cell(text: &str, start: usize, width_max: usize) -> String {
    let lines = wrapped(&" ".repeat(start), text, start + GAP, width_max);
    lines.iter().map(|line| line.get(start..).unwrap_or_default()).collect::<Vec<_>>().join("\n")
}

/// Pads the cells of `rows` to the widths of their `columns`.
fn aligned(rows: Vec<Vec<String>>, columns: &[Column], indent: usize) -> Vec<String> {
    let narrowed = |count: usize| u16::try_from(count).unwrap_or(u16::MAX);
    let mut table = comfy_table::Table::new();
    table.load_style(NOTHING).add_rows(rows);
    for (target, column) in table.column_iter_mut().zip(columns) {
        // An empty column is drawn with one space.
        target.set_padding((0, narrowed(GAP - usize::from(column.width == 0))));
        target.set_constraint(ColumnConstraint::LowerBoundary(Width::Fixed(narrowed(column.width + GAP))));
        target.set_cell_alignment(if column.is_left { CellAlignment::Left } else { CellAlignment::Right });
    }
    let margin = " ".repeat(indent);
    table.lines().map(|line| format!("{margin}{}", line.trim_end())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn table<const COUNT: usize>(rows: &[[&str; COUNT]]) -> Table {
        Table::new(rows.iter().map(|row| row.map(str::to_owned)), &[true])
    }

    fn fitted(table: &Table, width_max: usize) -> String {
        Document::from(table.clone()).fitted(width_max)
    }

    #[test]
    fn columns_are_aligned_by_their_width_on_the_screen() {
        let table = table(&[["name", "", "n", ""], ["日本", "", "10", ""], ["a\nb", "", "", ""]]);
        assert_eq!(fitted(&table, 100), "name     n\n日本    10\na b\n");
        assert_eq!(table.width(), 10);
    }

    #[test]
    fn the_parts_of_a_table_repeat_the_columns_that_identify_a_row() {
        let table = table(&[
            ["name", "n", "first", "second", ""],
            ["a  b", "1", "1 s", "2 s", ""],
            ["a  b", "2", "", "4 s", ""],
            ["❤️", "1", "5 s", "6 s", ""],
        ]);
        let parts = [
            "name  n  first\na  b  1    1 s\na  b  2\n\n❤️    1    5 s\n",
            "name  n  second\na  b  1     2 s\na  b  2     4 s\n\n❤️    1     6 s\n",
        ];
        assert_eq!(fitted(&table.grouped(), 16), parts.join("\n"));
    }

    #[test]
    fn a_last_column_of_text_wraps() {
        let table = table(&[["a", "word ".repeat(12).trim_end()], ["b", "short"]]);
        let expected = format!("a  {}\n     word word word\nb  short\n", "word ".repeat(9).trim_end());
        assert_eq!(fitted(&table, 50), expected);
    }

    #[test]
    fn a_remark_that_does_not_fit_stands_below_its_row() {
        let table = table(&[["name", "n", ""], ["a", "1", "unsupported"], ["b", "2", "ok"]]);
        assert_eq!(fitted(&table, 16), "name  n\na     1\n    unsupported\nb     2  ok\n");
    }

    #[test]
    fn without_room_for_two_columns_each_cell_follows_its_heading() {
        let table = table(&[["name", "latency", "cost"], ["a long name", "10 ms", ""]]);
        assert_eq!(fitted(&table, 18), "name: a long name\n  latency: 10 ms\n");
    }

    #[test]
    fn markdown_keeps_every_cell_in_its_column() {
        let table = table(&[["name", "n", "why", ""], ["a|b  `c`", "", "<b>*日本*", ""]]);
        let rows = ["| name | n | why |", "| --- | ---: | ---: |", r"| a\|b  \`c\` |  | &lt;b&gt;\*日本\* |"];
        assert_eq!(table.markdown(), rows.join("\n"));
    }
}
