//! Words the verdict of every command.

mod backlog;
mod cause;
mod remarks;
mod target;

use ceiling_answer::answer::{
    Amount, Axis, Cause, JudgedLoad, Load, LoadOutcome, Place, Reading, SearchEnd, Setting, SettingOutcome,
    Verdict, VerdictLine,
};
use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{counted, significant};
use ceiling_search::judge::Violation;

pub use self::target::of_system;
use crate::ceiling_value::CeilingValue;
use crate::loads::{self, load_is};
use crate::metrics::{self, capitalized, phrase};
use crate::notation::{ceiling_estimate, exact, money};
use crate::notes::reuse;
use crate::outlook::throughput;
use crate::phrases::{self, period, sentence_case};
use crate::reasons::reason;
use crate::terms::Terms;

/// The line of a verdict in words.
#[derive(Clone, Debug, Default)]
pub struct Line {
    /// Its first clause, without the reason.
    pub headline: String,
    /// The rest of its first sentence, without the period.
    sequel: String,
    /// The sentences that follow.
    pub sentences: Vec<String>,
    subject: Subject,
}

/// The subject of a headline.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Subject {
    /// The headline has its own.
    #[default]
    Own,
    /// The topology, which is said to support a load.
    Supporting,
    /// The topology, of which something else is said.
    Topology,
}

impl Line {
    /// Words a verdict with its remarks.
    pub fn of(line: &VerdictLine, terms: &Terms) -> Line {
        let mut words = words(&line.verdict, terms);
        words.sentences.extend(line.remarks.iter().map(|remark| remarks::sentence(remark, terms)));
        match &line.combination {
            Some(at) => {
                Line { headline: format!("at {at}: {}", words.headline), subject: Subject::Own, ..words }
            }
            None => words,
        }
    }

    /// A line whose `headline` is a whole sentence, apart from its period.
    pub fn new(headline: String, sentences: Vec<String>) -> Line {
        Line { headline, sentences, ..Line::default() }
    }

    /// The first sentence.
    pub fn heading(&self) -> String {
        format!("{}.", self.clause())
    }

    /// The whole line.
    pub fn text(&self) -> String {
        [vec![self.heading()], self.sentences.clone()].concat().join(" ")
    }

    /// The line as sentences that do not follow the name of a topology.
    pub(crate) fn alone(&self) -> String {
        if self.subject == Subject::Own { sentence_case(&self.text()) } else { format!("It {}", self.text()) }
    }

    /// Whether it says that a load is supported.
    pub(crate) fn is_support(&self) -> bool {
        self.subject == Subject::Supporting
    }

    fn own(headline: String) -> Line {
        Line::new(headline, Vec::new())
    }

    fn supports(load: &str) -> Line {
        Line { subject: Subject::Supporting, ..Line::own(format!("supports {load}")) }
    }

    fn of_topology(headline: String) -> Line {
        Line { subject: Subject::Topology, ..Line::own(headline) }
    }

    fn clause(&self) -> String {
        format!("{}{}", self.headline, self.sequel)
    }

    fn continued(self, more: &str) -> Line {
        Line { sequel: self.sequel + more, ..self }
    }

    fn because(self, reason: &str) -> Line {
        self.continued(&format!(": {reason}"))
    }

    fn and(self, other: Option<Line>) -> Line {
        self.continued(&other.map(|other| format!("; {}", other.clause())).unwrap_or_default())
    }

    fn then(mut self, sentence: String) -> Line {
        self.sentences.push(sentence);
        self
    }

    /// Adds the cause of a ceiling, which `is_ranged` if it has the range of its inputs.
    fn caused(self, cause: &Cause, is_ranged: bool, terms: &Terms) -> Line {
        match cause {
            Cause::Judgement { judgement, .. } => self.because(&reason(judgement, terms)),
            _ => self.then(cause::sentence(cause, is_ranged, terms)),
        }
    }
}

#[expect(clippy::too_many_lines, reason = "one arm for each kind of verdict")]
fn words(verdict: &Verdict, terms: &Terms) -> Line {
    let at = |load: &Load| loads::load(load, terms);
    let rate = |hz: &Option<f64>| hz.map(|hz| format!(" ({})", throughput(hz, terms))).unwrap_or_default();
    match verdict {
        Verdict::AtLoad { judged, next, .. } => {
            on_load(judged, terms).and(next.as_ref().map(|one| on_load(one, terms)))
        }
        Verdict::Largest { judged, awaits_larger: true, .. } => {
            Line::supports(&format!("at least {}", at(&judged.load)))
                .continued(&format!(" ({})", reason(&judged.judgement, terms)))
        }
        Verdict::Largest { judged, throughput_hz, .. } => {
            Line::supports(&at(&judged.load)).continued(&format!(
                "{}, the largest count simulated ({})",
                rate(throughput_hz),
                reason(&judged.judgement, terms)
            ))
        }
        Verdict::BelowUndecided { holds, undecided, breaks, .. } => {
            let beyond = breaks.as_ref().map(|load| format!(", but not {}", loads::further(load)));
            let open = Line::own(format!("undecided for {}", loads::further(&undecided.load)));
            Line::supports(&(at(holds) + &beyond.unwrap_or_default()))
                .and(Some(open.because(&reason(&undecided.judgement, terms))))
        }
        Verdict::Backlog { deadline, outcomes, .. } => backlog::line(*deadline, outcomes, terms),
        Verdict::Values { metric, group, load, ends, failure, .. } => {
            let [from, to] = ends.each_ref().map(|one| reading(*metric, one, terms));
            let values = if from == to { from } else { format!("{from}, and {to}") };
            let load = load.as_ref().map(|load| format!(" with {}", at(load))).unwrap_or_default();
            let rest = format!("{}{load} is {values}", metrics::group_suffix(group.as_deref()));
            match failure {
                Some((place, all)) => fails(&setting(place, terms), all, terms)
                    .then(format!("{}{rest}.", terms.label(&capitalized(*metric)))),
                None => Line::own(terms.label(&phrase(*metric)) + &rest),
            }
        }

        Verdict::Ceiling { amount, is_need, throughput_hz, cause, .. } => {
            let is_ranged = CeilingValue::of(amount).is_ranged();
            ceiling(amount, *is_need, *throughput_hz, terms).caused(cause, is_ranged, terms)
        }
        Verdict::Between { holds, throughput_hz, breaks, cause, .. } => Line::supports(&format!(
            "{}{}, but not {}",
            at(holds),
            rate(throughput_hz),
            loads::further(breaks)
        ))
        .caused(cause, false, terms),
        Verdict::HoldsUpTo { load, projected_from, end, .. } => {
            holds_up_to(load, *projected_from, *end, terms)
        }
        Verdict::Unsupported { load, cause, .. } => {
            Line::of_topology(format!("does not support {}", at(load))).caused(cause, false, terms)
        }
        Verdict::Enough { load, .. } => Line::own(format!("{} enough", load_is(load))),
        Verdict::NeedsBetween { fewer, enough, .. } => {
            Line::of_topology(format!("needs between {} and {}", loads::further(fewer), at(enough)))
        }
        Verdict::NeedsMoreThan { load, cause, .. } => {
            Line::of_topology(format!("needs more than {}", at(load))).caused(cause, false, terms)
        }
        Verdict::NoneMeets { axis, cause, .. } => {
            let tried = match axis {
                Axis::Key { key, .. } => format!("value of {key} in this range"),
                _ => format!("number of {}s", loads::noun(axis)),
            };
            let line = Line::own(format!("no {tried} meets the requirements"));
            cause.iter().fold(line, |line, cause| line.caused(cause, false, terms))
        }
        Verdict::Setting { setting, .. } => of_setting(setting, terms),
        Verdict::Fails { load, violations, .. } => fails(&at(load), violations, terms),
        Verdict::NoLimitSeen { peak_call_count, .. } => Line::own(no_limit_seen(*peak_call_count)),
        Verdict::Undecided { doubt, .. } => Line::own("undecided".to_owned())
            .continued(&doubt.map(|doubt| format!(": {}", phrases::doubt(doubt))).unwrap_or_default()),
        Verdict::Doubted { doubt, result, .. } => {
            let (headline, scope) = match doubt.is_of_scenario() {
                true => ("undecided", "known limits"),
                false => ("it is unknown whether the work succeeds", "requirements"),
            };
            let result = format!("Judged only by the {scope}: {}", words(result, terms).text());
            Line::own(headline.to_owned()).because(&phrases::doubt(*doubt)).then(result)
        }

        Verdict::Saves { saved, .. } => {
            Line::own(reuse::amount(saved)).continued(&reuse::after_amount(saved))
        }
        Verdict::BestSetting { combination, saved, is_supported: false, .. } => {
            Line::own("no setting is shown to meet the requirements".to_owned())
                .then(format!("With {combination}, it {}", reuse::saving(saved)))
        }
        Verdict::BestSetting { combination, saved, limit, .. } => {
            let scope = limit.as_ref().map(|limit| format!("within \"{}\"", limit.text));
            let scope = scope.as_deref().unwrap_or("without a limit on wrong answers");
            Line::own(format!("the best setting {scope} is {combination}"))
                .then(format!("It {}", reuse::saving(saved)))
        }
        Verdict::Costs { cost, is_daily, .. } => {
            Line::own(format!("costs {} {}", money(*cost), reuse::period(*is_daily)))
        }

        Verdict::OnTarget { support, target, today, open_quotas, reason, bottleneck, .. } => {
            let condition = crate::gaps::open_quotas(*open_quotas)
                .map(|quotas| format!(", if your provider allows {quotas}"));
            let object = loads::target(&target.axis, target.value, *today) + &condition.unwrap_or_default();
            let bottleneck =
                bottleneck.as_deref().map(|queue| cause::bottleneck(&terms.bottleneck(queue), ""));
            let sentences = [target::reason(reason, target, terms)].into_iter().chain(bottleneck);
            Line::new(of_system(*support, "support", &object), sentences.collect())
        }
    }
}

/// The verdict on one load: `supports 10 agents (hub CPU at 4.0 % utilization)`.
fn on_load(JudgedLoad { load, outcome, judgement }: &JudgedLoad, terms: &Terms) -> Line {
    let size = loads::load(load, terms);
    let reason = reason(judgement, terms);
    match outcome {
        LoadOutcome::Supported => Line::supports(&size).continued(&format!(" ({reason})")),
        LoadOutcome::Unsupported => Line::of_topology(format!("does not support {size}")).because(&reason),
        LoadOutcome::Enough => {
            Line::own(format!("{} enough", load_is(load))).continued(&format!(" ({reason})"))
        }
        LoadOutcome::NotEnough => Line::own(format!("{} not enough", load_is(load))).because(&reason),
        LoadOutcome::LimitedElsewhere => {
            Line::of_topology(format!("does not support the load with {size}")).because(&reason)
        }
        LoadOutcome::Fails => work_fails(&size, &judgement.violations).because(&reason),
        LoadOutcome::NoLimitSeen(peak_call_count) => Line::own(no_limit_seen(*peak_call_count)),
        LoadOutcome::Undecided => Line::own(format!("undecided for {size}")).because(&reason),
    }
}

/// Near the peak of the throughput, no work fails yet.
fn work_fails(setting: &str, violations: &[Violation]) -> Line {
    match violations {
        [Violation::BeyondPeak(_)] => Line::of_topology(format!("does not support {setting}")),
        _ => Line::own(format!("the work fails with {setting}")),
    }
}

/// States that the work fails with a `setting`, and how.
pub fn fails(setting: &str, violations: &[Violation], terms: &Terms) -> Line {
    work_fails(setting, violations).because(&phrases::violations(violations, terms))
}

fn setting(place: &Place, terms: &Terms) -> String {
    place.combination.clone().or_else(|| Some(loads::load(place.load.as_ref()?, terms))).unwrap_or_default()
}

/// Such as `12.0 s with 10 agents`.
fn reading(metric: MetricKey, reading: &Reading, terms: &Terms) -> String {
    let value = reading.value.map(|value| metrics::value(metric, value, terms.rate_unit));
    format!(
        "{} {}{}",
        value.as_deref().unwrap_or("unknown (did not recover)"),
        loads::place(&reading.place, terms).unwrap_or_default(),
        period(reading.period.as_ref())
    )
}

fn no_limit_seen(peak_call_count: u32) -> String {
    let reach = (peak_call_count > 0).then(|| format!(" up to {} at once", counted(peak_call_count, "call")));
    format!("no limit seen{}; capacity unknown", reach.unwrap_or_default())
}

fn ceiling(amount: &Amount, is_need: bool, throughput_hz: Option<f64>, terms: &Terms) -> Line {
    let value = CeilingValue::of(amount);
    let load = &amount.load;
    let unit = loads::unit(&load.axis, load.value);
    let text = match &load.axis {
        Axis::Key { key, .. } => format!("{key} = {}", value.short(&unit)),
        _ => value.with_unit(&unit),
    };
    let rate = throughput_hz
        .map(|hz| format!(", or {}", throughput(value.rounded_rate(amount, hz, terms.rate_unit), terms)));
    let text = text + &loads::team(load, terms) + &rate.unwrap_or_default();
    if is_need { Line::of_topology(format!("needs {text}")) } else { Line::supports(&text) }
}

fn holds_up_to(load: &Load, projected_from: Option<f64>, end: SearchEnd, terms: &Terms) -> Line {
    let reached = loads::load(load, terms);
    let projected = loads::projection(projected_from);
    let limit = if load.axis.is_count() { "the search limit of " } else { "" };
    match end {
        SearchEnd::Budget => Line::supports(&format!("at least {reached}{projected}")),
        SearchEnd::NoBottleneck => Line::own(format!("no bottleneck up to {limit}{reached}{projected}")),
        SearchEnd::MeetsAll => {
            Line::of_topology(format!("meets all requirements up to {limit}{reached}{projected}"))
        }
        SearchEnd::KnownLimits => Line::own(format!("the known limits allow {reached}"))
            .continued(", where the search ends; capacity unknown"),
        SearchEnd::BudgetInKnownLimits => Line::own(format!("the known limits allow at least {reached}")),
    }
}

fn of_setting(Setting { load, crossing, ends, outcome }: &Setting, terms: &Terms) -> Line {
    let key = if let Axis::Key { key, .. } = &load.axis { key.as_str() } else { "agents" };
    let end = |end: f64| if crossing.is_some() { significant(end, 2) } else { exact(end) };
    let range =
        ends.map(|[lowest, highest]| format!(" ({} to {})", end(lowest), end(highest))).unwrap_or_default();
    let value = crossing.map_or_else(|| exact(load.value), ceiling_estimate)
        + &loads::unit(&load.axis, load.value)
        + &range;
    let enough = Line::own(format!("{key} = {value} is enough"));
    match outcome {
        SettingOutcome::Highest => Line::own(format!("{key} can be as high as {value}")),
        SettingOutcome::Enough => enough,
        SettingOutcome::EnoughThroughout => {
            enough.then("All requirements are met over the whole range.".to_owned())
        }
        SettingOutcome::NotEnough(cause) => {
            Line::own(format!("{key} = {value} is not enough")).caused(cause, false, terms)
        }
    }
}
