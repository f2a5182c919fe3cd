//! Answer: what somebody says about a problem, as far as anyone can tell one answer from another.

/// What somebody says about a problem. Answers have an order, so that there is a median: the right one is in the middle,
/// wrong ones are on both sides of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Answer(i16);

impl Answer {
    /// The right one.
    pub const RIGHT: Answer = Answer(0);
    /// The wrong one on which all agree who mislead others together.
    pub const AGREED: Answer = Answer(1);

    /// A wrong one that nobody else gives, but for one in 65,534.
    pub fn alone(word: u64) -> Answer {
        match (word >> 48) as u16 as i16 {
            number @ (0 | 1) => Answer(number - 2),
            number => Answer(number),
        }
    }

    /// Whether it is right. No agent knows.
    pub fn is_right(self) -> bool {
        self == Answer::RIGHT
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_of_ones_own_is_wrong_and_nobody_elses() {
        for word in [0, 1 << 48, 2 << 48, u64::MAX] {
            let answer = Answer::alone(word);
            assert!(!answer.is_right() && answer != Answer::AGREED, "{answer:?}");
        }
    }
}
