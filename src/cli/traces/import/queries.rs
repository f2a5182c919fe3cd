//! `ceiling import` for embedded queries: writes the fitted scenario, its summary, and pairs to judge.

use std::path::{Path, PathBuf};

use ceiling_import::queries::{QueryImport, has_only_unjudged_pairs};
use ceiling_import::summary::companion_path;
use ceiling_numbers::counted;
use ceiling_wording::document::Document;

use super::{ImportOptions, command, write_files};
use crate::cli::files::overwrite::{FileType, is_same_file};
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
    let [summary, pairs] = ["import.json", "pairs.csv"].map(|name| companion_path(&options.out, name));
    let mut inputs = all_files(&options.files)?;
    inputs.extend(options.judged.clone());
    let is_input = |path: &Path| inputs.iter().any(|input| is_same_file(path, input));
    if let Some(path) = [&options.out, &summary].into_iter().find(|path| is_input(path)) {
        let message = format!("the output would overwrite the input file {}", path.display());
        return Err(Failure::usage(message).help("choose another name with `--out FILE`"));
    }
    if !options.force {
        if options.out.exists() {
            return Err(Failure::input_output(format!("{} already exists", options.out.display()))
                .help("choose another path with `--out FILE`, or overwrite it with `--force`"));
        }
        FileType::ImportSummary.check(&summary, "--out")?;
    }
    let fitted = import.run(&options.files, options.judged.as_deref()).map_err(|error| failure(&error))?;
    let mut files = vec![(summary, format!("{:#}\n", fitted.json()).into_bytes())];
    let pair_count = if fitted.needs_judgements() { fitted.pairs().len() } else { 0 };
    let mut next = Document::gap() + "next:" + command(&format!("run {}", shell_quote::path(&options.out)));
    if pair_count > 0 {
        // Even `--force` does not discard judgements, which are a person's work.
        if !pairs.exists() || options.force && has_only_unjudged_pairs(&pairs) {
            let table = fitted.pairs_table(!options.reading.is_anonymous());
            files.push((pairs.clone(), table.into_bytes()));
            next += how_to_judge(options, &pairs, pair_count);
        } else {
            eprint_text(format_args!(
                "warning: {} already exists, so no pairs are written. Read its judgements with `--judged`, or remove it",
                pairs.display()
            ));
        }
    }
    write_files(files, &options.out, &fitted.scenario(), &[])?;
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
