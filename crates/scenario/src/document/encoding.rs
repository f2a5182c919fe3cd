//! Converts the bytes of a scenario file to text.
//!
//! UTF-8, UTF-16 with a byte order mark and all common line endings are accepted. Legacy code pages are rejected, because
//! the bytes do not identify the code page and a guess could change the text.

use ceiling_tables::{decode, windows_1252};

use super::error::Mistake;

/// Magic numbers of files that are not plain text, each with a description and a hint.
const OTHER_FILES: [(&[u8], &str, &str); 6] = [
    (b"PK\x03\x04", "an office document or a ZIP archive", "save it as plain text"),
    (b"\x1f\x8b", "compressed", "decompress it first: `gunzip FILE`"),
    (b"%PDF", "a PDF", "save it as plain text"),
    (b"{\\rtf", "rich text (RTF)", "save it as plain text"),
    (b"\xff\xfe\0\0", "UTF-32", "save it as UTF-8"),
    (b"\0\0\xfe\xff", "UTF-32", "save it as UTF-8"),
];

/// Decodes a file's bytes and normalizes its line endings.
pub(super) fn text(bytes: &[u8]) -> Result<String, Mistake> {
    if let Some((_, kind, help)) = OTHER_FILES.iter().find(|(begin, ..)| bytes.starts_with(begin)) {
        return Err(Mistake::new(format!("the file is {kind}")).help(*help));
    }
    let decoded = decode(bytes).map_err(|error| Mistake::new(error.to_string()).help(error.help()))?;
    let text = str::from_utf8(&decoded).map_err(|error| not_utf_8(&decoded, error.valid_up_to()))?;
    // The decoder replaces the half character at the end of a truncated file.
    if text.ends_with(char::REPLACEMENT_CHARACTER) && !bytes.ends_with(&decoded) {
        return Err(Mistake::new("the file contains invalid UTF-16").help("save it as UTF-8"));
    }
    // Line endings that were converted twice.
    Ok(text.replace("\r\r\n", "\r\n"))
}

fn not_utf_8(bytes: &[u8], valid_count: usize) -> Mistake {
    let line = 1 + bytes[..valid_count].iter().filter(|byte| **byte == b'\n').count();
    let byte = bytes[valid_count];
    let character = windows_1252(&bytes[valid_count..=valid_count]);
    let message = format!(
        "the file is not UTF-8: byte {byte:02X} in line {line} would be `{character}` in Windows-1252"
    );
    Mistake::new(message).help(
        "save it as UTF-8; if that character is correct, run `iconv -f WINDOWS-1252 -t UTF-8 FILE > NEW_FILE`",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn utf_16_of(text: &str, bytes: impl Fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn all_supported_encodings_and_line_endings_give_the_same_text() {
        let plain = "name = \"naïve 漢\"\nseed = 1\n";
        for bytes in [
            plain.as_bytes().to_vec(),
            utf_16_of(&format!("\u{feff}{plain}"), u16::to_le_bytes),
            utf_16_of(&format!("\u{feff}{plain}"), u16::to_be_bytes),
            format!("\u{feff}{plain}").into_bytes(),
            plain.replace('\n', "\r").into_bytes(),
        ] {
            assert_eq!(text(&bytes).as_deref(), Ok(plain));
        }
        assert_eq!(text(b"a = 1\r\r\nb = 2\r\r\n").as_deref(), Ok("a = 1\r\nb = 2\r\n"));
    }

    #[test]
    fn errors_name_the_file_type_or_encoding() {
        let message = |bytes: &[u8]| text(bytes).expect_err("decoding should fail").message().to_owned();
        assert_eq!(message(b"\x1f\x8b\x08"), "the file is compressed");
        assert_eq!(message(b"{\\rtf1\\ansi"), "the file is rich text (RTF)");
        assert_eq!(message(b"\xff\xfea"), "the file contains invalid UTF-16");
        assert_eq!(message(b"\xff\xfe\0\0a\0\0\0"), "the file is UTF-32");
        assert_eq!(message(b"a\0=\x001\0"), "the file is UTF-16 without a byte order mark");
        assert!(message(b"a = 1\nb = \"\x96\"").ends_with("byte 96 in line 2 would be `–` in Windows-1252"));
    }
}
