//! The table of all random sub-streams under the key of a task or workflow.
//!
//! A task has one key, and each further draw is [`mixed`] from that key and a counter. Two draws with the same counter
//! are the same number, which silently correlates two parts of the model. So each purpose owns a range of counters in
//! this table, and a test checks that the ranges are disjoint. Results depend on the numbers: never renumber a stream.

use super::mixed;

/// The counters that one purpose owns: `count` of them from `first`, repeated every 2³² for `row_count` rows.
#[derive(Clone, Copy, Debug)]
pub struct Stream {
    first: u64,
    count: u64,
    row_count: u64,
}

/// The counter that derives a separate key for indices beyond a stream's range. No stream owns it.
const OVERFLOW: u64 = u64::MAX - 1;

/// Declares each stream as a constant, and lists them all for the test.
macro_rules! streams {
    ($($(#[$doc:meta])* $name:ident = $first:expr, $count:expr, $row_count:expr;)*) => {
        impl Stream {
            $($(#[$doc])* pub const $name: Stream =
                Stream { first: $first, count: $count, row_count: $row_count };)*

            #[cfg(test)]
            const ALL: &[(&str, Stream)] = &[$((stringify!($name), Stream::$name)),*];
        }
    };
}

streams! {
    /// The CPU demand of a message, by its kind.
    MESSAGE_DEMAND = 1, 63, 1;
    /// Whether a reused outcome solves the problem.
    REUSE_WORKS = 64, 1, 1;
    /// The duration of a reuse.
    REUSE_TIME = 65, 1, 1;
    /// Whether the agent notices that an outcome is wrong.
    IS_CAUGHT = 66, 1, 1;
    /// Whether a solution from scratch is wrong.
    IS_WRONG = 67, 1, 1;
    /// The confidence in a right answer.
    CONFIDENCE_RIGHT = 68, 1, 1;
    /// The confidence in a wrong answer.
    CONFIDENCE_WRONG = 69, 1, 1;
    /// The CPU time that a hub needs to store the first outcome of a result.
    FILING = 70, 1, 1;
    /// The CPU time that a hub needs to search its archive.
    ARCHIVE_LOOK_UP = 71, 1, 1;
    /// Which wrong answer an agent gives.
    WRONG_ANSWER = 72, 1, 1;
    /// Whether a misleading agent misleads this time.
    MISLEADS = 73, 1, 1;
    /// The confidence that a misleading agent reports.
    CONFIDENCE_MISLEADING = 74, 1, 1;
    /// Whether an agent tries a random definition of similarity.
    EXPLORES = 75, 1, 1;
    /// The definition of similarity that an exploring agent tries.
    DEFINITION = 76, 1, 1;
    /// The choice among equally good definitions.
    DEFINITION_TIE = 77, 1, 1;
    /// The CPU time that a hub needs to store the second outcome of a result.
    SECOND_FILING = 78, 1, 1;
    /// The provider's Retry-After time. The draw is mixed with the attempt number.
    RETRY_AFTER = 80, 1, 1;
    /// Whether an attempt of a model call hangs, fails or succeeds. The draw is mixed with the attempt number.
    ATTEMPT_END = 81, 1, 1;
    /// The timeout of an attempt of a model call. The draw is mixed with the attempt number.
    TIMEOUT = 82, 1, 1;
    /// The delay before a model call is retried. The draw is mixed with the attempt number.
    RETRY_DELAY = 83, 1, 1;
    /// The service time of an attempt after an error or a timeout. The draw is mixed with the attempt number.
    TIME_AFTER_FAILURE = 84, 1, 1;
    /// The deployment that a load balancer picks. The draw is mixed with the attempt number.
    DEPLOYMENT = 85, 1, 1;
    /// The random factor on the latency of a model. The draw is mixed with the attempt number.
    MODEL_LATENCY = 86, 1, 1;
    /// The key of a body's draws. The draw is mixed with the number of the execution.
    BODY = 87, 1, 1;
    /// The number of requests in a session.
    SESSION_TURNS = 88, 1, 1;
    /// The think time before a request of an open session.
    SESSION_THINK = 89, 1, 1;
    /// The time for which a step holds a resource. The draw is mixed with the index of the hold.
    HOLD_TIME = 90, 1, 1;
    /// The delay before an agent asks for a resource again. The draw is mixed with the attempt number.
    RESOURCE_RETRY = 91, 1, 1;
    /// The agent of a subagent under early binding.
    SUBAGENT_HOME = 92, 1, 1;
    /// The replica that the router of a self-hosted model picks. The draw is mixed with the attempt number.
    REPLICA = 93, 1, 1;
    /// The jitter of the backoff after a write conflict. The draw is mixed with the attempt number.
    CONFLICT_BACKOFF = 94, 1, 1;
    /// The agent to which a step is passed on, or at which it restarts. The draw is mixed with the occasion.
    OTHER_AGENT = 95, 1, 1;
    /// Whether a problem is new, similar or from the catalog.
    PROBLEM_KIND = 96, 1, 1;
    /// The key of a problem that occurs only once.
    UNIQUE_PROBLEM = 97, 1, 1;
    /// The CPU time to search a bucket in outcome routing, by band.
    BUCKET_LOOK_UP = 128, 64, 1;
    /// Which replica of a bucket is asked, by band.
    BUCKET_REPLICA = 192, 64, 1;
    /// The branch that a workflow takes, by step.
    BRANCH = 1 << 16, 1 << 16, 1;
    /// The fixed partners of a workflow: a row for each role, by position in the role.
    PARTNER = 1 << 17, 1 << 16, 256;
    /// The choice among equally loaded agents.
    LOAD_TIE = 1 << 18, 1, 1;
    /// The number of parallel copies of a step, by step.
    FAN_OUT = 1 << 19, 1 << 16, 1;
    /// The phase of the polls for a step, by step.
    POLL_PHASE = 3 << 18, 1 << 16, 1;
    /// The shared record that a workflow updates, by kind of record.
    RECORD = 1 << 20, 1 << 16, 1;
    /// The duration of a step that is repeated after a conflict, by attempt.
    TIME_AFTER_CONFLICT = 1 << 24, 1 << 24, 1;
    /// The duration of a job for another agent that claims it, by claim.
    TIME_OF_CLAIM = 1 << 25, 1 << 25, 1;
    /// The key of a task that starts again with a new duration, by attempt.
    TIME_OF_REPEAT = 1 << 26, 1 << 25, 1;
    /// The changes of a workflow's context, by interval since its arrival.
    CONTEXT_CHANGE = 1 << 40, 1 << 32, 1;
}

impl Stream {
    /// The first draw of this stream under `key`.
    #[inline(always)]
    pub fn draw(self, key: u64) -> u64 {
        mixed(key, self.first)
    }

    /// The draw at `index`, whose upper 32 bits are the row. An index beyond the range is drawn under a different key,
    /// so it cannot collide with the next stream.
    #[inline(always)]
    pub fn draw_at(self, key: u64, index: impl Into<u64>) -> u64 {
        let index = index.into();
        if index & u64::from(u32::MAX) < self.count && index >> 32 < self.row_count {
            mixed(key, self.first + index)
        } else {
            mixed(self.draw(mixed(key, OVERFLOW)), index)
        }
    }
}

/// The first entity numbers for the periodic timers of a hierarchy's hubs. Agents' timers use their station numbers,
/// which are all smaller.
pub mod timer_entity {
    /// A leaf's requests for permission.
    pub const REQUEST: u32 = 1 << 24;
    /// A hub's summaries.
    pub const SUMMARY: u32 = 1 << 25;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_two_streams_share_a_counter() {
        let mut ranges = vec![(OVERFLOW, OVERFLOW + 1, "OVERFLOW")];
        for (name, stream) in Stream::ALL {
            let starts = (0..stream.row_count).map(|row| stream.first + (row << 32));
            ranges.extend(starts.map(|start| (start, start + stream.count, *name)));
        }
        ranges.sort_unstable();
        for pair in ranges.windows(2) {
            assert!(pair[0].1 <= pair[1].0, "{} overlaps {}", pair[0].2, pair[1].2);
        }
    }

    #[test]
    fn an_index_beyond_the_range_does_not_reach_the_next_stream() {
        assert_eq!(Stream::BUCKET_LOOK_UP.draw_at(7, 63_u64), mixed(7, 191));
        assert_ne!(Stream::BUCKET_LOOK_UP.draw_at(7, 64_u64), Stream::BUCKET_REPLICA.draw(7));
    }
}
