//! Encoding: from the bytes of a file to text, however an editor saved it, or why they are none.
//!
//! What marks itself is read: UTF-8 and UTF-16, and line ends of every system. In an older encoding the same byte is
//! another letter in every country, so nobody but the user can tell what is meant.

use ceiling_tables::internal::utf_16;

use super::mistake::Mistake;

/// What begins like one of these is no text.
const OTHER_FILES: [(&[u8], &str, &str); 4] = [
    (b"PK\x03\x04", "a document of an office program, or an archive", "save it as plain text"),
    (b"\x1f\x8b", "compressed", "unpack it first: `gunzip FILE`"),
    (b"%PDF", "a PDF", "save it as plain text"),
    (b"{\\rtf", "rich text (RTF)", "save it as plain text"),
];

/// The letters of the bytes 80 to 9F in Windows-1252; later ones are those of Unicode.
const WINDOWS_1252: &str = "€�‚ƒ„…†‡ˆ‰Š‹Œ�Ž��‘’“”•–—˜™š›œ�žŸ";

/// The text that a file's bytes are.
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
            return Err(Mistake::new("the file is UTF-16, and damaged").help("save it again, as UTF-8"));
        }
        None => String::from_utf8(bytes).map_err(|error| not_utf_8(error.as_bytes()))?,
    };
    Ok(with_line_ends(text))
}

fn not_utf_8(bytes: &[u8]) -> Mistake {
    let valid_count = std::str::from_utf8(bytes).map_or_else(|error| error.valid_up_to(), str::len);
    let line = 1 + bytes[..valid_count].iter().filter(|byte| **byte == b'\n').count();
    let byte = bytes.get(valid_count).copied().unwrap_or_default();
    let letter = match byte {
        0x80..=0x9f => WINDOWS_1252.chars().nth(usize::from(byte - 0x80)).unwrap_or('\u{fffd}'),
        _ => char::from(byte),
    };
    let message =
        format!("the file is not UTF-8: byte {byte:02X} in line {line} would be `{letter}` in Windows-1252");
    Mistake::new(message).help(
        "save it as UTF-8; if that letter is right, `iconv -f WINDOWS-1252 -t UTF-8 FILE > NEW_FILE` does it",
    )
}

/// Lines end as on Unix or Windows; those of old Macs, and ends that were converted twice, become such.
fn with_line_ends(text: String) -> String {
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
    fn a_text_is_the_same_however_it_is_saved() {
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
    fn what_is_no_text_is_named() {
        let told = |bytes: &[u8]| text(bytes.to_vec()).expect_err("it is no text").message().to_owned();
        assert_eq!(told(b"\x1f\x8b\x08"), "the file is compressed");
        assert_eq!(told(b"{\\rtf1\\ansi"), "the file is rich text (RTF)");
        assert_eq!(told(b"\xff\xfea"), "the file is UTF-16, and damaged");
        assert!(told(b"a = 1\nb = \"\x96\"").ends_with("byte 96 in line 2 would be `–` in Windows-1252"));
    }
}
