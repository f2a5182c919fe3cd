//! Lets tests share the results that they only read. Each test gets its own copy, which it may damage.
//!
//! The results stay in the memory of the test program, so they are never those of another build.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;
use std::sync::{Arc, Mutex, OnceLock};

use super::{CommandOutput, Sandbox};

/// The contents of the files under a directory, by their relative paths.
pub(super) struct Files(Vec<(PathBuf, Vec<u8>)>);

/// The text of `scenario.toml`, and the arguments of a command.
type Request = (Vec<u8>, Vec<String>);
/// What a command has printed and written. Tests that ask while it runs wait for it.
type Results = Arc<OnceLock<(Output, Files)>>;

static RESULTS: Mutex<BTreeMap<Request, Results>> = Mutex::new(BTreeMap::new());

impl Sandbox {
    /// Like [`Sandbox::ceiling`] with `--out directory`, but the command runs only once for all tests with the same
    /// scenario and `arguments`. It sees no other file of this sandbox, and leaves no run cache in it.
    pub(super) fn shared_results(&self, directory: &str, arguments: &[&str]) -> CommandOutput {
        let scenario = fs::read(self.path("scenario.toml")).expect("the sandbox has a scenario");
        let request = (scenario.clone(), arguments.iter().map(ToString::to_string).collect());
        let results = Arc::clone(RESULTS.lock().expect("no holder panics").entry(request).or_default());
        let (output, files) = results.get_or_init(|| results_of(&scenario, arguments));
        files.copy_to(&self.path(directory));
        self.capture(output)
    }
}

fn results_of(scenario: &[u8], arguments: &[&str]) -> (Output, Files) {
    let sandbox = Sandbox::with(scenario);
    let output = sandbox.command(arguments).args(["--out", "out"]).output().expect("the program starts");
    assert!(sandbox.path("out").is_dir(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    (output, Files::under(&sandbox.path("out")))
}

impl Files {
    pub(super) fn under(root: &Path) -> Files {
        let mut files = Vec::new();
        let mut directories = vec![PathBuf::new()];
        while let Some(directory) = directories.pop() {
            for entry in fs::read_dir(root.join(&directory)).expect("the directory exists") {
                let path = directory.join(entry.expect("the entry can be read").file_name());
                if root.join(&path).is_dir() {
                    directories.push(path);
                } else {
                    let bytes = fs::read(root.join(&path)).expect("the file can be read");
                    files.push((path, bytes));
                }
            }
        }
        Files(files)
    }

    pub(super) fn copy_to(&self, root: &Path) {
        for (path, bytes) in &self.0 {
            let path = root.join(path);
            fs::create_dir_all(path.parent().expect("a file has a directory")).expect("it is writable");
            fs::write(path, bytes).expect("the directory is writable");
        }
    }
}
