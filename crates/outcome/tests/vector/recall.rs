//! The sketches find nearly all outcomes that are just above the threshold.

use crate::{Draws, emit, keys, router};

/// A vector that has this cosine with the unit vector `vector`.
fn near(vector: &[f32], cosine: f32, draws: &mut Draws) -> Vec<f32> {
    let dot = |one: &[f32], other: &[f32]| one.iter().zip(other).map(|(one, other)| one * other).sum::<f32>();
    let mut side = draws.vector(vector.len());
    let along = dot(&side, vector);
    side.iter_mut().zip(vector).for_each(|(side, number)| *side -= along * number);
    let scale = ((1.0 - cosine * cosine) / dot(&side, &side)).sqrt();
    vector.iter().zip(side).map(|(number, side)| cosine * number + scale * side).collect()
}

/// With an offset of 0.6, unrelated vectors have a cosine of 0.8. The offset changes its sign halfway, so the center moves.
#[test]
fn outcomes_at_the_threshold_are_found_for_any_dimension_and_mean() {
    let mut draws = Draws(3);
    for (dimension, offset, cosine) in
        [(3, 0.0, 0.999), (64, 0.0, 0.75), (384, 0.0, 0.85), (384, 0.6, 0.95), (1_536, 0.2, 0.75)]
    {
        let router = router(f64::from(cosine) - 1e-4);
        let store = |index: usize| {
            let offset = if index < 300 { offset } else { -offset };
            let vector: Vec<f32> = draws.vector(dimension).iter().map(|number| number + offset).collect();
            emit(&router, "", &index.to_string(), &vector)
        };
        let outcomes: Vec<_> = (0..600).map(store).collect();
        let found = outcomes.iter().filter(|outcome| {
            keys(&router, "", &near(outcome.vector(), cosine, &mut draws))
                .iter()
                .any(|key| key == outcome.key())
        });
        // At a miss rate of 1 %, 15 misses are more than three standard deviations above the mean.
        let count = found.count();
        assert!(count >= 585, "{count} of 600 with {dimension} dimensions at {cosine}");
    }
}
