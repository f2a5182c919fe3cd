//! Judges how the recovery ceiling of a topology has changed.

use ceiling_numbers::rounded;
use ceiling_wording::phrases::integer;

use super::saved_ceilings::SavedCeiling;

/// A change of the recovery ceiling that a comparison states.
#[derive(Clone, Debug)]
pub(super) struct RecoveryChange {
    pub(super) clause: String,
    /// Whether a load fails now that is lower, by more than the threshold, than one that recovered before.
    pub(super) has_regressed: bool,
    /// Whether the tests leave room for that.
    pub(super) is_open: bool,
}

impl RecoveryChange {
    /// A side without a test has no known way to collapse, and is taken to recover from any load that it supports. `base`
    /// must not come from a version without these tests.
    pub(super) fn of(base: &SavedCeiling, new: &SavedCeiling, threshold: f64) -> Option<RecoveryChange> {
        let after = new.work.recovery.as_ref()?;
        let (before, had_failed) = match &base.work.recovery {
            Some(record) => {
                (record.recovers_at.filter(|_| record.unit == after.unit), record.fails_at.is_some())
            }
            None => {
                let supported = base.ceiling.or(base.holds_at)?;
                let is_same_load = base.unit == after.unit && !base.is_needed;
                (Some(if is_same_load { supported.min(after.load) } else { after.load }), false)
            }
        };
        let open =
            |clause: &str| RecoveryChange { clause: clause.to_owned(), has_regressed: false, is_open: true };
        let (before, now) = match (before, after.recovers_at, after.fails_at) {
            (Some(_), None, None) => {
                return Some(open("recovery is untested, which `[recovery]` would change"));
            }
            (None, _, Some(_)) if !had_failed => {
                return Some(open("does not recover from a stall, and was untested"));
            }
            (Some(before), now, fails_at) if had_failed || fails_at.is_some() => (before, now.unwrap_or(0.0)),
            _ => return None,
        };
        let least = (1.0 - threshold) * before;
        let has_regressed = after.fails_at.is_some_and(|fails_at| fails_at <= least);
        let text = |load: f64| integer(rounded(load, 3));
        let shown = after
            .recovers_at
            .map(text)
            .or(after.fails_at.map(|load| format!("fewer than {}", text(load))))?;
        (now != before).then(|| RecoveryChange {
            clause: format!("recovery ceiling {} → {shown} {}", text(before), after.unit),
            has_regressed,
            is_open: !has_regressed && now < least,
        })
    }
}
