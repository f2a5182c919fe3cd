//! Reads the plan records of version 0.1.0, so that `ceiling merge` accepts cells from that version.
//!
//! A list or a string starts with its length as a little-endian `u64`. A hash is a list of 32 such numbers.

use super::Origin;
use crate::run::FileHash;

/// Returns `None` if `bytes` is not an [`Origin`] in the old layout.
pub(super) fn origin(mut bytes: &[u8]) -> Option<Origin> {
    let rest = &mut bytes;
    Some(Origin {
        plan: hash(rest)?,
        scenario: text(rest)?,
        directory: text(rest)?,
        text: text(rest)?,
        changes: list(rest, |rest| Some((text(rest)?, text(rest)?)))?,
        topologies: list(rest, text)?,
        logs_decisions: *rest.first()? == 1,
    })
}

/// Returns `None` if `bytes` is not a list of [`FileHash`] in the old layout.
pub(super) fn files(mut bytes: &[u8]) -> Option<Vec<FileHash>> {
    list(&mut bytes, |rest| Some(FileHash { name: text(rest)?, blake3: hash(rest)? }))
}

fn hash(rest: &mut &[u8]) -> Option<[u8; 32]> {
    list(rest, |rest| u8::try_from(number(rest)?).ok())?.try_into().ok()
}

fn text(rest: &mut &[u8]) -> Option<String> {
    let length = usize::try_from(number(rest)?).ok()?;
    String::from_utf8(rest.split_off(..length)?.to_vec()).ok()
}

fn list<T>(rest: &mut &[u8], item: impl Fn(&mut &[u8]) -> Option<T>) -> Option<Vec<T>> {
    (0..number(rest)?).map(|_| item(rest)).collect()
}

fn number(rest: &mut &[u8]) -> Option<u64> {
    Some(u64::from_le_bytes(rest.split_off(..8)?.try_into().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_in_the_old_layout_are_read() {
        let number = |number: u64| number.to_le_bytes().to_vec();
        let text = |text: &str| [number(text.len() as u64), text.into()].concat();
        let hash = [number(32), number(7).repeat(32)].concat();

        let bytes = [number(1), text("calls.csv"), hash.clone()].concat();
        assert_eq!(files(&bytes), Some(vec![FileHash { name: "calls.csv".to_owned(), blake3: [7; 32] }]));

        let texts = ["hub.toml", "..", "seed = 1"].map(text).concat();
        let bytes =
            [hash, texts, number(1), text("--set"), text("seed=2"), number(1), text("hub"), vec![1]].concat();
        let expected = Origin {
            plan: [7; 32],
            scenario: "hub.toml".to_owned(),
            directory: "..".to_owned(),
            text: "seed = 1".to_owned(),
            changes: vec![("--set".to_owned(), "seed=2".to_owned())],
            topologies: vec!["hub".to_owned()],
            logs_decisions: true,
        };
        assert_eq!(origin(&bytes), Some(expected));
        assert!((0..bytes.len()).all(|length| origin(&bytes[..length]).is_none()));
    }
}
