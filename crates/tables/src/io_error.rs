//! Words the operating system's errors.

use std::io;

/// The operating system's message for an error, in lowercase and without the error number.
pub fn reason(error: &io::Error) -> String {
    let text = error.to_string();
    let message = text.split(" (os error").next().unwrap_or(&text);
    message.to_lowercase()
}
