//! The changes that a published statement must survive. Stated and measured inputs are changed like the defaults.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_experiment::run::{Study, Text};
use ceiling_scenario::{Input, InputKind, ScenarioCheck, migrate};
use ceiling_search::search::what_if::Variant;

const QUERIES: &str = "workload.queries";

/// These keys describe what is compared, or when it is observed.
const STRUCTURE: [&str; 5] = ["at", "quorum", "clients_per_agent", "agents_per_client", "weight"];

/// One key with another value, in all topologies that have it.
pub(super) struct Change<'a> {
    pub(super) key: String,
    /// `half`, `double`, or the new value.
    pub(super) label: String,
    pub(super) variant: Variant<'a>,
    /// The statement, if the change moves it to other agent counts.
    pub(super) check: Option<ScenarioCheck>,
    settings: Vec<String>,
    topologies: BTreeSet<usize>,
    /// Whether it is a size, a limit or a timer that the scenario leaves at its default. Few runs read those.
    may_be_unread: bool,
}

impl<'a> Change<'a> {
    /// A change for one statement. Returns `None` if it is invalid.
    pub(super) fn of(original: &Variant<'a>, key: &str, label: &str, settings: Vec<String>) -> Option<Self> {
        let mut variants =
            [Text::AsWritten, Text::Resolved].map(|text| original.in_text(text).with(&settings)).into_iter();
        Some(Change {
            key: key.to_owned(),
            label: label.to_owned(),
            variant: variants.find(|variant| !settings.is_empty() && variant.loaded().is_some())?,
            check: None,
            settings,
            topologies: BTreeSet::new(),
            may_be_unread: false,
        })
    }

    pub(super) fn concerns(&self, check: &ScenarioCheck) -> bool {
        check.subject.topologies().iter().any(|topology| self.topologies.contains(topology))
    }

    pub(super) fn is_of_queries(&self) -> bool {
        self.key == QUERIES
    }
}

/// The valid changes to the topologies of `checks`.
pub(super) fn changes<'a>(
    study: &Study,
    original: &Variant<'a>,
    checks: &[&ScenarioCheck],
) -> Vec<Change<'a>> {
    let loaded = original.loaded().unwrap();
    let topologies: BTreeSet<usize> = checks.iter().flat_map(|one| one.subject.topologies()).collect();
    let mut by_key: BTreeMap<String, Vec<(usize, Input)>> = BTreeMap::new();
    for &topology in &topologies {
        let mut inputs = study.loaded.defaults(loaded, topology);
        let others = loaded.file.keys().parameters(topology).into_iter();
        let others: Vec<_> = others.filter(|one| inputs.iter().all(|input| input.path != one.path)).collect();
        for mut input in others.into_iter().map(Input::from) {
            input.is_set = true;
            inputs.push(input);
        }
        for input in inputs.into_iter().filter(|input| !is_structure(input)) {
            let key = migrate::stored_path(&input.path).replace(&format!("topology[{topology}]"), "topology");
            by_key.entry(key).or_default().push((topology, input));
        }
    }

    let mut all = Vec::new();
    for (key, inputs) in by_key {
        for (label, factor) in [("half", 0.5), ("double", 2.0)] {
            let Some((settings, variant)) = scaled(original, &inputs, factor) else { continue };
            let (_, first) = &inputs[0];
            all.push(Change {
                key: key.clone(),
                label: label.to_owned(),
                variant,
                check: None,
                settings,
                topologies: inputs.iter().map(|(topology, _)| *topology).collect(),
                may_be_unread: !first.is_set
                    && (first.kind != InputKind::Duration || first.is_limit() || key.contains("tokens")),
            });
        }
    }
    let is_swept = study.loaded.axes().iter().any(|axis| axis.name().starts_with(QUERIES));
    let Some(preset) = loaded.file.workload.queries.and_then(|queries| queries.preset).filter(|_| !is_swept)
    else {
        return all;
    };
    all.extend(preset.alternatives().map(|setting| Change {
        key: QUERIES.to_owned(),
        label: setting.split('\'').nth(1).unwrap().to_owned(),
        variant: original.with([&setting]),
        check: None,
        settings: vec![setting],
        topologies: topologies.clone(),
        may_be_unread: false,
    }));
    assert!(all.iter().all(|change| change.variant.loaded().is_some()));
    all
}

fn is_structure(input: &Input) -> bool {
    let is_of_workflow = input.path.starts_with("workload.workflow.step") && input.kind == InputKind::Count;
    is_of_workflow
        || input.path.starts_with("role")
        || STRUCTURE.contains(&input.path.rsplit('.').next().unwrap())
}

/// A similarity changes its distance from 1, and a fraction that cannot double becomes 1.
fn scaled<'a>(
    original: &Variant<'a>,
    inputs: &[(usize, Input)],
    factor: f64,
) -> Option<(Vec<String>, Variant<'a>)> {
    let (_, first) = &inputs[0];
    let fraction = first.text.parse::<f64>().ok().filter(|value| (0.5..1.0).contains(value));
    let factors = match fraction {
        Some(value) if first.path == "knowledge.threshold" => vec![(1.0 - factor * (1.0 - value)) / value],
        Some(value) if factor > 1.0 => vec![factor, 1.0 / value],
        _ => vec![factor],
    };
    // Other values follow a change to the text as written, but only the resolved text has every key.
    let mut tries =
        factors.into_iter().flat_map(|factor| [Text::AsWritten, Text::Resolved].map(|text| (factor, text)));
    tries.find_map(|(factor, text)| {
        let mut settings: Vec<String> = inputs.iter().filter_map(|(_, input)| input.scaled(factor)).collect();
        settings.dedup();
        let variant = original.in_text(text).with(&settings);
        (!settings.is_empty() && variant.loaded().is_some()).then_some((settings, variant))
    })
}

/// Omits the changes that leave the `outcome` of the runs exactly as it is, which groups of them show at once.
pub(super) fn read<'c, 'a, T: PartialEq>(
    all: &[&'c Change<'a>],
    original: &Variant<'a>,
    outcome: impl Fn(&Variant<'a>) -> T,
) -> Vec<&'c Change<'a>> {
    let (doubtful, mut read): (Vec<&Change<'_>>, Vec<_>) =
        all.iter().partition(|change| change.may_be_unread);
    let (halves, doubles): (Vec<_>, Vec<_>) = doubtful.into_iter().partition(|change| change.label == "half");
    let (unchanged, mut groups) = (outcome(original), vec![&halves[..], &doubles[..]]);
    while let Some(group) = groups.pop() {
        let together =
            original.in_text(Text::Resolved).with(group.iter().flat_map(|change| &change.settings));
        if group.len() <= 2 {
            read.extend(group);
        } else if outcome(&together) != unchanged {
            groups.extend(group.chunks(group.len().div_ceil(3)));
        }
    }
    read.sort_by_key(|change| (&change.key, &change.label));
    read
}
