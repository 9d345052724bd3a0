//! A compact derive of `Deserialize`. Internal to the `quorate` crate.

mod deserialize;

use syn::Error;

/// Derives serde's `Deserialize` for an enum or a struct with named fields, through the core's module `de`.
///
/// It knows the options `rename`, `rename_all = "snake_case"`, `alias`, `default` and `skip`, and refuses others.
/// `#[fields_in(Wrapper)]` on a struct reads each field of type `T` as the newtype `Wrapper<T>`.
#[proc_macro_derive(Deserialize, attributes(serde, fields_in))]
pub fn derive_deserialize(item: proc_macro::TokenStream) -> proc_macro::TokenStream {
    let expanded = deserialize::expand(item.into());
    expanded.unwrap_or_else(Error::into_compile_error).into()
}
