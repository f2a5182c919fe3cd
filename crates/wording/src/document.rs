//! Text for people as a value: paragraphs, commands, labeled rows and tables, which are laid out only when they are printed.

mod labeled;
pub mod markdown;
mod table;
mod wrap;

use std::fmt::{self, Display};
use std::ops::{Add, AddAssign};

pub use self::labeled::LabeledText;
pub use self::table::Table;
pub use self::wrap::width;
pub(crate) use self::wrap::wrapped;

/// The most columns of a line, unless the reader asks for more.
pub const WIDTH: usize = 100;

/// The further lines of a paragraph are indented by this many spaces.
pub(crate) const HANGING_INDENT: usize = 4;

/// A sequence of blocks. [`Display`] lays it out without a limit on the width.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Document(Vec<Block>);

#[derive(Clone, Debug, PartialEq)]
struct Block {
    content: Content,
    indent: usize,
    /// Whether it keeps to [`WIDTH`] even if there is more room.
    is_brief: bool,
}

#[derive(Clone, Debug, PartialEq)]
enum Content {
    /// An empty one is an empty line.
    Paragraph(String),
    Command(String),
    Labeled(&'static str, LabeledText),
    Table(Table),
}

impl Document {
    /// A paragraph for each line of `text`, with the indentation of that line.
    pub fn prose(text: &str) -> Document {
        let paragraph = |line: &str| {
            let text = line.trim_start_matches(' ');
            Document::of(Content::Paragraph(text.to_owned())).indented(line.len() - text.len())
        };
        text.lines().map(paragraph).collect()
    }

    /// An empty line.
    pub fn gap() -> Document {
        Document::prose("\n")
    }

    /// A line that is never broken, so that it can be copied.
    pub fn command(line: String) -> Document {
        Document::of(Content::Command(line))
    }

    /// A row of an answer, with `label` before its first line.
    pub fn labeled(label: &'static str, text: LabeledText) -> Document {
        Document::of(Content::Labeled(label, text))
    }

    /// The `parts`, with an empty line between them.
    pub fn separated(parts: impl IntoIterator<Item = Document>) -> Document {
        parts.into_iter().reduce(|all, part| all + Document::gap() + part).unwrap_or_default()
    }

    fn of(content: Content) -> Document {
        Document(vec![Block { content, indent: 0, is_brief: false }])
    }

    /// Indents all blocks by `count` more spaces.
    #[must_use]
    pub fn indented(mut self, count: usize) -> Document {
        self.0.iter_mut().for_each(|block| block.indent += count);
        self
    }

    /// Keeps all blocks within [`WIDTH`], even if there is more room.
    #[must_use]
    pub fn brief(mut self) -> Document {
        self.0.iter_mut().for_each(|block| block.is_brief = true);
        self
    }

    /// Adds `sentence` to the last paragraph or labeled row.
    pub(crate) fn continue_with(&mut self, sentence: &str) {
        match self.0.last_mut().map(|block| &mut block.content) {
            Some(Content::Paragraph(text) | Content::Labeled(_, LabeledText { text, .. })) => {
                text.extend([" ", sentence]);
            }
            _ => *self += sentence,
        }
    }

    /// Whether it has no blocks.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The number of its lines without a limit on the width.
    pub fn line_count(&self) -> usize {
        self.lines(usize::MAX).len()
    }

    /// The text with no line wider than `width_max`, except commands and single words.
    pub fn fitted(&self, width_max: usize) -> String {
        self.lines(width_max).into_iter().map(|line| line + "\n").collect()
    }

    fn lines(&self, width_max: usize) -> Vec<String> {
        self.0.iter().flat_map(|block| block.lines(width_max)).collect()
    }

    /// Each block as GitHub-flavored Markdown, after an empty line.
    pub fn markdown_blocks(&self) -> Vec<String> {
        let all = self.0.iter().map(|block| match &block.content {
            Content::Paragraph(text) => markdown::paragraph(text),
            Content::Command(line) => markdown::code(line),
            Content::Labeled(label, text) => text.markdown(label),
            Content::Table(table) => table.markdown(),
        });
        all.filter(|text| !text.is_empty()).map(|text| format!("\n{text}\n")).collect()
    }
}

impl Block {
    fn lines(&self, width_max: usize) -> Vec<String> {
        let margin = " ".repeat(self.indent);
        let width_max = if self.is_brief { width_max.min(WIDTH) } else { width_max };
        let hanging_indent = if self.is_brief { HANGING_INDENT } else { self.indent + HANGING_INDENT };
        match &self.content {
            Content::Paragraph(text) => wrapped(&margin, text, hanging_indent, width_max),
            Content::Command(line) => vec![margin + line],
            Content::Labeled(label, text) => text.lines(label, width_max),
            Content::Table(table) => table.lines(self.indent, width_max),
        }
    }
}

impl Display for Document {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.fitted(usize::MAX))
    }
}

impl From<Table> for Document {
    fn from(table: Table) -> Document {
        if table.is_empty() { Document::default() } else { Document::of(Content::Table(table)) }
    }
}

impl From<&str> for Document {
    fn from(text: &str) -> Document {
        Document::prose(text)
    }
}

impl From<String> for Document {
    fn from(text: String) -> Document {
        Document::prose(&text)
    }
}

impl<Part: Into<Document>> AddAssign<Part> for Document {
    fn add_assign(&mut self, part: Part) {
        self.0.extend(part.into().0);
    }
}

impl<Part: Into<Document>> Add<Part> for Document {
    type Output = Document;

    fn add(mut self, part: Part) -> Document {
        self += part;
        self
    }
}

impl<Part: Into<Document>> Extend<Part> for Document {
    fn extend<Parts: IntoIterator<Item = Part>>(&mut self, parts: Parts) {
        parts.into_iter().for_each(|part| *self += part);
    }
}

impl<Part: Into<Document>> FromIterator<Part> for Document {
    fn from_iter<Parts: IntoIterator<Item = Part>>(parts: Parts) -> Document {
        parts.into_iter().fold(Document::default(), Add::add)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_paragraph_wraps_within_its_indentation_and_a_command_stays_whole() {
        let text =
            Document::prose("  one two three four\n\n") + Document::command("run 'a b' --quiet".into());
        assert_eq!(text.fitted(16), "  one two three\n      four\n\nrun 'a b' --quiet\n");
    }

    #[test]
    fn paragraphs_with_two_spaces_are_no_table() {
        let text = Document::prose("a  b: one two three\na  c: four five six\n");
        assert_eq!(text.fitted(16), "a  b: one two\n    three\na  c: four five\n    six\n");
    }

    #[test]
    fn brief_text_keeps_to_the_default_width() {
        let text = Document::prose(&"word ".repeat(30));
        assert_eq!([text.line_count(), text.brief().line_count()], [1, 2]);
    }

    #[test]
    fn markdown_separates_a_table_from_the_text_around_it() {
        let table = Table::new([["a", "b"], ["1", "2"]].map(|row| row.map(str::to_owned)), &[]);
        let text = Document::prose("  before\n\n") + table + "after";
        let expected = "\nbefore\n\n| a | b |\n| ---: | --- |\n| 1 | 2 |\n\nafter\n";
        assert_eq!(text.markdown_blocks().concat(), expected);
    }
}
