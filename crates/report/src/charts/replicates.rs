//! The note in a chart's footer on the number of replicates.

use ceiling_experiment::run::CellResult;

/// States the number of replicates per `point`. It is a range if some cells have added replicates.
pub(super) fn replicates<'a>(cells: impl IntoIterator<Item = &'a CellResult>, point: &str) -> String {
    let counts: Vec<usize> = cells.into_iter().map(|cell| cell.runs.len()).collect();
    match (counts.iter().min(), counts.iter().max()) {
        (Some(1), Some(1)) => format!("1 replicate per {point}"),
        (Some(fewest), Some(most)) if fewest < most => format!("{fewest} to {most} replicates per {point}"),
        (Some(count), _) => format!("{count} replicates per {point}"),
        (None, _) => "no replicates".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::studies::samples::Sample;

    #[test]
    fn unequal_replicate_counts_are_shown_as_a_range() {
        let mut sample = Sample::with_problems();
        assert_eq!(replicates(&sample.cells, "cell"), "2 replicates per cell");
        sample.cells[0].runs.pop();
        assert_eq!(replicates(&sample.cells, "cell"), "1 to 2 replicates per cell");
        assert_eq!(replicates(&sample.cells[..1], "cell"), "1 replicate per cell");
    }
}
