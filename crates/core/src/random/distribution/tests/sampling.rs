//! Tests of the samplers: moments, distribution functions and extreme quantiles.

use libm::{exp, expm1, log, log1p, pow, sqrt};
use statrs::distribution as reference;
use statrs::distribution::ContinuousCDF;

use super::parsing::ALL;
use super::{nth_draw, numbers, sampler};
use crate::kernel::SimDuration;
use crate::random::special::{beta_lower, gamma_lower, normal_cdf};
use crate::random::{UNIFORM_MAX, UNIFORM_MIN, uniform};

const DRAWS: u64 = 200_000;

/// Mean and cv of many draws.
fn sampled(sampler: &super::Sampler) -> (f64, f64) {
    let draws: Vec<f64> = (0..DRAWS).map(|index| sampler.draw(nth_draw(index))).collect();
    let mean = draws.iter().sum::<f64>() / DRAWS as f64;
    let square = draws.iter().map(|value| (value - mean) * (value - mean)).sum::<f64>() / DRAWS as f64;
    (mean, sqrt(square) / mean)
}

/// The mean and cv of the quantile function itself, by the midpoint rule on a grid that is refined
/// towards both ends, where heavy tails lie.
fn integrated(sampler: &super::Sampler) -> (f64, f64) {
    let mut moments = [0.0; 2];
    let mut add = |u: f64, width: f64| {
        let value = sampler.quantile(u);
        moments[0] += width * value;
        moments[1] += width * value * value;
    };
    let steps = 20_000;
    // u = ½e^(−t) and its mirror image.
    let width = 36.0 / f64::from(steps);
    for step in 0..steps {
        let t = (f64::from(step) + 0.5) * width;
        let tail = 0.5 * exp(-t);
        add(tail, tail * width);
        add(1.0 - tail, tail * width);
    }
    let [mean, square] = moments;
    (mean, sqrt((square - mean * mean).max(0.0)) / mean)
}

#[test]
fn the_stated_mean_and_cv_are_those_of_the_quantile_function() {
    for value in ALL.into_iter().skip(1) {
        let sampler = sampler(value);
        let (mean, cv) = integrated(&sampler);
        // The tolerances cover the discretization error and the power-law tail beyond 1 − 2⁻⁵³. For Pareto with shape
        // 2.5, that tail holds a fraction 2^(−53/5) of the second moment.
        let is_power_tail = value.contains("pareto");
        let is_stepped = value.contains("zipf") || value.contains("values");
        let (mean_tolerance, cv_tolerance) = match (is_power_tail, is_stepped) {
            (true, _) => (1e-4, 1e-3),
            (_, true) => (1e-3, 1e-3),
            _ => (1e-4, 1e-4),
        };
        assert!((mean / sampler.mean() - 1.0).abs() < mean_tolerance, "{value}: {mean} {}", sampler.mean());
        assert!((cv / sampler.cv() - 1.0).abs() < cv_tolerance, "{value}: {cv} {}", sampler.cv());
    }
}

#[test]
fn many_draws_have_the_stated_mean_and_cv() {
    for value in ALL.into_iter().skip(1) {
        let sampler = sampler(value);
        let (mean, cv) = sampled(&sampler);
        let deviation = sampler.cv() / sqrt(DRAWS as f64);
        assert!((mean / sampler.mean() - 1.0).abs() < 4.0 * deviation, "{value}: {mean}");
        // The sample cv of a heavy tail converges slowly, and hardly at all for Pareto without a fourth moment.
        let tolerance = if value.contains("pareto") { 0.5 } else { 0.02 * (1.0 + sampler.cv()) };
        assert!((cv / sampler.cv() - 1.0).abs() < tolerance, "{value}: {cv} for {}", sampler.cv());
    }
}

/// The Kolmogorov–Smirnov distance between a sample and `cdf`.
fn distance(sampler: &super::Sampler, cdf: impl Fn(f64) -> f64) -> f64 {
    let mut draws: Vec<f64> = (0..DRAWS).map(|index| sampler.draw(nth_draw(index))).collect();
    draws.sort_by(f64::total_cmp);
    let steps = draws.iter().enumerate();
    steps.map(|(at, value)| (cdf(*value) - (at as f64 + 0.5) / DRAWS as f64).abs()).fold(0.0, f64::max)
}

#[test]
fn draws_follow_the_distribution_function() {
    let balanced = |x: f64| {
        let often = 0.5 * (1.0 + sqrt(99.0 / 101.0));
        1.0 - often * exp(-2.0 * often * x) - (1.0 - often) * exp(-2.0 * (1.0 - often) * x)
    };
    let cases: [(&str, &dyn Fn(f64) -> f64); 11] = [
        (ALL[1], &|x| (x - 1.0) / 2.0),
        (ALL[2], &|x| -expm1(-x)),
        (ALL[3], &|x| {
            let square = log1p(1.25 * 1.25);
            normal_cdf((log(x / 9.75) + square / 2.0) / sqrt(square))
        }),
        (ALL[4], &|x| normal_cdf(log(x / 6.08) / 0.97)),
        (ALL[5], &|x| gamma_lower(1.0 / 1.21, x / 1.21)),
        (ALL[7], &|x| -expm1(-pow(x, 0.7))),
        (ALL[8], &|x| 1.0 - pow(x, -2.5)),
        (ALL[9], &balanced),
        (ALL[10], &|x| 1.0 - 0.9 * exp(-x) - 0.1 * exp(-x / 20.0)),
        (ALL[12], &|x| pow(x, 9.0)),
        (ALL[13], &|x| beta_lower(5.0, 5.0, x)),
    ];
    for (value, cdf) in cases {
        // Kolmogorov: P(D > 1.95 / √n) = 0.001.
        let found = distance(&sampler(value), cdf);
        assert!(found < 1.95 / sqrt(DRAWS as f64), "{value}: {found}");
    }
}

#[test]
fn quantiles_agree_with_another_implementation() {
    let cases: [(&str, &dyn Fn(f64) -> f64); 6] = [
        (ALL[2], &|x| reference::Exp::new(1.0).unwrap().cdf(x)),
        (ALL[4], &|x| reference::LogNormal::new(log(6.08), 0.97).unwrap().cdf(x)),
        (ALL[5], &|x| reference::Gamma::new(1.0 / 1.21, 1.0 / 1.21).unwrap().cdf(x)),
        (ALL[7], &|x| reference::Weibull::new(0.7, 1.0).unwrap().cdf(x)),
        (ALL[8], &|x| reference::Pareto::new(1.0, 2.5).unwrap().cdf(x)),
        (ALL[13], &|x| reference::Beta::new(5.0, 5.0).unwrap().cdf(x)),
    ];
    for (value, cdf) in cases {
        let sampler = sampler(value);
        for step in 1..100 {
            let u = f64::from(step) / 100.0;
            assert!((cdf(sampler.quantile(u)) - u).abs() < 1e-10, "{value} {u}");
        }
    }
}

#[test]
fn quantiles_are_monotonic_finite_and_non_negative() {
    for value in ALL {
        let sampler = sampler(value);
        let mut last = sampler.quantile(0.0);
        assert!(last >= 0.0, "{value}");
        for step in 0..2_000 {
            let part = (f64::from(step) + 0.5) / 2_000.0;
            let value_here = sampler.quantile(part);
            // The last digits of Newton's method need not be monotonic.
            assert!(value_here >= last * (1.0 - 1e-12), "{value} at {part}: {value_here} < {last}");
            last = value_here;
        }
        assert!(sampler.quantile(1.0) >= last, "{value}");
        assert!(sampler.quantile(1.0).is_finite(), "{value}");
        assert_eq!(sampler.quantile(1.0), sampler.quantile(UNIFORM_MAX), "{value}");
        assert_eq!(sampler.quantile(0.0), sampler.quantile(UNIFORM_MIN), "{value}");
    }
}

#[test]
fn gamma_and_beta_quantiles_are_accurate_for_extreme_shapes() {
    for cv in ["0.001", "0.003", "0.1", "5", "13", "18.2", "30"] {
        let sampler = sampler(&format!("{{ gamma = {{ mean = \"2 s\", cv = {cv} }} }}"));
        let shape = 1.0 / (sampler.cv() * sampler.cv());
        for step in 1..200 {
            let u = f64::from(step) / 200.0;
            let x = sampler.quantile(u) * shape / 2.0;
            if x > 1e-290 {
                assert!((gamma_lower(shape, x) / u - 1.0).abs() < 1e-9, "{cv} {u}");
            }
        }
    }
    for (alpha, beta) in [(0.001, 0.001), (0.01, 300.0), (1e6, 1e6), (1e6, 0.5), (0.3, 0.3)] {
        let sampler = numbers(&format!("{{ beta = {{ alpha = {alpha}, beta = {beta}, scale = 1 }} }}"));
        for step in 1..200 {
            let u = f64::from(step) / 200.0;
            let x = sampler.quantile(u);
            if x > 1e-290 && x < 0.99 {
                assert!((beta_lower(alpha, beta, x) / u - 1.0).abs() < 1e-9, "{alpha} {beta} {u}");
            }
        }
    }
}

#[test]
fn a_constant_is_exact_to_the_nanosecond() {
    let sampler = sampler("\"9007199254740993 ns\"");
    assert_eq!(sampler.duration(nth_draw(1)), SimDuration::from_ns(9_007_199_254_740_993));
    assert!(sampler.is_constant());
    assert!(!sampler.is_zero());
    assert_eq!(sampler.cv(), 0.0);
}

#[test]
fn a_distribution_with_zero_variance_is_a_constant() {
    for value in [
        "{ uniform = { lower = \"2 s\", upper = \"2 s\" } }",
        "{ lognormal = { mean = \"2 s\", cv = 0 } }",
        "{ gamma = { mean = \"2 s\", cv = 0 } }",
        "{ zipf = { items = 1, exponent = 1, unit = \"2 s\" } }",
        "{ empirical = { values = [\"2 s\", \"2 s\"] } }",
    ] {
        let sampler = sampler(value);
        assert!(sampler.is_constant(), "{value}");
        assert_eq!(sampler.duration(0), SimDuration::from_ms(2_000), "{value}");
    }
}

#[test]
fn a_draw_is_the_quantile_of_its_uniform_in_whole_nanoseconds() {
    for value in ALL {
        let sampler = sampler(value);
        for index in 0..100 {
            let drawn = sampler.draw(nth_draw(index));
            assert_eq!(drawn, sampler.quantile(uniform(nth_draw(index))));
            assert_eq!(sampler.duration(nth_draw(index)), SimDuration::from_s(drawn));
            assert_eq!(sampler.duration(nth_draw(index)), SimDuration::from_s(drawn));
        }
    }
}

#[test]
fn pareto_reports_infinite_moments() {
    let infinite_mean = sampler("{ pareto = { scale = \"1 s\", shape = 1 } }");
    assert_eq!((infinite_mean.mean(), infinite_mean.cv()), (f64::INFINITY, f64::INFINITY));
    let infinite_variance = sampler("{ pareto = { scale = \"1 s\", shape = 2 } }");
    assert_eq!((infinite_variance.mean(), infinite_variance.cv()), (2.0, f64::INFINITY));
}
