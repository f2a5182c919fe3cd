//! The answer on all combinations of a sweep. A scenario without a sweep has one combination.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::CellResult;
use ceiling_scenario::{LoadedSweep, SweptValue};
use ceiling_search::judge::{Caveat, FaultImpact};

use super::verdict::end_of_backlog;
use super::verdict::values::{self, Point};
use super::why::focus::Focus;
use super::{
    Answers, Findings, Grid, HeadlineMetric, Note, Observed, Parts, Place, Saving, VerdictLine, across,
    gaps_of_parameters, notes,
};

/// The most notes on measured hubs that the answer of a sweep has.
const HUB_NOTE_COUNT_MAX: usize = 10;

/// The name of a topology, its verdict, and the notes that follow it.
type NamedVerdict = (String, VerdictLine, Vec<Note>);

/// What a run has found at every combination of its sweep.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct SweepFindings {
    /// The findings at each combination.
    pub combinations: Vec<Findings>,
    /// What `run` says about all of them.
    pub answers: Answers,
    /// What the results on reuse rest on. Each kind of note describes only the first combination that has it.
    pub notes_on_reuse: Vec<Note>,
    /// In a sweep over the settings of a cache: the savings of the first topology that has any, by combination.
    pub savings: Vec<(usize, Saving)>,
}

/// The cells of a scenario at every combination of its sweep.
#[derive(Clone, Copy)]
pub(crate) struct Sweep<'a> {
    pub(crate) loaded: &'a LoadedSweep,
    /// The results of each combination.
    pub(crate) results: &'a [Vec<CellResult>],
    /// What has followed the cells of each combination. It is empty while nothing has.
    pub(crate) parts: &'a [Vec<Parts>],
}

impl<'a> Sweep<'a> {
    /// Decides what `run` says.
    pub(crate) fn findings(self) -> SweepFindings {
        let mut combinations = Vec::new();
        let mut notes_on_reuse = Vec::new();
        self.visit(|index, grid| {
            combinations.push(Findings::of_grid(grid));
            add_new_kinds(&mut notes_on_reuse, notes::reuse::shared(&self.observed(index, grid)));
        });
        let answers = if self.has_axes() { self.answers() } else { combinations[0].answers() };
        let mut savings = self.first().topologies().into_iter().map(|topology| self.savings(topology));
        let savings = savings.find(|all| !all.is_empty()).unwrap_or_default();
        SweepFindings { combinations, answers, notes_on_reuse, savings }
    }

    /// One verdict for each topology, on all combinations.
    fn answers(self) -> Answers {
        let first = self.observed(0, self.first());
        let of_topology = |observed: &Observed<'_>| {
            let (line, mut notes) =
                self.line_on_cache(observed.topology).unwrap_or_else(|| self.line(observed));
            notes.extend(self.notes(observed, &line));
            notes.extend(self.arithmetic(observed));
            (observed.name().to_owned(), line, notes)
        };
        let lines = first.iter().flat_map(|observed| self.with_last_ceiling(observed, of_topology(observed)));
        Answers { topologies: lines.collect(), common: self.common(&first) }
    }

    /// The verdict on the `first` combination and, if each has its own search, the one at the end of the first axis.
    fn with_last_ceiling(self, first: &Observed<'_>, mut of_first: NamedVerdict) -> Vec<NamedVerdict> {
        let last = (1..self.results.len()).rfind(|index| self.is_on_first_axis(*index));
        let Some(index) = last.filter(|_| first.asks_for_ceiling()) else { return vec![of_first] };
        let loaded = self.loaded.shared(index);
        let grid = Grid { loaded: &loaded, cells: &self.results[index], parts: self.parts_at(index) };
        let of_last = self.observed_of(index, grid, first.topology).map(|observed| {
            let (mut line, notes) = self.line(&observed);
            line.combination.clone_from(&observed.combination);
            (observed.name().to_owned(), line, notes)
        });
        of_first.1.combination.clone_from(&first.combination);
        [of_first].into_iter().chain(of_last).collect()
    }

    /// The verdicts while runs or searches are left, without a ranking. The answer `awaits_larger` agent counts while those are
    /// still being simulated.
    pub(crate) fn preliminary_answers(self, awaits_larger: bool) -> Answers {
        let of_topology = |observed: &Observed<'_>| {
            let is_replay = observed.scenario().recording.is_some() && !self.has_axes();
            let (line, notes) = match () {
                () if awaits_larger && !is_replay => {
                    (VerdictLine::of_supported(observed, true)?, notes::caveats::notes(observed))
                }
                () if self.has_axes() => self.line(observed),
                () => (VerdictLine::on_load(observed), notes::caveats::notes(observed)),
            };
            let of_import = notes::replay::of_import(observed.scenario(), None);
            Some((observed.name().to_owned(), line, [notes, of_import].concat()))
        };
        Answers {
            topologies: self.observed(0, self.first()).iter().filter_map(of_topology).collect(),
            common: Vec::new(),
        }
    }

    pub(super) fn has_axes(self) -> bool {
        !self.loaded.axes().is_empty()
    }

    pub(super) fn first(self) -> Grid<'a> {
        Grid { loaded: self.loaded.base(), cells: &self.results[0], parts: self.parts_at(0) }
    }

    fn parts_at(self, index: usize) -> &'a [Parts] {
        self.parts.get(index).map_or(&[], Vec::as_slice)
    }

    /// Calls `visit` with the index and the grid of each combination.
    pub(super) fn visit(self, mut visit: impl FnMut(usize, Grid<'_>)) {
        for (index, cells) in self.results.iter().enumerate() {
            visit(index, Grid { loaded: &self.loaded.shared(index), cells, parts: self.parts_at(index) });
        }
    }

    fn observed(self, index: usize, grid: Grid<'_>) -> Vec<Observed<'_>> {
        grid.topologies().into_iter().filter_map(|topology| self.observed_of(index, grid, topology)).collect()
    }

    fn observed_of(self, index: usize, grid: Grid<'_>, topology: usize) -> Option<Observed<'_>> {
        let combination = self.has_axes().then(|| self.loaded.short_words(index));
        Some(Observed { combination, ..Observed::of_counts(grid, topology)? })
    }

    /// Whether a combination differs from the first only in the first axis, or in zipped ones.
    fn is_on_first_axis(self, index: usize) -> bool {
        let others = |index| self.loaded.values(index).into_iter().skip(1).map(SweptValue::text);
        self.loaded.is_zipped() || others(index).eq(others(0))
    }

    /// The headline metric along the first axis, or else the verdict on the `first` combination with its caveats.
    fn line(self, first: &Observed<'_>) -> (VerdictLine, Vec<Note>) {
        if let Some(line) = self.line_of_values(first) {
            return (line, Vec::new());
        }
        let line = VerdictLine::of_supported(first, false).unwrap_or_else(|| VerdictLine::on_load(first));
        (line, notes::caveats::notes(first))
    }

    /// The headline metric at the first and the last value of the first axis, at the largest agent count.
    fn line_of_values(self, first: &Observed<'_>) -> Option<VerdictLine> {
        let headline = HeadlineMetric::of_observed(first)?;
        let of_backlog: Option<MetricKey> =
            end_of_backlog(first.scenario()).filter(|_| headline.is_default());
        let headline = HeadlineMetric { metric: of_backlog.unwrap_or(headline.metric), ..headline };
        let mut points = Vec::new();
        self.visit(|index, grid| {
            let Some(sizes) = self.is_on_first_axis(index).then(|| grid.sizes(first.topology)) else {
                return;
            };
            let values = self.loaded.axes().iter().zip(self.loaded.values(index));
            let values: Vec<String> =
                values.map(|(axis, value)| format!("{} = {}", axis.short_name(), value.text())).collect();
            let place = Place { load: None, combination: Some(values.join(", ")) };
            points.extend(sizes.all.last().map(|size| Point::of(size, &headline, place)));
        });
        let largest =
            first.stated.last().filter(|_| first.stated.len() > 1).map(|one| first.count(one.agent_count));
        Some(VerdictLine::new(values::of_points(first.loaded, &headline, largest, points)?).with_remedy())
    }

    /// The failures in the first combination that has any, the effect of the faults at both ends of the first axis, and
    /// what all combinations assume.
    fn notes(self, first: &Observed<'_>, line: &VerdictLine) -> Vec<Note> {
        let mut failures = Vec::new();
        let mut impacts = Vec::new();
        let mut assumed = Vec::new();
        self.visit(|index, grid| {
            let Some(observed) = self.observed_of(index, grid, first.topology) else { return };
            if failures.is_empty() {
                failures.extend(notes::deadlock::of_stated_loads(&observed, line));
                failures.extend(notes::shed::notes(&observed, line, &[]));
            }
            let largest = observed.counts().and_then(|counts| counts.sizes.all.last());
            for caveat in largest.into_iter().flat_map(|size| &size.judgement.caveats) {
                match caveat {
                    Caveat::Faults(impact) if impact.after.is_some() && self.is_on_first_axis(index) => {
                        let place = Place { load: None, combination: observed.combination.clone() };
                        impacts.truncate(1);
                        // The delay says enough about each end.
                        let caveat = Caveat::Faults(FaultImpact { outage: None, ..*impact });
                        impacts.push(Note::Caveat { caveat, place });
                    }
                    Caveat::FaultAssumption(one) if !assumed.contains(one) => assumed.push(*one),
                    _ => (),
                }
            }
        });
        let assumed = assumed.into_iter().map(Caveat::FaultAssumption);
        let assumed = assumed.map(|caveat| Note::Caveat { caveat, place: Place::default() }).collect();
        let gaps = gaps_of_parameters(first.scenario()).map(|gap| Note::Gap { gap }).collect();
        let of_import = notes::replay::of_import(first.scenario(), None);
        [failures, of_import, gaps, impacts, assumed, notes::assignment::notes(first)].concat()
    }

    /// The arithmetic of the first combination that fails, or else of the `first`.
    fn arithmetic(self, first: &Observed<'_>) -> Vec<Note> {
        let mut of_failure = None;
        self.visit(|index, grid| {
            if of_failure.is_none() {
                let failing = self
                    .observed_of(index, grid, first.topology)
                    .filter(|one| Focus::of_failure(one).is_some());
                of_failure = failing.as_ref().map(notes::arithmetic::notes);
            }
        });
        of_failure.unwrap_or_else(|| notes::arithmetic::notes(first))
    }

    /// The notes on all topologies. They describe the `first` combination, or else the first that has such a note.
    fn common(self, first: &[Observed<'_>]) -> Vec<Note> {
        let mut hubs = Vec::new();
        let mut others = Vec::new();
        self.visit(|index, grid| {
            let all = self.observed(index, grid);
            for note in notes::cpu::shared(&all) {
                // Most combinations would repeat a note.
                if hubs.len() < HUB_NOTE_COUNT_MAX
                    && !hubs.iter().any(|known| notes::cpu::is_same_hub(known, &note))
                {
                    hubs.push(note);
                }
            }
            add_new_kinds(&mut others, [across::work(&all), notes::reuse::shared(&all)].concat());
        });
        let ranking = Vec::from_iter(self.ranking_note());
        let of_first = [notes::requirements::shared(first), notes::cost::shared(first)].concat();
        [ranking, notes::assumptions::shared(first), notes::outlook::shared(first), hubs, others, of_first]
            .concat()
    }
}

fn add_new_kinds(known: &mut Vec<Note>, notes: Vec<Note>) {
    for note in notes {
        if known.iter().all(|one| one.kind() != note.kind()) {
            known.push(note);
        }
    }
}
