//! Checks that a scenario has the same meaning regardless of its encoding, line endings and whitespace, and of how its
//! units are spelled.

use std::fs;

use ceiling_scenario::document::{Mistakes, Sources};
use ceiling_scenario::{Loaded, NoFiles};

/// A scenario like the one that `ceiling init` writes, with non-ASCII characters.
const SCENARIO: &str = r#"question = "Combien d’agents un hub porte-t-il ?"   # naïve café
agents = [10, 30]
seed = 1
duration = "600 s"
warm_up = "100 s"

[workload.arrivals.poisson]
rate = "5 /s"

[[topology]]
name = "hub à 2 cœurs"
[topology.coordination.hub]
cores = 2
result = { exponential = { mean = "150 ms" } }
[topology.transport]
bandwidth = "100 Mbit/s"
loss = "1 %"

[[expect]]
metric = "hub CPU"
topology = "hub à 2 cœurs"
at_most = "80 %"
"#;

/// Loads `bytes` as a scenario file. Returns the resolved scenario as TOML, or the error message.
fn read(bytes: &[u8]) -> Result<String, String> {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let path = directory.path().join("scenario.toml");
    fs::write(&path, bytes).expect("the directory is writable");
    let message = |errors: Mistakes| errors.to_string();
    let sources = Sources::read(&path).map_err(message)?;
    Ok(Loaded::from_sources(sources, "scenario", &mut NoFiles).map_err(message)?.as_toml())
}

fn utf_16(text: &str, bytes: impl Fn(u16) -> [u8; 2]) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(bytes).collect()
}

#[test]
fn encoding_line_endings_and_whitespace_do_not_change_a_scenario() {
    let expected = read(SCENARIO.as_bytes());
    assert!(expected.is_ok(), "{expected:?}");
    for (variant, bytes) in [
        ("with a byte order mark", format!("\u{feff}{SCENARIO}").into_bytes()),
        ("as UTF-16LE", utf_16(SCENARIO, u16::to_le_bytes)),
        ("as UTF-16BE", utf_16(SCENARIO, u16::to_be_bytes)),
        ("with CRLF line endings", SCENARIO.replace('\n', "\r\n").into_bytes()),
        ("with CR line endings", SCENARIO.replace('\n', "\r").into_bytes()),
        ("without a final newline", SCENARIO.trim_end().into()),
        ("with tabs", SCENARIO.replace(" = ", "\t=\t").into_bytes()),
        ("with no-break spaces", SCENARIO.replace(" = ", "\u{a0}=\u{202f}").into_bytes()),
        ("with trailing whitespace", SCENARIO.replace('\n', " \u{a0}\n").into_bytes()),
    ] {
        assert_eq!(read(&bytes), expected, "{variant}");
    }
}

#[test]
fn a_legacy_encoding_is_rejected_with_the_line_and_character() {
    let bytes: Vec<u8> = "seed = 1\nquestion = \"café\"\n".chars().map(|character| character as u8).collect();
    let message = read(&bytes).expect_err("the encoding is ambiguous");
    assert!(
        message.contains("Windows-1252") && message.contains("line 2") && message.contains("`é`"),
        "{message}"
    );
}

#[test]
fn common_unit_spellings_are_equivalent() {
    let expected = read(SCENARIO.as_bytes());
    for (original, spelling) in [
        ("\"600 s\"", "\"600 sec\""),
        ("\"600 s\"", "\"10 minutes\""),
        ("\"600 s\"", "\"600\u{a0}s\""),
        ("\"150 ms\"", "\"150 msec\""),
        ("\"150 ms\"", "\"150000 µs\""),
        ("\"150 ms\"", "\"150000 μs\""),
        ("\"5 /s\"", "\"5 Hz\""),
        ("\"5 /s\"", "\"5 per second\""),
        ("\"5 /s\"", "\"300 per minute\""),
        ("\"100 Mbit/s\"", "\"100 Mbps\""),
        ("\"1 %\"", "\"1 percent\""),
        ("\"1 %\"", "0.01"),
    ] {
        assert!(SCENARIO.contains(original), "the scenario has no {original}");
        assert_eq!(read(SCENARIO.replacen(original, spelling, 1).as_bytes()), expected, "{spelling}");
    }
    let with_agents = |sizes: &str| read(SCENARIO.replace("[10, 30]", sizes).as_bytes());
    assert_eq!(with_agents("10"), with_agents("[10]"));
}

#[test]
fn a_fraction_written_as_80_is_rejected_with_a_hint() {
    let limit = |limit: &str| format!("{SCENARIO}[ceiling]\nlimits = [\"{limit}\"]\n");
    for text in [
        SCENARIO.replace("\"80 %\"", "80"),
        SCENARIO.replace("\"1 %\"", "80"),
        limit("hub CPU < 80"),
        limit("busiest resource < 80"),
        limit("efficiency > 80"),
    ] {
        let message = read(text.as_bytes()).expect_err("80 is 8000 %");
        assert!(
            message.contains("`80` is out of range: a fraction must be between 0 and 1")
                && message.contains("80 %"),
            "{message}"
        );
    }
    assert!(read(limit("load imbalance < 80").as_bytes()).is_ok());
}
