//! Parses embeddings, and stores them as unit vectors of integers, whose products are the same on every processor.

use crate::error::EmbeddingError;

/// The most values of an embedding.
pub(crate) const DIMENSION_MAX: usize = 8192;

/// The length of a stored vector. Rounding changes a cosine by about 0.00001, and a dot product fits in 31 bits.
const LENGTH: f64 = 32_767.0;

/// Parses a list of numbers as JSON, Python, numpy, torch, PostgreSQL or a spreadsheet writes it.
///
/// # Errors
/// If the text is not one complete list of numbers.
pub fn parse_embedding(text: &str) -> Result<Vec<f64>, EmbeddingError> {
    let inside = match (text.find(['[', '{']), text.rfind([']', '}'])) {
        (Some(start), Some(end)) if start < end => &text[start..end],
        (Some(_), _) => return Err(EmbeddingError::Unclosed),
        (None, _) => text.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')).unwrap_or(text),
    };
    let inside = inside.trim_matches(|one: char| "[]{}".contains(one) || one.is_whitespace());
    if inside.contains("...") || inside.contains('…') {
        return Err(EmbeddingError::Abbreviated);
    }
    if inside.contains('[') {
        return Err(EmbeddingError::Nested);
    }
    let is_gap = |one: char| one.is_whitespace() || one == ';' || one == '|';
    let has_decimal_commas = !inside.contains('.')
        && inside.contains(is_gap)
        && inside.split(is_gap).all(|word| !word.ends_with(',') && word.matches(',').count() < 2);
    let words = inside.split(|one| is_gap(one) || one == ',' && !has_decimal_commas);
    let numbered = words.filter(|word| !word.is_empty()).zip(1..);
    numbered.map(|(word, position)| parse_number(word).ok_or(EmbeddingError::NotNumber(position))).collect()
}

/// Parses one value of an embedding, which has no thousands separator. A missing value is NaN.
pub fn parse_number(word: &str) -> Option<f64> {
    word.parse().ok().or_else(|| {
        // `np.float32(0.5)` is positive, but a spreadsheet's `(0.5)` is negative.
        let (sign, word) = match word.strip_suffix(')').and_then(|start| start.split_once('(')) {
            Some(("", inside)) => ("-", inside),
            Some((
                "np.float16" | "np.float32" | "np.float64" | "np.int8" | "np.int64" | "tensor",
                inside,
            )) => ("", inside),
            _ => ("", word),
        };
        match word.trim_matches(['"', '\'']) {
            "" | "null" | "NULL" | "None" | "NA" => Some(f64::NAN),
            word => (sign.to_owned() + &word.replace(',', ".").replace('−', "-")).parse().ok(),
        }
    })
}

/// Scales `values` to the stored length.
pub(crate) fn unit_vector(values: &[f64]) -> Result<Vec<i16>, EmbeddingError> {
    if !(2..=DIMENSION_MAX).contains(&values.len()) {
        return Err(EmbeddingError::Length(values.len()));
    }
    if let Some(index) = values.iter().position(|value| !value.is_finite()) {
        return Err(EmbeddingError::NotFinite(index + 1));
    }
    // Dividing by the largest value first keeps the squares from overflowing.
    let largest = values.iter().fold(0.0, |largest, value| value.abs().max(largest));
    if largest == 0.0 {
        return Err(EmbeddingError::Zero);
    }
    let norm = values.iter().map(|value| (value / largest) * (value / largest)).sum::<f64>().sqrt();
    Ok(values.iter().map(|value| (value / largest / norm * LENGTH).round() as i16).collect())
}

/// The cosine of two stored vectors.
#[inline(always)]
pub(crate) fn cosine(one: &[i16], other: &[i16]) -> f64 {
    let products = one.iter().zip(other).map(|(one, other)| i32::from(*one).wrapping_mul(i32::from(*other)));
    f64::from(products.fold(0, i32::wrapping_add)) * (1.0 / (LENGTH * LENGTH))
}

/// The mean cosine of all pairs among two or more vectors.
pub(crate) fn mean_cosine(vectors: &[&[i16]]) -> f64 {
    let mut sums = vec![0_i64; vectors[0].len()];
    for vector in vectors {
        sums.iter_mut().zip(*vector).for_each(|(sum, value)| *sum += i64::from(*value));
    }
    let (square, count) = (sums.iter().map(|sum| sum * sum).sum::<i64>() as f64, vectors.len() as f64);
    (square / (LENGTH * LENGTH) - count) / (count * (count - 1.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_embedding_is_read_as_programs_print_it() {
        for text in [
            "[0.5, -0.25, 1e-2]",
            "[0.5,-0.25,0.01]",
            "[ 5.0e-01 -2.5e-01\n  1.0e-02]",
            "array([ 0.5 , -0.25,  0.01], dtype=float32)",
            "tensor([[0.5, -0.25, 0.01]])",
            "[np.float32(0.5), np.float32(-0.25), np.float32(0.01)]",
            "{0.5,-0.25,0.01}",
            "(0.5, -0.25, 0.01)",
            "0.5 −0.25 0.01",
            "0.5 (0.25) 0.01",
            "0,5; -0,25; 0,01",
        ] {
            assert_eq!(parse_embedding(text), Ok(vec![0.5, -0.25, 0.01]), "{text}");
        }
        assert_eq!(["[1,2,3]", "[1, 2, 3]"].map(parse_embedding), [0; 2].map(|_| Ok(vec![1.0, 2.0, 3.0])));
    }

    #[test]
    fn an_incomplete_embedding_is_an_error() {
        use EmbeddingError::{Abbreviated, Nested, NotNumber, Unclosed};
        let texts = ["[0.1 0.2 ... 0.3]", "[0.1, 0.2, 0.", "[[1, 2], [3, 4]]", "[1, two]"];
        assert_eq!(texts.map(parse_embedding), [Abbreviated, Unclosed, Nested, NotNumber(2)].map(Err));
    }

    #[test]
    fn the_cosine_does_not_depend_on_the_scale() {
        let unit = |values: [f64; 2]| unit_vector(&values).expect("the vector has a direction");
        assert!((cosine(&unit([3e300, 4e300]), &unit([1e-300, 0.0])) - 0.6).abs() < 1e-4);
    }
}
