//! Validates each `[[range]]`, by loading the scenario with the values at its ends.

use crate::document::{Document, Mistake, Mistakes, Readings, Setting, SettingValue};
use crate::file::ScenarioFile;
use crate::file::input_range::InputRangeFile;
use crate::files::ScenarioFiles;
use crate::keys::NON_PARAMETER_KEYS;
use crate::load::Required;
use crate::{Loaded, SweptValue};

/// Each range costs two searches for each topology.
const RANGE_COUNT_MAX: usize = 8;

/// The errors in the ranges of `file` that need no loading.
pub(crate) fn mistakes(file: &ScenarioFile) -> Vec<Mistake> {
    let whole = match file.range.len() {
        0 => None,
        _ if file.sweep.is_some() => Some(
            Mistake::new("a scenario with a sweep cannot have a `[[range]]`")
                .help("sweep that key too, or remove the sweep"),
        ),
        count if count > RANGE_COUNT_MAX => Some(
            Mistake::new(format!("there are {count} ranges, and the maximum is {RANGE_COUNT_MAX}"))
                .help("keep those of the inputs that matter most; `ceiling explain` ranks them"),
        ),
        _ => None,
    };
    let of_range = file.range.iter().enumerate().filter_map(|(index, range)| {
        let table = range.key.split(['.', '[']).next().unwrap_or_default().trim();
        let error = if NON_PARAMETER_KEYS.contains(&table) {
            Mistake::new(format!("`{}` is a setting of the runs, so it cannot have a range", range.key))
                .help("give a range to a property of the system, such as `workload.task.solve`")
        } else if SweptValue::numbers(&[range.from.clone(), range.to.clone()]).is_none() {
            Mistake::new("`from` and `to` must be two numbers of the same kind")
                .help("write, for example, from = \"5 s\" and to = \"20 s\"")
        } else if file.range[..index].iter().any(|earlier| earlier.key == range.key) {
            Mistake::new(format!("`{}` has two ranges", range.key)).help("remove one of them")
        } else {
            return None;
        };
        Some(error.at(format!("range[{index}]")))
    });
    whole.map(|error| error.at("range")).into_iter().chain(of_range).collect()
}

/// Loads `document` at both ends of each of its `ranges`. A key that an override sets cannot take a second value here, so it is skipped.
pub(super) fn check_ends(
    document: &Document,
    ranges: &[InputRangeFile],
    default_name: &str,
    files: &mut dyn ScenarioFiles,
) -> Result<(), Mistakes> {
    let mut readings = Readings::of(document, &["range", "expect", "claim"]);
    let last = |key: &str| key.trim().rsplit('.').next().map(str::to_owned);
    let is_overridden = |index: &usize| {
        let mut keys = document
            .sources()
            .changes()
            .filter_map(|(_, assignment)| Some(assignment.split_once('=')?.0.trim()));
        keys.any(|key| last(key) == last(&ranges[*index].key) || ranges[*index].key.starts_with(key))
    };
    for (index, end) in (0..ranges.len())
        .filter(|index| !is_overridden(index))
        .flat_map(|index| [(index, "from"), (index, "to")])
    {
        let value = SettingValue::Written(format!("range[{index}].{end}"));
        let setting = Setting { keys: vec![format!("range[{index}].key")], value };
        readings.read(&[setting], |document| {
            Loaded::from_draft(document.decode(), Required::OnlyAsLimits, default_name, files)
        });
    }
    readings.into_mistakes().map_or(Ok(()), Err)
}
