//! Loads and validates a scenario with every combination of its sweep.
//!
//! Validation retains only the document and the list of combinations to run. A combination is resolved again when it is
//! first needed, and is then kept if memory allows.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, LazyLock, Mutex, OnceLock, PoisonError};

use super::axes::{Axes, Axis};
use super::input_ranges::check_ends;
use super::value::SweptValue;
use crate::check::{ScenarioCheck, Sizes};
use crate::document::{Document, Draft, Mistake, Mistakes, Readings, Sources};
use crate::file::ScenarioFile;
use crate::file::sweep::{Combine, SweepFile};
use crate::files::{CachedFiles, FileCache, ScenarioFiles};
use crate::inputs::{self, Input};
use crate::load::{Loaded, Required};
use crate::resolve::checks::checks;

/// The top-level keys that apply to the whole sweep, and so are not read for each combination.
const SWEEP_WIDE_KEYS: [&str; 3] = ["sweep", "expect", "claim"];

/// The memory of a resolved combination, measured with one hub.
const BYTES_PER_COMBINATION: u64 = 10_000;
const KEPT_BYTES_DEFAULT: u64 = 20_000_000;

/// A scenario whose combinations are all valid. Without a sweep, it has one combination.
pub struct LoadedSweep {
    document: Document,
    default_name: String,
    /// The files that the scenario refers to, and their cache.
    files: Mutex<(Box<dyn ScenarioFiles + Send>, FileCache)>,
    checked: Checked,
    /// The memory that `kept` may use.
    kept_bytes_max: AtomicU64,
    /// By combination. It is empty with a recording, whose combinations can be large.
    kept: Vec<OnceLock<Arc<Loaded>>>,
}

/// The result of validating a scenario with all its combinations.
pub(crate) struct Checked {
    /// The first combination that runs, with the `[sweep]` table as written.
    pub(crate) first: Loaded,
    swept: Option<Swept>,
    /// The traces of all combinations, without duplicates.
    traces: Vec<String>,
    kind_logs: BTreeSet<String>,
}

/// The axes of a sweep and the combinations to run.
struct Swept {
    axes: Axes,
    /// The indices of the combinations that run with at least one agent count, in ascending order.
    selected: Vec<u32>,
}

impl LoadedSweep {
    /// Loads a scenario and validates each combination, as if its values were given with `--set key=value`.
    ///
    /// # Errors
    /// Returns all errors at once, from all combinations.
    pub fn from_sources(
        sources: Sources,
        default_name: &str,
        files: impl ScenarioFiles + Send + 'static,
    ) -> Result<LoadedSweep, Mistakes> {
        let (mut files, mut cache) = (files, FileCache::default());
        let document = document(sources);
        let mut cached = CachedFiles { files: &mut files, cache: &mut cache };
        let checked = check_document(&document, default_name, &mut cached)?;
        let kept_count = checked
            .swept
            .as_ref()
            .filter(|_| checked.first.scenario.recording.is_none())
            .map_or(0, |swept| swept.selected.len());
        let kept = vec![OnceLock::new(); kept_count];
        let kept_bytes_max = AtomicU64::new(KEPT_BYTES_DEFAULT);
        let files: Mutex<(Box<dyn ScenarioFiles + Send>, FileCache)> = Mutex::new((Box::new(files), cache));
        Ok(LoadedSweep {
            document,
            default_name: default_name.to_owned(),
            files,
            checked,
            kept,
            kept_bytes_max,
        })
    }

    /// Returns the `[sweep]` table as written, if the scenario has one.
    pub fn sweep(&self) -> Option<&SweepFile> {
        self.base().file.sweep.as_ref()
    }

    /// Returns the axes in file order. The list is empty without a sweep.
    pub fn axes(&self) -> &[Axis] {
        self.checked.swept.as_ref().map_or(&[], |swept| &swept.axes.list)
    }

    /// Returns `true` if the axes are zipped, so that their values change together.
    pub fn is_zipped(&self) -> bool {
        self.checked.swept.as_ref().is_some_and(|swept| swept.axes.combine == Combine::Zipped)
    }

    /// Returns the number of combinations that run with at least one agent count. It is 1 without a sweep.
    pub fn combination_count(&self) -> usize {
        self.checked.swept.as_ref().map_or(1, |swept| swept.selected.len())
    }

    /// Returns the number of combinations, including those that `skip` and `only` exclude.
    pub fn combination_count_unfiltered(&self) -> usize {
        self.checked.swept.as_ref().map_or(1, |swept| swept.axes.raw_count())
    }

    /// Returns the value of each axis in a combination. Combinations are numbered from zero. The list is empty without
    /// a sweep.
    pub fn values(&self, combination: usize) -> Vec<&SweptValue> {
        let indices = self.value_indices(combination);
        self.axes().iter().zip(indices).map(|(axis, index)| &axis.values[index]).collect()
    }

    /// Returns the index of each axis's value in a combination.
    pub fn value_indices(&self, combination: usize) -> Vec<usize> {
        let swept = self.checked.swept.as_ref();
        swept.map_or_else(Vec::new, |swept| swept.axes.indices(swept.selected[combination] as usize))
    }

    /// Formats a combination as `key = value, key = value`. The text is empty without a sweep.
    pub fn words(&self, combination: usize) -> String {
        let values = self.axes().iter().zip(self.values(combination));
        let values = values.map(|(axis, value)| format!("{} = {}", axis.name(), value.text()));
        values.collect::<Vec<String>>().join(", ")
    }

    /// Like [`LoadedSweep::words`], with the names that axes have in sentences.
    pub fn short_words(&self, combination: usize) -> String {
        let values = self.axes().iter().zip(self.values(combination));
        let values = values.map(|(axis, value)| format!("{} = {}", axis.short_name(), value.text()));
        values.collect::<Vec<String>>().join(", ")
    }

    /// Returns `true` if a combination has all the values in `at`, which holds pairs of a key and a value as written.
    pub fn is_at(&self, combination: usize, at: &[(String, String)]) -> bool {
        let values = self.values(combination);
        let has = |(key, text): &(String, String)| {
            let mut axes = self.axes().iter().zip(&values);
            axes.any(|(axis, value)| axis.keys.all().contains(key) && value.text() == *text)
        };
        at.iter().all(has)
    }

    /// Returns `true` if a combination runs with `agent_count` agents.
    pub fn keeps(&self, combination: usize, agent_count: u32) -> bool {
        let swept = self.checked.swept.as_ref();
        swept.is_none_or(|swept| swept.axes.keeps(&self.value_indices(combination), agent_count))
    }

    /// Returns the scenario of the first combination. All combinations share its name, seed, agent counts and topology
    /// names, which cannot be swept.
    pub fn base(&self) -> &Loaded {
        &self.checked.first
    }

    /// Like [`LoadedSweep::combination`], for callers that only read it.
    pub fn shared(&self, combination: usize) -> Arc<Loaded> {
        let resolve = || Arc::new(self.combination(combination));
        let bytes = (combination * self.base().scenario.topologies.len()) as u64 * BYTES_PER_COMBINATION;
        let kept = self.kept.get(combination).filter(|_| bytes < self.kept_bytes_max.load(Ordering::Relaxed));
        kept.map_or_else(resolve, |kept| Arc::clone(kept.get_or_init(resolve)))
    }

    /// Limits the memory of the combinations that [`LoadedSweep::shared`] keeps. It affects only the speed.
    pub fn keep_up_to(&self, bytes: u64) {
        self.kept_bytes_max.store(bytes, Ordering::Relaxed);
    }

    /// Resolves and returns the scenario of a combination, without its `[sweep]` table.
    pub fn combination(&self, combination: usize) -> Loaded {
        let Some(swept) = &self.checked.swept else { return self.base().clone() };
        let settings = swept.axes.settings(&self.value_indices(combination));
        let draft = self.document.with(&settings, &SWEEP_WIDE_KEYS).decode();
        let mut files = self.files.lock().unwrap_or_else(PoisonError::into_inner);
        let (files, cache) = &mut *files;
        match Loaded::from_draft(
            draft,
            Required::OnlyAsLimits,
            &self.default_name,
            &mut CachedFiles { files: &mut **files, cache },
        ) {
            Ok(loaded) => loaded.without_directories(),
            Err(errors) => panic!("a validated combination failed to load: {errors}"),
        }
    }

    /// Loads another version of this scenario, without reading its files again. Returns `None` if it is invalid.
    pub fn load_variation(&self, sources: Sources) -> Option<Loaded> {
        let draft = document(sources).with(&[], &SWEEP_WIDE_KEYS).decode();
        let mut files = self.files.lock().unwrap_or_else(PoisonError::into_inner);
        let (files, cache) = &mut *files;
        let loaded = Loaded::from_draft(
            draft,
            Required::OnlyAsLimits,
            &self.default_name,
            &mut CachedFiles { files: &mut **files, cache },
        );
        loaded.ok().map(Loaded::without_directories)
    }

    /// The numbers in a topology of the combination `loaded` that are defaults. A swept key is none.
    pub fn defaults(&self, loaded: &Loaded, topology: usize) -> Vec<Input> {
        let Some(swept) = &self.checked.swept else {
            return inputs::defaults(&self.document, loaded, topology);
        };
        let document = self.document.with(&swept.axes.settings(&self.value_indices(0)), &SWEEP_WIDE_KEYS);
        inputs::defaults(&document, loaded, topology)
    }

    /// The numbers in a topology of the combination `loaded` that the scenario sets outside its sweep.
    pub fn stated(&self, loaded: &Loaded, topology: usize) -> Vec<Input> {
        inputs::stated(&self.document, loaded, topology)
    }

    /// Whether the scenario or an override sets `key`.
    pub fn sets(&self, key: &str) -> bool {
        self.document.has(key)
    }

    /// Whether they set `key`, or a single value in place of one of its tables.
    pub fn states(&self, key: &str) -> bool {
        self.document.states(key)
    }

    /// Returns the `--set` overrides, such as `agent.send=1ms`. It omits agent counts, seed and replicates, which
    /// charts already show, and file paths, on which results must not depend.
    pub fn overrides(&self) -> Vec<&str> {
        let changes = self.document.sources().changes().filter(|(flag, _)| flag.trim() == "--set");
        let shown = changes.filter_map(|(_, assignment)| {
            let (key, value) = assignment.split_once('=')?;
            let key = key.trim();
            let is_omitted = matches!(key, "agents" | "seed" | "replicates") || key.ends_with(".trace.file");
            let names_file = key.ends_with(".file") || value.contains("file");
            (!is_omitted).then_some(if names_file { key } else { assignment })
        });
        shown.collect()
    }

    /// Returns the scenario's name followed by its overrides, for charts.
    pub fn name_with_overrides(&self) -> String {
        let name = self.base().scenario.name.clone();
        self.overrides().iter().fold(name, |name, assignment| format!("{name} --set {assignment}"))
    }

    /// Returns the replayed traces as the scenario names them, without duplicates.
    pub fn traces(&self) -> &[String] {
        &self.checked.traces
    }

    /// Returns the logs that single kinds replay. Like tables, they keep their paths in the resolved scenario.
    pub fn kind_logs(&self) -> &BTreeSet<String> {
        &self.checked.kind_logs
    }
}

/// Validates a scenario with every combination of its sweep, and retains the first combination.
pub(crate) fn check(
    sources: Sources,
    default_name: &str,
    files: &mut dyn ScenarioFiles,
) -> Result<Checked, Mistakes> {
    let mut cached = CachedFiles { files, cache: &mut FileCache::default() };
    check_document(&document(sources), default_name, &mut cached)
}

/// The topology of a file that has none.
const DEFAULT_TOPOLOGY: &str = r#"topology = [{ name = "app", coordination.independent = {} }]"#;

/// Parses the text of a scenario and applies its overrides.
pub(super) fn document(sources: Sources) -> Document {
    static SCHEMA: LazyLock<serde_json::Value> =
        LazyLock::new(|| schemars::schema_for!(ScenarioFile).to_value());
    static DEFAULTS: LazyLock<toml::Table> =
        LazyLock::new(|| DEFAULT_TOPOLOGY.parse().expect("the default is valid TOML"));
    Document::with_schema(sources, || &SCHEMA, &DEFAULTS)
}

fn check_document(
    document: &Document,
    default_name: &str,
    files: &mut dyn ScenarioFiles,
) -> Result<Checked, Mistakes> {
    let draft: Draft<ScenarioFile> = document.clone().decode();
    let valid_axes = |file: &ScenarioFile, findings: &_| SweepFile::valid_axes(file.sweep.as_ref(), findings);
    let Some(axes) = draft.look(valid_axes).flatten() else {
        let first = Loaded::from_draft(draft, Required::AsChecks, default_name, files)?;
        check_ends(document, &first.file.range, default_name, files)?;
        let traces = first.trace().map(str::to_owned).into_iter().collect();
        let kind_logs = first.kind_logs().collect();
        return Ok(Checked { first: first.without_directories(), swept: None, traces, kind_logs });
    };
    let sizes = draft.look(|file, _| file.agents.iter().map(|count| count.get()).collect::<Vec<u32>>());
    let selected = selected(&axes, &sizes.unwrap_or_default());
    let sweep = draft.look(|file, _| file.sweep.clone()).flatten();
    if selected.is_empty() {
        draft.finish(|_, findings| -> Option<()> {
            findings.report(sweep.iter().map(SweepFile::no_cells_error).next()?);
            None
        })?;
    }
    let mut readings = Readings::of(document, &SWEEP_WIDE_KEYS);
    let mut first = None;
    let (mut traces, mut kind_logs) = (Vec::<String>::new(), BTreeSet::new());
    for combination in &selected {
        let settings = axes.settings(&axes.indices(*combination as usize));
        let read = |document: Document| {
            Loaded::from_draft(document.decode(), Required::OnlyAsLimits, default_name, files)
        };
        let loaded = readings.read(&settings, read);
        let trace =
            loaded.as_ref().and_then(Loaded::trace).filter(|trace| !traces.iter().any(|one| one == trace));
        traces.extend(trace.map(str::to_owned));
        kind_logs.extend(loaded.iter().flat_map(Loaded::kind_logs));
        first = first.or(loaded);
        if readings.is_full() {
            break;
        }
    }
    let stated = readings.read_whole(&axes.settings(&axes.indices(selected[0] as usize)), |document| {
        let draft: Draft<ScenarioFile> = document.decode();
        draft.finish(|file, findings| {
            super::input_ranges::mistakes(file).into_iter().for_each(|error| findings.report(error));
            let checks = checks(file, findings);
            let mut sizes: Vec<u32> = file.agents.iter().map(|count| count.get()).collect();
            sizes.resize(sizes.len().max(1), 1);
            let mut paths = axes.list.iter().map(Axis::values_path);
            let is_overridden = paths.any(|path| findings.is_from_command_line(&path));
            if !is_overridden && !findings.is_from_command_line("agents") {
                let excluded = checks.iter().filter(|one| !has_required_cells(one, &axes, &selected, &sizes));
                let errors = excluded.map(|one| {
                    let error = Mistake::new("`skip` and `only` exclude cells that this check needs");
                    error
                        .at(one.path.clone())
                        .help("list the cells that run with `ceiling run … --list-cells`")
                });
                errors.collect::<Vec<Mistake>>().into_iter().for_each(|error| findings.report(error));
            }
            Some((file.clone(), checks))
        })
    });
    match (readings.into_mistakes(), first.zip(stated)) {
        (Some(errors), _) => Err(errors),
        (None, Some((first, (whole, checks)))) => {
            let mut first = Loaded { checks, ..first.without_directories() };
            (first.file.sweep, first.file.expect, first.file.claim) = (sweep, whole.expect, whole.claim);
            first.file.require = whole.require;
            Ok(Checked { first, swept: Some(Swept { axes, selected }), traces, kind_logs })
        }
        (None, None) => unreachable!("a failed load reports at least one error"),
    }
}

/// Returns `true` if the filters leave the cells that an expectation or claim needs.
fn has_required_cells(check: &ScenarioCheck, axes: &Axes, selected: &[u32], sizes: &[u32]) -> bool {
    let is_match = |indices: &Vec<usize>| {
        check.at.iter().all(|(key, text)| {
            let mut values = axes.list.iter().zip(indices);
            values.any(|(axis, index)| axis.keys.all().contains(key) && axis.values[*index].text() == *text)
        })
    };
    let matching: Vec<Vec<usize>> =
        selected.iter().map(|combination| axes.indices(*combination as usize)).filter(is_match).collect();
    let is_run = |size: &u32| matching.iter().any(|indices| axes.keeps(indices, *size));
    match &check.sizes {
        _ if check.measure.is_searched() => !matching.is_empty(),
        Sizes::Each(sizes) => sizes.iter().all(is_run),
        Sizes::Between(from, to) => sizes.iter().filter(|size| (from..=to).contains(size)).any(is_run),
        Sizes::None => true,
    }
}

/// Returns the combinations that run with at least one of the agent counts in `sizes`. If `sizes` is empty, it
/// returns all of them.
fn selected(axes: &Axes, sizes: &[u32]) -> Vec<u32> {
    let is_selected = |combination: &u32| {
        let indices = axes.indices(*combination as usize);
        sizes.is_empty() || sizes.iter().any(|size| axes.keeps(&indices, *size))
    };
    (0..axes.raw_count() as u32).filter(is_selected).collect()
}
