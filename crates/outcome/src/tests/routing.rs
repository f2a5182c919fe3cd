//! Tests of eviction, of the equivalence of index and router, and of synthesis.

use proptest::prelude::*;

use super::TestOutcome;
use crate::{
    Absorbed, Adjustment, AdjustmentRef, ContextHash, OutcomeIndex, OutcomePacket, OutcomeRouter,
    PacketParts, Policy, Ranking, Signature,
};

/// An operation on a store.
#[derive(Clone, Copy, Debug)]
enum Step {
    Absorb(TestOutcome),
    Rank { signature: Signature, now_ns: u64 },
    ForgetExpired { now_ns: u64 },
}

/// Signatures that are often equal and mostly similar.
fn any_signature() -> impl Strategy<Value = Signature> {
    let value = prop_oneof![
        0..8_u64,
        prop::sample::subsequence((0..16).collect::<Vec<u64>>(), 0..12)
            .prop_map(|bits| bits.into_iter().fold(0, |value, bit| value | (1 << bit)))
    ];
    value.prop_map(Signature::from_bits)
}

fn any_step() -> impl Strategy<Value = Step> {
    let confidence = prop_oneof![(0..4_u32).prop_map(|thirds| f64::from(thirds) / 3.0), 0.0..=1.0];
    let outcome = (0..60_u64, any_signature(), confidence, 0..50_u64, prop::option::weighted(0.2, 1..30_u64));
    let absorb = outcome.prop_map(|(number, signature, confidence, emitted_at_ns, time_to_live_ns)| {
        Step::Absorb(TestOutcome { number, signature, confidence, emitted_at_ns, time_to_live_ns })
    });
    prop_oneof![
        6 => absorb,
        3 => (any_signature(), 0..90_u64).prop_map(|(signature, now_ns)| Step::Rank { signature, now_ns }),
        1 => (0..60_u64).prop_map(|now_ns| Step::ForgetExpired { now_ns }),
    ]
}

fn any_policy() -> impl Strategy<Value = Policy> {
    let similarity_min = prop_oneof![0.0..1.1, Just(0.85), Just(1.0)];
    let weight = prop_oneof![0.0..4.0, Just(2.0), Just(40.0)];
    (similarity_min, 0..7_usize, weight, prop::option::of(0..60_u64), 0..25_usize).prop_map(
        |(similarity_min, top_k, similarity_weight, time_to_live_ns, capacity)| Policy {
            similarity_min,
            top_k,
            similarity_weight,
            time_to_live_ns,
            capacity,
        },
    )
}

fn entries(ranking: &Ranking<TestOutcome>) -> Vec<(f64, TestOutcome)> {
    ranking.iter().map(|(score, outcome)| (score, *outcome)).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(512))]

    #[test]
    fn an_index_gives_the_same_results_as_a_router(
        policy in any_policy(),
        steps in prop::collection::vec(any_step(), 0..120),
    ) {
        let mut router = OutcomeRouter::new();
        let mut index = OutcomeIndex::new();
        // The rankings are cleared only for some queries, so that earlier results also compete.
        let mut rankings = [Ranking::new(), Ranking::new()];
        for (step_index, step) in steps.into_iter().enumerate() {
            match step {
                Step::Absorb(outcome) => {
                    prop_assert_eq!(index.absorb(outcome, &policy), router.absorb(outcome, &policy));
                }
                Step::Rank { signature, now_ns } => {
                    if step_index % 2 == 0 {
                        rankings.iter_mut().for_each(Ranking::clear);
                    }
                    router.rank(signature, now_ns, &policy, &mut rankings[0]);
                    index.rank(signature, now_ns, &policy, &mut rankings[1]);
                    prop_assert_eq!(entries(&rankings[1]), entries(&rankings[0]));
                }
                Step::ForgetExpired { now_ns } => {
                    router.forget_expired(now_ns, &policy);
                    index.forget_expired(now_ns, &policy);
                }
            }
            prop_assert!(router.len() <= policy.capacity);
            prop_assert!(index.packets().eq(router.packets()));
        }
    }
}

/// Covers more signatures than fit into one block, and enough to build the band index.
#[test]
fn a_large_index_gives_the_same_results_as_a_router() {
    for (member_count, capacity, signature_count_min) in
        [(600, 3_000, 300), (2_000, 3_000, 1_000), (40_000, 10_000, 8_200)]
    {
        let mut policy = Policy { capacity, ..Policy::default() };
        let mut router = OutcomeRouter::new();
        let mut index = OutcomeIndex::new();
        let draw = |counter| crate::hash::keyed_hash(1, counter);
        // There are 40 families, and a member differs from its family's center in about four bits.
        let flips =
            |member: u64| (1..5).map(|part| draw(member * 10 + part)).fold(u64::MAX, |all, part| all & part);
        let signature = |member: u64| Signature::from_bits(draw(member % 40) ^ flips(member % member_count));
        let mut last = 0;
        let mut absorb =
            |count, policy: &Policy, router: &mut OutcomeRouter<_>, index: &mut OutcomeIndex<_>| {
                for number in last..last + count {
                    let outcome =
                        TestOutcome::new(number, signature(draw(number)), (draw(number) % 100) as f64 / 99.0);
                    assert_eq!(index.absorb(outcome, policy), router.absorb(outcome, policy));
                }
                last += count;
            };
        let compare = |policy: &Policy, router: &OutcomeRouter<_>, index: &OutcomeIndex<_>| {
            let mut found = 0;
            for member in 0..100 {
                let mut rankings = [Ranking::new(), Ranking::new()];
                router.rank(signature(member), 0, policy, &mut rankings[0]);
                index.rank(signature(member), 0, policy, &mut rankings[1]);
                assert_eq!(entries(&rankings[1]), entries(&rankings[0]));
                found += rankings[0].len();
            }
            assert!(found > 100, "{found}");
        };
        absorb(capacity as u64 + 2_000, &policy, &mut router, &mut index);
        assert!(index.signature_count() > signature_count_min, "{}", index.signature_count());
        compare(&policy, &router, &index);
        // Test a radius too large for the band index, then shrink the store until the band index is dropped.
        compare(&Policy { similarity_min: 0.8, ..policy }, &router, &index);
        policy.capacity = 1_000;
        absorb(1, &policy, &mut router, &mut index);
        compare(&policy, &router, &index);
    }
}

/// Most buckets of scattered signatures are so small that a query reads only their filters.
#[test]
fn the_band_index_finds_scattered_signatures_at_each_distance() {
    let draw = |counter| crate::hash::keyed_hash(2, counter);
    let stored = Policy { capacity: 1_500, ..Policy::default() };
    let (mut router, mut index) = (OutcomeRouter::new(), OutcomeIndex::new());
    for number in 0..2_000 {
        let confidence = [1e-40, 0.0, 0.3, 1.0][number as usize % 4];
        let outcome = TestOutcome::new(number, Signature::from_bits(draw(number)), confidence);
        assert_eq!(index.absorb(outcome, &stored), router.absorb(outcome, &stored));
    }
    for (number, similarity_weight) in (400..1_000).zip([0.0, 2.0, 8.0, 40.0, 2.0].into_iter().cycle()) {
        let policy = Policy { similarity_weight, top_k: 1, ..stored };
        // The flipped bits are spread over the bands, so that only the last steps of a query find the largest distances.
        let distance = number % 11;
        let flips = (0..distance).fold(0, |flips, bit| flips | 1 << ((number + 13 * bit) % 64));
        let signature = Signature::from_bits(draw(number) ^ flips);
        let mut rankings = [Ranking::new(), Ranking::new()];
        router.rank(signature, 0, &policy, &mut rankings[0]);
        index.rank(signature, 0, &policy, &mut rankings[1]);
        assert_eq!(entries(&rankings[1]), entries(&rankings[0]));
        assert_eq!(rankings[1].len(), usize::from(number >= 500 && distance <= 9), "outcome {number}");
    }
}

#[test]
fn a_full_router_evicts_the_oldest_outcome() {
    let policy = Policy { capacity: 2, ..Policy::default() };
    let mut router = OutcomeRouter::new();
    let outcomes = [1, 2, 3].map(|number| TestOutcome::new(number, Signature::default(), 0.5));
    let absorbed = outcomes.map(|outcome| router.absorb(outcome, &policy));
    assert_eq!(absorbed, [Absorbed::Kept, Absorbed::Kept, Absorbed::Displaced(outcomes[0])]);
    assert_eq!(router.absorb(outcomes[1], &policy), Absorbed::Copy);
    assert!(router.packets().eq(&outcomes[1..]));
}

#[test]
fn a_capacity_of_zero_rejects_every_outcome() {
    let policy = Policy { capacity: 0, ..Policy::default() };
    let outcome = TestOutcome::new(1, Signature::default(), 0.5);
    assert_eq!(OutcomeRouter::new().absorb(outcome, &policy), Absorbed::Refused);
    assert_eq!(OutcomeIndex::new().absorb(outcome, &policy), Absorbed::Refused);
}

fn packet(agent: &str, confidence: f64, adjustments: &[(&str, AdjustmentRef<'_>)]) -> OutcomePacket {
    OutcomePacket::from_parts(&PacketParts {
        agent,
        context: ContextHash::of("a context"),
        signature: Signature::default(),
        summary: "",
        confidence,
        emitted_at_ns: 0,
        time_to_live_ns: None,
        adjustments,
    })
    .unwrap()
}

#[test]
fn the_better_ranked_packet_wins_a_conflicting_adjustment() {
    let policy = Policy { top_k: 2, ..Policy::default() };
    let mut router = OutcomeRouter::new();
    router.absorb(packet("worst", 0.1, &[("only here", true.into())]), &policy);
    router.absorb(packet("second", 0.5, &[("depth", 2.0.into()), ("tool", "abacus".into())]), &policy);
    router.absorb(packet("best", 1.0, &[("depth", 8.0.into())]), &policy);
    let synthesis = router.synthesize(Signature::default(), 0, &policy).unwrap();
    let merged = [
        ("depth".to_owned(), Adjustment::Number(8.0)),
        ("tool".to_owned(), Adjustment::Text("abacus".to_owned())),
    ];
    assert_eq!(synthesis.adjustments, merged.into());
    assert_eq!(synthesis.confidence, 0.75);
    assert_eq!(synthesis.packets.iter().map(OutcomePacket::agent).collect::<Vec<_>>(), ["best", "second"]);
}

#[test]
fn without_packets_there_is_no_synthesis() {
    let index = OutcomeIndex::<OutcomePacket>::new();
    assert_eq!(index.synthesize(Signature::default(), 0, &Policy::default()), None);
}

#[test]
fn a_touched_outcome_is_evicted_last() {
    let policy = Policy { capacity: 3, ..Policy::default() };
    let mut index = OutcomeIndex::new();
    let outcomes = [1, 2, 3, 4, 5].map(|number| TestOutcome::new(number, Signature::default(), 0.5));
    outcomes[..3].iter().for_each(|outcome| assert_eq!(index.absorb(*outcome, &policy), Absorbed::Kept));
    index.touch(1);
    // Touching an unknown number has no effect.
    index.touch(9);
    assert_eq!(index.absorb(outcomes[3], &policy), Absorbed::Displaced(outcomes[1]));
    assert_eq!(index.absorb(outcomes[4], &policy), Absorbed::Displaced(outcomes[2]));
    assert!(index.packets().eq([outcomes[0], outcomes[3], outcomes[4]].iter()));
}
