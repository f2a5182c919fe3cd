//! Keeps a new version of the program from changing a file whose results are the same.
//!
//! Manifests, plans, pages and the footers of charts name the version that wrote them. Users commit these files, so they
//! keep that version until their contents change.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde_json::Value;

use super::destination::PLAN;
use super::file::OutputFile;
use super::manifest::{CHART_FOOTER, CHARTS, MANIFEST, chart_of_version, hash_entry, with_version};

/// The contents, by file name, to write in place of new files that differ from the saved ones only in the version.
pub(super) struct Unchanged(BTreeMap<String, Vec<u8>>);

impl Unchanged {
    /// Compares `files` with those in `directory`. A manifest and its charts keep their version only together, because
    /// it has their hashes.
    pub(super) fn among(files: &[OutputFile], directory: &Path) -> Unchanged {
        let has_manifest = files.iter().any(|file| file.name == MANIFEST);
        let results = has_manifest.then(|| results_of_saved_version(files, directory)).flatten();
        let mut contents: BTreeMap<_, _> =
            results.into_iter().flatten().map(|file| (file.name, file.bytes)).collect();
        for file in files.iter().filter(|file| !(has_manifest && file.name.ends_with(".svg"))) {
            let saved = saved_if_same(&directory.join(&file.name), &file.bytes);
            contents.extend(saved.map(|saved| (file.name.clone(), saved)));
        }
        for file in files {
            let has_unchanged_svg = file
                .name
                .strip_suffix(".png")
                .is_some_and(|stem| contents.contains_key(&format!("{stem}.svg")));
            if has_unchanged_svg
                && let Some(saved) = read(&directory.join(&file.name))
                && is_same_image(&saved, &file.bytes)
            {
                contents.insert(file.name.clone(), saved);
            }
        }
        Unchanged(contents)
    }

    /// The contents to write for `file`.
    pub(super) fn bytes_of<'a>(&'a self, file: &'a OutputFile) -> &'a [u8] {
        self.0.get(&file.name).unwrap_or(&file.bytes)
    }
}

/// Returns the results `files` as they will be in `directory`, so that a page can embed them before they are written.
pub fn with_saved_version(mut files: Vec<OutputFile>, directory: &Path) -> Vec<OutputFile> {
    for saved in results_of_saved_version(&files, directory).into_iter().flatten() {
        if let Some(file) = files.iter_mut().find(|file| file.name == saved.name) {
            *file = saved;
        }
    }
    files
}

/// Returns the manifest and the SVG charts with the version of the saved manifest, if that is all that differs. The saved
/// charts need not exist.
fn results_of_saved_version(files: &[OutputFile], directory: &Path) -> Option<Vec<OutputFile>> {
    let bytes = read(&directory.join(MANIFEST))?;
    let saved: Value = serde_json::from_slice(&bytes).ok()?;
    let version = saved["version"].as_str().filter(|version| *version != env!("CARGO_PKG_VERSION"))?;
    let mut new: Value =
        serde_json::from_slice(&files.iter().find(|file| file.name == MANIFEST)?.bytes).ok()?;
    let mut charts =
        with_version(files.iter().filter(|file| file.name.ends_with(".svg")).cloned().collect(), version);
    new["version"] = version.into();
    new[CHARTS] = charts.iter().map(|chart| hash_entry(&chart.name, &chart.bytes)).collect();
    charts.push(OutputFile { name: MANIFEST.to_owned(), bytes });
    (new == saved).then_some(charts)
}

/// Returns the SVG chart, plan or page at `path` if it differs from `bytes` only in the version.
fn saved_if_same(path: &Path, bytes: &[u8]) -> Option<Vec<u8>> {
    let is_same: fn(&str, &str) -> Option<bool> = match path.extension()?.to_str()? {
        "svg" => is_same_chart,
        "json" if path.ends_with(PLAN) => is_same_json,
        #[cfg(feature = "files")]
        "html" | "htm" => is_same_page,
        _ => return None,
    };
    let saved = read(path).filter(|saved| saved != bytes)?;
    is_same(str::from_utf8(&saved).ok()?, str::from_utf8(bytes).ok()?)?.then_some(saved)
}

/// Reads only a regular file, because a pipe would block.
fn read(path: &Path) -> Option<Vec<u8>> {
    path.is_file().then(|| fs::read(path).ok())?
}

fn is_same_chart(saved: &str, new: &str) -> Option<bool> {
    let (_, footer) = saved.rsplit_once(&format!(">{CHART_FOOTER}"))?;
    let (version, _) = footer.split_once(' ')?;
    Some(chart_of_version(new, version) == saved)
}

fn is_same_json(saved: &str, new: &str) -> Option<bool> {
    let [saved, new] = [saved, new].map(|text| serde_json::from_str(text).ok().map(without_versions));
    Some(saved? == new?)
}

fn without_versions(value: Value) -> Value {
    match value {
        Value::Object(fields) => {
            let others = fields.into_iter().filter(|(key, _)| key != "version");
            others.map(|(key, value)| (key, without_versions(value))).collect()
        }
        Value::Array(values) => values.into_iter().map(without_versions).collect(),
        _ => value,
    }
}

/// A page with other scripts or another simulator is a different page.
#[cfg(feature = "files")]
fn is_same_page(saved: &str, new: &str) -> Option<bool> {
    use base64::Engine;

    /// The text before the data, the compressed data, and the text after it. The list of words is omitted, because it is
    /// derived from the data and has the version.
    fn parts(page: &str) -> Option<[&str; 3]> {
        let (before, rest) = page.split_once("id=\"data\">")?;
        let (data, after) = rest.split_once('<')?;
        Some([before.split_once("<p id=\"words\">").map_or(before, |(start, _)| start), data, after])
    }
    fn decompressed(data: &str) -> Option<String> {
        let bytes = base64::engine::general_purpose::STANDARD.decode(data).ok()?;
        std::io::read_to_string(flate2::read::GzDecoder::new(&bytes[..])).ok()
    }

    let [before, saved_data, after] = parts(saved)?;
    let [new_before, new_data, new_after] = parts(new)?;
    if [before, after] != [new_before, new_after] {
        return Some(false);
    }
    is_same_json(&decompressed(saved_data)?, &decompressed(new_data)?)
}

/// No manifest has the hash of a PNG, so the saved one may show other results than its SVG.
#[cfg(feature = "charts")]
fn is_same_image(saved: &[u8], new: &[u8]) -> bool {
    ceiling_charts::is_same_png_above_source(saved, new)
}

/// This build draws no charts.
#[cfg(not(feature = "charts"))]
fn is_same_image(_saved: &[u8], _new: &[u8]) -> bool {
    false
}
