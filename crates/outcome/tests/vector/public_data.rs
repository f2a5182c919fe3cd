//! Replays real queries with their embeddings. Run with `--nocapture` for the values that the manual quotes.

use std::process::Command;

use ceiling_outcome::{Statistics, VectorRouter, cosine, pick_threshold};
use ceiling_testing::public_data;

use crate::{emit, keys, router};

struct Queries {
    /// Two queries have the same answer if they share a label.
    labels: Vec<Vec<String>>,
    vectors: Vec<Vec<f32>>,
}

impl Queries {
    fn read(name: &str) -> Self {
        let read = |extension| {
            let file = public_data(&format!("queries/{name}.{extension}.xz"));
            let output = Command::new("xz").args(["-dc", &file]).output().expect("this test needs `xz`");
            assert!(output.status.success(), "cannot decompress {file}");
            output.stdout
        };
        let table = String::from_utf8(read("tsv")).unwrap();
        let labels = |line: &str| line.split_once('\t').unwrap().1.split('|').map(str::to_owned).collect();
        let vector = |bytes: &[u8]| bytes.iter().map(|byte| f32::from(byte.cast_signed())).collect();
        Queries {
            labels: table.lines().map(labels).collect(),
            vectors: read("i8").chunks(384).map(vector).collect(),
        }
    }

    fn is_right(&self, index: usize, key: &str) -> bool {
        self.labels[key.parse::<usize>().unwrap()].iter().any(|label| self.labels[index].contains(label))
    }

    /// Each query reuses its match, or is solved and stored. With feedback, a wrong match is reported, and the query
    /// is solved as well. Returns the fractions of the queries that hit, and of the hits that are wrong.
    fn replay(
        &self,
        router: &VectorRouter,
        indices: impl Iterator<Item = usize>,
        has_feedback: bool,
    ) -> (f64, f64) {
        let mut wrong_count = 0;
        for index in indices {
            let is_served = router.lookup("", &self.vectors[index]).unwrap().is_some_and(|found| {
                let is_right = self.is_right(index, found.key());
                wrong_count += u32::from(!is_right);
                if has_feedback {
                    router.feedback(&found, is_right);
                }
                is_right || !has_feedback
            });
            if !is_served {
                emit(router, "", &index.to_string(), &self.vectors[index]);
            }
        }
        let counts: Statistics = router.statistics(None);
        (counts.hit_ratio().unwrap(), f64::from(wrong_count) / counts.hit_count as f64)
    }
}

/// The expected values are those of a full scan with numpy.
#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn the_router_reuses_as_much_as_a_full_scan_with_public_data() {
    for (name, hits, wrong) in [("banking77", 0.45, 0.052), ("clinc150", 0.225, 0.014), ("nq", 0.042, 0.55)] {
        let queries = Queries::read(name);
        let (hit_ratio, wrong_ratio) = queries.replay(&router(0.85), 0..5_000, false);
        let corrected = queries.replay(&router(0.85), 0..5_000, true);
        println!("{name}: {hit_ratio:.4} hits, {wrong_ratio:.4} wrong; with feedback {corrected:.4?}");
        assert!((hit_ratio - hits).abs() < 0.01 && (wrong_ratio / wrong - 1.0).abs() < 0.1, "{name}");
        assert!(
            name != "banking77" || (hit_ratio >= 0.42 && wrong_ratio <= 0.055 && corrected.1 < wrong_ratio)
        );
    }
}

/// The mean cosine is 0.2 in banking77, and 0.6 in bing.
#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn lookups_find_99_percent_of_the_matches_with_public_data() {
    for name in ["banking77", "bing"] {
        let vectors = Queries::read(name).vectors;
        let (stored, asked) = (&vectors[..2_000], &vectors[4_800..]);
        let pairs = asked.iter().flat_map(|one| stored.iter().map(|other| cosine(one, other).unwrap()));
        let cosines: Vec<f64> = pairs.collect();
        for threshold in [0.75, 0.85, 0.95] {
            let router = router(threshold);
            stored
                .iter()
                .enumerate()
                .for_each(|(index, vector)| _ = emit(&router, "", &index.to_string(), vector));
            let found: usize = asked.iter().map(|vector| keys(&router, "", vector).len()).sum();
            let all = cosines.iter().filter(|cosine| **cosine >= threshold).count();
            println!("{name} at {threshold}: {found} of {all}");
            assert!(found <= all && found as f64 >= 0.99 * all as f64, "{name} at {threshold}");
        }
    }
}

/// The pairs are the first half of the queries, each with the nearest earlier one. The second half tests the threshold.
#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn a_picked_threshold_holds_for_other_queries_with_public_data() {
    for name in ["banking77", "clinc150", "nq"] {
        let (queries, all) = (Queries::read(name), router(0.0));
        let mut pairs = Vec::new();
        for (index, vector) in queries.vectors[..2_500].iter().enumerate() {
            let found = all.lookup("", vector).unwrap();
            pairs.extend(found.map(|found| (found.similarity(), queries.is_right(index, found.key()))));
            emit(&all, "", &index.to_string(), vector);
        }
        let picked = pick_threshold(&pairs, 0.05);
        let tested = picked.clone().map(|picked| queries.replay(&router(picked.cosine), 2_500..5_000, false));
        println!("{name}: {picked:?} gives {tested:.4?}");
        assert_eq!(tested.ok().map(|(_, wrong_ratio)| wrong_ratio <= 0.05), (name != "nq").then_some(true));
    }
}
