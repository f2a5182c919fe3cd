//! Generates the `knowledge` keys for misleading agents, outcome aggregation, and competing similarity definitions and
//! networks.

use proptest::prelude::*;

prop_compose! {
    /// Agents that publish wrong outcomes.
    fn misleading()(
        shares_pct in (0.0..100.0_f64, 0.0..100.0_f64),
        on_purpose in any::<bool>(),
        agree in any::<bool>(),
        confidence in 0.0..1.0_f64,
    ) -> String {
        format!(
            "misleading = {{ share = \"{:.1} %\", wrong = \"{:.1} %\", on_purpose = {on_purpose}, \
             agree = {agree}, confidence = {confidence:.2} }}",
            shares_pct.0, shares_pct.1
        )
    }
}

prop_compose! {
    /// Two or three definitions of similarity.
    fn similarity()(
        explore_pct in 0.0..100.0_f64,
        faults_pct in prop::collection::vec((0.0..50.0_f64, 0.0..100.0_f64), 2..4),
    ) -> String {
        let definition =
            |(noise, works): &(f64, f64)| format!("{{ noise = \"{noise:.1} %\", works = \"{works:.1} %\" }}");
        let definitions: Vec<String> = faults_pct.iter().map(definition).collect();
        format!("similarity = {{ explore = \"{explore_pct:.1} %\", definition = [{}] }}", definitions.join(", "))
    }
}

prop_compose! {
    /// Two or three networks.
    fn networks()(
        interval in 1..60_u32,
        noise in 0..3_000_u32,
        rules in prop::collection::vec((1..9_u32, 0..2_000_u32), 2..4),
    ) -> String {
        let network = |(share, toll): &(u32, u32)| format!("{{ share = {share}, toll = \"{toll} ms\" }}");
        let networks: Vec<String> = rules.iter().map(network).collect();
        format!("networks = {{ interval = \"{interval} s\", noise = \"{noise} ms\", network = [{}] }}", networks.join(", "))
    }
}

prop_compose! {
    /// Generates additional keys of `knowledge`, each preceded by a comma.
    pub fn elections()(
        aggregate in prop::sample::select(&["confidence", "majority", "median", "reputation"][..]),
        feedback in any::<bool>(),
        mastery in prop::option::of(1..5_u32),
        others in (
            prop::option::of(misleading()), prop::option::of(similarity()), prop::option::of(networks())
        ),
    ) -> String {
        let mastery = mastery.map(|count| format!("mastery = {count}"));
        let optional = [mastery, others.0, others.1, others.2].into_iter().flatten();
        let optional: String = optional.map(|key| format!(", {key}")).collect();
        format!(", aggregate = \"{aggregate}\", feedback = {feedback}{optional}")
    }
}
