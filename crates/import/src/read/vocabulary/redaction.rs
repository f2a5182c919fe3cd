//! Reduces the names and attributes of a span to what the import reads, for a recording.
//!
//! Each text that remains is of a closed vocabulary, a number, a keyed hash or an [`Alias`]. Where the import looks for a
//! word in a text, such as `health` in a route, that word follows the hash as a *cue*.

use serde_json::Value;

use super::attributes::unquoted;
use super::deployment::{self, FRAMEWORKS};
use super::facts::{CONTROL_FLOW, FAILURES};
use super::names::{EXCEPTION_TYPE, Field, HOST, Meaning, PROBE_CLIENTS, SERVICE, kind_of, meaning};
use super::sessions::SESSION_WORDS;
use super::source_span::{AWAITS_TOOLS, KIND_NAMES, OPERATIONS, service_name};
use crate::read::fields::{decoded, plain_text};
use crate::read::privacy::aliases::{Alias, TAIL, spelled};
use crate::read::privacy::words::{
    is_common, is_identifier, is_operation, is_public_model, is_technical, may_be_code, split_date, words_of,
};
use crate::read::privacy::{model_name, public_span_name, service_stem, without_formula};
use crate::read::record::{PROBE_SERVICE, PROBE_SPAN, Problem, SpanKind, id_of, is_rate_limit};

/// The settings of a call that remain as numbers or booleans, although the import does not read them.
const SETTINGS: [&str; 4] = [
    "gen_ai.request.temperature",
    "gen_ai.request.top_p",
    "gen_ai.request.top_k",
    "gen_ai.request.is_streaming",
];
/// The names whose text the import compares.
const KNOWN_NAMES: [&str; 6] = ["agent", "model", "tools", "provider", PROBE_SERVICE, PROBE_SPAN];
/// The attributes that name a database, a table, a queue or an operation, which the name of their span repeats.
const COLLECTIONS: [&str; 8] = [
    "db.name",
    "db.namespace",
    "db.collection.name",
    "db.sql.table",
    "db.mongodb.collection",
    "db.operation.name",
    "db.operation",
    "messaging.destination.name",
];
/// Only this many names of a span's attributes are looked for in its own name, which bounds the work.
const DECLARED_COUNT_MAX: usize = 16;
const METHODS: [&str; 7] = ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"];
/// A name with more digits has an ID or a number of the application's data. The name of a model has versions and sizes.
const DIGIT_COUNT_MAX: usize = 2;
const MODEL_DIGIT_COUNT_MAX: usize = 4;
/// A longer value identifies no person.
const IDENTITY_BYTES_MAX: usize = 200;

/// What a name belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    Span,
    Agent,
    Tool,
    Model,
    Service,
}

/// What the value of an attribute identifies. An earlier variant says better who has sent a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Identity {
    /// The ID of a user.
    User,
    /// Another detail of a user or a customer, such as an email address.
    Person,
    /// A session or a conversation.
    Session,
    /// What many users share, such as a tenant or the owner of a process.
    Group,
    /// A host or a process.
    Host,
    /// A host that the application calls. A tool or an agent often has the same name.
    Server,
}

/// What shows that a programmer has written a name. A later variant shows it better.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum NameForm {
    /// A sentence or a long number, which never becomes readable.
    #[default]
    Data,
    /// A few words, any of which may be data, such as `greet ann`.
    Text,
    /// The name of a span that is one identifier, or has only common words and declared names.
    Code,
    /// What an attribute or an operation states as the name of a model, a tool, an agent, a node, a table or a service.
    Declared,
}

/// A name that has been replaced with an alias.
#[derive(Clone, Debug)]
pub struct HiddenName {
    /// What stands for the name.
    pub alias: Alias,
    /// The name.
    pub text: String,
    /// What the name can be.
    pub form: NameForm,
}

/// Redacts texts, and collects what it has hidden.
pub struct Redaction<'h> {
    hash: &'h dyn Fn(&str) -> u64,
    /// The names that have been replaced with an alias.
    pub names: Vec<HiddenName>,
    /// The values that identify someone.
    pub identities: Vec<(Identity, String)>,
    /// The names that the attributes have stated.
    declared: Vec<String>,
    /// Whether the attributes have stated that their span is an agent or a tool.
    is_agent_or_tool: bool,
}

impl<'h> Redaction<'h> {
    /// `hash` is the keyed hash of the recording.
    pub fn new(hash: &'h dyn Fn(&str) -> u64) -> Self {
        Redaction {
            hash,
            names: Vec::new(),
            identities: Vec::new(),
            declared: Vec::new(),
            is_agent_or_tool: false,
        }
    }

    /// Adds what remains of an attribute to `retained`. The members of an object in a text become attributes of their own.
    pub fn attribute(&mut self, key: &str, value: &Value, retained: &mut Vec<(String, Value)>) {
        let value = match meaning(key) {
            Meaning::Field(field, _) => self.field(field, &unquoted(value)),
            Meaning::Container => {
                let inside = value.as_str().and_then(decoded);
                for (member, value) in inside.as_ref().unwrap_or(value).as_object().into_iter().flatten() {
                    self.attribute(&format!("{key}.{member}"), value, retained);
                }
                None
            }
            Meaning::Unknown => self.other(key, value),
        };
        retained.extend(value.map(|value| (key.to_owned(), value)));
    }

    fn field(&mut self, field: Field, value: &Value) -> Option<Value> {
        if field == Field::Status && value.is_boolean() {
            return Some(value.clone());
        }
        let text = &*plain_text(value).filter(|text| !text.is_empty())?;
        let is_code = text.len() <= 3 && text.parse::<u16>().is_ok();
        if matches!(field, Field::Node | Field::Agent | Field::Entity | Field::Tool | Field::Model) {
            self.declare(text);
        }
        let retained = match field {
            Field::Error | Field::Status if is_code => return Some(value.clone()),
            Field::Error => error_type(text),
            Field::Status if FAILURES.iter().any(|word| text.eq_ignore_ascii_case(word)) => text.to_owned(),
            Field::Status => error_cause(text)?,
            Field::Kind => {
                self.is_agent_or_tool |= matches!(kind_of(text), SpanKind::Agent | SpanKind::Tool);
                kind(text)
            }
            Field::Node => self.name(Role::Span, text),
            Field::Agent | Field::Entity | Field::Peer | Field::Step => self.name(Role::Agent, text),
            Field::Tool => self.name(Role::Tool, text),
            Field::Model => self.name(Role::Model, text),
            Field::User => self.identity(Identity::User, text),
            Field::Session => self.identity(Identity::Session, text),
            Field::Instance => self.hashed(text),
            Field::Address => {
                deployment::host_cue(text).map_or_else(|| self.host(Identity::Server, text), str::to_owned)
            }
            Field::Route => self.hashed(text) + deployment::health_cue(text),
            Field::UserAgent => deployment::client_cue(text)?.to_owned(),
            Field::TraceState => Some(sampling_state(text)).filter(|state| !state.is_empty())?,
            Field::Signature => Problem::parse(text)?.to_string(),
            Field::Provider | Field::Sampler | Field::Messaging if is_technical(text) => text.to_owned(),
            Field::Provider => deployment::provider_cues(text),
            Field::Sampler => deployment::sampler_cues(text),
            Field::Messaging => "other".to_owned(),
            _ => return number(value),
        };
        Some(retained.into())
    }

    /// What remains of an attribute that is no [`Field`].
    fn other(&mut self, key: &str, value: &Value) -> Option<Value> {
        if key == PROBE_CLIENTS || SETTINGS.contains(&key) {
            return if value.is_boolean() { Some(value.clone()) } else { number(value) };
        }
        if COLLECTIONS.contains(&key) {
            self.declare(value.as_str()?);
            return None;
        }
        if ![SERVICE, EXCEPTION_TYPE].contains(&key) && !HOST.contains(&key) {
            self.note_identity(key, &plain_text(value)?);
            return None;
        }
        let value = unquoted(value);
        let text = plain_text(&value)?;
        let retained = match key {
            SERVICE => self.name(Role::Service, service_name(&text)),
            EXCEPTION_TYPE => error_type(&text),
            _ => {
                self.identity(Identity::Host, &text);
                self.host(Identity::Host, &text)
            }
        };
        Some(retained.into())
    }

    /// Collects the value of an attribute that is dropped, if its key shows that it identifies someone.
    pub fn note_identity(&mut self, key: &str, text: &str) {
        if text.len() > IDENTITY_BYTES_MAX {
            return;
        }
        let words = words_of(key);
        let has = |known: &[&str]| words.iter().any(|word| known.contains(&word.as_str()));
        let endings = ["id", "name", "username", "email", "login", "owner", "user", "customer", "tenant"];
        let identity = match words.last() {
            Some(last) if !endings.contains(&last.as_str()) || has(&["agent"]) => return,
            _ if has(&["tenant", "org", "organization", "owner", "account", "process", "db"]) => {
                Identity::Group
            }
            _ if has(&["user", "enduser", "username", "customer", "patient", "email"]) => Identity::Person,
            _ => return,
        };
        self.identities.push((identity, text.to_owned()));
    }

    fn identity(&mut self, identity: Identity, text: &str) -> String {
        self.identities.push((identity, text[..text.floor_char_boundary(IDENTITY_BYTES_MAX)].to_owned()));
        self.hashed(text)
    }

    /// Hashes a host or a URL, and collects the first label of the host.
    fn host(&mut self, identity: Identity, address: &str) -> String {
        let rest = address.split_once("://").map_or(address, |(_, rest)| rest);
        let host = rest.split('/').next().and_then(|authority| authority.rsplit('@').next());
        let label = host.and_then(|host| host.split(['.', ':']).next()).unwrap_or_default();
        // A number makes a common word the name of one machine, as in `db7`.
        if label.len() <= IDENTITY_BYTES_MAX && (label.contains(char::is_numeric) || !is_common(label)) {
            self.identities.push((identity, label.to_owned()));
        }
        self.hashed(address)
    }

    fn declare(&mut self, name: &str) {
        if self.declared.len() < DECLARED_COUNT_MAX && (1..=IDENTITY_BYTES_MAX).contains(&name.len()) {
            self.declared.push(name.to_owned());
        }
    }

    /// What remains of the name of an instrumentation.
    pub fn scope_name(&self, name: &str) -> String {
        if is_technical(name) {
            return name.to_owned();
        }
        self.hashed(name) + &cues(FRAMEWORKS.into_iter().find(|framework| name.contains(framework)))
    }

    /// What remains of the name of a span. Its attributes come first, because they show what the name can be.
    pub fn span_name(&mut self, name: &str) -> String {
        self.name(Role::Span, name)
    }

    pub(super) fn name(&mut self, role: Role, name: &str) -> String {
        if name.is_empty() || KNOWN_NAMES.iter().chain(&KIND_NAMES).any(|known| *known == name) {
            return name.to_owned();
        }
        match (role, name.split_once(' ')) {
            (Role::Model, _) => self.model(name),
            (Role::Service, _) => {
                let public = public_span_name(name).and_then(|_| public_span_name(service_stem(name)));
                self.head_and_tail(role, name, public.as_deref(), "")
            }
            (Role::Span, Some((operation @ ("chat" | "text_completion"), model))) => {
                format!("{operation} {}", self.name(Role::Model, model))
            }
            (Role::Span, Some((operation @ "execute_tool", rest))) => {
                let tool = rest.split_whitespace().next().unwrap_or_default();
                format!("{operation} {}", self.name(Role::Tool, tool))
            }
            (Role::Span, Some((operation, agent))) if OPERATIONS.contains(&operation) => {
                format!("{operation} {}", self.name(Role::Agent, agent))
            }
            (_, Some((operation @ "execute_task", task))) => {
                format!("{operation} {}", self.plain(role, task))
            }
            _ => self.plain(role, name),
        }
    }

    /// A name without an operation.
    fn plain(&mut self, role: Role, name: &str) -> String {
        if KNOWN_NAMES.contains(&name) || name.starts_with("ai.") && is_technical(name) {
            return name.to_owned();
        }
        let cues = if role == Role::Span { span_cues(name) } else { String::new() };
        self.head_and_tail(role, name, public_span_name(without_formula(name)).as_deref(), &cues)
    }

    /// `public` is the part of `name` that an import would show.
    fn head_and_tail(&mut self, role: Role, name: &str, public: Option<&str>, cues: &str) -> String {
        let Some(public) = public else { return format!("{}{}{cues}", known_start(name), self.hashed(name)) };
        let (start, rest) = public.split_at(known_start(public).len());
        let head = if rest.is_empty() || METHODS.contains(&rest) {
            public.to_owned()
        } else {
            format!("{start}{}", self.alias(rest, self.form(role, public)))
        };
        self.with_tail(head, name, public == name, cues)
    }

    fn model(&mut self, name: &str) -> String {
        if is_public_model(name) {
            return name.to_owned();
        }
        let own = without_formula(model_name(name));
        let head = match public_span_name(own) {
            Some(public) if is_public_model(&public) => public,
            Some(public) => {
                let (stem, date) = split_date(&public);
                let alias = self.alias(stem, self.form(Role::Model, stem));
                return self.with_tail(format!("{alias}{date}"), name, public == name, &model_cues(name));
            }
            None => self.alias(own, NameForm::Data).to_string(),
        };
        self.with_tail(head, name, false, &model_cues(name))
    }

    /// `is_whole` says whether `head` stands for all of `name`.
    fn with_tail(&self, head: String, name: &str, is_whole: bool, cues: &str) -> String {
        match is_whole {
            true if cues.is_empty() || head == name => head,
            true => format!("{head} {TAIL}{cues}"),
            false => format!("{head} {}{cues}", self.hashed(name)),
        }
    }

    fn form(&self, role: Role, name: &str) -> NameForm {
        if !may_be_code(name, if role == Role::Model { MODEL_DIGIT_COUNT_MAX } else { DIGIT_COUNT_MAX }) {
            return NameForm::Data;
        }
        let is_declared = match role {
            Role::Span => is_operation(name) || self.is_agent_or_tool && self.declared.is_empty(),
            // What follows `chat` in the name of a span may be a prompt.
            Role::Model => is_identifier(name),
            Role::Agent | Role::Tool | Role::Service => true,
        };
        // The public part of a name may end early.
        if is_declared || self.declared.iter().any(|own| own.starts_with(name)) {
            return NameForm::Declared;
        }
        // A kind or a method may follow a declared name, as in `Research Analyst.agent`.
        let rest = self.declared.iter().fold(name.to_owned(), |rest, own| rest.replacen(own, " ", 1));
        let is_code = |word: &str| is_common(word) || word.starts_with('.') && is_identifier(word);
        if is_identifier(name) || rest.split(' ').all(is_code) { NameForm::Code } else { NameForm::Text }
    }

    fn alias(&mut self, text: &str, form: NameForm) -> Alias {
        // Anyone can compute the check byte, so it covers only the first word of what may be data.
        let checked = if form > NameForm::Data {
            text.to_owned()
        } else {
            words_of(text).into_iter().take(1).collect()
        };
        let check = ceiling_core::random::mixed(0, id_of(&checked)) as u8;
        let alias = Alias::new((self.hash)(text), check);
        self.names.push(HiddenName { alias, text: text.to_owned(), form });
        alias
    }

    fn hashed(&self, text: &str) -> String {
        format!("{TAIL}{}", spelled((self.hash)(text)))
    }
}

/// The start of a name that shows an operation or a framework.
fn known_start(name: &str) -> &str {
    let operation = OPERATIONS.into_iter().find(|operation| name.starts_with(operation));
    operation.or_else(|| deployment::framework_start(name)).unwrap_or_default()
}

fn span_cues(name: &str) -> String {
    let lowercase = name.to_lowercase();
    let session = SESSION_WORDS.into_iter().find(|word| lowercase.contains(word));
    let ending = match deployment::health_cue(name) {
        "" if name.ends_with(AWAITS_TOOLS) => AWAITS_TOOLS,
        "" => deployment::framework_ending(name),
        health => health,
    };
    cues(session.into_iter().chain(Some(ending).filter(|ending| !ending.is_empty())))
}

fn model_cues(name: &str) -> String {
    cues(deployment::model_cues(name))
}

fn cues<'w>(words: impl IntoIterator<Item = &'w str>) -> String {
    words.into_iter().flat_map(|word| [":", word]).collect()
}

fn kind(word: &str) -> String {
    let has_any_middle = word.to_lowercase().starts_with("ai.") && word.to_lowercase().contains(".do");
    match kind_of(word) {
        _ if is_technical(word) => word,
        SpanKind::Other => "other",
        _ if has_any_middle => "llm",
        _ => word,
    }
    .to_owned()
}

fn number(value: &Value) -> Option<Value> {
    let is_number = |text: &str| text.trim_start_matches('$').parse().is_ok_and(f64::is_finite);
    (value.is_number() || value.as_str().is_some_and(is_number)).then(|| value.clone())
}

fn error_type(text: &str) -> String {
    if is_technical(text) {
        return text.to_owned();
    }
    let is_timeout = text.to_lowercase().contains("timeout");
    error_cause(text).unwrap_or_else(|| if is_timeout { "timeout" } else { "error" }.to_owned())
}

/// What the import reads in the message of an error: a rate limit, or an exception that is not a failure.
pub fn error_cause(message: &str) -> Option<String> {
    let flow = CONTROL_FLOW.into_iter().find(|name| message.contains(name));
    let causes: Vec<&str> = is_rate_limit(message).then_some("rate limit").into_iter().chain(flow).collect();
    (!causes.is_empty()).then(|| causes.join(", "))
}

/// The part of a `tracestate` that gives the sampling rate, such as `ot=th:c`. Vendors' entries may hold anything.
pub fn sampling_state(state: &str) -> String {
    let is_rate = |field: &&str| {
        field.split_once(':').is_some_and(|(key, value)| {
            ["th", "p"].contains(&key)
                && value.len() <= 14
                && value.bytes().all(|digit| digit.is_ascii_hexdigit())
        })
    };
    let own = state.split(',').find_map(|entry| entry.trim().strip_prefix("ot=")).unwrap_or_default();
    let fields: Vec<&str> = own.split(';').filter(is_rate).take(2).collect();
    if fields.is_empty() { String::new() } else { format!("ot={}", fields.join(";")) }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::{Attributes, Facts};
    use super::*;

    fn retained(attributes: &Value) -> Value {
        let mut retained = Vec::new();
        let mut redaction = Redaction::new(&id_of);
        for (key, value) in attributes.as_object().expect("an object") {
            redaction.attribute(key, value, &mut retained);
        }
        retained.into_iter().collect()
    }

    #[test]
    fn an_object_is_reduced_to_the_members_that_the_import_reads() {
        let attributes = json!({
            "metadata": "{'ls_max_tokens': 9, 'patient': 'Ann', 'age': 41, 'more': {'note': 'x'}}",
            "input.value": r#"{"ls_max_tokens": 9}"#,
            "mlflow.spanType": r#""LLM""#,
            "mlflow.chat.tokenUsage": r#"{"total_tokens": 7, "output_tokens": "Ann", "account": 4711}"#,
        });
        let expected = json!({ "metadata.ls_max_tokens": 9, "mlflow.spanType": "LLM", "mlflow.chat.tokenUsage.total_tokens": 7 });
        assert_eq!(retained(&attributes), expected);
    }

    #[test]
    fn an_id_has_one_hash_as_a_number_as_a_text_and_as_json() {
        let ids =
            retained(&json!({ "user.id": 4711, "enduser.id": "4711", "mlflow.trace.user": "\"4711\"" }));
        assert_eq!([&ids["enduser.id"], &ids["mlflow.trace.user"]], [&ids["user.id"]; 2]);
        assert!(!ids.to_string().contains("4711"));
    }

    #[test]
    fn the_form_of_a_name_follows_from_its_words_and_the_attributes_of_its_span() {
        let analyst =
            json!({ "graph.node.id": "Senior Research Analyst", "openinference.span.kind": "AGENT" });
        for (name, attributes, expected) in [
            ("SELECT documents", json!({}), NameForm::Declared),
            ("handoff to tech", json!({}), NameForm::Declared),
            ("chat house", json!({}), NameForm::Declared),
            ("Flight Desk", json!({ "openinference.span.kind": "AGENT" }), NameForm::Declared),
            ("fact checker", json!({ "langgraph_node": "fact checker" }), NameForm::Declared),
            ("Senior Research Analyst._execute_core", analyst.clone(), NameForm::Declared),
            ("Senior Research Analyst.agent", analyst.clone(), NameForm::Code),
            ("find parcels", json!({ "db.collection.name": "parcels" }), NameForm::Code),
            ("lookup_parcel", json!({}), NameForm::Code),
            ("Agent workflow", json!({}), NameForm::Code),
            ("rewrite queries", json!({}), NameForm::Code),
            ("greet ann", analyst, NameForm::Text),
            ("find ann", json!({ "db.collection.name": "parcels" }), NameForm::Text),
            ("chat with ann", json!({}), NameForm::Text),
            ("张伟", json!({}), NameForm::Text),
            ("cancel my order", json!({}), NameForm::Data),
        ] {
            let mut redaction = Redaction::new(&id_of);
            for (key, value) in attributes.as_object().expect("an object") {
                redaction.attribute(key, value, &mut Vec::new());
            }
            redaction.span_name(name);
            assert_eq!(redaction.names.pop().map(|hidden| hidden.form), Some(expected), "{name}");
        }
    }

    #[test]
    fn of_a_trace_state_only_the_sampling_rate_remains() {
        assert_eq!(sampling_state("vendor=Ann, ot=th:e666;user:ann;rv:4711;p:3"), "ot=th:e666;p:3");
        assert_eq!(sampling_state("vendor=Ann"), "");
    }

    #[test]
    fn of_an_error_only_a_known_type_or_its_cause_remains() {
        for (text, expected) in [
            ("openai.RateLimitError", "openai.RateLimitError"),
            ("Error code: 429 for Ann", "rate limit"),
            ("AnnTimeout", "timeout"),
            ("GraphInterrupt(Ann)", "GraphInterrupt"),
            ("no_account_for_ann", "error"),
        ] {
            assert_eq!(error_type(text), expected);
        }
    }

    #[test]
    fn a_call_keeps_its_preset_whatever_is_hidden() {
        let preset = |attributes: &Value| {
            deployment::preset(&Facts::from_attributes(Attributes::read(Some(attributes))))
        };
        for provider in
            ["openai", "OpenAI-quill", "quill.openai", "quill-azure", "anthropic", "gcp.gen_ai.quill"]
        {
            for address in ["", "quill.openai.azure.com", "https://quill@api.openai.com/v1", "quill.lan"] {
                for model in [
                    "gpt-5",
                    "ft:gpt-5:quill",
                    "quill/m",
                    "quill-llama",
                    "quill.anthropic.claude-4",
                    "quill@1",
                ] {
                    let raw = json!({ "gen_ai.system": provider, "server.address": address, "llm.model_name": model });
                    let redacted = retained(&raw);
                    assert_eq!(preset(&redacted), preset(&raw), "{raw} {redacted}");
                    assert!(!redacted.to_string().contains("quill"), "{redacted}");
                }
            }
        }
    }

    #[test]
    fn a_span_keeps_its_framework_and_its_health_check() {
        let facts = Facts::default();
        let seen =
            |name: &str| (deployment::framework_of_span(name), deployment::is_health_check(name, &facts));
        for name in
            ["RunActivity:quill", "run/quill", "POST /quill http send", "GET /quill/_ready?a=1", "GET /quill"]
        {
            let redacted = Redaction::new(&id_of).span_name(name);
            assert!(seen(&redacted) == seen(name) && !redacted.contains("quill"), "{redacted}");
        }
    }
}
