//! A single HTML file that shows results, embeds the simulator, and works offline.
//!
//! The page receives the result tables as CSV text. The embedded simulator is this library compiled to WebAssembly, and
//! [`answer`] is its entry point.
//!
//! Stored and new results are the same tables, which a test compares byte by byte. The assets are committed, so
//! installing needs neither npm nor a WebAssembly toolchain. `web/build` rebuilds them. The committed simulator is that
//! of the last release, so the page compares it with its results before it uses it (`web/src/agreement`).

mod animation;
#[cfg(feature = "files")]
mod contents;
#[cfg(feature = "files")]
mod html;
#[cfg(feature = "files")]
mod links;
mod plan;
pub(crate) mod question;
mod shown;
mod sliders;
mod vocabulary;

#[cfg(feature = "files")]
pub use html::Page;
#[cfg(feature = "files")]
pub use plan::plan_html;
pub use question::{Host, answer, answer_with};
pub use shown::Shown;
