//! The results of a study's runs and searches, as tables.

use std::sync::OnceLock;

use ceiling_report::outputs;
use ceiling_report::report::{CeilingStudy, ceiling_table, ceilings};

use super::{CellResult, Dataset};

/// The finished cells of a study.
pub struct Results<'a> {
    inner: outputs::Results<'a>,
    cells: OnceLock<Vec<Vec<CellResult>>>,
}

impl<'a> Results<'a> {
    pub(super) fn wrap(inner: outputs::Results<'a>) -> Results<'a> {
        Results { inner, cells: OnceLock::new() }
    }

    /// The cells of each combination of a sweep. A scenario without a sweep has one combination.
    pub fn cells(&self) -> &[Vec<CellResult>] {
        let combinations = self.inner.cells().iter();
        self.cells
            .get_or_init(|| combinations.map(|cells| cells.iter().map(CellResult::wrap).collect()).collect())
    }

    /// One row for each cell and metric: the mean over the replicates, with its 95 % interval.
    pub fn summary(&self) -> Dataset {
        self.inner.summary()
    }

    /// One row for each expectation and claim, or `None` if the scenario has none.
    pub fn verdicts(&self) -> Option<Dataset> {
        self.inner.verdicts()
    }

    /// One row for each cell and model, with its calls, tokens and cost. `None` if the scenario has neither named
    /// models, bodies nor prices.
    pub fn models(&self) -> Option<Dataset> {
        self.inner.models()
    }

    /// The answer for each topology, as `ceiling run` prints it.
    pub fn answer(&self) -> String {
        self.inner.answer()
    }

    /// One row for each run.
    pub fn runs(&self) -> Dataset {
        self.inner.runs()
    }
}

/// The result of [`Study::find_ceilings`](super::Study::find_ceilings).
#[derive(Clone, Debug)]
pub struct Ceilings<'a>(pub(super) CeilingStudy<'a>);

impl Ceilings<'_> {
    /// One row for each topology, with the columns of `ceilings.csv`.
    pub fn table(&self) -> Dataset {
        ceilings(&self.0)
    }

    /// The text that `ceiling find` prints.
    pub fn answer(&self) -> String {
        ceiling_table(&self.0).to_string()
    }
}
