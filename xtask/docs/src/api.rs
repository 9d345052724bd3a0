//! Reads the doc comments of Rust crates, and resolves paths in them as the compiler does.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use syn::{Attribute, Expr, Fields, ImplItem, Lit, Meta, Type, UseTree, Visibility};

/// The longest chain of re-exports that is followed. It stops cycles.
const MAX_IMPORT_DEPTH: usize = 16;

/// The documented items of the core and the simulator, by the path of their definition, such as
/// `quorate::sentinel::config::Config::seed`.
#[derive(Default)]
pub struct Api {
    items: BTreeMap<String, Item>,
    modules: BTreeMap<String, Imports>,
    /// Methods and constants whose type is not resolved yet: the type as written, the name, and the item.
    associated: Vec<(String, String, Item)>,
}

struct Item {
    docs: String,
    /// The module in which the links of `docs` are resolved.
    module: String,
    /// The path that `Self` means in `docs`.
    self_type: String,
}

#[derive(Default)]
struct Imports {
    named: BTreeMap<String, String>,
    globs: Vec<String>,
}

impl Api {
    /// Reads the core and the simulator below the project's root.
    ///
    /// # Errors
    /// A source file cannot be read or parsed.
    pub fn load(root: &Path) -> Result<Self, String> {
        let mut api = Self::default();
        for (name, folder) in [("quorate", "core/src"), ("quorate_simulator", "simulator/src")] {
            let folder = root.join(folder);
            api.add_file(name, &folder.join("lib.rs"), &folder)?;
        }
        Ok(api.with_associated_items())
    }

    #[cfg(test)]
    pub(crate) fn of_source(source: &str) -> Self {
        let mut api = Self::default();
        let file = syn::parse_file(source).expect("valid Rust");
        api.add_module("quorate", &file.items, Path::new("")).expect("no files");
        api.with_associated_items()
    }

    /// Resolves a path as a tag writes it: `sentinel::Config`, or `quorate_simulator::World`.
    pub(crate) fn find(&self, path: &str) -> Option<String> {
        self.resolve("quorate", path, 0).filter(|found| self.contains(found))
    }

    /// Resolves the target of a link in the docs of `item`.
    pub(crate) fn link(&self, item: &str, target: &str) -> Option<String> {
        let item = self.items.get(item)?;
        let target = target.trim_end_matches("()").rsplit('@').next()?;
        let found = match target.strip_prefix("Self") {
            Some(member) => format!("{}{member}", item.self_type),
            None => self.resolve(&item.module, target, 0)?,
        };
        self.contains(&found).then_some(found)
    }

    pub(crate) fn contains(&self, path: &str) -> bool {
        self.items.contains_key(path)
    }

    pub(crate) fn docs(&self, path: &str) -> &str {
        self.items.get(path).map_or("", |item| &item.docs)
    }

    /// Returns the names of an item's public fields, variants, methods and constants.
    pub(crate) fn members(&self, path: &str) -> Vec<&str> {
        let prefix = format!("{path}::");
        let below = self.items.range(prefix.clone()..);
        let names = below.map_while(|(member, _)| member.strip_prefix(&prefix));
        names.filter(|name| !name.contains("::")).collect()
    }

    fn resolve(&self, module: &str, path: &str, depth: usize) -> Option<String> {
        let mut current = module.to_owned();
        let mut segments = path.split("::").peekable();
        while let Some(segment) = segments.next() {
            current = match segment {
                "crate" => module.split("::").next()?.to_owned(),
                "self" => current,
                "super" => current.rsplit_once("::")?.0.to_owned(),
                name if self.modules.contains_key(name) => name.to_owned(),
                name => self.lookup(&current, name, segments.peek().is_none(), depth)?,
            };
        }
        Some(current)
    }

    /// Looks a name up in a module or a type. A function and a module may share a name: the last segment of a path
    /// means the function.
    fn lookup(&self, scope: &str, name: &str, is_last: bool, depth: usize) -> Option<String> {
        let path = format!("{scope}::{name}");
        let is_module = self.modules.contains_key(&path);
        if self.contains(&path) || (is_module && !is_last) {
            return Some(path);
        }
        let imports = self.modules.get(scope).filter(|_| depth < MAX_IMPORT_DEPTH)?;
        if let Some(imported) = imports.named.get(name) {
            return self.resolve(scope, imported, depth + 1);
        }
        let in_glob = |glob: &String| self.resolve(scope, &format!("{glob}::{name}"), depth + 1);
        is_module
            .then_some(path)
            .or_else(|| imports.globs.iter().find_map(in_glob))
    }

    fn add_file(&mut self, module: &str, file: &Path, folder: &Path) -> Result<(), String> {
        let source = fs::read_to_string(file).map_err(|error| format!("{}: {error}", file.display()))?;
        let parsed = syn::parse_file(&source).map_err(|error| format!("{}: {error}", file.display()))?;
        self.add_module(module, &parsed.items, folder)
    }

    fn add_module(&mut self, module: &str, items: &[syn::Item], folder: &Path) -> Result<(), String> {
        let mut imports = Imports::default();
        for item in items {
            match item {
                syn::Item::Use(item) => imports.add("", &item.tree),
                syn::Item::Mod(item) if item.ident != "tests" => self.add_submodule(module, item, folder)?,
                syn::Item::Impl(item) if item.trait_.is_none() => self.add_impl(module, item),
                syn::Item::Macro(item) => {
                    for item in items_in_macro(&item.mac) {
                        self.add_definition(module, &item);
                    }
                }
                item => self.add_definition(module, item),
            }
        }
        self.modules.insert(module.to_owned(), imports);
        Ok(())
    }

    fn add_submodule(&mut self, parent: &str, item: &syn::ItemMod, folder: &Path) -> Result<(), String> {
        let (module, folder) = (format!("{parent}::{}", item.ident), folder.join(item.ident.to_string()));
        match &item.content {
            Some((_, items)) => self.add_module(&module, items, &folder),
            None if folder.join("mod.rs").exists() => self.add_file(&module, &folder.join("mod.rs"), &folder),
            None => self.add_file(&module, &folder.with_extension("rs"), &folder),
        }
    }

    fn add_definition(&mut self, module: &str, item: &syn::Item) {
        let (name, attributes) = match item {
            syn::Item::Struct(item) => (&item.ident, &item.attrs),
            syn::Item::Enum(item) => (&item.ident, &item.attrs),
            syn::Item::Type(item) => (&item.ident, &item.attrs),
            syn::Item::Const(item) => (&item.ident, &item.attrs),
            syn::Item::Fn(item) if is_public(&item.vis) => (&item.sig.ident, &item.attrs),
            _ => return,
        };
        let path = format!("{module}::{name}");
        let mut definitions = vec![(path.clone(), attributes)];
        match item {
            syn::Item::Struct(item) => definitions.extend(fields(&path, &item.fields, false)),
            syn::Item::Enum(item) => {
                for variant in &item.variants {
                    let variant_path = format!("{path}::{}", variant.ident);
                    definitions.extend(fields(&variant_path, &variant.fields, true));
                    definitions.push((variant_path, &variant.attrs));
                }
            }
            _ => {}
        }
        for (member, attributes) in definitions {
            self.items.insert(member, Item::new(attributes, module, &path));
        }
    }

    fn add_impl(&mut self, module: &str, item: &syn::ItemImpl) {
        let Type::Path(self_type) = &*item.self_ty else { return };
        let segments = self_type.path.segments.iter().map(|segment| segment.ident.to_string());
        let self_type = segments.collect::<Vec<_>>().join("::");
        for member in &item.items {
            let (name, attributes) = match member {
                ImplItem::Fn(member) if is_public(&member.vis) => (&member.sig.ident, &member.attrs),
                ImplItem::Const(member) if is_public(&member.vis) => (&member.ident, &member.attrs),
                _ => continue,
            };
            let member = Item::new(attributes, module, "");
            self.associated.push((self_type.clone(), name.to_string(), member));
        }
    }

    /// Files each method under its type, which may be defined in a module that was read later.
    fn with_associated_items(mut self) -> Self {
        for (self_type, name, item) in std::mem::take(&mut self.associated) {
            if let Some(self_type) = self.resolve(&item.module, &self_type, 0) {
                let entry = self.items.entry(format!("{self_type}::{name}"));
                entry.or_insert(Item { self_type, ..item });
            }
        }
        self
    }
}

impl Item {
    fn new(attributes: &[Attribute], module: &str, self_type: &str) -> Self {
        let mut docs = String::new();
        for attribute in attributes {
            if let Meta::NameValue(pair) = &attribute.meta
                && pair.path.is_ident("doc")
                && let Expr::Lit(literal) = &pair.value
                && let Lit::Str(line) = &literal.lit
            {
                let line = line.value();
                docs.extend([line.strip_prefix(' ').unwrap_or(&line), "\n"]);
            }
        }
        Self {
            docs,
            module: module.to_owned(),
            self_type: self_type.to_owned(),
        }
    }
}

impl Imports {
    fn add(&mut self, prefix: &str, tree: &UseTree) {
        let parent = prefix.trim_end_matches("::");
        match tree {
            UseTree::Path(path) => self.add(&format!("{prefix}{}::", path.ident), &path.tree),
            UseTree::Group(group) => group.items.iter().for_each(|tree| self.add(prefix, tree)),
            UseTree::Glob(_) => self.globs.push(parent.to_owned()),
            UseTree::Name(name) if name.ident == "self" => {
                let name = parent.rsplit("::").next().unwrap_or(parent);
                self.named.insert(name.to_owned(), parent.to_owned());
            }
            UseTree::Name(name) => {
                self.named
                    .insert(name.ident.to_string(), format!("{prefix}{}", name.ident));
            }
            UseTree::Rename(name) => {
                self.named
                    .insert(name.rename.to_string(), format!("{prefix}{}", name.ident));
            }
        }
    }
}

/// Returns the types that the core declares through macros, whose input is nearly Rust.
fn items_in_macro(call: &syn::Macro) -> Vec<syn::Item> {
    let input = call.tokens.to_string();
    let source = match call.path.get_ident().map(ToString::to_string).as_deref() {
        // A field may be followed by its name in JSON.
        Some("messages" | "enums") => regex!(r#" (?:as|=) "\w+" ?,"#).replace_all(&input, ","),
        // The keyword is left out.
        Some("numbered") => regex!(r"\] (\w+ \{)").replace(&input, "] enum $1"),
        _ => return Vec::new(),
    };
    syn::parse_file(&source).map_or(Vec::new(), |file| file.items)
}

/// Returns the paths and attributes of the public, named fields. Those of a variant are always public.
fn fields<'a>(owner: &str, fields: &'a Fields, is_variant: bool) -> Vec<(String, &'a Vec<Attribute>)> {
    let public = fields.iter().filter(|field| is_variant || is_public(&field.vis));
    let named = public.filter_map(|field| Some((format!("{owner}::{}", field.ident.as_ref()?), &field.attrs)));
    named.collect()
}

fn is_public(visibility: &Visibility) -> bool {
    matches!(visibility, Visibility::Public(_))
}
