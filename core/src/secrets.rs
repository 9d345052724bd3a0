//! Keeps passwords out of logs. The bytes that a machine sends or buffers may hold a login, so `Debug` never shows them.

/// Implements `Debug` for a struct. The fields after the semicolon are optional secrets, and show only whether they are
/// set.
macro_rules! debug_without_secrets {
    ($name:ident { $($field:ident),+; $($secret:ident),+ }) => {
        impl core::fmt::Debug for $name {
            fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
                let Self { $($field,)+ $($secret,)+ } = self;
                f.debug_struct(stringify!($name))
                    $(.field(stringify!($field), $field))+
                    $(.field(stringify!($secret), &$secret.as_ref().map(|_| "...")))+
                    .finish()
            }
        }
    };
}

/// Implements `Debug` for a machine. It shows only the listed fields.
macro_rules! debug_only {
    ($name:ident { $($field:ident),* }) => {
        impl core::fmt::Debug for $name {
            fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
                f.debug_struct(stringify!($name))
                    $(.field(stringify!($field), &self.$field))*
                    .finish_non_exhaustive()
            }
        }
    };
}

/// Implements `Debug` for an enum, given its variants with named fields, and then those with one unnamed field. The
/// fields after a semicolon are hidden.
macro_rules! debug_variants {
    ($type:ty: $($name:ident { $($field:ident),* $(; $($hidden:ident),+)? }),+ $(; $($tuple:ident),+)?) => {
        impl core::fmt::Debug for $type {
            fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
                match self {
                    $(Self::$name { $($field,)* $($($hidden: _,)+)? } => f.debug_struct(stringify!($name))
                        $(.field(stringify!($field), $field))*
                        $($(.field(stringify!($hidden), &format_args!("..")))+)?
                        .finish(),)+
                    $($(Self::$tuple(value) => f.debug_tuple(stringify!($tuple)).field(value).finish(),)+)?
                }
            }
        }
    };
}

pub(crate) use {debug_only, debug_variants, debug_without_secrets};
