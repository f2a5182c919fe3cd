//! The output file: one line of OTLP JSON for each export, appended so that the file is valid after every write.

use std::fs::{File, OpenOptions, TryLockError};
use std::io::{ErrorKind, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::{fs, io};

use ceiling_import::internal::is_model_call;
use ceiling_tables::internal::{LINE_BYTES_MAX, reason};
use flate2::Compression;
use flate2::write::GzEncoder;
use opentelemetry_proto::tonic::trace::v1::ResourceSpans;
use serde_json::{Value, json};

use crate::cli::exit::Failure;

/// The spans of one export, ready to be written.
pub(super) struct Batch<'a> {
    pub(super) resources: &'a [ResourceSpans],
    pub(super) lines: String,
    /// The trace of each model call.
    pub(super) calls: Vec<u128>,
}

/// The open output file. If it is new and no span is written, it is removed again.
pub(super) struct TraceFile {
    file: File,
    path: PathBuf,
    is_new: bool,
    /// The length of all complete writes.
    length_bytes: u64,
    /// Whether the file may have bytes after `length_bytes`: an earlier recording, or the rest of a failed write.
    has_tail: bool,
}

impl<'a> Batch<'a> {
    pub(super) fn of(resources: &'a [ResourceSpans]) -> Self {
        let mut export = json!({ "resourceSpans": resources });
        items_mut(&mut export, "resourceSpans").iter_mut().for_each(remove_defaults);
        let spans = || {
            items(&export, "resourceSpans").iter().flat_map(|resource| {
                let scopes = items(resource, "scopeSpans").iter();
                scopes.flat_map(move |scope| {
                    items(scope, "spans").iter().map(move |span| (resource, scope, span))
                })
            })
        };
        let mut lines = format!("{export}\n");
        // The import limits the length of a line.
        if lines.len() > LINE_BYTES_MAX {
            let line = |(resource, scope, span): (&Value, &Value, &Value)| {
                let scope = json!({ "scope": scope["scope"], "spans": [span] });
                let resource = json!({ "resource": resource["resource"], "scopeSpans": [scope] });
                format!("{}\n", json!({ "resourceSpans": [resource] }))
            };
            lines = spans().map(line).collect();
        }
        Batch {
            resources,
            lines,
            calls: spans()
                .filter(|(_, _, span)| is_model_call(span))
                .map(|(_, _, span)| trace_of(span))
                .collect(),
        }
    }
}

fn trace_of(span: &Value) -> u128 {
    span["traceId"].as_str().and_then(|hex| u128::from_str_radix(hex, 16).ok()).unwrap_or(0)
}

fn items<'v>(object: &'v Value, name: &str) -> &'v [Value] {
    object[name].as_array().map_or(&[], Vec::as_slice)
}

fn items_mut<'v>(object: &'v mut Value, name: &str) -> &'v mut [Value] {
    object[name].as_array_mut().map_or(&mut [], Vec::as_mut_slice)
}

/// Omits the fields that have their default value, as protobuf's JSON mapping does. Attributes are unchanged.
fn remove_defaults(message: &mut Value) {
    match message {
        Value::Array(messages) => messages.iter_mut().for_each(remove_defaults),
        Value::Object(fields) => fields.retain(|name, value| {
            if name != "attributes" {
                remove_defaults(value);
            }
            !(value.is_null() || *value == 0 || *value == "" || value.as_array().is_some_and(Vec::is_empty))
        }),
        _ => (),
    }
}

impl TraceFile {
    /// Creates the file. With `may_replace`, an existing file is opened, and is unchanged until the first write.
    pub(super) fn open(path: &Path, may_replace: bool) -> Result<TraceFile, Failure> {
        let name = path.display();
        if path == Path::new("-") || fs::metadata(path).is_ok_and(|metadata| !metadata.is_file()) {
            return Err(Failure::usage(format!("{name} is not a regular file"))
                .help("name a file, as in `--out traces.jsonl.gz`"));
        }
        let opened = match File::create_new(path) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists && !may_replace => {
                return Err(Failure::usage(format!("{name} already exists"))
                    .help("choose another name with `--out FILE`, or overwrite it with `--force`"));
            }
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                OpenOptions::new().write(true).open(path).map(|file| (file, false))
            }
            created => created.map(|file| (file, true)),
        };
        let (file, is_new) = opened.map_err(|error| {
            Failure::input_output(format!("cannot write {name}: {}", reason(&error)))
                .help("choose a writable path with `--out FILE`")
        })?;
        if matches!(file.try_lock(), Err(TryLockError::WouldBlock)) {
            return Err(Failure::input_output(format!("another recording is writing {name}"))
                .help("choose another name with `--out FILE`"));
        }
        // Makes the new name durable. Not every file system can sync a directory.
        let directory = path.parent().filter(|parent| !parent.as_os_str().is_empty());
        let _ = File::open(directory.unwrap_or(Path::new("."))).and_then(|directory| directory.sync_all());
        Ok(TraceFile { file, path: path.to_owned(), is_new, length_bytes: 0, has_tail: !is_new })
    }

    /// Appends `lines`, as a gzip member of their own if the file is compressed, and syncs them to the disk. After an
    /// error, the file ends with the last complete write.
    pub(super) fn append(&mut self, lines: &[u8]) -> io::Result<()> {
        let member;
        let bytes = if self.path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("gz")) {
            let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
            encoder.write_all(lines)?;
            member = encoder.finish()?;
            &member
        } else {
            lines
        };
        self.remove_tail()?;
        if let Err(error) = self.file.write_all(bytes).and_then(|()| self.file.sync_data()) {
            self.has_tail = true;
            // If this fails too, the next write tries again.
            let _ = self.remove_tail();
            return Err(error);
        }
        self.length_bytes += bytes.len() as u64;
        Ok(())
    }

    fn remove_tail(&mut self) -> io::Result<()> {
        if self.has_tail {
            self.file.set_len(self.length_bytes)?;
            self.file.seek(SeekFrom::Start(self.length_bytes))?;
            self.has_tail = false;
        }
        Ok(())
    }
}

impl Drop for TraceFile {
    fn drop(&mut self) {
        if self.is_new && self.length_bytes == 0 {
            let _ = fs::remove_file(&self.path);
        }
    }
}
