//! Tests the replay, the fit and the forecast on queries that do not come from the fitted generator.

mod bad_vectors;
mod doubts;
mod forecasts;
mod judgements;
mod population;
mod public_data;

use ceiling_core::random::mixed;
use ceiling_queries::{Fit, Judgement, Query, Sample, SampleError, Sampler};

use self::population::Row;

fn sample(rows: &[Row]) -> Result<Sample, SampleError> {
    let mut sampler = Sampler::default();
    for (index, Row { text, label, embedding }) in (0..).zip(rows) {
        let query = Query { embedding, text, labels: std::slice::from_ref(label) };
        sampler.add(index, query).expect("the embedding is valid");
    }
    sampler.finish()
}

fn fit(rows: &[Row]) -> Fit {
    Fit::new(&sample(rows).expect("the queries are valid"), &[]).expect("nothing is judged")
}

fn shuffled(rows: &[Row], seed: u64) -> Vec<Row> {
    let mut order: Vec<usize> = (0..rows.len()).collect();
    order.sort_by_key(|index| mixed(mixed(77, seed), *index as u64));
    order.into_iter().map(|index| rows[index].clone()).collect()
}

fn unlabeled(rows: &[Row]) -> Vec<Row> {
    rows.iter().map(|row| Row { label: String::new(), ..row.clone() }).collect()
}

/// Judges the pairs of `sample` by the labels of `rows`.
fn judged_by_labels(sample: &Sample, rows: &[Row]) -> Vec<Judgement> {
    let judge = |(pair, line): (ceiling_queries::Pair, u64)| {
        let [one, other] = pair.rows.map(|row| &rows[row as usize - 1].label);
        let is_same = one.split('|').any(|label| other.split('|').any(|other| other == label));
        Judgement { line, id: pair.id, text: pair.texts[0].clone(), is_same }
    };
    sample.pairs().into_iter().zip(2..).map(judge).collect()
}
