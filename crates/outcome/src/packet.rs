//! The outcome packet: an agent's report on one solved problem, in at most 512 bytes.
//!
//! A packet is validated and encoded once, on creation, and is immutable. Clones share one allocation.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use super::adjustment::{Adjustment, AdjustmentRef};
use super::context_hash::ContextHash;
use super::encoding::encoding_with;
use super::policy::Outcome;
use super::record::Record;
use super::signature::{Signature, sha256_prefix};

/// An agent's report on one solved problem. Cheap to clone.
#[derive(Clone, Debug)]
pub struct OutcomePacket {
    content: Arc<Content>,
    /// The reuse counts, if any reuse has been reported.
    reuses: Option<Arc<Reuses>>,
}

/// The reuse counts of a packet.
#[derive(Debug)]
struct Reuses {
    record: Record,
    /// The packet's encoding including the counts, computed on first use. The counts are omitted if they do not fit.
    encoding: OnceLock<Box<[u8]>>,
}

#[derive(Debug, PartialEq)]
struct Content {
    number: u64,
    agent: String,
    context: ContextHash,
    signature: Signature,
    summary: String,
    confidence: f64,
    emitted_at_ns: u64,
    time_to_live_ns: Option<u64>,
    adjustments: BTreeMap<String, Adjustment>,
    encoding: Box<[u8]>,
}

/// The borrowed fields of a packet. Pass them to [`OutcomePacket::from_parts`], or encode them without allocating by
/// calling [`Self::encode_into`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PacketParts<'parts> {
    /// The name of the emitting agent. Must not be empty.
    pub agent: &'parts str,
    /// The exact hash of the problem's context.
    pub context: ContextHash,
    /// The similarity signature of the problem.
    pub signature: Signature,
    /// A description of the solution and its result.
    pub summary: &'parts str,
    /// The agent's confidence in the outcome, from 0 to 1.
    pub confidence: f64,
    /// The emission time in nanoseconds, on a clock that all readers share.
    pub emitted_at_ns: u64,
    /// The packet's lifetime in nanoseconds. With `None`, only the reader's policy limits it.
    pub time_to_live_ns: Option<u64>,
    /// The recommended settings, in any order. Names must be unique.
    pub adjustments: &'parts [(&'parts str, AdjustmentRef<'parts>)],
}

/// An error from validating the fields of a packet.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum PacketError {
    /// The encoding exceeds the maximum packet size.
    #[error("the packet needs {bytes} bytes, but the maximum is {bytes_max}")]
    TooLong {
        /// The size of the encoding.
        bytes: usize,
        /// The maximum packet size.
        bytes_max: usize,
    },
    /// The agent name is empty.
    #[error("the agent name is empty")]
    NoAgent,
    /// The confidence is not a number.
    #[error("the confidence is not a number")]
    ConfidenceNotANumber,
    /// The confidence is below 0 or above 1.
    #[error("the confidence must be from 0 to 1, but is {confidence}")]
    ConfidenceOutOfRange {
        /// The given confidence.
        confidence: f64,
    },
    /// An adjustment is infinite or not a number.
    #[error("the adjustment `{name}` is not a finite number")]
    AdjustmentNotFinite {
        /// The name of the adjustment.
        name: String,
    },
    /// Two adjustments have the same name.
    #[error("duplicate adjustment `{name}`")]
    AdjustmentTwice {
        /// The duplicate name.
        name: String,
    },
}

impl OutcomePacket {
    /// The maximum size of an encoded packet, in bytes.
    pub const BYTES_MAX: usize = 512;

    /// Validates `parts` and creates a packet.
    ///
    /// # Errors
    ///
    /// Returns an error if the encoding exceeds [`Self::BYTES_MAX`] bytes, the agent name is empty, the confidence is
    /// not from 0 to 1, or an adjustment has a duplicate name or a non-finite value.
    pub fn from_parts(parts: &PacketParts<'_>) -> Result<Self, PacketError> {
        let mut encoding = Vec::with_capacity(Self::BYTES_MAX);
        parts.encode_into(&mut encoding)?;
        let adjustments = parts.adjustments.iter();
        let owned = |(name, value): &(&str, AdjustmentRef<'_>)| ((*name).to_owned(), (*value).into());
        let content = Content {
            number: sha256_prefix(&encoding),
            agent: parts.agent.to_owned(),
            context: parts.context,
            signature: parts.signature,
            summary: parts.summary.to_owned(),
            confidence: parts.confidence,
            emitted_at_ns: parts.emitted_at_ns,
            time_to_live_ns: parts.time_to_live_ns,
            adjustments: adjustments.map(owned).collect(),
            encoding: encoding.into(),
        };
        Ok(OutcomePacket { content: Arc::new(content), reuses: None })
    }

    /// Returns a copy of the packet with these reuse counts. The copy has the same number.
    #[must_use]
    pub fn with_record(&self, record: Record) -> Self {
        let reuses = || Arc::new(Reuses { record, encoding: OnceLock::new() });
        OutcomePacket { content: Arc::clone(&self.content), reuses: (!record.is_empty()).then(reuses) }
    }

    /// The bytes to transmit: at most [`Self::BYTES_MAX`] bytes of CBOR, which [`Self::decode`] reads. They include the
    /// reuse counts if those fit.
    pub fn encoding(&self) -> &[u8] {
        let own = &self.content.encoding;
        let Some(Reuses { record, encoding }) = self.reuses.as_deref() else { return own };
        encoding.get_or_init(|| encoding_with(own, *record).unwrap_or_else(|| own.clone()))
    }

    /// The name of the emitting agent.
    pub fn agent(&self) -> &str {
        &self.content.agent
    }

    /// The exact hash of the problem's context.
    pub fn context(&self) -> ContextHash {
        self.content.context
    }

    /// A description of the solution and its result.
    pub fn summary(&self) -> &str {
        &self.content.summary
    }

    /// The recommended settings, by name.
    pub fn adjustments(&self) -> &BTreeMap<String, Adjustment> {
        &self.content.adjustments
    }
}

impl Outcome for OutcomePacket {
    /// The first 8 bytes of the SHA-256 of the encoding without the reuse counts, so all copies have the same number.
    fn number(&self) -> u64 {
        self.content.number
    }

    fn signature(&self) -> Signature {
        self.content.signature
    }

    fn confidence(&self) -> f64 {
        self.content.confidence
    }

    fn emitted_at_ns(&self) -> u64 {
        self.content.emitted_at_ns
    }

    fn time_to_live_ns(&self) -> Option<u64> {
        self.content.time_to_live_ns
    }

    fn record(&self) -> Record {
        self.reuses.as_ref().map_or_else(Record::default, |reuses| reuses.record)
    }

    fn recording(self, record: Record) -> Self {
        self.with_record(record)
    }
}

impl PartialEq for OutcomePacket {
    fn eq(&self, other: &Self) -> bool {
        self.content == other.content && self.record() == other.record()
    }
}

/// Validates the agent of an outcome, and its confidence.
pub(crate) fn check_author(agent: &str, confidence: f64) -> Result<(), PacketError> {
    match confidence {
        _ if agent.is_empty() => Err(PacketError::NoAgent),
        _ if confidence.is_nan() => Err(PacketError::ConfidenceNotANumber),
        0.0..=1.0 => Ok(()),
        _ => Err(PacketError::ConfidenceOutOfRange { confidence }),
    }
}

impl PacketParts<'_> {
    /// Validates the fields. The size and duplicate adjustments are checked during encoding.
    pub(super) fn check(&self) -> Result<(), PacketError> {
        check_author(self.agent, self.confidence)?;
        match self.adjustments.iter().find(|(_, value)| !is_finite(*value)) {
            Some((name, _)) => Err(PacketError::AdjustmentNotFinite { name: (*name).to_owned() }),
            None => Ok(()),
        }
    }
}

fn is_finite(value: AdjustmentRef<'_>) -> bool {
    !matches!(value, AdjustmentRef::Number(number) if !number.is_finite())
}
