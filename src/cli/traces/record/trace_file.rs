//! The output file: lines of OTLP JSON, appended so that the file is valid after every write.

use std::fs::{File, OpenOptions, TryLockError};
use std::io::{ErrorKind, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::{fs, io};

use ceiling_report::report::{Destination, Existing, FileType, OutputFile};
use ceiling_tables::reason;
use flate2::Compression;
use flate2::write::GzEncoder;

use crate::cli::files::writing::unwritable;
use crate::cli::terminal::exit::Failure;

/// The open output file. If it is new and no span is written, it is removed again.
pub(in crate::cli) struct TraceFile {
    file: File,
    path: PathBuf,
    is_new: bool,
    /// Whether the file still holds an earlier recording.
    is_earlier: bool,
    /// The length of all complete writes.
    length_bytes: u64,
    /// Whether the file may have bytes after `length_bytes`, which are the rest of a failed write.
    has_tail: bool,
}

impl TraceFile {
    /// Creates the file. With `may_replace`, an existing file is opened, and is unchanged until a write succeeds.
    pub(in crate::cli) fn open(path: &Path, may_replace: bool) -> Result<TraceFile, Failure> {
        let name = path.display();
        if path == Path::new("-") || fs::metadata(path).is_ok_and(|metadata| !metadata.is_file()) {
            return Err(Failure::usage(format!("{name} is not a regular file"))
                .help("name a file, as in `--out traces.jsonl.gz`"));
        }
        if may_replace {
            destination(path).check().map_err(|error| unwritable(&error, Some("--out FILE")))?;
        }
        // If the directory cannot be created, creating the file reports the cause.
        let _ = path.parent().map(fs::create_dir_all);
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
        sync_directory_of(path);
        Ok(TraceFile {
            file,
            path: path.to_owned(),
            is_new,
            is_earlier: !is_new,
            length_bytes: 0,
            has_tail: false,
        })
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
        if self.is_earlier {
            return self.replace(bytes);
        }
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

    /// Writes `bytes` to a new file, which takes the name of the earlier recording once they are on the disk.
    fn replace(&mut self, bytes: &[u8]) -> io::Result<()> {
        destination(&self.path).write(&[OutputFile::at(&self.path, bytes)])?;
        self.file = OpenOptions::new().write(true).open(&self.path)?;
        // Not every file system has locks.
        let _ = self.file.try_lock();
        self.length_bytes = self.file.seek(SeekFrom::End(0))?;
        self.is_earlier = false;
        sync_directory_of(&self.path);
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

fn destination(path: &Path) -> Destination {
    Destination::file(path, FileType::Recording, Existing::Replaced)
}

/// Makes a new name durable. Not every file system can sync a directory.
fn sync_directory_of(path: &Path) {
    let directory = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    let _ = File::open(directory.unwrap_or(Path::new("."))).and_then(|directory| directory.sync_all());
}

impl Drop for TraceFile {
    fn drop(&mut self) {
        if self.is_new && self.length_bytes == 0 {
            let _ = fs::remove_file(&self.path);
        }
    }
}
