//! Plans the capacity of a system.

use std::path::PathBuf;
use std::sync::Arc;

use ceiling_answer::plan::{CapacityPlan, PlanRequest, QueryFit, Target};
use ceiling_import::summary::{ImportSummary, saved_summary};
use ceiling_report::outputs::{plan_json, plan_junit, plan_markdown, plan_text};
use ceiling_report::page::plan_html;
use ceiling_report::report::{Destination, OutputFile, PLAN, PLAN_PAGE};
use ceiling_report::requirements::Requirements;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;

use crate::background::run_in_background;
use crate::import::Imported;
use crate::study::{Study, request_error};
use crate::writing::write;

/// A plan, in the formats of `ceiling plan`.
#[pyclass(frozen, module = "ceiling._native")]
pub(crate) struct Plan {
    plan: CapacityPlan,
    /// The study with the further limits.
    #[pyo3(get)]
    study: Py<Study>,
}

#[pymethods]
impl Plan {
    /// Plans `study` for the target that is given. `imported` is the import that made the study.
    #[new]
    fn new(
        py: Python<'_>,
        study: &Study,
        limits: Vec<String>,
        scale: Option<f64>,
        kind_factors: Vec<(String, f64)>,
        users: Option<u64>,
        rate: Option<f64>,
        topology: Option<String>,
        imported: Option<&Imported>,
        queries: Option<&Study>,
        core_price: Option<f64>,
        jobs: Option<usize>,
        progress: Option<Bound<'_, PyAny>>,
    ) -> PyResult<Plan> {
        let target = scale.map(Target::Scale).or(users.map(Target::Users)).or(rate.map(Target::Rate));
        let report = imported.map(|imported| ImportSummary::from(&imported.0));
        let report = report.or_else(|| saved_summary(&study.0));
        let no_fit = || PyValueError::new_err("`queries` has no fit to your own queries");
        let queries = queries.map(|study| QueryFit::of(study.0.base()).ok_or_else(no_fit)).transpose()?;
        let request = PlanRequest {
            target: target.unwrap_or_default(),
            kind_factors,
            topology,
            report,
            queries,
            core_price,
            ..PlanRequest::default()
        };
        let requirements =
            py.detach(|| Requirements::of_plan(&study.0, &limits, &request)).map_err(request_error)?;
        let study = Py::new(py, Study(Arc::new(requirements.study.clone()), study.1.clone()))?;
        let planned = run_in_background(py, progress.as_ref(), move |watch| {
            requirements.plan(watch.session(&requirements.study, jobs), &request, &|_| (), &|_, _| Ok(()))
        })?;
        Ok(Plan { plan: planned.map_err(request_error)?, study })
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
