//! The tables of all combinations of a sweep.

use ceiling_wording::document::Document;

use super::table::{table_in, verdicts};
use crate::studies::SweepStudy;

impl SweepStudy<'_> {
    /// Formats the table of each combination under its axis values, followed by the verdicts on expectations and
    /// claims.
    pub fn table(&self) -> Document {
        let (mut tables, rate_unit) = (Vec::new(), self.rate_unit());
        self.visit(|values, study| {
            let values = self.loaded.axes().iter().zip(values);
            let values: Vec<String> =
                values.map(|(axis, value)| format!("{} = {value}", axis.name())).collect();
            let heading = if values.is_empty() { String::new() } else { values.join(", ") + "\n\n" };
            tables.push(Document::from(heading) + table_in(study, rate_unit));
        });
        Document::separated(tables) + verdicts(&self.judged(), rate_unit)
    }
}
