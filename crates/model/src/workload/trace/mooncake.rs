//! Reads the Mooncake request traces (FAST 2025), as published.
//!
//! ```text
//! {"timestamp": 0, "input_length": 6758, "output_length": 500, "hash_ids": [0, 1, 2]}
//! ```
//!
//! Each line is a JSON object. Keys may come in any order, and unknown keys are ignored. `timestamp` is in milliseconds
//! since the start, and the lengths are in tokens. `hash_ids` lists the 512-token blocks of the prompt; an ID
//! identifies a block together with its prefix. Source: kvcache-ai/Mooncake on GitHub, `FAST25-release/traces`, Apache
//! 2.0.
//!
//! Rows with the same list of blocks are the same problem. The problem ID is the kernel's digest of the block IDs in
//! order. The signature is their SimHash, so rows with a common prefix are similar.
//!
//! `input_length` counts the whole prompt, but a task only costs the tokens that are not cached. The reader therefore
//! subtracts the leading blocks that occurred in an earlier row. This models the shared prefix cache of the recorded
//! service. The cache is assumed to be unlimited, because the trace does not record evictions.
//!
//! Keys are compared as written, so a key with an escape sequence is not recognized.

mod blocks;
#[cfg(test)]
mod tests;
mod whole_number;

use std::fmt;
use std::iter;

use blocks::{BlockList, BlockSummary};
use ceiling_tables::{Lines, excerpt};
use serde::de::{DeserializeSeed, Deserializer, Error, IgnoredAny, MapAccess, Visitor};
use whole_number::WholeNumber;

use super::error::TraceDefect;
use super::format::{Fields, Origin, RowSyntax};
use super::number::{digits_of, whole};

/// The reader, with the blocks of the current row.
pub(super) struct Mooncake(Vec<u64>);

/// The numeric keys, each with its maximum value.
const NUMBERS: [(&str, u64); 3] =
    [("timestamp", u64::MAX), ("input_length", u32::MAX as u64), ("output_length", u32::MAX as u64)];
/// The key with the list of blocks.
const BLOCKS: &str = "hash_ids";

const NS_PER_MS: i128 = 1_000_000;

impl RowSyntax for Mooncake {
    const NAME: &'static str = "mooncake";
    const FIRST_LINE: &'static str =
        r#"{"timestamp": 0, "input_length": 6758, "output_length": 500, "hash_ids": [0, 1, 2]}"#;
    const ORIGIN: Origin = Origin::RunStart;

    fn matches_first_line(first_line: &str) -> bool {
        let has = |key: &str| first_line.contains(&format!("\"{key}\""));
        let is_object = first_line.trim_start().starts_with('{');
        is_object && has(BLOCKS) && NUMBERS.iter().all(|(key, _)| has(key))
    }

    fn open(lines: &mut Lines<'static>) -> Result<Option<Self>, TraceDefect> {
        lines.advance()?;
        let is_match = Self::matches_first_line(text(lines)?);
        lines.unread();
        Ok(is_match.then(|| Mooncake(Vec::new())))
    }

    fn read<'row>(
        &'row mut self,
        lines: &'row mut Lines<'static>,
    ) -> Result<Option<Fields<'row>>, TraceDefect> {
        if !lines.advance()? {
            return Ok(None);
        }
        let mut row = Row::new(text(lines)?, &mut self.0);
        let mut json = serde_json::Deserializer::from_str(row.line);
        match json.deserialize_map(&mut row).and_then(|()| json.end()) {
            Ok(()) => row.fields(lines.line()).map(Some),
            Err(error) => Err(match row.defect(&error) {
                // A last line without a line ending means that the file is truncated.
                TraceDefect::OpenObject { text } if !lines.is_terminated() => TraceDefect::ObjectCut { text },
                defect => defect,
            }),
        }
    }
}

/// The current line: JSON is always UTF-8.
fn text<'row>(lines: &'row Lines<'static>) -> Result<&'row str, TraceDefect> {
    lines.utf_8().map_err(|error| TraceDefect::NotUtf8 { byte: error.valid_up_to() + 1 })
}

/// The values of a row that have been read so far.
struct Row<'line> {
    line: &'line str,
    stamp: &'line str,
    /// In the order of [`NUMBERS`].
    numbers: [Option<u64>; 3],
    blocks: Option<BlockSummary>,
    /// The key whose value is being parsed, and the rest of the line from the start of that value.
    reading: Option<(&'static str, &'line str)>,
    block_ids: &'line mut Vec<u64>,
    /// The error, if the line is valid JSON but not a valid row.
    defect: Option<TraceDefect>,
}

impl<'line> Row<'line> {
    fn new(text: &'line str, block_ids: &'line mut Vec<u64>) -> Self {
        block_ids.clear();
        let numbers = [None; 3];
        Row { line: text, stamp: "", numbers, blocks: None, reading: None, block_ids, defect: None }
    }

    /// The values of the row, once its line is read.
    fn fields(self, line: u64) -> Result<Fields<'line>, TraceDefect> {
        let missing = |key| TraceDefect::MissingKey { key };
        let number = |index: usize| self.numbers[index].ok_or_else(|| missing(NUMBERS[index].0));
        let instant_ns = i128::from(number(0)?) * NS_PER_MS;
        let (input_length, output_length) = (number(1)?, number(2)?);
        let blocks = self.blocks.ok_or_else(|| missing(BLOCKS))?;
        // The casts are safe, because `read_value` checked the limits.
        let tokens = Some((input_length as u32, output_length as u32));
        let (problem, signature) = (Some(blocks.problem), Some(blocks.signature));
        Ok(Fields {
            line,
            stamp: self.stamp,
            instant_ns,
            tokens,
            work: None,
            problem,
            signature,
            blocks: self.block_ids,
        })
    }

    /// Reads the value of the key `name`, which is a slice of the line.
    fn read_value<A: MapAccess<'line>>(&mut self, name: &'line str, map: &mut A) -> Result<(), A::Error> {
        if let Some(index) = NUMBERS.iter().position(|(known, _)| *known == name) {
            let (known, max) = NUMBERS[index];
            let value = self.begin(known, name, self.numbers[index].is_some())?;
            let WholeNumber(number) = map.next_value()?;
            if number > max {
                return Err(A::Error::custom(known));
            }
            self.numbers[index] = Some(number);
            if index == 0 {
                self.stamp = first_digits(value);
            }
        } else if name == BLOCKS {
            self.begin(BLOCKS, name, self.blocks.is_some())?;
            let list = BlockList(self.block_ids);
            self.blocks = Some(map.next_value_seed(list)?);
            if self.block_ids.is_empty() {
                return Err(self.reject(TraceDefect::EmptyList { column: BLOCKS }));
            }
        } else {
            map.next_value::<IgnoredAny>()?;
        }
        self.reading = None;
        Ok(())
    }

    /// Finds the value of the key `written`, which is a slice of the line, and stores it for error messages.
    fn begin<E: Error>(
        &mut self,
        key: &'static str,
        written: &'line str,
        is_repeated: bool,
    ) -> Result<&'line str, E> {
        if is_repeated {
            return Err(self.reject(TraceDefect::RepeatedKey { key }));
        }
        let end = written.as_ptr().addr() - self.line.as_ptr().addr() + written.len();
        // Skips the closing quote of the key; the value may begin with a quote of its own.
        let value = self.line[end + 1..].trim_start_matches([':', ' ', '\t']);
        self.reading = Some((key, value));
        Ok(value)
    }

    /// Stops reading because of `defect`.
    fn reject<E: Error>(&mut self, defect: TraceDefect) -> E {
        self.defect = Some(defect);
        E::custom("rejected")
    }

    /// Converts an error of the JSON parser.
    fn defect(self, error: &serde_json::Error) -> TraceDefect {
        if let Some(defect) = self.defect {
            return defect;
        }
        if error.is_eof() {
            return TraceDefect::OpenObject { text: tail(self.line) };
        }
        let in_value = self.reading.and_then(|(key, value)| value_defect(key, value, self.block_ids.len()));
        in_value.unwrap_or_else(|| {
            let byte = error.column().clamp(1, self.line.len());
            let text = excerpt(&self.line[self.line.floor_char_boundary(byte - 1)..]);
            TraceDefect::BrokenJson { byte, text }
        })
    }
}

/// Diagnoses the value of `key`, which is at the start of `value`. For a list, checks the element at index
/// `block_count`. Returns `None` if the value is valid and the error comes after it.
fn value_defect(key: &'static str, value: &str, block_count: usize) -> Option<TraceDefect> {
    let Some((_, max)) = NUMBERS.iter().find(|(known, _)| *known == key) else {
        let Some(list) = value.strip_prefix('[') else {
            let wanted = "a list of block numbers such as [0, 1, 2]";
            return Some(TraceDefect::BrokenField { column: key, text: excerpt(scalar(value)), wanted });
        };
        let (start, _) = iter::once((0, "")).chain(list.match_indices(',')).nth(block_count)?;
        let element = list[start..].trim_start_matches([',', ' ', '\t']);
        return whole(key, &digits_of(scalar(element)), u64::MAX).err();
    };
    whole(key, &digits_of(scalar(value)), *max).err()
}

/// The first value in `text`: a string with its quotes, a list or object up to the end of the line, anything else up to
/// the next separator.
fn scalar(text: &str) -> &str {
    let end = match text.as_bytes().first() {
        Some(b'"') => text[1..].find('"').map_or(text.len(), |end| end + 2),
        Some(b'[' | b'{') => text.len(),
        _ => text.find([',', ']', '}', ' ', '\t']).unwrap_or(text.len()),
    };
    &text[..end]
}

/// The digits that `text` begins with.
fn first_digits(text: &str) -> &str {
    &text[..text.bytes().take_while(u8::is_ascii_digit).count()]
}

/// The last characters of a line.
fn tail(line: &str) -> String {
    const BYTES_MAX: usize = 40;
    excerpt(&line[line.ceil_char_boundary(line.len().saturating_sub(BYTES_MAX))..])
}

impl<'line> Visitor<'line> for &mut Row<'line> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'line>>(self, mut map: A) -> Result<(), A::Error> {
        while let Some(Key(name)) = map.next_key_seed(Key(None))? {
            // A key with escapes is treated as unknown.
            self.read_value(name.unwrap_or_default(), &mut map)?;
        }
        Ok(())
    }
}

/// A key as a slice of the line; `None` if it has escapes, since it must then be copied.
struct Key<'line>(Option<&'line str>);

impl<'line> DeserializeSeed<'line> for Key<'line> {
    type Value = Self;

    fn deserialize<D: Deserializer<'line>>(self, deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_str(self)
    }
}

impl<'line> Visitor<'line> for Key<'line> {
    type Value = Self;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a key")
    }

    fn visit_borrowed_str<E>(self, key: &'line str) -> Result<Self, E> {
        Ok(Key(Some(key)))
    }

    fn visit_str<E>(self, _key: &str) -> Result<Self, E> {
        Ok(Key(None))
    }
}
