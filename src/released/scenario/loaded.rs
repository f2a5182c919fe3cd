//! The loaded scenario and sweep of version 0.1.0.

use std::sync::{Arc, OnceLock};

use ceiling_scenario as current;
use ceiling_scenario::document::{Mistake, Mistakes, Sources};
use ceiling_scenario::{Axis, ScenarioFiles, SweptValue};

use super::{Scenario, ScenarioFile, Statement, SweepFile, SweepMap};
use crate::released::{Released, TooNew};

released_struct! {
    #[derive(Clone, Debug)]
    Loaded = current::Loaded { ; file: ScenarioFile, scenario: Scenario, statements: Vec<Statement> }
    fn as_toml() -> String;
}

impl Loaded {
    pub fn from_sources(
        sources: Sources,
        default_name: &str,
        files: &mut dyn ScenarioFiles,
    ) -> Result<Loaded, Mistakes> {
        let loaded = current::Loaded::from_sources(sources.clone(), default_name, files)?;
        Loaded::whole(&loaded).map_err(|error| error.in_sources(sources))
    }

    /// Converts `loaded`, and checks the metric of its sweep map, which the file holds only as text.
    fn whole(loaded: &current::Loaded) -> Result<Loaded, TooNew> {
        let map = loaded.file.sweep.as_ref().and_then(|sweep| sweep.map.as_ref()?.resolve());
        Option::<SweepMap>::try_from_current(&map)?;
        Loaded::try_from_current(loaded)
    }
}

impl From<TooNew> for Mistake {
    fn from(error: TooNew) -> Mistake {
        Mistake::new(error.to_string()).help(TooNew::HELP)
    }
}

impl TooNew {
    pub(crate) fn in_sources(self, sources: Sources) -> Mistakes {
        Mistakes::sorted(sources, vec![self.into()]).expect("the list has an error")
    }
}

pub struct LoadedSweep {
    pub(crate) current: Arc<current::LoadedSweep>,
    /// The first combination, converted on first use. A study also holds scenarios that do not convert.
    first: OnceLock<Loaded>,
}

impl LoadedSweep {
    pub(crate) fn new(current: Arc<current::LoadedSweep>) -> LoadedSweep {
        LoadedSweep { current, first: OnceLock::new() }
    }

    pub fn from_sources(
        sources: Sources,
        default_name: &str,
        files: impl ScenarioFiles + Send + 'static,
    ) -> Result<LoadedSweep, Mistakes> {
        let loaded = current::LoadedSweep::from_sources(sources.clone(), default_name, files)?;
        let loaded = LoadedSweep::new(Arc::new(loaded));
        loaded.try_first().map_err(|error| error.in_sources(sources))?;
        Ok(loaded)
    }

    pub(crate) fn try_first(&self) -> Result<&Loaded, TooNew> {
        if self.first.get().is_none() {
            let first = Loaded::whole(self.current.base())?;
            self.first.get_or_init(|| first);
        }
        Ok(self.first())
    }

    pub fn first(&self) -> &Loaded {
        self.first.get_or_init(|| Loaded::from_current(self.current.base()))
    }

    pub fn variant(&self, combination: usize) -> Loaded {
        Loaded::from_current(&self.current.combination(combination))
    }

    pub fn sweep(&self) -> Option<&SweepFile> {
        self.first().file.sweep.as_ref()
    }

    delegate! {
        fn axes() -> &[Axis];
        fn is_zipped() -> bool;
        fn combination_count() -> usize;
        fn combination_count_unfiltered() -> usize;
        fn values(combination: usize) -> Vec<&SweptValue>;
        fn value_indices(combination: usize) -> Vec<usize>;
        fn words(combination: usize) -> String;
        fn is_at(combination: usize, at: &[(String, String)]) -> bool;
        fn keeps(combination: usize, agent_count: u32) -> bool;
        fn traces() -> &[String];
    }
}
