//! Writes the tables of a scenario as TOML.
//!
//! serde compiles the code of every type once for each serializer, and `toml` has several. With the serializer's type
//! erased, they share one copy. Other crates call the methods of [`ScenarioFile`](crate::ScenarioFile), or they would compile their own.

use erased_serde::Serialize;
use toml::Table;

/// Returns `None` if TOML cannot hold `value`.
pub fn table(value: &dyn Serialize) -> Option<Table> {
    Table::try_from(value).ok()
}
