//! Generates durations in scenario syntax.

use proptest::prelude::*;

/// Generates a distribution with a mean of `mean_ms` milliseconds.
pub fn duration(mean_ms: u32) -> impl Strategy<Value = String> {
    prop_oneof![
        Just(format!("\"{mean_ms} ms\"")),
        Just(format!("{{ exponential = {{ mean = \"{mean_ms} ms\" }} }}")),
        Just(format!("{{ lognormal = {{ mean = \"{mean_ms} ms\", cv = 1.25 }} }}")),
        Just(format!("{{ hyperexponential = {{ mean = \"{mean_ms} ms\", cv = 2 }} }}")),
        Just(format!("{{ gamma = {{ mean = \"{mean_ms} ms\", cv = 0.5 }} }}")),
    ]
}

/// Generates either zero or a distribution with a mean of `mean_ms` milliseconds.
pub fn duration_or_none(mean_ms: u32) -> impl Strategy<Value = String> {
    prop_oneof![1 => Just(String::from("\"0 s\"")), 2 => duration(mean_ms)]
}
