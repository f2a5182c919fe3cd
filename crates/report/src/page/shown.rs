//! The results of a scenario in the form that the page receives.

use std::collections::BTreeMap;

use ceiling_scenario::document::Sources;
use ceiling_scenario::{LoadedSweep, NoFiles};
use serde::Serialize;
use serde_json::{Value, json};
use toml::Table;

use crate::data::ceilings::{ceilings_csv, evaluations_csv};
use crate::data::models::MODELS;
use crate::data::records::timeline;
use crate::directory::manifest::{
    ANSWER_LINES, SEARCH_LINES, SEARCH_NOTES, TILES, differ_only_in_checks, manifest,
};
use crate::directory::result_directory::ResultDirectory;
use crate::outputs::Results;
use crate::studies::rate_unit::manifest_value;
use crate::studies::{CeilingStudy, RunStudy};
use crate::text::answer::form;
use crate::text::tiles::Tiles;

/// The manifest and the tables of a scenario's results.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Shown {
    name: String,
    question: String,
    manifest: Value,
    tables: BTreeMap<String, String>,
    /// The overview chart.
    #[serde(skip_serializing_if = "Option::is_none")]
    figure: Option<String>,
    /// The same for a narrow screen.
    #[serde(skip_serializing_if = "Option::is_none")]
    narrow_figure: Option<String>,
    /// The chart of a topology that does not recover from a stall.
    #[serde(skip_serializing_if = "Option::is_none")]
    recovery_figure: Option<String>,
    /// The scenario as its author wrote it.
    #[serde(skip_serializing_if = "Option::is_none")]
    source: Option<String>,
}

impl Shown {
    fn new(manifest: Value, tables: BTreeMap<String, String>) -> Shown {
        let scenario: Option<Table> =
            manifest["resolved_scenario"].as_str().and_then(|text| text.parse().ok());
        let question = scenario.as_ref().and_then(|scenario| scenario.get("question")?.as_str());
        // A search over a sweep writes one directory per combination.
        let suffix = manifest["combination"]
            .as_str()
            .map(|combination| format!(" ({combination})"))
            .unwrap_or_default();
        let name = manifest["scenario"].as_str().unwrap_or("results");
        Shown {
            name: format!("{name}{suffix}"),
            question: question.map(|question| format!("{question}{suffix}")).unwrap_or_default(),
            manifest,
            tables,
            figure: None,
            narrow_figure: None,
            recovery_figure: None,
            source: None,
        }
    }

    /// Shows `text` in the editor, instead of the scenario with all defaults.
    #[must_use]
    pub fn with_source(self, text: Option<&str>) -> Shown {
        Shown { source: text.map(str::to_owned), ..self }
    }

    /// Calls `read` with the scenario's name, and shows its text in the editor if it gives these results.
    #[must_use]
    pub fn with_source_if_current(self, read: impl Fn(&str) -> Option<String>) -> Shown {
        let name = self.manifest["scenario"].as_str().unwrap_or_default();
        let is_current = |text: &String| {
            let loaded = LoadedSweep::from_sources(Sources::from_text(name, text), name, NoFiles);
            let resolved = self.manifest["resolved_scenario"].as_str().unwrap_or_default();
            loaded.is_ok_and(|loaded| differ_only_in_checks(&loaded.base().as_toml(), resolved))
        };
        Shown { source: read(name).filter(is_current), ..self }
    }

    /// The scenario's question, or its name if it has none.
    #[cfg(feature = "files")]
    pub(super) fn title(&self) -> &str {
        if self.question.is_empty() { &self.name } else { &self.question }
    }

    /// Returns `true` if `other` comes from the same scenario, and the tables that both have are identical.
    #[cfg(feature = "files")]
    pub(super) fn can_merge_with(&self, other: &Shown) -> bool {
        let hash = |shown: &Shown| shown.manifest["scenario_blake3"].as_str().map(str::to_owned);
        let is_same = |(name, table)| self.tables.get(name).is_none_or(|known| known == table);
        hash(self).is_some() && hash(self) == hash(other) && other.tables.iter().all(is_same)
    }

    /// Adds the tables that another command wrote for the same scenario.
    #[cfg(feature = "files")]
    pub(super) fn join(&mut self, other: Shown) {
        self.tables.extend(other.tables);
        self.figure = self.figure.take().or(other.figure);
        self.narrow_figure = self.narrow_figure.take().or(other.narrow_figure);
        self.recovery_figure = other.recovery_figure.or(self.recovery_figure.take());
        for key in ["answer", "brief_answer", ANSWER_LINES, SEARCH_LINES, SEARCH_NOTES, TILES, "rate_unit"] {
            if let Some(value) = other.manifest.get(key) {
                self.manifest[key] = value.clone();
            }
        }
    }

    /// Uses the results that a command wrote to a directory.
    pub fn of_directory(mut directory: ResultDirectory) -> Shown {
        // The page takes `answer` for that of runs, and has the lines of a search.
        if let Some(keys) = directory.manifest.as_object_mut().filter(|keys| keys.contains_key(SEARCH_LINES))
        {
            keys.remove("answer");
        }
        Shown {
            figure: directory.figure,
            narrow_figure: directory.narrow_figure,
            recovery_figure: directory.recovery_figure,
            ..Shown::new(directory.manifest, directory.tables)
        }
    }

    /// Uses the results of runs.
    pub fn of_runs(results: &Results<'_>) -> Shown {
        let summary = ("summary.csv", results.summary().to_csv());
        let verdicts = results.verdicts().map(|verdicts| ("verdicts.csv", verdicts.to_csv()));
        let models = results.models().map(|models| (MODELS, models.to_csv()));
        let timeline = ("timeline.csv", results.study().dataset(&timeline).to_csv());
        let tables = [summary, timeline].into_iter().chain(verdicts).chain(models);
        let mut shown = Shown::of_study(&results.study().first(), tables);
        let form = form(&results.study(), false);
        shown.manifest["answer"] = form.full().to_string().trim_end().into();
        shown.manifest["brief_answer"] = form.brief().lines.trim_end().into();
        shown.manifest[ANSWER_LINES] = json!(form.lines());
        shown.manifest[TILES] = json!(Tiles::of(&results.study()));
        if let Some(unit) = manifest_value(results.study().rate_unit()) {
            shown.manifest["rate_unit"] = unit.into();
        }
        #[cfg(feature = "charts")]
        if results.cells().len() == 1 {
            let draw = |is_narrow| {
                crate::charts::pictures::ceiling_svg(
                    &results.study().first(),
                    results.study().title(),
                    is_narrow,
                )
            };
            (shown.figure, shown.narrow_figure) = (draw(false), draw(true));
            shown.recovery_figure = crate::charts::pictures::recovery_svg(&results.study().first());
        }
        shown
    }

    /// Uses the results of a search.
    pub fn from_search(study: &CeilingStudy<'_>) -> Shown {
        let runs = RunStudy::of_cells(study.loaded, &[]);
        let mut shown = Shown::of_study(
            &runs,
            [("ceilings.csv", ceilings_csv(study)), ("evaluations.csv", evaluations_csv(study))],
        );
        shown.manifest[SEARCH_LINES] = json!(study.verdict_lines());
        shown.manifest[SEARCH_NOTES] = json!(study.note_lines());
        shown
    }

    fn of_study(study: &RunStudy<'_>, tables: impl IntoIterator<Item = (&'static str, Vec<u8>)>) -> Shown {
        let manifest = manifest(study, &[], None, &[]);
        let manifest = serde_json::from_slice(&manifest).expect("a manifest is JSON");
        let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("tables are written as UTF-8");
        Shown::new(manifest, tables.into_iter().map(|(name, csv)| (name.to_owned(), text(csv))).collect())
    }
}
