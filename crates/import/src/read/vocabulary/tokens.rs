//! Decides whether the token counts of a call overlap.
//!
//! Tools disagree on whether the input count includes cached tokens, and the output count reasoning. The numbers decide
//! where they can: a part is never larger than its whole, and a total counts each token once.

/// The counts that a span states. A missing count is zero.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Stated {
    pub(super) input: u64,
    pub(super) cache_read: u64,
    pub(super) cache_write: u64,
    pub(super) output: u64,
    pub(super) reasoning: u64,
    pub(super) total: u64,
    /// Whether the convention of the tool puts each token in only one count.
    pub(super) is_split: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Tokens {
    /// The input tokens that were not read from a cache.
    pub(super) input: u32,
    /// The part of `input` that was written to a cache.
    pub(super) cache_write: u32,
    pub(super) cache_read: u32,
    /// With reasoning.
    pub(super) output: u32,
}

impl Stated {
    pub(super) fn tokens(self) -> Tokens {
        let cached = self.cache_read + self.cache_write;
        let cache_read = self.cache_read;
        // The values that a count may stand for, starting with the conventional one.
        let wholes = |count: u64, part: u64| match count < part {
            true => [count + part; 2],
            false if self.is_split => [count + part, count],
            false => [count, count + part],
        };
        let inputs = wholes(self.input, cached);
        let outputs = wholes(self.output, self.reasoning);
        let mut pairs = inputs.into_iter().flat_map(|input| outputs.map(|output| (input, output)));
        let (input, output) =
            pairs.find(|(input, output)| input + output == self.total).unwrap_or((inputs[0], outputs[0]));
        let bounded = |count: u64| count.min(u32::MAX.into()) as u32;
        Tokens {
            input: bounded(input - cache_read),
            cache_write: bounded(self.cache_write),
            cache_read: bounded(cache_read),
            output: bounded(output),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_way_to_count_a_call_gives_the_same_tokens() {
        let right = Tokens { input: 1_000, cache_write: 100, cache_read: 600, output: 500 };
        let parts = Stated { cache_read: 600, cache_write: 100, reasoning: 200, ..Stated::default() };
        for (input, output, total, is_split) in [
            (1_600, 500, 0, false),
            (900, 300, 0, true),
            (900, 300, 2_100, false),
            (1_600, 300, 2_100, false),
            (1_600, 500, 2_100, true),
        ] {
            assert_eq!(
                Stated { input, output, total, is_split, ..parts }.tokens(),
                right,
                "{input} {output} {total}"
            );
        }
    }

    #[test]
    fn a_count_that_is_smaller_than_its_part_excludes_it() {
        let stated =
            Stated { input: 3, cache_read: 9_000, output: 10, reasoning: 90, total: 13, ..Stated::default() };
        assert_eq!(stated.tokens(), Tokens { input: 3, cache_write: 0, cache_read: 9_000, output: 100 });
    }
}
