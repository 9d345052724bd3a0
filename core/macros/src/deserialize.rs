//! Expands the derive of `Deserialize` to calls of the core's module `de`.

use proc_macro2::TokenStream;
use quote::{ToTokens, format_ident, quote};
use syn::ext::IdentExt;
use syn::{Attribute, Data, DataEnum, DeriveInput, Error, Fields, Ident, LitStr, Path, Result};

/// The `serde` attributes of a type, a variant or a field.
#[derive(Default)]
struct Options {
    rename: Option<String>,
    aliases: Vec<String>,
    has_default: bool,
    is_skipped: bool,
    is_snake_case: bool,
}

impl Options {
    /// Fails for an option that is not in `allowed`, so that none is ignored.
    fn parse(attributes: &[Attribute], allowed: &[&str]) -> Result<Self> {
        let mut options = Self::default();
        for attribute in attributes.iter().filter(|attribute| attribute.path().is_ident("serde")) {
            attribute.parse_nested_meta(|meta| {
                let value = meta.value().ok().map(|value| value.parse::<LitStr>()).transpose()?;
                let option = allowed.iter().find(|option| meta.path.is_ident(option));
                match (option.copied(), value.map(|value| value.value())) {
                    (Some("rename"), Some(name)) => options.rename = Some(name),
                    (Some("alias"), Some(name)) => options.aliases.push(name),
                    (Some("default"), None) => options.has_default = true,
                    (Some("skip"), None) => options.is_skipped = true,
                    (Some("rename_all"), Some(case)) if case == "snake_case" => options.is_snake_case = true,
                    _ => return Err(meta.error("this option needs serde's own derive")),
                }
                Ok(())
            })?;
        }
        Ok(options)
    }
}

/// The settings of a type that apply to all its fields.
#[derive(Default)]
struct Container {
    has_default: bool,
    wrapper: Option<Path>,
}

pub(crate) fn expand(item: TokenStream) -> Result<TokenStream> {
    let item: DeriveInput = syn::parse2(item)?;
    let ident = &item.ident;
    let unsupported = || Error::new(ident.span(), "generic types and tuple structs need serde's own derive");
    if !item.generics.params.is_empty() {
        return Err(unsupported());
    }
    let (call, implementations) = match &item.data {
        Data::Struct(data) if matches!(data.fields, Fields::Named(_)) => expand_struct(&item, &data.fields)?,
        Data::Enum(data) => expand_enum(&item, data)?,
        _ => return Err(unsupported()),
    };
    Ok(quote! {
        #[automatically_derived]
        impl<'de> serde::Deserialize<'de> for #ident {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> core::result::Result<Self, D::Error> {
                #call
            }
        }
        #implementations
    })
}

/// Returns the body of `deserialize`, and the implementations that it needs.
fn expand_struct(item: &DeriveInput, fields: &Fields) -> Result<(TokenStream, TokenStream)> {
    let options = Options::parse(&item.attrs, &["rename", "default"])?;
    let wrapper = item.attrs.iter().find(|found| found.path().is_ident("fields_in"));
    let container = Container {
        has_default: options.has_default,
        wrapper: wrapper.map(Attribute::parse_args).transpose()?,
    };
    let name = options.rename.unwrap_or_else(|| item.ident.to_string());
    let (description, body) = record(&quote!(Self), &format!("struct {}", item.ident), fields, &container)?;
    let call = quote!(crate::de::deserialize_struct(deserializer, #name, #description));
    Ok((call, implement_record(&item.ident, &body)))
}

/// Returns the body of `deserialize`, and the implementations that it needs.
fn expand_enum(item: &DeriveInput, data: &DataEnum) -> Result<(TokenStream, TokenStream)> {
    let options = Options::parse(&item.attrs, &["rename", "rename_all"])?;
    let (mut names, mut arms, mut record_arms) = (Vec::new(), Vec::new(), Vec::new());
    for (index, variant) in data.variants.iter().enumerate() {
        let ident = &variant.ident;
        names.push(match Options::parse(&variant.attrs, &["rename"])?.rename {
            Some(name) => name,
            None if options.is_snake_case => snake_case(&ident.to_string()),
            None => ident.to_string(),
        });
        let read = match &variant.fields {
            Fields::Unit => quote!(crate::de::unit_variant(access, Self::#ident)),
            Fields::Unnamed(fields) if fields.unnamed.len() == 1 => {
                Options::parse(&fields.unnamed[0].attrs, &[])?;
                quote!(match access.newtype_variant_seed(core::marker::PhantomData) {
                    Ok(value) => Ok(Self::#ident(value)),
                    Err(error) => Err(error),
                })
            }
            fields => {
                let kind = if let Fields::Named(_) = fields {
                    "struct"
                } else {
                    "tuple"
                };
                let text = format!("{kind} variant {}::{ident}", item.ident);
                let (description, body) = record(&quote!(Self::#ident), &text, fields, &Container::default())?;
                record_arms.push((index, body));
                quote!(crate::de::compound_variant(access, #index, #description))
            }
        };
        arms.push((index, read));
    }
    let ident = &item.ident;
    let name = options.rename.unwrap_or_else(|| ident.to_string());
    let description = format!("enum {ident}");
    let call = quote! {
        let variants = &crate::de::Variants { description: #description, names: &[#(#names),*] };
        crate::de::deserialize_enum(deserializer, #name, variants)
    };
    let body = match_variant(&arms);
    let mut implementations = quote! {
        #[automatically_derived]
        impl<'de> crate::de::Enum<'de> for #ident {
            fn read<A: serde::de::VariantAccess<'de>>(_variant: usize, access: A) -> core::result::Result<Self, A::Error> {
                #body
            }
        }
    };
    if !record_arms.is_empty() {
        implementations.extend(implement_record(ident, &match_variant(&record_arms)));
    }
    Ok((call, implementations))
}

/// Returns a variant's name as serde's `rename_all = "snake_case"` spells it.
fn snake_case(variant: &str) -> String {
    let mut name = String::new();
    for letter in variant.chars() {
        if letter.is_uppercase() && !name.is_empty() {
            name.push('_');
        }
        name.push(letter.to_ascii_lowercase());
    }
    name
}

/// Returns a `match` on the variant's index. That is always one of the arms', so the last arm is the wildcard.
fn match_variant(arms: &[(usize, TokenStream)]) -> TokenStream {
    let Some(((_, last), others)) = arms.split_last() else {
        return TokenStream::new();
    };
    let others = others.iter().map(|(index, body)| quote!(#index => { #body }));
    quote!(match _variant { #(#others)* _ => { #last } })
}

fn implement_record(ident: &Ident, body: &TokenStream) -> TokenStream {
    quote! {
        #[automatically_derived]
        impl<'de> crate::de::Record<'de> for #ident {
            fn read<S: crate::de::Source<'de>>(
                _variant: usize,
                fields: &'static crate::de::Fields,
                source: S,
            ) -> core::result::Result<Self, S::Error> {
                #body
            }
        }
    }
}

/// Returns the `de::Fields` of a struct or a variant, and the code that reads it.
fn record(
    path: &TokenStream,
    text: &str,
    fields: &Fields,
    container: &Container,
) -> Result<(TokenStream, TokenStream)> {
    if fields.len() > u64::BITS as usize {
        return Err(Error::new_spanned(path, "more than 64 fields need serde's own derive"));
    }
    let (mut names, mut aliases, mut aliased) = (Vec::new(), Vec::new(), Vec::new());
    let (mut slots, mut slot_types, mut values) = (Vec::new(), Vec::new(), Vec::new());
    let mut defaults = 0_u64;
    for (field, member) in fields.iter().zip(fields.members()) {
        let options = Options::parse(&field.attrs, &["rename", "alias", "default", "skip"])?;
        let default = match container.has_default && !options.has_default {
            true => quote!(_default.#member),
            false => quote!(Default::default()),
        };
        if options.is_skipped {
            values.push(quote!(#member: #default));
            continue;
        }
        let (index, slot) = (slots.len(), format_ident!("slot_{}", slots.len()));
        let (slot_type, unwrap) = match (&container.wrapper, &field.ty) {
            (Some(wrapper), field_type) => (quote!(#wrapper<#field_type>), quote!(.0)),
            (None, field_type) => (field_type.to_token_stream(), quote!()),
        };
        if container.has_default || options.has_default {
            defaults |= 1 << index;
            values.push(quote!(#member: match #slot { Some(value) => value #unwrap, None => #default }));
        } else {
            values.push(quote!(#member: crate::de::filled(#slot) #unwrap));
        }
        if let Some(ident) = &field.ident {
            names.push(options.rename.unwrap_or_else(|| ident.unraw().to_string()));
        }
        aliased.extend(options.aliases.iter().map(|_| index));
        aliases.extend(options.aliases);
        slots.push(slot);
        slot_types.push(slot_type);
    }
    let count = slots.len();
    let description = quote!(&crate::de::Fields {
        description: #text,
        count: #count,
        names: &[#(#names,)* #(#aliases,)*],
        aliased: &[#(#aliased),*],
        defaults: #defaults,
    });
    let default = container.has_default.then(|| quote!(let _default = Self::default();));
    let body = quote! {
        #(let mut #slots: Option<#slot_types> = None;)*
        match source.fill(fields, &mut [#(&mut #slots),*]) {
            Ok(()) => {
                #default
                Ok(#path { #(#values),* })
            }
            Err(error) => Err(error),
        }
    };
    Ok((description, body))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unsupported_option_or_type_does_not_compile() {
        let items = [
            "#[serde(deny_unknown_fields)] struct Link { id: u64 }",
            "#[serde(rename_all = \"snake_case\")] struct Link { id: u64 }",
            "struct Link { #[serde(default = \"one\")] id: u64 }",
            "enum Phase { #[serde(skip)] Idle }",
            "enum Phase { Done(#[serde(default)] u64) }",
            "struct Link<T> { id: T }",
            "struct Link(u64);",
        ];
        for item in items {
            let error = expand(item.parse().unwrap()).expect_err(item);
            assert!(error.to_string().contains("serde's own derive"), "{item}");
        }
    }
}
