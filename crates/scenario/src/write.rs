//! Writes the tables of a scenario as TOML.
//!
//! serde compiles the code of every type once for each serializer, and `toml` has several. With the serializer's type
//! erased, they share one copy. Other crates call the methods of [`ScenarioFile`], or they would compile their own.

use erased_serde::Serialize;
use toml::Table;

use super::file::ScenarioFile;

impl ScenarioFile {
    /// The file as a TOML table, with its keys in alphabetical order.
    pub fn to_table(&self) -> Table {
        table(self).expect("a parsed scenario serializes to TOML")
    }

    /// The file as TOML text, with its keys in the order of their declaration.
    pub fn to_toml(&self) -> String {
        toml::to_string(self as &dyn Serialize).expect("a parsed scenario serializes to TOML")
    }
}

/// Returns `None` if TOML cannot hold `value`.
pub fn table(value: &dyn Serialize) -> Option<Table> {
    Table::try_from(value).ok()
}
