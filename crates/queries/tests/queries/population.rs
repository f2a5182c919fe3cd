//! Makes up embedded queries: topics with a few answers each, and many wordings of each answer.

use ceiling_core::random::{mixed, normal_quantile};

const DIMENSION: u64 = 32;

/// A query.
#[derive(Clone, Debug)]
pub(crate) struct Row {
    pub(crate) text: String,
    pub(crate) label: String,
    pub(crate) embedding: Vec<f64>,
}

/// Draws `count` queries. The popularity of a topic follows Zipf's distribution.
pub(crate) fn rows(count: u64, seed: u64) -> Vec<Row> {
    let row = |index: u64| {
        let draw = |purpose: u64| mixed(mixed(seed, index), purpose);
        let topic = (20.0 * libm::pow(500.0, uniform(draw(0)))) as u64;
        let (answer, wording) = (draw(1) % 3, draw(2) % 20);
        let keys = [topic, mixed(topic, answer), mixed(mixed(topic, answer), wording)];
        let weights = [1.0, 0.45, 0.1 + 0.6 * uniform(mixed(keys[2], 0))];
        let [of_topic, of_answer, of_wording] = keys.map(direction);
        let sum = |at: usize| of_topic[at] + weights[1] * of_answer[at] + weights[2] * of_wording[at];
        Row {
            text: format!("secret{topic} part{answer} wording{wording}"),
            label: format!("answer{topic}x{answer}"),
            embedding: (0..of_topic.len()).map(|at| (sum(at) * 1e3).round() / 1e3).collect(),
        }
    };
    (0..count).map(row).collect()
}

/// A random vector.
pub(crate) fn direction(key: u64) -> Vec<f64> {
    (0..DIMENSION).map(|at| normal_quantile(uniform(mixed(mixed(9, key), at)))).collect()
}

fn uniform(bits: u64) -> f64 {
    ((bits >> 12) as f64 + 0.5) / (1_u64 << 52) as f64
}
