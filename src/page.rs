//! The HTML page of version 0.1.0.

#[cfg(feature = "search")]
pub use ceiling_plan::answer_page as answer;
use ceiling_report::page as current;
use serde::Serialize;

use crate::released::report::{CeilingStudy, ResultFolder};
use crate::session::Results;

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(transparent)]
pub struct Shown(current::Shown);

impl Shown {
    pub fn of_folder(folder: ResultFolder) -> Shown {
        Shown(current::Shown::of_folder(folder))
    }

    pub fn of_runs(results: &Results<'_>) -> Shown {
        Shown(current::Shown::of_runs(&results.current))
    }

    pub fn of_ceilings(study: &CeilingStudy<'_>) -> Shown {
        Shown(study.with_current(current::Shown::from_search))
    }
}

#[cfg(feature = "command")]
#[derive(Clone, Debug, Default)]
pub struct Page(current::Page);

#[cfg(feature = "command")]
impl Page {
    pub fn of(results: impl IntoIterator<Item = Shown>) -> Page {
        Page(current::Page::of(results.into_iter().map(|shown| shown.0)))
    }

    pub fn playground(scenario: impl Into<String>) -> Page {
        Page(current::Page::playground(scenario))
    }

    pub fn watching(self) -> Page {
        Page(self.0.watching())
    }

    pub fn to_html(&self) -> String {
        self.0.to_html()
    }
}
