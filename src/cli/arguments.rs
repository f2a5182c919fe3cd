//! The commands of the command line. Doc comments on clap items become `--help`.

use std::path::PathBuf;

use clap::{Parser, Subcommand};
use clap_complete::Shell;

use super::batch::cell::CellOptions;
use super::batch::merge::MergeOptions;
use super::run::RunOptions;
use super::scenario::check::CheckOptions;
use super::scenario::list::TopicOrWord;
use super::scenario::show::ShowOptions;
use super::self_check::verify::VerifyOptions;

/// Find out how many agents an architecture supports, and what breaks first.
///
/// Simulates a multi-agent system under each topology in a scenario file. Reports latency, throughput
/// and utilization by number of agents, as tables, CSV files and charts.
#[derive(Debug, Parser)]
#[command(
    name = "ceiling",
    version,
    after_help = "Start here:\n  ceiling init                 write scenario.toml\n  \
        ceiling run scenario.toml    simulate it, and print the answer\n  \
        ceiling init --example       list templates, such as a supervisor with workers\n\n\
        `ceiling help <COMMAND>` has a command's options and examples; `ceiling help --all` lists all commands."
)]
pub(super) struct Arguments {
    #[command(subcommand)]
    pub(super) command: CliCommand,
}

// The first line of each doc comment is the summary in `ceiling --help`. Add new commands to `help::GROUPS`.
#[derive(Debug, Subcommand)]
pub(super) enum CliCommand {
    /// Write a commented starter scenario, or a bundled example.
    #[command(after_help = "Example:\n  ceiling init && ceiling run scenario.toml\n\
            Writes scenario.toml and simulates it, which takes about two seconds.\n\n  ceiling init --example\n\
            Lists the bundled templates.")]
    Init {
        /// Scenario file to write. [default: scenario.toml, or NAME.toml with --example]
        file: Option<PathBuf>,
        /// Write the bundled example NAME instead of the starter scenario. Omit NAME to list the templates; `all`
        /// lists the worked examples too.
        #[arg(long, value_name = "NAME", num_args = 0..=1, default_missing_value = "")]
        example: Option<String>,
        /// Overwrite FILE if it exists.
        #[arg(long)]
        force: bool,
    },
    /// Record the traces of a running application.
    ///
    /// Receives OpenTelemetry spans over OTLP/HTTP, and writes them without prompts and answers. Sets the
    /// OTEL_EXPORTER_OTLP_* variables for COMMAND, and exits with its exit code if it fails.
    #[command(after_help = super::traces::record::EXAMPLE)]
    #[cfg(feature = "traces")]
    Record(super::traces::record::RecordOptions),
    /// Load an application briefly, to find its limit.
    ///
    /// Keeps requests in flight in rising steps, up to the number that the target needs, and records the spans. Stops
    /// once it has found a limit or reached the target. Run the application against a mock model.
    #[command(after_help = super::traces::probe::EXAMPLE)]
    #[cfg(feature = "traces")]
    Probe(super::traces::probe::ProbeOptions),
    /// Say whether a system holds at a target load, and at what cost.
    ///
    /// Reads recordings or a scenario. Prints the verdict, the headroom of each limit, latency and cost today and at the
    /// target, and what to change. Exits with 0 if the verdict is yes, and with 99 if it is no or unknown.
    #[command(
        mut_arg("agents", |arg| arg.help("Today's number of users, workers or agents. [default: the recorded number, or the scenario's first]").long_help(None).value_name("N")),
        mut_arg("set", |arg| arg.help("Set any scenario key, such as provider.requests_per_minute=500. Can be repeated.").long_help(None)),
        after_help = "Example:\n  ceiling plan traces.jsonl --scale 10 --require \"p95 latency < 30 s\" --set provider.requests_per_minute=500\n\
            Prints the plan, and writes its page to results/traces_plan/plan.html."
    )]
    #[cfg(feature = "traces")]
    Plan(super::traces::plan::PlanOptions),
    #[cfg(not(feature = "traces"))]
    #[command(flatten)]
    TraceTool(super::without_traces::TraceTool),
    /// Simulate a scenario, and say how many agents it supports.
    ///
    /// Prints the ceiling and the bottleneck of each topology, and ranks the topologies. Writes a page, charts and CSV files.
    #[command(after_help = "Example:\n  ceiling run scenario.toml --open\n\
            Prints the answer, and shows results/scenario/report.html.\n\n  \
            ceiling run scenario.toml --agents 2000\n\
            Says which topology is fastest with 2,000 agents. To add an event bus, append to the file:\n  \
            [[topology]]\n  name = \"bus\"\n  coordination.event_spine = {}\n\n  \
            ceiling run scenario.toml --require \"hub latency <= 1.1 * bus\"\n\
            Fails if the hub is more than 10 % slower than the bus.")]
    Run(RunOptions),
    /// Find how many agents each topology supports, and its bottleneck.
    ///
    /// Searches for the ceiling: the largest number of agents that meets all requirements. Use --over to search for a
    /// load instead, or --knob to find the setting that a given load needs. For imported traces, it searches the users or the
    /// requests per second.
    #[command(
        after_help = "Example:\n  ceiling find scenarios/hub_ceiling.toml --require \"hub CPU <= 80 %\" --precision 2%\n\
            Prints the ceiling of each topology with its 95 % confidence interval, and writes\n\
            the result files to results/hub_ceiling_ceilings/."
    )]
    Find(super::find::FindOptions),
    /// Break down task latency, and show what would move the ceiling.
    #[command(
        mut_arg("agents", super::explain::single_agent_count),
        after_help = "Example:\n  ceiling explain scenarios/hub_ceiling.toml --agents 200\n\
            Prints and charts the components of task latency in each topology, and how the\n\
            ceiling responds to a 10 % change in each parameter."
    )]
    Explain(super::explain::ExplainOptions),
    /// Build a scenario from traces, logs, load tests or queries.
    #[command(after_help = "Example:\n  ceiling import spans.jsonl --out mine.toml\n\
            Writes the scenario to mine.toml and the recorded requests to mine.csv. Reports the\n\
            limits that it has found, and a backtest against the last third of the recording.\n\n\
            Next:\n  ceiling find mine.toml\n\
            Finds how many agents that system supports. See docs/how-to/import-your-system.md.\n\n\
            Queries:\n  ceiling import queries.jsonl --out queries.toml\n\
            Prints how often queries with an `embedding` match earlier ones, and how many of those\n\
            hits are wrong. See docs/how-to/fit-your-queries.md.")]
    #[cfg(feature = "traces")]
    Import(super::traces::import::ImportOptions),
    /// Write results as an HTML page with an interactive simulator.
    #[command(after_help = "Example:\n  ceiling report results/hub_ceiling --open\n\
            Writes and opens report.html, a single file that works offline.\n\n\
            Next:\n  ceiling report results --site public\n\
            Writes all results to public/index.html, for a web server.")]
    Report(super::page::report::ReportOptions),
    /// Validate scenarios, and show how one is understood.
    #[command(after_help = "Example:\n  ceiling check scenarios/*.toml\n\
            Prints one line for each valid scenario, and every error with its location and a hint. \
            For a single scenario, it also prints the load, what one request does, and its use of each limit.")]
    Check(CheckOptions),
    /// Print a scenario with all defaults and overrides applied.
    #[command(
        after_help = "Example:\n  ceiling show scenarios/hub_ceiling.toml --set topology.coordination.hub.cores=16\n\
            Prints the scenario that `ceiling run` would simulate, as TOML."
    )]
    Show(ShowOptions),
    /// List or search scenario keys and metrics, with units and defaults.
    #[command(after_help = "Example:\n  ceiling list planes\n\
            Lists the coordination and learning strategies, with their parameters and defaults.\n\n  \
            ceiling list visibility timeout\n\
            Lists the keys and metrics that have both words in their name or description.")]
    List {
        /// A topic to list, or any other words to search for. [default: all]
        #[arg(value_name = "WORD", value_parser = TopicOrWord)]
        words: Vec<String>,
    },
    /// Print the timeline of one task: its steps and its waits.
    #[command(
        mut_arg("agents", super::explain::trace::single_agent_count),
        after_help = "Example:\n  ceiling trace scenarios/hub_ceiling.toml --topology hub --agents 250 --perfetto hub.json\n\
            Prints the timeline of the slowest task, and writes the activity of all stations during\n\
            that task to hub.json. Open the file in ui.perfetto.dev.\n\n\
            Next:\n  ceiling find scenarios/hub_ceiling.toml\n\
            Finds how many agents each topology supports."
    )]
    Trace(super::explain::trace::TraceOptions),
    /// Rerun a scenario on every save, and show the results in a browser.
    #[command(after_help = "Example:\n  ceiling watch scenario.toml --open\n\
            Serves the results on 127.0.0.1 until you press Ctrl-C.\n\n\
            Next:\n  ceiling run scenario.toml && ceiling report results/scenario\n\
            Writes the results as an HTML file that you can share.")]
    Watch(super::page::watch::WatchOptions),
    /// Compare two results or topologies, and fail on a regression.
    ///
    /// Fails if a ceiling falls or a metric gets worse by more than the threshold, or if a supported load no longer is. It
    /// reads the results of `run`, `find` and `plan`.
    #[command(after_help = "Example:\n  ceiling compare baseline results/scenario --max-increase 3%\n\
            Exits with code 98 on a regression, and with 97 if there is no comparable baseline.\n\n  \
            ceiling compare results/scenario --topologies bus,hub --metric latency --max-increase 10%\n\
            Exits with code 98 if the hub is more than 10 % slower than the bus. Without --metric, it also\n\
            does if the hub has a lower ceiling, or does not support a load that the bus does.")]
    Compare(super::compare::CompareOptions),
    /// Regenerate saved results, or check that they are up to date.
    #[command(after_help = "Example:\n  ceiling reproduce results --check\n\
            Reruns a sample of each directory in results/, and exits with code 70 if a value differs.\n\
            Without --check, reruns everything and rewrites the results and claims.md.")]
    Reproduce(super::reproduce::ReproduceOptions),
    /// Print the exit codes and their meanings.
    #[command(name = "exit-codes", after_help = super::terminal::exit::CODES, after_long_help = super::terminal::exit::CODES)]
    ExitCodes,
    /// Run one cell of a scenario, as a job in a batch system.
    ///
    /// A cell is one topology at one agent count and one combination of swept values. Combine finished cells with
    /// `ceiling merge`.
    #[command(after_help = super::batch::cell::EXAMPLE)]
    Cell(CellOptions),
    /// Combine the output of `ceiling cell` into result files.
    #[command(after_help = super::batch::merge::EXAMPLE)]
    Merge(MergeOptions),
    /// Check that a scenario gives identical results when run twice.
    ///
    /// The first pass uses one thread. The second uses several, and runs the cells in reverse order.
    #[command(after_help = "Example:\n  ceiling verify scenarios/hub_ceiling.toml --agents 10,100\n\
            Prints the hash of the results if both passes agree. Otherwise prints the first event\n\
            that differs, and exits with code 70.")]
    Verify(VerifyOptions),
    /// Run random scenarios to find bugs in the simulator.
    ///
    /// Tests each scenario for properties that must always hold, such as conservation of tasks and determinism.
    #[command(after_help = "Example:\n  ceiling fuzz --seed 7 --count 1000 > found.toml\n\
            Runs 1,000 random scenarios. If one violates a property, prints a minimized version\n\
            that you can pass to `ceiling run`, and exits with code 1.")]
    Fuzz(super::self_check::fuzz::FuzzOptions),
    /// Test the confidence intervals of `find` against exact ceilings.
    ///
    /// Repeats the search with many seeds, and counts how often the interval contains the closed-form ceiling.
    #[command(after_help = "Example:\n  ceiling coverage scenarios/oracles/ceiling.toml --seeds 200\n\
            Prints how many of 200 searches have a 95 % interval that contains the exact ceiling,\n\
            and writes one row per search to results/ceiling_coverage/.")]
    Coverage(super::self_check::coverage::CoverageOptions),
    /// Print a shell completion script.
    #[command(
        after_help = "Example:\n  ceiling completions bash > ~/.local/share/bash-completion/completions/ceiling"
    )]
    Completions {
        /// Shell to generate the script for.
        shell: Shell,
    },
    /// Print the man page.
    #[command(after_help = "Example:\n  ceiling man > ceiling.1 && man ./ceiling.1")]
    Man,
    /// Print the JSON Schema of scenario files, for editors.
    #[command(after_help = "Example:\n  ceiling schema > ceiling.schema.json\n\
            With `#:schema ./ceiling.schema.json` as the first line of a scenario, an editor that\n\
            supports TOML schemas completes and validates its keys.")]
    Schema,
}
