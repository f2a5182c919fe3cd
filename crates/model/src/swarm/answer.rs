//! The answer to a problem, reduced to a number so that answers can be compared.

/// An agent's answer to a problem. Answers are ordered so that they have a median: the correct answer is in the middle,
/// with wrong answers on both sides.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Answer(i16);

impl Answer {
    /// The correct answer.
    pub const RIGHT: Answer = Answer(0);
    /// The wrong answer that all colluding agents give.
    pub const AGREED: Answer = Answer(1);

    /// A wrong answer derived from a random `draw`. Two such answers are equal with a probability of about 1 in 65,534.
    pub fn alone(draw: u64) -> Answer {
        match (draw >> 48) as u16 as i16 {
            number @ (0 | 1) => Answer(number - 2),
            number => Answer(number),
        }
    }

    /// Whether the answer is correct. Agents cannot see this.
    pub fn is_right(self) -> bool {
        self == Answer::RIGHT
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_random_wrong_answer_is_neither_the_correct_nor_the_colluding_answer() {
        for draw in [0, 1 << 48, 2 << 48, u64::MAX] {
            let answer = Answer::alone(draw);
            assert!(!answer.is_right() && answer != Answer::AGREED, "{answer:?}");
        }
    }
}
