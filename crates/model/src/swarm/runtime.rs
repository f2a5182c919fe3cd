//! The subsystems of a running simulation. Each keeps its state in private fields.
//!
//! A subsystem receives the [`engine::Engine`] and the subsystems that it calls as arguments. It changes only the
//! engine and the subsystems above it in this table. If a subsystem below it has to act, it returns that action to its
//! caller.
//!
//! | subsystem | state |
//! | --- | --- |
//! | `accounting` | latency components, counters and the trace log |
//! | `engine` | the event queue, stations, pools, tasks and workflows, which all subsystems share |
//! | `inboxes` | the posts that wait for each agent, and the cascades of turns; the engine owns it |
//! | `messaging` | the network, message counts and polls |
//! | `knowledge` | the agents' memories and the coordinator's archive |
//! | `calls` | model calls: routes, retries, servers, quotas, prompt caches and billing |
//! | `resources` | locks, pools and shared records |
//! | `bodies` | the calls, tools, loops and subagents inside a step |
//! | `supervision` | the model calls of supervisors |
//! | `execution` | the execution of a step by an agent; it owns `knowledge`, `calls`, `resources`, `bodies` and `supervision` |
//! | `workflows` | arrivals, admission, sessions, steps, context and completion |
//! | `posts` | the posts that are on their way |
//! | `results` | the work for each result and each model call, and the database |
//! | `faults` | injected failures and repairs |
//! | `takeover` | the silence of agents and coordinators, connections, and the steps that restart |
//! | `deadlock` | none: it inspects the others at the end of a run |

pub(crate) mod accounting;
pub(crate) mod bodies;
pub(crate) mod calls;
pub(super) mod deadlock;
pub(crate) mod engine;
pub(super) mod execution;
pub(super) mod faults;
pub(crate) mod inboxes;
pub(crate) mod knowledge;
pub(crate) mod messaging;
pub(crate) mod meter;
mod optional;
pub(super) mod posts;
pub(super) mod resources;
pub(crate) mod results;
pub(super) mod supervision;
pub(super) mod takeover;
pub(crate) mod workflows;
