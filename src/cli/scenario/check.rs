//! `ceiling check`: validates scenarios without running them.

use std::path::PathBuf;

use ceiling_numbers::counted_ungrouped;
use ceiling_scenario::{Loaded, StatementKind};
use ceiling_study::answer::gap_of_threshold;
use ceiling_study::run::SweepPlan;
use ceiling_wording::gaps::warning;
use ceiling_wording::phrases::unmeasurable;
use ceiling_wording::terms::Terms;
use clap::Args;

use crate::cli::files::input::{Input, load_each};
use crate::cli::files::notes::{note_trace_issues, warn_of_unused_keys};
use crate::cli::options::Changes;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, eprint_text, print};

/// Options of `check`.
#[derive(Args, Debug)]
pub(in crate::cli) struct CheckOptions {
    /// Scenario files.
    #[arg(required = true, value_name = "SCENARIO")]
    pub(in crate::cli) scenarios: Vec<PathBuf>,
    #[command(flatten)]
    pub(in crate::cli) changes: Changes,
}

/// Validates every scenario, and reports the errors in all of them.
pub(in crate::cli) fn check(options: &CheckOptions) -> Outcome {
    load_each(&options.scenarios, &options.changes, &[], |path, input| {
        note_trace_issues(&input);
        warn_of_unused_keys(input.unread_keys());
        if let Some(gap) = gap_of_threshold(&input.loaded.base().scenario) {
            eprint(warning(&gap, &Terms::default()));
        }
        warn_of_unmeasurable_requirements(&input);
        print(&format!("{}: valid, {}\n", path.display(), run_count_text(&input)?))
    })
}

fn warn_of_unmeasurable_requirements(input: &Input) {
    let Loaded { scenario, statements, .. } = input.loaded.base();
    let required = statements.iter().filter_map(|statement| statement.limit(scenario));
    for limit in scenario.ceiling.limits.iter().cloned().chain(required) {
        if let Some(lack) = scenario.lack_for(&limit) {
            eprint_text(format_args!("warning: {}", unmeasurable(&limit, lack)));
        }
    }
}

/// The number of cells, replicates and runs of a scenario, as text.
fn run_count_text(input: &Input) -> Result<String, Failure> {
    let loaded = &input.loaded;
    let plan = SweepPlan::new(loaded, &[])?;
    let scenario = &loaded.base().scenario;
    let (topologies, sizes) = (scenario.topologies.len(), scenario.agent_counts.len());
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
    let statements = &input.loaded.base().statements;
    let count = |kind| statements.iter().filter(|statement| statement.kind == kind).count();
    let expectations = Some(count(StatementKind::Expectation)).filter(|count| *count > 0);
    let claims = Some(count(StatementKind::Claim)).filter(|count| *count > 0);
    let parts = [
        expectations.map(|count| counted_ungrouped(count, "expectation")),
        claims.map(|count| counted_ungrouped(count, "claim")),
    ];
    parts.into_iter().flatten().map(|part| format!(", {part}")).collect()
}
