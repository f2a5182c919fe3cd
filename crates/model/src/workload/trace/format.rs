//! Format: the registry of trace formats. A new one is a module beside this, and one line below.

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_outcome::Signature;
use ceiling_tables::internal::Lines;
use ceiling_tables::internal::excerpt;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::defect::TraceDefect;
use super::{azure_llm, burstgpt, csv, mooncake};

/// Generates [`TraceFormat`] and the enum of their readers from one line per format.
macro_rules! formats {
    ($($(#[$doc:meta])* $format:ident => $syntax:ty,)+) => {
        /// How a trace file is written.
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

            /// How a file of this format begins.
            pub const fn first_line(self) -> &'static str {
                match self { $(TraceFormat::$format => <$syntax>::FIRST_LINE,)+ }
            }

            pub(super) const fn origin(self) -> Origin {
                match self { $(TraceFormat::$format => <$syntax>::ORIGIN,)+ }
            }

            fn is_meant_by(self, first_line: &str) -> bool {
                match self { $(TraceFormat::$format => <$syntax>::is_meant_by(first_line),)+ }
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

            /// Number of failed calls among the rows so far, which were left out.
            pub(super) fn failed_count(&self) -> u64 {
                match self { $(Syntax::$format(syntax) => syntax.failed_count(),)+ }
            }

            pub(super) fn expect(&mut self, expected: Expected) {
                match self { $(Syntax::$format(syntax) => syntax.expect(expected),)+ }
            }

            /// The kind of work of the last row, if it names one.
            pub(super) fn kind(&self) -> Option<u8> {
                match self { $(Syntax::$format(syntax) => syntax.kind(),)+ }
            }
        }
    };
}

formats! {
    /// The Azure LLM inference traces, as published: calendar stamps and token counts.
    AzureLlm => azure_llm::AzureLlm,
    /// The BurstGPT traces, as published (HPMLL/BurstGPT on GitHub, CC BY 4.0): seconds and token counts. Calls that
    /// failed are left out.
    Burstgpt => burstgpt::Burstgpt,
    /// Our own CSV: seconds since the start, and work in seconds or tokens.
    Csv => csv::Csv,
    /// The Mooncake request traces, as published: token counts and the blocks of each prompt. Input tokens are those
    /// that a cache shared by all does not hold.
    Mooncake => mooncake::Mooncake,
}

/// The zero of a format's timestamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Origin {
    /// Timestamps are dates: the first row arrives at zero.
    FirstRow,
    /// Timestamps are times since the start of the run, and are used as written.
    RunStart,
}

/// What a scenario expects of its trace.
#[derive(Clone, Debug)]
pub(super) struct Expected {
    /// The kinds of work that it tells apart.
    pub(super) kinds: Arc<[String]>,
    /// Whether rows have to say how long their work takes.
    pub(super) needs_work: bool,
}

impl Default for Expected {
    fn default() -> Self {
        Expected { kinds: Arc::new([]), needs_work: true }
    }
}

impl Expected {
    /// The kind of work that a row names. None where it is empty, or the scenario tells no kinds apart.
    pub(super) fn kind_named(&self, text: &str) -> Result<Option<u8>, TraceDefect> {
        if text.is_empty() || self.kinds.is_empty() {
            return Ok(None);
        }
        let place = self.kinds.iter().position(|kind| kind.eq_ignore_ascii_case(text));
        let wanted = "a `[[workload.kind]]` of the scenario";
        let defect = || TraceDefect::BrokenField { column: "kind", text: excerpt(text), wanted };
        place.map(|place| Some(place as u8)).ok_or_else(defect)
    }
}

/// The values of one row.
pub(super) struct Fields<'row> {
    /// The line on which it begins.
    pub(super) line: u64,
    /// The arrival as written, for messages.
    pub(super) stamp: &'row str,
    /// The arrival in nanoseconds since the zero of the format.
    pub(super) instant_ns: i128,
    pub(super) tokens: Option<(u32, u32)>,
    pub(super) work: Option<SimDuration>,
    pub(super) problem: Option<u64>,
    pub(super) signature: Option<Signature>,
}

/// The reader of a format.
pub(super) trait RowSyntax: Sized {
    /// The name in scenario files.
    const NAME: &'static str;
    /// The first line of files in this format, as shown to users.
    const FIRST_LINE: &'static str;
    /// The zero of timestamps.
    const ORIGIN: Origin;

    /// Whether a file with this first line seems to be in this format.
    fn is_meant_by(first_line: &str) -> bool;

    /// Reads the header and stops before the first row. `None` if the file does not begin like this format.
    fn open(lines: &mut Lines<'static>) -> Result<Option<Self>, TraceDefect>;

    /// Reads the next row; `None` at the end. Called once per arrival: it should not allocate for rows as the format's
    /// own programs write them.
    fn read<'row>(
        &'row mut self,
        lines: &'row mut Lines<'static>,
    ) -> Result<Option<Fields<'row>>, TraceDefect>;

    /// Number of failed calls among the rows so far, which were left out.
    fn failed_count(&self) -> u64 {
        0
    }

    /// What the scenario expects of its rows.
    fn expect(&mut self, _expected: Expected) {}

    /// The kind of work of the last row, if it names one.
    fn kind(&self) -> Option<u8> {
        None
    }
}

impl TraceFormat {
    /// The format of this name.
    pub fn from_name(name: &str) -> Option<TraceFormat> {
        Self::ALL.into_iter().find(|format| format.name() == name)
    }

    /// The format that a file with this first line seems to be in.
    pub fn from_first_line(first_line: &str) -> Option<TraceFormat> {
        Self::ALL.into_iter().find(|format| format.is_meant_by(first_line))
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
