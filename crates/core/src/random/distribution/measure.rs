//! Quantities that can have a distribution, and their conversion to base units.

use crate::kernel::SimDuration;
use crate::quantities::{Bytes, Number, Quantity};

/// A quantity that can be sampled. Samplers compute in its base unit.
pub trait Measure: Quantity {
    /// The value in base units: seconds for a duration, bytes for a size, and a number unchanged.
    fn base(self) -> f64;

    /// The value as a duration, with its base unit read as seconds. Exact if the value is a duration.
    fn duration(self) -> SimDuration {
        SimDuration::from_s(self.base())
    }
}

impl Measure for SimDuration {
    fn base(self) -> f64 {
        self.as_s()
    }

    fn duration(self) -> SimDuration {
        self
    }
}

impl Measure for Bytes {
    fn base(self) -> f64 {
        self.get() as f64
    }
}

impl Measure for Number {
    fn base(self) -> f64 {
        self.get()
    }
}
