//! Divides the overrides of a plan between the import of its recording and the imported scenario.

use crate::import::Import;
use crate::scenario::ImportedScenario;

/// The keys of this table describe a measured server, and are no keys of a scenario.
const SERVER: &str = "server.";

/// An override of `server` with an unknown key or an invalid value.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("`--set {0}` does not describe a measured server")]
pub struct ServerKeyError(String);

impl ServerKeyError {
    /// What to write instead.
    pub const HELP: &str = "set `server.replicas`, `server.kv_tokens` or `server.max_running` to a whole number; \
                            `model.server.KEY` changes the fitted server";
}

/// Adds to `import` those of the `overrides` that say how the system was while it was recorded. The recording may have
/// met such a limit, so the import removes the waits for it.
///
/// # Errors
/// If an override of `server` is invalid. The scenario reports the errors of all others.
pub fn with_overrides(mut import: Import, overrides: &[String]) -> Result<Import, ServerKeyError> {
    for (key, value) in overrides.iter().map(|assignment| split(assignment)) {
        match import.clone().with_setting(key, value) {
            Ok(stated) if !key.starts_with("model.server.") => import = stated,
            Err(_) if key.starts_with(SERVER) => return Err(ServerKeyError(key.to_owned())),
            _ => (),
        }
    }
    Ok(import)
}

/// Whether an override that the import got through [`with_overrides`] must still be applied to its `scenario`. The
/// import has written the keys of the client for each model.
pub fn is_left_to_scenario(assignment: &str, scenario: &ImportedScenario) -> bool {
    let (key, value) = split(assignment);
    let is_of_client =
        Import::client_key(key).is_some() && Import::default().with_setting(key, value).is_ok();
    !(key.starts_with(SERVER) || is_of_client && scenario.text.contains("[[model]]"))
}

/// The key and the value. Both are empty if there is no `=`.
fn split(assignment: &str) -> (&str, &str) {
    let (key, value) = assignment.split_once('=').unwrap_or_default();
    (key.trim(), value)
}
