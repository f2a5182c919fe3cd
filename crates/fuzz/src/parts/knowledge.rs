//! Generates the problem catalog, and the settings for reusing outcomes.

use proptest::prelude::*;

use super::elections::elections;
use super::values::duration;

/// A generated problem catalog.
#[derive(Clone, Debug)]
pub struct Problems {
    /// Keys of `workload.problems`.
    pub keys: String,
    /// The keys for client specialization, which are not valid with a workflow.
    pub keys_of_interests: String,
}

prop_compose! {
    /// Generates a catalog of fewer than 200 problems.
    pub fn problems()(
        count in 1..200_u32,
        family_share in 0.01..1.0_f64,
        popularity in 0.0..2.0_f64,
        spread_pct in prop_oneof![Just(0.0), 0.0..20.0_f64],
        turnover_pct in prop_oneof![Just(0.0), 0.0..20.0_f64],
        per in prop::sample::select(&["client", "swarm"][..]),
        renews in any::<bool>(),
        once_pct in (0.0..50.0_f64, 0.0..50.0_f64),
        specialisation_pct in prop_oneof![Just(0.0), Just(100.0), 0.0..100.0_f64],
        interests in 1..4_u32,
    ) -> Problems {
        let families = ((f64::from(count) * family_share) as u32).max(1);
        Problems {
            keys: format!(
                "count = {count}, families = {families}, popularity = {popularity:.2}, \
                 spread = \"{spread_pct:.2} %\", turnover = \"{turnover_pct:.2} %\", per = \"{per}\", \
                 turnover_families = {renews}, new = \"{:.1} %\", similar = \"{:.1} %\"",
                once_pct.0, once_pct.1
            ),
            keys_of_interests: format!(
                "specialisation = \"{specialisation_pct:.1} %\", interests = {}",
                interests.min(families)
            ),
        }
    }
}

prop_compose! {
    /// Generates the keys of `knowledge`.
    pub fn knowledge()(
        threshold_pct in 50.0..100.0_f64,
        top_k in 1..6_u32,
        memory in prop_oneof![Just(0_u32), 1..5_u32, Just(256)],
        time_to_live in prop::option::of(5..60_u32),
        reuse in duration(300),
        chances_pct in (0.0..100.0_f64, 0.0..100.0_f64, 0.0..60.0_f64),
        verify in prop::option::of((0.0..100.0_f64, 0..500_u32)),
        emit in prop::sample::select(&["solved", "always"][..]),
        elections in prop_oneof![Just(String::new()), elections()],
    ) -> String {
        let time_to_live = time_to_live.map_or_else(String::new, |s| format!("time_to_live = \"{s} s\", "));
        let verify = verify.map_or_else(String::new, |(catches, ms)| {
            format!("verify = {{ catches = \"{catches:.1} %\", time = \"{ms} ms\" }}, ")
        });
        let (right, wrong, errors) = chances_pct;
        format!(
            "threshold = \"{threshold_pct:.1} %\", top_k = {top_k}, memory = {memory}, {time_to_live}{verify}\
             reuse = {reuse}, works_right = \"{right:.1} %\", works_wrong = \"{wrong:.1} %\", \
             error_rate = \"{errors:.1} %\", emit = \"{emit}\"{elections}"
        )
    }
}
