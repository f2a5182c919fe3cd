//! Reads plain or gzipped files, and detects the compression from their first bytes.
//!
//! The file name does not matter: a gzipped `.csv` is read, and so is a `.gz` that is not compressed. Sources are
//! boxed, so that readers need no type parameter; that costs two virtual calls per line.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Cursor, Read};
use std::path::Path;

use thiserror::Error;

use super::gzip::Members;

/// The first two bytes of every gzip member (RFC 1952, section 2.3.1).
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// Magic numbers of files that are neither text nor gzip, each with a description.
const OTHER_FILES: [(&[u8], &str); 9] = [
    (b"%PDF-", "a PDF"),
    (b"PK\x03\x04", "a spreadsheet workbook or a ZIP archive"),
    (b"\xd0\xcf\x11\xe0", "a spreadsheet workbook"),
    (b"PAR1\x15", "a Parquet file"),
    (b"\x28\xb5\x2f\xfd", "compressed with zstd"),
    (b"\xfd7zXZ\0", "compressed with xz"),
    (b"BZh91AY", "compressed with bzip2"),
    (b"\xff\xfe\0\0", "UTF-32"),
    (b"\0\0\xfe\xff", "UTF-32"),
];

/// Number of bytes from which the kind of a file is detected.
const HEAD_BYTES: u64 = 8;

/// Buffer size for compressed and for decompressed bytes.
pub(super) const BUFFER_BYTES: usize = 64 * 1024;

/// Decompressed bytes from any reader.
pub type Source<'bytes> = Box<dyn BufRead + Send + 'bytes>;

/// An error while reading a file of any format.
#[derive(Debug, Error)]
pub enum SourceError {
    /// There is no file at the path.
    #[error("there is no such file")]
    Missing,
    /// An I/O error, such as a missing permission, or an unsupported file type.
    #[error("cannot be read: {0}")]
    Unreadable(io::Error),
    /// The path names a directory.
    #[error("is a directory, not a file")]
    Directory,
    /// A gzip stream ends before its checksum.
    #[error("the file ends in the middle of its gzip stream")]
    GzipCut,
    /// A gzip stream is corrupt.
    #[error("the gzip stream is damaged: {0}")]
    GzipDamaged(io::Error),
    /// Nothing states the byte order of a text in UTF-16.
    #[error("the file is UTF-16 without a byte order mark")]
    UnmarkedUtf16,
    /// A pipe delivers more data than the in-memory cache allows.
    #[error("the piped input is larger than {mib_max} MiB")]
    PipeTooLong {
        /// The limit, in MiB.
        mib_max: u64,
    },
}

impl SourceError {
    /// A hint on how to fix the error.
    pub fn help(&self) -> String {
        let help = match self {
            SourceError::Missing => {
                "check the path: it is relative to the scenario's directory in a scenario file, and \
                     to the current directory on the command line"
            }
            SourceError::Unreadable(error) if error.kind() == io::ErrorKind::Unsupported => {
                "save the table as CSV, optionally compressed with gzip"
            }
            SourceError::Unreadable(_) => "check the path and the file's permissions",
            SourceError::Directory => "give the path of a file inside it",
            SourceError::GzipCut => "the file looks truncated: download it again",
            SourceError::GzipDamaged(_) => {
                "confirm this with `gzip --test`, then download the file again or use an uncompressed \
                     copy"
            }
            SourceError::UnmarkedUtf16 => "save it as UTF-8, or as UTF-16 with a byte order mark",
            SourceError::PipeTooLong { .. } => {
                "save the data to a file, optionally gzipped, and pass its path: files have no such \
                     limit"
            }
        };
        help.to_string()
    }
}

impl From<io::Error> for SourceError {
    /// Unexpected ends and invalid data come only from the gzip decoder: a plain file just ends.
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::UnexpectedEof => SourceError::GzipCut,
            io::ErrorKind::InvalidInput | io::ErrorKind::InvalidData => SourceError::GzipDamaged(error),
            io::ErrorKind::IsADirectory => SourceError::Directory,
            io::ErrorKind::NotFound => SourceError::Missing,
            _ => error.downcast().unwrap_or_else(SourceError::Unreadable),
        }
    }
}

/// Opens a file for `TraceReader::from_reader` or
/// [`read_cells`](super::column::read_cells).
///
/// # Errors
/// If it cannot be opened or is a directory.
pub fn open_file(path: &Path) -> Result<BufReader<File>, SourceError> {
    let file = File::open(path)?;
    if file.metadata()?.is_dir() {
        return Err(SourceError::Directory);
    }
    Ok(BufReader::with_capacity(BUFFER_BYTES, file))
}

/// Decompresses `reader` if it is gzip, of one or several members, and returns it unchanged otherwise.
pub fn decompressed<'bytes>(mut reader: impl BufRead + Send + 'bytes) -> Result<Source<'bytes>, SourceError> {
    let mut head = Vec::with_capacity(HEAD_BYTES as usize);
    reader.by_ref().take(HEAD_BYTES).read_to_end(&mut head)?;
    if let Some((_, kind)) = OTHER_FILES.iter().find(|(begin, _)| head.starts_with(begin)) {
        return Err(io::Error::new(io::ErrorKind::Unsupported, format!("it is {kind}")).into());
    }
    let is_gzip = head.starts_with(&GZIP_MAGIC);
    let whole = Cursor::new(head).chain(reader);
    if is_gzip {
        Ok(Box::new(BufReader::with_capacity(BUFFER_BYTES, Members::new(whole))))
    } else {
        Ok(Box::new(whole))
    }
}

#[cfg(test)]
mod tests {
    use std::io::Write;

    use flate2::{Compression, write::GzEncoder};

    use super::*;

    fn gzip(text: &str) -> Vec<u8> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(text.as_bytes()).unwrap();
        encoder.finish().unwrap()
    }

    fn text_of(bytes: &[u8]) -> Result<String, SourceError> {
        let mut text = String::new();
        decompressed(bytes)?.read_to_string(&mut text)?;
        Ok(text)
    }

    #[test]
    fn plain_and_gzipped_input_give_the_same_text() {
        assert_eq!(text_of(b"some text").unwrap(), text_of(&gzip("some text")).unwrap());
    }

    #[test]
    fn gzip_members_are_concatenated() {
        let members = [gzip("one,"), gzip(""), gzip("two")].concat();
        assert_eq!(text_of(&members).unwrap(), "one,two");
    }

    #[test]
    fn zeros_after_a_gzip_member_are_ignored() {
        let padded = [gzip("one,"), vec![0; 70_000], gzip("two"), vec![0; 3]].concat();
        assert_eq!(text_of(&padded).unwrap(), "one,two");
    }

    #[test]
    fn other_bytes_after_a_gzip_member_are_an_error() {
        let followed = [gzip("one"), b"two, and more than a header has".to_vec()].concat();
        assert!(matches!(text_of(&followed), Err(SourceError::GzipDamaged(_))));
    }

    #[test]
    fn a_source_of_one_byte_is_plain() {
        assert_eq!(text_of(b"x").unwrap(), "x");
    }

    #[test]
    fn errors_name_the_type_of_a_binary_file() {
        let read = |bytes: &[u8]| text_of(bytes).map_err(|error| format!("{error} | {}", error.help()));
        let workbook = "cannot be read: it is a spreadsheet workbook or a ZIP archive | save the table as CSV, \
             optionally compressed with gzip";
        assert_eq!(read(b"PK\x03\x04\x14\0\0\0\x08\0"), Err(workbook.to_owned()));
        assert!(read(b"\xfd7zXZ\0\0\x04").is_err_and(|error| error.contains("compressed with xz")));
        assert!(read(b"\xff\xfe\0\0a\0\0\0").is_err_and(|error| error.contains("it is UTF-32")));
        assert_eq!(read(b"PK,BZh\n"), Ok("PK,BZh\n".to_owned()));
    }

    #[test]
    fn gzip_truncation_is_detected_at_any_position() {
        let whole = gzip("a text that is long enough to be packed, packed, packed");
        let is_detected = |cut| matches!(text_of(&whole[..cut]), Err(SourceError::GzipCut));
        assert!((2..whole.len()).all(is_detected));
    }

    #[test]
    fn a_wrong_gzip_checksum_is_detected() {
        let mut bytes = gzip("a text");
        let checksum = bytes.len() - 8;
        bytes[checksum] ^= 1;
        assert!(matches!(text_of(&bytes), Err(SourceError::GzipDamaged(_))));
    }
}
