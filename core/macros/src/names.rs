//! Reads the stored names of a type and checks them against its declaration.

use syn::{Data, DeriveInput, Error, Fields, Ident, LitStr, Result, Visibility};

/// The names of one struct or enum variant.
pub(crate) struct Names {
    pub(crate) name: String,
    /// Empty unless the fields are named.
    pub(crate) fields: Vec<String>,
}

impl Names {
    fn declared(ident: &Ident, fields: &Fields) -> Self {
        let idents = fields.iter().filter_map(|field| field.ident.as_ref());
        Self {
            name: ident.to_string(),
            fields: idents.map(Ident::to_string).collect(),
        }
    }
}

/// Returns a variant's name as serde's `rename_all = "snake_case"` spells it.
pub(crate) fn snake_case(variant: &str) -> String {
    let mut name = String::new();
    for letter in variant.chars() {
        if letter.is_uppercase() && !name.is_empty() {
            name.push('_');
        }
        name.push(letter.to_ascii_lowercase());
    }
    name
}

/// Returns the Rust names of a type whose names are all public.
pub(crate) fn of_public(item: &DeriveInput) -> Result<Vec<Names>> {
    let is_public = |visibility: &Visibility| matches!(visibility, Visibility::Public(_));
    let has_private_name = match &item.data {
        Data::Struct(data) => data
            .fields
            .iter()
            .any(|field| field.ident.is_some() && !is_public(&field.vis)),
        Data::Enum(_) | Data::Union(_) => false,
    };
    if has_private_name || !is_public(&item.vis) {
        let message = "private names can change: list the stored names, as in #[pinned(\"Link id since\")]";
        return Err(Error::new(item.ident.span(), message));
    }
    Ok(declared(item))
}

/// Parses the attribute's argument: one comma-separated entry for a struct or for each variant.
pub(crate) fn parse(list: &LitStr, item: &DeriveInput) -> Result<Vec<Names>> {
    let entry = |entry: &str| {
        let mut words = entry.split_whitespace().map(String::from);
        Names {
            name: words.next().unwrap_or_default(),
            fields: words.collect(),
        }
    };
    let pinned: Vec<Names> = list.value().split(',').map(entry).collect();
    check(&pinned, &declared(item)).map_err(|message| Error::new(list.span(), message))?;
    Ok(pinned)
}

fn declared(item: &DeriveInput) -> Vec<Names> {
    match &item.data {
        Data::Struct(data) => vec![Names::declared(&item.ident, &data.fields)],
        Data::Enum(data) => {
            let variants = data.variants.iter();
            variants
                .map(|variant| Names::declared(&variant.ident, &variant.fields))
                .collect()
        }
        Data::Union(_) => Vec::new(),
    }
}

fn check(pinned: &[Names], declared: &[Names]) -> std::result::Result<(), String> {
    if pinned.len() != declared.len() {
        let (expected, found) = (declared.len(), pinned.len());
        return Err(format!("expected {expected} comma-separated entries, found {found}"));
    }
    let names = |all: &[Names]| all.iter().map(|names| names.name.clone()).collect::<Vec<_>>();
    check_order(&names(pinned), &names(declared))?;
    for (pinned, declared) in pinned.iter().zip(declared) {
        let (name, expected, found) = (&declared.name, declared.fields.len(), pinned.fields.len());
        if expected != found {
            return Err(format!("`{name}` has {expected} named fields, but {found} are pinned"));
        }
        check_order(&pinned.fields, &declared.fields)?;
    }
    Ok(())
}

/// States store fields and variants by position, so a name that is pinned elsewhere means that two were swapped.
fn check_order(pinned: &[String], declared: &[String]) -> std::result::Result<(), String> {
    let mut pairs = pinned.iter().zip(declared);
    match pairs.find(|(stored, name)| stored != name && pinned.contains(name)) {
        Some((_, name)) => Err(format!("`{name}` has moved, but saved states depend on the order")),
        None => Ok(()),
    }
}
