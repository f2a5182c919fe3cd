//! What the runtime requires of a built-in plane, in addition to the documented traits.
//!
//! No member has a default. A strategy implements every member of a duty, or declines the whole duty with a reason:
//!
//! | duty | subject | declined with |
//! | --- | --- | --- |
//! | [`Pooling`] | the idle agents for which steps wait | [`DeclinesPooling`] |
//! | [`Relaying`] | the coordinators that a post passes | [`DeclinesRelaying`] |
//! | [`Connections`] | the coordinator of each agent, and its replacement | [`DeclinesConnections`] |
//! | [`Failover`] | dropped agents, and the steps that restart | nothing, because any topology may set `takeover` |
//! | [`LearningDuties`] | all that a learning plane adds | nothing |
//!
//! The event loop reaches them through the plane's `duties` and `duties_mut`, so a built-in plane also has them when a
//! user's program runs it. Those of a user's own plane return [`CustomPlane`].

mod connections;
mod custom_plane;
mod failover;
mod learning;
mod pooling;
mod relaying;

pub use self::connections::Connections;
pub(crate) use self::connections::DeclinesConnections;
pub(super) use self::custom_plane::CustomPlane;
pub use self::failover::Failover;
pub use self::learning::LearningDuties;
pub(crate) use self::pooling::DeclinesPooling;
pub use self::pooling::Pooling;
pub(crate) use self::relaying::DeclinesRelaying;
pub use self::relaying::Relaying;

/// All duties of a coordination plane.
pub trait Duties: Pooling + Relaying + Connections + Failover {
    /// Whether agents reach each other by messages. Otherwise posts and spawns cost nothing.
    fn has_messages(&self) -> bool;
}

/// Compiles only if the `duties` and `duties_mut` of a plane return the plane itself, which their defaults do not.
pub(crate) const fn require_own_duties<Plane>(_: fn(&Plane) -> &Plane, _: fn(&mut Plane) -> &mut Plane) {}
