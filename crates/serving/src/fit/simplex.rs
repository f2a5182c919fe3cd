//! The simplex method of Nelder and Mead (1965), which minimizes a function without derivatives.

type Vertex<const N: usize> = ([f64; N], f64);

/// Returns the best point within about `evaluation_count` evaluations, with its value. `steps` is the size of the first
/// simplex. A coordinate with the step 0 keeps its value.
pub(super) fn minimize<const N: usize>(
    start: [f64; N],
    steps: [f64; N],
    evaluation_count: usize,
    function: impl Fn([f64; N]) -> f64,
) -> Vertex<N> {
    let count = std::cell::Cell::new(0);
    let at = |point: [f64; N]| {
        count.update(|count| count + 1);
        (point, Some(function(point)).filter(|value| !value.is_nan()).unwrap_or(f64::INFINITY))
    };
    let between = |from: [f64; N], to: [f64; N], ratio: f64| {
        at(std::array::from_fn(|index| from[index] + ratio * (to[index] - from[index])))
    };
    let shifted = |axis: usize| {
        at(std::array::from_fn(|index| start[index] + if index == axis { steps[axis] } else { 0.0 }))
    };
    let mut simplex: Vec<Vertex<N>> =
        (0..N).filter(|axis| steps[*axis] != 0.0).map(shifted).chain([at(start)]).collect();
    loop {
        simplex.sort_by(|one, other| one.1.total_cmp(&other.1));
        let [kept @ .., worst] = &mut simplex[..] else { unreachable!("the simplex has its start") };
        if count.get() >= evaluation_count || kept.is_empty() {
            return simplex[0];
        }
        let center =
            std::array::from_fn(|index| kept.iter().map(|one| one.0[index]).sum::<f64>() / kept.len() as f64);
        let (best, reflected) = (kept[0], between(center, worst.0, -1.0));
        if reflected.1 < best.1 {
            let expanded = between(center, worst.0, -2.0);
            *worst = if expanded.1 < reflected.1 { expanded } else { reflected };
        } else if reflected.1 < kept[kept.len() - 1].1 {
            *worst = reflected;
        } else {
            let contracted = between(center, worst.0, if reflected.1 < worst.1 { -0.5 } else { 0.5 });
            if contracted.1 < worst.1.min(reflected.1) {
                *worst = contracted;
            } else {
                simplex[1..].iter_mut().for_each(|vertex| *vertex = between(best.0, vertex.0, 0.5));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_minimum_of_rosenbrocks_function_is_found_and_a_fixed_coordinate_stays() {
        let function = |[x, y, z]: [f64; 3]| (1.0 - x) * (1.0 - x) + 100.0 * (y - x * x) * (y - x * x) + z;
        let ([x, y, z], _) = minimize([-1.2, 1.0, 3.0], [0.5, 0.5, 0.0], 300, function);
        assert!((x - 1.0).abs() < 1e-3 && (y - 1.0).abs() < 1e-3 && z == 3.0, "{x} {y} {z}");
    }
}
