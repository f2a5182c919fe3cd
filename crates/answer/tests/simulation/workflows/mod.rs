//! Multi-step workflows under the different coordination strategies.

mod context;
mod debates;
mod event_spine;
mod exact;
mod gates;
mod log_replay;
mod polling;
mod rework;
mod same_workload;
mod validation;

/// Makes messages free, so that each test sets only the costs that it needs.
const FREE: &str = "agent = { send = \"0 s\", handle = \"0 s\" }\n";

/// Checks a result against a value calculated by hand, allowing for rounding.
#[track_caller]
fn assert_close(found: f64, expected: f64) {
    assert!((found - expected).abs() < 1e-6, "expected {expected}, found {found}");
}
