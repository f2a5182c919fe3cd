//! Queueing formulas for the oracle tests, implemented independently of the library.

/// The M/M/c queue: Poisson arrivals and `cores` exponential servers.
#[derive(Clone, Copy)]
pub(super) struct Mmc {
    pub(super) cores: u32,
    pub(super) demand_s: f64,
    pub(super) rate_hz: f64,
}

impl Mmc {
    /// Offered load a = λS.
    fn offered(&self) -> f64 {
        self.rate_hz * self.demand_s
    }

    /// Utilization ρ = a ÷ c.
    pub(super) fn utilization(&self) -> f64 {
        self.offered() / f64::from(self.cores)
    }

    /// The probability of waiting, by Erlang's C formula: (aᶜ ÷ c!)(1 ÷ (1 − ρ)) divided by the sum of all terms.
    pub(super) fn wait_ratio(&self) -> f64 {
        let (mut term, mut sum) = (1.0, 0.0);
        for present in 1..=self.cores {
            sum += term;
            term *= self.offered() / f64::from(present);
        }
        let waiting = term / (1.0 - self.utilization());
        waiting / (sum + waiting)
    }

    /// The mean wait of the jobs that wait, S ÷ (c − a). Their wait is exponential.
    fn wait_s_of_waiting(&self) -> f64 {
        self.demand_s / (f64::from(self.cores) - self.offered())
    }

    /// The mean wait of all jobs.
    pub(super) fn wait_s(&self) -> f64 {
        self.wait_ratio() * self.wait_s_of_waiting()
    }

    /// The 99th percentile of the wait.
    pub(super) fn wait_s_p99(&self) -> f64 {
        libm::log(100.0 * self.wait_ratio()) * self.wait_s_of_waiting()
    }
}

/// The mean wait of M/G/1 by the Pollaczek–Khinchine formula. `cv` is the coefficient of variation of the demand.
pub(super) fn m_g_1_wait_s(load: f64, demand_s: f64, cv: f64) -> f64 {
    (1.0 + cv * cv) / 2.0 * load * demand_s / (1.0 - load)
}

/// A closed hub: M/M/c//N.
#[derive(Clone, Copy)]
pub(super) struct ClosedHub {
    pub(super) cores: u32,
    pub(super) demand_s: f64,
    pub(super) think_s: f64,
}

impl ClosedHub {
    /// Returns the utilization and the mean time at the hub in seconds, for N = `clients`. The birth–death chain is
    /// solved in logarithms: p(n) is proportional to C(N, n) (S ÷ Z)ⁿ n! ÷ Π min(i, c), for i = 1 … n.
    pub(super) fn solve(&self, clients: u32) -> (f64, f64) {
        let (cores, ratio) = (f64::from(self.cores), libm::log(self.demand_s / self.think_s));
        let logarithms: Vec<f64> = std::iter::once(0.0)
            .chain((1..=clients).scan(0.0, |logarithm, present| {
                let still_thinking = f64::from(clients - present + 1);
                *logarithm += libm::log(still_thinking / f64::from(present).min(cores)) + ratio;
                Some(*logarithm)
            }))
            .collect();
        let largest = logarithms.iter().copied().fold(f64::NEG_INFINITY, f64::max);
        let weights: Vec<f64> = logarithms.iter().map(|logarithm| libm::exp(logarithm - largest)).collect();
        let mean_of = |value: &dyn Fn(f64) -> f64| {
            let weighted = weights.iter().enumerate().map(|(present, weight)| value(present as f64) * weight);
            weighted.sum::<f64>() / weights.iter().sum::<f64>()
        };
        let busy_cores = mean_of(&|present| present.min(cores));
        let rate_hz = busy_cores / self.demand_s;
        (busy_cores / cores, mean_of(&|present| present) / rate_hz)
    }
}

/// The probability of waiting in GI/M/1, for gamma interarrival times with the coefficient of variation `cv`. It is the
/// root below 1 of σ = A(1 − σ), where A is their Laplace transform.
pub(super) fn gi_m_1_wait_ratio(load: f64, cv: f64) -> f64 {
    let square = cv * cv;
    (0..1_000).fold(0.5, |root, _| libm::pow(1.0 + square * (1.0 - root) / load, -1.0 / square))
}
