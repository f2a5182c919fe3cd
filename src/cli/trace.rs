//! `ceiling trace`: traces one task of a run from its release to its completion.

use std::path::PathBuf;

use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_core::quantities::Quantity;
use ceiling_core::random::mixed;
use ceiling_model::swarm::{Role, Source, TaskAddress};
use ceiling_report::report::{SpanNames, perfetto_json, spans_jsonl, trace_entries, trace_table};
use ceiling_scenario::{Loaded, Model};
use ceiling_sim::{RunRequest, Trace, TraceRequest, trace};
use ceiling_study::experiment::{Cell, Execution, Plan, Unobserved, measuring_starts};
use clap::{Arg, Args};
use serde_json::json;

use super::arguments::{Changes, Format};
use super::clock::wall_ns;
use super::exit::{Failure, Outcome};
use super::failures::{failed, failed_run, unknown_topology};
use super::input::load;
use super::memory::Capacity;
use super::output::{print, tell, write_to};
use super::overwrite::FileType;

/// Largest number of jobs in a file. Viewers are slow with more.
const JOB_COUNT_MAX: usize = 1_000_000;

/// Options of `trace`.
#[derive(Args, Debug)]
pub(super) struct TraceOptions {
    /// Scenario file; of a swept one the first value is traced.
    #[arg(value_name = "SCENARIO")]
    scenario: PathBuf,
    /// The topology, by name; needed where there are several.
    #[arg(long, value_name = "NAME")]
    topology: Option<String>,
    #[command(flatten)]
    changes: Changes,
    /// Which replicate, from zero.
    #[arg(long, value_name = "R", default_value_t = 0)]
    replicate: u32,
    /// The task: CLIENT/NUMBER, both from zero, or the number of an arrival. [default: the slowest one]
    #[arg(long, value_name = "TASK", value_parser = task_address)]
    task: Option<TaskAddress>,
    /// The slowest of the tasks that are released after the warm-up and completed, as without `--task` and `--lost`.
    #[arg(long, conflicts_with = "task")]
    slowest: bool,
    /// The first of those tasks that was lost, or given up.
    #[arg(long, conflicts_with_all = ["task", "slowest"])]
    lost: bool,
    /// Writes what all stations did meanwhile, for ui.perfetto.dev.
    #[arg(long, value_name = "FILE")]
    perfetto: Option<PathBuf>,
    /// Writes the tasks that were released and completed meanwhile as OpenTelemetry spans: a line of OTLP JSON for each.
    #[arg(long, value_name = "FILE")]
    spans: Option<PathBuf>,
    /// Where these two files begin, in simulated time. [default: the release of the task]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    from: Option<SimDuration>,
    /// Where they end. [default: the completion of the task]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    until: Option<SimDuration>,
    /// What is printed.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    format: Format,
    /// No notes.
    #[arg(long, short)]
    quiet: bool,
}

/// Makes `--agents` required, and describes it as a single size.
pub(super) fn one_size(sizes: Arg) -> Arg {
    sizes.required(true).value_name("N").help("Size of the swarm")
}

fn task_address(text: &str) -> Result<TaskAddress, String> {
    let number =
        |text: &str| text.trim().parse().map_err(|_| format!("`{text}` is no whole number from zero"));
    match text.split_once('/') {
        Some((client, task)) => Ok(TaskAddress { client: Some(number(client)?), number: number(task)? }),
        None => Ok(TaskAddress { client: None, number: number(text)? }),
    }
}

fn duration(text: &str) -> Result<SimDuration, String> {
    SimDuration::from_text(text).map_err(|error| error.to_string())
}

/// Traces a task, prints the parts of its latency, and writes the files that the options name.
pub(super) fn trace_task(options: &TraceOptions) -> Outcome {
    if options.changes.agents.len() != 1 {
        let message = "a task of one size is traced at a time";
        return Err(Failure::usage(message).help("give one number, such as `--agents 200`"));
    }
    let input = load(&options.scenario, &options.changes)?;
    let loaded = input.loaded.combination(0);
    let scenario = &loaded.scenario;
    check_outputs(options)?;
    let run = request(&loaded, options)?;
    let source = scenario.workload.arrivals.source(run.agent_count);
    if let (Some(TaskAddress { client: None, .. }), Source::Closed { client_count }) = (options.task, source)
    {
        let message = format!("{client_count} clients release the tasks of this scenario, each its own");
        return Err(Failure::usage(message).help("name one as CLIENT/NUMBER, such as `--task 3/5`"));
    }
    let instant = |time: SimDuration| SimTime::ZERO + time;
    let (from, until) = (options.from.map(instant), options.until.map(instant));
    let has_file = options.perfetto.is_some() || options.spans.is_some();
    let job_count_max = if has_file { JOB_COUNT_MAX } else { 0 };
    let request =
        TraceRequest { run, task: options.task, finds_lost: options.lost, from, until, job_count_max };
    let trace = trace(&request).map_err(|error| failed_run(&error, error.to_string()))?;
    let trace = trace.ok_or_else(|| missing(options))?;
    write_files(&trace, &run, options)?;
    print(&match options.format {
        Format::Table => trace_table(&trace),
        Format::Csv => String::from_utf8_lossy(&trace_entries(&trace).to_csv()).into_owned(),
        Format::Json => format!("{:#}\n", json!(trace_entries(&trace).to_json())),
    })
}

/// Refuses to overwrite files of another type.
fn check_outputs(options: &TraceOptions) -> Outcome {
    options.perfetto.iter().try_for_each(|path| FileType::Perfetto.check(path, "--perfetto"))?;
    options.spans.iter().try_for_each(|path| FileType::Spans.check(path, "--spans"))
}

/// The run that is traced.
fn request<'a>(loaded: &'a Loaded, options: &TraceOptions) -> Result<RunRequest<'a>, Failure> {
    let scenario = &loaded.scenario;
    let wanted: Vec<String> = options.topology.iter().cloned().collect();
    let plan = Plan::new(scenario, &wanted).map_err(|error| unknown_topology(&error))?;
    let mut topologies: Vec<usize> = plan.cells.iter().map(|cell| cell.topology).collect();
    topologies.dedup();
    let [topology] = topologies[..] else {
        let names: Vec<&str> = scenario.topologies.iter().map(|topology| topology.name.as_str()).collect();
        let help = format!("name one with `--topology`: {}", names.join(", "));
        return Err(Failure::usage("a task of one topology is traced at a time").help(help));
    };
    let job_count = Capacity::for_size(loaded, &[topology], scenario.agent_counts[0])?.job_count(None, true);
    Ok(RunRequest {
        scenario,
        topology: &scenario.topologies[topology],
        agent_count: scenario.agent_counts[0],
        replicate: options.replicate,
        opens_at: opens_at(scenario, topology, job_count, options)?,
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    })
}

/// When the warm-up ends, if the slowest task after it is looked for.
fn opens_at(
    scenario: &Model,
    topology: usize,
    job_count: usize,
    options: &TraceOptions,
) -> Result<SimTime, Failure> {
    if options.task.is_some() {
        return Ok(SimTime::ZERO);
    }
    let plan = Plan { scenario, cells: vec![Cell { topology, agent_count: scenario.agent_counts[0] }] };
    let execution = Execution {
        job_count,
        is_reversed: false,
        tie_order: TieOrder::Schedule,
        logs_decisions: false,
        clock: wall_ns,
        observer: &Unobserved,
        keeping: None,
    };
    let starts = measuring_starts(&plan, &execution).map_err(|error| failed(&error, ""))?;
    Ok(starts[0])
}

fn missing(options: &TraceOptions) -> Failure {
    if options.lost {
        let message = "no task that is released after the warm-up is lost or given up in this run";
        return Failure::invalid(message).help("leave out `--lost`, and it is the slowest one");
    }
    let message = match options.task {
        Some(TaskAddress { client: Some(client), number }) => {
            format!("task {number} of client {client} is not completed in this run, or there is none")
        }
        Some(TaskAddress { client: None, number }) => {
            format!("arrival {number} is not completed in this run, or there is none")
        }
        None => "no task is released after the warm-up and completed".to_owned(),
    };
    Failure::invalid(message).help(
        "clients, their tasks and arrivals are numbered from zero; without `--task` it is the slowest one",
    )
}

/// Writes the files that the options name.
fn write_files(trace: &Trace, run: &RunRequest<'_>, options: &TraceOptions) -> Outcome {
    let (from, until) = trace.span;
    if from > until {
        let message = format!("the files would end at {} s and begin at {} s", until.as_s(), from.as_s());
        return Err(Failure::usage(message).help("give both `--from` and `--until`, the earlier one first"));
    }
    if let Some(path) = &options.perfetto {
        write_to(path, &perfetto_json(trace), FileType::Perfetto, "--perfetto")?;
    }
    if let Some(path) = &options.spans {
        let spans = spans_jsonl(trace, &names(run));
        write_to(path, &spans, FileType::Spans, "--spans")?;
        if spans.is_empty() && !options.quiet {
            tell(
                "note: there are no spans: no task is released and completed in that time; choose more with `--from` and `--until`",
            );
        }
    }
    let has_file = options.perfetto.is_some() || options.spans.is_some();
    if has_file && trace.left_out_count > 0 && !options.quiet {
        tell(format_args!(
            "note: {} jobs are in the files, {} later ones are left out: choose less with `--from` and `--until`",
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
    let of_team = scenario.roles.iter().zip(teams);
    SpanNames {
        run: mixed(topology, (u64::from(agent_count) << 32) | u64::from(replicate)),
        roles: of_team.flat_map(|(role, team)| vec![role.name.clone(); team.count as usize]).collect(),
        steps: scenario.workload.blueprint.steps.iter().map(|step| step.name.clone()).collect(),
    }
}
