//! Unusable embeddings are an error, and extreme ones get a fit of bounded size.

use ceiling_queries::{EmbeddingError, Query, SampleError, Sampler};

use crate::population::{Row, direction, rows};
use crate::{fit, sample};

fn query(embedding: &[f64]) -> Query<'_> {
    Query { embedding, text: "", labels: &[] }
}

fn with_embeddings(count: u64, embedding: impl Fn(u64) -> Vec<f64>) -> Vec<Row> {
    (0..count)
        .map(|at| Row { text: String::new(), label: format!("{}", at % 7), embedding: embedding(at) })
        .collect()
}

#[test]
fn an_embedding_without_a_direction_or_of_another_length_is_an_error() {
    use EmbeddingError::{Length, MixedLengths, NotFinite, Zero};
    let mut sampler = Sampler::default();
    sampler.add(0, query(&[1.0, 2.0])).unwrap();
    let embeddings: [&[f64]; 4] = [&[1.0, 2.0, 3.0], &[1.0, f64::NAN], &[f64::INFINITY, 1.0], &[0.0, 0.0]];
    let errors = embeddings.map(|embedding| sampler.add(1, query(embedding)).unwrap_err());
    assert_eq!(errors, [MixedLengths { found: 3, expected: 2 }, NotFinite(2), NotFinite(1), Zero]);
    assert_eq!(Sampler::default().add(0, query(&[1.0])), Err(Length(1)));
}

#[test]
fn queries_that_are_too_few_or_all_alike_are_an_error() {
    assert_eq!(sample(&rows(49, 1)).unwrap_err(), SampleError::TooFew(49));
    assert_eq!(sample(&with_embeddings(100, |_| direction(1))).unwrap_err(), SampleError::AllEqual);
    let alike = with_embeddings(100, |at| direction(at).iter().map(|value| value + 3.0).collect());
    assert!(matches!(sample(&alike), Err(SampleError::Alike(0.85..0.95))));
}

#[test]
fn a_sample_without_hits_forecasts_few_and_no_wrong_hits() {
    let fit = fit(&with_embeddings(500, |at| (0..4).flat_map(|part| direction(4 * at + part)).collect()));
    assert_eq!(fit.mix.answers, None);
    for row in fit.thresholds {
        assert_eq!((row.hit_ratio, row.wrong), (0.0, None));
        assert!(row.forecast_hits.low == 0.0 && (0.01..0.06).contains(&row.forecast_hits.high), "{row:?}");
    }
}

#[test]
fn a_sample_of_three_different_queries_has_nearly_only_hits() {
    for row in fit(&with_embeddings(500, |at| direction(at % 3))).thresholds {
        assert!((row.hit_ratio - 0.994).abs() < 1e-9 && row.fitted_hit_ratio > 0.97, "{row:?}");
        assert!(row.forecast_hits.contains(0.9994), "{row:?}");
    }
}

#[test]
fn a_million_rows_give_a_sample_of_ten_thousand_from_all_parts() {
    let (mut sampler, mut parsed_count) = (Sampler::default(), 0);
    let embeddings = [1, 2].map(direction);
    for index in 0..1_000_000 {
        if sampler.wants(index) {
            sampler.add(index, query(&embeddings[index as usize / 500_000])).unwrap();
            parsed_count += 1;
        }
    }
    assert!(parsed_count < 60_000, "{parsed_count}");
    let sample = sampler.finish().unwrap();
    // Half of all pairs match, so the limit on pairs shortens the sample.
    assert!((5_000..10_000).contains(&sample.query_count()), "{}", sample.query_count());
    assert!((0.3..0.7).contains(&sample.mean_cosine()), "{}", sample.mean_cosine());
}
