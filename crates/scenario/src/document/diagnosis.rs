//! Turns the TOML parser's errors into one error for each cause, with a hint from the text at its span.
//!
//! The parser recovers from an error inside a value, so only that value is skipped, and decoding continues. After any
//! other error its table lacks keys, so the document is not decoded. An unquoted value stays in the tree, because its
//! hint depends on the expected type.

use std::ops::Range;

use toml::de::Error;

use super::bare;
use super::brackets::{self, Unclosed};
use super::error::Mistake;
use super::line::{Line, assignment_hint, foreign_comment, write_hint};
use super::quotes;
use super::recovery::{ERRORS_MAX, Recovery};
use super::syntax::{self, UNQUOTED, offset};
use super::tree::{Content, NodeId, Tree};

/// Reports `parse_errors`, which are in source order, and marks the invalid values in the parser's `tree`.
pub(super) fn diagnose(text: &str, parse_errors: &[Error], tree: &mut Tree) -> Recovery {
    let values = tree.assigned_values();
    let mut diagnosis = Diagnosis {
        text,
        tree,
        values,
        recovery: Recovery::default(),
        unquoted: Vec::new(),
        explained_end: None,
    };
    for (index, parse_error) in parse_errors.iter().enumerate() {
        if diagnosis.recovery.errors.len() + diagnosis.unquoted.len() > ERRORS_MAX {
            break;
        }
        if diagnosis.explained_end.is_none_or(|end| end < offset(parse_error)) {
            diagnosis.explained_end = Some(diagnosis.explain(&parse_errors[index..]));
        }
    }
    let Diagnosis { mut recovery, unquoted, .. } = diagnosis;
    for (id, span) in unquoted {
        match id.filter(|_| !recovery.is_unreadable) {
            Some(id) => tree.set_bare(id, bare::collapsed(&text[span.clone()]), span),
            None => recovery.errors.push(bare::unquoted(&text[span.clone()]).at(span)),
        }
    }
    recovery
}

struct Diagnosis<'d> {
    text: &'d str,
    tree: &'d Tree,
    /// The values of the file's key-value pairs, in source order.
    values: Vec<NodeId>,
    recovery: Recovery,
    /// The unquoted values. One that the parser has dropped has no node.
    unquoted: Vec<(Option<NodeId>, Range<usize>)>,
    /// The parser's errors up to this offset follow from one that has been reported.
    explained_end: Option<usize>,
}

// The methods that take `errors` report the first of them, and return the offset up to which that explains the others.
impl Diagnosis<'_> {
    fn explain(&mut self, errors: &[Error]) -> usize {
        let at = self.text.floor_char_boundary(offset(&errors[0]));
        let line = Line::around(self.text, at);
        let begun = &self.values[..self.values.partition_point(|id| self.span(*id).start <= line.end)];
        let id = begun.last().copied().filter(|id| line.span.start.min(at) <= self.span(*id).end);
        let first = Line::around(self.text, id.map_or(at, |id| self.span(id).start));
        let is_in_value = first.equals.is_some_and(|equals| equals < at);
        let Some((key, start)) = first.assignment().filter(|_| is_in_value) else {
            return self.statement(&errors[0], &line);
        };
        let value = &self.text[start..first.span.end];
        if let Some(rest) = value.strip_prefix(['=', '>']) {
            let error = Mistake::new("expected a single `=` between key and value").at(start..start + 1);
            self.abandon(error.help(assignment_hint(key, rest.trim_start())));
        } else if value.starts_with(['[', '{']) {
            match brackets::end(self.text, start, at) {
                Ok(end) if at < end => return self.collection(id, start..end, errors),
                Ok(end) => self.scalar(id, Line::starting_at(self.text, end).span, errors),
                Err(unclosed) => {
                    let pair = self.is_followed_by_error(&first, errors).then_some((key, value));
                    self.abandon(match unclosed {
                        Unclosed::String(span) => quotes::unclosed(&self.text[span.clone()], span),
                        Unclosed::Bracket(open) => brackets::unclosed(self.text, open, pair),
                    });
                    return self.text.len();
                }
            }
        } else if let Some(id) = id.filter(|_| first.end < at) {
            let error = syntax::convert_error(self.text, &errors[0]);
            self.abandon(error.also(start..start + 1, "the value starts here"));
            return line.end.max(self.span(id).end);
        } else {
            self.scalar(id, start..first.span.end, errors);
        }
        line.end
    }

    /// Reports a line that is not a key-value pair.
    fn statement(&mut self, parse_error: &Error, line: &Line<'_>) -> usize {
        let follows_error =
            self.explained_end.is_some_and(|end| self.text[end..line.span.start.max(end)].trim().is_empty());
        match line.error() {
            Some(error) => self.abandon(error),
            // The line probably continues the invalid one above it.
            None if line.equals.is_none() && follows_error && self.recovery.is_unreadable => {}
            None if line.equals.is_none() && !line.code.is_empty() && !line.code.starts_with('[') => {
                let error = Mistake::new("expected a key-value pair or a table header").at(line.span.clone());
                self.abandon(error.help("write `key = value`, or `[name]` to start a table"));
            }
            None if syntax::is_in_brackets(parse_error) => {
                // The parser has dropped this value, so it is unknown where it ends.
                if !self.recovery.is_unreadable {
                    self.abandon(syntax::convert_error(self.text, parse_error));
                }
                return self.text.len();
            }
            None => self.abandon(syntax::convert_error(self.text, parse_error)),
        }
        line.end
    }

    /// Whether the line after one with an open bracket is not part of its value.
    fn is_followed_by_error(&self, line: &Line<'_>, errors: &[Error]) -> bool {
        let is_there = |next: Line<'_>| {
            let is_local = |error: &&Error| !syntax::cause(error).starts_with("unclosed");
            errors
                .iter()
                .filter(is_local)
                .any(|error| (line.end + 1..=line.end + next.end).contains(&offset(error)))
        };
        Line::all(&self.text[line.end..]).next().is_none_or(is_there)
    }

    /// Reports an error inside the list or inline table at `span`.
    fn collection(&mut self, id: Option<NodeId>, span: Range<usize>, errors: &[Error]) -> usize {
        // The parser may take a misplaced bracket for the end of the value.
        self.recovery.is_unreadable |= id.is_some_and(|id| self.span(id) != span);
        if let Some(error) = brackets::foreign_braces(self.text, &span) {
            self.reject(id, error);
            return span.end;
        }
        let Some((element, whole)) = id.and_then(|id| self.element_at(id, offset(&errors[0]))) else {
            self.reject(id, self.parser_error(errors, span.end));
            return span.end;
        };
        if whole == self.span(element) {
            self.scalar(Some(element), whole.clone(), errors);
            return whole.end;
        }
        let raw = &self.text[whole.clone()];
        let is_in_list = self.tree.entry_of(element).is_none();
        let lacks_comma =
            syntax::cause(&errors[0]).starts_with("missing comma") && raw.ends_with(['"', '\'']);
        let is_number = raw.starts_with(|character: char| character.is_ascii_digit());
        let number =
            || is_number.then(|| brackets::split_number(&bare::collapsed(raw), is_in_list).at(whole.clone()));
        let error = scalar_error(raw, &whole).or_else(number).filter(|_| !lacks_comma);
        let after_first = self.span(element).end..whole.end;
        self.reject(id, error.unwrap_or_else(|| self.parser_error(errors, whole.end).at(after_first)));
        if is_in_list { whole.end } else { span.end }
    }

    /// The scalar below `id` that contains an offset, and its span up to the next separator.
    fn element_at(&self, id: NodeId, at: usize) -> Option<(NodeId, Range<usize>)> {
        let is_scalar =
            |id: &NodeId| !matches!(self.tree.node(*id).content, Content::Array(_) | Content::Table(_));
        let mut begun = self.tree.below(id);
        begun.retain(|id| is_scalar(id) && self.span(*id).start <= at && !self.span(*id).is_empty());
        // The last one may be a part of the one before it.
        begun[begun.len().saturating_sub(2)..].iter().find_map(|id| {
            let start = self.span(*id).start;
            let end = brackets::element_end(self.text, start, self.tree.entry_of(*id).is_some())?;
            self.text.get(end..at.max(end))?.trim().is_empty().then_some((*id, start..end))
        })
    }

    /// Reports the text at `span`, which stands in place of one value or follows it.
    fn scalar(&mut self, id: Option<NodeId>, span: Range<usize>, errors: &[Error]) {
        let raw = &self.text[span.clone()];
        // The parser drops the rest of the line, which may have another key or a header.
        let dropped = id.and_then(|id| self.text.get(self.span(id).end..span.end)).unwrap_or_default();
        let has_statement = dropped.contains('[') || Line::starting_at(raw, 0).equals.is_some();
        if has_statement && foreign_comment(raw).is_none() {
            return self.abandon(self.parser_error(errors, span.end));
        }
        let is_multi_line = raw.starts_with("\"\"\"") || raw.starts_with("'''");
        let is_invalid = !(raw.is_empty() || is_multi_line || quotes::is_value(raw));
        let is_whole = id.is_none_or(|id| span.start <= self.span(id).start);
        match scalar_error(raw, &span).filter(|_| is_invalid) {
            Some(error) => self.reject(id, error),
            None if is_invalid && is_whole => self.unquoted.push((id, span)),
            None => self.reject(id, self.parser_error(errors, span.end)),
        }
    }

    /// The parser's first error up to `end`. Missing quotes come last, because a misplaced key also lacks them.
    fn parser_error(&self, errors: &[Error], end: usize) -> Mistake {
        let mut near = errors.iter().take_while(|error| offset(error) <= end);
        let error = near.find(|error| syntax::cause(error) != UNQUOTED).unwrap_or(&errors[0]);
        syntax::convert_error(self.text, error)
    }

    /// Reports an error that concerns only one value.
    fn reject(&mut self, id: Option<NodeId>, error: Mistake) {
        self.recovery.errors.push(error);
        if let Some(id) = id {
            self.recovery.skip(id);
        }
    }

    /// Reports an error after which the document cannot be decoded.
    fn abandon(&mut self, error: Mistake) {
        self.recovery.errors.push(error);
        self.recovery.is_unreadable = true;
    }

    fn span(&self, id: NodeId) -> Range<usize> {
        self.tree.node(id).span.clone()
    }
}

/// The error for a value with wrong quotes, or with a comment or punctuation after it.
fn scalar_error(raw: &str, span: &Range<usize>) -> Option<Mistake> {
    if let Some(at) = foreign_comment(raw) {
        let comment = raw[at..].trim_matches(['/', '*', ';', ' ']);
        let error = Mistake::new("comments start with `#`").at(span.start + at..span.end);
        return Some(error.help(write_hint(format!("{}  # {comment}", raw[..at].trim_end()).trim_start())));
    }
    let value = raw.trim_end_matches([';', ',', ']', '}', ' ']);
    let trailing = raw[value.len()..].trim();
    if !trailing.is_empty() && (value.is_empty() || quotes::is_value(value)) {
        let error = Mistake::new(format!("unexpected `{trailing}` after the value"));
        return Some(error.at(span.end - trailing.len()..span.end).help(format!("remove `{trailing}`")));
    }
    quotes::diagnose(raw, span)
}
