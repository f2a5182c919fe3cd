//! The methods of version 0.1.0 that take a [`Metric`]. They forward to those that take a [`MetricKey`].
//! Those that take its `ResourceLoad` stand here too.

use super::released_loads::ResourceLoad;
use super::{Better, Figures, Metric, MetricKey, Observations, Percentiles};

/// Declares methods of [`Metric`] that call the same method of [`MetricKey`].
macro_rules! by_key {
    ($(fn $name:ident -> $result:ty;)*) => {
        $(pub fn $name(self) -> $result { MetricKey::from(self).$name() })*
    };
}

#[doc(hidden)]
impl Metric {
    pub const PARTS: [Metric; 10] = {
        let (mut parts, mut index) = ([Metric::DecideMean; 10], 0);
        while index < parts.len() {
            parts[index] = Metric::ALL[MetricKey::PARTS[index] as usize];
            index += 1;
        }
        parts
    };

    /// The median, the 90th and the 99th percentile of each kind of duration.
    pub const PERCENTILES: [[Metric; 3]; 6] = [
        [Metric::TaskLatencyP50, Metric::TaskLatencyP90, Metric::TaskLatencyP99],
        [Metric::CoordinationLatencyP50, Metric::CoordinationLatencyP90, Metric::CoordinationLatencyP99],
        [Metric::HubWaitP50, Metric::HubWaitP90, Metric::HubWaitP99],
        [Metric::PropagationP50, Metric::PropagationP90, Metric::PropagationP99],
        [Metric::BacklogDoneP50, Metric::BacklogDoneP90, Metric::BacklogDoneP99],
        [Metric::StartWaitP50, Metric::StartWaitP90, Metric::StartWaitP99],
    ];

    by_key! {
        fn name -> &'static str;
        fn unit -> &'static str;
        fn description -> &'static str;
        fn better -> Option<Better>;
        fn is_always_written -> bool;
        fn is_of_latency -> bool;
        fn is_percentile -> bool;
        fn words -> (String, Option<&'static str>);
        fn spoken -> String;
    }

    pub fn named(name: &str) -> Option<Metric> {
        MetricKey::named(name)?.released()
    }

    pub fn from_words(text: &str) -> Option<Metric> {
        MetricKey::from_words(text)?.released()
    }
}

#[doc(hidden)]
impl Figures {
    pub fn get(&self, metric: Metric) -> Option<f64> {
        self.value(metric.into())
    }

    pub fn resources(&self) -> &[ResourceLoad] {
        &self.loads.released
    }

    #[expect(clippy::needless_pass_by_value, reason = "the signature is released")]
    pub fn set_resources(&mut self, resources: Vec<ResourceLoad>) {
        self.set_loads(self.loads.restored(&resources));
    }

    pub fn observe(&mut self, metrics: [Metric; 3], durations: &mut Percentiles) {
        if metrics[0].is_percentile() {
            self.set_distribution(metrics[0].into(), durations);
        }
        self.set_all(metrics, durations.quantiles_s([0.5, 0.9, 0.99]));
    }

    pub fn observed(&self, metric: Metric) -> Option<(&Observations, f64)> {
        self.distribution(metric.into())
    }
}
