//! `ceiling list`: scenario keys and metrics, with units and defaults.

use std::ffi::OsStr;
use std::fmt::Write;

use ceiling_core::metrics::{Better, MetricKey};
use ceiling_core::random::distribution::Family;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_model::workload::trace::TraceFormat;
use ceiling_scenario::{
    AccountingFile, ActionFile, AdmissionFile, BodyFile, BreakerFile, CacheFile, ClosedFile, CompactFile,
    GammaFile, GateFile, HubPreset, HubPresets, ModelFile, PoissonFile, Preset, Presets, ProviderFile,
    QuotaFile, RetryPolicyFile, RoleFile, RouteFile, ServerFile, SessionFile, StepFile, TokenPricesFile,
    TraceFile, WorkflowFile,
};
use ceiling_wording::document::{Document, Table};
use clap::builder::{PossibleValue, StringValueParser, TypedValueParser};
use clap::{Arg, Command, ValueEnum};
use schemars::{Schema, schema_for};
use serde_json::Value;

use super::search::search;
use crate::cli::terminal::exit::Outcome;
use crate::cli::terminal::output::print_document;

/// A topic of `ceiling list`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum ListTopic {
    /// Coordination and learning strategies, and their parameters.
    Planes,
    /// Probability distributions and their parameters.
    Distributions,
    /// Arrival processes.
    Arrivals,
    /// Trace formats, with the first line of each.
    Traces,
    /// Workflow steps and gates.
    Workflows,
    /// Agent roles.
    Roles,
    /// The model provider that all agents call.
    Provider,
    /// Named models, with their quotas, caches, prices and routes.
    Models,
    /// Presets for providers and client libraries, with their sources.
    Presets,
    /// What an agent does inside a step: model calls, tools, loops and subagents.
    Bodies,
    /// Sessions and admission control.
    Sessions,
    /// Metrics and their units.
    Metrics,
}

/// Accepts any word, and offers the topics in help and completions.
#[derive(Clone)]
pub(in crate::cli) struct TopicOrWord;

impl TypedValueParser for TopicOrWord {
    type Value = String;

    fn parse_ref(&self, command: &Command, arg: Option<&Arg>, value: &OsStr) -> Result<String, clap::Error> {
        StringValueParser::new().parse_ref(command, arg, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(topics()))
    }
}

/// Prints the topic that `words` name, or else searches for them. Without words, prints all topics.
pub(in crate::cli) fn list(words: &[String]) -> Outcome {
    let query = words.join(" ");
    let topic = ListTopic::from_str(&query, true).ok();
    if words.is_empty() || topic.is_some() {
        return print_topic(topic);
    }
    let topics: Vec<PossibleValue> = topics().collect();
    search(&query, &topics.iter().map(PossibleValue::get_name).collect::<Vec<_>>())
}

fn topics() -> impl Iterator<Item = PossibleValue> {
    ListTopic::value_variants().iter().filter_map(ValueEnum::to_possible_value)
}

/// Prints one topic, or all.
fn print_topic(topic: Option<ListTopic>) -> Outcome {
    let is_wanted = |listed| topic.is_none_or(|topic| topic == listed);
    let mut sections: Vec<Document> = Vec::new();
    if is_wanted(ListTopic::Planes) {
        sections.push(planes().into());
    }
    if is_wanted(ListTopic::Distributions) {
        sections.push(distributions());
    }
    if is_wanted(ListTopic::Arrivals) {
        sections.push(arrivals().into());
    }
    if is_wanted(ListTopic::Traces) {
        sections.push(traces().into());
    }
    if is_wanted(ListTopic::Workflows) {
        sections.push(workflows().into());
    }
    if is_wanted(ListTopic::Roles) {
        sections.push(format!("Roles: [[role]]\n\n{}", table_text(&schema_for!(RoleFile))).into());
    }
    if is_wanted(ListTopic::Provider) {
        sections.push(format!("Provider: [provider]\n\n{}", table_text(&schema_for!(ProviderFile))).into());
    }
    if is_wanted(ListTopic::Models) {
        sections.push(models().into());
    }
    if is_wanted(ListTopic::Presets) {
        sections.push(presets().into());
    }
    if is_wanted(ListTopic::Bodies) {
        sections.push(bodies().into());
    }
    if is_wanted(ListTopic::Sessions) {
        sections.push(sessions().into());
    }
    if is_wanted(ListTopic::Metrics) {
        sections.push(metrics().into());
    }
    print_document(&Document::separated(sections))
}

fn planes() -> String {
    let mut text = String::from("Coordination strategies: [topology.coordination.NAME]\n");
    for plane in CoordinationChoice::PLANES {
        text.push_str(&plane_text(plane.name, plane.summary, &(plane.schema)(), plane.kinds));
        let assignments: Vec<&str> = plane.assignments.iter().map(|assignment| assignment.name()).collect();
        let _ = writeln!(text, "    workflow step assignment: {}", assignments.join(", "));
    }
    text.push_str("\nLearning strategies: [topology.learning.NAME]\n");
    for plane in LearningChoice::PLANES {
        text.push_str(&plane_text(plane.name, plane.summary, &(plane.schema)(), plane.kinds));
    }
    text
}

fn plane_text(name: &str, summary: &str, schema: &Schema, kinds: &[&str]) -> String {
    let mut text = format!("\n  {name}: {summary}\n");
    if !kinds.is_empty() {
        let _ = writeln!(text, "    messages: {}", kinds.join(", "));
    }
    text + &parameters_text(schema)
}

/// The description of a table and of its keys.
fn table_text(schema: &Schema) -> String {
    let description = schema.get("description").and_then(Value::as_str).unwrap_or_default();
    format!("  {}\n{}", description.replace('\n', " "), parameters_text(schema))
}

/// The default and the description of each key.
fn parameters_text(schema: &Schema) -> String {
    let mut text = String::new();
    let Some(Value::Object(parameters)) = schema.get("properties") else { return text };
    let is_required = |key: &str| {
        let required = schema.get("required").and_then(Value::as_array);
        required.is_some_and(|required| required.iter().any(|name| name == key))
    };
    for (key, parameter) in parameters {
        let default = match parameter.get("default") {
            None | Some(Value::Null) if is_required(key) => "(required)".to_owned(),
            None | Some(Value::Null) => "(unset)".to_owned(),
            Some(Value::String(default)) => format!("\"{default}\""),
            Some(default) => default.to_string(),
        };
        let description = parameter.get("description").and_then(Value::as_str).unwrap_or_default();
        let _ = writeln!(text, "    {key} = {default}");
        let _ = writeln!(text, "        {}", description.replace('\n', " "));
        text += &values_text(schema, parameter);
    }
    text
}

/// The named values that a key can have, each with its description. Only the key's own type is examined, because types
/// can be recursive.
fn values_text(schema: &Schema, parameter: &Value) -> String {
    let reference = parameter.get("$ref").or_else(|| parameter.pointer("/anyOf/0/$ref"));
    let definition =
        reference.and_then(|target| schema.as_value().pointer(target.as_str()?.strip_prefix('#')?));
    let line = |one: &Value| {
        let description = one.get("description")?.as_str()?.replace('\n', " ");
        Some(format!("          {}: {description}\n", one.get("const")?))
    };
    let alternatives = definition.and_then(|definition| definition.get("oneOf")?.as_array());
    // A partial list would hide the alternatives that are tables.
    alternatives.into_iter().flatten().map(line).collect::<Option<String>>().unwrap_or_default()
}

fn arrivals() -> String {
    let mut text = String::from("Arrivals: [workload.arrivals.NAME]\n");
    for (name, schema) in [
        ("closed", schema_for!(ClosedFile)),
        ("poisson", schema_for!(PoissonFile)),
        ("gamma", schema_for!(GammaFile)),
        ("trace", schema_for!(TraceFile)),
    ] {
        let _ = write!(text, "\n  {name}:\n{}", table_text(&schema));
    }
    text
}

fn workflows() -> String {
    let inner = [
        ("[[workload.workflow.step]]", schema_for!(StepFile)),
        ("[[workload.workflow.gate]]", schema_for!(GateFile)),
    ];
    section("Workflows: [workload.workflow]", &schema_for!(WorkflowFile), &inner)
}

fn models() -> String {
    let inner = [
        ("[model.server]", schema_for!(ServerFile)),
        ("[model.prices_per_million]", schema_for!(TokenPricesFile)),
        ("[model.cache]", schema_for!(CacheFile)),
        ("[model.accounting]", schema_for!(AccountingFile)),
        ("[model.retry] and [route.retry]", schema_for!(RetryPolicyFile)),
        ("[model.breaker] and [route.breaker]", schema_for!(BreakerFile)),
        ("[[quota]]", schema_for!(QuotaFile)),
        ("[[route]]", schema_for!(RouteFile)),
    ];
    section("Models: [[model]]", &schema_for!(ModelFile), &inner)
}

fn bodies() -> String {
    let inner = [("[body.compact]", schema_for!(CompactFile)), ("do = [{ … }, …]", schema_for!(ActionFile))];
    section("Bodies: [[body]]", &schema_for!(BodyFile), &inner)
}

fn sessions() -> String {
    section("Sessions: [session]", &schema_for!(SessionFile), &[])
        + "\n"
        + &section("Admission control: [admission]", &schema_for!(AdmissionFile), &[])
}

/// The description of a table, followed by the tables that belong to it, each with its heading.
fn section(title: &str, main: &Schema, inner: &[(&str, Schema)]) -> String {
    let mut text = format!("{title}\n\n{}", table_text(main));
    for (heading, schema) in inner {
        let _ = write!(text, "\n  {heading}:\n{}", table_text(schema));
    }
    text
}

fn presets() -> String {
    let Presets { provider, client } = Presets::all();
    let mut text = String::from(
        "Provider presets: preset = \"NAME\" in a [[model]]\n\n  \
         A preset fills in the keys that the model does not set. It has no quota amounts and no prices.\n  \
         Its `cache` values apply only if the model has a cache: `cache = {}` turns it on.\n",
    );
    text.extend(provider.iter().map(preset_text));
    text += "\nClient presets: client = \"NAME\" in a [[model]] or [[route]]\n";
    text.extend(client.iter().map(preset_text));
    let HubPresets { method, hub, .. } = HubPresets::all();
    let _ = writeln!(
        text,
        "\nMeasured hubs: preset = \"NAME\" in [workload.result]\n\n  {}",
        method.replace(". ", ".\n  ")
    );
    text.extend(hub.iter().map(hub_text));
    text
}

/// The CPU time of a measured hub by the length of the history, and where it comes from.
fn hub_text(
    HubPreset { name, source, date, calls, note, history, cpu_ms, database_ms, .. }: &HubPreset,
) -> String {
    let mut text = format!("\n  {name}:\n    model calls in a result: {calls}\n");
    for (index, (count, cpu_ms)) in history.iter().zip(cpu_ms).enumerate() {
        let database =
            database_ms.get(index).map(|ms| format!(", database_cpu = \"{ms} ms\"")).unwrap_or_default();
        let _ = writeln!(text, "    history = {count}: cpu = \"{cpu_ms} ms\"{database}");
    }
    text + &provenance(note, source, date)
}

fn provenance(note: &str, source: &str, date: &str) -> String {
    format!("    note: {}\n    source: {source}\n    date: {date}\n", note.replace(". ", ".\n          "))
}

/// A preset's values, as dotted keys that can be copied into a scenario, and where they come from.
fn preset_text(Preset { name, source, date, note, values, .. }: &Preset) -> String {
    let mut text = format!("\n  {name}:\n");
    for (key, value) in values {
        match value.as_table() {
            Some(table) => {
                text.extend(table.iter().map(|(inner, value)| format!("    {key}.{inner} = {value}\n")));
            }
            None => _ = writeln!(text, "    {key} = {value}"),
        }
    }
    text + &provenance(note, source, date)
}

fn distributions() -> Document {
    let row = |family: &Family| {
        let forms: Vec<String> = family.forms().iter().map(|form| form.required.join(", ")).collect();
        let optional: Vec<&str> = family.forms().iter().flat_map(|form| form.optional).copied().collect();
        let optional = (!optional.is_empty()).then(|| format!("  (optional: {})", optional.join(", ")));
        [family.name().to_owned(), forms.join("  or  ") + &optional.unwrap_or_default()]
    };
    let title = "Distributions: `key = { NAME = { … } }`, or a plain value such as `\"1 s\"` for a constant";
    let table = Table::list(Family::ALL.iter().map(row), &[true]);
    Document::prose(title) + Document::gap() + Document::from(table).indented(2)
}

fn traces() -> String {
    let mut text = String::from("Traces: [workload.arrivals.trace] format = \"NAME\"\n\n");
    let schema = schema_for!(TraceFormat);
    for format in TraceFormat::ALL {
        let listed = schema.get("oneOf").and_then(Value::as_array).into_iter().flatten();
        let named = listed.filter(|one| one.get("const").is_some_and(|name| name == format.name()));
        let description = named.filter_map(|one| one.get("description")?.as_str()).collect::<String>();
        let _ = writeln!(text, "  {}: {}", format.name(), description.replace('\n', " "));
        let _ = writeln!(text, "      first line: {}", format.first_line());
    }
    text
}

fn metrics() -> String {
    let mut text = String::from("Metrics: columns of runs.csv, rows of summary.csv\n\n");
    for metric in MetricKey::ALL {
        let _ = writeln!(text, "  {} [{}]", metric.name(), metric.unit());
        let direction = match metric.better() {
            _ if metric.is_loss() => " It is a loss, which `compare` gates.",
            Some(Better::Lower) => " Higher is worse.",
            Some(Better::Higher) => " Lower is worse.",
            None => "",
        };
        let _ = writeln!(text, "      {}{direction}", metric.description());
    }
    text
}
