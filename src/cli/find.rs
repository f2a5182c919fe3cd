//! `ceiling find`: searches how many agents each topology carries, and what breaks first.

mod cheapest;
mod files;
mod key;
mod memory;
mod metric;

use std::io::IsTerminal;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_core::kernel::TieOrder;
use ceiling_core::metrics::MetricKey;
use ceiling_report::report::{CeilingStudy, OutputFolder, Searched};
use ceiling_report::session::crossovers;
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Loaded, Model, VariedKey};
use ceiling_study::experiment::{Execution, Keeping, Plan};
use clap::Args;

use self::files::write_results;
use super::arguments::{Changes, Format, job_count, whole};
use super::clock::{default_job_count, wall_ns};
use super::exit::{Failure, Outcome};
use super::failures::{failed, unknown_topology, unwritable};
use super::input::{Input, load_text, overrides, read};
use super::interrupt::Interrupt;
use super::notes::{tell_of_no_effect, tell_of_traces};
use super::output::tell;
use super::progress::Progress;
use super::replaced::warn_of_replacement;
use super::run_cache;

/// Options of `find`.
#[derive(Args, Clone, Debug)]
pub(super) struct FindOptions {
    /// Scenario file.
    pub(super) scenario: PathBuf,
    #[command(flatten)]
    pub(super) question: QuestionOptions,
    /// Search for a load instead of a size: the value of this key up to which the scenario's one size is carried;
    /// `workload.arrivals.rate` is that of whatever process brings the work.
    #[arg(long, value_name = "KEY", conflicts_with = "knob")]
    over: Option<String>,
    /// Search for what it takes to carry the scenario's one size: a value of this key between two, such as
    /// topology.coordination.hub.cores=1..256. Of several, each with the price of one more behind it, such as
    /// agents=10..200@5, the cheapest is told.
    #[arg(long, value_name = "KEY=FROM..TO")]
    knob: Vec<String>,
    /// Search also for the sizes at which each two topologies change places in this metric.
    #[arg(long, value_name = "METRIC")]
    crossover: Vec<String>,
    #[command(flatten)]
    pub(super) changes: Changes,
    /// Threads; the results are the same for any number. [default: one per core]
    #[arg(long, value_name = "J", value_parser = job_count, allow_negative_numbers = true)]
    pub(super) jobs: Option<NonZeroUsize>,
    /// Where the files go. [default: results/<scenario name>_ceilings; with `--over` <scenario name>_over, with `--knob`
    /// <scenario name>_knob]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// What is printed at the end.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    pub(super) format: Format,
    /// Run everything again, whatever is kept of earlier searches.
    #[arg(long)]
    pub(super) fresh: bool,
    /// No progress and no notes.
    #[arg(long, short)]
    pub(super) quiet: bool,
}

/// What a ceiling is held to, in place of what the scenario says.
#[derive(Args, Clone, Debug)]
pub(super) struct QuestionOptions {
    /// Topologies to look at, by name; all if left out.
    #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
    pub(super) topology: Vec<String>,
    /// What must hold, such as "p99 coordination latency < 30 s"; in place of the scenario's limits.
    #[arg(long, value_name = "LIMIT")]
    limit: Vec<String>,
    /// Half of the width of the 95 % interval ÷ the ceiling at which it is narrow enough, such as 2%.
    #[arg(long, value_name = "SHARE")]
    precision: Option<String>,
    /// The largest swarm that is tried.
    #[arg(long, value_name = "N", value_parser = whole)]
    agents_max: Option<u64>,
    /// Events that the search may spend on each topology.
    #[arg(long, value_name = "EVENTS", value_parser = whole)]
    events_max: Option<u64>,
}

impl QuestionOptions {
    /// `changes`, preceded by the overrides of these options.
    pub(super) fn added_to(&self, changes: &Changes) -> Changes {
        let limits = (!self.limit.is_empty()).then(|| format!("ceiling.limits={:?}", self.limit));
        let precision = self.precision.as_ref().map(|share| format!("ceiling.precision={share:?}"));
        let agents_max = self.agents_max.map(|count| format!("ceiling.agents_max={count}"));
        let events_max = self.events_max.map(|count| format!("ceiling.events_max={count}"));
        let own = [limits, precision, agents_max, events_max].into_iter().flatten();
        Changes { set: own.chain(changes.set.iter().cloned()).collect(), ..changes.clone() }
    }
}

/// Searches for the ceiling of each topology, at every combination of the scenario's sweep.
pub(super) fn find(options: &FindOptions) -> Outcome {
    let interrupt = Interrupt::listen()?;
    if options.knob.len() > 1 || options.knob.iter().any(|knob| knob.contains('@')) {
        return cheapest::find(options, &interrupt);
    }
    search(options, &interrupt, |study, input, folder, words| {
        write_results(study, input, folder, words, options, &interrupt)
    })
}

/// Does with the result of each combination what `end` says.
fn search(
    options: &FindOptions,
    interrupt: &Interrupt,
    mut end: impl FnMut(&CeilingStudy<'_>, &Input, &OutputFolder, &str) -> Outcome,
) -> Outcome {
    let changes = options.question.added_to(&options.changes);
    let text = ScenarioText { sources: read(&options.scenario)?, path: &options.scenario };
    let input = text.with(&changes)?;
    let loaded = input.loaded.base();
    topologies(&loaded.scenario, &options.question.topology)?;
    let metrics =
        options.crossover.iter().map(|words| metric::named(words)).collect::<Result<Vec<_>, _>>()?;
    let searched = searched(options, &text, &input, &changes)?;
    refuse_tables_of_sweeps(&input, options)?;
    refuse_endless_time(&loaded.scenario)?;
    if !options.quiet && loaded.scenario.of_steady_work().is_some() {
        tell(
            "note: searched for the work that goes on coming in; what waits at the beginning is left out, unless it has a `deadline`",
        );
    }
    let folder = OutputFolder::new(match &options.out {
        None => Path::new("results").join(format!("{}_{}", loaded.scenario.name, suffix(options))),
        Some(out) => out.clone(),
    });
    if !options.quiet {
        tell_of_traces(&input);
        tell_of_no_effect(&options.changes, searched == Searched::Agents);
    }
    super::overwrite::check_folder(&input, folder.path())?;
    interrupt.while_held(|| folder.probe()).map_err(|error| unwritable(&error))?;
    let store =
        run_cache::open(&run_cache::folder_for(folder.path()), options.fresh, options.quiet)?.map(Arc::new);
    interrupt.add_store(store.as_ref());
    let outcome = (0..input.loaded.combination_count()).try_for_each(|combination| {
        let mut loaded = input.loaded.combination(combination);
        let job_count = memory::fit(&input, &mut loaded, &searched, options)?;
        let folder = combination_folder(&input, combination, &folder);
        warn_of_replacement(&folder, &input, &loaded, &options.question.topology);
        let progress = Arc::new(Progress::of_search(options.quiet, options.jobs));
        interrupt.set_work(&progress, folder.path());
        let keeping = store.as_deref().map(|store| Keeping { keeper: store, files: &input.files });
        let execution = Execution { keeping, job_count, ..execution(options.jobs, &progress) };
        let search = Search { input: &input, loaded: &loaded, searched: &searched, execution };
        let study = search.study(options, &metrics, &progress)?;
        progress.finish();
        let words = input.loaded.words(combination);
        end(&study, &input, &folder, &words)
    });
    if let Some(store) = &store {
        run_cache::report_failure(store);
        store.clear_away();
    }
    outcome
}

/// The end of the folder's name: searches for different things do not replace each other's results.
fn suffix(options: &FindOptions) -> &'static str {
    match (&options.over, options.knob.first()) {
        (Some(_), _) => "over",
        (None, Some(_)) => "knob",
        (None, None) => "ceilings",
    }
}

/// The folder for the results of a combination: a numbered subfolder, if the scenario is a sweep.
fn combination_folder(input: &Input, combination: usize, folder: &OutputFolder) -> OutputFolder {
    match input.loaded.combination_count() {
        1 => OutputFolder::new(folder.path().to_owned()),
        _ => OutputFolder::new(folder.path().join((combination + 1).to_string())),
    }
}

/// Refuses CSV and JSON on stdout for a sweep: it has a table for each combination, and programs expect a single one.
fn refuse_tables_of_sweeps(input: &Input, options: &FindOptions) -> Outcome {
    let count = input.loaded.combination_count();
    if count == 1 || options.format == Format::Table {
        return Ok(());
    }
    let message = format!("the scenario sweeps {count} combinations, and each has a table of its own");
    Err(Failure::usage(message).help("leave out `--format`: each folder of the results has its ceilings.csv"))
}

/// Refuses to search how many agents a backlog takes if it may take any time: one is enough.
fn refuse_endless_time(scenario: &Model) -> Outcome {
    let is_timed = scenario.ceiling.limits.iter().any(|limit| !limit.limited.is_busy_share());
    if scenario.workload.backlog.is_none() || is_timed || scenario.of_steady_work().is_some() {
        return Ok(());
    }
    let message = "one agent is enough for work that waits, if it may take any time";
    Err(Failure::usage(message)
        .help("say how long: `--set workload.backlog.deadline=1h`, or `--limit \"backlog done <= 1 h\"`"))
}

/// The text of the scenario. It is read only once, since it may come from a pipe or be edited during the search.
struct ScenarioText<'a> {
    sources: Sources,
    path: &'a Path,
}

impl ScenarioText<'_> {
    fn with(&self, changes: &Changes) -> Result<Input, Failure> {
        load_text(self.sources.clone(), &overrides(changes)?, self.path)
    }
}

/// The inputs of a search that all topologies share.
struct Search<'a> {
    input: &'a Input,
    loaded: &'a Loaded,
    searched: &'a Searched,
    execution: Execution<'a>,
}

impl<'a> Search<'a> {
    /// Searches the topologies that the options name, or all.
    fn study(
        &self,
        options: &FindOptions,
        metrics: &[MetricKey],
        progress: &Progress,
    ) -> Result<CeilingStudy<'a>, Failure> {
        let scenario = &self.loaded.scenario;
        let topologies = topologies(scenario, &options.question.topology)?;
        let mut study = CeilingStudy {
            loaded: self.loaded,
            searched: self.searched.clone(),
            ceilings: Vec::new(),
            crossovers: Vec::new(),
        };
        for (place, topology) in topologies.iter().enumerate() {
            let name = &scenario.topologies[*topology].name;
            progress.begin_search(name);
            if !options.quiet && !std::io::stderr().is_terminal() {
                tell(format_args!("{name}: searching, topology {} of {}", place + 1, topologies.len()));
            }
            let row = self.input.search_topology(self.loaded, *topology, self.searched, &self.execution);
            study.ceilings.push(row.map_err(|error| failed(&error, ""))?);
        }
        for metric in metrics {
            let rows = crossovers(scenario, &topologies, *metric, &self.execution);
            study.crossovers.extend(rows.map_err(|error| failed(&error, ""))?);
        }
        Ok(study)
    }
}

/// The variable of the search, as the options choose it: the number of agents, a load or another number.
fn searched(
    options: &FindOptions,
    text: &ScenarioText<'_>,
    input: &Input,
    changes: &Changes,
) -> Result<Searched, Failure> {
    let sizes = &input.loaded.base().scenario.agent_counts;
    let searched = match (&options.over, options.knob.first()) {
        (None, None) => return Ok(Searched::Agents),
        (None, Some(knob)) if VariedKey::is_size(knob.split('=').next().unwrap_or_default()) => {
            let (key, ends) = key::between(&input.loaded.base().file, knob)?;
            return Ok(Searched::Need(VariedKey { is_whole: true, ..key }, ends));
        }
        _ if input.loaded.combination_count() > 1 => return Err(sweep_refusal(input)),
        (Some(over), _) => {
            let key = key::of(&input.loaded.base().file, over)?;
            text.with(&key::with(changes, &key, key.value))?;
            Searched::Load(key)
        }
        (None, Some(knob)) => {
            let (key, ends) = key::between(&input.loaded.base().file, knob)?;
            // Loading with both ends reports a mistyped key or an invalid value with its location.
            for value in [ends.0, ends.1] {
                text.with(&key::with(changes, &key, value))?;
            }
            Searched::Need(key, ends)
        }
    };
    if sizes.len() > 1 {
        let message =
            format!("the swarm has one size while a value is searched, and the scenario has {}", sizes.len());
        return Err(
            Failure::usage(message).help(format!("say which, such as `--agents {}`", sizes[sizes.len() - 1]))
        );
    }
    if !options.crossover.is_empty() {
        let message = "topologies change places at a size, and what is searched is a value";
        return Err(Failure::usage(message).help("leave out `--crossover`, or `--over` and `--knob`"));
    }
    Ok(searched)
}

/// The failure of `--over` and `--knob` with a sweep: they search at a single combination.
fn sweep_refusal(input: &Input) -> Failure {
    let axes = input.loaded.axes().iter().enumerate();
    let settings =
        axes.map(|(index, axis)| format!("--set 'sweep.axis[{index}].values=[{}]'", axis.values[0].toml()));
    let settings: Vec<String> = settings.collect();
    Failure::usage("the scenario sweeps other values, and a value is searched at one of them")
        .help(format!("say at which, such as `{}`", settings.join(" ")))
}

/// The indices of the topologies in `names`, or of all.
pub(super) fn topologies(scenario: &Model, names: &[String]) -> Result<Vec<usize>, Failure> {
    let plan = Plan::new(scenario, names).map_err(|error| unknown_topology(&error))?;
    let mut indices: Vec<usize> = plan.cells.iter().map(|cell| cell.topology).collect();
    indices.dedup();
    Ok(indices)
}

/// How the runs of a search are executed, without a run cache.
pub(super) fn execution(jobs: Option<NonZeroUsize>, progress: &Progress) -> Execution<'_> {
    Execution {
        job_count: jobs.map_or_else(default_job_count, NonZeroUsize::get),
        is_reversed: false,
        tie_order: TieOrder::Schedule,
        logs_decisions: false,
        clock: wall_ns,
        observer: progress,
        keeping: None,
    }
}
