//! Unpacks gzip, zstd, zip and xlsx. The first bytes of a file decide what it is, not its name.

use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::path::{Path, PathBuf};

use ceiling_tables::source::{Source, SourceError, decompressed};
use ceiling_tables::{Lines, Seekable, decode, files_below, reopen, reopen_seekable};
use ruzstd::decoding::errors::{FrameDecoderError::ReadFrameHeaderError, ReadFrameHeaderError::SkipFrame};
use ruzstd::decoding::{BlockDecodingStrategy::UptoBlocks, FrameDecoder};
use zip::ZipArchive;

use super::file_error::{FileError, FileResult};
use super::workbook;
use crate::error::ImportError;

/// The number of bytes from which the type of a content is detected.
const HEAD_BYTES: u64 = 512;
/// The head of a text has at most this many control bytes.
const CONTROL_COUNT_MAX: usize = 2;

/// The bytes of a file, of a member of an archive, or of a sheet.
pub(super) trait Content {
    /// Starts to read from the beginning.
    fn open_packed(&mut self) -> FileResult<Source<'_>>;

    /// Starts to read from the beginning, and decompresses.
    fn open(&mut self) -> FileResult<Source<'_>> {
        let mut source = self.open_packed()?;
        match source.fill_buf().map_err(SourceError::from)? {
            [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => Ok(Box::new(
                BufReader::new(Named(Frames { source, decoder: FrameDecoder::new() }, "the zstd stream")),
            )),
            [b'P', b'A', b'R', b'1', 0x15, ..] => Err(FileError::unreadable(
                "this is a Parquet file, which only the Python package reads",
                "call `ceiling.import_traces(FILE)` in Python, with pyarrow installed, or export JSON lines or CSV",
            )),
            _ => Ok(decompressed(source)?),
        }
    }

    fn lines(&mut self) -> FileResult<Lines<'_>> {
        Ok(Lines::new(self.open()?))
    }
}

impl Content for &Path {
    fn open_packed(&mut self) -> FileResult<Source<'_>> {
        Ok(reopen(self)?)
    }
}

impl Content for Vec<u8> {
    fn open_packed(&mut self) -> FileResult<Source<'_>> {
        Ok(Box::new(Cursor::new(&*self)))
    }
}

impl Content for (&mut ZipArchive<Box<dyn Seekable>>, usize) {
    fn open_packed(&mut self) -> FileResult<Source<'_>> {
        let help = "unpack the archive, and pass its directory";
        let member = self.0.by_index(self.1);
        let member = member.map_err(|error| FileError::new(format!("cannot be unpacked: {error}"), help))?;
        Ok(Box::new(BufReader::new(Named(member, "the zip archive"))))
    }
}

/// Takes the name of a content, the content, and whether it is only a part of a directory or an archive.
pub(super) type Visitor<'v> = dyn FnMut(&str, &mut dyn Content, bool) -> Result<(), ImportError> + 'v;

/// Visits all contents of the files and directories at `paths`.
pub(super) fn each_content_below(paths: &[PathBuf], visit: &mut Visitor<'_>) -> Result<(), ImportError> {
    for path in paths {
        let files = files_below(std::slice::from_ref(path));
        for file in files.map_err(|(at, error)| FileError::from(SourceError::from(error)).at(at.display()))? {
            each_content(&file, &mut |name, content, is_part| {
                visit(name, content, is_part || file != *path)
            })?;
        }
    }
    Ok(())
}

/// Visits the file at `path`, or each of its members or sheets.
pub(super) fn each_content(mut path: &Path, visit: &mut Visitor<'_>) -> Result<(), ImportError> {
    let name = if path == Path::new("-") { "standard input".to_owned() } else { path.display().to_string() };
    let open = || reopen_seekable(path).map_err(|error| FileError::from(error).at(&name));
    if !head(open()?).map_err(|error| error.at(&name))?.starts_with(b"PK\x03\x04") {
        return visit(&name, &mut path, false);
    }
    let mut archive =
        ZipArchive::new(open()?).map_err(|_| FileError::damaged("the zip archive").at(&name))?;
    if archive.index_for_name("xl/workbook.xml").is_some() {
        return workbook::each_sheet(&name, open()?, archive.decompressed_size(), visit);
    }
    let names = archive.file_names().map(|member| member.unwrap_or_default().into_owned());
    let mut members: Vec<(String, usize)> = names.zip(0..).collect();
    let is_hidden = |part: &str| part == "__MACOSX" || part.starts_with('.') && part != ".";
    members.retain(|(member, _)| !member.ends_with('/') && !member.split('/').any(is_hidden));
    members.sort();
    members.into_iter().try_for_each(|(member, index)| {
        visit(&format!("{name}/{}", member.replace(char::is_control, " ")), &mut (&mut archive, index), true)
    })
}

pub(super) fn head(source: impl Read) -> FileResult<Vec<u8>> {
    let mut head = Vec::new();
    source.take(HEAD_BYTES).read_to_end(&mut head).map_err(SourceError::from)?;
    Ok(head)
}

/// The text of a head. Fails if the content is binary.
pub(super) fn head_text(head: &[u8]) -> FileResult<String> {
    if head.get(257..262) == Some(b"ustar") && head[..257].contains(&0) {
        let help = "unpack it with `tar -xf FILE`, and pass its directory";
        return Err(FileError::unreadable("this is a tar archive", help));
    }
    if head.starts_with(b"\x93NUMPY") {
        return Err(FileError::foreign(
            "this is a binary numpy array, but embeddings are read only from text",
            "convert it with `np.savetxt(\"queries.txt\", np.load(FILE))`, or call \
             `ceiling.import_queries(texts, embeddings=np.load(FILE))` in Python",
        ));
    }
    let text = decode(head)?;
    if text.iter().filter(|byte| **byte < b'\t').count() > CONTROL_COUNT_MAX {
        let message = "the file is binary, but not OTLP protobuf with spans";
        return Err(FileError::foreign(message, "export the data as JSON, CSV or xlsx"));
    }
    Ok(String::from_utf8_lossy(&text).into_owned())
}

/// A reader whose errors name its container.
struct Named<Inner>(Inner, &'static str);

impl<Inner: Read> Read for Named<Inner> {
    fn read(&mut self, target: &mut [u8]) -> io::Result<usize> {
        let cause = "is truncated or damaged, or uses an unusual compression setting";
        self.0.read(target).map_err(|_| io::Error::other(format!("{} {cause}", self.1)))
    }
}

/// Decompresses all frames of a zstd stream.
struct Frames<'s> {
    source: Source<'s>,
    decoder: FrameDecoder,
}

impl Read for Frames<'_> {
    fn read(&mut self, target: &mut [u8]) -> io::Result<usize> {
        let Frames { source, decoder } = self;
        while decoder.can_collect() == 0 {
            if !decoder.is_finished() {
                decoder.decode_blocks(&mut *source, UptoBlocks(1)).map_err(io::Error::other)?;
                continue;
            }
            let checksum = decoder.get_checksum_from_data();
            if checksum.is_some() && checksum != decoder.get_calculated_checksum() {
                return Err(io::ErrorKind::InvalidData.into());
            }
            if source.fill_buf()?.is_empty() {
                return Ok(0);
            }
            match decoder.reset(&mut *source) {
                Err(ReadFrameHeaderError(SkipFrame { length, .. })) => {
                    io::copy(&mut source.take(length.into()), &mut io::sink())?;
                }
                reset => reset.map_err(io::Error::other)?,
            }
        }
        decoder.read(target)
    }
}
