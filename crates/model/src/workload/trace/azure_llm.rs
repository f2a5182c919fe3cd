//! Reads the Azure LLM inference traces of 2023 and 2024, as published.
//!
//! ```text
//! TIMESTAMP,ContextTokens,GeneratedTokens
//! 2023-11-16 18:17:03.9799600,4808,10
//! ```
//!
//! Timestamps are dates in UTC. They have seven decimals in 2023, and six decimals and an offset in 2024. The first row
//! arrives at time zero. Source: Azure Public Dataset, `AzureLLMInferenceTrace_*.csv`, CC BY 4.0.

use ceiling_tables::{Date, Lines};

use super::columns::Columns;
use super::error::TraceDefect;
use super::format::{Fields, Origin, RowSyntax};

const COLUMNS: [&str; 3] = ["TIMESTAMP", "ContextTokens", "GeneratedTokens"];

/// The positions of the columns.
pub(super) struct AzureLlm(Columns<3>);

impl RowSyntax for AzureLlm {
    const NAME: &'static str = "azure_llm";
    const FIRST_LINE: &'static str = "TIMESTAMP,ContextTokens,GeneratedTokens";
    const ORIGIN: Origin = Origin::FirstRow;

    fn matches_first_line(first_line: &str) -> bool {
        Columns::are_in(first_line, COLUMNS)
    }

    fn open(lines: &mut Lines<'static>) -> Result<Option<Self>, TraceDefect> {
        Ok(Columns::open(lines, COLUMNS)?.map(AzureLlm))
    }

    fn read<'row>(
        &'row mut self,
        lines: &'row mut Lines<'static>,
    ) -> Result<Option<Fields<'row>>, TraceDefect> {
        if !self.0.advance(lines)? {
            return Ok(None);
        }
        let [stamp, input, output] = self.0.fields();
        let instant_ns = Date::parse_exact(stamp.text).ok_or_else(|| stamp.broken_stamp())?.ns;
        let tokens = Some((input.tokens()?, output.tokens()?));
        let (line, stamp) = (lines.line(), stamp.text);
        Ok(Some(Fields {
            line,
            stamp,
            instant_ns,
            tokens,
            work: None,
            problem: None,
            signature: None,
            blocks: &[],
        }))
    }
}
