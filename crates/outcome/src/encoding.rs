//! Encodes and decodes packets as canonical CBOR (RFC 8949), so that equal packets have equal bytes.
//!
//! ```text
//! { 0: agent, 1: context hash, 2: signature, 3: summary, 4: confidence, 5: emitted at (ns),
//!   6: time to live (ns), optional, 7: { name: number, text or flag, … }, optional,
//!   8: [ successful reuses, failed reuses ], optional }
//! ```
//!
//! Fields 0 to 7 never change, and the hash of their encoding identifies the packet.
//!
//! Lengths are definite, integers use their shortest form, and names are sorted by their encoded bytes (RFC 8949,
//! 4.2.1: shorter names first). Floats always take 64 bits, and zero has no sign. Any other encoding is rejected, as is
//! an unknown key, because duplicates are detected by their bytes.

use std::convert::Infallible;

use minicbor::data::Type;
use minicbor::encode::{Error, Write};
use minicbor::{Decoder, Encoder};

use super::adjustment::AdjustmentRef;
use super::context_hash::ContextHash;
use super::packet::{OutcomePacket, PacketError, PacketParts};
use super::record::Record;
use super::signature::Signature;

/// An error from decoding a packet.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum DecodeError {
    /// The input exceeds the maximum packet size.
    #[error("the input has {bytes} bytes, but a packet has at most {bytes_max}")]
    TooLong {
        /// The length of the input.
        bytes: usize,
        /// The maximum packet size.
        bytes_max: usize,
    },
    /// The input ends early, or a field has an unexpected key or type.
    #[error("missing or invalid packet field at byte {position}")]
    NoPart {
        /// The zero-based byte offset.
        position: usize,
    },
    /// The input is not the canonical encoding of its packet. For example, it has trailing bytes, unsorted names or
    /// overlong integers.
    #[error("the packet is not canonically encoded")]
    NotCanonical,
    /// The input is well formed, but its fields fail validation.
    #[error(transparent)]
    Refused(#[from] PacketError),
}

const AGENT: u8 = 0;
const CONTEXT: u8 = 1;
const SIGNATURE: u8 = 2;
const SUMMARY: u8 = 3;
const CONFIDENCE: u8 = 4;
const EMITTED_AT: u8 = 5;
const TIME_TO_LIVE: u8 = 6;
const ADJUSTMENTS: u8 = 7;
const RECORD: u8 = 8;
/// Number of required fields.
const REQUIRED_FIELD_COUNT: u64 = 6;
/// An upper bound on the adjustments in a packet, since each takes at least two bytes.
const ADJUSTMENT_COUNT_MAX: usize = OutcomePacket::BYTES_MAX / 2;

impl PacketParts<'_> {
    /// Replaces the contents of `buffer` with the packet's encoding, and returns its length. Does not grow a buffer
    /// whose capacity is at least [`OutcomePacket::BYTES_MAX`].
    ///
    /// # Errors
    ///
    /// Returns the same errors as [`OutcomePacket::from_parts`], and leaves the buffer empty.
    pub fn encode_into(&self, buffer: &mut Vec<u8>) -> Result<usize, PacketError> {
        buffer.clear();
        self.check()?;
        let order = AdjustmentOrder::of(self.adjustments)?;
        let mut encoder = Encoder::new(Bounded { buffer, bytes: 0 });
        let written = self.write(&order, &mut encoder);
        written.expect("writing to a buffer cannot fail");
        let Bounded { buffer, bytes } = encoder.into_writer();
        if bytes > OutcomePacket::BYTES_MAX {
            buffer.clear();
            return Err(PacketError::TooLong { bytes, bytes_max: OutcomePacket::BYTES_MAX });
        }
        Ok(bytes)
    }

    fn write<W: Write>(
        &self,
        order: &AdjustmentOrder,
        encoder: &mut Encoder<W>,
    ) -> Result<(), Error<W::Error>> {
        let optional_count =
            u64::from(self.time_to_live_ns.is_some()) + u64::from(!self.adjustments.is_empty());
        encoder.map(REQUIRED_FIELD_COUNT + optional_count)?;
        encoder.u8(AGENT)?.str(self.agent)?;
        encoder.u8(CONTEXT)?.u64(self.context.bits())?;
        encoder.u8(SIGNATURE)?.u64(self.signature.bits())?;
        encoder.u8(SUMMARY)?.str(self.summary)?;
        encoder.u8(CONFIDENCE)?.f64(unsigned_zero(self.confidence))?;
        encoder.u8(EMITTED_AT)?.u64(self.emitted_at_ns)?;
        if let Some(time_to_live_ns) = self.time_to_live_ns {
            encoder.u8(TIME_TO_LIVE)?.u64(time_to_live_ns)?;
        }
        if !self.adjustments.is_empty() {
            encoder.u8(ADJUSTMENTS)?.map(self.adjustments.len() as u64)?;
            for index in 0..self.adjustments.len() {
                let (name, value) = self.adjustments[order.at(index)];
                write_adjustment(name, value, encoder)?;
            }
        }
        Ok(())
    }
}

/// Appends reuse counts to a packet's encoding. Returns `None` if the result exceeds the maximum packet size.
pub(super) fn encoding_with(encoding: &[u8], record: Record) -> Option<Box<[u8]>> {
    let mut buffer = encoding.to_vec();
    // The first byte is the map header. It holds the field count directly, since that is below 24.
    *buffer.first_mut()? += 1;
    let mut encoder = Encoder::new(Bounded { bytes: buffer.len(), buffer: &mut buffer });
    let written = write_record(record, &mut encoder);
    written.expect("writing to a buffer cannot fail");
    let bytes = encoder.into_writer().bytes;
    (bytes <= OutcomePacket::BYTES_MAX).then(|| buffer.into())
}

fn write_record<W: Write>(record: Record, encoder: &mut Encoder<W>) -> Result<(), Error<W::Error>> {
    encoder.u8(RECORD)?.array(2)?.u16(record.worked())?.u16(record.failed())?;
    Ok(())
}

fn write_adjustment<W: Write>(
    name: &str,
    value: AdjustmentRef<'_>,
    encoder: &mut Encoder<W>,
) -> Result<(), Error<W::Error>> {
    encoder.str(name)?;
    match value {
        AdjustmentRef::Number(number) => encoder.f64(unsigned_zero(number))?,
        AdjustmentRef::Text(text) => encoder.str(text)?,
        AdjustmentRef::Flag(is_set) => encoder.bool(is_set)?,
    };
    Ok(())
}

/// Normalizes −0 to +0, since they are equal but encode differently. −0 + 0 = +0, and other numbers are unchanged.
fn unsigned_zero(number: f64) -> f64 {
    number + 0.0
}

/// A writer that counts all bytes, but stores them only up to the maximum packet size.
struct Bounded<'buffer> {
    buffer: &'buffer mut Vec<u8>,
    bytes: usize,
}

impl Write for Bounded<'_> {
    type Error = Infallible;

    fn write_all(&mut self, bytes: &[u8]) -> Result<(), Infallible> {
        self.bytes = self.bytes.saturating_add(bytes.len());
        if self.bytes <= OutcomePacket::BYTES_MAX {
            self.buffer.extend_from_slice(bytes);
        }
        Ok(())
    }
}

/// The order in which adjustments are encoded, stored on the stack.
struct AdjustmentOrder {
    indices: [u8; ADJUSTMENT_COUNT_MAX],
}

const _: () = assert!(ADJUSTMENT_COUNT_MAX <= u8::MAX as usize + 1);

impl AdjustmentOrder {
    /// Sorts the adjustments by name and rejects duplicates. A list too long for any packet stays unsorted, since it is
    /// encoded only to report its size.
    fn of(adjustments: &[(&str, AdjustmentRef<'_>)]) -> Result<Self, PacketError> {
        let mut indices: [u8; ADJUSTMENT_COUNT_MAX] = std::array::from_fn(|index| index as u8);
        if adjustments.len() <= ADJUSTMENT_COUNT_MAX {
            let name = |index: u8| adjustments[usize::from(index)].0;
            let sorted = &mut indices[..adjustments.len()];
            sorted.sort_unstable_by_key(|index| (name(*index).len(), name(*index)));
            if let Some(pair) = sorted.windows(2).find(|pair| name(pair[0]) == name(pair[1])) {
                return Err(PacketError::AdjustmentTwice { name: name(pair[0]).to_owned() });
            }
        }
        Ok(AdjustmentOrder { indices })
    }

    /// The index of the adjustment that is encoded at `position`.
    fn at(&self, position: usize) -> usize {
        self.indices.get(position).map_or(position, |index| usize::from(*index))
    }
}

impl OutcomePacket {
    /// Decodes a packet. Safe to call on untrusted input.
    ///
    /// # Errors
    ///
    /// Returns an error unless `bytes` is exactly the [`Self::encoding`] of a valid packet.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        if bytes.len() > Self::BYTES_MAX {
            return Err(DecodeError::TooLong { bytes: bytes.len(), bytes_max: Self::BYTES_MAX });
        }
        let mut adjustments = Vec::new();
        let mut reader = Reader { decoder: Decoder::new(bytes) };
        let read = reader.parts(&mut adjustments);
        let parts = read.map_err(|_| DecodeError::NoPart { position: reader.decoder.position() })?;
        let record =
            reader.record().map_err(|_| DecodeError::NoPart { position: reader.decoder.position() })?;
        let packet =
            Self::from_parts(&PacketParts { adjustments: &adjustments, ..parts })?.with_record(record);
        // Comparing with the re-encoded packet rejects every non-canonical form at once.
        if packet.encoding() == bytes { Ok(packet) } else { Err(DecodeError::NotCanonical) }
    }
}

/// Reads the fields of a packet in encoding order.
struct Reader<'bytes> {
    decoder: Decoder<'bytes>,
}

type Read<T> = Result<T, minicbor::decode::Error>;

impl<'bytes> Reader<'bytes> {
    /// Reads fields 0 to 7. The adjustments are appended to `adjustments`; the result's own list is empty.
    fn parts(
        &mut self,
        adjustments: &mut Vec<(&'bytes str, AdjustmentRef<'bytes>)>,
    ) -> Read<PacketParts<'bytes>> {
        self.decoder.map()?;
        let parts = PacketParts {
            agent: self.field(AGENT)?.str()?,
            context: ContextHash::from_bits(self.field(CONTEXT)?.u64()?),
            signature: Signature::from_bits(self.field(SIGNATURE)?.u64()?),
            summary: self.field(SUMMARY)?.str()?,
            confidence: self.field(CONFIDENCE)?.f64()?,
            emitted_at_ns: self.field(EMITTED_AT)?.u64()?,
            time_to_live_ns: match self.is_next(TIME_TO_LIVE) {
                true => Some(self.field(TIME_TO_LIVE)?.u64()?),
                false => None,
            },
            adjustments: &[],
        };
        if self.is_next(ADJUSTMENTS) {
            let count = self.field(ADJUSTMENTS)?.map()?.unwrap_or(0);
            // The count is untrusted, so nothing is preallocated. If it is too large, reading fails at the end of the
            // input.
            for _ in 0..count {
                adjustments.push((self.decoder.str()?, self.adjustment()?));
            }
        }
        Ok(parts)
    }

    /// Reads the reuse counts, or returns an empty record if the packet has none.
    fn record(&mut self) -> Read<Record> {
        if !self.is_next(RECORD) {
            return Ok(Record::default());
        }
        self.field(RECORD)?.array()?;
        Ok(Record::new(self.decoder.u16()?, self.decoder.u16()?))
    }

    fn adjustment(&mut self) -> Read<AdjustmentRef<'bytes>> {
        Ok(match self.decoder.datatype()? {
            Type::String => AdjustmentRef::Text(self.decoder.str()?),
            Type::Bool => AdjustmentRef::Flag(self.decoder.bool()?),
            _ => AdjustmentRef::Number(self.decoder.f64()?),
        })
    }

    /// Whether the next field has this key.
    fn is_next(&self, key: u8) -> bool {
        // CBOR encodes an integer below 24 as a single byte with that value.
        self.decoder.input().get(self.decoder.position()) == Some(&key)
    }

    /// Consumes `key`, and returns the decoder positioned at the field's value.
    fn field(&mut self, key: u8) -> Read<&mut Decoder<'bytes>> {
        if self.decoder.u8()? == key {
            Ok(&mut self.decoder)
        } else {
            Err(minicbor::decode::Error::message("unexpected field key"))
        }
    }
}
