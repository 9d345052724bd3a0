//! Keeps passwords out of logs.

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

pub(crate) use debug_without_secrets;
