//! Reads the native `csv` trace format, for workloads that users write or export themselves.
//!
//! ```text
//! arrival_s,problem,work_s
//! 0.25,17,6.08
//! ```
//!
//! `arrival_s` is in seconds since the start of the run, or is a Unix timestamp or a date and time. Unless the scenario
//! defines the work, a row needs `work_s` (or `work`) in seconds, or `input_tokens` and `output_tokens`, or all three.
//! `problem` and `kind` are optional.
//!
//! Columns may come in any order, and among others.

use ceiling_core::kernel::SimDuration;
use ceiling_tables::{Lines, Table, readings};

use super::arrival_unit::ArrivalUnit;
use super::columns::{Field, open_table};
use super::csv_names::{Column, ColumnUse, Positions};
use super::error::TraceDefect;
use super::format::{Expected, Fields, Origin, RowSyntax};

/// The largest problem ID. `u64::MAX` is reserved for "no problem".
const PROBLEM_MAX: u64 = u64::MAX - 1;

/// The positions of the columns, and the unit of arrivals.
pub(super) struct Csv {
    table: Table,
    positions: Positions,
    /// Unknown before the first row.
    arrival_unit: Option<ArrivalUnit>,
    expected: Expected,
    /// The kind of work in the most recent row.
    kind: Option<u8>,
}

impl RowSyntax for Csv {
    const NAME: &'static str = "csv";
    const FIRST_LINE: &'static str = "arrival_s,work_s[,problem][,input_tokens,output_tokens]";
    const ORIGIN: Origin = Origin::RunStart;

    fn matches_first_line(first_line: &str) -> bool {
        readings(first_line).any(|names| has_arrivals(&names))
    }

    fn open(lines: &mut Lines<'static>) -> Result<Option<Self>, TraceDefect> {
        let known =
            |names: &[String]| (0..names.len()).filter(|at| Column::named(&names[*at]).is_some()).collect();
        let numbers_of = |names: &[String]| has_arrivals(names).then(|| known(names));
        let Some(table) = open_table(lines, numbers_of)? else { return Ok(None) };
        let positions = Positions::find(table.names())?;
        Ok(Some(Csv { table, positions, arrival_unit: None, expected: Expected::default(), kind: None }))
    }

    fn expect(&mut self, expected: Expected) {
        self.expected = expected;
    }

    fn kind(&self) -> Option<u8> {
        self.kind
    }

    fn columns(&self) -> ColumnUse {
        ColumnUse::of(self.table.names(), &self.expected)
    }

    fn read<'row>(
        &'row mut self,
        lines: &'row mut Lines<'static>,
    ) -> Result<Option<Fields<'row>>, TraceDefect> {
        if self.arrival_unit.is_none() {
            self.positions.check(self.table.names(), &self.expected)?;
        }
        if !self.table.advance(lines)? {
            return Ok(None);
        }
        let field = |name, column: Column| Field::of(&self.table, name, self.positions.of(column));
        let arrival = field("arrival_s", Column::Arrival);
        let instant_ns =
            self.arrival_unit.get_or_insert_with(|| ArrivalUnit::of(arrival.text)).instant_ns(arrival)?;
        let work = field("work_s", Column::Work).optional(Field::seconds_ns)?.map(SimDuration::from_ns);
        let problem = field("problem", Column::Problem).optional(|problem| problem.whole(PROBLEM_MAX))?;
        let input = field("input_tokens", Column::InputTokens);
        let output = field("output_tokens", Column::OutputTokens);
        let tokens = match (input.text, output.text) {
            ("", "") => None,
            _ => Some((input.tokens()?, output.tokens()?)),
        };
        if self.expected.needs_work && work.is_none() && tokens.is_none() {
            return Err(TraceDefect::NothingToDo);
        }
        self.kind = self.expected.kind_named(field("kind", Column::Kind).text)?;
        let (line, stamp) = (lines.line(), arrival.text);
        Ok(Some(Fields { line, stamp, instant_ns, tokens, work, problem, signature: None, blocks: &[] }))
    }
}

fn has_arrivals(names: &[String]) -> bool {
    names.iter().any(|name| Column::named(name) == Some(Column::Arrival))
}
