//! A subsystem that only some runs have.

use std::marker::PhantomData;

use crate::swarm::Ports;

/// An `Option` that is `None` at compile time in a [plain](Ports::IS_PLAIN) run, so that the plain event loop contains
/// no code for the subsystem.
pub(in crate::swarm) struct Optional<P, T>(Option<T>, PhantomData<fn() -> P>);

impl<P: Ports, T> Optional<P, T> {
    pub(in crate::swarm) fn new(subsystem: Option<T>) -> Self {
        Optional(subsystem, PhantomData)
    }

    #[inline(always)]
    pub(in crate::swarm) fn is_some(&self) -> bool {
        !P::IS_PLAIN && self.0.is_some()
    }

    #[inline(always)]
    pub(in crate::swarm) fn get(&self) -> Option<&T> {
        if P::IS_PLAIN { None } else { self.0.as_ref() }
    }

    #[inline(always)]
    pub(in crate::swarm) fn get_mut(&mut self) -> Option<&mut T> {
        if P::IS_PLAIN { None } else { self.0.as_mut() }
    }

    /// The subsystem, for a caller that handles one of its jobs or events.
    #[inline(always)]
    #[track_caller]
    pub(in crate::swarm) fn present(&mut self) -> &mut T {
        self.get_mut().expect("only a subsystem that exists has jobs and events")
    }

    pub(in crate::swarm) fn take(&mut self) -> Option<T> {
        self.0.take()
    }
}
