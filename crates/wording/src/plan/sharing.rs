//! Words what sharing outcomes would save, and the evidence for it.

use ceiling_answer::plan::{QueryFit, Repetition, Sharing, SharingRemark, SharingStrategy, StrategySaving};
use ceiling_numbers::rough_percent;
use serde::Serialize;

use super::section::{Section, cost, or_missing};
use crate::gaps::warning;
use crate::notation::Notation;
use crate::phrases::{duration, integer};
use crate::terms::Terms;

const TITLE: &str = "Would sharing outcomes pay?";
const HOW_TO_FIT: &str =
    "`ceiling import` fits your queries from their embeddings, and `--queries` adds that fit to a plan.";

/// `sharing` in the JSON of a plan.
#[derive(Serialize)]
pub(super) struct SharingRecord<'a> {
    #[serde(flatten)]
    repetition: Option<Repetition>,
    #[serde(skip_serializing_if = "Option::is_none")]
    fit: Option<FitRecord>,
    savings: Vec<SavingRecord<'a>>,
    remark: &'static str,
}

#[derive(Serialize)]
struct FitRecord {
    sample: u32,
    threshold: f64,
    lifetime_s: Option<f64>,
    requests_per_lifetime: f64,
    remark: &'static str,
    warnings: Vec<String>,
}

#[derive(Serialize)]
struct SavingRecord<'a> {
    strategy: &'static str,
    #[serde(flatten)]
    saving: &'a StrategySaving,
}

impl<'a> SharingRecord<'a> {
    pub(super) fn of(sharing: &'a Sharing) -> Self {
        let fit = sharing.fit.as_ref().map(|fit| FitRecord {
            sample: fit.sample,
            threshold: fit.threshold,
            lifetime_s: fit.lifetime_s,
            requests_per_lifetime: fit.requests_per_lifetime,
            remark: remark(fit.remark),
            warnings: warnings(fit),
        });
        let savings =
            sharing.savings.iter().map(|saving| SavingRecord { strategy: name(saving.strategy), saving });
        SharingRecord {
            repetition: sharing.repetition,
            fit,
            savings: savings.collect(),
            remark: remark(sharing.remark),
        }
    }
}

pub(super) fn section(sharing: Option<&Sharing>) -> Section {
    let Some(sharing) = sharing else {
        let unknown = "Unknown: this needs traces that include the inputs of the requests, or a fit to your queries (`--queries`).";
        return Section::of_sentences(TITLE, vec![unknown.to_owned()]);
    };
    let has_fit = sharing.fit.is_some();
    let quality = if has_fit { "wrong by reuse" } else { "assumed success" };
    let header = ["strategy", "reused", quality, "calls saved", "cost saved", "per day at target"];
    let rows = sharing.savings.iter().map(|saving| row(saving, has_fit)).collect();
    Section::new(TITLE, &header, rows, sentences(sharing))
}

fn row(saving: &StrategySaving, has_fit: bool) -> Vec<String> {
    let percent = |ratio: Option<f64>| or_missing(ratio.map(rough_percent));
    let quality = match saving.wrong_ratio {
        _ if !has_fit => percent(saving.success_ratio),
        Some(ratio) => Notation::Percent.number(ratio, 2),
        None if saving.strategy == SharingStrategy::Cache => or_missing(None),
        None => "unknown".to_owned(),
    };
    vec![
        name(saving.strategy).to_owned(),
        rough_percent(saving.reuse_ratio),
        quality,
        percent(saving.calls_saved_ratio),
        percent(saving.cost_saved_ratio),
        or_missing(saving.saved_per_day_at_target.map(cost)),
    ]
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
    let assumed = identical.is_some().then(|| remark(sharing.remark).to_owned());
    let rest = match &sharing.fit {
        Some(fit) => [vec![of_fit(fit), remark(fit.remark).to_owned()], warnings(fit)].concat(),
        None => vec![format!(
            "Whether the other requests could share answers is unknown: similar words do not show it. {HOW_TO_FIT}"
        )],
    };
    let has_daily = sharing.savings.iter().any(|saving| saving.saved_per_day_at_target.is_some());
    let daily = has_daily.then(|| "The saving per day is for as many requests as without reuse.".to_owned());
    daily.into_iter().chain(identical).chain(assumed).chain(rest).collect()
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

fn warnings(fit: &QueryFit) -> Vec<String> {
    fit.caveats.iter().cloned().chain(fit.gap.iter().map(|gap| warning(gap, &Terms::default()))).collect()
}

fn name(strategy: SharingStrategy) -> &'static str {
    match strategy {
        SharingStrategy::Cache => "shared cache",
        SharingStrategy::Routing => "outcome routing",
        SharingStrategy::Store => "shared store",
    }
}

fn remark(remark: SharingRemark) -> &'static str {
    match remark {
        SharingRemark::OfIdentical => {
            "Assumed: an outcome stays valid, and a reuse replaces the whole request with one short model call."
        }
        SharingRemark::OfFit => {
            "Assumed: a reuse replaces the whole request with one short model call, and the reused requests are of average size."
        }
        SharingRemark::NotMeasured => "The repetition of identical requests was not measured.",
        SharingRemark::TooRare => "Identical requests are too rare to save anything.",
        SharingRemark::TooCommon => {
            "The savings are unknown: almost all inputs are identical, as in a load test."
        }
        SharingRemark::SharesAlready => "The topology already shares outcomes.",
        SharingRemark::OwnRepetition => {
            "These savings are unknown, because the scenario sets another repetition of its requests."
        }
        SharingRemark::TooLarge => "The savings could not be simulated.",
        SharingRemark::OlderImport => {
            "The savings are unknown: an older import has mixed identical and similar requests. Import the traces again."
        }
        SharingRemark::LargeRequests => {
            "The savings are unknown, and may be large: the identical requests are far larger than the others."
        }
    }
}
