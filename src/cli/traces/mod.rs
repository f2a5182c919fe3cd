//! The trace tools: `ceiling record`, `probe`, `import` and `plan`.

pub(super) mod import;
pub(super) mod imported;
pub(super) mod plan;
pub(super) mod probe;
pub(super) mod record;
pub(super) mod recordings;
