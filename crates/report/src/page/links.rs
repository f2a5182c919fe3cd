//! The links from a page to the other files of its directory.

use html_escape::encode_quoted_attribute;

/// Returns the HTML that links the files with these `names`, or nothing if there are none. A name must need no
/// percent-encoding, which holds for the files of a run.
pub(super) fn links(names: &[String]) -> String {
    if names.is_empty() {
        return String::new();
    }
    let (charts, data) =
        names.iter().map(String::as_str).partition(|name| ["svg", "png"].contains(&split(name).1));
    format!(include_str!("links.html"), charts = list("Charts", charts), data = list("Data", data))
}

/// The formats of one chart share a line.
fn list(heading: &str, mut names: Vec<&str>) -> String {
    names.sort_unstable();
    let items: String = names.chunk_by(|one, other| split(one).0 == split(other).0).map(item).collect();
    if items.is_empty() { items } else { format!("<h3>{heading}</h3>\n<ul>\n{items}</ul>\n") }
}

fn item(names: &[&str]) -> String {
    let links = names.iter().enumerate().map(|(index, name)| {
        let name = encode_quoted_attribute(name);
        let label = if index == 0 { &name } else { split(&name).1 };
        format!("<a href=\"./{name}\" aria-label=\"{name}\">{label}</a>")
    });
    format!("<li>{}</li>\n", links.collect::<Vec<_>>().join(" · "))
}

/// The stem and the extension.
fn split(name: &str) -> (&str, &str) {
    name.rsplit_once('.').unwrap_or((name, ""))
}
