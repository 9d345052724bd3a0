//! Imports between the folders of the Redis client, of etcd and of the simulator run one way, as
//! `docs/architecture.md` draws them.

use std::fs;
use std::path::{Path, PathBuf};

/// A module whose children are layers.
struct Tree {
    /// The crate's source folder.
    source: &'static str,
    /// The module's path in its crate.
    root: &'static [&'static str],
    /// Its children, from the lowest. Each may import those before it.
    layers: &'static str,
    /// The child that every other may import.
    exception: Option<&'static str>,
}

const TREES: [Tree; 3] = [
    Tree {
        source: "core/src",
        root: &["client"],
        layers: "reports settings connections cluster context credentials failover sessions requests \
                 subscriptions timeouts machine",
        exception: None,
    },
    Tree {
        source: "core/src",
        root: &["etcd"],
        layers: "api store recipes wire client proxy server",
        exception: None,
    },
    Tree {
        source: "simulator/src",
        root: &[],
        layers: "base scene raft redis sentinel cluster etcd kinds guests engine world storm drills serialize",
        exception: Some("kinds"),
    },
];

#[test]
fn no_folder_imports_one_above_it() {
    let mut faults = Vec::new();
    for tree in &TREES {
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(tree.source);
        let files = files_below(&source.join(PathBuf::from_iter(tree.root)));
        assert!(files.len() > 50, "{}", source.display());
        for file in files {
            let path = file.strip_prefix(&source).unwrap().with_extension("");
            let names = path.iter().map(|name| name.to_str().unwrap());
            let module = Vec::from_iter(names.filter(|name| !["mod", "lib"].contains(name)));
            let text = fs::read_to_string(&file).unwrap();
            let upward = tree.upward_imports(&module, &text);
            faults.extend(upward.iter().map(|name| format!("{} imports {name}", path.display())));
        }
    }
    assert_eq!(faults, [""; 0]);
}

#[test]
fn every_form_of_an_upward_import_is_found() {
    let found = |text| TREES[0].upward_imports(&["client", "settings", "url"], text);
    assert_eq!(found("use crate::client::machine::Client;"), ["machine"]);
    assert_eq!(found("let x = super::super::waits::new();"), ["waits"]);
    assert_eq!(found("use crate::client::{reports::{a, b}, context};"), ["context"]);
    assert_eq!(found("use crate::client::Error;"), ["Error"]);
    assert_eq!(found("use super::config; // crate::client::machine"), [""; 0]);
}

impl Tree {
    /// Returns the children of the root that a module names although they are above it. A name that the root
    /// re-exports counts too, because it hides its layer.
    fn upward_imports<'a>(&self, module: &[&'a str], text: &'a str) -> Vec<&'a str> {
        let Some(own) = module.get(self.root.len()) else {
            return Vec::new();
        };
        let rank = |name: &str| self.layers.split(' ').position(|layer| layer == name);
        let own_rank = rank(own).unwrap_or_else(|| panic!("add {own} to the layers"));
        let mut imported = Vec::new();
        for path in paths(module, text) {
            match (path.strip_prefix(self.root), self.root, &path[..]) {
                (Some([child, ..]), ..) => imported.push(*child),
                // The public module re-exports all of `etcd`.
                (_, ["etcd"], [public @ "revision", ..]) => imported.push(*public),
                _ => {}
            }
        }
        imported.retain(|name| Some(*name) != self.exception && rank(name).is_none_or(|rank| rank > own_rank));
        imported
    }
}

/// Returns the paths that start with `crate` or `super`, from the crate's root. Comments and unit tests are left out.
fn paths<'a>(module: &[&'a str], text: &'a str) -> Vec<Vec<&'a str>> {
    let text = text.split("\n#[cfg(test)]\nmod tests {").next().unwrap();
    let is_name = |letter: char| letter.is_alphanumeric() || letter == '_';
    let code = text.lines().map(|line| line.split("//").next().unwrap());
    let mut found = Vec::new();
    // The path being read, and the one before each open brace of a `use`.
    let (mut path, mut prefixes): (Option<Vec<&str>>, Vec<Vec<&str>>) = (None, Vec::new());
    for piece in code.flat_map(|line| line.split_inclusive(|letter| !is_name(letter))) {
        let name = piece.trim_end_matches(|letter| !is_name(letter));
        let after = &piece[name.len()..];
        match (name, &mut path) {
            ("", _) => {}
            ("crate", None) if after == ":" => path = Some(Vec::new()),
            ("super", None) if after == ":" => path = Some(module[..module.len() - 1].to_vec()),
            ("super", Some(path)) => _ = path.pop(),
            (name, Some(path)) => path.push(name),
            (name, None) => path = prefixes.last().map(|prefix| [prefix, &[name][..]].concat()),
        }
        match after {
            ":" => {}
            "{" if name.is_empty() => prefixes.extend(path.take()),
            _ => found.extend(path.take()),
        }
        if after == "}" {
            prefixes.pop();
        }
    }
    found
}

fn files_below(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let nested = paths.map(|path| if path.is_dir() { files_below(&path) } else { vec![path] });
    nested.flatten().collect()
}
