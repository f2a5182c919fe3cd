//! `find --knob` with prices: finds the cheapest of several ways to meet the requirements.
//!
//! Each knob gets a search of its own, with the others unchanged. Then all knobs change together.

mod argument;
mod choices;
mod report;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use ceiling_report::report::CeilingStudy;
use ceiling_wording::document::Document;

use self::argument::KnobArgument;
use self::choices::{Choices, Need};
use super::files::write_files;
use super::{FindOptions, destinations, load_input, search, suffix};
use crate::cli::files::input::Input;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::options::Format;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::failed;
use crate::cli::terminal::output::{eprint, print_document};
use crate::cli::terminal::progress::Progress;

/// What the searches have found so far.
#[derive(Default)]
struct Comparison {
    /// The choices of each topology, by the name under which it is printed.
    choices: BTreeMap<String, Choices>,
    /// A line for each search in which the work fails.
    failures: String,
}

/// Searches the knobs, and prints them in the order of their cost.
pub(super) fn find(options: &FindOptions, interrupt: &Interrupt) -> Outcome {
    let knobs: Vec<_> =
        options.knob.iter().map(|text| KnobArgument::parse(text)).collect::<Result<_, _>>()?;
    if options.format != Format::Table {
        let message = "a comparison of priced knobs can only be printed as a table";
        let help = "omit `--format`, and read ceilings.csv in each knob's directory";
        return Err(Failure::usage(message).help(help));
    }

    // A directory that cannot be written is an error before any search.
    let directory = options.out.clone().unwrap_or_else(|| default_directory(options));
    let input = load_input(options)?.0.study;
    for index in 0..knobs.len() {
        destinations(&input, &directory_of_knob(&directory, index), options, interrupt)?;
    }

    let mut comparison = Comparison::default();
    for (index, knob) in knobs.iter().enumerate() {
        let out = Some(directory_of_knob(&directory, index));
        let alone = FindOptions { knob: vec![knob.range.clone()], out, ..options.clone() };
        let is_last_of_several = index > 0 && index + 1 == knobs.len();
        search(&alone, interrupt, |study, input, destination, sweep_label| {
            comparison.add_knob(knob, study, sweep_label)?;
            if is_last_of_several {
                let progress = Arc::new(Progress::of_search(options.quiet, options.jobs));
                interrupt.set_work(&progress, destination.directory());
                comparison.combine_knobs(study, input, sweep_label, &progress)?;
                progress.finish();
            }
            write_files(study, input, destination, sweep_label, interrupt).map(drop)
        })?;
    }

    print_document(&(Document::from(comparison.failures) + report::document(&comparison.choices)))?;
    if !options.quiet {
        eprint(format_args!("wrote one directory per knob to {}", directory.display()));
    }
    Ok(())
}

impl Comparison {
    /// Adds what each topology needs of one knob.
    fn add_knob(&mut self, knob: &KnobArgument, study: &CeilingStudy<'_>, sweep_label: &str) -> Outcome {
        let knob = knob.in_scenario(study.loaded)?;
        for row in study.searches() {
            let name = name_of(study, row.topology, sweep_label);
            self.failures.extend(study.failure(row).map(|failure| format!("{name}: {failure}\n")));
            self.choices.entry(name).or_default().alone.push(Need::of(knob.clone(), row.found()));
        }
        Ok(())
    }

    /// Changes all knobs together, in each topology that no single knob brings within the requirements at no cost.
    fn combine_knobs(
        &mut self,
        study: &CeilingStudy<'_>,
        input: &Input,
        sweep_label: &str,
        progress: &Arc<Progress>,
    ) -> Outcome {
        for row in study.searches() {
            let choices = self.choices.entry(name_of(study, row.topology, sweep_label)).or_default();
            if choices.least_cost_alone() == 0.0 {
                continue;
            }
            let found =
                progress.session(input).cheapest_combination(study.loaded, row.topology, &choices.knobs());
            choices.together = found.map_err(|error| failed(&error, ""))?;
        }
        Ok(())
    }
}

/// The name of a topology, with the values of its axes if the scenario has a sweep.
fn name_of(study: &CeilingStudy<'_>, topology: usize, sweep_label: &str) -> String {
    let name = &study.loaded.scenario.topologies[topology].name;
    if sweep_label.is_empty() { name.clone() } else { format!("{name} ({sweep_label})") }
}

fn default_directory(options: &FindOptions) -> PathBuf {
    let name = options.scenario.file_stem().unwrap_or_default().to_string_lossy();
    Path::new("results").join(format!("{name}_{}", suffix(options)))
}

/// The directories of the knobs are numbered from 1.
fn directory_of_knob(directory: &Path, index: usize) -> PathBuf {
    directory.join((index + 1).to_string())
}
