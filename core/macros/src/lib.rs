//! The [`macro@pinned`] attribute, which decouples the stored names of a type from its Rust names, and a compact derive
//! of `Deserialize`. Internal to the `quorate` crate.

mod deserialize;
mod names;

use proc_macro2::{Span, TokenStream};
use quote::{ToTokens, format_ident, quote};
use syn::{Attribute, Data, DeriveInput, Error, Fields, Ident, LitStr, Result, parse_quote};

use names::Names;

/// Implements `hash::Pinned` for a struct or an enum, and keeps its serde names when Rust names change.
///
/// The argument lists the stored names in declaration order. Never edit a name in it: state hashes and JSON depend
/// on it. Put the attribute above the derives.
///
/// | Type | Attribute |
/// |---|---|
/// | Struct | `#[pinned("Link id pending since")]` |
/// | Tuple struct | `#[pinned("Flags")]` |
/// | Enum | `#[pinned("Idle, Waiting link since, Done")]` |
/// | Fully public, so that its names can never change | `#[pinned]` |
#[proc_macro_attribute]
pub fn pinned(argument: proc_macro::TokenStream, item: proc_macro::TokenStream) -> proc_macro::TokenStream {
    or_compile_error(expand(argument.into(), item.clone().into()), item)
}

/// Keeps a type's serde names like [`macro@pinned`], but does not implement `Pinned`. Use it for a type that is not
/// hashed, or is hashed by hand.
#[proc_macro_attribute]
pub fn serde_names(argument: proc_macro::TokenStream, item: proc_macro::TokenStream) -> proc_macro::TokenStream {
    let renamed = with_stored_names(argument.into(), item.clone().into());
    or_compile_error(renamed.map(|(item, _)| item.into_token_stream()), item)
}

/// Derives serde's `Deserialize` for an enum or a struct with named fields, through the core's module `de`.
///
/// It knows the options `rename`, `rename_all = "snake_case"`, `alias`, `default` and `skip`, and refuses others.
/// `#[fields_in(Wrapper)]` on a struct reads each field of type `T` as the newtype `Wrapper<T>`.
#[proc_macro_derive(Deserialize, attributes(serde, fields_in))]
pub fn derive_deserialize(item: proc_macro::TokenStream) -> proc_macro::TokenStream {
    let expanded = deserialize::expand(item.into());
    expanded.unwrap_or_else(Error::into_compile_error).into()
}

fn or_compile_error(expanded: Result<TokenStream>, item: proc_macro::TokenStream) -> proc_macro::TokenStream {
    // Keeping the item avoids a follow-up error at each of its uses.
    let with_error = |error: Error| TokenStream::from_iter([item.into(), error.into_compile_error()]);
    expanded.unwrap_or_else(with_error).into()
}

fn with_stored_names(argument: TokenStream, item: TokenStream) -> Result<(DeriveInput, Vec<Names>)> {
    let mut item: DeriveInput = syn::parse2(item)?;
    let names = if argument.is_empty() {
        names::of_public(&item)?
    } else {
        names::parse(&syn::parse2::<LitStr>(argument)?, &item)?
    };
    if mentions(&item.attrs, "Serialize") {
        keep_serde_names(&mut item, &names);
    }
    Ok((item, names))
}

fn expand(argument: TokenStream, item: TokenStream) -> Result<TokenStream> {
    let (item, names) = with_stored_names(argument, item)?;
    let arms: Vec<TokenStream> = match &item.data {
        Data::Struct(data) => vec![match_arm(&quote!(Self), &data.fields, &names[0])],
        Data::Enum(data) => {
            let variants = data.variants.iter().zip(&names);
            let arms = variants.map(|(variant, names)| {
                let ident = &variant.ident;
                match_arm(&quote!(Self::#ident), &variant.fields, names)
            });
            arms.collect()
        }
        Data::Union(_) => return Err(Error::new(Span::call_site(), "a union cannot be pinned")),
    };
    let ident = &item.ident;
    let parameters = item.generics.type_params().map(|parameter| &parameter.ident);
    let (generics, arguments, _) = item.generics.split_for_impl();
    Ok(quote! {
        #item

        impl #generics crate::hash::Pinned for #ident #arguments where #(#parameters: crate::hash::Pinned),* {
            fn write(&self, text: &mut crate::hash::Text) {
                match self { #(#arms)* }
            }
        }
    })
}

/// Returns the match arm that writes one struct or variant.
fn match_arm(path: &TokenStream, fields: &Fields, names: &Names) -> TokenStream {
    let members = fields.members();
    let values: Vec<Ident> = (0..fields.len()).map(|index| format_ident!("field_{index}")).collect();
    let name = &names.name;
    let write = match fields {
        _ if fields.is_empty() => quote!(text.token(#name)),
        Fields::Named(_) => {
            let names = format!("{name} {}", names.fields.join(" "));
            quote!(text.record(#names, &[#(#values),*]))
        }
        _ => quote!(text.tuple(#name, &[#(#values),*])),
    };
    quote!(#path { #(#members: #values),* } => #write,)
}

/// Adds `serde(rename)` wherever a Rust name differs from the stored one.
fn keep_serde_names(item: &mut DeriveInput, names: &[Names]) {
    let snake_case = mentions(&item.attrs, "snake_case");
    match &mut item.data {
        Data::Struct(data) => {
            if item.ident != names[0].name {
                item.attrs.push(serde_rename(&names[0].name));
            }
            keep_field_names(&mut data.fields, &names[0]);
        }
        Data::Enum(data) => {
            for (variant, names) in data.variants.iter_mut().zip(names) {
                if variant.ident != names.name {
                    let name = if snake_case {
                        names::snake_case(&names.name)
                    } else {
                        names.name.clone()
                    };
                    variant.attrs.push(serde_rename(&name));
                }
                keep_field_names(&mut variant.fields, names);
            }
        }
        Data::Union(_) => {}
    }
}

fn keep_field_names(fields: &mut Fields, names: &Names) {
    for (field, name) in fields.iter_mut().zip(&names.fields) {
        if field.ident.as_ref().is_some_and(|ident| ident != name) {
            field.attrs.push(serde_rename(name));
        }
    }
}

fn serde_rename(name: &str) -> Attribute {
    parse_quote!(#[cfg_attr(feature = "serde", serde(rename = #name))])
}

/// Returns whether an attribute other than a doc comment contains `word`.
fn mentions(attributes: &[Attribute], word: &str) -> bool {
    let mut attributes = attributes.iter().filter(|attribute| !attribute.path().is_ident("doc"));
    attributes.any(|attribute| attribute.to_token_stream().to_string().contains(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(argument: TokenStream, item: TokenStream) -> String {
        expand(argument, item).expect_err("a compile error").to_string()
    }

    #[test]
    fn private_names_must_be_listed() {
        for item in [
            quote!(
                pub struct Link {
                    id: u64,
                }
            ),
            quote!(
                pub(super) enum Phase {
                    Idle,
                }
            ),
        ] {
            assert!(error(quote!(), item).contains("list the stored names"));
        }
        assert!(
            expand(
                quote!(),
                quote!(
                    pub struct Link {
                        pub id: u64,
                    }
                )
            )
            .is_ok()
        );
    }

    #[test]
    fn a_missing_or_extra_name_does_not_compile() {
        let item = quote!(
            struct Link {
                id: u64,
                since: u64,
            }
        );
        assert_eq!(
            error(quote!("Link id"), item),
            "`Link` has 2 named fields, but 1 are pinned"
        );
        let item = quote!(
            enum Phase {
                Idle,
            }
        );
        assert_eq!(
            error(quote!("Idle, Done"), item),
            "expected 1 comma-separated entries, found 2"
        );
    }

    #[test]
    fn reordering_is_not_taken_for_renaming() {
        let item = quote!(
            struct Link {
                since: u64,
                id: u64,
            }
        );
        assert!(error(quote!("Link id since"), item).contains("`since` has moved"));
        let item = quote!(
            enum Phase {
                Done,
                Idle,
            }
        );
        assert!(error(quote!("Idle, Done"), item).contains("`Done` has moved"));
    }

    #[test]
    fn renamed_variants_and_fields_keep_their_serde_names() {
        let item = quote! {
            #[cfg_attr(feature = "serde", derive(serde::Serialize), serde(rename_all = "snake_case"))]
            enum Phase { Pending { started: u64 } }
        };
        let code = expand(quote!("UnderWay since"), item).unwrap().to_string();
        assert!(code.contains(r#"rename = "under_way""#) && code.contains(r#"rename = "since""#));
    }
}
