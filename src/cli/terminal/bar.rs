//! Draws the progress on a terminal, below a preliminary answer if there is one. Both disappear at the end.

use std::sync::Arc;
use std::time::Duration;

use ceiling_wording::document::Document;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use terminal_size::{Height, Width, terminal_size_of};

use super::output::sanitized;
use super::tally::{SharedTally, Status};

const TICK: Duration = Duration::from_millis(200);

/// The length of the bar, whose position is the fraction of the expected work.
const STEP_COUNT: u64 = 1_000;

/// The rows of the terminal that the answer leaves for an empty row above it, the bar and the cursor.
const OTHER_ROW_COUNT: usize = 4;

/// A progress bar on stderr.
pub(super) struct Bar(ProgressBar);

impl Bar {
    /// Draws `tally` until the bar is finished or the tally is dropped.
    pub(super) fn start(tally: &Arc<SharedTally>) -> Bar {
        let bar = ProgressBar::with_draw_target(Some(STEP_COUNT), ProgressDrawTarget::stderr());
        bar.set_style(style(false, false));
        let (weak_bar, tally) = (bar.downgrade(), Arc::downgrade(tally));
        // Without this thread, the command only lacks its bar.
        let _ = std::thread::Builder::new().spawn(move || {
            while let (Some(bar), Some(tally)) = (weak_bar.upgrade(), tally.upgrade())
                && !bar.is_finished()
            {
                draw(&bar, &tally);
                drop((bar, tally));
                std::thread::sleep(TICK);
            }
        });
        Bar(bar)
    }

    /// Shows `answer` above the bar, in place of an earlier one. Omits the lines that do not fit on the screen.
    pub(super) fn show_answer(&self, answer: &Document) {
        let (width, height) = match terminal_size_of(std::io::stderr()) {
            Some((Width(width), Height(height))) => (usize::from(width), usize::from(height)),
            None => (80, 24),
        };
        let answer = sanitized(&answer.fitted(width), false).into_owned();
        let mut lines: Vec<&str> = answer.lines().collect();
        let row_count = height.saturating_sub(OTHER_ROW_COUNT).max(1);
        if lines.len() > row_count {
            lines.truncate(row_count - 1);
            lines.push("…");
        }
        self.0.set_prefix(lines.join("\n"));
    }

    /// Removes the bar and the answer.
    pub(super) fn finish(&self) {
        self.0.finish_and_clear();
    }
}

fn draw(bar: &ProgressBar, tally: &SharedTally) {
    let Status { text, done_ratio } = tally.lock().status();
    bar.set_style(style(!bar.prefix().is_empty(), done_ratio.is_none()));
    bar.update(|state| state.set_pos((done_ratio.unwrap_or_default() * STEP_COUNT as f64) as u64));
    bar.set_message(sanitized(&text, false).into_owned());
}

/// A search has no bar, because its work is unknown.
fn style(has_answer: bool, is_searching: bool) -> ProgressStyle {
    // The echo of Ctrl-C moves the cursor down, so that the first row is not cleared. It is therefore blank.
    let answer = if has_answer { " \n{prefix}\n" } else { "" };
    let line =
        if is_searching { "{spinner} {wide_msg}" } else { "{spinner} {percent:>3} % {bar:12} {wide_msg}" };
    ProgressStyle::with_template(&format!("{answer}{line}")).unwrap_or_else(|_| ProgressStyle::default_bar())
}
