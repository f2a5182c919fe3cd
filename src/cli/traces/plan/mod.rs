//! `ceiling plan`: says whether a system holds at a target load, what breaks first, and what it will cost.
//!
//! The saved scenario has the stated limits, but no other override. A load whose two runs would exceed 40 million events is
//! extrapolated. The page's sliders do not check new limits against the recording.

mod system;

use std::io::IsTerminal;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_core::quantities::{HELP_SEPARATOR, Rate};

use ceiling_answer::basis::designs::Designs;
use ceiling_answer::plan::{CapacityPlan, PlanRequest, QueryFit, Target};
use ceiling_report::outputs::{plan_brief, plan_json, plan_junit, plan_markdown, plan_text};
use ceiling_report::page::plan_html;
use ceiling_report::report::{Annotation, FileType, OutputFile, PLAN, PLAN_PAGE, Severity};
use ceiling_report::requirements::Requirements;
use ceiling_search::judge::Support;
use ceiling_wording::plan::WordedPlan;
use clap::{Args, ValueEnum};

use self::system::System;
use super::recordings::{ReadingOptions, StatedOptions};
use crate::cli::files::input::{Input, load};
use crate::cli::files::reports::Report;
use crate::cli::files::writing::{write_directory, write_to};
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::options::Changes;
use crate::cli::options::values::{job_count, one_or_more};
use crate::cli::page::report;
use crate::cli::requirements::begin_check;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::github;
use crate::cli::terminal::output::{eprint, eprint_annotation, eprint_text, print, print_document};
use crate::cli::terminal::progress::Progress;
use crate::cli::terminal::shell_quote;

/// Options of `plan`.
#[derive(Args, Debug)]
pub(in crate::cli) struct PlanOptions {
    /// Recordings of one system, as for `ceiling import`, or one scenario file (.toml).
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    #[command(flatten)]
    target: TargetOptions,
    /// A requirement that must hold at the target, such as "p95 latency < 30 s". Can be repeated. Replaces one of the
    /// scenario's on the same metric. It may be any text of `run --require`, such as "recovers" or "ceiling >= 200".
    /// [default: "peak utilization <= 80 %"]
    #[arg(long = "require", alias = "limit", value_name = "REQUIREMENT")]
    limit: Vec<String>,
    /// The topology in use. The verdict is about it, but every topology is sized for the target. [default: the first]
    #[arg(long, value_name = "NAME")]
    topology: Option<String>,
    /// The price of one core for a month, in the currency of the models' prices. Several topologies are then compared by their
    /// monthly cost.
    #[arg(long, value_name = "PRICE", value_parser = price, allow_negative_numbers = true)]
    core_price: Option<f64>,
    /// The scenario that `ceiling import` has fitted to the system's queries. The plan then estimates what sharing saves
    /// on similar requests, and how many answers it makes wrong.
    #[arg(long, value_name = "FILE")]
    queries: Option<PathBuf>,
    /// Give only the verdict on the topology in use, as CI needs it. Skips the sizes of all topologies, and the changes that
    /// would reach the target.
    #[arg(long, conflicts_with_all = ["core_price", "queries"])]
    no_sizing: bool,
    #[command(flatten)]
    changes: Changes,
    #[command(flatten)]
    reading: ReadingOptions,
    #[command(flatten)]
    stated: StatedOptions,
    /// State that the system has no limit besides the known ones. Without this, "yes" needs a recording or a probe that
    /// reaches the concurrency of the target.
    #[arg(long)]
    no_other_limits: bool,
    /// Write plan.html, plan.json and an imported scenario to DIR. [default: results/<name>_plan]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Format of the plan on stdout.
    #[arg(long = "format", value_name = "FORMAT", value_enum, default_value_t = PlanFormat::Table)]
    printed: PlanFormat,
    /// Also write the plan as Markdown to FILE. Under GitHub Actions, it is added to the step summary anyway.
    #[arg(long, value_name = "FILE")]
    markdown: Option<PathBuf>,
    /// Also write a JUnit report to FILE.
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,
    /// Open the page in a browser.
    #[arg(long)]
    open: bool,
    /// Number of threads. Does not affect the results. [default: one per core]
    #[arg(long, value_name = "N", value_parser = job_count, allow_negative_numbers = true)]
    jobs: Option<NonZeroUsize>,
    /// Print all limits, checks and assumptions.
    #[arg(long)]
    verbose: bool,
    /// Do not print progress or notes.
    #[arg(long, short)]
    quiet: bool,
}

#[derive(Args, Debug)]
#[group(multiple = false)]
struct TargetOptions {
    /// Plan for FACTOR times today's load. Can be repeated: KIND=FACTOR gives a kind of work with its own arrivals another
    /// factor. [default: today's load]
    #[arg(long, value_name = "FACTOR", value_parser = scale, allow_negative_numbers = true)]
    scale: Vec<(Option<String>, f64)>,
    /// Plan for N users, or N agents if the scenario counts agents.
    #[arg(long, value_name = "N", value_parser = one_or_more, allow_negative_numbers = true)]
    users: Option<u64>,
    /// Plan for RATE requests per second, or a rate such as 300/min.
    #[arg(long, value_name = "RATE", value_parser = rate_hz, allow_negative_numbers = true)]
    rate: Option<f64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum PlanFormat {
    Table,
    Json,
    Markdown,
    Junit,
}

pub(in crate::cli) fn factor(text: &str) -> Result<f64, String> {
    let factor = text.trim().trim_end_matches(['x', 'X', '×']).trim().parse::<f64>().ok();
    factor
        .filter(|factor| factor.is_finite() && *factor > 0.0)
        .ok_or_else(|| "expected a factor above zero, such as 10 or 1.5".to_owned())
}

/// A factor, after the name of a kind of work if it has one.
fn scale(text: &str) -> Result<(Option<String>, f64), String> {
    let (kind, own) =
        text.rsplit_once('=').map_or((None, text), |(kind, own)| (Some(kind.trim().to_owned()), own));
    Ok((kind, factor(own)?))
}

fn price(text: &str) -> Result<f64, String> {
    let price = text.trim().parse::<f64>().ok().filter(|price| price.is_finite() && *price > 0.0);
    price.ok_or_else(|| "expected a number above zero, without a currency, such as 30".to_owned())
}

pub(in crate::cli) fn rate_hz(text: &str) -> Result<f64, String> {
    let with_unit = || {
        text.parse::<Rate>().map(Rate::as_hz).map_err(|error| error.to_string().replace(HELP_SEPARATOR, "; "))
    };
    let hz = text.trim().parse::<f64>().or_else(|_| with_unit())?;
    Some(hz)
        .filter(|hz| hz.is_finite() && *hz > 0.0)
        .ok_or_else(|| "expected a rate above zero, such as 5 or 300/min".to_owned())
}

impl TargetOptions {
    fn target(&self) -> Target {
        let common =
            self.scale.iter().rfind(|(kind, _)| kind.is_none()).map(|(_, factor)| Target::Scale(*factor));
        common.or(self.users.map(Target::Users)).or(self.rate.map(Target::Rate)).unwrap_or_default()
    }

    fn kind_factors(&self) -> Vec<(String, f64)> {
        self.scale.iter().filter_map(|(kind, factor)| Some((kind.clone()?, *factor))).collect()
    }
}

impl PlanOptions {
    /// Rejects what can be seen to be wrong before any file is read.
    fn check(&self) -> Outcome {
        if self.changes.agents.len() > 1 {
            return Err(Failure::usage(
                "a plan needs a single value for `--agents`, which is today's number",
            )
            .help("set the target with `--users`, `--rate` or `--scale`"));
        }
        let kinds: std::collections::BTreeSet<_> = self.target.scale.iter().map(|(kind, _)| kind).collect();
        if kinds.len() < self.target.scale.len() {
            return Err(Failure::usage("`--scale` has two factors for the same work")
                .help("give one common factor, and one `KIND=FACTOR` for each exception"));
        }
        Ok(())
    }
}

/// Plans the capacity, prints the plan and writes its page. Fails unless the verdict is yes.
pub(in crate::cli) fn plan(options: &PlanOptions) -> Outcome {
    let with_markdown = || Report::Markdown.guard(options.markdown.as_deref(), || plan_and_report(options));
    Report::Junit.guard(options.junit.as_deref(), with_markdown)
}

fn plan_and_report(options: &PlanOptions) -> Outcome {
    options.check()?;
    let interrupt = Interrupt::listen()?;
    let progress = Arc::new(Progress::of_search(options.quiet, options.jobs));
    let on_stage = |stage: &str| {
        progress.begin_search(stage);
        if !options.quiet && !std::io::stderr().is_terminal() {
            eprint(stage);
        }
    };
    let planned = planned(options, &interrupt, &progress, &on_stage);
    progress.finish();
    let (system, plan) = planned?;
    let page = system.destination.directory().join(PLAN_PAGE);
    let own = [OutputFile::new(PLAN_PAGE, plan_html(&plan)), OutputFile::new(PLAN, plan_json(&plan))];
    write_directory(&system.destination, &[&system.files[..], &own].concat(), &interrupt)?;
    match options.printed {
        PlanFormat::Table if options.verbose => print_document(&plan_text(&plan)),
        PlanFormat::Table => print_document(&plan_brief(&plan)),
        PlanFormat::Json => print(&plan_json(&plan)),
        PlanFormat::Markdown => print(&plan_markdown(&plan)),
        PlanFormat::Junit => print(&plan_junit(&plan)),
    }?;
    deliver(&plan, options)?;
    if !options.quiet {
        system.notes.iter().for_each(|note| eprint_text(format_args!("note: {note}")));
        if let Some(settings) = plan.first_change() {
            // With a recording, `--set` would state what the limit was while it was recorded.
            let scenario = system
                .files
                .first()
                .map(|file| shell_quote::path(&system.destination.directory().join(&file.name)));
            let start = scenario
                .map(|path| format!("pass {path}\n    in place of the recording, and "))
                .unwrap_or_default();
            eprint(format_args!("to try the first change, {start}add:{}", set_flags(&settings)));
        }
        if let Some((topology, settings)) =
            plan.designs().and_then(Designs::first_choice).filter(|_| system.files.is_empty())
        {
            let topology = shell_quote::argument(topology);
            eprint(format_args!(
                "to try the cheapest design, add: --topology {topology}{}",
                set_flags(&settings)
            ));
        }
        if options.core_price.is_some() && system.study.base().scenario.topologies.len() == 1 {
            eprint_text("note: `--core-price` has no effect, because the scenario has only one topology");
        }
        eprint(format_args!("wrote {}", page.display()));
    }
    if options.open {
        report::show(&page)?;
    }
    // The verdict is already on the screen.
    if plan.verdict == Support::Supported { Ok(()) } else { Err(Failure::expectation("").rendered()) }
}

/// A `--set` for each override, each after a space.
fn set_flags(settings: &[String]) -> String {
    settings.iter().map(|one| format!(" --set {}", shell_quote::argument(one))).collect()
}

fn planned(
    options: &PlanOptions,
    interrupt: &Interrupt,
    progress: &Arc<Progress>,
    on_stage: &dyn Fn(&str),
) -> Result<(System, CapacityPlan), Failure> {
    let queries = options.queries.as_deref().map(query_fit).transpose()?;
    let system = System::read(options, on_stage)?;
    interrupt.set_work(progress, system.destination.directory());
    let request = PlanRequest {
        target: options.target.target(),
        kind_factors: options.target.kind_factors(),
        topology: options.topology.clone(),
        report: system.report.clone(),
        queries,
        core_price: options.core_price,
        skips_sizing: options.no_sizing,
        is_quick: false,
    };
    let requirements = Requirements::of_plan(&system.study, &options.limit, &request)?;
    let on_check = |study: &Input, text: &str| begin_check(study, text, progress);
    let plan = requirements.plan(progress.session(&system.study), &request, on_stage, &on_check)?;
    Ok((system, plan))
}

fn query_fit(path: &Path) -> Result<QueryFit, Failure> {
    QueryFit::of(load(path, &Changes::default())?.base()).ok_or_else(|| {
        Failure::usage(format!("{} has no fit to your own queries", path.display())).help(
            "write one with `ceiling import`, from a table or JSON lines with an embedding for each request",
        )
    })
}

/// Writes the `--markdown` and `--junit` files and, under GitHub Actions, the step summary and an annotation.
fn deliver(plan: &CapacityPlan, options: &PlanOptions) -> Outcome {
    if let Some(path) = &options.markdown {
        write_to(path, &plan_markdown(plan), FileType::Markdown, "--markdown")?;
    }
    if let Some(path) = &options.junit {
        write_to(path, &plan_junit(plan), FileType::Junit, "--junit")?;
    }
    github::add_to_summary(|free_bytes| {
        Some(plan_markdown(plan)).filter(|text| text.len() <= free_bytes).unwrap_or_default()
    })?;
    if github::is_active() && plan.verdict != Support::Supported {
        let (title, message) = ("ceiling plan".to_owned(), WordedPlan::of(plan).answer());
        eprint_annotation(&Annotation { severity: Severity::Error, place: None, title, message });
    }
    Ok(())
}
