//! The scenario file of version 0.1.0, which lacks the newer tables.

use std::borrow::Cow;
use std::num::NonZeroU32;

use ceiling_core::internal::Convert;
use ceiling_core::kernel::SimDuration;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use crate::{
    AgentClassFile, AgentFile, BudgetFile, CeilingFile, FaultFile, KnowledgeFile, Parameter, ProviderFile,
    RecordFile, ResourceFile, RoleFile, StatementFile, SweepFile, TopologyFile, WarmUp, WorkloadFile,
};

/// Declares the released struct and its conversions. The tables after `newer` exist only in the current struct.
macro_rules! scenario_file {
    ($($field:ident: $type:ty,)* ; newer $($newer:ident)*) => {
        #[derive(Clone, Debug, PartialEq)]
        pub struct ScenarioFile { $(pub $field: $type,)* }

        impl Convert<ScenarioFile> for crate::ScenarioFile {
            fn convert(&self) -> ScenarioFile {
                ScenarioFile { $($field: self.$field.clone(),)* }
            }
        }

        impl Convert<crate::ScenarioFile> for ScenarioFile {
            fn convert(&self) -> crate::ScenarioFile {
                crate::ScenarioFile { $($field: self.$field.clone(),)* $($newer: Default::default(),)* }
            }
        }

        const NEWER_KEYS: &[&str] = &[$(stringify!($newer)),*];
    };
}

scenario_file! {
    name: Option<String>, question: String, seed: u64, replicates: NonZeroU32, agents: Vec<NonZeroU32>,
    duration: Option<SimDuration>, warm_up: WarmUp, drain: Option<SimDuration>, budget: BudgetFile, agent: AgentFile,
    role: Vec<RoleFile>, agent_class: Vec<AgentClassFile>, workload: WorkloadFile, knowledge: KnowledgeFile,
    provider: Option<ProviderFile>, resource: Vec<ResourceFile>, record: Vec<RecordFile>, fault: Vec<FaultFile>,
    ceiling: Option<CeilingFile>, sweep: Option<SweepFile>, topology: Vec<TopologyFile>, expect: Vec<StatementFile>,
    claim: Vec<StatementFile>,
    ; newer model quota route body recording session admission
}

impl ScenarioFile {
    pub fn parameters(&self, topology: usize) -> Vec<Parameter> {
        self.convert().parameters(topology)
    }
}

impl Serialize for ScenarioFile {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.convert().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for ScenarioFile {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let current = crate::ScenarioFile::deserialize(deserializer)?;
        let released: ScenarioFile = current.convert();
        if released.convert() != current {
            return Err(de::Error::custom(format!(
                "this type cannot hold the keys {}",
                NEWER_KEYS.join(", ")
            )));
        }
        Ok(released)
    }
}

impl JsonSchema for ScenarioFile {
    fn schema_name() -> Cow<'static, str> {
        crate::ScenarioFile::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let mut schema = crate::ScenarioFile::json_schema(generator);
        if let Some(properties) = schema.get_mut("properties").and_then(serde_json::Value::as_object_mut) {
            properties.retain(|key, _| !NEWER_KEYS.contains(&key.as_str()));
        }
        schema
    }
}
