//! Finds the paths by which a source file refers to other modules of its crate.

use super::SourceFile;

/// A path in a source file.
pub(super) struct UsedPath {
    pub(super) line_number: usize,
    /// The segments from the root of the crate.
    pub(super) target: Vec<String>,
    /// For a path in a `use` declaration: the path under which its module provides the target.
    pub(super) alias: Option<Vec<String>>,
}

/// An identifier, `::` or another character.
struct Token<'text> {
    text: &'text str,
    line_number: usize,
}

/// Returns the module of a file or directory, given its path below `src/`.
pub(super) fn module(path: &str) -> Vec<String> {
    let names = path.trim_end_matches(".rs").split('/');
    names.filter(|name| !["", "lib", "main", "mod"].contains(name)).map(str::to_owned).collect()
}

/// Returns the paths in `use` declarations, and all others that start with `crate`, `super` or `self`.
pub(super) fn used_paths(file: &SourceFile) -> Vec<UsedPath> {
    let mut module = module(file.name.split_once("src/").map_or("", |(_, path)| path));
    // The lines that close the inline modules around the current line. The files are formatted.
    let mut ends: Vec<String> = Vec::new();
    let (mut paths, mut tokens) = (Vec::new(), Vec::new());
    for (line_number, line) in file.code() {
        let words: Vec<&str> = line.split_whitespace().collect();
        if let [.., "mod", name, "{"] = words[..] {
            paths.extend(paths_in(&std::mem::take(&mut tokens), &module));
            ends.push(format!("{}}}", &line[..line.len() - line.trim_start().len()]));
            module.push(name.to_owned());
        } else if ends.pop_if(|end| end == line).is_some() {
            paths.extend(paths_in(&std::mem::take(&mut tokens), &module));
            module.pop();
        } else {
            tokens.extend(split(line).map(|text| Token { text, line_number }));
        }
    }
    paths.extend(paths_in(&tokens, &module));
    paths
}

fn split(mut line: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        line = line.trim_start();
        let length = match line.find(|character| !is_in_identifier(character)) {
            _ if line.starts_with("::") => 2,
            Some(length) if length > 0 => length,
            Some(_) => line.chars().next()?.len_utf8(),
            None => line.len(),
        };
        let token;
        (token, line) = line.split_at(length);
        Some(token).filter(|token| !token.is_empty())
    })
}

fn is_in_identifier(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

/// Returns the paths in `tokens`, all of which are in `module`.
fn paths_in(mut tokens: &[Token<'_>], module: &[String]) -> Vec<UsedPath> {
    let mut paths = Vec::new();
    while let [first, second, ..] = tokens {
        let is_use = first.text == "use";
        let is_path = ["crate", "super", "self"].contains(&first.text) && second.text == "::";
        if !is_path {
            tokens = &tokens[1..];
        }
        if is_use || is_path {
            parse_tree(&mut tokens, module.to_vec(), is_use.then_some(module), &mut paths);
        }
    }
    paths
}

/// Parses a path or a group of paths that continues `target`. `importer` is the module of a `use` declaration.
fn parse_tree(
    tokens: &mut &[Token<'_>],
    mut target: Vec<String>,
    importer: Option<&[String]>,
    paths: &mut Vec<UsedPath>,
) {
    let Some(&Token { line_number, .. }) = tokens.first() else { return };
    while let Some(name) = identifier(tokens) {
        match name {
            "crate" => target.clear(),
            "super" => target.truncate(target.len().saturating_sub(1)),
            "self" => (),
            _ => target.push(name.to_owned()),
        }
        if !skip(tokens, "::") {
            let name =
                if skip(tokens, "as") { identifier(tokens) } else { target.last().map(String::as_str) };
            let alias = importer.zip(name).map(|(module, name)| [module, &[name.to_owned()]].concat());
            return paths.push(UsedPath { line_number, target, alias });
        }
    }
    if !skip(tokens, "{") {
        // A glob, or generic arguments.
        skip(tokens, "*");
        return paths.push(UsedPath { line_number, target, alias: None });
    }
    while !skip(tokens, "}") {
        parse_tree(tokens, target.clone(), importer, paths);
        if !skip(tokens, ",") {
            skip(tokens, "}");
            return;
        }
    }
}

fn identifier<'text>(tokens: &mut &[Token<'text>]) -> Option<&'text str> {
    let text = tokens.first()?.text;
    (text.starts_with(is_in_identifier) && skip(tokens, text)).then_some(text)
}

/// Skips the next token if it is `text`.
fn skip(tokens: &mut &[Token<'_>], text: &str) -> bool {
    let is_next = tokens.first().is_some_and(|token| token.text == text);
    *tokens = &tokens[usize::from(is_next)..];
    is_next
}

#[test]
fn paths_are_found_in_groups_signatures_and_inline_modules_but_not_in_comments() {
    let text = "use crate::{a::{self, A}, b::*,\n    c::C as D}; use super::super::e;\n\
                fn f(x: &self::g::G, y: mycrate::h) {}\n// crate::i\n\
                mod tests {\n    use super::super::j;\n}\nuse super::k;";
    let paths = used_paths(&SourceFile { name: "src/x/y.rs".to_owned(), text: text.to_owned() });
    let found: Vec<String> =
        paths.iter().map(|path| format!("{} {}", path.line_number, path.target.join("::"))).collect();
    assert_eq!(found, ["1 a", "1 a::A", "1 b", "2 c::C", "2 e", "3 x::y::g::G", "6 x::j", "8 x::k"]);
    assert_eq!(paths[3].alias.as_ref().map(|alias| alias.join("::")).as_deref(), Some("x::y::D"));
}
