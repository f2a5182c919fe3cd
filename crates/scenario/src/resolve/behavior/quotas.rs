//! Validates the quotas: those that models share, and those that a model sets itself.

use std::num::NonZeroU64;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{OwnQuota, ResourceId, Server};
use ceiling_core::quantities::{Number, Positive};
use ceiling_core::stations::Renewal;
use ceiling_model::swarm::{Accounting, Counted, MONEY_UNITS, Quota};

use super::Context;
use crate::file::model::{AccountingFile, ModelFile, QuotaFile};

const MINUTE: SimDuration = SimDuration::from_ms(60_000);
const DAY: SimDuration = SimDuration::from_ms(86_400_000);
/// The longest period, and the largest amounts, for which a quota's arithmetic is exact.
const PERIOD_MAX: SimDuration = SimDuration::from_ms(366 * 86_400_000);
const COUNT_MAX: f64 = 1e15;
const MONEY_MAX: f64 = 1e9;

/// A quota before its amounts are checked.
struct Written {
    id: ResourceId,
    /// The path of its limit.
    key: String,
    counts: Counted,
    limit: f64,
    burst: Option<f64>,
    period: Option<SimDuration>,
    resets: bool,
}

impl AccountingFile {
    pub(crate) fn resolved(self) -> Accounting {
        let plain = Accounting::PLAIN;
        Accounting {
            counts_cached_tokens: self.counts_cached_tokens.unwrap_or(plain.counts_cached_tokens),
            counts_rejected_requests: self.counts_rejected_requests.unwrap_or(plain.counts_rejected_requests),
            output_weight: self.output_weight.map_or(plain.output_weight, Number::get),
            max_tokens_rule: self.max_tokens_rule.unwrap_or(plain.max_tokens_rule),
        }
    }
}

/// Validates a `[[quota]]` table.
pub(super) fn shared(context: &mut Context<'_>, index: usize, file: &QuotaFile) -> Quota {
    let path = format!("quota[{index}]");
    let is_of_model = context.file.model.iter().any(|model| model.quotas.contains(&file.name));
    if !is_of_model && !context.file.has_tool_with_quota(&file.name) {
        let of_tool =
            (file.counts == Counted::Requests).then(|| format!(" or `quota = {:?}` in a tool", file.name));
        let help = format!(
            "set `quotas = [{:?}]` in a `[[model]]`{}, or remove the quota",
            file.name,
            of_tool.unwrap_or_default()
        );
        context.reject(
            format!("{path}.name"),
            format!("no model or tool counts against the quota `{}`", file.name),
            help,
        );
    }
    if file.per.is_some_and(|period| period.is_zero() || period > PERIOD_MAX) {
        context.reject(
            format!("{path}.per"),
            "`per` must be above zero and at most 366 d",
            "use a period such as \"5 h\"",
        );
    }
    if file.resets && file.per.is_none() {
        context.reject(format!("{path}.resets"), "`resets` requires a period", "set `per = \"5 h\"`");
    }
    if file.burst.is_some() && (file.resets || file.per.is_none()) {
        let message = "`burst` applies only to a quota that refills continuously";
        context.reject(format!("{path}.burst"), message, "remove `burst`");
    }
    let written = Written {
        id: ResourceId::SharedQuota(file.name.clone()),
        key: format!("{path}.limit"),
        counts: file.counts,
        limit: file.limit.get(),
        burst: file.burst.map(Positive::get),
        period: file.per.map(|period| period.clamp(SimDuration::from_ns(1), PERIOD_MAX)),
        resets: file.resets,
    };
    quota(context, with_whole_limit(written))
}

/// Requests and tokens are whole numbers, so a fractional limit gets the period in which a whole number has the same rate.
fn with_whole_limit(quota: Written) -> Written {
    let limit = quota.limit.round().max(1.0);
    let period = quota.period.map(|period| period.scaled(limit / quota.limit).max(SimDuration::from_ns(1)));
    let is_adjusted = quota.counts != Counted::Cost
        && limit != quota.limit
        && period.is_some_and(|time| time <= PERIOD_MAX);
    if is_adjusted { Written { limit, period, ..quota } } else { quota }
}

/// Validates the quotas that the model at `path` sets itself.
pub(super) fn own(context: &mut Context<'_>, path: &str, file: &ModelFile) -> Vec<Quota> {
    let rules = file.accounting.unwrap_or_default();
    let (minutely, daily) = (rules.resets_each_minute == Some(true), rules.resets_each_day == Some(true));
    let amount = |limit: Option<NonZeroU64>| limit.map(|limit| limit.get() as f64);
    let limits = [
        (OwnQuota::Requests, Counted::Requests, amount(file.requests_per_minute)),
        (OwnQuota::Tokens, Counted::Tokens, amount(file.tokens_per_minute)),
        (OwnQuota::InputTokens, Counted::InputTokens, amount(file.input_tokens_per_minute)),
        (OwnQuota::OutputTokens, Counted::OutputTokens, amount(file.output_tokens_per_minute)),
        (OwnQuota::RequestsPerDay, Counted::Requests, amount(file.requests_per_day)),
        (OwnQuota::TokensPerDay, Counted::Tokens, amount(file.tokens_per_day)),
        (OwnQuota::Budget, Counted::Cost, file.budget_per_day.map(Positive::get)),
    ];
    let window = rules.request_window.unwrap_or(MINUTE);
    if window.is_zero() || window > MINUTE {
        let message = "`request_window` must be above zero and at most 1 min";
        context.reject(
            format!("{path}.accounting.request_window"),
            message,
            "use a duration such as \"10 s\"",
        );
    }
    let mut quotas = Vec::new();
    for (own, counts, limit) in limits {
        let Some(limit) = limit else { continue };
        let is_daily = own.is_daily();
        let written = Written {
            id: ResourceId::Quota(Server::Model(file.name.clone()), own),
            key: format!("{path}.{}", own.key()),
            counts,
            limit,
            burst: None,
            period: Some(if is_daily { DAY } else { MINUTE }),
            resets: if is_daily { daily || counts == Counted::Cost } else { minutely },
        };
        let is_windowed = own == OwnQuota::Requests && window < MINUTE;
        quotas.push(quota(context, if is_windowed { within(written, window) } else { written }));
    }
    quotas
}

/// Enforces a quota per minute in a shorter window. The window is adjusted so that it holds a whole number of requests.
fn within(quota: Written, window: SimDuration) -> Written {
    let count = (quota.limit * window.as_s() / MINUTE.as_s()).floor().max(1.0);
    match quota.resets {
        true => Written {
            limit: count,
            period: Some(MINUTE.scaled(count / quota.limit).max(SimDuration::from_ns(1))),
            ..quota
        },
        false => Written { burst: Some(count), ..quota },
    }
}

fn quota(context: &mut Context<'_>, written: Written) -> Quota {
    let Written { id, key, counts, limit, burst, period, resets } = written;
    let (scale, max) = if counts == Counted::Cost { (MONEY_UNITS, MONEY_MAX) } else { (1.0, COUNT_MAX) };
    let units = |amount: f64| (amount.min(max) * scale).round() as u128;
    let capacity = units(burst.unwrap_or(limit));
    if limit.max(burst.unwrap_or(0.0)) > max {
        context.reject(&key, "the quota is too large", format!("use at most {max:e}, or remove the quota"));
    } else if capacity.min(units(limit)) == 0 {
        context.reject(&key, "the quota rounds to zero", "raise it, or use a longer period");
    }
    let renewal = match period {
        None => Renewal::Never,
        Some(period) if resets => Renewal::FixedWindow(period),
        Some(period) => Renewal::Continuous { amount: units(limit), period },
    };
    Quota { id, key, counts, capacity, renewal, allows_debt: false, starts_spent: false }
}
