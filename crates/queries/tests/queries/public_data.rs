//! Fits four sets of 5,000 real queries. Run with `--nocapture` for the values in `docs/validation.md`.

use std::collections::BTreeSet;
use std::process::Command;

use ceiling_core::random::QueryGenerator;
use ceiling_queries::FitWarning;
use ceiling_testing::public_data;

use crate::forecasts::scores;
use crate::population::Row;
use crate::{fit, judgements, shuffled};

/// Each line of `NAME.tsv` has a text and its labels, and `NAME.i8` has 384 signed bytes for it.
fn read(name: &str) -> Vec<Row> {
    let [table, bytes] = ["tsv", "i8"].map(|extension| {
        let file = public_data(&format!("queries/{name}.{extension}.xz"));
        let output = Command::new("xz").args(["-dc", &file]).output().expect("this test needs `xz`");
        assert!(output.status.success(), "cannot decompress {file}");
        output.stdout
    });
    let row = |(line, bytes): (&str, &[u8])| {
        let (text, label) = line.split_once('\t').expect("a line has two fields");
        let embedding = bytes.iter().map(|byte| f64::from(byte.cast_signed())).collect();
        Row { text: text.to_owned(), label: label.to_owned(), embedding }
    };
    String::from_utf8(table).expect("the table is UTF-8").lines().zip(bytes.chunks(384)).map(row).collect()
}

/// Fits `rows`, and forecasts their rates from each tenth of them, in two random orders.
fn assert_accurate(name: &str, rows: &[Row]) {
    let whole = fit(rows);
    let misfits = whole.thresholds.iter().map(|row| (row.hit_ratio - row.fitted_hit_ratio).abs());
    let misfit = misfits.fold(0.0, f64::max);
    let orders = [0, 1].map(|seed| shuffled(rows, seed));
    let [hits, wrong] = scores(orders.iter().flat_map(|order| order.chunks_exact(rows.len() / 10)), &whole);
    println!("{name}: largest misfit {:.1}\n  hits: {}", 100.0 * misfit, hits.summary());
    assert!(misfit <= 0.025, "{name}: {whole:?}");
    assert!(hits.mean_error() <= 0.07 && hits.coverage() >= 0.9, "{name}: {}", hits.summary());
    if rows.iter().filter(|row| row.label.is_empty()).count() < rows.len() / 100 {
        let pairs = judgements::score(orders.iter().flat_map(|order| order.chunks_exact(rows.len() / 5)));
        println!("  wrong hits: {}\n  judged pairs: {}", wrong.summary(), pairs.summary());
        assert!(wrong.coverage() >= 0.9 && pairs.coverage() >= 0.9, "{name}");
    }
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn real_queries_are_fitted_and_forecast_with_public_data() {
    for name in ["banking77", "clinc150", "nq", "bing"] {
        assert_accurate(name, &read(name));
    }
}

/// The generator has one kind of query, and these are two.
#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn a_mix_of_repeated_and_unique_real_queries_is_forecast_with_public_data() {
    let rows: Vec<Row> =
        ["bing", "nq"].into_iter().flat_map(|name| read(name).into_iter().step_by(2)).collect();
    assert_accurate("bing and nq", &rows);
}

/// Avoidable work is the queries whose answer has occurred before, less the hits.
#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn the_repeated_answers_of_mixed_queries_are_forecast_or_unknown_with_public_data() {
    let sets = ["banking77", "clinc150", "nq"].map(read);
    let percentages = [
        [100, 0, 0],
        [0, 100, 0],
        [50, 50, 0],
        [50, 0, 50],
        [0, 50, 50],
        [34, 33, 33],
        [80, 0, 20],
        [20, 0, 80],
    ];
    for percentages in percentages {
        let parts =
            sets.iter().zip(percentages).flat_map(|(rows, pct)| shuffled(rows, 1).into_iter().take(50 * pct));
        let rows = shuffled(&parts.collect::<Vec<Row>>(), 2);
        let mut seen = BTreeSet::new();
        let is_repeat = |row: &&Row| {
            let labels = row.label.split('|');
            let is_known = labels.clone().any(|label| seen.contains(label));
            seen.extend(labels.map(str::to_owned));
            is_known
        };
        let real = rows.iter().filter(is_repeat).count() as f64 / rows.len() as f64;
        let fitted = fit(&rows[..1_000]);
        let generator = QueryGenerator::new(fitted.mix, 9);
        let answers = (0..rows.len() as u64).map(|index| generator.answer(generator.position(index)));
        let forecast = 1.0 - answers.collect::<BTreeSet<_>>().len() as f64 / rows.len() as f64;
        println!("{percentages:?}: {real:.3}, {:.3?}", fitted.has_answer_count.then_some(forecast));
        if fitted.has_answer_count {
            assert!((forecast - real).abs() <= 0.05, "{percentages:?}: {forecast} instead of {real}");
        } else {
            assert!(
                percentages[2] > 0 && fitted.doubts.contains(&FitWarning::MixedAnswers),
                "{percentages:?}"
            );
        }
    }
}
