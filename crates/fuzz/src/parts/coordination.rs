//! Generates every registered coordination strategy, with random parameters or from its example.

use ceiling_model::coordination::{CoordinationChoice, PlaneEntry};
use proptest::prelude::*;
use proptest::strategy::Union;

use super::values::{duration, duration_or_none};

/// A generated coordination strategy.
#[derive(Clone, Debug)]
pub struct Coordination {
    /// The strategy's registry entry.
    pub plane: &'static PlaneEntry,
    /// The strategy's TOML tables.
    pub text: String,
}

/// The parameters of a hub. Strategies with several hubs use them for each one.
#[derive(Clone, Debug)]
pub struct Hub {
    /// The number of cores.
    pub cores: u32,
    /// The CPU time to process a result.
    pub result: String,
    /// The CPU time in a serial section, which only one core can execute at a time.
    pub serial: Option<String>,
    /// The CPU time to send an instruction.
    pub instruction: String,
    /// Whether an instruction is sent with the result or as a separate job.
    pub dispatch: &'static str,
    /// The queueing discipline.
    pub discipline: &'static str,
    /// The queue capacity, in messages.
    pub queue_capacity: Option<u32>,
    /// Whether agents send heartbeats.
    pub has_heartbeats: bool,
}

impl Hub {
    /// Formats the hub's keys as TOML.
    pub fn text(&self) -> String {
        let Hub { cores, result, serial, instruction, dispatch, discipline, .. } = self;
        let Hub { queue_capacity, has_heartbeats, .. } = self;
        let serial = serial.as_ref().filter(|_| *discipline == "fifo");
        let serial = serial.map_or_else(String::new, |serial| format!("serial = {serial}\n"));
        let capacity =
            queue_capacity.map_or_else(String::new, |capacity| format!("queue_places = {capacity}\n"));
        let beats = if *has_heartbeats { "heartbeat_interval = \"3 s\"\nheartbeat = \"1 ms\"\n" } else { "" };
        format!(
            "cores = {cores}\nresult = {result}\ninstruction = {instruction}\ndispatch = \"{dispatch}\"\n\
             discipline = \"{discipline}\"\n{serial}{capacity}{beats}"
        )
    }
}

prop_compose! {
    /// Generates a hub with mean CPU times of `result_ms` per result and `instruction_ms` per instruction.
    pub fn hub(result_ms: u32, instruction_ms: u32)(
        cores in 1..6_u32,
        result in duration(result_ms),
        serial in prop::option::weighted(0.2, duration(result_ms / 4 + 1)),
        instruction in duration_or_none(instruction_ms),
        dispatch in prop::sample::select(&["with_result", "separate"][..]),
        discipline in prop::sample::select(&["fifo", "processor_sharing"][..]),
        queue_capacity in prop::option::weighted(0.2, 0..4_u32),
        has_heartbeats in prop::bool::weighted(0.3),
    ) -> Hub {
        Hub { cores, result, serial, instruction, dispatch, discipline, queue_capacity, has_heartbeats }
    }
}

fn some_hub() -> impl Strategy<Value = String> {
    hub(20, 5).prop_map(|hub| hub.text())
}

fn sharded_hub() -> impl Strategy<Value = String> {
    (1..6_u32, duration_or_none(5), some_hub()).prop_map(|(shards, transfer, hub)| {
        format!("shards = {shards}\ntransfer = {transfer}\n[topology.coordination.sharded_hub.hub]\n{hub}")
    })
}

fn hierarchy() -> impl Strategy<Value = String> {
    ((1..4_u32, 1..4_u32), (1..12_u32, 0..4_u32), duration(10), some_hub()).prop_map(
        |((levels, fan_out), (quota, low_water), request, hub)| {
            format!(
                "levels = {levels}\nfan_out = {fan_out}\nquota = {quota}\nlow_water = {}\nrequest = {request}\n\
                 [topology.coordination.hierarchy.hub]\n{hub}",
                low_water.min(quota - 1)
            )
        },
    )
}

fn point_to_point() -> impl Strategy<Value = String> {
    let watch = prop::sample::select(&["predecessor", "ancestors", "role", "role_standing"][..]);
    (watch, 300..5_000_u32, prop::option::of(1..4_u32)).prop_map(|(watch, interval_ms, outstanding)| {
        let outstanding =
            outstanding.map_or_else(String::new, |count| format!("max_outstanding = {count}\n"));
        format!("watch = \"{watch}\"\npoll_interval = \"{interval_ms} ms\"\n{outstanding}")
    })
}

fn event_spine() -> impl Strategy<Value = String> {
    (1..5_u32, 0..20_u32, duration_or_none(5)).prop_map(|(partitions, append_ms, replication)| {
        format!("partitions = {partitions}\nappend = \"{append_ms} ms\"\nreplication = {replication}\n")
    })
}

fn work_queue() -> impl Strategy<Value = String> {
    let fetch = prop_oneof![
        Just("\"notified\"".to_owned()),
        (200..5_000_u32).prop_map(|wait_ms| format!("{{ long_poll = {{ wait = \"{wait_ms} ms\" }} }}")),
        (50..3_000_u32, 1..4_u32, 0..90_u32).prop_map(|(interval_ms, factor, jitter_pct)| {
            format!(
                "{{ poll = {{ interval = \"{interval_ms} ms\", factor = {factor}, jitter = \"{jitter_pct} %\" }} }}"
            )
        }),
    ];
    let gap = prop::option::weighted(0.3, 1..2_000_u32);
    let lease = prop::option::weighted(0.3, 100..5_000_u32);
    let scaling = prop::option::weighted(0.3, (0..4_u32, 1..9_u32, any::<bool>()));
    ((1..3_u32, 1..5_u32), fetch, duration_or_none(5), gap, lease, scaling).prop_map(
        |((cores, batch), fetch, take, gap_ms, lease_ms, scaling)| {
            let gap = gap_ms.map_or_else(String::new, |ms| format!("claim_gap = \"{ms} ms\"\n"));
            let lease = lease_ms.map_or_else(String::new, |ms| format!("lease = \"{ms} ms\"\n"));
            let scaling = scaling.map_or_else(String::new, |(least, seconds, is_by_age)| {
                let aim = if is_by_age { "oldest = \"2 s\"" } else { "jobs_per_agent = 2" };
                format!(
                    "scaling = {{ least = {least}, {aim}, every = \"{seconds} s\", start = \"1 s\", \
                     stop_after = \"5 s\" }}\n"
                )
            });
            format!("cores = {cores}\nbatch = {batch}\nfetch = {fetch}\ntake = {take}\n{gap}{lease}{scaling}")
        },
    )
}

fn shared_list() -> impl Strategy<Value = String> {
    let delay = prop::option::weighted(0.6, 1..3_000_u32);
    (delay, prop::option::of(1..9_u32), duration_or_none(300)).prop_map(|(delay_ms, choices, pause)| {
        let delay = delay_ms.map_or_else(String::new, |ms| format!("claim_delay = \"{ms} ms\"\n"));
        let choices = choices.map_or_else(String::new, |count| format!("choices = {count}\n"));
        format!("pause = {pause}\n{delay}{choices}")
    })
}

/// Generates any registered coordination strategy.
pub fn coordination() -> impl Strategy<Value = Coordination> {
    let for_plane = |plane: &'static PlaneEntry| {
        let keys = match plane.name {
            "hub" => some_hub().boxed(),
            "sharded_hub" => sharded_hub().boxed(),
            "hierarchy" => hierarchy().boxed(),
            "point_to_point" => point_to_point().boxed(),
            "event_spine" => event_spine().boxed(),
            "work_queue" => work_queue().boxed(),
            "shared_list" => shared_list().boxed(),
            _ => return Just(Coordination { plane, text: plane.example.to_owned() }).boxed(),
        };
        let table = format!("[topology.coordination.{}]\n", plane.name);
        keys.prop_map(move |keys| Coordination { plane, text: table.clone() + &keys }).boxed()
    };
    Union::new(CoordinationChoice::PLANES.iter().map(for_plane))
}
