//! Delivery: what each transport promises, on the server in `OUTCOMES_URL`. `./with-server redis cargo test`

use std::thread;
use std::time::Duration;

use coordination_ceiling::outcome::{
    ContextHash, Outcome as _, OutcomePacket, PacketParts, Policy, Signature,
};
use transports::{Transport, connect};

const CONTEXT: &str =
    "find every invoice of the last quarter that was paid twice and say which customer to repay";

fn transport() -> Box<dyn Transport> {
    let url = std::env::var("OUTCOMES_URL").expect("start this with ./with-server redis cargo test");
    connect(&url).expect("the server answers")
}

fn packet(agent: &str, context: &str, emitted_at_ns: u64) -> OutcomePacket {
    let parts = PacketParts {
        agent,
        context: ContextHash::of(context),
        signature: Signature::of_context(context),
        summary: "done",
        confidence: 0.9,
        emitted_at_ns,
        time_to_live_ns: None,
        adjustments: &[],
    };
    OutcomePacket::from_parts(&parts).expect("it is short")
}

/// A reader that goes on behind the last outcome it knows misses what becomes visible before it, and only later.
#[test]
fn all_readers_get_all_outcomes_in_one_order_while_several_publish() {
    const PUBLISHER_COUNT: u64 = 4;
    const PACKET_COUNT: u64 = 300;
    let readers: Vec<_> = (0..2)
        .map(|_| {
            let mut reader = transport();
            thread::spawn(move || {
                let mut numbers = Vec::new();
                while numbers.len() < (PUBLISHER_COUNT * PACKET_COUNT) as usize {
                    let packets = reader.receive(Duration::from_secs(5)).expect("the server answers");
                    assert!(!packets.is_empty(), "{} outcomes, and then none", numbers.len());
                    let published = packets.iter().filter(|packet| packet.agent().starts_with("publisher"));
                    numbers.extend(published.map(|packet| packet.number()));
                }
                numbers
            })
        })
        .collect();
    thread::scope(|scope| {
        for publisher in 0..PUBLISHER_COUNT {
            scope.spawn(move || {
                let mut transport = transport();
                for index in 0..PACKET_COUNT {
                    let packet = packet(&format!("publisher {publisher}"), "any", index);
                    transport.publish(&packet).expect("the server answers");
                }
            });
        }
    });
    let orders: Vec<Vec<u64>> = readers.into_iter().map(|reader| reader.join().expect("it reads")).collect();
    assert_eq!(orders[0], orders[1]);
}

#[test]
fn what_is_known_of_a_problem_is_found_and_nothing_else() {
    let mut transport = transport();
    let packet = packet("agent 47", CONTEXT, 0);
    transport.publish(&packet).expect("the server answers");
    let mut found = |context| transport.look_up(context, &Policy::default()).expect("the server answers");
    assert_eq!(found(CONTEXT), [packet]);
    assert_eq!(found("translate the manual of the pump into Finnish"), []);
}
