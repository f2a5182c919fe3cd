//! The bytes of saved routers and of messages. A message is a saved router with one outcome.
//!
//! ```text
//! "CEILVECT", version: u32, total length: u64, model: text, dimension: u64, count: u64, outcome…,
//!     SHA-256 of all earlier bytes
//! outcome:    scope: text, key: text, agent: text, summary: text, confidence: f64, emitted at (ns): u64,
//!             time to live (ns): u64, worked: u16, failed: u16, highest failed cosine: f64,
//!             count: u64, adjustment…, vector: f32…
//! adjustment: name: text, then 0: u8 and f64, or 1: u8 and text, or 2: u8 and u8
//! text:       length: u64, UTF-8
//! ```
//!
//! Numbers are little-endian. The largest `u64` stands for no time to live. The bits that select candidates are not
//! stored, so they can change between releases.

use std::collections::BTreeMap;
use std::sync::Arc;

use sha2::{Digest, Sha256};

use super::error::RouterError;
use super::outcome::{Content, Feedback, Solution, VectorOutcome};
use super::router::VectorRouter;
use super::unit;
use crate::adjustment::Adjustment;
use crate::packet::OutcomePacket;
use crate::record::Record;

const MAGIC: &[u8] = b"CEILVECT";
const VERSION: u32 = 1;
const LENGTH_POSITION: usize = MAGIC.len() + size_of::<u32>();
const HEADER_BYTES: usize = LENGTH_POSITION + size_of::<u64>();
const CHECKSUM_BYTES: usize = 32;

const NUMBER: u8 = 0;
const TEXT: u8 = 1;
const FLAG: u8 = 2;

/// Encodes outcomes whose vectors have the same dimension.
pub(super) fn encode(model: &str, outcomes: &[VectorOutcome]) -> Vec<u8> {
    let mut bytes = MAGIC.to_vec();
    bytes.extend(VERSION.to_le_bytes());
    bytes.resize(HEADER_BYTES, 0);
    write_text(model, &mut bytes);
    write_count(outcomes.first().map_or(0, |outcome| outcome.vector().len()), &mut bytes);
    write_count(outcomes.len(), &mut bytes);
    for outcome in outcomes {
        write_outcome(outcome, &mut bytes);
    }
    let length = (bytes.len() + CHECKSUM_BYTES) as u64;
    bytes[LENGTH_POSITION..HEADER_BYTES].copy_from_slice(&length.to_le_bytes());
    let checksum = Sha256::digest(&bytes);
    bytes.extend_from_slice(&checksum);
    bytes
}

fn write_outcome(outcome: &VectorOutcome, bytes: &mut Vec<u8>) {
    let solution = outcome.solution();
    for text in [outcome.scope(), outcome.key(), &solution.agent, &solution.summary] {
        write_text(text, bytes);
    }
    bytes.extend(solution.confidence.to_le_bytes());
    bytes.extend(outcome.emitted_at_ns().to_le_bytes());
    bytes.extend(solution.time_to_live_ns.unwrap_or(u64::MAX).to_le_bytes());
    bytes.extend(outcome.record().worked().to_le_bytes());
    bytes.extend(outcome.record().failed().to_le_bytes());
    bytes.extend(outcome.feedback.failed_cosine.to_le_bytes());
    write_count(solution.adjustments.len(), bytes);
    for (name, value) in &solution.adjustments {
        write_text(name, bytes);
        match value {
            Adjustment::Number(number) => {
                bytes.push(NUMBER);
                bytes.extend(number.to_le_bytes());
            }
            Adjustment::Text(text) => {
                bytes.push(TEXT);
                write_text(text, bytes);
            }
            Adjustment::Flag(is_set) => bytes.extend([FLAG, u8::from(*is_set)]),
        }
    }
    bytes.extend(outcome.vector().iter().flat_map(|number| number.to_le_bytes()));
}

fn write_text(text: &str, bytes: &mut Vec<u8>) {
    write_count(text.len(), bytes);
    bytes.extend_from_slice(text.as_bytes());
}

fn write_count(count: usize, bytes: &mut Vec<u8>) {
    bytes.extend((count as u64).to_le_bytes());
}

/// Decodes and validates the outcomes of `model`. Allocates memory only in proportion to the length of the input.
pub(super) fn decode(model: &Arc<str>, bytes: &[u8]) -> Result<Vec<VectorOutcome>, RouterError> {
    let mut reader = Reader(checked_body(bytes)?);
    let found = reader.text().ok_or(RouterError::Corrupted)?;
    if found != &**model {
        return Err(RouterError::OtherModel { expected: model.to_string(), found: found.to_owned() });
    }
    reader.outcomes(model).ok_or(RouterError::Corrupted)
}

/// Verifies the header and the checksum, and returns the bytes between them.
fn checked_body(bytes: &[u8]) -> Result<&[u8], RouterError> {
    if !bytes.starts_with(MAGIC) && !MAGIC.starts_with(bytes) {
        let is_packet = OutcomePacket::decode(bytes).is_ok();
        return Err(if is_packet { RouterError::PacketWithoutVector } else { RouterError::UnknownFormat });
    }
    let truncated = || RouterError::Truncated(bytes.len());
    let mut header = Reader(bytes.get(MAGIC.len()..).ok_or_else(truncated)?);
    let version = u32::from_le_bytes(header.array().ok_or_else(truncated)?);
    if version != VERSION {
        return Err(RouterError::UnknownVersion(version));
    }
    let length = u64::from_le_bytes(header.array().ok_or_else(truncated)?);
    if (bytes.len() as u64) < length {
        return Err(truncated());
    }
    let (content, checksum) = bytes.split_last_chunk::<CHECKSUM_BYTES>().ok_or(RouterError::Corrupted)?;
    let is_intact = Sha256::digest(content)[..] == checksum[..];
    content.get(HEADER_BYTES..).filter(|_| is_intact).ok_or(RouterError::Corrupted)
}

/// The bytes that are still to be read. Each method returns `None` if they end early or are invalid.
struct Reader<'bytes>(&'bytes [u8]);

impl<'bytes> Reader<'bytes> {
    fn outcomes(&mut self, model: &Arc<str>) -> Option<Vec<VectorOutcome>> {
        let dimension = self.count().filter(|dimension| *dimension <= VectorRouter::DIMENSION_MAX)?;
        let outcomes = (0..self.count()?).map(|_| self.outcome(model, dimension)).collect::<Option<_>>()?;
        self.0.is_empty().then_some(outcomes)
    }

    fn outcome(&mut self, model: &Arc<str>, dimension: usize) -> Option<VectorOutcome> {
        let (scope, key) = (self.text()?.into(), self.text()?.into());
        let mut solution = Solution::new(self.text()?, self.text()?, f64::from_le_bytes(self.array()?));
        let emitted_at_ns = u64::from_le_bytes(self.array()?);
        solution.time_to_live_ns = Some(u64::from_le_bytes(self.array()?)).filter(|limit| *limit != u64::MAX);
        let record = Record::new(u16::from_le_bytes(self.array()?), u16::from_le_bytes(self.array()?));
        let failed_cosine = Some(f64::from_le_bytes(self.array()?)).filter(|cosine| *cosine <= 1.0)?;
        solution.adjustments = self.adjustments()?;
        solution.check().ok()?;
        let vector = self.unit_vector(dimension)?;
        let content = Content { model: Arc::clone(model), scope, key, vector, solution, emitted_at_ns };
        Some(VectorOutcome { content: Arc::new(content), feedback: Feedback { record, failed_cosine } })
    }

    fn adjustments(&mut self) -> Option<BTreeMap<String, Adjustment>> {
        (0..self.count()?).map(|_| Some((self.text()?.to_owned(), self.adjustment()?))).collect()
    }

    fn adjustment(&mut self) -> Option<Adjustment> {
        match self.array()? {
            [NUMBER] => Some(Adjustment::Number(f64::from_le_bytes(self.array()?))),
            [TEXT] => Some(Adjustment::Text(self.text()?.to_owned())),
            [FLAG] => Some(Adjustment::Flag(self.array()? != [0])),
            _ => None,
        }
    }

    /// The vector is not scaled again, so that all routers compute the same cosines.
    fn unit_vector(&mut self, dimension: usize) -> Option<Box<[f32]>> {
        let (numbers, _) = self.0.split_off(..dimension * size_of::<f32>())?.as_chunks();
        let vector: Box<[f32]> = numbers.iter().copied().map(f32::from_le_bytes).collect();
        ((unit::length(&vector) - 1.0).abs() < 1e-5).then_some(vector)
    }

    fn text(&mut self) -> Option<&'bytes str> {
        let length = self.count()?;
        str::from_utf8(self.0.split_off(..length)?).ok()
    }

    fn count(&mut self) -> Option<usize> {
        u64::from_le_bytes(self.array()?).try_into().ok()
    }

    fn array<const LENGTH: usize>(&mut self) -> Option<[u8; LENGTH]> {
        self.0.split_off(..LENGTH)?.try_into().ok()
    }
}
