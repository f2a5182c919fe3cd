//! Opens the router, the message and the packet that the Python module of 0.3.0 saved.
//!
//! `python/tests/test_stored.py` describes their contents. Later releases write the same format.

use std::fs;

use ceiling_testing::in_repository;
use coordination_ceiling::outcome::{OutcomePacket, Solution, VectorPolicy, VectorRouter};

fn stored(name: &str) -> Vec<u8> {
    fs::read(in_repository("tests/stored/0.3.0/routers").join(name)).expect("the file exists")
}

fn empty_router() -> VectorRouter {
    let mut policy = VectorPolicy::new(0.9);
    policy.model = "toy".to_owned();
    VectorRouter::new(policy, || 0).expect("the policy is valid")
}

fn assert_has_the_refund(router: &VectorRouter) {
    let found = router.lookup("shop", &[3.0, 4.0, 1.0]).expect("the vector is valid").expect("it matches");
    let solution = Solution::new("clerk", "joined on amount", 0.75)
        .with("table", "ledger")
        .with("limit", 2.5)
        .with("is_urgent", true);
    assert_eq!((found.key(), found.solution()), ("refund", &solution));
    assert!((found.similarity() - 5.0 / 26_f64.sqrt()).abs() < 1e-6, "{}", found.similarity());
}

#[test]
fn a_saved_router_has_its_outcomes_scopes_and_feedback() {
    let router = empty_router();
    assert_eq!(router.load(&stored("router.bin"), None).expect("the file opens"), 2);
    assert_has_the_refund(&router);
    let at_the_desk = |vector: [f32; 3]| router.lookup("desk", &vector).expect("the vector is valid");
    let login = at_the_desk([0.0, 0.0, 1.0]).expect("it matches");
    assert_eq!((login.key(), login.outcome().record().failed()), ("login", 1));
    assert!(at_the_desk([0.0, 1.0, 3.0]).is_none(), "a reuse has failed for this problem");
    assert!(at_the_desk([3.0, 4.0, 0.0]).is_none(), "the refund has another scope");
}

#[test]
fn a_saved_message_is_received() {
    let router = empty_router();
    assert!(router.receive(&stored("message.bin"), None).expect("the message opens"));
    assert_has_the_refund(&router);
}

#[test]
fn a_saved_packet_is_decoded() {
    let packet = OutcomePacket::decode(&stored("packet.bin")).expect("the packet opens");
    assert_eq!((packet.agent(), packet.summary()), ("clerk", "joined on amount"));
}
