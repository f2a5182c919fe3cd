//! Keys that have a standard spelling in addition to their spelling in version 0.1.0.
//!
//! Both spellings are accepted everywhere. Resolved scenarios keep the old one, because programs read them and
//! manifests hash them.

/// A key with two spellings. Its field has the matching `rename` and `alias` attributes.
#[derive(Clone, Copy, Debug)]
pub struct Spelling {
    /// The spelling that the manual uses.
    pub standard: &'static str,
    /// The spelling of version 0.1.0.
    pub old: &'static str,
    /// The keys of the tables that have this key.
    tables: &'static [&'static str],
}

impl Spelling {
    /// Every key with two spellings.
    pub const ALL: [Spelling; 6] = [
        Spelling { standard: "requirements", old: "limits", tables: &["ceiling"] },
        Spelling {
            standard: "queue_capacity",
            old: "queue_places",
            tables: &["provider", "hub", "shared_store"],
        },
        Spelling { standard: "max_attempts", old: "tries", tables: &["retry"] },
        Spelling { standard: "duration", old: "lasts", tables: &["phase", "fault"] },
        Spelling { standard: "max_delay", old: "longest", tables: &["retry", "poll"] },
        Spelling { standard: "max_tokens", old: "longest", tables: &["history", "supervisor"] },
    ];

    /// The spellings of `key`, if it has two in the table whose own key is `table`.
    pub fn of(table: &str, key: &str) -> Option<Spelling> {
        Self::named(key).find(|spelling| spelling.tables.contains(&table))
    }

    /// Returns a dotted path with its last key in the standard spelling.
    pub fn standard_path(path: &str) -> String {
        let Some((tables, key)) = path.rsplit_once('.') else { return path.to_owned() };
        // The name of a list's element can stand between the table's key and the last key.
        let spelling = tables.rsplit('.').take(2).find_map(|table| Spelling::of(table, key));
        format!("{tables}.{}", spelling.map_or(key, |spelling| spelling.standard))
    }

    /// The entries that have `key` as either spelling, in any table.
    pub fn named(key: &str) -> impl Iterator<Item = Spelling> {
        Self::ALL.into_iter().filter(move |spelling| spelling.standard == key || spelling.old == key)
    }
}
