//! Reads the system that `plan` is asked about, from a scenario or from recordings.

use std::num::NonZeroU32;
use std::path::{Path, PathBuf};

use ceiling_experiment::run::Study;
use ceiling_import::overrides::{ServerKeyError, is_left_to_scenario, with_overrides};
use ceiling_import::summary::{ImportSummary, saved_summary, timeline_name};
use ceiling_import::{Import, told_to_programs};
use ceiling_report::report::{Destination, Existing, FileType, OutputFile};
use ceiling_scenario::FilesIn;
use ceiling_scenario::document::Sources;

use super::PlanOptions;
use crate::cli::files::input::{as_written, overrides, read};
use crate::cli::files::reports::Report;
use crate::cli::files::writing::{OUT_DIRECTORY, unwritable};
use crate::cli::options::Changes;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::traces::imported::with_later_limits;
use crate::cli::traces::recordings::{ReadingOptions, all_files, failure};

/// The files of an imported scenario in the output directory.
const SCENARIO: &str = "plan.toml";
const TABLE: &str = "plan.csv";
const REPORT: &str = "plan_import.json";

/// A scenario, and what is known about its origin.
pub(super) struct System {
    pub(super) study: Study,
    pub(super) report: Option<ImportSummary>,
    pub(super) destination: Destination,
    /// The files and the notes of an import.
    pub(super) files: Vec<OutputFile>,
    pub(super) notes: Vec<String>,
}

impl System {
    pub(super) fn read(options: &PlanOptions, on_stage: &dyn Fn(&str)) -> Result<System, Failure> {
        let no_other_limits = options.no_other_limits.then(|| "origin.no_other_limits=true".to_owned());
        let set = no_other_limits.into_iter().chain(options.changes.set.iter().cloned()).collect();
        let changes = Changes { set, ..options.changes.clone() };
        let is_scenario =
            |path: &PathBuf| path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("toml"));
        match &options.files[..] {
            files if !files.iter().any(is_scenario) => {
                on_stage("reading the recording");
                System::imported(options, &changes)
            }
            [path] if options.reading == ReadingOptions::default() => {
                let study = as_written(read(path)?, &overrides(&changes)?, path)?;
                let study = with_later_limits(study, &stated(options, Import::default())?)?;
                let destination = destination(options, &study.base().scenario.name).with_inputs_of(&study);
                let inputs: Vec<PathBuf> = study.files.iter().map(|file| study.place(&file.name)).collect();
                check_outputs(options, &destination, &inputs)?;
                Ok(System {
                    report: saved_summary(&study),
                    study,
                    destination,
                    files: Vec::new(),
                    notes: Vec::new(),
                })
            }
            [_] => Err(Failure::usage(
                "`--as`, `--column`, `--zone` and `--anonymous` apply to recordings, not to a scenario",
            )
            .help("remove them")),
            _ => Err(Failure::usage("a plan takes either one scenario or the recordings of one system")
                .help("pass only the .toml file, or only the recordings")),
        }
    }

    fn imported(options: &PlanOptions, changes: &Changes) -> Result<System, Failure> {
        let import = with_overrides(stated(options, options.reading.import()?)?, &changes.set)
            .map_err(|error| Failure::usage(error).help(ServerKeyError::HELP))?;
        let name =
            if options.reading.is_anonymous() { "recording".to_owned() } else { name_of(&options.files[0]) };
        let inputs = all_files(&options.files)?;
        let destination = destination(options, &name)
            .with(SCENARIO, FileType::Scenario, Existing::Replaced)
            .with(TABLE, FileType::Requests, Existing::Replaced)
            .with(REPORT, FileType::ImportSummary, Existing::Replaced)
            .with(timeline_name(TABLE), FileType::Timeline, Existing::Replaced)
            .with_inputs(inputs.iter().chain(&options.queries).cloned());
        check_outputs(options, &destination, &inputs)?;
        let imported = import.run(&options.files, &[], TABLE).map_err(|error| failure(&error))?;
        let (report, summary) = (told_to_programs(&imported), ImportSummary::from(&imported));
        let timeline =
            imported.system.timeline(TABLE).map(|(name, bytes)| OutputFile { name, bytes: bytes.to_vec() });
        let scenario = imported.scenario;
        let sources = Sources::from_text("the imported scenario", &scenario.text);
        let overrides = overrides(changes)?;
        let overrides = overrides.iter().filter(|(_, text)| is_left_to_scenario(text, &scenario));
        let sources = overrides.fold(sources, |sources, (flag, text)| sources.with_flag(flag, text));
        let tables = FilesIn::new("").with_table(TABLE, scenario.table.as_bytes());
        let study = Study::with_files(sources, Path::new(&format!("{name}.toml")), tables)?;
        let written = [(SCENARIO, scenario.text), (TABLE, scenario.table), (REPORT, format!("{report:#}\n"))];
        let file =
            |(name, text): (&str, String)| OutputFile { name: name.to_owned(), bytes: text.into_bytes() };
        let files =
            written.into_iter().filter(|(_, text)| !text.is_empty()).map(file).chain(timeline).collect();
        let notes = [format!("{}: {}", imported.record.formats.join(", "), imported.record.counts())]
            .into_iter()
            .chain(imported.record.notes);
        Ok(System { study, report: Some(summary), destination, files, notes: notes.collect() })
    }
}

/// Adds what the options state about the system. In a plan, `--agents` is today's number.
fn stated(options: &PlanOptions, import: Import) -> Result<Import, Failure> {
    let agents =
        options.changes.agents.first().and_then(|count| NonZeroU32::new(u32::try_from(*count).ok()?));
    let import = agents.into_iter().try_fold(import, |import, count| import.with_limit("agents", count));
    options.stated.added_to(import.map_err(|error| failure(&error))?)
}

/// The name of a recording, without its extensions.
fn name_of(path: &Path) -> String {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    name.split('.').find(|part| !part.is_empty() && *part != "-").unwrap_or("recording").to_owned()
}

fn destination(options: &PlanOptions, name: &str) -> Destination {
    Destination::plan(
        options.out.clone().unwrap_or_else(|| Path::new("results").join(format!("{name}_plan"))),
    )
}

fn check_outputs(options: &PlanOptions, destination: &Destination, inputs: &[PathBuf]) -> Outcome {
    Report::Markdown.check(options.markdown.as_deref(), inputs)?;
    Report::Junit.check(options.junit.as_deref(), inputs)?;
    destination.check().map_err(|error| unwritable(&error, OUT_DIRECTORY))
}
