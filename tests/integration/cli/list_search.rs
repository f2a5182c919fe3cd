//! Tests `ceiling list WORD…`, which searches keys and metrics.

use std::fs;

use super::{Sandbox, repo_path};

fn listed(query: &str) -> String {
    let arguments: Vec<&str> = ["list"].into_iter().chain(query.split(' ')).collect();
    Sandbox::with("").ceiling(&arguments).data().to_owned()
}

/// The paths of the matches, in order.
fn paths(text: &str) -> Vec<&str> {
    text.lines().filter_map(|line| line.split(' ').next()).filter(|path| !path.is_empty()).collect()
}

#[test]
fn the_terms_of_the_field_find_their_keys() {
    for (query, path) in [
        ("Standby", "fault.duration"),
        ("failover", "model.fallback"),
        ("429", "model.requests_per_minute"),
        ("rate limits", "provider.tokens_per_minute"),
        ("tpm", "model.tokens_per_minute"),
        ("RPM", "provider.requests_per_minute"),
        ("cold start", "agent.scaling.start"),
        ("autoscaling", "agent.scaling"),
        ("visibility timeout", "topology.coordination.work_queue.lease"),
        ("dead-letter", "topology.coordination.work_queue.lease"),
        ("think time", "workload.arrivals.closed.think"),
        ("connection pool", "resource.units"),
        ("backoff", "model.retry.wait"),
        ("retries", "model.retry"),
        ("circuit breaker", "model.breaker"),
        ("TTL", "knowledge.time_to_live"),
        ("GPU", "model.server.replicas"),
        ("late starts", "late_starts_ratio"),
        ("weibull", "weibull"),
    ] {
        let text = listed(query);
        assert!(paths(&text).contains(&path), "{query}: {text}");
    }
}

#[test]
fn a_match_has_its_path_its_default_and_its_description() {
    let text = listed("route.retry.wait");
    let expected = "route.retry.wait (default: 2 s (assumed))\n    \
                    The backoff delay before the second attempt.\n    Also: model.retry.wait\n";
    assert!(text.starts_with(expected), "{text}");
    assert!(listed("hosts.cores").starts_with("hosts.cores (required)\n"));
}

#[test]
fn names_come_before_descriptions() {
    let text = listed("timeout");
    let paths = paths(&text);
    assert_eq!(paths[0], "provider.timeout");
    assert!(paths.contains(&"topology.coordination.work_queue.lease"), "{text}");
    assert!(paths.is_sorted_by_key(|path| !path.contains("timeout")), "{text}");
}

#[test]
fn case_and_separators_do_not_matter() {
    assert_eq!(listed("time_to_live"), listed("Time TO live"));
}

#[test]
fn a_word_does_not_match_inside_another() {
    assert_eq!(paths(&listed("ttl")), ["knowledge.time_to_live", "model.cache.lifetime"]);
}

#[test]
fn a_named_value_is_shown_if_it_is_the_match() {
    assert!(listed("sticky").contains("\n    \"sticky\": "));
    assert!(!listed("route.balancing").contains("sticky"));
}

#[test]
fn every_key_of_the_reference_is_found() {
    let page = fs::read_to_string(repo_path("docs/reference/keys.md")).expect("the page can be read");
    let rows = page.lines().filter_map(|line| Some(line.strip_prefix("| `")?.split_once('`')?.0));
    let mut keys: Vec<&str> = rows.collect();
    keys.sort_unstable();
    assert!(keys.len() > 600, "{keys:?}");
    for group in keys.chunk_by(|one, other| one[..1] == other[..1]) {
        let text = listed(&group[0][..1]);
        let words: Vec<&str> = text.split([' ', ',', '\n']).collect();
        assert_eq!(group.iter().find(|key| !words.contains(key)), None);
    }
}

#[test]
fn a_topic_is_searched_only_with_other_words() {
    assert!(listed("provider").starts_with("Provider: [provider]\n"));
    assert!(listed("provider timeout").starts_with("provider.timeout "));
    assert!(listed("preset").ends_with("run `ceiling list presets`.\n"));
}

#[test]
fn no_match_is_a_usage_error_with_a_hint() {
    for (query, hint) in [
        ("metrcs", "did you mean `ceiling list metrics`?"),
        ("visibility timeuot", "did you mean `ceiling list visibility timeout`?"),
        ("xyzzyx", "or a topic: `planes`"),
        ("日本語", "or a topic: `planes`"),
        ("_", "or a topic: `planes`"),
        ("", "or a topic: `planes`"),
    ] {
        let output = Sandbox::with("").ceiling(&["list", query]);
        assert_eq!((output.code, output.stdout.as_str()), (Some(2), ""), "{query}");
        assert!(output.stderr.contains(hint), "{query}: {}", output.stderr);
    }
}

#[test]
fn help_and_completions_offer_the_topics() {
    for arguments in [["list", "--help"], ["completions", "bash"]] {
        assert!(Sandbox::with("").ceiling(&arguments).data().contains("distributions"), "{arguments:?}");
    }
}
