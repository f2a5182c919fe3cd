//! The scene on which charts are laid out, and the drawing elements that all chart types use.

pub(crate) mod caption;
pub(crate) mod dash;
pub(crate) mod font;
pub(crate) mod frame;
pub(crate) mod hatching;
pub(crate) mod legend;
pub(crate) mod markers;
pub(crate) mod panel_frame;
pub(crate) mod panel_title;
pub(crate) mod placement;
pub(crate) mod scene;
pub(crate) mod spread;
pub(crate) mod strokes;
pub(crate) mod theme;
pub(crate) mod typography;
