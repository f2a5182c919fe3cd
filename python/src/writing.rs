//! Writes files as the command does.

use std::io;

use ceiling_report::report::{Destination, OutputFile};
use pyo3::prelude::*;

/// Writes `files`. A collision with an existing file raises `FileExistsError`.
pub(crate) fn write(py: Python<'_>, destination: &Destination, files: &[OutputFile]) -> PyResult<()> {
    py.detach(|| destination.write(files)).map_err(|error| {
        let help = error.help(None).replace("`--force`", "`force=True`");
        io::Error::new(error.kind(), format!("{error}; {help}")).into()
    })
}
