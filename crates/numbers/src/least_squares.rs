//! Solves linear least-squares problems.
//!
//! The solvers treat negative coefficients and singular problems differently, and round differently. Replacing one with
//! another changes fitted values.

/// The slope of the line that best explains y by x. `None` without two distinct x values.
pub fn least_squares_slope(points: &[(f64, f64)]) -> Option<f64> {
    let count = points.len() as f64;
    let mean_x = points.iter().map(|(x, _)| x).sum::<f64>() / count;
    let mean_y = points.iter().map(|(_, y)| y).sum::<f64>() / count;
    let products: f64 = points.iter().map(|(x, y)| (x - mean_x) * (y - mean_y)).sum();
    let squares: f64 = points.iter().map(|(x, _)| (x - mean_x) * (x - mean_x)).sum();
    (squares > 0.0).then(|| products / squares)
}

/// The coefficients of at least zero that best explain each value by its terms. While a coefficient is negative,
/// the last such term is dropped.
pub fn nonnegative_least_squares<const N: usize>(points: impl Iterator<Item = ([f64; N], f64)>) -> [f64; N] {
    let (mut products, mut sums) = ([[0.0; N]; N], [0.0; N]);
    for (terms, value) in points {
        for row in 0..N {
            sums[row] += terms[row] * value;
            (0..N).for_each(|column| products[row][column] += terms[row] * terms[column]);
        }
    }
    let mut is_used = [true; N];
    loop {
        let solution = solve_used_terms(products, sums, is_used);
        match solution.iter().rposition(|coefficient| *coefficient < 0.0) {
            Some(negative) => is_used[negative] = false,
            None => return solution,
        }
    }
}

/// Solves the normal equations by Gauss-Jordan elimination. A term that is unused, or that follows from earlier ones,
/// gets the coefficient zero.
fn solve_used_terms<const N: usize>(
    mut products: [[f64; N]; N],
    mut sums: [f64; N],
    mut is_used: [bool; N],
) -> [f64; N] {
    let scales: [f64; N] = std::array::from_fn(|term| products[term][term]);
    for pivot in 0..N {
        is_used[pivot] &= products[pivot][pivot] > 1e-9 * scales[pivot];
        let pivot_row = products[pivot];
        for row in (0..N).filter(|row| *row != pivot && is_used[pivot]) {
            let factor = products[row][pivot] / pivot_row[pivot];
            (0..N).for_each(|column| products[row][column] -= factor * pivot_row[column]);
            sums[row] -= factor * sums[pivot];
        }
    }
    std::array::from_fn(|term| if is_used[term] { sums[term] / products[term][term] } else { 0.0 })
}

/// The candidates for the best two coefficients of at least zero: the fits with both terms, with only the first and with
/// only the second, except those that are negative or not finite. Each row holds the two terms and the value.
pub fn nonnegative_pairs(rows: &[[f64; 3]]) -> impl Iterator<Item = [f64; 2]> + use<> {
    let dot = |one: usize, other: usize| rows.iter().map(|row| row[one] * row[other]).sum::<f64>();
    let determinant = dot(0, 0) * dot(1, 1) - dot(0, 1) * dot(0, 1);
    let both = [dot(0, 2) * dot(1, 1) - dot(1, 2) * dot(0, 1), dot(1, 2) * dot(0, 0) - dot(0, 2) * dot(0, 1)];
    let solutions =
        [both.map(|value| value / determinant), [dot(0, 2) / dot(0, 0), 0.0], [0.0, dot(1, 2) / dot(1, 1)]];
    solutions.into_iter().filter(|solution| solution.iter().all(|value| (0.0..f64::INFINITY).contains(value)))
}

/// Solves normal equations by Gaussian elimination with pivoting, or returns `None` if they are singular. They are first
/// scaled to a unit diagonal, because parameters can differ by orders of magnitude.
pub fn solve_normal_equations<const N: usize>(
    mut rows: [[f64; N]; N],
    mut right: [f64; N],
) -> Option<[f64; N]> {
    let scales: [f64; N] = std::array::from_fn(|index| rows[index][index].sqrt());
    if scales.iter().any(|scale| *scale <= 0.0 || !scale.is_finite()) {
        return None;
    }
    for row in 0..N {
        right[row] /= scales[row];
        for column in 0..N {
            rows[row][column] /= scales[row] * scales[column];
        }
    }
    for index in 0..N {
        let pivot =
            (index..N).max_by(|one, other| rows[*one][index].abs().total_cmp(&rows[*other][index].abs()))?;
        if rows[pivot][index].abs() < 1e-14 {
            return None;
        }
        rows.swap(index, pivot);
        right.swap(index, pivot);
        for row in index + 1..N {
            let factor = rows[row][index] / rows[index][index];
            let above = rows[index];
            rows[row].iter_mut().zip(above).skip(index).for_each(|(left, above)| *left -= factor * above);
            right[row] -= factor * right[index];
        }
    }
    for index in (0..N).rev() {
        for column in index + 1..N {
            right[index] -= rows[index][column] * right[column];
        }
        right[index] /= rows[index][index];
    }
    Some(std::array::from_fn(|index| right[index] / scales[index]))
}

/// The sum of the products of corresponding elements.
pub fn dot<const N: usize>(one: [f64; N], other: [f64; N]) -> f64 {
    one.iter().zip(other).map(|(one, other)| one * other).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slope_needs_two_distinct_x_values() {
        assert_eq!(least_squares_slope(&[(0.0, 1.0), (1.0, 3.0), (2.0, 5.0)]), Some(2.0));
        assert_eq!([least_squares_slope(&[(1.0, 1.0), (1.0, 3.0)]), least_squares_slope(&[])], [None, None]);
    }

    #[test]
    fn a_term_with_a_negative_coefficient_is_dropped() {
        let fit = |slope: f64| {
            nonnegative_least_squares([0.0, 1.0, 2.0].map(|x| ([1.0, x], 3.0 + slope * x)).into_iter())
        };
        assert_eq!([fit(2.0), fit(-1.0)], [[3.0, 2.0], [2.0, 0.0]]);
    }

    #[test]
    fn a_pair_with_a_negative_coefficient_is_no_candidate() {
        let first =
            |slope: f64| nonnegative_pairs(&[0.0, 1.0, 2.0].map(|x| [1.0, x, 3.0 + slope * x])).next();
        assert_eq!([first(2.0), first(-1.0)], [Some([3.0, 2.0]), Some([2.0, 0.0])]);
    }

    #[test]
    fn normal_equations_are_solved_at_any_scale_unless_they_are_singular() {
        let (rows, expected) = ([[4e12, 1e6], [1e6, 1.0]], [2e-6, 3.0]);
        let found = solve_normal_equations(rows, rows.map(|row| dot(row, expected))).expect("a solution");
        assert!((0..2).all(|index| (found[index] / expected[index] - 1.0).abs() < 1e-12), "{found:?}");
        assert_eq!(solve_normal_equations([[1.0, 2.0], [2.0, 4.0]], [1.0, 2.0]), None);
    }
}
