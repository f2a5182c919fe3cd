//! Matching, scopes, feedback, deletion, eviction, expiry and statistics.

use ceiling_outcome::{PacketError, RouterError, Solution, VectorPolicy, VectorRouter, cosine};

use crate::{Draws, at, emit, keys, router, router_with};

#[test]
fn the_cosine_decides_and_orders_the_matches() {
    let router = router(0.85);
    for (key, cosine, confidence) in [("far", 0.849, 1.0), ("near", 0.851, 1.0), ("nearest", 0.95, 0.1)] {
        router
            .emit("", key, &at(cosine).map(|number| 7.0 * number), Solution::new("a", "", confidence))
            .unwrap();
    }
    assert_eq!(keys(&router, "", &at(1.0)), ["nearest", "near"]);
    let found = router.lookup("", &at(1.0)).unwrap().unwrap();
    assert_eq!(found.key(), "nearest");
    assert!((found.similarity() - 0.95).abs() < 1e-6);
    assert_eq!(router.nearest("", &at(1.0), 0), Ok(vec![]));
}

#[test]
fn an_equal_vector_matches_at_the_threshold_one() {
    let (router, mut draws) = (router(1.0), Draws(1));
    let vectors: Vec<_> = (0..600).map(|_| draws.vector(50)).collect();
    vectors.iter().enumerate().for_each(|(index, vector)| _ = emit(&router, "", &index.to_string(), vector));
    for (index, vector) in vectors.iter().enumerate() {
        assert_eq!(keys(&router, "", vector), [index.to_string()]);
    }
}

#[test]
fn no_call_reaches_another_scope() {
    let router = router(0.85);
    for scope in ["acme", "globex"] {
        router.emit(scope, "key", &at(1.0), Solution::new("a", scope, 0.9)).unwrap();
    }
    assert_eq!(router.lookup("", &at(1.0)), Ok(None));
    let found = router.lookup("acme", &at(1.0)).unwrap().unwrap();
    assert_eq!((found.solution().summary.as_str(), found.outcome().scope()), ("acme", "acme"));
    router.feedback(&found, false);
    assert!(router.delete("acme", "key"));
    assert!(!router.delete("acme", "key"));
    assert_eq!(router.statistics(Some("acme")).failed_count, 1);
    assert_eq!(router.delete_scope("acme"), 0);
    assert_eq!(router.statistics(Some("acme")), Default::default());
    assert_eq!(router.statistics(Some("globex")).lookup_count, 0);
    assert_eq!(keys(&router, "globex", &at(1.0)), ["key"]);
    assert_eq!(router.delete_scope("globex"), 1);
    assert!(router.is_empty());
}

#[test]
fn a_failed_outcome_matches_only_nearer_problems() {
    let router = router(0.85);
    emit(&router, "", "key", &at(1.0));
    let report = |cosine, has_worked| router.feedback(&router.lookup("", &at(cosine)).unwrap()?, has_worked);
    assert_eq!(report(0.9, false).unwrap().record().failed(), 1);
    assert_eq!((report(0.9, true), report(0.87, true)), (None, None));
    assert_eq!(report(0.91, true).unwrap().record().worked(), 1);
    assert!(report(1.0, false).is_some());
    assert_eq!(report(1.0, true), None);
    let counts = router.statistics(None);
    assert_eq!((counts.hit_ratio(), counts.wrong_ratio()), (Some(0.5), Some(2.0 / 3.0)));
}

#[test]
fn a_new_outcome_replaces_that_of_its_key_and_ignores_its_feedback() {
    let router = router(0.85);
    emit(&router, "", "key", &at(1.0));
    let old = router.lookup("", &at(1.0)).unwrap().unwrap();
    emit(&router, "", "key", &at(1.0));
    assert_eq!(router.feedback(&old, false), None);
    assert_eq!(keys(&router, "", &at(1.0)), ["key"]);
}

#[test]
fn a_busy_scope_evicts_its_own_outcomes() {
    let (router, _) = router_with(|policy| policy.capacity = 10);
    emit(&router, "quiet", "key", &at(1.0));
    (0..1_000).for_each(|index| _ = emit(&router, "busy", &index.to_string(), &at(1.0)));
    assert_eq!(keys(&router, "quiet", &at(1.0)), ["key"]);
    let busy = router.statistics(Some("busy"));
    assert_eq!((busy.outcome_count, busy.evicted_count, router.len()), (9, 991, 10));
}

#[test]
fn an_outcome_expires_by_the_shorter_lifetime_and_before_any_eviction() {
    let (router, set_time) = router_with(|policy| (policy.time_to_live_ns, policy.capacity) = (Some(100), 2));
    for (key, limit_ns) in [("long", 1_000), ("short", 10)] {
        let mut solution = Solution::new("a", "", 0.9);
        solution.time_to_live_ns = Some(limit_ns);
        router.emit("", key, &at(1.0), solution).unwrap();
    }
    set_time(10);
    emit(&router, "", "new", &at(0.9));
    set_time(99);
    assert_eq!(keys(&router, "", &at(1.0)), ["long", "new"]);
    set_time(100);
    assert_eq!(keys(&router, "", &at(1.0)), ["new"]);
    let counts = router.statistics(None);
    assert_eq!((counts.outcome_count, counts.expired_count, counts.evicted_count), (1, 2, 0));
}

/// The reference is a list in the order of use. The capacity is large enough for sketches.
#[test]
fn random_calls_agree_with_a_list_that_evicts_the_least_recently_used() {
    let (router, _) = router_with(|policy| (policy.capacity, policy.cosine_min) = (300, 0.99));
    let mut draws = Draws(2);
    let vectors: Vec<_> = (0..600).map(|_| draws.vector(40)).collect();
    let mut list: Vec<usize> = Vec::new();
    for _ in 0..20_000 {
        let index = draws.below(vectors.len());
        let was_stored = list.contains(&index);
        list.retain(|other| *other != index);
        match draws.below(10) {
            0 => assert_eq!(router.delete("", &index.to_string()), was_stored),
            1..5 => {
                assert_eq!(
                    keys(&router, "", &vectors[index]),
                    Vec::from_iter(was_stored.then(|| index.to_string()))
                );
                list.extend(was_stored.then_some(index));
            }
            _ => {
                emit(&router, "", &index.to_string(), &vectors[index]);
                list.push(index);
                list.drain(..list.len().saturating_sub(300));
            }
        }
        assert_eq!(router.len(), list.len());
    }
}

#[test]
fn the_counts_of_empty_scopes_are_bounded() {
    let router = router(0.85);
    emit(&router, "tenant", "key", &at(1.0));
    keys(&router, "tenant", &at(1.0));
    (0..20_000).for_each(|index| _ = keys(&router, &format!("session {index}"), &at(1.0)));
    let lookups = |scope| router.statistics(scope).lookup_count;
    assert_eq!([Some("session 0"), Some("tenant"), None].map(lookups), [0, 1, 20_001]);
}

#[test]
fn concurrent_calls_respect_the_scopes_and_the_capacity() {
    let (router, _) = router_with(|policy| policy.capacity = 400);
    std::thread::scope(|threads| {
        for scope in ["a", "b", "c", "d"] {
            let router = router.clone();
            threads.spawn(move || {
                for index in 0..500 {
                    emit(&router, scope, &index.to_string(), &at(1.0));
                    let found = router.lookup(scope, &at(0.9)).unwrap().unwrap();
                    assert_eq!(router.feedback(&found, true).unwrap().scope(), scope);
                }
            });
        }
    });
    let counts = router.statistics(None);
    assert_eq!([counts.outcome_count, counts.hit_count, counts.evicted_count], [400, 2_000, 1_600]);
}

#[test]
fn invalid_input_is_rejected_and_changes_nothing() {
    let router = router(0.85);
    let no_agent = router.emit("", "key", &[1.0; 5], Solution::new("", "", 0.9));
    assert_eq!(no_agent, Err(PacketError::NoAgent.into()));
    assert!(router.emit("", "key", &[1.0; 5], Solution::new("a", "", 0.9).with("x", f64::NAN)).is_err());
    emit(&router, "", "key", &at(1.0));
    for (vector, error) in [
        (vec![], RouterError::DimensionOutOfRange),
        (vec![1.0; 1_000_000], RouterError::DimensionOutOfRange),
        (vec![1.0; 3], RouterError::MixedDimensions { expected: 2, found: 3 }),
        (vec![1.0, f32::NAN], RouterError::NotFinite(1)),
        (vec![f32::INFINITY, 1.0], RouterError::NotFinite(0)),
        (vec![0.0; 2], RouterError::ZeroVector),
    ] {
        assert_eq!(router.emit("", "key", &vector, Solution::new("a", "", 0.9)), Err(error.clone()));
        assert_eq!(router.lookup("other", &vector), Err(error.clone()));
        assert_eq!(cosine(&at(1.0), &vector), Err(error));
    }
    assert_eq!(keys(&router, "", &[f32::MAX, 0.0]), ["key"]);
    assert_eq!(keys(&router, "", &[f32::MIN_POSITIVE, 0.0]), ["key"]);
    assert!(VectorRouter::new(VectorPolicy::new(f64::NAN), || 0).is_err());
}

#[test]
fn equal_vectors_give_a_bounded_result() {
    let (router, _) = router_with(|policy| policy.capacity = 1_000);
    (0..5_000).for_each(|index| _ = emit(&router, "", &index.to_string(), &[1.0; 8]));
    assert_eq!(router.nearest("", &[1.0; 8], 5).unwrap().len(), 5);
    assert_eq!(keys(&router, "", &[2.0, 1.0, 1.0, 1.0, 1.0, 1.0, 1.0, 1.0]).len(), 1_000);
    assert_eq!(router.lookup("", &[-1.0; 8]), Ok(None));
}
