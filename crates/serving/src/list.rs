//! A doubly linked list of slots, from which any slot can be removed in constant time.

const NONE: u32 = u32::MAX;

/// An ordered set of the slots of a table.
#[derive(Clone, Debug)]
pub(crate) struct List {
    /// By slot: the previous and the next slot.
    links: Vec<(u32, u32)>,
    first: u32,
    last: u32,
    len: u32,
}

impl Default for List {
    fn default() -> Self {
        List { links: Vec::new(), first: NONE, last: NONE, len: 0 }
    }
}

impl List {
    pub(crate) fn len(&self) -> u32 {
        self.len
    }

    pub(crate) fn first(&self) -> Option<u32> {
        (self.first != NONE).then_some(self.first)
    }

    pub(crate) fn last(&self) -> Option<u32> {
        (self.last != NONE).then_some(self.last)
    }

    pub(crate) fn push_first(&mut self, slot: u32) {
        self.link(slot, NONE, self.first);
    }

    pub(crate) fn push_last(&mut self, slot: u32) {
        self.link(slot, self.last, NONE);
    }

    pub(crate) fn remove(&mut self, slot: u32) {
        let (previous, next) = self.links[slot as usize];
        self.join(previous, next);
        self.len -= 1;
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = u32> {
        std::iter::successors(self.first(), |slot| {
            Some(self.links[*slot as usize].1).filter(|next| *next != NONE)
        })
    }

    fn link(&mut self, slot: u32, previous: u32, next: u32) {
        if self.links.len() <= slot as usize {
            self.links.resize(slot as usize + 1, (NONE, NONE));
        }
        self.join(previous, slot);
        self.join(slot, next);
        self.len += 1;
    }

    fn join(&mut self, previous: u32, next: u32) {
        *self.links.get_mut(previous as usize).map_or(&mut self.first, |links| &mut links.1) = next;
        *self.links.get_mut(next as usize).map_or(&mut self.last, |links| &mut links.0) = previous;
    }
}
