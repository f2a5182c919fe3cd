//! The ceilings of the topologies of a study.

use super::{Study, StudyError, execution};
use crate::report::{CeilingStudy, Dataset, ceiling_table, ceilings};

/// The result of [`Study::find_ceilings`].
#[derive(Clone, Debug)]
pub struct Ceilings<'a>(pub(crate) CeilingStudy<'a>);

impl Study {
    /// Searches for the largest number of agents that each topology supports, as `ceiling find` does. For a sweep, it
    /// searches only the first combination.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn find_ceilings(&self) -> Result<Ceilings<'_>, StudyError> {
        let topologies = 0..self.base().scenario.topologies.len();
        self.search_topologies(topologies, &execution()).map(Ceilings).map_err(StudyError::Search)
    }
}

impl Ceilings<'_> {
    /// One row for each topology, with the columns of `ceilings.csv`.
    pub fn table(&self) -> Dataset {
        ceilings(&self.0)
    }

    /// The text that `ceiling find` prints.
    pub fn answer(&self) -> String {
        ceiling_table(&self.0)
    }
}
