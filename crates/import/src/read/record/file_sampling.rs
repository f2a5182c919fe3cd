//! What a file says about the sampling of its traces.

use super::trace_ids::TraceIds;

/// The signs of sampling in one file.
#[derive(Clone, Debug, Default)]
pub(crate) struct FileSampling {
    /// Whether a resource has the mark with which `ceiling record` says that sampling was off, and whether one lacks it.
    pub(crate) has_mark: bool,
    pub(crate) lacks_mark: bool,
    /// Whether the fraction of the traces that were kept is stated.
    pub(crate) has_ratio: bool,
    /// Whether that fraction applies only to the traces that no caller has begun.
    pub(crate) is_parent_based: bool,
    /// Whether `ceiling record` has found that the trace IDs contradict that fraction.
    pub(crate) is_contradicted: bool,
    /// Whether a sampler is named that drops an unstated fraction.
    pub(crate) has_other_sampler: bool,
    /// Whether most traces have begun in a caller that is not recorded, whose sampler has decided on them.
    pub(crate) has_callers: bool,
    /// The traces of the resources with the mark.
    pub(crate) marked_ids: TraceIds,
}

impl FileSampling {
    /// Whether no trace can be missing.
    pub(crate) fn is_complete(&self) -> bool {
        self.has_mark && !self.lacks_mark && !self.has_callers && !self.marked_ids.are_sampled()
    }

    /// Whether the stated fraction is not the one that was kept.
    pub(crate) fn is_overruled(&self) -> bool {
        self.is_contradicted || self.is_parent_based && self.has_callers
    }

    /// Whether traces were dropped, and nothing says how many.
    pub(crate) fn lacks_ratio(&self) -> bool {
        self.is_overruled() || !self.has_ratio && (self.has_other_sampler || self.marked_ids.are_sampled())
    }
}
