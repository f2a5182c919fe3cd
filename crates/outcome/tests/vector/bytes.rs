//! Messages between routers, and saved routers.

use ceiling_outcome::{RouterError, SharedRouter, Solution, VectorRouter};
use sha2::{Digest, Sha256};

use crate::{at, emit, keys, router, router_with};

fn filled() -> VectorRouter {
    let router = router(0.85);
    let mut solution =
        Solution::new("agent 47", "ü", 0.9).with("days", 9.5).with("by", "card").with("on", true);
    solution.time_to_live_ns = Some(1_000);
    router.emit("acme", "one", &at(1.0), solution).unwrap();
    emit(&router, "globex", "two", &at(0.9));
    router.feedback(&router.lookup("acme", &at(0.9)).unwrap().unwrap(), false);
    router
}

#[test]
fn a_loaded_router_has_the_same_matches_and_order_of_use() {
    let (original, copy) = (filled(), router(0.85));
    let saved = original.save(None);
    assert_eq!(copy.load(&saved, None), Ok(2));
    assert_eq!(copy.save(None), saved);
    for (scope, cosine) in [("acme", 1.0), ("acme", 0.9), ("globex", 1.0)] {
        assert_eq!(copy.lookup(scope, &at(cosine)), original.lookup(scope, &at(cosine)));
    }
    assert_eq!(copy.load(&router(0.85).save(None), None), Ok(0));
}

/// Files outlive releases. If this fails, the format needs a new version, and version 1 must remain readable.
#[test]
fn the_bytes_of_version_1_do_not_change() {
    let saved = filled().save(None);
    assert_eq!((saved.len(), &saved[saved.len() - 4..]), (334, &[156, 51, 72, 175][..]));
}

#[test]
fn saving_loading_and_receiving_can_be_limited_to_a_scope() {
    let (original, copy) = (filled(), router(0.85));
    assert!(!String::from_utf8_lossy(&original.save(Some("acme"))).contains("globex"));
    assert_eq!(copy.load(&original.save(None), Some("acme")), Ok(1));
    let message = emit(&original, "globex", "three", &at(1.0)).encode();
    assert_eq!(copy.receive(&message, Some("acme")), Err(RouterError::OtherScope("acme".to_owned())));
    assert_eq!(copy.len(), 1);
    assert_eq!(copy.receive(&message, None), Ok(true));
    assert_eq!(keys(&copy, "globex", &at(1.0)), ["three"]);
    assert_eq!(keys(&copy, "acme", &at(1.0)), ["one"]);
}

#[test]
fn routers_agree_on_the_outcome_of_a_key_whatever_their_clocks() {
    let ((fast, set_time), slow) = (router_with(|_| ()), router(0.85));
    let solve = |router: &VectorRouter, summary| {
        router.emit("", "key", &at(1.0), Solution::new("a", summary, 0.9)).unwrap().encode()
    };
    let (one, other) = (solve(&fast, "one"), solve(&slow, "other"));
    assert_ne!(fast.receive(&other, None), slow.receive(&one, None));
    assert_eq!(fast.save(None), slow.save(None));
    set_time(1_000);
    let wrong = solve(&fast, "wrong");
    assert_eq!(slow.receive(&wrong, None), Ok(true));
    assert_eq!(fast.receive(&solve(&slow, "corrected"), None), Ok(true));
    assert_eq!(fast.receive(&wrong, None), Ok(false));
}

#[test]
fn feedback_travels_and_an_older_copy_does_not_undo_it() {
    let (here, there) = (router(0.85), router(0.85));
    let first = emit(&here, "", "key", &at(1.0)).encode();
    assert_eq!(there.receive(&first, None), Ok(true));
    let updated = here.feedback(&here.lookup("", &at(0.9)).unwrap().unwrap(), false).unwrap();
    for message in [updated.encode(), first] {
        assert_eq!(there.receive(&message, None), Ok(false));
        assert_eq!(there.lookup("", &at(0.9)), Ok(None));
    }
}

#[test]
fn an_expired_outcome_is_not_loaded() {
    let (late, set_time) = router_with(|_| ());
    set_time(1_000);
    assert_eq!(late.load(&filled().save(None), None), Ok(1));
}

#[test]
fn every_truncation_and_every_changed_byte_is_detected() {
    let (saved, copy) = (filled().save(None), router(0.85));
    for position in 0..saved.len() {
        assert_eq!(copy.load(&saved[..position], None), Err(RouterError::Truncated(position)));
        let mut changed = saved.clone();
        changed[position] ^= 1;
        assert!(copy.load(&changed, None).is_err());
    }
    assert_eq!(copy.load(&[&saved[..], b"\n"].concat(), None), Err(RouterError::Corrupted));
    assert!(copy.is_empty());
}

#[test]
fn invalid_content_with_a_valid_checksum_does_not_panic() {
    let saved = filled().save(None);
    let content = &saved[..saved.len() - 32];
    for (position, byte) in
        (0..content.len()).flat_map(|position| [0, 0x7f, 0xff].map(|byte| (position, byte)))
    {
        let mut changed = content.to_vec();
        changed[position] = byte;
        changed.extend_from_slice(&Sha256::digest(&changed));
        let copy = router(0.0);
        if copy.load(&changed, None).is_ok() {
            assert!(copy.nearest("acme", &at(1.0), 5).unwrap().iter().all(|found| found.similarity() <= 1.0));
        }
    }
}

#[test]
fn foreign_input_is_named() {
    let (mut saved, copy) = (filled().save(None), router(0.85));
    let packet = SharedRouter::new(|| 0).emit("a", "problem", "", 0.9, &[]).unwrap();
    assert_eq!(copy.receive(packet.encoding(), None), Err(RouterError::PacketWithoutVector));
    assert_eq!(copy.load(b"{}", None), Err(RouterError::UnknownFormat));
    assert_eq!(copy.receive(&saved, None), Err(RouterError::NotOneOutcome(2)));
    emit(&copy, "", "key", &[1.0; 3]);
    assert_eq!(copy.load(&saved, None), Err(RouterError::MixedDimensions { expected: 3, found: 2 }));
    let (named, _) = router_with(|policy| policy.model = "e5".to_owned());
    assert!(matches!(named.load(&saved, None), Err(RouterError::OtherModel { .. })));
    saved[8] = 2;
    assert_eq!(copy.load(&saved, None), Err(RouterError::UnknownVersion(2)));
}
