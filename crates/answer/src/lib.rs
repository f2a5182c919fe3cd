//! Decides what an answer says, and finds what it rests on. A session does those steps for a front end.

pub mod answer;
pub mod basis;
pub mod plan;
pub mod session;
