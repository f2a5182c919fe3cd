//! Validates a drawn whole number: the iterations of a loop, a number of subagents, or the requests of a session.

use ceiling_core::quantities::Number;
use ceiling_core::random::{Distribution, Measure, Sampler};
use ceiling_model::swarm::DrawnCount;

use super::Context;
use crate::resolve::samplers::with_samplers;

/// The largest number that can be drawn.
const COUNT_MAX: u32 = 1_000_000;

/// A number as written: a distribution or a geometric mean, each with its key, and the bounds.
#[derive(Clone, Copy)]
pub(super) struct WrittenCount<'a> {
    pub(super) count: Option<&'a Distribution<Number>>,
    pub(super) count_key: &'a str,
    pub(super) mean: Option<Number>,
    pub(super) mean_key: &'a str,
    pub(super) min: u32,
    pub(super) max: Option<u32>,
}

impl Context<'_> {
    /// Builds the sampler for the distribution under `key` in the table at `path`.
    pub(super) fn sampler<Q: Measure>(
        &mut self,
        path: &str,
        key: &str,
        distribution: &Distribution<Q>,
    ) -> Sampler {
        with_samplers(path, self.findings, self.files, |samplers| samplers.make(key, distribution))
    }

    /// Like [`Context::sampler`], for a key that may be unset.
    pub(super) fn optional<Q: Measure>(
        &mut self,
        path: &str,
        key: &str,
        distribution: Option<&Distribution<Q>>,
    ) -> Option<Sampler> {
        distribution.map(|distribution| self.sampler(path, key, distribution))
    }

    /// Validates the number in the table at `path`. Returns `None` if neither of its keys is set.
    pub(super) fn count(&mut self, path: &str, written: WrittenCount<'_>) -> Option<DrawnCount> {
        let WrittenCount { count, count_key, mean, mean_key, min, max } = written;
        let too_many = format!("use at most {COUNT_MAX}");
        if max.is_some_and(|max| max > COUNT_MAX) || min > COUNT_MAX {
            self.reject(path, "`min` or `max` is too large", &too_many);
        } else if max.is_some_and(|max| max < min) {
            self.reject(format!("{path}.max"), "`max` is below `min`", "raise `max`, or lower `min`");
        }
        let (key, largest, drawn) = match (count, mean) {
            (None, None) => return None,
            (Some(count), _) => {
                let sampler = self.sampler(path, count_key, count);
                (count_key, sampler.mean(), whole_numbers(count).unwrap_or(DrawnCount::rounded(sampler)))
            }
            (None, Some(mean)) => {
                if mean.get() < f64::from(min) {
                    let message = format!("`{mean_key}` is below the minimum of {min}");
                    self.reject(format!("{path}.{mean_key}"), message, format!("use at least {min}"));
                }
                (mean_key, mean.get(), DrawnCount::geometric(mean.get().clamp(min.into(), 1e12), min))
            }
        };
        if count.is_some() && mean.is_some() {
            let message = format!("both `{count_key}` and `{mean_key}` are set");
            self.reject(format!("{path}.{mean_key}"), message, "remove one of them");
        } else if max.is_none() && largest > f64::from(COUNT_MAX) {
            self.reject(format!("{path}.{key}"), format!("`{key}` is too large"), too_many);
        }
        Some(drawn.clamped(min, max.unwrap_or(COUNT_MAX).min(COUNT_MAX)))
    }
}

/// A uniform distribution between whole numbers gives each of them the same probability.
fn whole_numbers(count: &Distribution<Number>) -> Option<DrawnCount> {
    let Distribution::Uniform { lower, upper } = count else { return None };
    let is_whole = |bound: &Number| bound.get().fract() == 0.0 && bound.get() <= f64::from(COUNT_MAX);
    (is_whole(lower) && is_whole(upper) && lower.get() <= upper.get())
        .then(|| DrawnCount::uniform(lower.get() as u32, upper.get() as u32))
}
