//! Validates expectations and claims against the topologies, agent counts and sweep of the scenario.

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::listed;

use super::check_description;
use super::check_scope::{not_swept, stated_group};
use super::requirements::requirements;
use crate::check::{Bound, Bounds, CheckKind, Measure, ScenarioCheck, Sizes, Subject};
use crate::document::{Findings, Mistake, suggest};
use crate::file::ScenarioFile;
use crate::file::agent_counts::{SizeRange, StatedSizes};
use crate::file::check::{Aggregation, CheckFile};
use crate::file::sweep::SweepFile;
use crate::file::threshold::{LevelFile, unknown_metric};

/// The help text for an expectation or claim without a bound.
const LEVELS_HELP: &str = "set `at_least`, `above`, `at_most` or `below`, such as `at_most = \"30 s\"`";

/// Returns the valid expectations, requirements and claims, in that order. Reports the invalid ones.
pub(crate) fn checks(file: &ScenarioFile, findings: &mut Findings) -> Vec<ScenarioCheck> {
    let of_kind = |kind: CheckKind, files: &[CheckFile], findings: &mut Findings| {
        let resolved = (0..files.len()).map(|index| {
            let path = format!("{}[{index}]", kind.name());
            Resolver { file, stated: &files[index], path, findings }.check(kind)
        });
        resolved.collect::<Vec<Option<ScenarioCheck>>>()
    };
    let expectations = of_kind(CheckKind::Expectation, &file.expect, findings);
    let claims = of_kind(CheckKind::Claim, &file.claim, findings);
    let required = requirements(file, findings).into_iter().map(Some);
    expectations.into_iter().chain(required).chain(claims).flatten().collect()
}

/// Validates one expectation or claim.
struct Resolver<'a> {
    file: &'a ScenarioFile,
    stated: &'a CheckFile,
    path: String,
    findings: &'a mut Findings,
}

impl Resolver<'_> {
    fn check(mut self, kind: CheckKind) -> Option<ScenarioCheck> {
        self.check_texts(kind);
        let measure = self.measure();
        let subject = self.subject();
        let group = stated_group(self.file, self.stated, &self.path, self.findings);
        let sizes = if self.is_searched() { self.searched_sizes() } else { self.sizes() };
        let at = self.combination();
        let bounds = measure.and_then(|measure| self.bounds(measure));
        let check = ScenarioCheck {
            kind,
            says: String::new(),
            source: self.stated.source.clone(),
            quote: self.stated.quote.clone(),
            why: self.stated.why.clone(),
            measure: measure?,
            subject: subject?,
            group: group?,
            sizes: sizes?,
            at: at?,
            bounds: bounds?,
            line: self.findings.line(&self.path),
            path: self.path.clone(),
        };
        let says = self.stated.says.clone();
        let says = says.unwrap_or_else(|| check_description::says(&check, self.stated, &self.file.topology));
        Some(ScenarioCheck { says, ..check })
    }

    fn report(&mut self, error: Mistake, key: &str) {
        self.findings.report(error.at(format!("{}.{key}", self.path)));
    }

    fn check_texts(&mut self, kind: CheckKind) {
        let stated = self.stated;
        let is_empty = |text: &Option<String>| text.as_ref().is_some_and(|text| text.trim().is_empty());
        if is_empty(&stated.says) {
            let error = Mistake::new("`says` is empty").help("remove it to get a generated description");
            self.report(error, "says");
        }
        let help =
            "name the author or publication, such as `source = \"The Coordination Ceiling, dev.to, 2026\"`";
        if is_empty(&stated.source) {
            self.report(Mistake::new("`source` is empty").help(help), "source");
        } else if stated.source.is_none() && kind == CheckKind::Claim {
            let error = Mistake::new("the claim has no `source`").at(self.path.clone());
            self.findings.report(error.help(format!("{help}; for a check of your own, use [[expect]]")));
        }
    }

    /// Resolves `metric` and `aggregation`.
    fn measure(&mut self) -> Option<Measure> {
        if self.stated.aggregation == Some(Aggregation::Ceiling) {
            if self.stated.metric.is_some() {
                let help = "remove `metric`, and set the limits of the ceiling in [ceiling]";
                self.report(
                    Mistake::new("`metric` cannot be combined with `aggregation = \"ceiling\"`").help(help),
                    "metric",
                );
            }
            return Some(Measure::Ceiling);
        }
        let Some(text) = &self.stated.metric else {
            let error = Mistake::new("`metric` is missing").at(self.path.clone());
            let help = "set a metric, such as `metric = \"p99 coordination latency\"`, or set `aggregation = \
                 \"ceiling\"`";
            self.findings.report(error.help(help));
            return None;
        };
        let metric = self.metric(text)?;
        Some(match self.stated.aggregation {
            Some(Aggregation::Slope) => Measure::Slope(metric),
            Some(Aggregation::Crossover) => Measure::Crossover(metric),
            _ => Measure::Figure(metric),
        })
    }

    /// Returns `true` for a ceiling or a crossover, which need a search.
    fn is_searched(&self) -> bool {
        matches!(self.stated.aggregation, Some(Aggregation::Ceiling | Aggregation::Crossover))
    }

    /// Resolves the metric, combined with the statistic in `aggregation`.
    fn metric(&mut self, text: &str) -> Option<MetricKey> {
        let asked = self.stated.aggregation.and_then(Aggregation::qualifier);
        let metric = MetricKey::from_words(text);
        let Some(asked) = asked else {
            if metric.is_none() {
                self.report(unknown_metric(text), "metric");
            }
            return metric;
        };
        let qualified = MetricKey::from_words(&format!("{asked} {text}"));
        let has_statistic = |metric: &MetricKey| metric.words().1.unwrap_or("mean") == asked;
        let found = qualified.or(metric.filter(has_statistic));
        if found.is_none() {
            self.report_missing_metric(text, metric, asked);
        }
        found
    }

    /// Reports an unknown metric, or a statistic that the metric does not have.
    fn report_missing_metric(&mut self, text: &str, metric: Option<MetricKey>, asked: &str) {
        let known = ["mean", "p50", "p90", "p95", "p99", "max"];
        let measured = |word: &&&str| MetricKey::from_words(&format!("{word} {text}")).is_some();
        let measured: Vec<&str> = known.iter().filter(measured).copied().collect();
        match metric {
            None if measured.is_empty() => self.report(unknown_metric(text), "metric"),
            _ => {
                let help = match measured.as_slice() {
                    [] => "remove `aggregation`: this metric has no choice of statistic".to_owned(),
                    measured => format!("use {}", listed(measured, "or")),
                };
                let error = Mistake::new(format!("the statistic `{asked}` is not available for `{text}`"));
                self.report(error.help(help), "aggregation");
            }
        }
    }

    fn subject(&mut self) -> Option<Subject> {
        let CheckFile { topology, ratio, difference, .. } = self.stated;
        if self.stated.aggregation == Some(Aggregation::Crossover) && difference.is_none() {
            let error =
                Mistake::new("a crossover requires two topologies in `difference`").at(self.path.clone());
            let help = "name them, such as `difference = [\"hub\", \"independent\"]`";
            self.findings.report(error.help(help));
            return None;
        }
        match (topology, ratio, difference) {
            (Some(name), None, None) => self.topology(name, "topology").map(Subject::Topology),
            (None, Some(names), None) => self.pair(names, "ratio").map(|(a, b)| Subject::Ratio(a, b)),
            (None, None, Some(names)) => {
                self.pair(names, "difference").map(|(a, b)| Subject::Difference(a, b))
            }
            (None, None, None) => {
                let error = Mistake::new("no topology is selected").at(self.path.clone());
                let help = "set `topology = \"hub\"`, or compare two topologies with `ratio` or `difference`";
                self.findings.report(error.help(help));
                None
            }
            _ => {
                let error = Mistake::new("only one of `topology`, `ratio` and `difference` can be set");
                self.findings.report(error.at(self.path.clone()).help("remove all but one"));
                None
            }
        }
    }

    fn pair(&mut self, names: &[String], key: &str) -> Option<(usize, usize)> {
        let [one, other] = names else {
            let message = format!("`{key}` needs exactly two topologies, but has {}", names.len());
            let help = format!("list two names, such as `{key} = [\"hub\", \"independent\"]`");
            self.report(Mistake::new(message).help(help), key);
            return None;
        };
        if one == other {
            let error = Mistake::new(format!("`{key}` compares a topology with itself"));
            self.report(error.help("name two different topologies"), key);
            return None;
        }
        let one = self.topology(one, &format!("{key}[0]"));
        let other = self.topology(other, &format!("{key}[1]"));
        one.zip(other)
    }

    fn topology(&mut self, name: &str, key: &str) -> Option<usize> {
        let topologies = &self.file.topology;
        let named = |is_match: fn(&str, &str) -> bool| {
            topologies.iter().position(|topology| is_match(&topology.name, name))
        };
        let index = named(|one, other| one == other).or_else(|| named(suggest::looks_like));
        if index.is_some() {
            return index;
        }
        let known: Vec<&str> = topologies.iter().map(|topology| topology.name.as_str()).collect();
        // If a topology has no name, it may be the intended one, and its own error is enough.
        let are_named = !known.is_empty() && !known.contains(&"");
        if are_named && !self.findings.is_doubtful("topology") {
            let error = Mistake::new(format!("the scenario has no topology `{name}`"));
            self.report(error.help(suggest::remedy(name, &known)), key);
        }
        None
    }

    /// Resolves `agents`. The counts must be among those of the scenario, unless the command line overrides them.
    fn sizes(&mut self) -> Option<Sizes> {
        let sizes = match &self.stated.agents {
            None => Sizes::Between(1, u32::MAX),
            Some(StatedSizes::One(size)) => Sizes::Each(vec![size.get()]),
            Some(StatedSizes::Several(sizes)) => Sizes::Each(sizes.iter().map(|size| size.get()).collect()),
            Some(StatedSizes::Range(SizeRange { from, to })) => {
                Sizes::Between(from.map_or(1, u32::from), to.map_or(u32::MAX, u32::from))
            }
        };
        if let Sizes::Between(from, to) = sizes
            && self.is_reversed(from, to)
        {
            return None;
        }
        let is_known = !self.findings.is_doubtful("agents") && !self.findings.is_from_command_line("agents");
        let run: Vec<u32> = self.file.agents.iter().map(|size| size.get()).collect();
        if is_known && !run.is_empty() && !self.validate_sizes(&sizes, &run) {
            return None;
        }
        Some(sizes)
    }

    /// Reports a range whose `from` exceeds its `to`, and returns `true` in that case.
    fn is_reversed(&mut self, from: u32, to: u32) -> bool {
        if from > to {
            let error = Mistake::new("`from` is greater than `to`");
            self.report(error.help(format!("write `{{ from = {to}, to = {from} }}`")), "agents");
        }
        from > to
    }

    /// Resolves the range to search. The search of the file is skipped if the command line overrides `agents`.
    fn searched_sizes(&mut self) -> Option<Sizes> {
        let is_overridden = |path: &str| self.findings.is_from_command_line(path);
        match &self.stated.agents {
            _ if is_overridden("agents") && !is_overridden(&self.path) => Some(Sizes::None),
            None => Some(Sizes::Between(1, u32::MAX)),
            Some(StatedSizes::Range(SizeRange { from: Some(_), .. }))
                if self.stated.aggregation == Some(Aggregation::Ceiling) =>
            {
                let error = Mistake::new(
                    "`from` is not allowed: the search for a ceiling always starts at one agent",
                );
                self.report(error.help("remove `from`"), "agents");
                None
            }
            Some(StatedSizes::Range(SizeRange { from, to })) => {
                let (from, to) = (from.map_or(1, u32::from), to.map_or(u32::MAX, u32::from));
                let largest = self.file.ceiling.clone().unwrap_or_default().agents_max.get();
                if to != u32::MAX && to > largest {
                    let error =
                        Mistake::new(format!("the range exceeds the search limit of {largest} agents"));
                    self.report(error.help("raise `agents_max` in [ceiling]"), "agents");
                    return None;
                }
                (!self.is_reversed(from, to)).then_some(Sizes::Between(from, to))
            }
            Some(_) => {
                let error = Mistake::new("a search needs a range of agent counts");
                self.report(
                    error.help("use a range such as `agents = { to = 1000 }`, or remove `agents`"),
                    "agents",
                );
                None
            }
        }
    }

    fn validate_sizes(&mut self, sizes: &Sizes, run: &[u32]) -> bool {
        let texts: Vec<String> = run.iter().map(u32::to_string).collect();
        let texts: Vec<&str> = texts.iter().map(String::as_str).collect();
        let help = format!("use the scenario's agent counts: {}", listed(&texts, "and"));
        let is_list = matches!(self.stated.agents, Some(StatedSizes::Several(_)));
        let count = match sizes {
            Sizes::Each(sizes) => {
                let mut are_run = true;
                for (index, size) in sizes.iter().enumerate().filter(|(_, size)| !run.contains(size)) {
                    let error = Mistake::new(format!("the scenario does not run with {size} agents"))
                        .help(help.as_str());
                    let key = if is_list { format!("agents[{index}]") } else { "agents".to_owned() };
                    self.report(error, &key);
                    are_run = false;
                }
                if !are_run {
                    return false;
                }
                sizes.len()
            }
            Sizes::None => return true,
            Sizes::Between(from, to) => run.iter().filter(|size| (from..=to).contains(size)).count(),
        };
        let is_slope = self.stated.aggregation == Some(Aggregation::Slope);
        let message = match count {
            0 => "none of the scenario's agent counts is selected",
            1 if is_slope => "a slope needs at least two agent counts",
            _ => return true,
        };
        self.report(Mistake::new(message).help(help), "agents");
        false
    }

    /// Resolves `at` to pairs of a sweep key and a value.
    fn combination(&mut self) -> Option<Vec<(String, String)>> {
        let sweep = self.file.sweep.as_ref();
        if sweep.is_some() && SweepFile::valid_axes(sweep, self.findings).is_none() {
            return None;
        }
        let mut are_valid = true;
        let axes = SweepFile::valid_axes(sweep, self.findings).map(|axes| axes.list).unwrap_or_default();
        for (key, value) in &self.stated.at {
            if let Some(error) = not_swept(&axes, key, value, self.findings) {
                self.report(error, &format!("at.{key:?}"));
                are_valid = false;
            }
        }
        let at = self.stated.at.iter().map(|(key, value)| (key.clone(), value.text())).collect();
        are_valid.then_some(at)
    }

    fn bounds(&mut self, measure: Measure) -> Option<Bounds> {
        let stated = self.stated;
        let unit = match measure {
            Measure::Figure(metric) if stated.ratio.is_none() => Some(metric),
            _ => None,
        };
        let lower = self.bound(("at_least", &stated.at_least), ("above", &stated.above), unit)?;
        let upper = self.bound(("at_most", &stated.at_most), ("below", &stated.below), unit)?;
        let bounds = Bounds { lower, upper };
        if lower.is_none() && upper.is_none() {
            let error = Mistake::new("no bound is set").at(self.path.clone());
            self.findings.report(error.help(LEVELS_HELP));
            return None;
        }
        if bounds.are_contradictory() {
            let upper = if stated.at_most.is_some() { "at_most" } else { "below" };
            let lower = if stated.at_least.is_some() { "at_least" } else { "above" };
            let error = Mistake::new("no value can meet both bounds").label("upper bound");
            let error = error.also(format!("{}.{lower}", self.path), "lower bound");
            self.report(error.help("swap the bounds, or remove one"), upper);
            return None;
        }
        Some(bounds)
    }

    /// Resolves the lower or the upper bound from its inclusive and exclusive keys. Returns `Some(None)` if neither is
    /// set, and `None` on an error.
    fn bound(
        &mut self,
        inclusive: (&str, &Option<LevelFile>),
        exclusive: (&str, &Option<LevelFile>),
        unit: Option<MetricKey>,
    ) -> Option<Option<Bound>> {
        let (key, level, is_strict) = match (inclusive, exclusive) {
            ((_, None), (_, None)) => return Some(None),
            ((key, Some(level)), (_, None)) => (key, level, false),
            ((_, None), (key, Some(level))) => (key, level, true),
            ((one, Some(_)), (other, Some(_))) => {
                let error = Mistake::new(format!("`{one}` and `{other}` cannot both be set"));
                let error = error.also(format!("{}.{one}", self.path), "first bound");
                self.report(error.label("second bound").help("remove one of them"), other);
                return None;
            }
        };
        match level.signed(unit) {
            Ok(level) => Some(Some(Bound { level, is_strict })),
            Err(error) => {
                self.report(Mistake::new(error.message()).help(error.help()), key);
                None
            }
        }
    }
}
