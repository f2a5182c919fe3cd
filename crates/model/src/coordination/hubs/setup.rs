//! Creates the hubs of a plane from its parameters.

use ceiling_core::random::Samplers;

use super::{Dispatcher, HubParameters, HubQueue, Hubs, Layout, Supervisor, Transfer, Visits};
use crate::swarm::StationId;

impl<L: Layout> Hubs<L> {
    /// Creates the hubs. `prefix` is the key path of `parameters` within the plane's table, for error messages.
    pub(in crate::coordination) fn new(
        parameters: &HubParameters,
        prefix: &str,
        transfer: &Transfer,
        layout: L,
        samplers: &mut Samplers<'_>,
    ) -> Self {
        let mut make = |key, distribution| samplers.make(&format!("{prefix}{key}"), distribution);
        Hubs {
            submit: make("submit", &parameters.submit),
            result: make("result", &parameters.result),
            serial: parameters.serial.as_ref().map(|distribution| make("serial", distribution)),
            instruction: make("instruction", &parameters.instruction),
            heartbeat: make("heartbeat", &parameters.heartbeat),
            connect: make("connect", &parameters.connect),
            supervisor: parameters
                .supervisor
                .as_ref()
                .map(|supervisor| Supervisor::prepare(supervisor, prefix, samplers)),
            transfer: samplers.make("transfer", &transfer.demand),
            transfer_bytes: transfer.bytes,
            parameters: parameters.clone(),
            is_open: false,
            agent_count: 0,
            first_station: StationId(0),
            free_kinds: [false; 6],
            ignores_results: false,
            queues: vec![HubQueue::default(); layout.hub_count()],
            layout,
            heartbeat_counts: Vec::new(),
            has_steps: false,
            notifies_each_end: false,
            dispatcher: Dispatcher::default(),
            visits: Visits::default(),
        }
    }
}
