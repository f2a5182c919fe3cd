//! The assumed inputs on which an answer rests.

use ceiling_search::judge::{DecidingDefault, Effect, PresetPart, Rank};

crate::note_table! {
    closed
    /// An input that the user has not measured.
    pub enum Assumption {
        /// The defaults that decide, the most important first.
        Defaults { defaults: Vec<DecidingDefault> } => "deciding_defaults", Rank::Basis,
            Effect::largest(defaults.iter().map(|default| default.effect));
        /// The keys whose ranges move the answer, with their ends in TOML syntax. `spread` is the widest relative range.
        RangedKeys { keys: Vec<(String, [String; 2])>, spread: f64 } => "ranged_keys", Rank::Basis, Effect::Ratio(*spread);
        /// The ranges of the presets' CPU times that move the answer.
        RangedPresets { ends_s: Vec<[f64; 2]>, is_per_call: bool, part: PresetPart, follows_keys: bool, spread: f64 }
            => "ranged_presets", Rank::Basis, Effect::Ratio(*spread);
        /// This fraction of the tasks is repeated, and the scenario does not say whether a repeat keeps its duration.
        RepeatDuration { ratio: f64, is_of_conflicts: bool } => "repeat_duration", Rank::Basis, Effect::Unknown;
        /// A sweep omits the range of a preset.
        SweptPreset => "swept_preset", Rank::Basis, Effect::Unknown;
        /// The parameters of the queries are no preset and no fit.
        Queries => "assumed_queries", Rank::Basis, Effect::Unknown;
    }
}
