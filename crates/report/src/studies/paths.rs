//! Describes the synthesis paths that tables and charts show.

use ceiling_core::kernel::SimDuration;
use ceiling_wording::notation::Notation;

use super::RunStudy;

/// The time in which the paths of a study are counted, such as "in the window of 100 s". Paths grow with that time.
#[cfg(feature = "charts")]
pub(crate) fn in_window(study: &RunStudy<'_>) -> String {
    let mut windows = Windows::default();
    windows.add(study);
    windows.text()
}

/// The same for a small panel: "in 100 s".
#[cfg(feature = "charts")]
pub(crate) fn in_time(study: &RunStudy<'_>) -> String {
    let mut windows = Windows::default();
    windows.add(study);
    match windows.range_s.filter(|(least_s, most_s)| least_s == most_s) {
        Some((length_s, _)) => format!("in {}", ceiling_wording::phrases::duration(length_s)),
        None => windows.text(),
    }
}

/// The lengths of the windows of one or more studies.
#[derive(Default)]
pub(crate) struct Windows {
    /// The least and the greatest. A job that runs until it is done has none.
    range_s: Option<(f64, f64)>,
}

impl Windows {
    pub(crate) fn add(&mut self, study: &RunStudy<'_>) {
        let scenario = &study.loaded.scenario;
        let common_s = scenario.length().paths_span().map_or(f64::INFINITY, SimDuration::as_s);
        for cell in study.cells.iter().filter(|_| !scenario.lasts_until_done()) {
            for run in &cell.runs {
                let length_s = common_s.min(cell.closes_at(scenario).as_s() - run.summary.warm_up_s);
                let (least_s, most_s) = self.range_s.unwrap_or((length_s, length_s));
                self.range_s = Some((least_s.min(length_s), most_s.max(length_s)));
            }
        }
    }

    /// The footnote for the column "paths".
    pub(crate) fn note(&self) -> String {
        format!("paths: pairs of agents in which one reused an outcome of the other {}\n", self.text())
    }

    fn text(&self) -> String {
        let Some((least_s, most_s)) = self.range_s else { return "until the job is done".to_owned() };
        let [least, most] = [least_s, most_s].map(|length_s| Notation::Seconds.number(length_s, 3));
        if least == most {
            format!("in the window of {most}")
        } else {
            format!("in windows of {least} to {most}")
        }
    }
}
