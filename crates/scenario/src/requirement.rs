//! Parses a requirement, for every command and for `[ceiling]`.
//!
//! ```text
//! [TOPOLOGY] [KIND] METRIC OPERATOR (VALUE | [FACTOR *] TOPOLOGY [+ PERCENT]) [during PERIOD] [at N agents]
//! [TOPOLOGY] (ceiling | efficiency) OPERATOR (VALUE | [FACTOR *] TOPOLOGY [+ PERCENT]) [at N agents]
//! [TOPOLOGY] (recovers [at N agents] | recovery ceiling >= N)
//! ```
//!
//! The name of a topology may contain anything, so the parser tries each operator in the text.

mod scope;

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::{closest, listed};

use crate::document::Mistake;
use crate::file::threshold::{LevelFile, unknown_metric};
use crate::group::Group;
use crate::limit::{Limit, Limited, Relation};

const SYNTAX_HELP: &str =
    "write a metric, one of < <= > >=, and a value, such as \"p99 coordination latency < 30 s\"";

const QUOTES: [char; 3] = ['"', '\'', '`'];

/// What a requirement bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Quantity {
    Ceiling,
    RecoveryCeiling,
    /// Whether one load recovers from a stall. It has no threshold.
    Recovers,
    Limited(Limited),
}

/// A requirement as written. Topologies are indices into the names that the parser got.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Requirement {
    /// `None` stands for all topologies.
    pub(crate) topology: Option<usize>,
    pub(crate) quantity: Quantity,
    pub(crate) relation: Relation,
    /// The threshold or, if there is an `other` topology, the factor on its value.
    pub(crate) level: f64,
    pub(crate) other: Option<usize>,
    pub(crate) agent_count: Option<u32>,
    /// The kind of work or the period. `None` stands for all work.
    pub(crate) of: Option<Group>,
    pub(crate) text: String,
}

impl Requirement {
    /// Parses `text`, which may refer to the topologies with these `names`, and to one of the `groups`. The error has no
    /// location.
    pub(crate) fn parse(text: &str, names: &[&str], groups: &[Group]) -> Result<Requirement, Mistake> {
        let error = match Requirement::of_all_work(text, names) {
            Ok(requirement) => return Ok(requirement),
            Err(error) => error,
        };
        let of_group = |(group, rest): (&Group, String)| {
            let requirement = Requirement::of_all_work(&rest, names)?;
            match requirement.quantity {
                Quantity::Limited(Limited::Metric(_)) => {
                    Ok(Requirement { of: Some(group.clone()), text: text.trim().to_owned(), ..requirement })
                }
                _ => Err(Mistake::new("only a metric can have a kind or a period").help(SYNTAX_HELP)),
            }
        };
        let readings = scope::readings(text.trim(), names, groups);
        let (valid, invalid): (Vec<_>, Vec<_>) = readings.into_iter().map(of_group).partition(Result::is_ok);
        let of_scope = scope::mistake(text.trim(), names, groups).map(Err);
        valid.into_iter().chain(of_scope).chain(invalid).next().unwrap_or(Err(error))
    }

    fn of_all_work(text: &str, names: &[&str]) -> Result<Requirement, Mistake> {
        for (words, count) in [(text.trim(), None), without_agents(text.trim())] {
            if let Some((topology, quantity @ Quantity::Recovers)) = subject(words, names) {
                let (agent_count, text) = (count.map(whole_count).transpose()?, text.trim().to_owned());
                let (relation, level) = (Relation::AtLeast, 0.0);
                return Ok(Requirement {
                    topology,
                    quantity,
                    relation,
                    level,
                    other: None,
                    agent_count,
                    of: None,
                    text,
                });
            }
        }
        let (mut of_subject, mut of_bound) = (None, None);
        for (left, sign, relation, right) in splits(text) {
            let (left, count) = match subject(left, names) {
                Some(_) => (left, None),
                None => without_agents(left),
            };
            match subject(left, names) {
                None => _ = of_subject.get_or_insert(left),
                Some((topology, quantity)) => {
                    let bound = |right| bound(right, quantity, (left, sign), names);
                    let (rest, own_count) = without_agents(right);
                    let parsed =
                        bound(right).map(|bound| (bound, None)).or_else(|_| Ok((bound(rest)?, own_count)));
                    match parsed {
                        Err(error) => _ = of_bound.get_or_insert(error),
                        Ok(((level, other), own_count)) => {
                            let agent_count = count.or(own_count).map(whole_count).transpose()?;
                            let text = text.trim().to_owned();
                            return Ok(Requirement {
                                topology,
                                quantity,
                                relation,
                                level,
                                other,
                                agent_count,
                                of: None,
                                text,
                            });
                        }
                    }
                }
            }
        }
        Err(of_bound.or_else(|| of_subject.map(|text| unknown_subject(text, names))).unwrap_or_else(|| {
            Mistake::new(format!("the requirement {text:?} has no comparison operator")).help(SYNTAX_HELP)
        }))
    }

    /// Splits a bound on a metric into its topology, if it names one, and the limit without that name.
    pub(crate) fn limit_of_topology(&self) -> Option<(Option<usize>, Limit)> {
        let (Quantity::Limited(limited), None, None) = (self.quantity, self.other, self.agent_count) else {
            return None;
        };
        if self.topology.is_none() {
            return Some((None, self.clone().into_limit().ok()?));
        }
        let words =
            if let Limited::Metric(metric) = limited { metric.spoken() } else { "efficiency".to_owned() };
        let (_, sign, _, value) = splits(&self.text).last()?;
        let text = match &self.of {
            None => format!("{words} {sign} {value}"),
            Some(group) if group.is_period => {
                let value = value.split_once(scope::DURING).map_or(value, |(value, _)| value);
                format!("{words} {sign} {value}{}{}", scope::DURING, group.name)
            }
            Some(group) => format!("{} {words} {sign} {value}", group.name),
        };
        let limit = Requirement::parse(&text, &[], self.of.as_slice()).and_then(Requirement::into_limit);
        Some((self.topology, limit.ok()?))
    }

    /// Converts a requirement that may define a ceiling.
    pub(crate) fn into_limit(self) -> Result<Limit, Mistake> {
        match self {
            Requirement { topology: None, quantity: Quantity::Limited(limited), other: None, agent_count: None, .. } => {
                let Requirement { relation, level, of, text, .. } = self;
                Ok(Limit { limited, relation, level, of, text, is_default: false })
            }
            Requirement { quantity: Quantity::Recovers | Quantity::RecoveryCeiling, .. } => {
                Err(Mistake::new("recovery cannot define the ceiling, because it has a ceiling of its own")
                    .help("move it to the top-level key `require`, or pass it with `--require`"))
            }
            _ => Err(Mistake::new("a requirement that defines the ceiling cannot name a topology, an agent count or the ceiling")
                .help("write only a metric and its bound, or pass this one to `run`, `find` or `plan` with `--require`")),
        }
    }
}

/// Whether `text` is the requirement that the load in question recovers from a stall.
pub fn is_of_recovery(text: &str) -> bool {
    measure(text.trim()) == Some(Quantity::Recovers)
}

/// Each way to split `text` at an operator.
fn splits(text: &str) -> impl Iterator<Item = (&str, &'static str, Relation, &str)> {
    text.match_indices(['<', '>', '≤', '≥']).filter_map(move |(at, _)| {
        let (sign, relation) = Relation::SIGNS.into_iter().find(|(sign, _)| text[at..].starts_with(sign))?;
        Some((text[..at].trim(), sign, relation, text[at + sign.len()..].trim()))
    })
}

/// Splits the count of `at 100 agents` off the end.
fn without_agents(text: &str) -> (&str, Option<&str>) {
    let split = |word| {
        let (rest, count) = text.rsplit_once(word)?;
        count
            .trim_start()
            .starts_with(|first: char| first.is_ascii_digit())
            .then_some((rest.trim(), Some(count)))
    };
    [" at ", " with "].into_iter().find_map(split).unwrap_or((text, None))
}

/// The topology that `text` names, if any, and what it measures.
fn subject(text: &str, names: &[&str]) -> Option<(Option<usize>, Quantity)> {
    let with_name = |(index, name): (usize, &&str)| {
        let before_name = || text.strip_suffix(name)?.strip_suffix(" of ");
        let rest = after(text, name).or_else(before_name)?;
        Some((name.len(), (Some(index), measure(rest)?)))
    };
    let named = names.iter().enumerate().filter_map(with_name).max_by_key(|(length, _)| *length);
    // `hub CPU` is a metric of every topology, even if one of them is named `hub`.
    let of_all = measure(text).map(|quantity| (None, quantity));
    of_all.or(named.map(|(_, subject)| subject))
}

/// The error for a `text` that is no [`subject`]. Its suggestion takes longer to find than a scenario takes to load.
fn unknown_subject(text: &str, names: &[&str]) -> Mistake {
    let words = names.iter().filter_map(|name| after(text, name)).min_by_key(|rest| rest.len());
    let words = words.unwrap_or(text).trim();
    match closest(words, ["ceiling", "recovery ceiling"]).filter(|_| !names.is_empty()) {
        Some(name) => unknown_metric(words).help(format!("did you mean `{name}`?")),
        None => unknown_metric(words),
    }
}

/// What `words` measure.
fn measure(words: &str) -> Option<Quantity> {
    match words.trim_start_matches("'s").trim_matches([' ', ':', '.']) {
        words if words.eq_ignore_ascii_case("ceiling") => Some(Quantity::Ceiling),
        words if words.eq_ignore_ascii_case("recovery ceiling") => Some(Quantity::RecoveryCeiling),
        words if words.eq_ignore_ascii_case("recovers") => Some(Quantity::Recovers),
        words if words.eq_ignore_ascii_case("efficiency") => Some(Quantity::Limited(Limited::Efficiency)),
        words => MetricKey::from_words(words).map(|metric| Quantity::Limited(Limited::Metric(metric))),
    }
}

/// The text after a leading `name`, in any letter case and with or without quotes.
fn after<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    let plain = |text: &'t str| {
        let (start, rest) = text.split_at_checked(name.len())?;
        (start.eq_ignore_ascii_case(name) && !rest.starts_with(char::is_alphanumeric)).then_some(rest)
    };
    plain(text).or_else(|| plain(text.strip_prefix(QUOTES)?)?.strip_prefix(QUOTES))
}

/// The threshold in `text`, or the factor on another topology with its index. `left` has the text up to the operator.
fn bound(
    text: &str,
    quantity: Quantity,
    left: (&str, &str),
    names: &[&str],
) -> Result<(f64, Option<usize>), Mistake> {
    let level = match quantity {
        Quantity::Recovers => {
            return Err(Mistake::new("`recovers` has no threshold")
                .help("write \"recovers\", or \"recovery ceiling >= 200\""));
        }
        Quantity::Ceiling | Quantity::RecoveryCeiling => count(text),
        Quantity::Limited(Limited::Metric(metric)) => level(text, metric, left),
        // Efficiency is parsed like any other ratio.
        Quantity::Limited(Limited::Efficiency) => level(text, MetricKey::HottestStation, left),
    };
    match (level, other_topology(text, names, quantity)) {
        (Ok(level), _) => Ok((level, None)),
        (_, Some((other, factor))) => Ok((factor, Some(other))),
        (Err(error), None) if names.len() > 1 && !text.starts_with(|first: char| first.is_ascii_digit()) => {
            Err(error.help(format!("write a value, or one of the topologies {}", listed(names, "and"))))
        }
        (Err(error), None) => Err(error),
    }
}

fn level(text: &str, metric: MetricKey, (words, sign): (&str, &str)) -> Result<f64, Mistake> {
    let text = if metric.unit() == "currency" { text.trim_matches(['$', '€', '£', ' ']) } else { text };
    LevelFile::from_text(text).value_for(metric).map_err(|error| {
        let message = format!("invalid requirement for {words}: {}", error.message());
        Mistake::new(message).help(help_for_limit(&error.help(), &format!("{words} {sign} ")))
    })
}

/// Rewrites the help for a threshold to show the whole limit: `write "30 s"` becomes `write "latency < 30 s"`.
fn help_for_limit(help: &str, before: &str) -> String {
    let is_spelling =
        |help: &&str| help.starts_with(|character: char| character == '"' || character.is_ascii_digit());
    let Some(spellings) = help.strip_prefix("write ").filter(is_spelling) else { return help.to_owned() };
    let quoted = |spelling: &str| format!("\"{before}{}\"", spelling.trim_matches('"'));
    let spellings: Vec<String> =
        spellings.split(" or ").flat_map(|spelling| spelling.split(", ")).map(quoted).collect();
    format!("write {}", spellings.join(" or "))
}

/// Parses a count such as `2,000 agents`. `12,5` and `2.000` mean other numbers in other countries, so they are errors.
fn count(text: &str) -> Result<f64, Mistake> {
    let nouns = ["agents", "agent", "users", "user"];
    let digits = nouns.into_iter().find_map(|noun| text.strip_suffix(noun)).unwrap_or(text).trim();
    let has_groups = |separator: char| {
        let mut groups = digits.split(separator);
        groups.next().is_some_and(|first| (1..=3).contains(&first.len()) && !first.starts_with('0'))
            && digits.contains(separator)
            && groups.all(|group| group.len() == 3 && group.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let is_numeric = digits.chars().all(|one| one.is_ascii_digit() || matches!(one, ',' | '.'));
    if is_numeric && (has_groups('.') || (digits.contains(',') && !has_groups(','))) {
        return Err(Mistake::new(format!("`{digits}` has an ambiguous separator"))
            .help("write a whole number without separators, such as 2000"));
    }
    let number = digits.replace([',', '_'], "").parse().ok();
    number.filter(|count: &f64| count.is_finite() && *count >= 0.0).ok_or_else(|| {
        Mistake::new(format!("`{text}` is not a number of agents")).help("write a whole number, such as 200")
    })
}

fn whole_count(text: &str) -> Result<u32, Mistake> {
    let count = Some(count(text)?).filter(|count| count.fract() == 0.0 && *count <= u32::MAX.into());
    count.map(|count| count as u32).ok_or_else(|| {
        Mistake::new(format!("`{text}` is not a whole number of agents"))
            .help("write, for example, \"at 200 agents\"")
    })
}

/// The topology that the right side names, and the factor on its value. That side may repeat what the left one measures.
fn other_topology(text: &str, names: &[&str], quantity: Quantity) -> Option<(usize, f64)> {
    let times = |text: &str| {
        text.trim().trim_matches(['*', '×', 'x', ' ']).trim_end_matches("times").trim().parse::<f64>().ok()
    };
    let percent = |text: &str| {
        text.replace(' ', "").strip_suffix('%')?.parse::<f64>().ok().map(|change| 1.0 + change / 100.0)
    };
    let at = |start: usize, name: &str| {
        let (before, rest) =
            (text[..start].trim(), after(&text[start..], name)?.trim_start_matches("'s").trim());
        match (before.is_empty(), rest.is_empty() || measure(rest) == Some(quantity)) {
            (true, true) => Some(1.0),
            (true, false) if rest.starts_with(['+', '-']) => percent(rest),
            (true, false) => times(rest),
            (false, true) => times(before),
            (false, false) => None,
        }
    };
    let with_name = |(index, name): (usize, &&str)| {
        Some((
            index,
            text.char_indices().find_map(|(start, _)| at(start, name)).filter(|factor| factor.is_finite())?,
        ))
    };
    names.iter().enumerate().filter_map(with_name).max_by_key(|(index, _)| names[*index].len())
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAMES: [&str; 6] = ["hub", "hub with memory", "bus", "a <= b, \"c\"", "pool with 4", "o'brien"];
    const LATENCY: Quantity = Quantity::Limited(Limited::Metric(MetricKey::TaskLatencyMean));

    fn parsed(text: &str) -> Requirement {
        Requirement::parse(text, &NAMES, &[]).unwrap_or_else(|error| panic!("{text}: {}", error.message()))
    }

    #[test]
    fn the_longest_name_of_a_topology_is_the_subject() {
        let cases = [
            ("hub with memory ceiling >= 5", Some(1), Quantity::Ceiling),
            ("bus recovery ceiling >= 5", Some(2), Quantity::RecoveryCeiling),
            ("pool with 4 recovers at 20 agents", Some(4), Quantity::Recovers),
            ("Hub: latency < 1 s", Some(0), LATENCY),
            ("latency of bus < 1 s", Some(2), LATENCY),
            ("hub CPU < 1 %", None, Quantity::Limited(Limited::Metric(MetricKey::HubCpu))),
            ("hub: hub CPU < 1 %", Some(0), Quantity::Limited(Limited::Metric(MetricKey::HubCpu))),
            ("latency < 1 s", None, LATENCY),
            ("a <= b, \"c\" latency < 1 s", Some(3), LATENCY),
            ("\"pool with 4\" latency < 1 s", Some(4), LATENCY),
            ("o'brien's ceiling > 3", Some(5), Quantity::Ceiling),
        ];
        for (text, topology, quantity) in cases {
            assert_eq!((parsed(text).topology, parsed(text).quantity), (topology, quantity), "{text}");
        }
    }

    #[test]
    fn a_factor_stands_before_or_after_the_other_topology() {
        let bound = |right: &str| {
            let Requirement { level, other, agent_count, .. } = parsed(&format!("hub latency <= {right}"));
            (level, other, agent_count)
        };
        for text in ["1.25 * bus", "1.25x bus latency", "1.25 times bus", "bus * 1.25", "bus + 25 %"] {
            assert_eq!(bound(text), (1.25, Some(2), None), "{text}");
        }
        assert_eq!(bound("pool with 4"), (1.0, Some(4), None));
        assert_eq!(bound("2 * a <= b, \"c\" at 5 agents"), (2.0, Some(3), Some(5)));
        assert_eq!(bound("30 s at 2,000 agents"), (30.0, None, Some(2_000)));
        assert!(Requirement::parse("hub latency <= bus p99 latency", &NAMES, &[]).is_err());
    }

    #[test]
    fn an_ambiguous_separator_is_an_error() {
        for text in
            ["ceiling >= 12,5", "ceiling >= 2.000", "ceiling > 1,00,000", "latency < 1 s at 1.000 agents"]
        {
            let error = Requirement::parse(text, &NAMES, &[]).expect_err(text);
            assert!(error.message().ends_with("ambiguous separator"), "{text}");
        }
        assert_eq!(["12.5", "2,000", "2_000"].map(|text| count(text).ok()), [12.5, 2e3, 2e3].map(Some));
    }
}
