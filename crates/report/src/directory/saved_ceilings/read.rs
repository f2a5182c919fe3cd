//! Reads the ceilings that `run`, `find` and `plan` have saved.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use ceiling_compare::{Command, SavedCeiling, SavedCeilings, SavedWork, Variable};
use ceiling_scenario::VariedKey;
use serde::Deserialize;
use serde_json::Value;

use super::{CEILINGS_KEY, REQUIREMENTS_KEY, WORK_KEY};
use crate::data::spreadsheet_text;
use crate::directory::manifest::{HASHED, MANIFEST, RUNS_MANIFEST};
use crate::directory::recorded::{DAMAGED, ResultsError, is_hash_of, text};
use crate::directory::saved_scenario::{SavedScenario, ScenarioSource};

/// Reads the ceilings and their scenario in `directory` or, if it has none, in its subdirectories.
/// Runs of version 0.2.0 and earlier have none.
///
/// # Errors
/// Fails if a file is damaged.
pub fn saved_ceilings(directory: &Path) -> Result<Vec<(SavedCeilings, ScenarioSource)>, ResultsError> {
    if let Some(own) = of_directory(directory)? {
        return Ok(vec![own]);
    }
    let mut directories: Vec<PathBuf> =
        fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path()).collect();
    directories.sort();
    let mut all = Vec::new();
    for path in directories {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if !name.starts_with('.') {
            all.extend(of_directory(&path)?.map(|(saved, source)| {
                (SavedCeilings { name: name.clone(), ..saved }, ScenarioSource { name, ..source })
            }));
        }
    }
    Ok(all)
}

fn of_directory(directory: &Path) -> Result<Option<(SavedCeilings, ScenarioSource)>, ResultsError> {
    let json = |name: &str| -> Result<Value, ResultsError> {
        let path = directory.join(name);
        if !path.is_file() {
            return Ok(Value::Null);
        }
        serde_json::from_str(&text(&path)?)
            .map_err(|error| ResultsError::Invalid { path, what: error.to_string() })
    };
    let (manifest, plan) = (json(MANIFEST)?, json("plan.json")?);
    // The runs come first, so that a search into their directory does not change what is compared.
    let has_runs = !manifest[CEILINGS_KEY].is_null() || directory.join(RUNS_MANIFEST).is_file();
    let (saved, source) = match &manifest[HASHED]["ceilings.csv"] {
        Value::String(_) if !has_runs => (of_search(directory, &manifest)?, manifest),
        _ if manifest.is_null() && !plan.is_null() => (of_plan(&plan), plan),
        _ => {
            let manifest = if manifest[CEILINGS_KEY].is_null() { json(RUNS_MANIFEST)? } else { manifest };
            let Ok(mut all) = Vec::<SavedCeiling>::deserialize(&manifest[CEILINGS_KEY]) else {
                return Ok(None);
            };
            all.iter_mut().for_each(|one| one.variable = Variable::of_unit(&one.unit));
            (SavedCeilings { all, ..SavedCeilings::default() }, manifest)
        }
    };
    let name = source["scenario"].as_str().unwrap_or_default().to_owned();
    let inputs = source.get("inputs").unwrap_or(&source);
    let scenario = SavedScenario::deserialize(inputs).ok();
    let ceilings = SavedCeilings {
        name: name.clone(),
        has_agents_as_needed: scenario.as_ref().is_some_and(|scenario| scenario.agents_as_needed),
        version: inputs["version"].as_str().map(str::to_owned),
        seed: source["seed"].as_u64(),
        requirements: Vec::deserialize(&source[REQUIREMENTS_KEY]).ok(),
        ..saved
    };
    let requirements = ceilings.requirements.clone();
    Ok(Some((ceilings, ScenarioSource { name, directory: directory.to_owned(), scenario, requirements })))
}

fn of_plan(plan: &Value) -> SavedCeilings {
    SavedCeilings {
        command: Command::Plan,
        agent_count: u32::deserialize(&plan["inputs"]["agents"]).ok(),
        event_count: plan["inputs"]["events"].as_u64().unwrap_or(0),
        is_measured: !plan["table"].is_null(),
        all: vec![ceiling_of_plan(plan)],
        ..SavedCeilings::default()
    }
}

fn ceiling_of_plan(plan: &Value) -> SavedCeiling {
    let (ceiling, text) = (&plan["ceiling"], |key: &str| plan[key].as_str().unwrap_or_default().to_owned());
    let target =
        |verdict: &str| Vec::from_iter(plan["target"].as_f64().filter(|_| plan["verdict"] == verdict));
    let unit = if plan["unit"] == "times" { Variable::FACTOR_UNIT.to_owned() } else { text("unit") };
    let saved = SavedCeiling {
        topology: text("topology"),
        variable: Variable::of_unit(&unit),
        unit,
        ceiling: ceiling["value"].as_f64(),
        half_width: ceiling["upper"]
            .as_f64()
            .zip(ceiling["lower"].as_f64())
            .map(|(upper, lower)| (upper - lower) / 2.0),
        holds_at: target("yes").pop(),
        breaks_at: target("no").pop(),
        supported: target("yes"),
        unsupported: target("no"),
        unconfirmed: target("unknown"),
        work: SavedWork::deserialize(&plan[WORK_KEY]).unwrap_or_default(),
        ..SavedCeiling::default()
    };
    // A search without an estimate gives the last load that holds, and the first that does not.
    match (saved.ceiling, ceiling["upper"].as_f64()) {
        (Some(value), Some(upper))
            if ceiling["lower"] == value && upper > value && plan["table"].is_null() =>
        {
            SavedCeiling {
                ceiling: None,
                half_width: None,
                holds_at: Some(value),
                breaks_at: Some(upper),
                ..saved
            }
        }
        _ => saved,
    }
}

fn of_search(directory: &Path, manifest: &Value) -> Result<SavedCeilings, ResultsError> {
    let rows = |name: &str| -> Result<Vec<BTreeMap<String, String>>, ResultsError> {
        let (path, invalid) =
            (directory.join(name), |what: String| ResultsError::Invalid { path: directory.join(name), what });
        let text = text(&path)?;
        if manifest[HASHED][name].as_str().is_some_and(|hash| !is_hash_of(hash, &text)) {
            return Err(invalid(DAMAGED.to_owned()));
        }
        csv::Reader::from_reader(text.as_bytes())
            .deserialize()
            .collect::<Result<_, _>>()
            .map_err(|error| invalid(error.to_string()))
    };
    let crossings = rows("crossings.csv")?;
    let of_row = |row: &BTreeMap<String, String>| {
        let field = |column: &str| row.get(column).map_or("", |text| spreadsheet_text::unescaped(text));
        // If the work fails at the reported value, that value is no ceiling.
        let number =
            |column: &str| field(column).parse::<f64>().ok().filter(|_| field("violation").is_empty());
        let own = crossings.iter().filter(|crossing| crossing.get("topology") == row.get("topology"));
        SavedCeiling {
            combination: manifest["combination"].as_str().unwrap_or_default().to_owned(),
            topology: field("topology").to_owned(),
            unit: match (field("searched"), field("unit")) {
                ("agents", "") => "agents".to_owned(),
                ("agents", unit) => unit.to_owned(),
                (VariedKey::LOAD, _) => Variable::FACTOR_UNIT.to_owned(),
                (key, unit) => format!("{unit} of {key}").trim_start().to_owned(),
            },
            variable: Variable::of_key(field("searched")),
            is_needed: field("is_needed") == "true"
                || number("breaks_at").zip(number("holds_at")).is_some_and(|(breaks, holds)| breaks < holds),
            ceiling: number("ceiling"),
            half_width: number("half_width"),
            holds_at: number("holds_at"),
            breaks_at: number("breaks_at"),
            is_projected: number("projected_from").is_some(),
            crossings: own.filter_map(|crossing| crossing.get("ceiling")?.parse().ok()).collect(),
            work: SavedWork::deserialize(&manifest[WORK_KEY][field("topology")]).unwrap_or_default(),
            ..SavedCeiling::default()
        }
    };
    let ceilings = rows("ceilings.csv")?;
    Ok(SavedCeilings {
        command: Command::Find,
        event_count: ceilings.iter().filter_map(|row| row.get("events")?.parse::<u64>().ok()).sum(),
        all: ceilings.iter().map(of_row).collect(),
        ..SavedCeilings::default()
    })
}
