//! Tests of packets: the size limit, canonical encoding, and decoding of invalid input.

use proptest::prelude::*;

use super::reference_encoder::{encoding, head, number, text};
use crate::{
    AdjustmentRef, ContextHash, DecodeError, Outcome, OutcomePacket, PacketError, PacketParts, Record,
    Signature,
};

const PARTS: PacketParts<'static> = PacketParts {
    agent: "agent 47",
    context: ContextHash::from_bits(0x0123_4567_89ab_cdef),
    signature: Signature::from_bits(0xfedc_ba98_7654_3210),
    summary: "done",
    confidence: 0.5,
    emitted_at_ns: 1_000,
    time_to_live_ns: None,
    adjustments: &[],
};

/// Owns the data that a [`PacketParts`] borrows.
#[derive(Clone, Debug)]
struct Owned {
    agent: String,
    summary: String,
    integers: [u64; 3],
    time_to_live_ns: Option<u64>,
    confidence: f64,
    adjustments: Vec<(String, OwnedAdjustment)>,
}

type OwnedAdjustment = crate::Adjustment;

impl Owned {
    /// Calls `use_parts` with the borrowed fields.
    fn with_parts<T>(&self, use_parts: impl FnOnce(&PacketParts<'_>) -> T) -> T {
        let adjustments: Vec<(&str, AdjustmentRef<'_>)> =
            self.adjustments.iter().map(|(name, value)| (name.as_str(), value.borrowed())).collect();
        use_parts(&PacketParts {
            agent: &self.agent,
            context: ContextHash::from_bits(self.integers[0]),
            signature: Signature::from_bits(self.integers[1]),
            summary: &self.summary,
            confidence: self.confidence,
            emitted_at_ns: self.integers[2],
            time_to_live_ns: self.time_to_live_ns,
            adjustments: &adjustments,
        })
    }
}

/// Valid packet fields, except that some exceed the size limit.
fn any_parts() -> impl Strategy<Value = Owned> {
    let number = prop_oneof![any::<f64>().prop_filter("finite", |number| number.is_finite()), Just(-0.0)];
    let value = prop_oneof![
        number.prop_map(OwnedAdjustment::Number),
        "\\PC{0,40}".prop_map(OwnedAdjustment::Text),
        any::<bool>().prop_map(OwnedAdjustment::Flag),
    ];
    let adjustments = prop::collection::btree_map("\\PC{0,30}", value, 0..9);
    let shuffled = adjustments.prop_map(|map| map.into_iter().collect::<Vec<_>>()).prop_shuffle();
    let integer = || prop_oneof![any::<u64>(), 0_u64..300, 0_u64..100_000, any::<u32>().prop_map(u64::from)];
    let integers = [integer(), integer(), integer()];
    let confidence = prop_oneof![0.0..=1.0, Just(-0.0)];
    (("\\PC{1,40}", "\\PC{0,300}"), (integers, prop::option::of(integer()), confidence), shuffled).prop_map(
        |((agent, summary), (integers, time_to_live_ns, confidence), adjustments)| Owned {
            agent,
            summary,
            integers,
            time_to_live_ns,
            confidence,
            adjustments,
        },
    )
}

proptest! {
    #[test]
    fn a_packet_matches_the_reference_encoding_or_exceeds_512_bytes(owned in any_parts()) {
        let made = owned.with_parts(OutcomePacket::from_parts);
        let expected = owned.with_parts(encoding);
        if expected.len() > 512 {
            prop_assert_eq!(made, Err(PacketError::TooLong { bytes: expected.len(), bytes_max: 512 }));
        } else {
            prop_assert_eq!(made.map(|packet| packet.encoding().to_vec()), Ok(expected));
        }
    }

    #[test]
    fn a_packet_round_trips_through_its_encoding(owned in any_parts()) {
        if let Ok(packet) = owned.with_parts(OutcomePacket::from_parts) {
            let decoded = OutcomePacket::decode(packet.encoding());
            prop_assert_eq!(decoded, Ok(packet.clone()));
            prop_assert_eq!(packet.agent(), owned.agent);
            prop_assert_eq!(packet.summary(), owned.summary);
            prop_assert_eq!(packet.context().bits(), owned.integers[0]);
            prop_assert_eq!(packet.signature().bits(), owned.integers[1]);
            prop_assert_eq!(packet.emitted_at_ns(), owned.integers[2]);
            prop_assert_eq!(packet.time_to_live_ns(), owned.time_to_live_ns);
            prop_assert_eq!(packet.confidence(), owned.confidence);
            prop_assert_eq!(packet.adjustments(), &owned.adjustments.into_iter().collect());
        }
    }

    #[test]
    fn arbitrary_bytes_are_rejected_or_are_a_canonical_packet(bytes in prop::collection::vec(any::<u8>(), 0..600)) {
        if let Ok(packet) = OutcomePacket::decode(&bytes) {
            prop_assert_eq!(packet.encoding(), bytes);
        }
    }

    #[test]
    fn a_corrupted_packet_is_rejected_or_gets_a_different_number(
        owned in any_parts(),
        changes in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>(), 0..3_u8), 1..4),
    ) {
        if let Ok(packet) = owned.with_parts(OutcomePacket::from_parts) {
            let mut bytes = packet.encoding().to_vec();
            for (index, byte, change) in changes {
                match change {
                    0 => bytes.insert(index.index(bytes.len()), byte),
                    1 => bytes.truncate(index.index(bytes.len()) + 1),
                    _ => { let index = index.index(bytes.len()); bytes[index] = byte }
                }
            }
            if let Ok(other) = OutcomePacket::decode(&bytes) {
                prop_assert_eq!(other.encoding(), &bytes[..]);
                prop_assert_eq!(other.number() == packet.number(), other == packet);
            }
        }
    }
}

#[test]
fn the_bytes_and_the_number_of_a_packet_never_change() {
    let adjustments = [("limit", 2.0.into()), ("tool", "ledger".into()), ("deep", true.into())];
    let parts = PacketParts { time_to_live_ns: Some(60), adjustments: &adjustments, ..PARTS };
    let packet = OutcomePacket::from_parts(&parts).unwrap();
    let digits: String = packet.encoding().iter().map(|byte| format!("{byte:02x}")).collect();
    assert_eq!(
        digits,
        "a8\
         00686167656e74203437\
         011b0123456789abcdef\
         021bfedcba9876543210\
         0364646f6e65\
         04fb3fe0000000000000\
         051903e8\
         06183c\
         07a36464656570f564746f6f6c666c6564676572656c696d6974fb4000000000000000"
    );
    // int(hashlib.sha256(encoding).hexdigest()[:16], 16) in Python 3.
    assert_eq!(packet.number(), 11_792_132_214_147_856_220);
}

#[test]
fn non_canonical_encodings_are_rejected() {
    let bytes = encoding(&PARTS);
    let trailing = [&bytes[..], &[0]].concat();
    let wrong_field_count = [&[0xa7], &bytes[1..]].concat();
    let indefinite = [&[0xbf], &bytes[1..], &[0xff]].concat();
    let empty_adjustments = [&[0xa7], &bytes[1..], &[7, 0xa0]].concat();
    let long_key = [&bytes[..1], &[0x18], &bytes[1..]].concat();
    for bytes in [trailing, wrong_field_count, indefinite, empty_adjustments, long_key] {
        assert_eq!(OutcomePacket::decode(&bytes), Err(DecodeError::NotCanonical), "{bytes:02x?}");
    }
}

#[test]
fn reordered_or_unknown_fields_are_rejected() {
    let swapped = [head(5, 6), head(0, 1), head(0, 9), head(0, 0), text("agent")].concat();
    assert_eq!(OutcomePacket::decode(&swapped), Err(DecodeError::NoPart { position: 2 }));
    let unknown = [&[0xa7], &encoding(&PARTS)[1..], &[9, 0]].concat();
    assert_eq!(OutcomePacket::decode(&unknown), Err(DecodeError::NotCanonical));
}

#[test]
fn reuse_counts_are_encoded_if_they_fit() {
    let packet = OutcomePacket::from_parts(&PARTS).unwrap();
    let reused = packet.with_record(Record::new(300, 2));
    let written = [&[packet.encoding()[0] + 1], &packet.encoding()[1..], &[8, 0x82, 0x19, 0x01, 0x2c, 2]];
    assert_eq!(reused.encoding(), written.concat());
    let read = OutcomePacket::decode(reused.encoding()).unwrap();
    assert_eq!((read.record(), read.number()), (Record::new(300, 2), packet.number()));
    assert_eq!(packet.with_record(Record::default()), packet);
    let nothing = [written.concat()[..packet.encoding().len()].to_vec(), vec![8, 0x82, 0, 0]].concat();
    assert_eq!(OutcomePacket::decode(&nothing), Err(DecodeError::NotCanonical));
    let free_bytes = OutcomePacket::BYTES_MAX - packet.encoding().len() - 2;
    for (bytes, fits) in [(free_bytes - 6, true), (free_bytes - 5, false), (free_bytes, false)] {
        let summary = "x".repeat(bytes + PARTS.summary.len());
        let long = OutcomePacket::from_parts(&PacketParts { summary: &summary, ..PARTS }).unwrap();
        let reused = long.with_record(Record::new(300, 2));
        assert!(reused.encoding().len() <= OutcomePacket::BYTES_MAX);
        assert_eq!(reused.encoding().len() > long.encoding().len(), fits, "{bytes}");
        assert_eq!(
            reused.record(),
            Record::new(300, 2),
            "the counts are retained locally even if they are not encoded"
        );
    }
}

#[test]
fn decoding_validates_the_fields() {
    let doubtful = PacketParts { confidence: 0.25, ..PARTS };
    let beyond = replaced(&encoding(&doubtful), &number(0.25), &number(1.25));
    let error = PacketError::ConfidenceOutOfRange { confidence: 1.25 };
    assert_eq!(OutcomePacket::decode(&beyond), Err(DecodeError::Refused(error)));
    let adjustments = [("one", true.into()), ("two", true.into())];
    let twice = encoding(&PacketParts { adjustments: &adjustments, ..PARTS });
    let twice = replaced(&twice, &text("two"), &text("one"));
    let error = PacketError::AdjustmentTwice { name: "one".to_owned() };
    assert_eq!(OutcomePacket::decode(&twice), Err(DecodeError::Refused(error)));
}

/// Replaces the first occurrence of `part` in `bytes` with `by`.
fn replaced(bytes: &[u8], part: &[u8], by: &[u8]) -> Vec<u8> {
    let at = bytes.windows(part.len()).position(|window| window == part).expect("the pattern occurs");
    [&bytes[..at], by, &bytes[at + part.len()..]].concat()
}

#[test]
fn a_packet_of_513_bytes_is_rejected() {
    let free_bytes = 512 - encoding(&PacketParts { summary: "", ..PARTS }).len() - 2;
    let longest = "x".repeat(free_bytes);
    let packet = OutcomePacket::from_parts(&PacketParts { summary: &longest, ..PARTS }).unwrap();
    assert_eq!(packet.encoding().len(), 512);
    let longer = "x".repeat(free_bytes + 1);
    let rejected = OutcomePacket::from_parts(&PacketParts { summary: &longer, ..PARTS });
    assert_eq!(rejected, Err(PacketError::TooLong { bytes: 513, bytes_max: 512 }));
}

#[test]
fn too_many_adjustments_report_the_full_size() {
    let names: Vec<String> = (0..1_000).map(|index| format!("{index:04}")).collect();
    let adjustments: Vec<(&str, AdjustmentRef<'_>)> =
        names.iter().map(|name| (name.as_str(), true.into())).collect();
    let parts = PacketParts { adjustments: &adjustments, ..PARTS };
    let mut buffer = vec![1, 2, 3];
    let error = PacketError::TooLong { bytes: encoding(&parts).len(), bytes_max: 512 };
    assert_eq!(parts.encode_into(&mut buffer), Err(error));
    assert!(buffer.is_empty());
}

#[test]
fn a_buffer_with_enough_capacity_is_not_reallocated() {
    let mut buffer = Vec::with_capacity(512);
    let pointer = buffer.as_ptr();
    for summary in ["a".repeat(400), "b".to_owned()] {
        let parts = PacketParts { summary: &summary, ..PARTS };
        let byte_count = parts.encode_into(&mut buffer).unwrap();
        assert_eq!((byte_count, buffer.as_ptr()), (encoding(&parts).len(), pointer));
        assert_eq!(buffer, encoding(&parts));
    }
}

#[test]
fn invalid_fields_are_rejected() {
    let infinite = [("rate", f64::INFINITY.into())];
    let twice = [("rate", 1.0.into()), ("tool", true.into()), ("rate", 2.0.into())];
    let rejected = [
        (PacketParts { agent: "", ..PARTS }, PacketError::NoAgent),
        (PacketParts { confidence: 1.5, ..PARTS }, PacketError::ConfidenceOutOfRange { confidence: 1.5 }),
        (PacketParts { confidence: -0.1, ..PARTS }, PacketError::ConfidenceOutOfRange { confidence: -0.1 }),
        (PacketParts { confidence: f64::NAN, ..PARTS }, PacketError::ConfidenceNotANumber),
        (
            PacketParts { adjustments: &infinite, ..PARTS },
            PacketError::AdjustmentNotFinite { name: "rate".to_owned() },
        ),
        (
            PacketParts { adjustments: &twice, ..PARTS },
            PacketError::AdjustmentTwice { name: "rate".to_owned() },
        ),
    ];
    for (parts, error) in rejected {
        assert_eq!(OutcomePacket::from_parts(&parts), Err(error));
    }
}
