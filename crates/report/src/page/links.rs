//! The links from a page to the other files of its directory.

use std::collections::BTreeMap;

/// The files of one kind.
#[derive(Clone, Debug)]
pub(super) struct Links {
    pub(super) kind: &'static str,
    /// The extensions of each name.
    pub(super) files: BTreeMap<String, Vec<String>>,
}

/// Groups the file `names` by their kind, and the formats of one chart by its name.
pub(super) fn links(names: &[&str]) -> Vec<Links> {
    let [mut charts, mut data] = ["Charts", "Data"].map(|kind| Links { kind, files: BTreeMap::new() });
    for (stem, extension) in names.iter().filter_map(|name| name.rsplit_once('.')) {
        let group = if ["svg", "png"].contains(&extension) { &mut charts } else { &mut data };
        group.files.entry(stem.to_owned()).or_default().push(extension.to_owned());
    }
    [charts, data].into_iter().filter(|group| !group.files.is_empty()).collect()
}
