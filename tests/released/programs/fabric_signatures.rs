//! The argument and return types, at d83aa13, of the methods that planes call. The test is that this file compiles.
#![allow(dead_code, clippy::all, clippy::pedantic)]

use coordination_ceiling::kernel::{SimDuration, SimTime};
use coordination_ceiling::outcome::Signature;
use coordination_ceiling::random::Sampler;
use coordination_ceiling::swarm::{
    AgentId, ArchiveShape, Assignment, Blueprint, Costs, Fabric, FabricParts, Fate, Kind, KnowledgeLaw,
    Message, Packet, Part, PollEnd, Ports, Problem, RunSettings, Source, StationId, StepSet, Tag, Task,
    TaskId, Team, Timer,
};

/// Calls each function from a function with the released signature.
macro_rules! signatures {
    ($($($path:ident)::+ ($($argument:ident: $type:ty),*) $(-> $result:ty)?;)*) => {$(
        const _: () = {
            fn call<'b, P: Ports>($($argument: $type),*) $(-> $result)? {
                $($path)::+($($argument),*)
            }
        };
    )*};
}

signatures! {
    Fabric::now(a: &Fabric<P>) -> SimTime;
    Fabric::agent_count(a: &Fabric<P>) -> u32;
    Fabric::member_count(a: &Fabric<P>) -> u32;
    Fabric::is_gate(a: &Fabric<P>, b: AgentId) -> bool;
    Fabric::source(a: &Fabric<P>) -> Source;
    Fabric::coordinator(a: &Fabric<P>, b: usize) -> StationId;
    Fabric::store(a: &Fabric<P>, b: usize) -> StationId;
    Fabric::home(a: &Fabric<P>, b: TaskId) -> AgentId;
    Fabric::task(a: &'b Fabric<P>, b: TaskId) -> &'b Task;
    Fabric::set_instructed(a: &mut Fabric<P>, b: TaskId);
    Fabric::inbox_handling(a: &Fabric<P>, b: u32) -> SimDuration;
    Fabric::costs(a: &'b Fabric<P>) -> &'b Costs;
    Fabric::spend_tokens(a: &mut Fabric<P>, b: u32, c: u32);
    Fabric::send(a: &mut Fabric<P>, b: Message, c: SimDuration);
    Fabric::reply(a: &mut Fabric<P>, b: Message);
    Fabric::submit(a: &mut Fabric<P>, b: Message);
    Fabric::serve(a: &mut Fabric<P>, b: Message, c: SimDuration);
    Fabric::assign(a: &mut Fabric<P>, b: TaskId, c: AgentId);
    Fabric::assign_waiting(a: &mut Fabric<P>, b: TaskId, c: AgentId);
    Fabric::keep_activities(a: &mut Fabric<P>);
    Fabric::end_visit(a: &mut Fabric<P>, b: TaskId);
    Fabric::last_service(a: &Fabric<P>) -> (SimTime, SimTime);
    Fabric::charge_stops(a: &mut Fabric<P>, b: TaskId, c: &[(Part, SimTime)]);
    Fabric::decide(a: &mut Fabric<P>, b: TaskId);
    Fabric::complete(a: &mut Fabric<P>, b: TaskId) -> Option<TaskId>;
    Fabric::retain(a: &mut Fabric<P>, b: u32);
    Fabric::discard(a: &mut Fabric<P>, b: u32);
    Fabric::set_timer(a: &mut Fabric<P>, b: SimDuration, c: Timer);
    Fabric::new(a: FabricParts<P>, b: RunSettings) -> Fabric<P>;
    Fabric::knowledge_law(a: &'b Fabric<P>) -> Option<&'b KnowledgeLaw>;
    Fabric::is_known(a: &Fabric<P>, b: AgentId, c: Problem) -> bool;
    Fabric::offer(a: &mut Fabric<P>, b: TaskId, c: &Packet);
    Fabric::learn(a: &mut Fabric<P>, b: AgentId, c: &Packet) -> bool;
    Fabric::queue_decision(a: &mut Fabric<P>, b: TaskId);
    Fabric::interest(a: &Fabric<P>, b: AgentId, c: u32) -> Option<Signature>;
    Fabric::keep_archive(a: &mut Fabric<P>, b: ArchiveShape);
    Fabric::is_archive_free(a: &Fabric<P>) -> bool;
    Fabric::carried_bytes(a: &Fabric<P>, b: TaskId) -> u32;
    Fabric::filing_demand(a: &Fabric<P>, b: TaskId) -> SimDuration;
    Fabric::look_up_demand(a: &Fabric<P>, b: TaskId) -> SimDuration;
    Fabric::file_outcome(a: &mut Fabric<P>, b: TaskId);
    Fabric::brief(a: &mut Fabric<P>, b: TaskId) -> u32;
    Fabric::fork(a: &mut Fabric<P>, b: TaskId) -> TaskId;
    Fabric::asker(a: &Fabric<P>, b: TaskId) -> TaskId;
    Fabric::join(a: &mut Fabric<P>, b: TaskId) -> bool;
    Fabric::note_routed(a: &mut Fabric<P>, b: u8);
    Fabric::context_of(a: &Fabric<P>, b: TaskId) -> u32;
    Fabric::context_before(a: &Fabric<P>, b: TaskId) -> u32;
    Fabric::context_behind(a: &Fabric<P>, b: TaskId) -> u32;
    Fabric::keep_for_workflow(a: &mut Fabric<P>, b: TaskId, c: u32);
    Fabric::sample(a: &Fabric<P>, b: &Sampler, c: TaskId, d: Kind) -> SimDuration;
    Fabric::sample_hop(a: &Fabric<P>, b: &Sampler, c: TaskId, d: Kind, e: usize) -> SimDuration;
    Fabric::draw(a: &Fabric<P>, b: &Sampler, c: TaskId, d: Kind) -> f64;
    Fabric::sample_beat(a: &Fabric<P>, b: &Sampler, c: u32, d: u64) -> SimDuration;
    Fabric::seed(a: &Fabric<P>) -> u64;
    Fabric::phase(a: &Fabric<P>, b: SimDuration, c: u32) -> SimDuration;
    Fabric::phase_of_beat(a: &Fabric<P>, b: SimDuration, c: u32, d: u64) -> SimDuration;
    Fabric::fate(a: &Fabric<P>, b: TaskId) -> Fate;
    Fabric::blueprint(a: &'b Fabric<P>) -> &'b Blueprint;
    Fabric::has_steps(a: &Fabric<P>) -> bool;
    Fabric::follow(a: &mut Fabric<P>, b: TaskId, c: &mut Vec<TaskId>);
    Fabric::followers(a: &Fabric<P>, b: TaskId) -> StepSet;
    Fabric::is_end(a: &Fabric<P>, b: TaskId) -> bool;
    Fabric::would_begin(a: &Fabric<P>, b: TaskId) -> bool;
    Fabric::gather(a: &mut Fabric<P>, b: TaskId) -> bool;
    Fabric::is_last_end(a: &Fabric<P>, b: TaskId) -> bool;
    Fabric::close_end(a: &mut Fabric<P>, b: TaskId) -> bool;
    Fabric::let_go(a: &mut Fabric<P>, b: TaskId);
    Fabric::retire(a: &mut Fabric<P>, b: TaskId);
    Fabric::agent_of(a: &Fabric<P>, b: TaskId, c: u16) -> Option<AgentId>;
    Fabric::taken(a: &Fabric<P>, b: TaskId) -> StepSet;
    Fabric::predecessors(a: &Fabric<P>, b: TaskId, c: u16) -> StepSet;
    Fabric::has_begun(a: &Fabric<P>, b: TaskId) -> bool;
    Fabric::place_of_step(a: &Fabric<P>, b: TaskId, c: u16) -> usize;
    Fabric::place_of(a: &Fabric<P>, b: TaskId) -> usize;
    Fabric::role(a: &Fabric<P>, b: TaskId) -> u16;
    Fabric::split(a: &mut Fabric<P>, b: TaskId) -> TaskId;
    Fabric::redraw(a: &mut Fabric<P>, b: TaskId, c: u64);
    Fabric::step_aside(a: &mut Fabric<P>, b: TaskId);
    Fabric::take_over(a: &mut Fabric<P>, b: TaskId);
    Fabric::share_account(a: &mut Fabric<P>, b: TaskId, c: TaskId);
    Fabric::note_replicated(a: &mut Fabric<P>, b: TaskId);
    Fabric::note_idle(a: &mut Fabric<P>, b: AgentId, c: Part);
    Fabric::note_fetched(a: &mut Fabric<P>, b: SimDuration);
    Fabric::note_agents_up(a: &mut Fabric<P>, b: u32);
    Fabric::note_empty_fetch(a: &mut Fabric<P>);
    Fabric::note_done_again(a: &mut Fabric<P>);
    Fabric::note_numbered(a: &mut Fabric<P>, b: StationId, c: u64);
    Fabric::note_in_order(a: &mut Fabric<P>, b: AgentId, c: u64);
    Fabric::end_hold(a: &mut Fabric<P>, b: TaskId);
    Fabric::teams(a: &'b Fabric<P>) -> &'b [Team];
    Fabric::assignment(a: &Fabric<P>) -> Assignment;
    Fabric::workflow_word(a: &Fabric<P>, b: TaskId) -> u64;
    Fabric::poll(a: &mut Fabric<P>, b: AgentId, c: AgentId, d: Tag, e: u32, f: Kind);
    Fabric::answer(a: &mut Fabric<P>, b: Message, c: u32, d: Kind);
    Fabric::leave_unseen(a: &mut Fabric<P>, b: TaskId, c: AgentId, d: AgentId, e: Tag, f: u32);
    Fabric::context_told(a: &Fabric<P>, b: &Message) -> u32;
    Fabric::hear(a: &mut Fabric<P>, b: &Message, c: &mut Vec<TaskId>) -> PollEnd;
    Fabric::lose(a: &mut Fabric<P>, b: &Message) -> PollEnd;
    Fabric::forget_unseen(a: &mut Fabric<P>, b: TaskId, c: AgentId);
    Fabric::phase_of_step(a: &Fabric<P>, b: SimDuration, c: TaskId, d: u16) -> SimDuration;
    Fabric::phase_of_agent(a: &Fabric<P>, b: SimDuration, c: AgentId) -> SimDuration;
    Fabric::record_of(a: &Fabric<P>, b: TaskId) -> Option<usize>;
    Fabric::end_serially(a: &mut Fabric<P>, b: SimDuration);
}
