//! The thresholds that decide whether a recording shows a limit, and whether a forecast passes its checks.
//!
//! `docs/validation.md` has the measured rate of false alarms of each detector. A threshold with the mark *Sensitive*
//! changes a finding in a known system's recording if it moves by 20 %.

/// The fewest spans in which a limit is sought. Fewer seldom reach `GAIN_MIN`.
pub(crate) const SPAN_COUNT_MIN: usize = 50;
/// The gain in log-likelihood that evidence needs. Chance gives it less than once in a million tests. *Sensitive.*
pub(crate) const GAIN_MIN: f64 = 15.0;
/// A model call and a span around it can show the same limit. The model's evidence counts this many times.
pub(crate) const MODEL_PREFERENCE: f64 = 1.2;
/// Two values of a limit differ from this fraction upward. Missing spans cause smaller differences.
pub(crate) const CHANGE_RATIO_MIN: f64 = 0.1;
/// The fewest rejections that show a limit. A provider rejects a few calls at any load.
pub(crate) const REJECTION_COUNT_MIN: usize = 10;
/// A failure without a status may be a rejection if it takes less than this fraction of the median call.
pub(crate) const QUICK_RATIO: f64 = 0.2;
/// Three in four rejections by slots occur at this fraction of them. Calls in transit blur the count. *Sensitive.*
pub(crate) const REJECTION_LEVEL_RATIO: f64 = 0.9;
/// The fraction of the accepted calls that may seem to start above the slots, for the same reason.
pub(crate) const ABOVE_SLOTS_RATIO_MAX: f64 = 0.05;
/// A level that lasts for more of the time is met by random failures too.
pub(crate) const FULL_TIME_RATIO_MAX: f64 = 0.95;
/// The gain that a quota needs. It is lower than `GAIN_MIN`, because the rejections already show some limit.
pub(crate) const QUOTA_GAIN_MIN: f64 = 5.0;
/// The fraction of the windows between rejections that must agree. In the others, the quota had time to refill. *Sensitive.*
pub(crate) const QUOTA_CLOSE_RATIO: f64 = 0.6;
/// Those windows agree within this fraction, which is about one call of a small quota.
pub(crate) const QUOTA_SPREAD_MAX: f64 = 0.03;
/// The fewest disjoint windows from which a quota is derived. *Sensitive.*
pub(crate) const QUOTA_WINDOW_COUNT_MIN: usize = 4;
/// A given limit explains a rejection if this fraction of it was in use. The rejected call needs the rest.
pub(crate) const EXPLAINING_USE_RATIO: f64 = 0.85;
/// A provider may accept this many times its quota in the long run, and two minutes' worth at once.
pub(crate) const QUOTA_EXCESS_FACTOR_MAX: f64 = 1.05;
/// Without a limit, this many spans would have started while the maximum was open. A chance peak is shorter.
pub(crate) const BLOCKED_COUNT_MIN: f64 = 5.0;
/// Handovers are counted from this fraction of the maximum upward, because several spans may end at once. *Sensitive.*
pub(crate) const HIGH_RATIO: f64 = 0.9;
/// Handovers must be this many times as frequent as chance. A long recording makes a smaller bias significant.
pub(crate) const HANDOVER_FACTOR_MIN: f64 = 1.5;
/// If fewer starts than this fraction seem not to have waited, the limit counts as always reached.
pub(crate) const FREE_RATIO_MIN: f64 = 0.1;
/// A part of a span holds the unit only if it gives this many times the evidence of the whole span.
pub(crate) const SHAPE_FACTOR: f64 = 1.1;
/// Instances count together if they exist together for this fraction of the time. A deployment takes less.
pub(crate) const REPLICA_TIME_RATIO_MIN: f64 = 0.15;
/// In a saturated probe, a pool that is busy for less of the time is not what the requests wait for.
pub(crate) const OVERHEAD_BUSY_RATIO_MIN: f64 = 0.6;
/// A lock is an event loop if other spans of its process end during it at most at this fraction of their usual rate.
pub(crate) const BLOCKING_END_RATIO_MAX: f64 = 0.05;
/// The fewest jobs that must have waited in their queue for clearly longer than the usual delay.
pub(crate) const OVERDUE_COUNT_MIN: usize = 10;
/// A wait is overdue if it exceeds the usual delay by this fraction of the mean duration. Delays vary by less.
pub(crate) const OVERDUE_RATIO: f64 = 0.05;
/// While jobs wait, the number of running ones has at most this variance ÷ mean. Without a limit it is 1.
pub(crate) const BACKLOG_DISPERSION_MAX: f64 = 0.3;
/// While jobs wait, the workers are busy for this fraction of the time. They need the rest to fetch a job.
pub(crate) const BACKLOG_BUSY_RATIO_MIN: f64 = 0.75;
/// Jobs that find a free worker wait at most this fraction as often as the others.
pub(crate) const FREE_OVERDUE_RATIO_MAX: f64 = 0.5;
/// Named workers with longer pauses are a limit if jobs and pauses take this fraction of their time while others wait.
pub(crate) const PAUSED_RATIO_MIN: f64 = 0.85;
/// Named workers are a lower bound if each runs this many jobs. With fewer, they are started on demand.
pub(crate) const WORKER_JOB_COUNT_MIN: usize = 3;
/// The fraction of calls that may end before their slot was free, because calls overtake each other in transit.
pub(crate) const EARLY_RATIO_MAX: f64 = 0.01;
/// A busy process delays the ends of spans, which resembles a short queue. A queue then needs this gain.
pub(crate) const LAGGING_GAIN_MIN: f64 = 150.0;
/// The fewest calls that must have waited inside their spans, or for a pool that several names share.
pub(crate) const WAITED_COUNT_MIN: usize = 20;
/// Those calls must be served at least this fraction as long as the others. A queue does not speed them up.
pub(crate) const SERVICE_RATIO_MIN: f64 = 0.75;
/// Calls that vary less end in order, and so fit any queue.
pub(crate) const DURATION_CV_MIN: f64 = 0.05;
/// The fewest calls on each side of a jump in the durations.
pub(crate) const STEP_CALL_COUNT_MIN: f64 = 30.0;
/// The least jump, in half-widths of its 95 % interval. Every concurrency is tested. *Sensitive.*
pub(crate) const STEP_HALF_WIDTHS_MIN: f64 = 2.5;
/// The least jump as a fraction of the duration. A backoff adds more.
pub(crate) const STEP_RATIO_MIN: f64 = 0.1;
/// The durations below the limit may rise by this fraction of the jump. A steeper rise is batching.
pub(crate) const STEP_TREND_RATIO_MAX: f64 = 0.35;
/// The fewest calls with hidden retries, and without, that are compared.
pub(crate) const RETRY_COUNT_MIN: usize = 10;
/// Calls with hidden retries start at a concurrency that is higher by this many standard errors.
pub(crate) const RETRY_ERRORS_MIN: f64 = 3.0;
/// Gaps are a lag of their process if they take this fraction of the spans' time.
pub(crate) const LAG_RATIO_MIN: f64 = 0.05;
/// The gaps of consecutive requests must also be this correlated.
pub(crate) const LAG_CORRELATION_MIN: f64 = 0.3;
/// Gaps are work if those on an idle core account for this fraction of the busy time. Waits account for less than half.
pub(crate) const CPU_WORK_RATIO_MIN: f64 = 0.7;
/// Several cores are all busy by chance only from this utilization upward. Below it, handovers are those of workers.
pub(crate) const CORES_UTILIZATION_MIN: f64 = 0.2;
/// In load tests, a time has grown with the load from this factor upward. Tests of one load differ by less.
pub(crate) const SLOWER_FACTOR: f64 = 1.25;
/// Two tests show a queue only from this growth of the response time upward. Any server slows down a little.
pub(crate) const QUEUEING_FACTOR: f64 = 1.75;
/// The same for a language model, whose batches explain a smaller growth. It shows saturation in any test.
pub(crate) const SATURATED_FACTOR: f64 = 3.0;
/// Load tests have the same throughput if it differs by at most this fraction. Short tests vary that much.
pub(crate) const FLAT_RATIO_MAX: f64 = 0.1;
/// Their failures without a status may be rejections if they take less than this fraction of the mean answer.
pub(crate) const TEST_QUICK_RATIO: f64 = 0.5;
/// Spans that take this many times as long under load contend for something. Less hardly moves a ceiling.
pub(crate) const SLOWDOWN_MIN: f64 = 1.1;
/// The same for a model without a limit. A server that batches is only a little slower at a low load. *Sensitive.*
pub(crate) const BATCH_SLOWDOWN_MIN: f64 = 1.03;
/// A self-hosted model has a limit only if the calls in progress exceed the running ones by this factor.
pub(crate) const SERVER_WAITING_FACTOR_MIN: f64 = 1.25;
/// Such a slowdown must exceed this many half-widths of its 95 % interval.
pub(crate) const SLOWDOWN_HALF_WIDTHS_MIN: f64 = 2.0;
/// From this offered load upward, a recording with open arrivals counts as overloaded. *Sensitive.*
pub(crate) const OVERLOAD_RATIO: f64 = 0.98;
/// From this utilization upward, a limit counts as saturated. Closed-loop users cannot offer more. *Sensitive.*
pub(crate) const SATURATED_RATIO: f64 = 0.95;
/// Sessions that wait for their responses hide an overload. From this utilization upward, their latency can show it.
pub(crate) const THROTTLED_RATIO: f64 = 0.9;
/// Their requests then take this many times as long as without waits.
pub(crate) const THROTTLED_FACTOR: f64 = 5.0;
/// A latency that rises throughout a recording, by this factor in all, shows an overload.
pub(crate) const GROWTH_FACTOR: f64 = 3.0;
/// The least fall in the demand of a request that is reported.
pub(crate) const FALL_RATIO_MIN: f64 = 0.05;
/// A recording is also overloaded if this fraction of the requests was abandoned after rejections.
pub(crate) const ABANDONED_RATIO_MIN: f64 = 0.01;
/// The gain in log-likelihood for which a window gets its own requests. About 800 partitions are tried.
pub(crate) const WINDOW_GAIN_MIN: f64 = 10.0;
/// The requests of some window must also be this many times as large as the mean.
pub(crate) const WINDOW_FACTOR_MIN: f64 = 1.05;
/// The recording's busiest window may exceed the scenario's peak by this factor, besides chance. So may the
/// requests of a window of less than five minutes.
pub(crate) const PEAK_FACTOR_MAX: f64 = 1.25;
/// The replay's p95 latency may differ from the recorded one by this fraction, besides chance.
pub(crate) const REPRODUCED_ERROR_MAX: f64 = 0.15;
/// Rejections and abandoned requests depend on details of the retries, so they need only agree within this factor.
pub(crate) const REPRODUCED_FAILURE_FACTOR_MAX: f64 = 3.0;
/// Fewer of them per request are not compared.
pub(crate) const REPRODUCED_FAILURE_RATIO_MIN: f64 = 0.05;
/// Among all windows, chance exceeds this many standard deviations less than once in a hundred recordings.
pub(crate) const PEAK_DEVIATIONS_MAX: f64 = 4.5;
/// A test in which this fraction of the requests failed has not reached its load.
pub(crate) const TEST_FAILURE_RATIO_MAX: f64 = 0.05;
/// At any step of a probe, the throughput that the limits allow may be this many times the measured one, which queueing lowers.
pub(crate) const PROBE_SHORTFALL_FACTOR_MAX: f64 = 1.75;
/// The measured throughput may be this many times what they allow.
pub(crate) const PROBE_EXCESS_FACTOR_MAX: f64 = 1.35;
/// A concurrency counts as reached if this fraction of the spans started at it, so that a limit would have shown.
pub(crate) const REACHED_START_RATIO: f64 = 0.1;
/// A kind of span other than a model call must be reached if it takes this fraction of the time.
pub(crate) const REACHED_TIME_RATIO_MIN: f64 = 0.02;
