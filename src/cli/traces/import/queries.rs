//! `ceiling import` for embedded queries: writes the fitted scenario, its summary, and pairs to judge.

use std::path::{Path, PathBuf};

use ceiling_import::queries::{QueryImport, has_only_unjudged_pairs};
use ceiling_import::summary::companion_path;
use ceiling_numbers::counted;
use ceiling_report::report::{Existing, FileType, OutputFile};
use ceiling_wording::document::Document;

use super::destination::{SUMMARY, companion_name, import_destination, with_descriptions};
use super::{ImportOptions, OUT_FILE, command};
use crate::cli::files::writing::{unwritable, write};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint_text, print_document};
use crate::cli::terminal::shell_quote;
use crate::cli::traces::recordings::{all_files, failure};

/// Fits the queries, and writes the scenario and its companion files.
pub(super) fn import(options: &ImportOptions, import: &QueryImport) -> Outcome {
    if !options.holdout_file.is_empty() || !options.set.is_empty() {
        return Err(Failure::usage("`--holdout-file` and `--set` apply to recordings, not to queries")
            .help("remove them, and edit the scenario instead"));
    }
    let pairs = companion_path(&options.out, "pairs.csv");
    let destination = import_destination(&options.out, None, options.force);
    let destination = with_descriptions(destination, &options.out, false)
        .with_inputs(all_files(&options.files)?)
        .with_inputs(options.judged.clone());
    destination.check().map_err(|error| unwritable(&error, OUT_FILE))?;
    let fitted = import.run(&options.files, options.judged.as_deref()).map_err(|error| failure(&error))?;
    let mut files = vec![
        OutputFile::at(&options.out, fitted.scenario()),
        OutputFile::new(companion_name(&options.out, SUMMARY), format!("{:#}\n", fitted.json())),
    ];
    let pair_count = if fitted.needs_judgements() { fitted.pairs().len() } else { 0 };
    let mut next = Document::gap() + "next:" + command(&format!("run {}", shell_quote::path(&options.out)));
    if pair_count > 0 {
        // Even `--force` does not discard judgements, which are a person's work.
        let is_unjudged = || FileType::Pairs.is_recognized_at(&pairs) && has_only_unjudged_pairs(&pairs);
        if !pairs.exists() || options.force && is_unjudged() {
            let table = fitted.pairs_table(!options.reading.is_anonymous());
            files.push(OutputFile::at(&pairs, table));
            next += how_to_judge(options, &pairs, pair_count);
        } else {
            eprint_text(format_args!(
                "warning: {} already exists, so no pairs are written. Read its judgements with `--judged`, or remove it",
                pairs.display()
            ));
        }
    }
    let destination = destination.with(
        companion_name(&options.out, "pairs.csv"),
        FileType::Pairs,
        Existing::replaced_if(options.force),
    );
    write(&destination, &files, OUT_FILE)?;
    print_document(&(fitted.text() + next))
}

fn how_to_judge(options: &ImportOptions, pairs: &Path, count: usize) -> Document {
    let files = options.files.iter().map(PathBuf::as_path).map(shell_quote::path);
    let words: Vec<String> =
        files.map(|file| file.to_string()).chain(options.reading.query_arguments()).collect();
    let (pairs, out) = (shell_quote::path(pairs), shell_quote::path(&options.out));
    let request = format!(
        "to estimate the wrong hits, write yes or no under `same_answer` for the {} in {pairs}, and then run:",
        counted(count, "pair"),
    );
    Document::from(request)
        + command(&format!("import {} --judged {pairs} --out {out} --force", words.join(" ")))
}
