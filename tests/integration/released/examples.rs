//! The unedited `examples/*.rs` of each release. The test is that they compile.
//!
//! Nothing calls them, so the compiler generates no code for them. The examples of 0.3.0 to 0.5.0 are those of 0.2.0.

#![allow(warnings, clippy::all, clippy::pedantic, reason = "released programs are never edited")]

#[path = "../../released/examples"]
#[rustfmt::skip]
mod v0_1_0 {
    mod drop_in_router;
    mod first_run;
    mod own_plane;
}

#[path = "../../released/0.2.0/examples"]
#[rustfmt::skip]
mod v0_2_0 {
    mod drop_in_router;
    mod first_run;
    mod own_plane;
}
