//! Collects what the attributes and the further fields of a span state, under the names of any convention.

use serde_json::Value;

use super::attributes::{Attributes, unquoted};
use super::names::{self, EXCEPTION_TYPE, Field, Meaning, kind_of};
use super::tokens::{Stated, Tokens};
use super::usage_names::USAGE;
use crate::read::fields::{decoded, plain_text};
use crate::read::record::{SpanKind, id_of, is_rate_limit};

/// The known fields of one span.
#[derive(Clone, Debug, Default)]
pub(crate) struct Facts<'v> {
    pub(super) attributes: Attributes<'v>,
    /// The text of each known field, with the rank of its name.
    values: Vec<(Field, u16, String)>,
    has_failed: bool,
    is_control_flow: bool,
    pub(crate) names_rate_limit: bool,
    pub(super) is_accepted: bool,
}

impl<'v> Facts<'v> {
    pub(crate) fn from_attributes(attributes: Attributes<'v>) -> Self {
        let mut facts = Facts::default();
        attributes.pairs().for_each(|(name, value)| facts.add(name, value));
        Facts { attributes, ..facts }
    }

    pub(super) fn with_kind(kind: &str) -> Self {
        let mut facts = Facts::default();
        facts.set(Field::Kind, Some(kind));
        facts
    }

    /// Takes an attribute, or the known attributes inside it.
    pub(crate) fn add(&mut self, name: &str, value: &Value) {
        match names::meaning(name) {
            Meaning::Field(field, rank) => match &*unquoted(value) {
                Value::Bool(false) if field == Field::Status => self.has_failed = true,
                value => self.offer(field, rank, plain_text(value).as_deref()),
            },
            Meaning::Container => self.add_all(&format!("{name}."), Some(value)),
            Meaning::Unknown => (),
        }
    }

    /// Takes each field of `object` as an attribute whose name starts with `prefix`.
    pub(crate) fn add_all(&mut self, prefix: &str, object: Option<&Value>) {
        let inside = object.and_then(Value::as_str).and_then(decoded);
        for (key, value) in inside.as_ref().or(object).and_then(Value::as_object).into_iter().flatten() {
            self.add(&format!("{prefix}{key}"), value);
        }
    }

    /// Takes the token counts in the usage object of any provider or tool.
    pub(crate) fn add_usage(&mut self, usage: Option<&Value>) {
        self.add_all(USAGE, usage);
    }

    pub(crate) fn add_parameters(&mut self, parameters: Option<&Value>) {
        self.add_all("llm.invocation_parameters.", parameters);
    }

    /// Like [`Facts::add_usage`], but drops all earlier counts, which may follow another convention or be preliminary.
    pub(crate) fn replace_usage(&mut self, usage: &Value) {
        self.values.retain(|(field, ..)| !field.counts_tokens());
        self.add_usage(Some(usage));
    }

    /// Sets a field, unless an attribute or an earlier call has stated it.
    pub(crate) fn set(&mut self, field: Field, text: Option<impl AsRef<str>>) {
        if let Some(text) = text {
            self.offer(field, u16::MAX, Some(text.as_ref()));
        }
    }

    /// Takes the message of an error. It is read only to recognize its cause.
    pub(crate) fn add_message(&mut self, message: Option<impl AsRef<str>>) {
        let Some(message) = message else { return };
        let message = message.as_ref();
        self.names_rate_limit |= is_rate_limit(message);
        self.is_control_flow |= CONTROL_FLOW.iter().any(|name| message.contains(name));
    }

    pub(super) fn has_failed(&self) -> bool {
        self.has_failed && !self.is_control_flow
    }

    /// Takes the attributes of an event, which may describe an exception.
    pub(crate) fn add_event(&mut self, event: &Attributes<'_>) {
        self.add_message(event.text(&[EXCEPTION_TYPE]));
    }

    fn offer(&mut self, field: Field, rank: u16, text: Option<&str>) {
        let Some(text) = text.filter(|text| !text.is_empty()) else { return };
        if matches!(field, Field::Error | Field::Status) {
            self.is_accepted |= text == "202";
            let is_failure = |word: &&str| text.eq_ignore_ascii_case(word);
            self.has_failed |= field == Field::Error
                || FAILURES.iter().any(is_failure)
                || text.parse().is_ok_and(|code: u16| (500..600).contains(&code));
            return self.add_message(self.has_failed.then_some(text));
        }
        // A word that means nothing here, such as `chain`, yields to any known kind. LangSmith labels a `prompt` as
        // `chat` too.
        let is_vague =
            |text: &str| field == Field::Kind && kind_of(text) == SpanKind::Other && text != "prompt";
        match self.values.iter_mut().find(|(own, ..)| *own == field) {
            Some(old) if (is_vague(text), rank) < (is_vague(&old.2), old.1) => {
                *old = (field, rank, text.to_owned());
            }
            Some(_) => (),
            None => self.values.push((field, rank, text.to_owned())),
        }
    }

    pub(crate) fn text(&self, field: Field) -> Option<&str> {
        self.values.iter().find(|(own, ..)| *own == field).map(|(.., text)| text.as_str())
    }

    pub(super) fn number(&self, field: Field) -> Option<f64> {
        self.text(field)?.trim_start_matches('$').parse().ok().filter(|number: &f64| number.is_finite())
    }

    pub(crate) fn has_tokens(&self) -> bool {
        self.values.iter().any(|(field, ..)| field.counts_tokens()) && self.tokens() != Tokens::default()
    }

    pub(super) fn tokens(&self) -> Tokens {
        let count = |field| self.number(field).map(|count| u64::from(count as u32));
        let cache_read = count(Field::CacheRead).unwrap_or(0);
        let cache_write = count(Field::CacheWrite).unwrap_or(0);
        let output = count(Field::Output).unwrap_or(0);
        let reasoning = count(Field::Reasoning).unwrap_or(0);
        let total = count(Field::Total).unwrap_or(0);
        let parts = Stated { cache_read, cache_write, output, reasoning, ..Stated::default() };
        let uncached = count(Field::Uncached).or_else(|| count(Field::Input).filter(|_| self.omits_cache()));
        if let Some(uncached) = uncached {
            return Stated { input: uncached + cache_read + cache_write, ..parts }.tokens();
        }
        let input = count(Field::NewInput).or(count(Field::Input));
        let is_split = count(Field::NewInput).is_some();
        // The spans of Claude Code count as Anthropic's API does.
        let is_split = is_split || self.text(Field::Kind).is_some_and(|kind| kind.ends_with("llm_request"));
        Stated { input: input.unwrap_or(0), total, is_split, ..parts }.tokens()
    }

    /// Whether the counts are those of the Vercel AI SDK 5 for Anthropic or Bedrock, whose input and total omit the cache.
    fn omits_cache(&self) -> bool {
        let is_of_sdk_5 = |(field, rank, _): &(Field, u16, String)| {
            *field == Field::CacheRead
                && matches!(names::meaning("ai.usage.cachedinputtokens"), Meaning::Field(_, own) if own == *rank)
        };
        self.text(Field::Provider).is_some_and(|name| name.contains("anthropic") || name.contains("bedrock"))
            && self.values.iter().any(is_of_sdk_5)
    }

    /// The hash of a field. `0` is a valid ID of a session or a user, so the text gets a prefix.
    pub(super) fn id(&self, field: Field) -> u64 {
        self.text(field).map_or(0, |text| id_of(&format!("={text}")))
    }
}

/// The exceptions that LangGraph raises to wait for a human, and to hand over to another graph.
pub(super) const CONTROL_FLOW: [&str; 2] = ["GraphInterrupt", "ParentCommand"];
/// The statuses and levels that mean a failure. `2` is OTLP's code, and `429` that of HTTP.
pub(super) const FAILURES: [&str; 7] =
    ["2", "429", "error", "status_code_error", "statuscode.error", "failure", "failed"];
