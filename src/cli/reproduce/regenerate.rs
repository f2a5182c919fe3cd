//! Regenerates the files of a result directory, including the printed table and the hashes of the runs if it has them.

use ceiling_answer::session::RunSettings;
use ceiling_experiment::run::RunCache;
use ceiling_report::outputs;
use ceiling_report::report::{
    CeilingStudy, Destination, OutputFile, SweepStudy, ceiling_table, coverage_table, overview,
};

use super::run_hashes::{self, RUN_HASHES};
use super::saved::{Kind, SavedResults};
use crate::cli::files::input::Input;
use crate::cli::machine::clock::memory_bytes_max;
use crate::cli::self_check::coverage::{coverage_files, searches};
use crate::cli::terminal::exit::Failure;
use crate::cli::terminal::failures::{failed, failed_in};
use crate::cli::terminal::progress::Progress;

/// The file that holds a copy of the printed table.
const TABLE: &str = "table.txt";

/// Whether a file is identical on every machine. PNG charts are not, but their SVG versions are compared.
pub(super) fn is_compared(name: &str) -> bool {
    name != "timing.csv" && !name.ends_with(".png")
}

/// The files that [`files`] may return.
pub(super) fn destination(saved: &SavedResults, input: &Input) -> Destination {
    let mut names = match saved.kind {
        Kind::Runs => outputs::run_names(&input.loaded, false),
        Kind::Ceilings => outputs::ceiling_names(false),
        Kind::Coverage => vec![saved.kind.table().to_owned()],
    };
    names.push(TABLE.to_owned());
    names.extend(saved.has_run_hashes().then(|| RUN_HASHES.to_owned()));
    Destination::results(&saved.directory, names).with_inputs_of(input)
}

/// Reruns the command that wrote a result directory, and returns its files.
pub(super) fn files(
    saved: &SavedResults,
    input: &Input,
    cache: Option<&dyn RunCache>,
    progress: &Progress,
) -> Result<Vec<OutputFile>, Failure> {
    let session = progress.session(input).with_cache(cache);
    let (mut files, table) = match saved.kind {
        Kind::Runs => {
            let runs =
                session.run(&RunSettings::default()).map_err(|error| failed_in(&input.loaded, error))?;
            let study = SweepStudy::new(&input.loaded, &runs);
            let files =
                outputs::run_files(input, &study, None, memory_bytes_max(), 1).map_err(Failure::internal)?;
            let overview =
                (!study.is_swept() && study.first().has_overview()).then(|| overview(&study) + "\n");
            (files.0, overview.unwrap_or_default() + study.table())
        }
        Kind::Ceilings => {
            let found = session.find(input.base(), &saved.find_request(input));
            let study = CeilingStudy::new(input.base(), found.map_err(|error| failed(&error, ""))?);
            (outputs::ceiling_files(input, &study).map_err(Failure::internal)?, ceiling_table(&study))
        }
        Kind::Coverage => {
            let before = super::table::Table::read(&saved.directory.join(saved.kind.table()))?;
            let scenario = &input.base().scenario;
            let was_searched = |topology: &usize| {
                let name = &scenario.topologies[*topology].name;
                before.rows().any(|row| row.field("topology") == name)
            };
            let topologies: Vec<usize> = (0..scenario.topologies.len()).filter(was_searched).collect();
            let seed_count = before.rows().count() / topologies.len().max(1);
            let coverages =
                searches(scenario, &topologies, seed_count as u64, &session.execution(), progress)?;
            (coverage_files(&coverages, input), coverage_table(&coverages))
        }
    };
    if saved.directory.join(TABLE).exists() {
        files.push(OutputFile { name: TABLE.to_owned(), bytes: table.to_string().into_bytes() });
    }
    if saved.has_run_hashes() {
        let runs = files.iter().find(|file| file.name == saved.kind.table());
        let text = runs.and_then(|runs| run_hashes::file(&runs.bytes)).expect("`run` writes a table of runs");
        files.push(OutputFile { name: RUN_HASHES.to_owned(), bytes: text.into_bytes() });
    }
    Ok(files)
}
