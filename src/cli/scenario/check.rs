//! `ceiling check`: validates scenarios, and says back what it has understood of a single one.

use std::path::PathBuf;

use ceiling_answer::answer::gap_of_threshold;
use ceiling_answer::basis::unread_keys;
use ceiling_answer::session::ReadBack;
use ceiling_experiment::run::SweepPlan;
use ceiling_numbers::counted_ungrouped;
use ceiling_scenario::{CheckKind, Lack, Loaded};
use ceiling_wording::basis::without_effect;
use ceiling_wording::gaps::warning;
use ceiling_wording::phrases::unmeasurable;
use ceiling_wording::read_back::{ReadBackRecord, rows};
use ceiling_wording::terms::Terms;
use clap::{Args, ValueEnum};
use serde_json::{Value, json};

use crate::cli::files::input::{Input, load_each, load_to_run};
use crate::cli::files::notes::{note_trace_issues, warn_of_unused_keys};
use crate::cli::options::Changes;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, eprint_text, print, print_document};

/// Options of `check`.
#[derive(Args, Debug)]
pub(in crate::cli) struct CheckOptions {
    /// Scenario files.
    #[arg(required = true, value_name = "SCENARIO")]
    pub(in crate::cli) scenarios: Vec<PathBuf>,
    #[command(flatten)]
    pub(in crate::cli) changes: Changes,
    /// The format of stdout. `json` also has the errors and warnings.
    #[arg(long, value_enum, default_value = "table")]
    format: CheckFormat,
    /// Only validate, and do not simulate a request.
    #[arg(short, long)]
    quiet: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum CheckFormat {
    Table,
    Json,
}

/// Validates every scenario, and reports the errors in all of them.
pub(in crate::cli) fn check(options: &CheckOptions) -> Outcome {
    if options.format == CheckFormat::Json {
        return check_as_json(options);
    }
    load_each(&options.scenarios, &options.changes, &[], |path, input| {
        note_trace_issues(&input);
        warn_of_unused_keys(unread_keys(&input));
        threshold_warning(&input).into_iter().for_each(eprint);
        for text in unmeasurable_requirements(&input) {
            eprint_text(format_args!("warning: {text}"));
        }
        print(&format!("{}: valid, {}\n", path.display(), run_count_text(&input)?))?;
        let Some(all) = read_back(options, &input) else { return Ok(()) };
        let of_sweep = combination(&input).map(|values| format!("  This describes the sweep at {values}.\n"));
        print_document(&(rows(&input.base().scenario, &all) + of_sweep.unwrap_or_default()))
    })
}

/// Has the exit code of the last scenario that is invalid.
fn check_as_json(options: &CheckOptions) -> Outcome {
    let mut outcome = Ok(());
    let mut records = Vec::new();
    for path in &options.scenarios {
        let mut record = json!({
            "file": path.display().to_string(),
            "valid": false,
            "errors": [],
            "warnings": [],
            "runs": null,
            "combination": null,
            "topologies": [],
        });
        let described =
            load_to_run(path, &options.changes, &[]).and_then(|input| describe(options, &input, &mut record));
        if let Err(failure) = described {
            let (errors, silent) = failure.into_records();
            record["errors"] = json!(errors);
            outcome = Err(silent);
        }
        records.push(record);
    }
    print(&format!("{:#}\n", json!({ "valid": outcome.is_ok(), "scenarios": records })))?;
    outcome
}

fn describe(options: &CheckOptions, input: &Input, record: &mut Value) -> Outcome {
    let scenario = &input.base().scenario;
    note_trace_issues(input);
    record["runs"] =
        (SweepPlan::new(&input.loaded, &[])?.cell_count() * scenario.replicate_count as usize).into();
    record["valid"] = true.into();
    let unused = unread_keys(input).into_iter().map(|key| without_effect(&key));
    record["warnings"] =
        unused.chain(threshold_warning(input)).chain(unmeasurable_requirements(input)).collect();
    record["combination"] = combination(input).into();
    let all = read_back(options, input).unwrap_or_default();
    record["topologies"] = all.iter().map(|one| json!(ReadBackRecord::of(scenario, one))).collect();
    Ok(())
}

fn read_back(options: &CheckOptions, input: &Input) -> Option<Vec<ReadBack>> {
    (options.scenarios.len() == 1 && !options.quiet).then(|| ReadBack::all(input))
}

fn combination(input: &Input) -> Option<String> {
    (!input.loaded.axes().is_empty()).then(|| input.loaded.short_words(0))
}

fn threshold_warning(input: &Input) -> Option<String> {
    Some(warning(&gap_of_threshold(&input.base().scenario)?, &Terms::default()))
}

fn unmeasurable_requirements(input: &Input) -> Vec<String> {
    let Loaded { scenario, checks, .. } = input.base();
    let required = checks.iter().filter_map(|check| check.limit(scenario));
    let limits = &scenario.ceiling.limits;
    let further = required.filter(|one| !limits.iter().any(|limit| limit.is_equivalent(one)));
    let all = limits.iter().cloned().chain(further);
    all.filter_map(|limit| Some(unmeasurable(&limit, Lack::of(scenario, &limit)?))).collect()
}

/// The number of cells, replicates and runs of a scenario, as text.
fn run_count_text(input: &Input) -> Result<String, Failure> {
    let loaded = &input.loaded;
    let plan = SweepPlan::new(loaded, &[])?;
    let scenario = &loaded.base().scenario;
    let (topologies, sizes) = (scenario.topologies.len(), scenario.agents.of_cells().len());
    let replicates = scenario.replicate_count as usize;
    let combinations = match loaded.axes() {
        [] => None,
        [_] => Some("value"),
        _ => Some("combination"),
    };
    let count = loaded.combination_count_unfiltered();
    let mut parts: Vec<String> =
        combinations.map(|noun| counted_ungrouped(count, noun)).into_iter().collect();
    parts.push(counted_ungrouped(topologies, "topology"));
    parts.push(counted_ungrouped(sizes, "agent count"));
    let skipped = match plan.left_out_count() {
        0 => String::new(),
        count => format!(" − {}", counted_ungrouped(count, "skipped cell")),
    };
    let runs = counted_ungrouped(plan.cell_count() * replicates, "run");
    let (cells, replicates) = (parts.join(" × "), counted_ungrouped(replicates, "replicate"));
    Ok(match skipped.as_str() {
        "" => format!("{cells} × {replicates} = {runs}{}", check_counts_text(input)),
        skipped => format!("({cells}{skipped}) × {replicates} = {runs}{}", check_counts_text(input)),
    })
}

/// The number of expectations and claims, as text; empty if there are none.
fn check_counts_text(input: &Input) -> String {
    let checks = &input.loaded.base().checks;
    let count = |kind| checks.iter().filter(|check| check.kind == kind).count();
    let expectations = Some(count(CheckKind::Expectation)).filter(|count| *count > 0);
    let claims = Some(count(CheckKind::Claim)).filter(|count| *count > 0);
    let parts = [
        expectations.map(|count| counted_ungrouped(count, "expectation")),
        claims.map(|count| counted_ungrouped(count, "claim")),
    ];
    parts.into_iter().flatten().map(|part| format!(", {part}")).collect()
}
