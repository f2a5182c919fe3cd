//! Page: results as one HTML file that works without a network, with the simulator in it.
//!
//! The page gets the tables of results as their files have them. The simulator in it is this library as WebAssembly:
//! [`answer`] is what it calls.

#[cfg(feature = "files")]
mod html;
mod numbers;
mod question;
mod replay;
mod shown;

#[cfg(feature = "files")]
pub use html::Page;
pub use question::answer;
pub use shown::Shown;
