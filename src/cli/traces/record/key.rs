//! The random key of a recording, and the hashes that it gives. The key is never stored.

use ceiling_import::hashed_trace_id;

/// The key of the IDs that all recordings hash alike.
const PUBLIC: Key = Key([0; 32]);
/// A trace ID with fewer bytes that are not zero is a number from the application, such as that of an order.
const RANDOM_BYTES_MIN: usize = 7;

#[derive(Clone, Copy)]
pub(super) struct Key([u8; 32]);

impl Key {
    pub(super) fn random() -> Key {
        let mut bytes = [0; 32];
        getrandom::fill(&mut bytes).expect("the operating system has random numbers");
        Key(bytes)
    }

    pub(super) fn hash(&self, text: &str) -> u64 {
        let hash = blake3::keyed_hash(&self.0, text.as_bytes());
        hash.as_bytes()[..8].iter().fold(0, |bits, byte| bits << 8 | u64::from(*byte))
    }

    /// Hashes the ID of a trace. A random one cannot be guessed, and needs no key. Its hash, and those of its spans, are
    /// the same in all recordings, so that the import can join the recordings of several services.
    pub(super) fn trace_id(&self, trace: &[u8]) -> Vec<u8> {
        match trace.try_into() {
            Ok(bytes) if may_be_random(trace) => {
                hashed_trace_id(u128::from_be_bytes(bytes)).to_be_bytes().to_vec()
            }
            _ => self.id(trace, trace),
        }
    }

    /// Hashes an ID within `trace`. An ID of zeros means no ID, and stays.
    pub(super) fn id(&self, trace: &[u8], id: &[u8]) -> Vec<u8> {
        let mut hash = id.to_vec();
        if id.iter().any(|byte| *byte != 0) {
            let key = if may_be_random(trace) { &PUBLIC } else { self };
            blake3::Hasher::new_keyed(&key.0).update(trace).update(id).finalize_xof().fill(&mut hash);
        }
        hash
    }
}

/// Whether an ID is neither a small number, nor a text, nor decimal digits.
fn may_be_random(id: &[u8]) -> bool {
    id.iter().filter(|byte| **byte != 0).count() >= RANDOM_BYTES_MIN
        && !id.iter().all(|byte| *byte == 0 || (b' '..=b'~').contains(byte))
        && !id.iter().all(|byte| byte >> 4 < 10 && byte & 15 < 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recordings_agree_only_on_the_ids_of_random_traces() {
        let agree = |trace: [u8; 16]| Key::random().trace_id(&trace) == Key::random().trace_id(&trace);
        assert!(agree(0x5b8e_fff7_9803_8103_d269_b633_813f_c60c_u128.to_be_bytes()));
        for trace in [*b"ann@example.com ", 4711_u128.to_be_bytes(), 0x4111_1111_1111_1111_u128.to_be_bytes()]
        {
            assert!(!agree(trace));
        }
    }
}
