//! Computes the source hash of the run cache: the simulator crates, and the files here that store and start runs.

/// The packages that compute results, or the random numbers and bytes behind them.
const PACKAGES: [&str; 12] = [
    "chacha20",
    "csv",
    "csv-core",
    "jiff",
    "jiff-core",
    "libm",
    "minicbor",
    "postcard",
    "rand",
    "rand_chacha",
    "rand_core",
    "sha2",
];

fn main() {
    ceiling_source_hash::SourceHash::of_dependencies()
        .with_sources("src/run/encoding.rs", &[])
        .with_sources("src/run/run_cache.rs", &[])
        .with_sources("src/run/start.rs", &[])
        .with_locked_versions(&PACKAGES)
        .set_variable("CEILING_SOURCES_BLAKE3");
}
