//! The sentences of an answer's caveats.

use ceiling_answer::answer::Place;
use ceiling_core::quantities::listed;
use ceiling_numbers::{RateUnit, counted, rounded};
use ceiling_scenario::Ignored;
use ceiling_search::judge::{BeyondMeasured, Caveat, LeaseEffect, LeaseFinding};

use crate::basis::seconds;
use crate::faults;
use crate::notation::Notation;
use crate::notes::{placed, remedies};
use crate::phrases::{duration, overload};
use crate::terms::Terms;

/// States a caveat. A last sentence says what to do, if anything can be done.
pub fn sentence(caveat: &Caveat, place: &Place, terms: &Terms) -> String {
    match caveat {
        Caveat::Overloaded(load) => format!("The requirements allow that {}.", overload(load, terms)),
        Caveat::Faults(impact) => placed(place, &faults::impact(*impact, terms), terms),
        Caveat::FaultAssumption(assumption) => faults::assumption(*assumption).to_owned(),
        Caveat::Unjudged(names) => format!(
            "The runs have too few requests to judge {}. Set a longer `duration`.",
            listed(&names.iter().map(String::as_str).collect::<Vec<_>>(), "and")
        ),
        Caveat::NoDeadlockSeen(seconds) => format!(
            "A deadlock is possible, because work waits while it holds an agent or a resource. None occurred in {} of simulated time.",
            duration(*seconds)
        ),
        Caveat::NeverRestored(name) => format!(
            "There is no steady ceiling, because {name} is never restored: this result holds only for the \
             scenario's `duration`."
        ),
        Caveat::Shed(shed) => placed(place, &remedies::shed(shed), terms),
        Caveat::Lease(effect) => lease(effect, terms),
        Caveat::SustainedPosts(factor) => format!(
            "Each turn would cause {} more, so only batches or full inboxes limit the turns. Set `inbox.max_turns` to end them.",
            Notation::Plain.level(*factor)
        ),
        Caveat::Unsampled => "This assumes that no trace was dropped by sampling. If any was, use `ceiling record` or `--sampled`.".to_owned(),
        Caveat::OwnLimits(name) => format!("The model `{name}` has its own server or quota, in place of that of `[provider]`."),
        Caveat::BeyondMeasured(beyond) => beyond_measured(beyond, terms),
        Caveat::QueuedSubagents => "With this `assignment`, subagents queue behind waiting parents, so a burst can deadlock the agents. \
            Set `admission.max_in_progress`, or give the subagents a role."
            .to_owned(),
        Caveat::UnorderedRetries => "Rejected calls are retried in no order, so the slowest wait far longer than in a queue. For a \
            client's limiter that keeps the order, put a tool with a `[[quota]]` before the call."
            .to_owned(),
        Caveat::Ignored(pair) => ignored(*pair),
        Caveat::Imported(text) => text.replace(char::is_control, " "),
    }
}

fn lease(effect: &LeaseEffect, terms: &Terms) -> String {
    let duplicates = format!(
        "with {}, {} of the finished jobs are duplicates",
        terms.count(effect.agent_count),
        Notation::Percent.number(effect.duplicate_ratio, 2)
    );
    let rest = match effect.finding {
        LeaseFinding::TooShort => format!("is too short: {duplicates}, which count as load"),
        LeaseFinding::RepeatsInFaults => format!("expires in long jobs or in faults: {duplicates}"),
        LeaseFinding::LongEnough => format!("is long enough for 99 % of the {}s or more", terms.work()),
        LeaseFinding::Undecided => {
            format!(
                "may be too short: few jobs finish twice, but some {}s take longer, with their waits",
                terms.work()
            )
        }
    };
    format!("The `lease` (visibility timeout) of {} {rest}.", effect.lease)
}

fn ignored(pair: Ignored) -> String {
    let sentence = match pair {
        Ignored::OrderByLog(key) => {
            return format!("An `event_spine` ignores `{key}`: it delivers work in the order of its log.");
        }
        Ignored::OrderByRejections(key) => {
            return format!(
                "A model or a resource ignores `{key}` when it rejects work instead of queueing it."
            );
        }
        Ignored::AssignmentByHeldResource => {
            "Subagents ignore `assignment` and take free agents, because a busy one could wait for a resource that their parent holds."
        }
        Ignored::CallsByOwnCpu(count) => {
            return format!(
                "Your own `cpu` is spent once for each step, whatever calls it makes. The preset has {} in a result; remove \
                 `cpu` to pay for each call.",
                counted(count, "model call")
            );
        }
        Ignored::CountByCallLimit(count) => {
            return format!(
                "The framework ends an agent's loops after {}, whatever their `count`. To allow more, set `limits.calls`.",
                counted(count, "model call")
            );
        }
        Ignored::TurnsByOwnCpu => {
            "`result.cpu` ignores the turns that posts cause. Add a `cpu` action to their body, or use a preset."
        }
        Ignored::PostsByScaling => {
            "`scaling` ignores posts: they start no agent, and a stopped agent still takes its turns."
        }
        Ignored::TurnsByLearning => {
            "Learning ignores the turns that posts cause: they reuse and publish no outcome."
        }
        Ignored::PlainStepsByCache => {
            "The prompt cache ignores the steps without a body, which pay for their whole prompt."
        }
        Ignored::LoggedWorkBySteps => {
            "The tokens of the trace are not used, because every step states its own work. It gives only the arrivals."
        }
        Ignored::PartitionByHandOffs => {
            "A strategy without messages ignores `cut_off` when it hands a step to the next agent."
        }
    };
    sentence.to_owned()
}

/// States what the measurements of a CPU time leave open.
fn beyond_measured(BeyondMeasured { curve, load }: &BeyondMeasured, terms: &Terms) -> String {
    let named = |value: f64| match curve.is_by_rate {
        true => RateUnit::fitting(*load).format(value),
        false => terms.count(rounded(value, 3).round()),
    };
    let measured = match curve.loads() {
        (lowest, highest) if lowest == highest => format!("at {}", named(highest)),
        (lowest, highest) => format!("from {} to {}", named(lowest), named(highest)),
    };
    format!(
        "`{}` was measured only {measured}. At {}, it may be {}.",
        curve.key,
        named(*load),
        seconds(curve.range_s(*load))
    )
}
