//! Adds each `--require` of `ceiling run` to the scenario's `require`.
//!
//! A requirement must hold in every queue and period. An undecided one fails, unless its mean holds and only replicates are
//! lacking.

use std::path::Path;

use ceiling_study::run::topologies_named;
use toml::Value;

use super::RunOptions;
use crate::cli::files::input::Input;
use crate::cli::terminal::exit::Failure;

/// Loads the scenario of `input` again, with the requirements of `options`.
pub(super) fn with_requirements(input: Input, path: &Path, options: &RunOptions) -> Result<Input, Failure> {
    if options.require.is_empty() {
        return Ok(input);
    }
    let loaded = input.base();
    let mut chosen = topologies_named(&loaded.scenario, &options.topology)?;
    chosen.retain(|_| !options.topology.is_empty());
    let names: Vec<&str> = chosen.iter().map(|index| loaded.file.topology[*index].name.as_str()).collect();
    let mut all = loaded.file.require.clone();
    for text in &options.require {
        all.extend(loaded.requirement_entries(text, &names).map_err(|error| {
            Failure::usage(format!("--require {text:?}: {}", error.message()))
                .help(error.help_text().unwrap_or_default())
        })?);
    }
    let sources = input.sources().clone().with_flag("--require ", &format!("require={}", Value::from(all)));
    Ok(Input::from_sources(sources, path)?)
}
