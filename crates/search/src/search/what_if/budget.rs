//! The table that divides a command's budget of events among its questions.
//!
//! A command first spends what its answer needs. Each further question has a row with a fixed number of events, of which a
//! million take about a tenth of a second. Some rows grow with the answer's events, so that a large scenario is examined as
//! well as a small one. A command's budget is the sum of the rows that it uses, and no search exceeds `ceiling.events_max`.

/// A run may take this multiple of its expected events. Only an overloaded one needs more, for example to retry its calls.
const OVERRUN_FACTOR: f64 = 20.0;

/// The budget of one command for one topology.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    answer_event_count: u64,
}

/// What a part of the budget is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The runs that confirm the value that a search reports.
    Check,
    /// The search that narrows the ceiling after `run`. It may always take as many events as the grid.
    Narrowing,
    /// That search if its runs must settle. They may grow far longer than the first runs of the grid.
    SettledNarrowing,
    /// The search after `run` for a ceiling below all stated loads.
    Descent,
    /// That search if its runs must settle.
    SettledDescent,
    /// All runs that measure the demands for the estimate of a ceiling.
    Demands,
    /// All runs that look for a larger team, after a failure that the load does not explain.
    LargerTeam,
    /// All runs that look for a load that holds between two that fail.
    Window,
    /// All runs that confirm a next limit.
    NextLimit,
    /// One run of a change that may fix a load, or one at a tenth of that load.
    Fix,
    /// The run in which `check` measures a request alone.
    ReadBack,
    /// The search at one corner of the inputs' ranges.
    RangeEnd,
    /// The search with one variation of a parameter, in `explain`.
    Sensitivity,
    /// One short run that screens a parameter for that search.
    Screening,
    /// One short run with other defaults.
    Default,
    /// One such run if agents reuse outcomes, which builds up slowly.
    DefaultWithReuse,
    /// One run with another preset of queries.
    OtherQueries,
    /// The one short run in which most keys show that they have an effect.
    FirstEffect,
    /// All runs of full length that confirm keys without an effect. It suffices to halve and double two keys.
    UnusedKeys,
    /// The stalled runs at one load, if they agree.
    StalledLoad,
    /// Those runs if the user requires recovery.
    RequiredStalledLoad,
    /// One stalled run that shows no collapse, after `run`.
    HealthyAfterRun,
    /// One stalled run that shows no collapse, after a search.
    HealthyAfterSearch,
    /// That run if the scenario has no known way to collapse.
    OnlyStalledRun,
    /// All stalled runs, including those for the cause and the cure of a collapse.
    Recovery,
    /// All runs that choose the page's sliders, while the user waits.
    Sliders,
    /// The search of a plan, unless the scenario sets its events.
    PlanSearch,
    /// The search of a quick plan.
    QuickSearch,
    /// All runs of a plan at one load, if the plan chooses their length.
    PlanLoad,
    /// All runs of a plan at one load, as the scenario has them.
    WrittenLoad,
    /// Those runs in a quick plan.
    QuickWrittenLoad,
    /// One run as written far beyond the capacity.
    HopelessRun,
    /// One run of a plan's curve.
    CurveRun,
    /// One such run whose events have doubled by retries. The curve ends with the first that takes more.
    RetryingRun,
    /// All runs and searches with which `compare` decides the checks of two results.
    Comparison,
    /// The replicates that test one set of sizes, beyond the first three.
    SizeTrial,
    /// Those replicates at a lighter load, or at an end of the inputs' ranges.
    RoughSizeTrial,
    /// One run that tests sizes.
    SizeRun,
    /// All runs that size one design at one load.
    Design,
    /// The further replicates of a sized design that settle its model cost.
    ModelCost,
    /// One stalled run of a sized design that shows no collapse.
    StalledDesign,
    /// What a paired run may take beyond its [overrun](Budget::overrun).
    PairedOverrun,
    /// What a run of a plan may take beyond its overrun.
    PlanOverrun,
}

impl Part {
    /// The multiple of the answer's events, the fewest events and the most.
    fn row(self) -> (f64, f64, f64) {
        const ANY: f64 = f64::INFINITY;
        match self {
            Part::Check => (1.0, 30e6, ANY),
            Part::Narrowing => (40.0, 1e6, 4e6),
            Part::SettledNarrowing => (100.0, 1e6, 10e6),
            Part::Descent => (2.0, 12e6, ANY),
            Part::SettledDescent => (2.0, 30e6, ANY),
            Part::Demands => (0.25, 3e6, ANY),
            Part::LargerTeam | Part::Window => (0.5, 2e6, ANY),
            Part::NextLimit => (0.08, 1.5e6, ANY),
            Part::Fix => (0.25, 3e6, ANY),
            Part::ReadBack => (0.0, 300e3, ANY),
            Part::RangeEnd => (2.0, 4e6, ANY),
            Part::Sensitivity => (6.0, 0.0, ANY),
            Part::Screening => (1.0 / 300.0, 10e3, ANY),
            Part::Default => (1.0 / 400.0, 4e3, ANY),
            Part::DefaultWithReuse => (1.0 / 400.0, 40e3, ANY),
            Part::OtherQueries => (0.1, 1e6, ANY),
            Part::FirstEffect => (0.0, 2e3, ANY),
            Part::UnusedKeys => (4.0, 5e6, ANY),
            Part::StalledLoad => (0.12, 300e3, ANY),
            Part::RequiredStalledLoad => (0.0, 10e6, ANY),
            Part::HealthyAfterRun => (0.25, 300e3, ANY),
            Part::HealthyAfterSearch => (0.25, 2e6, ANY),
            Part::OnlyStalledRun => (0.08, 1e6, ANY),
            Part::Recovery => (2.0, 30e6, ANY),
            Part::Sliders | Part::CurveRun | Part::PlanOverrun => (0.0, 2e6, ANY),
            Part::PlanSearch => (0.0, 100e6, ANY),
            Part::QuickSearch => (0.0, 20e6, ANY),
            Part::PlanLoad => (0.0, 40e6, ANY),
            Part::WrittenLoad => (0.0, 30e6, ANY),
            Part::QuickWrittenLoad => (0.0, 3e6, ANY),
            Part::HopelessRun => (0.0, 200e3, ANY),
            Part::RetryingRun => (0.0, 150e3, ANY),
            Part::Comparison => (3.0, 20e6, ANY),
            Part::SizeTrial => (0.0, 2e6, ANY),
            Part::RoughSizeTrial => (0.0, 100e3, ANY),
            Part::SizeRun => (0.0, 25e6, ANY),
            Part::Design => (0.0, 150e6, ANY),
            Part::ModelCost => (0.0, 15e6, ANY),
            Part::StalledDesign => (15.0, 2e6, 25e6),
            Part::PairedOverrun => (0.0, 100e3, ANY),
        }
    }
}

impl Budget {
    /// The budget of a command that has no answer yet. Each part has its minimum.
    pub const INITIAL: Budget = Budget::after(0);

    /// The budget of a command whose answer has taken this many events.
    pub const fn after(answer_event_count: u64) -> Budget {
        Budget { answer_event_count }
    }

    /// The events for `part`.
    pub fn of(self, part: Part) -> f64 {
        let (factor, min, max) = part.row();
        let answer_count = self.answer_event_count as f64;
        let max = if matches!(part, Part::Narrowing | Part::SettledNarrowing) {
            max.max(answer_count)
        } else {
            max
        };
        (factor * answer_count).clamp(min, max)
    }

    /// The events after which a run stops if `expected_count` were expected. The part `beyond` covers the start of a small run.
    pub fn overrun(expected_count: f64, beyond: Part) -> f64 {
        OVERRUN_FACTOR * expected_count + Budget::INITIAL.of(beyond)
    }
}
