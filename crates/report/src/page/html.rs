//! Renders the page as a single HTML file. `web/build` generates its scripts and the embedded simulator.

use std::io::Write;

use askama::Template;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ceiling_core::metrics::MetricKey;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};

use super::Shown;
use super::contents::Contents;
use crate::report::latency_part_names;

const SCRIPT: &str = include_str!("assets/page.js");
const STYLE: &str = include_str!("assets/page.css");
/// `assets/simulator.wasm.gz`, as the build script has encoded it.
const SIMULATOR: &str = include_str!(concat!(env!("OUT_DIR"), "/simulator.base85"));

/// Larger data get a faster compression, because the best one would take longer than a sweep of small cells.
const LARGE_DATA_BYTES: usize = 4 << 20;

/// An HTML page with the simulator, and optionally with results.
#[derive(Clone, Debug, Default)]
pub struct Page {
    results: Vec<Shown>,
    scenario: String,
    watches: bool,
    /// The title and the data of a plan, which replaces the results.
    plan: Option<(String, Value)>,
}

#[derive(Template)]
#[template(path = "page.html")]
struct PageTemplate<'a> {
    title: &'a str,
    connections: &'static str,
    style: &'static str,
    script: &'static str,
    contents: Option<Contents>,
    data: String,
    simulator: &'static str,
}

impl Page {
    /// Creates a page with these results. The results of `run` and `find` for the same scenario are merged.
    pub fn of(results: impl IntoIterator<Item = Shown>) -> Page {
        let mut page = Page::default();
        for new in results {
            match page.results.iter_mut().find(|known| known.can_merge_with(&new)) {
                Some(known) => known.join(new),
                None => page.results.push(new),
            }
        }
        page
    }

    /// Creates a page without results, which opens `scenario` in the editor.
    pub fn playground(scenario: impl Into<String>) -> Page {
        Page { scenario: scenario.into(), ..Page::default() }
    }

    /// Creates the page of a plan from the `data` that its scripts show.
    pub fn of_plan(title: String, data: Value) -> Page {
        Page { plan: Some((title, data)), ..Page::default() }
    }

    /// Makes the page poll its server for new results.
    #[must_use]
    pub fn watching(self) -> Page {
        Page { watches: true, ..self }
    }

    /// Renders the complete HTML file.
    pub fn to_html(&self) -> String {
        let title = match (&self.plan, &self.results[..]) {
            (Some((title, _)), _) => title,
            (None, [only]) => only.title(),
            _ => "Coordination Ceiling",
        };
        let data = self.data();
        let template = PageTemplate {
            title,
            connections: if self.watches { "'self'" } else { "'none'" },
            style: STYLE,
            script: SCRIPT,
            contents: (self.plan.is_some() || !self.results.is_empty()).then(|| Contents::of(&data)),
            data: compressed(&data),
            simulator: SIMULATOR,
        };
        template.render().expect("the template renders to a string")
    }

    fn data(&self) -> Value {
        let metrics = MetricKey::ALL.iter().map(|metric| {
            let (label, qualifier) = metric.words();
            let label = qualifier.map_or(label.clone(), |qualifier| format!("{label}, {qualifier}"));
            json!({
                "name": metric.name(),
                "words": label,
                "unit": metric.unit(),
                "meaning": metric.description(),
            })
        });
        json!({
            "version": env!("CARGO_PKG_VERSION"),
            "metrics": metrics.collect::<Vec<Value>>(),
            "parts": latency_part_names(),
            "results": self.results,
            "scenario": self.scenario,
            "watches": self.watches,
            "plan": self.plan.as_ref().map(|(_, data)| data),
        })
    }
}

fn compressed(data: &Value) -> String {
    let text = data.to_string();
    let level = if text.len() < LARGE_DATA_BYTES { Compression::best() } else { Compression::new(3) };
    let mut encoder = GzEncoder::new(Vec::new(), level);
    encoder.write_all(text.as_bytes()).expect("writing to memory cannot fail");
    STANDARD.encode(encoder.finish().expect("writing to memory cannot fail"))
}
