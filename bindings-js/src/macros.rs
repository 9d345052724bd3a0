//! Exports that several classes have in common.

/// Exports `state`, `state_hash` and `copy` for the class `$raw`, whose only field is `$machine`.
macro_rules! state_methods {
    ($raw:ident, $machine:ident) => {
        #[wasm_bindgen]
        impl $raw {
            /// Writes the saved state to the outbox.
            pub fn state(&self) {
                $crate::saved::write(&self.$machine);
            }

            pub fn state_hash(&self) -> u64 {
                self.$machine.state_hash()
            }

            /// Returns an independent copy in the same state.
            pub fn copy(&self) -> $raw {
                $raw {
                    $machine: self.$machine.clone(),
                }
            }
        }
    };
}

pub(crate) use state_methods;
