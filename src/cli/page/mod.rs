//! `ceiling report` and `ceiling watch`, which show results in a browser.

pub(super) mod report;
pub(super) mod watch;
