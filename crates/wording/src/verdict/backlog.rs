//! Words when a backlog is finished.

use ceiling_answer::answer::{BacklogOutcome, Deadline, Progress};
use ceiling_search::judge::Support;

use super::{Line, on_load};
use crate::loads::{self, load_is};
use crate::notation::Notation;
use crate::terms::Terms;

pub(super) fn line(deadline: Option<Deadline>, outcomes: &[BacklogOutcome], terms: &Terms) -> Line {
    let all = outcomes.iter().map(|one| outcome(one, terms));
    let all = all.reduce(|one, other| one.and(Some(other))).unwrap_or_default();
    let headline = match deadline.zip(outcomes.first()) {
        Some((Deadline { allowed, is_met: true }, first)) => {
            format!("{} enough for a deadline of {allowed}", load_is(&first.judged.load))
        }
        Some((Deadline { allowed, .. }, first)) if first.judged.judgement.support() == Support::Unknown => {
            format!("no simulated agent count is shown to meet the deadline of {allowed}")
        }
        Some((Deadline { allowed, .. }, _)) => {
            format!("none of the simulated agent counts meets the deadline of {allowed}")
        }
        None => return all,
    };
    Line::own(headline).because(&all.clause())
}

fn outcome(BacklogOutcome { judged, progress }: &BacklogOutcome, terms: &Terms) -> Line {
    let Some((progress, time_s)) = progress else { return on_load(judged, terms) };
    let count = loads::load(&judged.load, terms);
    let after = Notation::Seconds.number(*time_s, 3);
    let time = match progress {
        Progress::Done => format!("with {count}, the backlog is done after {after}"),
        Progress::NotDone => format!("with {count}, the backlog is not done after {after}"),
        Progress::CaughtUp if judged.load.value == 1.0 => format!("{count} catches up after {after}"),
        Progress::CaughtUp => format!("{count} catch up after {after}"),
        Progress::CatchingUp => format!("{} still catching up after {after}", load_is(&judged.load)),
    };
    match judged.judgement.violations.is_empty() {
        true => Line::own(time),
        false => on_load(judged, terms).continued(&format!(" ({time})")),
    }
}
