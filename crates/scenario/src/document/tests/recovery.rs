//! Tests of error recovery: follow-on errors are suppressed, and independent errors are all reported.

use insta::assert_snapshot;

use super::super::{Draft, Findings, Mistake, Sources, decode};
use super::{GOOD, Root, report};

fn draft(text: &str) -> Draft<Root> {
    decode(Sources::from_text("hub.toml", text))
}

/// The error messages after a cross-field check reports an error at `path`.
fn messages(text: &str, path: &str) -> Vec<String> {
    let check = |_: &Root, findings: &mut Findings| {
        findings.report(Mistake::new("from the check").at(path));
        Some(())
    };
    let reported =
        |errors: super::super::Mistakes| errors.iter().map(|one| one.message().to_owned()).collect();
    draft(text).finish(check).map_or_else(reported, |()| Vec::new())
}

#[test]
fn a_cross_field_error_is_located_by_its_path() {
    let check = |_: &Root, findings: &mut Findings| {
        let error = Mistake::new("a spine without memory").at("topology[1].learning");
        let error = error.label("learns nothing").also("topology[1].coordination.spine", "this spine");
        findings.report(error.help("choose `memory`"));
        None::<()>
    };
    assert_snapshot!(draft(GOOD).finish(check).map_or_else(|errors| errors.to_string(), |()| String::new()), @r#"
    error: a spine without memory
      --> hub.toml:16:12
       |
    16 | learning = "none"
       |            ^^^^^^ learns nothing
    17 | [topology.coordination.spine]
       | ----------------------------- this spine
       |
       = help: choose `memory`
    "#);
}

#[test]
fn a_cross_field_error_in_an_overridden_value_points_into_the_override() {
    let check = |_: &Root, findings: &mut Findings| {
        findings.report(Mistake::new("too many cores").at("topology[0].coordination.hub.cores"));
        None::<()>
    };
    let sources = Sources::from_text("hub.toml", GOOD).with_override("topology.coordination.hub.cores=99");
    let reported = decode::<Root>(sources).finish(check);
    assert_snapshot!(reported.map_or_else(|errors| errors.to_string(), |()| String::new()), @"
    error: too many cores
     |
     | --set topology.coordination.hub.cores=99
     |                                       ^^
    ");
}

#[test]
fn an_override_applied_to_several_elements_reports_its_errors_once() {
    let reported = super::report_with(GOOD, &["topology.coordination={ hubb = 1, spinee = 2 }"]);
    assert_snapshot!(reported, @"
    error: unknown coordination `hubb`
     |
     | --set topology.coordination={ hubb = 1, spinee = 2 }
     |                               ^^^^
     |
     = help: did you mean `hub`?

    error: unknown coordination `spinee`
     |
     | --set topology.coordination={ hubb = 1, spinee = 2 }
     |                                         ^^^^^^
     |
     = help: did you mean `spine`?
    ");
}

#[test]
fn a_cross_field_error_on_a_valid_value_is_reported_with_decoding_errors() {
    let text = GOOD.replace("cores = 4", "cores = 0");
    assert_eq!(messages(&text, "duration"), ["from the check", "`cores` cannot be 0"]);
}

#[test]
fn a_cross_field_error_on_an_invalid_value_is_suppressed() {
    let text = GOOD.replace("cores = 4", "cores = 0");
    assert_eq!(messages(&text, "topology[0].coordination.hub.cores"), ["`cores` cannot be 0"]);
}

#[test]
fn a_cross_field_error_on_a_missing_value_is_suppressed() {
    let text = GOOD.replace("cores = 4\n", "");
    assert_eq!(messages(&text, "topology[0].coordination.hub.cores"), ["`cores` is missing"]);
}

#[test]
fn a_cross_field_error_inside_an_unknown_variant_is_suppressed() {
    let text = GOOD.replace("coordination.hub", "coordination.hubb");
    assert_eq!(messages(&text, "topology[0].coordination.hub.cores"), ["unknown coordination `hubb`"]);
}

#[test]
fn an_invalid_element_makes_its_list_unreliable_but_not_other_elements() {
    let doubt = |text: &str| {
        let mut doubts = Vec::new();
        let check = |_: &Root, findings: &mut Findings| {
            doubts = ["topology", "topology[1]", "workload", "warm_up"]
                .map(|path| findings.is_doubtful(path))
                .into();
            Some(())
        };
        let _ = draft(text).finish(check);
        doubts
    };
    assert_eq!(doubt(&GOOD.replace("name = \"hub\"", "name = 3")), [true, false, false, false]);
}

#[test]
fn an_error_on_an_absent_value_points_at_its_table() {
    let check = |_: &Root, findings: &mut Findings| {
        findings.report(Mistake::new("retries are needed here").at("workload.retries"));
        None::<()>
    };
    assert_snapshot!(draft(GOOD).finish(check).map_or_else(|errors| errors.to_string(), |()| String::new()), @"
    error: retries are needed here
     --> hub.toml:4:1
      |
    4 | [workload]
      | ^^^^^^^^^^
    ");
}

/// A type that rejects every placeholder.
#[derive(Debug)]
struct Stubborn;

impl<'de> serde::Deserialize<'de> for Stubborn {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match String::deserialize(deserializer)?.as_str() {
            "stubborn" => Ok(Self),
            _ => Err(serde::de::Error::custom("not stubborn")),
        }
    }
}

#[derive(Debug, serde::Deserialize)]
#[expect(dead_code, reason = "only decoding matters here")]
struct Stubborns {
    one: Stubborn,
    many: Vec<Stubborn>,
    seed: u8,
}

#[test]
fn a_dropped_element_suppresses_cross_field_errors_in_its_list() {
    let text = "one = \"stubborn\"\nmany = [\"mild\", \"stubborn\"]\nseed = 1";
    let mut lengths = Vec::new();
    let check = |value: &Stubborns, findings: &mut Findings| {
        lengths.push(value.many.len());
        findings.report(Mistake::new("from the check").at("many[1]"));
        Some(())
    };
    let draft: Draft<Stubborns> = decode(Sources::from_text("hub.toml", text));
    let reported = draft.finish(check).map_err(|errors| errors.len());
    assert_eq!((reported, lengths), (Err(1), vec![1]));
}

#[test]
fn earlier_errors_are_reported_when_no_placeholder_is_accepted() {
    let text = "one = \"mild\"\nmany = []\nseed = 300\nsede = 1";
    let draft: Draft<Stubborns> = decode(Sources::from_text("hub.toml", text));
    let messages =
        |errors: super::super::Mistakes| errors.iter().map(|one| one.message().to_owned()).collect();
    let reported: Vec<String> = draft.into_value().map_or_else(messages, |_| Vec::new());
    assert_eq!(reported, ["not stubborn", "`seed` cannot be 300", "unknown key `sede`"]);
}

/// A map type that rejects an empty table.
#[derive(Debug)]
struct Kinds;

impl<'de> serde::Deserialize<'de> for Kinds {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let weights = std::collections::BTreeMap::<String, u32>::deserialize(deserializer)?;
        if weights.is_empty() { Err(serde::de::Error::custom("no kinds")) } else { Ok(Self) }
    }
}

#[test]
fn a_table_emptied_by_skipping_an_entry_gets_no_second_error() {
    type Named = std::collections::BTreeMap<String, Kinds>;
    let draft: Draft<Named> = decode(Sources::from_text("hub.toml", "a = { x = \"one\" }\nb = {}"));
    let messages =
        |errors: super::super::Mistakes| errors.iter().map(|one| one.message().to_owned()).collect();
    let reported: Vec<String> = draft.into_value().map_or_else(messages, |_| Vec::new());
    assert_eq!(reported, ["wrong type for `x`", "no kinds"]);
}

#[test]
fn two_missing_keys_in_one_table_are_both_reported() {
    let text = GOOD.replace("cores = 4\nservice = \"2 s\"\n", "");
    assert_snapshot!(report(&text), @r#"
    error: `cores` is missing
      --> hub.toml:10:1
       |
    10 | [topology.coordination.hub]
       | ^^^^^^^^^^^^^^^^^^^^^^^^^^^ in this table
       |
       = help: add a line to this table, such as `cores = 1`

    error: `service` is missing
      --> hub.toml:10:1
       |
    10 | [topology.coordination.hub]
       | ^^^^^^^^^^^^^^^^^^^^^^^^^^^ in this table
       |
       = help: add a line to this table, such as `service = "…"`
    "#);
}

#[test]
fn a_missing_list_does_not_hide_other_errors() {
    let text = "name = \"x\"\nduration = 5\n[workload]\nsed = 3\n";
    assert_snapshot!(report(text), @r#"
    error: `topology` is missing
    --> hub.toml
     = help: add a line `topology = …` above the first table, or a table `[topology]`

    error: wrong type for `duration`
     --> hub.toml:2:12
      |
    2 | duration = 5
      |            ^ expected a string, found a number
      |
      = help: write it in quotes: `"5"`

    error: `think` is missing
     --> hub.toml:3:1
      |
    3 | [workload]
      | ^^^^^^^^^^ in this table
      |
      = help: add a line to this table, such as `think = "…"`

    error: unknown key `sed`
     --> hub.toml:4:1
      |
    4 | sed = 3
      | ^^^
      |
      = help: did you mean `seed`?
    "#);
}

#[test]
fn an_invalid_element_does_not_hide_errors_in_later_elements() {
    let text =
        "name = \"x\"\nduration = \"1 s\"\ntopology = [3, { name = 4 }]\n[workload]\nseed = 3\nthink = 1\n";
    assert_snapshot!(report(text), @r#"
    error: wrong type for `topology[0]`
     --> hub.toml:3:13
      |
    3 | topology = [3, { name = 4 }]
      |             ^ expected a table, found a number

    error: `coordination` is missing
     --> hub.toml:3:16
      |
    3 | topology = [3, { name = 4 }]
      |                ^^^^^^^^^^^^ in this table
      |
      = help: add a line to this table, such as `coordination = { hub = {} }`

    error: wrong type for `name`
     --> hub.toml:3:25
      |
    3 | topology = [3, { name = 4 }]
      |                         ^ expected a string, found a number
      |
      = help: write it in quotes: `"4"`

    error: wrong type for `think`
     --> hub.toml:6:9
      |
    6 | think = 1
      |         ^ expected a string, found a number
      |
      = help: write it in quotes: `"1"`
    "#);
}
