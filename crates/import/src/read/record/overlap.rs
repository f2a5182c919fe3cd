//! Removes the jobs that an earlier file has too. Unlike spans, jobs often have no ID, so their values are compared.

use std::collections::BTreeMap;

use super::{LeftOut, Record, SpanKind};

pub(crate) fn remove_repeated_jobs(record: &mut Record) {
    let spans = &record.spans;
    let values = |at: &usize| {
        let job = &spans[*at];
        (job.start_ns, job.end_ns, job.queued_ns, job.name, job.instance, job.has_failed)
    };
    let mut jobs: Vec<usize> =
        (0..spans.len()).filter(|at| record.file_count > 1 && spans[*at].kind == SpanKind::Job).collect();
    jobs.sort_unstable_by_key(|at| (values(at), spans[*at].file, *at));
    // One file may have several equal jobs. A later one repeats as many as any earlier one has.
    let mut repeats: BTreeMap<u16, Vec<usize>> = BTreeMap::new();
    for equal in jobs.chunk_by(|one, other| values(one) == values(other)) {
        let mut known_count = 0;
        for of_file in equal.chunk_by(|one, other| spans[*one].file == spans[*other].file) {
            repeats.entry(spans[of_file[0]].file).or_default().extend(of_file.iter().take(known_count));
            known_count = known_count.max(of_file.len());
        }
    }
    // Jobs may be equal by chance, but not most of those in a period.
    jobs.sort_by_key(|at| spans[*at].file);
    let mut is_repeat = vec![false; spans.len()];
    for (file, repeats) in repeats.iter().filter(|(_, repeats)| !repeats.is_empty()) {
        let before =
            |ns: i64| jobs.partition_point(|at| (spans[*at].file, spans[*at].start_ns) < (*file, ns));
        let count =
            before(spans[repeats[repeats.len() - 1]].start_ns + 1) - before(spans[repeats[0]].start_ns);
        repeats.iter().for_each(|at| is_repeat[*at] = 2 * repeats.len() > count);
    }
    let mut is_repeat = is_repeat.into_iter();
    record.skip_spans(LeftOut::Twice, &mut |_| is_repeat.next() == Some(true));
}
