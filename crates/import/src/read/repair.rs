//! Repairs what programs write although JSON forbids it, so that only the invalid value is lost.

use serde_json::Value;

/// Parses JSON, and repairs it if that is necessary.
pub(crate) fn json_of(text: &[u8]) -> serde_json::Result<Value> {
    let of_repaired = |error| repaired_json(text).map_or(Err(error), |text| serde_json::from_slice(&text));
    serde_json::from_slice(text).or_else(of_repaired)
}

/// Replaces half a character with U+FFFD, and `NaN` and infinite numbers with `null`. Returns `None` if there are none.
pub fn repaired_json(bytes: &[u8]) -> Option<Vec<u8>> {
    let text = String::from_utf8_lossy(bytes);
    let mut rest = text.as_bytes();
    let mut repaired = Vec::with_capacity(text.len());
    let mut is_quoted = false;
    while let Some(first) = rest.first() {
        let unit = |at: usize| {
            let digits = rest.get(at..at + 6)?.strip_prefix(b"\\u")?;
            u16::from_str_radix(std::str::from_utf8(digits).ok()?, 16).ok()
        };
        let (length, replacement) = match first {
            b'\\' => match (unit(0), unit(6)) {
                (Some(0xd800..0xdc00), Some(0xdc00..0xe000)) => (12, None),
                (Some(0xd800..0xe000), _) => (6, Some("\\ufffd")),
                _ => (rest.len().min(2), None),
            },
            _ if is_quoted => (1, None),
            _ => {
                let word =
                    rest.split(|byte| !byte.is_ascii_alphanumeric() && !b"+-.".contains(byte)).next()?;
                let number = std::str::from_utf8(word).ok()?.parse::<f64>();
                (word.len().max(1), number.is_ok_and(|number| !number.is_finite()).then_some("null"))
            }
        };
        is_quoted ^= *first == b'"';
        repaired.extend_from_slice(replacement.map_or(&rest[..length], str::as_bytes));
        rest = &rest[length..];
    }
    (repaired != bytes).then_some(repaired)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_invalid_values_change() {
        let valid = r#""NaN \\ud83d \ud83d\ude00 \"", -1.5e3, true"#;
        assert_eq!(repaired_json(valid.as_bytes()), None);
        let repaired =
            repaired_json(format!(r#"[{valid},NaN,-Infinity,1e999,"\ud83d","\ude00a"]"#).as_bytes());
        assert_eq!(repaired, Some(format!(r#"[{valid},null,null,null,"\ufffd","\ufffda"]"#).into_bytes()));
    }
}
