//! The order in which a queue serves the kinds of work: by priority, and with fair turns among kinds of equal priority.

/// Which lane of a queue a task joins.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rank {
    /// A higher one is served first.
    pub priority: u8,
    /// The lanes of one priority take turns. Without fair turns, all tasks have the lane 0.
    pub lane: u8,
}

/// A `T` for each rank seen so far, in descending order of priority. Within a priority, the lane whose last turn is the
/// oldest comes first.
#[derive(Clone, Debug, Default)]
pub struct Lanes<T>(Vec<Lane<T>>);

#[derive(Clone, Debug)]
struct Lane<T> {
    rank: Rank,
    has_had_turn: bool,
    content: T,
}

impl<T: Default> Lanes<T> {
    /// The lane of `rank`.
    #[inline]
    pub fn get(&mut self, rank: Rank) -> &mut T {
        let index = self.index(rank);
        &mut self.0[index].content
    }

    #[inline]
    fn index(&mut self, rank: Rank) -> usize {
        self.0.iter().position(|lane| lane.rank == rank).unwrap_or_else(|| self.add(rank))
    }

    #[cold]
    fn add(&mut self, rank: Rank) -> usize {
        let index = self.0.partition_point(|lane| {
            lane.rank.priority > rank.priority || (lane.rank.priority == rank.priority && !lane.has_had_turn)
        });
        self.0.insert(index, Lane { rank, has_had_turn: false, content: T::default() });
        index
    }

    /// The lane of `rank`, which gets the next turn among those of its priority.
    pub fn give_turn(&mut self, rank: Rank) -> &mut T {
        let index = self.index(rank);
        let first = self.0.partition_point(|lane| lane.rank.priority > rank.priority);
        self.0[first..=index].rotate_right(1);
        self.0[first].has_had_turn = false;
        &mut self.0[first].content
    }

    /// The lanes, in the order of their turns.
    #[inline]
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.0.iter().map(|lane| &lane.content)
    }

    /// The lanes, in the order of their turns.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.0.iter_mut().map(|lane| &mut lane.content)
    }

    /// Gives the turn to the first lane from which `take` gets something.
    #[inline]
    pub fn take_turn<R>(&mut self, mut take: impl FnMut(&mut T) -> Option<R>) -> Option<R> {
        let mut lanes = self.0.iter_mut().enumerate();
        let (index, taken) = lanes.find_map(|(index, lane)| Some((index, take(&mut lane.content)?)))?;
        self.move_back(index);
        Some(taken)
    }

    /// Ends the turn of the lane of `rank`.
    pub fn end_turn(&mut self, rank: Rank) {
        let index = self.index(rank);
        self.move_back(index);
    }

    #[inline]
    fn move_back(&mut self, mut index: usize) {
        self.0[index].has_had_turn = true;
        while self.0.get(index + 1).is_some_and(|next| next.rank.priority == self.0[index].rank.priority) {
            self.0.swap(index, index + 1);
            index += 1;
        }
    }
}
