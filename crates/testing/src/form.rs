//! Runs a long test in its quick form or in its full form.

use std::cell::RefCell;
use std::fmt::Debug;
use std::process::Command;
use std::{env, thread};

use crate::fingerprints::{Fingerprint, Fingerprints};

/// The environment variable that selects the form. `tests/long` sets it to `full`.
const FORM_VARIABLE: &str = "CEILING_TEST_FORM";
/// What precedes the fingerprint in the output of [`Form::Probe`].
const PROBE_PREFIX: &str = "fingerprint of the quick form: ";

/// Gives the test that starts with it a quick form and a full form.
///
/// `two_forms!(16)` asks for a sixteenth of the sample in the quick form; see [`reduction`](crate::reduction). Without a
/// number, the test chooses its own sizes with [`sized`](crate::sized).
#[macro_export]
macro_rules! two_forms {
    () => {
        $crate::two_forms!(1)
    };
    ($reduction:expr) => {
        fn marker() {}
        let _test = $crate::LongTest::start(::std::any::type_name_of_val(&marker), $reduction);
    };
}

#[derive(Clone, Copy, PartialEq)]
enum Form {
    Quick,
    Full,
    /// The quick form, which prints its fingerprint instead of comparing it. The full form starts it.
    Probe,
}

/// The state of the long test that runs on this thread.
struct Running {
    form: Form,
    reduction: u32,
    /// `None` until a result is recorded.
    results: Option<Fingerprint>,
    /// The sizes of both forms, so that a change to either needs a run of the full form.
    sizes: Fingerprint,
}

thread_local! {
    static RUNNING: RefCell<Option<Running>> = const { RefCell::new(None) };
}

/// Returns the value for the form that is running.
///
/// # Panics
/// Panics outside the thread of a test with [`two_forms!`], where the full form would never run.
pub fn sized<T: Debug>(quick: T, full: T) -> T {
    RUNNING.with_borrow_mut(|running| {
        let running = running.as_mut().expect("a test with two sizes starts with `two_forms!()`");
        running.sizes.add(&format!("{quick:?} {full:?}"));
        if running.form == Form::Full { full } else { quick }
    })
}

/// Returns all `cases` in the full form. The quick form gets the first of them, and from there every `stride`-th.
pub fn every<T>(stride: usize, cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(sized(stride, 1))
}

/// Returns all `cases` in the full form, and only the first in the quick form.
pub fn first_or_all<T>(cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().take(sized(1, usize::MAX))
}

/// The factor by which the sample is to be smaller than the full one. It is 1 except in a quick form.
pub fn reduction() -> u32 {
    RUNNING.with_borrow(|running| {
        running.as_ref().filter(|running| running.form != Form::Full).map_or(1, |running| running.reduction)
    })
}

/// Widens the tolerance of the full sample as the standard error grows: with the square root of the [`reduction`].
pub fn tolerance(of_full_sample: f64) -> f64 {
    of_full_sample * f64::from(reduction()).sqrt()
}

/// Adds a result to the fingerprint of the running test. Does nothing in a test with one form.
pub fn record(result: impl Debug) {
    RUNNING.with_borrow_mut(|running| {
        if let Some(running) = running.as_mut().filter(|running| running.form != Form::Full) {
            running.results.get_or_insert_default().add(&format!("{result:?}"));
        }
    });
}

/// Records only the numbers of a text for people, so that a change of its wording changes no fingerprint.
pub fn record_numbers(text: &str) {
    let words = text.split(|character: char| !character.is_ascii_digit());
    record(words.filter(|digits| !digits.is_empty()).collect::<Vec<_>>());
}

/// The guard that [`two_forms!`] creates. When the test has passed, it compares or writes the fingerprint.
#[derive(Debug)]
pub struct LongTest {
    /// The crate and the path of the test, such as `simulation::oracles::open_hub::one_core_is_m_m_1`.
    name: &'static str,
    /// The fingerprint of the quick form, if the full form is running.
    to_write: Option<String>,
}

impl LongTest {
    /// `marker` is the path of a function inside the test.
    pub fn start(marker: &'static str, reduction: u32) -> LongTest {
        let (name, _) = marker.rsplit_once("::").expect("the marker is inside a test");
        let form = match env::var(FORM_VARIABLE).as_deref() {
            Ok("full") => Form::Full,
            Ok("probe") => Form::Probe,
            _ => Form::Quick,
        };
        let to_write = (form == Form::Full).then(|| probe(without_crate(name)));
        RUNNING.set(Some(Running { form, reduction, results: None, sizes: Fingerprint::default() }));
        LongTest { name, to_write }
    }

    fn compare(&self, found: &str) {
        let problem = match Fingerprints::of_repository().get(self.name) {
            Some(committed) if committed == found => return,
            Some(_) => "the results of this test have changed since its full form passed",
            None => "the full form of this test has not passed yet",
        };
        panic!(
            "{problem}\n  = help: run `tests/long {}`, and commit tests/fingerprints.txt\n  \
             = help: `tests/long --changed` runs the full forms of all such tests",
            without_crate(self.name)
        );
    }
}

impl Drop for LongTest {
    fn drop(&mut self) {
        let Some(running) = RUNNING.take().filter(|_| !thread::panicking()) else { return };
        if let Some(fingerprint) = &self.to_write {
            return Fingerprints::of_repository().set(self.name, fingerprint);
        }
        let mut found = running.results.expect("a quick form must `record` a result");
        found.add(&running.sizes.to_string());
        match running.form {
            Form::Probe => println!("\n{PROBE_PREFIX}{found}"),
            _ => self.compare(&found.to_string()),
        }
    }
}

/// The name by which the test harness knows a test.
fn without_crate(name: &str) -> &str {
    name.split_once("::").map_or(name, |(_, path)| path)
}

/// Runs the quick form of a test, which must pass, and returns its fingerprint. It gets a process of its own, so that
/// the two forms share no static.
fn probe(test: &str) -> String {
    let output = Command::new(env::current_exe().expect("the test program has a path"))
        .args(["--exact", "--include-ignored", "--nocapture", test])
        .env(FORM_VARIABLE, "probe")
        .output()
        .expect("the test program starts");
    let (stdout, stderr) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    let printed = stdout.lines().find_map(|line| line.strip_prefix(PROBE_PREFIX));
    let fingerprint = printed.filter(|_| output.status.success());
    fingerprint.unwrap_or_else(|| panic!("the quick form failed:\n{stdout}{stderr}")).to_owned()
}
