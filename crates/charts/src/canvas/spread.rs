//! Moves labels apart vertically so that they do not overlap.

/// The minimum distance between two baselines.
pub(crate) const SPACING_PX: f64 = 18.0;

/// Returns y positions that are close to `wanted` (which must be ascending), at least `spacing` apart, and between
/// `lowest` and `highest`. Labels that would overlap are merged into a block, which is centered on their preferred
/// positions as far as the bounds allow.
pub(crate) fn spread(wanted: &[f64], spacing: f64, lowest: f64, highest: f64) -> Vec<f64> {
    struct Block {
        count: usize,
        /// The sum of the block start positions that the members would prefer.
        starts: f64,
    }
    let mut blocks: Vec<Block> = Vec::new();
    let start = |block: &Block| {
        let latest = highest - spacing * (block.count - 1) as f64;
        (block.starts / block.count as f64).min(latest).max(lowest)
    };
    let end = |block: &Block| start(block) + spacing * block.count as f64;
    for &height in wanted {
        blocks.push(Block { count: 1, starts: height });
        while let [.., before, last] = blocks.as_slice() {
            if end(before) <= start(last) {
                break;
            }
            let offset = spacing * before.count as f64 * last.count as f64;
            let merged =
                Block { count: before.count + last.count, starts: before.starts + last.starts - offset };
            blocks.truncate(blocks.len() - 2);
            blocks.push(merged);
        }
    }
    let positions = |block: &Block| {
        let first = start(block);
        (0..block.count).map(move |member| first + spacing * member as f64).collect::<Vec<_>>()
    };
    blocks.iter().flat_map(positions).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distant_labels_keep_their_positions() {
        assert_eq!(spread(&[10.0, 50.0], 18.0, 0.0, 100.0), [10.0, 50.0]);
    }

    #[test]
    fn labels_close_together_move_apart_evenly() {
        assert_eq!(spread(&[50.0, 50.0], 18.0, 0.0, 100.0), [41.0, 59.0]);
    }

    #[test]
    fn labels_stay_within_the_bounds() {
        assert_eq!(spread(&[0.0, 1.0, 99.0, 100.0], 18.0, 0.0, 100.0), [0.0, 18.0, 82.0, 100.0]);
    }

    #[test]
    fn block_shifted_by_a_bound_pushes_its_neighbors() {
        assert_eq!(spread(&[70.0, 99.0, 100.0], 18.0, 0.0, 100.0), [64.0, 82.0, 100.0]);
    }
}
