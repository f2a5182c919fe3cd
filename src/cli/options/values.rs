//! Parses the values of options that several commands have.

use std::num::{IntErrorKind, NonZeroUsize};

use ceiling_core::quantities::{QuantityError, Share};

/// Parses a non-negative integer, with clearer error messages than the standard library's.
pub(in crate::cli) fn whole(text: &str) -> Result<u64, String> {
    text.trim().replace('_', "").parse().map_err(|error: std::num::ParseIntError| match error.kind() {
        IntErrorKind::PosOverflow => format!("the maximum is {}", u64::MAX),
        _ => "expected a whole number, 0 or more".to_owned(),
    })
}

pub(in crate::cli) fn one_or_more(text: &str) -> Result<u64, String> {
    whole(text)
        .ok()
        .filter(|number| *number > 0)
        .ok_or_else(|| "expected a whole number, 1 or more".to_owned())
}

/// Parses one item of `--agents`. Lets `000` pass, so that `thousands::check_agents`, which sees the whole list, can
/// reject `1,000` with a better message.
pub(in crate::cli) fn agent_count(text: &str) -> Result<u64, String> {
    if text == "000" { Ok(0) } else { one_or_more(text) }
}

/// Parses a fraction in (0, 1], such as `2%` or `0.02`.
pub(in crate::cli) fn positive_fraction(text: &str) -> Result<f64, String> {
    let share: Result<Share, QuantityError> = text.trim().parse();
    match share.map(Share::get).or_else(|error| text.trim().parse().map_err(|_| error)) {
        Ok(share) if share > 0.0 && share <= 1.0 => Ok(share),
        _ => Err("expected a fraction above 0 and at most 1, such as 2%".to_owned()),
    }
}

pub(in crate::cli) fn job_count(text: &str) -> Result<NonZeroUsize, String> {
    let number = one_or_more(text)?;
    let fitting = usize::try_from(number).ok().and_then(NonZeroUsize::new);
    fitting.filter(|number| number.get() <= JOB_COUNT_MAX).ok_or_else(|| {
        format!("the maximum is {JOB_COUNT_MAX} threads; more than one per core does not help")
    })
}

/// The largest number of threads that `--jobs` accepts. Any system can start this many.
const JOB_COUNT_MAX: usize = 1024;
