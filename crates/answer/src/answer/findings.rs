//! The findings on all topologies of one scenario, and what compares them.

use ceiling_experiment::run::CellResult;
use ceiling_scenario::Loaded;
use ceiling_search::search::what_if::Searched;

use super::notes::reuse::agents_at_end_of_data;
use super::{Answers, Finding, Grid, Note, Observed, Parts, UnequalCores, across, notes};

/// A finding for each topology of one combination.
#[derive(Clone, Debug)]
pub struct Findings {
    all: Vec<Finding>,
    /// The notes that stand once for all topologies, and those that compare them.
    common: Vec<Note>,
    unequal_cores: Option<UnequalCores>,
    agents_at_end_of_data: Option<f64>,
}

impl Findings {
    /// No findings, for cells of which only tables are written.
    pub fn none() -> &'static Findings {
        static NONE: Findings = Findings {
            all: Vec::new(),
            common: Vec::new(),
            unequal_cores: None,
            agents_at_end_of_data: None,
        };
        &NONE
    }

    /// What the `cells` of `loaded` show by themselves.
    pub fn of_cells(loaded: &Loaded, cells: &[CellResult]) -> Findings {
        Findings::of_grid(Grid::new(loaded, cells))
    }

    pub(super) fn of_grid(grid: Grid<'_>) -> Findings {
        let asked: Vec<_> =
            grid.topologies().into_iter().map(|one| (one, grid.loaded.asked_of(one))).collect();
        let all = asked
            .iter()
            .filter_map(|(topology, loaded)| Observed::of_counts(Grid { loaded, ..grid }, *topology));
        Findings::of(&all.collect::<Vec<_>>(), |observed| Finding::of_run(observed, grid))
    }

    /// What the searches among `parts` have found.
    pub(crate) fn of_searches(loaded: &Loaded, searched: &Searched, parts: &[Parts]) -> Findings {
        let asked: Vec<_> = parts.iter().map(|one| loaded.asked_of(one.topology)).collect();
        let all =
            parts.iter().zip(&asked).filter_map(|(Parts { topology, found, over_rate, basis }, asked)| {
                let observed = Observed::of_search((asked, *topology), searched, found.as_ref()?, basis);
                Some(observed.with_lower_rate(over_rate.as_ref()))
            });
        let all: Vec<Observed<'_>> = all.collect();
        Findings::of(&all, |observed| Finding::of_search(observed, searched))
    }

    fn of(all: &[Observed<'_>], finding: impl Fn(&Observed<'_>) -> Finding) -> Findings {
        Findings {
            all: all.iter().map(finding).collect(),
            common: [across::rankings(all), notes::shared(all), across::work(all)].concat(),
            unequal_cores: UnequalCores::of(all),
            agents_at_end_of_data: agents_at_end_of_data(all),
        }
    }

    /// The findings, in the order in which their topologies were asked for.
    pub fn all(&self) -> &[Finding] {
        &self.all
    }

    /// The finding on the topology with this index.
    pub fn of_topology(&self, topology: usize) -> Option<&Finding> {
        self.all.iter().find(|finding| finding.topology() == topology)
    }

    /// All that a command says about them.
    pub fn answers(&self) -> Answers {
        Answers {
            topologies: self.all.iter().map(Finding::verdict_with_notes).collect(),
            common: self.common.clone(),
        }
    }

    /// The cores that process results, if they differ and limit a topology.
    pub fn unequal_cores(&self) -> Option<&UnequalCores> {
        self.unequal_cores.as_ref()
    }

    /// The agent count beyond which reuse is a forecast. It is 0 if that holds for all simulated counts.
    pub fn agents_at_end_of_data(&self) -> Option<f64> {
        self.agents_at_end_of_data
    }
}
