//! `ceiling schema`: the JSON Schema of scenario files.

use ceiling_scenario::ScenarioFile;
use ceiling_scenario::migrate::add_old_spellings;
use schemars::generate::SchemaSettings;
use serde_json::Value;

use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::print;

pub(in crate::cli) fn schema() -> Outcome {
    print(&schema_text()?)
}

/// The schema as draft-07, which all TOML language servers understand.
pub(super) fn schema_text() -> Result<String, Failure> {
    let mut schema = standard_schema();
    add_old_spellings(&mut schema);
    let text = serde_json::to_string_pretty(&schema);
    Ok(text.map_err(|error| Failure::internal(format!("cannot serialize the schema: {error}")))? + "\n")
}

/// The schema with each key in only its standard spelling.
pub(super) fn standard_schema() -> Value {
    SchemaSettings::draft07().into_generator().into_root_schema_for::<ScenarioFile>().to_value()
}
