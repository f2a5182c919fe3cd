//! A message between stations, with its kind and tag.

use ceiling_core::quantities::Bytes;

use super::{Party, StationId, TaskId};

/// The type of a message: an index into the plane's list of message names. Coordination planes count from zero, and
/// learning planes from [`Kind::LEARNING`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Kind(pub u8);

impl Kind {
    /// The first kind of a learning plane.
    pub const LEARNING: u8 = 16;
    /// The maximum number of kinds in a run.
    pub const COUNT: usize = 32;

    /// An agent's attempt to connect to its coordinator. It is the first of the kinds that precede those of a learning plane.
    pub const CONNECT: Kind = Kind(10);
    /// A post on its way to an agent.
    pub const POST: Kind = Kind(11);
    /// The result of a subagent on its way to its parent.
    pub const SUBAGENT_RESULT: Kind = Kind(12);
    /// The job in which a hub or an agent processes a model call.
    pub const CALL: Kind = Kind(13);
    /// An invalidation of outcomes. It follows the kinds of every learning plane.
    pub const INVALIDATE: Kind = Kind(30);
    /// A job of a database.
    pub const WRITE: Kind = Kind(31);

    /// These kinds, with their names.
    pub const OF_FEATURES: [(&'static str, Kind); 6] = [
        ("post", Kind::POST),
        ("subagent_result", Kind::SUBAGENT_RESULT),
        ("call", Kind::CALL),
        ("invalidate", Kind::INVALIDATE),
        ("write", Kind::WRITE),
        ("connect", Kind::CONNECT),
    ];

    /// The index into tables of kinds.
    #[inline]
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// A value that a plane attaches to a message or job for its own use, such as an agent or a second task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tag(pub u32);

impl Tag {
    /// No tag.
    pub const NONE: Tag = Tag(u32::MAX);

    /// The value, unless this is [`Tag::NONE`].
    #[inline]
    pub fn get(self) -> Option<u32> {
        (self != Tag::NONE).then_some(self.0)
    }
}

/// A message, or a job that a plane runs at a station.
#[derive(Clone, Copy, Debug)]
pub struct Message {
    /// The sender.
    pub from: Party,
    /// The station that handles the message.
    pub to: StationId,
    /// The task that the message belongs to, or [`TaskId::NONE`].
    pub task: TaskId,
    /// Length in bytes.
    pub bytes: u32,
    /// A value for the plane's own use.
    pub tag: Tag,
    /// The type of the message.
    pub kind: Kind,
    /// The number of agents that have forwarded the message.
    pub hop_count: u8,
    /// Whether the message is best-effort: if it is lost, it is not sent again.
    pub is_expendable: bool,
}

/// The multiplier of Fibonacci hashing, which spreads the station ids over all 64 bits.
const HASH_MULTIPLIER: u64 = 0x9E37_79B9_7F4A_7C15;

impl Message {
    /// Creates a message without a tag that is sent again if it is lost.
    #[inline]
    pub fn new(from: Party, to: StationId, task: TaskId, bytes: u32, kind: Kind) -> Self {
        Message { from, to, task, bytes, tag: Tag::NONE, kind, hop_count: 0, is_expendable: false }
    }

    /// Hashes the sender, the receiver, the kind and the length into a `u64`.
    #[inline]
    pub(super) fn digest_value(&self) -> u64 {
        let from = match self.from {
            Party::Client => StationId::CLIENT,
            Party::Station(station) => station,
        };
        let ends = u64::from(from.0) << 32 | u64::from(self.to.0);
        ends.wrapping_mul(HASH_MULTIPLIER) ^ (u64::from(self.kind.0) << 32 | u64::from(self.bytes))
    }

    /// Converts a size to a message length, saturating at 4 GiB.
    #[inline]
    pub fn length(bytes: Bytes) -> u32 {
        u32::try_from(bytes.get()).unwrap_or(u32::MAX)
    }
}
