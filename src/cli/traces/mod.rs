//! The trace tools: `ceiling record`, `probe`, `import` and `plan`.

pub(super) mod import;
pub(super) mod imported;
pub(super) mod plan;
#[cfg_attr(windows, path = "probe/windows.rs")]
pub(super) mod probe;
#[cfg_attr(windows, path = "record/windows.rs")]
pub(super) mod record;
pub(super) mod recordings;
