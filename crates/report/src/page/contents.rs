//! Lists the text in the data of a page. The data are compressed, so a search of the file would not find it.

use std::collections::BTreeSet;

use html_escape::encode_text;
use serde_json::Value;

/// The keys whose values are names, in the data, its scenarios and its tables.
const NAME_KEYS: [&str; 5] = ["name", "process", "scenario", "file", "trace"];

/// What a reader of the page can learn, apart from numbers.
#[derive(Debug, Default)]
pub(super) struct Contents {
    /// The names of scenarios, models, agents, tools, spans, services and files.
    names: BTreeSet<String>,
    /// Every word of the data that is not among the names.
    words: BTreeSet<String>,
}

impl Contents {
    pub(super) fn of(data: &Value) -> Contents {
        let mut contents = Contents::default();
        ["results", "plan"].into_iter().for_each(|key| contents.add(key, &data[key]));
        contents.words.retain(|word| !contents.names.contains(word));
        contents
    }

    pub(super) fn to_html(&self) -> String {
        let [names, words] =
            [&self.names, &self.words].map(|all| all.iter().map(encode_text).collect::<Vec<_>>());
        format!(include_str!("contents.html"), names = names.join(" ·\n"), words = words.join(" "))
    }

    fn add(&mut self, key: &str, value: &Value) {
        match value {
            // The figures are drawn from the tables and the answer.
            _ if key.ends_with("figure") => (),
            Value::Array(items) => items.iter().for_each(|item| self.add(key, item)),
            Value::Object(members) => {
                for (name, member) in members {
                    if let ("files", Some(table)) = (key, member.as_str()) {
                        self.add_table(table);
                    }
                    self.add_words(name);
                    self.add(name, member);
                }
            }
            Value::String(text) => self.add_text(key, text),
            _ => (),
        }
    }

    fn add_text(&mut self, key: &str, text: &str) {
        self.add_words(text);
        if NAME_KEYS.contains(&key) {
            self.add_name(text);
        } else if ["text", "resolved_scenario"].contains(&key)
            && let Ok(scenario) = toml::from_str::<Value>(text)
        {
            self.add("", &scenario);
        }
    }

    fn add_table(&mut self, text: &str) {
        let mut reader = csv::ReaderBuilder::new().flexible(true).from_reader(text.as_bytes());
        let header = reader.headers().cloned().unwrap_or_default();
        if !header.iter().any(|column| NAME_KEYS.contains(&column)) {
            return;
        }
        for row in reader.records().flatten() {
            let cells = header.iter().zip(&row).filter(|(column, _)| NAME_KEYS.contains(column));
            cells.for_each(|(_, name)| self.add_name(name));
        }
    }

    fn add_name(&mut self, name: &str) {
        if !name.is_empty() && !self.names.contains(name) {
            self.names.insert(name.to_owned());
        }
    }

    fn add_words(&mut self, text: &str) {
        let words = text.split(|one: char| {
            matches!(one, ',' | ';' | '=' | '"' | '`' | '(' | ')' | '[' | ']' | '{' | '}')
                || one.is_whitespace()
        });
        // Most of a table is plain numbers. An address or a version has more than one point.
        let words =
            words.filter(|word| !matches!(word.trim_matches(|one: char| one.is_ascii_digit()), "" | "."));
        for word in words.map(|word| word.trim_matches(['.', ':', '\''])) {
            if !self.words.contains(word)
                && word.contains(char::is_alphanumeric)
                && word.parse::<f64>().is_err()
            {
                self.words.insert(word.to_owned());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::Page;

    #[test]
    fn the_html_has_every_name_and_word_as_escaped_text() {
        let table = "name,process,gap_s\n\"pay, <b>now\",billing,0.125\n";
        let question = json!({ "text": "[[model]]\nname = \"acme large\"", "files": { "table_1": table } });
        let data = json!({ "question": question, "notes": ["Ask Zebulon."] });
        let html = Page::of_plan(String::new(), data).to_html();
        let listed = &html[html.find("<aside").expect("a list")..html.find("</aside>").expect("its end")];
        for text in ["acme large", "billing", "pay, &lt;b&gt;now", "Zebulon"] {
            assert!(listed.contains(text), "{text}: {listed}");
        }
        assert!(!listed.contains("<b>") && !listed.contains("0.125"));
    }
}
