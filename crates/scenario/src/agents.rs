//! The agents of a scenario: stated counts, or what it means to omit them.

/// The count that names the only cell of a topology if no count is stated. A search starts from it.
const COUNT_OF_ONLY_CELL: u32 = 1;

/// How many agents a scenario has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Agents {
    /// The counts to simulate, in ascending order. There is at least one.
    Counts(Vec<u32>),
    /// The load is a rate or a log, and no request waits for an agent.
    AsNeeded,
    /// The load is users or a backlog with a deadline, so their number is the question.
    Searched,
}

impl Agents {
    /// The stated counts, in ascending order. It is empty if there are none.
    pub fn stated(&self) -> &[u32] {
        match self {
            Agents::Counts(counts) => counts,
            Agents::AsNeeded | Agents::Searched => &[],
        }
    }

    /// Whether the scenario states its counts.
    pub fn are_stated(&self) -> bool {
        matches!(self, Agents::Counts(_))
    }

    /// Whether the scenario states more than one count.
    pub fn has_several_counts(&self) -> bool {
        self.stated().len() > 1
    }

    /// Whether each run gets as many agents as it needs, whatever its cell says.
    pub fn are_as_needed(&self) -> bool {
        matches!(self, Agents::AsNeeded)
    }

    /// Whether the scenario asks for its agent count.
    pub fn are_searched(&self) -> bool {
        matches!(self, Agents::Searched)
    }

    /// The count of each cell of a topology, in ascending order. Without stated counts, there is one cell.
    pub fn of_cells(&self) -> &[u32] {
        match self {
            Agents::Counts(counts) => counts,
            Agents::AsNeeded | Agents::Searched => &[COUNT_OF_ONLY_CELL],
        }
    }

    /// The count of the first cell, which is the smallest.
    pub fn of_first_cell(&self) -> u32 {
        self.stated().first().copied().unwrap_or(COUNT_OF_ONLY_CELL)
    }

    /// The count of the last cell, which is the largest.
    pub fn of_last_cell(&self) -> u32 {
        self.stated().last().copied().unwrap_or(COUNT_OF_ONLY_CELL)
    }

    /// The agents that outputs show for a cell with this `count`. Agents that come as needed have no count.
    pub fn shown(&self, count: u32) -> Option<u32> {
        (!self.are_as_needed()).then_some(count)
    }

    /// Makes `count` the only count, unless the agents come as needed.
    pub fn set_count(&mut self, count: u32) {
        if !self.are_as_needed() {
            *self = Agents::Counts(vec![count]);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn omitted_agents_have_no_count_and_one_cell() {
        for agents in [Agents::AsNeeded, Agents::Searched] {
            assert!(agents.stated().is_empty());
            assert_eq!(agents.of_cells(), [agents.of_first_cell()]);
            assert_eq!(agents.of_cells(), [agents.of_last_cell()]);
        }
    }

    #[test]
    fn a_count_does_not_replace_agents_that_come_as_needed() {
        let mut all = [Agents::Counts(vec![2, 3]), Agents::Searched, Agents::AsNeeded];
        for agents in &mut all {
            agents.set_count(7);
        }
        assert_eq!(all, [Agents::Counts(vec![7]), Agents::Counts(vec![7]), Agents::AsNeeded]);
    }
}
