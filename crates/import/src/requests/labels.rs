//! The names under which spans and processes appear in an imported scenario. They contain no private data.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::common::unique;
use crate::read::record::{Name, Names, Span};
use crate::read::{has_alias, model_name, public_name, public_span_name, service_stem, without_formula};

/// The most names of one noun. Further names share one.
const COUNT_MAX: usize = 120;
/// Among at least this many requests, a rare name is probably data, such as a prompt or an ID.
const REQUEST_COUNT_MIN: usize = 20;
/// The most requests that have a rare name.
const RARE_COUNT_MAX: usize = 2;

/// An index into [`Labels`]. Zero is the empty label.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Label(pub(crate) u16);

/// What a name stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Noun {
    Agent,
    Model,
    Tool,
    Span,
    Service,
    Job,
}

/// The table of labels. Only the texts are stored, because the rest is private.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Labels {
    texts: Vec<String>,
    #[serde(skip)]
    of_names: BTreeMap<(Noun, Name), Label>,
    #[serde(skip)]
    of_texts: BTreeMap<(Noun, String), Label>,
    #[serde(skip)]
    counts: [usize; 6],
    /// The names that occur in one or two requests of many.
    #[serde(skip)]
    rare: BTreeSet<Name>,
    is_anonymous: bool,
    /// Whether a label stands for a name that a recording has hidden.
    #[serde(skip)]
    pub(crate) has_hidden: bool,
}

impl Label {
    pub(crate) const NONE: Label = Label(0);

    pub(crate) fn index(self) -> usize {
        self.0.into()
    }
}

impl Noun {
    fn text(self) -> &'static str {
        ["agent", "model", "tool", "span", "service", "job"][self as usize]
    }
}

impl Labels {
    /// Prepares the labels of `spans`, which are sorted by trace.
    pub(crate) fn new(spans: &[Span], is_anonymous: bool) -> Labels {
        // For each name: the latest trace that has it, and the number of such traces.
        let mut traces: BTreeMap<Name, (u64, usize)> = BTreeMap::new();
        for span in spans {
            for name in [span.name, span.agent, span.tool] {
                let (trace, count) = traces.entry(name).or_insert((span.trace, 1));
                if *trace != span.trace {
                    *trace = span.trace;
                    *count += 1;
                }
            }
        }
        let are_many = super::workflow::traces(spans).nth(REQUEST_COUNT_MIN - 1).is_some();
        let rare = traces
            .into_iter()
            .filter(|(_, (_, count))| are_many && *count <= RARE_COUNT_MAX)
            .map(|(name, _)| name);
        Labels { texts: vec![String::new()], rare: rare.collect(), is_anonymous, ..Labels::default() }
    }

    /// The label of a name. Different nouns never share a label.
    pub(crate) fn intern(&mut self, noun: Noun, name: Name, names: &Names) -> Label {
        if let Some(label) = self.of_names.get(&(noun, name)) {
            return *label;
        }
        let text = shortened(noun, names.text(name));
        let is_data = noun != Noun::Model && self.rare.contains(&name);
        let is_host = noun == Noun::Service && public_span_name(names.text(name)).is_none();
        let public = if noun == Noun::Job { public_name(text) } else { public_span_name(text) };
        let public = public.filter(|public| !is_data && !is_host && public != "provider");
        // A private name is numbered only where it matters that it differs from others.
        self.has_hidden |= public.as_deref().is_some_and(has_alias);
        let is_numbered =
            self.is_anonymous || public.as_deref().map_or(!text.is_empty() && noun == Noun::Model, has_alias);
        let key = match public {
            _ if self.counts[noun as usize] >= COUNT_MAX => format!("other {}", noun.text()),
            Some(public) => public,
            None if is_numbered => format!("\0{text}"),
            None => noun.text().to_owned(),
        };
        let label = self.intern_key(noun, key, is_numbered);
        self.of_names.insert((noun, name), label);
        label
    }

    fn intern_key(&mut self, noun: Noun, key: String, is_numbered: bool) -> Label {
        let key = (noun, key);
        if let Some(label) = self.of_texts.get(&key) {
            return *label;
        }
        self.counts[noun as usize] += 1;
        let is_taken = |text: &str| self.texts.iter().any(|other| other == text);
        let text = match is_numbered {
            true => format!("{} {}", noun.text(), self.counts[noun as usize]),
            false if is_taken(&key.1) && key.1 != noun.text() => format!("{} {}", key.1, noun.text()),
            false => key.1.clone(),
        };
        let label = Label(self.texts.len() as u16);
        self.texts.push(unique(&text, is_taken));
        self.of_texts.insert(key, label);
        label
    }

    pub(crate) fn text(&self, label: Label) -> &str {
        &self.texts[label.index()]
    }

    pub(crate) fn texts(&self) -> &[String] {
        &self.texts
    }
}

/// Removes the parts of a name that differ between instrumentations or instances, and what starts a formula in CSV.
fn shortened(noun: Noun, text: &str) -> &str {
    let text = match noun {
        Noun::Model => model_name(text),
        Noun::Service => service_stem(text),
        _ => text.strip_prefix("execute_task ").unwrap_or(text),
    };
    without_formula(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_model_keeps_its_name_but_not_its_owner_or_address() {
        let public = |text| public_span_name(model_name(text));
        assert_eq!(public("openai/gpt-4.1").as_deref(), Some("gpt-4.1"));
        assert_eq!(public("ft:gpt-4o:acme:bob").as_deref(), Some("gpt-4o"));
        assert_eq!(public("us.anthropic.claude-3-5-sonnet-v1:0").as_deref(), Some("claude-3-5-sonnet-v1"));
        assert_eq!((public("http://gpu7"), public("/home/alice")), (None, None));
    }
}
