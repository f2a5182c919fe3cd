//! Plans the capacity of a system.

use std::path::PathBuf;
use std::sync::Arc;

use ceiling_answer::plan::{CapacityPlan, PlanRequest, QueryFit, Target};
use ceiling_experiment::run;
use ceiling_import::summary::{ImportSummary, saved_summary};
use ceiling_report::outputs::{plan_json, plan_junit, plan_markdown, plan_text};
use ceiling_report::page::plan_html;
use ceiling_report::report::{Destination, OutputFile, PLAN, PLAN_PAGE};
use ceiling_scenario::Limit;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;

use crate::background::run_in_background;
use crate::import::Imported;
use crate::study::{Study, load_error, request_error};
use crate::writing::write;

/// A plan, in the formats of `ceiling plan`.
#[pyclass(frozen, module = "ceiling._native")]
pub(crate) struct Plan {
    plan: CapacityPlan,
}

#[pymethods]
impl Plan {
    /// Plans `study` for the target that is given. `imported` is the import that made the study.
    #[new]
    fn new(
        py: Python<'_>,
        study: &Study,
        scale: Option<f64>,
        users: Option<u64>,
        rate: Option<f64>,
        topology: Option<String>,
        imported: Option<&Imported>,
        queries: Option<&Study>,
        core_price: Option<f64>,
        jobs: Option<usize>,
        progress: Option<Bound<'_, PyAny>>,
    ) -> PyResult<Plan> {
        let study = asked_of(&study.0, topology.as_slice())?;
        let target = scale.map(Target::Scale).or(users.map(Target::Users)).or(rate.map(Target::Rate));
        let report = imported.map(|imported| ImportSummary::from(&imported.0));
        let report = report.or_else(|| saved_summary(&study));
        let no_fit = || PyValueError::new_err("`queries` has no fit to your own queries");
        let queries = queries.map(|study| QueryFit::of(study.0.base()).ok_or_else(no_fit)).transpose()?;
        let request = PlanRequest {
            target: target.unwrap_or_default(),
            topology,
            report,
            queries,
            core_price,
            ..PlanRequest::default()
        };
        let planned = run_in_background(py, progress.as_ref(), move |watch| {
            let plan = watch.session(&study, jobs).plan_capacity(&request, &|_| ())?;
            Ok(Plan { plan })
        })?;
        planned.map_err(request_error)
    }

    fn text(&self) -> String {
        plan_text(&self.plan).to_string()
    }

    fn json(&self) -> String {
        plan_json(&self.plan)
    }

    fn markdown(&self) -> String {
        plan_markdown(&self.plan)
    }

    fn junit(&self) -> String {
        plan_junit(&self.plan)
    }

    fn html(&self) -> String {
        plan_html(&self.plan)
    }

    /// Writes the JSON and the page to a directory.
    fn save(&self, py: Python<'_>, directory: PathBuf) -> PyResult<()> {
        let files =
            py.detach(|| [OutputFile::new(PLAN_PAGE, self.html()), OutputFile::new(PLAN, self.json())]);
        write(py, &Destination::plan(directory).with_inputs_of(&self.plan.study), &files)
    }
}

/// `study` with the requirements of the topology in use, which is the `named` one or the first.
fn asked_of(study: &Arc<run::Study>, named: &[String]) -> PyResult<Arc<run::Study>> {
    let base = study.base();
    let chosen = run::topologies_named(&base.scenario, named).ok();
    match chosen.and_then(|chosen| base.own_limits.get(&chosen[0])) {
        Some(limits) => study.with_limits(&Limit::stated_texts(limits)).map(Arc::new).map_err(load_error),
        None => Ok(Arc::clone(study)),
    }
}
