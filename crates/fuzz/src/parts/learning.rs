//! Generates every registered learning strategy, with random parameters or from its example.

use ceiling_model::learning::{LearningChoice, LearningEntry};
use proptest::prelude::*;
use proptest::strategy::Union;

use super::values::duration_or_none;

/// A generated learning strategy.
#[derive(Clone, Debug)]
pub struct Learning {
    /// The strategy's registry entry.
    pub plane: &'static LearningEntry,
    /// The strategy's TOML table.
    pub text: String,
}

const DELIVERIES: &[&str] = &["at_most_once", "repeated"];

prop_compose! {
    /// Keys of `hub_memory`.
    pub fn hub_memory()(
        filing in duration_or_none(2),
        look_up in duration_or_none(2),
        capacity in 1..50_u32,
    ) -> String {
        format!("filing = {filing}\nlook_up = {look_up}\ncapacity = {capacity}\n")
    }
}

prop_compose! {
    /// Keys of `outcome_routing`.
    pub fn outcome_routing()(
        route in prop_oneof![
            prop::sample::select(&["route = \"dht\"", "route = \"index\""][..]),
            Just("route = \"index\"\nsplit = true\nsplit_above = 20"),
        ],
        dht in prop::sample::select(&["chord", "kademlia"][..]),
        counts in (1..30_u32, prop_oneof![Just(1_u32), 1..5_u32]),
        mode in prop::sample::select(&["push", "pull", "both"][..]),
        bands in prop::sample::select(&["1x64", "2x32", "4x16", "8x8"][..]),
        sizes in (0..5_u32, 0..10_u32, 0..40_u32),
        lease_s in 1..100_u32,
        delivery in prop::sample::select(DELIVERIES),
        look_up in duration_or_none(1),
        churn in prop::sample::select(&["", "churn = \"0.01 /s\"\n"][..]),
    ) -> String {
        let (fanout, packets, subscribers) = sizes;
        let (contacts, holders) = counts;
        format!(
            "{route}\ndht = \"{dht}\"\nprefix_contacts = {contacts}\nholders = {holders}\nmode = \"{mode}\"\n\
             bands = \"{bands}\"\nfanout = {fanout}\nbucket_packets = {packets}\n\
             bucket_subscribers = {subscribers}\nlease = \"{lease_s} s\"\ndelivery = \"{delivery}\"\n\
             look_up = {look_up}\nindex_interval = \"7 s\"\n{churn}"
        )
    }
}

prop_compose! {
    /// Keys of `shared_store`.
    pub fn shared_store()(
        kind in prop::sample::select(&["cache", "vector_index"][..]),
        eviction in prop::sample::select(&["lru", "age"][..]),
        delivery in prop::sample::select(DELIVERIES),
        sizes in (1..4_u32, 1..50_u32),
        insert in duration_or_none(2),
        query in duration_or_none(2),
        growth_pct in prop_oneof![Just(0.0), 0.0..10.0_f64],
    ) -> String {
        let (cores, capacity) = sizes;
        format!(
            "kind = \"{kind}\"\neviction = \"{eviction}\"\ndelivery = \"{delivery}\"\ncores = {cores}\n\
             capacity = {capacity}\ninsert = {insert}\nquery = {query}\ngrowth = \"{growth_pct:.2} %\"\n"
        )
    }
}

/// Keys of `broadcast`.
pub fn broadcast() -> impl Strategy<Value = String> {
    prop::sample::select(DELIVERIES).prop_map(|delivery| format!("delivery = \"{delivery}\"\n"))
}

prop_compose! {
    /// Keys of `gossip`.
    pub fn gossip()(
        interval_ms in 50..5_000_u32,
        synchronised in any::<bool>(),
        sizes in (0..5_u32, 1..6_u32),
        forward in prop::sample::select(&["\"while_kept\"", "{ rounds = 1 }", "{ rounds = 5 }"][..]),
        delivery in prop::sample::select(DELIVERIES),
    ) -> String {
        let (fanout, packets) = sizes;
        format!(
            "interval = \"{interval_ms} ms\"\nsynchronised = {synchronised}\nfanout = {fanout}\n\
             packets = {packets}\nforward = {forward}\ndelivery = \"{delivery}\"\n"
        )
    }
}

/// Generates any registered learning strategy.
pub fn learning() -> impl Strategy<Value = Learning> {
    let for_plane = |plane: &'static LearningEntry| {
        let keys = match plane.name {
            "hub_memory" => hub_memory().boxed(),
            "outcome_routing" => outcome_routing().boxed(),
            "shared_store" => shared_store().boxed(),
            "broadcast" => broadcast().boxed(),
            "gossip" => gossip().boxed(),
            _ => return Just(Learning { plane, text: plane.example.to_owned() }).boxed(),
        };
        let table = format!("[topology.learning.{}]\n", plane.name);
        keys.prop_map(move |keys| Learning { plane, text: table.clone() + &keys }).boxed()
    };
    Union::new(LearningChoice::PLANES.iter().map(for_plane))
}
