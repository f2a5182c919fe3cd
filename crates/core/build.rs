//! Passes the hash of this crate's sources to dependent crates, and tells the crate its profile.

fn main() {
    ceiling_source_hash::SourceHash::of_dependencies().with_sources("src", &[]).export();
    println!("cargo::rustc-check-cfg=cfg(dev_profile)");
    if std::env::var("PROFILE").is_ok_and(|profile| profile == "debug") {
        println!("cargo::rustc-cfg=dev_profile");
    }
}
