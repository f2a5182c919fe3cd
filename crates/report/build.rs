//! Encodes the page's simulator once, so that no command spends time on its 3 MB.

#[path = "src/page/base85.rs"]
mod base85;

use std::path::Path;
use std::{env, fs, io};

const SIMULATOR: &str = "src/page/assets/simulator.wasm.gz";

fn main() -> io::Result<()> {
    // The simulator itself is built without the page.
    if env::var_os("CARGO_FEATURE_FILES").is_none() {
        println!("cargo::rerun-if-changed=build.rs");
        return Ok(());
    }
    println!("cargo::rerun-if-changed={SIMULATOR}");
    let directory = env::var_os("OUT_DIR").expect("cargo sets OUT_DIR");
    fs::write(Path::new(&directory).join("simulator.base85"), base85::base85(&fs::read(SIMULATOR)?))
}
