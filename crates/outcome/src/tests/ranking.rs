//! Tests of ranking and scoring: order independence, the similarity threshold, and expiry.

use proptest::prelude::*;

use super::TestOutcome;
use crate::{Policy, Ranking, Signature};

/// (number, score) pairs with many duplicates.
fn any_offers() -> impl Strategy<Value = Vec<(u64, f64)>> {
    let score = (0..5_u32).prop_map(|quarters| f64::from(quarters) / 4.0);
    prop::collection::vec((0..20_u64, score), 0..40)
}

fn ranked(offers: &[(u64, f64)], k: usize) -> Ranking<TestOutcome> {
    let mut ranking = Ranking::with_room(k);
    for (number, score) in offers {
        ranking.offer(*score, &TestOutcome::new(*number, Signature::default(), *score), k);
    }
    ranking
}

fn numbers(ranking: &Ranking<TestOutcome>) -> Vec<(u64, f64)> {
    ranking.iter().map(|(score, outcome)| (outcome.number, score)).collect()
}

/// Sorts the offers, removes duplicate numbers, and returns the first `k`.
fn reference(mut offers: Vec<(u64, f64)>, k: usize) -> Vec<(u64, f64)> {
    offers.sort_by(|one, other| other.1.total_cmp(&one.1).then(one.0.cmp(&other.0)));
    let mut best: Vec<(u64, f64)> = Vec::new();
    for offer in offers {
        if best.iter().all(|known| known.0 != offer.0) {
            best.push(offer);
        }
    }
    best.truncate(k);
    best
}

proptest! {
    #[test]
    fn the_ranking_holds_the_top_k_in_any_offer_order(offers in any_offers(), k in 0..8_usize) {
        prop_assert_eq!(numbers(&ranked(&offers, k)), reference(offers, k));
    }

    #[test]
    fn merging_equals_offering_everything_to_one_ranking(one in any_offers(), other in any_offers(), k in 0..8_usize) {
        let mut merged = ranked(&one, k);
        merged.merge(&ranked(&other, k), k);
        prop_assert_eq!(numbers(&merged), reference([one, other].concat(), k));
    }

    #[test]
    fn admits_predicts_whether_offer_inserts(offers in any_offers(), score in 0.0..1.0, k in 0..8_usize) {
        let mut ranking = ranked(&offers, k);
        let is_admitted = ranking.admits(score, 100, k);
        prop_assert_eq!(ranking.offer(score, &TestOutcome::new(100, Signature::default(), 0.5), k), is_admitted);
    }
}

#[test]
fn ties_go_to_the_smaller_number() {
    let ranking = ranked(&[(3, 0.5), (1, 0.5), (2, 0.5)], 2);
    assert_eq!(numbers(&ranking), [(1, 0.5), (2, 0.5)]);
    assert_eq!(ranking.first().map(|outcome| outcome.number), Some(1));
}

#[test]
fn the_mean_confidence_covers_only_the_top_k() {
    assert_eq!(ranked(&[(1, 1.0), (2, 0.5), (3, 0.25)], 2).confidence_mean(), Some(0.75));
    assert_eq!(Ranking::<TestOutcome>::new().confidence_mean(), None);
}

#[test]
fn a_cleared_ranking_can_be_reused() {
    let mut ranking = ranked(&[(1, 1.0), (2, 0.5)], 2);
    ranking.clear();
    assert!(ranking.is_empty());
    assert!(ranking.offer(0.1, &TestOutcome::new(3, Signature::default(), 0.1), 2));
    assert_eq!(ranking.len(), 1);
}

#[test]
fn a_score_is_confidence_times_similarity_factor() {
    let policy = Policy::default();
    let outcome = TestOutcome::new(1, Signature::from_bits(0b1111), 0.8);
    // 4 of 64 bits differ, so the similarity is 15/16. With κ = 2, the factor is 7/8.
    assert_eq!(policy.score(&outcome, Signature::default(), 0), Some(0.8 * 0.875));
    assert_eq!(policy.similarity_factor(0.4), 0.0);
}

#[test]
fn the_default_policy_allows_nine_differing_bits_but_not_ten() {
    let score = |bits| {
        Policy::default().score(
            &TestOutcome::new(1, Signature::from_bits(bits), 1.0),
            Signature::default(),
            0,
        )
    };
    assert!(score(0x1ff).is_some());
    assert!(score(0x3ff).is_none());
}

#[test]
fn the_shorter_time_to_live_applies() {
    let policy = Policy { time_to_live_ns: Some(100), ..Policy::default() };
    let lives_at = |now_ns, time_to_live_ns| {
        let outcome = TestOutcome {
            time_to_live_ns,
            emitted_at_ns: 1_000,
            ..TestOutcome::new(1, Signature::default(), 1.0)
        };
        policy.is_alive(&outcome, now_ns)
    };
    let boundary_cases =
        [(1_099, None), (1_100, None), (1_049, Some(50)), (1_050, Some(50)), (1_100, Some(500)), (0, None)];
    assert_eq!(
        boundary_cases.map(|(now_ns, limit)| lives_at(now_ns, limit)),
        [true, false, true, false, false, true]
    );
}
