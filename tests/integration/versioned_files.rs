//! A chart or a page keeps the version that wrote it until its contents change.

use std::fs;

use ceiling_report::page::Page;
use ceiling_report::report::charts::{Axis, BarRow, Chart, Color, Heading, IntervalBar, IntervalBars, Unit};
use ceiling_report::report::{Destination, Existing, FileType, OutputFile, rendered};

const OWN: &str = env!("CARGO_PKG_VERSION");

fn chart(title: &str, version: &str) -> [OutputFile; 2] {
    let heading = Heading::new(title, "", format!("coordination-ceiling {version} · shop"));
    let bars = IntervalBars::new(Axis::linear("ratio", Unit::Ratio))
        .with_rows([BarRow::new("throughput", [IntervalBar::to(1.0, Color::Topology(0))])]);
    rendered("chart", Chart::intervals(heading, bars)).expect("the chart fits")
}

#[test]
fn a_chart_keeps_its_version_until_its_contents_change() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let write = |files: &[OutputFile; 2]| {
        let destination = Destination::default_file(&directory.path().join("chart.svg"), FileType::Chart);
        destination.write(files).expect("it is writable");
        files.each_ref().map(|file| {
            let bytes = fs::read(directory.path().join(&file.name)).expect("the file exists");
            OutputFile { name: file.name.clone(), bytes }
        })
    };
    let [old, same, changed] =
        [("One", "0.0.9"), ("One", OWN), ("Two", OWN)].map(|(title, version)| chart(title, version));
    write(&old);
    assert!(write(&same) == old);

    // A PNG of other results is replaced, although its SVG stays.
    fs::write(directory.path().join("chart.png"), &changed[1].bytes).expect("it is writable");
    assert!(write(&same) == [old[0].clone(), same[1].clone()]);
    assert!(write(&changed) == changed);
}

#[test]
fn a_page_keeps_its_version_until_its_contents_change() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let path = directory.path().join("plan.html");
    let write = |page: &str| {
        let destination = Destination::file(&path, FileType::Page, Existing::Replaced);
        destination.write(&[OutputFile::at(&path, page)]).expect("it is writable");
        fs::read_to_string(&path).expect("the file exists")
    };
    let page = |load: u32, version: &str| {
        Page::of_plan("Plan".to_owned(), serde_json::json!({ "load": load, "version": version })).to_html()
    };
    let old = write(&page(1, "0.0.9"));
    assert!(write(&page(1, OWN)) == old);
    let with_other_script = page(1, OWN).replace("</body>", "<script></script></body>");
    for changed in [with_other_script, page(1, OWN), page(2, OWN)] {
        assert!(write(&changed) == changed);
    }
}
