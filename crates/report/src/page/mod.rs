//! A single HTML file that shows results, embeds the simulator, and works offline.
//!
//! The page receives the result tables as CSV text. The embedded simulator is this library compiled to WebAssembly, and
//! [`answer`] is its entry point.

#[cfg(feature = "files")]
mod html;
#[cfg(feature = "files")]
mod plan;
mod question;
mod replay;
mod shown;
mod sliders;

#[cfg(feature = "files")]
pub use html::Page;
#[cfg(feature = "files")]
pub use plan::plan_html;
pub use question::answer;
pub use shown::Shown;
