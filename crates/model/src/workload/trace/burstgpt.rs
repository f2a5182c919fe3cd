//! Reads the BurstGPT traces of ChatGPT and GPT-4 use at a university, as published.
//!
//! ```text
//! Timestamp,Model,Request tokens,Response tokens,Total tokens,Log Type
//! 5,ChatGPT,472,18,490,Conversation log
//! ```
//!
//! `Timestamp` is in whole seconds since the first midnight, and the first row arrives at time zero. Many rows have the
//! same second; `quantum = "1 s"` spreads them over it. The extended format also has `Session ID` and `Elapsed time`. A
//! call without response tokens has failed, and is counted and skipped. Source: HPMLL/BurstGPT on GitHub, CC BY 4.0.

use ceiling_tables::Lines;

use super::columns::Columns;
use super::error::TraceDefect;
use super::format::{Fields, Origin, RowSyntax};

const COLUMNS: [&str; 3] = ["Timestamp", "Request tokens", "Response tokens"];

/// The positions of the columns, and the number of failed calls so far.
pub(super) struct Burstgpt {
    columns: Columns<3>,
    failed_count: u64,
}

impl RowSyntax for Burstgpt {
    const NAME: &'static str = "burstgpt";
    const FIRST_LINE: &'static str = "Timestamp,Model,Request tokens,Response tokens,Total tokens,Log Type";
    const ORIGIN: Origin = Origin::FirstRow;

    fn matches_first_line(first_line: &str) -> bool {
        Columns::are_in(first_line, COLUMNS)
    }

    fn open(lines: &mut Lines<'static>) -> Result<Option<Self>, TraceDefect> {
        Ok(Columns::open(lines, COLUMNS)?.map(|columns| Burstgpt { columns, failed_count: 0 }))
    }

    fn read<'row>(
        &'row mut self,
        lines: &'row mut Lines<'static>,
    ) -> Result<Option<Fields<'row>>, TraceDefect> {
        let tokens = loop {
            if !self.columns.advance(lines)? {
                return Ok(None);
            }
            let [_, input, output] = self.columns.fields();
            match (input.tokens()?, output.tokens()?) {
                (_, 0) => self.failed_count += 1,
                tokens => break Some(tokens),
            }
        };
        let [stamp, ..] = self.columns.fields();
        let (line, instant_ns) = (lines.line(), stamp.seconds_ns()?.into());
        Ok(Some(Fields {
            line,
            stamp: stamp.text,
            instant_ns,
            tokens,
            work: None,
            problem: None,
            signature: None,
            blocks: &[],
        }))
    }

    fn failed_count(&self) -> u64 {
        self.failed_count
    }
}
