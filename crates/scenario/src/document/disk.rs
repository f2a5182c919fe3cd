//! Reads a scenario file from disk, and reports files that are missing, unreadable, empty or too large.

use std::fs;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

use ceiling_core::quantities::listed;

use super::encoding;
use super::error::{Mistake, Mistakes};
use super::sources::Sources;
use super::suggest;

/// Scenarios are written by hand, so a larger file is almost certainly not one.
const SIZE_BYTES_MAX: u64 = 16 << 20;
/// The maximum number of file names to suggest for a missing file.
const NAMES_MAX: usize = 8;

impl Sources {
    /// Reads a scenario file. Returns a single error if the file is missing, unreadable, empty, too large or not text.
    pub fn read(path: &Path) -> Result<Self, Mistakes> {
        let name = path.display().to_string();
        let reject = |error| Mistakes::of_file(&name, error);
        let bytes = bytes(path).map_err(|io_error| reject(unreadable(path, &io_error)))?;
        if bytes.len() as u64 > SIZE_BYTES_MAX {
            return Err(reject(too_large()));
        }
        let text = encoding::text(&bytes).map_err(reject)?;
        if text.trim().is_empty() {
            return Err(reject(
                Mistake::new("the file is empty").help("`ceiling init` writes a scenario to start from"),
            ));
        }
        Ok(Self::from_text(name, text))
    }
}

/// Reads at most one byte beyond the size limit, because a device or pipe may never end.
fn bytes(path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    fs::File::open(path)?.take(SIZE_BYTES_MAX + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn unreadable(path: &Path, io_error: &io::Error) -> Mistake {
    match io_error.kind() {
        ErrorKind::NotFound => missing(path),
        // Some platforms report opening a directory as "permission denied".
        _ if path.is_dir() => directory(path),
        ErrorKind::PermissionDenied => Mistake::new("permission to read the file was denied")
            .help("check the file's owner and permissions"),
        _ => Mistake::new(format!("the file cannot be read: {io_error}")),
    }
}

fn missing(path: &Path) -> Mistake {
    let error = Mistake::new("there is no such file");
    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    if !dir.is_dir() {
        return error.help(format!("the directory `{}` does not exist", dir.display()));
    }
    let names = scenario_names(dir);
    let names: Vec<&str> = names.iter().map(String::as_str).collect();
    let typed = path.file_stem().unwrap_or_default().to_string_lossy();
    let stem = |name: &&str| name.trim_end_matches(".toml").to_owned();
    let similar = names.iter().find(|name| suggest::nearest(&typed, [stem(name).as_str()]).is_some());
    match similar {
        Some(name) => error.help(format!("did you mean `{}`?", path.with_file_name(name).display())),
        None if names.is_empty() => error.help(format!("`{}` contains no .toml files", dir.display())),
        None => error.help(format!("the directory contains {}", truncated_list(&names))),
    }
}

/// Lists the first `NAMES_MAX` names and counts the rest.
fn truncated_list(names: &[&str]) -> String {
    let Some((first, others)) = names.split_at_checked(NAMES_MAX).filter(|(_, others)| !others.is_empty())
    else {
        return listed(names, "and");
    };
    let quoted: Vec<String> = first.iter().map(|name| format!("`{name}`")).collect();
    format!("{} and {} more", quoted.join(", "), others.len())
}

fn directory(path: &Path) -> Mistake {
    let names = scenario_names(path);
    let error = Mistake::new("this is a directory, not a file");
    match names.first() {
        Some(name) => error.help(format!("pass a file in it, such as `{}`", path.join(name).display())),
        None => error.help("pass the path of a .toml scenario file"),
    }
}

/// The names of the `.toml` files in a directory, sorted.
fn scenario_names(dir: &Path) -> Vec<String> {
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    let mut names: Vec<String> = entries
        .filter_map(|entry| entry.file_name().into_string().ok())
        .filter(|name| name.ends_with(".toml"))
        .collect();
    names.sort();
    names
}

fn too_large() -> Mistake {
    let limit_mib = SIZE_BYTES_MAX >> 20;
    Mistake::new(format!("the file is larger than {limit_mib} MiB"))
        .help("move traces and data tables to separate files, and refer to them by path")
}
