//! The registry of trace formats. To add a format, write a sibling module and add a line to `formats!` below.

use std::sync::Arc;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_outcome::Signature;
use ceiling_tables::{Lines, excerpt};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::error::TraceDefect;
use super::{ColumnUse, TraceRow, azure_llm, burstgpt, csv, mooncake};

/// Generates [`TraceFormat`] and the enum of their readers from one line per format.
macro_rules! formats {
    ($($(#[$doc:meta])* $format:ident => $syntax:ty,)+) => {
        /// The file format of a trace.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
        #[serde(rename_all = "snake_case")]
        pub enum TraceFormat {
            $($(#[$doc])* $format,)+
        }

        /// The reader of a file in one of the formats, with its state.
        pub(super) enum Syntax {
            $($format($syntax),)+
        }

        impl TraceFormat {
            /// Every format, in the order of the registry.
            pub const ALL: [TraceFormat; [$(stringify!($format)),+].len()] = [$(TraceFormat::$format),+];

            /// The name in scenario files.
            pub const fn name(self) -> &'static str {
                match self { $(TraceFormat::$format => <$syntax>::NAME,)+ }
            }

            /// The header or an example first line of this format.
            pub const fn first_line(self) -> &'static str {
                match self { $(TraceFormat::$format => <$syntax>::FIRST_LINE,)+ }
            }

            pub(super) const fn origin(self) -> Origin {
                match self { $(TraceFormat::$format => <$syntax>::ORIGIN,)+ }
            }

            fn matches_first_line(self, first_line: &str) -> bool {
                match self { $(TraceFormat::$format => <$syntax>::matches_first_line(first_line),)+ }
            }
        }

        impl Syntax {
            fn begin(format: TraceFormat, lines: &mut Lines<'static>) -> Result<Option<Syntax>, TraceDefect> {
                Ok(match format {
                    $(TraceFormat::$format => <$syntax>::open(lines)?.map(Syntax::$format),)+
                })
            }

            /// Reads the next row; `None` at the end.
            pub(super) fn read<'row>(
                &'row mut self,
                lines: &'row mut Lines<'static>,
            ) -> Result<Option<Fields<'row>>, TraceDefect> {
                match self { $(Syntax::$format(syntax) => syntax.read(lines),)+ }
            }

            /// The number of failed calls skipped so far.
            pub(super) fn failed_count(&self) -> u64 {
                match self { $(Syntax::$format(syntax) => syntax.failed_count(),)+ }
            }

            pub(super) fn columns(&self) -> ColumnUse {
                match self { $(Syntax::$format(syntax) => syntax.columns(),)+ }
            }

            pub(super) fn expect(&mut self, expected: Expected) {
                match self { $(Syntax::$format(syntax) => syntax.expect(expected),)+ }
            }

            /// The index of the most recent row's kind of work, if it has one.
            pub(super) fn kind(&self) -> Option<u8> {
                match self { $(Syntax::$format(syntax) => syntax.kind(),)+ }
            }
        }
    };
}

formats! {
    /// The Azure LLM inference traces, as published: dates and token counts.
    AzureLlm => azure_llm::AzureLlm,
    /// The BurstGPT traces, as published (HPMLL/BurstGPT on GitHub, CC BY 4.0): seconds and token counts. Failed calls
    /// are skipped.
    Burstgpt => burstgpt::Burstgpt,
    /// The native CSV format: arrival times in seconds since the start, and work in seconds or tokens.
    Csv => csv::Csv,
    /// The Mooncake request traces, as published: token counts and the blocks of each prompt. Input tokens exclude
    /// those that a shared prefix cache would hold.
    Mooncake => mooncake::Mooncake,
}

/// The instant that a format's timestamps are measured from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    /// The first row arrives at time zero.
    FirstRow,
    /// Timestamps are times since the start of the run, and are used as written.
    RunStart,
}

/// A scenario's requirements for the rows of its trace.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Expected {
    /// The names of the scenario's kinds of work.
    pub kinds: Arc<[String]>,
    /// Whether each row must give a work duration or token counts.
    pub needs_work: bool,
    /// Whether the scenario states the work of a row that has none. Otherwise a default applies.
    pub states_work: bool,
    /// Whether a quota or a price may depend on the tokens of a row.
    pub counts_tokens: bool,
}

impl Default for Expected {
    fn default() -> Self {
        Expected { kinds: Arc::new([]), needs_work: true, states_work: false, counts_tokens: false }
    }
}

impl Expected {
    /// The index of the kind named `text`. Returns `None` if `text` is empty or the scenario has no kinds.
    pub(super) fn kind_named(&self, text: &str) -> Result<Option<u8>, TraceDefect> {
        if text.is_empty() || self.kinds.is_empty() {
            return Ok(None);
        }
        let index = self.kinds.iter().position(|kind| kind.eq_ignore_ascii_case(text));
        let wanted = "the name of a `[[workload.kind]]` in the scenario";
        let defect = || TraceDefect::BrokenField { column: "kind", text: excerpt(text), wanted };
        index.map(|index| Some(index as u8)).ok_or_else(defect)
    }
}

/// The values of one row.
pub(super) struct Fields<'row> {
    /// The line on which the row begins.
    pub(super) line: u64,
    /// The arrival as written, for messages.
    pub(super) stamp: &'row str,
    /// The arrival in nanoseconds since the format's epoch.
    pub(super) instant_ns: i128,
    pub(super) tokens: Option<(u32, u32)>,
    pub(super) work: Option<SimDuration>,
    pub(super) problem: Option<u64>,
    pub(super) signature: Option<Signature>,
    /// The blocks of the prompt, if the format lists them. `tokens` includes those that are cached.
    pub(super) blocks: &'row [u64],
}

impl Fields<'_> {
    pub(super) fn row(&self, arrival: SimTime) -> TraceRow {
        let Fields { line, tokens, work, problem, signature, .. } = *self;
        TraceRow { arrival, tokens, work, problem, signature, line }
    }
}

/// The reader of a format.
pub(super) trait RowSyntax: Sized {
    /// The name in scenario files.
    const NAME: &'static str;
    /// The first line of files in this format, as shown to users.
    const FIRST_LINE: &'static str;
    /// The instant that timestamps are measured from.
    const ORIGIN: Origin;

    /// Whether a file with this first line seems to be in this format.
    fn matches_first_line(first_line: &str) -> bool;

    /// Reads the header and stops before the first row. `None` if the file does not begin like this format.
    fn open(lines: &mut Lines<'static>) -> Result<Option<Self>, TraceDefect>;

    /// Reads the next row, or returns `None` at the end. This runs once per arrival, so it should not allocate for
    /// typical rows.
    fn read<'row>(
        &'row mut self,
        lines: &'row mut Lines<'static>,
    ) -> Result<Option<Fields<'row>>, TraceDefect>;

    /// The number of failed calls skipped so far.
    fn failed_count(&self) -> u64 {
        0
    }

    /// The columns that are used and ignored, if the user chooses them.
    fn columns(&self) -> ColumnUse {
        ColumnUse::default()
    }

    /// Sets the scenario's requirements for rows.
    fn expect(&mut self, _expected: Expected) {}

    /// The index of the most recent row's kind of work, if it has one.
    fn kind(&self) -> Option<u8> {
        None
    }
}

impl TraceFormat {
    /// Detects the format from the first line of a file.
    pub fn from_first_line(first_line: &str) -> Option<TraceFormat> {
        Self::ALL.into_iter().find(|format| format.matches_first_line(first_line))
    }
}

impl Syntax {
    /// Reads the header of a file.
    pub(super) fn open(format: TraceFormat, lines: &mut Lines<'static>) -> Result<Syntax, TraceDefect> {
        if !lines.advance()? {
            return Err(TraceDefect::EmptyFile);
        }
        let first_line = lines.text().into_owned();
        lines.unread();
        Syntax::begin(format, lines)?.ok_or_else(|| {
            let looks_like = TraceFormat::from_first_line(&first_line);
            TraceDefect::WrongFirstLine { format, found: excerpt(first_line.trim()), looks_like }
        })
    }
}
