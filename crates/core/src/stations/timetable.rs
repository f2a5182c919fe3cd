//! A whole number that changes at fixed times of the day or of the week, such as the staff at a gate.

use std::borrow::Cow;
use std::fmt;
use std::num::NonZeroU32;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Error, IntoDeserializer, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::kernel::{SimDuration, SimTime};
use crate::quantities::with_help;

/// The period of a timetable whose times are all earlier.
pub const DAY: SimDuration = SimDuration::from_ms(86_400_000);
/// The period of any other timetable.
pub const WEEK: SimDuration = SimDuration::from_ms(7 * 86_400_000);

const EXAMPLE: &str = r#"{ "9 h" = 4, "17 h" = 0 }"#;

/// Counts, each of which holds from its time on. A run begins at midnight, with the last count unless one starts then.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timetable {
    /// In the order of their times. There is at least one, and a constant has only one.
    entries: Vec<(SimDuration, u32)>,
}

/// The size of a pool: a timetable that is above zero at some time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct PoolSize(Timetable);

impl Timetable {
    /// A count that never changes.
    pub fn constant(count: u32) -> Timetable {
        Timetable { entries: vec![(SimDuration::ZERO, count)] }
    }

    /// Each time with the count that holds from then on.
    pub fn entries(&self) -> &[(SimDuration, u32)] {
        &self.entries
    }

    /// Whether the count ever changes.
    pub fn varies(&self) -> bool {
        self.entries.len() > 1
    }

    /// The time after which it repeats.
    pub fn period(&self) -> SimDuration {
        if self.entries.iter().all(|(at, _)| *at < DAY) { DAY } else { WEEK }
    }

    /// The largest count.
    pub fn highest(&self) -> u32 {
        self.entries.iter().map(|(_, count)| *count).fold(0, u32::max)
    }

    /// The count at an instant.
    pub fn at(&self, now: SimTime) -> u32 {
        let count = self.entries.len();
        self.entries[(self.next_index(now) + count - 1) % count].1
    }

    /// The time of the first entry after `now`.
    pub fn next_change(&self, now: SimTime) -> SimTime {
        let period_ns = self.period().as_ns();
        let next = self.entries.get(self.next_index(now));
        let offset_ns = next.map_or(period_ns + self.entries[0].0.as_ns(), |(at, _)| at.as_ns());
        SimTime::from_ns((now.as_ns() / period_ns * period_ns).saturating_add(offset_ns))
    }

    /// The mean count between two instants.
    pub fn mean(&self, from: SimTime, until: SimTime) -> f64 {
        (self.integral_ns(until) - self.integral_ns(from)) as f64 / (until - from).as_ns() as f64
    }

    /// The timetable with another count in each entry.
    #[must_use]
    pub fn map(&self, change: impl Fn(u32) -> u32) -> Timetable {
        Timetable::of_sorted(self.entries.iter().map(|(at, count)| (*at, change(*count))).collect())
    }

    /// The timetable whose largest count is `highest`. The other counts keep their proportions, and are rounded up.
    #[must_use]
    pub fn scaled_to(&self, highest: u32) -> Timetable {
        match u64::from(self.highest()) {
            0 => Timetable::constant(highest),
            own => self.map(|count| (u64::from(count) * u64::from(highest)).div_ceil(own) as u32),
        }
    }

    fn of_sorted(entries: Vec<(SimDuration, u32)>) -> Timetable {
        let first = entries[0].1;
        if entries.iter().all(|(_, count)| *count == first) {
            Timetable::constant(first)
        } else {
            Timetable { entries }
        }
    }

    fn next_index(&self, now: SimTime) -> usize {
        let offset_ns = now.as_ns() % self.period().as_ns();
        self.entries.partition_point(|(at, _)| at.as_ns() <= offset_ns)
    }

    /// The count × nanoseconds from the start of a run.
    fn integral_ns(&self, until: SimTime) -> u128 {
        let period_ns = self.period().as_ns();
        let within = |end_ns: u64| {
            let starts = || self.entries.iter().map(|(at, _)| at.as_ns().min(end_ns));
            let counts = self.entries.last().into_iter().chain(&self.entries).map(|(_, count)| *count);
            let lengths =
                starts().chain([end_ns]).zip([0].into_iter().chain(starts())).map(|(to, from)| to - from);
            counts
                .zip(lengths)
                .map(|(count, length_ns)| u128::from(count) * u128::from(length_ns))
                .sum::<u128>()
        };
        u128::from(until.as_ns() / period_ns) * within(period_ns) + within(until.as_ns() % period_ns)
    }
}

/// Writes the value as a scenario file has it.
impl fmt::Display for Timetable {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let entries: Vec<String> =
            self.entries.iter().map(|(at, count)| format!("\"{at}\"={count}")).collect();
        if self.varies() {
            write!(formatter, "{{{}}}", entries.join(","))
        } else {
            self.highest().fmt(formatter)
        }
    }
}

impl Serialize for Timetable {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.varies() {
            true => serializer.collect_map(self.entries.iter().map(|(at, count)| (at.to_string(), count))),
            false => serializer.serialize_u32(self.highest()),
        }
    }
}

impl<'de> Deserialize<'de> for Timetable {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TimetableVisitor { allows_zero: true })
    }
}

impl JsonSchema for Timetable {
    fn schema_name() -> Cow<'static, str> {
        "Timetable".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        schema(&generator.subschema_for::<u32>(), generator)
    }
}

impl PoolSize {
    /// The largest size.
    pub fn get(&self) -> u32 {
        self.0.highest()
    }

    /// The size at each time.
    pub fn timetable(&self) -> &Timetable {
        &self.0
    }
}

impl From<NonZeroU32> for PoolSize {
    fn from(count: NonZeroU32) -> PoolSize {
        PoolSize(Timetable::constant(count.get()))
    }
}

impl<'de> Deserialize<'de> for PoolSize {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TimetableVisitor { allows_zero: false }).map(PoolSize)
    }
}

impl JsonSchema for PoolSize {
    fn schema_name() -> Cow<'static, str> {
        "PoolSize".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        schema(&generator.subschema_for::<NonZeroU32>(), generator)
    }
}

fn schema(constant: &Schema, generator: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "description": format!("a whole number, or a timetable such as {EXAMPLE}"),
        "anyOf": [constant, { "type": "object", "additionalProperties": generator.subschema_for::<u32>(), "minProperties": 1 }]
    })
}

struct TimetableVisitor {
    allows_zero: bool,
}

impl TimetableVisitor {
    /// Any value but a table gets the errors of a whole number.
    fn constant<E: Error>(self, value: impl IntoDeserializer<'static, E>) -> Result<Timetable, E> {
        let count = match self.allows_zero {
            true => u32::deserialize(value.into_deserializer())?,
            false => NonZeroU32::deserialize(value.into_deserializer())?.get(),
        };
        Ok(Timetable::constant(count))
    }
}

impl<'de> Visitor<'de> for TimetableVisitor {
    type Value = Timetable;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "a whole number, or a timetable such as {EXAMPLE}")
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<Timetable, E> {
        self.constant(number)
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Timetable, E> {
        self.constant(number)
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Timetable, E> {
        if number.fract() == 0.0 { self.constant(number as i64) } else { self.constant(number) }
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Timetable, E> {
        self.constant(text.to_owned())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Timetable, A::Error> {
        let invalid = |message: String, help: &str| A::Error::custom(with_help(message, help));
        let mut entries: Vec<(SimDuration, u32)> = Vec::new();
        while let Some(text) = map.next_key::<String>()? {
            let help =
                format!("write the time since midnight, as in {EXAMPLE}; Tuesday at 9:30 is \"33.5 h\"");
            let at =
                text.parse().map_err(|_| invalid(format!("`{text}` is no time of a timetable"), &help))?;
            if at >= WEEK {
                return Err(invalid(
                    format!("`{text}` is beyond the week of a timetable"),
                    "use a time below \"7 d\"",
                ));
            }
            entries.push((at, map.next_value()?));
        }
        entries.sort_unstable();
        if let Some(pair) = entries.windows(2).find(|pair| pair[0].0 == pair[1].0) {
            return Err(invalid(
                format!("the timetable has two values for {}", pair[0].0),
                "remove one of them",
            ));
        }
        if entries.last().is_some_and(|(at, _)| *at == DAY) {
            return Err(invalid(
                "a last time of 24 h would make the timetable weekly".to_owned(),
                "write \"0 h\" for midnight; if you mean a week, repeat the last count at \"2 d\"",
            ));
        }
        if entries.iter().all(|(_, count)| *count == 0 && !self.allows_zero) {
            let message = if entries.is_empty() {
                "the timetable is empty"
            } else {
                "the timetable is never above zero"
            };
            return Err(invalid(message.to_owned(), &format!("write a timetable such as {EXAMPLE}")));
        }
        Ok(Timetable::of_sorted(entries))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, Deserialize)]
    struct Gate {
        staff: PoolSize,
    }

    fn parsed(value: &str) -> Result<Timetable, String> {
        toml::from_str::<Gate>(&format!("staff = {value}"))
            .map(|gate| gate.staff.0)
            .map_err(|error| error.to_string())
    }

    fn hour(count: u64) -> SimTime {
        SimTime::from_ns(count * 3_600_000_000_000)
    }

    #[test]
    fn each_count_holds_from_its_time_until_the_next_day() {
        let staff = parsed(r#"{ "17 h" = 1, "9 h" = 4 }"#).unwrap();
        assert_eq!([0, 9, 16, 17, 33].map(|at| staff.at(hour(at))), [1, 4, 4, 1, 4]);
        assert_eq!([0, 9, 17].map(|at| staff.next_change(hour(at))), [9, 17, 33].map(hour));
        assert_eq!(staff.mean(hour(5), hour(53)), 2.0);
        assert_eq!(staff.mean(hour(8), hour(10)), 2.5);
    }

    #[test]
    fn a_time_of_a_day_or_more_makes_it_weekly() {
        let staff = parsed(r#"{ "0 h" = 2, "5 d" = 0 }"#).unwrap();
        assert_eq!([100, 121, 169].map(|at| staff.at(hour(at))), [2, 0, 2]);
    }

    #[test]
    fn equal_counts_are_a_constant() {
        assert_eq!(parsed(r#"{ "9 h" = 4, "17 h" = 4 }"#), parsed("4"));
    }

    #[test]
    fn it_scales_as_a_whole_and_parses_its_own_text() {
        let scaled = parsed(r#"{ "0 h" = 0, "9 h" = 4, "17 h" = 1 }"#).unwrap().scaled_to(6);
        assert_eq!(parsed(&scaled.to_string()), parsed(r#"{ "0 h" = 0, "9 h" = 6, "17 h" = 2 }"#));
    }

    #[test]
    fn invalid_timetables_name_their_fault() {
        let cases = [
            ("{}", "is empty"),
            (r#"{ "9 h" = 0 }"#, "never above zero"),
            (r#"{ "9:00" = 1 }"#, "is no time"),
            (r#"{ "7 d" = 1 }"#, "beyond the week"),
            (r#"{ "1 h" = 1, "60 min" = 2 }"#, "two values for 1 h"),
        ];
        for (value, words) in cases {
            assert!(parsed(value).unwrap_err().contains(words), "{value}");
        }
    }
}
