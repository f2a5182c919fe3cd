//! Judges how the recovery ceiling of a topology has changed.

use super::saved_ceilings::SavedCeiling;

/// A change of the recovery ceiling that a comparison states.
#[derive(Clone, Debug)]
pub struct RecoveryChange {
    /// What has changed.
    pub finding: RecoveryFinding,
    /// Whether a load fails now that is lower, by more than the threshold, than one that recovered before.
    pub(super) has_regressed: bool,
    /// Whether the tests leave room for that.
    pub(super) is_open: bool,
}

/// How the tests of recovery differ. Loads have the unit of the new test.
#[derive(Clone, Copy, Debug)]
pub enum RecoveryFinding {
    /// The new side lacks the result of a test.
    Untested,
    /// The new side does not recover, and the baseline was untested.
    FailsFirstTest,
    /// The largest loads that recover, the baseline's first.
    Moved([f64; 2]),
    /// No load of the new side was seen to recover.
    FellBelow {
        /// The largest load from which the baseline recovers.
        before: f64,
        /// The smallest load from which the new side does not.
        fails_at: f64,
    },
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
        let open = |finding| RecoveryChange { finding, has_regressed: false, is_open: true };
        let (before, now) = match (before, after.recovers_at, after.fails_at) {
            (Some(_), None, None) => return Some(open(RecoveryFinding::Untested)),
            (None, _, Some(_)) if !had_failed => return Some(open(RecoveryFinding::FailsFirstTest)),
            (Some(before), now, fails_at) if had_failed || fails_at.is_some() => (before, now.unwrap_or(0.0)),
            _ => return None,
        };
        let least = (1.0 - threshold) * before;
        let has_regressed = after.fails_at.is_some_and(|fails_at| fails_at <= least);
        let finding = match after.recovers_at {
            Some(now) => RecoveryFinding::Moved([before, now]),
            None => RecoveryFinding::FellBelow { before, fails_at: after.fails_at? },
        };
        (now != before).then_some(RecoveryChange {
            finding,
            has_regressed,
            is_open: !has_regressed && now < least,
        })
    }
}
