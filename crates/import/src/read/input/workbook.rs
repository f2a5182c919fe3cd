//! Converts the sheets of an xlsx workbook to CSV, so that they are read like any other table.

use calamine::{DataRef, Reader, Xlsx, XlsxError};
use ceiling_tables::{Seekable, excerpt};

use super::containers::Visitor;
use super::file_error::FileError;
use crate::error::ImportError;

/// The size limit of an unpacked workbook, and of a sheet as CSV. Both are held in memory.
const BYTES_MAX: usize = 512 << 20;

/// The declared width of a sheet is trusted up to this many columns.
const WIDTH_MAX: u32 = 256;

/// Visits each sheet of the workbook `name`, whose members have `unpacked_bytes` together.
pub(super) fn each_sheet(
    name: &str,
    file: Box<dyn Seekable>,
    unpacked_bytes: Option<u128>,
    visit: &mut Visitor<'_>,
) -> Result<(), ImportError> {
    let too_large = || {
        let message = format!("the unpacked workbook is larger than {} MiB", BYTES_MAX >> 20);
        FileError::new(message, "save the table as CSV, which has no such limit").at(name)
    };
    if unpacked_bytes.is_some_and(|bytes| bytes > BYTES_MAX as u128) {
        return Err(too_large());
    }
    let damaged = |_| FileError::damaged("the workbook").at(name);
    let mut workbook = Xlsx::new(file).map_err(damaged)?;
    for sheet in workbook.sheet_names() {
        let mut text = match csv(&mut workbook, &sheet) {
            Err(XlsxError::NotAWorksheet(_)) => continue,
            text => text.map_err(damaged)?.ok_or_else(too_large)?,
        };
        if !text.is_empty() {
            visit(&format!("{name}/{}", excerpt(&sheet)), &mut text, true)?;
        }
    }
    Ok(())
}

/// A sheet as CSV, or `None` if that is too large.
fn csv(workbook: &mut Xlsx<Box<dyn Seekable>>, sheet: &str) -> Result<Option<Vec<u8>>, XlsxError> {
    let mut cells = workbook.worksheet_cells_reader(sheet)?;
    let mut text = String::new();
    let mut row = None;
    let mut column = 0;
    let mut width = cells.dimensions().end.1.min(WIDTH_MAX);
    loop {
        let cell = cells.next_cell()?;
        let position = cell.as_ref().map(calamine::Cell::get_position);
        if row.is_some() && position.map(|(row, _)| row) != row {
            // A row omits its last cells if they are empty.
            width = width.max(column);
            text += &(",".repeat((width - column) as usize) + "\n");
            column = 0;
        }
        let Some((cell, (own_row, own_column))) = cell.zip(position) else {
            return Ok(Some(text.into_bytes()));
        };
        let skipped_count = own_column.saturating_sub(column) as usize;
        if text.len() + skipped_count > BYTES_MAX {
            return Ok(None);
        }
        text += &",".repeat(skipped_count);
        text += &field(cell.get_value());
        row = Some(own_row);
        column = own_column.max(column);
    }
}

fn field(value: &DataRef<'_>) -> String {
    let quoted = |text: &str| format!("\"{}\"", text.replace('"', "\"\""));
    match value {
        DataRef::Int(number) => number.to_string(),
        DataRef::Float(number) => number.to_string(),
        DataRef::Bool(truth) => truth.to_string(),
        DataRef::String(text) | DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => quoted(text),
        DataRef::SharedString(text) => quoted(text),
        // A duration, or a time without a date, is a number of days.
        DataRef::DateTime(time) if time.is_duration() || time.as_f64() < 1.0 => {
            let ms = (time.as_f64() * 86_400_000.0).round() as u64;
            format!("{:02}:{:02}:{:02}.{:03}", ms / 3_600_000, ms / 60_000 % 60, ms / 1_000 % 60, ms % 1_000)
        }
        DataRef::DateTime(time) => match time.to_ymd_hms_milli() {
            (year, month, day, 0, 0, 0, 0) => format!("{year:04}-{month:02}-{day:02} 00:00:00"),
            (year, month, day, hour, minute, second, ms) => {
                format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}.{ms:03}")
            }
        },
        DataRef::Error(_) | DataRef::Empty => String::new(),
    }
}
