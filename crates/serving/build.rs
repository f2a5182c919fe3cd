//! Passes the hash of the sources that determine the results of a run to dependent crates.

fn main() {
    ceiling_source_hash::SourceHash::of_dependencies().with_sources("src", &["src/fit"]).export();
}
