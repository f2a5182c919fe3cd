//! Tests that check every sample chart, mostly on its scene, before coordinates are rounded to pixels.

use crate::canvas::placement::Obstacles;
use crate::canvas::scene::{Area, Mark, Position, Scene, Text};
use crate::samples::{edge_cases, intervals, maps, realistic};
use crate::*;

fn samples() -> Vec<(&'static str, Chart)> {
    let charts = realistic::all().into_iter().chain(edge_cases::all()).chain(maps::all());
    charts.chain(intervals::all()).collect()
}

fn scenes() -> Vec<(&'static str, Scene)> {
    samples().into_iter().map(|(name, chart)| (name, lay_out(&chart).expect(name))).collect()
}

fn texts_of(scene: &Scene) -> Vec<Text> {
    let as_text = |mark: &'_ Mark| match mark {
        Mark::Text(label) => Some(label.clone()),
        _ => None,
    };
    scene.marks.iter().filter_map(as_text).collect()
}

fn bounds(scene: &Scene) -> Area {
    Area { left: 0.0, top: 0.0, right: f64::from(scene.width_px), bottom: f64::from(scene.height_px) }
}

#[test]
fn no_text_is_clipped() {
    for (name, scene) in scenes() {
        let inside = bounds(&scene).grown(-6.0);
        for label in texts_of(&scene) {
            assert!(inside.encloses(&label.area()), "{name}: {label:?}");
        }
    }
}

#[test]
fn no_text_overlaps() {
    for (name, scene) in scenes() {
        let labels = texts_of(&scene);
        for (index, first) in labels.iter().enumerate() {
            for second in &labels[index + 1..] {
                assert!(!first.area().overlaps(&second.area()), "{name}: {first:?} and {second:?}");
            }
        }
    }
}

fn scene_of(name: &str) -> Scene {
    scenes().into_iter().find(|(sample, _)| *sample == name).expect("the sample exists").1
}

/// Returns the data lines of a topology, which are thicker than grid and leader lines.
fn lines_of(scene: &Scene, topology: usize) -> Vec<Vec<Position>> {
    let rgb = Color::Topology(topology).rgb();
    let line = |mark: &Mark| match mark {
        Mark::Path { points, ink, width_px } if ink.rgb == rgb && *width_px > 2.0 => Some(points.clone()),
        _ => None,
    };
    scene.marks.iter().filter_map(line).collect()
}

#[test]
fn coinciding_lines_are_not_offset_and_diverge_in_order_of_value() {
    let scene = scene_of("edge_coincident");
    let lines: Vec<Vec<Position>> =
        (0..6).map(|topology| lines_of(&scene, topology).pop().unwrap()).collect();
    assert!(lines.iter().all(|line| line[..4] == lines[0][..4]));
    assert!(lines.windows(2).all(|pair| pair[1][5].y < pair[0][5].y));
    assert!((0..6).all(|topology| lines_of(&scene, topology).len() == 1), "no line has a rim");
}

#[test]
fn labels_do_not_cover_data_lines() {
    for name in ["edge_limit", "edge_hidden", "edge_hidden_side_by_side"] {
        let scene = scene_of(name);
        let lines: Vec<Vec<Position>> = (0..4).flat_map(|topology| lines_of(&scene, topology)).collect();
        for label in texts_of(&scene) {
            let is_crossed = lines.iter().any(|line| Obstacles::cross(&label.area(), line));
            assert!(!is_crossed, "{name}: {label:?}");
        }
    }
}

#[test]
fn all_marks_are_inside_the_canvas() {
    for (name, scene) in scenes() {
        let bounds = bounds(&scene);
        let is_inside = |spot: &Position| {
            let area = Area { left: spot.x, top: spot.y, right: spot.x, bottom: spot.y };
            bounds.encloses(&area)
        };
        for mark in &scene.marks {
            match mark {
                Mark::Path { points, .. } | Mark::Fill { points, .. } => {
                    assert!(points.iter().all(is_inside), "{name}: {mark:?}");
                }
                Mark::Disc { center, .. } => assert!(is_inside(center), "{name}: {mark:?}"),
                Mark::Text(_) => {}
            }
        }
    }
}

#[test]
fn svg_output_is_deterministic() {
    for (name, chart) in samples() {
        assert_eq!(render_svg(&chart).expect(name), render_svg(&chart.clone()).expect(name), "{name}");
    }
}

#[test]
fn png_output_is_deterministic() {
    let (name, chart) = samples().remove(0);
    let svg = render_svg(&chart).expect(name);
    assert_eq!(render_png(&svg).expect(name), render_png(&svg).expect(name));
}

#[test]
fn svg_contains_no_file_paths() {
    for (name, chart) in samples() {
        let svg = render_svg(&chart).expect(name);
        assert!(!svg.contains("file:") && !svg.contains(env!("CARGO_MANIFEST_DIR")), "{name}");
    }
}

#[test]
fn special_characters_in_labels_are_escaped_in_svg() {
    let label = "a < b & \"c\" 'd' </text>\u{7}\n<text x=\"1\">";
    let series = Series::new(label, Color::Topology(0)).with_points([Point::at(1.0, 1.0)]);
    let panel = Panel::new(label, Axis::linear(label, Unit::Named(label.into()))).with_series([series]);
    let lines = LineChart::new(Axis::log(label, Unit::Count)).with_panels([panel]);
    let svg =
        render_svg(&Chart::lines(Heading::new(label, label, label), lines)).expect("the label is rendered");
    assert_eq!(svg.matches("<text ").count(), svg.matches("</text>").count());
    assert!(!svg.contains('\u{7}') && !svg.contains("a < b"));
}

#[test]
fn a_png_has_twice_the_nominal_size() {
    let (_, chart) = samples().remove(0);
    let png = render_png(&render_svg(&chart).expect("a sample fits")).expect("a sample is drawn");
    let size_at = |from: usize| u32::from_be_bytes(png[from..from + 4].try_into().expect("four bytes"));
    assert_eq!((size_at(16), size_at(20)), (2 * chart.size.width_px, 2 * chart.size.height_px));
}

#[test]
fn chart_without_panels_is_rejected() {
    let chart = Chart::lines(Heading::default(), LineChart::new(Axis::log("agents N", Unit::Count)));
    assert!(matches!(render_svg(&chart), Err(ChartError::NoPanels)));
}

#[test]
fn chart_too_small_for_its_text_is_rejected() {
    let (_, chart) = samples().remove(0);
    let small = chart.with_size(Size { width_px: 200, height_px: 150 });
    assert!(matches!(render_svg(&small), Err(ChartError::NoRoom { .. })));
}

/// Writes every sample as SVG and PNG for visual review:
/// `CHART_GALLERY=/tmp/gallery cargo test --lib gallery -- --ignored`.
#[test]
#[ignore = "writes images for visual review"]
fn gallery() {
    let directory = std::env::var("CHART_GALLERY").expect("CHART_GALLERY is set to a directory");
    std::fs::create_dir_all(&directory).expect("the directory can be created");
    for (name, chart) in samples() {
        let path = |extension: &str| format!("{directory}/{name}.{extension}");
        let svg = render_svg(&chart).expect(name);
        std::fs::write(path("png"), render_png(&svg).expect(name)).expect("the PNG is written");
        std::fs::write(path("svg"), svg).expect("the SVG is written");
    }
}
