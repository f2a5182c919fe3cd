//! Reads and validates the table of recorded requests.

use std::collections::BTreeMap;
use std::io::BufRead;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ByToken;
use ceiling_core::quantities::with_help;
use ceiling_tables::column::ColumnDefect;
use ceiling_tables::source::decompressed;
use ceiling_tables::{Lines, Table, TableDefect, excerpt, is_same_name};

use super::{OPTIONAL_COLUMNS, RECORDED_COLUMNS, RecordedRequests, RequestRows, Row, RowKind};

const ROW_COUNT_MAX: usize = 5_000_000;
const NAME_COUNT_MAX: usize = 1_000;
const DEPTH_MAX: u8 = 100;
/// The longest time in a row: 400 days.
const SECONDS_MAX: f64 = 400.0 * 86_400.0;

/// The columns, in the order of [`RECORDED_COLUMNS`] and [`OPTIONAL_COLUMNS`].
#[derive(Clone, Copy)]
enum Column {
    Request,
    Session,
    Think,
    Span,
    Parent,
    Stage,
    After,
    Background,
    Kind,
    Name,
    Process,
    Gap,
    Duration,
    Input,
    CacheWrite,
    CacheRead,
    Output,
    Window,
    Replica,
    Failed,
}

/// The current row of the table.
struct Fields<'a> {
    table: &'a Table,
    positions: &'a [Option<usize>],
}

#[derive(Default)]
struct Reader {
    read: RecordedRequests,
    name_indices: BTreeMap<String, u16>,
    /// The `request` and the `session` of the current request.
    labels: (String, String),
    /// The depth of each span of the current request.
    depths: Vec<u8>,
}

impl RecordedRequests {
    /// Reads a plain or gzipped table. `file` is its name in errors.
    ///
    /// # Errors
    /// If the table is invalid. The message has the line and a hint.
    pub fn read(file: &str, bytes: impl BufRead + Send) -> Result<RecordedRequests, String> {
        let source =
            decompressed(bytes).map_err(|error| with_help(format!("{file}: {error}"), error.help()))?;
        let mut lines = Lines::new(source);
        Reader::default().read(&mut lines).map_err(|cause| {
            let help = "use the table that `ceiling import` wrote next to the scenario, or import again";
            with_help(format!("{file}, line {}: {cause}", lines.line().max(1)), help)
        })
    }
}

impl Reader {
    fn read(mut self, lines: &mut Lines<'_>) -> Result<RecordedRequests, String> {
        let position =
            |names: &[String], column: &str| names.iter().position(|name| is_same_name(name, column));
        let times = |names: &[String]| Some(vec![position(names, "gap_s")?, position(names, "duration_s")?]);
        let defect = |defect: TableDefect| match defect {
            TableDefect::NoHeader { .. } => "this is not a table of recorded requests".to_owned(),
            defect => ColumnDefect::from(defect).to_string(),
        };
        let mut table = Table::open(lines, times).map_err(defect)?;
        let required = |column: &&str| {
            position(table.names(), column).ok_or_else(|| format!("there is no column `{column}`"))
        };
        let mut positions = RECORDED_COLUMNS
            .iter()
            .map(|column| required(column).map(Some))
            .collect::<Result<Vec<_>, _>>()?;
        positions.extend(OPTIONAL_COLUMNS.map(|column| position(table.names(), column)));
        self.name("")?;
        while table.advance(lines).map_err(defect)? {
            if self.read.rows.len() == ROW_COUNT_MAX {
                return Err(format!("the table has more than {ROW_COUNT_MAX} rows"));
            }
            self.add(&Fields { table: &table, positions: &positions })?;
        }
        if self.read.rows.is_empty() { Err("the table has no requests".to_owned()) } else { Ok(self.read) }
    }

    fn add(&mut self, fields: &Fields<'_>) -> Result<(), String> {
        if self.read.rows.is_empty() || fields.text(Column::Request) != self.labels.0 {
            let session = fields.text(Column::Session);
            let continues_session = !session.is_empty() && session == self.labels.1;
            let previous = self.read.requests.last().map(|last| last.window);
            let window =
                previous.filter(|_| continues_session).map_or_else(|| fields.index(Column::Window), Ok)?;
            if Some(window) != previous && usize::from(window) != self.read.window_count() {
                return Err("the requests must be sorted by `window`, which counts from 1".to_owned());
            }
            let (first_row, think) = (self.read.rows.len(), fields.time(Column::Think)?);
            let has_failed = fields.count(Column::Failed)? > Some(0);
            self.read.requests.push(RequestRows { first_row, continues_session, has_failed, window, think });
            self.labels = (fields.text(Column::Request).to_owned(), session.to_owned());
            self.depths.clear();
        }
        let position = self.depths.len() as u32;
        if fields.count(Column::Span)? != Some(position + 1) {
            return Err(format!("expected span {} of this request", position + 1));
        }
        let kind = fields.text(Column::Kind);
        let known = RowKind::ALL.into_iter().find(|known| known.name().eq_ignore_ascii_case(kind));
        let count = |column| fields.count(column).map(Option::unwrap_or_default);
        let row = Row {
            parent: fields.earlier(Column::Parent, position)?.unwrap_or(0),
            stage: count(Column::Stage)?,
            after: fields.earlier(Column::After, position)?,
            is_background: count(Column::Background)? > 0 && position > 0,
            kind: known.ok_or_else(|| format!("`{}` is not agent, model, tool or span", excerpt(kind)))?,
            name: self.name(fields.text(Column::Name))?,
            process: self.name(fields.text(Column::Process))?,
            replica: fields.index(Column::Replica)?,
            gap: fields.time(Column::Gap)?.unwrap_or_default(),
            duration: fields.time(Column::Duration)?.unwrap_or_default(),
            tokens: ByToken {
                input: count(Column::Input)?,
                cache_write: count(Column::CacheWrite)?,
                cache_read: count(Column::CacheRead)?,
                output: count(Column::Output)?,
            },
        };
        let depth = if position == 0 { 0 } else { self.checked_depth(&row)? };
        self.depths.push(depth);
        self.read.rows.push(row);
        Ok(())
    }

    /// Checks the place of a span below the root of its request, and returns its depth.
    fn checked_depth(&self, row: &Row) -> Result<u8, String> {
        let earlier = &self.read.rows[self.read.rows.len() - self.depths.len()..];
        let is_sibling = |after: u32| {
            let other = &earlier[after as usize];
            after > 0 && (other.parent, other.stage) == (row.parent, row.stage)
        };
        match self.depths[row.parent as usize] {
            DEPTH_MAX => Err(format!("the span is nested more than {DEPTH_MAX} levels deep")),
            _ if earlier[row.parent as usize].kind == RowKind::Model => {
                Err("a model call cannot have children".to_owned())
            }
            _ if !row.after.is_none_or(is_sibling) => {
                Err("`after` must be a span with the same parent and stage".to_owned())
            }
            depth => Ok(depth + 1),
        }
    }

    fn name(&mut self, text: &str) -> Result<u16, String> {
        if let Some(index) = self.name_indices.get(text) {
            return Ok(*index);
        }
        if self.read.names.len() > NAME_COUNT_MAX {
            return Err(format!("the table has more than {NAME_COUNT_MAX} different names"));
        }
        let index = self.read.names.len() as u16;
        self.read.names.push(text.to_owned());
        self.name_indices.insert(text.to_owned(), index);
        Ok(index)
    }
}

impl Fields<'_> {
    fn text(&self, column: Column) -> &str {
        self.positions[column as usize].map_or("", |position| self.table.field(position))
    }

    /// The index of a number that counts from 1, which is also the default.
    fn index(&self, column: Column) -> Result<u16, String> {
        let parse = |text: &str| text.parse::<u16>().ok()?.checked_sub(1);
        Ok(self.optional(column, "a whole number from 1 to 65,535", parse)?.unwrap_or(0))
    }

    fn count(&self, column: Column) -> Result<Option<u32>, String> {
        let parse = |text| self.table.decimals().whole_number(text).ok()?.parse().ok();
        self.optional(column, "a whole number", parse)
    }

    fn time(&self, column: Column) -> Result<Option<SimDuration>, String> {
        let parse = |text| {
            let seconds: f64 = self.table.decimals().number(text).ok()?.parse().ok()?;
            (0.0..=SECONDS_MAX).contains(&seconds).then(|| SimDuration::from_s(seconds))
        };
        self.optional(column, "a number of seconds between 0 and 400 days", parse)
    }

    /// The position of the span whose number is in `column`, which must be before `position`.
    fn earlier(&self, column: Column, position: u32) -> Result<Option<u32>, String> {
        let parse = |text: &str| text.parse::<u32>().ok()?.checked_sub(1).filter(|other| *other < position);
        self.optional(column, "the number of an earlier span of the request", parse)
    }

    fn optional<'f, T>(
        &'f self,
        column: Column,
        expected: &str,
        parse: impl FnOnce(&'f str) -> Option<T>,
    ) -> Result<Option<T>, String> {
        let text = self.text(column);
        let name = || RECORDED_COLUMNS.iter().chain(&OPTIONAL_COLUMNS).nth(column as usize).unwrap_or(&"");
        if text.is_empty() {
            return Ok(None);
        }
        parse(text)
            .map(Some)
            .ok_or_else(|| format!("`{}` in column `{}` is not {expected}", excerpt(text), name()))
    }
}
