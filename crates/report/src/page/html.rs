//! Renders the page as a single HTML file. `web/build` generates its scripts and the embedded simulator.

use std::io::Write;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use flate2::Compression;
use flate2::write::GzEncoder;
use html_escape::encode_text;
use serde_json::{Value, json};

use super::Shown;
use super::contents::Contents;
use super::links::links;
use super::vocabulary::vocabulary;

const SCRIPT: &str = include_str!("assets/page.js");
const STYLE: &str = include_str!("assets/page.css");
const SIMULATOR: &str = include_str!("assets/simulator.js");
/// The scenario with which the form opens, and its results.
const EXAMPLE: &str = include_str!("assets/example.js");

/// Larger data get a faster compression, because the best one would take longer than a sweep of small cells.
const LARGE_DATA_BYTES: usize = 4 << 20;

/// An HTML page with the simulator. Without results or a scenario, it opens an example in its form.
#[derive(Clone, Debug, Default)]
pub struct Page {
    results: Vec<Shown>,
    scenario: String,
    watches: bool,
    linked_files: Vec<String>,
    /// The title and the data of a plan, which replaces the results.
    plan: Option<(String, Value)>,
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

    /// Creates a page without results, which opens `scenario` in the form.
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

    /// Links the files with these `names`, which are in the directory of the page.
    #[must_use]
    pub fn linking(self, names: &[&str]) -> Page {
        Page { linked_files: names.iter().map(ToString::to_string).collect(), ..self }
    }

    /// Renders the complete HTML file.
    pub fn to_html(&self) -> String {
        let title = match (&self.plan, &self.results[..]) {
            (Some((title, _)), _) => title,
            (None, [only]) => only.title(),
            _ => "Coordination Ceiling",
        };
        let data = self.data();
        let has_results = self.plan.is_some() || !self.results.is_empty();
        let opens_example = !has_results && self.scenario.is_empty() && !self.watches;
        format!(
            include_str!("page.html"),
            title = encode_text(title),
            connections = if self.watches { "'self'" } else { "'none'" },
            style = STYLE,
            script = SCRIPT,
            links = links(&self.linked_files),
            contents = if has_results { Contents::of(&data).to_html() } else { String::new() },
            data = compressed(&data),
            example = if opens_example {
                format!("<script id=\"example\">{EXAMPLE}</script>\n")
            } else {
                String::new()
            },
            simulator = SIMULATOR,
        )
    }

    fn data(&self) -> Value {
        let mut data = vocabulary();
        data["results"] = json!(self.results);
        data["scenario"] = json!(self.scenario);
        data["watches"] = json!(self.watches);
        data["plan"] = json!(self.plan.as_ref().map(|(_, data)| data));
        data
    }
}

fn compressed(data: &Value) -> String {
    let text = data.to_string();
    let level = if text.len() < LARGE_DATA_BYTES { Compression::best() } else { Compression::new(3) };
    let mut encoder = GzEncoder::new(Vec::new(), level);
    encoder.write_all(text.as_bytes()).expect("writing to memory cannot fail");
    STANDARD.encode(encoder.finish().expect("writing to memory cannot fail"))
}
