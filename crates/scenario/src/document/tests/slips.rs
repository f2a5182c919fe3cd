//! What people write that is no TOML: one message each, and what it says to type puts it right.

use insta::assert_snapshot;

use super::super::mistake::{Mistake, Mistakes, Place};
use super::super::{Sources, decode};
use super::{GOOD, Whole, report};

/// A part of the good document, what somebody writes in its place, what is wrong with that, and what is to be typed.
const SLIPS: [(&str, &str, &str, &str); 54] = [
    ("seed = 7", "seed = 7;", "nothing belongs behind a value, not even `;`", "leave `;` out"),
    ("seed = 7", "seed = 7,", "nothing belongs behind a value, not even `,`", "leave `,` out"),
    ("seed = 7", "seed = 7 // seven", "a comment begins with `#`", "write `7  # seven`"),
    ("seed = 7", "seed = 7 /* seven */", "a comment begins with `#`", "write `7  # seven`"),
    ("seed = 7", "// seven\nseed = 7", "a comment does not begin with `//`", "write `# seven`"),
    ("seed = 7", "; seven\nseed = 7", "a comment does not begin with `;`", "write `# seven`"),
    ("seed = 7", "seed: 7", "`:` where `=` belongs", "write `seed = 7`"),
    ("seed = 7", "seed := 7", "`:=` where `=` belongs", "write `seed = 7`"),
    ("seed = 7", "seed == 7", "`=` stands alone between key and value", "write `seed = 7`"),
    ("seed = 7", "seed => 7", "`=` stands alone between key and value", "write `seed = 7`"),
    ("seed = 7", "seed ＝ 7", "`＝` where `=` belongs", "write `seed = 7`"),
    ("seed = 7", "seed 7", "`=` is missing between key and value", "write `seed = 7`"),
    ("seed = 7", "seed = 7k", "`7k` is not a whole number, 0 or more", "write `7000`"),
    ("seed = 7", "seed = 1,000", "`1,000` is not a whole number, 0 or more", "write `1000`"),
    ("seed = 7", "seed = 007", "`007` is not a whole number, 0 or more", "write `7`"),
    ("seed = 7", "seed = \"1,000\"", "wrong type for `seed`", "write `1000`"),
    ("seed = 7", "seed = 1e3", "wrong type for `seed`", "write `1000`"),
    ("seed = 7", "seed = seven", "`seven` is not a whole number, 0 or more", "write it in digits, as in `2`"),
    (
        "seed = 7",
        "seed = 3 + 4",
        "`3 + 4` is not a whole number, 0 or more",
        "nothing is calculated here: write the result",
    ),
    (
        "seed = 7",
        "seed = 3 – 4",
        "`3 – 4` is not a whole number, 0 or more",
        "nothing is calculated here: write the result",
    ),
    ("seed = 7", "seed = 7\nis_open = True", "`True` is not `true` or `false`", "write `true`"),
    ("seed = 7", "seed = 7\nis_open = no", "`no` is not `true` or `false`", "write `false`"),
    ("seed = 7", "seed = 7\nretries = null", "there is no `null` in TOML", "leave the line out"),
    ("seed = 7", "seed = 7\nwindow = [1 2]", "`1 2` is not a number", "write `1, 2`"),
    ("seed = 7", "seed = 7\nwindow = [1; 2]", "`1; 2` is not a number", "write `1, 2`"),
    (
        "seed = 7",
        "seed = 7\nwindow = [1, 2",
        "the list that begins here has no `]`",
        "write `window = [1, 2]`",
    ),
    (
        "seed = 7",
        "seed = 7\nwindow = [1, 2]]",
        "nothing belongs behind a value, not even `]`",
        "leave `]` out",
    ),
    (
        "seed = 7",
        "seed = 7\nwindow = [1, 2];",
        "nothing belongs behind a value, not even `;`",
        "leave `;` out",
    ),
    ("\"60 s\"", "60 s", "the quotes are missing", "write `\"60 s\"`"),
    ("\"60 s\"", "60 s\"", "the opening quote is missing", "write `\"60 s\"`"),
    ("\"60 s\"", "\"60 s", "the closing quote is missing", "write `\"60 s\"`"),
    ("\"60 s\"", "\"60 s;", "the closing quote is missing", "write `\"60 s\"`"),
    ("\"60 s\"", "\"60 s\";", "nothing belongs behind a value, not even `;`", "leave `;` out"),
    ("\"60 s\"", "“60 s”", "`“` is no quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"60 s\"", "„60 s“", "`„` is no quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"60 s\"", "‘60 s’", "`‘` is no quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"60 s\"", "`60 s`", "a backtick is no quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"60 s\"", "\"60 s”", "`”` is no quote in TOML", "write straight quotes: `\"60 s\"`"),
    ("\"hub and spine\"", "hub and spine", "the quotes are missing", "write `\"hub and spine\"`"),
    (
        "\"hub and spine\"",
        "\"the \"hub\"\"",
        "the text does not end with its quotes",
        "write `'the \"hub\"'`",
    ),
    (
        "\"hub and spine\"",
        "\"C:\\data\\new\"",
        "between double quotes `\\d` means nothing",
        "write `'C:\\data\\new'`",
    ),
    ("seed = 7", "seed = 7 ; seven", "a comment begins with `#`", "write `7  # seven`"),
    ("seed = 7", "seed = 7\nshare = .5", "`.5` is not a number", "write `0.5`"),
    ("seed = 7", "seed = 7\nwindow = [1-2]", "`1-2` is not a number", "write `1, 2`"),
    (
        "seed = 7",
        "seed = 7\nwindow = [1, 2)",
        "the list that begins here has no `]`",
        "write `window = [1, 2]`",
    ),
    ("seed = 7", "seed = 7\nwindow = {1, 2}", "a list stands in square brackets", "write `[1, 2]`"),
    (
        "[topology.coordination.spine]\nlanes = 8",
        "coordination = { spine: { lanes: 8 } }",
        "`:` where `=` belongs",
        "write `=` behind each key",
    ),
    (
        "[workload]\nseed = 7\nthink = \"1 s\"",
        "workload = { seed = 7, think = \"1 s\", share = 0,5 }",
        "`0,5` is not a number",
        "write `0.5`",
    ),
    ("\"none\"", "none", "the quotes are missing", "write `\"none\"`"),
    (
        "lanes = 8",
        "lanes = 8 lanes",
        "`8 lanes` is not a whole number, 1 or more",
        "write it in digits, as in `2`",
    ),
    ("[workload]", "[workload", "this is not how a table begins", "write `[workload]`"),
    ("[workload]", "[workload];", "a table begins on a line of its own", "write `[workload]`"),
    ("[workload]", "[workload] // work", "a comment begins with `#`", "write `[workload]`"),
    (
        "[[topology]]\nname = \"hub\"",
        "[[topology]\nname = \"hub\"",
        "this is not how a table begins",
        "write `[[topology]]`",
    ),
];

fn mistakes(text: &str) -> Option<Mistakes> {
    decode::<Whole>(Sources::from_text("hub.toml", text)).into_value().err()
}

/// The text after somebody did what a mistake says; `None` where it leaves the value to them.
fn mended(text: &str, mistake: &Mistake) -> Option<String> {
    let Place::Span(span) = &mistake.place else { return None };
    let help = mistake.help.as_deref()?;
    let typed = help.split_once('`')?.1.rsplit_once('`')?.0;
    let line_start = text[..span.start].rfind('\n').map_or(0, |at| at + 1);
    let line_end = text[span.start..].find('\n').map_or(text.len(), |at| span.start + at);
    let value_start = text[line_start..span.start].rfind("= ").map_or(line_start, |at| line_start + at + 2);
    let is_header = typed.trim_start_matches('[').starts_with(char::is_alphabetic) && typed.ends_with(']');
    let place = match help {
        _ if help.starts_with("leave") => {
            return Some(format!("{}{}", &text[..span.start], &text[span.end..]));
        }
        _ if !help.starts_with("write ") || help.starts_with("write it") || typed == "=" => return None,
        _ if typed.contains(" = ") || is_header || span.start == line_start => line_start..line_end,
        _ if typed.contains('#') => value_start..line_end,
        _ => span.clone(),
    };
    Some(format!("{}{typed}{}", &text[..place.start], &text[place.end..]))
}

#[test]
fn a_slip_is_told_once_and_what_is_to_be_typed_puts_it_right() {
    let mut wrong = Vec::new();
    for (part, slip, message, help) in &SLIPS {
        assert!(GOOD.contains(part), "the good document has no {part}");
        let text = GOOD.replacen(part, slip, 1);
        let Some(mistakes) = mistakes(&text) else {
            wrong.push(format!("{slip}: taken"));
            continue;
        };
        let told: Vec<_> =
            mistakes.iter().map(|mistake| (mistake.message(), mistake.help.as_deref())).collect();
        if told != [(*message, Some(*help))] {
            wrong.push(format!("{slip}: {told:?}"));
        }
        if let Some(mended) = mistakes.iter().next().and_then(|mistake| mended(&text, mistake)) {
            let told = report(&mended);
            if told != "fine" {
                wrong.push(format!("{slip}, mended: {told}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_list_that_never_ends_hides_no_other_mistake() {
    let text = GOOD.replace("seed = 7", "seed = 7\nwindow = [1, 2").replace("cores = 4", "cores = 0");
    let told: Vec<String> =
        mistakes(&text).iter().flat_map(Mistakes::iter).map(|one| one.message().to_owned()).collect();
    assert_eq!(told, ["the list that begins here has no `]`", "`cores` cannot be 0"]);
}

#[test]
fn a_file_in_another_language_is_told_once() {
    for (text, message) in [
        ("question: x\nagents:\n  - 10\n  - 30\n", "this is YAML, and a scenario is TOML"),
        ("{\"agents\": [10],\n \"seed\": 7}", "this is JSON, and a scenario is TOML"),
        ("<!DOCTYPE html>\n<html>\n", "this is a web page, and a scenario is TOML"),
        (
            "a = 1\n<<<<<<< HEAD\nb = 1\n=======\nb = 2\n>>>>>>> branch\n",
            "two versions of the file were merged, and nobody chose between them",
        ),
    ] {
        let told: Vec<String> =
            mistakes(text).iter().flat_map(Mistakes::iter).map(|one| one.message().to_owned()).collect();
        assert_eq!(told, [message]);
    }
}

#[test]
fn several_elements_with_the_header_of_one_are_one_mistake() {
    let told = report(&GOOD.replace("[[topology]]", "[topology]"));
    assert_eq!(told.matches("error: ").count(), 1, "{told}");
    assert!(told.contains("each element begins with `[[topology]]`"), "{told}");
}

#[test]
fn a_kind_in_the_place_of_its_key_is_one_mistake() {
    let text = GOOD.replacen("[topology.coordination.", "[topology.", 1);
    assert_snapshot!(report(&text), @"
    error: `hub` is a kind of `coordination`, which is missing
      --> hub.toml:10:11
       |
    10 | [topology.hub]
       |           ^^^
       |
       = help: write `[topology.coordination.hub]`
    ");
}

#[test]
fn a_table_in_a_list_without_elements_needs_one_above_it() {
    let text = "seed = 1\n\n[topology.hub]\ncores = 2\n";
    let told = report(text);
    assert!(
        told.contains("= help: each element begins with `[[topology]]`: write it above this line"),
        "{told}"
    );
}

#[test]
fn a_key_of_the_whole_file_below_a_table_belongs_above() {
    let told = report(&format!("{}\nduration = \"60 s\"\n", GOOD.replace("duration = \"60 s\"\n", "")));
    assert!(told.contains("`duration` is no key of `[topology.coordination.spine]`"), "{told}");
}
