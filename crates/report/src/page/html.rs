//! HTML: the page as a single file. Its scripts and the simulator are made by `web/build`.

use std::io::Write;

use askama::Template;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ceiling_core::metrics::MetricKey;
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::{Value, json};

use super::Shown;
use crate::report::latency_part_names;

const SCRIPT: &str = include_str!("assets/page.js");
const STYLE: &str = include_str!("assets/page.css");
const SIMULATOR: &[u8] = include_bytes!("assets/simulator.wasm.gz");

/// A page with results, or one that has only the simulator.
#[derive(Clone, Debug, Default)]
pub struct Page {
    results: Vec<Shown>,
    scenario: String,
    watches: bool,
}

#[derive(Template)]
#[template(path = "page.html")]
struct Whole<'a> {
    title: &'a str,
    connections: &'static str,
    style: &'static str,
    script: &'static str,
    data: String,
    simulator: String,
}

impl Page {
    /// A page with these results. What `run` and `find` say of one scenario stands together.
    pub fn of(results: impl IntoIterator<Item = Shown>) -> Page {
        let mut page = Page::default();
        for new in results {
            match page.results.iter_mut().find(|known| known.goes_with(&new)) {
                Some(known) => known.join(new),
                None => page.results.push(new),
            }
        }
        page
    }

    /// A page that begins with a scenario.
    pub fn playground(scenario: impl Into<String>) -> Page {
        Page { scenario: scenario.into(), ..Page::default() }
    }

    /// Has the page ask its server for results, again and again.
    #[must_use]
    pub fn watching(self) -> Page {
        Page { watches: true, ..self }
    }

    /// The whole file.
    pub fn to_html(&self) -> String {
        let title = match &self.results[..] {
            [only] => only.title(),
            _ => "Coordination Ceiling",
        };
        let whole = Whole {
            title,
            connections: if self.watches { "'self'" } else { "'none'" },
            style: STYLE,
            script: SCRIPT,
            data: packed(&self.data()),
            simulator: STANDARD.encode(SIMULATOR),
        };
        whole.render().expect("text can be put together")
    }

    fn data(&self) -> Value {
        let metrics = MetricKey::ALL.iter().map(|metric| {
            let (words, qualifier) = metric.words();
            let words = qualifier.map_or(words.clone(), |qualifier| format!("{words}, {qualifier}"));
            json!({
                "name": metric.name(),
                "words": words,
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
        })
    }
}

fn packed(data: &Value) -> String {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(data.to_string().as_bytes()).expect("memory does not fail");
    STANDARD.encode(encoder.finish().expect("memory does not fail"))
}
