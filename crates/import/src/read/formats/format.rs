//! The documented names of input formats. Programs may match the enum exhaustively, so later formats are only in the table of readers.

use ceiling_core::quantities::did_you_mean;

use super::Reader;

/// An input format. [`Import::with_format_named`](crate::Import::with_format_named) accepts further ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// OpenTelemetry spans, as OTLP JSON or as the console output of an SDK.
    Otel,
    /// MLflow's traces.
    Mlflow,
    /// Langfuse's observations.
    Langfuse,
    /// LangSmith's runs.
    Langsmith,
    /// Phoenix's spans.
    Phoenix,
    /// Transcripts of Claude Code.
    Claude,
    /// Transcripts of Codex.
    Codex,
    /// The Agent Trajectory Interchange Format.
    Atif,
    /// Jobs of GitHub Actions.
    Github,
    /// A table with a row for each job.
    Jobs,
    /// Results of k6.
    K6,
    /// Statistics of Locust.
    Locust,
    /// Results of vLLM's benchmark.
    Vllm,
}

impl Format {
    /// All formats.
    pub const ALL: [Format; 13] = [
        Format::Otel,
        Format::Mlflow,
        Format::Langfuse,
        Format::Langsmith,
        Format::Phoenix,
        Format::Claude,
        Format::Codex,
        Format::Atif,
        Format::Github,
        Format::Jobs,
        Format::K6,
        Format::Locust,
        Format::Vllm,
    ];

    /// Returns the format with this command-line name.
    ///
    /// # Errors
    /// If the name is unknown. The message suggests a valid name.
    pub fn named(name: &str) -> Result<Format, String> {
        let known = Format::ALL.map(Format::name);
        let named = Format::ALL.into_iter().find(|format| format.name() == name);
        named.ok_or_else(|| format!("there is no format `{name}`; {}", did_you_mean(name, &known)))
    }

    /// Returns the name of the format on the command line.
    pub fn name(self) -> &'static str {
        self.reader().name
    }

    /// Returns the display name of the format.
    pub fn words(self) -> &'static str {
        self.reader().title
    }

    pub(crate) fn reader(self) -> &'static Reader {
        Reader::named(&format!("{self:?}")).expect("each variant has the name of a reader")
    }
}
