//! The presets for providers and client libraries, and how they fill in a model or route.

use std::num::NonZeroU64;
use std::sync::LazyLock;

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::Accounting;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use toml::{Table, Value};

use super::document::suggest::remedy;
use super::document::{Findings, Mistake, decode_constant, decode_table};
use super::file::ScenarioFile;
use super::file::model::AccountingFile;
use super::write;

/// A named set of values for the keys of a model or route.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Preset {
    /// The name that `preset` or `client` refers to.
    pub name: String,
    /// Where the values come from.
    pub source: String,
    /// When the source was read.
    pub date: String,
    /// What the values do not say.
    pub note: String,
    /// The values, by key.
    pub values: Table,
    /// The connections that a client opens in one process, if they have a limit.
    pub(crate) connections: Option<f64>,
    /// Those to one host, if they have a lower one.
    pub(crate) connections_per_host: Option<f64>,
    /// The silence after which a client leaves a stream.
    pub(crate) stream_timeout: Option<SimDuration>,
    /// Whether a Retry-After time takes precedence over the client's default cooldown.
    #[serde(default)]
    cooldown_heeds_retry_after: bool,
    /// The tokens of a provider's quota that come with one request, if it sets both quotas together.
    tokens_per_request: Option<u64>,
}

impl Preset {
    /// Whether a Retry-After time takes precedence over `cooldown`. It does not over one that the user has chosen.
    pub(crate) fn yields_to_retry_after(&self, cooldown: Option<SimDuration>) -> bool {
        let own = || self.values.get("breaker")?.get("cooldown")?.as_str()?.parse().ok();
        self.cooldown_heeds_retry_after && own() == cooldown
    }
}

/// All presets.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Presets {
    /// The values of `preset`.
    pub provider: Vec<Preset>,
    /// The values of `client`.
    pub client: Vec<Preset>,
}

impl Presets {
    /// The presets of this version.
    pub fn all() -> &'static Presets {
        static ALL: LazyLock<Presets> = LazyLock::new(|| decode_constant(include_str!("presets.toml")));
        &ALL
    }

    /// How the provider with the preset `name` counts calls against its quotas.
    pub fn accounting(&self, name: &str) -> Option<Accounting> {
        let values = &self.provider.iter().find(|preset| preset.name == name)?.values;
        Some(decode_table::<AccountingFile>(values.get("accounting")?.as_table()?)?.resolved())
    }
}

/// Fills the unset keys of all models and routes from their presets.
pub(super) fn apply(file: &mut ScenarioFile, findings: &mut Findings) {
    for (index, model) in file.model.iter_mut().enumerate() {
        let path = format!("model[{index}]");
        if let Some(preset) =
            named(&Presets::all().provider, model.preset.as_deref(), &path, "preset", findings)
        {
            // A preset describes the cache, but does not turn it on.
            let skipped = model.cache.is_none().then_some("cache");
            fill(model, preset, skipped);
            let implied = model.tokens_per_minute.zip(preset.tokens_per_request);
            let implied = implied.and_then(|(tokens, each)| NonZeroU64::new(tokens.get().div_ceil(each)));
            model.requests_per_minute = model.requests_per_minute.or(implied);
        }
        if let Some(preset) =
            named(&Presets::all().client, model.client.as_deref(), &path, "client", findings)
        {
            fill(model, preset, Some("breaker"));
        }
    }
    for (index, route) in file.route.iter_mut().enumerate() {
        let path = format!("route[{index}]");
        if let Some(preset) =
            named(&Presets::all().client, route.client.as_deref(), &path, "client", findings)
        {
            let skipped = (route.models.len() < 2).then_some("breaker");
            fill(route, preset, skipped);
        }
    }
}

fn named<'p>(
    presets: &'p [Preset],
    name: Option<&str>,
    table: &str,
    key: &str,
    findings: &mut Findings,
) -> Option<&'p Preset> {
    let name = name?;
    let preset = presets.iter().find(|preset| preset.name == name);
    if preset.is_none() {
        let names: Vec<&str> = presets.iter().map(|preset| preset.name.as_str()).collect();
        let error = Mistake::new(format!("there is no {key} `{name}`")).at(format!("{table}.{key}"));
        findings.report(error.help(remedy(name, &names)));
    }
    preset
}

/// Sets the unset keys of `written`, except the table `skipped`. A table that has invalid values stays as it is.
fn fill<T: serde::Serialize + DeserializeOwned>(written: &mut T, preset: &Preset, skipped: Option<&str>) {
    let Some(mut table) = write::table(written) else { return };
    for (key, value) in preset.values.iter().filter(|(key, _)| Some(key.as_str()) != skipped) {
        if let (Value::Table(own), Value::Table(defaults)) =
            (table.entry(key).or_insert(value.clone()), value)
        {
            defaults.iter().for_each(|(key, value)| _ = own.entry(key).or_insert(value.clone()));
        }
    }
    if let Some(filled) = decode_table(&table) {
        *written = filled;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::file::model::ModelFile;

    #[test]
    fn every_preset_has_valid_values_a_source_and_a_date() {
        for preset in Presets::all().provider.iter().chain(&Presets::all().client) {
            let mut table = preset.values.clone();
            table.insert("name".to_owned(), "any".into());
            assert!(decode_table::<ModelFile>(&table).is_some(), "{}", preset.name);
            assert!(!preset.source.is_empty() && preset.date.parse::<toml::value::Datetime>().is_ok());
        }
    }
}
