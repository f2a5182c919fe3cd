//! Tests the delivery guarantees of the transport in `OUTCOMES_URL`. Run them with `./with-server redis cargo test`.

use std::thread;
use std::time::Duration;

use ceiling_outcome::{ContextHash, Outcome as _, OutcomePacket, PacketParts, Policy, Signature};
use transports::{Transport, connect};

const CONTEXT: &str =
    "find every invoice of the last quarter that was paid twice and say which customer to repay";

fn transport() -> Box<dyn Transport> {
    let url = std::env::var("OUTCOMES_URL").expect("OUTCOMES_URL is set; use ./with-server redis cargo test");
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
    OutcomePacket::from_parts(&parts).expect("the packet is within the size limit")
}

/// A reader resumes after the last outcome that it received, so it would miss any outcome that became visible out of
/// order.
#[test]
fn readers_receive_all_outcomes_in_the_same_order_with_concurrent_publishers() {
    const PUBLISHER_COUNT: u64 = 4;
    const PACKET_COUNT: u64 = 300;
    let readers: Vec<_> = (0..2)
        .map(|_| {
            let mut reader = transport();
            thread::spawn(move || {
                let mut numbers = Vec::new();
                while numbers.len() < (PUBLISHER_COUNT * PACKET_COUNT) as usize {
                    let packets = reader.receive(Duration::from_secs(5)).expect("the server answers");
                    assert!(!packets.is_empty(), "timed out after {} outcomes", numbers.len());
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
    let orders: Vec<Vec<u64>> =
        readers.into_iter().map(|reader| reader.join().expect("the reader does not panic")).collect();
    assert_eq!(orders[0], orders[1]);
}

#[test]
fn look_up_finds_the_matching_outcome_and_ignores_unrelated_problems() {
    let mut transport = transport();
    let packet = packet("agent 47", CONTEXT, 0);
    transport.publish(&packet).expect("the server answers");
    let mut found = |context| transport.look_up(context, &Policy::default()).expect("the server answers");
    assert_eq!(found(CONTEXT), [packet]);
    assert_eq!(found("translate the manual of the pump into Finnish"), []);
}
