//! `ceiling trace`: traces one task of a run from its arrival to its completion.
//!
//! An exported span covers a job's service, and its attribute `ceiling.wait_s` is the preceding wait. An export holds up to
//! a million jobs.

use std::path::PathBuf;

use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_core::metrics::Deadlock;
use ceiling_core::quantities::Quantity;
use ceiling_core::random::mixed;
use ceiling_experiment::run::{Aim, Cell, Execution, Plan, execution, measuring_starts};
use ceiling_model::swarm::{Role, Source, TaskAddress};
use ceiling_model::workload::ArrivalPlan;
use ceiling_report::report::{FileType, SpanNames, TraceLabels, trace_entries};
use ceiling_scenario::{Loaded, Scenario};
use ceiling_search::search::what_if::settled_runs;
use ceiling_sim::{RunRequest, Trace, TraceRequest, trace};
use ceiling_wording::notes::remedies::{against_deadlock, deadlock_of_run};
use clap::{Arg, Args};
use serde_json::json;

use crate::cli::files::input::{Input, load};
use crate::cli::files::writing::{check_file, write_to};
use crate::cli::machine::memory::Capacity;
use crate::cli::options::{Changes, Format};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::{failed, failed_run, unknown_topology};
use crate::cli::terminal::output::{eprint_text, print, print_document};

/// The maximum number of jobs in an output file. Trace viewers are slow with more.
const JOB_COUNT_MAX: usize = 1_000_000;

/// Options of `trace`.
#[derive(Args, Debug)]
pub(in crate::cli) struct TraceOptions {
    /// Scenario file. If it has a sweep, only the first combination is traced.
    #[arg(value_name = "SCENARIO")]
    scenario: PathBuf,
    /// Name of the topology to trace. Required if the scenario has more than one.
    #[arg(long, value_name = "NAME")]
    topology: Option<String>,
    #[command(flatten)]
    changes: Changes,
    /// Index of the replicate to trace, from 0.
    #[arg(long, value_name = "INDEX", default_value_t = 0)]
    replicate: u32,
    /// Task to trace: CLIENT/NUMBER for closed-loop clients, such as 3/5, or the NUMBER of an arrival. Both count from
    /// 0. [default: the slowest task]
    #[arg(long, value_name = "TASK", value_parser = task_address)]
    task: Option<TaskAddress>,
    /// Trace the slowest completed task that arrived after the warm-up. This is the default.
    #[arg(long, conflicts_with = "task")]
    slowest: bool,
    /// Trace the first lost, abandoned or rejected task that arrived after the warm-up.
    #[arg(long, conflicts_with_all = ["task", "slowest"])]
    lost: bool,
    /// Write the activity of all stations between --from and --until to FILE, for ui.perfetto.dev.
    #[arg(long, value_name = "FILE")]
    perfetto: Option<PathBuf>,
    /// Write the tasks that arrive and complete between --from and --until to FILE as OpenTelemetry spans, one line of
    /// OTLP JSON per task.
    #[arg(long, value_name = "FILE")]
    spans: Option<PathBuf>,
    /// Start the --perfetto and --spans files at this simulated time, such as 90s. [default: the task's arrival]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    from: Option<SimDuration>,
    /// End the --perfetto and --spans files at this simulated time. [default: the task's completion]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    until: Option<SimDuration>,
    /// Format of the timeline on stdout.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    format: Format,
    /// Do not print notes.
    #[arg(long, short)]
    quiet: bool,
}

/// Documents `--agents` as a single number.
pub(in crate::cli) fn single_agent_count(agents: Arg) -> Arg {
    agents.value_name("N").help("Number of agents to simulate. Required if the scenario has several")
}

fn task_address(text: &str) -> Result<TaskAddress, String> {
    let number =
        |text: &str| text.trim().parse().map_err(|_| format!("`{text}` is not a whole number, 0 or more"));
    match text.split_once('/') {
        Some((client, task)) => Ok(TaskAddress { client: Some(number(client)?), number: number(task)? }),
        None => Ok(TaskAddress { client: None, number: number(text)? }),
    }
}

fn duration(text: &str) -> Result<SimDuration, String> {
    SimDuration::from_text(text).map_err(|error| error.to_string())
}

/// Traces a task, prints the components of its latency, and writes any requested files.
pub(in crate::cli) fn trace_task(options: &TraceOptions) -> Outcome {
    let input = load(&options.scenario, &options.changes)?;
    let loaded = input.loaded.combination(0);
    if loaded.scenario.agents.has_several_counts() {
        let message = "`trace` takes a single agent count";
        return Err(Failure::usage(message).help("pass one number, such as `--agents 200`"));
    }
    check_outputs(&input, options)?;
    let cell = only_cell(&loaded, options)?;
    let job_count = Capacity::for_size(&loaded, &[cell.topology], cell.agent_count)?.job_count(None, true);
    let execution = Execution { job_count, ..execution() };
    let scenario = &settled(&loaded.scenario, cell, &execution)?;
    let run = request(scenario, cell, &execution, options)?;
    let source = scenario.workload.arrivals.source(run.agent_count);
    if let (Some(TaskAddress { client: None, .. }), Source::Closed { client_count }) = (options.task, source)
    {
        let message = format!(
            "the task number is ambiguous: each of this scenario's {client_count} clients numbers its own \
             tasks"
        );
        return Err(Failure::usage(message).help("use CLIENT/NUMBER, such as `--task 3/5`"));
    }
    let instant = |time: SimDuration| SimTime::ZERO + time;
    let (from, until) = (options.from.map(instant), options.until.map(instant));
    let has_file = options.perfetto.is_some() || options.spans.is_some();
    let job_count_max = if has_file { JOB_COUNT_MAX } else { 0 };
    let request =
        TraceRequest { run, task: options.task, finds_lost: options.lost, from, until, job_count_max };
    let trace = trace(&request).map_err(|error| failed_run(&error, error.to_string()))?;
    let deadlock = deadlock(&run)?;
    let trace = trace.ok_or_else(|| match &deadlock {
        Some(deadlock) => {
            Failure::invalid(format!("there is no task to trace: {}", deadlock_of_run(deadlock))).help(
                against_deadlock(deadlock, matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. })),
            )
        }
        None => missing(scenario, options),
    })?;
    if let Some(deadlock) = deadlock.filter(|_| !options.quiet) {
        eprint_text(format_args!("note: {}; only tasks that end can be traced", deadlock_of_run(&deadlock)));
    }
    write_files(&trace, &run, options)?;
    match options.format {
        Format::Table => print_document(&TraceLabels::of(scenario).table(&trace)),
        Format::Csv => print(&String::from_utf8_lossy(&trace_entries(&trace).to_csv())),
        Format::Json => print(&format!("{:#}\n", json!(trace_entries(&trace).to_json()))),
    }
}

/// The deadlock of the run, if it has one. A trace does not record it, so this repeats the run.
fn deadlock(run: &RunRequest<'_>) -> Result<Option<Deadlock>, Failure> {
    if run.scenario.bodies.is_none() {
        return Ok(None);
    }
    let summary = ceiling_sim::run(run).map_err(|error| failed_run(&error, error.to_string()))?;
    Ok(summary.figures.deadlock().cloned())
}

/// Checks the output files before the run.
fn check_outputs(input: &Input, options: &TraceOptions) -> Outcome {
    let inputs: Vec<PathBuf> = input.files.iter().map(|file| input.place(&file.name)).collect();
    check_file(options.perfetto.as_deref(), FileType::Perfetto, "--perfetto", &inputs)?;
    check_file(options.spans.as_deref(), FileType::Spans, "--spans", &inputs)
}

/// The cell whose run is traced.
fn only_cell(loaded: &Loaded, options: &TraceOptions) -> Result<Cell, Failure> {
    let scenario = &loaded.scenario;
    let wanted: Vec<String> = options.topology.iter().cloned().collect();
    let plan = Plan::new(scenario, &wanted).map_err(|error| unknown_topology(&error))?;
    let mut topologies: Vec<usize> = plan.cells.iter().map(|cell| cell.topology).collect();
    topologies.dedup();
    let [topology] = topologies[..] else {
        let names: Vec<&str> = scenario.topologies.iter().map(|topology| topology.name.as_str()).collect();
        let help = format!("choose one with `--topology`: {}", names.join(", "));
        return Err(
            Failure::usage("the scenario has several topologies, but `trace` takes only one").help(help)
        );
    };
    Ok(Cell { topology, agent_count: scenario.agents.of_first_cell() })
}

/// The scenario with the length that `run` gives to `cell`.
fn settled(scenario: &Scenario, cell: Cell, execution: &Execution<'_>) -> Result<Scenario, Failure> {
    if !scenario.length().is_chosen() {
        return Ok(scenario.clone());
    }
    let last = settled_runs(scenario, cell, scenario.replicate_count, Aim::Values(None), execution)
        .map_err(|error| failed(&error, ""))?;
    Ok(scenario.changed(|copy| copy.horizon = last.horizon))
}

/// The run to trace. Its window opens after the warm-up, or at time zero if `--task` selects the task.
fn request<'a>(
    scenario: &'a Scenario,
    cell: Cell,
    execution: &Execution<'_>,
    options: &TraceOptions,
) -> Result<RunRequest<'a>, Failure> {
    let opens_at = match options.task {
        Some(_) => SimTime::ZERO,
        None => measuring_starts(&Plan { scenario, cells: vec![cell] }, execution)
            .map_err(|error| failed(&error, ""))?[0],
    };
    Ok(RunRequest {
        scenario,
        topology: &scenario.topologies[cell.topology],
        agent_count: cell.agent_count,
        replicate: options.replicate,
        opens_at,
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    })
}

fn missing(scenario: &Scenario, options: &TraceOptions) -> Failure {
    if options.lost {
        let message = "no task that arrived after the warm-up was lost or abandoned in this run";
        return Failure::invalid(message).help("omit `--lost` to trace the slowest task");
    }
    let message = match options.task {
        Some(TaskAddress { client: Some(client), number }) => {
            format!("task {number} of client {client} does not exist or did not complete in this run")
        }
        Some(TaskAddress { client: None, number }) => {
            format!("arrival {number} does not exist or did not complete in this run")
        }
        None => "no task that arrived after the warm-up completed in this run".to_owned(),
    };
    Failure::invalid(message).help(match options.task.is_none() && scenario.named_models().is_some() {
        true => "`ceiling run` with the same settings shows whether the work fails or the run is too short",
        false => "clients, tasks and arrivals are numbered from 0; omit `--task` to trace the slowest task",
    })
}

/// Writes the `--perfetto` and `--spans` files.
fn write_files(trace: &Trace, run: &RunRequest<'_>, options: &TraceOptions) -> Outcome {
    let (from, until) = trace.span;
    if from > until {
        let message =
            format!("the time window ends at {} s, before it starts at {} s", until.as_s(), from.as_s());
        return Err(
            Failure::usage(message).help("pass both `--from` and `--until`, with `--from` the earlier time")
        );
    }
    let labels = TraceLabels::of(run.scenario);
    if let Some(path) = &options.perfetto {
        write_to(path, &labels.perfetto_json(trace), FileType::Perfetto, "--perfetto")?;
    }
    if let Some(path) = &options.spans {
        let spans = labels.spans_jsonl(trace, &names(run));
        write_to(path, &spans, FileType::Spans, "--spans")?;
        if spans.is_empty() && !options.quiet {
            eprint_text(
                "note: no spans were written, because no task arrived and completed in the time \
                     window; widen it with `--from` and `--until`",
            );
        }
    }
    let has_file = options.perfetto.is_some() || options.spans.is_some();
    if has_file && trace.left_out_count > 0 && !options.quiet {
        eprint_text(format_args!(
            "note: wrote the first {} jobs and omitted {}; narrow the time window with `--from` and \
                 `--until`",
            trace.jobs.len(),
            trace.left_out_count
        ));
    }
    Ok(())
}

fn names(run: &RunRequest<'_>) -> SpanNames {
    let RunRequest { scenario, topology, agent_count, replicate, .. } = *run;
    let topology = topology.name.bytes().fold(scenario.seed, |hash, byte| mixed(hash, u64::from(byte)));
    let teams = Role::divide(&scenario.roles, agent_count);
    let role_teams = scenario.roles.iter().zip(teams);
    SpanNames {
        run: mixed(topology, (u64::from(agent_count) << 32) | u64::from(replicate)),
        roles: role_teams.flat_map(|(role, team)| vec![role.name.clone(); team.count as usize]).collect(),
        steps: scenario.workload.graph.steps.iter().map(|step| step.name.clone()).collect(),
    }
}
