//! Words what sharing outcomes would save, and the evidence for it.

use ceiling_numbers::rough_percent;
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::{duration, integer};

use crate::sections::{cost, or_missing};
use crate::sharing::{CACHE, Saving, Sharing};
use crate::{CapacityPlan, QueryFit, Section};

const TITLE: &str = "Would sharing outcomes pay?";
const HOW_TO_FIT: &str =
    "`ceiling import` fits your queries from their embeddings, and `--queries` adds that fit to a plan.";

impl CapacityPlan {
    pub(crate) fn sharing_outcomes(&self) -> Section {
        let Some(sharing) = &self.sharing else {
            let unknown = "Unknown: this needs traces that include the inputs of the requests, or a fit to your queries (`--queries`).";
            return Section::of_sentences(TITLE, vec![unknown.to_owned()]);
        };
        let has_fit = sharing.fit.is_some();
        let row = |saving: &Saving| {
            let percent = |ratio: Option<f64>| or_missing(ratio.map(rough_percent));
            let quality = match saving.wrong_ratio {
                _ if !has_fit => percent(saving.success_ratio),
                Some(ratio) => Notation::Percent.number(ratio, 2),
                None if saving.strategy == CACHE => or_missing(None),
                None => "unknown".to_owned(),
            };
            vec![
                saving.strategy.to_owned(),
                rough_percent(saving.reuse_ratio),
                quality,
                percent(saving.calls_saved_ratio),
                percent(saving.cost_saved_ratio),
                or_missing(saving.saved_per_day_at_target.map(cost)),
            ]
        };
        let quality = if has_fit { "wrong by reuse" } else { "assumed success" };
        let header = ["strategy", "reused", quality, "calls saved", "cost saved", "per day at target"];
        Section::new(TITLE, &header, sharing.savings.iter().map(row).collect(), sentences(sharing))
    }
}

fn sentences(sharing: &Sharing) -> Vec<String> {
    let identical = sharing.repetition.map(|repetition| {
        format!(
            "Of {} requests, {} were identical to a recent one. Only these count{}.",
            integer(repetition.requests),
            rough_percent(repetition.identical_ratio),
            if sharing.fit.is_some() { " for a cache" } else { "" }
        )
    });
    let remark = identical.is_some().then(|| sharing.remark.to_owned());
    let rest = match &sharing.fit {
        Some(fit) => [&[of_fit(fit), fit.remark.to_owned()], &fit.warnings[..]].concat(),
        None => vec![format!(
            "Whether the other requests could share answers is unknown: similar words do not show it. {HOW_TO_FIT}"
        )],
    };
    let has_daily = sharing.savings.iter().any(|saving| saving.saved_per_day_at_target.is_some());
    let daily = has_daily.then(|| "The saving per day is for as many requests as without reuse.".to_owned());
    daily.into_iter().chain(identical).chain(remark).chain(rest).collect()
}

fn of_fit(fit: &QueryFit) -> String {
    let count = integer(fit.requests_per_lifetime);
    let lifetime = match fit.lifetime_s.filter(|_| !fit.is_limited_by_sample()) {
        Some(seconds) => format!(
            "Assumed: an outcome stays valid for {}, or {count} requests at the target.",
            duration(seconds)
        ),
        None => {
            format!("An outcome serves only the next {count} requests, because more would be a forecast.")
        }
    };
    format!(
        "Routing and the store match the queries of a fit to {} real ones, from a cosine of {}. Wrong answers are a \
         fraction of all requests. {lifetime}",
        integer(fit.sample),
        fit.threshold
    )
}
