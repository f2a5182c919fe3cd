//! Keeps Markdown reports within a size limit.

use ceiling_numbers::counted;

/// An upper bound on the size of the line that counts omitted lines.
const OMISSION_NOTE_BYTES: usize = 60;

/// Joins as many lines as fit in `available_bytes`, and appends the number of omitted lines.
pub(super) fn truncated(lines: &[String], available_bytes: usize, noun: &str) -> String {
    if lines.iter().map(String::len).sum::<usize>() <= available_bytes {
        return lines.concat();
    }
    let mut text = String::new();
    let available_bytes = available_bytes.saturating_sub(OMISSION_NOTE_BYTES);
    let fits = |text: &String, line: &&String| text.len() + line.len() <= available_bytes;
    let mut remaining = lines.iter();
    while let Some(line) = remaining.next() {
        if !fits(&text, &line) {
            text += &format!("\n{} omitted to fit the size limit\n", counted(remaining.len() + 1, noun));
            break;
        }
        text += line;
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_that_do_not_fit_are_counted() {
        let lines: Vec<String> = (0..100).map(|index| format!("| {index:>8} |\n")).collect();
        assert_eq!(truncated(&lines, 1300, "change").lines().count(), 100);
        let text = truncated(&lines, 500, "change");
        // Each line takes 13 bytes, so 33 lines fit in addition to the note on omitted lines.
        assert!(
            text.len() <= 500 && text.ends_with("\n\n67 changes omitted to fit the size limit\n"),
            "{text}"
        );
    }
}
