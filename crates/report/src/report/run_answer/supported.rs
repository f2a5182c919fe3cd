//! The verdict of `ceiling run` on how many agents a topology supports or needs.

use ceiling_numbers::percent;
use ceiling_study::analysis::Estimate;
use ceiling_study::answer::Note;
use ceiling_study::judge::{Caveat, Doubt, Support, Violation};
use ceiling_study::search::{SizeJudgement, SupportedSizes};
use ceiling_wording::notation::Notation;
use ceiling_wording::outlook::tasks;
use ceiling_wording::phrases::integer;
use ceiling_wording::reasons::reason;
use ceiling_wording::terms::Terms;
use ceiling_wording::verdict::{Claim, VerdictText};

use super::DEFAULT_UTILIZATION_LIMIT;
use crate::report::SweepStudy;
use crate::report::caveats::exhausted_quota;
use crate::report::ceilings::{CeilingValue, narrowed};
use crate::report::remedies::Draft;

/// States how many agents are supported or needed, with the caveats.
/// `awaits_larger` says that larger agent counts are still being simulated.
pub(super) fn supported(
    swept: &SweepStudy<'_>,
    sizes: &SupportedSizes<'_>,
    awaits_larger: bool,
) -> Option<Draft> {
    let scenario = &swept.loaded.base().scenario;
    let terms = &swept.terms();
    let reported = sizes.reported()?;
    let has_most = sizes.grows && sizes.last().is_some();
    let [boundary, opposite] =
        if sizes.grows { [sizes.above(), sizes.below()] } else { [sizes.below(), sizes.above()] };

    // With one agent count, or none that is supported, the verdict on that count comes first.
    let replacing = sizes.found.filter(|_| sizes.last().is_some() && sizes.all.len() > 1);
    let clause = |size: &SizeJudgement<'_>| {
        VerdictText::of_count(&size.judgement, size.agent_count(), sizes.grows, terms)
    };
    let load = terms.count(reported.agent_count());
    let mut verdict = match boundary {
        _ if replacing.is_some() => narrowed(scenario, replacing?, sizes.basis, terms),
        Some(above) if sizes.grows => ceiling(sizes, reported, above, terms),
        Some(below) => clause(reported).and("; ", clause(below)) + ".",
        None if has_most && awaits_larger => {
            Claim::SupportsAtLeast(load).with_evidence(&reason(&reported.judgement, terms)) + "."
        }
        None if has_most && sizes.all.len() > 1 => {
            let rate = rate(sizes, terms).map(|rate| format!(" ({rate})")).unwrap_or_default();
            Claim::Supports(load)
                + &format!("{rate}, the largest count simulated ({}).", reason(&reported.judgement, terms))
        }
        None => match sizes.all[1..]
            .iter()
            .rfind(|size| sizes.grows && size.judgement.support() == Support::Unknown)
        {
            // More agents are not always harder.
            Some(larger) if reported.judgement.support() == Support::Unsupported => {
                clause(reported).and("; ", clause(larger)) + "."
            }
            _ => clause(reported) + ".",
        },
    };
    if let Some(found) = sizes.found.filter(|_| replacing.is_none()) {
        let start = if has_most { " At most, it " } else { " It " };
        verdict = verdict.and(start, narrowed(scenario, found, sizes.basis, terms));
    }

    // What fails on the other side, and the quota behind a failure.
    let opposite = opposite.filter(|size| size.judgement.support() == Support::Unsupported);
    if let Some(size) = opposite {
        let count = if sizes.grows { "few" } else { "many" };
        verdict += &format!(
            " {} too {count}: {}.",
            terms.count_is(size.agent_count()),
            reason(&size.judgement, terms)
        );
    }
    let failing = boundary.unwrap_or(reported);
    if !failing.judgement.violations.iter().all(Violation::is_overload) {
        verdict +=
            &exhausted_quota(&format!("With {}", terms.count(failing.agent_count())), &failing.cell.runs);
    }

    // An estimated ceiling names only the bottleneck.
    let boundary = boundary.filter(|_| replacing.is_none() && (!sizes.grows || sizes.ceiling().is_none()));
    let verdict = verdict.with_notes(caveats(sizes, reported, replacing.is_some(), terms));
    Some(Draft::about(verdict, [Some(reported), boundary, opposite].into_iter().flatten()))
}

/// The caveats of the `reported` count, or of the search's ceiling if the verdict `is_of_search`.
fn caveats(
    sizes: &SupportedSizes<'_>,
    reported: &SizeJudgement<'_>,
    is_of_search: bool,
    terms: &Terms,
) -> Vec<Note> {
    // Only a search knows the range of a ceiling beyond the measured loads.
    let is_searched = |caveat: &&Caveat| {
        sizes.found.is_some() && caveat.is_of_search() || is_of_search && caveat.depends_on_load()
    };
    let of_search =
        sizes.found.and_then(|found| found.check()).into_iter().flat_map(|check| &check.judgement.caveats);
    let of_runs = reported.judgement.caveats.iter().filter(|caveat| !is_searched(caveat));
    let mut all: Vec<&Caveat> = of_runs.chain(of_search.filter(is_searched)).collect();
    all.sort_by_key(|caveat| matches!(caveat, Caveat::FaultAssumption(_)));
    let is_unsupported = reported.judgement.support() == Support::Unsupported
        || reported.judgement.doubt == Some(Doubt::BeyondMeasured);
    all.retain(|caveat| !is_unsupported || caveat.qualifies_no());

    // An interpolated ceiling has no runs of its own.
    let is_interpolated = !is_of_search && sizes.ceiling().is_some();
    let with_load = |note| match note {
        Note::Caveat { caveat: Caveat::AfterFaults(after) } if is_interpolated => {
            Note::AfterFaultsAt { after, at: terms.count(reported.agent_count()) }
        }
        note => note,
    };
    Note::of_caveats(all).into_iter().map(with_load).collect()
}

/// The throughput at the load that the answer reports.
fn rate(sizes: &SupportedSizes<'_>, terms: &Terms) -> Option<String> {
    Some(tasks(sizes.outlook()?.throughput_hz, terms.rate_unit))
}

/// States the ceiling, which lies between the `largest` supported agent count and the count `above` it.
fn ceiling(
    sizes: &SupportedSizes<'_>,
    largest: &SizeJudgement<'_>,
    above: &SizeJudgement<'_>,
    terms: &Terms,
) -> VerdictText {
    let lower = terms.count(largest.agent_count());
    let upper = integer(above.agent_count());
    let rate = rate(sizes, terms);
    let exceeded = above.judgement.exceeded();
    let limited = exceeded
        .and_then(|check| Some((check.queue.as_ref()?, largest.judgement.check_of(&check.limit)?, check)));
    match (sizes.ceiling(), limited, above.judgement.support()) {
        (Some(ceiling), Some((load, low, high)), _) => {
            let value = CeilingValue::ranged(
                Estimate { mean: ceiling, half_width: None, count: 1 },
                sizes.basis,
                true,
            )
            .map_or_else(|| format!("about {}", terms.count(ceiling)), |value| value.with_unit(terms.unit()));
            let requirement = match high.limit.level == DEFAULT_UTILIZATION_LIMIT {
                true => String::new(),
                false => format!("; the requirement is {}", Notation::Percent.level(high.limit.level)),
            };
            Claim::Supports(value + &rate.map(|rate| format!(", or {rate}")).unwrap_or_default()).then(
                &format!(
                    "Bottleneck: {} ({} utilization at {lower}, {} at {upper}{requirement}).",
                    terms.bottleneck(load),
                    percent(low.value.mean),
                    percent(high.value.mean),
                ),
            )
        }
        (.., Support::Unknown) => {
            let claim = match sizes.answer().and_then(|answer| answer.ceiling.breaks_at) {
                Some(count) => Claim::SupportsOnly(lower, integer(count)),
                None => Claim::Supports(lower),
            };
            VerdictText::from(claim)
                .and("; ", Claim::UndecidedFor(upper).because(&reason(&above.judgement, terms)))
                + "."
        }
        (_, Some((load, _, high)), _) if above.judgement.violations.is_empty() => {
            Claim::SupportsOnly(lower + &rate.map(|rate| format!(" ({rate})")).unwrap_or_default(), upper)
                .then(&format!(
                    "Bottleneck: {} ({} utilization at {}).",
                    terms.bottleneck(load),
                    percent(high.value.mean),
                    terms.count(above.agent_count())
                ))
        }
        _ => Claim::SupportsOnly(lower, upper).because(&reason(&above.judgement, terms)) + ".",
    }
}
