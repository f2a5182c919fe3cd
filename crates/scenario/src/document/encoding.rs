//! Converts the bytes of a scenario file to text.
//!
//! UTF-8, UTF-16 and all common line endings are detected and accepted. Legacy code pages are rejected, because the
//! bytes do not identify the code page and a guess could change the text.

use ceiling_tables::utf_16;

use super::error::Mistake;

/// Magic numbers of files that are not plain text, each with a description and a hint.
const OTHER_FILES: [(&[u8], &str, &str); 4] = [
    (b"PK\x03\x04", "an office document or a ZIP archive", "save it as plain text"),
    (b"\x1f\x8b", "compressed", "decompress it first: `gunzip FILE`"),
    (b"%PDF", "a PDF", "save it as plain text"),
    (b"{\\rtf", "rich text (RTF)", "save it as plain text"),
];

/// The characters for bytes 0x80 to 0x9F in Windows-1252. Higher bytes equal their Unicode code points.
const WINDOWS_1252: &str = "€�‚ƒ„…†‡ˆ‰Š‹Œ�Ž��‘’“”•–—˜™š›œ�žŸ";

/// Decodes a file's bytes and normalizes its line endings.
pub(super) fn text(bytes: Vec<u8>) -> Result<String, Mistake> {
    if let Some((_, kind, help)) = OTHER_FILES.iter().find(|(begin, ..)| bytes.starts_with(begin)) {
        return Err(Mistake::new(format!("the file is {kind}")).help(*help));
    }
    if matches!(bytes[..], [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..]) {
        return Err(Mistake::new("the file is UTF-32").help("save it as UTF-8"));
    }
    let text = match utf_16(&bytes).map(|encoding| encoding.decode_with_bom_removal(&bytes)) {
        Some((text, false)) => text.into_owned(),
        Some(_) => {
            return Err(Mistake::new("the file contains invalid UTF-16").help("save it as UTF-8"));
        }
        None => String::from_utf8(bytes).map_err(|error| not_utf_8(error.as_bytes()))?,
    };
    Ok(normalize_line_endings(text))
}

fn not_utf_8(bytes: &[u8]) -> Mistake {
    let valid_count = std::str::from_utf8(bytes).map_or_else(|error| error.valid_up_to(), str::len);
    let line = 1 + bytes[..valid_count].iter().filter(|byte| **byte == b'\n').count();
    let byte = bytes.get(valid_count).copied().unwrap_or_default();
    let character = match byte {
        0x80..=0x9f => WINDOWS_1252.chars().nth(usize::from(byte - 0x80)).unwrap_or('\u{fffd}'),
        _ => char::from(byte),
    };
    let message = format!(
        "the file is not UTF-8: byte {byte:02X} in line {line} would be `{character}` in Windows-1252"
    );
    Mistake::new(message).help(
        "save it as UTF-8; if that character is correct, run `iconv -f WINDOWS-1252 -t UTF-8 FILE > NEW_FILE`",
    )
}

/// Converts classic Mac line endings (CR) to LF, and doubly converted ones (CR CR LF) to CRLF.
fn normalize_line_endings(text: String) -> String {
    if !text.contains('\r') {
        text
    } else if !text.contains('\n') {
        text.replace('\r', "\n")
    } else if text.contains("\r\r\n") {
        text.replace("\r\r\n", "\r\n")
    } else {
        text
    }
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
            utf_16_of(plain, u16::to_le_bytes),
            utf_16_of(plain, u16::to_be_bytes),
            plain.replace('\n', "\r").into_bytes(),
        ] {
            assert_eq!(text(bytes).as_deref(), Ok(plain));
        }
        assert_eq!(text(b"a = 1\r\r\nb = 2\r\r\n".to_vec()).as_deref(), Ok("a = 1\r\nb = 2\r\n"));
    }

    #[test]
    fn errors_name_the_file_type_or_encoding() {
        let message =
            |bytes: &[u8]| text(bytes.to_vec()).expect_err("decoding should fail").message().to_owned();
        assert_eq!(message(b"\x1f\x8b\x08"), "the file is compressed");
        assert_eq!(message(b"{\\rtf1\\ansi"), "the file is rich text (RTF)");
        assert_eq!(message(b"\xff\xfea"), "the file contains invalid UTF-16");
        assert!(message(b"a = 1\nb = \"\x96\"").ends_with("byte 96 in line 2 would be `–` in Windows-1252"));
    }
}
