//! Results for people to read: answers, tables for the terminal, Markdown, JUnit XML and annotations.

pub(crate) mod annotation;
pub(crate) mod answer;
pub(crate) mod brief_ceiling;
pub(crate) mod ceilings;
pub(crate) mod cell_list;
pub(crate) mod claims;
pub(crate) mod comparison;
pub(crate) mod coverage;
pub(crate) mod expectation_report;
pub(crate) mod explanation;
mod groups;
pub(crate) mod junit;
pub(crate) mod markdown_text;
pub(crate) mod overview;
pub(crate) mod sensitivity;
mod sweep;
pub(crate) mod table;
pub(crate) mod tiles;
pub(crate) mod trace;
