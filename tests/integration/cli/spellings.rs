//! Scenario keys that have a standard spelling in addition to that of version 0.1.0.

use super::Sandbox;

/// A scenario with every such key except that of `history`, each written as `standard|old`.
const BOTH: &str = r#"agents = [4]
replicates = 2
duration = "60 s"
[workload]
arrivals.poisson.rate = "1 /s"
task.solve = "1 s"
tokens = { input = 100, output = 10 }
phase = [{ name = "a", duration|lasts = "20 s", load = 1 }, { name = "b", duration|lasts = "40 s", load = 2 }]
problems = { count = 20 }
[provider]
concurrency = 2
queue_capacity|queue_places = 3
retry = { max_attempts|tries = 4, max_delay|longest = "7 s" }
[[fault]]
of = "provider"
at = "30 s"
duration|lasts = "2 s"
[[topology]]
name = "hub"
transport.retry.max_delay|longest = "9 s"
learning.shared_store.queue_capacity|queue_places = 50
[topology.coordination.hub]
queue_capacity|queue_places = 40
supervisor = { tokens_per_turn = 10, max_tokens|longest = 800, compacted = 100 }
[[topology]]
name = "queue"
coordination.work_queue.fetch.poll = { interval = "2 min", max_delay|longest = "3 min" }
"#;

const PAIRS: [(&str, &str); 5] = [
    ("queue_capacity", "queue_places"),
    ("max_attempts", "tries"),
    ("duration", "lasts"),
    ("max_delay", "longest"),
    ("max_tokens", "longest"),
];

/// The scenario with the standard spellings, and with the old ones.
pub(super) fn scenarios() -> [String; 2] {
    [true, false].map(|is_standard| {
        PAIRS.iter().fold(BOTH.to_owned(), |text, (standard, old)| {
            text.replace(&format!("{standard}|{old}"), if is_standard { standard } else { old })
        })
    })
}

fn show(scenario: &str, options: &[&str]) -> String {
    let output = Sandbox::with(scenario).ceiling(&[&["show", "scenario.toml"], options].concat());
    assert_eq!((output.code, output.stderr.as_str()), (Some(0), ""));
    output.stdout
}

#[test]
fn both_spellings_give_the_same_scenario_without_a_warning() {
    let [standard, old] = scenarios().map(|scenario| show(&scenario, &[]));
    assert_eq!(standard, old);
    assert!(standard.contains("\ntries = 4  # same as `max_attempts`\n"), "{standard}");
    assert_eq!(show(&standard, &[]), standard);
}

/// A history needs closed-loop clients, which exclude phases.
#[test]
fn the_limit_of_a_history_has_two_spellings() {
    let [standard, old] = ["max_tokens", "longest"].map(|key| {
        let history = format!("workload.tokens.history = {{ per_turn = 50, {key} = 900, compacted = 100 }}");
        show(&super::compare::HUB.replace("seed = 1", &history), &[])
    });
    assert_eq!(standard, old);
    assert!(standard.contains("  # same as `max_tokens`\n"), "{standard}");
}

#[test]
fn set_overrides_a_key_in_either_spelling() {
    for scenario in scenarios() {
        for key in ["max_attempts", "tries"] {
            let shown = show(&scenario, &["--set", &format!("provider.retry.{key}=9")]);
            assert!(shown.contains("\ntries = 9 "), "{key}: {shown}");
        }
        for key in ["duration", "lasts"] {
            let shown = show(&scenario, &["--set", &format!("workload.phase.a.{key}=\"11 s\"")]);
            assert!(
                shown.contains("\nlasts = \"11 s\"") && shown.contains("\nduration = \"1 min\""),
                "{shown}"
            );
        }
    }
}

#[test]
fn errors_suggest_the_standard_spelling_and_reject_both_at_once() {
    let [standard, _] = scenarios();
    let error = |to: &str| {
        let output =
            Sandbox::with(standard.replace("max_attempts = 4", to)).ceiling(&["check", "scenario.toml"]);
        assert_ne!(output.code, Some(0));
        output.stderr
    };
    let unknown = error("zzz = 4");
    assert!(unknown.contains("max_attempts") && !unknown.contains("tries"), "{unknown}");
    let twice = error("max_attempts = 4, tries = 5");
    assert!(twice.contains("`tries` is another spelling"), "{twice}");
    let misplaced = error("max_tokens = 4");
    assert!(misplaced.contains("unknown key `max_tokens`"), "{misplaced}");
}

#[test]
fn a_swept_key_conflicts_with_its_other_spelling() {
    let [standard, _] = scenarios();
    let axis = |key: &str| format!("[[sweep.axis]]\nkey = {key}\nvalues = [2, 3]\n");
    let (new, old) = ("\"provider.retry.max_attempts\"", "\"provider.retry.tries\"");
    let cases: [(String, &[&str], &str); 3] = [
        (axis(new), &["--set", "provider.retry.tries=5"], "is both swept and set"),
        (axis(new) + &axis(old), &[], "two axes sweep the key"),
        (axis(&format!("[{new}, {old}]")), &[], "is swept twice"),
    ];
    for (axes, options, message) in cases {
        let sandbox = Sandbox::with(format!("{standard}{axes}"));
        let output = sandbox.ceiling(&[&["check", "scenario.toml"], options].concat());
        assert_eq!(output.code, Some(65), "{axes}");
        assert!(output.stderr.contains(message), "{}", output.stderr);
    }
}

#[test]
fn a_key_that_never_had_an_old_spelling_is_stored_in_the_standard_one() {
    let [standard, _] = scenarios();
    let record = "[[record]]\nname = \"plan\"\nretry = { max_attempts = 6, max_delay = \"5 s\" }\n";
    let scenario = standard.replace("[provider]", "task.updates = \"plan\"\n[provider]") + record;
    let shown = show(&scenario, &[]);
    assert!(shown.contains("\nmax_attempts = 6") && shown.contains("\nmax_delay = \"5 s\""), "{shown}");
}

#[test]
fn every_nested_hub_has_both_spellings() {
    for strategy in ["sharded_hub", "hierarchy"] {
        let [standard, old] = scenarios().map(|scenario| {
            show(&scenario.replace("coordination.hub]", &format!("coordination.{strategy}.hub]")), &[])
        });
        assert_eq!(standard, old);
        assert!(old.contains("\nqueue_places = 40 ") && old.contains("\nlongest = 800 "), "{old}");
    }
}

#[test]
fn a_sweep_names_its_key_as_it_is_written() {
    for scenario in scenarios() {
        for key in ["provider.retry.max_attempts", "provider.retry.tries"] {
            let swept = format!("{scenario}[[sweep.axis]]\nkey = \"{key}\"\nvalues = [2, 3]\n");
            let shown = show(&swept, &[]);
            assert!(shown.contains("\ntries = 2 ") && shown.contains(&format!("key = \"{key}\"")), "{shown}");
        }
    }
}

#[test]
fn a_hint_for_an_override_keeps_its_spelling() {
    for scenario in scenarios() {
        let output = Sandbox::with(scenario).ceiling(&["check", "scenario.toml", "--set", "tries=3"]);
        assert!(output.stderr.contains("did you mean `provider.retry.tries`?"), "{}", output.stderr);
    }
}
